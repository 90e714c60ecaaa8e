package cluster

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// Cached reports whether Column returns an array of this node without unpacking or checking it. It
// is also true for the chunks of other nodes, for which a Cursor saves nothing.
func (t *Table) Cached(chunk, col int) bool {
	at := t.locate(chunk, col)
	if at.col < 0 || t.hasManyStrings(col) { // a cursor makes only the rows that are needed
		return false
	}
	if at.deleted != nil {
		cached, _ := t.stored.node.unpacked.Version(at.piece.content.liveKey(at.chunk, at.col)).(liveVersion)
		return cached.deleted == at.deleted
	}
	return at.piece.content.values.Cached(at.chunk, at.col)
}

// manyStringsBytes is the size of the dictionaries of a column from which cursors do not merge
// them. That takes seconds, and the strings that a merged one has no room for are copied chunk by
// chunk. Only tests change it.
var manyStringsBytes int64 = 24 << 20

// hasManyStrings reports whether the pieces of t have that much in the dictionaries of a column.
func (t *Table) hasManyStrings(col int) bool {
	return t.MergedDictSize(col) >= dictCopies*manyStringsBytes
}

// Cursor returns a cursor that unpacks only the rows that are asked for. It caches an array that is
// read again and again, unless the statement is the last one or the cache has no room. Its arrays
// may have dictionaries of their own. Close it before t is released.
func (t *Table) Cursor(context.Context) column.Cursor { return t.newCursor() }

func (t *Table) newCursor() *cursor {
	return &cursor{table: t, expected: t.Rows(), columns: map[int]*cursorColumn{}}
}

type cursor struct {
	table    *Table
	expected int64
	query    uint64
	columns  map[int]*cursorColumn
	sieve    *column.Sieve // nil until a chunk has deletions
	leaves   *cursor       // reads the piece of the last nested array
	ownCodes bool          // arrays have the dictionaries of their pieces, so that none is merged
	chunks   []int         // those of the scan, or nil if they are unknown
	copies   bool          // see ExpectCopies
	streams  int           // see storage.ColumnReader
}

// cursorColumn is what a cursor keeps for a column.
type cursorColumn struct {
	storage.ColumnReader
	recoder    recoder
	ownCodes   bool // that of the cursor, or the column hasManyStrings
	otherDicts bool // see column.Array

	// An array that had to be read whole serves the further ranges of its chunk.
	chunk        int
	live, stored *column.Array // the array of the table, and that of its piece
}

// column returns the state of a column, for a read of a chunk.
func (c *cursor) column(chunk, col int) *cursorColumn {
	k := c.columns[col]
	if k == nil {
		k = &cursorColumn{otherDicts: c.table.hasManyStrings(col) && !c.hasMainPiece(col)}
		k.Streams, k.Copied, c.columns[col] = &c.streams, c.copies, k
	}
	k.Expected, k.Query, k.ownCodes = c.expected, c.query, c.ownCodes || c.table.hasManyStrings(col)
	if k.chunk != chunk {
		k.chunk, k.live, k.stored = chunk, nil, nil
	}
	return k
}

// Expect says how many rows the chunks have that this and the other cursors of a scan will visit.
func (c *cursor) Expect(rows int64) { c.expected = rows }

// PreferCodes does nothing: the writer of a table has decided which strings have codes.
func (c *cursor) PreferCodes([]int) {}

func (c *cursor) SetQuery(number uint64) { c.query = number }

func (c *cursor) ExpectChunks(chunks []int) { c.chunks = chunks }

// hasMainPiece reports whether one piece has a column in more than three quarters of the chunks of
// the scan.
func (c *cursor) hasMainPiece(col int) bool {
	counts := map[*Table]int{}
	for _, chunk := range c.chunks {
		piece := c.table.locate(chunk, col).piece
		counts[piece]++
		if 4*counts[piece] > 3*len(c.chunks) {
			return true
		}
	}
	return false
}

func (c *cursor) ExpectCopies() { c.copies = true }

func (c *cursor) Limit(memory int64) {
	for _, k := range c.columns {
		k.Close()
		k.live, k.stored = nil, nil
	}
	c.ownCodes, c.streams = memory > 0, int(max(memory/column.PackedStreamBytes, min(memory, 1)))
}

