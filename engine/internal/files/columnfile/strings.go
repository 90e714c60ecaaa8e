package columnfile

import (
	"hash/maphash"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// The cached chunks of a column share a dictionary if the file is small, or if its strings repeat.
// Filling that takes several times as long as decoding, and pays only in later queries. So the
// first statement on a local file caches the strings as it finds them.

// Reuse tells f that a statement which may cache its columns has found it open. If an earlier one
// has read it, Reuse evicts the chunks whose strings should get codes when they are next decoded.
func (f *File) Reuse() {
	if !f.wasRead.Load() {
		return
	}
	f.isReused.Store(true)
	if !f.hasUncoded.Swap(false) {
		return
	}
	for col := range f.columns {
		c := f.columns[col].Load()
		c.mu.Lock()
		uncoded := c.uncoded
		c.uncoded = nil
		c.mu.Unlock()
		for _, chunk := range uncoded {
			if a := c.cached(chunk); a != nil && f.sharesStrings(c, a, true) {
				f.evictChunk(c, chunk)
				c.asked.Store(chunk, true)
			}
		}
	}
}

// defersCodes reports whether strings get no codes for the sake of later statements.
func (f *File) defersCodes() bool { return f.Incomplete != nil && !f.isReused.Load() }

// hasOwnStrings reports whether a has strings that are not in the dictionary of its column.
func hasOwnStrings(a *column.Array) bool { return a.Dict != nil || a.Layout == column.Plain }

// sharesStrings reports whether all strings of c should get codes. The first array decides.
// forLater says that later statements will use them, too.
func (f *File) sharesStrings(c *fileColumn, a *column.Array, forLater bool) bool {
	if forLater && f.rows <= 2*column.ChunkRows && a.Layout != column.UUIDs {
		c.repeats.Store(true)
	}
	c.judged.Do(func() {
		c.repeats.CompareAndSwap(false, c.repeats.Load() || repeats(a))
		c.isJudged.Store(true)
	})
	return c.repeats.Load()
}

// codesPay reports whether shared codes for keys like those of a pay in one query, if they repeat.
func (r *fileCursor) codesPay(a *column.Array) bool {
	return isShort(a) || r.caches && a.Layout != column.Plain
}

// isShort reports whether a has plain strings, and those that are not empty are short.
func isShort(a *column.Array) bool {
	if a.Layout != column.Plain || len(a.Data) > shortString*a.N {
		return false
	}
	filled := 0
	for i, end := range a.Off[1:] {
		filled += int(min(end-a.Off[i], 1))
	}
	return len(a.Data) <= shortString*filled
}

// repeats reports whether a quarter of the distinct strings of a occur more than once, or whether
// they are few. If not, those of a whole file would only overflow a shared dictionary.
func repeats(a *column.Array) bool {
	counts, seed := make([]uint8, 4*a.N), maphash.MakeSeed()
	var reached [3]int // the hashes that occur at least once, and twice
	for i := range a.N {
		var h uint64
		switch a.Layout {
		case column.Plain:
			h = maphash.Bytes(seed, a.Data[a.Off[i]:a.Off[i+1]])
		case column.UUIDs:
			h = maphash.Bytes(seed, vector.UUIDAt(a, i)[:])
		default:
			h = maphash.String(seed, a.Value(i).Str)
		}
		n := &counts[h%uint64(len(counts))]
		reached[*n]++
		*n = min(*n+1, 2)
	}
	return reached[0] < column.ChunkRows/32 || 4*reached[1] >= reached[0]
}
