package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// SimplifyAll simplifies every expression of a plan. It removes filters that are always true, and
// replaces those that are never true by no rows.
func SimplifyAll(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		n = plan.MapExprs(n, Simplify)
		switch n := n.(type) {
		case *plan.Filter:
			if c, ok := n.Cond.(*plan.Const); ok {
				if isTrue(c) {
					return n.Input
				}
				return empty(n)
			}
		case *plan.Join:
			if c, ok := n.On.(*plan.Const); ok {
				return joinOn(n, isTrue(c))
			}
		}
		return n
	})
}

func isTrue(c *plan.Const) bool { return c.Value.Valid && c.Value.Bool() }

// joinOn returns n if its On is always true, or never.
func joinOn(n *plan.Join, on bool) plan.Node {
	j := *n
	switch {
	case on:
		j.On = nil
	case !n.KeepRight:
		j.On, j.Right = nil, empty(n.Right)
	case !n.KeepLeft:
		j.On, j.Left = nil, empty(n.Left)
	}
	return &j
}

// Simplify returns a cheaper expression with the same value, in a form that helps to prune chunks.
// Constants are on the right of comparisons, NOT is part of the condition that it negates, and
// columns are compared in their own type.
func Simplify(e plan.Expr) plan.Expr { return plan.Rewrite(e, simplifyOne) }

// simplifyOne simplifies e. The children of e must be simplified already.
func simplifyOne(e plan.Expr) plan.Expr {
	switch e := e.(type) {
	case *plan.Logic:
		return simplifyLogic(e)
	case *plan.Not:
		return simplifyNot(e)
	case *plan.IsNull:
		if c, ok := e.X.(*plan.Const); ok {
			return plan.BoolConst(c.Value.Valid == e.Negate)
		}
		if t, ok := scaledOf(e.X); ok {
			return &plan.IsNull{X: t.Numbers, Negate: e.Negate}
		}
	case *plan.Cast:
		if _, ok := e.X.(*plan.Const); ok || e.X.Type() == e.To {
			return convertConst(e)
		}
	case *plan.Case:
		return caseOfTimes(simplifyCase(e))
	case *plan.In:
		return simplifyIn(e)
	case *plan.Call:
		if len(e.Args) == 2 && e.Func.IsComparison() {
			return simplifyComparison(e)
		}
		if x := plan.LengthOfSplit(e); x != nil {
			return x
		}
		if x := simplifyListOfTimes(e); x != nil {
			return x
		}
		if e.Body != nil {
			return simplifyBody(e)
		}
		return simplifyScaled(e)
	}
	return e
}

func simplifyBody(e *plan.Call) plan.Expr {
	c := *e
	if c.Body = Simplify(e.Body); c.Body == e.Body {
		return e
	}
	return &c
}

// convertConst replaces a Cast that needs no computing.
func convertConst(e *plan.Cast) plan.Expr {
	if x, ok := plan.Convert(e.X, e.To).(*plan.Cast); !ok || x.X != e.X {
		return plan.Convert(e.X, e.To)
	}
	return e
}

func simplifyLogic(l *plan.Logic) plan.Expr {
	var args []plan.Expr
	for _, a := range plan.Conjoin(l.Or, l.Args) {
		if c, ok := a.(*plan.Const); ok && c.Value.Valid {
			if c.Value.Bool() == l.Or {
				return plan.BoolConst(l.Or)
			}
			continue
		}
		if !contains(args, a) {
			args = append(args, a)
		}
	}
	if l.Or {
		args = mergeEquals(args)
		if e := factor(args); e != nil {
			return e
		}
	}
	switch len(args) {
	case 0:
		return plan.BoolConst(!l.Or)
	case 1:
		return args[0]
	case len(l.Args):
		same := true
		for i := range args {
			same = same && args[i] == l.Args[i]
		}
		if same {
			return l
		}
	}
	return &plan.Logic{Or: l.Or, Args: args}
}

// contains reports whether e is among the first 16 of es. To compare all of a long list would take
// too long. Expressions with a function such as RAND never count as equal.
func contains(es []plan.Expr, e plan.Expr) bool {
	for i := range min(len(es), 16) {
		if plan.Equal(es[i], e) && !plan.VariesPerRow(e) {
			return true
		}
	}
	return false
}

