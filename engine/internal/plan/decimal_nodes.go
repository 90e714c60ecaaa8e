package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// widener is the state of UseWideDecimals.
type widener struct {
	done   map[Node]relation // an operator with several readers must stay one
	params []number          // of the subquery around the current operator
}

// relation is an operator after UseWideDecimals. Only the types count of the x of its columns.
type relation struct {
	node Node
	cols []number
}

// asColumn returns n without what refers to the columns that it was computed from.
func (n number) asColumn() number {
	n = n.comparable()
	n.source, n.asFloat, n.units = nil, nil, false
	return n
}

// column returns column i of r, as an expression over r.
func (r relation) column(i int) number {
	n, f := r.cols[i], r.node.Fields()[i]
	n.x = &Column{Index: i, Name: f.Name, T: f.Type}
	return n
}

// project returns r with an expression for each of its columns.
func (r relation) project(f func(i int, n number) Expr) Node {
	p, same := &Project{Input: r.node, Exprs: ColumnsOf(r.node), Names: NamesOf(r.node)}, true
	for i, n := range r.cols {
		n.x = p.Exprs[i]
		p.Exprs[i] = f(i, n)
		same = same && p.Exprs[i] == n.x
	}
	if same {
		return r.node
	}
	return p
}

// narrowed returns r with all columns in their storage types.
func (r relation) narrowed() relation {
	if !slices.ContainsFunc(r.cols, number.isWide) {
		return r
	}
	cols := slices.Clone(r.cols)
	return relation{r.project(func(i int, n number) Expr {
		cols[i] = n.narrow(n.narrowed())
		return cols[i].x
	}), cols}
}

// unknownColumns returns the numbers of columns of which only the types are known.
func unknownColumns(n Node) []number {
	exprs := ColumnsOf(n)
	cols := make([]number, len(exprs))
	for i, e := range exprs {
		cols[i] = plain(e)
	}
	return cols
}

func (w *widener) node(n Node) relation {
	r, ok := w.done[n]
	if !ok {
		r = w.widen(n)
		w.done[n] = r
	}
	return r
}

// withInputs returns n over some relations, or n itself if they are its inputs.
func withInputs(n Node, ins ...relation) Node {
	i := -1
	return mapInputs(n, func(Node) Node {
		i++
		return ins[i].node
	})
}

func (w *widener) widen(n Node) relation {
	switch n := n.(type) {
	case *Scan:
		return scanned(n)
	case *Values:
		return literalRows(n)
	case *Recursion:
		return w.recursion(n)
	}
	ins := make([]relation, len(n.Inputs()))
	for i, in := range n.Inputs() {
		ins[i] = w.node(in)
	}
	switch n := n.(type) {
	case *Filter, *Limit:
		return relation{withInputs(MapExprs(n, w.over(ins[0].cols).narrowed), ins...), ins[0].cols}
	case *Sort:
		return relation{withInputs(MapExprs(n, w.over(ins[0].cols).sortKey), ins...), ins[0].cols}
	case *Project:
		var cols []number
		s := w.over(ins[0].cols)
		return relation{withInputs(MapExprs(n, func(e Expr) Expr {
			cols = append(cols, s.column(e))
			return cols[len(cols)-1].x
		}), ins...), cols}
	case *Aggregate:
		return w.aggregate(n, ins[0])
	case *Window:
		return w.window(n, ins[0])
	case *Union:
		return union(n, ins)
	case *Join:
		both := slices.Concat(ins[0].cols, ins[1].cols)
		j := withInputs(MapExprs(n, w.over(both).narrowed), ins...)
		if n.Kind != Inner && n.Kind != Single {
			both = slices.Concat(ins[0].cols, []number{plain(&Const{})})[:widthOf(j)]
		}
		return relation{j, both}
	case *FlatMap:
		if n.Func != nil && n.Func != function.Repeat { // it sees all columns
			ins[0] = ins[0].narrowed()
		}
		f := withInputs(MapExprs(n, w.over(ins[0].cols).narrowed), ins...)
		return relation{f, slices.Concat(ins[0].cols, unknownColumns(n)[len(ins[0].cols):])}
	}
	for i := range ins {
		ins[i] = ins[i].narrowed()
	}
	return relation{withInputs(n, ins...), unknownColumns(n)}
}

// column returns e as a column of a result.
func (s rowScope) column(e Expr) number {
	n := s.number(e)
	if _, passed := e.(*Column); passed {
		return n
	}
	return n.asColumn()
}

func (s rowScope) sortKey(e Expr) Expr { return s.number(e).comparable().x }

func scanned(n *Scan) relation {
	cols := unknownColumns(n)
	for i, c := range cols {
		if c.storage != column.Int && c.storage != column.Float {
			continue
		}
		cols[i].bound = once(func() float64 {
			b := n.bounds(i)
			if !b.Min.Valid {
				return math.Inf(1)
			}
			return max(math.Abs(b.Min.Float+float64(b.Min.Int)), math.Abs(b.Max.Float+float64(b.Max.Int)))
		})
	}
	return relation{n, cols}
}

