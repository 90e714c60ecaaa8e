package frame

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/fileformat"
)

// fileSource says which files a step reads, and how.
type fileSource struct {
	path    string
	ofGo    *sql.GoFiles // nil unless the program has the files
	first   []string     // the names of the first columns
	options []string     // in SQL
	err     error
}

// File reads a file, and gives names to its first columns.
func File(owner any, path string, first []string) *Step {
	return fileSource{path: path, first: first}.step(owner, "FromFile")
}

// GoFiles reads files of the program, or fails with err if that is not nil.
func GoFiles(owner any, method string, files *sql.GoFiles, err error) *Step {
	return fileSource{path: files.Pattern, ofGo: files, err: err}.step(owner, method)
}

// Option reads the files of s with one more option.
func (s *Step) Option(name, value string) *Step {
	if s == nil || s.files == nil {
		return s.then("Option", func(w *writer, _ *cte) {
			w.fail(errors.New("it must directly follow FromFile, FromReader or FromFS"))
		})
	}
	f := *s.files
	f.options = append(slices.Clip(f.options), quote(name)+" = "+syntax.QuoteString(value))
	return f.step(s.owner, s.method)
}

func (f fileSource) step(owner any, method string) *Step {
	return &Step{owner: owner, method: method, write: f.write, files: &f}
}

func (f fileSource) write(w *writer) {
	w.fail(f.err)
	files := Value(f.path)
	if f.ofGo != nil {
		files = goSource(w.method, f.ofGo)
	}
	if f.options == nil {
		w.print("SELECT * FROM ", files)
	} else {
		w.print("SELECT * FROM "+f.reader()+"(", files, ", "+strings.Join(f.options, ", ")+")")
	}
	all := w.describeFiles(f.path)
	if copy(all, f.first) < len(f.first) {
		w.fail(fmt.Errorf("%d names for %s", len(f.first), plan.Plural(int64(len(all)), "column")))
	}
	w.rename(all)
	w.hasOwnOrder()
}

// reader returns the function that takes the options. READ_CSV detects any other format.
func (f fileSource) reader() string {
	switch fileformat.OfName(f.path) {
	case fileformat.JSON, fileformat.JSONL:
		return "read_json"
	case fileformat.Excel:
		return "read_xlsx"
	}
	return "read_csv"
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