// mergeEquals turns x = 1 OR x = 2 OR x IN (3) into x IN (1, 2, 3). It does so only for the first
// 16 different x.
func mergeEquals(args []plan.Expr) []plan.Expr {
	type list struct {
		*plan.In
		at int // index in out
	}
	var out []plan.Expr
	var lists []list
next:
	for _, a := range args {
		in := asIn(a)
		if in == nil {
			out = append(out, a)
			continue
		}
		for _, l := range lists[:min(len(lists), 16)] {
			if plan.Equal(l.X, in.X) {
				out[l.at] = l.In
				l.List, l.HasNull = append(l.List, in.List...), l.HasNull || in.HasNull
				continue next
			}
		}
		lists = append(lists, list{in, len(out)})
		out = append(out, a)
	}
	return out
}

// asIn returns a new In for x = constant and for x IN (list), and nil for other expressions.
func asIn(e plan.Expr) *plan.In {
	switch e := e.(type) {
	case *plan.In:
		if e.Set == nil && !plan.VariesPerRow(e.X) {
			return &plan.In{X: e.X, List: append([]column.Value(nil), e.List...), HasNull: e.HasNull}
		}
	case *plan.Call:
		if e.Func.Name == "=" && len(e.Args) == 2 {
			if c, ok := e.Args[1].(*plan.Const); ok && c.Value.Valid && !plan.VariesPerRow(e.Args[0]) {
				return &plan.In{X: e.Args[0], List: []column.Value{c.Value}}
			}
		}
	}
	return nil
}

func simplifyNot(n *plan.Not) plan.Expr {
	switch x := n.X.(type) {
	case *plan.Const:
		if !x.Value.Valid {
			return x
		}
		return plan.BoolConst(!x.Value.Bool())
	case *plan.Not:
		return x.X
	case *plan.IsNull:
		return &plan.IsNull{X: x.X, Negate: !x.Negate}
	case *plan.Logic:
		if isTupleList(x) {
			break
		}
		args := make([]plan.Expr, len(x.Args))
		for i, a := range x.Args {
			args[i] = simplifyNot(&plan.Not{X: a})
		}
		return simplifyLogic(&plan.Logic{Or: !x.Or, Args: args})
	case *plan.Call:
		if name := x.Func.Negated; name != "" && len(x.Args) == 2 {
			if c, err := plan.NewCall(name, x.Args...); err == nil {
				return c
			}
		}
	}
	return n
}

// isTupleList reports whether many arguments of l are ANDs that have an equality with a
// constant: see plan.ManyTuples.
func isTupleList(l *plan.Logic) bool {
	tuples := 0
	for _, a := range l.Args {
		if and, ok := a.(*plan.Logic); ok && !and.Or && slices.ContainsFunc(and.Args, equalsConstant) {
			tuples++
		}
	}
	return tuples >= plan.ManyTuples
}

func equalsConstant(e plan.Expr) bool {
	c, ok := e.(*plan.Call)
	return ok && c.Func.Equality && plan.IsConst(c.Args[1])
}

func simplifyCase(c *plan.Case) plan.Expr {
	var whens []plan.When
	for _, w := range c.Whens {
		k, ok := w.Cond.(*plan.Const)
		if !ok {
			whens = append(whens, w)
			continue
		}
		if k.Value.Valid && k.Value.Bool() {
			if len(whens) == 0 {
				return w.Then
			}
			return &plan.Case{Whens: whens, Else: w.Then, T: c.T}
		}
	}
	switch len(whens) {
	case 0:
		return c.Else
	case len(c.Whens):
		return c
	}
	return &plan.Case{Whens: whens, Else: c.Else, T: c.T}
}

// simplifyComparison moves the constant to the right, and compares a column in its own type if the
// result is the same.
func simplifyComparison(c *plan.Call) plan.Expr {
	if _, ok := c.Args[0].(*plan.Const); ok {
		if _, both := c.Args[1].(*plan.Const); both {
			return c
		}
		swapped, err := plan.NewCall(c.Func.Flipped, c.Args[1], c.Args[0])
		if err != nil {
			return c
		}
		if c, ok = swapped.(*plan.Call); !ok {
			return swapped
		}
	}
	if t := compareScaled(c); t != c {
		return t
	}
	cast, ok := c.Args[0].(*plan.Cast)
	k, isConst := c.Args[1].(*plan.Const)
	if tid := plan.CallOf(function.TID, c.Args[0]); tid != nil && isConst && c.Func.Name == "=" {
		if address, ok := function.ParseTID(k.Value.Str); ok {
			return plan.Operator("=", tid[0], plan.IntConst(address))
		}
	}
	if !ok || !isConst || !k.Value.Valid || c.Func.Name == "<=>" {
		return c
	}
	switch from := cast.X.Type(); {
	case from == column.Bool && cast.To == column.Int && (k.Value.Int == 0 || k.Value.Int == 1):
		return compareBool(c, cast.X, k.Value.Int == 1)
	case from == column.Int && cast.To == column.Float:
		return compareInt(c, cast.X, k.Value.Float)
	}
	return c
}

