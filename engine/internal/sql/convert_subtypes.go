package sql

import (
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqltype"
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

// toBytea is toBlob in the dialect Postgres, where a text may have \x and digits, or escapes.
// A built-in function that casts its result has the bytes already.
func (b *binder) toBytea(x plan.Expr) (plan.Expr, error) {
	if b.inFormula() || !isText(x) || plan.SubtypeOf(x) == sqltype.Blob {
		return toBlob(x), nil
	}
	call := plan.TypedCall(function.ToBytea, blobType, x)
	if b.Dialect.Rules().EscapedBytes {
		call = plan.TypedCall(function.UnescapeBytes.Strict, blobType, x)
	}
	if !b.isQuoted(x) {
		return call, nil
	}
	v, err := eval.Constant(call)
	return &plan.Const{Value: v, Kind: blobType.Kind}, err
}

// byteaLiterals makes BLOBs of the literals in quotes among xs, if another is one. Errors refer to
// token at.
func (b *binder) byteaLiterals(at int, xs []plan.Expr) (err error) {
	if !slices.ContainsFunc(xs, func(x plan.Expr) bool { return plan.SubtypeOf(x) == sqltype.Blob }) {
		return nil
	}
	for i := 0; i < len(xs) && err == nil; i++ {
		if b.isQuoted(xs[i]) {
			xs[i], err = b.toBytea(xs[i])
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
