package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// breakAllTies adds the keys of groups to the orders that read them. Sorts are stable, but groups
// come in an order that depends on the threads and nodes, and so would their ties. The build sides
// must have been chosen.
func (s *estimator) breakAllTies(n plan.Node) plan.Node {
	broken := plan.Transform(n, func(n plan.Node) plan.Node {
		if sort, ok := n.(*plan.Sort); ok && plan.Has[*plan.Join](n) {
			q := s.about(sort.Input, plan.Exprs(sort)...)
			if s.knows(q, isUniqueKey) {
				return n
			}
		}
		return breakTies(n)
	})
	if broken != n {
		return MergeProjects(broken)
	}
	return n
}

func breakTies(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Sort:
		if in, ties := Tiebreakers(n.Input, plan.Exprs(n)); ties != nil {
			s := &plan.Sort{Input: in, Keys: thenBy(n.Keys, ties), Limit: n.Limit, Offset: n.Offset}
			return &plan.Project{Input: s, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
		}
	case *plan.Window:
		if len(n.Order) == 0 || !n.OrdersPeers() {
			break
		}
		if in, ties := Tiebreakers(n.Input, plan.Exprs(&plan.Window{Partition: n.Partition, Order: n.Order, Ties: n.Ties})); ties != nil {
			w := *n
			w.Input, w.Ties = in, thenBy(n.Ties, ties)
			all, _ := moveLast(&w, n, nil)
			return &plan.Project{Input: all, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
		}
	case *plan.Aggregate:
		for i, g := range n.Aggs {
			if len(g.OrderBy) == 0 || g.Distinct {
				continue
			}
			if in, ties := Tiebreakers(n.Input, plan.Exprs(&plan.Window{Partition: n.Keys, Order: g.OrderBy})); ties != nil {
				n = &plan.Aggregate{Input: in, Keys: n.Keys, Names: n.Names, Aggs: slices.Clone(n.Aggs)}
				n.Aggs[i].OrderBy = thenBy(g.OrderBy, ties)
			}
		}
		return n
	}
	return n
}

func thenBy(keys []plan.SortKey, ties []plan.Expr) []plan.SortKey {
	keys = slices.Clip(keys)
	for _, e := range ties {
		keys = append(keys, plan.SortKey{Expr: e, Tie: true})
	}
	return keys
}

// Tiebreakers returns columns such that the rows of n that are equal in them and in known always
// come in the same order. It also returns n, with those that it lacks after its own columns.
func Tiebreakers(n plan.Node, known []plan.Expr) (wide plan.Node, ties []plan.Expr) {
	known = slices.DeleteFunc(slices.Clone(known), func(e plan.Expr) bool { return !plan.IsColumn(e) || e.(*plan.Column).Index >= plan.WidthOf(n) })
	switch n := n.(type) {
	case *plan.Aggregate:
		for i, k := range n.Keys {
			if c := plan.ColumnFor(k, i, n.Names[i]); !contains(known, c) {
				ties = append(ties, c)
			}
		}
	case *plan.Scan:
		s := *n
		for _, e := range n.Tiebreakers {
			col := e.(*plan.Column).Index
			if !slices.Contains(s.Cols, col) {
				s.Cols = append(slices.Clip(s.Cols), col)
				if s.Views != nil {
					s.Views = append(slices.Clip(s.Views), plan.View{})
				}
			}
			if c := plan.ColumnsOf(&s)[slices.Index(s.Cols, col)]; !contains(known, c) {
				ties = append(ties, c)
			}
		}
		return &s, ties
	case *plan.Project:
		for i, c := range known {
			known[i] = n.Exprs[c.(*plan.Column).Index]
		}
		p := &plan.Project{Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
		p.Input, ties = Tiebreakers(n.Input, known)
		for i, c := range ties {
			if !contains(p.Exprs, c) {
				p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.String())
			}
			at := plan.IndexOf(p.Exprs, c)
			ties[i] = plan.ColumnFor(c, at, p.Names[at])
		}
		return p, ties
	case *plan.Filter, *plan.Limit, *plan.Window, *plan.FlatMap:
		in, ties := Tiebreakers(n.Inputs()[0], known)
		if f, ok := n.(*plan.FlatMap); !ok || f.Func == nil || plan.WidthOf(in) == plan.WidthOf(f.Input) { // Func gets all columns
			return moveLast(n.WithInputs([]plan.Node{in}), n, ties)
		}
	case *plan.Join:
		return joinTiebreakers(n, known)
	case *plan.Union:
		return unionTiebreakers(n, known)
	}
	return n, ties
}

// moveLast returns n, which is old over a first input with further columns, with these at its end.
// It also returns the columns ties of n in their new places.
func moveLast(n, old plan.Node, ties []plan.Expr) (plan.Node, []plan.Expr) {
	lo, hi := plan.WidthOf(old.Inputs()[0]), plan.WidthOf(n.Inputs()[0])
	if lo == hi || hi == plan.WidthOf(n) {
		return n, ties
	}
	cols := plan.ColumnsOf(n)
	cols = slices.Concat(cols[:lo], cols[hi:], cols[lo:hi])
	for i, c := range ties {
		ties[i] = plan.ColumnFor(c, plan.IndexOf(cols, c), c.(*plan.Column).Name)
	}
	return selectColumns(n, cols), ties
}

// joinTiebreakers is Tiebreakers for a join, whose rows have the order of its probe side and then
// of its build side. The matches of a row are equal in the keys of the join.
func joinTiebreakers(n *plan.Join, known []plan.Expr) (plan.Node, []plan.Expr) {
	var right, leftTies, rightTies []plan.Expr
	for _, c := range known {
		if c = plan.Shift(c, -plan.WidthOf(n.Left)); c.(*plan.Column).Index >= 0 {
			right = append(right, c)
		}
	}
	j, pairs := *n, n.Kind == plan.Inner
	keys, _ := n.Keys()
	for _, k := range keys {
		if pairs && n.BuildLeft && !n.KeepLeft {
			known = append(known, k.Left)
		} else if !n.BuildLeft && !n.KeepRight {
			right = append(right, k.Right)
		}
	}
	j.Left, leftTies = Tiebreakers(n.Left, known)
	if pairs {
		j.Right, rightTies = Tiebreakers(n.Right, right)
	}
	for i, c := range rightTies {
		rightTies[i] = plan.Shift(c, plan.WidthOf(j.Left))
	}
	if n.BuildLeft {
		leftTies, rightTies = rightTies, leftTies
	}
	return moveLast(n.Widened(j.Left, j.Right), n, append(leftTies, rightTies...))
}

// unionTiebreakers is Tiebreakers for a union: the number of the input, and then its own
// tiebreakers. Those of different inputs share a column if their types allow it.
func unionTiebreakers(n *plan.Union, known []plan.Expr) (plan.Node, []plan.Expr) {
	u, own, slots := &plan.Union{}, make([][]plan.Expr, len(n.Ins)), []plan.Expr{plan.IntConst(0)}
	for i, in := range n.Ins {
		in, ties := Tiebreakers(in, known)
		u.Ins, own[i] = append(u.Ins, in), []plan.Expr{&plan.Const{Value: column.IntValue(int64(i))}}
		for at := 1; len(ties) > 0; at++ {
			if at == len(slots) {
				slots = append(slots, &plan.Const{Value: column.Null(ties[0].Type())})
			}
			own[i] = append(own[i], slots[at])
			if slots[at].Type() == ties[0].Type() {
				own[i][at], ties = ties[0], ties[1:]
			}
		}
	}
	u.Tied = plan.MaxRows(n) > int64(len(n.Ins)) && !slices.ContainsFunc(n.Ins, func(in plan.Node) bool { return !areGroups(in) })
	if len(slots) == 1 && !u.Tied {
		return n, nil
	}
	for i, in := range u.Ins {
		u.Ins[i] = selectColumns(in, plan.ColumnsOf(n.Ins[i]), own[i], slots[len(own[i]):])
	}
	return u, plan.ColumnsOf(u)[plan.WidthOf(n):]
}
