package gunzip

import (
	"bufio"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
)

const (
	window    = 32 << 10         // bytes that a match may reach back
	outEnd    = window + 128<<10 // a step ends with the symbol that passes it
	lookahead = 1 << 10          // bytes of input for a step; the header of a block is shorter
)

// Reader reads the text of all members of a gzip file.
type Reader struct {
	in     *bufio.Reader
	header gzip.Reader // reads nothing else
	bit    uint        // bits of the next byte of in that are used up
	offset int64       // bytes of the member that are used up
	err    error

	final     bool // the block is the last of its member
	stored    int  // bytes that are left of a block without compression
	coded     bool // within a block with codes
	lit, dist table
	sum, size uint32 // the checksum and length of the member's text so far

	out               [outEnd + 512]byte // has room for the longest match
	first, read, used int                // positions in out: the member's first byte, the next to return, and the end
}

// NewReader reads the header of the first member.
func NewReader(r io.Reader) (*Reader, error) {
	z := &Reader{in: bufio.NewReaderSize(r, 64<<10)}
	return z, z.header.Reset(z.in)
}

// Read implements io.Reader.
func (z *Reader) Read(p []byte) (int, error) {
	for z.read == z.used && z.err == nil {
		if z.used >= outEnd {
			z.first = max(0, z.first-(z.used-window))
			z.used = copy(z.out[:], z.out[z.used-window:z.used])
			z.read = z.used
		}
		z.err = z.step()
		z.sum, z.size = crc32.Update(z.sum, crc32.IEEETable, z.out[z.read:z.used]), z.size+uint32(z.used-z.read)
	}
	if z.read == z.used {
		return 0, z.err
	}
	n := copy(p, z.out[z.read:z.used])
	z.read += n
	return n, nil
}

// step reads the header of a block, some of its content, or the end of a member.
func (z *Reader) step() error {
	switch {
	case z.stored > 0:
		n, err := z.in.Read(z.out[z.used:min(z.used+z.stored, outEnd)])
		z.used, z.stored, z.offset = z.used+n, z.stored-n, z.offset+int64(n)
		return unexpected(err)
	case z.final && !z.coded:
		return z.nextMember()
	}
	in, err := z.in.Peek(max(lookahead, z.in.Buffered()))
	have, before := uint(len(in)), z.used
	if errors.Is(err, io.EOF) {
		in = append(in[:have:have], make([]byte, lookahead)...)
	} else if err != nil {
		return err
	}
	b, ok := bitReader{in, z.bit}, false
	if z.coded {
		ok = z.symbols(&b, 8*min(have, uint(len(in)-8)))
	} else {
		ok = z.begin(&b)
	}
	if b.at > 8*have {
		z.used = before // the zeros after the end are no text
		return io.ErrUnexpectedEOF
	}
	n, _ := z.in.Discard(int(b.at / 8)) // the bytes are in the buffer
	z.bit, z.offset = b.at%8, z.offset+int64(n)
	if !ok {
		return flate.CorruptInputError(z.offset)
	}
	return nil
}

// nextMember checks the end of a member, and reads the header of the next one, or returns io.EOF.
func (z *Reader) nextMember() error {
	var end [9]byte
	skipped := min(z.bit, 1)
	if _, err := io.ReadFull(z.in, end[1-skipped:]); err != nil {
		return unexpected(err)
	}
	if binary.LittleEndian.Uint32(end[1:]) != z.sum || binary.LittleEndian.Uint32(end[5:]) != z.size {
		return gzip.ErrChecksum
	}
	z.bit, z.offset, z.final, z.sum, z.size, z.first = 0, 0, false, 0, 0, z.used
	if _, err := z.in.Peek(1); err != nil {
		return err
	}
	return unexpected(z.header.Reset(z.in))
}

