package exec

import (
	"runtime"
	"slices"
	"sort"
	"sync"
	"weak"

	"github.com/eau2db/eau2/column"
)

// lowerBound says that the filter of a scan drops the rows with less than from in an INT column.
// The strays of a sorted chunk are its last few rows, and a binary search finds them.
type lowerBound struct {
	column int
	from   int64
}

// firstRow returns a row of some cached arrays before which none passes. b may be nil.
func (b *lowerBound) firstRow(arrays []*column.Array) int {
	if b == nil || !isSorted(arrays[b.column]) {
		return 0
	}
	a := arrays[b.column]
	return sort.Search(a.N, func(row int) bool { return a.Value(row).Int >= b.from }) &^ 63 // a whole word of a bitmap
}

// sortedArrays has the results of isSorted, by weak pointers, for as long as the arrays exist.
var sortedArrays sync.Map

// isSorted reports whether a has ascending INTs and no NULL.
func isSorted(a *column.Array) bool {
	if a.Type != column.Int || a.Valid != nil || a.Reused {
		return false
	}
	key := weak.Make(a)
	if sorted, ok := sortedArrays.Load(key); ok {
		return sorted.(bool)
	}
	sorted := slices.IsSorted(a.I8) && slices.IsSorted(a.I16) && slices.IsSorted(a.I32) && slices.IsSorted(a.I64)
	sortedArrays.Store(key, sorted)
	runtime.AddCleanup(a, sortedArrays.Delete, any(key))
	return sorted
}
