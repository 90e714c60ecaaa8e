package sql

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// This file has the rule UntypedLiterals: a literal in quotes takes the type of its place.

// numberConst returns the constant of a number that is written as digits. In the dialect Postgres,
// one with a point is a DECIMAL. So is a whole number beyond INT, in all dialects.
func (b *binder) numberConst(v column.Value, digits string) *plan.Const {
	if v.Type == column.Int {
		return b.integerLiteral(v)
	}
	whole, fraction, _ := strings.Cut(strings.TrimLeft(digits, "+-0"), ".")
	n := len(whole) + len(fraction)
	isDecimal := b.Dialect.Rules().DecimalLiterals || v.Str != "" && !strings.Contains(digits, ".")
	if !isDecimal || v.Type != column.Float || n > decimal.MaxDigits || strings.ContainsAny(digits, "eE") {
		return &plan.Const{Value: v}
	}
	if exact, _, ok := decimal.Parse(digits); ok && n > 15 {
		if v.Float < 0 {
			exact = exact.Abs().Neg() // the sign may be a token of its own
		}
		v = plan.LiteralValue(exact)
	}
	sized := b.Dialect.Rules().SizedDecimals
	if sized && whole == "" && strings.Contains(digits, "0.") {
		n = min(n+1, decimal.MaxDigits)
	}
	adapts := sized && !strings.Contains(digits, ".") && math.Abs(v.Float) >= 1<<63
	return &plan.Const{Value: v, Kind: sqltype.Decimal(max(n, 1), len(fraction)).Kind, Adapts: adapts}
}

func isText(x plan.Expr) bool { return plan.TypeOf(x).Coarse().Is(stringType) && !plan.IsAlwaysNull(x) }

// quoted returns the text of x if it is a literal in quotes whose type is open.
func (b *binder) quoted(x plan.Expr) (string, bool) {
	c, ok := x.(*plan.Const)
	if !ok || !b.Dialect.Rules().UntypedLiterals || !isText(c) || c.Kind.Sub != sqltype.NoSubtype || c.Kind.IsEnum() {
		return "", false
	}
	_, parameter := b.fromArgs[c]
	return c.Value.Str, !parameter
}

func (b *binder) isQuoted(x plan.Expr) bool {
	_, ok := b.quoted(x)
	return ok
}

// literalAs returns x in the type t if it is a literal in quotes, and else as it is.
func (b *binder) literalAs(x plan.Expr, t column.Type) (plan.Expr, error) {
	s, ok := b.quoted(x)
	if !ok || t == column.String {
		return x, nil
	} else if t == column.Float && times.Infinity(s) != "" {
		b.infinite = true
		return plan.Convert(x, t), nil
	}
	v, err := eval.Constant(b.readText(x, t, explicitCast))
	return b.numberConst(v, function.WithoutUnderscores(strings.TrimSpace(s))), err
}

// typeLiterals gives the literals in quotes among xs the type of the others. Errors refer to token
// at.
func (b *binder) typeLiterals(at int, xs []plan.Expr) error {
	b.argsAlike(xs)
	b.sizeDecimals(xs)
	return b.typeQuoted(at, xs)
}

// typeQuoted is typeLiterals for values that need no common precision.
func (b *binder) typeQuoted(at int, xs []plan.Expr) (err error) {
	t := column.String
	if !b.Dialect.Rules().UntypedLiterals {
		return nil
	} else if err := b.arrayLiterals(at, xs); err != nil {
		return err
	} else if err := b.nestedLiterals(at, xs); err != nil {
		return err
	} else if err := b.byteaLiterals(at, xs); err != nil {
		return err
	}
	b.uuidLiterals(xs)
	b.textBesideEnums(xs)
	b.asFloat32s(xs)
	b.inCommonParts(xs)
	b.inOneZone(xs)
	for i := range xs {
		if own := xs[i].Type(); own != column.String && !plan.FitsAnyType(xs[i]) && (t == column.String || own > t) {
			t = own
		}
	}
	for i := 0; i < len(xs) && t != column.String; i++ {
		xs[i] = b.hugeLiteral(xs[i], xs)
		if xs[i], err = b.literalAs(xs[i], t); err != nil {
			return b.Wrap(at, "", err)
		}
	}
	return nil
}

// comparable is typeLiterals for the operands of a comparison. It also reads literals beside times.
func (b *binder) comparable(at int, op string, xs []plan.Expr) error {
	b.argsCompared(xs)
	comparedAsInts(xs)
	b.decimalParams(xs)
	b.stringsAsNumbers(xs)
	b.partitionTimesAsTexts(xs)
	if !b.Dialect.Rules().UntypedLiterals {
		return nil
	}
	k := plan.CommonKind(xs...)
	isEquality := op == "=" || op == "<>" || op == "<=>"
	for i := 0; i < len(xs) && op != equalInNullIf; i++ {
		x, err := b.timeLiteral(xs[i], k)
		if err == nil {
			xs[i] = x
			continue
		}
		mayHold := func(other plan.Expr) bool { return b.mayHold(other, textOfConst(xs[i])) }
		if !isEquality || !slices.ContainsFunc(xs, mayHold) {
			return b.Wrap(at, "", err)
		}
	}
	if b.Dialect.Rules().ShortFloats && comparesFloat32WithNumbers(xs) {
		return nil
	}
	b.besideTextParts(xs)
	return b.typeQuoted(at, xs)
}

// timeLiteral returns x as a value of the kind k if that is one of times and x a literal in quotes.
func (b *binder) timeLiteral(x plan.Expr, k sqltype.Kind) (plan.Expr, error) {
	s, ok := b.quoted(x)
	if !ok || !k.Of.IsTime() || times.OrdersOf(s) != 0 || times.Infinity(s) != "" {
		return x, nil
	}
	x = b.now(x)
	if plan.IsInstant(x) && k.Of == column.Date {
		x = b.inZone(x, k.Type())
	}
	switch t, _, ok := times.ParseLocal(textOfConst(x), 0); {
	case !ok:
		return nil, sqlstate.New(sqlstate.InvalidDatetimeFormat, times.Quote(s)+" is not a "+k.Of.String())
	case t.Clock && k.Of == column.Date:
		return &plan.Const{Value: column.StringValue(string(times.Date.Append(nil, t)))}, nil
	}
	return x, nil
}
