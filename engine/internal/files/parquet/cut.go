package parquet

import (
	"context"
	"slices"
	"sort"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/internal/files/prefetch"
)

const (
	valueBytes  = 8       // a number in an array
	offsetBytes = 4       // what a string takes besides its text, and a code at most
	textBytes   = 32      // a time or a decimal as a string
	usualPage   = 1 << 20 // the bytes at which most writers end a page
	mostBytes   = 1 << 40 // the limit for the sizes that a footer claims
)

// limited is what Limit has found for a column in a row group that it has cut into smaller chunks.
type limited struct {
	large     int  // the bytes above which a page is mapped
	largeDict bool // an array must not get a copy of the dictionary

	mu     sync.Mutex
	starts []pageStart // those of the data pages that were passed so far
}

// pageStart is the state of a reader before a page.
type pageStart struct {
	at, left int64
	row      int
}

// Limit cuts the chunks into smaller ones where they exceed l. It must be called before the file
// is used. It reads some pages if the footer tells too little.
func (f *File) Limit(ctx context.Context, l buffers.Limits) error {
	f.limits, f.sizes = l, make([]buffers.Size, len(f.leaves))
	if !l.IsSet() {
		return nil
	}
	before, leaves := f.chunks, f.usedLeaves()
	f.chunks = nil
	remote := f.planGroups(ctx, len(f.groups), func(group int) []prefetch.Range { return f.askedHeaders(group, leaves) })
	defer remote.Close()
	for rest := before; len(rest) > 0; {
		n := sort.Search(len(rest), func(i int) bool { return rest[i].group > rest[0].group })
		remote.Begin(rest[0].group)
		f.cutGroup(ctx, rest[:n], leaves)
		remote.End(rest[0].group)
		rest = rest[n:]
	}
	f.stats.Clear()
	if len(f.chunks) > maxChunks {
		f.chunks = before
	}
	f.isCut = len(f.chunks) > len(before)
	return ctx.Err()
}

// IsCut reports whether Limit has changed the chunks.
func (f *File) IsCut() bool { return f.isCut }

// usedLeaves returns the leaves of the fields. The file of a table may have others.
func (f *File) usedLeaves() []*node {
	return (&node{leaf: -1, children: f.columns[:len(f.fields)]}).appendLeaves(nil)
}

// cutGroup adds the chunks of a row group to f, or parts of them, and notes their sizes.
func (f *File) cutGroup(ctx context.Context, chunks []chunk, leaves []*node) {
	group, first := chunks[0].group, len(f.chunks)
	largeDicts := f.largeDictionaries(group, leaves)
	profiles, sizes, most := make([]profile, len(leaves)), make([]int64, len(leaves)), make([]int64, len(leaves))
	for i, n := range leaves {
		profiles[i] = f.profileOf(ctx, group, n, largeDicts[n])
	}
	sizesOf := func(lo, hi int) []int64 {
		for i, p := range profiles {
			sizes[i] = p.before(hi) - p.before(lo)
		}
		return sizes
	}
	for _, c := range chunks {
		f.limits.Cut(c.lo, c.lo+c.n, sizesOf, func(lo, hi int) bool {
			for i, size := range sizes {
				most[i] = max(most[i], size)
			}
			f.chunks = append(f.chunks, chunk{group, lo, hi - lo})
			return len(f.chunks) <= maxChunks
		})
	}
	parts := len(f.chunks) - first
	for i, n := range leaves {
		c := &f.groups[group].columns[n.leaf]
		if parts > len(chunks) {
			// A page with many chunks is mapped, too, or it might be decompressed for each of them.
			large := min(max(3*most[i], 2*usualPage), f.limits.Large())
			c.limited = &limited{large: int(large), largeDict: largeDicts[n]}
		}
		f.sizes[n.leaf] = f.sizes[n.leaf].Max(f.sizeOf(n, c, most[i], chunks[0].n*len(chunks)/max(parts, 1), parts))
	}
}

// largeDictionaries returns the columns of a row group whose arrays cannot have copies of their
// dictionaries, since all of these together would be too large.
func (f *File) largeDictionaries(group int, leaves []*node) map[*node]bool {
	var all int64
	large := map[*node]bool{}
	for _, n := range leaves {
		if c := &f.groups[group].columns[n.leaf]; c.kind == byteArrays {
			all += c.dictionaryBytes()
			if c.dictionaryBytes() > f.limits.Large()/2/int64(len(leaves)) {
				large[n] = true
			}
		}
	}
	if all <= f.limits.Large()/2 {
		return nil
	}
	return large
}

