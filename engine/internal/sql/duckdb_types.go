package sql

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/collate"
)

// sqlTypeNames has the names of the rule of that name, where they are not eau2's.
var sqlTypeNames = map[string]string{
	"BOOL": "BOOLEAN", "INT": "BIGINT", "FLOAT": "DOUBLE", "STRING": "VARCHAR", "DIGITS": "VARCHAR", "AMOUNT": "VARCHAR",
	"LONG_DIGITS": "HUGEINT", "FLOAT32": "FLOAT", "TIMESTAMPTZ": "TIMESTAMP WITH TIME ZONE",
}

// sqlTypeOf returns TYPEOF(e), where x is e as it is bound. Only a cast or a literal tells the
// width of an integer.
func (b *binder) sqlTypeOf(e ast.Expr, x plan.Expr) string {
	switch e := ast.Bare(e).(type) {
	case *ast.Cast:
		if b.is(e.Type, "tinyint", "smallint", "hugeint", "utinyint", "usmallint", "uinteger", "ubigint", "uhugeint", "float") && !isList(x) {
			return strings.ToUpper(b.value(e.Type))
		} else if b.is(e.Type, "int", "integer", "int4") && !isList(x) {
			return "INTEGER"
		}
	case *ast.Literal:
		if plan.IsAlwaysNull(x) {
			return `"NULL"`
		} else if x.Type() == column.Int && isSmall(x) {
			return "INTEGER"
		}
	}
	return sqlTypeName(plan.TypeOf(x))
}

func sqlTypeName(t collate.Type) string {
	switch {
	case t.IsList():
		return sqlTypeName(t.Elem()) + "[]"
	case t.IsMap():
		return "MAP(" + sqlTypeName(t.KeyType()) + ", " + sqlTypeName(t.Elem()) + ")"
	case t.IsStruct():
		var members []string
		for _, m := range t.Members() {
			members = append(members, strings.ReplaceAll(Name(m.Name), "`", `"`)+" "+sqlTypeName(m.Type))
		}
		return "STRUCT(" + strings.Join(members, ", ") + ")"
	case t.Of == column.Decimal && !t.AnyScale:
		return fmt.Sprintf("DECIMAL(%d,%d)", t.Precision, t.Scale)
	}
	return cmp.Or(sqlTypeNames[t.FullName()], t.FullName())
}
