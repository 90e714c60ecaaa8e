package arrowipc

import (
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	flatbuffers "github.com/google/flatbuffers/go"
)

// This file builds the tables of Arrow's Schema.fbs, Message.fbs and File.fbs. A slot is the
// position of a field in its table there. The last argument for a slot is the field's default.

type offset = flatbuffers.UOffsetT

// Members of the unions and enums.
const (
	headerSchema, headerBatch                          = 1, 3
	typeInt, typeFloat, typeBinary, typeUTF8, typeBool = 2, 3, 4, 5, 6
	typeDecimal, typeTime, typeInterval                = 7, 9, 11
	typeList, typeStruct, typeMap                      = 12, 13, 17
	monthDayNano, defaultTimeUnit, defaultTimeBits     = 2, 1, 32
	typeDate, typeTimestamp                            = 8, 10
	typeFixedBinary                                    = 15
	versionV5, precisionSingle, precisionDouble        = 4, 1, 2
	dateDays, dateMilliseconds                         = 0, 1
)

func messageTable(b *flatbuffers.Builder, kind byte, header offset, bodySize int64) offset {
	b.StartObject(4)
	b.PrependInt16Slot(0, versionV5, 0)
	b.PrependByteSlot(1, kind, 0)
	b.PrependUOffsetTSlot(2, header, 0)
	b.PrependInt64Slot(3, bodySize, 0)
	return b.EndObject()
}

// batchTable builds a RecordBatch. nodes has the rows and NULLs of each column, and ranges the
// position and size of each buffer.
func batchTable(b *flatbuffers.Builder, rows int64, nodes, ranges []int64) offset {
	nodesAt, rangesAt := structs(b, 2, nodes), structs(b, 2, ranges)
	b.StartObject(3)
	b.PrependInt64Slot(0, rows, 0)
	return endWith(b, 1, nodesAt, rangesAt)
}

func (w *Writer) footerTable() offset {
	b := w.meta
	schema, dictionaries, batches := w.schemaTable(), structs(b, 3, nil), structs(b, 3, w.blocks)
	b.StartObject(4)
	b.PrependInt16Slot(0, versionV5, 0)
	return endWith(b, 1, schema, dictionaries, batches)
}

func (w *Writer) schemaTable() offset {
	fields, pairs := w.fieldTables(w.schema.Fields()), w.pairTables(w.schema.Metadata())
	w.meta.StartObject(3)
	return endWith(w.meta, 1, fields, pairs)
}

func (w *Writer) fieldTables(fields []arrow.Field) offset {
	b := w.meta
	return tables(b, len(fields), func(i int) offset {
		f := fields[i]
		name := b.CreateString(f.Name)
		kind, typ := w.typeTable(f.Type)
		var within []arrow.Field
		if t, ok := f.Type.(arrow.NestedType); ok {
			within = t.Fields()
		}
		children, pairs := w.fieldTables(within), w.pairTables(f.Metadata)
		b.StartObject(7)
		b.PrependUOffsetTSlot(0, name, 0)
		b.PrependBoolSlot(1, f.Nullable, false)
		b.PrependByteSlot(2, kind, 0)
		return endWith(b, 3, typ, 0, children, pairs)
	})
}

// pairTables builds a vector of KeyValues, and returns 0 if there are none.
func (w *Writer) pairTables(meta arrow.Metadata) offset {
	if meta.Len() == 0 {
		return 0
	}
	return tables(w.meta, meta.Len(), func(i int) offset {
		key, value := w.meta.CreateString(meta.Keys()[i]), w.meta.CreateString(meta.Values()[i])
		w.meta.StartObject(2)
		return endWith(w.meta, 0, key, value)
	})
}

// typeTable builds the member of the union Type for t. It sets w.err if t is not supported.
func (w *Writer) typeTable(t arrow.DataType) (kind byte, table offset) {
	b := w.meta
	var zone offset
	if t, ok := t.(*arrow.TimestampType); ok && t.TimeZone != "" {
		zone = b.CreateString(t.TimeZone)
	}
	b.StartObject(2)
	switch id := t.ID(); {
	case id == arrow.BOOL:
		kind = typeBool
	case id == arrow.STRING:
		kind = typeUTF8
	case id == arrow.BINARY:
		kind = typeBinary
	case arrow.IsInteger(id):
		kind = typeInt
		b.PrependInt32Slot(0, int32(t.(arrow.FixedWidthDataType).BitWidth()), 0)
		b.PrependBoolSlot(1, arrow.IsSignedInteger(id), false)
	case id == arrow.FIXED_SIZE_BINARY:
		kind = typeFixedBinary
		b.PrependInt32Slot(0, int32(t.(*arrow.FixedSizeBinaryType).ByteWidth), 0)
	case id == arrow.FLOAT32:
		kind = typeFloat
		b.PrependInt16Slot(0, precisionSingle, 0)
	case id == arrow.FLOAT64:
		kind = typeFloat
		b.PrependInt16Slot(0, precisionDouble, 0)
	case id == arrow.DATE32:
		kind = typeDate
		b.PrependInt16Slot(0, dateDays, dateMilliseconds)
	case id == arrow.TIMESTAMP:
		kind = typeTimestamp
		b.PrependInt16Slot(0, int16(t.(*arrow.TimestampType).Unit), 0)
	case id == arrow.TIME64:
		kind = typeTime
		b.PrependInt16Slot(0, int16(t.(*arrow.Time64Type).Unit), defaultTimeUnit)
		b.PrependInt32Slot(1, 64, defaultTimeBits)
	case id == arrow.INTERVAL_MONTH_DAY_NANO:
		kind = typeInterval
		b.PrependInt16Slot(0, monthDayNano, 0)
	case id == arrow.DECIMAL128:
		kind = typeDecimal
		b.PrependInt32Slot(0, t.(*arrow.Decimal128Type).Precision, 0)
		b.PrependInt32Slot(1, t.(*arrow.Decimal128Type).Scale, 0)
	case id == arrow.LIST:
		kind = typeList
	case id == arrow.STRUCT:
		kind = typeStruct
	case id == arrow.MAP:
		kind = typeMap
	default:
		w.err = fmt.Errorf("cannot write the Arrow type %v", t)
	}
	return kind, endWith(b, 1, zone)
}

// endWith ends a table with references in the slots from first on. It leaves out those that are 0.
func endWith(b *flatbuffers.Builder, first int, references ...offset) offset {
	for i, to := range references {
		b.PrependUOffsetTSlot(first+i, to, 0)
	}
	return b.EndObject()
}

// tables builds a vector of n tables.
func tables(b *flatbuffers.Builder, n int, table func(i int) offset) offset {
	all := make([]offset, n)
	for i := range all {
		all[i] = table(i)
	}
	return b.CreateVectorOfTables(all)
}

// structs builds a vector of structs that consist of width words each.
func structs(b *flatbuffers.Builder, width int, words []int64) offset {
	b.StartVector(8*width, len(words)/width, 8)
	for _, word := range slices.Backward(words) {
		b.PrependInt64(word)
	}
	return b.EndVector(len(words) / width)
}
