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

// Some writers make one page of a column of a row group, however large. A chunk, or a range of it,
// needs only some blocks of such a page. Most compressors of Snappy start anew with each block, so
// it can be decompressed alone, once the block before it has shown where it begins.

// blockBytes is the uncompressed size of a block.
const blockBytes = 1 << 16

// indexedBytes is the size above which chunks read a page in blocks. Only tests change it.
var indexedBytes = 2 * usualPage

// pageIndex finds the plain values of a page. It grows as they are read.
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

// pagePlace is what a reader keeps of the page that it reads in blocks, for its next rows.
type pagePlace struct {
	at    int64 // the offset of the page
	index *pageIndex
	head  []byte // the levels; empty until they are read
	block int    // the last one that was read, or -1
	tail  []byte // from the mark of that block to its end
	ahead int    // the compressed bytes that are read with those of a block
}

// readsBlocks reports whether a page that is needed several times is read in blocks, and then sets
// r.blocks. inRanges says that r reads all parts of it, one after the other.
func (r *reader) readsBlocks(h pageHeader, inRanges bool) bool {
	n, p := r.node, &r.blocks
	if p.at == h.at {
		return true
	}
	isLarge, isLong := h.size > indexedBytes, h.size > indexedBytes/16
	// The requests for a remote page are planned, and the words of a decimal share their pages.
	splits := r.codec == snappyCodec && h.kind == dataPage && !h.summed
	splits = splits && !r.file.isRemote && n.word <= shapes.OnlyWord
	pays := isLarge || isLong && inRanges
	splits = splits && n.kind != boolean && pays
	needsIndex := splits || isLong && n.kind == byteArrays
	if h.encoding != plain || h.size > maxPage || !needsIndex {
		return false
	}
	*p = pagePlace{at: h.at, index: new(pageIndex), head: p.head[:0], block: -1, tail: p.tail[:0]}
	p.index.whole.Store(!splits)
	if isLarge && h.values > r.chunkRows {
		known, _ := r.file.indexes.LoadOrStore(h.at, p.index)
		p.index = known.(*pageIndex)
	}
	return true
}

// appendBlock appends a block of the page whose header was just read. packed is its offset in the
// compressed page, and next that of the next block.
func (r *reader) appendBlock(
	ctx context.Context, h pageHeader, dst []byte, block, packed int,
) (_ []byte, next int, err error) {
	x, size := r.blocks.index, min(blockBytes, h.size-block*blockBytes)
	dst = grow(dst, size)
	usual := blockBytes*h.packed/h.size*5/4 + 1<<10
	for _, most := range []int{usual, 2 * blockBytes} {
		if x.whole.Load() || packed >= h.packed {
			break
		}
		b, err := r.loadAt(r.at+int64(packed), min(most, h.packed-packed), r.blocks.ahead)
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
func (r *reader) levelBlocks(ctx context.Context, h pageHeader) (_ []byte, err error) {
	p := &r.blocks
	if p.index.whole.Load() {
		return r.hold(ctx, h)
	} else if len(p.head) > 0 || r.node.def == 0 {
		return p.head, nil
	}
	end := 4
	r.body, p.ahead = r.body[:0], 0
	for block, packed := 0, 0; len(r.body) < end; block++ {
		if r.body, packed, err = r.appendBlock(ctx, h, r.body, block, packed); err != nil {
			return nil, err
		}
		end = min(4+int(binary.LittleEndian.Uint32(r.body)), h.size)
	}
	p.head = append(grow(p.head, end), r.body[:end]...)
	return p.head, nil
}

// valueBlocks appends the blocks that have n values after the first skip to dst. The values of the
// page begin at the offset start. It also returns the bytes from some value on, and how many of
// these values are still to be skipped.
func (r *reader) valueBlocks(
	ctx context.Context, h pageHeader, dst []byte, start, skip, n int,
) (all, data []byte, skipped int, err error) {
	p, blocks := &r.blocks, (h.size+blockBytes-1)/blockBytes
	marks, extends := p.index.marksFor(skip+n, blocks, start)
	if extends {
		defer func() {
			p.index.marks.Store(&marks)
			p.index.extending.Unlock()
		}()
	}
	block := sort.Search(len(marks), func(i int) bool { return marks[i].value > skip }) - 1
	first, kept := marks[block], len(dst)
	base := first.at // the offset of dst[kept] in the page
	if block == p.block {
		dst, block = append(grow(dst, len(p.tail)), p.tail...), block+1
	} else {
		block = min(block, first.at/blockBytes)
		base = block * blockBytes
	}
	p.ahead = min(max(h.packed*n/h.values-blockBytes*h.packed/h.size, 0), 3*blockBytes)
	for next := 0; block < blocks && marks[block].value <= skip+n; block++ {
		if err := ctx.Err(); err != nil {
			return nil, nil, 0, err
		}
		if dst, next, err = r.appendBlock(ctx, h, dst, block, marks[block].packed); err != nil {
			return nil, nil, 0, err
		}
		if block+1 < len(marks) {
			continue
		}
		m := marks[block].after(r.node, dst[kept:], base)
		m.packed = next
		marks = append(marks, m)
		if m.value <= skip {
			passed := min(m.at-base, len(dst)-kept)
			dst, first, base = append(dst[:kept], dst[kept+passed:]...), m, base+passed
		}
	}
	p.keep(block-1, marks[block-1].at-base, dst[kept:])
	return dst, dst[min(kept+first.at-base, len(dst)):], skip - first.value, nil
}

// keep notes the last block that was read. It ends b, and has its mark at the offset from.
func (p *pagePlace) keep(block, from int, b []byte) {
	switch {
	case block == p.block:
	case 0 <= from && from < len(b) && len(b)-from <= 2*blockBytes:
		p.block, p.tail = block, append(p.tail[:0], b[from:]...)
	default:
		p.block = -1
	}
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
