package format

import (
	"context"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Numbers that neither a FLOAT nor the INT of their column holds would become equal. Such a column
// gets a wider type: see typetext.Width.

// longDigits is the type of such a column, without the precision and the scale.
var longDigits = sqltype.WideNumbers(0, 0)

// mayBeWide reports whether a column, or a part of it, may have such numbers.
func mayBeWide(f arrow.Field) bool {
	switch t := valuesOf(f.Type).(type) {
	case arrow.DecimalType:
		return t.GetPrecision() > 15
	case arrow.NestedType:
		return slices.ContainsFunc(t.Fields(), mayBeWide)
	}
	return valuesOf(f.Type).ID() == arrow.UINT64
}

// widened returns t, the type of a, with the leaves that the numbers in a need.
func widened(t sqltype.Type, a arrow.Array) sqltype.Type {
	if t.Coarse().Is(longDigits) || t.IsAnyJSON() || !mayBeWide(arrow.Field{Type: a.DataType()}) {
		return t
	}
	switch a := a.(type) {
	case array.ExtensionArray:
		return widened(t, a.Storage())
	case *array.Dictionary:
		return widened(t, a.Dictionary())
	case *array.RunEndEncoded:
		return widened(t, a.Values())
	case *array.Map:
		return sqltype.MapOf(widened(t.KeyType(), a.Keys()), widened(t.Elem(), a.Items()))
	case array.ListLike:
		return sqltype.ListOf(widened(t.Elem(), a.ListValues()))
	case *array.Struct:
		members := t.Members()
		if len(members) != a.NumField() {
			return t
		}
		members = slices.Clone(members)
		for i := range members {
			members[i].Type = widened(members[i].Type, a.Field(i))
		}
		return sqltype.StructOf(members...)
	}
	width := typetext.Narrow
	uints, _ := a.(*array.Uint64)
	for i := 0; i < a.Len() && width < typetext.WideDigits; i++ {
		switch {
		case !a.IsValid(i):
		case uints != nil && uints.Value(i) > math.MaxInt64:
			width = typetext.WideDigits
		case arrow.IsDecimal(a.DataType().ID()):
			_, own := typetext.Decimal(decimalAt(new([32]byte), a, i))
			width = max(width, own)
		}
	}
	if d, ok := a.DataType().(arrow.DecimalType); ok && width == typetext.WideDigits {
		t = longDigits
		if d.GetScale() >= 0 && d.GetScale() <= d.GetPrecision() {
			t = sqltype.Decimal(int(d.GetPrecision()), int(d.GetScale()))
		}
	}
	return width.Type(t)
}

// decimalAt returns the arguments of typetext.Decimal for a row. It uses buf.
func decimalAt(buf *[32]byte, a arrow.Array, i int) (_ []byte, scale int) {
	t := a.DataType().(arrow.DecimalType)
	size := t.BitWidth() / 8
	b := append(buf[:0], a.Data().Buffers()[1].Bytes()[(a.Data().Offset()+i)*size:][:size]...)
	slices.Reverse(b)
	return b, int(max(-400, min(t.GetScale(), 400)))
}

// widen gives the columns that are numbers in all files a type that holds the numbers of each.
func (t *multiFile) widen() {
	t.constantKinds = slices.Clone(t.constantKinds)
	for col, f := range t.fields {
		wide, whole, numbers, mixed := false, true, f.Type != column.Bool, false
		digits, declared := sqltype.Decimal(0, 0), true // the DECIMAL that holds those of all files
		var ints []int                                  // the files in which it is INT
		for file, r := range t.readers {
			if from, _ := t.locate(file, col); from >= 0 && numbers {
				own := r.Fields()[from].Type
				mixed, numbers = mixed || own != f.Type, own != column.Bool
				if own == column.Int {
					ints = append(ints, file)
				}
			}
		}
		for file, r := range t.readers {
			if from, _ := t.locate(file, col); from >= 0 && numbers && mixed && r.Fields()[from].Type != column.Int {
				own := sqltype.NewType(r.Fields()[from].Type, r.Kinds().At(from))
				digits = digits.With(sqltype.Decimal(int(own.Precision), int(own.Scale)))
				declared = declared && own.Precision > 0
				wide, whole = wide || own.Coarse().Is(longDigits), whole && own.Of == column.Decimal && own.Scale == 0
				numbers = own.Storage == column.Float || own.Coarse().Is(longDigits)
			}
		}
		if numbers && mixed && (wide || f.Type == column.Float &&
			slices.ContainsFunc(ints, func(file int) bool { return hasWideInts(t.readers[file], t.columns[file][col]) })) {
			to := longDigits
			if ints != nil {
				digits = digits.With(sqltype.Type{Storage: column.Int})
			}
			if declared {
				to = typetext.WideDigits.Type(digits)
			}
			if whole {
				to = sqltype.Type{Storage: column.Int}
			}
			t.fields[col].Type = to.Storage
			t.constantKinds.Set(col, to.Kind)
		}
	}
}

// hasWideInts reports whether an INT column has numbers that no FLOAT holds.
func hasWideInts(r Reader, col int) bool {
	for chunk := range r.Chunks() {
		s := r.ChunkStats(chunk, col)
		if b := column.NewBuilder(column.Int, nil); !s.Min.Valid && r.ReadColumn(context.Background(), chunk, col, b) == nil {
			s = b.Finish().Stats
		}
		if s.Max.Int > 1<<53 || s.Min.Int < -1<<53 {
			return true
		}
	}
	return false
}
