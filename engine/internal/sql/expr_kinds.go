package sql

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// kindOf returns the kind of a literal or parameter whose value is a STRING.
func (b *binder) kindOf(l *ast.Literal) sqltype.Kind {
	switch {
	case l.Kind == ast.Param && isGoTime(b.params[l.Lo]):
		return sqltype.GoTime
	case l.Kind == ast.Param:
		return b.params[l.Lo].Kind
	case l.Kind == ast.Number && l.Prefix == "":
		return sqltype.Kind{Of: column.LongDigits, Point: '.'}
	case l.Kind == ast.Hex:
		return b.hexKind(l)
	case l.Kind == ast.Time:
		named, _ := sqltype.Lookup(l.Prefix, 0)
		return named.Kind
	}
	return sqltype.Kind{}
}

// withoutJSON returns cols as an operator gives them that computes its rows. Only those stay JSON
// that are so in passed.
func withoutJSON(cols []scopeCol, passed sqltype.Kinds) []scopeCol {
	cols = slices.Clone(cols)
	for i := range cols {
		if !passed.At(i).Is(sqltype.JSON) {
			cols[i].t.Kind = cols[i].t.Computed()
		}
	}
	return cols
}

// warnOfKinds adds warnings about arguments of f that are not times, although they should be. It
// reports whether one has dates without an order of day and month.
func (b *binder) warnOfKinds(f *function.Func, args []plan.Expr) (unclear bool) {
	all := plan.CommonKind(args...)
	if !all.Of.IsTime() || !f.Orders && !f.TakesTimes() {
		return false
	}
	for _, x := range args {
		k := plan.KindOf(x).Beside(all)
		if k.Unclear() {
			b.warnIfUnclear(x)
			unclear = true
		}
		if k.Unclear() || !f.Orders {
			continue
		}
		if c, ok := x.(*plan.Const); ok && c.Value.Str != "" && !times.IsBeginning(c.Value.Str) && times.Infinity(c.Value.Str) == "" {
			k.Order |= times.OrdersOf(c.Value.Str) & times.ShortYears
			if _, ok := k.Time(c.Value.Str); !ok && (k.Order != 0 || times.OrdersOf(c.Value.Str) == 0) {
				b.warn(times.Quote(c.Value.Str) + " is no time, and is compared as a string")
			}
		}
	}
	return unclear
}

// warnIfUnclear adds a warning if x has dates that count as strings.
func (b *binder) warnIfUnclear(x plan.Expr) {
	if plan.KindOf(x).Unclear() {
		b.warn(plan.Unclear(x) + ", so it is a string; " + plan.OrderHint)
	}
}

// allowLongNumbers allows integer literals of any length if x is a numeric string, until its result
// is called.
func (b *binder) allowLongNumbers(x plan.Expr) (end func()) {
	before := b.longNumbers
	b.longNumbers = plan.KindOf(x).Of.IsNumber()
	return func() { b.longNumbers = before }
}

// atZone binds x AT TIME ZONE z.
func (b *binder) atZone(x plan.Expr, written ast.Expr, sc *scope) (plan.Expr, error) {
	tok := written.Place().Hi
	zone, err := b.expr(written, sc)
	if err != nil {
		return nil, err
	}
	if b.zone.exists() {
		return b.acrossZones(tok, zone, x)
	}
	if first, ok := x.(*plan.Call); ok && first.Func == function.InZone {
		// Other programs mean opposite things by two zones, depending on the type of the time.
		if !first.Kind.Local {
			x = first.Args[1]
		} else if !plan.Equal(first.Args[0], zone) {
			return nil, b.Errorf(tok, fmt.Sprintf("write CONVERT_TZ(%s, %s, %s)", first.Args[1], first.Args[0], zone),
				"AT TIME ZONE takes a time in UTC, and this is one in %s", first.Args[0])
		}
	}
	if _, ok := zone.(*plan.Const); ok { // a trial gives the error a position
		trial, err := plan.NewCallOf(function.InZone, zone, &plan.Const{Value: column.StringValue("2000-01-01")})
		if err == nil {
			_, err = eval.Constant(trial)
		}
		if err != nil {
			return nil, b.callError(tok, err)
		}
	}
	return b.applyFunc(function.InZone, tok, []plan.Expr{zone, x})
}

// width binds the INTERVAL of TIME_BUCKET as a string such as '15 MINUTE'.
func (b *binder) width(iv *ast.Interval, sc *scope) (plan.Expr, error) {
	if iv.X == nil {
		return &plan.Const{Value: column.StringValue(iv.Text)}, nil
	}
	n, err := b.constant(iv.X, sc)
	return &plan.Const{Value: column.StringValue(n.String() + " " + iv.Text)}, err
}

// The types without a kind, and that of numbers with any number of digits.
var (
	intType    = sqltype.Type{Storage: column.Int}
	floatType  = sqltype.Type{Storage: column.Float}
	stringType = sqltype.Type{Storage: column.String}
	wideType   = sqltype.Kind{Of: column.LongDigits, Point: '.'}.Type()
)

func kindType(of column.TextKind) sqltype.Type {
	return sqltype.NewType(column.String, sqltype.Kind{Of: of})
}
