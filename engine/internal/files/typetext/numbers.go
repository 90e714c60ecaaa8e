package typetext

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// TimeNotes returns the Notes of some dates or timestamps of a file, from lo to hi in a unit. It
// returns nil if a times.Scale has no numbers for them.
func TimeNotes(unit times.Unit, lo, hi int64, values int) *times.Notes {
	first, last := max(unit, times.Micro).Bounds()
	if unit == times.Nano {
		_, hasLo := unit.Number(unit.Time(lo))
		_, hasHi := unit.Number(unit.Time(hi))
		if lo <= hi && !(hasLo && hasHi) {
			return nil
		}
	} else if lo < first || hi > last {
		return nil
	}
	form := times.Full
	if unit == times.Day {
		form = times.Date
	}
	return times.OfOneForm(form, unit, lo, hi, int64(values))
}

// TimeArray returns an INT array of the dates or timestamps of a file as a STRING array that
// HasNumbers. Its strings are those of Times. It may share the memory of ints. It is nil if a value
// is beyond the years that a times.Scale has.
func TimeArray(ints *column.Array, unit times.Unit) *column.Array {
	a, values := *ints, ints.N-int(ints.Stats.Nulls)
	a.Type, a.Stats.Min, a.Stats.Max = column.String, column.Null(column.String), column.Null(column.String)
	if lo, hi := ints.Stats.Min, ints.Stats.Max; unit != times.Nano && lo.Valid && hi.Valid {
		if a.Stats.Times = TimeNotes(unit, lo.Int, hi.Int, values); a.Stats.Times != nil {
			return &a
		}
	}
	var v vector.Vec
	vector.Load(&v, ints, 0, ints.N, nil)
	codes, infinities := takeInfinities(v.Int, unit)
	unit = Coarsen(v.Int, unit)
	lo, hi := int64(math.MaxInt64), int64(math.MinInt64)
	for row, n := range v.Int {
		if !v.IsNull(row) && (codes == nil || codes[row] == 0) {
			lo, hi = min(lo, n), max(hi, n)
		}
	}
	if a.Stats.Times = TimeNotes(unit, lo, hi, values); a.Stats.Times == nil {
		return nil
	}
	a.Stats.Times.Forms = append(a.Stats.Times.Forms, infinities...)
	a.Layout, a.I8, a.I16, a.I32, a.I64, a.Forms = column.Int64, nil, nil, nil, v.Int, codes
	return &a
}

// takeInfinities replaces the infinite numbers by 0. It returns their verbatim forms, and the code
// of each row: 0 if it is finite, and else one more than the index of its form. Both may be nil.
func takeInfinities(numbers []int64, unit times.Unit) (codes []int8, forms []times.Form) {
	greatest := int64(math.MaxInt64)
	if unit == times.Day {
		greatest = math.MaxInt32
	}
	for row, n := range numbers {
		name := infinity(n, greatest)
		if name == "" {
			continue
		}
		if codes == nil {
			codes = make([]int8, len(numbers))
		}
		form := times.Form{Tail: name}
		if !slices.Contains(forms, form) {
			forms = append(forms, form)
		}
		numbers[row], codes[row] = 0, int8(1+slices.Index(forms, form))
	}
	return codes, forms
}

// Coarsen turns nanoseconds into microseconds if that loses nothing, because these reach all years.
// It returns the unit that the numbers then have.
func Coarsen(numbers []int64, unit times.Unit) times.Unit {
	if unit != times.Nano || slices.ContainsFunc(numbers, func(n int64) bool { return n%1000 != 0 }) {
		return unit
	}
	for i := range numbers {
		numbers[i] /= 1000
	}
	return times.Micro
}
