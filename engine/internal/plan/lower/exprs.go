package lower

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// rowScope gives the expressions of one operator their forms.
type rowScope struct {
	*widener
	cols []number // the input's columns; nothing is known of those beyond
}

func (w *widener) over(cols []number) rowScope { return rowScope{w, cols} }

// narrowed returns e in its storage type. e may be nil.
func (s rowScope) narrowed(e plan.Expr) plan.Expr {
	if e == nil {
		return nil
	}
	return s.number(e).narrowed()
}

func (s rowScope) numbers(es []plan.Expr) []number {
	ns := make([]number, len(es))
	for i, e := range es {
		ns[i] = s.number(e)
	}
	return ns
}

// plain returns the number of an expression of which only the type is known.
func plain(e plan.Expr) number {
	t := e.Type()
	n := number{x: e, storage: t, exact: t < column.Float || t == column.Float && hasDecimalType(e)}
	if t == column.Int && hasDecimalType(e) {
		n.huge = derivedHuge
	}
	return n
}

// number returns e with exact DECIMALs.
func (s rowScope) number(e plan.Expr) number {
	n := s.unlabeled(e)
	n.x, n.asFloat = plan.InheritLabel(e, n.x), plan.InheritLabel(e, n.asFloat)
	return n
}

func (s rowScope) unlabeled(e plan.Expr) number {
	switch e := e.(type) {
	case *plan.Column:
		return reference(e, s.cols, e.Index, func(t column.Type) plan.Expr { return &plan.Column{Index: e.Index, Name: e.Name, T: t} })
	case *plan.Param:
		return reference(e, s.params, e.Index, func(t column.Type) plan.Expr { return &plan.Param{Index: e.Index, Name: e.Name, T: t} })
	case *plan.Const:
		return constantNumber(e)
	case *plan.Cast:
		return s.cast(e)
	case *plan.Call:
		return s.call(e)
	case *plan.Case:
		return s.choice(e)
	case *plan.In:
		return s.in(e)
	case *plan.Subquery:
		return s.subquery(e)
	case *plan.IsNull:
		x := e.X
		if args := plan.CallOf(function.SameID, x); args != nil { // only a use of the value loses digits
			x = args[1]
		}
		return plain(rebuilt(e, s.number(x).x))
	}
	return s.onNarrow(e, s.numbers(plan.Children(e)), number.narrowed)
}

// onNarrow returns e over its children in their storage types.
func (rowScope) onNarrow(e plan.Expr, kids []number, convert func(number) plan.Expr) number {
	xs := make([]plan.Expr, len(kids))
	for i, k := range kids {
		xs[i] = convert(k)
	}
	n := plain(rebuilt(e, xs...))
	n.short = staysShort(e, kids)
	return n
}

// reference returns the number of e, which refers to one of known. retyped returns e in a type.
func reference(e plan.Expr, known []number, i int, retyped func(column.Type) plan.Expr) number {
	if i >= len(known) {
		return plain(e)
	}
	n := known[i]
	if n.inline {
		n.inline = false
		return n
	}
	own := plain(e)
	n.exact, n.huge = n.exact || own.exact, max(n.huge, own.huge)
	if n.wide {
		e = retyped(n.x.Type())
	}
	n.x = e
	return n
}

func constantNumber(c *plan.Const) number {
	n := plain(c)
	n.exact = n.storage != column.String
	n.bound = func() float64 { return math.Abs(c.Value.Float + float64(c.Value.Int)) }
	if n.storage == column.Float && c.Value.Str != "" {
		return n.widened()
	}
	return n
}

