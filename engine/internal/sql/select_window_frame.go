package sql

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// frame binds the frame of w for o.
func (b *binder) frame(o *over, w *ast.Window, sc *scope) error {
	f := w.Frame
	if f.From.Side > f.To.Side || f.From == (ast.Bound{Side: 1}) || f.To == (ast.Bound{Side: -1}) {
		return b.CodedErrorf(sqlstate.WindowingError, f.Lo, "", "the frame ends before it begins")
	}
	o.frame.Exclude = plan.Exclusion(slices.Index(plan.Exclusions, f.Exclude))
	if f.Unit == "ROWS" {
		o.frame.Unit = plan.ByRows
	}
	bounds := []*plan.Bound{&o.frame.From, &o.frame.To}
	var key plan.Expr // the key of a RANGE with a distance
	for i, written := range []ast.Bound{f.From, f.To} {
		n, err := int64(plan.Unbounded), error(nil)
		switch {
		case written.X == nil:
		case f.Unit == "ROWS":
			n, err = b.frameRows(written.X, inRows)
		case f.Unit == "GROUPS":
			n, err = b.frameRows(written.X, inGroups)
		case len(w.Order) != 1:
			err = b.Errorf(f.Lo, "", "RANGE with a distance needs an order by one number or time")
		default:
			key, bounds[i].Value, err = b.rangeBound(w.Order[0], written, sc)
		}
		bounds[i].Offset = int64(written.Side) * min(n, plan.Unbounded)
		if err != nil {
			return err
		}
	}
	if key == nil {
		return nil
	}
	t, _, _ := plan.Unify(key, cmp.Or(bounds[0].Value, key), cmp.Or(bounds[1].Value, key))
	for _, bound := range bounds {
		if bound.Value != nil {
			bound.Value = plan.Convert(bound.Value, t)
		}
	}
	o.Order = sortKeys(w.Order[0], plan.Convert(key, t))
	return nil
}

// distance returns the value of a distance. An integer that is too large for INT is a FLOAT.
func (b *binder) distance(x ast.Expr, sc *scope) (column.Value, error) {
	if l := ast.LiteralOf(ast.Bare(x), ast.Number); l != nil {
		if f, _ := strconv.ParseFloat(l.Value(), 64); f > math.MaxInt64/2 {
			if v, err := b.number(l, ""); err == nil {
				return v, nil
			}
			return column.FloatValue(min(f, math.MaxFloat64)), nil
		}
	}
	return b.constant(x, sc)
}

// frameRows returns the distance of ROWS or GROUPS.
func (b *binder) frameRows(x ast.Expr, unit clause) (int64, error) {
	if v, err := b.distance(x, &scope{clause: unit}); err == nil && v.Valid && v.Type == column.Float && v.Float >= plan.Unbounded {
		return plan.Unbounded, nil
	}
	n, err := b.rowCount(x, unit)
	if errors.Is(err, errNoFrom) {
		return 0, b.Errorf(start(x), "", "the distance of %s must be a constant", unit).Because(errNoFrom)
	}
	return n, err
}

// rangeBound returns the key of the order and its value at a bound, both as numbers. The value is
// NULL if it lies beyond all keys.
func (b *binder) rangeBound(k *ast.Key, bound ast.Bound, sc *scope) (key, value plan.Expr, err error) {
	if key, err = b.expr(k.X, sc); err != nil {
		return nil, nil, err
	}
	at, sign := start(bound.X), "+"
	if (bound.Side < 0) != k.Desc {
		sign = "-"
	}
	if key.Type() == column.String {
		b.want(kindType(column.Interval), bound.X)
	}
	if isTimeOrLength(key) {
		bound.X = b.asInterval(bound.X)
	}
	b.want(plan.TypeOf(key), bound.X)
	by, err := b.expr(bound.X, sc)
	_, interval := bound.X.(*ast.Interval)
	if interval = interval || err == nil && plan.IsLength(by); interval && plan.IsLength(key) {
		return b.lengthBound(key, sign, bound.X, sc)
	}
	if key = plan.AsNumber(key); key.Type() == column.Bool || interval != (key.Type() == column.String) && plan.KindOf(key).Of != column.Date {
		return nil, nil, b.Errorf(at, "", "RANGE needs a number as the distance between numbers, and an INTERVAL between times")
	}
	err = nil
	if key.Type() == column.String {
		value = b.farTime(key, sign, bound.X, sc)
	}
	if value == nil {
		value, err = b.moved(k.X, key, sign, bound.X, interval, sc)
	}
	if err == nil {
		value = plan.Try(value, key) // a NULL needs no warning
	}
	for _, x := range []*plan.Expr{&key, &value} {
		if err == nil && (*x).Type() == column.String {
			*x, err = b.apply(at, "TIMESTAMPDIFF", &plan.Const{Value: column.StringValue("MICROSECOND")},
				&plan.Const{Value: column.StringValue("1970-01-01")}, *x)
		}
	}
	return key, value, err
}

