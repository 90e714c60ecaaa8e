package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// Cached reports whether Column returns an array of this node without unpacking or checking it. It
// is also true for the chunks of other nodes, for which a Cursor saves nothing.
func (t *Table) Cached(chunk, col int) bool {
	c, i := t.at(chunk)
	v, ok := c.values.(*storage.DirectoryValues)
	return !ok || v.Cached(i, col)
}

// Cursor returns a cursor that unpacks only the rows that are asked for. It caches an array of
// which more than a few rows are read, or a few often, unless the statement is the last one or the
// column is too large. Its arrays may have dictionaries of their own. Close it before t is
// released.
func (t *Table) Cursor(context.Context) column.Cursor {
	return &cursor{table: t, expected: t.Rows(), columns: map[int]*storage.ColumnReader{}}
}

type cursor struct {
	table    *Table
	expected int64
	columns  map[int]*storage.ColumnReader
}

// Expect says how many rows the chunks have that this and the other cursors of a scan will visit.
func (c *cursor) Expect(rows int64) { c.expected = rows }

func (c *cursor) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	t := c.table
	if t.check(ctx, col) == nil && chunk >= 0 && chunk < t.Chunks() && !t.Cached(chunk, col) {
		r := c.columns[col]
		if r == nil {
			r = &storage.ColumnReader{Col: col, Merged: t.version != nil}
			c.columns[col] = r
		}
		content, i := t.at(chunk)
		// After an error, Column finds the damage too, names it, and asks other nodes.
		if a, err := r.Read(ctx, content.values.(*storage.DirectoryValues), i, rows, c.expected); a != nil && err == nil {
			return a, nil
		}
	}
	a, err := t.Column(ctx, chunk, col)
	if err != nil || rows == nil {
		return a, err
	}
	return a.Gather(rows), nil
}

func (c *cursor) Close() { clear(c.columns) }
