package lower

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The arguments of a call with a lambda that have the types of the elements and of the body.
const (
	elementTypeArg = 1
	bodyTypeArg    = 2
)

// usualElements is the length of a list up to which a sum of short DECIMALs keeps all digits.
// function.OfUnits warns if that of a longer one does not.
const usualElements = 1000

// lambda returns a call with a body.
func (s rowScope) lambda(e *plan.Call, args []number) number {
	c, cols := *e, slices.Clone(args)
	c.Args = make([]plan.Expr, len(args))
	for i, x := range args {
		cols[i] = x.asColumn()
		c.Args[i] = cols[i].x
	}
	elem, result := typeAt(e, elementTypeArg), plan.TypeOf(e.Body)
	cols[function.LambdaElement] = parameter(e.Body, function.LambdaElement, args[0].short)
	cols[function.LambdaElement].bound = declaredBound(elem.Kind)
	if list := args[0]; list.partBound != nil && (elem.IsWide() || elem.Storage == column.Int) {
		cols[function.LambdaElement].bound = list.partBound
	}
	if elem.IsNested() {
		cols[function.LambdaElement].partBound = args[0].partBound
	}
	cols[function.LambdaIndex] = constantNumber(&plan.Const{Value: column.IntValue(math.MaxInt32)})
	cols[function.LambdaResult] = parameter(e.Body, function.LambdaResult, false)
	if cols[function.LambdaElement].wide {
		c.Args[elementTypeArg] = plan.TypeArg(textType)
	}
	if e.Func.Name == "LIST_AGGREGATE" {
		return s.over(cols).ofElements(&c, args[0])
	}
	body := s.over(cols).number(e.Body)
	switch {
	case e.Func.Name == "LIST_REDUCE" && result.IsWide():
		return ofDigits(withBody(&c, body.asPart(result), textType, column.String), result)
	case e.Func.Name == "LIST_TRANSFORM" && body.needsDigits(result):
		return plain(withBody(&c, body.asPart(result), sqltype.AnyJSON, column.String))
	case e.Func.Name == "LIST_TRANSFORM", e.Func.Name == "LIST_REDUCE", !body.wide:
		c.Body = body.narrowed()
	default: // the function only compares its values
		return plain(withBody(&c, body.key(), textType, e.Type()))
	}
	n := plain(&c)
	if c.Body == e.Body && slices.Equal(c.Args, e.Args) {
		n = plain(e)
	}
	switch list := args[0]; {
	case e.Func.Name == "LIST_FILTER":
		n.short, n.partBound, n.lengthBound = list.short, list.partBound, list.lengthBound
	case e.Func.Name == "LIST_TRANSFORM" && isWideDecimal(e.Body) && body.fitsFloat(int(result.Scale)):
		n.short, n.partBound, n.lengthBound = true, body.most, list.lengthBound
	}
	return n
}

// isWideDecimal reports whether e is a DECIMAL with a fixed scale and more than 15 digits.
func isWideDecimal(e plan.Expr) bool {
	k := kindOf(e)
	return hasScale(k) && k.IsWide()
}

// fusedSum returns e without the list between, if it is the LIST_SUM of a LIST_TRANSFORM to wide
// DECIMALs. That list might need their digits as text.
func fusedSum(e *plan.Call) *plan.Call {
	const name = function.LambdaParams
	element, ok := e.Body.(*plan.Column)
	if !ok || e.Func.Name != "LIST_AGGREGATE" || !plan.Equal(e.Args[name], plan.TextConst(aggregate.Sum.Name)) {
		return e
	}
	list, ok := e.Args[0].(*plan.Call)
	if !ok || list.Func != function.BuiltIn("LIST_TRANSFORM") || list.Try != e.Try {
		return e
	}
	if !isWideDecimal(list.Body) || kindOf(list.Body) != element.Kind {
		return e
	}
	c, own := *e, e.Args[name:]
	c.Args = slices.Concat(list.Args[:name], own, list.Args[name:])
	c.Body = shift(list.Body, name, len(own))
	return &c
}

// let returns a call of function.Let. Its values and its result pass as columns do.
func (s rowScope) let(e *plan.Call, args []number) number {
	values := make([]plan.Expr, len(args))
	for i, x := range args {
		args[i] = x.asColumn()
		if x.bound != nil { // each use asks for it
			args[i].bound = once(x.bound)
		}
		values[i] = args[i].x
	}
	n := s.over(args).number(e.Body).asColumn()
	n.x, n.units = plan.NewLet(values[function.LambdaParams:], n.x), nil
	return n
}

// parameter returns the number of a parameter of a lambda. A wide one comes as its digits, unless
// it is short.
func parameter(body plan.Expr, index int, short bool) (n number) {
	plan.Walk(body, func(e plan.Expr) bool {
		if c, ok := e.(*plan.Column); ok && c.Index == index {
			n = plain(c)
			if c.Kind.IsWide() && !short {
				n = ofDigits(plan.NewColumn(index, c.Name, textType), plan.TypeOf(c))
				n.inline = true
			}
		}
		return n.x == nil
	})
	n.short = short
	return n
}

// withBody returns c with a body of the type t, and with a result of a storage type.
func withBody(c *plan.Call, body plan.Expr, t sqltype.Type, result column.Type) *plan.Call {
	r := *c
	r.Overload = plan.TypedCall(c.Func, sqltype.Type{Storage: result}, c.Args[:len(c.Overload.Args)]...).Overload
	r.Args, r.Body = slices.Clone(c.Args), body
	r.Args[bodyTypeArg] = plan.TypeArg(t)
	return &r
}

// ofElements returns a call of LIST_AGGREGATE, of which all but the body is lowered.
func (s rowScope) ofElements(c *plan.Call, list number) number {
	const name, fraction = function.LambdaParams, function.LambdaParams + 1
	g := plan.Agg{Func: aggregate.BuiltIn(c.Args[name].(*plan.Const).Value.Str), Args: []plan.Expr{c.Body}, T: c.Type()}
	g.Param = c.Args[fraction].(*plan.Const).Value.Float
	if c.Kind.IsHuge() {
		g.As = c.Kind
	} else if !plan.AnySubexpr(c.Body, isDecimal) {
		return plain(c)
	}
	add := func(g plan.Agg) plan.Expr {
		r := withBody(c, g.Args[0], sqltype.Type{Storage: g.Args[0].Type()}, g.T)
		r.Args[name], r.Kind = plan.TextConst(g.Func.Name), sqltype.Kind{}
		return r
	}
	if list.lengthBound != nil {
		return aggregator{s, list.lengthBound, add}.result(g)
	}
	elements := float64(usualElements)
	if list.partBound != nil || c.Kind.IsHuge() || isWideDecimal(c.Body) {
		elements = math.MaxInt32
	}
	n := aggregator{s, func() float64 { return elements }, add}.result(g)
	n.bound = nil
	return n
}
