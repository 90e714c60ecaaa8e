package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// benchNodes compares many nodes with one. It writes the sections of the chosen suites to out, and
// then the summary. It returns the whole report, whose other sections are those of earlier.
func (o options) benchNodes(ctx context.Context, out io.Writer, earlier string) (_ string, err error) {
	if o.data, err = filepath.Abs(o.data); err != nil {
		return "", err
	}
	suites, err := o.nodeSuites(ctx)
	if err != nil {
		return "", err
	}
	var sections, summary strings.Builder
	for _, s := range suites {
		if s.queries = o.chosen(s.name, s.queries); len(s.queries) == 0 {
			sections.WriteString(sectionOf(earlier, s.name))
			continue
		}
		r := &nodesReport{nodeSuite: s, options: o, out: io.MultiWriter(out, &sections)}
		fmt.Fprintf(r.out, "\n## %s (%s)\n\n%s, eau2 %s.\n\n", s.title, s.name, time.Now().Format(time.DateOnly), version())
		measured := errors.Join(s.measure(r, ctx), r.close())
		if ctx.Err() != nil {
			return "", ctx.Err()
		} else if measured != nil {
			r.failures = append(r.failures, measured.Error())
		}
		for _, failure := range r.failures {
			r.result("**failed**: %s", strings.Join(strings.Fields(failure), " "))
			err = errFailed
		}
	}
	fmt.Fprintf(&summary, "# eau2 on %d nodes and on one\n\nAll nodes are processes with one thread, on one machine: %s.\n", o.nodes, machine())
	fmt.Fprint(&summary, "Each chunk has two replicas. The **ceiling** is the CPU time of one node alone divided by that of the busiest of all:\n",
		"it is the upper bound for the speed-up on separate machines. engine/internal/bench/doc.go describes the method.\n\n")
	for line := range strings.Lines(sections.String()) {
		if strings.HasPrefix(line, "- ") {
			summary.WriteString(line)
		}
	}
	fmt.Fprint(out, "\n", &summary)
	return summary.String() + sections.String(), err
}

// sectionOf returns the section of a suite in a report, if it has one.
func sectionOf(report, name string) string {
	for _, section := range strings.Split(report, "\n## ") {
		if title, _, _ := strings.Cut(section, "\n"); strings.HasSuffix(title, "("+name+")") {
			return "\n## " + section
		}
	}
	return ""
}

// A nodesReport measures one suite, and writes its section.
type nodesReport struct {
	nodeSuite
	options   options
	out       io.Writer
	one, many *nodes
	failures  []string
}

// result writes a line that the summary repeats.
func (r *nodesReport) result(format string, args ...any) {
	fmt.Fprintf(r.out, "- %s: %s\n", r.title, fmt.Sprintf(format, args...))
}

// start starts one node and n nodes with the tables of the suite.
func (r *nodesReport) start(ctx context.Context, n int, how nodeSetup) (err error) {
	if r.one, err = r.open(ctx, 1, how); err == nil {
		r.many, err = r.open(ctx, n, how)
	}
	return err
}

// open starts n nodes. It loads their tables only if no earlier run has left its directories.
func (r *nodesReport) open(ctx context.Context, n int, how nodeSetup) (*nodes, error) {
	o := r.options
	dir := filepath.Join(o.data, fmt.Sprint("nodes_", n), cmp.Or(r.source.name, "empty"))
	err := makeOnce(dir, func(dir string) error {
		if r.source.name == "" {
			return os.MkdirAll(dir, 0o777)
		}
		tables, err := r.source.tables(ctx, o)
		if err != nil {
			return err
		}
		all, err := o.startNodes(ctx, dir, n, nodeSetup{allThreads: true})
		for i := 0; i < len(tables) && err == nil; i++ {
			err = all.Run(ctx, tables[i].load(eau2Dir))
		}
		return errors.Join(err, all.Close())
	})
	if err != nil {
		return nil, err
	}
	return o.startNodes(ctx, dir, n, how)
}

func (r *nodesReport) close() error { return errors.Join(r.one.Close(), r.many.Close()) }

// each measures the queries on one node and on many, and passes those with equal answers to line.
func (r *nodesReport) each(ctx context.Context, line func(q query, one, many usage) error) (err error) {
	if r.source.name == "" {
		if r.one.files, err = r.source.tables(ctx, r.options); err != nil {
			return err
		}
		r.many.files = r.one.files
	}
	if r.above > 0 {
		defer fmt.Fprintf(r.out, "\nThese are the queries that take one node more than %.2g s.\n", r.above.Seconds())
	}
	for _, q := range r.queries {
		for _, d := range r.one.files {
			q.SQL = strings.ReplaceAll(q.SQL, "$"+d.Table, d.File)
		}
		best, err := measureInTurns(ctx, q, r.options.runs, r.above, r.one, r.many)
		one, many := best[0], best[1]
		if err == nil && one.busiest < r.above {
			continue
		}
		if err == nil {
			if err = one.answer.differs(many.answer, 0); err == nil {
				err = line(q, one, many)
			}
		}
		if err != nil {
			r.failures = append(r.failures, q.Name+": "+strings.ReplaceAll(err.Error(), q.SQL+": ", ""))
		}
	}
	return nil
}

