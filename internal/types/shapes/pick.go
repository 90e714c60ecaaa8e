package shapes

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Pick is a.Gather for rows of which some may be negative. Those become NULL.
func Pick(a *column.Array, rows []int32) *column.Array {
	if !slices.ContainsFunc(rows, func(row int32) bool { return row < 0 }) {
		return a.Gather(rows)
	}
	hasFixedWidth := a.Type == column.Int || a.Type == column.Float || a.Dict != nil
	if hasFixedWidth && a.N > 0 && a.Spelling == nil {
		return pickFixed(a, rows)
	}
	present, places := make([]int32, 0, len(rows)), make([]int32, len(rows))
	for i, row := range rows {
		if row >= 0 {
			present = append(present, row)
			places[i] = int32(len(present))
		}
	}
	return Concat([]*column.Array{column.NewNulls(1), a.Gather(present)}).Gather(places)
}

// pickFixed is Pick for numbers and codes.
func pickFixed(a *column.Array, rows []int32) *column.Array {
	r := a.Gather(nil)
	r.N, r.Valid = len(rows), make([]byte, (len(rows)+7)/8)
	r.I8, r.I16, r.I32 = pickOrZero(a.I8, rows), pickOrZero(a.I16, rows), pickOrZero(a.I32, rows)
	r.C8, r.C16, r.C32 = pickOrZero(a.C8, rows), pickOrZero(a.C16, rows), pickOrZero(a.C32, rows)
	r.I64, r.F64 = pickOrZero(a.I64, rows), pickOrZero(a.F64, rows)
	nulls := 0
	for i, row := range rows {
		if row < 0 || a.IsNull(int(row)) {
			nulls++
		} else {
			r.Valid[i>>3] |= 1 << (i & 7)
		}
	}
	r.Stats.Rows, r.Stats.Nulls = int64(r.N), int64(nulls)
	return r
}

// pickOrZero returns some values, or nil if there are none to choose from.
func pickOrZero[T any](values []T, rows []int32) []T {
	if len(values) == 0 {
		return nil
	}
	picked := make([]T, len(rows))
	for i, row := range rows {
		if row >= 0 {
			picked[i] = values[row]
		}
	}
	return picked
}