func (c *cursor) Seekable(chunk, col int) bool {
	at := c.table.locate(chunk, col)
	return at.col < 0 || at.deleted == nil && at.piece.content.values.Seekable(at.chunk, at.col)
}

func (c *cursor) Size(chunk, col, lo, n int) int64 {
	at := c.table.locate(chunk, col)
	if at.col < 0 {
		return 0
	}
	return c.column(chunk, col).Size(at.piece.content.values, at.storedRange(lo, n))
}

func (c *cursor) Narrow(chunk, col, lo int, values []string, candidates []uint64) {
	if at := c.table.locate(chunk, col); at.col >= 0 && at.deleted == nil {
		c.column(chunk, col).Narrow(at.piece.content.values, at.storedRange(lo, 0), values, candidates)
	}
}

func (c *cursor) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	if chunk < 0 || chunk >= c.table.Chunks() {
		return c.table.Column(ctx, chunk, col) // Column makes the error
	}
	return c.ReadRange(ctx, chunk, col, 0, c.table.ChunkRows(chunk), rows)
}

func (c *cursor) ReadRange(ctx context.Context, chunk, col, lo, n int, rows []int32) (_ *column.Array, err error) {
	t, p := c.table, storage.Part{Chunk: chunk, Col: col, Lo: lo, N: n, Rows: rows}
	if t.check(ctx, col) != nil {
		return t.Column(ctx, chunk, col) // Column makes the error
	}
	k := c.column(chunk, col)
	if k.live == nil {
		if a := c.read(ctx, k, p); a != nil {
			if k.ownCodes && hasFewOfItsStrings(a) {
				a = withOwnDict(a.Owned())
			} else if a.Dict != nil && k.otherDicts {
				marked := *a // a may be in the cache
				a, marked.OtherDicts = &marked, true
			}
			return forReader(ctx, a)
		}
		// Column finds damage too, names it, and asks other nodes.
		if k.live, err = t.Column(task.WithChildren(ctx), chunk, col); err != nil {
			return nil, err
		}
	}
	a := p.Of(k.live)
	if lo+n == k.live.N {
		k.live = nil
	}
	return forReader(ctx, a)
}

// hasFewOfItsStrings reports whether a has codes, and so few rows that it should not keep its
// dictionary.
func hasFewOfItsStrings(a *column.Array) bool {
	const fewRows, stringsPerRow = 256, 1024
	return storage.IsCoded(a.Layout) && a.N <= fewRows && a.Dict.Len() > stringsPerRow*a.N
}

// read returns nil if Table.Column is the better way, and after an error.
func (c *cursor) read(ctx context.Context, k *cursorColumn, p storage.Part) *column.Array {
	t, at := c.table, c.table.locate(p.Chunk, p.Col)
	all := p.Rows == nil && p.N == t.ChunkRows(p.Chunk)
	switch {
	case at.col < 0:
		return c.unstored(p)
	case at.deleted == nil:
		return c.readStored(ctx, k, at, at.storedPart(p), p.Col)
	case !k.ownCodes && (t.Cached(p.Chunk, p.Col) || t.admitsLiveRows(ctx, at, all)):
		return nil
	case !all:
		return c.readStored(ctx, k, at, at.storedPart(p), p.Col)
	}
	a := c.readStored(ctx, k, at, at.whole(), p.Col)
	if a == nil && !k.ownCodes {
		whole := t.version.source(p.Chunk, p.Col)
		whole.deleted = nil
		a, _ = t.version.arrayOf(ctx, whole, p.Col)
	}
	if a == nil {
		return nil
	}
	if c.sieve == nil {
		c.sieve = sieves.Get().(*column.Sieve)
	}
	return c.sieve.Without(a, p.Col, at.deleted.Bits)
}

// unstored is read for the ids of the rows, and for a column that was added after them.
func (c *cursor) unstored(p storage.Part) *column.Array {
	switch g := c.table.version; {
	case g.isRowID(p.Col) && p.Rows != nil:
		return rowIDs(p.Chunk, 0, len(p.Rows), p.Rows)
	case g.isRowID(p.Col):
		return rowIDs(p.Chunk, p.Lo, p.N, nil)
	case p.Rows != nil || c.ownCodes:
		return repeat(g.fill(p.Col), p.Len())
	}
	return nil
}