// mean writes the geometric mean of ratios, if there are any.
func (r *nodesReport) mean(what string, ratios []float64) {
	logs := 0.0
	for _, ratio := range ratios {
		logs += math.Log(ratio) / float64(len(ratios))
	}
	if len(ratios) > 0 {
		r.result("%s **%.2f**, geometric mean of %d", what, math.Exp(logs), len(ratios))
	}
}

// ceilings reports how the work of each query is spread over the nodes.
func (r *nodesReport) ceilings(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	var all, heavy []float64
	t := newTable(r.out, len("running_sum"), "CPU ms", "one node", "busiest", "ceiling", "sum of stages", "all nodes", "MB sent")
	err := r.each(ctx, func(q query, one, many usage) error {
		stages, ceiling := "", float64(one.busiest)/float64(many.busiest)
		if q.Check == "" { // a write cannot be explained
			a, err := r.many.analyze(ctx, q.SQL)
			stages = milliseconds(a.stages)
			if err != nil {
				return err
			}
		}
		t.row(q.Name, milliseconds(one.busiest), milliseconds(many.busiest), fmt.Sprintf("%.2f", ceiling), stages,
			milliseconds(many.all), fmt.Sprintf("%.3f", float64(many.sent)/1e6))
		all = append(all, ceiling)
		if one.busiest >= r.options.heavy() {
			heavy = append(heavy, ceiling)
		}
		return nil
	})
	fmt.Fprintln(r.out)
	if r.name != "points" { // point queries cannot gain from more nodes
		r.mean("ceiling", all)
	}
	if r.name == "tpch" && len(heavy) > 0 {
		above := fmt.Sprintf("ceiling of the queries above %.2g s", r.options.heavy().Seconds())
		r.mean(above, heavy)
		r.result("lowest %s **%.2f**", above, slices.Min(heavy))
	}
	return err
}

// crowded reports how much more CPU time the same work takes if its process shares the cores and
// their caches with many others, as each node of the cluster does.
func (r *nodesReport) crowded(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	var all []float64
	t := newTable(r.out, 0, "CPU ms", "alone", "crowded", "inflation")
	err := r.each(ctx, func(q query, alone, _ usage) error {
		var measured atomic.Bool
		crowd := make(chan error)
		go func() {
			var err error
			for err == nil && !measured.Load() {
				err = r.many.Run(ctx, q.SQL)
			}
			crowd <- err
		}()
		beside, err := r.one.measure(ctx, q, r.options.runs)
		measured.Store(true)
		if err := errors.Join(err, <-crowd); err != nil {
			return err
		}
		all = append(all, float64(beside.busiest)/float64(alone.busiest))
		t.row(q.Name, milliseconds(alone.busiest), milliseconds(beside.busiest), fmt.Sprintf("%.2f", all[len(all)-1]))
		return nil
	})
	fmt.Fprintln(r.out)
	r.mean("inflation of its CPU time", all)
	return err
}

// clock reports the speed-up of two nodes that each have a core, as separate machines would.
func (r *nodesReport) clock(ctx context.Context) error {
	if err := r.start(ctx, 2, nodeSetup{pinned: true}); err != nil {
		return err
	}
	var all []float64
	t := newTable(r.out, 0, "clock ms", "one node", "two nodes", "speed-up")
	err := r.each(ctx, func(q query, one, two usage) error {
		all = append(all, float64(one.took)/float64(two.took))
		t.row(q.Name, milliseconds(one.took), milliseconds(two.took), fmt.Sprintf("%.2f", all[len(all)-1]))
		return nil
	})
	fmt.Fprintln(r.out)
	r.mean("speed-up by the clock", all)
	return err
}

// spilling reports what goes to disk if each node has a quarter of the memory that a join needs.
func (r *nodesReport) spilling(ctx context.Context) (err error) {
	if r.one, err = r.open(ctx, 1, nodeSetup{}); err != nil {
		return err
	}
	free, err := r.one.analyze(ctx, r.queries[0].SQL)
	if err != nil {
		return err
	}
	limit := max(free.memory/4, 16e6) // what buffers need
	if err := errors.Join(r.one.Close(), r.start(ctx, r.options.nodes, nodeSetup{memory: limit})); err != nil {
		return err
	}
	return r.each(ctx, func(q query, _, _ usage) error {
		one, errOne := r.one.analyze(ctx, q.SQL)
		many, errMany := r.many.analyze(ctx, q.SQL)
		if errOne == nil && errMany == nil {
			r.result("it needs %d MB; with %d MB each, one node spills %.0f MB, and %s spill **%.0f MB**",
				free.memory/1e6, limit/1e6, one.spilled, r.many.name, many.spilled)
		}
		return errors.Join(errOne, errMany)
	})
}

// killed reports on a query in the middle of which a node is killed.
func (r *nodesReport) killed(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	return r.each(ctx, func(q query, one, normal usage) error {
		victim, killed, start := r.many.list[len(r.many.list)-1], make(chan error, 1), time.Now()
		time.AfterFunc(normal.took/2, func() { killed <- victim.process.Process.Kill() })
		got, err := read(ctx, r.many, q.SQL, false)
		took := time.Since(start)
		if err = errors.Join(err, <-killed); err != nil {
			return err
		}
		if err = one.answer.differs(got, 0); err == nil {
			r.result("the same answer after %.2f s, instead of %.2f s", took.Seconds(), normal.took.Seconds())
		}
		return err
	})
}
