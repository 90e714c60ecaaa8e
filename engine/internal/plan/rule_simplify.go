package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// SimplifyAll simplifies every expression of a plan. It removes filters that are always true, and
// replaces those that are never true by no rows.
func SimplifyAll(n Node) Node {
	return Transform(n, func(n Node) Node {
		n = MapExprs(n, Simplify)
		switch n := n.(type) {
		case *Filter:
			if c, ok := n.Cond.(*Const); ok {
				if isTrue(c) {
					return n.Input
				}
				return empty(n)
			}
		case *Join:
			if c, ok := n.On.(*Const); ok {
				return joinOn(n, isTrue(c))
			}
		}
		return n
	})
}

func isTrue(c *Const) bool { return c.Value.Valid && c.Value.Bool() }

// joinOn returns n if its On is always true, or never.
func joinOn(n *Join, on bool) Node {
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
func Simplify(e Expr) Expr { return Rewrite(e, simplifyOne) }

// simplifyOne simplifies e. The children of e must be simplified already.
func simplifyOne(e Expr) Expr {
	switch e := e.(type) {
	case *Logic:
		return simplifyLogic(e)
	case *Not:
		return simplifyNot(e)
	case *IsNull:
		if c, ok := e.X.(*Const); ok {
			return boolean(c.Value.Valid == e.Negate)
		}
		if t, ok := scaledOf(e.X); ok {
			return &IsNull{X: t.n, Negate: e.Negate}
		}
	case *Cast:
		if _, ok := e.X.(*Const); ok || e.X.Type() == e.To {
			return convertConst(e)
		}
	case *Case:
		return caseOfTimes(simplifyCase(e))
	case *In:
		return simplifyIn(e)
	case *Call:
		if len(e.Args) == 2 && e.Func.IsComparison() {
			return simplifyComparison(e)
		}
		if x := lengthOfSplit(e); x != nil {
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

func simplifyBody(e *Call) Expr {
	c := *e
	if c.Body = Simplify(e.Body); c.Body == e.Body {
		return e
	}
	return &c
}

// convertConst replaces a Cast that needs no computing.
func convertConst(e *Cast) Expr {
	if x, ok := Convert(e.X, e.To).(*Cast); !ok || x.X != e.X {
		return Convert(e.X, e.To)
	}
	return e
}

func boolean(b bool) Expr { return &Const{Value: column.BoolValue(b)} }

func simplifyLogic(l *Logic) Expr {
	var args []Expr
	for _, a := range Conjoin(l.Or, l.Args) {
		if c, ok := a.(*Const); ok && c.Value.Valid {
			if c.Value.Bool() == l.Or {
				return boolean(l.Or)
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
		return boolean(!l.Or)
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
	return &Logic{Or: l.Or, Args: args}
}

// Conjoin returns conds, and replaces each nested OR (or AND) in it by its arguments.
func Conjoin(or bool, conds []Expr) []Expr {
	var all []Expr
	for _, c := range conds {
		if l, ok := c.(*Logic); ok && l.Or == or {
			all = append(all, l.Args...)
		} else if c != nil {
			all = append(all, c)
		}
	}
	return all
}

// contains reports whether e is among the first 16 of es. To compare all of a long list would take
// too long. Expressions with a function such as RAND never count as equal.
func contains(es []Expr, e Expr) bool {
	for i := range min(len(es), 16) {
		if Equal(es[i], e) && !VariesPerRow(e) {
			return true
		}
	}
	return false
}

// mergeEquals turns x = 1 OR x = 2 OR x IN (3) into x IN (1, 2, 3). It does so only for the first
// 16 different x.
func mergeEquals(args []Expr) []Expr {
	type list struct {
		*In
		at int // index in out
	}
	var out []Expr
	var lists []list
next:
	for _, a := range args {
		in := asIn(a)
		if in == nil {
			out = append(out, a)
			continue
		}
		for _, l := range lists[:min(len(lists), 16)] {
			if Equal(l.X, in.X) {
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
func asIn(e Expr) *In {
	switch e := e.(type) {
	case *In:
		if e.Set == nil && !VariesPerRow(e.X) {
			return &In{X: e.X, List: append([]column.Value(nil), e.List...), HasNull: e.HasNull}
		}
	case *Call:
		if e.Func.Name == "=" && len(e.Args) == 2 {
			if c, ok := e.Args[1].(*Const); ok && c.Value.Valid && !VariesPerRow(e.Args[0]) {
				return &In{X: e.Args[0], List: []column.Value{c.Value}}
			}
		}
	}
	return nil
}

func simplifyNot(n *Not) Expr {
	switch x := n.X.(type) {
	case *Const:
		if !x.Value.Valid {
			return x
		}
		return boolean(!x.Value.Bool())
	case *Not:
		return x.X
	case *IsNull:
		return &IsNull{X: x.X, Negate: !x.Negate}
	case *Logic:
		args := make([]Expr, len(x.Args))
		for i, a := range x.Args {
			args[i] = simplifyNot(&Not{X: a})
		}
		return simplifyLogic(&Logic{Or: !x.Or, Args: args})
	case *Call:
		if name := x.Func.Negated; name != "" && len(x.Args) == 2 {
			if c, err := NewCall(name, x.Args...); err == nil {
				return c
			}
		}
	}
	return n
}

func simplifyCase(c *Case) Expr {
	var whens []When
	for _, w := range c.Whens {
		k, ok := w.Cond.(*Const)
		if !ok {
			whens = append(whens, w)
			continue
		}
		if k.Value.Valid && k.Value.Bool() {
			if len(whens) == 0 {
				return w.Then
			}
			return &Case{Whens: whens, Else: w.Then, T: c.T}
		}
	}
	switch len(whens) {
	case 0:
		return c.Else
	case len(c.Whens):
		return c
	}
	return &Case{Whens: whens, Else: c.Else, T: c.T}
}

// simplifyComparison moves the constant to the right, and compares a column in its own type if the
// result is the same.
func simplifyComparison(c *Call) Expr {
	if _, ok := c.Args[0].(*Const); ok {
		if _, both := c.Args[1].(*Const); both {
			return c
		}
		swapped, err := NewCall(c.Func.Flipped, c.Args[1], c.Args[0])
		if err != nil {
			return c
		}
		if c, ok = swapped.(*Call); !ok {
			return swapped
		}
	}
	if t := compareScaled(c); t != c {
		return t
	}
	cast, ok := c.Args[0].(*Cast)
	k, isConst := c.Args[1].(*Const)
	if tid := CallOf(function.TID, c.Args[0]); tid != nil && isConst && c.Func.Name == "=" {
		if address, ok := function.ParseTID(k.Value.Str); ok {
			return Operator("=", tid[0], IntConst(address))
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
func compareBool(c *Call, flag Expr, one bool) Expr {
	switch name := c.Func.Name; {
	case one && (name == "=" || name == ">="), !one && (name == "<>" || name == ">"):
		return flag
	case one && (name == "<>" || name == "<"), !one && (name == "=" || name == "<="):
		return simplifyNot(&Not{X: flag})
	}
	return c
}

// exactInts limits the INTs that are compared as such with a FLOAT. FLOAT holds them exactly, so
// both comparisons give the same.
const exactInts = 1 << 53

// compareInt turns n > 2.5, which is CAST(n AS FLOAT) > 2.5, into n > 2.
func compareInt(c *Call, n Expr, f float64) Expr {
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
	r, err := NewCall(name, n, &Const{Value: column.IntValue(int64(k))})
	if err != nil {
		return c
	}
	return r
}

// simplifyIn compares an INT column as INT if the FLOATs of the list allow it.
func simplifyIn(in *In) Expr {
	if c, ok := in.X.(*Const); ok && c.Value.Valid && slices.Contains(in.List, c.Value) { // a pushdown into a UNION makes this
		return boolean(true)
	}
	if t, ok := scaledOf(in.X); ok && t.Ordered() {
		return inScaled(in, t)
	}
	cast, ok := in.X.(*Cast)
	if !ok || in.Set != nil || cast.X.Type() != column.Int || cast.To != column.Float {
		return in
	}
	c := &In{X: cast.X, HasNull: in.HasNull}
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

// VariesPerRow reports whether e has a function such as RAND, which must run exactly as often as
// the query says.
func VariesPerRow(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && c.Func.Varies == function.PerRow
	})
}

// FoldConstants replaces expressions without columns by their values, which eval computes. If eval
// fails, the expression stays, and the query fails only if it needs its value.
func FoldConstants(n Node, eval func(Expr) (column.Value, error)) Node {
	return Transform(n, func(n Node) Node {
		return MapExprs(n, func(e Expr) Expr { return foldExpr(e, eval) })
	})
}

// foldExpr is FoldConstants for one expression.
func foldExpr(e Expr, eval func(Expr) (column.Value, error)) Expr {
	return Rewrite(e, func(e Expr) Expr {
		switch x := e.(type) {
		case *Const, *Column, *Param:
			return e
		case *Subquery:
			c := *x
			c.Plan = FoldConstants(x.Plan, eval)
			return &c
		case *Call:
			if x.Func.Varies != function.Never {
				return e
			}
			if in := searchAsIn(x, eval); in != nil {
				e = in
			}
		}
		for _, c := range Children(e) {
			if _, ok := c.(*Const); !ok {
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
		c, ok := e.(*Call)
		isWide := ok && c.Func.Class == function.ClassWide && !c.Func.WritesDigits()
		if isWide && v.Type == column.String {
			return &Const{Value: v, Shown: e.String()}
		}
		return &Const{Value: v}
	})
}
