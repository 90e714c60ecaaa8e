package column

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/codec"
)

// Packed is a packed frame from which rows can be unpacked a few at a time, so that the memory for
// all of them is not needed. It points into the frame. Only one goroutine may use it at a time.
// Errors about the frame wrap ErrCorrupt or ErrVersion.
type Packed struct {
	rows    int
	meta    []string
	columns []packedColumn
	starts  []int64 // where the text of each block begins, and the last one ends; nil without text

	stream *zstd.Decoder // nil until ReadAt, and after Close
	at     int64         // of stream, in the text
}

// packedColumn says where the parts of a column are.
type packedColumn struct {
	typ    arrow.Type
	nulls  int
	valid  []byte
	body   []byte  // begins with the blocks of its numbers, or of the lengths of its strings
	blocks []int32 // where each begins in body
	digits int     // of FLOATs
	odd    []byte  // the exceptions: FLOATs that are not decimals
	zipped []byte  // the compressed string data
}

func (c *packedColumn) isText() bool { return c.typ == arrow.STRING || c.typ == arrow.BINARY }

// width returns the bytes that a row takes, without its text.
func (c *packedColumn) width() int {
	switch {
	case c.isText():
		return 4
	case c.typ == arrow.FLOAT64:
		return 8
	}
	return packedIntegers[c.typ].width
}

// parsePacked finds the parts of what batch.appendPacked wrote.
func parsePacked(payload []byte) (*Packed, error) {
	in := &codec.Reader{B: payload}
	p := &Packed{rows: in.Count(mostPackedRows)}
	for n := in.Count(len(payload)); n > 0 && in.Err == nil; n-- {
		p.meta = append(p.meta, in.Text())
	}
	if p.rows == 0 || len(p.meta)%2 != 0 || len(payload) > math.MaxInt32 {
		in.Failf("%d rows and %d texts in %d bytes", p.rows, len(p.meta), len(payload))
	}
	for n := in.Count(2); n > 0 && in.Err == nil; n-- {
		p.columns = append(p.columns, parsePackedColumn(in, p.rows))
	}
	if len(p.columns) == 0 || len(p.columns) == 2 && p.columns[1].isText() {
		in.Failf("columns that are neither an array nor a dictionary")
	}
	return p, corrupt(in.End())
}

func corrupt(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

func parsePackedColumn(in *codec.Reader, n int) (c packedColumn) {
	c.typ, c.nulls = arrow.Type(in.Byte()), in.Count(n)
	if c.valid = in.Bytes(); len(c.valid) != min(c.nulls, 1)*((n+7)/8) {
		in.Failf("a bitmap of %d bytes for %d rows", len(c.valid), n)
	}
	if c.width() == 0 {
		in.Failf("packed values of Arrow type %d", c.typ)
	}
	if c.typ == arrow.FLOAT64 {
		c.digits = in.Count(len(powersOfTen) - 1)
	}
	c.body, c.blocks = in.B, make([]int32, (n+packedBlock-1)/packedBlock)
	for i := 0; i < len(c.blocks) && in.Err == nil; i++ {
		c.blocks[i] = int32(len(c.body) - len(in.B))
		skipBlock(in)
	}
	if c.typ == arrow.FLOAT64 {
		c.odd = in.B
		readExceptions(in, n, 0, nil)
	} else if c.isText() {
		c.zipped = in.Bytes()
	}
	return c
}

// UnpackedSize returns about the bytes that ReadArray or ReadDict needs for a frame: 0 if it is not
// packed. It does not check the frame.
func UnpackedSize(frame []byte) (size int64) {
	if !IsPacked(frame) {
		return 0
	}
	p, err := parsePacked(frame[FrameHeader:])
	if err != nil {
		return 0
	}
	for _, c := range p.columns {
		var h zstd.Header // only that of a very short text lacks the size
		if size += int64(p.rows*c.width() + len(c.valid)); c.isText() && h.Decode(c.zipped) == nil {
			size += int64(min(h.FrameContentSize, mostPackedText))
		}
	}
	return size
}

// OpenPacked checks a frame of an array or a dictionary for which IsPacked is true.
func OpenPacked(frame []byte) (*Packed, error) {
	if !IsPacked(frame) {
		return nil, fmt.Errorf("%w: the frame is not packed", ErrCorrupt)
	}
	payload, err := ReadFrame(frame, Kind(frame[6]))
	if err != nil {
		return nil, err
	}
	p, err := parsePacked(payload)
	if err != nil {
		return nil, err
	}
	if c := &p.columns[0]; c.isText() {
		p.starts = make([]int64, 1, len(c.blocks)+1)
		for lo := 0; lo < p.rows; lo += packedBlock {
			size, err := c.textSize(p.rows, lo, min(packedBlock, p.rows-lo))
			if err != nil {
				return nil, err
			}
			p.starts = append(p.starts, p.starts[len(p.starts)-1]+size)
		}
	}
	return p, nil
}

// textSize returns the length of n strings from lo on, the first row of a block, of all rows.
func (c *packedColumn) textSize(rows, lo, n int) (size int64, err error) {
	var block numberBlock
	in := &codec.Reader{B: c.body[c.blocks[lo/packedBlock]:]}
	readBlock(in, block[:min(packedBlock, rows-lo)])
	for _, length := range block[:n] {
		size += int64(uint32(length))
	}
	return size, corrupt(in.Err)
}

// Len returns the number of rows.
func (p *Packed) Len() int { return p.rows }

// TextOffset returns where the string of a row, from 0 to Len, begins in the text.
func (p *Packed) TextOffset(row int) int64 {
	if p.starts == nil {
		return 0
	}
	at, within := p.starts[row/packedBlock], row%packedBlock
	if within > 0 {
		size, _ := p.columns[0].textSize(p.rows, row-within, within) // OpenPacked has read the block
		at += size
	}
	return at
}

// Size returns about the bytes that n rows from lo on take when they are unpacked.
func (p *Packed) Size(lo, n int) int64 {
	return int64(n*p.columns[0].width()) + p.TextOffset(lo+n) - p.TextOffset(lo)
}

// PackedStreamBytes is about the memory that a Packed has between ReadAt and Close.
const PackedStreamBytes = 3 << 20

var textStreams = sync.Pool{New: func() any {
	z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8*textWindow)) // the options are valid
	return z
}}

