package frame

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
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

// SortedTable is Table for the stored result of a sort, whose order later steps keep.
func SortedTable(owner any, name string) *Step {
	return &Step{owner: owner, write: func(w *writer) {
		Table(owner, name).write(w)
		w.isOrdered = true
	}}
}

// SQL reads the rows of a query, which comes from Text.
func SQL(owner any, query Expr) *Step {
	return &Step{owner: owner, method: "FromSQL", write: func(w *writer) {
		w.print(query)
		w.rename(w.describe())
	}}
}

// GoRows reads the rows that open returns.
func GoRows(owner any, method string, open func() (*sql.GoRows, error)) *Step {
	return &Step{owner: owner, method: method, write: func(w *writer) {
		rows, err := open()
		if err != nil {
			w.fail(err)
			return
		}
		w.print("SELECT * FROM ", goSource(method, rows))
		all := make([]string, len(rows.Schema.Columns))
		for i, c := range rows.Schema.Columns {
			all[i] = c.Name
		}
		w.rename(all)
		w.hasOwnOrder()
	}}
}

// goSource returns the parameter that stands for rows or files of the program.
func goSource(method string, v any) Expr {
	return Value(&syntax.GoCode{What: method, Value: v, IsFrame: true})
}