func (s rowScope) cast(e *plan.Cast) number {
	x, decimalKind := s.number(e.X), e.Kind.Of == column.Decimal
	n := plain(e)
	n.bound = x.bound
	if x.storage == column.Bool || x.storage == column.Int {
		n.bound = x.most
	}
	if n.isHuge() && e.Kind.Domain == sqltype.HugeInt {
		n.huge = cmp.Or(x.huge, declaredHuge)
	}
	switch {
	case e.To == column.String && x.wide && x.storage == column.Int:
		return plain(x.as(function.WideText, plan.IntConst(0)))
	case e.To == column.String && x.wide && kindOf(e.X).Of == column.Decimal:
		return plain(x.as(function.WideText, plan.IntConst(function.AsFloat)))
	case e.To == column.Bool && x.wide:
		return plain(rebuilt(e, x.as(function.WideNearest)))
	case e.To == column.String || e.To == column.Bool:
		return s.onNarrow(e, []number{x}, number.nearest)
	case x.units != nil && (decimalKind || n.isHuge() && x.units.Scale == 0):
		return n.ofStoredUnits(x)
	case x.storage == column.String:
		return castText(e, x.x, n)
	case e.To == column.Float && x.storage == column.Float && !decimalKind && !e.Try: // see Inexact
		return n.narrow(rebuilt(e, x.nearest()))
	case e.To == column.Float:
		n.exact = n.exact || x.exact
		if x.wide {
			n = n.with(x.x, x.shift)
			n.isKey, n.asFloat = x.isKey, x.asFloat
			return n
		}
		n.x, n.source = rebuilt(e, x.x), x.source
		if x.storage != column.Float {
			n.source = x.x
		}
		if e.Kind.IsWide() && n.mayBeLong() {
			return n.widened()
		}
		return n
	}
	n.bound = once(func() float64 { return x.most() + 1 })
	if n.isHuge() && x.storage == column.Int {
		x.huge = n.huge
		return x
	}
	if n.isHuge() && (x.wide || x.most() >= maxIntUnits) {
		x = x.widened().rounded(plan.IntConst(0), decimal.HalfAway)
		return n.with(x.x, x.shift).settled(0)
	}
	if x.wide {
		if e.Try {
			x = x.onlyInts()
		}
		return n.narrow(x.as(function.WideInt))
	}
	return n.narrow(rebuilt(e, x.x))
}

// onlyInts returns the wide number n, rounded, with NULL in place of what no INT holds.
func (n number) onlyInts() number {
	key := n.rounded(plan.IntConst(0), decimal.HalfAway).key()
	least, greatest := keyConst(column.IntValue(math.MinInt64)), keyConst(column.IntValue(math.MaxInt64))
	fits := plan.When{Cond: plan.And(plan.Operator(">=", key, least), plan.Operator("<=", key, greatest)), Then: key}
	return n.with(&plan.Case{Whens: []plan.When{fits}, Else: keyConst(column.Value{}), T: column.String}, 0)
}

// castText returns n, the number of a cast, for the text x.
func castText(e *plan.Cast, x plan.Expr, n number) number {
	n.x, n.bound = rebuilt(e, x), nil
	if c, ok := x.(*plan.Const); ok {
		if value, _, ok := function.ParseNumber(c.Value.Str); ok {
			n.bound = func() float64 { return math.Abs(value.Nearest()) }
		}
	}
	switch {
	case n.isHuge():
		return n.with(ofText(x, e), 0).rounded(plan.IntConst(0), decimal.HalfAway).settled(0)
	case e.Kind.Of == column.Decimal:
		w := n.with(ofText(x, e), 0)
		w.asFloat = &plan.Cast{X: x, To: column.Float, Try: e.Try}
		return w
	case e.To == column.Float && plan.KindOf(e.X).Of == column.LongDigits:
		n.source, n.exact = x, true
	}
	return n
}

// oneOf is alike for the results of CASE and the like, which is e.
func oneOf(e plan.Expr, results []number) ([]plan.Expr, number) {
	if i := slices.IndexFunc(results, number.mayBeLong); i >= 0 && kindOf(e).Of == column.Decimal {
		results[i] = results[i].widened()
	}
	return alike(results)
}

func (s rowScope) choice(e *plan.Case) number {
	kids := plan.Children(e) // conditions and results in turn, and then Else
	var results []number
	for i, k := range kids {
		if i%2 == 1 || i == len(kids)-1 {
			results = append(results, s.number(k))
		} else {
			kids[i] = s.narrowed(k)
		}
	}
	var xs []plan.Expr
	var n number
	if len(results) == 2 && plan.IsNullConst(e.Else) && results[0].wide { // the form of FILTER, which rules know
		first := results[0]
		xs, n = []plan.Expr{first.x, &plan.Const{Value: column.Null(first.x.Type())}}, first.with(nil, first.shift)
		n.isKey = first.isKey
	} else {
		xs, n = oneOf(e, results)
	}
	for i, x := range xs {
		kids[min(2*i+1, len(kids)-1)] = x
	}
	if n.x = rebuilt(e, kids...); n.x != plan.Expr(e) {
		n.x.(*plan.Case).T = xs[0].Type()
	}
	return n
}

