package cluster

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A keySearch reads from the pieces themselves. It neither merges their dictionaries nor copies the
// live rows of a chunk, since each change of the table would make it do so again.

// rowHasher has the buffers for hashing the keys in a piece.
type rowHasher struct {
	cursor *cursor
	hashes []uint64
	err    error // that of the last read
}

// spareHashes spares short searches the new memory for a chunk, which costs more than filling it.
var spareHashes = sync.Pool{New: func() any { return new([]uint64) }}

// build returns the filter of a chunk, or nil if the budget has no room for its keys or they cannot
// be hashed. The scan then reports damage, or warns of invalid values. known is false if another
// try may succeed.
func (s *keySearch) build(ctx context.Context, chunk int) (f *bloom.Filter, known bool) {
	known = s.withHashes(ctx, chunk, func(hashes []uint64) { f = bloom.New(hashes) })
	return f, known
}

// matchingRows returns the stored rows of a chunk that have the hash of a key. ok is false if they
// are many, or cannot be hashed.
func (s *keySearch) matchingRows(ctx context.Context, chunk int) (rows []int32, ok bool) {
	switch some, known := s.candidates(ctx, chunk); {
	case known && len(some) == 0:
		return nil, true
	case known && len(some) <= maxFoundRows:
		return s.withoutFalseMatches(ctx, chunk, some), true
	}
	var wanted [1 << 10]bool // by the lowest bits of a hash
	for _, h := range s.hashes {
		wanted[h%uint64(len(wanted))] = true
	}
	s.withHashes(ctx, chunk, func(hashes []uint64) {
		for row, h := range hashes {
			if !wanted[h%uint64(len(wanted))] {
				continue
			}
			if _, found := slices.BinarySearch(s.hashes, h); found {
				rows = append(rows, int32(row))
			}
		}
		ok = len(rows) <= maxFoundRows
	})
	return rows, ok
}

// candidates returns the stored rows of a chunk that may have a key, if it can tell from the
// strings of a dictionary without hashing them.
func (s *keySearch) candidates(ctx context.Context, chunk int) (rows []int32, ok bool) {
	if s.strings == nil {
		return nil, false
	}
	at := s.locate(chunk)
	h := s.hasherFor(at.piece)
	defer s.hashers.Put(h)
	values := at.piece.content.values
	if rows, ok = h.cursor.column(at.chunk, at.col).Candidates(values, at.whole(), s.strings); ok {
		return rows, true
	}
	size, memory := at.piece.UnpackedSize(at.chunk, at.col), s.table.stored.node.memory
	if !at.piece.content.manifest.HasDict[at.col] || memory.Grow(size, "the keys of a chunk") != nil {
		return nil, false
	}
	defer memory.Shrink(size)
	h.cursor.Expect(int64(at.piece.ChunkRows(at.chunk)))
	a, err := h.cursor.Read(task.Once(ctx), at.chunk, at.col, nil)
	if err != nil || a.Layout != column.Code32 {
		return nil, false
	}
	return rowsWithStrings(a, s.strings)
}

// rowsWithStrings returns the rows of a, which has codes of 32 bits, that have one of some strings.
// It compares all strings between the least and the greatest code, since they lie together. ok is
// false if those are far more than the rows.
func rowsWithStrings(a *column.Array, wanted []string) (rows []int32, ok bool) {
	lo, hi := kernel.MinMax(a.C32)
	if int(hi-lo) > 2*a.N || int(hi) >= a.Dict.Len() {
		return nil, false
	}
	var ends [1 << 16]bool
	for _, s := range wanted {
		ends[firstAndLast(s)] = true
	}
	var codes []uint32
	var block [256]string
	for first := int(lo); first <= int(hi); first += len(block) {
		some := block[:min(len(block), int(hi)+1-first)]
		a.Dict.Values(some, first)
		for i, s := range some {
			if ends[firstAndLast(s)] && slices.Contains(wanted, s) {
				codes = append(codes, uint32(first+i))
			}
		}
	}
	if codes == nil {
		return nil, true
	}
	least, span := codes[0], codes[len(codes)-1]-codes[0]
	for row, code := range a.C32 {
		if code-least > span || a.IsNull(row) {
			continue
		}
		if _, found := slices.BinarySearch(codes, code); found {
			rows = append(rows, int32(row))
		}
	}
	return rows, true
}

// firstAndLast returns the first and the last byte of a string as one number.
func firstAndLast(s string) uint16 {
	if s == "" {
		return 0
	}
	return uint16(s[0])<<8 | uint16(s[len(s)-1])
}

// hasherFor returns a rowHasher for a piece, which the caller should put back into s.hashers.
func (s *keySearch) hasherFor(piece *Table) *rowHasher {
	h, _ := s.hashers.Get().(*rowHasher)
	if h == nil || h.cursor.table != piece {
		h = &rowHasher{cursor: piece.newCursor()}
	}
	return h
}

