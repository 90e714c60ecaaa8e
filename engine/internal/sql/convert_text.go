package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// convertToText is convert for texts and enums.
func (b *binder) convertToText(x plan.Expr, how castContext) plan.Expr {
	y := x
	if b.checks(how) && !plan.IsAlwaysNull(x) {
		y = b.spell(x, how)
	}
	if how == assignmentCast {
		return y
	}
	return how.silence(plainText(y), x)
}

// plainText returns the lenient cast of x to a text. JSON keeps its quotes, unless it is a path.
func plainText(x plan.Expr) plan.Expr {
	if _, _, _, isPath := plan.PathOf(x); isPath {
		x = plan.Unquoted(x)
	}
	return inStorageOf(x, stringType)
}

// spell returns a STRING with the text that a strict conversion makes of x.
func (b *binder) spell(x plan.Expr, how castContext) plan.Expr {
	rules, assigns := b.Dialect.Rules(), how == assignmentCast
	switch {
	case b.isInfinite(x):
		if v, _ := eval.Constant(x); v.Float < 0 {
			return stringConst("-inf")
		}
		return stringConst("inf")
	case rules.CanonicalText:
		return b.canonicalText(x)
	case x.Type() != column.String, b.zone.exists() && plan.IsInstant(x):
		return b.asText(x)
	case assigns && (!rules.TextsOfServer || b.mayBeOfProgram(x)):
		return x
	case plan.KindOf(x).Of == column.Timestamp, b.hasHexText(x) && !b.isArg(x): // programs pass texts as bytes
		return b.asText(x)
	case b.zone.exists() && isTimeOrLength(x) && !b.isArg(x):
		return b.asText(x)
	case b.isServerJSONB(x):
		return normalJSONB(x)
	}
	return b.zone.withOffsets(x)
}

// asText returns x as the text that PostgreSQL makes of it.
func (b *binder) asText(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case b.hasHexText(x):
		return plan.TypedCall(function.ByteaText, stringType, x)
	case t.Of == column.Decimal && t.AnyScale:
		return plan.Spelled(x)
	case t.Of == column.Decimal:
		return plan.TypedCall(function.ToText, stringType, x, plan.IntConst(int64(t.Scale)))
	case t.Storage == column.Float:
		return plan.TypedCall(function.ToText, stringType, x, plan.IntConst(-1))
	case b.zone.exists() && t.Of == column.Interval && t.Storage == column.String:
		usual := plan.Try(plan.TypedCall(function.ToInterval, t, x), x)
		return plan.MustCall(function.Coalesce, plainText(usual), plainText(x))
	case b.zone.exists() && (t.Shown().IsTime() || t.Of == column.Time || t.HasInstants()):
		return plan.WithKind(b.zone.written(x), sqltype.Kind{})
	case t.Of == column.Timestamp && !t.Unclear():
		if y, err := plan.ApplyNamed("TIMESTAMP", x); err == nil {
			return plan.TypedCall(function.ToText, stringType, y)
		}
	}
	return plan.Convert(x, column.String)
}

// canonicalText returns the text of x under the rule of that name.
func (b *binder) canonicalText(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case plan.IsAlwaysNull(x):
		return x
	case t.Of == column.Decimal:
		return b.asText(x)
	case t.Sub == sqltype.Blob:
		return plan.TypedCall(function.EscapeBytes, stringType, x)
	case t.IsList() || t.IsStruct() || t.IsMap():
		return plan.TypedCall(function.BareText, stringType, b.zone.written(x), plan.TypeArg(t))
	case timeCasts[t.Shown()] != "":
		return plan.WithKind(b.timeAsText(x), sqltype.Kind{})
	case t.Storage == column.Float && t.Domain != sqltype.Literal:
		return plan.TypedCall(function.FloatText, stringType, withShortDigits(x))
	}
	return plan.Convert(x, column.String)
}
