package column

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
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
	starts  []int64 // the text offset of each block, and then the end; nil without text
	paged   bool
	pages   *pages       // nil if the whole frame was checked
	symbols *symbolTable // nil unless a paged frame with text is open

	stream *zstd.Decoder // nil until ReadAt, and after Close
	block  []byte        // the same for a paged frame: the text of a block
	at     int64         // the text offset of stream or block
}

// packedColumn says where the parts of a column are.
type packedColumn struct {
	typ    arrow.Type
	width  int // see widthOfType
	nulls  int
	valid  []byte
	body   []byte  // begins with the blocks of its numbers, or of the lengths of its strings
	blocks []int32 // the offset of each block in body, and then the end
	digits int     // the decimal scale of FLOATs
	odd    exceptions
	zipped []byte // the compressed string data; in a paged frame the symbol table
}

func (c *packedColumn) isText() bool { return c.typ == arrow.STRING || c.typ == arrow.BINARY }

// widthOfType returns the bytes that a row takes, without its text.
func (c *packedColumn) widthOfType() int {
	switch {
	case c.isText():
		return 4
	case c.typ == arrow.FLOAT64:
		return 8
	case c.typ == arrow.FIXED_SIZE_BINARY:
		return len(uuid{})
	}
	return packedIntegers[c.typ].width
}

// parse finds the parts of what batch.appendPacked wrote. It walks over all blocks unless index,
// which appendIndex wrote, says where they are.
func (p *Packed) parse(payload []byte, index *codec.Reader) error {
	in, head := &codec.Reader{B: payload}, payload // head begins after the last block
	p.rows = in.Count(max(mostPackedRows, min(len(payload)*(packedBlock/2), maxElements)))
	p.meta = make([]string, 0, 12)
	for n := in.Count(len(payload)); n > 0 && in.Err == nil; n-- {
		p.meta = append(p.meta, in.Text())
	}
	if p.rows == 0 || len(p.meta)%2 != 0 || len(payload) > math.MaxInt32 {
		in.Failf("%d rows and %d texts in %d bytes", p.rows, len(p.meta), len(payload))
	}
	for n := in.Count(2); n > 0 && in.Err == nil; n-- {
		c := p.parseColumn(in, index)
		p.columns = append(p.columns, c)
		if in.Err == nil {
			p.pages.check(in, head[:len(head)-len(c.body)])
			head = c.body[c.blocks[len(c.blocks)-1]:]
		}
	}
	p.pages.check(in, head)
	if len(p.columns) == 0 || len(p.columns) == 2 && p.columns[1].isText() {
		in.Failf("columns that are neither an array nor a dictionary")
	}
	return corrupt(in.End())
}

func corrupt(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

func (p *Packed) parseColumn(in, index *codec.Reader) (c packedColumn) {
	n := p.rows
	c.typ, c.nulls = arrow.Type(in.Byte()), in.Count(n)
	if c.valid = in.Bytes(); len(c.valid) != min(c.nulls, 1)*((n+7)/8) {
		in.Failf("a bitmap of %d bytes for %d rows", len(c.valid), n)
	}
	if c.width = c.widthOfType(); c.width == 0 {
		in.Failf("packed values of Arrow type %d", c.typ)
	}
	if c.typ == arrow.FLOAT64 {
		c.digits = in.Count(len(powersOfTen) - 1)
	}
	symbols := p.paged && c.isText()
	if symbols {
		c.zipped, p.starts = in.Bytes(), make([]int64, 1, 2+n/packedBlock)
	}
	c.body, c.blocks = in.B, make([]int32, 1+(n+packedBlock-1)/packedBlock)
	for i := 1; i < len(c.blocks) && in.Err == nil; i++ {
		if index != nil {
			in.B = in.B[index.Count(len(in.B)):]
			if symbols {
				p.starts = append(p.starts, p.starts[i-1]+int64(index.Count(mostPackedText)))
			}
			if index.Err != nil {
				in.Fail(index.Err)
			}
		} else {
			skipBlock(in)
			if c.typ == arrow.FIXED_SIZE_BINARY {
				in.Bytes()
			}
			if symbols {
				skipBlock(in)
				in.Bytes()
			}
		}
		c.blocks[i] = int32(len(c.body) - len(in.B))
	}
	if c.typ == arrow.FLOAT64 {
		c.odd = readExceptions(in, n)
	} else if c.isText() && !symbols {
		c.zipped = in.Bytes()
	}
	return c
}

// parseFrame finds the parts of a packed frame. With byPages, it and all later reads check the
// pages of a paged frame that they use.
func parseFrame(frame []byte, byPages bool) (*Packed, error) {
	p, payload := &Packed{paged: versionOf(frame) == pagedVersion}, frame[FrameHeader:]
	if !p.paged {
		return p, p.parse(payload, nil)
	}
	payload, index, pages := splitPaged(payload, byPages)
	p.pages = pages
	if index.Err != nil {
		return nil, corrupt(index.Err)
	}
	return p, p.parse(payload, index)
}

// UnpackedSize returns about the bytes that ReadArray or ReadDict needs for a frame: 0 if it is not
// packed. It does not check the frame.
func UnpackedSize(frame []byte) (size int64) {
	if !IsPacked(frame) {
		return 0
	}
	if IsNestedFrame(frame) {
		return openNested(frame).Size()
	}
	p, err := parseFrame(frame, false)
	if err != nil {
		return 0
	}
	for _, c := range p.columns {
		var h zstd.Header // only that of a very short text lacks the size
		size += int64(p.rows*c.width + len(c.valid))
		if !p.paged && c.isText() && h.Decode(c.zipped) == nil {
			size += int64(min(h.FrameContentSize, mostPackedText))
		}
	}
	return size + min(p.textLen(), mostPackedText)
}

// OpenPacked checks a frame of an array or a dictionary for which IsPacked is true, and
// IsNestedFrame is not.
func OpenPacked(frame []byte) (*Packed, error) {
	if !IsPacked(frame) || IsNestedFrame(frame) {
		return nil, fmt.Errorf("%w: the frame is not packed", ErrCorrupt)
	}
	return openPacked(frame, Kind(frame[6]), checkFrame, nil)
}

// checks says which checksums of a frame are verified.
type checks uint8

const (
	checkFrame checks = iota
	checkPages        // only the pages that are read, or the frame if it has no pages
	checkNothing
)

// openPacked is OpenPacked for a frame that is packed. symbols is nil, or memory that it may use.
func openPacked(frame []byte, kind Kind, check checks, symbols *symbolTable) (*Packed, error) {
	_, whole := FirstFrame(frame)
	byPages := check == checkPages && whole && versionOf(frame) == pagedVersion && Kind(frame[6]) == kind
	if !byPages && check != checkNothing {
		if _, err := ReadFrame(frame, kind); err != nil {
			return nil, err
		}
	}
	p, err := parseFrame(frame, byPages)
	if err != nil {
		return nil, fmt.Errorf("read %v: %w", kind, err)
	}
	if c := &p.columns[0]; c.isText() && p.paged {
		if symbols == nil {
			symbols = new(symbolTable)
		}
		p.symbols = symbols
		p.symbols.read(c.zipped)
	} else if c.isText() {
		p.starts = make([]int64, 1, len(c.blocks))
		for lo := 0; lo < p.rows; lo += packedBlock {
			size, err := p.textSize(lo, min(packedBlock, p.rows-lo))
			if err != nil {
				return nil, err
			}
			p.starts = append(p.starts, p.textLen()+size)
		}
	}
	if p.textLen() > mostPackedText {
		return nil, fmt.Errorf("%w: a text of %d bytes", ErrCorrupt, p.textLen())
	}
	return p, nil
}

// textLen returns the length of all strings.
func (p *Packed) textLen() int64 {
	if p.starts == nil {
		return 0
	}
	return p.starts[len(p.starts)-1]
}

// textSize returns the length of n strings from lo on, which begin a block and lie within it.
func (p *Packed) textSize(lo, n int) (size int64, err error) {
	err = p.eachBlock(&p.columns[0], span{lo: lo, n: n}, func(b *blockRows) {
		for _, length := range b.numbers(&b.block)[:n] {
			size += int64(uint32(length))
		}
	})
	return size, err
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
		size, _ := p.textSize(row-within, within) // a read of these rows fails, too
		at += size
	}
	return at
}

