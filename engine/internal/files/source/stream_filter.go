package source

import (
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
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
// It resets the late columns.
func (s *stream) newRowFilters(scan *plan.Scan, leaves *leafReader, f plan.Prefilter) func() readoptions.RowFilter {
	s.late = map[int]*atomic.Bool{}
	if f == nil {
		return nil
	}
	cols, kinds := pick(scan.Cols, f.Columns()), s.Kinds()
	if slices.ContainsFunc(cols, func(col int) bool { return col >= len(s.fields) || kinds.At(col).IsNested() }) {
		return nil
	}
	for _, col := range leaves.read {
		isPlainText := sqltype.NewType(s.fields[col].Type, kinds.At(col)).IsOnly(column.String)
		if isPlainText && !slices.Contains(cols, col) && !leaves.hasLeavesOf(col) {
			s.late[col] = new(atomic.Bool)
		}
	}
	if len(s.late) == 0 {
		return nil
	}
	return func() readoptions.RowFilter { return &rowFilter{s, scan, f.Columns(), cols, f.New()} }
}

func (f *rowFilter) Columns() []int { return f.cols }

func (f *rowFilter) HasTimes(col int) bool { return f.Kinds().At(col).Of.IsTime() }

// IsLate waits for the first values of a column, which decide whether it has times. If the sample
// had enough of them, the rows after it need not wait.
func (f *rowFilter) IsLate(col int, offset int64) bool {
	if f.late[col] == nil {
		return false
	}
	isAfterSample := offset >= f.first*(f.rowBytes+1)
	return f.late[col].Load() || isAfterSample && f.times.Profile(col).First.IsSettled()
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

// noteFirstValues makes columns late once the rows so far have shown that they have no times.
func (s *stream) noteFirstValues(r *sor.Report) {
	for col, isLate := range s.late {
		_, isGiven := r.Kinds[col]
		isLate.Store(isGiven || r.SQL.Times.Profile(col).First.IsSettled())
	}
}
