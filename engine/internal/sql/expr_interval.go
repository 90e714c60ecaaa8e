package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// shifts has the functions that add an interval to a date or subtract it.
var shifts = map[string]string{"+": "DATE_ADD", "-": "DATE_SUB"}

// interval binds an INTERVAL as a value.
func (b *binder) interval(iv *ast.Interval, sc *scope) (plan.Expr, error) {
	if iv.X == nil {
		return b.intervalAt(iv.Text, iv.Hi)
	}
	n, err := b.expr(iv.X, sc)
	if err == nil {
		err = b.checkUnit("DATE_ADD", iv.Text, iv.Hi)
	}
	if err != nil {
		return nil, err
	}
	x := plan.IntervalOf(b.unitCount(n, iv.Text), iv.Text)
	if _, constant := n.(*plan.Const); constant {
		if v, err := eval.Constant(x); err == nil && v.Valid {
			return &plan.Const{Value: v, Kind: sqltype.Interval}, nil
		}
	}
	return x, nil
}

// intervalAt returns the interval in text, which stands at token tok.
func (b *binder) intervalAt(text string, tok int) (plan.Expr, error) {
	iv, ok := times.ParseInterval(b.signedParts(text))
	if !ok {
		return nil, b.CodedErrorf(sqlstate.InvalidDatetimeFormat, tok, syntax.UnitsHint, "'%s' is not an interval",
			text)
	}
	return &plan.Const{Value: column.StringValue(iv.String()), Kind: sqltype.Interval}, nil
}

// shiftDate binds date + INTERVAL n unit. The operator or function is token at.
func (b *binder) shiftDate(name string, date ast.Expr, iv *ast.Interval, at int, sc *scope) (plan.Expr, error) {
	d, err := b.expr(date, sc)
	if err != nil {
		return nil, err
	}
	if d = plan.AsDate(plan.AsInterval(d)); d.Type() != column.String && !plan.IsAlwaysNull(d) {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, start(date), "",
			"INTERVAL needs a date such as '2020-12-31', not %s", b.typeNameOf(d))
	}
	if b.Dialect.Rules().TimesPassMidnight && plan.IsLength(d) { // such times go on after midnight
		d = plan.WithKind(d, sqltype.Interval)
	}
	unit := iv.Hi
	if iv.X == nil {
		return b.shiftByText(name, d, iv.Text, unit, at)
	}
	n, err := b.expr(iv.X, sc)
	if err != nil {
		return nil, err
	}
	return b.shiftBy(name, d, b.unitCount(n, iv.Text), iv.Text, unit, at)
}

// shiftByText binds date + INTERVAL '1 month 7 days', whose text stands at token tok.
func (b *binder) shiftByText(name string, d plan.Expr, text string, tok, at int) (plan.Expr, error) {
	n, unit, _ := strings.Cut(text, " ")
	if _, err := strconv.ParseInt(n, 10, 64); err == nil && function.IsUnit(unit) {
		return b.shiftBy(name, d, &plan.Const{Value: column.StringValue(n)}, strings.TrimSpace(unit), tok, at)
	}
	iv, err := b.intervalAt(text, tok)
	if err != nil {
		return nil, err
	}
	return b.apply(at, name, d, iv)
}

// shiftBy returns d moved by n units. The unit stands at token tok.
func (b *binder) shiftBy(name string, d, n plan.Expr, unit string, tok, at int) (plan.Expr, error) {
	if err := b.checkUnit(name, unit, tok); err != nil {
		return nil, err
	}
	return b.apply(at, name, d, n, &plan.Const{Value: column.StringValue(strings.ToUpper(unit))})
}

// checkUnit returns the error of a function for an unknown unit. So the user gets one error for the
// statement, not one for a row.
func (b *binder) checkUnit(name, unit string, tok int) error {
	trial, _ := plan.NewCall(name, &plan.Const{Value: column.StringValue("2000-01-01")}, &plan.Const{Value: column.IntValue(1)},
		&plan.Const{Value: column.StringValue(strings.ToUpper(unit))})
	if _, err := eval.Constant(trial); err != nil {
		return b.Wrap(tok, "", err)
	}
	return nil
}