// compareBool turns flag = 1, which is CAST(flag AS INT) = 1, into flag.
func compareBool(c *plan.Call, flag plan.Expr, one bool) plan.Expr {
	switch name := c.Func.Name; {
	case one && (name == "=" || name == ">="), !one && (name == "<>" || name == ">"):
		return flag
	case one && (name == "<>" || name == "<"), !one && (name == "=" || name == "<="):
		return simplifyNot(&plan.Not{X: flag})
	}
	return c
}

// exactInts limits the INTs that are compared as such with a FLOAT. FLOAT holds them exactly, so
// both comparisons give the same.
const exactInts = 1 << 53

// compareInt turns n > 2.5, which is CAST(n AS FLOAT) > 2.5, into n > 2.
func compareInt(c *plan.Call, n plan.Expr, f float64) plan.Expr {
	if !(math.Abs(f) < exactInts) {
		return c
	}
	k := math.Floor(f)
	name := c.Func.Name
	if k != f {
		switch name {
		case "<", "<=":
			name = "<="
		case ">", ">=":
			name = ">"
		default:
			return c // the result is constant, except that NULL stays NULL
		}
	}
	r, err := plan.NewCall(name, n, &plan.Const{Value: column.IntValue(int64(k))})
	if err != nil {
		return c
	}
	return r
}

// simplifyIn compares an INT column as INT if the FLOATs of the list allow it.
func simplifyIn(in *plan.In) plan.Expr {
	if c, ok := in.X.(*plan.Const); ok && c.Value.Valid && slices.Contains(in.List, c.Value) { // a pushdown into a UNION makes this
		return plan.BoolConst(true)
	}
	if t, ok := scaledOf(in.X); ok && t.Ordered() {
		return inScaled(in, t)
	}
	cast, ok := in.X.(*plan.Cast)
	if !ok || in.Set != nil || cast.X.Type() != column.Int || cast.To != column.Float {
		return in
	}
	c := &plan.In{X: cast.X, HasNull: in.HasNull}
	for _, v := range in.List {
		if !(math.Abs(v.Float) < exactInts) {
			return in
		}
		if v.Float == math.Floor(v.Float) {
			c.List = append(c.List, column.IntValue(int64(v.Float)))
		}
	}
	if len(c.List) == 0 {
		return in
	}
	return c
}

// FoldConstants replaces expressions without columns by their values, which eval computes. If eval
// fails, the expression stays, and the query fails only if it needs its value.
func FoldConstants(n plan.Node, eval func(plan.Expr) (column.Value, error)) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return foldExpr(e, eval) })
	})
}

// foldExpr is FoldConstants for one expression.
func foldExpr(e plan.Expr, eval func(plan.Expr) (column.Value, error)) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		switch x := e.(type) {
		case *plan.Const, *plan.Column, *plan.Param:
			return e
		case *plan.Subquery:
			c := *x
			c.Plan = FoldConstants(x.Plan, eval)
			return &c
		case *plan.Call:
			if x.Func.Varies != function.Never {
				return e
			}
			if in := searchAsIn(x, eval); in != nil {
				e = in
			}
		}
		for _, c := range plan.Children(e) {
			if _, ok := c.(*plan.Const); !ok {
				return e
			}
		}
		v, err := eval(e)
		if err != nil {
			return e
		}
		if !v.Valid {
			v = column.Null(e.Type())
		}
		c, ok := e.(*plan.Call)
		isWide := ok && c.Func.Class == function.ClassWide && !c.Func.WritesDigits()
		if isWide && v.Type == column.String {
			return &plan.Const{Value: v, Shown: e.String()}
		}
		return &plan.Const{Value: v}
	})
}
