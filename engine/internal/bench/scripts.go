package main

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

//go:embed sql
var scripts embed.FS

// script returns a file of the folder sql, with size in place of $size.
func script(name string, size any) string {
	text, err := scripts.ReadFile("sql/" + name + ".sql")
	if err != nil {
		panic(err)
	}
	return strings.ReplaceAll(string(text), "$size", fmt.Sprint(size))
}

// queriesIn returns the queries of a script. Each follows a line "-- name: NAME", which may end
// with "statistics" or with "ties COLUMN". A second statement is its Check. DuckDB's statement,
// if that differs, comes last, after a line "-- duckdb:". The first line may be "-- before: SQL".
func queriesIn(name string, size int) (queries []query) {
	for _, text := range strings.Split(script(name, size), "-- name: ")[1:] {
		head, text, _ := strings.Cut(text, "\n")
		text, duck, _ := strings.Cut(text, "-- duckdb:\n")
		var before string
		if rest, ok := strings.CutPrefix(text, "-- before: "); ok {
			before, text, _ = strings.Cut(rest, "\n")
		}
		words, statements := strings.Fields(head), strings.Split(text, ";\n")
		q := query{Name: words[0], SQL: statements[0], Check: strings.TrimSpace(statements[1]), Before: before}
		q.DuckDB, _, _ = strings.Cut(duck, ";\n")
		q.Statistics = strings.HasSuffix(head, " statistics")
		q.Ties, _ = strconv.Atoi(words[len(words)-1])
		queries = append(queries, q)
	}
	return queries
}

// sweep returns the tables and the queries of all scripts in sql/sweep.
func sweep(rows int) (tables source, queries []query) {
	files, _ := scripts.ReadDir("sql/sweep")
	for _, f := range files {
		queries = append(queries, queriesIn("sweep/"+strings.TrimSuffix(f.Name(), ".sql"), rows)...)
	}
	return tablesIn("sweep", rows), queries
}

// tablesIn returns the tables that each system computes with tables.sql in a folder.
func tablesIn(folder string, rows int) source {
	return computed(folder, rows, 0, strings.Split(strings.TrimSuffix(script(folder+"/tables", rows), ";\n"), ";\n")...)
}

// generated returns the files that DuckDB writes with a script of sql/make, unless their folder
// exists. tables are "name=file", or "name=file,other" if DuckDB loads another file.
func generated(name string, size any, tables ...string) source {
	folder := fmt.Sprint(name, "_", size)
	return source{name: folder, tables: func(ctx context.Context, o options) (all []dataset, err error) {
		dir := filepath.Join(o.data, folder)
		for _, t := range tables {
			table, files, _ := strings.Cut(t, "=")
			file, other, hasOther := strings.Cut(files, ",")
			d := dataset{Table: table, File: filepath.Join(dir, file)}
			if hasOther {
				d.DuckFile = filepath.Join(dir, other)
			}
			all = append(all, d)
		}
		return all, makeOnce(dir, func(path string) error {
			text := strings.ReplaceAll(script("make/macros", size)+script("make/"+name, size), "$dir", path)
			return errors.Join(os.Mkdir(path, 0o777), o.inDuck(ctx, text))
		})
	}}
}

// after returns s for tables that are made from the files of another source.
func (s source) after(first source) source {
	own := s.tables
	s.tables = func(ctx context.Context, o options) ([]dataset, error) {
		if _, err := first.tables(ctx, o); err != nil {
			return nil, err
		}
		return own(ctx, o)
	}
	return s
}

// computed returns the tables that each system makes with statements, in which $n is rows.
func computed(name string, rows, memory int, statements ...string) source {
	var all []dataset
	for _, text := range statements {
		all = append(all, dataset{Create: strings.ReplaceAll(text, "$n", strconv.Itoa(rows))})
	}
	tables := func(context.Context, options) ([]dataset, error) { return all, nil }
	return source{name: fmt.Sprint(name, "_", rows), tables: tables, memory: memory}
}

// makeOnce has write make a file or a folder under another name, unless path exists.
func makeOnce(path string, write func(path string) error) error {
	if exists(path) {
		return nil
	}
	fmt.Fprintln(os.Stderr, "making", path)
	if err := errors.Join(os.RemoveAll(path+".tmp"), write(path+".tmp")); err != nil {
		return err
	}
	return os.Rename(path+".tmp", path)
}

// inDuck runs statements in a new DuckDB.
func (o options) inDuck(ctx context.Context, text string) error {
	w := &worker{setup: setup{Side: duckMemory, Temp: filepath.Join(o.data, "temp")}, here: o.oneProcess}
	_, err := w.run(ctx, job{SQL: []string{text}})
	return errors.Join(err, w.Close())
}
