package distribute

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// partTable has the partition of each key from lo to hi, or of each code of a dictionary. With it,
// one short loop routes a batch.
type partTable struct {
	lo, hi int64
	shift  uint    // neighbouring keys share an entry
	parts  []uint8 // nil until it is filled

	dict *column.Dict
	rows int // the number of rows that have come with dict
}

const (
	severalParts = math.MaxUint8 // the keys of a partTable's entry are not in one partition
	rangeBits    = 13            // log2 of the number of entries for ranges
	maxCodes     = 1 << 20       // entries for a dictionary
)

// coverKeys makes the table of r cover the keys from lo to hi. Its span at least doubles each time.
func (r *router) coverKeys(lo, hi int64) {
	t := &r.table
	if t.parts != nil {
		if t.lo <= lo && hi <= t.hi {
			return
		}
		lo, hi = min(lo, t.lo), max(hi, t.hi)
	}
	margin := int64(uint64(hi-lo) / 2)
	t.lo, t.hi = max(lo, math.MinInt64+margin)-margin, min(hi, math.MaxInt64-margin)+margin
	span := uint64(t.hi - t.lo)
	t.shift = uint(max(bits.Len64(span)-rangeBits, 0))
	t.parts = make([]uint8, span>>t.shift+1)
	for i := range t.parts {
		first := uint64(i) << t.shift
		at := r.ranges.Of(t.lo + int64(first))
		t.parts[i] = severalParts
		if owner := r.owners[at]; owner >= 0 && owner < severalParts && at == r.ranges.Of(t.lo+int64(min(first|(1<<t.shift-1), span))) {
			t.parts[i] = uint8(owner)
		}
	}
}

// coverCodes reports whether the table of r has the codes of v. It fills the table when enough rows
// have come to pay for that.
func (r *router) coverCodes(v *vector.Vec) bool {
	t, d := &r.table, v.Dict
	if d == nil || v.Null != nil || d.Len() > maxCodes || len(r.parts) > severalParts {
		return false
	}
	if t.dict != d {
		*t = partTable{dict: d}
	}
	t.rows += len(v.Code)
	if t.parts != nil || 8*t.rows < d.Len() {
		return t.parts != nil
	}
	t.parts = make([]uint8, d.Len())
	var some vector.Vec
	for lo := 0; lo < d.Len(); lo += vector.Size {
		some.SetDict(d, min(vector.Size, d.Len()-lo))
		for i := range some.Code {
			some.Code[i] = uint32(lo + i)
		}
		for i, h := range r.hasher.Of([]*vector.Vec{&some}, len(some.Code)) {
			t.parts[lo+i] = uint8(r.partOfHash(h))
		}
	}
	return true
}

// listRows adds rows to the lists of their partitions, from one row on. It returns the first for
// which t has severalParts, or the number of keys.
func listRows[K int64 | uint32](t *partTable, keys []K, row int, rows []rowList, counts []uint32) int {
	lo, shift, parts := t.lo, t.shift&63, t.parts
	counts = counts[:min(len(rows), severalParts)]
	rows = rows[:len(counts)]
	for ; uint(row) < uint(len(keys)); row++ {
		part := int(parts[uint64(int64(keys[row])-lo)>>shift])
		if part >= len(counts) {
			break
		}
		n := counts[part]
		counts[part], rows[part][n%vector.Size] = n+1, int32(row)
	}
	return row
}
