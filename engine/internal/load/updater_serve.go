package load

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// updateWorker is a node's side of a SharedUpdate.
type updateWorker struct {
	table   *cluster.Table
	rows    *rowsPart
	matched cluster.RowSet
	hasRows []bool // by chunk

	// These are set only if the update may patch.
	updater   *Updater
	patches   *partWriter
	lastMoved int // the greatest chunk whose rows have moved

	mu      sync.Mutex
	patched partResult
}

// serveUpdate applies this node's share of the rows of an UPDATE.
func (l *Loader) serveUpdate(ctx context.Context, request []byte, out func([]byte) error) (err error) {
	var q updateRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	ctx, end := l.Runner.JoinShare(ctx, q.Rows)
	defer end()
	t, err := l.Runner.Node.TableOf(ctx, q.Table)
	if err != nil {
		return err
	}
	defer t.Release()
	w := &updateWorker{table: t, hasRows: make([]bool, t.Chunks())}
	if w.rows, err = l.newRowsPart(ctx, q.rowsRequest); err != nil {
		return err
	}
	defer w.rows.close(&err)
	fields := w.rows.writer.fields
	if !q.fits(t, fields) {
		return cluster.ErrGarbled
	}
	for _, col := range q.Unchanged {
		w.rows.writer.Unchanged(col)
	}
	if q.Patch != nil {
		if w.patches, err = l.newPartWriter(ctx, q.Patch.Part); err != nil {
			return err
		}
		defer w.patches.close(&err)
		fields = w.openUpdater(q.Patch)
		defer w.updater.Close()
	}
	fields = append(slices.Clip(fields), column.Field{Type: column.Int})
	push := func(position uint64, b *vector.Batch) error { return w.apply(ctx, position, b) }
	flush := func() error { return w.flush(ctx) }
	err = l.Runner.ReadShareThen(loss.With(ctx, &w.rows.losses), q.Rows, fields, push, flush)
	if errors.Is(err, ErrChangedTwice) {
		return out(cluster.Encode(updateNote{Repeated: true}))
	} else if err != nil {
		return err
	}
	return w.respond(ctx, out)
}

// fits reports whether t has the types of some fields, and the columns that q names.
func (q *updateRequest) fits(t *cluster.Table, fields []column.Field) bool {
	isMissing := func(col int) bool { return col < 0 || col >= len(fields) }
	if p := q.Patch; p != nil && (len(p.Columns) == 0 || slices.ContainsFunc(p.Columns, isMissing)) {
		return false
	}
	sameType := func(a, b column.Field) bool { return a.Type == b.Type }
	return slices.EqualFunc(t.Fields(), fields, sameType) && !slices.ContainsFunc(q.Unchanged, isMissing)
}

// openUpdater returns the columns of the patches.
func (w *updateWorker) openUpdater(q *patchRequest) (fields []column.Field) {
	moved := w.rows.writer
	var kinds sqltype.Kinds
	for i, col := range q.Columns {
		fields = append(fields, moved.fields[col])
		kinds.Set(i, moved.Kinds().At(col))
	}
	w.patches.memory = moved.memory
	w.updater = newUpdater(w.patches.Buffer(fields, kinds, w.holdPatch), w.table, q.Columns, q.Share, moved)
	w.updater.beforeMove = w.placeMoved
	return fields
}

// holdPatch adds the patch of a chunk to the part. Several goroutines may call it.
func (w *updateWorker) holdPatch(chunk int, arrays []*column.Array) error {
	w.mu.Lock()
	seq := len(w.patched.Runs)
	w.patched.Runs = append(w.patched.Runs, chunkRun{Position: uint64(chunk), Chunks: 1})
	w.patched.Rows += int64(arrays[0].N)
	w.mu.Unlock()
	return w.patches.add(seq, arrays)
}

// placeMoved begins a run for the moved rows of a chunk, if another node may have rows that come
// between them and the last ones.
func (w *updateWorker) placeMoved(ctx context.Context, chunk int) error {
	between := w.hasRows[min(w.lastMoved, chunk):chunk]
	w.lastMoved = max(w.lastMoved, chunk)
	if w.rows.result.Runs != nil && !slices.Contains(between, false) {
		return nil
	}
	return w.rows.moveTo(ctx, uint64(chunk))
}

// apply applies some rows of the query.
func (w *updateWorker) apply(ctx context.Context, position uint64, b *vector.Batch) error {
	ids := b.Col(b.Width() - 1)
	if err := w.match(ids); err != nil {
		return err
	}
	if w.updater == nil {
		return w.rows.addBatch(ctx, position, b)
	}
	values := make([]*vector.Vec, len(w.updater.cols))
	for col := range values {
		values[col] = NewValues(b, col)
	}
	return w.updater.Add(ctx, ids, values)
}

// match checks some ids, and adds them to those that are matched.
func (w *updateWorker) match(ids *vector.Vec) error {
	var first, end int64 // the ids of the current chunk
	for _, id := range ids.Int {
		if id >= first && id < end {
			continue
		}
		chunk := int(id >> 32)
		if chunk < 0 || chunk >= len(w.hasRows) {
			return cluster.ErrGarbled
		}
		w.hasRows[chunk], first = true, int64(chunk)<<32
		if end = first + int64(w.table.ChunkRows(chunk)); id >= end {
			return cluster.ErrGarbled
		}
	}
	if w.matched.Add(ids.Int) {
		return ErrChangedTwice
	}
	return nil
}

func (w *updateWorker) flush(ctx context.Context) error {
	if w.updater == nil {
		return nil
	}
	return w.updater.flush(ctx, -1)
}

// respond sends the sections of the response, and meanwhile the chunks to their homes.
func (w *updateWorker) respond(ctx context.Context, out func([]byte) error) error {
	u, note, moved := w.updater, updateNote{OddTimes: map[int][]string{}}, new(cluster.RowSet)
	if u != nil {
		moved = &u.Deleted
		for _, r := range w.patched.Runs {
			note.OddTimes[int(r.Position)] = u.patch.oddTimes[r.Position]
		}
	}
	for _, block := range [][]byte{cluster.Encode(note), w.matched.Encode(w.table), moved.Encode(w.table), sectionEnd} {
		if err := out(block); err != nil {
			return err
		}
	}
	if err := w.rows.respond(ctx, out); err != nil || u == nil {
		return err
	}
	if err := out(sectionEnd); err != nil {
		return err
	}
	leaves, leafDicts := u.patch.w.Leaves()
	w.patched.Leaves = leaves
	return w.patches.finish(ctx, &w.patched, u.patch.w.Fields(), append(dictionaries(u.patch.dicts), leafDicts...), out)
}