// readStored is read for a part of an array of a piece, which has column col of the table.
func (c *cursor) readStored(ctx context.Context, k *cursorColumn, at location, p storage.Part, col int) *column.Array {
	if k.stored != nil {
		return p.Of(k.stored)
	}
	a, err := k.Read(ctx, at.piece.content.values, p)
	fewLive := p.Rows != nil && at.deleted != nil // a few rows are not worth a copy of all live rows
	merges := !k.ownCodes && c.table.version != nil
	switch {
	case err != nil:
	case a == nil && (k.ownCodes || fewLive):
		if k.stored, err = at.piece.array(ctx, at.chunk, at.col); err == nil {
			a = p.Of(k.stored)
		}
	case a == nil:
	case a.Layout.IsNested():
		a, err = c.withLeaves(ctx, a, at, p.List(at.piece.ChunkRows(at.chunk)))
	case a.Reused && a.Dict != nil && merges:
		a, err = k.recoder.recode(ctx, c.table, k.chunk, col, a)
	}
	if err != nil {
		k.stored = nil
		return nil
	}
	return a
}

// whole returns all stored rows of the array.
func (at location) whole() storage.Part {
	return storage.Part{Chunk: at.chunk, Col: at.col, N: at.piece.ChunkRows(at.chunk)}
}

// storedRange returns the range of stored rows that has n live rows from lo on.
func (at location) storedRange(lo, n int) storage.Part {
	p := at.whole()
	switch {
	case at.deleted == nil || n == 0:
		p.Lo, p.N = lo, n
	case n < p.N-at.deleted.Len():
		ends := at.deleted.Rows([]int32{int32(lo), int32(lo + n - 1)})
		p.Lo, p.N = int(ends[0]), int(ends[1]-ends[0])+1
	}
	return p
}

// storedPart returns the stored rows for some live ones.
func (at location) storedPart(live storage.Part) storage.Part {
	p := at.storedRange(live.Lo, live.N)
	switch {
	case at.deleted == nil:
		p.Rows = live.Rows
	case live.Rows != nil:
		p.Rows = at.deleted.Rows(live.Rows)
	case p.N > live.N:
		p.Rows = at.deleted.Live(p.Lo, p.N)
		for i := range p.Rows {
			p.Rows[i] += int32(p.Lo)
		}
	}
	return p
}

// sieves spares short scans the new memory for a chunk, which costs more than filling it.
var sieves = sync.Pool{New: func() any { return &column.Sieve{} }}

// uncachedReads is how often cursors read all live rows of an array before they are cached. New
// memory costs as much as that many copies, and the next deletion would make it useless. One such
// read counts as smallReads of some rows.
const uncachedReads, smallReads = 8, 4

// admitsLiveRows counts a read of all live rows of an array or of some, and reports whether they
// should be cached now.
func (t *Table) admitsLiveRows(ctx context.Context, at location, all bool) bool {
	if at.countRead(ctx, all) <= uncachedReads*smallReads {
		return false
	}
	size := max(at.piece.content.values.ArraySize(at.chunk, at.col), 8*int64(at.piece.ChunkRows(at.chunk)))
	return t.stored.node.unpacked.Takes(size, t.Chunks())
}

// liveReads stands in the cache for live rows that are not there yet.
type liveReads struct {
	deleted *storage.Deletions
	n       int
}

// countRead counts a read of all live rows or of some, and returns the small reads since the last
// deletion. It removes the live rows of earlier versions from the cache.
func (at location) countRead(ctx context.Context, all bool) int {
	cache, key := at.piece.stored.node.unpacked, at.piece.content.liveKey(at.chunk, at.col)
	reads, _ := cache.Version(key).(liveReads)
	if reads.deleted != at.deleted {
		reads = liveReads{deleted: at.deleted}
	}
	reads.n++
	if all {
		reads.n += smallReads - 1
	}
	at.piece.content.live.Store(cache)
	_, _ = cache.GetVersion(ctx, key, reads, func() (*column.Array, int64, error) { return nil, 0, nil }) // the read notices an ended context
	return reads.n
}

func (c *cursor) Close() {
	for _, k := range c.columns {
		k.Close()
	}
	clear(c.columns)
	c.leaves = nil
	if c.sieve != nil {
		sieves.Put(c.sieve)
		c.sieve = nil
	}
}
