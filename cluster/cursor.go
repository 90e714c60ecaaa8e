package cluster

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// Cached reports whether Column returns an array of this node without unpacking or checking it. It
// is also true for the chunks of other nodes, for which a Cursor saves nothing.
func (t *Table) Cached(chunk, col int) bool {
	at := t.locate(chunk, col)
	if at.col < 0 { // a cursor makes only the rows that are needed
		return false
	}
	if at.deleted != nil {
		cached, _ := t.stored.node.unpacked.Version(at.piece.content.liveKey(at.chunk, at.col)).(liveVersion)
		return cached.deleted == at.deleted
	}
	return at.piece.content.values.Cached(at.chunk, at.col)
}

// Cursor returns a cursor that unpacks only the rows that are asked for. It caches an array of
// which more than a few rows are read, or a few often, unless the statement is the last one or the
// column is too large. Its arrays may have dictionaries of their own. Close it before t is
// released.
func (t *Table) Cursor(context.Context) column.Cursor { return t.newCursor() }

func (t *Table) newCursor() *cursor {
	return &cursor{table: t, expected: t.Rows(), columns: map[int]*storage.ColumnReader{}}
}

type cursor struct {
	table    *Table
	expected int64
	columns  map[int]*storage.ColumnReader
	sieve    *column.Sieve // nil until a chunk has deletions
	leaves   *cursor       // of the piece of the last nested array
	ownCodes bool          // arrays have the dictionaries of their pieces, so that none is merged
}

// Expect says how many rows the chunks have that this and the other cursors of a scan will visit.
func (c *cursor) Expect(rows int64) { c.expected = rows }

// PreferCodes does nothing: the writer of a table has decided which strings have codes.
func (c *cursor) PreferCodes([]int) {}

func (c *cursor) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	t := c.table
	if t.check(ctx, col) == nil && chunk >= 0 && chunk < t.Chunks() {
		if a := c.read(ctx, chunk, col, rows); a != nil {
			return forReader(ctx, a)
		}
	}
	a, err := t.Column(task.WithChildren(ctx), chunk, col) // it finds damage too, names it, and asks other nodes
	if err != nil {
		return nil, err
	}
	if rows != nil {
		a = a.Gather(rows)
	}
	return forReader(ctx, a)
}

// read returns nil if Table.Column is the better way, and after an error.
func (c *cursor) read(ctx context.Context, chunk, col int, rows []int32) (a *column.Array) {
	t, at := c.table, c.table.locate(chunk, col)
	switch n := t.ChunkRows(chunk); {
	case at.col >= 0:
	case t.version.isRowID(col) && rows != nil:
		return rowIDs(chunk, 0, len(rows), rows)
	case t.version.isRowID(col):
		return nil
	case rows != nil:
		return repeat(t.version.fill(col), len(rows))
	case c.ownCodes:
		return repeat(t.version.fill(col), n)
	default:
		return nil
	}
	if at.deleted != nil && !c.ownCodes && (t.Cached(chunk, col) || at.countRead(ctx, rows == nil) > uncachedReads*smallReads) {
		return nil
	}
	if rows != nil && at.deleted != nil {
		rows = at.deleted.Rows(rows)
	}
	if !at.piece.Cached(at.chunk, at.col) {
		r := c.columns[col]
		if r == nil {
			r = &storage.ColumnReader{Merged: !c.ownCodes && t.mergesDicts(col)}
			c.columns[col] = r
		}
		r.Col = at.col
		var err error
		if a, err = at.piece.content.values.ReadRows(ctx, r, at.chunk, rows, c.expected); a != nil && err == nil {
			a, err = c.withLeaves(ctx, a, at, rows)
		}
		if err != nil {
			return nil
		}
	}
	if a == nil && (c.ownCodes || rows != nil && at.deleted != nil) { // few rows are not worth a copy of all live ones
		if a, _ = at.piece.array(ctx, at.chunk, at.col); a != nil && rows != nil {
			a = a.Gather(rows)
		}
	}
	if rows != nil || at.deleted == nil {
		return a
	}
	if a == nil && !c.ownCodes {
		whole := t.version.source(chunk, col)
		whole.deleted = nil
		a, _ = t.version.arrayOf(ctx, whole, col)
	}
	if a == nil {
		return nil
	}
	if c.sieve == nil {
		c.sieve = sieves.Get().(*column.Sieve)
	}
	return c.sieve.Without(a, col, at.deleted.Bits)
}

// sieves spares short scans the new memory for a chunk, which costs more than filling it.
var sieves = sync.Pool{New: func() any { return &column.Sieve{} }}

// uncachedReads is how often cursors read all live rows of an array before they are cached. New
// memory costs as much as that many copies, and the next deletion would make it useless. One such
// read counts as smallReads of some rows.
const uncachedReads, smallReads = 8, 4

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
	clear(c.columns)
	c.leaves = nil
	if c.sieve != nil {
		sieves.Put(c.sieve)
		c.sieve = nil
	}
}