// lengthBound is rangeBound for intervals and times of day. A frame does not go past midnight.
func (b *binder) lengthBound(key plan.Expr, sign string, by ast.Expr, sc *scope) (_, value plan.Expr, err error) {
	v, err := b.constant(by, sc)
	if err != nil {
		return nil, nil, err
	}
	d, _ := eval.Constant(plan.LengthOf(&plan.Const{Value: v}))
	if !d.Valid || d.Int < 0 {
		return nil, nil, b.Errorf(start(by), "", negativeRange)
	}
	value, err = b.apply(start(by), sign, plan.LengthOf(key), &plan.Const{Value: d})
	return plan.LengthOf(key), value, err
}

const negativeRange = "the distance of RANGE must not be negative or NULL"

// moved returns key, which is the bound form of written, plus or minus a distance.
func (b *binder) moved(written ast.Expr, key plan.Expr, sign string, by ast.Expr, interval bool, sc *scope) (plan.Expr, error) {
	at, zero := by.Place(), column.StringValue("1970-01-01")
	if !interval {
		v, err := b.distance(by, sc)
		if err != nil {
			return nil, err
		}
		zero = column.IntValue(0)
		if v.Float > math.MaxInt64/2 {
			by = &ast.Value{Span: at, Value: v}
		}
	}
	d, err := b.constant(&ast.Binary{Span: at, Op: "+", Left: &ast.Value{Span: at, Value: zero}, Right: by}, sc)
	switch {
	case err != nil:
		return nil, err
	case !d.Valid || d.Int < 0 || d.Float < 0 || d.Str < zero.Str:
		return nil, b.Errorf(at.Lo, "", negativeRange)
	case key.Type() == column.Int && d.Float >= math.MaxUint64: // FLOATs would round the keys
		return &plan.Const{Value: column.Null(column.Int)}, nil
	}
	value, err := b.expr(&ast.Binary{Span: at, Op: sign, Left: written, Right: by}, sc)
	if err != nil {
		return nil, err
	}
	return plan.RangeLimit(key, value, d, sign == "-"), nil
}

// farTime returns a time plus or minus a distance that leads from today beyond the year 9999. It
// returns nil for all other distances, also for invalid ones.
func (b *binder) farTime(key plan.Expr, sign string, by ast.Expr, sc *scope) plan.Expr {
	at, unit := start(by), "DAY"
	if iv, ok := by.(*ast.Interval); ok {
		by, unit = iv.X, iv.Text
	}
	parts := strings.Fields(unit) // INTERVAL '1 year 2 days'
	if by != nil {
		v, _ := b.distance(by, sc)
		parts = []string{v.String(), unit}
	}
	var trial plan.Expr = &plan.Const{Value: column.StringValue("2000-01-01")}
	for part := range slices.Chunk(parts, 2) {
		n, err := strconv.ParseFloat(part[0], 64)
		if err != nil || !(n >= 0) || len(part) < 2 {
			return nil
		}
		amount := &plan.Const{Value: column.FloatValue(min(n, math.MaxFloat64))}
		if trial, err = b.shiftBy(shifts["+"], trial, amount, part[1], at, at); err == nil {
			key, err = b.shiftBy(shifts[sign], key, amount, part[1], at, at)
		}
		if err != nil {
			return nil
		}
	}
	if v, err := eval.Constant(trial); err != nil || v.Valid {
		return nil
	}
	return key
}
