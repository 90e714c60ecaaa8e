package storage

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	lookUpCost = 64        // bytes of a whole dictionary that are unpacked in the time of one look-up
	smallDict  = 256 << 10 // bytes that are not worth look-ups in a scan

	// maxAffixStrings is the number of values up to which their ends rule out most compressed strings.
	maxAffixStrings = 256
	narrowedRows    = 1 << 13 // codes that are unpacked at a time to rule out rows

	// sparseRead is the mean distance of rows from which a read verifies only their pages, and reads
	// nothing ahead.
	sparseRead = 4096
)

// Part is the N rows from Lo on of an array, or only those of them in Rows, unless that is nil.
type Part struct {
	Chunk, Col int
	Lo, N      int
	Rows       []int32 // ascending positions in the chunk
}

// Len returns the number of rows.
func (p Part) Len() int {
	if p.Rows != nil {
		return len(p.Rows)
	}
	return p.N
}

// Of returns these rows of a whole array.
func (p Part) Of(a *column.Array) *column.Array {
	switch {
	case p.Rows != nil:
		return a.Gather(p.Rows)
	case p.N < a.N:
		return a.Slice(p.Lo, p.N)
	}
	return a
}

// List returns the numbers of the rows, or nil if they are all of an array of n rows.
func (p Part) List(n int) []int32 {
	if p.Rows != nil || p.N == n {
		return p.Rows
	}
	rows := make([]int32, p.N)
	for i := range rows {
		rows[i] = int32(p.Lo + i)
	}
	return rows
}

// ColumnReader reads packed arrays of a column without caching them, into memory that it reuses.
// Only one goroutine may use it at a time.
type ColumnReader struct {
	Expected int64  // the rows in all chunks of the scan
	Query    uint64 // the number of the query, or 0
	Copied   bool   // the caller copies all that it reads
	// Streams is the number of readers that may yet keep a stream of text from one part to the next,
	// which takes memory. The others restart for each part. Only frames without pages need one.
	Streams *int

	unpacker  column.Unpacker
	hasStream bool
	counted   *lazy[column.Array] // the array of the last read
	dict      *column.Dict        // stays unpacked, whatever the cache does
	dictOf    *lazy[column.Array]
	opened    *lazy[column.Array] // the array that unpacker has open
	packed    *column.Packed      // the packed form of that array
	verified  bool                // all of it

	scanned       *DirectoryValues // see readAhead
	last, ascents int              // the last chunk read, and the ascending steps in a row
	cold          bool             // an array was not in the page cache
	unmodified    *pack            // see isUnmodified
	unmodifiedAt  int64            // an uptime
}

// Read returns a part of an array, or nil if values.Array is the better way. Unless it is Reused,
// it may have a dictionary of its own.
func (r *ColumnReader) Read(ctx context.Context, values Values, p Part) (a *column.Array, err error) {
	v, ok := values.(*DirectoryValues)
	if !ok || !v.Has(p.Chunk) {
		return nil, nil
	}
	l, n, lookUp := v.array(p.Chunk, p.Col), v.manifest.Rows[p.Chunk], false
	isScan := p.Len() >= p.N/sparseRead && p.Len() > 1
	if r.counted != l || p.Lo == 0 {
		if v.Cached(p.Chunk, p.Col) {
			return nil, nil
		}
		if isScan {
			v.readAhead(r, p.Chunk, p.Col)
		}
		dictSize := v.uncachedDictSize(p.Col)
		lookUp = p.N == n && v.looksUp(p, r.Expected, dictSize)
		if !lookUp && !l.isPacked() {
			return nil, nil
		}
		if !task.IsOnce(ctx) && v.admits(r, p, dictSize) {
			return nil, nil
		}
		r.counted = l
	}
	a, err = r.unpack(l, n, p, isScan)
	switch {
	case err != nil || a.Type != v.manifest.Fields[p.Col].Type || a.N != p.Len():
		return nil, err
	case IsCoded(a.Layout):
		return r.withDict(ctx, v, p.Col, a, lookUp)
	case a.Reused || a.Layout.IsNested():
		return a, nil
	}
	return nil, nil // the array is used in place, and need not be checked again
}

// unpack returns a part of an array of n rows.
func (r *ColumnReader) unpack(l *lazy[column.Array], n int, p Part, isScan bool) (a *column.Array, err error) {
	r.unpacker.Reuse = true
	err = l.at.Read(func(frame []byte) (err error) {
		if !l.isPacked() || l.nested.Load() {
			a, err = r.unpacker.Array(frame, p.List(n))
			return err
		}
		if err := r.open(l, frame, n, isScan); err != nil {
			return err
		}
		if !r.hasStream && !l.seekable.Load() && *r.Streams > 0 {
			r.hasStream = true
			*r.Streams--
		}
		if !r.hasStream {
			defer r.packed.Close()
		}
		a, err = r.unpacker.Read(p.Lo, p.N, p.Rows)
		return err
	})
	if err != nil {
		l.verified.Store(0)
	}
	return a, err
}

