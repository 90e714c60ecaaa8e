package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// castContext says what asks for a conversion.
type castContext uint8

const (
	explicitCast castContext = iota
	tryCast                  // the value of explicitCast, or NULL in place of an error or a warning
	// assignmentCast is for a column, whose stored type is the target. It leaves some steps to
	// plan.Assign and the writer, which warns of what it rounds. Ranges are left to strict tables.
	assignmentCast
)

// noToken is the place of the errors of convert, which knows no text.
const noToken = -1

// convert returns x in the type to. An error is a *syntax.Error at noToken if the types have no
// conversion. Any other one is about the value of a constant.
func (b *binder) convert(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	y, err := b.convertByType(x, to, how)
	if err != nil || !plan.VariesPerRow(x) || countVarying(y) <= countVarying(x) {
		return y, err
	}
	// The checks must see the value that they let pass, and NEXTVAL must run once.
	value := plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x))
	if y, err = b.convertByType(value, to, how); err != nil {
		return nil, err
	}
	return plan.NewLet([]plan.Expr{x}, y), nil
}

// countVarying returns the number of calls in x of functions such as RAND.
func countVarying(x plan.Expr) (n int) {
	if c, ok := x.(*plan.Call); ok && c.Func.Varies == function.PerRow {
		n = 1
	}
	for _, child := range plan.Children(x) {
		n += countVarying(child)
	}
	return n
}

// convertByType is convert with a result that may use x several times.
func (b *binder) convertByType(x plan.Expr, to sqltype.Type, how castContext) (y plan.Expr, err error) {
	if how != assignmentCast {
		if b.Dialect.Rules().SizedCasts {
			b.dependOnArgs(x) // the checks depend on its value
		}
	} else if !b.strictCasts() || plan.IsAlwaysNull(x) {
		return b.inZone(x, to), nil
	}
	switch {
	case to.Storage != column.String, to.Of.IsNumber():
		y, err = b.convertToNumber(x, to, how)
	case to.IsNested():
		y, err = b.convertToNested(x, to, how)
	case timeCasts[to.Of] != "":
		y, err = b.convertToTime(x, to.Base(), how)
	case to.Sub == sqltype.Blob:
		y, err = b.convertToBlob(x, how)
	case to.Sub == sqltype.UUID:
		y = b.convertToUUID(x, how)
	case to.IsEnum():
		y = b.convertToText(b.unquoted(x, assignmentCast), how)
	default:
		y = b.convertToText(x, how)
	}
	switch {
	case err != nil && how == tryCast && b.checks(how):
		return b.convert(&plan.Const{Value: column.Null(column.String)}, to, explicitCast)
	case err != nil, how == assignmentCast:
		return y, err
	}
	return b.inCastDomain(y, b.declaredNumber(to), how == tryCast)
}

// checks reports whether a conversion takes only what the strict kernels take. A TRY_CAST means the
// same in all sessions.
func (b *binder) checks(how castContext) bool {
	switch {
	case b.isFormerTry(how):
		return b.Dialect.Rules().SizedCasts
	case how == tryCast:
		return b.Dialect.Rules().StrictCasts
	}
	return b.strictCasts()
}

// isFormerTry reports whether a conversion is a TRY_CAST in stored SQL without a version. It stays
// lenient, since stored rows have passed it.
func (b *binder) isFormerTry(how castContext) bool {
	return how == tryCast && !b.inFormula() && b.Version() == sqltext.NoVersion
}

// silence returns y, a conversion of x, without its warnings if it is a TRY_CAST.
func (how castContext) silence(y, x plan.Expr) plan.Expr {
	if how == tryCast {
		return plan.Try(y, x)
	}
	return y
}

// choose returns the one of two variants of a kernel that serves the context.
func (how castContext) choose(failing, orNull *function.Func) *function.Func {
	if how == tryCast {
		return orNull
	}
	return failing
}

// unquoted is plan.Unquoted, unless a column takes JSON as it is.
func (b *binder) unquoted(x plan.Expr, how castContext) plan.Expr {
	if how == assignmentCast && (!b.Dialect.Rules().AssignsAsCasts || !plan.TypeOf(x).IsAnyJSON()) {
		return x
	}
	return plan.Unquoted(x)
}

// inStorageOf returns x with the storage type and the kind of t, by the lenient cast.
func inStorageOf(x plan.Expr, t sqltype.Type) plan.Expr {
	if plan.IsAlwaysNull(x) {
		return &plan.Cast{X: plan.Convert(x, t.Storage), To: t.Storage}
	}
	x = plan.Convert(x, t.Storage)
	if plan.KindOf(x).Of != t.Of || plan.SubtypeOf(x) != sqltype.NoSubtype {
		return plan.WithKind(x, t.Kind.Base())
	}
	return x
}

