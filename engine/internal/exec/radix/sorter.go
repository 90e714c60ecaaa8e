package radix

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
)

// Entry is a row with the codes of its keys. Partition is compared first.
type Entry struct {
	Order     uint64
	Partition uint32
	Row       int32
}

// EntryBytes is the size of an Entry.
const EntryBytes = 16

// Before reports whether the codes of e are less than those of o.
func (e Entry) Before(o Entry) bool {
	return e.Partition < o.Partition || e.Partition == o.Partition && e.Order < o.Order
}

// Numbered returns entries for the rows below n, in the memory of rows if possible.
func Numbered(rows []Entry, n int) []Entry {
	if cap(rows) < n {
		rows = column.MakeHuge[Entry](n)
	}
	rows = rows[:n]
	for i := range rows {
		rows[i] = Entry{Row: int32(i)}
	}
	return rows
}

const (
	digitBits = 13      // the most bits of a digit
	fewRows   = 24      // are sorted by insertion
	stepRows  = 1 << 17 // the most that a step sorts completely
)

// Sorter is the memory of one worker. The zero value is ready for use.
type Sorter struct {
	Later [][]Entry // parts that Step has not sorted yet

	spare  []Entry
	counts []int32 // a stack
	ties   []tie   // a stack
}

// Bytes returns the memory of s, which is that of the most entries that it has got at once.
func (s *Sorter) Bytes() int { return EntryBytes * len(s.spare) }

// Step sorts rows by their codes. If there are many, it only distributes them by a digit, and adds
// the parts to Later.
func (s *Sorter) Step(rows []Entry) {
	if len(s.spare) < len(rows) {
		s.spare = column.MakeHuge[Entry](len(rows))
	}
	s.sort(rows)
}

func (s *Sorter) sort(rows []Entry) {
	if len(rows) <= fewRows {
		insert(rows)
		return
	}
	if isSorted(rows) {
		return
	}
	lo, hi := rows[0], rows[0]
	for _, e := range rows {
		lo.Partition, hi.Partition = min(lo.Partition, e.Partition), max(hi.Partition, e.Partition)
		lo.Order, hi.Order = min(lo.Order, e.Order), max(hi.Order, e.Order)
	}
	// The digit is one of the order if all partitions are the same.
	span, ofOrder := uint64(hi.Partition-lo.Partition), uint64(0)
	if span == 0 {
		span, ofOrder = hi.Order-lo.Order, math.MaxUint64
	}
	shift := uint(max(bits.Len64(span)-min(bits.Len(uint(len(rows)))+1, digitBits), 0)) & 63
	digit := func(e Entry) uint64 { return (uint64(e.Partition-lo.Partition) | (e.Order-lo.Order)&ofOrder) >> shift }
	below := len(s.counts)
	s.counts = append(s.counts, make([]int32, span>>shift+1)...)
	next, spare := s.counts[below:], s.spare[:len(rows)]
	for i, e := range rows {
		spare[i] = e
		next[digit(e)]++
	}
	sum, most := int32(0), int32(0)
	for i, n := range next {
		next[i], sum, most = sum, sum+n, max(most, n)
	}
	for _, e := range spare {
		at := &next[digit(e)]
		rows[*at] = e
		*at++
	}
	done := int32(0) // small parts are sorted together
	for i, from := 0, int32(0); most > fewRows && i < len(next); i, from = i+1, next[i] {
		if part := rows[from:next[i]]; len(part) > fewRows {
			insert(rows[done:from])
			done = next[i]
			if len(rows) > stepRows {
				s.Later = append(s.Later, part)
			} else {
				s.sort(part)
			}
		}
	}
	insert(rows[done:])
	s.counts = s.counts[:below]
}

// insert is an insertion sort, for rows that are nearly in order.
func insert(rows []Entry) {
	for i := 1; i < len(rows); i++ {
		e, at := rows[i], i
		for ; at > 0 && e.Before(rows[at-1]); at-- {
			rows[at] = rows[at-1]
		}
		rows[at] = e
	}
}

func isSorted(rows []Entry) bool {
	for i := 1; i < len(rows); i++ {
		if rows[i].Before(rows[i-1]) {
			return false
		}
	}
	return true
}
