package columnfile

import (
	"context"
	"slices"
	"sync"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/system/task"
)

// fileCursor is the column.Cursor of a File.
type fileCursor struct {
	file     *File
	policy   CachePolicy
	query    uint64
	caches   bool                     // the current read
	defers   bool                     // likewise; see File.defersCodes
	inRanges bool                     // likewise
	ranged   map[int]*rangedChunk     // keyed by column
	decoders map[int]*parquet.Decoder // keyed by column
	kept     map[int]int64            // what each of them keeps for the next chunk
	allKept  int64
	coded    []int      // see PreferCodes
	lost     loss.Tally // the losses of the current read

	intervals parquet.Intervals
}

// shortString is the mean length up to which strings find their codes in a dictionary with one
// cache miss. That is faster than an operator can intern them.
const shortString = 16

// PreferCodes names the columns whose strings may become keys. If these are short and repeat, they
// get codes even though they are not cached.
func (r *fileCursor) PreferCodes(cols []int) { r.coded = cols }

// SetQuery does nothing for a remote file, which costs too much to read again.
func (r *fileCursor) SetQuery(number uint64) {
	if r.file.Incomplete != nil {
		r.query = number
	}
}

// Expect does nothing: a file is decoded in the same way for any number of rows.
func (r *fileCursor) Expect(int64) {}

// Cursor returns a cursor, which caches what it reads if the CachePolicy of ctx says so.
func (f *File) Cursor(ctx context.Context) column.Cursor {
	return &fileCursor{
		file: f, policy: CachePolicyOf(ctx),
		decoders: map[int]*parquet.Decoder{}, kept: map[int]int64{}, ranged: map[int]*rangedChunk{},
	}
}

// Column returns a column of a chunk.
func (f *File) Column(ctx context.Context, chunk, col int) (*column.Array, error) {
	c := f.columns[col].Load()
	if a := c.cached(chunk); a != nil {
		c.repeatLosses(ctx, chunk)
		return c.complete(a, f.Chunks()), nil
	}
	cursor := f.Cursor(ctx)
	defer cursor.Close()
	a, err := cursor.Read(ctx, chunk, col, nil)
	if err != nil {
		return nil, err
	}
	return a.Owned(), nil
}

func (r *fileCursor) Close() {
	for _, d := range r.decoders {
		d.Close()
	}
	clear(r.decoders)
	clear(r.kept)
	clear(r.ranged)
	r.allKept = 0
}

func (r *fileCursor) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	f, c := r.file, r.file.columns[col].Load()
	if r.policy.Copying && task.TakesChildren(ctx) && f.numbers()[col] != nil {
		a, err := f.numbers()[col].Read(func(leaf int) (*column.Array, error) { return r.Read(ctx, chunk, leaf, rows) })
		if a != nil || err != nil {
			return a, err
		}
	}
	a, some := c.cached(chunk), rows
	if a != nil {
		c.repeatLosses(ctx, chunk)
	} else {
		r.caches, r.defers = r.admits(c, chunk), f.defersCodes()
		delete(r.ranged, col) // the decoder may have the memory of its rows
		// A query that is repeated finds the column in memory, unless it needs only a few rows.
		if r.caches && (len(rows) > f.ChunkRows(chunk)/64 || len(rows) > fewRows && c.askedAgain(chunk)) {
			some = nil
		}
		if !r.caches && rows == nil || len(some) > fewRows {
			r.leaveForIdle(c, chunk)
		}
		var err error
		began := time.Now()
		if a, err = r.decode(loss.With(ctx, &r.lost), c, chunk, col, some); err != nil {
			return nil, fileset.Wrap("read", f.name, err)
		}
		c.decoded(chunk, f.ChunkRows(chunk), a, time.Since(began))
		lost := r.lost.Take()
		loss.From(ctx).Merge(lost...) // a query may read a chunk twice
		if r.caches && (some == nil || a.N == f.ChunkRows(chunk)) {
			if lost != nil {
				c.lost.Store(chunk, lost)
			}
			a = f.cache(c, chunk, a, r.defers && c.dict != nil && hasOwnStrings(a))
		}
	}
	if rows != nil && a.N > len(rows) {
		a = a.Gather(rows)
	}
	return c.complete(a, f.Chunks()), nil
}

// fewRows is the number of rows for which a chunk is not worth caching.
const fewRows = 16

// leaveForIdle asks Complete to cache a chunk, if the statement works for later ones.
func (r *fileCursor) leaveForIdle(c *fileColumn, chunk int) {
	if f := r.file; r.policy.KeepColumns && !r.policy.Copying && f.Incomplete != nil {
		c.asked.Store(chunk, true)
		f.Incomplete.Store(true)
	}
}

