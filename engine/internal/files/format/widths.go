package format

import (
	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// DeclaredName returns the sqltype.Declaration.Name of a column: the widths of its integers.
func DeclaredName(r Reader, col int) string {
	files, several := r.(*multiFile)
	if !several {
		return withoutEnums(annotationsOf(r).declared(col).Kind).DeclaredName()
	}
	common := sqltype.Unknown
	for file, own := range files.readers {
		if from, constant := files.locate(file, col); from >= 0 {
			common = sqltype.Merge(common, annotationsOf(own).declared(from))
		} else if constant.Valid {
			return files.constantKinds.At(col).AsPartition().DeclaredName()
		}
	}
	return withoutEnums(common.Kind).DeclaredName()
}

// declaredName returns the domains of a column for the metadata of a file with types. Its schema
// has 64 bits for all integers, since a table that is not strict takes any.
func (c *Converter) declaredName(col int) string {
	if !c.file || c.Typing != Typed {
		return ""
	}
	return withoutEnums(c.Kinds.At(col)).DeclaredName()
}

// withoutEnums returns k with text for its enums, whose types belong to one database.
func withoutEnums(k sqltype.Kind) sqltype.Kind {
	return k.MapEnums(func(string) sqltype.Type { return sqltype.Type{Storage: column.String} })
}

// withWidths returns t, the type of the values of an Arrow type, with the widths of its integers.
func withWidths(t sqltype.Type, of arrow.DataType) sqltype.Type {
	switch of := valuesOf(of).(type) {
	case *arrow.MapType:
		if t.IsMap() {
			return sqltype.MapOf(withWidths(t.KeyType(), of.KeyType()), withWidths(t.Elem(), of.ItemType()))
		}
	case arrow.ListLikeType:
		if t.IsList() {
			return sqltype.ListOf(withWidths(t.Elem(), of.Elem()))
		}
	case *arrow.StructType:
		if members := t.Members(); t.IsStruct() && len(members) == of.NumFields() {
			for i, m := range members {
				members[i].Type = withWidths(m.Type, of.Field(i).Type)
			}
			return sqltype.StructOf(members...)
		}
	case arrow.FixedWidthDataType:
		if arrow.IsInteger(of.ID()) {
			return t.AsDeclared(sqltype.IntegerOf(of.BitWidth(), arrow.IsUnsignedInteger(of.ID())).Declared)
		}
	}
	return t
}
