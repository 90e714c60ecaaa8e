package columnfile

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/fileset"
)

// A chunk of a local Parquet file that will not be cached can be decoded in ranges. Each worker
// then touches a tenth of the memory, and its operators find the rows in the processor's cache.

// rangedChunk is the chunk of which a cursor reads the ranges of a column.
type rangedChunk struct {
	chunk int
	rows  int           // those that were read so far
	whole *column.Array // all rows, if they had to be decoded at once; may be nil
}

// columnChunk identifies a chunk of a column. Several cursors may read its ranges.
type columnChunk struct {
	column *fileColumn
	chunk  int
}

// Seekable implements contract.RangeCursor.
func (r *fileCursor) Seekable(chunk, col int) bool {
	f, c := r.file, r.file.columns[col].Load()
	copiesNumbers := r.policy.Copying && f.numbers()[col] != nil
	if f.isRemote || col >= f.width || copiesNumbers {
		return false
	}
	size := f.sizeOf([]int{col})
	keepsPages := (size.Kept+size.Scratch)*int64(len(f.Fields())) <= f.limits.Large() // see limitKept
	if size.Whole || size.Array == 0 || !keepsPages {
		return false
	}
	return c.cached(chunk) == nil && !r.mayAdmit(c, chunk)
}

// ReadRange implements contract.RangeCursor. Only a whole chunk is cached.
func (r *fileCursor) ReadRange(ctx context.Context, chunk, col, lo, n int, rows []int32) (_ *column.Array, err error) {
	f, c := r.file, r.file.columns[col].Load()
	if n == f.ChunkRows(chunk) {
		return r.Read(ctx, chunk, col, rows)
	}
	k := r.ranged[col]
	if k == nil || k.chunk != chunk {
		k = &rangedChunk{chunk: chunk}
		r.ranged[col] = k
		if r.policy.KeepColumns {
			c.countRead(chunk, r.query)
		}
	}
	if k.whole == nil {
		a, err := r.decodeRange(ctx, k, col, lo, n, rows)
		if err != nil || k.whole == nil {
			return a, err
		}
	}
	if rows != nil {
		return k.whole.Gather(rows), nil
	}
	return k.whole.Slice(lo, n), nil
}

// decodeRange returns the result of ReadRange, or sets k.whole.
func (r *fileCursor) decodeRange(
	ctx context.Context, k *rangedChunk, col, lo, n int, rows []int32,
) (*column.Array, error) {
	f, c, some := r.file, r.file.columns[col].Load(), rows
	if rows == nil {
		some = allRows()[lo : lo+n]
	}
	if k.rows <= fewRows && k.rows+len(some) > fewRows {
		r.leaveForIdle(c, k.chunk)
	}
	k.rows += len(some)
	r.caches, r.inRanges = false, true
	began, lost := time.Now(), loss.With(ctx, &r.lost)
	a, err := r.decode(lost, c, k.chunk, col, some)
	r.inRanges = false
	mayShare := err == nil && rows == nil && slices.Contains(r.coded, col)
	needsJudging := mayShare && !c.isJudged.Load() && isShort(a)
	if needsJudging || mayShare && c.repeats.Load() { // see sharesStrings
		r.lost.Take()
		a, err = r.decode(lost, c, k.chunk, col, nil)
	}
	if err != nil {
		return nil, fileset.Wrap("read", f.name, err)
	}
	c.decoded(k.chunk, f.ChunkRows(k.chunk), a, time.Since(began))
	if a = c.complete(a, f.Chunks()); a.N > len(some) {
		k.whole, lo, n = a, 0, a.N
	}
	if losses := r.lost.Take(); losses != nil {
		loss.From(ctx).AddRange(columnChunk{c, k.chunk}, lo, lo+n, losses...)
	}
	return a, nil
}

// allRows returns the rows of the largest chunk, which must not be changed.
var allRows = sync.OnceValue(func() []int32 { return vector.Range(0, column.ChunkRows) })

// Narrow, Size, ExpectChunks, ExpectCopies and Limit do nothing: the chunks fit the budget.
func (*fileCursor) Narrow(int, int, int, []string, []uint64) {}
func (*fileCursor) Size(int, int, int, int) int64            { return 0 }
func (*fileCursor) ExpectChunks([]int)                       {}
func (*fileCursor) ExpectCopies()                            {}
func (*fileCursor) Limit(int64)                              {}
