package column

import (
	"encoding/binary"
	"math"
	"sync"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// This file reads the blocks that packed_numbers.go writes.

// span is some rows of a frame: rows, which ascend, or if that is nil the n rows from lo on.
type span struct {
	lo, n int
	rows  []int32
}

func spanOf(rows []int32) span { return span{n: len(rows), rows: rows} }

// bounds returns the first row of s, and the one after the last.
func (s span) bounds() (lo, hi int) {
	if len(s.rows) == 0 {
		return s.lo, s.lo + s.n
	}
	return int(s.rows[0]), int(s.rows[s.n-1]) + 1
}

// list returns the numbers of the rows.
func (s span) list() []int32 {
	if s.rows != nil {
		return s.rows
	}
	rows := make([]int32, s.n)
	for i := range rows {
		rows[i] = int32(s.lo + i)
	}
	return rows
}

// blockRows is a block of a column, with the rows that a read wants of it.
type blockRows struct {
	codec.Reader         // reads the block
	index, n     int     // the block's number and row count
	rows         []int32 // nil for the first ones
	at, wanted   int     // the position of the first of them in the result, and their number

	block  numberBlock // scratch for the caller
	narrow [2][packedBlock + kernel.Padding/4]uint32
	wide   [2][packedBlock + kernel.Padding/8]int64
	padded []byte
}

var spareBlocks = sync.Pool{New: func() any { return new(blockRows) }}

// eachBlock calls f with each block that has some rows of s.
func (p *Packed) eachBlock(c *packedColumn, s span, f func(*blockRows)) error {
	b := spareBlocks.Get().(*blockRows)
	defer func() {
		b.Reader, b.rows = codec.Reader{}, nil
		spareBlocks.Put(b)
	}()
	for b.at = 0; b.Err == nil && b.at < s.n; b.at += b.wanted {
		b.seek(s)
		b.B, b.n = c.body[c.blocks[b.index]:c.blocks[b.index+1]], min(packedBlock, p.rows-b.index*packedBlock)
		p.pages.check(&b.Reader, b.B)
		if b.Err == nil {
			f(b)
		}
	}
	return corrupt(b.Err)
}

// seek chooses the block of the row of s at position b.at, and the rows of s in it.
func (b *blockRows) seek(s span) {
	if s.rows == nil {
		row := s.lo + b.at
		b.index, b.wanted, b.rows = row/packedBlock, min(s.n-b.at, packedBlock-row%packedBlock), nil
		if row%packedBlock != 0 {
			b.rows = span{lo: row, n: b.wanted}.list()
		}
		return
	}
	rows := s.rows[b.at:min(b.at+packedBlock, s.n)]
	n, last := 1, rows[0]|(packedBlock-1)
	for n+16 < len(rows) && rows[n+16] <= last {
		n += 16
	}
	for n < len(rows) && rows[n] <= last {
		n++
	}
	b.index, b.wanted, b.rows = int(last/packedBlock), n, rows[:n]
}

// prefetch touches the bytes around some rows, so that their cache misses overlap.
//
//go:noinline
func (c *packedColumn) prefetch(rows []int32) (sum byte) {
	body, blocks := c.body, c.blocks
	for _, row := range rows {
		block := uint32(row) / packedBlock
		lo, hi := uint(blocks[block]), uint(blocks[block+1])
		if at := lo + (hi-lo)*uint(uint32(row)%packedBlock)/packedBlock; at < uint(len(body)) {
			sum += body[lo] + body[at]
		}
	}
	return sum
}

// skipBlock moves past a block of numbers.
func skipBlock(r *codec.Reader) {
	head := r.Byte()
	if head == runsBlock {
		r.Bytes()
		head = r.Byte()
	}
	if head&deltaBlock != 0 {
		r.Varint()
	}
	r.Varint()
	r.Bytes()
}

// next reads a number for each row of the block. Only deltas and runs are decoded for that. The
// result is valid until the next call, and has zeros after an error.
func (b *blockRows) next() kernel.BitPacked {
	if p, ok := b.nextPlain(); ok {
		return p
	}
	head, n, begins, first := b.Byte(), b.n, []byte(nil), int64(0)
	if head == runsBlock {
		begins = b.Bytes()
		n, head = onesCount(begins), b.Byte()
		if len(begins) != (b.n+7)/8 || begins[0]&1 == 0 || begins[len(begins)-1]>>((b.n-1)%8) > 1 {
			b.Failf("%d runs in %d numbers", n, b.n)
		}
	}
	isDelta := head&deltaBlock != 0
	if isDelta {
		first = b.Varint()
	}
	p := kernel.BitPacked{Size: int(head &^ deltaBlock), Base: b.Varint(), Bits: b.Bytes()}
	if b.Err != nil || p.Size > kernel.MaxPackedBits && p.Size != 64 || len(p.Bits) != (n*p.Size+7)/8 {
		b.Failf("a block of %d bytes for %d numbers of %d bits", len(p.Bits), n, p.Size)
		return kernel.BitPacked{Bits: bytesOf(b.wide[0][:])}
	}
	if cap(p.Bits)-len(p.Bits) < kernel.Padding {
		b.padded = resized(b.padded, len(p.Bits)+kernel.Padding)
		p.Bits = b.padded[:copy(b.padded, p.Bits)]
	}
	const smallDelta = 19 // bits of deltas whose sum over a block fits in an int32
	isSmall := p.Size <= smallDelta && -1<<smallDelta < p.Base && p.Base < 1<<smallDelta
	switch {
	case !isDelta && begins == nil:
		return p
	case !isDelta && p.Size <= 32:
		values := b.narrow[0][:n]
		kernel.UnpackInts(values, kernel.BitPacked{Bits: p.Bits, Size: p.Size})
		return kernel.BitPacked{Bits: expanded(b.narrow[1][:b.n], values, begins), Size: 32, Base: p.Base}
	case isDelta && isSmall:
		values := b.narrow[0][:n]
		kernel.UnpackInts(values, p)
		values[0] = math.MaxInt32
		kernel.PrefixSums(values[:(n+63)&^63]) // whole blocks of the kernel are faster
		return kernel.BitPacked{Bits: expanded(b.narrow[1][:b.n], values, begins), Size: 32, Base: first - math.MaxInt32}
	}
	values := b.wide[0][:n]
	kernel.UnpackInts(values, p)
	if isDelta {
		values[0] = first
		kernel.PrefixSums(values)
	}
	return kernel.BitPacked{Bits: expanded(b.wide[1][:b.n], values, begins), Size: 64}
}

// nextPlain is a faster next for the usual block: a full one, without deltas or runs, and with
// padding. It reads nothing of any other.
func (b *blockRows) nextPlain() (p kernel.BitPacked, ok bool) {
	in := b.B
	if b.n != packedBlock || len(in) < packedBlock/8 || in[0] > 32 {
		return p, false
	}
	zigzag, n := binary.Uvarint(in[1:])
	from, size := n+3, int(in[0])
	to := from + size*packedBlock/8
	hasLength := n > 0 && in[n+1] == 0x80 && in[n+2] == in[0] // the varint of 128*size
	if !hasLength || to > len(in) || to+kernel.Padding > cap(in) {
		return p, false
	}
	b.B = in[to:]
	return kernel.BitPacked{Bits: in[from:to], Size: size, Base: int64(zigzag>>1) ^ -int64(zigzag&1)}, true
}

// expanded returns the bytes of a number for each row, with all their capacity. If there are runs,
// these are those of rows.
func expanded[T uint32 | int64](rows, values []T, begins []byte) []byte {
	if begins == nil {
		return bytesOf(values[:cap(values)])
	}
	kernel.ExpandRuns(rows, values, begins)
	return bytesOf(rows[:cap(rows)])
}

// numbers is next, and unpacks all of them.
func (b *blockRows) numbers(to *numberBlock) []int64 {
	kernel.UnpackInts(to[:b.n], b.next())
	return to[:b.n]
}

// readWanted reads the next numbers of b into dst, but only those of the rows that are wanted.
func readWanted[T kernel.Integer](b *blockRows, dst []T) {
	if b.rows == nil {
		kernel.UnpackInts(dst[:b.wanted], b.next())
	} else {
		kernel.PickInts(dst, b.next(), b.n, b.rows, int32(b.index*packedBlock))
	}
}
