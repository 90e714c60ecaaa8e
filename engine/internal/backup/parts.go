package backup

import (
	"context"
	"math"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A chunk may have been written with much more memory than a BACKUP or RESTORE has. It is then
// copied in parts, each of which becomes a chunk. Other chunks keep their bounds, so that the next
// backup finds their files.

// partCopies is how often the values of a part are in memory, until it is stored.
const partCopies = 4

// partBytes returns the most memory that the arrays of a part may take, for the statement of ctx.
// A write under a small budget fills a quarter of that, and its chunks should stay whole.
func partBytes(ctx context.Context) int64 {
	if m := exec.MemoryOf(ctx, nil); m != nil {
		return max(m.Limit()/8, min(m.Limit()/3, 32<<20), 8<<20)
	}
	return math.MaxInt64
}

// reserve counts a part of some bytes. It goes on without if the budget has no room, because parts
// are small, and a backup should not wait for queries. It does wait for the collector, since the
// copies of the parts before are garbage by now.
func reserve(ctx context.Context, bytes int64) (release func()) {
	exec.AwaitCollectorFor(partCopies * bytes)
	m := exec.MemoryOf(ctx, nil)
	if m == nil || m.GrowLeaving(partCopies*bytes, m.Limit()/4, "a chunk of a backup") != nil {
		return func() {}
	}
	return func() { m.Shrink(partCopies * bytes) }
}

// The bytes of files that wait to be written or decoded are within these bounds.
const minTransferBytes, maxTransferBytes = 1 << 20, 128 << 20

// reserveTransfer returns how many bytes of files may be on their way, given how many there are.
// That is an eighth of the budget at most, and less if queries have it.
func reserveTransfer(ctx context.Context, total int64) (bytes int64, release func()) {
	bytes = min(max(total, 1), maxTransferBytes)
	m := exec.MemoryOf(ctx, nil)
	if m == nil {
		return bytes, func() {}
	}
	for bytes = min(bytes, m.Limit()/8); bytes > minTransferBytes; bytes /= 2 {
		if m.GrowLeaving(bytes, m.Limit()/4, "the files of a backup") == nil {
			return bytes, sync.OnceFunc(func() { m.Shrink(bytes) })
		}
	}
	return minTransferBytes, func() {}
}

// ReadColumn returns a column of the current part of a table. The caller may keep it.
type ReadColumn func(col int) (*column.Array, error)

// HasLargeChunks reports whether EachPart may cut some chunks of t. Their arrays can then have
// other dictionaries than t.
func HasLargeChunks(ctx context.Context, t Table) bool {
	local, ok := t.(*cluster.Table)
	for chunk := 0; ok && chunk < t.Chunks(); chunk++ {
		if chunkSize(local, chunk) > partBytes(ctx) {
			return true
		}
	}
	return false
}

// chunkSize returns about the most memory that the arrays of a chunk take.
func chunkSize(t *cluster.Table, chunk int) (size int64) {
	for col := range t.Fields() {
		size += t.CursorSize(chunk, col)
	}
	return max(size, storedSize(t, t.ChunkRows(chunk)))
}

// storedSize returns the share of some rows in the files of t. It stands for the arrays that are
// read in place, and take memory only when they are copied.
func storedSize(t *cluster.Table, rows int) int64 { return t.Bytes() / max(t.Rows(), 1) * int64(rows) }

// EachPart calls f for the chunks of t in their order, or for parts of those that are too large.
// f must read the columns in their order.
func EachPart(ctx context.Context, t Table, f func(ReadColumn) error) error {
	local, isLocal := t.(*cluster.Table)
	pass := func(size int64, read ReadColumn) error {
		defer reserve(ctx, size)()
		return f(read)
	}
	for chunk := range t.Chunks() {
		size := int64(0)
		if isLocal {
			size = chunkSize(local, chunk)
		}
		var err error
		if size > partBytes(ctx) {
			err = cutChunk(ctx, local, chunk, pass)
		} else {
			err = pass(size, func(col int) (*column.Array, error) { return t.Column(ctx, chunk, col) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// cutChunk is EachPart for one large chunk.
func cutChunk(ctx context.Context, t *cluster.Table, chunk int, f func(int64, ReadColumn) error) error {
	limit, cursor := partBytes(ctx), t.Cursor(ctx).(contract.RangeCursor)
	defer cursor.Close()
	cursor.Limit(limit)
	arrays := make([]*column.Array, len(t.Fields()))
	for lo, end := 0, t.ChunkRows(chunk); lo < end; {
		n, _ := contract.FitRows(end-lo, limit, func(n int) (size int64) {
			for col := range arrays {
				size += cursor.Size(chunk, col, lo, n)
			}
			return max(size, storedSize(t, n))
		})
		for col := range arrays {
			a, err := cursor.ReadRange(ctx, chunk, col, lo, n, nil)
			if err != nil {
				return f(0, func(int) (*column.Array, error) { return nil, err }) // f knows what it means
			}
			arrays[col] = a.Owned()
		}
		if err := cutArrays(arrays, limit, f); err != nil {
			return err
		}
		lo += n
	}
	return nil
}

// cutArrays passes some arrays to f in parts. A copy may have the strings of their codes, and the
// text of their lists, so it can be far larger than what was read.
func cutArrays(arrays []*column.Array, limit int64, f func(int64, ReadColumn) error) error {
	for lo, end := 0, arrays[0].N; lo < end; {
		n, size := contract.FitRows(end-lo, limit, func(n int) (size int64) {
			for _, a := range arrays {
				size += a.Weight(lo, lo+n)
			}
			return size
		})
		if err := f(size, func(col int) (*column.Array, error) { return arrays[col].Slice(lo, n), nil }); err != nil {
			return err
		}
		lo += n
	}
	return nil
}
