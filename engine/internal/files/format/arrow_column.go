package format

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
)

// typeOfArrow returns the type of a column in eau2: the same as for the column of a Parquet file
// that is made of it.
func typeOfArrow(t arrow.DataType) column.Type {
	switch t = valuesOf(t); {
	case t.ID() == arrow.BOOL:
		return column.Bool
	case arrow.IsInteger(t.ID()), t.ID() == arrow.DURATION:
		return column.Int
	case arrow.IsFloating(t.ID()), arrow.IsDecimal(t.ID()):
		return column.Float
	}
	return column.String
}

// appendArrow appends the rows lo to hi of a to b. f describes a.
func appendArrow(b *column.Builder, f arrow.Field, a arrow.Array, lo, hi int) {
	from := b.Len()
	switch a := a.(type) {
	case array.ExtensionArray:
		appendArrow(b, f, a.Storage(), lo, hi)
		return
	case *array.Dictionary:
		appendCoded(b, f, a.Dictionary(), lo, hi, func(i int) int {
			if a.IsNull(i) {
				return -1
			}
			return a.GetValueIndex(i)
		})
		return
	case *array.RunEndEncoded:
		appendCoded(b, f, a.Values(), lo, hi, a.GetPhysicalIndex)
		return
	case *array.Int8:
		appendInts(b, a.Int8Values()[lo:hi])
	case *array.Int16:
		appendInts(b, a.Int16Values()[lo:hi])
	case *array.Int32:
		appendInts(b, a.Int32Values()[lo:hi])
	case *array.Int64:
		appendInts(b, a.Int64Values()[lo:hi])
	case *array.Duration:
		appendInts(b, a.DurationValues()[lo:hi])
	case *array.Uint8:
		appendInts(b, a.Uint8Values()[lo:hi])
	case *array.Uint16:
		appendInts(b, a.Uint16Values()[lo:hi])
	case *array.Uint32:
		appendInts(b, a.Uint32Values()[lo:hi])
	case *array.Uint64:
		if b.Type() == column.String {
			appendStrings(b, f, a, lo, hi)
			return
		}
		appendInts(b, a.Uint64Values()[lo:hi])
	case *array.Float32:
		appendFloats(b, a.Float32Values()[lo:hi])
	case *array.Float64:
		appendFloats(b, a.Float64Values()[lo:hi])
	case *array.Boolean:
		dst := b.ExtendBools(hi - lo)
		for i := range dst {
			dst[i] = a.Value(lo + i)
		}
	default:
		if b.Type() == column.Float {
			for i, dst := lo, b.ExtendFloats(hi-lo); i < hi; i++ {
				if dst[i-lo] = arrowFloat(a, i); dst[i-lo]-dst[i-lo] != 0 {
					b.SetNull(from + i - lo)
				}
			}
			break
		}
		if b.Type() == column.Int { // a wide decimal
			for i, dst := lo, b.ExtendInts(hi-lo); i < hi; i++ {
				units, _ := decimalAt(new([32]byte), a, i)
				dst[i-lo], _ = typetext.Units(units)
			}
			break
		}
		appendStrings(b, f, a, lo, hi)
		return
	}
	copyNulls(b, from, a, lo, hi)
}

// copyNulls gives the rows of b that begin at from the NULLs of the rows lo to hi of a.
func copyNulls(b *column.Builder, from int, a arrow.Array, lo, hi int) {
	if a.NullN() > 0 {
		for i := lo; i < hi; i++ {
			if a.IsNull(i) {
				b.SetNull(from + i - lo)
			}
		}
	}
}

func appendInts[T ~int8 | ~int16 | ~int32 | ~int64 | uint8 | uint16 | uint32 | uint64](b *column.Builder, values []T) {
	dst := b.ExtendInts(len(values))
	for i, x := range values {
		dst[i] = int64(x)
	}
}

// appendFloats appends NaN and infinite numbers as NULL.
func appendFloats[T float32 | float64](b *column.Builder, values []T) {
	from, dst := b.Len(), b.ExtendFloats(len(values))
	for i, x := range values {
		dst[i] = float64(x)
		if x-x != 0 {
			b.SetNull(from + i)
		}
	}
}

// arrowFloat returns a value of a type that is a FLOAT in eau2.
func arrowFloat(a arrow.Array, i int) float64 {
	switch a := a.(type) {
	case *array.Float16:
		return float64(a.Value(i).Float32())
	case *array.Float32:
		return float64(a.Value(i))
	case *array.Float64:
		return a.Value(i)
	}
	x, _ := typetext.Decimal(decimalAt(new([32]byte), a, i))
	return x
}

// appendCoded appends the rows lo to hi of a dictionary- or run-end-encoded array. at returns the
// index of the value of a row, or -1 for NULL.
func appendCoded(b *column.Builder, f arrow.Field, values arrow.Array, lo, hi int, at func(i int) int) {
	index, used := make([]uint32, hi-lo), 0 // index is one more, so that 0 is NULL
	for i := range index {
		v := max(0, at(lo+i)+1)
		index[i], used = uint32(v), max(used, v)
	}
	all := column.NewBuilder(b.Type(), nil)
	used = min(used, values.Len()) // a damaged file may claim any length
	if decodedBytes(values, 0, used) > stringBatchBytes && !isNestedArrow(values.DataType()) {
		appendUsed(all, f, values, index)
	} else {
		appendArrow(all, f, values, 0, used)
	}
	d := all.Finish()
	if d.Type != column.String {
		for _, v := range index {
			if v == 0 {
				b.AppendNull()
			} else {
				b.Append(d.Value(int(v - 1)))
			}
		}
		return
	}
	start, end := make([]uint32, d.N+1), make([]uint32, d.N+1)
	start[0] = 1 // NULL
	for i := range d.N {
		start[i+1], end[i+1] = uint32(d.Off[i]), uint32(d.Off[i+1])
		if d.IsNull(i) {
			start[i+1], end[i+1] = 1, 0
		}
	}
	b.ExtendRepeated(d.Data, start, end, index)
}

// appendUsed appends only those values of a large dictionary that index has, and renumbers index.
func appendUsed(b *column.Builder, f arrow.Field, values arrow.Array, index []uint32) {
	numbers := make([]uint32, min(int(slices.Max(index)), values.Len())+1)
	for _, v := range index {
		numbers[v] = min(v, 1)
	}
	for lo := 1; lo < len(numbers); lo++ {
		hi := lo
		for ; hi < len(numbers) && numbers[hi] != 0; hi++ {
			numbers[hi] = uint32(b.Len() + hi - lo + 1)
		}
		if hi > lo {
			appendArrow(b, f, values, lo-1, hi-1)
		}
		lo = hi
	}
	for i, v := range index {
		index[i] = numbers[v]
	}
}
