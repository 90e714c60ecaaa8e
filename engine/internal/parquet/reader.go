package parquet

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"runtime"
	"slices"

	"github.com/eau2db/eau2/column"
)

// reader reads pages of a column chunk. Its memory is used again for the next chunk.
type reader struct {
	file *File
	node *node
	codec
	at, end int64 // the next page, and the end of the chunk
	left    int64 // values in the pages that were not read, for columns that are not flat

	packed, body []byte // of the current page
	dict, page   values // dict ends with a string that stands for NULL
	strings      int    // entries in dict, which may be numbers, too
	codes, defs  []uint32
}

// ReadColumn appends one column of a chunk to b, which must be of its type.
func (f *File) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	return f.read(ctx, f.columns[col], chunk, b)
}

func (f *File) read(ctx context.Context, n *node, chunk int, b *column.Builder) error {
	r := f.readers.Get().(*reader)
	defer f.readers.Put(r)
	p := f.chunks[chunk]
	err := recovering(func() error {
		if !n.flat() {
			return f.nested(ctx, n, p, b)
		}
		r.open(n, p.group)
		return r.flat(ctx, p.lo, p.lo+p.n, b)
	})
	if err != nil && ctx.Err() == nil {
		err = fmt.Errorf("column %s, row group %d: %w", n.name, p.group, err)
	}
	return err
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
func (r *reader) open(n *node, group int) {
	c := &r.file.groups[group].columns[n.leaf]
	r.node, r.codec, r.at, r.end, r.left, r.strings = n, c.codec, c.start(), c.start()+c.size, c.values, -1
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
		if h.kind == dictionaryPage {
			err = r.dictionary(h)
		}
		if err != nil {
			return h, err
		}
		r.at += int64(h.packed)
	}
}

// header reads a page header, and moves to the end of it.
func (r *reader) header() (pageHeader, error) {
	for size := int64(256); ; size *= 16 { // nearly all headers are short
		size = min(size, r.end-r.at)
		if size <= 0 {
			return pageHeader{}, damaged("it has fewer rows than the footer says")
		}
		b, err := r.load(&r.packed, int(size))
		if err != nil {
			return pageHeader{}, err
		}
		t := thrift{b: b}
		if h := t.pageHeader(); !t.bad {
			r.at += size - int64(len(t.b))
			if int64(h.packed) > r.end-r.at || h.defs+h.reps > h.packed {
				return h, damaged("a page is longer than its column")
			}
			if h.values > maxValues {
				return h, damaged("a page has %d values", h.values)
			}
			return h, nil
		}
		if size == r.end-r.at {
			return pageHeader{}, damaged("the header of a page cannot be read")
		}
	}
}

// load reads n bytes from the current offset into buf.
func (r *reader) load(buf *[]byte, n int) ([]byte, error) {
	*buf = resizePadded(*buf, n)
	if k, err := r.file.r.ReadAt(*buf, r.at); k < n {
		if errors.Is(err, io.EOF) {
			err = damaged("it ends at byte %d", r.at+int64(k))
		}
		return nil, err
	}
	return *buf, nil
}

// resizePadded returns a slice of n bytes, with padding. It uses the memory of b if that is large
// enough.
func resizePadded(b []byte, n int) []byte {
	if cap(b) < n+padding {
		b = make([]byte, n+padding)
	}
	return b[:n]
}

// data returns the bytes of the page whose header was just read: its levels, and then its values.
func (r *reader) data(h pageHeader) ([]byte, error) {
	b, err := r.load(&r.packed, h.packed)
	if err == nil && h.summed && crc32.ChecksumIEEE(b) != h.sum {
		return nil, damaged("a page has another checksum")
	}
	// Some programs have compressed version 2 data pages without saying so.
	if err != nil || r.codec == uncompressed || h.kind == dataPage2 && h.uncompressed && h.packed == h.size {
		return b, err
	}
	levels := h.defs + h.reps
	if h.size < levels || h.size > maxPage {
		return nil, damaged("a page has %d bytes", h.size)
	}
	r.body = resizePadded(r.body, h.size)
	copy(r.body, b[:levels])
	if h.size == levels {
		return r.body, nil
	}
	return r.body, r.codec.unpack(r.body[levels:], b[levels:])
}

