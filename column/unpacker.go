package column

import (
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/task"
)

// Unpacker reads the frames of one column, in any form. The zero value reads as ReadArray and
// ReadDict do. Only one goroutine may use it at a time. Errors wrap ErrCorrupt or ErrVersion.
type Unpacker struct {
	// Reuse makes each packed array overwrite the one before; see Array.Reused.
	Reuse bool
	// Threads returns how many goroutines may unpack a large text now. If it is nil, one does.
	Threads func() int

	buffers [3][]byte // for the two columns of a batch, and the text
	text    []byte    // a copy of all the text, if there is one
	dict    *Packed   // see LookUp
	dictAt  *byte     // the first of its frame
}

// Array returns the given rows of an array, which ascend, or all if rows is nil. An array with
// codes needs SetDict or LookUp next.
func (u *Unpacker) Array(frame []byte, rows []int32) (*Array, error) {
	if IsNestedFrame(frame) {
		return readNested(frame, rows)
	}
	r, err := u.batch(frame, KindArray, rows)
	if err != nil {
		return nil, err
	}
	a, err := r.array()
	switch {
	case err != nil:
		return nil, fmt.Errorf("read array: %w", err)
	case !IsPacked(frame) && rows != nil:
		return a.Gather(rows), nil
	case rows != nil:
		a.Stats = a.sliceStats(a.Stats)
	}
	a.Reused = u.Reuse && IsPacked(frame)
	a.Transient = a.Reused
	return a, nil
}

// LookUp returns an array with the strings of a, whose codes are those of the dictionary in a
// frame. It unpacks only the strings that a has, and makes them the dictionary of the result. It
// returns nil if the frame is not paged. The frame must stay valid while u is in use.
func (u *Unpacker) LookUp(a *Array, dict []byte) (_ *Array, err error) {
	if !IsPacked(dict) || versionOf(dict) != pagedVersion {
		return nil, nil
	}
	if u.dictAt != &dict[0] {
		p, err := openPacked(dict, KindDict, true)
		if err != nil {
			return nil, err
		}
		u.dict, u.dictAt = p, &dict[0]
	}
	codes := slices.Concat(widen(a.C8), widen(a.C16), a.C32)
	top := int(maxCode(codes))
	if u.dict.symbols == nil || top >= u.dict.rows {
		return nil, fmt.Errorf("%w: the dictionary has no string for code %d", ErrCorrupt, top)
	}
	used, before := make([]uint64, top/64+1), make([]uint32, top/64+1)
	for _, c := range codes {
		used[c/64] |= 1 << (c % 64)
	}
	rows := make([]int32, 0, len(codes))
	for i, w := range used {
		for before[i] = uint32(len(rows)); w != 0; w &= w - 1 {
			rows = append(rows, int32(64*i+bits.TrailingZeros64(w)))
		}
	}
	for i, c := range codes {
		codes[i] = before[c/64] + uint32(bits.OnesCount64(used[c/64]&(1<<(c%64)-1)))
	}
	off, text, err := new(Unpacker).someStrings(u.dict, rows, nil)
	if err != nil {
		return nil, fmt.Errorf("read dictionary: %w", err)
	}
	r := NarrowCodes(codes, a.Valid, newTextDict(off, text))
	r.Stats, r.Transient = a.Stats, true
	return r, nil
}

// batch checks a frame, and returns its record batch: of a packed one only the given rows.
func (u *Unpacker) batch(frame []byte, kind Kind, rows []int32) (r *batch, err error) {
	var p *Packed
	if IsPacked(frame) && !IsNestedFrame(frame) {
		if p, err = openPacked(frame, kind, rows != nil); err != nil {
			return nil, err
		}
		defer p.Close()
		r, err = u.unpack(p, rows, p)
	} else if frame, err = ReadFrame(frame, kind); err != nil {
		return nil, err
	} else {
		r, err = readStream(frame)
	}
	if err != nil {
		return nil, fmt.Errorf("read %v: %w", kind, err)
	}
	return r, nil
}

// buffer returns memory for size bytes. They have any values, and runSlack words follow them.
func (u *Unpacker) buffer(i, size int) []byte {
	if u.Reuse && cap(u.buffers[i]) >= size+8*runSlack {
		return u.buffers[i][:size]
	}
	words := (size+7)/8 + runSlack
	if !u.Reuse { // the arrays of many chunks fill huge pages, which cost half as much to touch first
		return bytesOf(makeHuge[uint64](words, ChunkRows))[:size]
	}
	u.buffers[i] = bytesOf(MakeHuge[uint64](words))[:size]
	return u.buffers[i]
}

