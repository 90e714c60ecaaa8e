package sorting

import (
	"iter"
	"slices"
	"sort"
)

// Sort is slices.SortFunc.
func Sort[T any](s []T, compare func(a, b T) int) {
	sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sorted is slices.SortedStableFunc.
func Sorted[T any](all iter.Seq[T], compare func(a, b T) int) []T {
	s := slices.Collect(all)
	Stable(s, compare)
	return s
}

// Stable is slices.SortStableFunc.
func Stable[T any](s []T, compare func(a, b T) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}
