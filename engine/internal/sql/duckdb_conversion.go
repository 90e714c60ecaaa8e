package sql

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqltype"
)

// This file has the conversions of the rules SizedCasts, canonicalText and WholeIntervals.

// readText returns the strict cast of the text x to t, which is not STRING.
func (b *binder) readText(x plan.Expr, t column.Type) plan.Expr {
	if t == column.Int && b.Dialect.Rules().SizedCasts {
		return plan.TypedCall(function.RoundedInt, intType, x)
	}
	return plan.TypedCall(function.FromText, sqltype.Type{Storage: t}, x)
}

// sizedCast binds CAST or TRY_CAST under the rule SizedCasts.
func (b *binder) sizedCast(x plan.Expr, e *ast.Cast, try bool) (y plan.Expr, err error) {
	c, from := e.Type, x
	b.varies = b.varies || b.isArg(x) // the check of its range depends on its value
	switch whole := c.Is(intType) && !c.IsExact(); {
	case plan.IsAlwaysNull(x):
		return b.converted(x, e)
	case c.Is(stringType) && b.isInfinite(x):
		return b.formula("IF(a < 0, '-inf', 'inf')", &ast.Call{Span: e.Span, Name: "CAST"}, &scope{}, x)
	case c.Depth() > 0 && plan.TypeOf(x).Depth() > 0:
		x = b.partsAsText(x, c.Type)
	case c.IsAnyJSON() && hasOwnJSON(plan.TypeOf(x)):
		return plan.WithKind(b.forJSON(x), sqltype.AnyJSON.Kind), nil
	case c.IsAnyJSON() && (isEnum(x) || plan.SubtypeOf(x) == sqltype.UUID):
		return b.apply(e.At, "TO_JSON", x)
	case c.Is(stringType):
		return b.converted(b.canonicalText(x), e)
	case c.Depth() > 0 && isText(x):
		x = plan.TypedCall(function.ReadBareText, stringType, x, plan.TypeArg(c.Type))
	case c.Is(blobType) && plan.SubtypeOf(x) == sqltype.UUID:
		return b.formula("UNHEX(REPLACE(a::STRING, '-', ''))::BLOB", &ast.Call{Span: e.Span, Name: "CAST"}, &scope{}, x)
	case c.Is(uuidType) && plan.SubtypeOf(x) == sqltype.Blob:
		x, _ = plan.NewCallOf(function.BuiltIn("HEX"), x)
	case c.Of == column.Interval && try && isText(x):
		if s, ok := b.quoted(x); ok {
			x = stringConst(b.signedParts(s))
		}
		return plan.Try(plan.TypedCall(function.ToInterval, c.Type, x), x), nil
	case c.Is(floatType) && b.isQuoted(x):
		x = stringConst(groupedDigits().ReplaceAllStringFunc(x.(*plan.Const).Value.Str, func(s string) string { return strings.ReplaceAll(s, "_", "") }))
	case whole && isText(x) && try:
		x = plan.TypedCall(function.TryRoundedInt, intType, x)
	case whole && isText(x):
		x = b.readText(x, column.Int)
	case whole && x.Type() == column.Float && !try:
		x = b.asInt(x)
	case (whole || isWideInteger(c)) && b.roundsToEven(x):
		x = plan.TypedCall(function.BuiltIn("ROUND").Strict, floatType, x)
	case c.Is(blobType) && try && isText(x) && plan.SubtypeOf(x) != sqltype.Blob:
		return plan.Try(plan.TypedCall(function.UnescapeBytes, blobType, x), x), nil
	case c.Of.IsTime() && b.isQuoted(x) && strings.EqualFold(x.(*plan.Const).Value.Str, "epoch"):
		x = stringConst("1970-01-01 00:00:00+00")
	case c.Of == column.Interval && b.isQuoted(x):
		x = stringConst(b.signedParts(x.(*plan.Const).Value.Str))
	case c.Of == column.Decimal && isText(x) && !try: // fails unless x is a number
		x = plan.OnlyWhere(&plan.IsNull{X: b.readText(x, column.Float), Negate: true}, x)
	}
	least, greatest, limited := c.Named.Range()
	if try || limited || c.Of == column.Decimal {
		y, err = b.converted(x, e)
	} else {
		y, err = b.strictCast(x, e)
	}
	if err != nil {
		return nil, err
	}
	if try {
		y = plan.Try(cmp.Or(bareCast(y, from, ""), y), from)
	} else if (c.IsNested() || c.IsExact() && c.Of != column.Decimal) && isText(from) {
		y = orFailure(y, from, b.TextOf(c)) // such casts have no strict variants
	}
	if c.IsList() {
		return b.withLengths(y, e, try)
	}
	if limited {
		return within(y, column.IntValue(least), column.IntValue(greatest), try), nil
	}
	if c.Of == column.Decimal && c.Size > 0 && c.Size <= 15 {
		limit := math.Nextafter(math.Pow10(c.Size-int(c.Scale)), 0)
		return within(y, column.FloatValue(-limit), column.FloatValue(limit), try), nil
	}
	if test := b.wideRange(c, from, try); test != "" {
		call := &ast.Call{Span: e.Span, Name: "CAST"}
		fits, err := b.formulaIn(syntax.Standard, "x "+test, []string{"x"}, call, &scope{}, y)
		if err != nil {
			return nil, err
		}
		if try {
			return plan.OnlyWhere(fits, y), nil
		}
		return unless(&plan.Not{X: fits}, "a number is outside the range of "+b.TextOf(c), y), nil
	}
	return y, nil
}

