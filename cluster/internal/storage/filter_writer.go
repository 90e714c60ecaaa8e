package storage

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/column"
)

// MinFilterRows is the least number of rows of a chunk that is stored with Bloom filters.
const MinFilterRows = 4096

const (
	filterShare                = 20 // the filters of a chunk take up to this part of its bytes
	minBitsPerID, maxBitsPerID = 6, 24
	minIDs                     = 256
	maxRowsPerID               = 32      // the highest mean in a chunk
	maxChunksPerID             = 4       // the highest mean for the strings of a dictionary
	maxHashedArrays            = 4       // bounds the time and the memory for a chunk
	maxIDCode                  = 1 << 22 // above those of any DictBuilder
	headRows                   = 1024    // the rows by which a packed frame is judged
)

// filterWriter has the arrays of a directorySink whose filters wait for their dictionaries.
type filterWriter struct {
	mu      sync.Mutex
	columns map[int]*codedIDs
}

// codedIDs are the waiting arrays of a column. They take at most 16 bytes for each string of the
// dictionary.
type codedIDs struct {
	arrays []*idArray
	count  int  // the sum of theirs
	top    int  // the greatest code
	common bool // the strings recur in too many chunks
}

// idArray is what the filter of an array is made from: hashes, or else codes and a sample.
type idArray struct {
	id     ValueID
	count  int // distinct values
	size   int // the bytes that the filter may take
	hashes *[]uint64
	codes  []uint32 // distinct and ascending
	sample *column.Array
}

var hashBuffers = sync.Pool{New: func() any { return new([]uint64) }}

