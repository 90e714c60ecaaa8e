package exec

import (
	"math"
	"math/bits"
	"slices"
	"sort"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// RangeRouter returns a function that sets the partition of each row from the values of its keys:
// twice the number of splitters before it, plus 1 if it equals the next. Only one goroutine may use
// it.
func RangeRouter(keys []plan.SortKey, splitters [][]column.Value) func(values []*vector.Vec, parts []uint8) error {
	r := &rangeRouter{splitters: splitters, words: make([]uint64, vector.Size)}
	for k, by := range keys {
		r.keys = append(r.keys, newSplitterKey(by, k, splitters))
	}
	var from []int64
	for _, word := range r.keys[0].words[:len(splitters)] {
		from = append(from, int64(word^signBit))
	}
	r.first = key.NewRanges(from)
	return r.route
}

const signBit = 1 << 63

// rangeRouter compares one key after the other, by its normalized words. The next key is needed
// only for the rows that tie with some splitters.
type rangeRouter struct {
	keys      []splitterKey
	splitters [][]column.Value
	words     []uint64
	ties      []tie

	first  *key.Ranges // begin at the words of the first key, as INTs
	signed vector.Vec
	ranges []uint32
}

// tie says that a row equals the splitters from lo up to hi in all keys so far.
type tie struct {
	row    uint16
	lo, hi uint8
}

// splitterKey has one key of all splitters.
type splitterKey struct {
	flip  uint64                // is XORed with a word, so that words ascend
	words [maxPartitions]uint64 // flipped
	// ends has for each splitter the next one that differs in this key, or in one before.
	ends [maxPartitions]uint8
}

func newSplitterKey(by plan.SortKey, k int, splitters [][]column.Value) (s splitterKey) {
	if by.Desc {
		s.flip = math.MaxUint64
	}
	values := vector.Make(by.Expr.Type(), len(splitters))
	for i, splitter := range splitters {
		values.Set(i, splitter[k])
	}
	key.OrderedWords(s.words[:len(splitters)], values, nil)
	for i := len(splitters) - 1; i >= 0; i-- {
		s.words[i], s.ends[i] = s.words[i]^s.flip, uint8(i+1)
		if i+1 < len(splitters) && slices.CompareFunc(splitters[i][:k+1], splitters[i+1][:k+1], column.Value.Compare) == 0 {
			s.ends[i] = s.ends[i+1]
		}
	}
	return s
}

// firstFrom returns the first splitter from lo up to hi whose word is not below a flipped one, or
// hi. It has no branch that depends on the word.
func (s *splitterKey) firstFrom(word uint64, lo, hi uint8) uint8 {
	at := uint64(lo)
	for n := uint64(hi - lo); n > 0; n /= 2 {
		_, below := bits.Sub64(s.words[(at+n/2)%maxPartitions], word, 0)
		at += (n - n/2) & -below
	}
	return uint8(at)
}

// routeByFirst sets the partitions of the rows whose first word is no splitter's, and returns the
// other rows.
func (r *rangeRouter) routeByFirst(words []uint64, parts []uint8) []tie {
	s := &r.keys[0]
	r.signed.Int = key.Resize(r.signed.Int, len(words))
	signed, flip, ties := r.signed.Int, s.flip, r.ties[:0]
	for i, word := range words {
		signed[i] = int64(word ^ flip ^ signBit)
	}
	r.ranges = r.first.Find(r.ranges, &r.signed)
	for row, upTo := range r.ranges {
		parts[row] = 2 * uint8(upTo)
		if s.words[(upTo-1)%maxPartitions] == words[row]^flip {
			ties = append(ties, tie{uint16(row), 0, uint8(upTo)})
		}
	}
	r.ties = ties
	return ties
}

func (r *rangeRouter) route(values []*vector.Vec, parts []uint8) error {
	words := key.OrderedWords(r.words[:len(parts)], values[0], nil)
	ties := r.routeByFirst(words, parts)
	for k := 0; k < len(r.keys) && len(ties) > 0; k++ {
		s, v, left := &r.keys[k], values[k], ties[:0]
		if k > 0 {
			words = key.OrderedWords(r.words[:len(parts)], v, nil)
		}
		for _, t := range ties {
			word := words[t.row]
			t.lo = s.firstFrom(word^s.flip, t.lo, t.hi)
			equal := s.words[t.lo] == word^s.flip && t.lo < t.hi
			if equal && (word == 0 || v.Type == column.String) { // NULL has that word too, and strings go on
				t.lo, equal = r.findExactly(k, v, t)
			}
			parts[t.row] = 2 * t.lo
			if equal {
				left = append(left, tie{t.row, t.lo, s.ends[t.lo]})
			}
		}
		ties = left
	}
	for _, t := range ties {
		parts[t.row]++
	}
	return nil
}

// findExactly returns the first splitter of t whose key k does not sort before the row's, and
// whether it is equal. That of splitter t.lo has the same word as the row.
func (r *rangeRouter) findExactly(k int, v *vector.Vec, t tie) (at uint8, equal bool) {
	row, first := int(t.row), &r.splitters[t.lo][k]
	if null := v.IsNull(row); null != first.Valid && (null || v.Type != column.String || v.Text(row) == first.Str) {
		return t.lo, true
	}
	value, sign := v.Value(row), int(r.keys[k].flip)|1
	more, equal := sort.Find(int(t.hi-t.lo), func(i int) int { return sign * value.Compare(r.splitters[int(t.lo)+i][k]) })
	return t.lo + uint8(more), equal
}
