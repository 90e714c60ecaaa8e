package column

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/codec"
)

// The payload of a paged frame goes on after the columns:
//
//	index      for each block of each column its bytes, and with strings also their length; varints
//	4 bytes    where the index begins
//	checksums  XXH3-64 of each page of all that comes before them
const pageBytes = 4 << 10

// appendIndex ends the payload of a paged frame, which begins at a position in dst.
func appendIndex(dst []byte, at int) []byte {
	p, size := &Packed{paged: true}, len(dst)-at
	_ = p.parse(dst[at:], nil) // cannot fail: the payload was just written
	for _, c := range p.columns {
		for i, end := range c.blocks[1:] {
			dst = binary.AppendUvarint(dst, uint64(end-c.blocks[i]))
			if c.isText() {
				text, _ := p.textSize(i*packedBlock, min(packedBlock, p.rows-i*packedBlock))
				dst = binary.AppendUvarint(dst, uint64(text))
			}
		}
	}
	return appendPageSums(binary.LittleEndian.AppendUint32(dst, uint32(size)), at)
}

func appendPageSums(dst []byte, at int) []byte {
	for page := range slices.Chunk(dst[at:], pageBytes) {
		dst = binary.LittleEndian.AppendUint64(dst, xxh3.Hash(page))
	}
	return dst
}

// pages checks each page of a paged frame when it is first used.
type pages struct {
	data, sums []byte
	checked    []bool
}

// splitPaged returns the parts of the payload of a paged frame. An error is that of index. Without
// check, g is nil.
func splitPaged(payload []byte, check bool) (columns []byte, index *codec.Reader, g *pages) {
	n := (len(payload) + pageBytes + 7) / (pageBytes + 8)
	end := len(payload) - 8*n - 4
	index = new(codec.Reader)
	if end < 0 || int64(binary.LittleEndian.Uint32(payload[end:])) > int64(end) {
		index.Failf("the frame does not end with an index")
		return nil, index, nil
	}
	if check {
		g = &pages{payload[:end+4], payload[end+4:], make([]bool, n)}
	}
	at := binary.LittleEndian.Uint32(payload[end:])
	index.B = payload[at:end]
	g.check(index, payload[at:end+4])
	return payload[:at], index, g
}

// check makes r fail if a page of b, which is a slice of the payload, is damaged. g may be nil.
func (g *pages) check(r *codec.Reader, b []byte) {
	if g == nil || len(b) == 0 {
		return
	}
	at := cap(g.data) - cap(b)
	for i := at / pageBytes; i*pageBytes < at+len(b); i++ {
		page := g.data[i*pageBytes : min((i+1)*pageBytes, len(g.data))]
		if g.checked[i] = g.checked[i] || xxh3.Hash(page) == binary.LittleEndian.Uint64(g.sums[8*i:]); !g.checked[i] {
			r.Failf("wrong checksum of page %d", i)
		}
	}
}
