package key

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Form is the form of values in memory.
type Form uint8

// The forms, each with its values in a field of Values.
const (
	Int8    Form = iota // I8
	Int16               // I16
	Int32               // I32
	Int64               // I64
	Float64             // F64
	Bool                // U8, 0 or 1
	Code8               // U8, codes of Dict
	Code16              // U16, codes of Dict
	Code32              // U32, codes of Dict
	Text                // Str
	Nested              // I32, rows of Array; see Operand.KeepsNested
	UUIDs               // IDs
)

// Values has the values of an operand for the rows of a batch. If possible, they are the memory of
// the chunk.
type Values struct {
	Form Form
	N    int // number of values
	I8   []int8
	I16  []int16
	I32  []int32
	I64  []int64
	F64  []float64
	U8   []uint8
	U16  []uint16
	U32  []uint32
	Str  []string
	IDs  []UUID
	Dict *column.Dict

	Array *column.Array
}

// Buffers is reused memory for values that had to be copied.
type Buffers struct {
	i8  []int8
	i16 []int16
	i32 []int32
	i64 []int64
	f64 []float64
	u8  []uint8
	u16 []uint16
	u32 []uint32
	str []string
	ids []UUID
}

// Take returns the given rows of v, in the memory of s.
func (v *Values) Take(rows []int32, s *Buffers) Values {
	w := Values{Form: v.Form, N: len(rows), Dict: v.Dict, Array: v.Array}
	switch v.Form {
	case Int8:
		w.I8 = pick(&s.i8, v.I8, rows)
	case Int16:
		w.I16 = pick(&s.i16, v.I16, rows)
	case Int32, Nested:
		w.I32 = pick(&s.i32, v.I32, rows)
	case Int64:
		w.I64 = pick(&s.i64, v.I64, rows)
	case Float64:
		w.F64 = pick(&s.f64, v.F64, rows)
	case Bool, Code8:
		w.U8 = pick(&s.u8, v.U8, rows)
	case Code16:
		w.U16 = pick(&s.u16, v.U16, rows)
	case Code32:
		w.U32 = pick(&s.u32, v.U32, rows)
	case Text:
		w.Str = pick(&s.str, v.Str, rows)
	case UUIDs:
		w.IDs = pick(&s.ids, v.IDs, rows)
	}
	return w
}

func pick[T any](buf *[]T, v []T, rows []int32) []T {
	*buf = Resize(*buf, len(rows))
	kernel.Gather(*buf, v, rows)
	return *buf
}

// Ints returns INT or BOOL values as int64. It copies narrow values to buf.
func (v *Values) Ints(buf *[]int64) []int64 {
	if v.Form == Int64 {
		return v.I64
	}
	return widenInts(v, buf)
}

// Floats returns INT, BOOL or FLOAT values as float64. It copies all but FLOATs to buf.
func (v *Values) Floats(buf *[]float64) []float64 {
	if v.Form == Float64 {
		return v.F64
	}
	return widenInts(v, buf)
}

// widenInts copies INT or BOOL values to buf, and returns it.
func widenInts[D int64 | float64](v *Values, buf *[]D) []D {
	*buf = Resize(*buf, v.N)
	switch v.Form {
	case Int8:
		kernel.Convert(*buf, v.I8[:len(*buf)])
	case Int16:
		kernel.Convert(*buf, v.I16[:len(*buf)])
	case Int32:
		kernel.Convert(*buf, v.I32[:len(*buf)])
	case Int64:
		kernel.Convert(*buf, v.I64[:len(*buf)])
	case Bool:
		kernel.Convert(*buf, v.U8[:len(*buf)])
	}
	return *buf
}

// Codes returns dictionary codes as uint32. It copies narrow codes to buf.
func (v *Values) Codes(buf *[]uint32) []uint32 {
	if v.Form == Code32 {
		return v.U32
	}
	*buf = Resize(*buf, v.N)
	if v.Form == Code8 {
		kernel.Convert(*buf, v.U8[:len(*buf)])
	} else {
		kernel.Convert(*buf, v.U16[:len(*buf)])
	}
	return *buf
}

// Code returns the dictionary code of value i.
func (v *Values) Code(i int) uint32 {
	switch v.Form {
	case Code8:
		return uint32(v.U8[i])
	case Code16:
		return uint32(v.U16[i])
	}
	return v.U32[i]
}

// Texts returns STRING values as strings. For other forms than Text, it returns buf.
func (v *Values) Texts(buf *[]string) []string {
	if v.Form == Text {
		return v.Str
	}
	*buf = Resize(*buf, v.N)
	if v.Form == UUIDs {
		vector.FormatUUIDs(*buf, v.IDs)
		return *buf
	}
	for i := range *buf {
		(*buf)[i] = v.Dict.Value(v.Code(i))
	}
	return *buf
}

// extremes returns the smallest and the largest of INT or BOOL values. There must be at least one.
func (v *Values) extremes() (lo, hi int64) {
	switch v.Form {
	case Int8:
		return extremes(v.I8)
	case Int16:
		return extremes(v.I16)
	case Int32:
		return extremes(v.I32)
	case Int64:
		return extremes(v.I64)
	}
	return extremes(v.U8)
}

func extremes[T kernel.Integer](v []T) (lo, hi int64) {
	least, most := kernel.MinMax(v)
	return int64(least), int64(most)
}
