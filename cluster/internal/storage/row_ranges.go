package storage

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
	"sort"

	"github.com/eau2db/eau2/internal/codec"
)

// RowRange is the rows from Lo to before Hi of a stream. A stream is the rows that one process
// appends to one table, and has a random id. A row keeps its number when segments are merged.
type RowRange struct {
	Stream uint64
	Lo, Hi int64
}

// Len returns the number of rows.
func (r RowRange) Len() int64 { return r.Hi - r.Lo }

// RowRanges is a set of rows. Its ranges are sorted, and do not touch. It never changes.
type RowRanges []RowRange

// With returns the union of s and some ranges.
func (s RowRanges) With(ranges ...RowRange) RowRanges {
	if len(ranges) == 0 {
		return s
	}
	all := slices.Concat(s, ranges)
	slices.SortFunc(all, func(a, b RowRange) int { return cmp.Or(cmp.Compare(a.Stream, b.Stream), cmp.Compare(a.Lo, b.Lo)) })
	var union RowRanges
	for _, r := range all {
		if last := len(union) - 1; last >= 0 && union[last].Stream == r.Stream && r.Lo <= union[last].Hi {
			union[last].Hi = max(union[last].Hi, r.Hi)
		} else if r.Lo < r.Hi {
			union = append(union, r)
		}
	}
	return union
}

// overlapping returns the ranges of s that have a row of r.
func (s RowRanges) overlapping(r RowRange) RowRanges {
	s = s[sort.Search(len(s), func(i int) bool { return s[i].Stream > r.Stream || s[i].Stream == r.Stream && s[i].Hi > r.Lo }):]
	return s[:sort.Search(len(s), func(i int) bool { return s[i].Stream > r.Stream || s[i].Lo >= r.Hi })]
}

// Overlaps reports whether s has a row of r.
func (s RowRanges) Overlaps(r RowRange) bool { return r.Lo < r.Hi && len(s.overlapping(r)) > 0 }

// Contains reports whether s has all rows of r.
func (s RowRanges) Contains(r RowRange) bool {
	some := s.overlapping(r)
	return r.Lo == r.Hi || len(some) == 1 && some[0].Lo <= r.Lo && r.Hi <= some[0].Hi
}

// ContainsAll reports whether s has all rows of some ranges.
func (s RowRanges) ContainsAll(ranges []RowRange) bool {
	return !slices.ContainsFunc(ranges, func(r RowRange) bool { return !s.Contains(r) })
}

// Split yields the parts of r in ascending order, and for each whether s has it.
func (s RowRanges) Split(r RowRange) iter.Seq2[RowRange, bool] {
	return func(yield func(RowRange, bool) bool) {
		upTo := func(end int64, has bool) bool {
			part := RowRange{r.Stream, r.Lo, min(end, r.Hi)}
			r.Lo = max(r.Lo, part.Hi)
			return part.Len() <= 0 || yield(part, has)
		}
		for _, has := range s.overlapping(r) {
			if !upTo(has.Lo, false) || !upTo(has.Hi, true) {
				return
			}
		}
		upTo(r.Hi, false)
	}
}

// Within returns the rows of s that other has, too.
func (s RowRanges) Within(other RowRanges) (both RowRanges) {
	for _, r := range s {
		for part, has := range other.Split(r) {
			if has {
				both = append(both, part)
			}
		}
	}
	return both
}

// Positions returns where the rows of s are among those of a list of ranges, in ascending order.
func (s RowRanges) Positions(list []RowRange) (positions []int) {
	first := int64(0)
	for _, r := range list {
		for _, has := range s.overlapping(r) {
			for row := max(has.Lo, r.Lo); row < min(has.Hi, r.Hi); row++ {
				positions = append(positions, int(first+row-r.Lo))
			}
		}
		first += r.Hi - r.Lo
	}
	return positions
}

func appendRanges(b []byte, ranges []RowRange) []byte { return appendList(b, ranges, appendRange) }

func appendRange(b []byte, r RowRange) []byte {
	return appendNumbers(binary.LittleEndian.AppendUint64(b, r.Stream), uint64(r.Lo), uint64(r.Hi))
}

func readRanges(in *codec.Reader) []RowRange {
	return readList(in, func() RowRange { return readRange(in) })
}

func readRange(in *codec.Reader) RowRange {
	r := RowRange{in.Uint64(), in.Size(), in.Size()}
	if r.Hi < r.Lo {
		in.Failf("a range that ends before it begins")
	}
	return r
}

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, n)
	}
	return b
}