// These are far above what pages have: about a million bytes.
const maxPage, maxValues = 1 << 30, 1 << 26

// dictionary reads a dictionary page.
func (r *reader) dictionary(h pageHeader) error {
	b, err := r.data(h)
	if err != nil {
		return err
	}
	if h.values > 8*len(b) {
		return damaged("its dictionary has %d values in %d bytes", h.values, len(b))
	}
	if err = r.dict.decode(plain, r.node.kind, r.node.length, b, 0, h.values); err == nil {
		err = r.node.convert(&r.dict)
	}
	if len(r.dict.start) > 0 {
		r.dict.text = slices.Clone(r.dict.text) // the next page takes its place
	}
	r.strings = h.values
	r.dict.start, r.dict.end = append(r.dict.start, 1), append(r.dict.end, 0)
	return err
}

// flat appends the rows lo to hi of a column with one value in each row.
func (r *reader) flat(ctx context.Context, lo, hi int, b *column.Builder) error {
	for row := 0; row < hi; {
		h, err := r.next(ctx)
		if err != nil {
			return err
		}
		if row+h.values > lo {
			if row+h.values < hi && b.Len() == 0 {
				b.Reserve(hi - lo) // a single page needs no more than its own memory
			}
			if err := r.rows(h, max(lo-row, 0), min(hi-row, h.values), b, row <= lo && row+h.values >= hi); err != nil {
				return err
			}
		}
		row += h.values
		r.at += int64(h.packed)
	}
	return nil
}

// rows appends the rows lo to hi of a page. whole says that these are the only rows.
func (r *reader) rows(h pageHeader, lo, hi int, b *column.Builder, whole bool) error {
	data, err := r.data(h)
	if err != nil {
		return err
	}
	defs, data, err := levels(h, data[h.reps:], h.defs, r.node.def)
	if err != nil {
		return err
	}
	skip, n := lo, hi-lo
	r.defs = r.defs[:0]
	if r.node.def > 0 && defs.equal(hi, 1) < hi {
		r.defs = slices.Grow(r.defs, hi)[:hi]
		if !defs.read(r.defs) {
			return damaged("a page has too few levels")
		}
		skip, n = 0, 0
		for _, d := range r.defs[:lo] {
			skip += int(d)
		}
		for _, d := range r.defs[lo:] {
			n += int(d)
		}
		r.defs = r.defs[lo:]
	}
	if len(r.defs) == 0 && !h.encoding.coded() {
		return r.fill(b, h, data, skip, n, whole)
	}
	coded, err := r.values(h, data, skip, n)
	if err != nil {
		return err
	}
	if whole && coded && len(r.defs) == 0 && r.node.typ() == column.Int && b.LookUpInts(r.dict.ints, r.codes) {
		return nil
	}
	r.add(b, coded, hi-lo)
	return nil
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

// values reads n values after the first skip of a page: into r.codes if they are codes of r.dict,
// and otherwise into r.page.
func (r *reader) values(h pageHeader, data []byte, skip, n int) (coded bool, err error) {
	if !h.encoding.coded() {
		if err := r.page.decode(h.encoding, r.node.kind, r.node.length, data, skip, n); err != nil {
			return false, err
		}
		return false, r.node.convert(&r.page)
	}
	r.codes = slices.Grow(r.codes[:0], n)[:n]
	if n == 0 {
		return true, nil
	}
	if r.strings < 0 {
		return true, damaged("it has no dictionary")
	}
	if len(data) == 0 || data[0] > 32 {
		return true, damaged("a page has no codes")
	}
	if c := (hybrid{b: data[1:], width: uint(data[0])}); !c.skip(skip) || !c.read(r.codes) {
		return true, damaged("a page has too few codes")
	}
	return true, nil
}
