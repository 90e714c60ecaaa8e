package format

import (
	"context"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
)

// liveRows is a Reader without the deleted rows of its file. Its counts are exact, so no operator
// knows of them.
type liveRows struct {
	Reader
	chunks []liveChunk // the chunks that have rows left
}

type liveChunk struct {
	stored, rows int      // the chunk's number in the file, and its count of live rows
	deleted      []uint64 // nil if all rows are live
}

// withoutDeleted returns r without the rows whose bits are set. deleted may be nil.
func withoutDeleted(r Reader, deleted []uint64) Reader {
	if deleted == nil {
		return r
	}
	live, first := &liveRows{Reader: r}, 0
	for chunk := range r.Chunks() {
		n := r.ChunkRows(chunk)
		own, count := cutBits(deleted, first, n)
		if count == 0 {
			own = nil
		}
		if count < n {
			live.chunks = append(live.chunks, liveChunk{chunk, n - count, own})
		}
		first += n
	}
	return live
}

// cutBits returns a copy of n bits from lo on, and how many of them are set.
func cutBits(all []uint64, lo, n int) (part []uint64, set int) {
	all, part = all[lo/64:], make([]uint64, (n+63)/64)
	shift, last := uint(lo)%64, len(part)-1
	part[last] = all[last] >> shift
	for i, next := range all[1:min(len(part)+1, len(all))] {
		part[i] = all[i]>>shift | next<<1<<(63-shift)
	}
	part[last] &= 1<<(n-64*last) - 1
	return part, kernel.CountBits(part)
}

func (r *liveRows) Chunks() int             { return len(r.chunks) }
func (r *liveRows) ChunkRows(chunk int) int { return r.chunks[chunk].rows }

func (r *liveRows) ChunkStats(chunk, col int) column.Stats {
	c := r.chunks[chunk]
	s, rows := r.Reader.ChunkStats(c.stored, col), int64(c.rows)
	switch {
	case c.deleted == nil:
		return s
	case s.Rows > 0 && s.Nulls == 0:
		s.Rows = rows
	case s.Rows > 0 && s.Nulls == s.Rows:
		s.Rows, s.Nulls = rows, rows
	default:
		s.Rows, s.Nulls = 0, 0
	}
	s.Loose, s.Distinct = true, min(s.Distinct, rows)
	return s
}

func (r *liveRows) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	c := r.chunks[chunk]
	if c.deleted == nil {
		return r.Reader.ReadColumn(ctx, c.stored, col, b)
	}
	d := parquet.NewDecoder()
	defer d.Close()
	a, err := r.Decode(ctx, d, chunk, col, nil)
	if err == nil {
		b.AppendArray(a, 0, a.N)
	}
	return err
}

func (r *liveRows) Decode(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	c := r.chunks[chunk]
	if c.deleted != nil && rows == nil {
		var lost loss.Tally
		a, err := r.Reader.Decode(loss.With(ctx, &lost), d, c.stored, col, nil)
		if err != nil || lost.Empty() {
			return c.sift(d, a), err
		}
		rows = nested.AppendRange(nil, 0, int32(c.rows)) // deleted values must give no warning
	}
	a, err := r.Reader.Decode(ctx, d, c.stored, col, c.storedRows(d, rows))
	return c.sift(d, a), err
}

func (r *liveRows) DecodeTimes(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	c := r.chunks[chunk]
	a, err := r.Reader.DecodeTimes(ctx, d, c.stored, col, c.storedRows(d, rows))
	return c.sift(d, a), err
}

// storedRows returns the numbers that some live rows have in the file's chunk, in the memory of d.
func (c liveChunk) storedRows(d *parquet.Decoder, rows []int32) []int32 {
	if rows == nil || c.deleted == nil {
		return rows
	}
	d.Rows = append(d.Rows[:0], rows...)
	rest, skipped := d.Rows, int32(0)
	for i, w := range c.deleted {
		for ; w != 0; w &= w - 1 {
			liveBefore := int32(64*i+bits.TrailingZeros64(w)) - skipped
			for ; len(rest) > 0 && rest[0] < liveBefore; rest = rest[1:] {
				rest[0] += skipped
			}
			skipped++
		}
	}
	for i := range rest {
		rest[i] += skipped
	}
	return d.Rows
}

// sift removes the deleted rows from a, if it has all rows of the file's chunk. a may be nil.
func (c liveChunk) sift(d *parquet.Decoder, a *column.Array) *column.Array {
	switch {
	case a == nil || a.N <= c.rows:
		return a
	case !a.Reused || a.Forms != nil: // callers expect new memory for these
		return a.Without(c.deleted)
	case a.Layout == column.UUIDs,
		a.Valid != nil || a.Layout == column.Plain || a.Layout == column.Bits || a.N-c.rows > a.N/16:
		return d.Sieve.Without(a, int(a.Layout), c.deleted)
	}
	room := 64*len(c.deleted) + kernel.RowsSlack
	d.Rows = slices.Grow(d.Rows[:0], room)[:room]
	gaps := d.Rows[:kernel.Rows(d.Rows, c.deleted)]
	a.I8, a.I16, a.I32, a.I64 = closeGaps(a.I8, gaps), closeGaps(a.I16, gaps), closeGaps(a.I32, gaps), closeGaps(a.I64, gaps)
	a.C8, a.C16, a.C32, a.F64 = closeGaps(a.C8, gaps), closeGaps(a.C16, gaps), closeGaps(a.C32, gaps), closeGaps(a.F64, gaps)
	a.N, a.Stats.Rows, a.Stats.Loose = c.rows, int64(c.rows), true
	return a
}

// closeGaps removes a few rows from values, which may be nil. In place that costs less than a
// Sieve.
func closeGaps[T any](values []T, gaps []int32) []T {
	if values == nil {
		return nil
	}
	n := int(gaps[0])
	for i, next := range gaps[1:] {
		n += copy(values[n:], values[gaps[i]+1:next])
	}
	return append(values[:n], values[gaps[len(gaps)-1]+1:]...)
}
