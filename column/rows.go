package column

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/files/arrowipc"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Rows are sent from one node to another in arrays that are as narrow as those of a chunk, but
// have no statistics. One frame holds all columns.

// AppendRows appends arrays to dst as a frame of KindRows. There must be at least one array, and
// all must have the same number of rows. The payload is an Arrow IPC stream of one record batch,
// with codes, but without their dictionaries.
func AppendRows(dst []byte, arrays []*Array) ([]byte, error) {
	fields := make([]arrow.Field, len(arrays))
	columns := make([]arrow.Array, len(arrays))
	size := len(dst) + FrameHeader + 512
	for i, a := range arrays {
		t := a.Layout.ArrowType()
		switch a.Layout {
		case Code8, Code16, Code32:
			t = a.Layout.codeType()
		case Plain:
			t = arrow.BinaryTypes.Binary
		}
		fields[i] = arrow.Field{Name: "c", Type: t, Nullable: true}
		columns[i] = a.arrow(t)
		defer columns[i].Release()
		size += int(a.Size()) + 320
	}
	if cap(dst) < size {
		dst = append(uninit.Buffer(size), dst...)
	}
	dst, at := beginFrame(dst)
	dst, err := arrowipc.AppendStream(dst, arrow.NewSchema(fields, nil), columns...)
	if err != nil {
		return nil, fmt.Errorf("write rows: %w", err)
	}
	endFrame(dst[at:], KindRows)
	return dst, nil
}

// Size returns the number of bytes that a's values take, without the dictionary.
func (a *Array) Size() int64 {
	return int64(len(a.Valid)+len(a.Bits)+len(a.I8)+2*len(a.I16)+4*len(a.I32)+8*len(a.I64)+8*len(a.F64)+
		len(a.C8)+2*len(a.C16)+4*len(a.C32)+4*len(a.Off)+len(a.Data)+len(a.Forms)) + a.nestedSize()
}

// ReadRows reads the frame b, which AppendRows wrote. types has the types of its columns. ReadRows
// calls dict for the dictionary of each column with codes. The arrays point into b, which must not
// change afterwards and should begin at a multiple of eight. The error wraps ErrCorrupt or
// ErrVersion, or is the error of dict.
func ReadRows(b []byte, types []Type, dict func(column int) (*Dict, error)) ([]*Array, error) {
	payload, err := ReadFrame(b, KindRows)
	if err != nil {
		return nil, err
	}
	r, err := readStream(payload)
	if err != nil {
		return nil, fmt.Errorf("read rows: %w", err)
	}
	if len(r.columns) != len(types) {
		return nil, fmt.Errorf("read rows: %w: %d columns instead of %d", ErrCorrupt, len(r.columns), len(types))
	}
	arrays := make([]*Array, len(types))
	for i, t := range types {
		if arrays[i], err = r.rowsColumn(i, t, dict); err != nil {
			return nil, fmt.Errorf("read rows: column %d: %w", i, err)
		}
	}
	return arrays, nil
}

func (r *batch) rowsColumn(i int, t Type, dict func(column int) (*Dict, error)) (*Array, error) {
	c := &r.columns[i]
	codes := t == String && c.typ != arrow.BINARY
	layout, ok := storedLayouts[stored{t, c.typ, codes}]
	if !ok {
		return nil, fmt.Errorf("%w: values of Arrow type %v in a column of type %v", ErrCorrupt, c.typ, t)
	}
	a := rows(t, r.rows, nil)
	a.Layout, a.Stats.Nulls = layout, int64(c.nulls)
	if err := a.setBuffers(c); err != nil || !codes {
		return a, err
	}
	d, err := dict(i)
	if err != nil {
		return nil, err
	}
	return a, a.SetDict(d)
}

// NarrowInts returns an INT Array of vals without statistics. valid is the validity bitmap, or nil
// if no row is NULL. The values of NULL rows must be zero.
func NarrowInts(vals []int64, valid []byte) *Array {
	a := rows(Int, len(vals), valid)
	lo, hi := int64(0), int64(0)
	if len(vals) > 0 {
		lo, hi = kernel.MinMax(vals)
	}
	a.setInts(vals, lo, hi, nil)
	return a
}

// lookUpInts returns the INT Array of values[codes[i]]. Its bounds are those of values.
func lookUpInts(values []int64, codes []uint32) *Array {
	from := NarrowInts(values, nil)
	a := rows(Int, len(codes), nil)
	lo, hi := kernel.MinMax(values)
	a.Layout, a.Stats.Min, a.Stats.Max = from.Layout, IntValue(lo), IntValue(hi)
	switch a.Layout {
	case Int8:
		a.I8 = lookUp(from.I8, codes)
	case Int16:
		a.I16 = lookUp(from.I16, codes)
	case Int32:
		a.I32 = lookUp(from.I32, codes)
	default:
		a.I64 = lookUp(from.I64, codes)
	}
	return a
}

func lookUp[T any](values []T, codes []uint32) []T {
	rows := make([]T, len(codes))
	for i, c := range codes {
		rows[i] = values[c]
	}
	return rows
}

// setInts sets the values of an INT array. lo and hi are their minimum and maximum.
// NarrowCodes is NarrowInts for a STRING Array of codes into d.
func NarrowCodes(codes []uint32, valid []byte, d *Dict) *Array {
	a := rows(String, len(codes), valid)
	a.Dict = d
	switch n := d.Len(); {
	case n <= 1<<8:
		a.Layout, a.C8 = Code8, make([]uint8, a.N)
		kernel.Convert(a.C8, codes)
	case n <= 1<<16:
		a.Layout, a.C16 = Code16, make([]uint16, a.N)
		kernel.Convert(a.C16, codes)
	default:
		a.Layout, a.C32 = Code32, codes
	}
	return a
}

// Floats is NarrowInts for a FLOAT Array. It keeps vals.
func Floats(vals []float64, valid []byte) *Array {
	a := rows(Float, len(vals), valid)
	a.Layout, a.F64 = Float64, vals
	return a
}

// Ints is NarrowInts, but keeps vals in their 64 bits.
func Ints(vals []int64, valid []byte) *Array {
	a := rows(Int, len(vals), valid)
	a.Layout, a.I64 = Int64, vals
	return a
}

// Bools is NarrowInts for a BOOL Array.
func Bools(vals []bool, valid []byte) *Array {
	a := rows(Bool, len(vals), valid)
	a.Layout, a.Bits = Bits, packBools(vals)
	return a
}

// Texts is NarrowInts for a STRING Array of the strings text[off[i]:off[i+1]]. It keeps off and
// text.
func Texts(off []int32, text []byte, valid []byte) *Array {
	a := rows(String, len(off)-1, valid)
	a.Layout, a.Off, a.Data = Plain, off, text
	return a
}

// rows returns an Array of n rows whose values are not set yet.
func rows(t Type, n int, valid []byte) *Array {
	a := &Array{Type: t, N: n, Stats: Stats{Rows: int64(n), Min: Null(t), Max: Null(t)}}
	if valid != nil {
		a.Stats.Nulls = int64(n - onesCount(valid))
	}
	if a.Stats.Nulls > 0 {
		a.Valid = valid
	}
	return a
}
