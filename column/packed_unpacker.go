package column

import (
	"cmp"
	"fmt"
	"io"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
)

// The buffers of an Unpacker that follow those for the values of the two columns of a batch.
const textBuffer, validityBuffers = 2, 3

// Unpacker reads the frames of one column, in any form. The zero value reads as ReadArray and
// ReadDict do. Only one goroutine may use it at a time. Errors wrap ErrCorrupt or ErrVersion.
type Unpacker struct {
	// Reuse makes each packed array overwrite the one before; see Array.Reused.
	Reuse bool
	// Threads returns how many goroutines may unpack a large text now. If it is nil, one does.
	Threads func() int

	buffers [validityBuffers + 2][]byte
	last    batch
	text    []byte  // a copy of all the text, if there is one
	dict    *Packed // see LookUp
	dictAt  *byte   // the first of its frame
	search  dictSearch

	open    *Packed      // see Open
	symbols *symbolTable // reused memory for the symbol table of open
	filter  *stringFilter
	head    *Array // the type and the statistics of open; nil before its first Read
	result  *Array // the result of the last Read
}

// Open begins to read an array in parts. IsPacked must be true for its frame, and IsNestedFrame
// false. Unless the caller has verified the frame with ReadFrame, each page is verified when it is
// first read. The result is valid until the next Open. Close it to free the memory of a stream.
func (u *Unpacker) Open(frame []byte, verified bool) (_ *Packed, err error) {
	if !IsPacked(frame) || IsNestedFrame(frame) {
		return nil, fmt.Errorf("%w: the frame is not packed", ErrCorrupt)
	}
	check := checkPages
	if verified {
		check = checkNothing
	}
	if u.open, err = openPacked(frame, KindArray, check, u.symbols); err != nil {
		return nil, err
	}
	u.symbols, u.head = cmp.Or(u.open.symbols, u.symbols), nil
	return u.open, nil
}

// Read is Array for the frame of the last Open, which must have succeeded. It returns the given
// rows, or if rows is nil the n rows from lo on. Ranges are fastest at multiples of 1,024.
func (u *Unpacker) Read(lo, n int, rows []int32) (*Array, error) {
	s := span{lo: lo, n: n}
	if rows != nil {
		s = spanOf(rows)
	}
	r, err := u.unpack(u.open, s, u.open)
	if err == nil && u.head == nil {
		u.head, err = r.array()
	}
	if err != nil {
		return nil, fmt.Errorf("read array: %w", err)
	}
	if u.result == nil || !u.Reuse {
		u.result = new(Array)
	}
	a := u.result
	*a = Array{Type: u.head.Type, Layout: u.head.Layout, N: s.n, Stats: u.head.Stats, Transient: u.Reuse, Reused: u.Reuse}
	a.Stats.Rows, a.Stats.Nulls = int64(s.n), int64(r.columns[0].nulls)
	if rows != nil || n < u.open.rows {
		a.Stats.Loose, a.Stats.Distinct = true, min(a.Stats.Distinct, int64(s.n))
	}
	if err := cmp.Or(a.setBuffers(&r.columns[0]), a.setForms(r.columns[1:])); err != nil {
		return nil, fmt.Errorf("read array: %w", err)
	}
	return a, nil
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
	codes := slices.Concat(widen(a.C8), widen(a.C16), a.C32)
	top, err := u.openDict(dict, codes)
	if err != nil {
		return nil, err
	}
	rows := renumber(codes, top)
	off, text, err := new(Unpacker).someStrings(u.dict, rows, nil)
	if err != nil {
		return nil, fmt.Errorf("read dictionary: %w", err)
	}
	r := NarrowCodes(codes, slices.Clone(a.Valid), newTextDict(off, text))
	r.Stats, r.Transient = a.Stats, true
	return r, nil
}

