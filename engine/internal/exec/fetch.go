package exec

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A top-k over a table that is not cached sorts only the columns that it must read anyway, and the
// ids of the rows. The other columns are fetched for the rows that remain. This is no part of the
// plan, because it depends on what this node has cached.

// maxFetchBatches limits the result, since each of its batches reads the other columns again.
const maxFetchBatches = 8

// rowIDs returns the ids of some rows of a chunk, or of n rows from lo on if rows is nil. It uses
// the memory of buf.
func rowIDs(buf []int64, chunk, lo, n int, rows []int32) *column.Array {
	ids, first := slices.Grow(buf[:0], n)[:n], int64(chunk)<<32+int64(lo)
	for i := range ids {
		ids[i] = first + int64(i)
		if rows != nil {
			ids[i] = first + int64(rows[i])
		}
	}
	return &column.Array{Type: column.Int, Layout: column.Int64, N: n, I64: ids, Transient: true}
}

// withRowIDs is a scan that has the ids of its rows as a further column.
type withRowIDs struct{ *plan.Scan }

func (n withRowIDs) feed(q *query, s sink) error { return q.scan(n, n.Scan, s) }

// fetchSink completes the rows of a top-k, whose last column has their ids.
type fetchSink struct {
	down sink
	q    *query
	scan *plan.Scan
	from []int // each output column's index in the top-k's rows, or -1
	late []int // the columns of the scan for those that have -1
}

// fetchLate returns n without the columns that it need not sort, and a sink that adds them for s.
// It returns n and s if there is nothing to gain.
func (q *query) fetchLate(n *plan.Sort, s sink) (*plan.Sort, sink) {
	in, exprs := n.Input, []plan.Expr(nil)
	if p, ok := in.(*plan.Project); ok {
		in, exprs = p.Input, p.Exprs
	}
	scan, ok := in.(*plan.Scan)
	most := int64(min(maxFetchBatches*q.rows, vector.Size))
	if !ok || n.Limit <= 0 || n.Limit > most || scan.RuntimeFilter != nil || q.opt.Chunks[scan] != nil {
		return n, s
	}
	table, ok := scan.Table.(contract.CursorTable)
	if !ok {
		return n, s
	}
	if in == n.Input {
		exprs = plan.ColumnsOf(scan)
	}
	keys, needed := plan.ColumnsIn(plan.Exprs(n)...), plan.Exprs(scan)
	for i, e := range exprs {
		if _, plain := e.(*plan.Column); !plain || slices.Contains(keys, i) {
			needed = append(needed, e)
		}
	}
	early := plan.ColumnsIn(needed...)
	f, p, costs := &fetchSink{down: s, q: q, scan: scan}, &plan.Project{Input: scan}, false
	for _, e := range exprs {
		if c, ok := e.(*plan.Column); ok && !slices.Contains(early, c.Index) {
			f.from, f.late = append(f.from, -1), append(f.late, c.Index)
			costs = costs || slices.ContainsFunc(scan.ChunkList(), func(chunk int) bool { return !table.Cached(chunk, scan.Cols[c.Index]) })
		} else {
			f.from, p.Exprs, p.Names = append(f.from, len(p.Exprs)), append(p.Exprs, e), append(p.Names, "")
		}
	}
	if !costs || p.Exprs == nil {
		return n, s
	}
	p = optimize.PruneColumns(p).(*plan.Project)
	ids := withRowIDs{p.Input.(*plan.Scan)}
	p = &plan.Project{Input: ids, Exprs: append(p.Exprs, &plan.Column{Index: len(ids.Cols), T: column.Int}), Names: append(p.Names, "")}
	top := plan.Renumber(n, p, f.from).(*plan.Sort)
	q.opt.Stats.alias(top, n)
	q.opt.Stats.alias(ids, scan)
	if in != n.Input {
		q.opt.Stats.alias(p, n.Input)
	}
	return top, f
}

func (f *fetchSink) worker(w int) (sinkWorker, error) {
	down, err := f.down.worker(w)
	return fetchWorker{down, f}, err
}

func (f *fetchSink) finish(ctx context.Context) error { return f.down.finish(ctx) }

type fetchWorker struct {
	sinkWorker // downstream
	*fetchSink
}