// unpack returns the given rows of p, or all if rows is nil. Without symbols, it reads the text of
// some rows from text.
func (u *Unpacker) unpack(p *Packed, rows []int32, text io.ReaderAt) (r *batch, err error) {
	r = &batch{rows: p.rows, meta: p.meta, columns: make([]batchColumn, len(p.columns))}
	if rows != nil {
		if r.rows = len(rows); r.rows > 0 && int(rows[r.rows-1]) >= p.rows {
			return nil, fmt.Errorf("%w: only %d rows", ErrCorrupt, p.rows)
		}
	}
	for i := 0; i < len(p.columns) && err == nil; i++ {
		c, to := &p.columns[i], &r.columns[i]
		to.typ = c.typ
		if c.nulls > 0 {
			if rows == nil {
				to.buffers[0] = sliceBits(c.valid, 0, p.rows)
			} else {
				to.buffers[0] = pickBits(c.valid, selection{n: len(rows), rows: rows})
			}
			to.nulls = r.rows - onesCount(to.buffers[0])
		}
		var off []int32
		switch {
		case !c.isText():
			to.buffers[1] = u.buffer(i, r.rows*c.width())
			err = p.readNumbers(c, rows, to.buffers[1])
			continue
		case rows == nil:
			off, to.buffers[2], err = u.allStrings(p)
		default:
			off, to.buffers[2], err = u.someStrings(p, rows, text)
		}
		to.buffers[1] = bytesOf(off)
	}
	return r, err
}

// blockRows is a block of a column, with the rows that a read wants of it.
type blockRows struct {
	codec.Reader         // of the block
	index, n     int     // its position, and its number of rows
	rows         []int32 // nil for all
	at           int     // of the first of them in the result
	block, spare numberBlock
}

var spareBlocks = sync.Pool{New: func() any { return new(blockRows) }}

// numbers reads a number for each row of the block. They are zeros after an error.
func (b *blockRows) numbers(to *numberBlock) []int64 {
	readBlock(&b.Reader, to, b.n)
	if b.Err != nil {
		clear(to[:])
	}
	return to[:b.n]
}

// eachBlock calls f with each block that has some of rows. If rows is nil, these are the blocks
// from lo up to hi.
func (p *Packed) eachBlock(c *packedColumn, lo, hi int, rows []int32, f func(*blockRows)) error {
	b := spareBlocks.Get().(*blockRows)
	b.index, b.at = lo, lo*packedBlock
	defer func() {
		b.Reader, b.rows = codec.Reader{}, nil
		spareBlocks.Put(b)
	}()
	for ; b.Err == nil && (rows == nil && b.index < hi || len(rows) > 0); b.index++ {
		n := packedBlock
		if rows != nil {
			b.index = int(rows[0]) / packedBlock
			n, _ = slices.BinarySearch(rows[:min(n, len(rows))], int32(b.index+1)*packedBlock)
			b.rows, rows = rows[:n], rows[n:]
		}
		b.B, b.n = c.body[c.blocks[b.index]:c.blocks[b.index+1]], min(packedBlock, p.rows-b.index*packedBlock)
		p.pages.check(&b.Reader, b.B)
		if b.Err == nil {
			f(b)
		}
		b.at += n
	}
	return corrupt(b.Err)
}

// readNumbers fills a buffer with the given rows of a column of numbers, or all if rows is nil.
func (p *Packed) readNumbers(c *packedColumn, rows []int32, buffer []byte) error {
	if c.typ == arrow.FIXED_SIZE_BINARY {
		return p.readUUIDs(c, rows, uuidsIn(buffer))
	}
	var floats, scales []float64
	if c.typ == arrow.FLOAT64 {
		floats, _ = values[float64](buffer, len(buffer)/8)
		scales = slices.Repeat(powersOfTen[c.digits:][:1], min(packedBlock, len(floats)))
	}
	numbers := packedIntegers[c.typ]
	err := p.eachBlock(c, 0, len(c.blocks)-1, rows, func(b *blockRows) {
		if floats == nil && b.rows == nil && c.nulls == 0 && len(b.B) > 0 && b.B[0] == runsBlock {
			readRuns(&b.Reader, buffer[b.at*numbers.width:], numbers.width, b.n, &b.block)
			return
		}
		v := b.numbers(&b.block)
		if c.nulls > 0 {
			eachNull(c.valid, b.index*packedBlock, len(v), func(i int) { v[i] = 0 })
		}
		if b.rows != nil {
			v = b.spare[:len(b.rows)]
			for i, row := range b.rows {
				v[i] = b.block[uint32(row)%packedBlock]
			}
		}
		if floats == nil {
			numbers.store(buffer[b.at*numbers.width:], v)
			return
		}
		to := floats[b.at:][:len(v)]
		kernel.Convert(to, v)
		kernel.DivFloats(to, to, scales[:len(v)])
	})
	if floats != nil {
		readExceptions(&codec.Reader{B: c.odd}, p.rows, rows, floats)
	}
	return err
}

