package parquet

import (
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"runtime"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/internal/kernel"
)

// reader reads the pages of a column chunk. Its memory is used again for the next chunk.
type reader struct {
	wantsUUIDs bool // see readsUUIDs

	file    *File
	node    *node
	limited *limited // may be nil
	codec
	at, end int64 // the next page, and the end of the chunk
	row     int   // the first row that begins in the next page, within the row group
	left    int64 // values in the pages that were not read, for columns that are not flat

	dict       values
	dictPage   []byte
	mappedDict *buffers.Mapped // in place of dictPage, if that would be large; may be nil
	entries    int             // the length of dict; -1 without a dictionary

	checks bool // stream only converts the values, and keeps none

	held      *sharedPage // may be nil
	heldBytes int
	mapped    *buffers.Mapped // in place of held, for a large page; may be nil
	mappedAt  int64

	// These let a read continue in the page of the one before.
	chunkRows                 int // those of the current chunk
	last                      pageHeader
	lastEnd                   int64 // the end of that header; 0 if there is none
	blocks                    pagePlace
	passedLevels, passedCodes passedRuns

	*scratch // nil between reads
}

// scratch is the memory that a read needs only while it runs. Since all columns and files share it,
// it is mostly in the processor's caches.
type scratch struct {
	window   []byte // bytes of the file
	windowAt int64
	body     []byte // the current page, uncompressed
	page     values

	codes, defs   []uint32 // cover all rows so far; defs is empty until there is a NULL
	levels, picks []uint32 // cover one page
	wide          []int64
	table         []uint64
}

var scratches = sync.Pool{New: func() any { return new(scratch) }}

func (r *reader) borrow() {
	r.scratch = scratches.Get().(*scratch)
	r.window = r.window[:0]
}

func (r *reader) giveBack() {
	scratches.Put(r.scratch)
	r.scratch = nil
}

// recovering returns the error of read, also if reading damaged pages ends in a panic.
func recovering(read func() error) (err error) {
	defer func() {
		wrong := recover()
		if _, ok := wrong.(runtime.Error); ok {
			// Go checks the codes in any case when it looks them up in the dictionary.
			err = damaged("a code is not in the dictionary: %v", wrong)
		} else if wrong == column.ErrTooMuchText {
			err = column.ErrTooMuchText
		} else if wrong != nil {
			panic(wrong)
		}
	}()
	return read()
}

// open begins with the first page of a column in a row group.
func (r *reader) open(f *File, n *node, group int) {
	r.close()
	c := &f.groups[group].columns[n.leaf]
	r.limited, r.row, r.lastEnd = c.limited, 0, 0
	r.blocks.at, r.passedLevels.page, r.passedCodes.page = 0, 0, 0
	r.file, r.node, r.codec, r.at, r.end, r.left = f, n, c.codec, c.start(), c.start()+c.size, c.values
	r.entries = -1
	r.dict.reset()
}

// close releases the pages that r shares with others.
func (r *reader) close() {
	r.drop()
	r.mappedDict.Release()
	r.mappedDict = nil
}

// next reads the header of the next page. If it has no data, next reads the page and goes on.
func (r *reader) next(ctx context.Context) (pageHeader, error) {
	for {
		if err := ctx.Err(); err != nil {
			return pageHeader{}, err
		}
		h, err := r.header()
		if err != nil || h.kind == dataPage || h.kind == dataPage2 {
			return h, err
		}
		if h.kind == dictionaryPage && r.node.take < lengths {
			err = r.readDictionary(ctx, h)
		}
		if err != nil {
			return h, err
		}
		r.at += int64(h.packed)
	}
}

// header reads a page header, and moves to the end of it.
func (r *reader) header() (pageHeader, error) {
	if r.lastEnd > 0 && r.last.at == r.at {
		r.at = r.lastEnd
		return r.last, nil
	}
	for size := int64(shortHeader); ; size *= 16 {
		size = min(size, r.end-r.at)
		if size <= 0 {
			return pageHeader{}, damaged("it has fewer rows than the footer says")
		}
		b, err := r.load(int(size), readAhead)
		if err != nil {
			return pageHeader{}, err
		}
		t := thrift{b: b}
		h := t.pageHeader()
		if !t.bad {
			h.at, r.at = r.at, r.at+size-int64(len(t.b))
			if int64(h.packed) > r.end-r.at || h.defs+h.reps > h.packed {
				return h, damaged("a page is longer than its column")
			}
			if h.values > maxValues {
				return h, damaged("a page has %d values", h.values)
			}
			r.last, r.lastEnd = h, r.at
			return h, nil
		}
		if size == r.end-r.at {
			return pageHeader{}, damaged("the header of a page cannot be read")
		}
	}
}

// Nearly all headers have less than shortHeader bytes. A read of one takes readAhead bytes more,
// which are all of a small column.
const shortHeader, readAhead = 256, 15 << 10

// load returns n bytes from the current offset. If it must read them, it reads more bytes of the
// column with them.
func (r *reader) load(n, more int) ([]byte, error) { return r.loadAt(r.at, n, more) }

// loadAt is load for any offset.
func (r *reader) loadAt(at int64, n, more int) ([]byte, error) {
	if from := at - r.windowAt; from >= 0 && from+int64(n) <= int64(len(r.window)) {
		return r.window[from:][:n], nil
	}
	b := resize(r.window[:0], int(min(int64(n+more), r.end-at)))
	k, err := r.file.r.ReadAt(b, at)
	r.window, r.windowAt = b[:k], at
	if k < n {
		if errors.Is(err, io.EOF) {
			err = damaged("it ends at byte %d", at+int64(k))
		}
		return nil, err
	}
	return b[:n], nil
}

