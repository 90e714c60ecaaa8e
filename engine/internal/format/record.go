package format

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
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

// arrowArray returns v as an array, which shares the numbers of v.
func arrowArray(v *vector.Vec) arrow.Array {
	n := v.Len()
	valid, nulls := validity(v)
	buffers := []*memory.Buffer{nil}
	if valid != nil {
		buffers[0] = memory.NewBufferBytes(valid)
	}
	add := func(b []byte) { buffers = append(buffers, memory.NewBufferBytes(b)) }
	switch v.Type {
	case column.Bool:
		bits := make([]byte, (n+7)/8)
		for i, b := range v.Bool {
			if b {
				bits[i>>3] |= 1 << (i & 7)
			}
		}
		add(bits)
	case column.Int:
		add(arrow.Int64Traits.CastToBytes(v.Int))
	case column.Float:
		add(arrow.Float64Traits.CastToBytes(v.Float))
	case column.String:
		off := make([]int32, 1, n+1)
		var text []byte
		for _, s := range v.Strings() {
			text = append(text, s...)
			off = append(off, int32(len(text)))
		}
		add(arrow.Int32Traits.CastToBytes(off))
		add(append(text, 0)[:len(text)]) // not nil, even if all strings are empty
	}
	d := array.NewData(ArrowType(v.Type), n, buffers, nil, nulls, 0)
	defer d.Release()
	return array.MakeFromData(d)
}

// validity returns the validity bitmap of the rows that are not NULL, and the number of NULLs. The
// bitmap may be nil if there are none.
func validity(v *vector.Vec) (valid []byte, nulls int) {
	if v.Null == nil {
		return nil, 0
	}
	valid = make([]byte, (v.Len()+7)/8)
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
