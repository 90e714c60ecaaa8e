package sql

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// convertToNested is convert for lists, structs, maps and JSON.
func (b *binder) convertToNested(x plan.Expr, to sqltype.Type, how castContext) (y plan.Expr, err error) {
	if how == assignmentCast {
		return b.assignNested(x, to)
	}
	y, sized := x, b.Dialect.Rules().SizedCasts
	switch isJSON := to.IsAnyJSON(); {
	case plan.IsAlwaysNull(x), !b.checks(how):
	case sized && isJSON && hasOwnJSON(plan.TypeOf(x)):
		return plan.WithKind(b.forJSON(x), sqltype.AnyJSON.Kind), nil
	case sized && isJSON && isQuotedInJSON(x):
		return b.apply(noToken, "TO_JSON", x)
	case isJSON && isText(x):
		if how == explicitCast && b.isStrict() && !b.isArg(x) {
			y = checkedJSON(x)
		}
	default:
		if y, err = b.nestedOperand(x, to, how); err != nil {
			return nil, err
		}
	}
	if y, err = b.castParts(b.inZone(y, to.Base()), to, how); err != nil {
		return nil, b.at(noToken, err)
	}
	if sized && isText(x) {
		y = b.orFailure(y, x, to, how)
	}
	return how.silence(y, x), nil
}

// isQuotedInJSON reports whether the text x becomes a string of JSON, and is not read as JSON.
func isQuotedInJSON(x plan.Expr) bool { return isEnum(x) || plan.SubtypeOf(x) == sqltype.UUID }

// nestedOperand reads the dialect's text of a nested value, and spells the parts that become texts.
func (b *binder) nestedOperand(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	switch sized := b.Dialect.Rules().SizedCasts && to.Depth() > 0; {
	case sized && isText(x):
		return readBareText(x, to), nil
	case sized && plan.TypeOf(x).Depth() > 0:
		return b.readInnerTexts(b.partsAsText(x, to), to, how)
	}
	if list, err := b.arrayLiteral(x, to); err == nil {
		x = list
	} else if how != tryCast { // TRY_CAST keeps the other elements, as it does in a column
		return nil, err
	}
	return b.serverParts(x, to), nil
}

// readInnerTexts reads the texts within x that become nested values with times. The times stay
// texts, which inZone can then find.
func (b *binder) readInnerTexts(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	timeAsText := func(part, _ sqltype.Type) sqltype.Type {
		if part.HasTimes() {
			return stringType
		}
		return part
	}
	from := plan.TypeOf(x)
	read := from.ZipParts(to, func(own, other sqltype.Type) sqltype.Type {
		if own.Is(stringType) && other.Depth() > 0 && other.HasTimes() {
			return other.ZipParts(other, timeAsText)
		}
		return own
	})
	if read.Is(from) {
		return x, nil
	}
	return b.castParts(x, read, how)
}

func readBareText(x plan.Expr, to sqltype.Type) plan.Expr {
	return plan.TypedCall(function.ReadBareText, stringType, x, plan.TypeArg(to))
}

// castParts is plan.ConvertNested with the kernels that the dialect has for scalars.
func (b *binder) castParts(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	y, err := plan.ConvertNested(x, to.Base())
	rules, from := b.Dialect.Rules().Parts, plan.TypeOf(x)
	if hasParts := to.Depth() > 0 && !plan.IsAlwaysNull(x); err != nil || !hasParts {
		return y, err
	}
	if rules == 0 {
		return b.withNotedParts(y), nil
	}
	if how == assignmentCast || b.notesParts {
		rules |= function.NotedParts
	}
	switch {
	case b.isFormerTry(how):
		if b.Dialect.Rules().SizedCasts && to.HasScalar(sqltype.Type.IsNarrow) {
			y = plan.CheckDomains(y, to, true)
		}
		return y, nil
	case how == assignmentCast:
		to = to.Base()
	case how == tryCast:
		rules |= function.CheckedParts
	}
	if b.hasQuotientParts(x) {
		rules |= function.QuotientParts
	}
	if from.Is(to) && !b.mayExceed(x, to, how) {
		return y, nil
	}
	return plan.TypedCall(function.CastParts, to.Base(), x, b.partsArg(from, how), b.partsArg(to, how),
		plan.IntConst(int64(rules))), nil
}

