package columnfile

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// timedFile is a File for one plan. Some columns of dates or timestamps, for which the file
// has no bounds, have the statistics that a first pass has found, and are read as numbers.
type timedFile struct {
	*File
	stats map[int][]column.Stats // indexed by column and chunk
}

var (
	_ contract.LeafTable    = (*timedFile)(nil)
	_ contract.CursorTable  = (*timedFile)(nil)
	_ contract.HintedCursor = timedCursor{}
)

// maxPassColumns is the number of columns up to which reading all of them once more costs less than
// formatting and parsing one.
const maxPassColumns = 16

// AllowsPass reports whether reading a column once more costs less than parsing its times.
func (f *File) AllowsPass(ctx context.Context) bool {
	fetchesTwice := objstore.Is(f.name) && !CachePolicyOf(ctx).KeepColumns
	return format.ColumnsPerRead(f.Reader) <= maxPassColumns && !fetchesTwice
}

// Of returns the File that t is, also after WithTimes, or else nil.
func Of(t plan.Table) *File {
	if timed, ok := t.(*timedFile); ok {
		return timed.File
	}
	f, _ := t.(*File)
	return f
}

// WithTimes returns f as a table in which those of cols have a times.Scale that lack one only for
// want of statistics. It reads the chunks that lack them, on some threads. It returns nil if there
// are none, or if that would not pay.
func (f *File) WithTimes(ctx context.Context, cols []int, workers int) plan.Table {
	t := &timedFile{f, map[int][]column.Stats{}}
	for _, col := range cols {
		if col >= len(f.Fields()) || f.TimeUnit(col) == 0 || plan.ScaleOf(f, col) != nil {
			continue
		}
		if !f.AllowsPass(ctx) {
			return nil
		}
		if t.stats[col] = f.timeStats(ctx, col, workers); t.stats[col] == nil || plan.ScaleOf(t, col) == nil {
			delete(t.stats, col)
		}
	}
	if len(t.stats) == 0 {
		return nil
	}
	return t
}

// errNoNumbers says that a chunk has times beyond the years of a times.Scale.
var errNoNumbers = errors.New("a column has other times than before")

// decodeTimes is DecodeTimes, with errNoNumbers in place of nil.
func (f *File) decodeTimes(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	a, err := f.DecodeTimes(ctx, d, chunk, col, rows)
	if a == nil && err == nil {
		err = errNoNumbers
	}
	return a, err
}

// timeStats returns the statistics of each chunk of a column with a TimeUnit. It returns nil if a
// chunk has no numbers, or cannot be read; the query reports that when it reads the strings.
func (f *File) timeStats(ctx context.Context, col, workers int) []column.Stats {
	if known, ok := f.measured.Load(col); ok {
		return known.([]column.Stats)
	}
	stats := make([]column.Stats, f.Chunks())
	var next atomic.Int64
	var remote *prefetch.Plan
	if f.isRemote {
		remote = prefetch.NewPlan(ctx, len(stats), func(chunk int) []prefetch.Range {
			if f.ChunkStats(chunk, col).Times != nil || f.Cached(chunk, f.width+col) {
				return nil
			}
			return f.AppendRanges(nil, chunk, col, f.ChunkRows(chunk))
		}, prefetch.Options{Memory: f.memory})
		defer remote.Close()
	}
	g, ctx := task.WithContext(ctx)
	workers = f.limits.Workers(exec.Caps{}.LimitThreads(workers), f.ColumnSize(col))
	for range min(workers, len(stats)) {
		g.Go(func() error {
			cursor := f.Cursor(ctx)
			defer cursor.Close()
			for chunk := int(next.Add(1) - 1); chunk < len(stats); chunk = int(next.Add(1) - 1) {
				if stats[chunk] = f.ChunkStats(chunk, col); stats[chunk].Times != nil {
					continue
				}
				remote.Begin(chunk)
				a, err := cursor.Read(ctx, chunk, f.width+col, nil)
				remote.End(chunk)
				if err != nil {
					return err
				}
				none := column.Null(column.String)
				stats[chunk] = column.Stats{Rows: int64(a.N), Nulls: a.Stats.Nulls, Min: none, Max: none, Loose: true, Times: a.Stats.Times}
			}
			return nil
		})
	}
	if err := g.Wait(); errors.Is(err, errNoNumbers) {
		stats = nil
	} else if err != nil {
		return nil
	}
	f.measured.Store(col, stats)
	return stats
}

// source returns the column of the File that t reads for one of its own.
func (t *timedFile) source(chunk, col int) int {
	if t.stats[col] != nil && t.File.ChunkStats(chunk, col).Times == nil {
		return t.width + col
	}
	return col
}

func (t *timedFile) ChunkStats(chunk, col int) column.Stats {
	if stats := t.stats[col]; stats != nil {
		return stats[chunk]
	}
	return t.File.ChunkStats(chunk, col)
}

func (t *timedFile) Cached(chunk, col int) bool {
	return t.File.Cached(chunk, t.source(chunk, col))
}

func (t *timedFile) Column(ctx context.Context, chunk, col int) (*column.Array, error) {
	return t.File.Column(ctx, chunk, t.source(chunk, col))
}

func (t *timedFile) Cursor(ctx context.Context) column.Cursor {
	return timedCursor{t.File.Cursor(ctx).(*fileCursor), t}
}

// timedCursor is the column.Cursor of a timedFile.
type timedCursor struct {
	*fileCursor
	table *timedFile
}

func (c timedCursor) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	return c.fileCursor.Read(ctx, chunk, c.table.source(chunk, col), rows)
}

func (c timedCursor) ReadRange(ctx context.Context, chunk, col, lo, n int, rows []int32) (*column.Array, error) {
	return c.fileCursor.ReadRange(ctx, chunk, c.table.source(chunk, col), lo, n, rows)
}

func (c timedCursor) Seekable(chunk, col int) bool {
	return c.fileCursor.Seekable(chunk, c.table.source(chunk, col))
}