// step binds the last argument of a series as a number and its unit, if it is an INTERVAL n unit,
// or a constant interval of either months or shorter units. Otherwise it returns nil.
func (b *binder) step(args []ast.Expr, sc *scope) (n, unit plan.Expr, err error) {
	e := args[len(args)-1]
	constant := func(v column.Value) plan.Expr { return &plan.Const{Value: v} }
	if iv, ok := e.(*ast.Interval); ok && iv.X != nil {
		n, err = b.expr(iv.X, sc)
		if c, ok := n.(*plan.Const); ok && c.Type() == column.String {
			if whole, err := strconv.ParseInt(c.Value.Str, 10, 64); err == nil {
				n = constant(column.IntValue(whole))
			}
		}
		return n, constant(column.StringValue(strings.ToUpper(iv.Text))), err
	}
	if len(args) < 3 {
		return nil, nil, nil
	}
	v, _ := b.constant(e, sc)
	iv, ok := times.ParseInterval(v.Str)
	amount, name := int64(iv.Days)*times.DayMicros+iv.Micros, "MICROSECOND"
	switch _, number := function.ParseFloat(v.Str); {
	case !ok || number || iv.Months != 0 && amount != 0:
		return nil, nil, nil
	case iv.Months != 0:
		amount, name = int64(iv.Months), "MONTH"
	case iv.Micros == 0:
		amount, name = int64(iv.Days), "DAY"
	}
	return constant(column.IntValue(amount)), constant(column.StringValue(name)), nil
}

// takesLength reports whether f calculates with x as an interval or a time of day.
func takesLength(f *aggregate.Func, x plan.Expr) bool {
	return f.TakesLengths && plan.IsLength(x)
}

// aggregateLengths is addAggregate for the functions of takesLength. Sums and means of intervals
// are those of their months, days and microseconds.
func (b *binder) aggregateLengths(g plan.Agg, tok int, sc *scope) (_ plan.Expr, err error) {
	x, kind := g.Args[0], plan.KindOf(g.Args[0])
	of := func(part string) (result plan.Expr) {
		g.Args = []plan.Expr{plan.IntervalPart(x, part)}
		if err == nil {
			result, err = b.addAggregate(g, tok, sc)
		}
		if err != nil {
			result = g.Args[0]
		}
		return result
	}
	switch {
	case kind.Of == column.Time && g.Func != aggregate.Sum:
		return plan.Clock(of(function.LengthPart)), err
	case kind.Of == column.Time, g.Distinct, !g.Func.Adds:
		return plan.Duration(of(function.LengthPart), kind.Days), err
	}
	var months plan.Expr = &plan.Const{Value: column.IntValue(0)}
	if !kind.Days {
		months = of(function.MonthsPart)
	}
	sum, _ := plan.NewCallOf(function.ToInterval, months, of(function.DaysPart), of(function.MicrosPart))
	return plan.WithKind(sum, kind), err
}

// takesInstant reports whether f calculates with x as a date or a timestamp.
func takesInstant(f *aggregate.Func, x plan.Expr) bool {
	return (f == aggregate.Avg || f == aggregate.Quantile || f.Is == aggregate.Quantile) && plan.KindOf(x).Shown().IsTime()
}

// aggregateInstants is addAggregate for the functions of takesInstant. Their result is a timestamp,
// also between dates.
func (b *binder) aggregateInstants(g plan.Agg, tok int, sc *scope) (plan.Expr, error) {
	kind := sqltype.Kind{Of: column.Timestamp, Local: plan.KindOf(g.Args[0]).Local}
	kind = kind.WithZoneOf(plan.TypeOf(g.Args[0]).Kind)
	micros, err := plan.Apply(function.BuiltIn("EPOCH_US"), g.Args[0])
	if err != nil {
		return nil, err
	}
	call, result := &ast.Call{Span: ast.Span{Lo: tok, Hi: tok}, Name: g.Func.Name}, "MAKE_TIMESTAMP(a::INT)"
	if g.Func != aggregate.Avg && b.zone.exists() { // infinities have a place, and prevail over a neighbour
		const placed = "IF(ISINF(a), IF(a = 'infinity', 1e300, -1e300), b)"
		if micros, err = b.formula(placed, call, sc, g.Args[0], micros); err != nil {
			return nil, err
		}
		result = "CASE WHEN a > 1e18 THEN 'infinity' WHEN a < -1e18 THEN '-infinity' ELSE " + result + " END"
	}
	g.Args = []plan.Expr{micros}
	if micros, err = b.addAggregate(g, tok, sc); err != nil {
		return nil, err
	}
	x, err := b.formula(result, call, sc, micros)
	if err != nil {
		return nil, err
	}
	return plan.WithKind(x, kind), nil
}