// withNotedParts returns a result of plan.ConvertNested with function.NotedParts, if b asks for it.
func (b *binder) withNotedParts(y plan.Expr) plan.Expr {
	args := plan.CallOf(function.NestedCast, y)
	if args == nil || !b.notesParts {
		return y
	}
	noted := plan.IntConst(int64(function.NotedParts))
	return plan.TypedCall(function.CastParts, plan.TypeOf(y), append(slices.Clip(args), noted)...)
}

// hasQuotientParts reports whether the nested value x is made of quotients, and of no doubles.
func (b *binder) hasQuotientParts(x plan.Expr) bool {
	if !b.Dialect.Rules().NumericQuotients || x.Type() != column.String {
		return b.isQuotient(x)
	}
	if hasQuotients(plan.TypeOf(x)) {
		return true
	}
	parts := plan.Children(x)
	switch x := x.(type) {
	case *plan.Subquery: // its children are not its parts
		return false
	case *aggRef:
		parts = x.agg.Args
	case *windowRef:
		parts = x.agg.Args
	}
	return slices.ContainsFunc(parts, b.hasQuotientParts) && !slices.ContainsFunc(parts, isDouble)
}

// partsArg is plan.TypeArg with the domains that function.CastParts must know.
func (b *binder) partsArg(t sqltype.Type, how castContext) plan.Expr {
	if t.Depth() == 0 {
		return plan.TypeArg(t)
	}
	t = t.ZipParts(t, func(part, _ sqltype.Type) sqltype.Type {
		if part.IsEnum() || isWideInteger(part) || b.limitsPart(part, how) {
			return part
		}
		return part.Base()
	})
	return &plan.Const{Value: column.StringValue(t.EncodeDomains()), Shown: t.Brief()}
}

// limitsPart reports whether a cast checks the range of the integer t, or the length of the text t.
func (b *binder) limitsPart(t sqltype.Type, how castContext) bool {
	if t.IsOnly(column.String) {
		return t.Length > 0 && !b.Dialect.Rules().SizedCasts
	}
	if how != tryCast { // the number stays, so that a strict table can refuse it
		return false
	}
	return t.IsNarrow() && b.hasRange(t) || t.Definition().Unsigned
}

// mayExceed reports whether a part of x may be beyond such a limit of the type to.
func (b *binder) mayExceed(x plan.Expr, to sqltype.Type, how castContext) (may bool) {
	if b.isArg(x) && !b.Dialect.Rules().SizedCasts { // the plan cache must find it
		return false
	}
	plan.TypeOf(x).ZipParts(to, func(own, other sqltype.Type) sqltype.Type {
		may = may || own != other && b.limitsPart(other, how)
		return own
	})
	if c, ok := x.(*plan.Const); ok && may {
		_, _, may = sqltype.NewTree(to).Outside(c.Value.Str)
	}
	return may
}

// assignNested is convertToNested for a column. The writer matches members, and warns of the rest.
func (b *binder) assignNested(x plan.Expr, to sqltype.Type) (plan.Expr, error) {
	rules, from := b.Dialect.Rules(), plan.TypeOf(x)
	switch {
	case rules.Parts == 0, b.isArg(x) && x.Type() == column.String:
	case to.IsAnyJSON():
		isTyped := x.Type() != column.String || timeCasts[from.Shown()] != "" || from.Depth() > 0
		if rules.AssignsAsCasts && (isTyped || isQuotedInJSON(x)) {
			return b.convertToNested(x, to, explicitCast)
		}
	case from.Depth() > 0 && !from.Is(to):
		x = b.assignParts(x, to)
	case isText(x) && rules.AssignsAsCasts:
		return b.assignBareText(x, to)
	}
	return b.fitShape(x, to)
}

// assignParts converts the parts of x that have a counterpart in the type to.
func (b *binder) assignParts(x plan.Expr, to sqltype.Type) plan.Expr {
	own := plan.TypeOf(x).ZipParts(to, func(own, other sqltype.Type) sqltype.Type {
		if own.IsNested() && other.Depth() > 0 {
			return own
		}
		return other
	})
	y, _ := b.nestedOperand(x, own, assignmentCast) // only a text can be wrong
	y, err := b.castParts(b.inZone(y, own), own, assignmentCast)
	if err != nil {
		return x // the writer says what does not fit
	}
	return y
}

