package parquet

import (
	"context"
	"encoding/binary"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// Some writers make one page of a column of a row group, however large. A chunk needs only some
// blocks of such a page. Most compressors of Snappy start anew with each block, so that it can be
// decompressed alone, once the block before it has shown where it begins.

// blockBytes is the uncompressed size of a block.
const blockBytes = 1 << 16

// indexedBytes is the size above which a page is read in blocks. Only tests change it.
var indexedBytes = 2 * usualPage

// pageIndex finds the plain values of a page with rows of several chunks. It grows as they are read.
type pageIndex struct {
	whole     atomic.Bool // the blocks cannot be decompressed alone
	extending sync.Mutex  // held by the reader that adds marks
	marks     atomic.Pointer[[]blockMark]
}

// blockMark describes the beginning of a block.
type blockMark struct {
	packed int // its offset in the compressed page, unless the index is whole
	value  int // the first value of which the blocks before lack the length, or else a byte
	at     int // the offset of that value in the uncompressed page
}

// indexOf returns the index of a page with rows of several chunks, or nil if none would help.
func (r *reader) indexOf(h pageHeader) *pageIndex {
	n := r.node
	isPackedInBlocks := r.codec == snappyCodec && h.kind == dataPage && !h.summed
	// The requests for a remote page are planned, and the words of a decimal share their pages.
	splits := isPackedInBlocks && !r.file.isRemote && n.word <= shapes.OnlyWord
	splits = splits && h.size > indexedBytes && (n.kind == byteArrays || width(n.kind, n.length) > 0)
	hasManyStrings := n.kind == byteArrays && h.size > indexedBytes/8
	if h.encoding != plain || h.size > maxPage || !(splits || hasManyStrings) {
		return nil
	}
	known, ok := r.file.indexes.Load(h.at)
	if !ok {
		x := new(pageIndex)
		x.whole.Store(!splits)
		known, _ = r.file.indexes.LoadOrStore(h.at, x)
	}
	return known.(*pageIndex)
}

// appendBlock appends a block of the page whose header was just read. packed is its offset in the
// compressed page, and next that of the next block.
func (r *reader) appendBlock(
	ctx context.Context, x *pageIndex, h pageHeader, dst []byte, block, packed int,
) (_ []byte, next int, err error) {
	const ahead = 3 * blockBytes
	size := min(blockBytes, h.size-block*blockBytes)
	dst = grow(dst, size)
	usual := blockBytes*h.packed/h.size*5/4 + 1<<10
	for _, most := range []int{usual, 2 * blockBytes} {
		if x.whole.Load() || packed >= h.packed {
			break
		}
		b, err := r.loadAt(r.at+int64(packed), min(most, h.packed-packed), ahead)
		if err != nil {
			return nil, 0, err
		}
		start := 0
		if block == 0 {
			var stated uint64
			if stated, start = binary.Uvarint(b); stated != uint64(h.size) {
				break
			}
		}
		if read, ok := kernel.SnappyPart(dst[len(dst):][:size], b[start:]); ok {
			return dst[:len(dst)+size], packed + start + read, nil
		}
	}
	x.whole.Store(true)
	page, err := r.hold(ctx, h)
	if err == nil && len(page) != h.size {
		err = damaged("a page has %d bytes instead of %d", len(page), h.size)
	}
	if err != nil {
		return nil, 0, err
	}
	return append(dst, page[block*blockBytes:][:size]...), 0, nil
}

// levelBlocks returns the beginning of a page, with at least its levels.
func (r *reader) levelBlocks(ctx context.Context, x *pageIndex, h pageHeader) (_ []byte, err error) {
	if x.whole.Load() {
		return r.hold(ctx, h)
	}
	r.body = r.body[:0]
	for block, packed, end := 0, 0, 4*min(r.node.def, 1); len(r.body) < min(end, h.size); block++ {
		if r.body, packed, err = r.appendBlock(ctx, x, h, r.body, block, packed); err != nil {
			return nil, err
		}
		end = 4 + int(binary.LittleEndian.Uint32(r.body))
	}
	return r.body, nil
}

// valueBlocks appends the blocks that have n values after the first skip to dst. The values of the
// page begin at the offset start. It returns the bytes from some value on, and how many of these
// values are still to be skipped.
func (r *reader) valueBlocks(
	ctx context.Context, x *pageIndex, h pageHeader, dst []byte, start, skip, n int,
) (all, data []byte, skipped int, err error) {
	blocks := (h.size + blockBytes - 1) / blockBytes
	marks, extends := x.marksFor(skip+n, blocks, start)
	if extends {
		defer func() {
			x.marks.Store(&marks)
			x.extending.Unlock()
		}()
	}
	block := sort.Search(len(marks), func(i int) bool { return marks[i].value > skip }) - 1
	first, kept := marks[block], len(dst)
	block = min(block, first.at/blockBytes)
	base := block * blockBytes // the offset of dst[kept] in the page
	for next := 0; block < blocks && marks[block].value <= skip+n; block++ {
		if err := ctx.Err(); err != nil {
			return nil, nil, 0, err
		}
		if dst, next, err = r.appendBlock(ctx, x, h, dst, block, marks[block].packed); err != nil {
			return nil, nil, 0, err
		}
		if block+1 < len(marks) {
			continue
		}
		m := marks[block].after(r.node, dst[kept:], base)
		m.packed = next
		if marks = append(marks, m); m.value <= skip {
			passed := min(m.at-base, len(dst)-kept)
			dst, first, base = append(dst[:kept], dst[kept+passed:]...), m, base+passed
		}
	}
	return dst, dst[min(kept+first.at-base, len(dst)):], skip - first.value, nil
}

// marksFor returns the marks of a page with some blocks, whose values begin at the offset start. If
// they do not reach beyond some values, it locks x.extending, and returns true.
func (x *pageIndex) marksFor(values, blocks, start int) (marks []blockMark, extends bool) {
	suffice := func() bool {
		if known := x.marks.Load(); known != nil {
			marks = *known
		} else {
			marks = []blockMark{{at: start}}
		}
		return len(marks) > blocks || marks[len(marks)-1].value > values
	}
	if suffice() {
		return marks, false
	}
	x.extending.Lock()
	if suffice() {
		x.extending.Unlock()
		return marks, false
	}
	return marks, true
}

// after returns the mark for the end of b, which has the bytes of the page from the offset base on.
func (m blockMark) after(n *node, b []byte, base int) blockMark {
	value, at := m.value, m.at-base
	if size := width(n.kind, n.length); size > 0 {
		passed := max(len(b)-at, 0) / size
		return blockMark{value: value + passed, at: m.at + passed*size}
	}
	for ; at+4 <= len(b); value++ {
		at += 4 + int(binary.LittleEndian.Uint32(b[at:]))
	}
	return blockMark{value: value, at: base + at}
}
