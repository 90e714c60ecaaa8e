package parquet

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Column describes a column of a file that is written.
type Column struct {
	Name string
	Type arrow.DataType
	// Convert returns the rows lo to hi of a vector in Type. It is nil if that is the vector's own:
	// bool, int64, float64, utf8 or binary. Intervals must not be negative. Fixed-size binary values
	// are UUIDs.
	Convert  func(v *vector.Vec, lo, hi int) arrow.ArrayData
	Logical  string // the encoded logical type for the metadata, or ""
	Details  string // the same with its details, or ""
	Declared string // its collate.Declaration.Name, or ""
	// JSON is nil, or says for each leaf whether its strings are JSON. The file marks such a leaf only
	// if all its values are valid, because other programs refuse to read it otherwise.
	JSON []bool
}

// typeKey, followed by the name of a column, is the key of its logical type in the metadata. It
// counts only in files of the creator, because other programs copy metadata when they change
// values.
const typeKey, creator = "eau2.type.", "eau2"

// detailsKey is typeKey for the details of a type.
const detailsKey = "eau2.details."

// declaredKey is typeKey for the domains of a type.
const declaredKey = "eau2.declared."

// leaf is a column with values, which may be within lists, structs and maps.
type leaf struct {
	path     []string
	kind     physical
	def, rep int // the greatest levels
}

// maxInt64Digits is the greatest precision of a DECIMAL that is stored as an INT64.
const maxInt64Digits = 18

// schemaWriter writes the SchemaElements of columns, and collects their leaves.
type schemaWriter struct {
	thriftWriter
	elements int
	leaves   []leaf
	json     map[int]bool // the leaves that are marked as JSON
}

// writeSchema returns the schema of columns.
func writeSchema(columns []Column, json map[int]bool) *schemaWriter {
	s := &schemaWriter{json: json}
	for _, c := range columns {
		s.element(leaf{}, c.Name, c.Type, optional)
	}
	return s
}

// element writes the elements for a value of a type. at has the path and levels of its parent.
func (s *schemaWriter) element(at leaf, name string, typ arrow.DataType, repetition int) {
	at.path = append(slices.Clip(at.path), name)
	if repetition != required {
		at.def++
	}
	if repetition == repeated {
		at.rep++
	}
	s.elements++
	s.begin()
	group := func(children, converted int, as logical) {
		s.int32(3, repetition)
		s.text(4, name)
		s.int32(5, children)
		if as != noLogical {
			s.annotate(converted, as, func() {})
		}
		s.end()
	}
	switch t := typ.(type) {
	case *arrow.MapType:
		group(1, 1, mapType)
		s.element(at, "key_value", t.Elem(), repeated)
	case *arrow.ListType:
		group(1, 3, listType)
		s.element(at, "list", arrow.StructOf(arrow.Field{Name: "element", Type: t.Elem(), Nullable: true}), repeated)
	case *arrow.StructType:
		group(t.NumFields(), 0, noLogical)
		for _, f := range t.Fields() {
			if f.Nullable {
				s.element(at, f.Name, f.Type, optional)
			} else {
				s.element(at, f.Name, f.Type, required)
			}
		}
	default:
		at.kind = s.value(name, typ, repetition)
		s.leaves = append(s.leaves, at)
		s.end()
	}
}

// annotate writes a ConvertedType, unless it is negative, and a LogicalType.
func (s *schemaWriter) annotate(converted int, as logical, fields func()) {
	if converted >= 0 {
		s.int32(6, converted)
	}
	s.group(10, func() { s.group(int(as), fields) })
}

