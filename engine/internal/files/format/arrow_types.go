package format

import (
	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// KindOfArrow returns the kind of a column of Arrow.
func KindOfArrow(t arrow.DataType) sqltype.Kind {
	if e, ok := t.(arrow.ExtensionType); ok && e.ExtensionName() == "arrow.json" {
		return sqltype.AnyJSON.Kind
	}
	if t = valuesOf(t); t.ID() == arrow.NULL || arrow.IsUnion(t.ID()) {
		return sqltype.Kind{}
	}
	return shapeOfArrow(t, sqltype.MaxDepth).Kind
}

// kindOfField is KindOfArrow for a field, whose metadata may say that it has UUIDs.
func kindOfField(f arrow.Field) sqltype.Kind {
	if t, ok := valuesOf(f.Type).(*arrow.FixedSizeBinaryType); ok && isUUID(f, t.ByteWidth) {
		return sqltype.UUID.Type().Kind
	}
	return KindOfArrow(f.Type)
}

// valuesOf returns t without the encodings and extensions around it.
func valuesOf(t arrow.DataType) arrow.DataType {
	switch t := t.(type) {
	case *arrow.DictionaryType:
		return valuesOf(t.ValueType)
	case *arrow.RunEndEncodedType:
		return valuesOf(t.Encoded())
	case arrow.ExtensionType:
		return valuesOf(t.StorageType())
	}
	return t
}

// leafOfArrow returns the logical type of the values of a flat column, or of a leaf.
func leafOfArrow(t arrow.DataType) sqltype.Type {
	var k sqltype.Kind
	switch t := t.(type) {
	case *arrow.Date32Type, *arrow.Date64Type:
		k = sqltype.Date
	case *arrow.TimestampType:
		k = sqltype.Timestamp
		if t.TimeZone != "" {
			k.Sub = sqltype.WithZone
		}
	case *arrow.Float32Type:
		k.Sub = sqltype.Float32
	case *arrow.BinaryType, *arrow.LargeBinaryType, *arrow.BinaryViewType, *arrow.FixedSizeBinaryType:
		k.Sub = sqltype.Blob
	case *arrow.Time32Type, *arrow.Time64Type:
		k.Of = column.Time
	case *arrow.MonthIntervalType, *arrow.DayTimeIntervalType, *arrow.MonthDayNanoIntervalType:
		k.Of = column.Interval
	case arrow.DecimalType:
		if p, s := int(t.GetPrecision()), int(t.GetScale()); s >= 0 && s <= p && p > 0 && p <= 76 {
			k = sqltype.Decimal(p, s).Kind
		}
	}
	return sqltype.NewType(typeOfArrow(t), k)
}

// shapeOfField is shapeOfArrow for a field, whose metadata may say that it has UUIDs.
func shapeOfField(f arrow.Field, depth int) sqltype.Type {
	if t, ok := valuesOf(f.Type).(*arrow.FixedSizeBinaryType); ok && isUUID(f, t.ByteWidth) {
		return sqltype.UUID.Type()
	}
	return shapeOfArrow(f.Type, depth)
}

// shapeOfArrow returns the type of a part of a nested value. What lies deeper than depth is JSON.
func shapeOfArrow(t arrow.DataType, depth int) sqltype.Type {
	t = valuesOf(t)
	if _, nested := t.(arrow.NestedType); nested && depth == 0 || arrow.IsUnion(t.ID()) {
		return sqltype.AnyJSON
	}
	switch t := t.(type) {
	case *arrow.NullType:
		return sqltype.Unknown
	case *arrow.MapType:
		return sqltype.MapOf(shapeOfField(t.KeyField(), depth-1), shapeOfField(t.ItemField(), depth-1))
	case arrow.ListLikeType:
		return sqltype.ListOf(shapeOfField(t.ElemField(), depth-1))
	case *arrow.StructType:
		var members []sqltype.Member
		for _, f := range t.Fields() {
			members = append(members, sqltype.Member{Name: f.Name, Type: shapeOfField(f, depth-1)})
		}
		return sqltype.StructOf(members...)
	}
	return leafOfArrow(t)
}