func (b *binder) cast(e *ast.Cast, sc *scope) (plan.Expr, error) {
	if x, err := b.castToNamed(e, sc); x != nil || err != nil {
		return x, err
	}
	x, err := b.expr(e.X, sc)
	if err != nil {
		return nil, err
	}
	if e.Column != nil {
		x, err = b.alterType(x, *e.Column)
		return x, b.castError(e, err)
	}
	t, err := b.resolved(e.Type)
	if err != nil {
		return nil, err
	}
	y, err := b.castTo(x, t, e)
	if err != nil && b.inBranch && isText(x) && isConstant(x) {
		// The cast of a computed text fails only if its branch is taken.
		late, failed := b.castTo(&plan.Cast{X: x, To: column.String}, t, e)
		if failed == nil && alwaysFails(late) {
			return late, nil
		}
	}
	return y, err
}

// alwaysFails reports whether the value of a constant expression is an error.
func alwaysFails(x plan.Expr) bool {
	_, err := eval.Constant(x)
	return err != nil
}

// castTo returns x in t, which is the resolved type of e. It adds to convert what only the text of
// a cast can say: lengths, the unit of a time, and UNSIGNED.
func (b *binder) castTo(x plan.Expr, t sqltype.Type, e *ast.Cast) (y plan.Expr, err error) {
	how, c, sized := explicitCast, e.Type, b.Dialect.Rules().SizedCasts
	if b.trying || e.Try {
		how = tryCast
	}
	x = b.castArg(x, b.declaredNumber(t))
	if c.Unit > 0 {
		return b.castWithUnit(x, e, how)
	}
	isLenient := t.Storage == column.Int && c.Named.Postgres == "" && !c.Named.Exact // as SIGNED is
	if isLenient && !sized && isText(x) {
		x = how.silence(plan.Convert(x, column.Int), x)
	}
	y, err = b.convert(x, t, how)
	switch {
	case err != nil, plan.IsAlwaysNull(x):
		return y, b.castError(e, err)
	case c.Named.Unsigned && c.Named.Bits == 0:
		y, err = b.apply(e.At, "UNSIGNED", y)
		return how.silence(y, x), err
	case sized && slices.ContainsFunc(c.Lengths, func(n int) bool { return n >= 0 }):
		y, err = b.withLengths(y, e, how == tryCast)
	case !sized && c.Size > 0 && isCutToSize(c):
		y, err = b.apply(e.At, "LEFT", y, plan.IntConst(int64(c.Size)))
	default:
		return y, nil
	}
	if err != nil {
		return nil, err
	}
	return b.inCastDomain(y, t, how == tryCast)
}

// isCutToSize reports whether the Size of t counts characters.
func isCutToSize(t *ast.Type) bool {
	return t.IsOnly(column.String) || t.Of.IsNumber() && !t.Named.Exact
}

// castError returns an error of convert at its place in e, or nil.
func (b *binder) castError(e *ast.Cast, err error) error {
	ofTypes, ok := err.(*syntax.Error)
	if !ok {
		return b.at(start(e.X), err)
	}
	return b.CodedErrorf(ofTypes.Code, e.At, ofTypes.Hint, "%s", ofTypes.Msg).Because(ofTypes.Err)
}

// alterType returns x for a column that gets the type to. It takes what a cast or the column does.
func (b *binder) alterType(x plan.Expr, to sqltype.Type) (_ plan.Expr, err error) {
	isBytes := to.Sub == sqltype.Blob || to.Sub == sqltype.UUID
	isWhole := to.Storage == column.Int && to.Domain == sqltype.OtherNumeric
	isDigits := to.Of == column.LongDigits
	rounds := isWhole || isDigits && x.Type() != column.String
	if isBytes || rounds || to.IsEnum() {
		if x, err = b.convert(x, to, assignmentCast); err != nil {
			return nil, err
		}
	}
	switch {
	case isBytes:
		return plainText(x), nil
	case to.HasPart(sqltype.UUID) && !plan.TypeOf(x).HasPart(sqltype.Blob):
		return b.alterUUIDParts(x, to.Base())
	case isDigits:
		if to.RoundsDigits() && isText(x) && b.Dialect.Rules().SizedCasts {
			x = withoutUnderscores(x)
		}
		to = sqltype.Kind{Of: column.LongDigits}.Type()
	case to.Domain != sqltype.Integer || !b.Dialect.Rules().StrictCasts:
		to = to.Base()
	}
	return b.convert(x, to, explicitCast)
}

// alterUUIDParts is alterType for a nested type with UUIDs, which may hold any text.
func (b *binder) alterUUIDParts(x plan.Expr, to sqltype.Type) (plan.Expr, error) {
	texts := to.ZipParts(to, func(part, _ sqltype.Type) sqltype.Type {
		if part.Sub == sqltype.UUID {
			return stringType
		}
		return part
	})
	return b.convert(x, texts, explicitCast)
}