func (s rowScope) in(e *plan.In) number {
	x := s.number(e.X)
	if x.wide && e.Set != nil {
		in := rebuilt(e, x.onlyInts().nearest())
		if !e.HasNull { // a number beyond INT is not in the set
			in = plan.Operator("COALESCE", in, plan.Operator("<>", x.x, x.x))
		}
		return plain(in)
	}
	if !x.wide {
		return plain(rebuilt(e, x.nearest()))
	}
	keys := &plan.In{X: x.key(), HasNull: e.HasNull, Shown: e.List}
	for _, v := range e.List {
		keys.List = append(keys.List, keyConst(v).Value)
	}
	return plain(keys)
}

func (s rowScope) subquery(e *plan.Subquery) number {
	if e.Step != "" {
		return s.onNarrow(e, s.numbers(plan.Children(e)), number.narrowed)
	}
	q, args := *e, s.numbers(e.Args)
	q.Args = nil
	for i, a := range args {
		args[i] = a.asColumn()
		q.Args = append(q.Args, args[i].x)
	}
	within := *s.widener
	within.params = args
	var left number
	if e.Kind == plan.InRows {
		if left = s.number(e.X); left.wide {
			q.Plan = withoutRounding(q.Plan)
		}
	}
	r, n := within.node(q.Plan), plain(&q)
	q.Plan = r.node
	switch e.Kind {
	case plan.Scalar:
		n = r.cols[0]
		n.x, q.T = &q, r.cols[0].x.Type()
	case plan.InRows:
		xs, _ := alike([]number{left, r.column(0)})
		q.X = xs[0]
		if _, same := xs[1].(*plan.Column); !same {
			q.Plan = r.project(func(int, number) plan.Expr { return xs[1] })
		}
	case plan.AnyRow:
		q.X, q.Test = s.narrowed(e.X), within.over(r.cols).narrowed(e.Test)
	}
	if q.Plan == e.Plan && q.X == e.X && q.Test == e.Test && slices.Equal(q.Args, e.Args) {
		n.x = e
	}
	return n
}

// withoutRounding returns the values of IN as DECIMALs, if n has made FLOATs of exact numbers.
func withoutRounding(n plan.Node) plan.Node {
	p, ok := n.(*plan.Project)
	if !ok || len(p.Exprs) != 1 {
		return n
	}
	x := p.Exprs[0]
	if args := plan.CallOf(function.SameID, x); args != nil {
		x = args[1]
	}
	c, ok := x.(*plan.Cast)
	if !ok || c.To != column.Float || c.X.Type() == column.Float {
		return n
	}
	if _, exact := plan.ExactType(c.X); !exact {
		return n
	}
	return &plan.Project{Input: p.Input, Exprs: []plan.Expr{plan.OfDigits(c.X, sqltype.Numeric)}, Names: p.Names}
}

