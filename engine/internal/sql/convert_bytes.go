package sql

import (
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The types with a subtype that have names in SQL.
var (
	blobType  = sqltype.Blob.Type()
	uuidType  = sqltype.UUID.Type()
	zonedType = sqltype.WithZone.Type()
)

// hexKind returns the kind of the literal x'…'. It is a BLOB if it cannot be text.
func (b *binder) hexKind(l *ast.Literal) sqltype.Kind {
	if v, err := b.valueOf(l); err == nil && !utf8.ValidString(v.Str) {
		return blobType.Kind
	}
	return sqltype.Kind{}
}

// toBlob returns CAST(x AS BLOB), which has the bytes of the text of x.
func toBlob(x plan.Expr) plan.Expr {
	if plan.SubtypeOf(x) == sqltype.Blob {
		return x
	}
	return plan.WithKind(plan.Convert(x, column.String), blobType.Kind)
}

// convertToBlob is convert for BLOBs.
func (b *binder) convertToBlob(x plan.Expr, how castContext) (plan.Expr, error) {
	rules := b.Dialect.Rules()
	switch {
	case rules.SizedCasts && plan.SubtypeOf(x) == sqltype.UUID:
		digits := plan.MustCall(function.BuiltIn("REPLACE"), plainText(x), stringConst("-"), stringConst(""))
		return toBlob(plan.MustCall(function.BuiltIn("UNHEX"), digits)), nil
	case !b.checks(how):
		return how.silence(toBlob(plan.Unquoted(x)), x), nil
	case how != assignmentCast, b.isQuoted(x):
		return b.unescape(plan.Unquoted(x), how)
	case x.Type() != column.String:
		return b.asText(x), nil
	case !rules.AssignsAsCasts, !isPlainText(x), b.mayBeOfProgram(x):
		return x, nil
	}
	bytes, _ := b.unescape(x, tryCast)
	return plan.NewCall("COALESCE", bytes, x) // a column takes the bytes of other texts
}

// mayBeOfProgram reports whether x may be a value that a program has passed. Its type then does not
// tell bytes from text.
func (b *binder) mayBeOfProgram(x plan.Expr) bool {
	if _, constant := x.(*plan.Const); constant {
		return b.isArg(x)
	}
	for _, a := range b.params {
		if a.Argument().IsBytes() || a.Code != nil {
			return true
		}
	}
	if b.Change == nil {
		return false
	}
	_, isStream := b.Change.Body.(*syntax.CopyStream)
	return isStream
}

// unescape is toBlob for a strict conversion, where a text may have \x and digits, or escapes.
// A built-in function that casts its result has the bytes already.
func (b *binder) unescape(x plan.Expr, how castContext) (plan.Expr, error) {
	if b.inFormula() || !isText(x) || plan.SubtypeOf(x) == sqltype.Blob {
		return toBlob(x), nil
	}
	f := how.choose(function.ToBytea, function.TryBytea)
	if b.Dialect.Rules().EscapedBytes {
		f = how.choose(function.UnescapeBytes.Strict, function.UnescapeBytes)
	}
	call := plan.TypedCall(f, blobType, x)
	if how == tryCast || !b.isQuoted(x) {
		return how.silence(call, x), nil
	}
	v, err := eval.Constant(call)
	return &plan.Const{Value: v, Kind: blobType.Kind}, err
}

// convertToUUID is convert for UUIDs.
func (b *binder) convertToUUID(x plan.Expr, how castContext) plan.Expr {
	y := b.unquoted(x, how)
	isBytes := b.Dialect.Rules().SizedCasts && plan.SubtypeOf(x) == sqltype.Blob
	if isBytes {
		y, _ = plan.NewCallOf(function.BuiltIn("HEX"), x)
	}
	switch {
	case how != assignmentCast:
		return how.silence(plan.ToUUID(y, how == explicitCast && b.checks(how)), x)
	case isBytes: // a column also takes the bytes of the text of a UUID
		return plan.Operator("COALESCE", plan.Try(plan.ToUUID(y, false), x), x)
	case x.Type() != column.String:
		return b.asText(x)
	}
	return y
}

// byteaLiterals makes BLOBs of the literals in quotes among xs, if another is one. Errors refer to
// token at.
func (b *binder) byteaLiterals(at int, xs []plan.Expr) (err error) {
	if !slices.ContainsFunc(xs, func(x plan.Expr) bool { return plan.SubtypeOf(x) == sqltype.Blob }) {
		return nil
	}
	for i := 0; i < len(xs) && err == nil; i++ {
		if b.isQuoted(xs[i]) {
			xs[i], err = b.unescape(xs[i], explicitCast)
		}
	}
	return b.at(at, err)
}

// uuidLiterals makes UUIDs of the literals in quotes among xs that spell one, if another is one.
func (b *binder) uuidLiterals(xs []plan.Expr) {
	if !slices.ContainsFunc(xs, func(x plan.Expr) bool { return plan.SubtypeOf(x) == sqltype.UUID }) {
		return
	}
	for i, x := range xs {
		if s, quoted := b.quoted(x); quoted {
			if _, ok := sqltype.ParseUUID(s); ok {
				xs[i] = plan.ToUUID(x, false)
			}
		}
	}
}
