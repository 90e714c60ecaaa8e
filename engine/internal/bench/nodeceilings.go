package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// A comparison is what a statement costs each group of nodes. baseline may be zero.
type comparison struct{ one, many, baseline usage }

func comparisonOf(groups []usage) comparison {
	groups = append(groups, usage{})
	return comparison{groups[0], groups[1], groups[2]}
}

func (c comparison) ceiling() float64 { return float64(c.one.busiest) / float64(c.many.busiest) }

func (c comparison) gain() float64 { return float64(c.baseline.busiest) / float64(c.many.busiest) }

// checkAnswers returns an error unless all groups have the answer of the single node.
func (r *nodesReport) checkAnswers(groups []usage) error {
	for i, n := range r.groups()[1:] {
		if err := groups[0].answer.differs(groups[i+1].answer, 0); err != nil {
			return fmt.Errorf("one node and %s: %w", n.name, err)
		}
	}
	return nil
}

// comparisonTable begins a table whose rows have the cells of a comparison, and further ones.
func (r *nodesReport) comparisonTable(further ...string) *table {
	head := []string{"CPU ms", "one node", "busiest", "ceiling", "baseline", "gain", "all nodes", "MB sent"}
	return newTable(r.out, len("copy_parquet"), append(head, further...)...)
}

func (c comparison) cells(name string, further ...string) []string {
	baseline, gain := "", ""
	if c.baseline.busiest > 0 {
		baseline, gain = milliseconds(c.baseline.busiest), fmt.Sprintf("%.2f", c.gain())
	}
	return append([]string{
		name, milliseconds(c.one.busiest), milliseconds(c.many.busiest), fmt.Sprintf("%.2f", c.ceiling()), baseline, gain,
		milliseconds(c.many.all), fmt.Sprintf("%.3f", float64(c.many.sent)/1e6),
	}, further...)
}

// ceilings reports how the work of each query is spread over the nodes.
func (r *nodesReport) ceilings(ctx context.Context) error {
	if err := r.startWithBaseline(ctx, r.options.nodes, 1); err != nil {
		return err
	}
	var names []string
	var all, heavy, gains, alone []float64
	t := r.comparisonTable("sum of stages")
	err := r.each(ctx, func(q query, c comparison) error {
		stages := ""
		if q.Check == "" { // a write cannot be explained
			a, err := r.many.analyze(ctx, q.SQL)
			stages = milliseconds(a.stages)
			if err != nil {
				return err
			}
		}
		t.row(c.cells(q.Name, stages)...)
		names, all = append(names, q.Name), append(all, c.ceiling())
		if c.one.busiest >= r.options.heavy() {
			heavy = append(heavy, c.ceiling())
		}
		if r.baseline != nil {
			gains, alone = append(gains, c.gain()), append(alone, c.ceiling()/c.gain())
		}
		return nil
	})
	fmt.Fprintln(r.out)
	if r.name != "points" { // point queries cannot gain from more nodes
		r.meanAndWorst("ceiling", all, names)
		r.meanAndWorst("gain", gains, names)
	}
	r.mean("one node's time divided by the baseline's", alone)
	if r.name == "tpch" && len(heavy) > 0 {
		above := fmt.Sprintf("ceiling of the queries above %.2g s", r.options.heavy().Seconds())
		r.mean(above, heavy)
		r.result("lowest %s **%.2f**", above, slices.Min(heavy))
	}
	return err
}

func (r *nodesReport) meanAndWorst(what string, ratios []float64, names []string) {
	r.mean(what, ratios)
	if len(ratios) > 1 {
		worst := slices.Min(ratios)
		r.result("lowest %s **%.2f**, of %s", what, worst, names[slices.Index(ratios, worst)])
	}
}

// besideBaseline returns a time as text, and its ratio to that of the baseline unless that is 0.
func besideBaseline(d, baseline time.Duration) string {
	if baseline == 0 {
		return fmt.Sprintf("**%s ms**", milliseconds(d))
	}
	return fmt.Sprintf("%s ms, **%.2f** times the baseline's %s ms",
		milliseconds(d), float64(d)/float64(baseline), milliseconds(baseline))
}
