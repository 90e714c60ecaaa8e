package plan

import "slices"

// ShareInRounds turns the costly operators that a round of a recursion uses several times, such as
// its CTEs, into RoundTables. Shared does that for operators that are the same in all rounds.
func ShareInRounds(n Node) Node {
	for {
		r, part := sharedInRound(n)
		if part == nil {
			return n
		}
		needed, as := Needed(r, part, func(n Node) Node { return n })
		table := r.newTable(needed, Rows(OrderJoins(PushFilters(needed))))
		with := *Replace(r, part, as(table.Working)).(*Recursion)
		with.Tables = append(slices.Clip(with.Tables), table)
		n = Replace(n, r, &with)
	}
}

// sharedInRound returns a recursion in n, and the innermost operator that it should share.
func sharedInRound(n Node) (*Recursion, Node) {
	all, _ := countReaders(n)
	for _, n := range all {
		r, ok := n.(*Recursion)
		if !ok || HasParams(r) {
			continue
		}
		parts, readers := countReaders(r)
		for _, part := range parts {
			if readers[part] > 1 && r.canCompute(part) && isWorthSharing(part) {
				return r, part
			}
		}
	}
	return nil, nil
}

// countReaders returns the operators of n and its subqueries, each after its inputs, and how often
// each is read.
func countReaders(n Node) (order []Node, readers map[Node]int) {
	readers = map[Node]int{}
	var visit func(n Node)
	visit = func(n Node) {
		readers[n]++
		if readers[n] > 1 {
			return
		}
		for _, in := range n.Inputs() {
			visit(in)
		}
		for _, q := range Subqueries(n) {
			visit(q.Plan)
			if q.Kind == InRows || q.Kind == AnyRow { // NULLs take further joins: see splitDisjunction
				readers[q.Plan]++
			}
		}
		order = append(order, n)
	}
	visit(n)
	return order, readers
}

// canCompute reports whether part depends on the round of n, and on nothing that changes within it.
func (n *Recursion) canCompute(part Node) bool {
	read, around := WorkingTables(part), WorkingTables(n)
	isInner := func(w *Working) bool { return !n.owns(w) && !slices.Contains(around, w) }
	return slices.ContainsFunc(read, n.owns) && !slices.ContainsFunc(read, isInner) && !HasParams(part)
}

func isWorthSharing(n Node) bool {
	return WidthOf(n) > 0 && (anyNode(n, nondeterministic) || anyNode(n, isCostlyOperator) && !isLargeProduct(n))
}

// isCostlyOperator reports whether n itself takes longer than it takes to copy its rows.
func isCostlyOperator(n Node) bool {
	switch n.(type) {
	case *Aggregate, *Window, *Join, *Sort, *FlatMap, *Recursion:
		return true
	}
	return slices.ContainsFunc(Exprs(n), hasCorrelated)
}

// isLargeProduct reports whether n has a cross join that may get its condition from a reader.
func isLargeProduct(n Node) bool {
	const fewRows = 32
	switch n := n.(type) {
	case *Project:
		return isLargeProduct(n.Input)
	case *Filter:
		return anyNode(OrderJoins(PushFilters(n)), func(n Node) bool {
			j, ok := n.(*Join)
			return ok && j.On == nil && isLargeProduct(j)
		})
	case *Join:
		isCross := n.Kind == Inner && n.On == nil
		return isCross && min(Rows(n.Left), Rows(n.Right)) > fewRows || slices.ContainsFunc(n.Inputs(), isLargeProduct)
	}
	return false
}

// maxInvariantValues is the estimated size up to which a recursion keeps rows for all its rounds.
const maxInvariantValues = 1 << 20

// hoistInvariants turns the costly operators of a recursion that are the same in all rounds into
// RoundTables. It leaves out the build sides of joins, which are kept with their hash tables.
func (s *estimator) hoistInvariants(n Node) Node {
	old, ok := n.(*Recursion)
	if !ok {
		return n
	}
	r := *old
	r.Tables = slices.Clone(r.Tables)
	var hoist func(n Node) Node
	hoist = func(n Node) Node {
		if ReadsWorking(n) {
			return MapInputs(n, func(in Node) Node {
				if j, ok := n.(*Join); ok && j.BuildLeft == (in == j.Left) && !ReadsWorking(in) {
					return in
				}
				return hoist(in)
			})
		}
		if !anyNode(n, isCostlyOperator) || Varies(n) || s.rows(n)*float64(1+WidthOf(n)) > maxInvariantValues {
			return n
		}
		table := r.newTable(n, s.rows(n))
		r.Tables = append(r.Tables, table)
		return table.Working
	}
	r.Next = hoist(r.Next)
	for i, t := range old.Tables {
		rows := hoist(t.Rows)
		r.Tables[i].Rows = rows
	}
	return &r
}