// ReadAt reads the text of the strings. It is fast only if each call begins at or after the end of
// the last one.
func (p *Packed) ReadAt(b []byte, at int64) (n int, err error) {
	if p.stream == nil || at < p.at {
		p.Close()
		p.stream = textStreams.Get().(*zstd.Decoder)
		err = p.stream.Reset(bytes.NewReader(p.columns[0].zipped))
	}
	if err == nil {
		_, err = io.CopyN(io.Discard, p.stream, at-p.at)
	}
	if err == nil {
		n, err = io.ReadFull(p.stream, b)
	}
	if p.at = at + int64(n); err != nil {
		p.Close()
		return n, fmt.Errorf("%w: the text at %d: %v", ErrCorrupt, at, err) // an EOF is not that of the caller
	}
	return n, nil
}

// Close frees the memory of ReadAt. A later ReadAt must unpack the text from its beginning.
func (p *Packed) Close() {
	if p.stream != nil {
		_ = p.stream.Reset(nil) // it must not keep the frame
		textStreams.Put(p.stream)
	}
	p.stream, p.at = nil, 0
}

// Array returns n rows of an array from lo on, as ReadArray and then Slice would. It reads their
// text from text, which is p or a copy.
func (p *Packed) Array(lo, n int, d *Dict, text io.ReaderAt) (*Array, error) {
	r, err := p.batch(lo, n, func(size int64) ([]byte, error) {
		b := make([]byte, size)
		if size == 0 {
			return b, nil
		}
		_, err := text.ReadAt(b, p.TextOffset(lo))
		return b, err
	})
	if err != nil {
		return nil, err
	}
	a, err := r.array()
	if err != nil {
		return nil, err
	}
	a.Stats = a.sliceStats(a.Stats)
	return a, a.setDict(d)
}

// Dict returns a dictionary, as ReadDict would. Its strings point into text, which is a copy of all
// that ReadAt returns.
func (p *Packed) Dict(text []byte) (*Dict, error) {
	r, err := p.batch(0, p.rows, func(int64) ([]byte, error) { return text, nil })
	if err != nil {
		return nil, err
	}
	return r.dict()
}

// readPacked reads all that batch.appendPacked wrote.
func readPacked(payload []byte) (*batch, error) {
	p, err := parsePacked(payload)
	if err != nil {
		return nil, err
	}
	return p.batch(0, p.rows, func(size int64) ([]byte, error) {
		const slack = 64 // with which zstd copies faster
		text, err := textReader().DecodeAll(p.columns[0].zipped, make([]byte, 0, size+slack))
		if err != nil || int64(len(text)) != size {
			return nil, fmt.Errorf("%w: a text of %d bytes instead of %d: %v", ErrCorrupt, len(text), size, err)
		}
		return text, nil
	})
}

// batch returns n rows from lo on, in memory of their own. text returns their text.
func (p *Packed) batch(lo, n int, text func(size int64) ([]byte, error)) (r *batch, err error) {
	r = &batch{rows: n, meta: p.meta, columns: make([]batchColumn, len(p.columns))}
	for i := 0; i < len(p.columns) && err == nil; i++ {
		r.columns[i], err = p.columns[i].read(p.rows, lo, n, text)
	}
	return r, err
}

// read is Packed.batch for a column of the given number of rows.
func (c *packedColumn) read(rows, lo, n int, text func(size int64) ([]byte, error)) (to batchColumn, err error) {
	skip := lo % packedBlock // whole blocks are read
	count := min((skip+n+packedBlock-1)/packedBlock*packedBlock, rows-lo+skip)
	in := &codec.Reader{B: c.body[c.blocks[lo/packedBlock]:]}
	var valid []byte
	if to.typ = c.typ; c.nulls > 0 {
		valid, to.buffers[0] = c.valid[(lo-skip)/8:], sliceBits(c.valid, lo, n)
		to.nulls = n - onesCount(to.buffers[0])
	}
	switch {
	case c.typ == arrow.FLOAT64:
		floats := readDecimals(in, c.digits, count, valid)[skip : skip+n]
		readExceptions(&codec.Reader{B: c.odd}, rows, lo, floats)
		to.buffers[1] = bytesOf(floats)
	case c.isText():
		off, size := make([]int32, n+1), int64(0)
		for i, length := range readIntegers[uint32](in, count, nil)[skip : skip+n] {
			size += int64(length)
			off[i+1] = int32(size)
		}
		if to.buffers[1] = bytesOf(off); size > mostPackedText {
			in.Failf("a text of %d bytes", size)
		}
		if in.Err == nil {
			to.buffers[2], err = text(size)
			return to, err
		}
	default:
		to.buffers[1] = packedIntegers[c.typ].read(in, count, valid)[skip*c.width() : (skip+n)*c.width()]
	}
	return to, corrupt(in.Err)
}