// repeatLosses tells a query what was lost when a cached chunk was decoded.
func (c *fileColumn) repeatLosses(ctx context.Context, chunk int) {
	if lost, ok := c.lost.Load(chunk); ok {
		loss.From(ctx).Merge(lost.([]loss.Loss)...)
	}
}

// decode returns a column of a chunk: these rows, or all.
func (r *fileCursor) decode(ctx context.Context, c *fileColumn, chunk, col int, rows []int32) (*column.Array, error) {
	d := r.decoders[col]
	if d == nil {
		d = parquet.NewDecoder()
		d.KeepsUUIDs, d.Intervals = true, &r.intervals
		r.decoders[col] = d
		r.file.wasRead.Store(true)
	}
	d.InRanges = r.inRanges
	defer r.limitKept(col, d)
	if col >= r.file.width {
		return r.file.decodeTimes(ctx, d, chunk, col-r.file.width, rows)
	}
	keys, forLater := slices.Contains(r.coded, col), r.caches && !r.defers
	d.Shared, d.ShareAll = c.dict, (forLater || keys) && c.repeats.Load()
	a, err := r.file.Decode(ctx, d, chunk, col, rows)
	hasStrings := a != nil && (hasOwnStrings(a) || a.Layout == column.UUIDs && keys)
	mayShare := hasStrings && !d.ShareAll && rows == nil
	if wantsCodes := mayShare && keys && r.codesPay(a); wantsCodes || mayShare && forLater {
		if d.ShareAll = r.file.sharesStrings(c, a, forLater); d.ShareAll {
			a, err = r.file.Decode(loss.With(ctx, nil), d, chunk, col, nil)
		}
	}
	if a != nil || err != nil {
		return a, err
	}
	b, _ := c.builders.Get().(*column.Builder)
	if b == nil {
		b = column.NewBuilder(c.typ, c.dict)
		b.Brief() // ChunkStats tells what the file knows, and nobody asks later
	}
	if err := r.file.ReadColumn(ctx, chunk, col, b); err != nil {
		return nil, err
	}
	a = b.Finish()
	a.Transient = true
	c.builders.Put(b)
	return a, nil
}

// limitKept makes the decoder of a column forget its pages, if those of all columns take too much.
func (r *fileCursor) limitKept(col int, d *parquet.Decoder) {
	others := r.allKept - r.kept[col]
	if others > 0 && others+d.Kept() > r.file.limits.Large() {
		d.Forget()
	}
	r.kept[col] = d.Kept()
	r.allKept = others + r.kept[col]
}

// Complete caches the columns that queries have read without caching them, while there is room.
func (f *File) Complete(ctx context.Context) {
	f.Reuse()
	cursor := f.Cursor(ctx)
	defer cursor.Close()
	for col := range f.columns {
		c := f.columns[col].Load()
		for chunk := range f.Chunks() {
			if _, asked := c.asked.Load(chunk); asked && c.cached(chunk) == nil && f.wouldAdmit(c, chunk) {
				// The query that needs the column reports an error.
				if _, err := cursor.Read(ctx, chunk, col, nil); err != nil || c.cached(chunk) == nil {
					return
				}
			}
		}
	}
}

// slabs hands out memory in huge pages, which cost much less to touch first than small ones.
type slabs struct {
	mu    sync.Mutex
	free  []uint64
	taken int
}

func (s *slabs) take(words int) []uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if words > len(s.free) {
		size := min(s.taken, 2<<20)
		s.taken += max(size, words)
		if words > size/4 {
			return column.MakeHuge[uint64](words)
		}
		s.free = column.MakeHuge[uint64](size)
	}
	part := s.free[:words]
	s.free = s.free[words:]
	return part
}

// wordsOf returns the memory that copyTo needs for a decoded array, which has up to three slices.
func wordsOf(a *column.Array) int { return int(a.Size()/8) + 4 }

// copyTo returns a copy of a in the memory of to.
func copyTo(to []uint64, a *column.Array) *column.Array {
	r := *a
	r.Valid, r.Bits, r.F64, r.Off, r.Data = moved(&to, a.Valid), moved(&to, a.Bits), moved(&to, a.F64), moved(&to, a.Off), moved(&to, a.Data)
	r.I8, r.I16, r.I32, r.I64 = moved(&to, a.I8), moved(&to, a.I16), moved(&to, a.I32), moved(&to, a.I64)
	r.C8, r.C16, r.C32, r.Reused = moved(&to, a.C8), moved(&to, a.C16), moved(&to, a.C32), false
	return &r
}

func moved[T any](to *[]uint64, s []T) []T {
	if s == nil {
		return nil
	}
	r := unsafe.Slice((*T)(unsafe.Pointer(&(*to)[0])), len(s))
	*to = (*to)[(copy(r, s)*int(unsafe.Sizeof(s[0]))+7)/8:]
	return r
}