// literalRows gives keys to the columns of n in which some FLOAT does not hold its digits.
func literalRows(n *Values) relation {
	cols, v := unknownColumns(n), n
	for i := range cols {
		most, long := 0.0, false
		for _, row := range n.Rows {
			most, long = max(most, math.Abs(row[i].Float+float64(row[i].Int))), long || row[i].Type == column.Float && row[i].Str != ""
		}
		cols[i].bound, cols[i].exact = func() float64 { return most }, cols[i].exact || n.Literals.At(i).Of == column.Decimal
		if !long || !cols[i].exact {
			continue
		}
		if v == n {
			v = &Values{Schema: collate.Schema{Columns: slices.Clone(n.Columns), Kinds: slices.Clone(n.Kinds)}}
			for _, row := range n.Rows {
				v.Rows = append(v.Rows, slices.Clone(row))
			}
		}
		v.Columns[i].Type = column.String
		v.Kinds.Set(i, collate.Kind{})
		for _, row := range v.Rows {
			row[i] = keyConst(row[i]).Value
		}
		cols[i] = cols[i].keyColumn()
	}
	return relation{v, cols}
}

// keyColumn returns the number of a column that has the keys of the values of n.
func (n number) keyColumn() number {
	n = n.with(text(""), 0)
	n.isKey = true
	return n
}

func union(n *Union, ins []relation) relation {
	cols, exprs := make([]number, len(ins[0].cols)), make([][]Expr, len(ins))
	for k, in := range ins {
		exprs[k] = ColumnsOf(in.node)
	}
	for i := range cols {
		sides := make([]number, len(ins))
		for k, in := range ins {
			sides[k] = in.cols[i]
			sides[k].x = exprs[k][i]
		}
		var xs []Expr
		xs, cols[i] = alike(sides)
		cols[i].x = xs[0]
		for k, x := range xs {
			if x == sides[k].x {
				x = nil
			}
			exprs[k][i] = x
		}
	}
	for k, in := range ins {
		ins[k].node = in.project(func(i int, n number) Expr {
			if exprs[k][i] != nil {
				return exprs[k][i]
			}
			return n.x
		})
	}
	return relation{withInputs(n, ins...), cols}
}

// recursion gives keys to the columns that are DECIMALs or HUGEINTs, since they may grow.
func (w *widener) recursion(n *Recursion) relation {
	first, cols := w.node(n.First), unknownColumns(n.Working)
	working := n.Working
	for i, c := range first.cols {
		if !c.huge && n.Working.Kinds.At(i).Of != column.Decimal {
			continue
		}
		if working == n.Working {
			working = &Working{Name: n.Working.Name, Schema: collate.Schema{Columns: slices.Clone(n.Working.Columns), Kinds: slices.Clone(n.Working.Kinds)}}
		}
		working.Columns[i].Type = column.String
		working.Kinds.Set(i, collate.Kind{})
		cols[i].huge = c.huge
		cols[i] = cols[i].keyColumn()
	}
	w.done[n.Working] = relation{working, cols}
	conformed := func(r relation) Node {
		return r.project(func(i int, x number) Expr {
			if cols[i].wide {
				return x.key()
			}
			return x.narrowed()
		})
	}
	r := &Recursion{First: conformed(first), Next: conformed(w.node(n.Next)), Working: working}
	if r.First == n.First && r.Next == n.Next && working == n.Working {
		return relation{n, cols}
	}
	for _, e := range n.Distinct {
		r.Distinct = append(r.Distinct, w.over(cols).sortKey(e))
	}
	return relation{r, cols}
}

func (w *widener) aggregate(n *Aggregate, in relation) relation {
	s, a := w.over(in.cols), &Aggregate{Input: in.node, Names: n.Names}
	var cols []number
	for _, e := range n.Keys {
		key := s.number(e).asColumn()
		a.Keys, cols = append(a.Keys, key.x), append(cols, key)
	}
	for _, g := range n.Aggs {
		g, result := s.agg(g, n.Input)
		a.Aggs, cols = append(a.Aggs, g), append(cols, result)
	}
	if a.Input == n.Input && slices.Equal(a.Keys, n.Keys) && slices.EqualFunc(a.Aggs, n.Aggs, sameAgg) {
		a = n
	}
	return relation{a, cols}
}

func sameAgg(a, b Agg) bool {
	return a.Func == b.Func && slices.Equal(a.Args, b.Args) && slices.Equal(a.OrderBy, b.OrderBy)
}

