package sql

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/times"
)

// literal binds a literal or parameter.
func (b *binder) literal(v *ast.Literal) (*plan.Const, error) {
	x, err := b.valueOf(v)
	if err != nil {
		return nil, err
	}
	c := &plan.Const{Value: x}
	if x.Type == column.String {
		c.Kind = b.kindOf(v)
	} else if v.Kind == ast.Number {
		c = b.numberConst(x, v.Value())
	}
	if v.Kind == ast.Param {
		if b.params[v.Lo].IsDecimal() {
			c = decimalConst(x)
		}
		b.fromArgs[c] = v.Lo
		if a := b.params[v.Lo]; a.List != nil {
			c.Value, c.Kind = nested.ListOf(a.List, a.Kind)
		}
	}
	return c, nil
}

// number returns the value of a number with the given sign.
func (b *binder) number(l *ast.Literal, sign string) (column.Value, error) {
	if v, ok := shortNumber(l.Text, sign == "-"); ok {
		return v, nil
	}
	i, s, keepsDigits := l.Hi, l.Value(), b.longNumbers || l.Exact
	if len(s) > 2 && s[0] == '0' && s[1]|0x20 == 'x' {
		n, err := strconv.ParseInt(sign+s[2:], 16, 64)
		if err != nil {
			return column.Value{}, b.CodedErrorf(sqlstate.NumericValueOutOfRange, i, "", "%s is outside the range of INT", s)
		}
		return column.IntValue(n), nil
	}
	if !strings.ContainsAny(s, ".eE") {
		n, err := strconv.ParseInt(sign+s, 10, 64)
		if err != nil && keepsDigits {
			return column.StringValue(sign + s), nil
		}
		if long, exact, _ := decimal.Parse(sign + s); err != nil && exact && long.Magnitude() <= decimal.MaxDigits {
			return plan.LiteralValue(long), nil
		}
		if err != nil {
			return column.Value{}, b.CodedErrorf(sqlstate.NumericValueOutOfRange, i, "as a DOUBLE it is "+s+".0", "%s is outside the range of INT (64 bits)", s)
		}
		return column.IntValue(n), nil
	}
	f, err := strconv.ParseFloat(sign+s, 64)
	if !strings.ContainsAny(s, "eE") && strings.Trim(s, "0.") != strings.Trim(strconv.FormatFloat(math.Abs(f), 'f', -1, 64), "0.") && keepsDigits {
		return column.StringValue(sign + s), nil
	}
	if err != nil || math.IsInf(f, 0) {
		return column.Value{}, b.CodedErrorf(sqlstate.NumericValueOutOfRange, i, "", "%s is outside the range of FLOAT", s)
	}
	if n, exact, _ := decimal.Parse(sign + s); exact && n.Sign() != 0 && !strings.ContainsAny(s, "eE") {
		return plan.LiteralValue(n), nil
	}
	return column.FloatValue(f), nil
}

// shortNumber reads up to 15 digits, which may have a point. They and their power of ten are exact
// as FLOATs, so one division rounds correctly. It returns false for all other numbers.
func shortNumber(s string, negative bool) (column.Value, bool) {
	if len(s) > 15 {
		return column.Value{}, false
	}
	n, point, sign := int64(0), -1, int64(1)
	for i := range len(s) {
		switch {
		case syntax.IsDigit(s[i]):
			n = 10*n + int64(s[i]-'0')
		case s[i] == '.' && point < 0:
			point = i
		default:
			return column.Value{}, false
		}
	}
	if negative {
		sign = -1
	}
	if point < 0 {
		return column.IntValue(sign * n), true
	}
	return column.FloatValue(float64(sign) * float64(n) / math.Pow10(len(s)-1-point)), true
}

// dateLiteral binds DATE '…', TIME '…' and TIMESTAMP '…', which are strings in ISO format.
func (b *binder) dateLiteral(i int, kind, s string) (column.Value, error) {
	layouts := map[string][]string{
		"date": {time.DateOnly},
		"time": {time.TimeOnly, "15:04"},
	}[kind]
	if layouts == nil {
		layouts = []string{time.DateTime, "2006-01-02T15:04:05", "2006-01-02 15:04", time.DateOnly}
	}
	for _, l := range layouts {
		if _, err := time.Parse(l, s); err != nil {
			continue
		}
		if hour := strings.IndexByte(s, ':') - 1; hour == 0 || hour > 0 && !syntax.IsDigit(s[hour-1]) {
			s = s[:hour] + "0" + s[hour:] // 9:30 comes before 10:30, also as a string
		}
		if kind != "date" && l == time.DateOnly && b.Dialect.Rules().CanonicalText {
			s += " 00:00:00"
		}
		return column.StringValue(s), nil
	}
	if strings.EqualFold(s, "epoch") && kind != "time" {
		return column.StringValue(time.Unix(0, 0).UTC().Format(layouts[0])), nil
	}
	if name := times.Infinity(s); name != "" && kind != "time" {
		return column.StringValue(name), nil
	}
	if micros, ok := times.ParseTimeOfDay(s); ok && kind == "time" {
		return column.StringValue(string(times.AppendClock(nil, micros))), nil
	}
	if t, ok := times.Parse(s, times.OrdersOf(s)); ok && kind != "time" && (kind != "date" || !t.Clock) {
		form := times.Computed
		if kind == "date" {
			form = times.Date
		} else if t.Nano%1000 != 0 {
			form = times.Full
		}
		return column.StringValue(string(form.Append(nil, t))), nil
	}
	example := map[string]string{"date": "2020-12-31", "time": "23:59:59"}[kind]
	if example == "" {
		example = "2020-12-31 23:59:59"
	}
	return column.Value{}, b.CodedErrorf(sqlstate.InvalidDatetimeFormat, i, "the form is "+kind+" '"+example+"'", "'%s' is not a %s", s, kind)
}

// warn adds a warning, but only once.
func (b *binder) warn(w string) {
	if !slices.Contains(b.warnings, w) {
		b.warnings = append(b.warnings, w)
	}
}

// constant binds an argument that must be a constant.
func (b *binder) constant(e ast.Expr, sc *scope) (column.Value, error) {
	x, err := b.expr(e, sc)
	if err != nil {
		return column.Value{}, err
	}
	return b.constantValue(x, e)
}

// constantValue is constant for x, to which e is bound.
func (b *binder) constantValue(x plan.Expr, e ast.Expr) (column.Value, error) {
	if !isConstant(x) {
		return column.Value{}, b.Errorf(start(e), "", "this argument must be a constant")
	}
	v, err := eval.Constant(x)
	if err != nil {
		return v, b.Wrap(start(e), "", err)
	}
	return b.orSample(v, x, e), nil
}

// isConstant reports whether x has the same value in all rows, and needs no query.
func isConstant(x plan.Expr) bool {
	switch x := x.(type) {
	case *plan.Const:
		return true
	case *plan.Subquery:
		return false
	case *plan.Call:
		if len(x.Args) == 0 || x.Func.Varies == function.PerRow {
			return x.Func.Varies != function.PerRow
		}
	}
	parts := plan.Children(x)
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(x plan.Expr) bool { return !isConstant(x) })
}
