package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// TwoPhase returns the result of g as a two-phase aggregation, or nil if that is not possible. add
// must compute an aggregate in the first phase, apply merge to its results in the second, and
// return the result of that.
func TwoPhase(g Agg, add func(first Agg, merge *function.Aggregate) Expr) Expr {
	if g.Distinct {
		return nil
	}
	if g.Func.Composes {
		return add(g, g.Func)
	}
	switch g.Func {
	case function.Count:
		return operator("COALESCE", add(g, function.Sum), integer(0))
	case function.Avg:
		sum := add(Agg{Func: function.Sum, Args: []Expr{Convert(g.Args[0], column.Float)}, T: column.Float}, function.Sum)
		return operator("/", sum, add(Agg{Func: function.Count, Args: g.Args, T: column.Int}, function.Sum))
	}
	return nil
}

// An aggregate goes below a join if its groups there have eagerMinRows rows each, and if there are
// at most eagerMaxGroups of them, which then fit in a cache.
const eagerMinRows, eagerMaxGroups = 12, 1 << 17

// aggregateEagerly is eager aggregation: it groups the larger side of a join by the columns that
// the join and the aggregate above it need, if the arguments of the aggregates come from that side.
// The join then gets groups instead of rows.
func (s *estimator) aggregateEagerly(n Node) Node {
	if a, ok := n.(*Aggregate); ok && len(a.Aggs) > 0 {
		if j, ok := a.Input.(*Join); ok && j.Kind == Inner && !slices.ContainsFunc(append(Exprs(a), Exprs(j)...), VariesPerRow) {
			if early := s.aggregateBelowJoin(a, j); early != nil {
				return early
			}
		}
	}
	return mapInputs(n, s.aggregateEagerly)
}

// aggregateBelowJoin is aggregateEagerly for one aggregate. It returns nil if that does not pay.
func (s *estimator) aggregateBelowJoin(a *Aggregate, j *Join) Node {
	ins, large, from := j.Inputs(), 0, 0
	if s.rows(j.Right) > s.rows(j.Left) {
		large, from = 1, widthOf(j.Left)
	}
	first, width := &Aggregate{Input: ins[large]}, widthOf(ins[large])
	if large == 0 && j.KeepRight || large == 1 && j.KeepLeft {
		return nil
	}
	other := func(i int) bool { return i < from || i >= from+width }

	// The results of the first phase are columns after those of j, until all keys are known.
	second, out, possible := &Aggregate{Keys: a.Keys, Names: slices.Clone(a.Names[:len(a.Keys)])}, ColumnsOf(a), true
	add := func(g Agg, merge *function.Aggregate) Expr {
		name, cond, factor := g.String(), Expr(nil), Expr(nil)
		if len(g.Args) == 1 {
			x := g.Args[0]
			if c, ok := x.(*Case); ok && len(c.Whens) == 1 && isNull(c.Else) {
				cond, x = c.Whens[0].Cond, c.Whens[0].Then
			}
			c, ok := x.(*Column)
			if units := callOf(function.Units, unwhole(x)); units != nil {
				c, ok = units[0].(*Column)
			}
			if ok && other(c.Index) && (g.Func == function.Sum || g.Func == function.WideSum) && neverFails(j, Agg{Func: g.Func, Args: []Expr{x}}) {
				g, factor = Agg{Func: function.Count, T: column.Int}, x // it counts once for each row
			} else {
				g.Args = []Expr{shift(x, -from)}
				possible = possible && !refersTo(x, other) && neverFails(first.Input, g)
			}
		}
		i := slices.IndexFunc(first.Aggs, func(o Agg) bool { return EqualAgg(g, o) })
		if i < 0 {
			i, first.Aggs = len(first.Aggs), append(first.Aggs, g)
		}
		x := Expr(&Column{Index: widthOf(j) + i, Name: g.String(), T: g.T})
		if factor != nil && merge == function.WideSum {
			x = mustCall(function.WideMul, factor, x, integer(0))
		} else if factor != nil {
			x = operator("*", factor, x)
		}
		if cond != nil {
			x = &Case{Whens: []When{{cond, x}}, Else: &Const{Value: column.Null(x.Type())}, T: x.Type()}
		}
		second.Aggs, second.Names = append(second.Aggs, Agg{Func: merge, Args: []Expr{x}, T: x.Type()}), append(second.Names, name)
		return ColumnFor(x, len(second.Names)-1, name)
	}
	for i, g := range a.Aggs {
		if out[len(a.Keys)+i] = TwoPhase(g, add); out[len(a.Keys)+i] == nil || !possible {
			return nil
		}
	}
	at, both := identity(widthOf(j)+len(first.Aggs)), append(Exprs(second), Exprs(j)...)
	used := make([]bool, len(at))
	for _, e := range both {
		eachColumn(e, func(c *Column) { used[c.Index] = true })
	}
	for i, c := range ColumnsOf(first.Input) {
		if used[from+i] {
			at[from+i], first.Keys, first.Names = from+len(first.Keys), append(first.Keys, c), append(first.Names, c.String())
		}
	}
	for i, g := range first.Aggs {
		at[widthOf(j)+i], first.Names = from+len(first.Names), append(first.Names, g.String())
	}
	for i := from + width; i < widthOf(j); i++ {
		at[i] += len(first.Names) - width
	}
	groups := s.rows(first)
	if first.Keys == nil || groups > eagerMaxGroups || groups*eagerMinRows > min(s.rows(j), s.rows(first.Input)) {
		return nil
	}
	ins[large], ins[1-large] = s.aggregateEagerly(first), s.aggregateEagerly(ins[1-large])
	moved := func(e Expr) Expr { return remap(e, at) }
	second.Input = MapExprs(j, moved).WithInputs(ins)
	return &Project{Input: MapExprs(second, moved), Exprs: out, Names: a.Names}
}

