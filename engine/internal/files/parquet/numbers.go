package parquet

import (
	"context"
	"encoding/binary"
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// TimeUnit returns the unit in which a column stores dates or timestamps, and 0 for other columns.
func (f *File) TimeUnit(col int) times.Unit { return f.columns[col].timeUnit() }

func (n *node) timeUnit() times.Unit {
	if !n.flat() || n.take != 0 {
		return 0
	}
	return n.storedUnit()
}

// storedUnit is timeUnit for any leaf.
func (n *node) storedUnit() times.Unit {
	switch {
	case n.kind == int96s:
		return times.Nano
	case n.logical == date:
		return times.Day
	case n.logical == timestamp:
		return times.Second / times.Unit(math.Pow10(n.unit))
	}
	return 0
}

// notes returns the Notes of dates or timestamps between two bounds, and nil for other columns.
func (n *node) notes(least, greatest string, rows int) *times.Notes {
	unit := n.timeUnit()
	if unit == 0 {
		return nil
	}
	first, isFirst := times.Parse(least, 0)
	last, isLast := times.Parse(greatest, 0)
	lo, hasLo := unit.Number(first)
	hi, hasHi := unit.Number(last)
	if !isFirst || !isLast || !hasLo || !hasHi {
		return nil
	}
	return typetext.TimeNotes(unit, lo, hi, rows)
}

// DecodeTimes is Decode for a column with a TimeUnit. The array HasNumbers, even if the footer has
// no bounds for them. It is nil if a value is beyond the years that a times.Scale has.
func (f *File) DecodeTimes(ctx context.Context, d *Decoder, chunk, col int, rows []int32) (a *column.Array, err error) {
	units := []times.Unit{f.TimeUnit(col)}
	if f.columns[col].kind == int96s { // no unit holds all of them
		units = []times.Unit{times.Micro, times.Nano}
	}
	for _, unit := range units {
		err = f.read(ctx, d, chunk, col, rows, unit, func() { a = typetext.TimeArray(d.array(false), unit) })
		if !errors.Is(err, errNoNumber) {
			return a, err
		}
	}
	return nil, nil
}

// errNoNumber says that a timestamp cannot be counted in the unit that was asked for.
var errNoNumber = errors.New("a timestamp has no number in this unit")

// int96 returns the day since 1970-01-01 and the nanoseconds of a timestamp that is stored as the
// nanoseconds of a day, and the Julian number of the day.
func int96(value []byte) (day, nanos int64) {
	const epoch = 2440588
	return int64(int32(binary.LittleEndian.Uint32(value[8:]))) - epoch, int64(binary.LittleEndian.Uint64(value))
}

// countInt96s makes numbers in a unit of such timestamps.
func (v *values) countInt96s(unit times.Unit) error {
	numbers := v.makeInts(len(v.start))
	for i, at := range v.start {
		day, nanos := int96(v.text[at:])
		t := times.Nano.Time(nanos)
		t.Sec += times.Day.Time(day).Sec
		n, ok := unit.Number(t)
		if !ok || day < calendar.First || day > calendar.Last || unit == times.Micro && t.Nano%1000 != 0 {
			return errNoNumber
		}
		numbers[i] = n
	}
	v.start, v.end = v.start[:0], v.end[:0]
	return nil
}