func unexpected(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// bitReader reads bits, the least significant of a byte first.
type bitReader struct {
	in []byte
	at uint
}

// peek returns the next 57 bits or more.
func (b bitReader) peek() uint64 {
	return binary.LittleEndian.Uint64(b.in[b.at/8:b.at/8+8]) >> (b.at % 8)
}

func (b *bitReader) take(n uint) int {
	v := b.peek() & (1<<n - 1)
	b.at += n
	return int(v)
}

// begin reads the header of a block, and reports whether it is valid.
func (z *Reader) begin(b *bitReader) bool {
	z.final = b.take(1) == 1
	var lengths [288 + 32]uint8
	lits, dists := 288, 32
	switch b.take(2) {
	case 0:
		b.at = (b.at + 7) &^ 7
		z.stored = b.take(16)
		return z.stored^b.take(16) == 0xffff
	case 1:
		for _, run := range [...]struct{ from, length int }{{0, 8}, {144, 9}, {256, 7}, {280, 8}, {288, 5}} {
			for k := range lengths[run.from:] {
				lengths[run.from+k] = uint8(run.length)
			}
		}
	case 2:
		lits, dists = 257+b.take(5), 1+b.take(5)
		if lits > 286 || dists > 30 || !z.readLengths(b, lengths[:lits+dists]) {
			return false
		}
	default:
		return false
	}
	z.coded = true
	return z.lit.build(lengths[:lits], literalEntry) && z.dist.build(lengths[lits:lits+dists], distanceEntry)
}

// readLengths reads the lengths of the codes of a block, which have a code of their own.
func (z *Reader) readLengths(b *bitReader, lengths []uint8) bool {
	var own [19]uint8
	for _, symbol := range []int{16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15}[:4+b.take(4)] {
		own[symbol] = uint8(b.take(3))
	}
	if !z.lit.build(own[:], func(symbol uint32) entry { return newEntry(symbol, 0, literal) }) {
		return false
	}
	for i := 0; i < len(lengths); {
		e := z.lit.find(b.peek())
		b.at += e.bits()
		length, n := uint8(e>>16), 1
		switch {
		case e&invalid != 0, length == 16 && i == 0:
			return false
		case length == 16:
			length, n = lengths[i-1], 3+b.take(2)
		case length == 17:
			length, n = 0, 3+b.take(3)
		case length == 18:
			length, n = 0, 11+b.take(7)
		}
		if i+n > len(lengths) {
			return false
		}
		for ; n > 0; n, i = n-1, i+1 {
			lengths[i] = length
		}
	}
	return true
}

// symbols decodes until the block ends, out is full, or a symbol would begin after bit last. It
// reports whether they were valid.
func (z *Reader) symbols(from *bitReader, last uint) (ok bool) {
	b, used := *from, uint(z.used)
	for ok = true; b.at <= last && used < outEnd; {
		w := b.peek()
		e := z.lit.short[w%shortCodes]
		if e&literal != 0 { // a second one needs no other look at the input
			z.out[used], used, b.at, w = byte(e>>16), used+1, b.at+e.bits(), w>>e.bits()
			if e = z.lit.short[w%shortCodes]; e&literal != 0 {
				z.out[used], used, b.at = byte(e>>16), used+1, b.at+e.bits()
			}
			continue
		}
		if e&(long|endOfBlock|invalid) != 0 {
			if e = z.lit.find(w); e&literal != 0 {
				z.out[used], used, b.at = byte(e>>16), used+1, b.at+e.bits()
				continue
			} else if e&(endOfBlock|invalid) != 0 {
				b.at, z.coded, ok = b.at+e.bits(), false, e&invalid == 0
				break
			}
		}
		end := used + e.value(w)
		w, b.at = w>>e.bits(), b.at+e.bits()
		e = z.dist.find(w)
		distance := e.value(w)
		b.at += e.bits()
		if e&invalid != 0 || distance+uint(z.first) > used {
			ok = false
			break
		}
		from := used - distance
		if distance >= 16 {
			for ; used < end; used, from = used+16, from+16 {
				*(*[16]byte)(z.out[used : used+16]) = *(*[16]byte)(z.out[from : from+16])
			}
		} else {
			for used < end {
				used += uint(copy(z.out[used:end], z.out[from:used]))
			}
		}
		used = end
	}
	*from, z.used = b, int(used)
	return ok
}
