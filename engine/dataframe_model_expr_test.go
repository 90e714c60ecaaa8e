package engine_test

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	. "github.com/eau2db/eau2/engine"
)

func (g *chainMaker) column(m modelFrame) modelExpr { return m.col(g.name(m)) }

// remainder returns x % n, which has many ties.
func (m modelFrame) remainder(x modelExpr, n int64) modelExpr {
	value := func(i int) int64 { return nullIfAny(x.values[i]%n, x.values[i]) }
	return m.compute(Call("%", x.expr, Lit(n)), value, "(%v %% %d)", x, n)
}

// scalar returns an expression that reads only its own row.
func (g *chainMaker) scalar(m modelFrame) modelExpr {
	if g.oneIn(3) {
		return m.remainder(g.column(m), 2+g.Int64N(4))
	}
	return g.column(m)
}

// expr returns any expression, with up to depth levels of operators.
func (g *chainMaker) expr(m modelFrame, depth int) modelExpr {
	if depth == 0 {
		return g.scalar(m)
	}
	switch g.IntN(7) {
	case 0:
		x, y := g.expr(m, depth-1), g.expr(m, depth-1)
		value := func(i int) int64 { return nullIfAny(x.values[i]-y.values[i], x.values[i], y.values[i]) }
		return m.compute(x.expr.Sub(y.expr), value, "(%v - %v)", x, y)
	case 1:
		c, x, y := g.condition(m, depth-1), g.expr(m, depth-1), g.scalar(m)
		return m.compute(When(c.expr, x.expr, y.expr), func(i int) int64 {
			if c.values[i] == 1 {
				return x.values[i]
			}
			return y.values[i]
		}, "When(%v, %v, %v)", c, x, y)
	case 2:
		a := g.aggregate(m)
		value := a.of(m.indexes(), m.indexes())
		return m.compute(a.agg.Expr(), func(int) int64 { return value }, "%v.Expr()", a)
	case 3, 4:
		_, _, x := g.window(m)
		return x
	}
	return g.scalar(m)
}

func (g *chainMaker) condition(m modelFrame, depth int) modelExpr {
	x := g.expr(m, depth)
	switch g.IntN(5) {
	case 0:
		value := func(i int) int64 { return boolCell(x.values[i] != nullCell) }
		return m.compute(x.expr.IsNull().Not(), value, "%v IS NOT NULL", x)
	case 1:
		n := g.Int64N(3)
		return m.compute(x.expr.Ge(n), func(i int) int64 { return boolCell(x.values[i] >= n) }, "%v >= %d", x, n)
	case 2:
		o := g.other(m, "v")
		set := o.col("v").values
		value := func(i int) int64 { return nullIfAny(boolCell(slices.Contains(set, x.values[i])), x.values[i]) }
		in := m.compute(x.expr.In(o.frame), value, "%v.In(%s)", x, o.nested())
		in.shuffles = true
		return in
	}
	y := g.scalar(m)
	value := func(i int) int64 { return nullIfAny(boolCell(x.values[i] >= y.values[i]), x.values[i], y.values[i]) }
	return m.compute(x.expr.Ge(y.expr), value, "%v >= %v", x, y)
}

func (g *chainMaker) key(x modelExpr) modelKey { return modelKey{x, g.oneIn(2), g.oneIn(2)} }

// present returns the values of some rows that are not NULL.
func (x modelExpr) present(rows []int) (values []int64) {
	for _, i := range rows {
		if x.values[i] != nullCell {
			values = append(values, x.values[i])
		}
	}
	return values
}

// reduce applies f to these values, if there are any.
func (x modelExpr) reduce(rows []int, f func([]int64) int64) int64 {
	if values := x.present(rows); len(values) > 0 {
		return f(values)
	}
	return nullCell
}

// nth returns the value in one of some rows, or NULL beyond their ends.
func (x modelExpr) nth(rows []int, n int) int64 {
	if n < 0 || n >= len(rows) {
		return nullCell
	}
	return x.values[rows[n]]
}

func sumOfCells(cells []int64) (sum int64) {
	for _, v := range cells {
		sum += v
	}
	return sum
}

// aggregate returns an aggregate, which depends on the order only if a sort defines all of that.
func (g *chainMaker) aggregate(m modelFrame) modelAgg {
	x := g.scalar(m)
	all := []modelAgg{
		{Count(), "Count", func(rows, _ []int) int64 { return int64(len(rows)) }},
		{Min(x.expr), "Min", func(rows, _ []int) int64 { return x.reduce(rows, slices.Min) }},
		{Sum(x.expr), "Sum", func(rows, _ []int) int64 { return x.reduce(rows, sumOfCells) }},
		{CountDistinct(x.expr), "CountDistinct", func(rows, _ []int) int64 {
			return int64(len(slices.Compact(slices.Sorted(slices.Values(x.present(rows))))))
		}},
		{Max(x.expr).Expr().Add(CountOf(x.expr)).Agg(), "MaxPlusCountOf", func(rows, _ []int) int64 {
			return x.reduce(rows, func(v []int64) int64 { return slices.Max(v) + int64(len(v)) })
		}},
		{Max(x.expr.Sub(Min(x.expr))), "MaxAboveMin", func(rows, group []int) int64 {
			return x.reduce(rows, func(v []int64) int64 { return slices.Max(v) - x.reduce(group, slices.Min) })
		}},
	}
	if m.isSorted && !m.hasTies() && g.oneIn(2) {
		first := func(v []int64) int64 { return v[0] }
		last := func(v []int64) int64 { return v[len(v)-1] }
		second := CallAgg("LIST", x.expr).Expr().Index(2).Agg()
		all = []modelAgg{
			{CallAgg("FIRST", x.expr), "FIRST", func(rows, _ []int) int64 { return x.reduce(rows, first) }},
			{CallAgg("LAST", x.expr), "LAST", func(rows, _ []int) int64 { return x.reduce(rows, last) }},
			{second, "SecondOfLIST", func(rows, _ []int) int64 { return x.nth(rows, 1) }},
		}
	}
	a := all[g.IntN(len(all))]
	a.text += "(" + x.text + ")"
	return a
}

