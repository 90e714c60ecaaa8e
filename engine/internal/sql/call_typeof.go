package sql

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// typeForm binds TYPEOF(x), which does not depend on the value.
func typeForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 1, 1, args, "TYPEOF(x)"); err != nil {
		return nil, err
	}
	x, err := b.expr(args[0], sc)
	if err != nil {
		return nil, err
	}
	b.showsTypes = true
	switch {
	case !b.Dialect.Rules().FullTypeOf:
		return stringConst(x.Type().String()), nil
	case plan.IsAlwaysNull(x) && x.Type() == column.Bool:
		return stringConst(nameInDuckDB(sqltype.Unknown)), nil
	}
	return stringConst(nameInDuckDB(plan.TypeOf(x))), nil
}

// nameInDuckDB returns TYPEOF of a value under the rule FullTypeOf.
func nameInDuckDB(t sqltype.Type) string {
	switch {
	case t.IsList():
		return nameInDuckDB(t.Elem()) + "[]"
	case t.IsMap():
		return "MAP(" + nameInDuckDB(t.KeyType()) + ", " + nameInDuckDB(t.Elem()) + ")"
	case t.IsStruct():
		return structInDuckDB(t)
	case t.IsUnknown():
		return `"NULL"`
	case t.IsCode(): // it may have fractions, and equals only the same text
		return stringType.Definition().DuckDB
	case t.IsEnum():
		labels := t.Labels()
		for i := range labels {
			labels[i] = syntax.QuoteString(labels[i])
		}
		return "ENUM(" + strings.Join(labels, ", ") + ")"
	case t.Domain == sqltype.OtherNumeric && t.Length > 0:
		return fmt.Sprintf("DECIMAL(%d,0)", t.Length)
	case t.Of == column.Decimal && t.Domain == sqltype.NoDomain:
		t.Precision = max(t.Scale, min(t.Precision, decimal.MaxDigits))
		return strings.ReplaceAll(t.String(), " ", "")
	}
	return cmp.Or(t.Definition().DuckDB, stringType.Definition().DuckDB)
}

func structInDuckDB(t sqltype.Type) string {
	var members []string
	row := isRow(t)
	for i, m := range t.Members() {
		members = append(members, nameInDuckDB(m.Type))
		if !row {
			members[i] = memberInDuckDB(m.Name) + " " + members[i]
		}
	}
	switch {
	case members == nil:
		return "STRUCT"
	case row:
		return "TUPLE(" + strings.Join(members, ", ") + ")"
	}
	return "STRUCT(" + strings.Join(members, ", ") + ")"
}
