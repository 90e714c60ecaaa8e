package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/tpch"
)

// tpchWithParameters returns the queries of TPC-H with the parameters that -parameters chooses.
func (o options) tpchWithParameters(scale float64) []tpch.Query {
	if o.parameters == 0 {
		return tpch.Queries(scale, nil)
	}
	return tpch.Queries(scale, new(random(o.parameters)).below)
}

func (o options) tpchQueries(scale float64) (queries []query) {
	for _, q := range o.tpchWithParameters(scale) {
		queries = append(queries, query{Name: q.Name, SQL: q.SQL})
	}
	return queries
}

const framesName = "frames/hot"

// frames measures the queries of TPC-H as DataFrames, beside their SQL.
func (o options) frames(ctx context.Context, out io.Writer) error {
	queries := slices.DeleteFunc(o.tpchWithParameters(o.scale), func(q tpch.Query) bool {
		return !o.only.MatchString(framesName + "/" + q.Name)
	})
	if len(queries) == 0 || !strings.Contains(o.systems, "eau2") {
		return nil
	}
	tables, err := o.tpch().tables(ctx, o)
	if err != nil {
		return err
	}
	e, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		return err
	}
	defer e.Close()
	for _, d := range tables {
		if _, err := e.Exec(ctx, d.load(eau2Memory)); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "\n## TPC-H as DataFrames (%s)\n\nEach run builds its DataFrame anew.\n\n", framesName)
	t := newTable(out, len("tpch22"), "ms", "DataFrame", "SQL", "times as long")
	row := func(name string, frame, sql time.Duration) {
		t.row(name, milliseconds(frame), milliseconds(sql), fmt.Sprintf("%.2f", float64(frame)/float64(sql)))
	}
	var allFrames, allSQL time.Duration
	for _, q := range queries {
		frame, sql, err := o.frameAndSQL(ctx, e, q)
		if err != nil {
			return fmt.Errorf("%s/%s: %w", framesName, q.Name, err)
		}
		row(q.Name, frame, sql)
		allFrames, allSQL = allFrames+frame, allSQL+sql
	}
	row("all", allFrames, allSQL)
	return nil
}

// frameAndSQL returns the best times of the two forms of a query, which take turns.
func (o options) frameAndSQL(ctx context.Context, e *engine.Engine, q tpch.Query) (frame, sql time.Duration, _ error) {
	began := time.Now()
	clock := func() time.Duration { return time.Since(began) }
	if o.cpu {
		clock = usedCPU
	}
	frame, sql = time.Hour, time.Hour
	for range o.runs + 2 { // the plan cache takes a query at its second run
		start := clock()
		errFrame := drain(q.Frame(e).Collect(ctx))
		between := clock()
		if err := errors.Join(errFrame, drain(e.Query(ctx, q.SQL))); err != nil {
			return 0, 0, err
		}
		frame, sql = min(frame, between-start), min(sql, clock()-between)
	}
	return frame, sql, nil
}
