package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// pushWindow is push for a Window. Only a condition that removes whole partitions can pass it,
// unless its numbers are only sort keys.
func (p *pusher) pushWindow(n *plan.Window, conds []plan.Expr) plan.Node {
	if p.numbers == nil && len(conds) > 0 && onlyNumbers(n) {
		p.numbers = findSortNumbers(p.root)
	}
	through, stay := p.splitForInput(n, conds, func(e plan.Expr) bool {
		// Below a join, a condition might fail for rows that never reach the window.
		return byPartition(n, e) || p.numbers[n] && (plan.FilterCost(e) < plan.MayFail || plan.Rescannable(n.Input))
	})
	w := *n
	w.Input = p.push(n.Input, through)
	for _, c := range stay {
		if k := topOf(n, c); k > 0 && (w.Top == 0 || k < w.Top) {
			w.Top = k
		}
	}
	return filter(&w, stay)
}

// byPartition reports whether e has one value for all rows of a partition.
func byPartition(n *plan.Window, e plan.Expr) bool {
	if contains(n.Partition, e) {
		return true
	}
	_, other := e.(*plan.Column)
	return !other && !slices.ContainsFunc(plan.Children(e), func(c plan.Expr) bool { return !byPartition(n, c) })
}

// topOf returns the Top that follows from a condition such as ROW_NUMBER() <= 3, or 0.
func topOf(n *plan.Window, cond plan.Expr) int64 {
	call, ok := cond.(*plan.Call)
	if x := comparedColumn(cond); !ok || x == nil || x.Index < plan.WidthOf(n.Input) ||
		slices.ContainsFunc(n.Calls, func(c plan.WindowCall) bool { return !c.Func.Position }) {
		return 0
	}
	switch k := call.Args[1].(*plan.Const).Value.Int; call.Func.Name {
	case "<":
		return k - 1
	case "<=", "=":
		return k
	}
	return 0
}

func pruneWindow(n *plan.Window, need []bool) (plan.Node, []int) {
	w, width := *n, plan.WidthOf(n.Input)
	if plan.OwnSideEffects(n) {
		need = slices.Concat(need[:width], slices.Repeat([]bool{true}, len(n.Calls)))
	}
	w.Calls = nil
	for i, c := range n.Calls {
		if need[width+i] {
			w.Calls = append(w.Calls, c)
		}
	}
	if w.Calls == nil {
		return pruneColumns(n.Input, need[:width])
	}
	all := slices.Clone(need)
	for _, e := range plan.Exprs(&w) {
		plan.EachColumn(e, func(c *plan.Column) { all[c.Index] = true })
	}
	at := prunedIndexes(all)
	w.Input = pruneExactly(n.Input, all[:width])
	return plan.MapExprs(&w, func(e plan.Expr) plan.Expr { return plan.Remap(e, at) }), at
}

func windowScales(n *plan.Window) (plan.Node, []plan.Expr) {
	m, columns := overScales(n)
	if columns == nil {
		return m, nil
	}
	w := m.(*plan.Window)
	w.Partition, w.Order, w.Calls = slices.Clone(w.Partition), slices.Clone(w.Order), slices.Clone(w.Calls)
	for i, e := range w.Partition {
		w.Partition[i] = inOrder(e)
	}
	for i, k := range w.Order {
		w.Order[i].Expr = inOrder(k.Expr)
	}
	for i := range w.Calls {
		c, result := &w.Calls[i], w.Result(i)
		if c.Func.Picks() {
			if number, back := packed(c.Args[0], !c.Func.Ordered); number != nil {
				c.Args, c.T = append([]plan.Expr{number}, c.Args[1:]...), column.Int
				result = back(w.Result(i))
			}
		}
		c.Args = slices.Clone(c.Args)
		if list := collectNumbers(&c.Agg, result); list != nil {
			result = list
		}
		columns = append(columns, result)
	}
	return w, columns
}

// windowWithin returns n over in, which has the columns of its input and then others, with more
// keys of its partitions. The result has the columns of n and then the others.
func windowWithin(n *plan.Window, in plan.Node, more []plan.Expr) plan.Node {
	w := *n
	w.Input, w.Partition = in, slices.Concat(more, n.Partition)
	cols, old, all := plan.ColumnsOf(&w), plan.WidthOf(n.Input), plan.WidthOf(in)
	return selectColumns(&w, cols[:old], cols[all:], cols[old:all])
}

