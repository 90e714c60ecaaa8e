package storage

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// MinFilterRows is the least number of rows of a chunk that is stored with Bloom filters.
const MinFilterRows = 4096

const (
	filterShare                = 20 // the filters of a chunk take up to this part of its bytes
	minBitsPerID, maxBitsPerID = 6, 24
	goodBitsPerID              = 12 // about one absent id in 200 passes
	minIDs                     = 256
	maxRowsPerID               = 32      // the highest mean in a chunk
	maxChunksPerID             = 4       // above this mean, maxRowsPerID holds for the whole piece
	maxHashedArrays            = 4       // bounds the time and the memory for a chunk
	maxIDCode                  = 1 << 22 // above those of any DictBuilder
	maxRowBytes                = 256     // the highest mean in a frame that is unpacked
	headRows                   = 1024    // the rows by which a packed frame is judged
)

// filterWriter has the arrays of a directorySink whose filters wait for their dictionaries.
type filterWriter struct {
	mu      sync.Mutex
	columns map[int]*codedIDs
	budget  column.Budget // may be nil
}

// codedIDs are the waiting arrays of a column.
type codedIDs struct {
	arrays []*idArray
	count  int  // the sum of theirs
	rows   int  // likewise
	top    int  // the greatest code
	common bool // the strings recur in too many chunks
}

// idArray is what the filter of an array is made from: hashes, or else codes and a sample.
type idArray struct {
	id     ValueID
	count  int // distinct values
	rows   int // without NULLs
	size   int // the bytes that the filter may take
	bits   int // the most for each id; 0 means maxBitsPerID
	hashes *[]uint64
	codes  []byte // the steps between the distinct codes, from 0 upwards, as varints
	top    int    // the greatest code
	sample *column.Array
}

var hashBuffers = sync.Pool{New: func() any { return new([]uint64) }}

// writeFilters stores the filters of a chunk that takes size bytes. array may return nil.
func (s *directorySink) writeFilters(chunk, columns, size int, array func(col int) *column.Array) error {
	var entries []packEntry
	var frames []byte
	s.team.Run(func() {
		likely, small := s.filters.choose(chunk, columns, array)
		shareBytes(slices.Concat(likely, small[:roomFor(small, likely, size/filterShare)]), size/filterShare)
		for _, ids := range slices.Concat(likely, small) {
			if ids.hashes == nil {
				s.filters.postpone(ids)
				continue
			}
			if frame := ids.frame(*ids.hashes); frame != nil {
				entries = append(entries, packEntry{ids.id.Name(s.id), int64(len(frame))})
				frames = Pad(append(frames, frame...))
			}
			hashBuffers.Put(ids.hashes)
		}
	})
	return s.storeFilters(entries, frames)
}

