package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// pushWindow is push for a Window. Only a condition that removes whole partitions can pass it,
// unless its numbers are only sort keys.
func (p *pusher) pushWindow(n *Window, conds []Expr) Node {
	if p.numbers == nil && len(conds) > 0 && n.onlyNumbers() {
		p.numbers = findSortNumbers(p.root)
	}
	through, stay := split(conds, func(e Expr) bool {
		// Below a join, a condition might fail for rows that never reach the window.
		return n.byPartition(e) || p.numbers[n] && (cost(e) < mayFail || Rescannable(n.Input))
	})
	w := *n
	w.Input = p.push(n.Input, through)
	for _, c := range stay {
		if k := n.topOf(c); k > 0 && (w.Top == 0 || k < w.Top) {
			w.Top = k
		}
	}
	return filter(&w, stay)
}

// byPartition reports whether e has one value for all rows of a partition.
func (n *Window) byPartition(e Expr) bool {
	if contains(n.Partition, e) {
		return true
	}
	_, other := e.(*Column)
	return !other && !slices.ContainsFunc(Children(e), func(c Expr) bool { return !n.byPartition(c) })
}

// topOf returns the Top that follows from a condition such as ROW_NUMBER() <= 3, or 0.
func (n *Window) topOf(cond Expr) int64 {
	call, ok := cond.(*Call)
	if x := comparedColumn(cond); !ok || x == nil || x.Index < WidthOf(n.Input) ||
		slices.ContainsFunc(n.Calls, func(c WindowCall) bool { return !c.Func.Position }) {
		return 0
	}
	switch k := call.Args[1].(*Const).Value.Int; call.Func.Name {
	case "<":
		return k - 1
	case "<=", "=":
		return k
	}
	return 0
}

func pruneWindow(n *Window, need []bool) (Node, []int) {
	w, width := *n, WidthOf(n.Input)
	if OwnSideEffects(n) {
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
	for _, e := range Exprs(&w) {
		eachColumn(e, func(c *Column) { all[c.Index] = true })
	}
	at := prunedIndexes(all)
	w.Input = pruneExactly(n.Input, all[:width])
	return MapExprs(&w, func(e Expr) Expr { return remap(e, at) }), at
}

func (n *Window) useScales() (Node, []Expr) {
	m, columns := overScales(n)
	if columns == nil {
		return m, nil
	}
	w := m.(*Window)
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
				c.Args, c.T = append([]Expr{number}, c.Args[1:]...), column.Int
				result = back(w.Result(i))
			}
		}
		c.Args = slices.Clone(c.Args)
		if list := c.collectNumbers(result); list != nil {
			result = list
		}
		columns = append(columns, result)
	}
	return w, columns
}

// within returns n over in, which has the columns of its input and then others, with more keys of
// its partitions. The result has the columns of n and then the others.
func (n *Window) within(in Node, more []Expr) Node {
	w := *n
	w.Input, w.Partition = in, slices.Concat(more, n.Partition)
	cols, old, all := ColumnsOf(&w), WidthOf(n.Input), WidthOf(in)
	return selectColumns(&w, cols[:old], cols[all:], cols[old:all])
}

// limitPerKey applies l to the rows of in for each value of keys. Its columns are those of l and
// then the keys.
func limitPerKey(l *Limit, in Node, keys []Expr) Node {
	width := WidthOf(l)
	w, cols := &Window{Input: in, Partition: keys}, slices.Concat(ColumnsOf(in)[:width], keys)
	if p, ok := in.(*Project); ok && !slices.ContainsFunc(p.Exprs, volatile) {
		for i, c := range cols {
			cols[i] = substitute(c, p.Exprs)
		}
		w.Input, w.Partition = p.Input, cols[width:]
	}
	if s, ok := w.Input.(*Sort); ok && s.Limit < 0 && s.Offset == 0 {
		w.Input, w.Order = s.Input, s.Keys
	} else if l.Limit == 1 && l.Offset == 0 {
		return FirstRows(in, width, keys)
	}
	number := w.Add(WindowCall{Agg: Agg{Func: aggregate.RowNumber, T: column.Int}}, w.Result)
	conds := []Expr{Operator(">", number, IntConst(l.Offset))}
	if l.Limit >= 0 && l.Limit <= math.MaxInt64-l.Offset {
		conds = append(conds, Operator("<=", number, IntConst(l.Offset+l.Limit)))
	}
	rows := filter(w, conds)
	if l.Limit != 1 {
		rows = &Sort{Input: rows, Keys: []SortKey{{Expr: number}}, Limit: -1}
	}
	return &Project{Input: rows, Exprs: cols, Names: NamesOf(selectColumns(in, ColumnsOf(in)[:width], keys))}
}

// maxJoinedPartitions is the number of partitions up to which windowToJoin pays.
const maxJoinedPartitions = 1 << 20

// windowToJoin replaces a Window whose calls are aggregates of whole partitions by a join with
// their groups, if its input is cheap to read twice. Then no rows are buffered or sorted.
func (s *estimator) windowToJoin(n Node) Node {
	w, ok := n.(*Window)
	if !ok || !Rescannable(w.Input) || slices.ContainsFunc(w.Partition, volatile) {
		return n
	}
	a, width := &Aggregate{Input: w.Input, Keys: w.Partition}, WidthOf(w.Input)
	j := &Join{Kind: Single, Left: w.Input, Right: a} // Single keeps the order of its left side
	for i, k := range w.Partition {
		a.Names, j.On = append(a.Names, k.String()), And(j.On, Operator("<=>", k, ColumnFor(k, width+i, k.String())))
	}
	for _, c := range w.Calls {
		if !w.aggregatesPartition(c) {
			return n
		}
		a.Aggs, a.Names = append(a.Aggs, c.Agg), append(a.Names, c.Agg.String())
	}
	if s.rows(a) > maxJoinedPartitions && !slices.ContainsFunc(a.Keys, func(k Expr) bool { return lacksDistinctCount(a.Input, k) }) {
		return n
	}
	cols := ColumnsOf(j)
	return selectColumns(j, cols[:width], cols[width+len(a.Keys):])
}

// aggregatesPartition reports whether c gives what its aggregate gives for the whole partition.
func (n *Window) aggregatesPartition(c WindowCall) bool {
	switch f := c.Func; {
	case f.WindowOnly():
		return false
	case len(n.Order) == 0 && c.Frame == DefaultFrame:
		return true
	case f.Ordered || f.User || f == aggregate.ApproxCountDistinct: // a window counts exactly
		return false
	}
	mayFail := slices.ContainsFunc(n.Order, func(k SortKey) bool { return !isColumn(k.Expr) })
	return !mayFail && c.Frame == Frame{Unit: c.Frame.Unit, From: Bound{Offset: -Unbounded}, To: Bound{Offset: Unbounded}}
}

// Rescannable reports whether n only scans, filters and projects, with the same result each time.
func Rescannable(n Node) bool {
	switch n.(type) {
	case *Exchange:
		return true
	case *Scan, *Filter, *Project:
		return !slices.ContainsFunc(Exprs(n), volatile) && (len(n.Inputs()) == 0 || Rescannable(n.Inputs()[0]))
	}
	return false
}

// volatile reports whether e may have another value when it is computed again.
func volatile(e Expr) bool {
	return VariesPerRow(e) || AnySubexpr(e, func(e Expr) bool { c, ok := e.(*Call); return ok && c.Func.IsUser() })
}
