package source

import (
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// rowFilter passes the values of a reader to the plan.Prefilter of a stream. It implements
// readoptions.RowFilter.
type rowFilter struct {
	*stream
	scan      *plan.Scan
	positions []int // those of the Prefilter's columns in the scan
	cols      []int // the same in the file
	keep      plan.KeepRows
}

// newRowFilters returns the hook for a reader of some columns, or nil if none of them can be late.
// It resets the counts of the late columns.
func (s *stream) newRowFilters(scan *plan.Scan, leaves *leafReader, f plan.Prefilter) func() readoptions.RowFilter {
	s.late = nil
	if f == nil {
		return nil
	}
	cols, kinds := pick(scan.Cols, f.Columns()), s.Kinds()
	if slices.ContainsFunc(cols, func(col int) bool { return col >= len(s.fields) || kinds.At(col).IsNested() }) {
		return nil
	}
	for i, col := range leaves.read {
		isPlainText := sqltype.NewType(s.fields[col].Type, kinds.At(col)).IsOnly(column.String)
		if isPlainText && !slices.Contains(cols, col) && !leaves.hasLeavesOf(col) {
			s.late = s.late.with(col, i, len(s.fields))
		}
	}
	if s.late == nil {
		return nil
	}
	return func() readoptions.RowFilter { return &rowFilter{s, scan, f.Columns(), cols, f.New()} }
}

func (f *rowFilter) Columns() []int { return f.cols }

func (f *rowFilter) HasTimes(col int) bool { return f.Kinds().At(col).Of.IsTime() }

// IsLate waits for the first values of a column, which decide whether it has times.
func (f *rowFilter) IsLate(col int) bool {
	mayBe := col < len(f.late) && f.late[col] != nil // the file may have changed since its sample
	return mayBe && f.late[col].values.Load() >= times.SampleSize
}

func (f *rowFilter) Keep(rows int, arrays []*column.Array) (kept []int32, ok bool) {
	for i, at := range f.positions {
		var err error
		if arrays[i], err = f.viewed(f.scan, at, arrays[i]); err != nil {
			return nil, false // the chunk will give that error
		}
	}
	return f.keep(rows, arrays)
}

// lateColumns has an entry for each column of a file, which is nil unless it may become late.
type lateColumns []*lateColumn

type lateColumn struct {
	position int          // among the statistics of a chunk
	values   atomic.Int64 // those that count for its type, in the chunks before the first missing one
}

func (all lateColumns) with(col, position, width int) lateColumns {
	if all == nil {
		all = make(lateColumns, width)
	}
	all[col] = &lateColumn{position: position}
	return all
}

// count adds the values of the next chunk.
func (all lateColumns) count(stats []column.Stats) {
	for _, c := range all {
		if c != nil {
			c.values.Add(int64(sqltype.SampleOf(stats[c.position]).Seen))
		}
	}
}
