package readoptions

import "github.com/eau2db/eau2/column"

// RowFilter tells a reader of text which rows a query will discard. The reader may then give NULL
// for their strings, and need not copy or hash these (late materialization). It still looks at all
// that decides on types and warnings. A RowFilter is for one goroutine.
type RowFilter interface {
	// Columns returns the columns that Keep needs.
	Columns() []int
	// HasTimes reports whether Keep wants one of these as the numbers of times.
	HasTimes(col int) bool
	// IsLate reports whether the strings of a column are needed only for the rows that are kept, from
	// some bytes after the first row's beginning on. Once true, it stays so.
	IsLate(col int, offset int64) bool
	// Keep takes an array for each of Columns, and returns the rows that the query may need, in
	// ascending order. These are valid until the next call. ok is false if it cannot tell.
	Keep(rows int, arrays []*column.Array) (kept []int32, ok bool)
}
