package frame

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/fileformat"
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

// SortedTable is Table for the stored result of a sort, whose order later steps keep.
func SortedTable(owner any, name string) *Step {
	return &Step{owner: owner, write: func(w *writer) {
		Table(owner, name).write(w)
		w.isOrdered = true
	}}
}

// File reads a file, and gives names to its first columns.
func File(owner any, path string, first []string) *Step {
	return &Step{owner, "FromFile", func(w *writer) {
		w.print("SELECT * FROM ", Value(path))
		all := w.describeFiles(path)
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

// GoRows reads the rows that open returns.
func GoRows(owner any, method string, open func() (*sql.GoRows, error)) *Step {
	return &Step{owner, method, func(w *writer) {
		rows, err := open()
		if err != nil {
			w.fail(err)
			return
		}
		w.goSource(rows)
		all := make([]string, len(rows.Schema.Columns))
		for i, c := range rows.Schema.Columns {
			all[i] = c.Name
		}
		w.rename(all)
	}}
}

// GoFiles reads files of the program, or fails with err if that is not nil.
func GoFiles(owner any, method string, files *sql.GoFiles, err error) *Step {
	return &Step{owner, method, func(w *writer) {
		w.fail(err)
		w.goSource(files)
		w.rename(w.describeFiles(files.Pattern))
	}}
}

func (w *writer) goSource(v any) {
	w.print("SELECT * FROM ", Value(&syntax.GoCode{What: w.method, Value: v, IsFrame: true}))
}

// describeFiles is describe for a query of the files at a path.
func (w *writer) describeFiles(path string) []string {
	format := fileformat.OfName(path)
	if w.FileColumns == nil || format == fileformat.CSV || format == fileformat.TSV {
		return w.describe()
	}
	usual := w.Columns
	w.Columns = w.FileColumns
	defer func() { w.Columns = usual }()
	return w.describe()
}