// open makes l, a packed array of n rows, that of the unpacker. For a scan it verifies all of it.
func (r *ColumnReader) open(l *lazy[column.Array], frame []byte, n int, isScan bool) (err error) {
	if r.opened == l && (r.verified || !isScan) {
		return nil
	}
	r.Close()
	if isScan {
		if err := r.verify(l, frame); err != nil {
			return err
		}
	}
	if r.packed, err = r.unpacker.Open(frame, isScan); err != nil {
		return err
	}
	if r.packed.Len() != n {
		return ErrCorrupt
	}
	r.opened, r.verified = l, isScan
	return nil
}

// Close frees the stream of r, if it has one.
func (r *ColumnReader) Close() {
	if r.packed != nil {
		r.packed.Close()
	}
	if r.hasStream {
		*r.Streams++
	}
	r.opened, r.packed, r.hasStream = nil, nil, false
}

// withDict gives the codes of a their strings. With lookUp, it unpacks only these if it can.
func (r *ColumnReader) withDict(ctx context.Context, v *DirectoryValues, col int, a *column.Array, lookUp bool) (own *column.Array, err error) {
	dict := &v.dicts[col]
	if lookUp {
		err = dict.at.Read(func(b []byte) (err error) {
			own, err = r.unpacker.LookUp(a, b)
			return err
		})
		if own != nil || err != nil || !a.Reused {
			return own, err
		}
	}
	if r.dictOf != r.counted {
		if err := dict.touch(); err != nil {
			return nil, err
		}
		d, err := v.Dict(ctx, col)
		if err != nil {
			return nil, err
		}
		r.dict, r.dictOf = d, r.counted
	}
	return a, a.SetDict(r.dict)
}

// Size returns about the memory that Read takes for a range of rows.
func (r *ColumnReader) Size(values Values, p Part) (size int64) {
	v, ok := values.(*DirectoryValues)
	if !ok || v.ArraySize(p.Chunk, p.Col) == 0 {
		return 0
	}
	l, n := v.array(p.Chunk, p.Col), v.manifest.Rows[p.Chunk]
	size = v.ArraySize(p.Chunk, p.Col) * int64(p.N) / int64(n)
	if v.manifest.Fields[p.Col].Type == column.String && !v.IsNested(p.Chunk, p.Col) {
		_ = l.at.Read(func(frame []byte) (err error) { // Read finds the damage, too
			if err = r.open(l, frame, n, false); err == nil {
				size = r.packed.Size(p.Lo, p.N)
			}
			return err
		})
	}
	return size
}

// Narrow is column.Unpacker.Narrow for a range of rows, or NarrowCodes while their dictionary is
// large and packed. It clears no bit because of damage.
func (r *ColumnReader) Narrow(values Values, p Part, strings []string, candidates []uint64) {
	v, ok := values.(*DirectoryValues)
	if !ok || v.Cached(p.Chunk, p.Col) {
		return
	}
	l := v.array(p.Chunk, p.Col)
	if !l.isPacked() || !l.seekable.Load() {
		return
	}
	if r.opened != l {
		v.readAhead(r, p.Chunk, p.Col)
	}
	if r.narrowCodes(v, p, strings, candidates) || len(strings) > maxAffixStrings {
		return
	}
	_ = l.at.Read(func(frame []byte) error { // Read finds the damage, too
		if err := r.open(l, frame, v.manifest.Rows[p.Chunk], true); err != nil {
			return err
		}
		return r.unpacker.Narrow(candidates, p.Lo, strings)
	})
}

// narrowCodes is Narrow for codes of a large dictionary that is still packed. It returns false for
// other arrays.
func (r *ColumnReader) narrowCodes(v *DirectoryValues, p Part, strings []string, candidates []uint64) bool {
	if !r.hasPackedDict(v, p) {
		return false
	}
	n := v.manifest.Rows[p.Chunk]
	end := min(p.Lo+64*len(candidates), n)
	left := r.Expected * int64(kernel.CountBits(candidates)) / int64(max(end-p.Lo, 1))
	_ = v.dicts[p.Col].at.Read(func(frame []byte) error { // Read finds the damage, too
		for lo := p.Lo; lo < end; lo += narrowedRows {
			part := Part{Lo: lo, N: min(narrowedRows, end-lo)}
			a, err := r.unpack(v.array(p.Chunk, p.Col), n, part, true)
			if err != nil || a.N != part.N {
				return err
			}
			if err := r.unpacker.NarrowCodes(candidates[(lo-p.Lo)/64:][:(a.N+63)/64], a, frame, strings, left); err != nil {
				return err
			}
		}
		return nil
	})
	return true
}

