package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xwb1989/sqlparser"

	"github.com/eau2db/eau2/engine"
)

// patience is how long a query may take. Longer ones fail alone; the runner's own limit would end
// their file.
const patience = 10 * time.Second

// harness is a logictest.Harness that runs the records of a file with eau2.
type harness struct {
	ctx    context.Context
	engine *engine.Engine
	tables map[string]*table
}

// A table has the rows that were inserted so far.
type table struct {
	columns []engine.Column
	rows    [][]engine.Value
	made    bool // the engine has it, with all rows
}

func (h *harness) EngineStr() string { return "mysql" }

func (h *harness) GetTimeout() int64 { return 0 } // the runner's default applies

func (h *harness) Init() (err error) {
	h.close()
	h.tables = map[string]*table{}
	h.engine, err = engine.Open(h.ctx, engine.Options{})
	return err
}

func (h *harness) close() {
	if h.engine != nil {
		h.engine.Close()
	}
}

func (h *harness) ExecuteStatement(text string) error {
	return h.ExecuteStatementContext(h.ctx, text)
}

func (h *harness) ExecuteStatementContext(ctx context.Context, text string) error {
	parsed, err := sqlparser.Parse(text)
	if err != nil {
		return err
	}
	switch s := parsed.(type) {
	case *sqlparser.DDL:
		switch {
		case s.TableSpec != nil:
			return h.create(s)
		case s.Action == sqlparser.AlterStr: // CREATE INDEX, which changes no answer
			return nil
		}
	case *sqlparser.Insert:
		return h.insert(ctx, s)
	}
	return errors.New("eau2 has no such statement")
}

func (h *harness) create(s *sqlparser.DDL) error {
	t := &table{}
	for _, c := range s.TableSpec.Columns {
		kind := engine.String
		switch c.Type.Type {
		case "int", "integer", "smallint", "bigint":
			kind = engine.Int
		case "float", "real", "double", "decimal", "numeric":
			kind = engine.Float
		}
		t.columns = append(t.columns, engine.Column{Name: c.Name.String(), Type: kind})
	}
	h.tables[s.NewName.Name.String()] = t
	return nil
}

// insert evaluates the rows as queries and keeps them.
func (h *harness) insert(ctx context.Context, s *sqlparser.Insert) error {
	name := s.Table.Name.String()
	t := h.tables[name]
	if t == nil {
		return fmt.Errorf("no table %s", name)
	}
	var places []int // the column of each value, if the values are not in order
	for _, c := range s.Columns {
		place := slices.IndexFunc(t.columns, func(f engine.Column) bool { return c.EqualString(f.Name) })
		if place < 0 {
			return fmt.Errorf("table %s has no column %s", name, c)
		}
		places = append(places, place)
	}
	queries := []string{sqlparser.String(s.Rows)}
	if values, ok := s.Rows.(sqlparser.Values); ok {
		queries = queries[:0]
		for _, v := range values {
			queries = append(queries, "SELECT "+sqlparser.String(sqlparser.Exprs(v)))
		}
	}
	for _, q := range queries {
		rows, err := h.query(ctx, q)
		if err != nil {
			return err
		}
		for values := range rows.All() {
			row := make([]engine.Value, len(t.columns))
			for i, v := range values {
				if places != nil {
					i = places[i]
				}
				row[i] = v
			}
			t.rows = append(t.rows, row)
		}
		if err := rows.Close(); err != nil {
			return err
		}
	}
	t.made = false
	return nil
}

// query runs a query once the tables have all rows.
func (h *harness) query(ctx context.Context, text string) (*engine.Rows, error) {
	for _, name := range slices.Sorted(maps.Keys(h.tables)) {
		t := h.tables[name]
		if t.made {
			continue
		}
		if err := h.engine.Drop(ctx, name); err != nil && !errors.Is(err, engine.ErrNoTable) {
			return nil, err
		}
		if err := h.store(ctx, name, t.columns, t.rows); err != nil {
			return nil, err
		}
		t.made = true
	}
	return h.engine.Query(ctx, text)
}

func (h *harness) store(ctx context.Context, name string, columns []engine.Column, rows [][]engine.Value) error {
	w, err := h.engine.Create(ctx, name, columns)
	if err != nil {
		return err
	}
	defer w.Abort()
	for _, values := range rows {
		row := make([]any, len(values))
		for i, v := range values {
			row[i] = v
		}
		if err := w.Row(row...); err != nil {
			return err
		}
	}
	return w.Commit(ctx)
}

func (h *harness) ExecuteQuery(text string) (string, []string, error) {
	return h.ExecuteQueryContext(h.ctx, text)
}

func (h *harness) ExecuteQueryContext(ctx context.Context, text string) (schema string, results []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	rows, err := h.query(ctx, text)
	if err != nil {
		return "", nil, err
	}
	defer rows.Close()
	for _, c := range rows.Columns() {
		schema += map[engine.Type]string{engine.Bool: "I", engine.Int: "I", engine.Float: "R", engine.String: "T"}[c.Type]
	}
	for row := range rows.All() {
		for _, v := range row {
			results = append(results, render(v))
		}
	}
	return schema, results, rows.Close()
}

// render writes a value as the tests do.
func render(v engine.Value) string {
	switch {
	case !v.Valid:
		return "NULL"
	case v.Type == engine.Float:
		return strconv.FormatFloat(v.Float, 'f', 3, 64)
	case v.Type == engine.String:
		return strings.Clone(v.Str)
	}
	return strconv.FormatInt(v.Int, 10)
}
