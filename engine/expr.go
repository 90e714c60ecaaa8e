package engine

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/govalue"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Expr is an expression over the columns of a DataFrame. It is bound to their types where it is
// used; what does not fit is reported by the DataFrame's Collect. Make one with Col, Lit, Call or
// Func1, and combine it with the methods.
type Expr struct {
	name string
	bind func(fields []plan.Column) (plan.Expr, error)
}

// to returns e as an expression over columns.
func (e Expr) to(fields []plan.Column) (plan.Expr, error) {
	if e.bind == nil {
		return nil, errors.New("an empty Expr: make one with Col, Lit or Call")
	}
	return e.bind(fields)
}

// columnsOf returns the columns that expressions over n can use.
func columnsOf(n plan.Node) (columns []plan.Column) {
	for _, c := range plan.ColumnsOf(n) {
		columns = append(columns, *c.(*plan.Column))
	}
	return columns
}

// Col is the column called name.
func Col(name string) Expr {
	return Expr{name: name, bind: func(fields []plan.Column) (plan.Expr, error) {
		i, err := indexOf(name, fields)
		if err != nil {
			return nil, err
		}
		return columnAt(i).to(fields)
	}}
}

// columnAt is the column with an index.
func columnAt(i int) Expr {
	return Expr{bind: func(fields []plan.Column) (plan.Expr, error) {
		return plan.ColumnFor(&fields[i], i, fields[i].Name), nil
	}}
}

// indexOf returns the index of the first column called name.
func indexOf(name string, fields []plan.Column) (int, error) {
	names := make([]string, len(fields))
	for i, f := range fields {
		if f.Name == name {
			return i, nil
		}
		names[i] = f.Name
	}
	return 0, fmt.Errorf("no column %q; there are %q", name, names)
}

// Lit is a literal: nil, a bool, a number, a string, a time.Time, a Value, or a slice, map or
// struct of these.
func Lit(v any) Expr {
	return Expr{name: fmt.Sprint(v), bind: func([]plan.Column) (plan.Expr, error) {
		a, err := govalue.ArgumentOf(v)
		if a.List != nil {
			a.Value, a.Kind = nested.ListOf(a.List, a.Kind)
		}
		return &plan.Const{Value: a.Value, Kind: a.Kind}, err
	}}
}

// Call applies an SQL function or operator by its name: Call("UPPER", Col("name")), Call("%",
// Col("n"), Lit(10)).
func Call(name string, args ...Expr) Expr {
	return Expr{name: name, bind: func(fields []plan.Column) (plan.Expr, error) {
		bound, err := bindAll(args, fields)
		if err != nil {
			return nil, err
		}
		call, err := plan.ApplyNamed(name, bound...)
		if err == nil {
			return call, nil
		}
		var types []string
		for _, x := range bound {
			if c, ok := x.(*plan.Column); ok {
				types = append(types, c.Name+" is "+c.T.String())
			}
		}
		if types != nil {
			err = fmt.Errorf("%s: %w", strings.Join(types, ", "), err)
		}
		return nil, err
	}}
}

func bindAll(es []Expr, fields []plan.Column) ([]plan.Expr, error) {
	bound := make([]plan.Expr, len(es))
	for i, e := range es {
		b, err := e.to(fields)
		if err != nil {
			return nil, err
		}
		bound[i] = b
	}
	return bound, nil
}

// operand turns the right side of a comparison or operation into an Expr: an Expr stays, anything
// else is Lit.
func operand(v any) Expr {
	if e, ok := v.(Expr); ok {
		return e
	}
	return Lit(v)
}

// As names the expression as a column.
func (e Expr) As(name string) Expr { e.name = name; return e }

// Eq is e = v. v is an Expr or a constant as in Lit, here and below.
func (e Expr) Eq(v any) Expr { return Call("=", e, operand(v)) }

// Ne is e <> v.
func (e Expr) Ne(v any) Expr { return Call("<>", e, operand(v)) }

// Lt is e < v.
func (e Expr) Lt(v any) Expr { return Call("<", e, operand(v)) }

