package format

import (
	"context"
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// HasNanos reports whether a Reader has a column or a leaf of timestamps in nanoseconds.
func HasNanos(r Reader) bool {
	for col := range len(r.Fields()) + len(r.Leaves()) {
		if r.TimeUnit(col) == times.Nano {
			return true
		}
	}
	return false
}

// ColumnsPerRead returns the greatest number of columns that a Reader from Open or OpenTable reads
// when it is asked for one.
func ColumnsPerRead(r Reader) int {
	switch r := r.(type) {
	case named:
		return ColumnsPerRead(r.Reader)
	case numbered:
		return ColumnsPerRead(r.Reader)
	case *arrowReader:
		return len(r.fields)
	case *multiFile:
		most := 1
		for _, file := range r.readers {
			most = max(most, ColumnsPerRead(file))
		}
		return most
	}
	return 1
}

func (t *multiFile) TimeUnit(col int) (finest times.Unit) {
	for file, r := range t.readers {
		from, constant := t.locate(file, col)
		if from < 0 && !constant.Valid {
			continue
		}
		if from < 0 || r.TimeUnit(from) == 0 || TypeOf(t, col) != column.String {
			return 0
		}
		finest = finest.Common(r.TimeUnit(from))
	}
	return finest
}

func (t *multiFile) DecodeTimes(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	c := t.chunks[chunk]
	from, _ := t.locate(c.file, col)
	if from < 0 {
		return t.Decode(ctx, d, chunk, col, rows)
	}
	a, err := t.readers[c.file].DecodeTimes(ctx, d, c.chunk, from, rows)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.names[c.file], err)
	}
	return a, nil
}

func (r *arrowReader) TimeUnit(col int) times.Unit {
	if col >= len(r.fields) {
		return 0
	}
	return unitOf(r.schema.Field(col).Type)
}

func (r *arrowReader) DecodeTimes(ctx context.Context, _ *parquet.Decoder, chunk, col int, _ []int32) (a *column.Array, err error) {
	err = r.readRows(ctx, chunk, col, func(all arrow.Array, lo, hi int) { a = timesOfArrow(all, lo, hi) })
	return a, err
}

// unitOf returns what eau2 counts for an Arrow type of dates or timestamps, and 0 for other types.
func unitOf(typ arrow.DataType) times.Unit {
	switch t := typ.(type) {
	case *arrow.Date32Type, *arrow.Date64Type:
		return times.Day
	case *arrow.TimestampType:
		return times.Unit(t.Unit.Multiplier())
	}
	return 0
}

// timesOfArrow returns the rows lo to hi of dates or timestamps as typetext.TimeArray does. It
// returns nil for other types.
func timesOfArrow(a arrow.Array, lo, hi int) *column.Array {
	b := column.NewBuilder(column.Int, nil)
	b.Brief()
	switch a := a.(type) {
	case *array.Date32:
		appendInts(b, a.Date32Values()[lo:hi])
	case *array.Date64:
		days := b.ExtendInts(hi - lo)
		for i, millis := range a.Date64Values()[lo:hi] {
			days[i], _ = calendar.Divide(int64(millis), int64(times.Day/times.Milli))
		}
	case *array.Timestamp:
		appendInts(b, a.TimestampValues()[lo:hi])
	default:
		return nil
	}
	for i := lo; i < hi && a.NullN() > 0; i++ {
		if a.IsNull(i) {
			b.SetNull(i - lo)
		}
	}
	ints := b.Finish()
	ints.Transient = true
	return typetext.TimeArray(ints, unitOf(a.DataType()))
}

// timeVector returns the rows lo to hi of dates or timestamps as a vector with Times. It returns
// nil for other types, and if a value is infinite or has no number.
func timeVector(a arrow.Array, lo, hi int) *vector.Vec {
	if unitOf(a.DataType()) == 0 {
		return nil
	}
	rows := timesOfArrow(a, lo, hi)
	if rows == nil || slices.ContainsFunc(rows.Stats.Times.Forms, times.Form.Verbatim) {
		return nil
	}
	scale := times.ScaleOf([]*times.Notes{rows.Stats.Times})
	if scale == nil {
		return nil
	}
	var numbers, v vector.Vec
	rows.Type = column.Int
	vector.Load(&numbers, rows, 0, rows.N, nil)
	v.SetTimes(scale, &numbers, nil)
	return &v
}