// openDict makes a paged frame u.dict, and returns the greatest of some of its codes.
func (u *Unpacker) openDict(dict []byte, codes []uint32) (top int, err error) {
	if u.dictAt != &dict[0] {
		p, err := openPacked(dict, KindDict, checkPages, nil)
		if err != nil {
			return 0, err
		}
		u.dict, u.dictAt = p, &dict[0]
	}
	top = int(maxCode(codes))
	if u.dict.symbols == nil || top >= u.dict.rows {
		return 0, fmt.Errorf("%w: the dictionary has no string for code %d", ErrCorrupt, top)
	}
	return top, nil
}

// renumber returns the distinct codes in ascending order, and replaces each by its index there. top
// is the greatest.
func renumber(codes []uint32, top int) []int32 {
	const codesPerSorted = 2048 // sorting one code takes as long as this many bits of a bitmap
	if len(codes)*codesPerSorted < top {
		rows := make([]int32, len(codes))
		kernel.Convert(rows, codes)
		slices.Sort(rows)
		rows = slices.Compact(rows)
		for i, c := range codes {
			at, _ := slices.BinarySearch(rows, int32(c))
			codes[i] = uint32(at)
		}
		return rows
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
	return rows
}

// batch checks a frame, and returns its record batch: of a packed one only the given rows.
func (u *Unpacker) batch(frame []byte, kind Kind, rows []int32) (r *batch, err error) {
	var p *Packed
	if IsPacked(frame) && !IsNestedFrame(frame) {
		check, s := checkFrame, spanOf(rows)
		if rows != nil {
			check = checkPages
		}
		if p, err = openPacked(frame, kind, check, nil); err != nil {
			return nil, err
		}
		defer p.Close()
		if rows == nil {
			s.n = p.rows
		}
		r, err = u.unpack(p, s, p)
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

// buffer returns memory for size bytes, which have any values.
func (u *Unpacker) buffer(i, size int) []byte {
	words := size/8 + 1
	if !u.Reuse { // the arrays of many chunks fill huge pages, which cost half as much to touch first
		return bytesOf(makeHuge[uint64](words, ChunkRows))[:size]
	}
	if had := cap(u.buffers[i]); had <= size {
		u.buffers[i] = bytesOf(MakeHuge[uint64](words + had/32))
	}
	return u.buffers[i][:size]
}

// unpack returns some rows of p, in a batch that is valid until the next call. Without symbols, it
// reads their text from text.
func (u *Unpacker) unpack(p *Packed, s span, text io.ReaderAt) (r *batch, err error) {
	if lo, hi := s.bounds(); lo < 0 || hi < lo || hi > p.rows {
		return nil, fmt.Errorf("%w: only %d rows", ErrCorrupt, p.rows)
	}
	r = &u.last
	*r = batch{rows: s.n, meta: p.meta, columns: resized(r.columns, len(p.columns))}
	for i := 0; i < len(p.columns) && err == nil; i++ {
		c, to := &p.columns[i], &r.columns[i]
		*to = batchColumn{typ: c.typ}
		if c.nulls > 0 {
			to.buffers[0] = u.readValidity(i, c.valid, s)
			to.nulls = s.n - onesCount(to.buffers[0])
		}
		if c.isText() {
			var off []int32
			off, to.buffers[2], err = u.readStrings(p, s, text)
			to.buffers[1] = bytesOf(off)
		} else {
			to.buffers[1] = u.buffer(i, s.n*c.width)
			err = p.readNumbers(c, s, to.buffers[1], to.buffers[0])
		}
	}
	return r, err
}

// readValidity returns some bits of the bitmap of column i.
func (u *Unpacker) readValidity(i int, valid []byte, s span) []byte {
	switch {
	case s.rows != nil:
		return pickBits(valid, selection{n: s.n, rows: s.rows})
	case s.lo%8 != 0 || s.n%8 != 0:
		return sliceBits(valid, s.lo, s.n)
	}
	some := u.buffer(validityBuffers+i, s.n/8)
	copy(some, valid[s.lo/8:])
	return some
}
