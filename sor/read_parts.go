package sor

import (
	"context"
	"io"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// maxStreamPart limits the usual part of a stream, whose whole text is in memory.
const maxStreamPart = 32 << 20

// budget returns the bytes of o.Memory, or 0 if there is no limit.
func (o *Options) budget() int64 {
	if o.Memory == nil {
		return 0
	}
	return o.Memory.Limit()
}

// sizeParts returns the bytes of a part, and decides how many workers read at a time.
func (rd *reader) sizeParts() (part int64) {
	o := &rd.o
	size := readoptions.RowSize{Bytes: rd.schema.RowBytes, Columns: len(rd.schema.Fields), Stored: o.Use == nil}
	switch {
	case o.part > 0:
		part = int64(o.part)
	case o.streams():
		part = size.QueryPart(o.ChunkRows, o.budget())
	default:
		part = size.LoadPart(o.ChunkRows, o.budget(), o.Threads)
	}
	rd.workers = schedule.Workers(o.Threads, o.budget(), size.WorkerBytes(part))
	rd.workerFree = 2 * accountFree / int64(max(rd.workers, 2))
	if o.streams() { // the query has reserved so much
		rd.workerFree = max(rd.workerFree, size.WorkerBytes(part))
	}
	return part
}

// runWorkers reads the slice in parts of about chunk bytes. before is the number of line breaks
// before the slice of a stream.
func (rd *reader) runWorkers(ctx context.Context, state *runningTotal, chunk int64) (before int64, err error) {
	g, gctx := task.WithContext(ctx)
	var source parts
	var start *task.SlowStart
	workers, first := rd.workers, rd.workers
	switch {
	case rd.o.SQL.Hooks.Hand != nil:
		st := newStream(state, workers+1)
		source = st
		g.Go(func() error { return rd.receive(gctx, st) })
	case rd.in.source != nil:
		r := rd.ranges(state, chunk)
		defer rd.prefetchRanges(ctx, r).Close()
		source, workers = r, int(min(int64(workers), r.count()))
		if r.remote == nil {
			first = workersFor(r.end - r.pos)
		} else if rd.o.SQL.Hooks.MayStop {
			start = task.NewSlowStart(workers) // each would fetch a part
		}
	default:
		const most = 8 // workers are faster than any stream, and each has a part in memory
		workers = min(workers, most)
		st := newStream(state, workers+1)
		source = st
		g.Go(func() (err error) {
			before, err = rd.runStream(gctx, st, int(min(chunk, maxStreamPart)), rd.o.Restart == nil)
			return err
		})
	}
	var all *crew
	all = newCrew(workers, func(w int) {
		g.Work(gctx, func(ctx context.Context) error {
			if !start.Wait(ctx, w) {
				return ctx.Err()
			}
			return newWorker(rd).run(ctx, source, start, all)
		})
	})
	all.growTo(first)
	err = g.Wait()
	return before, err
}

// runStream reads the text from its beginning and hands out its parts. last is as for open.
func (rd *reader) runStream(ctx context.Context, st *stream, targetBytes int, last bool) (before int64, err error) {
	var text io.Reader = &sourceReader{source: rd.in.source}
	if rd.in.source == nil {
		if text, err = rd.open(ctx, last); err != nil {
			return 0, err
		}
	}
	text, end := rd.prefetchStream(ctx, text)
	defer end()
	if rd.layout.Format == CSV {
		st.cutter = newCutter(rd)
	}
	return st.run(ctx, &interrupted{ctx, text}, rd.from(), &rd.o, targetBytes)
}

// expectPart prepares the builders for the rest of the part, once enough of its rows have shown
// what these are like. Growing step by step would touch five times as much memory.
func (w *worker) expectPart(v *vector) {
	const enough = 1 << 10
	rows := int64(w.builders[0].Len())
	if w.partBytes == 0 || rows < enough {
		return
	}
	read := w.tally.bytes + int64(v.lines[v.n-1].hi+1-w.block.lo)
	budgeted := w.partBytes / max(w.rd.schema.RowBytes, 1) * 9 / 8
	n := min(rows*w.partBytes/read, budgeted, int64(w.most))
	for _, b := range w.builders {
		if int64(b.Len()) == rows { // the rows of one that has fallen behind are no sample
			b.Expect(int(n))
		}
	}
	w.partBytes = 0
}