// modelWindow is a window without a frame. place is the same in all rows if it has no order.
type modelWindow struct {
	window Window
	key    *modelKey
	place  func(i int) int64
}

// windowCall is a function over a window. of computes it for row number at of a sorted partition.
type windowCall struct {
	window Window
	agg    Agg
	text   string
	of     func(rows []int, at int) int64
}

// window returns the arguments of an Over, and the same as an expression.
func (g *chainMaker) window(m modelFrame) (Window, Agg, modelExpr) {
	w := modelWindow{place: func(int) int64 { return 0 }}
	var partition []modelExpr
	if !g.oneIn(3) {
		partition = append(partition, g.scalar(m))
		w.window = PartitionBy(partition[0].expr)
	}
	if !g.oneIn(3) {
		key := g.key(g.scalar(m))
		w = modelWindow{w.window.OrderBy(key.order()), &key, key.place}
	}
	calls := g.callsOnPeers(m, w)
	if m.isSorted && !m.hasTies() && g.oneIn(2) {
		calls = g.callsOnRows(m, w.window)
	}
	c := calls[g.IntN(len(calls))]
	values := make([]int64, len(m.rows))
	for _, rows := range m.groups(func(i int) []int64 { return cellsAt(partition, i) }) {
		slices.SortStableFunc(rows, func(i, j int) int { return cmp.Compare(w.place(i), w.place(j)) })
		for at, i := range rows {
			values[i] = c.of(rows, at)
		}
	}
	text := fmt.Sprintf("(%s over partition %v, order %v)", c.text, partition, w.key)
	return c.window, c.agg, modelExpr{c.agg.Over(c.window), text, values, true}
}

// callsOnRows returns calls that tell peers apart.
func (g *chainMaker) callsOnRows(m modelFrame, w Window) []windowCall {
	x, a, before, after := g.scalar(m), g.aggregate(m), g.IntN(3), g.IntN(3)
	moving := func(rows []int, at int) int64 { return a.of(rows[max(at-before, 0):min(at+after+1, len(rows))], rows) }
	running := func(rows []int, at int) int64 { return a.of(rows[:at+1], rows) }
	return []windowCall{
		{w, RowNumber(), "RowNumber", func(_ []int, at int) int64 { return int64(at + 1) }},
		{w, Lag(x.expr, 1), "Lag 1 of " + x.text, func(rows []int, at int) int64 { return x.nth(rows, at-1) }},
		{w, Lead(x.expr, 2), "Lead 2 of " + x.text, func(rows []int, at int) int64 { return x.nth(rows, at+2) }},
		{w.Rows(int64(-before), int64(after)), a.agg, fmt.Sprintf("%v in Rows(%d, %d)", a, -before, after), moving},
		{w.Rows(-Unbounded, 0), a.agg, a.text + " in Rows(-Unbounded, 0)", running},
	}
}

// callsOnPeers returns calls that give all peers the same value.
func (g *chainMaker) callsOnPeers(m modelFrame, w modelWindow) []windowCall {
	a, from, to := g.aggregate(m), -g.Int64N(3), g.Int64N(3)
	places := func(rows []int) (all []int64) {
		for _, i := range rows {
			all = append(all, w.place(i))
		}
		return all
	}
	between := func(rows []int, low, high int64) int64 {
		isOutside := func(i int) bool { return w.place(i) < low || w.place(i) > high }
		return a.of(slices.DeleteFunc(slices.Clone(rows), isOutside), rows)
	}
	upToPeers := func(rows []int, at int) int64 { return between(rows, w.place(rows[0]), w.place(rows[at])) }
	calls := []windowCall{{w.window, a.agg, a.text, upToPeers}}
	if w.key == nil {
		return calls
	}
	rank := func(rows []int, at int) int64 { return int64(slices.Index(places(rows), w.place(rows[at])) + 1) }
	inRange := func(rows []int, at int) int64 { return between(rows, w.place(rows[at])+from, w.place(rows[at])+to) }
	inGroups := func(rows []int, at int) int64 {
		all := slices.Compact(places(rows))
		own := slices.Index(all, w.place(rows[at]))
		return between(rows, all[max(own+int(from), 0)], all[min(own+int(to), len(all)-1)])
	}
	byTime := *w.key
	byTime.x.expr = SQLExpr("TIMESTAMP '2024-01-01 00:00:00' + INTERVAL (?) SECOND", byTime.x.expr)
	span := w.window.OrderBy(byTime.order()).Span(time.Duration(from)*time.Second, time.Duration(to)*time.Second)
	ends := fmt.Sprintf("(%d, %d)", from, to)
	return append(calls,
		windowCall{w.window, Rank(), "Rank", rank},
		windowCall{w.window.Range(from, to), a.agg, a.text + " in Range" + ends, inRange},
		windowCall{w.window.Groups(from, to), a.agg, a.text + " in Groups" + ends, inGroups},
		windowCall{span, a.agg, a.text + " in Span" + ends, inRange})
}
