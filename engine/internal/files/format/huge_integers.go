package format

import (
	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// hugeDecimal stands for HUGEINT in Arrow and Parquet, whose integers end at 64 bits.
var hugeDecimal = sqltype.Decimal(maxDigits, 0)

// hugeIntegers returns INTs, some of which may have Digits, as values of hugeDecimal.
func (c *Converter) hugeIntegers(name string, v *vector.Vec) parquet.Typed {
	if v.Digits == nil {
		return parquet.Plain(v)
	}
	return wordsOf(v, func(dst *[2]uint64, row int) bool {
		dst[0], dst[1] = uint64(v.Int[row]), uint64(v.Int[row]>>63)
		return v.Digits[row] == "" || c.putUnits(dst, name, hugeDecimal, v.Value(row))
	})
}

// withHugeIntegers returns t, the type of a field, as an integer if it was written from one.
func withHugeIntegers(t sqltype.Type, f arrow.Field) sqltype.Type {
	declared, _ := f.Metadata.GetValue(declaredKey)
	written := sqltype.Type{Storage: column.Int}.AsDeclared(declared)
	if t.Is(hugeDecimal) && written.IsHuge() {
		return typetext.WideInt.Type(t)
	}
	return t
}

// isHugeDecimal reports whether a type of Arrow is hugeDecimal.
func isHugeDecimal(t arrow.DataType) bool {
	d, ok := t.(*arrow.Decimal128Type)
	return ok && d.Precision == maxDigits && d.Scale == 0
}
