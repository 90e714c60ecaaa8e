package matching

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// Permutation is Positions for a file that has just the names of the columns, in any order. It
// returns nil for other files.
func Permutation(columns, file []string) []int {
	if len(columns) != len(file) || len(file) == 0 {
		return nil
	}
	positions := Positions(columns, file)
	if slices.Contains(positions, -1) {
		return nil
	}
	return positions
}

// InPlace reports whether a file has the name of each column that it fills, in that column's place.
func InPlace(columns, file []string) bool {
	n := min(len(columns), len(file))
	for col, at := range Positions(columns, file)[:n] {
		if at != col {
			return false
		}
	}
	return n > 0
}

// Conflict says that a file which fills columns by position has their names in other places.
type Conflict struct {
	columns, file []string
	positions     []int
	first         int // the first column whose name is elsewhere
}

// FindConflict returns nil unless the file has the name of a column in another place. Names that no
// column has do not matter, nor do c0, c1, …, which stand for no header.
func FindConflict(columns, file []string) *Conflict {
	if isUnnamed(file) {
		return nil
	}
	positions := Positions(columns, file)
	for col, at := range positions {
		if at >= 0 && at != col && columns[col] != "" {
			return &Conflict{columns, file, positions, col}
		}
	}
	return nil
}

func isUnnamed(file []string) bool {
	for at, name := range file {
		if name != fmt.Sprint("c", at) {
			return false
		}
	}
	return true
}

// HasSameNames reports whether the file has the name of each column, apart from case.
func (c *Conflict) HasSameNames() bool {
	for col, at := range c.positions {
		if at < 0 || !strings.EqualFold(c.file[at], c.columns[col]) {
			return false
		}
	}
	return true
}

// HasOnlyColumns reports whether each name of the file belongs to a column.
func (c *Conflict) HasOnlyColumns() bool {
	return len(slices.DeleteFunc(slices.Clone(c.positions), func(at int) bool { return at < 0 })) == len(c.file)
}

// IsExact reports whether one of the misplaced names is spelled just like its column.
func (c *Conflict) IsExact() bool {
	for col, at := range c.positions {
		if at >= 0 && at != col && c.file[at] == c.columns[col] {
			return true
		}
	}
	return false
}

// Error describes the conflict, and how to avoid it.
func (c *Conflict) Error() string { return c.describe("") }

// Warning is Error for a file that is loaded nevertheless.
func (c *Conflict) Warning() string { return c.describe(", but the columns were filled by position") }

func (c *Conflict) describe(effect string) string {
	advice := "INSERT INTO … (column, …) SELECT column, … FROM the file"
	if list := c.list(); list != nil {
		advice = "the list of columns (" + joinNames(list) + ")"
	}
	return fmt.Sprintf("column %s is number %d in the file and number %d in the table or list%s. The file has %s; "+
		"%s puts each in its place",
		c.columns[c.first], c.positions[c.first]+1, c.first+1, effect, joinNames(c.file), advice)
}

// list returns the columns in the order of the file, as SQL. Those that the file does not name take
// its other places. It returns nil if they are too few for that.
func (c *Conflict) list() []string {
	list := make([]string, len(c.file))
	var unnamed []string
	for col, at := range c.positions {
		name := readoptions.QuoteName(c.columns[col])
		if at >= 0 {
			list[at] = name
		} else {
			unnamed = append(unnamed, name)
		}
	}
	for at := range list {
		if list[at] == "" && len(unnamed) > 0 {
			list[at], unnamed = unnamed[0], unnamed[1:]
		}
	}
	for list[len(list)-1] == "" {
		list = list[:len(list)-1]
	}
	if slices.Contains(list, "") {
		return nil
	}
	return list
}

// joinNames returns the first names, for a message.
func joinNames(names []string) string {
	const most = 50
	if len(names) > most {
		return strings.Join(names[:most], ", ") + ", …"
	}
	return strings.Join(names, ", ")
}
