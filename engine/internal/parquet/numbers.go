package parquet

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/times"
)

// Kinds returns the kinds that the schema gives to the columns.
func (f *File) Kinds() (kinds collate.Kinds) {
	for i, n := range f.columns {
		switch {
		case !n.flat():
		case n.logical == date:
			kinds.Set(i, collate.Date)
		case n.logical == timestamp, n.kind == int96s:
			kinds.Set(i, collate.Timestamp)
		}
	}
	return kinds
}

// notes returns the Notes of dates or timestamps between two bounds, and nil for other columns.
func (n *node) notes(least, greatest string, rows int) *times.Notes {
	form, unit := times.Full, times.Micro
	switch {
	case n.logical == date:
		form, unit = times.Date, times.Day
	case n.logical != timestamp:
		return nil
	case n.unit == 3:
		unit = times.Milli
	}
	first, ok := times.Parse(least, 0)
	last, ok2 := times.Parse(greatest, 0)
	if !ok || !ok2 {
		return nil
	}
	lo, _ := unit.Number(first)
	hi, _ := unit.Number(last)
	return times.OfOneForm(form, unit, lo, hi, int64(rows))
}

// ReadNumbers appends the numbers of a column whose ChunkStats have Times to b, a Builder of INTs.
func (f *File) ReadNumbers(ctx context.Context, chunk, col int, b *column.Builder) error {
	n := *f.columns[col]
	n.numbers = true
	return f.read(ctx, &n, chunk, b)
}

// toMicros turns nanoseconds into microseconds, which is what their strings show.
func (v *values) toMicros() {
	for i, x := range v.ints {
		v.ints[i], _ = calendar.Divide(x, 1000)
	}
}
