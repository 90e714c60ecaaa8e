package format

import (
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/times"
)

// TypedTimes turns the strings of dates and timestamps into the types that Arrow and Parquet have
// for them: days, and microseconds in UTC. The zero value leaves all strings as they are.
type TypedTimes struct {
	Kinds collate.Kinds
	// Warn gets a message for the first value of a column that is lost. It may get the same again.
	Warn func(text string)

	warned map[string]bool
}

// kind returns the kind of a column if it is one of times, and otherwise NoKind.
func (t *TypedTimes) kind(col int) column.TextKind {
	if k := t.Kinds.At(col).Shown(); k.IsTime() {
		return k
	}
	return column.NoKind
}

// number returns the number for a string of a column. ok is false if it becomes NULL.
func (t *TypedTimes) number(col int, name, text string) (n int64, ok bool) {
	unit, lost := times.Micro, "digits beyond microseconds are"
	if t.kind(col) == column.Date {
		unit, lost = times.Day, "times of day are"
	}
	at, ok := t.Kinds.At(col).Time(text)
	if !ok {
		t.warn(name, "texts that are no times became NULL", text)
		return 0, false
	}
	n, _ = unit.Number(at)
	if at.Clock = false; unit.Time(n) != at {
		t.warn(name, lost+" left out", text)
	}
	return n, true
}

func (t *TypedTimes) warn(name, what, text string) {
	if t.warned[name+what] || t.Warn == nil {
		return
	}
	if t.warned == nil {
		t.warned = map[string]bool{}
	}
	t.warned[name+what] = true
	t.Warn(fmt.Sprintf("column %s: %s, as in %s", name, what, times.Quote(text)))
}

// Schema returns the schema of what Record makes of records with the schema texts.
func (t *TypedTimes) Schema(texts *arrow.Schema) *arrow.Schema {
	fields := texts.Fields()
	for i := range fields {
		switch t.kind(i) {
		case column.Date:
			fields[i].Type = arrow.FixedWidthTypes.Date32
		case column.Timestamp:
			fields[i].Type = arrow.FixedWidthTypes.Timestamp_us
		}
	}
	return arrow.NewSchema(fields, nil)
}

// Record returns r with typed times. It takes ownership of r.
func (t *TypedTimes) Record(r arrow.RecordBatch) arrow.RecordBatch {
	if t.Kinds == nil {
		return r
	}
	defer r.Release()
	schema, columns := t.Schema(r.Schema()), append([]arrow.Array(nil), r.Columns()...)
	for i, c := range columns {
		texts, ok := c.(*array.String)
		if !ok || t.kind(i) == column.NoKind {
			continue
		}
		if typ := schema.Field(i).Type; t.kind(i) == column.Date {
			columns[i] = timeArray[int32](t, i, r.ColumnName(i), texts, typ)
		} else {
			columns[i] = timeArray[int64](t, i, r.ColumnName(i), texts, typ)
		}
		defer columns[i].Release()
	}
	return array.NewRecordBatch(schema, columns, r.NumRows())
}

// timeArray converts column i to the type typ, whose values are T. It avoids array.NewBuilder,
// which links the builders of all types.
func timeArray[T int32 | int64](t *TypedTimes, i int, name string, texts *array.String, typ arrow.DataType) arrow.Array {
	values, valid, nulls := make([]T, texts.Len()), make([]byte, (texts.Len()+7)/8), texts.Len()
	for row := range values {
		if texts.IsNull(row) {
			continue
		}
		if n, ok := t.number(i, name, texts.Value(row)); ok {
			values[row] = T(n)
			valid[row>>3] |= 1 << (row & 7)
			nulls--
		}
	}
	buffers := []*memory.Buffer{memory.NewBufferBytes(valid), memory.NewBufferBytes(arrow.GetBytes(values))}
	return array.MakeFromData(array.NewData(typ, len(values), buffers, nil, nulls, 0))
}

// TextOfArrow returns a value that is not NULL as the text that it has when it is read from a file.
func TextOfArrow(a arrow.Array, i int) string {
	return string(stringAppender(arrow.Field{}, a)(nil, i))
}
