package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// sampleWindows is the number of batches that Sample looks at. It takes some 0.1 ms.
const sampleWindows = 8

// sampleRoom is the number of bytes that the strings of a filter may take in a batch.
const sampleRoom = 1 << 20

// Sample is an optimize.Sampler that uses rows from all parts of the table, or from one chunk of a
// file. It calls count with a scan of the chunks that have them, which must add up the results of
// CountSample. It does not run functions of the user's program.
func Sample(s *plan.Scan, count func(*plan.Scan) (rows, passed int)) (part float64, ok bool) {
	plan.Walk(s.Filter, func(e plan.Expr) bool {
		c, is := e.(*plan.Call)
		_, subquery := e.(*plan.Subquery)
		ok = ok || subquery || is && (c.Func.IsUser() || c.Func.Varies != function.Never)
		return !ok
	})
	if ok {
		return 0, false
	}
	if search := searchKeys(s, nil); search != nil {
		if fraction, known := search.Selectivity(); known {
			return min(1, fraction*float64(s.Table.Rows())/float64(max(s.Rows(), 1))), true
		}
	}
	all, some := s.ChunkList(), *s
	some.Chunks = make([]int, min(len(all), sampleWindows))
	if s.Table.Traits().ReadsFile {
		some.Chunks = some.Chunks[:1]
	}
	for i := range some.Chunks {
		some.Chunks[i] = all[(2*i+1)*len(all)/(2*len(some.Chunks))]
	}
	rows, passed := count(&some)
	if passed == 0 && len(some.Chunks) == 1 && len(all) > 1 { // the other chunks may be unlike it
		return 0, false
	}
	return max(0.5, float64(passed)) / float64(rows), rows > 0
}

// SampleTogether calls sample for scans of files, with as many workers as the budget has room for.
// After a failure it leaves out the rest.
func SampleTogether(ctx context.Context, o Options, scans []*plan.Scan, sample func(i int)) {
	workers := o.ThreadCount()
	for i := 0; i < len(scans) && o.Memory != nil; i++ {
		workers = schedule.Workers(workers, o.Memory.limit, sourceBytes(scans[i], o.Memory.limit))
	}
	_ = task.ForEach(ctx, workers, len(scans), func(_ context.Context, _, i int) error {
		sample(i)
		return nil
	})
}

// CountSample runs the filter of s over the rows of its sample that are in own, some of its chunks,
// if these fit in memory.
func CountSample(ctx context.Context, s *plan.Scan, own []int) (rows, passed int, err error) {
	var read, cols []int // the filter's columns, as indexes in the scan and in the table
	plan.Walk(s.Filter, func(e plan.Expr) bool {
		if x, is := e.(*plan.Column); is && !slices.Contains(read, x.Index) {
			read, cols = append(read, x.Index), append(cols, s.Cols[x.Index])
		}
		return true
	})
	filter, arrays := eval.New(s.Filter), make([]*column.Array, len(s.Cols))
	chunks, total := s.ChunkList(), int(s.Rows())
	var cursor column.Cursor
	packed, _ := s.Table.(contract.CursorTable)
	if packed != nil {
		cursor = newCursor(ctx, packed, sampleWindows*vector.Size)
		defer cursor.Close()
	}
	loaded := -1 // the chunk of which arrays have all rows
	for w := range sampleWindows {
		// The windows lie in the middle of equal ranges of the chunks.
		at := (2*w + 1) * len(chunks)
		chunk := chunks[at/(2*sampleWindows)]
		if !slices.Contains(own, chunk) || !fitsStatement(ctx, s, chunk, cols...) {
			continue
		}
		all, small := s.Table.ChunkRows(chunk), len(chunks) <= sampleWindows/2
		lo := all * (at % (2 * sampleWindows)) / (2 * sampleWindows)
		size := min(vector.Size, all-lo)
		var window []int32 // the rows to unpack, unless the whole chunk is read
		if cursor != nil && !small && size > 0 && slices.ContainsFunc(cols, func(col int) bool { return !packed.Cached(chunk, col) }) {
			window, lo = vector.Range(lo, lo+size), 0
		}
		if t := remoteTable(s.Table); t != nil && chunk != loaded {
			prefetch.Fetch(appendRanges(nil, t, s, chunk, read, all))
		}
		for k := 0; k < len(read) && (chunk != loaded || window != nil); k++ {
			i := read[k]
			if window != nil {
				arrays[i], err = readColumn(ctx, s, cursor, chunk, i, window)
			} else {
				arrays[i], err = s.Column(ctx, chunk, i)
			}
			if err != nil {
				return 0, 0, err
			}
		}
		loaded = chunk
		if window != nil {
			loaded = -1
		}
		var b vector.Batch
		b.SetWindow(arrays, lo, size)
		if small && all > 0 {
			// A small table is often sorted, as a calendar is. Windows would miss most of its
			// ranges.
			b.SetWindow(arrays, 0, all)
			b.Select(scattered(all, min(all, max(1, len(chunks)*all*vector.Size/2/total), vector.Size), w))
		}
		b.Stop = ctx.Err
		b.Within(vector.ShortRoom(sampleRoom))
		n, err := filter.Count(&b)
		if err != nil {
			return 0, 0, err
		}
		rows, passed = rows+b.Len(), passed+n
	}
	return rows, passed, nil
}

// scattered returns n of the rows below all, at equal distances, and others for each window.
func scattered(all, n, window int) []int32 {
	rows := make([]int32, n)
	for i := range rows {
		rows[i] = int32(i*all/n + (window*5+i)%sampleWindows*(all/n)/sampleWindows)
	}
	return rows
}
