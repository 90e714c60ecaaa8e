package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// dropUnreadJoins removes the outer and mark joins of whose other side nothing is read, if they
// keep each row once or if repeated rows do not count. The columns of that side become NULLs.
func (s *estimator) dropUnreadJoins(n plan.Node) plan.Node {
	if !plan.Has[*plan.Join](n) {
		return n
	}
	return unreadJoins{estimator: s}.dropUnread(n, allColumns(plan.WidthOf(n)), true)
}

// unreadJoins is the state of dropUnreadJoins at an operator.
type unreadJoins struct {
	*estimator
	// isSearched is set in the right side of a join that is not inner. An unread side of a cross join
	// there keeps one row if repeats do not count. Below the aggregates of the query itself,
	// aggregateEagerly does that, and keeps the estimate for the warning of a missing condition.
	isSearched bool
}

// dropUnread is dropUnreadJoins if only some columns of n are read. countsRepeats says that it
// matters how often a row occurs.
func (s unreadJoins) dropUnread(n plan.Node, read columnSet, countsRepeats bool) plan.Node {
	if j, ok := n.(*plan.Join); ok {
		return s.dropUnreadJoin(j, read, countsRepeats)
	}
	countsRepeats = countsRepeats || isFixed(n)
	if p, ok := n.(*plan.Project); ok {
		n = withoutUnreadWarnings(p, read)
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node {
		below := columnsAmong(in)
		switch n := n.(type) {
		case *plan.Project:
			for i, e := range n.Exprs {
				if read[i] || plan.HasSideEffects(e) {
					below.addUsed(e)
				}
			}
			return s.dropUnread(in, below, countsRepeats)
		case *plan.Aggregate:
			below.addUsed(n.Keys...)
			counts := isFixed(n)
			for i, g := range n.Aggs {
				isNoticed := isFixed(n) || severalRows(g) || g.Func.User
				if isNoticed || read[len(n.Keys)+i] {
					below.addUsed(operandsOf(g)...)
					counts = counts || !ignoresRepeats(g)
				}
			}
			return s.dropUnread(in, below, counts)
		case *plan.Filter, *plan.Union, *plan.Sort, *plan.Limit, *plan.Window:
			copy(below, read)
			below.addUsed(plan.Exprs(n)...)
			return s.dropUnread(in, below, countsRepeats || !passesRepeats(n))
		}
		return s.dropUnread(in, allColumns(len(below)), true)
	})
}

// withoutUnreadWarnings returns n with NULL in place of the columns that may warn, but are not read.
// Until PruneColumns removes them, they would keep rules from running n twice.
func withoutUnreadWarnings(n *plan.Project, read columnSet) plan.Node {
	col := -1
	return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		col++
		if read[col] || plan.Reporters(e) == 0 || plan.HasSideEffects(e) {
			return e
		}
		return nullFor(e)
	})
}

// passesRepeats reports whether a repeated input row of n only repeats a row of its result.
func passesRepeats(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Union:
		return true
	case *plan.Sort:
		return onlyOrders(n)
	}
	return false
}

func (s unreadJoins) dropUnreadJoin(n *plan.Join, read columnSet, countsRepeats bool) plan.Node {
	width := plan.WidthOf(n.Left)
	if !plan.OwnSideEffects(n) {
		dropsLeft := n.KeepRight && !n.KeepLeft && !countsRepeats
		switch {
		case dropsLeft && read[:width].isEmpty() && !plan.AnySideEffects(n.Left):
			in := s.dropUnread(n.Right, read[width:], false)
			return &plan.Project{Input: in, Exprs: append(nulls(n.Left), plan.ColumnsOf(in)...), Names: plan.NamesOf(n)}
		case keepsLeft(n) && read[width:].isEmpty() && !plan.AnySideEffects(n.Right):
			if !countsRepeats && n.Kind == plan.Inner || s.matchesOnce(n) {
				return withNulls(s.dropUnread(n.Left, read[:width], countsRepeats), n)
			}
		}
	}
	both := make(columnSet, width+plan.WidthOf(n.Right))
	if n.Kind == plan.Mark {
		read = read[:width]
	}
	copy(both, read)
	both.addUsed(plan.Exprs(n)...)
	left, right := countsRepeats, n.Kind == plan.Single || n.Kind == plan.Inner && countsRepeats
	if !isMovableJoin(n) {
		left, right = true, true
	}
	inRight := unreadJoins{s.estimator, s.isSearched || n.Kind != plan.Inner}
	ins := []plan.Node{s.dropUnread(n.Left, both[:width], left), inRight.dropUnread(n.Right, both[width:], right)}
	if s.isSearched && isCrossJoin(n) && !countsRepeats {
		for i, used := range []columnSet{both[:width], both[width:]} {
			if used.isEmpty() && plan.MaxRows(ins[i]) > 1 {
				ins[i] = oneRowIfAny(ins[i])
			}
		}
	}
	return n.WithInputs(ins)
}

func isCrossJoin(n *plan.Join) bool { return isPlainInner(n) && n.On == nil }

// oneRowIfAny returns a row with NULL for each column of n, or no row if n has none. A Limit would
// keep rules from running the plan twice.
func oneRowIfAny(n plan.Node) plan.Node {
	count := &plan.Aggregate{Input: n, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: []string{"rows"}}
	return &plan.Project{Input: whereCounted(count, count), Exprs: nulls(n), Names: plan.NamesOf(n)}
}

// withNulls returns in with NULLs for the further columns of n.
func withNulls(in, n plan.Node) plan.Node {
	p := &plan.Project{Input: in, Exprs: plan.ColumnsOf(in), Names: plan.NamesOf(n)}
	for _, f := range n.Fields()[len(p.Exprs):] {
		p.Exprs = append(p.Exprs, &plan.Const{Value: column.Null(f.Type)})
	}
	return p
}

// keepsLeft reports whether each row of n has a left row, and each left row at least one row of n.
func keepsLeft(n *plan.Join) bool { return n.Kind == plan.Mark || n.KeepLeft && !n.KeepRight }

// matchesOnce reports whether n surely has at most one match for each left row.
func (s *estimator) matchesOnce(n *plan.Join) bool {
	if n.Kind == plan.Mark || n.AsOf {
		return true
	}
	q := question{of: n.Right, known: columnsAmong(n.Right), notNull: columnsAmong(n.Right)}
	q.gain = func() float64 { return s.rows(n.Left) }
	keys, _ := n.Keys()
	for _, k := range keys {
		q.known.add(k.Right)
		if !k.NullSafe {
			q.notNull.add(k.Right)
		}
	}
	return s.proves(q, isUniqueKey)
}
