package radix

import (
	"math/bits"

	"github.com/eau2db/eau2/internal/system/uninit"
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
	_, borrow := bits.Sub64(e.Order, o.Order, 0) // one branch in place of three
	return uint64(e.Partition) < uint64(o.Partition)+borrow
}

// Numbered returns entries for the rows below n, in the memory of rows if possible.
func Numbered(rows []Entry, n int) []Entry {
	if cap(rows) < n {
		rows = uninit.Make[Entry](n)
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
	later     [][]Entry // parts that a step has not sorted yet
	spare     []Entry
	counts    []int32 // a stack
	ties      []tie   // a stack
	unchecked int     // rows since the last call of a stop function
}

// checkRows is the number of rows between two calls of a stop function.
const checkRows = 1 << 14

// SortCodes sorts rows by their codes. It ends early if stop returns an error.
func (s *Sorter) SortCodes(rows []Entry, stop func() error) error {
	if len(s.spare) < len(rows) && len(rows) > fewRows {
		s.spare = uninit.Make[Entry](len(rows))
	}
	for s.later = append(s.later[:0], rows); len(s.later) > 0; {
		part := pop(&s.later)
		if s.unchecked += len(part); s.unchecked >= checkRows {
			s.unchecked = 0
			if err := stop(); err != nil {
				return err
			}
		}
		s.sort(part)
	}
	if len(rows) >= checkRows {
		return stop()
	}
	return nil
}

// sort is a step of SortCodes. It only distributes many rows by a digit, and defers the parts.
func (s *Sorter) sort(rows []Entry) {
	if len(rows) <= fewRows {
		insert(rows)
		return
	}
	if isSorted(rows) {
		return
	}
	lo, hi := widen(rows[0], rows[0], rows)
	d, values := digitBetween(lo, hi, min(bits.Len(uint(len(rows)))+1, digitBits))
	below := len(s.counts)
	s.counts = append(s.counts, make([]int32, values)...)
	next, spare := s.counts[below:], s.spare[:len(rows)]
	for i, e := range rows {
		spare[i] = e
		next[d.of(e)]++
	}
	sum, most := int32(0), int32(0)
	for i, n := range next {
		next[i], sum, most = sum, sum+n, max(most, n)
	}
	for _, e := range spare {
		at := &next[d.of(e)]
		rows[*at] = e
		*at++
	}
	done := int32(0) // small parts are sorted together
	for i, from := 0, int32(0); most > fewRows && i < len(next); i, from = i+1, next[i] {
		if part := rows[from:next[i]]; len(part) > fewRows {
			insert(rows[done:from])
			done = next[i]
			if len(rows) > stepRows {
				s.later = append(s.later, part)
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