// isWideInteger reports whether c is a type of integers that INT cannot hold.
func isWideInteger(c *ast.Type) bool {
	return c.Domain == sqltype.UBigInt || c.Domain == sqltype.HugeInt || c.Domain == sqltype.UHugeInt
}

// wideRange returns the test for the range of the type c, if a FLOAT cannot tell it and
// x may be outside. Otherwise it returns "".
func (b *binder) wideRange(c *ast.Type, x plan.Expr, try bool) string {
	nines := func(n int) string { return strings.Repeat("9", n) }
	switch scale := int(c.Scale); {
	case c.IsNested():
	case c.IsExact() && c.Size > 15 && c.Size <= decimal.MaxDigits:
		if from := plan.TypeOf(x); from.Of == column.Decimal && !from.AnyScale && int(from.Precision)-int(from.Scale) < c.Size-scale {
			return ""
		}
		greatest := strings.TrimSuffix(nines(c.Size-scale)+"."+nines(scale), ".")
		return "BETWEEN -" + greatest + " AND " + greatest
	case c.Domain == sqltype.UBigInt:
		return "BETWEEN 0 AND 18446744073709551615"
	case c.Domain == sqltype.UHugeInt && isText(x):
		return digitsBetween("0", "340282366920938463463374607431768211455")
	case c.Domain == sqltype.HugeInt && isText(x) && try:
		return digitsBetween("-170141183460469231731687303715884105728", "170141183460469231731687303715884105727")
	case c.Domain == sqltype.HugeInt && isDouble(x):
		return "BETWEEN -1.7014118346046921e38 AND 1.7014118346046921e38"
	case c.Domain == sqltype.UHugeInt && isDouble(x):
		return "BETWEEN 0 AND 3.4028236692093843e38"
	case c.Domain == sqltype.UHugeInt:
		return ">= 0"
	case c.Domain == sqltype.HugeInt && isText(x) && !try: // calculations would round a 39th digit
		return "BETWEEN -" + nines(decimal.MaxDigits) + " AND " + nines(decimal.MaxDigits)
	}
	return ""
}

// orFailure returns y, the cast of a text to the type with a name. It fails where the cast is NULL.
func orFailure(y, text plan.Expr, name string) plan.Expr {
	failure := "a text is not a value of the type " + name
	if cast := bareCast(y, text, failure); cast != nil {
		return cast
	}
	failed := plan.And(&plan.IsNull{X: plan.Try(y, text)}, &plan.IsNull{X: text, Negate: true})
	return unless(failed, failure, y)
}

// bareCast returns y as a call of function.BareCast, or nil if it does more than cast the text to a
// nested type.
func bareCast(y, text plan.Expr, failure string) plan.Expr {
	cast, ok := y.(*plan.Call)
	if !ok || cast.Func != function.NestedCast || !isText(text) {
		return nil
	}
	x := cast.Args[0]
	if read, ok := x.(*plan.Call); ok && read.Func == function.ReadBareText {
		x = read.Args[0]
	}
	if x != text {
		return nil
	}
	isJSON := &plan.Const{Value: column.BoolValue(plan.TypeOf(plan.AsJSON(x)).IsAnyJSON())}
	return plan.TypedCall(function.BareCast, plan.TypeOf(y), x, isJSON, stringConst(failure), cast.Args[2])
}

