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
	if o.baseline != "" {
		fmt.Fprintf(&summary, "The **gain** is the same with one node of the baseline, %s.\n\n", filepath.Base(o.baseline))
	}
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
	baseline  *nodes // nil unless the suite compares with -baseline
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

// startWithBaseline starts one node, n nodes, and some of the baseline if there is one.
func (r *nodesReport) startWithBaseline(ctx context.Context, n, ofBaseline int) error {
	err := r.start(ctx, n, nodeSetup{})
	if err == nil && r.options.baseline != "" {
		r.baseline, err = r.open(ctx, ofBaseline, nodeSetup{baseline: true})
	}
	return err
}

// groups returns the nodes that take turns, in the order of the fields of a comparison.
func (r *nodesReport) groups() []*nodes {
	if r.baseline == nil {
		return []*nodes{r.one, r.many}
	}
	return []*nodes{r.one, r.many, r.baseline}
}

// folderOf returns the name of the folder for the directories of n nodes.
func (o options) folderOf(n int, how nodeSetup) string {
	if how.baseline {
		return fmt.Sprint("nodes_", n, "_", filepath.Base(o.baseline))
	}
	return fmt.Sprint("nodes_", n)
}

// open starts n nodes with the tables of the suite.
func (r *nodesReport) open(ctx context.Context, n int, how nodeSetup) (*nodes, error) {
	dir, err := r.options.loadNodes(ctx, r.source, n, how)
	if err != nil {
		return nil, err
	}
	return r.options.startNodes(ctx, dir, n, how)
}

// loadNodes returns the folder with the directories of n nodes. It loads their tables only if no
// earlier run has left them.
func (o options) loadNodes(ctx context.Context, from source, n int, how nodeSetup) (string, error) {
	dir := filepath.Join(o.data, o.folderOf(n, how), cmp.Or(from.name, "empty"))
	return dir, makeOnce(dir, func(dir string) error {
		if from.name == "" {
			return os.MkdirAll(dir, 0o777)
		}
		tables, err := from.tables(ctx, o)
		if err != nil {
			return err
		}
		all, err := o.startNodes(ctx, dir, n, nodeSetup{allThreads: true, baseline: how.baseline})
		for i := 0; i < len(tables) && err == nil; i++ {
			err = all.Run(ctx, tables[i].load(eau2Dir))
		}
		return errors.Join(err, all.Close())
	})
}

func (r *nodesReport) close() error {
	return errors.Join(r.one.Close(), r.many.Close(), r.baseline.Close())
}

// each measures the queries on one node and on many, and passes those with equal answers to line.
func (r *nodesReport) each(ctx context.Context, line func(query, comparison) error) (err error) {
	if r.source.name == "" {
		if r.one.files, err = r.source.tables(ctx, r.options); err != nil {
			return err
		}
		for _, n := range r.groups() {
			n.files = r.one.files
		}
	}
	if r.above > 0 {
		defer fmt.Fprintf(r.out, "\nThese are the queries that take one node more than %.2g s.\n", r.above.Seconds())
	}
	for _, q := range r.queries {
		for _, d := range r.one.files {
			q.SQL = strings.ReplaceAll(q.SQL, "$"+d.Table, d.File)
		}
		best, err := measureInTurns(ctx, q, r.options.runs, r.above, r.groups()...)
		if err == nil && best[0].busiest < r.above {
			continue
		}
		if err == nil {
			err = r.checkAnswers(best)
		}
		if err == nil {
			err = line(q, comparisonOf(best))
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

// crowded reports how much more CPU time the same work takes if its process shares the cores and
// their caches with many others, as each node of the cluster does.
func (r *nodesReport) crowded(ctx context.Context) error {
	if err := r.start(ctx, r.options.nodes, nodeSetup{}); err != nil {
		return err
	}
	var all []float64
	t := newTable(r.out, 0, "CPU ms", "alone", "crowded", "inflation")
	err := r.each(ctx, func(q query, c comparison) error {
		alone := c.one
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
	err := r.each(ctx, func(q query, c comparison) error {
		one, two := c.one, c.many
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
	return r.each(ctx, func(q query, _ comparison) error {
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
	return r.each(ctx, func(q query, c comparison) error {
		one, normal := c.one, c.many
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
