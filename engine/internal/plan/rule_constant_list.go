package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqltype"
)

// searchAsIn returns LIST_CONTAINS(list, x) or x = ANY(list) as an In if the list is a constant.
// It returns nil for other calls. eval computes constants.
func searchAsIn(c *Call, eval func(Expr) (column.Value, error)) Expr {
	equal, ok := c.Body.(*Call)
	if !ok || equal.Func.Name != "=" || c.Func != function.AnyElement && c.Func != lookup("LIST_CONTAINS") {
		return nil
	}
	element, x := equal.Args[0], equal.Args[1]
	if c.Func == function.AnyElement {
		element, x = x, element
	}
	param, ok := x.(*Column)
	eachColumn(element, func(c *Column) { ok = ok && c.Index == function.LambdaElement })
	if !ok || param.Index < function.LambdaParams || VariesPerRow(c) {
		return nil
	}
	in := &In{X: c.Args[param.Index]}
	if c.Func != function.AnyElement && !isNullOf(c.Args[function.LambdaParams], in.X) {
		return nil
	}
	values := constantElements(c)
	for i := 0; values != nil && i < values.Len(); i++ {
		v, err := values.Value(i), error(nil)
		if !isColumn(element) {
			v, err = eval(substitute(element, []Expr{&Const{Value: v}}))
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

// isNullOf reports whether test is true just where x is NULL.
func isNullOf(test, x Expr) bool {
	if args := CallOf(function.Key, x); args != nil {
		x = args[0]
	} else if cast, ok := x.(*Cast); ok && cast.X.Type() == column.Int && cast.To == column.Float {
		x = cast.X
	}
	return Equal(test, &IsNull{X: x})
}

// constantElements returns the elements of the list of a call with a lambda. It returns nil unless
// that is a constant whose elements have their type.
func constantElements(c *Call) *vector.Vec {
	list := constAt(c, 0)
	t, err := sqltype.DecodeType(constAt(c, 1).Str)
	if !list.Valid || err != nil || !isScalar(t) {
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
