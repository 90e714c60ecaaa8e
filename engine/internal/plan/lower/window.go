package lower

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

func (w *widener) window(n *plan.Window, in relation) relation {
	s, win, cols := w.over(in.cols), *n, in.columns()
	win.Input, win.Partition, win.Calls = in.node, slices.Clone(n.Partition), nil
	for i, e := range n.Partition {
		win.Partition[i] = s.sortKey(e)
	}
	win.Order, win.Ties = s.sortKeys(n.Order), s.sortKeys(n.Ties)
	calls := slices.Clone(n.Calls)
	if key := s.ranges(n.Order, calls); key != nil {
		win.Order[len(n.Order)-1].Expr = key
	}
	for _, c := range calls {
		if c.Only != nil {
			c.Only = s.number(c.Only).x
		}
		add := func(g plan.Agg) plan.Expr {
			win.Calls = append(win.Calls, plan.WindowCall{Agg: g, Frame: c.Frame, Only: c.Only})
			return win.Result(len(win.Calls) - 1)
		}
		cols = append(cols, aggregator{s, rowsOf(n.Input), add}.result(c.Agg))
	}
	sameOrder := slices.Equal(win.Order, n.Order) && slices.Equal(win.Ties, n.Ties)
	sameRows := in.node == n.Input && slices.Equal(win.Partition, n.Partition)
	if sameRows && sameOrder && slices.EqualFunc(win.Calls, n.Calls, sameCall) {
		return relation{n, cols}
	}
	return computed(&win, cols, plan.NamesOf(n))
}

func sameCall(a, b plan.WindowCall) bool {
	return sameAgg(a.Agg, b.Agg) && a.Only == b.Only && a.Frame == b.Frame
}

// ranges gives one form to the limits of the RANGE frames of some calls, and returns the last key
// of the order in that form. It returns nil if no frame has a limit.
func (s rowScope) ranges(order []plan.SortKey, calls []plan.WindowCall) plan.Expr {
	var bounds []*plan.Bound
	var limits []number
	for i := range calls {
		for _, b := range []*plan.Bound{&calls[i].Frame.From, &calls[i].Frame.To} {
			if b.Value != nil {
				bounds, limits = append(bounds, b), append(limits, s.number(b.Value))
			}
		}
	}
	if bounds == nil {
		return nil
	}
	xs, _ := alike(append(limits, s.number(order[len(order)-1].Expr)))
	for i, b := range bounds {
		b.Value = xs[i]
	}
	return xs[len(bounds)]
}

func (s rowScope) sortKeys(keys []plan.SortKey) []plan.SortKey {
	keys = slices.Clone(keys)
	for i, k := range keys {
		keys[i].Expr = s.sortKey(k.Expr)
	}
	return keys
}
