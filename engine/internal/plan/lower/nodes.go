package lower

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// widener is the state of the lowering of one plan.
type widener struct {
	done   map[plan.Node]relation // an operator with several readers must stay one
	params []number               // the arguments of the subquery around the current operator
}

func newWidener() *widener { return &widener{done: map[plan.Node]relation{}} }

// relation is an operator after lowering. Only the types count of the x of its columns.
type relation struct {
	node plan.Node
	cols []number
}

// asColumn returns n without what refers to the columns that it was computed from.
func (n number) asColumn() number {
	n = n.comparable()
	n.source, n.asFloat = nil, nil
	return n
}

// column returns column i of r, as an expression over r.
func (r relation) column(i int) number {
	n, f := r.cols[i], r.node.Fields()[i]
	n.x = &plan.Column{Index: i, Name: f.Name, T: f.Type}
	return n
}

// project returns r with an expression for each of its columns.
func (r relation) project(f func(i int, n number) plan.Expr) plan.Node {
	p, same := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}, true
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

// computed returns the relation with some numbers, which are expressions over n, as its columns.
func computed(n plan.Node, cols []number, names []string) relation {
	p, same := &plan.Project{Input: n, Names: names}, plan.WidthOf(n) == len(cols)
	for i, c := range cols {
		passed, ok := c.x.(*plan.Column)
		same = same && ok && passed.Index == i
		p.Exprs = append(p.Exprs, c.x)
		cols[i].source, cols[i].asFloat = nil, nil
	}
	if same {
		return relation{n, cols}
	}
	return relation{p, cols}
}

// columns returns the columns of r, as expressions over r.
func (r relation) columns() []number {
	cols := slices.Clone(r.cols)
	for i, x := range plan.ColumnsOf(r.node) {
		cols[i].x = x
	}
	return cols
}

// narrowed returns r with all columns in their storage types.
func (r relation) narrowed() relation {
	if !slices.ContainsFunc(r.cols, number.isWide) {
		return r
	}
	cols := slices.Clone(r.cols)
	return relation{r.project(func(i int, n number) plan.Expr {
		cols[i] = n.narrow(n.narrowed())
		return cols[i].x
	}), cols}
}

// unknownColumns returns the numbers of columns of which only the types are known.
func unknownColumns(n plan.Node) []number {
	exprs := plan.ColumnsOf(n)
	cols := make([]number, len(exprs))
	for i, e := range exprs {
		cols[i] = plain(e)
	}
	return cols
}

func (w *widener) node(n plan.Node) relation {
	r, ok := w.done[n]
	if !ok {
		r = w.widen(n)
		w.done[n] = r
	}
	return r
}

// withInputs returns n over some relations, or n itself if they are its inputs.
func withInputs(n plan.Node, ins ...relation) plan.Node {
	i := -1
	return plan.MapInputs(n, func(plan.Node) plan.Node {
		i++
		return ins[i].node
	})
}

func (w *widener) widen(n plan.Node) relation {
	if hidesDigits(n) {
		return w.widen(withStoredColumns(n))
	}
	switch n := n.(type) {
	case *plan.Scan:
		return scanned(n)
	case *plan.Values:
		return literalRows(n)
	case *plan.Recursion:
		return w.recursion(n)
	}
	ins := make([]relation, len(n.Inputs()))
	for i, in := range n.Inputs() {
		ins[i] = w.node(in)
	}
	switch n := n.(type) {
	case *plan.Filter, *plan.Limit:
		return relation{withInputs(plan.MapExprs(n, w.over(ins[0].cols).narrowed), ins...), ins[0].cols}
	case *plan.Sort:
		return relation{withInputs(plan.MapExprs(n, w.over(ins[0].cols).sortKey), ins...), ins[0].cols}
	case *plan.Project:
		var cols []number
		s := w.over(ins[0].cols)
		return relation{withInputs(plan.MapExprs(n, func(e plan.Expr) plan.Expr {
			cols = append(cols, s.number(e).asColumn())
			return cols[len(cols)-1].x
		}), ins...), cols}
	case *plan.Aggregate:
		return w.aggregate(n, ins[0])
	case *plan.Window:
		return w.window(n, ins[0])
	case *plan.Union:
		return union(n, ins)
	case *plan.Join:
		both := slices.Concat(ins[0].cols, ins[1].cols)
		j := withInputs(plan.MapExprs(n, w.over(both).narrowed), ins...)
		if n.Kind != plan.Inner && n.Kind != plan.Single {
			both = slices.Concat(ins[0].cols, []number{plain(&plan.Const{})})[:plan.WidthOf(j)]
		}
		return relation{j, both}
	case *plan.FlatMap:
		if n.Func == nil {
			return w.unnest(n, ins[0])
		}
		if n.Func != function.Repeat { // the function sees all columns
			ins[0] = ins[0].narrowed()
		}
		f := withInputs(plan.MapExprs(n, w.over(ins[0].cols).narrowed), ins...)
		cols := slices.Concat(ins[0].cols, unknownColumns(n)[len(ins[0].cols):])
		if n.Func == function.Series { // between its first two columns
			cols[len(cols)-1].bound = largest(cols[:2])
		}
		return relation{f, cols}
	}
	for i := range ins {
		ins[i] = ins[i].narrowed()
	}
	return relation{withInputs(n, ins...), unknownColumns(n)}
}