// allStrings returns the offsets and the text of all strings.
func (u *Unpacker) allStrings(p *Packed) (off []int32, text []byte, err error) {
	c, size := &p.columns[0], int(p.textLen())
	off, _ = values[int32](u.buffer(0, 4*(p.rows+1)), p.rows+1)
	off[0], text = 0, u.text
	if text == nil {
		text = u.buffer(2, size)
	}
	if u.text == nil && !p.paged {
		if text, err = textReader().DecodeAll(c.zipped, text[:0]); err != nil || len(text) != size {
			return nil, nil, fmt.Errorf("%w: a text of %d bytes instead of %d: %v", ErrCorrupt, len(text), size, err)
		}
	}
	return off, text, u.inParallel(len(c.blocks)-1, func(lo, hi int) error {
		return p.eachBlock(c, lo, hi, nil, func(b *blockRows) {
			at, ends := p.starts[b.index], off[b.at+1:][:b.n]
			for i, n := range b.numbers(&b.block) {
				at += int64(uint32(n))
				ends[i] = int32(at)
			}
			if at != p.starts[b.index+1] {
				b.Failf("the strings of block %d have other lengths", b.index)
			} else if u.text == nil && p.paged {
				p.decodeBlock(b, text[p.starts[b.index]:at])
			}
		})
	})
}

// decodeBlock fills text with all strings of a block, whose lengths have been read.
func (p *Packed) decodeBlock(b *blockRows, text []byte) {
	skipBlock(&b.Reader)
	if codes := b.Bytes(); p.symbols.decode(text, codes, 0, 2*len(codes)/3) != len(text) {
		b.Failf("the symbols of block %d have another length", b.index)
	}
}

// inParallel calls f for consecutive parts of n blocks, with as many goroutines as Threads allows.
func (u *Unpacker) inParallel(n int, f func(lo, hi int) error) error {
	if u.Threads == nil {
		return f(0, n)
	}
	const step = 32
	var g task.Group
	var next atomic.Int64
	work := func(before func()) (err error) {
		for lo := int(next.Add(step) - step); lo < n && err == nil; lo = int(next.Add(step) - step) {
			before()
			err = f(lo, min(lo+step, n))
		}
		return err
	}
	threads := 1
	err := task.Run(func() error {
		return work(func() {
			for ; threads < min(u.Threads(), n/step); threads++ {
				g.Go(func() error { return work(func() {}) })
			}
		})
	})
	return errors.Join(err, g.Wait())
}

// someStrings returns the offsets and the text of the strings in some rows.
func (u *Unpacker) someStrings(p *Packed, rows []int32, from io.ReaderAt) (off []int32, text []byte, err error) {
	const slack = 4 * len(symbol{}) // with which symbols are decoded faster
	var span []byte                 // the text from the first to the last row, if there are no symbols
	var first int64
	if !p.paged && len(rows) > 0 {
		first = p.TextOffset(int(rows[0]))
		if span = make([]byte, p.TextOffset(int(rows[len(rows)-1])+1)-first); len(span) > 0 {
			if _, err := from.ReadAt(span, first); err != nil {
				return nil, nil, err
			}
		}
	}
	off, _ = values[int32](u.buffer(0, 4*(len(rows)+1)), len(rows)+1)
	off[0], text = 0, u.buffer(2, int(p.textLen()*int64(len(rows))/int64(p.rows)*9/8))[:0]
	var starts numberBlock // of the strings of a block: in span, or in codes
	err = p.eachBlock(&p.columns[0], 0, 0, rows, func(b *blockRows) {
		sizes, at := b.numbers(&b.block), p.starts[b.index]-first
		var codes []byte
		if p.paged {
			sizes, at = b.numbers(&b.spare), 0
			codes = b.Bytes()
		}
		for i, n := range sizes[:b.rows[len(b.rows)-1]%packedBlock+1] {
			starts[i], at = at, at+int64(uint32(n))
		}
		for i, row := range b.rows {
			k := uint32(row) % packedBlock
			n := int(uint32(b.block[k]))
			if len(text)+n > mostPackedText {
				b.Failf("too much text")
				return
			}
			text = slices.Grow(text, n+slack)
			if !p.paged {
				copy(text[len(text):][:n], span[starts[k]:])
			} else if p.symbols.decode(text[len(text):cap(text)], codes, int(starts[k]), int(uint32(sizes[k]))) != n {
				b.Failf("the symbols of row %d have another length", row)
			}
			text = text[:len(text)+n]
			off[b.at+i+1] = int32(len(text))
		}
	})
	return off, text, err
}