// value writes the fields of the element of a leaf.
func (s *schemaWriter) value(name string, typ arrow.DataType, repetition int) physical {
	kind := map[arrow.Type]physical{
		arrow.BOOL: boolean, arrow.DATE32: int32s, arrow.INT64: int64s, arrow.TIMESTAMP: int64s, arrow.TIME64: int64s, arrow.DECIMAL128: int64s,
		arrow.FLOAT64: doubles, arrow.STRING: byteArrays, arrow.INTERVAL_MONTH_DAY_NANO: fixedArrays,
		arrow.FLOAT32: floats, arrow.BINARY: byteArrays, arrow.FIXED_SIZE_BINARY: fixedArrays,
	}[typ.ID()]
	length := 12
	if d, ok := typ.(*arrow.Decimal128Type); ok && d.Precision > maxInt64Digits {
		kind, length = fixedArrays, 16
	}
	if t, ok := typ.(*arrow.FixedSizeBinaryType); ok {
		length = t.ByteWidth
	}
	s.int32(1, int(kind))
	if kind == fixedArrays {
		s.int32(2, length)
	}
	s.int32(3, repetition)
	s.text(4, name)
	const micros, nanos = 2, 3 // the fields of a TimeUnit
	inUnit := func(unit int, inUTC byte) func() {
		return func() {
			s.field(1, inUTC)
			s.group(2, func() { s.group(unit, func() {}) })
		}
	}
	switch t := typ.(type) {
	case *arrow.StringType:
		if s.json[len(s.leaves)] {
			s.annotate(19, jsonType, func() {})
		} else {
			s.annotate(0, 1, func() {})
		}
	case *arrow.FixedSizeBinaryType:
		s.annotate(-1, uuid, func() {})
	case *arrow.Date32Type:
		s.annotate(6, date, func() {})
	case *arrow.Time64Type:
		s.annotate(8, timeOfDay, inUnit(micros, kindFalse))
	case *arrow.TimestampType:
		inUTC := byte(kindTrue)
		if t.TimeZone == "" {
			inUTC = kindFalse
		}
		if t.Unit == arrow.Nanosecond { // it has no ConvertedType
			s.annotate(-1, timestamp, inUnit(nanos, inUTC))
		} else {
			s.annotate(10, timestamp, inUnit(micros, inUTC))
		}
	case *arrow.MonthDayNanoIntervalType:
		s.int32(6, 21)
	case *arrow.Decimal128Type:
		s.int32(6, 5)
		s.int32(7, int(t.Scale))
		s.int32(8, int(t.Precision))
		s.annotate(-1, decimal, func() {
			s.int32(1, int(t.Scale))
			s.int32(2, int(t.Precision))
		})
	}
	return kind
}

// slot is a value of a leaf, or the NULL or empty list above it that stands in its place.
type slot struct {
	row      int32 // in the current array; negative if the way to the leaf has ended
	def, rep uint8
}

// shred appends a piece for each leaf of an array. slots are those of its parent, and rep is the
// number of lists around it.
func shred(pieces []piece, a arrow.ArrayData, nullable bool, slots []slot, rep uint8) []piece {
	slots = slices.Clone(slots)
	for i := range slots {
		switch s := &slots[i]; {
		case s.row < 0 || !nullable:
		case a.NullN() > 0 && a.Buffers()[0].Bytes()[s.row>>3]>>(s.row&7)&1 == 0:
			s.row = -1
		default:
			s.def++
		}
	}
	switch t := a.DataType().(type) {
	case *arrow.ListType, *arrow.MapType:
		offsets, elements := arrow.GetData[int32](a.Buffers()[1].Bytes()), make([]slot, 0, len(slots)+a.Children()[0].Len())
		for _, s := range slots {
			if s.row < 0 || offsets[s.row] == offsets[s.row+1] {
				elements = append(elements, slot{-1, s.def, s.rep})
				continue
			}
			for row, r := offsets[s.row], s.rep; row < offsets[s.row+1]; row, r = row+1, rep+1 {
				elements = append(elements, slot{row, s.def + 1, r})
			}
		}
		return shred(pieces, a.Children()[0], t.ID() == arrow.LIST, elements, rep+1)
	case *arrow.StructType:
		for i, child := range a.Children() {
			pieces = shred(pieces, child, t.Field(i).Nullable, slots, rep)
		}
		return pieces
	}
	rows := make([]int32, 0, len(slots))
	for _, s := range slots {
		if s.row >= 0 {
			rows = append(rows, s.row)
		}
	}
	values := leafValues(a, rows)
	return append(pieces, piece{values: values, hi: values.Len(), slots: slots})
}

