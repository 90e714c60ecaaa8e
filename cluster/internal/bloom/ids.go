package bloom

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

const (
	sampleRows             = 32
	minIDBytes, maxIDBytes = 8, 64
	// minIDGap is the mean distance between the INTs of an array from which a filter is made. It
	// then excludes the array for most numbers within its bounds.
	minIDGap = 8
)

// Sample returns some evenly spread rows of a that are not NULL, in ascending order.
func Sample(a *column.Array) (rows []int32) {
	for i := range sampleRows {
		row, end := i*a.N/sampleRows, (i+1)*a.N/sampleRows
		for row < end && a.IsNull(row) {
			row++
		}
		if row < end {
			rows = append(rows, int32(row))
		}
	}
	return rows
}

// LooksLikeIDs reports whether the rows of a Sample of INTs or strings are scattered ids. distinct
// estimates the distinct values of their array. Sorted values and times are found by their bounds,
// and few queries look for a whole text.
func LooksLikeIDs(sample *column.Array, distinct int) bool {
	var values []column.Value
	for row := range sample.N {
		if v := sample.Value(row); v.Int != 0 || len(v.Str) >= minIDBytes { // 0 or "-" is no id
			values = append(values, v)
		}
	}
	n, ascents, descents, texts := len(values), 0, 0, 0
	for i := 1; i < n; i++ {
		if order := values[i].Compare(values[i-1]); order > 0 {
			ascents++
		} else if order < 0 {
			descents++
		}
		if s := values[i].Str; len(s) > maxIDBytes || strings.Contains(s, " ") {
			texts++
		}
	}
	if min(ascents, descents) <= n/8 || texts > n/8 {
		return false
	}
	if sample.Type == column.String {
		return true
	}
	slices.SortFunc(values, column.Value.Compare)
	lo, hi := float64(values[n/8].Int), float64(values[n-1-n/8].Int)
	return hi-lo >= max(minIDGap*float64(distinct), math.Abs(hi)/16) // times since 1970 are close for their size
}

// Distinct estimates the number of different hashes. It counts the smallest ones, and so finds all
// rows of a value wherever they are.
func Distinct(hashes []uint64) int {
	share := 1 + len(hashes)/2048
	limit := math.MaxUint64 / uint64(share)
	var smallest []uint64
	for _, h := range hashes {
		if h <= limit {
			smallest = append(smallest, h)
		}
	}
	slices.Sort(smallest)
	return len(slices.Compact(smallest)) * share
}