// dictionaryBytes estimates the uncompressed size of the dictionary page.
func (c *columnChunk) dictionaryBytes() int64 {
	if c.start() == c.data || c.size == 0 {
		return 0
	}
	return int64(float64(min(c.data-c.dict, c.size)) / float64(c.size) * float64(min(max(c.plain, 0), mostBytes)))
}

// sizeOf returns the memory for a chunk of a column that has some rows, and whose array has some
// bytes. parts is the number of chunks of the row group.
func (f *File) sizeOf(n *node, c *columnChunk, array int64, rows, parts int) buffers.Size {
	plain, dict := min(max(c.plain, 0), mostBytes), c.dictionaryBytes()
	large := f.limits.Large()
	if c.limited != nil {
		large = int64(c.limited.large)
	}
	// The workers share a larger page, as they do its chunks.
	page := min(max((plain-dict)/int64(max(parts, 1)), min(plain-dict, usualPage)), large)
	if dict > large {
		dict = 0
	}
	s := buffers.Size{Array: array + array/4, Kept: 2 * dict, Scratch: 2*page + 16*int64(rows)}
	switch {
	case n.rep > 0: // levels, codes, and the values before they are narrowed
		s.Kept, s.Scratch = 0, s.Scratch+2*dict+3*array
	case parts > 1:
		s.Kept += page
	}
	if parts > 1 {
		s.Shared = (plain + c.size) / int64(max(c.pages/2, 1))
	}
	// These encodings are decoded from the beginning of a page. And the ranges of a page with
	// many chunks would be decompressed again by the workers that look for the later ones.
	const others = 1<<deltaBinary | 1<<deltaLength | 1<<deltaArray | 1<<byteStreamSplit
	hasLargePage := parts > 1 && f.quirks.onePage
	s.Whole = c.encodings&others != 0 || c.limited != nil || hasLargePage
	return s
}

// ColumnSize returns the memory for reading a column of a chunk. It is 0 before Limit.
func (f *File) ColumnSize(col int) (s buffers.Size) {
	if f.sizes == nil || f.columns[col].take == magnitude {
		return s
	}
	c := f.columns[col]
	s.Whole = c.isNested() || c.take == lengths || c.isIntervalPart()
	for _, n := range c.appendLeaves(nil) {
		s = s.Add(f.sizes[n.leaf])
	}
	return s
}

// bytesOfValue returns what a value of a leaf takes in an array, besides the text of a byte array.
func (n *node) bytesOfValue(expands bool) int64 {
	switch {
	case n.kind == byteArrays && n.rep == 0:
		return offsetBytes
	case n.kind == fixedArrays && n.scalar() == column.String:
		return offsetBytes + int64(max(n.length, 0))
	case n.kind == int96s, n.kind != byteArrays && n.scalar() == column.String && expands:
		return textBytes
	}
	return valueBytes
}

// passPage moves to the page after the one whose header was just read. rows begin in it.
func (r *reader) passPage(h pageHeader, rows int) {
	r.row, r.left, r.at = r.row+rows, r.left-int64(h.values), r.at+int64(h.packed)
	if l := r.limited; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		if len(l.starts) == 0 || l.starts[len(l.starts)-1].at < r.at {
			l.starts = append(l.starts, pageStart{r.at, r.left, r.row})
		}
	}
}

// nextFrom is next, but skips the pages that are known to end before a row. The many chunks of a
// large row group would otherwise each read all headers before them.
func (r *reader) nextFrom(ctx context.Context, row int) (pageHeader, error) {
	h, err := r.next(ctx) // the dictionary comes first
	l := r.limited
	if err != nil || l == nil {
		return h, err
	}
	l.mu.Lock()
	later, _ := slices.BinarySearchFunc(l.starts, row+1, func(s pageStart, row int) int { return s.row - row })
	var start pageStart
	if later > 0 {
		start = l.starts[later-1]
	}
	l.mu.Unlock()
	if start.at <= h.at {
		return h, nil
	}
	r.at, r.left, r.row = start.at, start.left, start.row
	return r.next(ctx)
}