func (s rowScope) sortKey(e plan.Expr) plan.Expr { return s.number(e).comparable().x }

func scanned(n *plan.Scan) relation {
	cols := unknownColumns(n)
	for i, c := range cols {
		if kindOf(c.x).IsNested() {
			cols[i] = c.ofScannedParts(n, i)
		} else if c.storage == column.String {
			cols[i].units = n.UnitsOf(i)
		}
		if c.storage != column.Int && c.storage != column.Float {
			continue
		}
		cols[i].bound = once(func() float64 {
			b := plan.BoundsOf(n, c.x)
			if !b.Min.Valid {
				return math.Inf(1)
			}
			return max(math.Abs(b.Min.Float+float64(b.Min.Int)), math.Abs(b.Max.Float+float64(b.Max.Int)))
		})
	}
	return relation{n, cols}
}

// literalRows gives keys to the columns of n in which some FLOAT does not hold its digits.
func literalRows(n *plan.Values) relation {
	cols, v := unknownColumns(n), n
	for i := range cols {
		most, long := 0.0, false
		for _, row := range n.Rows {
			most, long = max(most, math.Abs(row[i].Float+float64(row[i].Int))), long || isLong(row[i], cols[i].storage)
		}
		cols[i].bound, cols[i].exact = func() float64 { return most }, cols[i].exact || n.Kinds.At(i).Domain == sqltype.Literal
		if n.Kinds.At(i).Domain == sqltype.HugeInt && cols[i].isHuge() {
			cols[i].huge = declaredHuge
		}
		if !long || !cols[i].exact {
			continue
		}
		if v == n {
			v = &plan.Values{Schema: sqltype.Schema{Columns: slices.Clone(n.Columns), Kinds: slices.Clone(n.Kinds)}}
			for _, row := range n.Rows {
				v.Rows = append(v.Rows, slices.Clone(row))
			}
		}
		v.Columns[i].Type = column.String
		v.Kinds.Set(i, sqltype.Kind{})
		for _, row := range v.Rows {
			row[i] = keyConst(row[i]).Value
		}
		cols[i] = cols[i].keyColumn()
	}
	return relation{v, cols}
}

// isLong reports whether v is a number that the storage type t does not hold.
func isLong(v column.Value, t column.Type) bool {
	return v.Valid && v.Type == column.Float && (v.Str != "" || t == column.Int)
}

// keyColumn returns the number of a column that has the keys of the values of n.
func (n number) keyColumn() number {
	n = n.with(plan.TextConst(""), 0)
	n.isKey = true
	return n
}

func union(n *plan.Union, ins []relation) relation {
	cols, exprs := make([]number, len(ins[0].cols)), make([][]plan.Expr, len(ins))
	for k, in := range ins {
		exprs[k] = plan.ColumnsOf(in.node)
	}
	for i := range cols {
		sides := make([]number, len(ins))
		for k, in := range ins {
			sides[k] = in.cols[i]
			sides[k].x = exprs[k][i]
		}
		var xs []plan.Expr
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
		ins[k].node = in.project(func(i int, n number) plan.Expr {
			if exprs[k][i] != nil {
				return exprs[k][i]
			}
			return n.x
		})
	}
	return relation{withInputs(n, ins...), cols}
}

// recursion gives keys to the columns that are DECIMALs or HUGEINTs, since they may grow.
func (w *widener) recursion(n *plan.Recursion) relation {
	first, cols := w.node(n.First), unknownColumns(n.Working)
	working := n.Working
	for i, c := range first.cols {
		isHuge := c.huge == declaredHuge || c.isHuge() && c.wide
		if !isHuge && n.Working.Kinds.At(i).Of != column.Decimal {
			continue
		}
		if working == n.Working {
			working = &plan.Working{Name: n.Working.Name,
				Schema: sqltype.Schema{Columns: slices.Clone(n.Working.Columns), Kinds: slices.Clone(n.Working.Kinds)}}
		}
		working.Columns[i].Type = column.String
		working.Kinds.Set(i, sqltype.Kind{})
		cols[i].huge = c.huge
		cols[i] = cols[i].keyColumn()
	}
	w.done[n.Working] = relation{working, cols}
	conformed := func(r relation) plan.Node {
		return r.project(func(i int, x number) plan.Expr {
			if cols[i].wide {
				return x.key()
			}
			return x.narrowed()
		})
	}
	r := &plan.Recursion{First: conformed(first), Next: conformed(w.node(n.Next)), Working: working}
	if r.First == n.First && r.Next == n.Next && working == n.Working {
		return relation{n, cols}
	}
	for _, e := range n.Distinct {
		r.Distinct = append(r.Distinct, w.over(cols).sortKey(e))
	}
	return relation{r, cols}
}