// data appends the page whose header was just read to dst: its levels, and then its values. It
// may end after the bytes that are wanted.
func (r *reader) data(h pageHeader, dst []byte, wanted int) ([]byte, error) {
	b, err := r.load(h.packed, shortHeader)
	if err != nil {
		return nil, err
	}
	if h.summed && crc32.ChecksumIEEE(b) != h.sum {
		return nil, damaged("a page has another checksum")
	}
	// Some programs have compressed version 2 data pages without saying so.
	if r.codec == uncompressed || h.kind == dataPage2 && h.uncompressed && h.packed == h.size {
		return append(grow(dst, len(b)), b...), nil
	}
	levels := h.defs + h.reps
	if h.size < levels || h.size > maxPage {
		return nil, damaged("a page has %d bytes", h.size)
	}
	dst = resize(dst, len(dst)+h.size)
	page := dst[len(dst)-h.size:]
	copy(page, b[:levels])
	if wanted = min(wanted+levels, h.size); h.size == levels || r.codec == snappyCodec && kernel.Snappy(page[levels:], b[levels:], wanted-levels) {
		return dst[:len(dst)-h.size+wanted], nil
	}
	return dst, r.codec.unpack(page[levels:], b[levels:])
}

// These are far above what pages have: about a million bytes.
const maxPage, maxValues = 1 << 30, 1 << 26

// readDictionary reads a dictionary page.
func (r *reader) readDictionary(ctx context.Context, h pageHeader) error {
	if r.row > 0 && r.readsUUIDs() {
		return damaged("its dictionary comes after its values")
	}
	if r.entries >= 0 {
		return damaged("it has two dictionaries")
	}
	b, err := r.dictionaryData(ctx, h)
	if err != nil {
		return err
	}
	if h.values > 8*len(b) {
		return damaged("its dictionary has %d values in %d bytes", h.values, len(b))
	}
	r.entries = h.values
	if err := r.dict.decode(plain, r.node.kind, r.node.length, b, 0, h.values); err != nil {
		return err
	}
	return r.node.convert(&r.dict)
}

// dictPages has the memory of the dictionaries that Decoders have forgotten.
var dictPages = sync.Pool{New: func() any { return new([]byte) }}

// dictionaryData returns the content of a dictionary page.
func (r *reader) dictionaryData(ctx context.Context, h pageHeader) (_ []byte, err error) {
	if !r.isLarge(h) {
		if r.dictPage == nil {
			r.dictPage = *dictPages.Get().(*[]byte)
		}
		r.dictPage, err = r.data(h, r.dictPage[:0], h.size)
		return r.dictPage, err
	}
	if r.mappedDict, err = r.mapPage(ctx, h); err != nil {
		return nil, err
	}
	return r.mappedDict.Value.([]byte), nil
}

// levels returns the levels at the beginning of data, and what follows them. size is their length
// in pages of kind dataPage2; others have a length prefix.
func levels(h pageHeader, data []byte, size, most int) (hybrid, []byte, error) {
	if h.kind == dataPage {
		if most == 0 {
			return hybrid{}, data, nil
		}
		if len(data) < 4 {
			return hybrid{}, nil, damaged("a page has no levels")
		}
		size = int(binary.LittleEndian.Uint32(data))
		data = data[4:]
	}
	if size > len(data) {
		return hybrid{}, nil, damaged("a page has too few levels")
	}
	return hybrid{b: data[:size], width: bitsOf(most)}, data[size:], nil
}

// bitsOf returns the number of bits that numbers up to most take.
func bitsOf(most int) (n uint) {
	for ; most > 0; most >>= 1 {
		n++
	}
	return n
}

// readsUUIDs reports whether the values stay the bytes of UUIDs. Those of a row group with a
// dictionary become strings.
func (r *reader) readsUUIDs() bool { return r.wantsUUIDs && r.node.logical == uuid && r.entries <= 0 }

// values reads n values after the first skip of a page, or those of them that picks has. It appends
// codes of r.dict to r.codes, and sets r.page to other values.
func (r *reader) values(h pageHeader, data []byte, skip, n int, picks []uint32) error {
	if !h.encoding.coded() {
		if err := r.page.decode(h.encoding, r.node.kind, r.node.length, data, skip, n); err != nil {
			return err
		}
		if picks != nil {
			r.page.pick(&r.page, picks)
		}
		if r.readsUUIDs() {
			return nil
		}
		return r.node.convert(&r.page)
	}
	if n == 0 {
		return nil
	}
	if r.entries <= 0 {
		return damaged("it has no dictionary")
	}
	if len(data) == 0 || data[0] > 32 {
		return damaged("a page has no codes")
	}
	from := len(r.codes)
	r.codes = resize(r.codes, from+n)
	c := hybrid{b: data[1:], width: uint(data[0])}
	if passed := r.passedCodes.resume(&c, h.at, skip); !c.skip(skip-passed.n) || !c.read(r.codes[from:]) {
		return damaged("a page has too few codes")
	}
	r.passedCodes = c.passed(h.at, skip+n, 0)
	if picks != nil {
		r.codes = r.codes[:from+len(pick(r.codes[from:], r.codes[from:], picks))]
	}
	return nil
}
