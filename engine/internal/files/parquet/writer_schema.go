package parquet

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/engine/internal/vector"
)

// Column describes a column of a file that is written.
type Column struct {
	Name string
	Type arrow.DataType
	// NewConverter returns a function for the goroutine of one row group. It gets batches with only
	// this column, and returns their values in Type. NewConverter is nil if Type is that of the
	// vectors: bool, int64, float64, utf8 or binary.
	NewConverter func() func(*vector.Batch) Typed

	Logical  string // the encoded logical type for the metadata, or ""
	Details  string // the same with its details, or ""
	Declared string // the column's sqltype.Declaration.Name, or ""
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
	typ      arrow.Type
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
	used     map[*FieldIDs]bool
	nextID   int
}

// writeSchema returns the schema of columns.
func writeSchema(columns []Column, json map[int]bool, ids *FieldIDs) *schemaWriter {
	s := &schemaWriter{json: json, used: map[*FieldIDs]bool{}}
	for _, c := range columns {
		s.element(leaf{}, c.Name, c.Type, optional, ids.part(c.Name))
	}
	return s
}

// element writes the elements for a value of a type. at has the path and levels of its parent.
func (s *schemaWriter) element(at leaf, name string, typ arrow.DataType, repetition int, ids *FieldIDs) {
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
		if repetition != repeated { // the repeated group only passes on the ids of its parent
			s.fieldID(ids)
		}
		s.end()
	}
	switch t := typ.(type) {
	case *arrow.MapType:
		group(1, 1, mapType)
		s.element(at, "key_value", t.Elem(), repeated, ids)
	case *arrow.ListType:
		group(1, 3, listType)
		element := arrow.Field{Name: "element", Type: t.Elem(), Nullable: true}
		s.element(at, "list", arrow.StructOf(element), repeated, ids)
	case *arrow.StructType:
		group(t.NumFields(), 0, noLogical)
		for _, f := range t.Fields() {
			if f.Nullable {
				s.element(at, f.Name, f.Type, optional, ids.part(f.Name))
			} else {
				s.element(at, f.Name, f.Type, required, ids.part(f.Name))
			}
		}
	default:
		at.kind, at.typ = s.value(name, typ, repetition), typ.ID()
		s.leaves = append(s.leaves, at)
		s.fieldID(ids)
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
		if t.Unit == arrow.Nanosecond { // the unit has no ConvertedType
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
