package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TypeName returns the name of the type of e for an error, such as DATE or DECIMAL(10, 2).
func TypeName(e Expr) string { return reportedType(e).DisplayName() }

// TypeNameIn is TypeName for the type that expressions have together, in a vocabulary.
func TypeNameIn(v sqltype.Vocabulary, es ...Expr) string {
	if len(es) == 1 && v != 0 && es[0].Type() == column.Int { // there even a constant has a width
		return TypeOf(es[0]).DisplayNameIn(v)
	}
	if len(es) == 1 {
		return reportedType(es[0]).DisplayNameIn(v)
	}
	t, _, _ := CommonType(es...)
	return t.DisplayNameIn(v)
}

// reportedType returns the type of e for an error. The precision of a constant such as 1.5 is left
// out, since nobody has declared it.
func reportedType(e Expr) sqltype.Type {
	if _, constant := e.(*Const); constant && e.Type() != column.String {
		return sqltype.Type{Storage: e.Type()}
	}
	return TypeOf(e)
}
