package plan

import (
	"cmp"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Lambda makes a Call with a Body. The body is first written over its Params and the columns of the
// row. Call then moves all that it uses of the row to Args, so rules need to know nothing about it.
type Lambda struct {
	elem sqltype.Type
	once bool // the body evaluates even RAND() once for each row
	args []Expr
	err  error
}

// variable is a parameter of a Lambda whose Call has not been made yet.
type variable struct {
	of     *Lambda
	column *Column
}

func (v *variable) Type() column.Type  { return v.column.T }
func (v *variable) Kind() sqltype.Kind { return v.column.Kind }
func (v *variable) String() string     { return v.column.Name }

// NewLambda returns a lambda for elements of a type. once says that the user has not written it, so
// that only what depends on the element is evaluated for each.
func NewLambda(elem sqltype.Type, once bool) *Lambda { return &Lambda{elem: elem, once: once} }

// Param returns a parameter, such as function.LambdaIndex, with a name and a type.
func (l *Lambda) Param(index int, name string, t sqltype.Type) Expr {
	if t.IsUnknown() {
		return &Const{Value: column.Null(column.Bool)}
	}
	return &variable{l, NewColumn(index, name, t)}
}

// Element returns the parameter for the element.
func (l *Lambda) Element(name string) Expr { return l.Param(function.LambdaElement, name, l.elem) }

// ElementOf is Element, with a name for warnings. It does not print a computed list, whose text
// would double with each lambda around it.
func (l *Lambda) ElementOf(list Expr) Expr {
	if c, ok := list.(*Column); ok {
		return l.Element("an element of " + c.Name)
	}
	return l.Element("an element of a list")
}

// UsedBy reports whether e has a parameter of l.
func (l *Lambda) UsedBy(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		v, ok := e.(*variable)
		return ok && v.of == l
	})
}

// Call returns a call of f for a list and a body. more are the further arguments of the overload.
func (l *Lambda) Call(f *function.Func, result sqltype.Type, list, body Expr, more ...Expr) (Expr, error) {
	l.args = append([]Expr{Convert(list, column.String), TypeArg(l.elem), TypeArg(TypeOf(body))}, more...)
	c := TypedCall(f, result, l.args...)
	body = Rewrite(body, func(e Expr) Expr { return checkComparison(nil, e) })
	c.Body = l.capture(body, false)
	if VariesPerRow(c.Body) || CallsUser(c.Body) { // rules see only Args, and must not repeat the call
		l.args = append(l.args, MustCall(LookupFunc("RAND")))
	}
	c.Args = l.args
	return c, cmp.Or(l.err, checkShape(result))
}

// capture returns a part of the body over the columns of the body. What is the same for all
// elements is computed once, as an argument. lazy says that e may be evaluated only under a
// condition.
func (l *Lambda) capture(e Expr, lazy bool) Expr {
	if v, ok := e.(*variable); ok && v.of == l {
		return v.column
	}
	if _, constant := e.(*Const); constant {
		return e
	}
	if !l.UsedBy(e) && (!lazy || harmless(e)) && (l.once || !VariesPerRow(e)) {
		i := slices.IndexFunc(l.args[function.LambdaParams:], func(x Expr) bool { return Equal(x, e) }) + function.LambdaParams
		if i < function.LambdaParams {
			i, l.args = len(l.args), append(l.args, e)
		}
		return ColumnFor(e, i, ShortName(e))
	}
	conditional := false
	switch e.(type) {
	case *Subquery:
		l.err = errors.New("a subquery cannot use the parameters of a lambda; UNNEST the list in the subquery")
	case *Case, *Logic:
		conditional = true
	}
	e, _ = MapChildren(e, func(x Expr) (Expr, error) {
		x = l.capture(x, lazy)
		lazy = lazy || conditional
		return x, nil
	})
	return e
}

// harmless reports whether e can be evaluated for rows that do not need it.
func harmless(e Expr) bool {
	switch e := e.(type) {
	case *Subquery:
		return true
	case *Call:
		if e.Func.Class != "kind" && !e.Func.Hoisted {
			return false
		}
	case *Cast:
		if e.X.Type() > e.To {
			return false
		}
	}
	return !slices.ContainsFunc(Children(e), func(x Expr) bool { return !harmless(x) })
}

// BodyFields returns the columns of the Body of a call with these arguments.
func BodyFields(args []Expr) ([]column.Field, error) {
	fields := make([]column.Field, len(args))
	for i, x := range args {
		fields[i].Type = x.Type()
	}
	fields[function.LambdaIndex].Type = column.Int
	for i, param := range []int{function.LambdaElement, function.LambdaResult} {
		t, err := sqltype.DecodeType(ConstAt(&Call{Args: args}, 1+i).Str)
		if err != nil {
			return nil, err
		}
		fields[param].Type = t.Storage
	}
	return fields, nil
}

// lambdaString returns a call with a Body as SQL.
func lambdaString(c *Call) string {
	more := c.Args[function.LambdaParams:len(c.Overload.Args)]
	reads := 0 // a body with several is no mere conversion of the element
	EachColumn(c.Body, func(*Column) { reads++ })
	if c.Func.Name == "LIST_AGGREGATE" && reads <= 1 && ConstAt(c, function.LambdaParams+1).Float == 0 { // a hint can show this form
		return c.Func.Name + "(" + list([]Expr{c.Args[0], more[0]}) + ")"
	}
	return c.Func.Name + "(" + list(append([]Expr{c.Args[0]}, more...)) + ", lambda: " + c.Body.String() + ")"
}
