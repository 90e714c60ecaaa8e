package format

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// stringBatchBytes is the number of bytes at which appendStrings flushes its strings.
const stringBatchBytes = 1 << 20

// appendStrings appends the rows lo to hi of a column that has strings in eau2.
func appendStrings(b *column.Builder, f arrow.Field, a arrow.Array, lo, hi int) {
	if isNestedArrow(a.DataType()) {
		b.AppendArray(childOfArrow(f, a, lo, hi), 0, hi-lo)
		return
	}
	write := stringAppender(f, a)
	var text []byte
	var start, end []uint32
	for i := lo; i < hi; i++ {
		if isNull(a, i) {
			start, end = append(start, 1), append(end, 0)
		} else {
			start = append(start, uint32(len(text)))
			text = write(text, i)
			end = append(end, uint32(len(text)))
		}
		if len(text) >= stringBatchBytes || i == hi-1 {
			b.ExtendStrings(text, start, end)
			text, start, end = text[:0], start[:0], end[:0]
		}
	}
}

// isNull reports whether a row is NULL, also where only another array says so.
func isNull(a arrow.Array, i int) bool {
	switch a := a.(type) {
	case *array.Null:
		return true
	case array.ExtensionArray:
		return isNull(a.Storage(), i)
	case *array.Dictionary:
		return a.IsNull(i) || isNull(a.Dictionary(), a.GetValueIndex(i))
	case *array.RunEndEncoded:
		return isNull(a.Values(), a.GetPhysicalIndex(i))
	case array.Union:
		part, at := unionChild(a, i)
		return isNull(part, at)
	}
	return a.IsNull(i)
}

// unionChild returns the array that has row i of a union, and the index there.
func unionChild(a array.Union, i int) (arrow.Array, int) {
	part := a.Field(a.ChildID(i))
	if dense, ok := a.(*array.DenseUnion); ok {
		return part, int(dense.ValueOffset(i))
	}
	return part, i
}

// uuidExtension is the name of the extension type of UUIDs.
const uuidExtension = "arrow.uuid"

// isUUID reports whether a column has UUIDs. If the program does not know this type, only the
// metadata of the column says so.
func isUUID(f arrow.Field, width int) bool {
	name, _ := f.Metadata.GetValue(ipc.ExtensionTypeKeyName)
	if t, ok := f.Type.(arrow.ExtensionType); ok {
		name = t.ExtensionName()
	}
	return name == uuidExtension && width == sqltype.UUIDBytes
}

// stringAppender returns a function that appends the value of a row as a string. The row must not
// be NULL.
func stringAppender(f arrow.Field, a arrow.Array) func(b []byte, i int) []byte {
	digits := func(u arrow.TimeUnit) typetext.Times { return typetext.Times{Digits: 3 * int(u)} }
	switch a := a.(type) {
	case array.StringLike:
		return func(b []byte, i int) []byte { return append(b, a.Value(i)...) }
	case *array.FixedSizeBinary:
		if isUUID(f, a.DataType().(*arrow.FixedSizeBinaryType).ByteWidth) {
			return func(b []byte, i int) []byte { return sqltype.AppendUUID(b, a.Value(i)) }
		}
		return func(b []byte, i int) []byte { return append(b, a.Value(i)...) }
	case interface{ Value(i int) []byte }: // the other types of bytes
		return func(b []byte, i int) []byte { return append(b, a.Value(i)...) }
	case *array.Date32:
		t := typetext.Times{}
		return func(b []byte, i int) []byte { return t.Date(b, int64(a.Value(i))) }
	case *array.Date64:
		t := typetext.Times{}
		return func(b []byte, i int) []byte {
			day, _ := calendar.Divide(int64(a.Value(i)), 86400*1000)
			return t.Date(b, day)
		}
	case *array.Time32:
		t := digits(a.DataType().(*arrow.Time32Type).Unit)
		return func(b []byte, i int) []byte { return t.Clock(b, int64(a.Value(i))) }
	case *array.Time64:
		t := digits(a.DataType().(*arrow.Time64Type).Unit)
		return func(b []byte, i int) []byte { return t.Clock(b, int64(a.Value(i))) }
	case *array.Timestamp:
		t := digits(a.DataType().(*arrow.TimestampType).Unit)
		return func(b []byte, i int) []byte { return t.Timestamp(b, int64(a.Value(i))) }
	case *array.MonthInterval:
		t := typetext.Times{}
		return func(b []byte, i int) []byte { return t.Interval(b, int64(a.Value(i)), 0, 0) }
	case *array.DayTimeInterval:
		t := digits(arrow.Millisecond)
		return func(b []byte, i int) []byte {
			v := a.Value(i)
			return t.Interval(b, 0, int64(v.Days), int64(v.Milliseconds))
		}
	case *array.MonthDayNanoInterval:
		t := digits(arrow.Nanosecond)
		return func(b []byte, i int) []byte {
			v := a.Value(i)
			return t.Interval(b, int64(v.Months), int64(v.Days), v.Nanoseconds)
		}
	case *array.Decimal64, *array.Decimal128, *array.Decimal256:
		return func(b []byte, i int) []byte {
			units, scale := decimalAt(new([32]byte), a, i)
			return typetext.AppendDecimal(b, units, scale)
		}
	}
	asJSON := func(b []byte, i int) []byte { return column.NewFormatter(childOfArrow(f, a, i, i+1)).Append(b, 0) }
	if _, ok := a.(array.Union); ok {
		return func(b []byte, i int) []byte { return append(b, jsontext.Text(string(asJSON(nil, i)))...) }
	}
	return asJSON
}