// writeCodedFilters stores the filters of the arrays with codes.
func (s *directorySink) writeCodedFilters(dicts []*column.Dict) error {
	defer s.filters.release()
	var all []*idArray
	for _, col := range slices.Sorted(maps.Keys(s.filters.columns)) {
		if c := s.filters.columns[col]; col < len(dicts) && dicts[col] != nil && c.top < dicts[col].Len() {
			all = append(all, c.arrays...)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return s.team.Do(func(w *schedule.Worker) error {
		return s.team.Each(w, len(all), func(i int) error {
			ids := all[i]
			frame := ids.codedFrame(dicts[ids.id.Col], s.filters.columns[ids.id.Col])
			if frame == nil {
				return nil
			}
			return s.storeFilters([]packEntry{{ids.id.Name(s.id), int64(len(frame))}}, Pad(frame))
		})
	})
}

// codedFrame is frame for one of the arrays of c, which have codes of a dictionary.
func (ids *idArray) codedFrame(dict *column.Dict, c *codedIDs) []byte {
	ids.sample.Dict = dict
	if !bloom.LooksLikeIDs(ids.sample, ids.count) {
		return nil
	}
	buffer := hashBuffers.Get().(*[]uint64)
	defer hashBuffers.Put(buffer)
	hashes, text, code := slices.Grow((*buffer)[:0], ids.count), 0, uint32(0)
	for rest := ids.codes; len(rest) > 0; {
		step, n := binary.Uvarint(rest)
		code, rest = code+uint32(step), rest[n:]
		id := dict.Value(code)
		hashes = append(hashes, bloom.AddString(0, id))
		text += len(id)
	}
	*buffer = hashes
	// The chunk's part of the dictionary counts too. Ids are packed to about half.
	ids.size += text / 2 * min(c.top, c.count) / c.count / filterShare
	return ids.frame(hashes)
}

func (s *directorySink) storeFilters(entries []packEntry, frames []byte) error {
	if len(entries) == 0 {
		return nil
	}
	if err := s.d.needFormat(FilterFormat); err != nil {
		return err
	}
	return s.store(entries, frames)
}

// frame returns the filter, or nil if it would be too small to exclude much.
func (ids *idArray) frame(hashes []uint64) []byte {
	if ids.size < ids.bytesAt(minBitsPerID) {
		return nil
	}
	return column.AppendFrame(nil, ids.id.frame(), bloom.NewStored(hashes, min(ids.size, ids.mostBytes())))
}

func (ids *idArray) bytesAt(bitsPerID int) int { return ids.count * bitsPerID / 8 }

func (ids *idArray) mostBytes() int { return ids.bytesAt(cmp.Or(ids.bits, maxBitsPerID)) }

// roomFor returns how many of the arrays with small integers can get a filter from some bytes, if
// the other hashed arrays keep good ones.
func roomFor(small, others []*idArray, bytes int) int {
	for _, ids := range others {
		if ids.hashes != nil {
			bytes -= ids.bytesAt(goodBitsPerID)
		}
	}
	for i, ids := range small {
		if bytes -= ids.bytesAt(minBitsPerID); bytes < 0 {
			return i
		}
	}
	return len(small)
}

// shareBytes divides the bytes for the filters of a chunk. Arrays with codes may turn out to have
// no ids, so they get at most a third if the others need the rest.
func shareBytes(all []*idArray, bytes int) {
	var coded, hashed []*idArray
	spare, aboveLeast := bytes, bytes
	for _, ids := range all {
		if ids.hashes == nil {
			coded = append(coded, ids)
		} else {
			hashed = append(hashed, ids)
			spare -= ids.mostBytes()
			aboveLeast -= ids.bytesAt(minBitsPerID)
		}
	}
	forCodes := max(min(bytes/3, aboveLeast), spare, 0)
	shareEvenly(hashed, bytes-forCodes+shareEvenly(coded, forCodes))
}

// shareEvenly divides some bytes. What the arrays with few ids leave goes to the others.
func shareEvenly(all []*idArray, bytes int) (left int) {
	slices.SortStableFunc(all, func(a, b *idArray) int { return cmp.Compare(a.count, b.count) })
	for i, ids := range all {
		ids.size = min(max(bytes/(len(all)-i), ids.bytesAt(minBitsPerID)), ids.mostBytes(), bytes)
		bytes -= ids.size
	}
	return bytes
}

// choose returns the arrays of a chunk that should get a filter. Small integers may as well be
// measures, which few queries look for, so they come last.
func (w *filterWriter) choose(chunk, columns int, array func(col int) *column.Array) (likely, small []*idArray) {
	hashed, later := 0, map[int]*column.Array{}
	add := func(all []*idArray, col int, a *column.Array) []*idArray {
		if !IsCoded(a.Layout) {
			hashed++
		}
		if ids := idsOf(a, ValueID{Kind: FilterValue, Chunk: chunk, Col: col}); ids != nil {
			all = append(all, ids)
		}
		return all
	}
	for col := 0; col < columns && hashed < maxHashedArrays; col++ {
		if w.isCommon(col) {
			continue
		}
		switch a := array(col); {
		case a == nil || a.N < MinFilterRows || !mayHaveIDs(a):
		case !hasSmallIntegers(a):
			likely = add(likely, col, a)
		case len(later) < maxHashedArrays:
			later[col] = a
		}
	}
	for _, col := range slices.Sorted(maps.Keys(later)) {
		if hashed < maxHashedArrays {
			small = add(small, col, later[col])
		}
	}
	for _, ids := range small {
		ids.bits = goodBitsPerID // a chunk that passes in vain costs little
	}
	return likely, small
}

func hasSmallIntegers(a *column.Array) bool {
	const maxSpread = 1 << 29
	return a.Type == column.Int && a.Stats.Min.Valid && uint64(a.Stats.Max.Int-a.Stats.Min.Int) < maxSpread
}

// idsOf returns what the filter of a is made from, or nil if its values repeat too often.
func idsOf(a *column.Array, id ValueID) *idArray {
	ids := &idArray{id: id, rows: a.N - int(a.Stats.Nulls)}
	if IsCoded(a.Layout) {
		noteCodes(ids, a, a.C16)
		noteCodes(ids, a, a.C32)
		ids.sample = a.Gather(bloom.Sample(a))
		ids.sample.Dict, ids.sample.Stats = nil, column.Stats{} // they would keep memory alive
	} else {
		ids.hashes = hashBuffers.Get().(*[]uint64)
		*ids.hashes = append((*ids.hashes)[:0], make([]uint64, a.N)...)
		bloom.AddArray(*ids.hashes, a, 1)
		*ids.hashes = slices.Compact(*ids.hashes) // the rows of an id are often neighbours
		ids.count = bloom.Distinct(*ids.hashes)
	}
	if ids.count >= minIDs && isNearlyUnique(a, int64(ids.count)) {
		return ids
	}
	if ids.hashes != nil {
		hashBuffers.Put(ids.hashes)
	}
	return nil
}

func isNearlyUnique(a *column.Array, distinct int64) bool {
	return distinct*maxRowsPerID >= int64(a.N)-a.Stats.Nulls
}

// repeats reports whether the statistics of a show too few values for ids.
func repeats(a *column.Array) bool {
	if a.Layout == column.Plain && a.Stats.Distinct >= minIDs {
		return false // one frequent string, such as "-", makes the estimate far too low
	}
	return a.Stats.Distinct > 0 && !isNearlyUnique(a, a.Stats.Distinct)
}

// mayHaveIDs judges an array by its statistics and, unless it has codes, by a sample.
func mayHaveIDs(a *column.Array) bool {
	if repeats(a) || a.HasNumbers() || a.Stats.Nulls == int64(a.N) {
		return false
	}
	switch a.Layout {
	case column.Code16, column.Code32:
		return true
	case column.Int32, column.Int64, column.Plain, column.UUIDs:
		return bloom.LooksLikeIDs(a.Gather(bloom.Sample(a)), cmp.Or(int(a.Stats.Distinct), a.N))
	}
	return false
}

// idsInFrame returns the array in a frame, or nil if it needs no filter or cannot be read.
func idsInFrame(frame []byte) *column.Array {
	isShort := !column.IsPacked(frame) && len(frame) < 2*MinFilterRows
	if isShort || column.IsNestedFrame(frame) {
		return nil
	}
	if column.IsPacked(frame) && !headMayHaveIDs(frame) {
		return nil
	}
	a, _ := new(column.Unpacker).Array(frame, nil) // its readers report damage
	return a
}

// headMayHaveIDs is mayHaveIDs for the first rows of a packed frame.
func headMayHaveIDs(frame []byte) bool {
	var u column.Unpacker
	p, err := u.Open(frame, false)
	if err != nil {
		return false
	}
	defer p.Close()
	if p.Len() < MinFilterRows || column.UnpackedSize(frame) > maxRowBytes*int64(p.Len()) {
		return false
	}
	head, err := u.Read(0, headRows, nil)
	if err != nil || head.Stats.Distinct > 0 && head.Stats.Distinct < minIDs {
		return false
	}
	return head.Stats.Nulls > headRows*7/8 || mayHaveIDs(head)
}

// noteCodes gives ids the distinct codes of a.
func noteCodes[T uint16 | uint32](ids *idArray, a *column.Array, codes []T) {
	if len(codes) == 0 {
		return
	}
	top := uint32(slices.Max(codes))
	if top > maxIDCode {
		return
	}
	seen := make([]uint64, top/64+1)
	for row, code := range codes {
		if code != 0 || !a.IsNull(row) {
			seen[code/64] |= 1 << (code % 64)
		}
	}
	for i, word := range seen {
		for ; word != 0; word &= word - 1 {
			code := 64*i + bits.TrailingZeros64(word)
			ids.codes = binary.AppendUvarint(ids.codes, uint64(code-ids.top))
			ids.top = code
			ids.count++
		}
	}
}

// postpone keeps an array with codes for writeCodedFilters, if the budget has room.
func (w *filterWriter) postpone(ids *idArray) {
	size := int64(cap(ids.codes))
	if w.budget != nil && w.budget.Grow(size, "the Bloom filters of new chunks") != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.columns == nil {
		w.columns = map[int]*codedIDs{}
	}
	c := cmp.Or(w.columns[ids.id.Col], &codedIDs{})
	w.columns[ids.id.Col] = c
	c.arrays = append(c.arrays, ids)
	c.count += ids.count
	c.rows += ids.rows
	c.top = max(c.top, ids.top)
	// An id whose few rows are in all chunks of this piece is probably in no other piece.
	if c.common || c.count > maxChunksPerID*c.top && c.rows > maxRowsPerID*c.top {
		w.drop(c)
		c.common = true
	}
}

// drop frees the waiting arrays of a column. w.mu must be held.
func (w *filterWriter) drop(c *codedIDs) {
	for _, ids := range c.arrays {
		if w.budget != nil {
			w.budget.Shrink(int64(cap(ids.codes)))
		}
	}
	c.arrays = nil
}

// release frees all waiting arrays.
func (w *filterWriter) release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.columns {
		w.drop(c)
	}
}

func (w *filterWriter) isCommon(col int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.columns[col] != nil && w.columns[col].common
}