// unless returns x, which fails with a message where the condition is true.
func unless(cond plan.Expr, message string, x plan.Expr) plan.Expr {
	return plan.OnlyWhere(&plan.Not{X: plan.TypedCall(function.Refuse, boolType, cond, stringConst(message))}, x)
}

// nestedLiterals gives the literals in quotes among xs the type of a list, struct or map among
// them, under the rule of that name. Rows get the names of a struct. Errors refer to token at.
func (b *binder) nestedLiterals(at int, xs []plan.Expr) (err error) {
	nested := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsNested() && !plan.TypeOf(x).IsAnyJSON() })
	named := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsNested() && !isRow(plan.TypeOf(x)) && !hasRows(x) })
	for i := 0; i < len(xs) && nested >= 0 && err == nil && b.Dialect.Rules().NestedLiterals; i++ {
		if b.isQuoted(xs[i]) {
			text, t := xs[i], plan.TypeOf(xs[nested])
			if xs[i], err = plan.ConvertNested(plan.TypedCall(function.ReadBareText, stringType, text, plan.TypeArg(t)), t); err == nil {
				xs[i] = orFailure(xs[i], text, t.String())
			}
		} else if named >= 0 && (isRow(plan.TypeOf(xs[i])) || hasRows(xs[i])) {
			xs[i], err = plan.ConvertNested(xs[i], withNamesOf(plan.TypeOf(xs[i]), plan.TypeOf(xs[named])))
		}
	}
	return b.at(at, err)
}

// withMemberNames returns r, an operand of a UNION, with the names of the other one's structs for
// its rows.
func (b *binder) withMemberNames(r, other *rel) *rel {
	for i, c := range r.cols {
		if !c.t.IsNested() {
			continue
		}
		own := plan.Expr(columnOf(r.cols, i))
		xs := []plan.Expr{own, columnOf(other.cols, i)}
		if b.nestedLiterals(b.Lo, xs) == nil && xs[0] != own {
			r = r.withColumn(i, xs[0])
		}
	}
	return r
}

// hasRows reports whether x is a list of structs without names, whose members count by position.
func hasRows(x plan.Expr) bool {
	t := plan.TypeOf(x)
	for t.IsList() {
		t = t.Elem()
	}
	return isList(x) && isRow(t)
}

// isRow reports whether t is a struct without names.
func isRow(t sqltype.Type) bool {
	return len(t.Members()) > 0 && t.Members()[0].Name == sqltype.RowMember(0)
}

// within returns x, which fails outside the limits, or with try is NULL there.
func within(x plan.Expr, lo, hi column.Value, try bool) plan.Expr {
	if k, ok := x.(*plan.Const); ok && k.Value.Type == lo.Type && k.Value.Compare(lo) >= 0 && k.Value.Compare(hi) <= 0 {
		return x
	}
	least, greatest := &plan.Const{Value: lo}, &plan.Const{Value: hi}
	if !try {
		return plan.TypedCall(function.InRange, plan.TypeOf(x), x, least, greatest)
	}
	above, _ := plan.NewCall(">=", plan.Inexact(x), least)
	below, _ := plan.NewCall("<=", plan.Inexact(x), greatest)
	return plan.OnlyWhere(plan.And(above, below), x)
}

// canonicalTime returns a date, a time or an interval in its usual form, without zeros at the end
// of its fraction. It returns any other x as it is.
func (b *binder) canonicalTime(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case t.IsNested():
		return b.zone.withOffsets(x)
	case t.Of == column.Interval:
		return plan.TypedCall(function.ToInterval, t, x)
	}
	return b.zone.written(x)
}

// timeCasts has the function that writes each kind of times.
var timeCasts = map[column.TextKind]string{column.Date: "DATE", column.Timestamp: "TIMESTAMP", column.Time: "TIME", column.Interval: "CAST AS INTERVAL"}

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
		return plan.WithKind(b.canonicalTime(x), sqltype.Kind{})
	case t.Storage == column.Float && t.Domain != sqltype.Literal:
		return plan.TypedCall(function.FloatText, stringType, withShortDigits(x))
	}
	return plan.Convert(x, column.String)
}

