package contract

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// KeyTable is a Table whose chunks can have Bloom filters.
type KeyTable interface {
	Table
	// MaxSearchedKeys returns the number of keys up to which a search is faster than a scan. It is 0
	// if the table gets no filters.
	MaxSearchedKeys() int
	// SearchKeys returns a search for the rows that meet all conditions, or nil if no filter can
	// help.
	SearchKeys(conditions []KeyCondition) KeySearch
}

// KeyCondition says that a column has one of some values. Strings are equal if their bytes are.
type KeyCondition struct {
	Col    int
	Values []column.Value // have the column's type, unless TimeUnit is set
	// TimeUnit is not 0 if the values are the numbers of times, as INTs in this times.Unit.
	TimeUnit int64
	// Collation is not zero if the values are the collation keys of strings of this kind.
	Collation sqltype.Kind
	// AppendKey appends such a key. If ok is false, the string must not be skipped.
	AppendKey func(dst []byte, s string, k sqltype.Kind) (key []byte, ok bool)
}

// KeySearch finds the rows that may have some keys. Any number of goroutines may use it.
type KeySearch interface {
	// Selectivity estimates the fraction of the table's rows that have a key. ok is false if a sample
	// would know better.
	Selectivity() (fraction float64, ok bool)
	// Probe says how to read a chunk. It reads at most some pages of stored filters.
	Probe(ctx context.Context, chunk int) KeyProbe
	// Rows returns the rows of a chunk that may have a key, in ascending order. If ok is false, the
	// chunk must be scanned after all.
	Rows(ctx context.Context, chunk int) (rows []int32, ok bool)
	// Read returns a column of some rows, in new memory. It may have a dictionary of its own.
	Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error)
}

// KeyProbe is what a KeySearch knows of a chunk.
type KeyProbe uint8

// The results of KeySearch.Probe.
const (
	NoFilter     KeyProbe = iota // the chunk must be scanned
	KeysAbsent                   // the chunk has none of the keys
	KeysPossible                 // Rows is quick
	FilterDue                    // Rows first reads the columns of the key, to build the filter
)
