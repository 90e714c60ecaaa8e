package format

import (
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestShapesOfArrow(t *testing.T) {
	day := arrow.Field{Name: "day", Type: arrow.FixedWidthTypes.Date32}
	for want, typ := range map[string]arrow.DataType{
		"STRING":             arrow.Null,
		"NULL[]":             arrow.ListOf(arrow.Null),
		"JSON[]":             arrow.ListOf(arrow.DenseUnionOf([]arrow.Field{day}, []arrow.UnionTypeCode{0})),
		"STRUCT(day DATE)[]": arrow.LargeListOf(arrow.StructOf(day)),
		"MAP(INT, TIME[])":   arrow.MapOf(arrow.PrimitiveTypes.Int8, arrow.FixedSizeListOf(2, arrow.FixedWidthTypes.Time32s)),
		"DECIMAL(9, 2)[]":    arrow.ListOf(&arrow.Decimal128Type{Precision: 9, Scale: 2}),
		"FLOAT[]":            arrow.ListOf(&arrow.Decimal128Type{Precision: 9, Scale: -2}),
		"STRING[]":           arrow.ListOf(&arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: arrow.BinaryTypes.String}),
	} {
		if got := KindOfArrow(typ).Type().String(); got != want {
			t.Errorf("%v is %s, not %s", typ, got, want)
		}
	}
}

// oneColumn is a file without rows.
type oneColumn struct {
	Reader
	sqltype.Type
}

func (f oneColumn) Fields() []column.Field { return []column.Field{{Name: "a", Type: f.Storage}} }
func (f oneColumn) Kinds() sqltype.Kinds   { return sqltype.Kinds{f.Kind} }
func (f oneColumn) Leaves() []shapes.Leaf  { return nil }
func (f oneColumn) Chunks() int            { return 0 }

func TestTypesOfSeveralFilesAreMerged(t *testing.T) {
	for want, types := range map[string][]string{
		"STRUCT(a FLOAT, b DATE)[]": {`STRUCT("a" INT)[]`, "NULL[]", `STRUCT("b" DATE, "a" FLOAT)[]`},
		"JSON":                      {"INT[]", `STRUCT("a" INT)`},
		"INT[]":                     {"INT", "INT[]"},
		"DECIMAL(10, 3)":            {"DECIMAL(9, 2)", "DECIMAL(5, 3)"},
		"DECIMAL(21, 2)":            {"INT", "INT", "DECIMAL(9, 2)"},
		"FLOAT":                     {"INT", "FLOAT", "DECIMAL(9, 2)"},
	} {
		var files []Reader
		for _, name := range types {
			typ, _ := sqltype.DecodeType(name)
			files = append(files, oneColumn{Type: typ})
		}
		r := newMultiFile(types, files, "", nil)
		if got := sqltype.NewType(r.Fields()[0].Type, r.Kinds().At(0)).String(); got != want {
			t.Errorf("%q are %s, not %s", types, got, want)
		}
	}
}
