package sql

import (
	"iter"

	"github.com/eau2db/eau2/internal/tables/names"
)

// columnIndex finds the columns of a wide scope by their names. Without it, a statement that names
// all columns would take quadratic time.
type columnIndex struct {
	of       []scopeCol       // the columns that the maps describe
	columns  map[string][]int // the keys come from foldKey
	tables   map[string]bool  // likewise
	searches int              // the number of searches so far
}

// An index pays from this many columns and searches on.
const (
	indexedColumns  = 64
	indexedSearches = 16
)

// indexed counts a search, and reports whether the index of sc can answer it.
func (sc *scope) indexed() bool {
	if len(sc.cols) < indexedColumns {
		return false
	}
	x := &sc.index
	if len(x.of) == len(sc.cols) && &x.of[0] == &sc.cols[0] {
		return true
	}
	x.searches++
	if x.searches < indexedSearches {
		return false
	}
	*x = columnIndex{of: sc.cols, columns: make(map[string][]int, len(sc.cols)), tables: map[string]bool{}}
	for i, c := range sc.cols {
		key := names.Fold(c.name)
		x.columns[key] = append(x.columns[key], i)
		x.tables[names.Fold(c.table)] = true
	}
	return true
}

// candidates yields, in order, the indexes of the columns that may have a name.
func (sc *scope) candidates(name string) iter.Seq[int] {
	return func(yield func(int) bool) {
		if sc.indexed() {
			for _, i := range sc.index.columns[names.Fold(name)] {
				if !yield(i) {
					return
				}
			}
			return
		}
		for i := range sc.cols {
			if !yield(i) {
				return
			}
		}
	}
}
