package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// In shortStatements, $n is another number in each run.
var shortStatements = []query{
	{Name: "row", SQL: "SELECT * FROM t WHERE id = 77"},
	{Name: "limit", SQL: "SELECT * FROM t LIMIT 10"},
	{Name: "sum", SQL: "SELECT SUM(k) FROM t WHERE v = 7"},
	{Name: "groups", SQL: "SELECT k, COUNT(*) FROM t GROUP BY k"},
	{Name: "distinct", SQL: "SELECT COUNT(DISTINCT v) FROM t"},
	{Name: "top_k", SQL: "SELECT id FROM t ORDER BY v, id LIMIT 10"},
	{Name: "join", SQL: "SELECT SUM(b.k) FROM t a JOIN t b ON b.id = a.v WHERE a.id < 100"},
	{Name: "insert", SQL: "INSERT INTO plain VALUES ($n)", Check: "FROM plain"},
	{Name: "insert_key", SQL: "INSERT INTO keyed VALUES ($n)", Check: "FROM keyed"},
}

// latency reports the wall time of short statements in a cluster with delayed messages, and in one
// of the baseline.
func (r *nodesReport) latency(ctx context.Context) (err error) {
	o := r.options
	dir, err := os.MkdirTemp(o.data, "nodes_latency")
	if err != nil {
		return err
	}
	var one, many, baseline writers
	defer func() { err = errors.Join(err, one.close(), many.close(), baseline.close(), os.RemoveAll(dir)) }()
	clusters, how := []*writers{&many}, nodeSetup{delay: time.Millisecond}
	err = errors.Join(one.start(ctx, o, dir, 1, nodeSetup{}), many.start(ctx, o, dir, o.nodes, how))
	if err == nil && o.baseline != "" {
		clusters, how.baseline = append(clusters, &baseline), true
		err = baseline.start(ctx, o, dir, o.nodes, how)
	}
	if err != nil {
		return err
	}
	all := append(clusters, &one)
	for _, w := range all {
		if err := w.run(ctx, []string{
			fmt.Sprintf("CREATE TABLE t AS SELECT i id, i %% 20 k, i * i %% 1009 v FROM range(%d) r (i)", o.rows/10),
			"CREATE TABLE plain (id BIGINT)", "CREATE TABLE keyed (id BIGINT PRIMARY KEY) WITH (constraints = true)",
		}); err != nil {
			return err
		}
	}
	for _, q := range r.queries {
		times, err := o.timeAtEachNode(ctx, q, all)
		for _, w := range clusters {
			err = errors.Join(err, w.agree(ctx, &one, cmp.Or(q.Check, q.SQL)))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", q.Name, err)
		}
		r.result("%s takes %s", q.Name, besideBaseline(times[&many], times[&baseline]))
	}
	return nil
}

// timeAtEachNode returns the mean of the least wall times with each node as the coordinator. So it
// does not matter which node leads, or has a chunk.
func (o options) timeAtEachNode(ctx context.Context, q query, groups []*writers) (map[*writers]time.Duration, error) {
	means := map[*writers]time.Duration{}
	for node := range o.nodes {
		least := map[*writers]time.Duration{}
		for run := range 5 * o.runs {
			text := strings.ReplaceAll(q.SQL, "$n", fmt.Sprint(run*o.nodes+node))
			for _, w := range groups {
				start := time.Now()
				if err := runOn(ctx, w.name, w.sessions[node%len(w.sessions)], text); err != nil {
					return nil, err
				}
				if took := time.Since(start); run == 0 || took < least[w] {
					least[w] = took
				}
			}
		}
		for w, took := range least {
			means[w] += took / time.Duration(o.nodes)
		}
	}
	return means, nil
}

func (o options) tinyChunks() int { return max(o.rows/250, 1) }

// tinyChunkTables makes a Parquet file with row groups of ten rows, which LOAD keeps as chunks.
func tinyChunkTables(ctx context.Context, o options) ([]dataset, error) {
	file := filepath.Join(o.data, fmt.Sprintf("chunks_%d.parquet", o.tinyChunks()))
	err := makeOnce(file, func(path string) error {
		e, err := openEau2(ctx, setup{})
		if err != nil {
			return err
		}
		const write = `COPY (SELECT i id, i %% 20 k, i * i %% 1009 v FROM range(%d) r (i))
			TO '%s' (FORMAT parquet, ROW_GROUP_SIZE 10)`
		return errors.Join(e.Run(ctx, fmt.Sprintf(write, 10*o.tinyChunks(), path)), e.Close())
	})
	return []dataset{{Table: "t", File: file}, {Create: "CREATE TABLE few AS FROM range(100) r (id)"}}, err
}

var smallJoins = []query{
	{Name: "self_join", SQL: "SELECT COUNT(*), SUM(a.k * b.v) FROM t a JOIN t b ON a.id = b.id WHERE a.id < 100"},
	{Name: "small_table", SQL: "SELECT COUNT(*), SUM(v) FROM few JOIN t USING (id)"},
}

// manyChunks reports what a join of 100 rows costs the coordinator, and that of the baseline.
func (r *nodesReport) manyChunks(ctx context.Context) error {
	if err := r.startWithBaseline(ctx, 4, 4); err != nil {
		return err
	}
	if chunks, err := read(ctx, r.many, "SHOW CHUNKS FROM t", false); err != nil {
		return err
	} else if chunks.Rows != r.options.tinyChunks() {
		return fmt.Errorf("the table has %d chunks", chunks.Rows)
	}
	return r.each(ctx, func(q query, c comparison) error {
		var baseline time.Duration
		if r.baseline != nil {
			baseline = c.baseline.each[0]
		}
		r.result("%s costs the coordinator %s", q.Name, besideBaseline(c.many.each[0], baseline))
		return nil
	})
}