func (s rowScope) sortKeys(keys []SortKey, convert func(Expr) Expr) []SortKey {
	keys = slices.Clone(keys)
	for i, k := range keys {
		keys[i].Expr = convert(k.Expr)
	}
	return keys
}

func (w *widener) window(n *Window, in relation) relation {
	s, win, cols := w.over(in.cols), *n, slices.Clip(in.cols)
	order := s.sortKey
	win.Input, win.Partition, win.Calls = in.node, slices.Clone(n.Partition), slices.Clone(n.Calls)
	same := in.node == n.Input
	for i, c := range n.Calls {
		var result number
		c.Agg, result = s.agg(c.Agg, n.Input)
		if c.Only != nil {
			c.Only = s.number(c.Only).x
		}
		if c.Frame.From.Value != nil || c.Frame.To.Value != nil { // RANGE needs INTs or FLOATs
			c.Frame.From.Value, c.Frame.To.Value, order = s.narrowed(c.Frame.From.Value), s.narrowed(c.Frame.To.Value), s.narrowed
		}
		same = same && sameAgg(c.Agg, n.Calls[i].Agg) && c.Only == n.Calls[i].Only && c.Frame == n.Calls[i].Frame
		win.Calls[i], cols = c, append(cols, result)
	}
	for i, e := range n.Partition {
		win.Partition[i] = s.sortKey(e)
	}
	win.Order, win.Ties = s.sortKeys(n.Order, order), s.sortKeys(n.Ties, s.sortKey)
	if same && slices.Equal(win.Partition, n.Partition) && slices.Equal(win.Order, n.Order) && slices.Equal(win.Ties, n.Ties) {
		return relation{n, cols}
	}
	return relation{&win, cols}
}

// agg returns an aggregate over the rows of in, and the number of its result.
func (s rowScope) agg(g Agg, in Node) (Agg, number) {
	written, f, args := g.Args, g.Func, s.numbers(g.Args)
	result := plain(&Column{T: g.T, Kind: g.Kind()})
	rows := func() float64 { return float64(MaxRows(in)) }
	g.Args, g.OrderBy = make([]Expr, len(args)), s.sortKeys(g.OrderBy, s.sortKey)
	for i, a := range args {
		switch {
		case !a.wide:
			g.Args[i] = a.x
		case f.User:
			g.Args[i] = a.narrowed()
		case f == function.Count && !g.Distinct:
			g.Args[i] = a.x
		case f.Counts || f.Picks() && (i == 0 || !f.WindowOnly()):
			g.Args[i] = a.comparable().x
		case f == function.Quantile && isUnits(written[i]): // OfUnits warns of its result
			g.Args[i] = a.nearest()
		case written[i].Type() == column.Float && f.Types[column.Int] == column.Float:
			g.Args[i] = a.nearest()
		default:
			g.Args[i] = a.narrowed()
		}
	}
	switch {
	case f.User:
	case f.Counts || f.Position:
		result.bound = rows
	case f.Picks():
		if result = args[0].asColumn(); result.wide {
			g.T = result.x.Type()
		}
	case f == function.Avg || f == function.Quantile:
		result.bound = args[0].most
	case f == function.Sum:
		x := args[0]
		result.exact, result.huge, result.bound = x.exact, x.huge, once(func() float64 { return x.most() * rows() })
		if x, ok := wideSummand(written[0], x, result); ok {
			if g.Distinct {
				x = x.comparable()
			}
			g.Func, g.Args[0], g.T = function.WideSum, x.x, column.String
			result = result.with(text(""), x.shift)
		}
	}
	return g, result
}

// isUnits reports whether e is a call of Units, perhaps with a FILTER.
func isUnits(e Expr) bool {
	if c, ok := e.(*Case); ok && len(c.Whens) == 1 {
		e = c.Whens[0].Then
	}
	return callOf(function.Units, e) != nil
}

// wideSummand returns x, the number of e, as a wide number if its sum needs that.
func wideSummand(e Expr, x, sum number) (_ number, ok bool) {
	switch {
	case x.wide && x.x.Type() != column.Float:
		return x, true
	case x.units && sum.most() >= maxFloatUnits:
		return x.with(wholeInts(x.x), 0), true
	case x.huge && sum.most() >= maxIntUnits:
		return x.widened(), true
	case x.wide || kindOf(e).Of == column.Decimal:
		if x = x.widened(); x.x.Type() == column.Float {
			x = x.with(mustCall(function.WidePacked, x.x), x.shift)
		}
		return x, true
	}
	return x, false
}

// wholeInts returns units as INTs. It keeps the form of FILTER.
func wholeInts(units Expr) Expr {
	if c, ok := units.(*Case); ok {
		return &Case{Whens: []When{{c.Whens[0].Cond, wholeInts(c.Whens[0].Then)}}, Else: &Const{Value: column.Null(column.Int)}, T: column.Int}
	}
	return mustCall(function.WholeInt, units)
}