// limitPerKey applies l to the rows of in for each value of keys. Its columns are those of l and
// then the keys.
func limitPerKey(l *plan.Limit, in plan.Node, keys []plan.Expr) plan.Node {
	width := plan.WidthOf(l)
	w, cols := &plan.Window{Input: in, Partition: keys}, slices.Concat(plan.ColumnsOf(in)[:width], keys)
	if p, ok := in.(*plan.Project); ok && !slices.ContainsFunc(p.Exprs, plan.Volatile) {
		for i, c := range cols {
			cols[i] = substitute(c, p.Exprs)
		}
		w.Input, w.Partition = p.Input, cols[width:]
	}
	if s, ok := w.Input.(*plan.Sort); ok && s.Limit < 0 && s.Offset == 0 {
		w.Input, w.Order = s.Input, s.Keys
	} else if l.Limit == 1 && l.Offset == 0 {
		return FirstRows(in, width, keys)
	}
	number := w.Add(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}}, w.Result)
	conds := []plan.Expr{plan.Operator(">", number, plan.IntConst(l.Offset))}
	if l.Limit >= 0 && l.Limit <= math.MaxInt64-l.Offset {
		conds = append(conds, plan.Operator("<=", number, plan.IntConst(l.Offset+l.Limit)))
	}
	rows := filter(w, conds)
	if l.Limit != 1 {
		rows = &plan.Sort{Input: rows, Keys: []plan.SortKey{{Expr: number}}, Limit: -1}
	}
	return &plan.Project{Input: rows, Exprs: cols, Names: plan.NamesOf(selectColumns(in, plan.ColumnsOf(in)[:width], keys))}
}

// maxJoinedPartitions is the number of partitions up to which windowToJoin pays.
const maxJoinedPartitions = 1 << 20

// windowToJoin replaces a Window whose calls are aggregates of whole partitions by a join with
// their groups, if its input is cheap to read twice. Then no rows are buffered or sorted.
func (s *estimator) windowToJoin(n plan.Node) plan.Node {
	w, ok := n.(*plan.Window)
	if !ok || !plan.Rescannable(w.Input) || slices.ContainsFunc(w.Partition, plan.Volatile) {
		return n
	}
	a, width := &plan.Aggregate{Input: w.Input, Keys: w.Partition}, plan.WidthOf(w.Input)
	j := &plan.Join{Kind: plan.Single, Left: w.Input, Right: a} // Single keeps the order of its left side
	for i, k := range w.Partition {
		a.Names, j.On = append(a.Names, k.String()), plan.And(j.On, plan.Operator("<=>", k, plan.ColumnFor(k, width+i, k.String())))
	}
	for _, c := range w.Calls {
		if !aggregatesPartition(w, c) {
			return n
		}
		a.Aggs, a.Names = append(a.Aggs, c.Agg), append(a.Names, c.Agg.String())
	}
	if s.rows(a) > maxJoinedPartitions && !slices.ContainsFunc(a.Keys, func(k plan.Expr) bool { return lacksDistinctCount(a.Input, k) }) {
		return n
	}
	cols := plan.ColumnsOf(j)
	return selectColumns(j, cols[:width], cols[width+len(a.Keys):])
}

// aggregatesPartition reports whether c gives what its aggregate gives for the whole partition.
func aggregatesPartition(n *plan.Window, c plan.WindowCall) bool {
	switch f := c.Func; {
	case f.WindowOnly():
		return false
	case len(n.Order) == 0 && c.Frame == plan.DefaultFrame:
		return true
	case f.Ordered || f.User || f == aggregate.ApproxCountDistinct: // a window counts exactly
		return false
	}
	mayFail := slices.ContainsFunc(n.Order, func(k plan.SortKey) bool { return !plan.IsColumn(k.Expr) })
	return !mayFail && c.Frame == plan.Frame{Unit: c.Frame.Unit, From: plan.Bound{Offset: -plan.Unbounded}, To: plan.Bound{Offset: plan.Unbounded}}
}