// assignBareText is assignNested for a text. It leaves JSON to the writer, but not escaped bytes.
func (b *binder) assignBareText(x plan.Expr, to sqltype.Type) (plan.Expr, error) {
	c, constant := x.(*plan.Const)
	hasBytes := to.HasPart(sqltype.Blob)
	if constant && !hasBytes && jsontext.Valid(c.Value.Str) {
		return b.inZone(x, to), nil
	}
	y, err := b.castParts(b.inZone(readBareText(x, to), to), to, assignmentCast)
	if err != nil {
		return nil, err
	}
	y = cmp.Or(bareCast(y, x, ""), y)
	if constant || hasBytes || !strings.Contains(to.Shape, "STRUCT(") {
		return y, nil
	}
	isJSON := plan.When{Cond: plan.MustCall(function.BuiltIn("JSON_VALID"), x), Then: b.inZone(x, to)}
	return &plan.Case{Whens: []plan.When{isJSON}, Else: plainText(y), T: column.String}, nil
}

// fitOpenShape is fitShape for a column whose type widens. It reads the dialect's own text of a
// nested value as a declared column does. JSON, and a text that it cannot read, stay as they are.
func (b *binder) fitOpenShape(x plan.Expr, to sqltype.Type) (plan.Expr, error) {
	kept, err := b.fitShape(x, to)
	c, isConst := x.(*plan.Const)
	readsText := isText(x) && b.Dialect.Rules().AssignsAsCasts && !b.isArg(x)
	isKnownJSON := isConst && jsontext.Valid(c.Value.Str)
	if err != nil || !readsText || isKnownJSON {
		return kept, err
	}
	if plan.VariesPerRow(x) { // it must be computed once
		y, err := b.fitOpenShape(plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x)), to)
		return plan.NewLet([]plan.Expr{x}, y), err
	}
	read, err := b.assignBareText(x, to)
	if err != nil {
		return nil, err
	}
	isJSON := func(text plan.Expr) plan.Expr { return plan.MustCall(function.BuiltIn("JSON_VALID"), text) }
	whens := []plan.When{
		{Cond: isJSON(x), Then: plainText(kept)},
		{Cond: isJSON(readBareText(x, to)), Then: plainText(read)},
	}
	return &plan.Case{Whens: whens, Else: x, T: column.String}, nil
}

// fitShape returns x for a nested column, with the types that its parts have.
func (b *binder) fitShape(x plan.Expr, to sqltype.Type) (_ plan.Expr, err error) {
	switch named := b.Dialect.Rules().NestedLiterals; {
	case named && to.IsList() && hasRows(x):
		x, err = plan.ConvertNested(x, to)
	case named && to.IsStruct() && plan.KindOf(x).IsStruct():
		_, err = plan.ConvertNested(x, to) // structs without a common member do not fit
	case to.IsList():
		x, err = b.arrayLiteral(x, to)
	}
	if err != nil {
		return nil, err
	}
	return b.inZone(x, to), nil
}

// orFailure returns y, a cast of a text that has no strict variant. It fails where y is NULL,
// unless it is a TRY_CAST.
func (b *binder) orFailure(y, text plan.Expr, to sqltype.Type, how castContext) plan.Expr {
	if how == tryCast {
		return cmp.Or(bareCast(y, text, ""), y)
	}
	failure := "a text is not a value of the type " + to.NameIn(b.Dialect.Vocabulary())
	if cast := bareCast(y, text, failure); cast != nil {
		return cast
	}
	failed := plan.And(&plan.IsNull{X: plan.Try(y, text)}, &plan.IsNull{X: text, Negate: true})
	return unless(failed, failure, y)
}

// bareCast returns y with the arguments of function.BareCast, or nil if it does more than cast the
// text to a nested type.
func bareCast(y, text plan.Expr, failure string) plan.Expr {
	cast, ok := y.(*plan.Call)
	if !ok || !cast.Func.CastsNested() {
		return nil
	}
	x, f := cast.Args[0], cast.Func
	if read := plan.CallOf(function.ReadBareText, x); read != nil {
		x = read[0]
	}
	if x != text {
		return nil
	}
	if f == function.NestedCast {
		f = function.BareCast
	}
	isJSON := &plan.Const{Value: column.BoolValue(plan.TypeOf(plan.AsJSON(x)).IsAnyJSON())}
	return plan.TypedCall(f, plan.TypeOf(y), append([]plan.Expr{x, isJSON, stringConst(failure)}, cast.Args[2:]...)...)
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