// withHashes calls use with the hash of each stored row of a chunk, if it can. It returns false if
// it could not, but another try may succeed.
func (s *keySearch) withHashes(ctx context.Context, chunk int, use func(hashes []uint64)) (known bool) {
	at, memory := s.locate(chunk), s.table.stored.node.memory
	size := 8 * int64(at.piece.ChunkRows(at.chunk))
	for _, c := range s.conditions {
		size += at.piece.UnpackedSize(at.chunk, s.table.locate(chunk, c.Col).col)
	}
	if size > unpackedBytes(memory)/4 {
		return true
	}
	if memory.Grow(size, "the keys of a chunk") != nil {
		return false
	}
	defer memory.Shrink(size)
	h := s.hasherFor(at.piece)
	defer s.hashers.Put(h)
	if s.stored.isRare() { // few chunks are not worth a large dictionary
		h.cursor.Expect(int64(at.piece.ChunkRows(at.chunk)))
	}
	hashes := spareHashes.Get().(*[]uint64)
	defer spareHashes.Put(hashes)
	*hashes = append((*hashes)[:0], make([]uint64, at.piece.ChunkRows(at.chunk))...)
	h.hashes = *hashes
	if !s.hashRows(ctx, h, chunk, nil) {
		return h.err == nil
	}
	use(h.hashes)
	return true
}

// withoutFalseMatches returns those of some stored rows whose whole hash is that of a key.
func (s *keySearch) withoutFalseMatches(ctx context.Context, chunk int, rows []int32) []int32 {
	at := s.locate(chunk)
	h := rowHasher{cursor: at.piece.newCursor(), hashes: make([]uint64, len(rows))}
	h.cursor.Expect(int64(at.piece.ChunkRows(at.chunk)))
	if !s.hashRows(ctx, &h, chunk, rows) {
		return rows
	}
	kept := rows[:0]
	for i, row := range rows {
		if _, found := slices.BinarySearch(s.hashes, h.hashes[i]); found {
			kept = append(kept, row)
		}
	}
	return kept
}

// hashRows adds the keys in some stored rows of a chunk to the hashes of h, or those in all if rows
// is nil. It caches no array, and reports whether it could read them.
func (s *keySearch) hashRows(ctx context.Context, h *rowHasher, chunk int, rows []int32) bool {
	for _, c := range s.conditions {
		at := s.table.locate(chunk, c.Col)
		a, err := h.cursor.Read(task.Once(ctx), at.chunk, at.col, rows)
		h.err = err
		switch {
		case err != nil:
			return false
		case c.Collation.Of != column.NoKind:
			if !addCollated(h.hashes, a.Texts(), c) {
				return false
			}
		case c.TimeUnit == 0:
			bloom.AddArray(h.hashes, a.Texts(), 1)
		case a.HasNumbers() && timeUnit(a.Stats) != 0:
			bloom.AddArray(h.hashes, a, timeUnit(a.Stats))
		default:
			return false
		}
	}
	return true
}

// addCollated adds the collation key of each row to its hash. It reports whether all have one.
func addCollated(hashes []uint64, a *column.Array, c contract.KeyCondition) bool {
	var key []byte
	ok := true
	for row := 0; row < a.N && ok; row++ {
		if !a.IsNull(row) {
			key, ok = c.AppendKey(key[:0], a.Value(row).Str, c.Collation)
			hashes[row] = bloom.AddBytes(hashes[row], key)
		}
	}
	return ok
}

func (s *keySearch) Read(ctx context.Context, chunk, col int, rows []int32) (*column.Array, error) {
	c := s.table.newCursor()
	defer c.Close()
	c.ownCodes = true
	c.Expect(int64(s.table.ChunkRows(chunk)))
	a, err := c.Read(ctx, chunk, col, rows)
	if err != nil {
		return nil, err
	}
	if a = a.Owned(); storage.IsCoded(a.Layout) && a.Dict.Len() > a.N {
		return withOwnDict(a), nil
	}
	return a, nil
}

// withOwnDict returns a with a dictionary of only its strings, so that no operator sorts a large
// one for a few rows. The result shares the bitmap of a, which must not be Reused.
func withOwnDict(a *column.Array) *column.Array {
	var strings []string
	known, codes := map[string]uint32{}, make([]uint32, a.N)
	for row := range codes {
		if a.IsNull(row) {
			continue
		}
		s := a.Value(row).Str
		if _, ok := known[s]; !ok {
			known[s] = uint32(len(strings))
			strings = append(strings, s)
		}
		codes[row] = known[s]
	}
	if strings == nil {
		strings = []string{""}
	}
	own := column.NarrowCodes(codes, a.Valid, column.NewDict(strings))
	own.Stats, own.Transient = a.Stats, true
	return own
}
