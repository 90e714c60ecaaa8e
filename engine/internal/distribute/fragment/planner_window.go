package fragment

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// byPositions returns n so that the partitioned windows below it can run on all nodes, although
// that loses the order of their rows. It returns nil if n does not need that.
func (p *planner) byPositions(n plan.Node, want need) plan.Node {
	_, sorts := n.(*plan.Sort)
	w, _ := n.(*plan.Window)
	if want.numbered || p.opt.Cluster == nil || !sorts && (w == nil || want.order == required || !w.OrdersPeers()) {
		return nil
	}
	large := func(s *plan.Scan) bool { return s.Rows() >= minExchangeRows }
	if numbered := optimize.ByPositions(n); numbered != nil && p.prefer(slices.ContainsFunc(plan.Leaves[*plan.Scan](n), large) || plan.Has[*plan.Exchange](n)) {
		return numbered
	}
	return nil
}

func (p *planner) window(n *plan.Window, above need) pending {
	want := need{numbered: above.numbered && !n.Positions}
	if above.order == required || n.OrdersPeers() && !want.numbered {
		want.order = required
	}
	in := p.place(n.Input, want)
	for i := 0; i < len(n.Partition) && !in.by.within(n.Partition); i++ {
		if c := p.clustered(in, n.Partition[i]); c != nil && !c.strays {
			in = p.colocate(in, n.Partition[i], c)
		}
	}
	in = p.topOnEachNode(n, in)
	below, _ := n.Input.(*plan.Window)
	switch {
	case !in.spread || n.Positions:
		return in.with(n)
	case above.order == required && in.ordered: // the rows of a window lose their global Seq
		in = p.gather(in, want)
	case in.by.within(n.Partition) || len(n.Partition) > 0 && p.flow(in) >= minExchangeRows && p.onOneNode(in):
		if below != nil && below.Positions { // the positions need that Seq
			in = p.materialize(in, want)
		}
	case p.canPartition(n.Partition) && p.prefer(p.flow(in) >= minExchangeRows && groupsOf(n.Input, n.Partition) >= 2*p.nodes):
		in = p.partitionBy(in, n.Partition, want)
		if p.improves(in, p.slicedShare(n)) { // a key is hot
			if f, ok := p.sliced(n, unrouted(in), want); ok {
				return f
			}
		}
	default:
		sorts := len(n.Partition) > 0 || len(n.Order) > 0 && above.order == anyOrder
		if sorts && p.prefer(p.flow(in) >= minSlicedRows && maxSkew*p.slicedShare(n) < 1) {
			if f, ok := p.sliced(n, in, want); ok {
				return f
			}
		}
		in = p.gather(in, want)
	}
	f := in.with(n)
	f.ordered, f.driver = !f.spread, nil
	return f
}

// topOnEachNode drops the rows that are beyond the Top of a window even among those of their node.
func (p *planner) topOnEachNode(n *plan.Window, in pending) pending {
	exprs := plan.Exprs(n)
	if n.Top == 0 || !in.spread || in.by.within(n.Partition) || in.ordered ||
		plan.Reporters(exprs...) > 0 || slices.ContainsFunc(exprs, plan.VariesPerRow) {
		return in
	}
	kept := groupsOf(n.Input, n.Partition) * float64(n.Top) * p.nodes
	if !p.prefer(kept*minReduction < p.flow(in)) {
		return in
	}
	f := in.with(n).with(&plan.Project{Exprs: plan.ColumnsOf(n.Input), Names: plan.NamesOf(n.Input)})
	f.ordered, f.driver, f.rows = false, nil, known(kept)
	return f
}

const (
	// slicingCost is the work of an optimize.SlicedWindow, as a multiple of that of the plain one.
	slicingCost = 1.3
	// minSlicedRows is the number of rows from which it pays for its stages.
	minSlicedRows = 1 << 16
)

// slicedShare returns the share of the work of n that each node has if n is sliced.
func (p *planner) slicedShare(n *plan.Window) float64 {
	if n.Top > 0 { // slices are sorted completely
		return 2 * slicingCost / p.nodes
	}
	return slicingCost / p.nodes
}

// sliced places n so that its partitions may span nodes. ok is false if its calls do not allow
// that.
func (p *planner) sliced(n *plan.Window, in pending, want need) (_ pending, ok bool) {
	over, columns := plan.OverColumns(n, plan.ColumnsOf(n.Input))
	w := over.(*plan.Window)
	keys := slices.Concat(plan.Ascending(w.Partition), w.Order)
	if len(w.Order) == 0 {
		keys = append(keys, plan.SortKey{Expr: &plan.Column{Index: len(columns.Exprs), Name: "random", T: column.Float}})
		columns.Exprs, columns.Names = append(columns.Exprs, p.call("RAND")), append(columns.Names, "random")
	}
	s, to := optimize.SliceWindow(w), BySplitters{}
	for _, k := range keys {
		c, isColumn := k.Expr.(*plan.Column)
		if s == nil || !isColumn {
			return in, false
		}
		to.Keys, to.Desc = append(to.Keys, c.Index), append(to.Desc, k.Desc)
	}
	in = p.materializeColumns(in, columns, want)
	to.Splitters = exec.Splitters(p.sample(in, keys), keys, int(p.nodes))
	in = p.run(in, &Stage{Routing: to}, want, "Exchange by sampled ranges")
	in.node = s.Local(in.node, p.nodeNumbers(), int(p.nodes), to.Splitters)
	local := p.runInPlace(in, need{}, "Slices")
	edges := again(p.materialize(pending{node: s.Edges(again(local).node), spread: true, rows: known(p.nodes)}, need{}))
	recomputed := s.Recomputed(readAll(edges, "Edges of the slices"))
	if recomputed != nil {
		recomputed = p.materialize(onCoordinator(recomputed), need{}).node
	}
	return pending{node: s.Result(n, local.node, recomputed, readAll(edges, "Edges of the slices")), spread: true, rows: local.rows}, true
}

// nodeNumbers returns a plan that has one row on each node, with its number.
func (p *planner) nodeNumbers() plan.Node {
	numbers, owners := plan.NewValues([]column.Field{{Name: "node", Type: column.Int}}), &plan.Placement{}
	for node := range int(p.nodes) {
		numbers.Rows = append(numbers.Rows, []column.Value{column.IntValue(int64(node))})
		owners.Add(int64(node), node)
	}
	return p.partition(onCoordinator(numbers), plan.ColumnsOf(numbers), owners, need{}).node
}
