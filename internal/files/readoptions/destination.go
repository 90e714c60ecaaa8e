package readoptions

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Destination has the columns of an existing table that the columns of a file go into, in the order
// of the file. It is evidence of how the file is written, and converts no value.
type Destination []Column

// InsertsAllColumns reports whether all columns that a query finds in a file go into a table.
func (o *Options) InsertsAllColumns() bool { return o.Destination != nil || o.Insert.IsWhole }

// Column is a column of a Destination.
type Column struct {
	Name    string
	Type    Declared
	NotNull bool `json:",omitempty"`
	// IsChecked says that the table has a CHECK or a key, which may refuse a value of the type.
	IsChecked bool `json:",omitempty"`
}

// Insert describes the columns of a text file that an INSERT takes unchanged into its table.
type Insert struct {
	Columns []Inserted
	Into    Target
	// IsWhole says that the query does not look at the values, so they can have the table's types.
	IsWhole bool `json:",omitempty"`
	// Otherwise a column of numbers may keep its digits, unless the query Compares whole rows, or it
	// is among the names that the query Uses. These are in lower case.
	Compares bool     `json:",omitempty"`
	Uses     []string `json:",omitempty"`
}

// Inserted is a column of an Insert.
type Inserted struct {
	// From is its name in the file. "" stands for the next column of the file that no other names.
	From string `json:",omitempty"`
	// Name and Type are those in the table. Name is "" if the INSERT leaves the column out.
	Name string
	Type Declared
	// IsRestricted says that the table may refuse the value of COPY, but take that of the file's own
	// type: 1.500 and 1.5 as texts, or a time without and with its offset applied.
	IsRestricted bool `json:",omitempty"`
	// RefusesFractions says that an INSERT does not round a number for this column.
	RefusesFractions bool `json:",omitempty"`
}

// Match returns the index in Columns for each column of a file, or -1.
func (in *Insert) Match(names []string) []int {
	byName := map[string]int{}
	var unnamed []int
	for i, c := range slices.Backward(in.Columns) {
		if c.From == "" {
			unnamed = append(unnamed, i)
		} else {
			byName[strings.ToLower(c.From)] = i
		}
	}
	matched := make([]int, len(names))
	for j, name := range names {
		i, isNamed := byName[strings.ToLower(name)]
		switch last := len(unnamed) - 1; {
		case isNamed:
			matched[j] = i
		case last >= 0:
			matched[j], unnamed = unnamed[last], unnamed[:last]
		default:
			matched[j] = -1
		}
	}
	return matched
}

// MayKeepDigits reports whether the query does not depend on the type of a column of numbers.
func (in *Insert) MayKeepDigits(name string) bool {
	return !in.Compares && !slices.Contains(in.Uses, strings.ToLower(name))
}

// needsOneReader reports whether a column has values that only a Converter can read.
func (in *Insert) needsOneReader() bool {
	return in.IsWhole && slices.ContainsFunc(in.Columns, func(c Inserted) bool {
		t := c.Type.Type()
		return t.Sub == sqltype.Blob || t.IsAnyJSON()
	})
}
