package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// shifts has the functions that add an interval to a date or subtract it.
var shifts = map[string]string{"+": "DATE_ADD", "-": "DATE_SUB"}

// shiftDate binds date + INTERVAL n unit. The operator or function is token at.
func (b *binder) shiftDate(name string, date ast.Expr, iv *ast.Interval, at int, sc *scope) (plan.Expr, error) {
	d, err := b.expr(date, sc)
	if err != nil {
		return nil, err
	}
	if d = plan.AsDate(d); d.Type() != column.String && !plan.IsAlwaysNull(d) {
		return nil, b.errorf(start(date), "", "INTERVAL needs a date, which is a STRING such as '2020-12-31', not %s", d.Type())
	}
	unit := iv.Hi
	if iv.X == nil {
		return b.shiftByText(name, d, unit, at)
	}
	n, err := b.expr(iv.X, sc)
	if err != nil {
		return nil, err
	}
	return b.shiftBy(name, d, n, b.value(unit), unit, at)
}

const unitsHint = "write numbers with units: INTERVAL '7 days'"

// shiftByText binds date + INTERVAL '1 month 7 days', whose string is token tok.
func (b *binder) shiftByText(name string, d plan.Expr, tok, at int) (plan.Expr, error) {
	parts := strings.Fields(b.value(tok))
	wrong := b.errorf(tok, unitsHint, "'%s' is not an interval", b.value(tok))
	if len(parts)%2 != 0 {
		return nil, wrong
	}
	var trial plan.Expr = &plan.Const{Value: column.StringValue("2000-01-01")}
	parts, ok := wholeUnits(parts)
	if !ok {
		return nil, wrong
	}
	for i := 0; i < len(parts); i += 2 {
		n := &plan.Const{Value: column.StringValue(parts[i])}
		for _, x := range []*plan.Expr{&d, &trial} {
			var err error
			if *x, err = b.shiftBy(name, *x, n, parts[i+1], tok, at); err != nil {
				return nil, err
			}
		}
	}
	if v, err := eval.Constant(trial); err != nil || !v.Valid {
		return nil, wrong
	}
	return d, nil
}

// wholeUnits returns numbers and units with the same meaning. All months come together and first,
// and a fraction of a shorter unit becomes seconds. ok is false for a fraction of a longer one.
func wholeUnits(parts []string) (whole []string, ok bool) {
	months, some := int64(0), false
	for i := 0; i < len(parts); i += 2 {
		unit := strings.TrimSuffix(strings.ToLower(parts[i+1]), "s")
		if k := map[string]int64{"month": 1, "quarter": 3, "year": 12}[unit]; k > 0 {
			n, err := strconv.ParseInt(parts[i], 10, 32)
			if err != nil {
				return nil, false
			}
			months, some = months+n*k, true
			continue
		}
		n, unitName := parts[i], parts[i+1]
		if k := map[string]float64{"minute": 60, "hour": 3600, "day": 86400, "week": 7 * 86400}[unit]; k > 0 && strings.Contains(n, ".") {
			f, err := strconv.ParseFloat(n, 64)
			if err != nil {
				return nil, false
			}
			n, unitName = strconv.FormatFloat(f*k, 'f', -1, 64), "second"
		}
		whole = append(whole, n, unitName)
	}
	if some {
		whole = append([]string{strconv.FormatInt(months, 10), "month"}, whole...)
	}
	return whole, true
}

// shiftBy returns d moved by n units. The unit stands at token tok.
func (b *binder) shiftBy(name string, d, n plan.Expr, unit string, tok, at int) (plan.Expr, error) {
	u := &plan.Const{Value: column.StringValue(strings.ToUpper(unit))}
	// A call with constants fails if the unit is unknown. So the user gets one error for the
	// statement, not one for a row.
	trial, err := plan.NewCall(name, &plan.Const{Value: column.StringValue("2000-01-01")}, &plan.Const{Value: column.IntValue(1)}, u)
	if err == nil {
		if _, err = eval.Constant(trial); err != nil {
			return nil, b.wrap(tok, "", err)
		}
	}
	return b.apply(at, name, d, n, u)
}
