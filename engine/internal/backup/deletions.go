package backup

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
)

// storedColumn is a column of a chunk: the rows of a file, without any that were deleted since.
type storedColumn struct {
	file
	deletedRows int  // if it is 0, so are the fields below
	deletions   file // the deletion vector
	live        file // what the file of the remaining rows would be; the place need not have it
}

// files returns those that the place must have.
func (s storedColumn) files() []file {
	if s.deletedRows == 0 {
		return []file{s.file}
	}
	return []file{s.file, s.deletions}
}

// identity is the same for columns with the same values, however they are stored.
func (s storedColumn) identity() file {
	if s.deletedRows == 0 {
		return s.file
	}
	return s.live
}

// findDeletions returns a deletion vector that leaves the values of live in old, or nil.
func findDeletions(old, live *column.Array) (vector []byte) {
	if old.N <= live.N {
		return nil
	}
	oldEnd, liveEnd := old.N, live.N // without the common end, one deleted range is always one run
	for liveEnd > 0 && old.Value(oldEnd-1) == live.Value(liveEnd-1) {
		oldEnd--
		liveEnd--
	}
	row, matched := 0, 0
	matches := func() bool { return matched < liveEnd && old.Value(row) == live.Value(matched) }
	for row < oldEnd {
		start := row
		for ; row < oldEnd && matches(); row++ {
			matched++
		}
		firstDeleted := row
		for ; row < oldEnd && !matches(); row++ {
			if oldEnd-row <= liveEnd-matched {
				return nil
			}
		}
		vector = appendNumber(appendNumber(vector, firstDeleted-start), row-firstDeleted)
	}
	return vector
}

// applyDeletions returns the rows of a that a deletion vector leaves. It checks their number.
func applyDeletions(a *column.Array, vector []byte, rows int) (*column.Array, error) {
	r, deleted := &codec.Reader{B: vector}, make([]uint64, (a.N+63)/64)
	for row := 0; len(r.B) > 0 && r.Err == nil; {
		row += r.Count(a.N - row)
		for range r.Count(a.N - row) {
			deleted[row/64] |= 1 << (row % 64)
			row++
		}
	}
	if a = a.Without(deleted); r.Err != nil || a.N != rows {
		return nil, fmt.Errorf("%w: it does not leave %d rows", column.ErrCorrupt, rows)
	}
	return a, nil
}

// readArray reads and decodes the file of a column.
func (p *Place) readArray(ctx context.Context, f file, typ column.Type, rows int) (*column.Array, error) {
	content, err := p.read(ctx, f)
	if err != nil {
		return nil, err
	}
	a, err := decodeColumn(content, typ, rows)
	return a, unreadable(f, err)
}

// fetchedColumn has the contents of the files of a storedColumn.
type fetchedColumn struct {
	storedColumn
	content, vector []byte
}

// fetch reads the files of s.
func (p *Place) fetch(ctx context.Context, s storedColumn) (c fetchedColumn, err error) {
	c.storedColumn = s
	if c.content, err = p.read(ctx, s.file); err == nil && s.deletedRows > 0 {
		c.vector, err = p.read(ctx, s.deletions)
	}
	return c, err
}

// liveRows returns the rows of c that are not deleted.
func (c fetchedColumn) liveRows(typ column.Type, rows int) (*column.Array, error) {
	a, err := decodeColumn(c.content, typ, rows+c.deletedRows)
	if err != nil || c.deletedRows == 0 {
		return a, unreadable(c.file, err)
	}
	a, err = applyDeletions(a, c.vector, rows)
	return a, unreadable(c.deletions, err)
}

// unreadable returns the Damage for an error of decoding f, or nil for nil.
func unreadable(f file, err error) error {
	if err == nil {
		return nil
	}
	return &Damage{f.name(), fmt.Errorf("unreadable: %w", err)}
}
