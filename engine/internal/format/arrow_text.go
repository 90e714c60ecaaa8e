package format

import (
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/typetext"
	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// stringBatchBytes is the number of bytes at which appendStrings flushes its strings.
const stringBatchBytes = 1 << 20

// appendStrings appends the rows lo to hi of a column that has strings in eau2.
func appendStrings(b *column.Builder, f arrow.Field, a arrow.Array, lo, hi int) {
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
	return name == uuidExtension && width == collate.UUIDBytes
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
			return func(b []byte, i int) []byte { return collate.AppendUUID(b, a.Value(i)) }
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
	case array.Union:
		return func(b []byte, i int) []byte {
			part, at := unionChild(a, i)
			return append(b, jsontext.Text(string(appendArrowJSON(nil, unionField(a, i), part, at)))...)
		}
	}
	return func(b []byte, i int) []byte { return appendArrowJSON(b, f, a, i) }
}

// unionField returns the field of a union that has row i.
func unionField(a array.Union, i int) arrow.Field { return a.UnionType().Fields()[a.ChildID(i)] }

// appendArrowJSON appends the value of a row as JSON: as in a list or group of a Parquet file.
func appendArrowJSON(b []byte, f arrow.Field, a arrow.Array, i int) []byte {
	if isNull(a, i) {
		return append(b, "null"...)
	}
	switch a := a.(type) {
	case array.ExtensionArray:
		return appendArrowJSON(b, f, a.Storage(), i)
	case *array.Dictionary:
		return appendArrowJSON(b, f, a.Dictionary(), a.GetValueIndex(i))
	case *array.RunEndEncoded:
		return appendArrowJSON(b, f, a.Values(), a.GetPhysicalIndex(i))
	case array.Union:
		part, at := unionChild(a, i)
		return appendArrowJSON(b, unionField(a, i), part, at)
	case *array.Struct:
		b = append(b, '{')
		for k, field := range a.DataType().(*arrow.StructType).Fields() {
			if k > 0 {
				b = append(b, ',')
			}
			b = append(jsontext.AppendString(b, field.Name), ':')
			b = appendArrowJSON(b, field, a.Field(k), i)
		}
		return append(b, '}')
	case *array.Map:
		t := a.DataType().(*arrow.MapType)
		return appendItems(b, "{}", a, i, func(b []byte, at int) []byte {
			key := appendArrowJSON(nil, t.KeyField(), a.Keys(), at)
			if key[0] != '"' {
				key = jsontext.AppendString(nil, string(key))
			}
			return appendArrowJSON(append(append(b, key...), ':'), t.ItemField(), a.Items(), at)
		})
	case array.ListLike:
		item := a.DataType().(arrow.ListLikeType).ElemField()
		return appendItems(b, "[]", a, i, func(b []byte, at int) []byte { return appendArrowJSON(b, item, a.ListValues(), at) })
	case *array.Boolean:
		return strconv.AppendBool(b, a.Value(i))
	case *array.Duration:
		return strconv.AppendInt(b, int64(a.Value(i)), 10)
	}
	if d, ok := a.DataType().(arrow.DecimalType); ok && d.GetPrecision() > 15 {
		units, scale := decimalAt(new([32]byte), a, i)
		if _, width := typetext.Decimal(units, scale); width != typetext.Narrow {
			return typetext.AppendDecimal(b, units, scale)
		}
	}
	switch typeOfArrow(a.DataType()) {
	case column.Int:
		return append(b, a.ValueStr(i)...)
	case column.Float:
		x := arrowFloat(a, i)
		if x-x != 0 {
			return append(b, "null"...)
		}
		return column.AppendFloat(b, x)
	}
	return jsontext.AppendString(b, string(stringAppender(f, a)(nil, i)))
}

// appendItems appends what item appends for each element of a list, in brackets and with commas
// between them.
func appendItems(b []byte, brackets string, a array.ListLike, i int, item func(b []byte, at int) []byte) []byte {
	b = append(b, brackets[0])
	from, to := a.ValueOffsets(i)
	if n := uint64(to - from); from < to && n > 1<<20 && n/8 > a.Data().SizeInBytes() { // of the type Null, or of runs
		panic("a list has more than a million elements that take no space")
	}
	for at := from; at < to; at++ {
		if at > from {
			b = append(b, ',')
		}
		if b = item(b, int(at)); len(b) > ArrowStreamBytes && uint64(len(b))/64 > a.Data().SizeInBytes()+stringBatchBytes/4 {
			panic("a list has far more text than its column has bytes")
		}
	}
	return append(b, brackets[1])
}
