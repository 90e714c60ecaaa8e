package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Under the rule TextsOfServer, a DECIMAL has the zeros of its scale and a BLOB is hexadecimal in
// each text that is made of it, also in JSON and as a part of a nested value.

// spelledType returns a type that keeps this spelling of a scalar of the type t, or else t.
func spelledType(t sqltype.Type) sqltype.Type {
	switch {
	case t.Sub == sqltype.Blob:
		return stringType
	case t.Of == column.Decimal && !t.AnyScale:
		return sqltype.Numeric
	}
	return t
}

// hasHexText reports whether x is a BLOB whose text is hexadecimal. Formulas want its bytes.
func (b *binder) hasHexText(x plan.Expr) bool {
	return plan.SubtypeOf(x) == sqltype.Blob && b.Dialect.Rules().TextsOfServer && !b.inFormula()
}

// serverParts returns the nested value x with these spellings for the parts that are texts or JSON
// in the type to. Any other x stays.
func (b *binder) serverParts(x plan.Expr, to sqltype.Type) plan.Expr {
	from := plan.TypeOf(x)
	if !b.Dialect.Rules().TextsOfServer || !from.IsNested() {
		return x
	}
	spelled := from.ZipParts(to, func(own, other sqltype.Type) sqltype.Type {
		if !other.Is(stringType) && !other.IsAnyJSON() {
			return own
		}
		return own.ZipParts(own, func(part, _ sqltype.Type) sqltype.Type { return spelledType(part) })
	})
	if spelled.Is(from) {
		return x
	}
	return plan.TypedCall(function.ServerParts, spelled, x, plan.TypeArg(from), plan.TypeArg(spelled))
}

// serverElements is serverParts for a list whose elements are joined to one text.
func (b *binder) serverElements(list plan.Expr) plan.Expr {
	list = b.serverParts(list, stringType)
	if t := plan.TypeOf(list); t.IsList() && t.Elem().AnyScale && b.Dialect.Rules().TextsOfServer {
		list, _ = plan.ConvertNested(list, sqltype.ListOf(stringType)) // scalars always convert
	}
	return list
}

// serverJSON is forJSON under this rule.
func (b *binder) serverJSON(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case plan.IsAlwaysNull(x):
		return x
	case t.Sub == sqltype.Blob:
		return b.asText(x)
	case t.Of == column.Decimal && !t.AnyScale:
		return plan.WithKind(b.asText(x), sqltype.AnyJSON.Kind)
	}
	return b.serverParts(x, sqltype.AnyJSON)
}
