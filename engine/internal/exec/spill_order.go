package exec

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// Hash partitioning reorders the rows. If their order is observable, they are numbered before they
// are written, and the results of all partitions are sorted by these numbers.

// join returns the plan for all partitions of n. In memory, its rows have the order of the probe
// side, and the matches of a row that of the build side. Build rows without a probe row come last.
func (p *spiller) join(n *plan.Join) (plan.Node, error) {
	if p.prefix == 0 {
		return p.partitionJoin(n, false)
	}
	pairs := n.Kind == plan.Inner || n.Kind == plan.Single
	left, right, width := number(n.Left), n.Right, len(n.Left.Fields())
	if pairs {
		right = number(right)
	}
	all, err := p.partitionJoin(n.Widened(left, right).(*plan.Join), true)
	if err != nil {
		return nil, err
	}
	cols := plan.ColumnsOf(all)
	keys, rows := []plan.Expr{cols[width]}, total(p.spools[0])
	if pairs {
		keys, cols = append(keys, cols[len(cols)-1]), cols[:len(cols)-1]
		if n.BuildLeft {
			keys[0], keys[1], rows = keys[1], keys[0], total(p.spools[1])
		}
		if keys[0], err = plan.NewCall("COALESCE", keys[0], &plan.Const{Value: column.IntValue(rows + 1)}); err != nil {
			return nil, err
		}
	}
	return p.sorted(all, slices.Delete(cols, width, width+1), keys, 0, rows+1)
}

// aggregate returns the plan for all partitions of n. Groups in a hash table have no order, but
// those in an array have that of their keys.
func (p *spiller) aggregate(n *plan.Aggregate) (all plan.Node, err error) {
	e, isDense := group.EstimateOf(n), group.MayBeDense(n)
	switch {
	case optimize.CanSplitAggregate(n) && (keysOf(n) == nil || p.skewed() || e.Groups < maxPartitions/2):
		all, err = p.split(n)
	case !isDense || p.prefix == 0 && e.Grows: // each pass would have the whole array
		all, err = p.inAnyOrder(n, e.Order)
	default:
		all, err = p.byKeys(n, e.Order)
	}
	if err != nil || p.prefix == 0 || !isDense {
		return all, err
	}
	cols, b := plan.ColumnsOf(all), plan.BoundsOf(n.Input, n.Keys[0])
	keys := slices.Clone(cols[:len(n.Keys)])
	keys[0] = plan.Convert(keys[0], column.Int)
	if optimize.Unnests(n) {
		all = number(all)
		keys = append(keys, plan.ColumnsOf(all)[len(cols)])
	}
	return p.sorted(all, cols, keys, b.Min.Int, b.Max.Int)
}

// split returns the plan for an aggregate with groups that are too large.
func (p *spiller) split(n *plan.Aggregate) (plan.Node, error) {
	all := optimize.SplitAggregate(n)
	plain, args := plan.OverColumns(n, []plan.Expr{&plan.Const{Value: column.BoolValue(true)}}) // a spool needs a column
	if len(all.Input.Inputs()) == 1 || plan.Rescannable(args) {
		return all, nil
	}
	whole, err := p.writeWhole(args, group.EstimateOf(n).Order)
	if err != nil {
		return nil, err
	}
	return optimize.SplitAggregate(plain.WithInputs([]plan.Node{whole}).(*plan.Aggregate)), nil
}

// sorted returns the columns cols of the rows of in, in the order of keys, which have no ties. The
// first key is NULL, or an INT from lo to hi.
func (p *spiller) sorted(in plan.Node, cols, keys []plan.Expr, lo, hi int64) (plan.Node, error) {
	const fewest = 1 << 8 // keys in a partition
	ranges := &keyRanges{lo, max(uint64(hi-lo), fewest*uint64(p.parts)), p.parts}
	rows, err := p.write(in, same(keys[:1], p.parts, ranges.route), false)
	if err != nil {
		return nil, err
	}
	p.close(len(p.spools) - 1)
	all := &plan.Union{}
	for i, part := range rows.each() {
		if i == 0 || plan.MaxRows(part) > 0 {
			all.Ins = append(all.Ins, &plan.Sort{Input: part, Keys: plan.Ascending(keys), Limit: -1})
		}
	}
	return &plan.Project{Input: p.counted(all), Exprs: cols, Names: plan.NamesOf(p.node)}, nil
}