// leafValues returns some rows of a, as the encoder of its physical type takes them.
func leafValues(a arrow.ArrayData, rows []int32) *vector.Vec {
	if len(rows) == 0 {
		return &vector.Vec{}
	}
	b, le := a.Buffers()[1].Bytes(), binary.LittleEndian
	ints := func(f func(row int32) int64) *vector.Vec { return &vector.Vec{Type: column.Int, Int: mapRows(rows, f)} }
	floats := func(f func(row int32) float64) *vector.Vec {
		return &vector.Vec{Type: column.Float, Float: mapRows(rows, f)}
	}
	texts := func(f func(row int) []byte) *vector.Vec {
		return &vector.Vec{Type: column.String, Str: mapRows(rows, func(row int32) string {
			text := f(int(row))
			return unsafe.String(unsafe.SliceData(text), len(text))
		})}
	}
	switch t := a.DataType().(type) {
	case *arrow.BooleanType:
		return &vector.Vec{Bool: mapRows(rows, func(row int32) bool { return b[row>>3]>>(row&7)&1 != 0 })}
	case *arrow.Float64Type:
		values := arrow.GetData[float64](b)
		return floats(func(row int32) float64 { return values[row] })
	case *arrow.Float32Type:
		values := arrow.GetData[float32](b)
		return floats(func(row int32) float64 { return float64(values[row]) })
	case *arrow.FixedSizeBinaryType:
		return texts(func(row int) []byte { return b[row*t.ByteWidth:][:t.ByteWidth] })
	case *arrow.Date32Type:
		values := arrow.GetData[int32](b)
		return ints(func(row int32) int64 { return int64(values[row]) })
	case *arrow.StringType, *arrow.BinaryType:
		off, text := arrow.GetData[int32](b), a.Buffers()[2].Bytes()
		return texts(func(row int) []byte { return text[off[row]:off[row+1]] })
	case *arrow.MonthDayNanoIntervalType:
		return texts(func(row int) []byte {
			return le.AppendUint32(slices.Clone(b[16*row:][:8]), uint32(le.Uint64(b[16*row+8:])/1e6))
		})
	case *arrow.Decimal128Type:
		if t.Precision <= maxInt64Digits {
			return ints(func(row int32) int64 { return int64(le.Uint64(b[16*int(row):])) })
		}
		return texts(func(row int) []byte {
			fixed := slices.Clone(b[16*row:][:16])
			slices.Reverse(fixed)
			return fixed
		})
	}
	values := arrow.GetData[int64](b)
	return ints(func(row int32) int64 { return values[row] })
}

func mapRows[T any](rows []int32, f func(row int32) T) []T {
	values := make([]T, len(rows))
	for i, row := range rows {
		values[i] = f(row)
	}
	return values
}

// piecesOf returns the piece of each leaf of a column for some of its rows.
func (c *Column) piecesOf(v *vector.Vec, lo, hi int) []piece {
	if c.Convert == nil {
		return []piece{{values: v, lo: lo, hi: hi}}
	}
	a := c.Convert(v, lo, hi)
	if ints := intsOf(a); ints != nil {
		return []piece{{values: ints, hi: hi - lo}}
	}
	if a.DataType().ID() == arrow.FIXED_SIZE_BINARY {
		return []piece{fixedPiece(a)}
	}
	slots := make([]slot, hi-lo)
	for i := range slots {
		slots[i].row = int32(i)
	}
	return shred(nil, a, true, slots, 0)
}

// fixedPiece returns the piece of a column of UUIDs. It overwrites the values of a.
func fixedPiece(a arrow.ArrayData) piece {
	p := piece{values: &vector.Vec{}, hi: a.Len(), fixed: a.Buffers()[1].Bytes()}
	if a.NullN() == 0 {
		return p
	}
	p.values.Null = make([]bool, a.Len())
	vector.LoadBits(p.values.Null, a.Buffers()[0].Bytes(), 0, nil, true)
	ids, n := view[[kernel.UUIDBytes]byte](p.fixed, a.Len()), 0
	for i, isNull := range p.values.Null {
		if !isNull {
			ids[n], n = ids[i], n+1
		}
	}
	p.fixed = p.fixed[:n*kernel.UUIDBytes]
	return p
}

// intsOf returns the rows of an array that is stored as INT32 or INT64, and nil for other arrays.
func intsOf(a arrow.ArrayData) *vector.Vec {
	v := &vector.Vec{Type: column.Int}
	switch t := a.DataType().(type) {
	case *arrow.TimestampType, *arrow.Time64Type:
		v.Int = arrow.GetData[int64](a.Buffers()[1].Bytes())
	case *arrow.Date32Type:
		v.Int = make([]int64, a.Len())
		kernel.Convert(v.Int, arrow.GetData[int32](a.Buffers()[1].Bytes()))
	case *arrow.Decimal128Type:
		if t.Precision > maxInt64Digits {
			return nil
		}
		words := arrow.GetData[int64](a.Buffers()[1].Bytes())
		v.Int = make([]int64, a.Len())
		for i := range v.Int {
			v.Int[i] = words[2*i]
		}
	default:
		return nil
	}
	if a.NullN() > 0 {
		vector.LoadBits(v.Nulls(), a.Buffers()[0].Bytes(), 0, nil, true)
	}
	return v
}
