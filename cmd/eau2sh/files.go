package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// load is a file that is loaded as a table before anything else runs.
type load struct {
	path    string
	table   string
	columns []string // "name" or "name TYPE"; nil to infer them
	renamed bool     // the table's name differs from the file's
	view    bool     // a Parquet or Arrow file becomes a view instead
}

// parseLoad reads NAME=FILE[:c1,c2,…].
func parseLoad(arg string) (load, error) {
	name, path, found := strings.Cut(arg, "=")
	if name = strings.TrimSpace(name); !found || objstore.Is(name) || name == "" || path == "" {
		return load{}, fmt.Errorf("--load takes NAME=FILE or NAME=FILE:column,column,…, not %q", objstore.Redact(arg))
	}
	l := load{path: path, table: name}
	i := strings.LastIndexByte(path, ':')
	if i < 0 || fileExists(path) || objstore.Is(path) && strings.ContainsAny(path[i:], "/@&=") {
		return l, nil
	}
	var columns []string
	for _, c := range strings.Split(path[i+1:], ",") {
		fields := strings.Fields(c)
		if len(fields) == 0 || len(fields) > 2 || strings.ContainsRune(c, '/') {
			return l, nil // a path with a colon
		}
		columns = append(columns, strings.Join(fields, " "))
	}
	l.path, l.columns = path[:i], columns
	return l, nil
}

func fileExists(path string) bool {
	_, err := os.Stat(objstore.ExpandHome(path))
	return err == nil
}

// loadFiles names a table after each file: commits for data/commits.sor.gz.
func loadFiles(paths []string, taken []load) []load {
	used := map[string]bool{}
	for _, l := range taken {
		used[strings.ToLower(l.table)] = true
	}
	var loads []load
	for _, path := range paths {
		plain, name := tableName(path)
		for n, first := 2, name; used[strings.ToLower(name)]; n++ {
			name = fmt.Sprintf("%s_%d", first, n)
		}
		used[strings.ToLower(name)] = true
		loads = append(loads, load{path: path, table: name, renamed: name != plain})
	}
	return loads
}

// tableName returns the name of a file without its extensions, and the same as a valid name of a
// table.
func tableName(path string) (plain, name string) {
	plain = fileformat.Stem(filepath.Base(objstore.Name(path)))
	plain = cmp.Or(strings.Trim(plain, "*?-_. "), plain)
	var b []rune
	for i, r := range plain {
		switch {
		case r == utf8.RuneError || r == '$' || !isWordRune(r):
			r = '_'
		case i == 0 && r >= '0' && r <= '9':
			b = append(b, '_')
		}
		b = append(b, r)
	}
	name = string(b)
	if isKeyword(name) {
		name += "_"
	}
	return plain, name
}

// statement returns the statement that makes the table.
func (l load) statement() string {
	if l.view && l.columns == nil && fileformat.OfEnding(objstore.Name(l.path)).Is(fileformat.Columnar) {
		return "CREATE VIEW " + quoteName(l.table) + " AS SELECT * FROM " + quoteString(l.path)
	}
	return loadStatement(l.path, l.table, l.columns)
}

// notLoaded says what to do if the table exists.
func (l load) notLoaded() string {
	path := quoteString(objstore.Redact(l.path))
	return fmt.Sprintf("table %s exists already, so %s was not loaded\nthis replaces its rows: CREATE OR REPLACE TABLE %s AS FROM %s",
		l.table, path, quoteTable(l.table), path)
}

// explain returns the error of l, with advice if the user may have meant a database, which is the
// argument of other shells.
func (l load) explain(err error) error {
	hasNoData := !fileExists(l.path) || errors.Is(err, fs.ErrNotExist) // as of an empty directory
	if e, ok := errors.AsType[*engine.Error](err); ok {                // the user has not written this statement
		err = errors.New(e.Msg)
	}
	switch {
	case objstore.Is(l.path):
	case fileExists(filepath.Join(l.path, "eau2.node")):
		return fmt.Errorf("%s is a directory of tables, and no file to load: --dir %[1]s opens it", l.path)
	case l.path == ":memory:":
		return fmt.Errorf("%w\nwithout --dir, tables are in memory", err)
	case hasNoData && !fileformat.IsData(l.path) && !strings.ContainsAny(l.path, "*?[") && l.path != "-":
		return fmt.Errorf("%w\nan argument is a file to load; --dir %s keeps tables in a directory", err, l.path)
	}
	return err
}

// loadStatement returns LOAD 'path' INTO table (columns).
func loadStatement(path, table string, columns []string) string {
	text := "LOAD " + quoteString(path) + " INTO " + quoteName(table)
	if len(columns) == 0 {
		return text
	}
	quoted := make([]string, len(columns))
	for i, c := range columns {
		name, kind, _ := strings.Cut(c, " ")
		quoted[i] = strings.TrimSpace(quoteName(name) + " " + kind)
	}
	return text + " (" + strings.Join(quoted, ", ") + ")"
}
