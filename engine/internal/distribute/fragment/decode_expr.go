package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/set"
)

// invalidExpr replaces an expression that could not be read.
var invalidExpr = &plan.Const{}

func (d *decoder) exprs(fields []column.Field) []plan.Expr {
	var es []plan.Expr
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		es = append(es, d.expr(fields))
	}
	return es
}

func (d *decoder) expr(fields []column.Field) plan.Expr {
	if !d.down() {
		return invalidExpr
	}
	defer d.up()
	var e plan.Expr
	switch kind := d.Byte(); kind {
	case exprColumn:
		e = d.column(fields)
	case exprConst:
		e = &plan.Const{Value: d.value(d.typ())}
	case exprText:
		e = &plan.Const{Value: column.StringValue(d.shared())}
	case exprCall:
		e = d.call(fields, false)
	case exprUser:
		d.requireProgram(d.shared())
		e = d.call(fields, true)
	case exprCast:
		to := d.typ()
		x := d.expr(fields)
		if x.Type() == to {
			d.Failf("a cast from %s to %s", to, to)
		}
		e = &plan.Cast{X: x, To: to}
	case exprLogic:
		e = d.logic(fields)
	case exprNot:
		e = &plan.Not{X: d.typed(fields, column.Bool)}
	case exprIsNull:
		negate := d.Flag()
		e = &plan.IsNull{X: d.expr(fields), Negate: negate}
	case exprCase:
		e = d.cases(fields)
	case exprIn:
		in := &plan.In{X: d.expr(fields), HasNull: d.Flag()}
		if d.Flag() {
			in.Set = d.set(in.X)
		} else {
			in.List = d.list(in.X.Type())
		}
		e = in
	default:
		d.Failf("no expression has number %d"+newer, kind)
	}
	d.mark(e)
	if d.Err != nil {
		return invalidExpr
	}
	return e
}

// typed reads an expression of type t.
func (d *decoder) typed(fields []column.Field, t column.Type) plan.Expr {
	e := d.expr(fields)
	if e.Type() != t {
		d.Failf("%s is of type %s, not %s", e, e.Type(), t)
	}
	return e
}

func (d *decoder) column(fields []column.Field) plan.Expr {
	c := &plan.Column{Index: d.index(len(fields), "column"), T: d.typ(), Name: d.shared()}
	if d.Err == nil && fields[c.Index].Type != c.T {
		d.Failf("column %s is of type %s, not %s", c.Name, fields[c.Index].Type, c.T)
	}
	return c
}

func (d *decoder) requireProgram(program string) {
	if err := function.SameProgram(program); err != nil && d.Err == nil {
		d.Fail(err)
	}
}

func (d *decoder) call(fields []column.Field, user bool) plan.Expr {
	name := d.shared()
	f, ok := function.Lookup(name)
	if user && !ok && d.Err == nil {
		d.Failf("function %q: %w", name, function.ErrUnknown)
	}
	if d.Err != nil || !ok || user != (f.Class == function.User) {
		d.Failf("no function is called %q"+newer, name)
		return invalidExpr
	}
	c := &plan.Call{Func: f, Overload: &f.Overloads[d.index(len(f.Overloads), "overload")], Args: d.exprs(fields)}
	types := make([]column.Type, len(c.Args))
	for i, a := range c.Args {
		types[i] = a.Type()
	}
	hasBody := c.Overload.Lambda != nil || f == function.Let
	if hasBody { // the other arguments are for its body
		types = types[:min(len(types), len(c.Overload.Args))]
	}
	if d.Err == nil && !c.Overload.Takes(types) {
		d.Failf("%s does not take %v", f.Name, types)
	}
	if d.Err == nil && hasBody {
		fields, err := plan.BodyFields(c.Args)
		if err != nil {
			d.Fail(err)
			return invalidExpr
		}
		c.Body = d.typed(fields, fields[function.LambdaResult].Type)
		if f == function.Let && d.Err == nil {
			d.checkLet(c)
		}
	}
	return c
}

// checkLet fails unless the body of a Let has its type, and uses only its values.
func (d *decoder) checkLet(c *plan.Call) {
	isParam := func(col int) bool { return col < function.LambdaParams }
	if c.Body.Type() != c.Type() || slices.ContainsFunc(plan.ColumnsIn(c.Body), isParam) {
		d.Failf("the body of %s does not fit its arguments", c.Func.Name)
	}
}

func (d *decoder) logic(fields []column.Field) plan.Expr {
	l := &plan.Logic{Or: d.Flag()}
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		l.Args = append(l.Args, d.typed(fields, column.Bool))
	}
	if len(l.Args) == 0 {
		d.Failf("AND or OR of nothing")
	}
	return l
}

func (d *decoder) cases(fields []column.Field) plan.Expr {
	c := &plan.Case{}
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		c.Whens = append(c.Whens, plan.When{Cond: d.typed(fields, column.Bool), Then: d.expr(fields)})
	}
	c.Else = d.expr(fields)
	c.T = c.Else.Type()
	for _, w := range c.Whens {
		if w.Then.Type() != c.T {
			d.Failf("CASE gives %s and %s", w.Then.Type(), c.T)
		}
	}
	return c
}

// set reads the set of x IN set.
func (d *decoder) set(x plan.Expr) *set.Set {
	b := d.Bytes()
	if d.Err == nil && x.Type() != column.Int {
		d.Failf("a set of INTs for %s, which is of type %s", x, x.Type())
	}
	s := &set.Set{}
	if d.Err == nil {
		if err := s.UnmarshalBinary(b); err != nil {
			d.Fail(err)
		}
	}
	return s
}

func (d *decoder) list(t column.Type) []column.Value {
	n := d.count()
	if t == column.Float && n > len(d.B)/8 {
		d.Failf("%d numbers in %d bytes", n, len(d.B))
	}
	if d.Err != nil || n == 0 {
		return nil
	}
	vs := make([]column.Value, n)
	last := int64(0)
	for i := range vs {
		switch t {
		case column.Int:
			last += d.Varint()
			vs[i] = column.IntValue(last)
		case column.Float:
			vs[i] = column.FloatValue(math.Float64frombits(d.Uint64()))
		default:
			vs[i] = d.valid(t)
		}
		if d.Err != nil {
			return nil
		}
	}
	return vs
}