// neverFails reports whether g can be computed for any rows of in, also those without a match.
func neverFails(in Node, g Agg) bool {
	if _, plain := g.Args[0].(*Column); plain && g.Func != function.Sum {
		return true
	}
	if x := unwhole(g.Args[0]); x.Type() == column.Float {
		return magnitude(in, x) < 1e200
	}
	return magnitude(in, g.Args[0]) < 1<<24 // no node adds 2^39 rows
}

// unwhole returns the FLOATs that e has as INTs if it is a call of WholeInt, and else e.
func unwhole(e Expr) Expr {
	if args := callOf(function.WholeInt, e); args != nil {
		return args[0]
	}
	return e
}

// magnitude returns a bound for the absolute values of a sum or product of columns and of its
// parts, or infinity.
func magnitude(n Node, e Expr) float64 { return magnitudeWithin(n, e, new(int)) }

func magnitudeWithin(n Node, e Expr, visits *int) float64 {
	if *visits++; *visits > maxVisits {
		return math.Inf(1)
	}
	magnitude := func(n Node, e Expr) float64 { return magnitudeWithin(n, e, visits) }
	size := func(v column.Value) float64 { return max(1, math.Abs(v.Float), math.Abs(float64(v.Int))) }
	switch x := e.(type) {
	case *Const:
		return size(x.Value)
	case *Cast:
		if x.X.Type() < x.To {
			return magnitude(n, x.X)
		}
	case *Call:
		switch name := x.Func.Name; {
		case e.Type() != column.Float:
		case name == "+", name == "-":
			return magnitude(n, x.Args[0]) + magnitude(n, x.Args[1])
		case name == "*":
			return magnitude(n, x.Args[0]) * magnitude(n, x.Args[1])
		case x.Func == function.Units:
			return magnitude(n, x.Args[0]) * math.Pow10(int(constAt(x, 1).Int))
		case x.Func == function.OfUnits:
			return max(1, magnitude(n, x.Args[0])/constAt(x, 1).Float)
		}
	case *Column:
		if u, ok := n.(*Union); ok {
			most := 1.0
			for _, in := range u.Ins {
				most = max(most, magnitude(in, e))
			}
			return most
		}
		if from := Origin(n, x); from.Input != nil {
			return magnitude(from.Input, from.Expr)
		}
		if b := BoundsOf(n, e); b.Min.Valid {
			return max(size(b.Min), size(b.Max))
		}
	}
	return math.Inf(1)
}