// Le is e <= v.
func (e Expr) Le(v any) Expr { return Call("<=", e, operand(v)) }

// Gt is e > v.
func (e Expr) Gt(v any) Expr { return Call(">", e, operand(v)) }

// Ge is e >= v.
func (e Expr) Ge(v any) Expr { return Call(">=", e, operand(v)) }

// Add is e + v.
func (e Expr) Add(v any) Expr { return Call("+", e, operand(v)) }

// Sub is e - v.
func (e Expr) Sub(v any) Expr { return Call("-", e, operand(v)) }

// Mul is e * v.
func (e Expr) Mul(v any) Expr { return Call("*", e, operand(v)) }

// Div is e / v, a FLOAT.
func (e Expr) Div(v any) Expr { return Call("/", e, operand(v)) }

// And is e AND f.
func (e Expr) And(f Expr) Expr { return logicExpr(false, e, f) }

// Or is e OR f.
func (e Expr) Or(f Expr) Expr { return logicExpr(true, e, f) }

func logicExpr(or bool, es ...Expr) Expr {
	return Expr{name: "condition", bind: func(fields []plan.Column) (plan.Expr, error) {
		bound, err := bindAll(es, fields)
		if err != nil {
			return nil, err
		}
		for _, b := range bound {
			if b.Type() != column.Bool {
				return nil, fmt.Errorf("%s is %s, not a condition", b, b.Type())
			}
		}
		if or {
			return plan.Or(bound...), nil
		}
		return plan.And(bound...), nil
	}}
}

// Not is NOT e.
func (e Expr) Not() Expr {
	return Expr{name: "NOT " + e.name, bind: func(fields []plan.Column) (plan.Expr, error) {
		x, err := e.to(fields)
		if err != nil {
			return nil, err
		}
		if x.Type() != column.Bool {
			return nil, fmt.Errorf("NOT %s: it is %s, not a condition", x, x.Type())
		}
		return &plan.Not{X: x}, nil
	}}
}

// IsNull is e IS NULL.
func (e Expr) IsNull() Expr {
	return Expr{name: e.name + " IS NULL", bind: func(fields []plan.Column) (plan.Expr, error) {
		x, err := e.to(fields)
		return &plan.IsNull{X: x}, err
	}}
}

// In is e IN (values), constants that compare with e.
func (e Expr) In(values ...any) Expr {
	return Expr{name: e.name + " IN", bind: func(fields []plan.Column) (plan.Expr, error) {
		all := []Expr{e}
		for _, v := range values {
			all = append(all, Lit(v))
		}
		keys, err := bindAll(all, fields)
		if err == nil {
			keys, err = plan.Keys(false, keys...)
		}
		if err != nil {
			return nil, err
		}
		x := keys[0]
		in := &plan.In{X: x}
		any := []plan.Expr{in}
		for _, k := range keys[1:] {
			c, err := constantOf(k)
			switch {
			case err != nil:
				return nil, err
			case !c.Valid:
				in.HasNull = true
			case c.Type == column.Int && x.Type() == column.Float:
				in.List = append(in.List, column.FloatValue(float64(c.Int)))
			case c.Type == x.Type():
				in.List = append(in.List, c)
			default:
				equal, err := plan.ApplyNamed("=", x, &plan.Const{Value: c})
				if err != nil {
					return nil, fmt.Errorf("%s IN (%s): it is %s, the value %s", x, c, x.Type(), c.Type)
				}
				any = append(any, equal)
			}
		}
		in.List = plan.ListFor(x, in.List)
		if len(any) == 1 {
			return in, nil
		}
		if len(in.List) == 0 && !in.HasNull {
			any = any[1:]
		}
		return plan.Or(any...), nil
	}}
}

// Like is e LIKE pattern: % stands for any string, _ for one character.
func (e Expr) Like(pattern string) Expr { return Call("LIKE", e, Lit(pattern), Lit(`\`)) }

// constantOf returns the value of an expression without columns.
func constantOf(e plan.Expr) (column.Value, error) {
	if c, ok := e.(*plan.Const); ok {
		return c.Value, nil
	}
	return eval.Constant(e)
}
