package sql

import (
	"cmp"
	"fmt"
	"slices"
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

// sqlTypeOf returns TYPEOF(e), where x is e as it is bound.
func (b *binder) sqlTypeOf(e ast.Expr, x plan.Expr) string {
	if plan.IsAlwaysNull(x) && x.Type() == column.Bool {
		if _, cast := ast.Bare(e).(*ast.Cast); !cast {
			return `"NULL"`
		}
	}
	return b.writtenType(e, plan.TypeOf(x))
}

// writtenType returns the name of t, the type of e. Only casts and literals tell integers' widths.
func (b *binder) writtenType(e ast.Expr, t collate.Type) string {
	switch e := ast.Bare(e).(type) {
	case *ast.Cast:
		if b.is(e.Type, "float", "timestamp_s", "timestamp_ms", "timestamp_ns") && !t.IsList() {
			return strings.ToUpper(b.value(e.Type))
		}
	case *ast.List:
		if w := b.commonWidth(false, e.Items...); w.bits > 0 && !t.Elem().IsList() {
			return w.name + "[]"
		}
	case *ast.Struct:
		if t.IsStruct() {
			return b.writtenMembers(e.Values, t)
		}
	case *ast.Row:
		return b.writtenMembers(e.Items, t)
	case *ast.Named:
		return b.writtenType(e.X, t)
	case *ast.Call:
		if (e.Name == "ROW" || e.Name == "STRUCT_PACK") && t.IsStruct() && len(e.Args) == len(t.Members()) {
			return b.writtenMembers(e.Args, t)
		}
	}
	if w := b.widthOf(e); w.bits > 0 && !t.IsList() {
		return w.name
	}
	return sqlTypeName(t)
}

func (b *binder) writtenMembers(values []ast.Expr, t collate.Type) string {
	return structName(t, func(i int, member collate.Type) string { return b.writtenType(values[i], member) })
}

// structName returns the name of a struct or row, with those of the types of its members.
func structName(t collate.Type, typeName func(i int, member collate.Type) string) string {
	var members []string
	for i, m := range t.Members() {
		members = append(members, typeName(i, m.Type))
		if !isRow(t) {
			members[i] = strings.ReplaceAll(Name(m.Name), "`", `"`) + " " + members[i]
		}
	}
	switch {
	case members == nil:
		return "STRUCT"
	case isRow(t):
		return "TUPLE(" + strings.Join(members, ", ") + ")"
	}
	return "STRUCT(" + strings.Join(members, ", ") + ")"
}

// intWidth is a type of integers. Its zero value stands for an unknown type.
type intWidth struct {
	name   string
	bits   int // without the sign
	signed bool
}

// intWidths has the narrowest type first.
var intWidths = []intWidth{
	{"TINYINT", 7, true}, {"UTINYINT", 8, false}, {"SMALLINT", 15, true}, {"USMALLINT", 16, false}, {"INTEGER", 31, true},
	{"UINTEGER", 32, false}, {"BIGINT", 63, true}, {"UBIGINT", 64, false}, {"HUGEINT", 127, true}, {"UHUGEINT", 128, false},
}

func findWidth(fits func(intWidth) bool) intWidth {
	if i := slices.IndexFunc(intWidths, fits); i >= 0 {
		return intWidths[i]
	}
	return intWidth{}
}

// widthOf returns the type of a cast, a small literal, or arithmetic with these.
func (b *binder) widthOf(e ast.Expr) intWidth {
	name := ""
	switch e := ast.Bare(e).(type) {
	case *ast.Cast:
		name = strings.ToUpper(b.value(e.Type))
		if name == "INT" || name == "INT4" {
			name = "INTEGER"
		}
	case *ast.Literal:
		if b.fitsBits(e, 31) {
			name = "INTEGER"
		}
	case *ast.Binary:
		if keywordIn(e.Op, "+", "-", "*", "%", "DIV") {
			return b.commonWidth(true, e.Left, e.Right)
		}
	}
	return findWidth(func(w intWidth) bool { return w.name == name })
}

// fitsBits reports whether e is a literal integer of at most so many bits.
func (b *binder) fitsBits(e ast.Expr, bits int) bool {
	l, ok := ast.Bare(e).(*ast.Literal)
	if !ok || bits == 0 {
		return false
	}
	c, err := b.literal(l)
	return err == nil && c.Value.Type == column.Int && c.Value.Valid && max(c.Value.Int, ^c.Value.Int)>>bits == 0
}

// commonWidth returns the narrowest type for all of es. With adapts, a literal takes the type
// before it if it fits.
func (b *binder) commonWidth(adapts bool, es ...ast.Expr) (all intWidth) {
	for _, e := range es {
		if adapts && b.fitsBits(e, all.bits) {
			continue
		}
		one := b.widthOf(e)
		all = findWidth(func(w intWidth) bool {
			return w.bits >= max(all.bits, one.bits) && w.signed == (all.signed || one.signed)
		})
		if one.bits == 0 || all.bits == 0 {
			return intWidth{}
		}
	}
	return all
}

func sqlTypeName(t collate.Type) string {
	switch {
	case t.IsList():
		return sqlTypeName(t.Elem()) + "[]"
	case t.IsMap():
		return "MAP(" + sqlTypeName(t.KeyType()) + ", " + sqlTypeName(t.Elem()) + ")"
	case t.IsStruct():
		return structName(t, func(_ int, member collate.Type) string { return sqlTypeName(member) })
	case t == collate.Unknown:
		return `"NULL"`
	case t.Of == column.Decimal && !t.AnyScale:
		return fmt.Sprintf("DECIMAL(%d,%d)", t.Precision, t.Scale)
	}
	return cmp.Or(sqlTypeNames[t.FullName()], t.FullName())
}
