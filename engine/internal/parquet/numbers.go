package parquet

import (
	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/times"
)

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

// toMicros turns nanoseconds into microseconds, which is what their strings show.
func (v *values) toMicros() {
	nanos := v.ints
	for i := range v.makeInts(len(nanos)) {
		v.ints[i], _ = calendar.Divide(nanos[i], 1000)
	}
}
