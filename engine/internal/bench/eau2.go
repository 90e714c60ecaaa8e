package main

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/engine"
)

// eau2 is an eau2 engine.
type eau2 struct {
	name   string
	engine *engine.Engine
}

func openEau2(ctx context.Context, s setup) (system, error) {
	if s.Driver {
		c, err := connect(ctx, s.Side.Name, "eau2", "dir="+s.Path)
		if err != nil {
			return nil, err
		}
		return c, nil
	}
	o := engine.Options{Dir: s.Path, Memory: int64(s.Memory), Dialect: s.Dialect, Threads: s.Side.Threads}
	e, err := engine.Open(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.Side.Name, err)
	}
	return &eau2{s.Side.Name, e}, nil
}

func (e *eau2) Name() string { return e.name }

func (e *eau2) Run(ctx context.Context, text string) error { return runOn(ctx, e.name, e.engine, text) }

func (e *eau2) Rows(ctx context.Context, text string, row func([]any) error) error {
	return rowsOf(ctx, e.name, e.engine, text, row)
}

// querier is an engine, in this process or elsewhere.
type querier interface {
	Query(ctx context.Context, text string, args ...any) (*engine.Rows, error)
}

// runOn runs a statement and reads its result in chunks, as the engine has them. Columns that only
// refer to those of a table are made when they are asked for, so it asks for all.
func runOn(ctx context.Context, name string, q querier, text string) error {
	if err := drain(q.Query(ctx, text)); err != nil {
		return fmt.Errorf("%s: %s: %w", name, text, err)
	}
	return nil
}

func drain(rows *engine.Rows, err error) error {
	if err != nil {
		return err
	}
	for b := range rows.Batches() {
		for i := range rows.Columns() {
			b.Nulls(i)
		}
	}
	return rows.Close()
}

func rowsOf(ctx context.Context, name string, q querier, text string, row func([]any) error) error {
	rows, err := q.Query(ctx, text)
	if err != nil {
		return fmt.Errorf("%s: %s: %w", name, text, err)
	}
	defer rows.Close()
	values := make([]any, len(rows.Columns()))
	for rows.Next() {
		for i := range values {
			if values[i] = rows.Value(i).Any(); values[i] != nil && rows.Kind(i).IsTime() {
				values[i] = instantText(rows.Value(i).Str)
			}
		}
		if err := row(values); err != nil {
			return err
		}
	}
	return rows.Close()
}

func (e *eau2) Close() error { return e.engine.Close() }
