package fragment

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// minSortRows is the number of rows from which a sort on all nodes pays for its stages.
const minSortRows = 1 << 16

// sort lets the nodes find the first rows if these are few, and otherwise sort a range each.
func (p *planner) sort(n *plan.Sort, above need) pending {
	want := need{numbered: above.numbered}
	if !want.numbered {
		want.order = required
	}
	in := p.place(n.Input, want)
	k := firstRows(n.Limit, n.Offset)
	switch {
	case !in.spread || !portable(n):
	case p.opt.Cluster != nil && p.prefer(p.maybeMany(in) && (n.Limit < 0 || float64(k)*p.nodes > max(p.flow(in), minSortRows))):
		f := p.sortByRanges(n.Keys, in)
		if n.Limit < 0 && n.Offset == 0 {
			return f
		}
		return onCoordinator(&plan.Limit{Input: p.gather(f, need{order: required}).node, Limit: n.Limit, Offset: n.Offset})
	case k > 0 && !p.opt.Frugal:
		in = in.with(&plan.Top{Input: in.node, Keys: n.Keys, K: k})
	}
	return onCoordinator(p.gather(in, want).with(n).node)
}

// maybeMany reports whether the rows of f should be counted before they are sorted. The estimate
// for the filter of a large scan may be far too low, and beside that scan a stage costs little.
func (p *planner) maybeMany(f pending) bool {
	return p.flow(f) >= minSortRows || p.streams(f.node) && f.driver.Rows() >= 16*minSortRows
}

// sortByRanges computes the keys of f where its rows are, and cuts a sample of them into a range
// for each node. Rows with equal keys go to one node, which reads them by their Seq, so the sort is
// stable.
func (p *planner) sortByRanges(by []plan.SortKey, f pending) pending {
	want, to, keys := need{order: required}, BySplitters{}, slices.Clone(by)
	result := &plan.Project{Input: f.node, Exprs: plan.ColumnsOf(f.node), Names: plan.NamesOf(f.node)}
	all := &plan.Project{Input: f.node, Exprs: slices.Clone(result.Exprs), Names: slices.Clone(result.Names)}
	for i, k := range keys {
		if _, plain := k.Expr.(*plan.Column); !plain {
			keys[i].Expr = plan.ColumnFor(k.Expr, len(all.Exprs), k.Expr.String())
			all.Exprs, all.Names, f.node = append(all.Exprs, k.Expr), append(all.Names, k.Expr.String()), all
		}
		to.Keys, to.Desc = append(to.Keys, keys[i].Expr.(*plan.Column).Index), append(to.Desc, k.Desc)
	}
	if f = p.counted(f, want); p.prefer(f.rows() >= minSortRows) {
		to.Splitters = exec.Splitters(p.sample(f, keys), keys, int(p.nodes))
		f = p.run(f, &Stage{Routing: to}, want, "Exchange by sampled ranges")
	} else {
		f = p.gather(f, want)
	}
	f = f.with(&plan.Sort{Input: f.node, Keys: keys, Limit: -1})
	f.ordered, f.ranged = true, true
	if len(all.Exprs) > len(result.Exprs) {
		f = f.with(result)
	}
	return f
}

// sample is read for the keys of random rows of f, which is materialized or counted.
func (p *planner) sample(f pending, keys []plan.SortKey) [][]column.Value {
	const perNode = 1 << 10 // the size of a range then has a standard deviation of 3%
	size := min(perNode*p.nodes, max(f.rows()/256, 32*p.nodes), 1<<15)
	chosen := p.call("<", p.call("RAND"), plan.FloatConst(size/max(f.rows(), 1)))
	some := &plan.Project{Input: &plan.Filter{Input: again(f).node, Cond: chosen}}
	for _, k := range keys {
		some.Exprs, some.Names = append(some.Exprs, k.Expr), append(some.Names, k.Expr.String())
	}
	return p.read(pending{node: some, spread: true, rows: known(size)})
}
