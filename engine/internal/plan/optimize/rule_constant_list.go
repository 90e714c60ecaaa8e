package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// searchAsIn returns LIST_CONTAINS(list, x) or x = ANY(list) as an In if the list is a constant.
// It returns nil for other calls. eval computes constants.
func searchAsIn(c *plan.Call, eval func(plan.Expr) (column.Value, error)) plan.Expr {
	element, x := searchedBy(c)
	if x == nil {
		return nil
	}
	in := &plan.In{X: x}
	values := constantElements(c)
	for i := 0; values != nil && i < values.Len(); i++ {
		v, err := values.Value(i), error(nil)
		if !plan.IsColumn(element) {
			v, err = eval(substitute(element, []plan.Expr{&plan.Const{Value: v}}))
		}
		switch {
		case err != nil:
			return nil
		case v.Valid:
			in.List = append(in.List, v)
		default:
			in.HasNull = c.Func == function.AnyElement
		}
	}
	if in.List == nil {
		return nil
	}
	return in
}

// searchedBy returns the sides of the equality that LIST_CONTAINS(list, x) or x = ANY(list) tests:
// one over the element, and one over the row. They are nil for other calls.
func searchedBy(c *plan.Call) (element, x plan.Expr) {
	equal, ok := c.Body.(*plan.Call)
	if !ok || equal.Func.Name != "=" || c.Func != function.AnyElement && c.Func != plan.LookupFunc("LIST_CONTAINS") {
		return nil, nil
	}
	element, x = equal.Args[0], equal.Args[1]
	if c.Func == function.AnyElement {
		element, x = x, element
	}
	param, ok := x.(*plan.Column)
	plan.EachColumn(element, func(c *plan.Column) { ok = ok && c.Index == function.LambdaElement })
	if !ok || param.Index < function.LambdaParams || plan.VariesPerRow(c) {
		return nil, nil
	}
	x = c.Args[param.Index]
	if c.Func != function.AnyElement && !isNullOf(c.Args[function.LambdaParams], x) {
		return nil, nil
	}
	return element, x
}

// isNullOf reports whether test is true just where x is NULL.
func isNullOf(test, x plan.Expr) bool {
	if args := plan.CallOf(function.Key, x); args != nil {
		x = args[0]
	} else if cast, ok := x.(*plan.Cast); ok && cast.X.Type() == column.Int && cast.To == column.Float {
		x = cast.X
	}
	return plan.Equal(test, &plan.IsNull{X: x})
}

// constantElements returns the elements of the list of a call with a lambda. It returns nil unless
// that is a constant whose elements have their type.
func constantElements(c *plan.Call) *vector.Vec {
	list := plan.ConstAt(c, 0)
	t, err := sqltype.DecodeType(plan.ConstAt(c, 1).Str)
	if !list.Valid || err != nil || !plan.IsScalar(t) {
		return nil
	}
	var text, values vector.Vec
	var lists nested.Lists
	text.Fill(list, 1)
	if lists.Open(&text, nil) != nil || len(lists.Wrong) > 0 {
		return nil
	}
	nested.Load(&values, lists.Elements, int(lists.Start[0]), lists.Len(0), nil, &t)
	if len(values.Lost) > 0 {
		return nil
	}
	return &values
}