func (s rowScope) call(e *plan.Call) number {
	if e.Func == function.DisplayScale { // no column has one here
		return s.number(displayScales{}.of(e.Args[0]))
	}
	e = fusedSum(e)
	args, f := s.numbers(e.Args), e.Func
	if scale, ok := fixedScale(e); ok {
		return arithmetic(e, scale, args[0], args[1])
	}
	if n, ok := s.nested(e, args); ok {
		return n
	}
	someWide := slices.ContainsFunc(args, number.isWide)
	switch {
	case f.IsUser() || len(args) == 0:
	case function.WideBits[f.Name] != nil && args[0].isHuge():
		return plain(plan.MustCall(function.WideBits[f.Name], args[0].unshifted()))
	case f == function.Cardinality || strings.HasSuffix(f.Name, "LENGTH") && f.Class == "string":
		n := s.onNarrow(e, args, number.narrowed)
		n.bound = func() float64 { return 8 * math.MaxInt32 } // no value has more bits
		return n
	case f == function.AppendSortKey && someWide:
		return plain(plan.TypedCall(f, textType, args[0].x, args[1].comparable().x, args[2].x))
	case (f == function.FromText || f == function.TryFromText) && e.Type() == column.Float:
		n := s.onNarrow(e, args, number.narrowed)
		n.source = args[0].x
		return n
	case f == function.AsDecimal:
		return asDecimal(e, args)
	case f.WritesDigits() && args[0].storage != column.String && args[0].mayBeLong():
		return plain(args[0].widened().as(f, e.Args[2]))
	case f == function.AsWhole && args[0].wide:
		return plain(args[0].as(function.WideText, plan.IntConst(0)))
	case f == function.ToText && someWide:
		return plain(args[0].as(function.WideText, e.Args[1]))
	case f == function.InRange && someWide:
		limit := math.Round(math.Log10(args[2].most()))
		if args[0].storage == column.Float {
			n := args[0].with(plan.MustCall(function.WideInRange, args[0].x, plan.IntConst(int64(limit)-int64(args[0].shift))), args[0].shift)
			n.bound = func() float64 { return min(args[0].most(), math.Pow(10, limit)) }
			return n
		}
	case f == function.InRange, f == function.SameID:
		n := args[len(args)-1] // SameID returns this
		if f == function.InRange {
			n = args[0]
			n.bound = func() float64 { return min(args[0].most(), max(args[1].most(), args[2].most())) }
		}
		if !n.wide {
			n.x = s.onNarrow(e, args, number.nearest).x
		}
		return n
	case f == function.SameNumber: // it returns no digits of its first argument
		return s.onNarrow(e, args, number.nearest)
	case f.IsComparison() && someWide && len(args) == 2 && args[1].isFarBeyond(args[0]):
		return s.onNarrow(e, args, number.nearest)
	case f.IsComparison() && someWide:
		xs, _ := alike(args)
		return plain(plan.MustCall(f, xs...))
	case (f.Class == "conditional" || f == function.BuiltIn("GREATEST").Strict || f == function.BuiltIn("LEAST").Strict) && e.Type() != column.String:
		return conditional(e, args)
	case f.Class == "numeric" || f.Class == "operator" || f.Class == function.ClassStrict:
		if n, ok := numeric(e, args); ok {
			return n
		}
		n := s.onNarrow(e, args, number.nearest)
		n.x = withoutRoundingError(e, args, n.x)
		n.bound, n.huge = boundOfCall(e, args), hugenessOf(e, args)
		return n
	}
	return s.onNarrow(e, args, number.narrowed)
}

// conditional returns a call of a function that returns one of its arguments.
func conditional(e *plan.Call, args []number) number {
	first := min(e.Func.Conditions, len(args)-1)
	xs, n := oneOf(e, args[first:])
	for i := first - 1; i >= 0; i-- {
		xs = slices.Insert(xs, 0, args[i].narrowed())
	}
	if n.wide {
		n.x = plan.MustCall(e.Func, xs...)
		return n
	}
	n.x, n.storage = rebuilt(e, xs...), e.Type()
	return n
}

// asDecimal returns a call of AsDecimal. A type of up to 15 digits stays a FLOAT.
func asDecimal(e *plan.Call, args []number) number {
	x, scale, n := args[0], int(e.Args[1].(*plan.Const).Value.Int), plain(e)
	if len(args) > 2 && !x.wide {
		if c, ok := x.x.(*plan.Cast); ok && c.X.Type() == column.String { // an amount has no more digits than its FLOAT
			x.source = args[2].x
		}
	}
	n.bound = once(func() float64 { return x.most() + math.Pow10(-scale) })
	if x.wide || x.source != nil && e.Kind.Precision > 15 && (x.source.Type() == column.String || x.most() >= 1<<53) {
		r := x.widened().rounded(e.Args[1], decimal.HalfAway)
		return n.with(r.x, r.shift).settled(scale)
	}
	kids := []plan.Expr{x.x}
	for _, a := range args[1:] {
		kids = append(kids, a.x)
	}
	n.x = rebuilt(e, kids...)
	if x.source == nil && len(args) == 2 && !e.Try && x.most() >= 1<<53 { // a FLOAT has no digits to lose
		quiet := *n.x.(*plan.Call)
		quiet.Try, n.x = true, &quiet
	}
	return n
}
