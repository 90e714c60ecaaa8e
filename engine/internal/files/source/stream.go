package source

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

var (
	errScanLimit = errors.New("the rows are far from the start of the file")
	errScale     = errors.New("the first times of the file are not like the others")
)

// streamRows is the number of rows in a chunk of a stream. They are few, so that they stay in the
// processor's cache, and a LIMIT ends it soon.
const streamRows = 1 << 14

// stream is a text file that a query reads without making a table of it. As a table it is the
// sample, with bounds for times that later rows are unlikely to leave.
type stream struct {
	*sample
	file    *file
	used    []int // the columns that the bound plan uses
	maxRows int64 // rows to read, about; 0 for all
	strings bool  // times are not read as numbers

	policy columnfile.CachePolicy // that of the statement
	late   map[int]*atomic.Bool   // has the columns that may become late, and whether they are

	mu     sync.Mutex
	stats  map[int][]column.Stats // the statistics of the read columns, by the numbers of the chunks so far
	rows   int64                  // the rows in those chunks
	report *sor.Report            // the report of the last read, or of its rows so far if the query ended it
	err    error                  // the error of the last read
}

var (
	_ plan.Streamer            = (*stream)(nil)
	_ plan.PrefilteredStreamer = (*stream)(nil)
	_ contract.BufferedTable   = (*stream)(nil)
	_ contract.LeafTable       = (*stream)(nil)
)

// Name returns the path of the file.
func (s *stream) Name() string { return s.name() }

// Traits tells plan.ScaleOf whether times may be read as numbers.
func (s *stream) Traits() contract.Traits {
	traits := s.sample.Traits()
	traits.OnlyTexts, traits.Summaries = s.strings, nil
	return traits
}

func (s *stream) ChunkStats(chunk, col int) column.Stats {
	stats := s.sample.ChunkStats(chunk, col)
	if stats.Times == nil || stats.Times.Unit == 0 {
		return stats
	}
	n, from, to := *stats.Times, 1800, 2400
	if n.Unit == times.Nano { // see Unit.Number
		from, to = 1910, 2190
	}
	for _, year := range [...]int{from, to} {
		at, _ := n.Unit.Number(times.Time{Sec: time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC).Unix()})
		n.Lo, n.Hi = min(n.Lo, at), max(n.Hi, at)
	}
	stats.Times = &n
	return stats
}

// WorkerBytes implements contract.BufferedTable.
func (s *stream) WorkerBytes(_ []int, budget int64) int64 {
	size := readoptions.RowSize{Bytes: s.rowBytes, Columns: len(s.fields)}
	return size.WorkerBytes(size.QueryPart(streamRows, budget))
}

// Stream implements plan.Streamer.
func (s *stream) Stream(ctx context.Context, scan *plan.Scan, emit func(number, rows int, arrays []*column.Array) error) error {
	return s.StreamWith(ctx, scan, nil, emit)
}

// StreamWith implements plan.PrefilteredStreamer.
func (s *stream) StreamWith(
	ctx context.Context, scan *plan.Scan, f plan.Prefilter, emit func(number, rows int, arrays []*column.Array) error,
) error {
	cols := slices.Concat(scan.Cols, s.used)
	leaves := s.newLeafReader(cols)
	o := s.readOptions(ctx, leaves.read)
	o.Use.Shapeless, o.SQL.Hooks.NewRowFilter = leaves.shapeless, s.newRowFilters(scan, leaves, f)
	o.ChunkRows, o.Use.Borrows = streamRows, true
	o.Threads, o.SQL.Hooks.MayStop = exec.Readers(ctx, o.Threads), exec.MayStop(ctx)
	if len(leaves.read) == 0 && !o.SQL.Hooks.MayStop && s.maxRows == 0 {
		o.ChunkRows = column.ChunkRows // they take no memory, and handing a chunk over takes time
	}
	if s.maxRows > 0 {
		o.Threads = 1 // one thread shows the query all rows before the limit is reached
	}
	o.Use.Check = func(r *sor.Report) error {
		s.noteFirstValues(r)
		return s.checkTimes(r, leaves.read)
	}
	o.Use.Stopped = func(r *sor.Report) { s.report = r }
	s.stats, s.rows = map[int][]column.Stats{}, 0
	report, _, err := s.read(ctx, o, func(seq, rows int, arrays []*column.Array) (err error) {
		if err := leaves.split(rows, arrays); err != nil {
			return err
		}
		if err := s.add(seq, rows, cols, arrays); err != nil {
			return err
		}
		for i := range scan.Cols {
			if arrays[i], err = s.viewed(scan, i, arrays[i]); err != nil {
				return err
			}
		}
		return emit(seq, rows, arrays[:len(scan.Cols)])
	})
	if err == nil && !s.sameKinds(cols) {
		err = errSchemaChanged
	}
	if err == nil {
		err = s.checkShapes(report)
	}
	s.err = err
	if err == nil {
		s.report = report
	}
	return err
}

// viewed returns the values that a reader has for column i of a scan, as that returns them.
func (s *stream) viewed(scan *plan.Scan, i int, a *column.Array) (*column.Array, error) {
	if scan.Views != nil && !s.fits(scan.Views[i].Scale, scan.Cols[i], a) {
		return nil, errScale
	}
	a.Transient = true
	return scan.Viewed(i, a)
}

// fits reports whether a scale of a column, which may be nil, has numbers for all values of a.
func (s *stream) fits(scale *times.Scale, col int, a *column.Array) bool {
	if scale == nil || a.Stats.Nulls == int64(a.N) {
		return true
	}
	var notes []*times.Notes
	for c := range s.Chunks() {
		if n := s.ChunkStats(c, col).Times; n != nil {
			notes = append(notes, n)
		}
	}
	both := times.ScaleOf(append(notes, a.Stats.Times))
	return both != nil && both.Encode() == scale.Encode()
}

// add notes a chunk, and returns an error unless the rows so far are like the first.
func (s *stream) add(seq, rows int, cols []int, arrays []*column.Array) error {
	stats := make([]column.Stats, len(arrays))
	for i, a := range arrays {
		stats[i] = column.Stats{Rows: a.Stats.Rows, Nulls: a.Stats.Nulls, Times: a.Stats.Times}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.maxRows > 0 && s.rows > s.maxRows {
		return errScanLimit
	}
	s.stats[seq] = stats
	if seq&(seq-1) == 0 && !s.sameKinds(cols) { // each check scans all chunks
		return errSchemaChanged
	}
	s.rows += int64(rows)
	return nil
}

// sameKinds reports whether the chunks before the first missing one have the kinds of the sample.
// The reader checks all but the order of day and month.
func (s *stream) sameKinds(cols []int) bool {
	kinds := s.Kinds()
	for i, col := range cols {
		all := func(yield func(column.Stats) bool) {
			for n := 0; s.stats[n] != nil && yield(s.stats[n][i]); n++ {
			}
		}
		if s.stats[0] != nil && col < len(s.fields) && !kinds.At(col).IsNested() &&
			s.fields[col].Type == column.String && s.declared[col].Decide(all, all) != kinds.At(col) {
			return false
		}
	}
	return true
}
