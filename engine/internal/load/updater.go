package load

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// MinPatchRows is the number of updated rows from which a chunk may get a patch. Tests lower it.
var MinPatchRows = 512

const (
	// moveCost is what a byte of a moved row costs, in bytes of a patch. It includes the slower reads
	// of a chunk with deletions, and its compaction.
	moveCost = 8
	// maxWaiting limits the bytes of new values that wait for the other rows of their chunks.
	maxWaiting = 256 << 20
	// minQueryRoom is what an update leaves for its query, even of a table in memory.
	minQueryRoom = 4 << 20
)

// Updater gives rows of a table new values in some columns, and needs no values of the others. It
// collects the rows by chunk. A chunk with many gets a patch (see package cluster). Other rows
// move: it reads the rest of them, and appends them. Rows may come in any order, but if memory is
// short, those move that come after their chunk has got its patch. Only one goroutine may use it.
type Updater struct {
	// Deleted has the rows that have moved. The caller may add others, and deletes all after Commit.
	Deleted cluster.RowSet

	table *cluster.Table
	cols  []int
	share float64 // see cluster.Tx.Patch
	patch *patchWriter
	moved *Writer
	// beforeMove is nil, or is called before moved gets rows of a chunk.
	beforeMove func(ctx context.Context, chunk int) error

	chunks  []chunkUpdate
	waiting int64 // bytes of memory for their values
}

// chunkUpdate has the new values that wait for a chunk.
type chunkUpdate struct {
	rows    int
	parts   []updatePart
	bytes   int64 // of its values
	kept    int64 // of the batches that the parts refer to, with the values of other chunks
	patched bool
}

// positions returns the row of the chunk for each new value.
func (c *chunkUpdate) positions() []int32 {
	rows := make([]int32, 0, c.rows)
	for _, p := range c.parts {
		for _, at := range p.sel {
			rows = append(rows, int32(p.ids[at]))
		}
	}
	return rows
}

// updateBatch has the ids of some rows, and their new values by column.
type updateBatch struct {
	ids    []int64
	values []*vector.Vec
}

// updatePart is the rows sel of a batch, which ascend.
type updatePart struct {
	*updateBatch
	sel []int32
}

// column returns the values of p in its i-th column.
func (p updatePart) column(i int) *vector.Vec {
	if len(p.sel) == len(p.ids) {
		return p.values[i]
	}
	v := new(vector.Vec)
	v.Gather(p.values[i], p.sel)
	return v
}

// NewUpdater returns an Updater for some columns of t, which the transaction of ctx has locked, or
// nil if they can have no patch. moved appends to t. The caller must close the Updater.
func NewUpdater(ctx context.Context, t *cluster.Table, cols []int, moved *Writer) (*Updater, error) {
	w, share, err := cluster.TxOf(ctx).Patch(ctx, t, cols)
	if w == nil || err != nil {
		return nil, err
	}
	return newUpdater(w, t, cols, share, moved), nil
}

func newUpdater(w *cluster.Writer, t *cluster.Table, cols []int, share float64, moved *Writer) *Updater {
	moved.queryRoom = max(moved.queryRoom, min(moved.memory.Limit()/4, minQueryRoom))
	return &Updater{
		table: t, cols: cols, share: share, patch: newPatchWriter(w, t, cols, moved), moved: moved,
		chunks: make([]chunkUpdate, t.Chunks()),
	}
}

// NewValues returns a column of b as Updater.Add takes it.
func NewValues(b *vector.Batch, col int) *vector.Vec {
	if b.IsNested(col) {
		return b.Nested(col)
	}
	return b.Native(col)
}

// Add takes new values, a vector for each column, and keeps them. It skips the rows whose id is
// NULL. No id may come twice.
func (u *Updater) Add(ctx context.Context, ids *vector.Vec, values []*vector.Vec) error {
	bytes := 8*int64(ids.Len()) + weightOf(values)
	last := u.assign(ids, values, bytes)
	memory := u.moved.memory
	if memory.GrowBeside(bytes, u.moved.queryRoom, "the new values of an update") != nil {
		return u.flush(ctx, -1)
	}
	u.waiting += bytes
	if u.waiting > min(memory.Limit()/4, maxWaiting) {
		if last >= 0 && u.chunks[last].kept > u.waiting/2 {
			last = -1
		}
		return u.flush(ctx, last) // a scan may have further rows of that one
	}
	return nil
}

