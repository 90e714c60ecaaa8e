package frame

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
)

// columns are the columns of a step.
type columns struct {
	names []string       // the names that the user knows
	ids   []string       // the names in SQL: distinct, and in quotes
	first map[string]int // the first column of each name
}

// columnsCalled returns columns with some names. The id of one depends only on those before it.
func columnsCalled(names []string) columns {
	c := columns{names, make([]string, len(names)), make(map[string]int, len(names))}
	taken := make(map[string]bool, len(names))
	for i, name := range names {
		if !c.has(name) {
			c.first[name] = i
		}
		id := name
		if !isSpellable(id) {
			id = "column"
		}
		for taken[id] {
			id += fmt.Sprint(":", i+1)
		}
		c.ids[i], taken[id] = quote(id), true
	}
	return c
}

// maxID is the length of the longest name that is its own id.
const maxID = 1000

func isSpellable(name string) bool {
	fits := name != "" && len(name) <= maxID && !strings.HasPrefix(name, hiddenPrefix)
	return fits && utf8.ValidString(name) && !strings.ContainsFunc(name, unicode.IsControl)
}

// quote returns a name for SQL of any dialect.
func quote(name string) string {
	if name == "" {
		return `""`
	}
	return sqltext.QuoteName(name)
}

func (c columns) has(name string) bool {
	_, ok := c.first[name]
	return ok
}

// hasFolded reports whether a name in SQL text may mean one of the columns.
func (c columns) hasFolded(name string) bool { return c.findFolded(name) >= 0 }

// findFolded returns the index of the column that a name in SQL text means, or -1.
func (c columns) findFolded(name string) int {
	if i, ok := c.first[name]; ok {
		return i
	}
	return slices.IndexFunc(c.names, func(own string) bool { return strings.EqualFold(own, name) })
}

// find returns the index of the first column with exactly a name.
func (c columns) find(name string) (int, error) {
	if i, ok := c.first[name]; ok {
		return i, nil
	}
	msg := fmt.Sprintf("no column %q; there are %q", name, c.names)
	return 0, syntax.NewCodedError(sqlstate.UndefinedColumn, "", -1, msg, syntax.DidYouMean(name, c.names), nil)
}

// all returns an expression for each column, with its name.
func (c columns) all() []Expr {
	all := make([]Expr, len(c.names))
	for i, name := range c.names {
		all[i] = columnAt(i).As(name)
	}
	return all
}

// idList returns ids as they follow the name of a table.
func idList(ids []string) string {
	if len(ids) == 0 {
		return ""
	}
	return "(" + strings.Join(ids, ", ") + ")"
}
