package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// BreakTies adds the keys of groups to the orders that read them. Sorts are stable, but groups come
// in an order that depends on the threads and nodes, and so would their ties. The build sides must
// have been chosen.
func BreakTies(n Node) Node {
	if broken := Transform(n, breakTies); broken != n {
		return MergeProjects(broken)
	}
	return n
}

func breakTies(n Node) Node {
	switch n := n.(type) {
	case *Sort:
		if in, ties := Tiebreakers(n.Input, Exprs(n)); ties != nil {
			s := &Sort{Input: in, Keys: thenBy(n.Keys, ties), Limit: n.Limit, Offset: n.Offset}
			return &Project{Input: s, Exprs: ColumnsOf(n), Names: NamesOf(n)}
		}
	case *Window:
		if len(n.Order) == 0 || !n.OrdersPeers() {
			break
		}
		if in, ties := Tiebreakers(n.Input, Exprs(&Window{Partition: n.Partition, Order: n.Order, Ties: n.Ties})); ties != nil {
			w := *n
			w.Input, w.Ties = in, thenBy(n.Ties, ties)
			all, _ := moveLast(&w, n, nil)
			return &Project{Input: all, Exprs: ColumnsOf(n), Names: NamesOf(n)}
		}
	case *Aggregate:
		for i, g := range n.Aggs {
			if len(g.OrderBy) == 0 || g.Distinct {
				continue
			}
			if in, ties := Tiebreakers(n.Input, Exprs(&Window{Partition: n.Keys, Order: g.OrderBy})); ties != nil {
				n = &Aggregate{Input: in, Keys: n.Keys, Names: n.Names, Aggs: slices.Clone(n.Aggs)}
				n.Aggs[i].OrderBy = thenBy(g.OrderBy, ties)
			}
		}
		return n
	}
	return n
}

// OrdersPeers reports whether a result depends on the order of peers.
func (n *Window) OrdersPeers() bool {
	return slices.ContainsFunc(n.Calls, func(c WindowCall) bool {
		return c.Func.Ordered || c.Func.SplitsPeers || c.Frame.Unit == ByRows
	})
}

func thenBy(keys []SortKey, ties []Expr) []SortKey {
	keys = slices.Clip(keys)
	for _, e := range ties {
		keys = append(keys, SortKey{Expr: e, Tie: true})
	}
	return keys
}

// Tiebreakers returns columns such that the rows of n that are equal in them and in known always
// come in the same order. It also returns n, with those that it lacks after its own columns.
func Tiebreakers(n Node, known []Expr) (wide Node, ties []Expr) {
	known = slices.DeleteFunc(slices.Clone(known), func(e Expr) bool { return !isColumn(e) || e.(*Column).Index >= WidthOf(n) })
	switch n := n.(type) {
	case *Aggregate:
		for i, k := range n.Keys {
			if c := ColumnFor(k, i, n.Names[i]); !contains(known, c) {
				ties = append(ties, c)
			}
		}
	case *Scan:
		s := *n
		for _, e := range n.Tiebreakers {
			col := e.(*Column).Index
			if !slices.Contains(s.Cols, col) {
				s.Cols = append(slices.Clip(s.Cols), col)
				if s.Views != nil {
					s.Views = append(slices.Clip(s.Views), View{})
				}
			}
			if c := ColumnsOf(&s)[slices.Index(s.Cols, col)]; !contains(known, c) {
				ties = append(ties, c)
			}
		}
		return &s, ties
	case *Project:
		for i, c := range known {
			known[i] = n.Exprs[c.(*Column).Index]
		}
		p := &Project{Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
		p.Input, ties = Tiebreakers(n.Input, known)
		for i, c := range ties {
			if !contains(p.Exprs, c) {
				p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.String())
			}
			at := IndexOf(p.Exprs, c)
			ties[i] = ColumnFor(c, at, p.Names[at])
		}
		return p, ties
	case *Filter, *Limit, *Window, *FlatMap:
		in, ties := Tiebreakers(n.Inputs()[0], known)
		if f, ok := n.(*FlatMap); !ok || f.Func == nil || WidthOf(in) == WidthOf(f.Input) { // Func gets all columns
			return moveLast(n.WithInputs([]Node{in}), n, ties)
		}
	case *Join:
		return n.tiebreakers(known)
	case *Union:
		return n.tiebreakers(known)
	}
	return n, ties
}

// moveLast returns n, which is old over a first input with further columns, with these at its end.
// It also returns the columns ties of n in their new places.
func moveLast(n, old Node, ties []Expr) (Node, []Expr) {
	lo, hi := WidthOf(old.Inputs()[0]), WidthOf(n.Inputs()[0])
	if lo == hi || hi == WidthOf(n) {
		return n, ties
	}
	cols := ColumnsOf(n)
	cols = slices.Concat(cols[:lo], cols[hi:], cols[lo:hi])
	for i, c := range ties {
		ties[i] = ColumnFor(c, IndexOf(cols, c), c.(*Column).Name)
	}
	return selectColumns(n, cols), ties
}

// tiebreakers is Tiebreakers for a join, whose rows have the order of its probe side and then of
// its build side. The matches of a row are equal in the keys of the join.
func (n *Join) tiebreakers(known []Expr) (Node, []Expr) {
	var right, leftTies, rightTies []Expr
	for _, c := range known {
		if c = shift(c, -WidthOf(n.Left)); c.(*Column).Index >= 0 {
			right = append(right, c)
		}
	}
	j, pairs := *n, n.Kind == Inner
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
		rightTies[i] = shift(c, WidthOf(j.Left))
	}
	if n.BuildLeft {
		leftTies, rightTies = rightTies, leftTies
	}
	return moveLast(n.Widened(j.Left, j.Right), n, append(leftTies, rightTies...))
}

// tiebreakers is Tiebreakers for a union: the number of the input, and then its own tiebreakers.
// Those of different inputs share a column if their types allow it.
func (n *Union) tiebreakers(known []Expr) (Node, []Expr) {
	u, own, slots := &Union{}, make([][]Expr, len(n.Ins)), []Expr{IntConst(0)}
	for i, in := range n.Ins {
		in, ties := Tiebreakers(in, known)
		u.Ins, own[i] = append(u.Ins, in), []Expr{&Const{Value: column.IntValue(int64(i))}}
		for at := 1; len(ties) > 0; at++ {
			if at == len(slots) {
				slots = append(slots, &Const{Value: column.Null(ties[0].Type())})
			}
			own[i] = append(own[i], slots[at])
			if slots[at].Type() == ties[0].Type() {
				own[i][at], ties = ties[0], ties[1:]
			}
		}
	}
	u.Tied = MaxRows(n) > int64(len(n.Ins)) && !slices.ContainsFunc(n.Ins, func(in Node) bool { return !areGroups(in) })
	if len(slots) == 1 && !u.Tied {
		return n, nil
	}
	for i, in := range u.Ins {
		u.Ins[i] = selectColumns(in, ColumnsOf(n.Ins[i]), own[i], slots[len(own[i]):])
	}
	return u, ColumnsOf(u)[WidthOf(n):]
}