// assign adds the rows of a batch of some bytes to their chunks. It returns the last chunk, or -1.
func (u *Updater) assign(ids *vector.Vec, values []*vector.Vec, bytes int64) (chunk int) {
	chunk = -1
	b, all := &updateBatch{ids.Int, values}, vector.Range(0, ids.Len())
	for lo, hi := 0, 0; lo < len(all); lo = hi {
		hi++
		if ids.IsNull(lo) {
			continue
		}
		chunk = int(ids.Int[lo] >> 32)
		for hi < len(all) && int(ids.Int[hi]>>32) == chunk && !ids.IsNull(hi) {
			hi++
		}
		c := &u.chunks[chunk]
		if last := len(c.parts) - 1; last >= 0 && c.parts[last].updateBatch == b {
			c.parts[last].sel = append(c.parts[last].sel, all[lo:hi]...)
		} else {
			c.parts = append(c.parts, updatePart{b, all[lo:hi:hi]})
			c.kept += bytes
		}
		c.rows += hi - lo
		c.bytes += bytes * int64(hi-lo) / int64(len(all))
	}
	return chunk
}

// weightOf returns about the bytes that some vectors take without dictionaries.
func weightOf(values []*vector.Vec) (bytes int64) {
	for _, v := range values {
		bytes += 8 * int64(v.Len())
		switch {
		case v.IsNested() && v.Const:
			bytes += v.Weight() * int64(v.Len())
		case v.IsNested():
			bytes += v.Weight()
		case v.Dict != nil:
			off, _ := v.Dict.Text()
			for _, c := range v.Code {
				bytes += int64(off[c+1] - off[c])
			}
		case v.Type == column.String && v.Const:
			bytes += v.TextLen() * int64(v.Len())
		case v.Type == column.String:
			bytes += 8*int64(v.Len()) + v.TextLen()
		}
	}
	return bytes
}

// flush patches or moves the rows that wait, except those of one chunk, which may be -1.
func (u *Updater) flush(ctx context.Context, except int) error {
	var due []int
	left := int64(0)
	for chunk, c := range u.chunks {
		if chunk == except {
			left = c.kept
		} else if c.rows > 0 {
			due = append(due, chunk)
		}
	}
	defer u.moved.memory.Shrink(u.waiting - left)
	u.waiting = left
	if err := u.patchChunks(ctx, due); err != nil {
		return err
	}
	return u.moveRows(ctx, due)
}

// workers returns the number of chunks that are written at a time, if each reads some bytes.
func (u *Updater) workers(read int64) int {
	const valueBytes = 128 // enough for all copies of a short string
	bytes := max(int64(column.ChunkRows*len(u.cols)*valueBytes), 2*read)
	return schedule.Workers(u.moved.background.team.Threads(), u.moved.memory.Limit(), bytes)
}

// patchChunks writes the patches of those chunks that have enough new values.
func (u *Updater) patchChunks(ctx context.Context, chunks []int) error {
	g, ctx := task.WithContext(ctx)
	g.SetLimit(u.workers(0))
	for _, chunk := range chunks {
		c := &u.chunks[chunk]
		enough := max(MinPatchRows, int(u.share*float64(u.table.ChunkRows(chunk))/moveCost))
		if c.patched || c.rows < enough {
			continue
		}
		g.Go(func() error {
			ok, err := u.patch.write(ctx, chunk, c)
			if ok {
				*c = chunkUpdate{patched: true}
			}
			return err
		})
	}
	return g.Wait()
}

// Commit gives the table its patches, and returns their chunks. The moved rows are then in their
// Writer, which the caller commits.
func (u *Updater) Commit(ctx context.Context) (patched []int, err error) {
	if err := u.flush(ctx, -1); err != nil {
		return nil, err
	}
	for chunk, c := range u.chunks {
		if c.patched {
			patched = append(patched, chunk)
		}
	}
	if patched == nil {
		return nil, nil
	}
	return patched, u.patch.commit(ctx, patched)
}

// Warnings is Sink.Warnings for all rows. Call it after the Writer has committed, if it has rows.
func (u *Updater) Warnings() []string {
	all := u.moved.Warnings()
	for _, w := range slices.Concat(u.moved.conformer.Warnings(), u.patch.invalidTimes(), u.patch.widened) {
		if !slices.Contains(all, w) {
			all = append(all, w)
		}
	}
	return all
}

// Close releases the memory, and removes the patches unless they are committed.
func (u *Updater) Close() {
	u.moved.memory.Shrink(u.waiting)
	u.waiting = 0
	_ = u.patch.w.Abort() // else the next Open removes the files
}
