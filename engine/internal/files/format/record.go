package format

import (
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// ArrowSchema returns the schema of records with the given columns: BOOL is bool, INT is int64,
// FLOAT is float64, and STRING is utf8.
func ArrowSchema(columns []column.Field) *arrow.Schema {
	fields := make([]arrow.Field, len(columns))
	for i, f := range columns {
		fields[i] = arrow.Field{Name: f.Name, Type: ArrowType(f.Type), Nullable: true}
	}
	return arrow.NewSchema(fields, nil)
}

// ArrowType returns the type of a column of type t in a record.
func ArrowType(t column.Type) arrow.DataType {
	switch t {
	case column.Bool:
		return arrow.FixedWidthTypes.Boolean
	case column.Int:
		return arrow.PrimitiveTypes.Int64
	case column.Float:
		return arrow.PrimitiveTypes.Float64
	}
	return arrow.BinaryTypes.String
}

// ArrowText limits the bytes of all strings of a column in a record, except if it has only one row.
// 32-bit offsets reach much further.
const ArrowText = 64 << 20

// ArrowRecord returns the first rows of b as a record, and their number. These are all rows, unless
// the strings of a column have more than text bytes. schema must be a result of c.Schema. The
// record shares the memory of b, so the caller must not change b.
func (c *Converter) ArrowRecord(schema *arrow.Schema, b *vector.Batch, text int) (arrow.RecordBatch, int) {
	n := b.Len()
	for i := range b.Width() {
		if v := c.input(b, i); v.Type == column.String && !v.IsNested() {
			n = vector.FirstText(v.Strings()[:n], text)
		}
	}
	if n < b.Len() {
		b = b.Part(0, n)
	}
	cols := make([]arrow.Array, b.Width())
	for i := range cols {
		cols[i] = c.array(i, schema.Field(i), c.input(b, i))
	}
	r := array.NewRecordBatch(schema, cols, int64(n))
	for _, a := range cols {
		a.Release()
	}
	return r, n
}

// arrowData returns values as an array, which may share their memory. It avoids array.NewBuilder,
// which links the builders of all types.
func arrowData(typ arrow.DataType, t parquet.Typed) arrow.ArrayData {
	valid, nulls := validity(t.Vec)
	buffers := []*memory.Buffer{nil}
	if valid != nil {
		buffers[0] = memory.NewBufferBytes(valid)
	}
	for _, b := range arrowBuffers(typ.ID(), t) {
		buffers = append(buffers, memory.NewBufferBytes(b))
	}
	var children []arrow.ArrayData
	if parent, ok := typ.(arrow.NestedType); ok {
		for i, f := range parent.Fields() {
			children = append(children, arrowData(f.Type, t.Children[i]))
		}
	}
	return array.NewData(typ, t.N, buffers, children, nulls, 0)
}

// arrowBuffers returns the buffers of an array that follow its validity.
func arrowBuffers(typ arrow.Type, t parquet.Typed) [][]byte {
	switch typ {
	case arrow.STRUCT:
		return nil
	case arrow.LIST, arrow.MAP:
		return [][]byte{arrow.GetBytes(t.Offsets)}
	case arrow.BOOL:
		bits := make([]byte, (t.N+7)/8)
		for i, b := range vector.BoolBytes(t.Bool) {
			bits[i>>3] |= b << (i & 7)
		}
		return [][]byte{bits}
	case arrow.DATE32:
		days := make([]int32, t.N)
		kernel.Convert(days, t.Int)
		return [][]byte{arrow.GetBytes(days)}
	case arrow.FLOAT32:
		floats := make([]float32, t.N)
		for i, x := range t.Float {
			floats[i] = float32(x)
		}
		return [][]byte{arrow.GetBytes(floats)}
	case arrow.FLOAT64:
		return [][]byte{arrow.GetBytes(t.Float)}
	case arrow.STRING, arrow.BINARY:
		off, text := make([]int32, 1, t.N+1), make([]byte, 0, t.TextLen()+1)
		for _, s := range t.Strings() {
			text = append(text, s...)
			off = append(off, int32(len(text)))
		}
		return [][]byte{arrow.GetBytes(off), text}
	case arrow.DECIMAL128, arrow.FIXED_SIZE_BINARY, arrow.INTERVAL_MONTH_DAY_NANO:
		if t.Words == nil {
			t.Words = parquet.SignExtended(nil, t.Int)
		}
		return [][]byte{unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(t.Words))), 16*t.N)}
	}
	return [][]byte{arrow.GetBytes(t.Int)}
}

// validity returns the validity bitmap of the rows that are not NULL, and the number of NULLs. The
// bitmap may be nil if there are none.
func validity(v *vector.Vec) (valid []byte, nulls int) {
	if v.Null == nil {
		return nil, 0
	}
	valid = make([]byte, (len(v.Null)+7)/8)
	for i, null := range v.Null {
		if null {
			nulls++
		} else {
			valid[i>>3] |= 1 << (i & 7)
		}
	}
	return valid, nulls
}

// VectorOf returns the rows lo to hi of an array whose type is an ArrowType. The vector shares the
// memory of the array.
func VectorOf(a arrow.Array, lo, hi int) *vector.Vec {
	v := &vector.Vec{}
	switch a := a.(type) {
	case *array.Boolean:
		v.Type, v.Bool = column.Bool, make([]bool, hi-lo)
		for i := range v.Bool {
			v.Bool[i] = a.Value(lo + i)
		}
	case *array.Int64:
		v.Type, v.Int = column.Int, a.Int64Values()[lo:hi]
	case *array.Float64:
		v.Type, v.Float = column.Float, a.Float64Values()[lo:hi]
	case *array.String:
		v.Type, v.Str = column.String, make([]string, hi-lo)
		for i := range v.Str {
			v.Str[i] = a.Value(lo + i)
		}
	}
	if a.NullN() > 0 {
		for i := lo; i < hi; i++ {
			if a.IsNull(i) {
				v.SetNull(i - lo)
			}
		}
	}
	return v
}
