package cluster

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// A piece stores a nested column as a nested array, without the children that are its leaves. Reads
// join these to it again. Only the engine gets the result as it is: see task.WithChildren.

// forReader returns an array as the reader with ctx takes it.
func forReader(ctx context.Context, a *column.Array) (texts *column.Array, err error) {
	if !a.Layout.IsNested() && a.Layout != column.UUIDs || task.TakesChildren(ctx) {
		return a, nil
	}
	err = task.Run(func() error {
		texts = a.Texts()
		return nil
	})
	return texts, err
}

// withLeaves returns an array of a column of the piece t with all its children. read returns the
// same rows of another column.
func (t *Table) withLeaves(a *column.Array, col int, read func(col int) (*column.Array, error)) (*column.Array, error) {
	if !a.Layout.IsNested() {
		return a, nil
	}
	m := t.content.manifest
	return shapes.JoinLeaves(a, func(path string) (*column.Array, error) {
		for i, l := range m.Leaves {
			if l.Col == col && l.Path == path && !l.Length {
				return read(len(m.Columns()) + i)
			}
		}
		return nil, fmt.Errorf("%w: the table lacks the leaf %s", ErrCorrupt, path)
	})
}

// withLeaves is Table.withLeaves for some rows of a chunk, or all if rows is nil.
func (c *cursor) withLeaves(ctx context.Context, a *column.Array, at location, rows []int32) (*column.Array, error) {
	if !a.Layout.IsNested() {
		return a, nil
	}
	if c.leaves == nil || c.leaves.table != at.piece {
		c.leaves = at.piece.newCursor()
	}
	c.leaves.expected, c.leaves.copies = c.expected, c.copies
	return at.piece.withLeaves(a, at.col, func(col int) (*column.Array, error) {
		leaf, err := c.leaves.Read(ctx, at.chunk, col, rows)
		if err != nil {
			return nil, err
		}
		return leaf.Owned(), nil
	})
}
