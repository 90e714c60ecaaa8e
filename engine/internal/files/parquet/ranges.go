package parquet

import (
	"context"

	"github.com/eau2db/eau2/internal/files/prefetch"
)

// AppendRanges appends about the bytes of the file that it takes to read the first rows of a column
// of a chunk. They begin with its row group, for the dictionary and the headers of earlier pages.
func (f *File) AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range {
	n, p := f.columns[col], f.chunks[chunk]
	if n.take == magnitude {
		return dst
	}
	if n.isNested() || n.take == lengths { // these are decoded whole
		rows = p.n
	}
	group := &f.groups[p.group]
	share := float64(p.lo+rows) / float64(group.rows)
	for _, leaf := range n.appendLeaves(nil) {
		c := &group.columns[leaf.leaf]
		dst = append(dst, prefetch.Range{File: f.r, At: c.start(), N: f.prefixBytes(c, share)})
	}
	return dst
}

// prefixBytes estimates the bytes of c that have a share of its rows, up to the end of their last
// page. Too few cost a round trip for each column, and too many only their transfer.
func (f *File) prefixBytes(c *columnChunk, share float64) int64 {
	const mostPages = 8 << 20 // the bytes of the last pages of all columns, if they are only guessed
	dict := min(c.data-c.start(), c.size)
	data := float64(c.size - dict)
	page := min(usualPage*float64(c.size)/float64(max(c.plain, c.size, 1)), float64(mostPages/len(f.leaves)))
	isPlainText := c.kind == byteArrays && c.encodings&(1<<rleDictionary) == 0
	switch {
	case c.pages > 0:
		page = 1.25 * data / float64(c.pages)
	case f.quirks.onePage && !(f.quirks.cutsTexts && isPlainText):
		page = data
	}
	return min(dict+int64(min(float64(share*data)+page, data))+readAhead+shortHeader, c.size)
}

// fetch gets the bytes for some rows of a column of a chunk at once, or for all if rows is nil. It
// does nothing for a local file, or if a plan has them.
func (f *File) fetch(chunk, col int, rows []int32) {
	if !f.isRemote {
		return
	}
	n := f.chunks[chunk].n
	if len(rows) > 0 {
		n = int(rows[len(rows)-1]) + 1
	}
	prefetch.Fetch(f.AppendRanges(nil, chunk, col, n))
}

// planGroups returns a plan with a step for each of some row groups, or nil for a local file.
func (f *File) planGroups(ctx context.Context, groups int, ranges func(step int) []prefetch.Range) *prefetch.Plan {
	if !f.isRemote {
		return nil
	}
	return prefetch.NewPlan(ctx, groups, ranges, prefetch.Options{})
}
