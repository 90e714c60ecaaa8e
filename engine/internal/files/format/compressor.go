package format

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"sync"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/system/task"
)

// compress returns a writer that compresses what it writes to w. It must be closed.
func compress(w io.Writer, o Options) io.WriteCloser {
	if !isCompressed(o.Compression) {
		return plain{w}
	}
	return &compressor{w: w, isGzip: o.Compression == "gzip", block: int(o.bufferBytes()), current: new(compressedBlock)}
}

// plain is a writer with a Close that does nothing.
type plain struct{ io.Writer }

func (plain) Close() error { return nil }

// compressor compresses blocks of a text on all threads, and writes them in order. Each is a frame
// of zstd, or a part of the only member of a gzip file.
type compressor struct {
	w       io.Writer
	isGzip  bool
	block   int // the text of a block
	team    *task.Team
	part    *Part // gets the size and the sum, if the text is only a part of a file
	begun   bool  // a block has ended
	current *compressedBlock
	pending []*compressedBlock
	size    int64  // the length of the text before current
	sum     uint32 // the CRC-32 of that text
	err     error
}

type compressedBlock struct {
	text, packed []byte
	packing      task.Group
}

func (c *compressor) Write(b []byte) (n int, _ error) {
	for n < len(b) && c.err == nil {
		part := b[n:min(len(b), n+c.block-len(c.current.text))]
		c.current.text, n = append(c.current.text, part...), n+len(part)
		if len(c.current.text) < c.block {
			break
		}
		c.endBlock(false)
		c.current = new(compressedBlock)
		if len(c.pending) > c.team.Threads() {
			old := c.writeOldest()
			c.current.text, c.current.packed = old.text[:0], old.packed[:0]
		}
	}
	return n, c.err
}

// endBlock starts to compress the current block.
func (c *compressor) endBlock(isLast bool) {
	const gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff" // no name and no time
	b := c.current
	c.pending = append(c.pending, b)
	pack := b.zstd
	if c.isGzip {
		if !c.begun && c.part == nil {
			b.packed = append(b.packed, gzipHeader...)
		}
		pack = func() error { return b.deflate(isLast) }
		c.size, c.sum = c.size+int64(len(b.text)), crc32.Update(c.sum, crc32.IEEETable, b.text)
	}
	c.begun = true
	b.packing.Go(func() (err error) {
		c.team.Run(func() { err = pack() })
		return err
	})
}

// flush writes all text so far, so that the blocks of another compressor can follow.
func (c *compressor) flush() error {
	if len(c.current.text) > 0 || !c.begun {
		c.endBlock(false)
		c.current = new(compressedBlock)
	}
	for len(c.pending) > 0 {
		c.writeOldest()
	}
	return c.err
}

// writeOldest waits for the first pending block, and writes it unless c has failed.
func (c *compressor) writeOldest() *compressedBlock {
	b := c.pending[0]
	c.pending, c.err = c.pending[1:], cmp.Or(c.err, b.packing.Wait())
	if c.err == nil {
		_, c.err = c.w.Write(b.packed)
	}
	return b
}

func (c *compressor) Close() error {
	if c.part != nil {
		err := c.flush()
		c.part.Text, c.part.Sum = c.size, c.sum
		return err
	}
	c.endBlock(true)
	for len(c.pending) > 0 {
		c.writeOldest()
	}
	le := binary.LittleEndian
	if c.isGzip && c.err == nil {
		_, c.err = c.w.Write(le.AppendUint32(le.AppendUint32(nil, c.sum), uint32(c.size)))
	}
	return c.err
}

// joinSums returns the CRC-32 of two texts in a row, given theirs and the length of the second. A
// sum is a polynomial, and each further byte multiplies that of the first text by x⁸.
func joinSums(first, second uint32, length int64) uint32 {
	for power := uint32(1 << (31 - 8)); length > 0; length /= 2 {
		if length%2 == 1 {
			first = multiplySums(first, power)
		}
		power = multiplySums(power, power)
	}
	return first ^ second
}

// multiplySums multiplies modulo the polynomial of CRC-32. The highest bit stands for x⁰.
func multiplySums(a, b uint32) (product uint32) {
	for ; a != 0; a <<= 1 {
		product ^= b * (a >> 31)
		b = b>>1 ^ crc32.IEEE*(b&1)
	}
	return product
}

// Only the options of these can be wrong.
var (
	zstdWriters = sync.Pool{New: func() any {
		z, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithZeroFrames(true),
			zstd.WithWindowSize(maxBufferBytes), zstd.WithLowerEncoderMem(true))
		return z
	}}
	flateWriters = sync.Pool{New: func() any {
		z, _ := flate.NewWriter(nil, flate.DefaultCompression)
		return z
	}}
)

func (b *compressedBlock) zstd() error {
	z := zstdWriters.Get().(*zstd.Encoder)
	defer zstdWriters.Put(z)
	b.packed = z.EncodeAll(b.text, b.packed)
	return nil
}

func (b *compressedBlock) deflate(isLast bool) error {
	z, packed := flateWriters.Get().(*flate.Writer), bytes.NewBuffer(b.packed)
	defer flateWriters.Put(z)
	z.Reset(packed)
	end := z.Flush // up to a whole byte, so that the next block can follow
	if isLast {
		end = z.Close
	}
	_, err := z.Write(b.text)
	err = errors.Join(err, end())
	b.packed = packed.Bytes()
	return err
}