// writeFilters stores the filters of a chunk that takes size bytes. array may return nil.
func (s *directorySink) writeFilters(chunk, columns, size int, array func(col int) *column.Array) error {
	var entries []packEntry
	var frames []byte
	_ = s.team.Do(func() error {
		all := s.filters.choose(chunk, columns, array)
		shareBytes(all, size/filterShare)
		for _, ids := range all {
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
		return nil
	})
	return s.storeFilters(entries, frames)
}

// writeCodedFilters stores the filters of the arrays with codes.
func (s *directorySink) writeCodedFilters(dicts []*column.Dict) error {
	var hashes []uint64
	for _, col := range slices.Sorted(maps.Keys(s.filters.columns)) {
		c := s.filters.columns[col]
		if col >= len(dicts) || dicts[col] == nil || c.top >= dicts[col].Len() {
			continue
		}
		for _, ids := range c.arrays {
			ids.sample.Dict = dicts[col]
			if !bloom.LooksLikeIDs(ids.sample) {
				continue
			}
			hashes = hashes[:0]
			text := 0
			for _, code := range ids.codes {
				id := dicts[col].Value(code)
				hashes = append(hashes, bloom.AddString(0, id))
				text += len(id)
			}
			// The chunk's part of the dictionary counts too. Ids are packed to about half.
			ids.size += text / 2 * min(c.top, c.count) / c.count / filterShare
			if frame := ids.frame(hashes); frame != nil {
				entry := packEntry{ids.id.Name(s.id), int64(len(frame))}
				if err := s.storeFilters([]packEntry{entry}, Pad(frame)); err != nil {
					return err
				}
			}
		}
	}
	s.filters.columns = nil
	return nil
}

func (s *directorySink) storeFilters(entries []packEntry, frames []byte) error {
	if len(entries) == 0 || s.d.OmitsFilters != nil && s.d.OmitsFilters() {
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
	return column.AppendFrame(nil, ids.id.frame(), bloom.NewStored(hashes, min(ids.size, ids.bytesAt(maxBitsPerID))))
}

func (ids *idArray) bytesAt(bitsPerID int) int { return ids.count * bitsPerID / 8 }

// shareBytes divides some bytes evenly. What the arrays with few ids leave goes to the others.
func shareBytes(all []*idArray, bytes int) {
	slices.SortStableFunc(all, func(a, b *idArray) int { return cmp.Compare(a.count, b.count) })
	for i, ids := range all {
		ids.size = min(max(bytes/(len(all)-i), ids.bytesAt(minBitsPerID)), ids.bytesAt(maxBitsPerID), bytes)
		bytes -= ids.size
	}
}

// choose returns the arrays of a chunk that should get a filter.
func (w *filterWriter) choose(chunk, columns int, array func(col int) *column.Array) (all []*idArray) {
	for col, hashed := 0, 0; col < columns && hashed < maxHashedArrays; col++ {
		if w.isCommon(col) {
			continue
		}
		a := array(col)
		if a == nil || a.N < MinFilterRows || !mayHaveIDs(a) {
			continue
		}
		ids := &idArray{id: ValueID{Kind: FilterValue, Chunk: chunk, Col: col}}
		if IsCoded(a.Layout) {
			ids.codes = append(usedCodes(a, a.C16), usedCodes(a, a.C32)...)
			ids.count, ids.sample = len(ids.codes), a.Gather(bloom.Sample(a))
		} else {
			ids.hashes = hashBuffers.Get().(*[]uint64)
			*ids.hashes = append((*ids.hashes)[:0], make([]uint64, a.N)...)
			bloom.AddArray(*ids.hashes, a, 1)
			*ids.hashes = slices.Compact(*ids.hashes) // the rows of an id are often neighbours
			ids.count = bloom.Distinct(*ids.hashes)
			hashed++
		}
		if ids.count >= minIDs && isNearlyUnique(a, int64(ids.count)) {
			all = append(all, ids)
		}
	}
	return all
}

func isNearlyUnique(a *column.Array, distinct int64) bool {
	return distinct*maxRowsPerID >= int64(a.N)-a.Stats.Nulls
}

// mayHaveIDs judges an array by its statistics and, unless it has codes, by a sample.
func mayHaveIDs(a *column.Array) bool {
	repeats := a.Stats.Distinct > 0 && !isNearlyUnique(a, a.Stats.Distinct)
	if repeats || a.HasNumbers() || a.Stats.Nulls == int64(a.N) {
		return false
	}
	switch a.Layout {
	case column.Code16, column.Code32:
		return true
	case column.Int32, column.Int64, column.Plain, column.UUIDs:
		return bloom.LooksLikeIDs(a.Gather(bloom.Sample(a)))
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
	if p.Len() < MinFilterRows {
		return false
	}
	head, err := u.Read(0, headRows, nil)
	return err == nil && (head.Stats.Nulls > headRows*7/8 || mayHaveIDs(head))
}

// usedCodes returns the distinct codes of a, in ascending order.
func usedCodes[T uint16 | uint32](a *column.Array, codes []T) (used []uint32) {
	if len(codes) == 0 {
		return nil
	}
	top := uint32(slices.Max(codes))
	if top > maxIDCode {
		return nil
	}
	seen := make([]uint64, top/64+1)
	for row, code := range codes {
		if code != 0 || !a.IsNull(row) {
			seen[code/64] |= 1 << (code % 64)
		}
	}
	for i, word := range seen {
		for ; word != 0; word &= word - 1 {
			used = append(used, uint32(64*i+bits.TrailingZeros64(word)))
		}
	}
	return used
}

// postpone keeps an array with codes for writeCodedFilters.
func (w *filterWriter) postpone(ids *idArray) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.columns == nil {
		w.columns = map[int]*codedIDs{}
	}
	c := cmp.Or(w.columns[ids.id.Col], &codedIDs{})
	w.columns[ids.id.Col] = c
	c.arrays = append(c.arrays, ids)
	c.count += ids.count
	c.top = max(c.top, int(ids.codes[ids.count-1]))
	if c.common || c.count > maxChunksPerID*c.top {
		c.arrays, c.common = nil, true
	}
}

func (w *filterWriter) isCommon(col int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.columns[col] != nil && w.columns[col].common
}
