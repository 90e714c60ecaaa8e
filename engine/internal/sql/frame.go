package sql

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// frame binds the frame of w for o.
func (b *binder) frame(o *over, w *ast.Window, sc *scope) error {
	f := w.Frame
	if f.From.Side > f.To.Side || f.From == (ast.Bound{Side: 1}) || f.To == (ast.Bound{Side: -1}) {
		return b.errorf(f.Lo, "", "the frame ends before it begins")
	}
	if o.frame.Exclude = plan.Exclusion(slices.Index(plan.Exclusions, f.Exclude)); f.Unit == "ROWS" {
		o.frame.Unit = plan.ByRows
	}
	bounds := []*plan.Bound{&o.frame.From, &o.frame.To}
	var key plan.Expr // of a RANGE with a distance
	for i, written := range []ast.Bound{f.From, f.To} {
		n, err := int64(plan.Unbounded), error(nil)
		switch {
		case written.X == nil:
		case f.Unit != "RANGE":
			n, err = b.rowCount(written.X, f.Unit)
		case len(w.Order) != 1:
			err = b.errorf(f.Lo, "", "RANGE with a distance needs an order by one number or time")
		default:
			key, bounds[i].Value, err = b.rangeBound(w.Order[0], written, sc)
		}
		if bounds[i].Offset = int64(written.Side) * min(n, plan.Unbounded); err != nil {
			return err
		}
	}
	if key == nil {
		return nil
	}
	t, _, _ := plan.Unify(key, cmp.Or(bounds[0].Value, key), cmp.Or(bounds[1].Value, key))
	for _, bound := range bounds {
		if bound.Value != nil {
			*bound = plan.Bound{Value: plan.Convert(bound.Value, t)}
		}
	}
	o.Order = sortKeys(w.Order[0], plan.Convert(key, t))
	return nil
}

// rangeBound returns the key of the order and its value at a bound, both as numbers.
func (b *binder) rangeBound(k *ast.Key, bound ast.Bound, sc *scope) (key, value plan.Expr, err error) {
	if key, err = b.expr(k.X, sc); err != nil {
		return nil, nil, err
	}
	at, sign := start(bound.X), "+"
	if (bound.Side < 0) != k.Desc {
		sign = "-"
	}
	_, interval := bound.X.(*ast.Interval)
	zero := column.IntValue(0)
	if key = plan.AsNumber(key); interval {
		zero = column.StringValue("1970-01-01")
	}
	if key.Type() == column.Bool || interval != (key.Type() == column.String) && plan.KindOf(key).Of != column.Date {
		return nil, nil, b.errorf(at, "", "RANGE needs a number as the distance between numbers, and an INTERVAL between times")
	}
	moved, err := b.constant(&ast.Binary{Span: bound.X.Place(), Op: "+", Left: &ast.Value{Span: bound.X.Place(), Value: zero}, Right: bound.X}, sc)
	if err == nil && (!moved.Valid || moved.Int < 0 || moved.Float < 0 || moved.Str < zero.Str) {
		err = b.errorf(at, "", "the distance of RANGE must not be negative or NULL")
	}
	if err == nil {
		value, err = b.expr(&ast.Binary{Span: bound.X.Place(), Op: sign, Left: k.X, Right: bound.X}, sc)
	}
	for _, x := range []*plan.Expr{&key, &value} {
		if err == nil && (*x).Type() == column.String {
			*x, err = b.apply(at, "TIMESTAMPDIFF", &plan.Const{Value: column.StringValue("MICROSECOND")}, &plan.Const{Value: column.StringValue("1970-01-01")}, *x)
		}
	}
	return key, value, err
}