func (f fetchWorker) push(b *vector.Batch) error {
	memory := f.q.opt.Memory.child()
	defer memory.close()
	values, err := f.fetch(b.Col(b.Width()-1).Int, memory)
	if err != nil {
		return err
	}
	cols, fields, k := make([]*vector.Vec, len(f.from)), f.scan.Fields(), 0
	for i, from := range f.from {
		if from >= 0 {
			cols[i] = b.Take(from)
			continue
		}
		cols[i] = vector.Make(fields[f.late[k]].Type, b.Len())
		for row, v := range values[k] {
			cols[i].Set(row, v)
		}
		k++
	}
	out := vector.NewBatch(b.Len(), cols)
	out.Seq, out.Stop, out.Losses = b.Seq, b.Stop, b.Losses
	return f.sinkWorker.push(out)
}

// fetchPart has the rows to fetch from one chunk.
type fetchPart struct {
	chunk    int
	rows, at []int32 // row positions in the chunk, and in the batch
}

// fetch returns the values of the late columns in some rows. It reads them in parallel, by column
// and chunk.
func (f *fetchSink) fetch(ids []int64, memory *Memory) ([][]column.Value, error) {
	order := vector.Range(0, len(ids))
	slices.SortFunc(order, func(a, b int32) int { return cmp.Compare(ids[a], ids[b]) })
	var parts []*fetchPart
	for _, at := range order {
		if chunk := int(ids[at] >> 32); parts == nil || parts[len(parts)-1].chunk != chunk {
			parts = append(parts, &fetchPart{chunk: chunk})
		}
		p := parts[len(parts)-1]
		p.rows, p.at = append(p.rows, int32(ids[at])), append(p.at, at)
	}
	values := make([][]column.Value, len(f.late))
	for k := range values {
		values[k] = make([]column.Value, len(ids))
	}
	ctx, cursors := f.q.ctx, make([]column.Cursor, f.q.threads)
	for i := range cursors {
		cursors[i] = newCursor(ctx, f.scan.Table.(contract.CursorTable), int64(len(ids)))
		defer cursors[i].Close()
	}
	remote := f.prefetch(parts, memory)
	defer remote.Close()
	return values, task.ForEach(ctx, len(cursors), len(values)*len(parts), func(_ context.Context, w, job int) error {
		c, k, p := cursors[w], job/len(parts), parts[job%len(parts)]
		remote.Begin(job)
		defer remote.End(job)
		taken, fits := memory.reserveChunk(unpackedSize(f.scan, p.chunk, f.scan.Cols[f.late[k]]), len(cursors), 1)
		defer memory.Shrink(taken)
		if !fits {
			return f.fetchRanges(p, f.late[k], values[k], memory)
		}
		a, err := readColumn(ctx, f.scan, c, p.chunk, f.late[k], p.rows)
		if err != nil {
			return err
		}
		return storeValues(values[k], p.at, a, memory)
	})
}

// prefetch returns a plan with a step for each column and part, or nil if the table is not remote.
func (f *fetchSink) prefetch(parts []*fetchPart, memory *Memory) *prefetch.Plan {
	t := remoteTable(f.scan.Table)
	if t == nil {
		return nil
	}
	return prefetch.NewPlan(f.q.ctx, len(f.late)*len(parts), func(job int) []prefetch.Range {
		k, p := job/len(parts), parts[job%len(parts)]
		return appendRanges(nil, t, f.scan, p.chunk, f.late[k:k+1], int(p.rows[len(p.rows)-1])+1)
	}, prefetchOptions(memory))
}

// fetchRanges fetches column i from a chunk that does not fit in memory.
func (f *fetchSink) fetchRanges(p *fetchPart, i int, values []column.Value, memory *Memory) error {
	ctx := task.Once(task.WithChildren(f.q.ctx))
	c := newCursor(ctx, f.scan.Table.(contract.CursorTable), int64(len(values))).(contract.RangeCursor)
	defer c.Close()
	c.Limit(1)
	for k := range p.rows {
		// A row of the whole chunk is looked up in a dictionary, which a range would unpack.
		a, err := c.ReadRange(ctx, p.chunk, f.scan.Cols[i], 0, f.scan.Table.ChunkRows(p.chunk), p.rows[k:k+1])
		if err == nil {
			a, err = f.scan.Viewed(i, a)
		}
		if err == nil {
			err = storeValues(values, p.at[k:k+1], a, memory)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// storeValues copies row k of a to values[at[k]].
func storeValues(values []column.Value, at []int32, a *column.Array, memory *Memory) error {
	for k, at := range at {
		values[at] = a.Value(k)
	}
	return memory.Grow(a.Size(), "ORDER BY")
}
