package plan

import (
	"context"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Read returns the rows of a text file or a Foreign table while it is read. Nothing is known of
// them before, not even their number. So rules take only estimates from its sample, and no facts.
type Read struct {
	File     Streamer
	Sample   *Scan // a scan of File, without a filter; it has the columns of the Read
	Estimate int64 // the expected number of rows
}

// Streamer is a Table with the first rows of a file.
type Streamer interface {
	Table
	// Stream reads the columns of s from the whole file, and returns after the last call of emit.
	// Several goroutines call emit. The chunks are numbered from 0 on, in the order of the rows.
	// Their arrays may be Reused once emit has returned.
	Stream(ctx context.Context, s *Scan, emit func(number, rows int, arrays []*column.Array) error) error
}

// PrefilteredStreamer is a Streamer that can save work on the rows that a query will discard.
type PrefilteredStreamer interface {
	// StreamWith is Stream, but a row that f does not keep may have NULL in other columns than those
	// of f. f may be nil.
	StreamWith(ctx context.Context, s *Scan, f Prefilter, emit func(number, rows int, arrays []*column.Array) error) error
}

// Prefilter tells from some columns of a Read which rows the query may need.
type Prefilter interface {
	// Columns returns the positions of these columns.
	Columns() []int
	// New returns the test for one goroutine.
	New() KeepRows
}

// KeepRows takes an array for each column of a Prefilter, with up to vector.Size rows. It returns
// the rows to keep, which are valid until the next call. ok is false if it cannot tell.
type KeepRows func(rows int, arrays []*column.Array) (kept []int32, ok bool)

// Fields returns the columns that are read.
func (n *Read) Fields() []column.Field { return n.Sample.Fields() }

// Inputs returns nothing: a Read is a leaf.
func (n *Read) Inputs() []Node { return nil }

// WithInputs returns n.
func (n *Read) WithInputs([]Node) Node { return n }

// String names the file and the columns.
func (n *Read) String() string {
	line := "Read " + names.Show(n.Sample.Table.Name()) + " (" + strings.Join(NamesOf(n), ", ") + ")"
	if f, ok := n.File.(Foreign); ok && f.Pushed() != "" {
		line += fmt.Sprintf(", pushed down:%.1000s", f.Pushed())
	}
	return line
}

// ReadInstead returns n with a Read of an estimated number of rows from a file in place of its scan
// of t.
func ReadInstead(n Node, t Table, file Streamer, rows int64) Node {
	return Transform(n, func(n Node) Node {
		s, ok := n.(*Scan)
		if !ok || s.Table != t {
			return n
		}
		return &Read{file, &Scan{Table: file, Cols: s.Cols, Kinds: s.Kinds, AsNumbers: s.AsNumbers}, rows}
	})
}

// Foreign is a table of another system. It has no sample, so only a Read can read it.
type Foreign interface {
	Streamer
	// Push returns the table for a Read of s of which only those rows are needed that pass a
	// filter, which may be nil, and only limit of them unless that is negative. It may still have
	// others.
	Push(s *Scan, filter Expr, limit int64) Foreign
	// Pushed returns the clauses that the other system gets, each after a blank, for EXPLAIN.
	Pushed() string
}

// IsStream reports whether t would make its leaves while it is read.
func IsStream(t Table) bool {
	_, ok := t.(Streamer)
	return ok
}
