package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

const spillName = "spill/half"

// spill measures queries with all the memory that they need, and with half of it.
func (o options) spill(ctx context.Context, out io.Writer) (err error) {
	queries := o.chosen(spillName, queriesIn("spill", 0))
	if len(queries) == 0 || !exists(o.eau2sh) {
		return nil
	}
	how := nodeSetup{allThreads: true}
	dir, err := o.loadNodes(ctx, o.tpch(), 1, how)
	if err != nil {
		return err
	}
	node, err := o.startNodes(ctx, dir, 1, how)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	fmt.Fprintf(out, "\n## Half of the memory that a query needs (%s)\n\n", spillName)
	t := newTable(out, len("repeated_groups"), "ms", "MB needed", "with all", "with half", "times as long")
	for _, q := range queries {
		needed, all, half, err := o.withHalf(ctx, node, q)
		if err != nil {
			return fmt.Errorf("%s/%s: %w", spillName, q.Name, err)
		}
		ratio := fmt.Sprintf("%.2f", float64(half)/float64(all))
		t.row(q.Name, fmt.Sprint(needed/1e6), milliseconds(all), milliseconds(half), ratio)
	}
	return nil
}

// withHalf returns the peak of the largest operator of q, and the best times without a limit and
// with half of that. The two take turns, and their answers must agree.
func (o options) withHalf(
	ctx context.Context, node *nodes, q query,
) (needed int64, all, half time.Duration, err error) {
	const leastLimit = 8e6 // for small scales
	err = node.Rows(ctx, "EXPLAIN ANALYZE "+q.SQL, func(row []any) error {
		bytes, _ := row[3].(int64)
		needed = max(needed, bytes)
		return nil
	})
	settings := []string{fmt.Sprintf("SET memory_limit = '%dB'", max(needed/2, leastLimit)), "RESET memory_limit"}
	best := [2]time.Duration{time.Hour, time.Hour}
	var answers [2]*answer
	for i := 0; i < 2*o.runs && err == nil; i++ {
		if err = node.Run(ctx, settings[i%2]); err != nil {
			break
		}
		start, before := time.Now(), cpuOf(node.list[0].process.Process.Pid)
		answers[i%2], err = read(ctx, node, q.SQL, false)
		took := time.Since(start)
		if o.cpu {
			took = cpuOf(node.list[0].process.Process.Pid) - before
		}
		best[i%2] = min(best[i%2], took)
	}
	if err == nil {
		err = answers[0].differs(answers[1], 0)
	}
	return needed, best[1], best[0], err
}
