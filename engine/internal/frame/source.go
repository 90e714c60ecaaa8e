package frame

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/names"
)

// TableName returns the name of a table, which may have a schema, for SQL of any dialect.
func TableName(name string) string { return names.Quote(name, quote) }

// Table reads a table or a view.
func Table(owner any, name string) *Step {
	return &Step{owner: owner, write: func(w *writer) {
		w.print("SELECT * FROM " + TableName(name))
		w.rename(w.describe())
		// Names are safer than positions: a client's table may change before the query runs.
		w.renames = !slices.EqualFunc(w.names, w.ids, func(name, id string) bool { return quote(name) == id })
	}}
}

// File reads a file, and gives names to its first columns.
func File(owner any, path string, first []string) *Step {
	return &Step{owner, "FromFile", func(w *writer) {
		w.print("SELECT * FROM ", Value(path))
		all := w.describe()
		if copy(all, first) < len(first) {
			w.fail(fmt.Errorf("%d names for %s", len(first), plan.Plural(int64(len(all)), "column")))
		}
		w.rename(all)
	}}
}

// SQL reads the rows of a query, which comes from Text.
func SQL(owner any, query Expr) *Step {
	return &Step{owner, "FromSQL", func(w *writer) {
		w.print(query)
		w.rename(w.describe())
	}}
}

// GoRows reads the table that open returns, which comes from plan.NewGoTable.
func GoRows(owner any, method string, open func() (plan.Table, error)) *Step {
	return &Step{owner, method, func(w *writer) {
		t, err := open()
		w.fail(err)
		w.goTable(t)
		w.rename(w.describe())
	}}
}