// asArgument returns x for a function of texts, which under the rule canonicalText sees no other
// spellings of times.
func (b *binder) asArgument(x plan.Expr) plan.Expr {
	if !b.Dialect.Rules().CanonicalText {
		return x
	}
	return b.canonicalTime(x)
}

// unitCount returns the n of INTERVAL n unit. Under the rule WholeIntervals, only seconds and
// milliseconds have a fraction.
func (b *binder) unitCount(n plan.Expr, unit string) plan.Expr {
	if !b.Dialect.Rules().WholeIntervals || syntax.KeywordIn(unit, "second", "seconds", "millisecond", "milliseconds") {
		return n
	}
	if s, _ := b.quoted(n); syntax.PlainNumber().MatchString(s) {
		n = plan.Convert(n, column.Float)
	}
	if n.Type() != column.Float {
		return n
	}
	whole, _ := plan.Apply(function.BuiltIn("TRUNCATE"), n)
	return plan.Convert(whole, column.Int)
}

var (
	unitBeforeDigit = match.Regexp(`([a-zA-Z])(\d)`)
	groupedDigits   = match.Regexp(`\d+(_\d+)+`)
)

// signedParts returns the text of an interval. Under the rule WholeIntervals, its sign is only that
// of the first part.
func (b *binder) signedParts(s string) string {
	if !b.Dialect.Rules().WholeIntervals || !strings.HasPrefix(s, "-") || strings.HasPrefix(s, "-P") {
		return s
	}
	return unitBeforeDigit().ReplaceAllString(s, "$1 $2")
}

// withNamesOf returns t with names for its rows, where other has a struct of as many members.
func withNamesOf(t, other sqltype.Type) sqltype.Type {
	if t.IsList() && other.IsList() {
		return sqltype.ListOf(withNamesOf(t.Elem(), other.Elem()))
	}
	members, named := t.Members(), other.Members()
	if !isRow(t) || len(members) != len(named) {
		return t
	}
	for i, m := range named {
		members[i] = sqltype.Member{Name: m.Name, Type: withNamesOf(members[i].Type, m.Type)}
	}
	return sqltype.StructOf(members...)
}

func digitsBetween(least, greatest string) string {
	return "::STRING::LONG_DIGITS BETWEEN '" + least + "'::LONG_DIGITS AND '" + greatest + "'::LONG_DIGITS"
}

// withLengths checks the list x against the lengths in a type such as INT[3][2]. With try, a list
// of another length becomes NULL.
func (b *binder) withLengths(x plan.Expr, e *ast.Cast, try bool) (plan.Expr, error) {
	body := "a"
	for _, length := range e.Type.Lengths {
		if body != "a" {
			body = "LIST_TRANSFORM(a, lambda a: " + body + ")"
		}
		if length < 0 {
			continue
		}
		differs := "LEN(a) <> " + strconv.Itoa(length)
		if !try {
			differs = "`STRICT REFUSAL`(" + differs + ", 'an array needs " + strconv.Itoa(length) + " elements')"
		}
		body = "IF(" + differs + ", NULL, " + body + ")"
	}
	if body == "a" {
		return x, nil
	}
	return b.formula(body, &ast.Call{Span: e.Span, Name: "CAST"}, &scope{}, x)
}

// withFiniteFloats returns the rows of n, which fail for a FLOAT that is near the greatest one.
// That stands for infinity, so such a result was computed from it.
func withFiniteFloats(n plan.Node) plan.Node {
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for i, x := range p.Exprs {
		if plan.TypeOf(x).Is(floatType) || isFloat32(x) {
			size, _ := plan.NewCall("ABS", x)
			huge, _ := plan.NewCall(">", size, &plan.Const{Value: column.FloatValue(1e290)})
			p.Exprs[i] = unless(huge, "a result is infinite, which a FLOAT cannot be", x)
		}
	}
	return p
}

// isInfinite reports whether x is a constant infinity under the rule FiniteResults.
func (b *binder) isInfinite(x plan.Expr) bool {
	applies := b.infinite && b.Dialect.Rules().FiniteResults
	if !applies || x.Type() != column.Float || !isConstant(x) {
		return false
	}
	v, err := eval.Constant(x)
	return err == nil && math.Abs(v.Float) == math.MaxFloat64
}