// Size returns about the bytes that n rows from lo on take when they are unpacked.
func (p *Packed) Size(lo, n int) int64 {
	return int64(n*p.columns[0].width) + p.TextOffset(lo+n) - p.TextOffset(lo)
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
	if p.paged {
		return p.readBlocksAt(b, at)
	}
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
	p.at = at + int64(n)
	if err != nil {
		p.Close()
		return n, fmt.Errorf("%w: the text at %d: %v", ErrCorrupt, at, err) // an EOF is not that of the caller
	}
	return n, nil
}

// readBlocksAt is ReadAt for a paged frame.
func (p *Packed) readBlocksAt(b []byte, at int64) (n int, err error) {
	decode := func(b *blockRows) {
		skipBlock(&b.Reader)
		p.decodeBlock(b, p.block)
	}
	for n < len(b) {
		if pos := at + int64(n); pos < p.at || pos >= p.at+int64(len(p.block)) {
			next, _ := slices.BinarySearch(p.starts, pos+1)
			if next == 0 || next == len(p.starts) {
				return n, fmt.Errorf("%w: no text at %d", ErrCorrupt, pos)
			}
			p.at, p.block = p.starts[next-1], extend(p.block[:0], int(p.starts[next]-p.starts[next-1]))
			if err := p.eachBlock(&p.columns[0], span{lo: (next - 1) * packedBlock, n: 1}, decode); err != nil {
				p.Close()
				return n, err
			}
		}
		n += copy(b[n:], p.block[at+int64(n)-p.at:])
	}
	return n, nil
}

// Close frees the memory of ReadAt. A later ReadAt must unpack the text from its beginning.
func (p *Packed) Close() {
	if p.stream != nil {
		_ = p.stream.Reset(nil) // a pooled decoder must not keep the frame
		textStreams.Put(p.stream)
	}
	p.stream, p.block, p.at = nil, nil, 0
}

// Array returns n rows of an array from lo on, as ReadArray and then Slice would. It reads their
// text from text, which is p or a copy.
func (p *Packed) Array(lo, n int, d *Dict, text io.ReaderAt) (*Array, error) {
	r, err := new(Unpacker).unpack(p, span{lo: lo, n: n}, text)
	if err != nil {
		return nil, err
	}
	a, err := r.array()
	if err != nil {
		return nil, err
	}
	a.Stats = a.sliceStats(a.Stats)
	return a, a.SetDict(d)
}

// Dict returns a dictionary, as ReadDict would. Its strings point into text, which is a copy of all
// that ReadAt returns.
func (p *Packed) Dict(text []byte) (*Dict, error) {
	r, err := (&Unpacker{text: text}).unpack(p, span{n: p.rows}, nil)
	if err != nil {
		return nil, err
	}
	return r.dict()
}