// hasPackedDict reports whether the array of p has codes of a large dictionary that is still packed.
func (r *ColumnReader) hasPackedDict(v *DirectoryValues, p Part) bool {
	if v.uncachedDictSize(p.Col) <= smallDict {
		return false
	}
	n := v.manifest.Rows[p.Chunk]
	oneRow := Part{N: n, Rows: []int32{0}} // plain strings could take much memory
	first, err := r.unpack(v.array(p.Chunk, p.Col), n, oneRow, false)
	return err == nil && IsCoded(first.Layout)
}

// Candidates is column.Unpacker.Candidates for a whole array. ok is false unless that has codes of
// a large dictionary that is still packed, and after damage.
func (r *ColumnReader) Candidates(values Values, p Part, strings []string) (rows []int32, ok bool) {
	v, isStored := values.(*DirectoryValues)
	if !isStored || v.Cached(p.Chunk, p.Col) || !r.hasPackedDict(v, p) {
		return nil, false
	}
	a, err := r.unpack(v.array(p.Chunk, p.Col), p.N, p, true)
	if err != nil || a.N != p.N {
		return nil, false
	}
	err = v.dicts[p.Col].at.Read(func(frame []byte) (err error) {
		rows, ok, err = r.unpacker.Candidates(a, frame, strings)
		return err
	})
	return rows, ok && err == nil // Read finds the damage, too
}

// looksUp reports whether a scan of chunks with the expected rows, which reads a part like p of
// each, should unpack only its own strings of a dictionary. No budget counts these, and unlike the
// whole dictionary they cannot go to a temporary file, so they must be few.
func (v *DirectoryValues) looksUp(p Part, expected, dictSize int64) bool {
	rows, n := int64(p.Len()), int64(max(p.N, 1))
	share := dictSize * rows / (n * int64(len(v.manifest.Chunks)))
	return expected*rows/n*lookUpCost < dictSize && share <= min(dictSize/2, v.unpacked.limit/smallShare)
}

// uncachedDictSize returns the bytes that must be unpacked for the dictionary of a column.
func (v *DirectoryValues) uncachedDictSize(col int) int64 {
	if !v.manifest.HasDict[col] || v.unpacked.Has(v.cacheKey(ValueID{Kind: DictValue, Col: col})) {
		return 0
	}
	return v.dicts[col].unpackedSize()
}

// Seekable is false while a large dictionary is packed, because look-ups in that are cheaper for
// many rows at once.
func (v *DirectoryValues) Seekable(i, col int) bool {
	if !v.Has(i) {
		return true
	}
	l := v.array(i, col)
	return (!l.isPacked() || l.seekable.Load()) && v.uncachedDictSize(col) <= smallDict
}

// Cached reports whether Array has nothing to unpack or check for an array of the i-th chunk.
func (v *DirectoryValues) Cached(i, col int) bool {
	cached := !v.Has(i) || v.array(i, col).value.Load() != nil || v.unpacked.Has(v.cacheKey(ValueID{Chunk: i, Col: col}))
	for k := 0; cached && k < len(v.manifest.Leaves); k++ {
		leaf, ok := v.child(i, col, k)
		cached = !ok || v.Cached(i, leaf)
	}
	return cached
}

// IsNested reports whether an array of the i-th chunk is a nested array.
func (v *DirectoryValues) IsNested(i, col int) bool {
	if !v.Has(i) || v.manifest.Fields[col].Type != column.String {
		return false
	}
	l := v.array(i, col)
	return l.isPacked() && l.nested.Load()
}

// child returns the column of leaf k, and whether it may be a child of an array of the i-th chunk.
func (v *DirectoryValues) child(i, col, k int) (leaf int, ok bool) {
	l := &v.manifest.Leaves[k]
	if l.Col != col || l.Length || l.Unused {
		return 0, false
	}
	return len(v.manifest.Columns()) + k, (!l.IsValue() || l.IsOfDigits()) && v.IsNested(i, col)
}

// Uncache removes an unpacked array of the i-th chunk from the cache.
func (v *DirectoryValues) Uncache(i, col int) {
	c := v.unpacked
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.all[v.cacheKey(ValueID{Chunk: i, Col: col})]; e != nil && e.at != nil {
		c.remove(e)
	}
}

// SetDict is column.Array.SetDict, but calls dict only for an array with codes.
func SetDict(a *column.Array, dict func() (*column.Dict, error)) error {
	if !IsCoded(a.Layout) {
		return nil
	}
	d, err := dict()
	if err != nil {
		return err
	}
	return a.SetDict(d)
}
