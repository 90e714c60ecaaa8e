package radix

import (
	"encoding/binary"
	"math"
	"strings"
)

// Key is a sort key. Its slices are indexed by Entry.Row. NULL is less than all values.
type Key struct {
	Words []uint64 // have the order of the values; nil for strings
	Texts []string
	Null  []bool // may be nil
	Desc  bool
}

// tie is a range of rows that are equal before a key, and in the first bytes of that key.
type tie struct{ lo, hi, key, bytes int }

// Sort sorts rows by at least one key. Afterwards, the Order of an entry is the index of the first
// one with equal keys, and its Partition is 0. Sort ends early if stop returns an error.
func (s *Sorter) Sort(rows []Entry, keys []Key, stop func() error) error {
	s.ties = append(s.ties[:0], tie{hi: len(rows)})
	for len(s.ties) > 0 {
		t := pop(&s.ties)
		t.bytes = keys[t.key].fill(rows[t.lo:t.hi], t.bytes)
		if err := s.SortCodes(rows[t.lo:t.hi], stop); err != nil {
			return err
		}
		s.findTies(rows, keys, t)
	}
	return nil
}

func pop[T any](stack *[]T) T {
	last := (*stack)[len(*stack)-1]
	*stack = (*stack)[:len(*stack)-1]
	return last
}

// findTies notes the runs of equal codes in t that further words may order.
func (s *Sorter) findTies(rows []Entry, keys []Key, t tie) {
	k := &keys[t.key]
	for lo, hi := t.lo, t.lo; lo < t.hi; lo = hi {
		first := rows[lo]
		for ; hi < t.hi && rows[hi].Order == first.Order && rows[hi].Partition == first.Partition; hi++ {
			rows[hi].Order, rows[hi].Partition = uint64(lo), 0
		}
		switch {
		case hi-lo == 1:
		case k.Words == nil && byte(first.Order^k.flip()) > wordBytes:
			s.ties = append(s.ties, tie{lo, hi, t.key, t.bytes})
		case t.key+1 < len(keys):
			s.ties = append(s.ties, tie{lo, hi, t.key + 1, 0})
		}
	}
}

// flip returns the bits that are inverted in the codes of k.
func (k *Key) flip() uint64 {
	if k.Desc {
		return math.MaxUint64
	}
	return 0
}

// fill sets the codes of rows whose strings, if k has any, are equal in the first bytes. It returns
// the number of bytes in which those with equal codes are equal.
func (k *Key) fill(rows []Entry, bytes int) int {
	flip := k.flip()
	if k.Words != nil {
		for i, e := range rows {
			rows[i] = Entry{k.Words[e.Row] ^ flip, 1, e.Row}
		}
	} else {
		bytes = CommonPrefix(rows, k.Texts, bytes)
		for i, e := range rows {
			rows[i] = Entry{TextWord(k.Texts[e.Row][bytes:]) ^ flip, 1, e.Row}
		}
	}
	for i := 0; k.Null != nil && i < len(rows); i++ {
		if k.Null[rows[i].Row] {
			rows[i].Order, rows[i].Partition = flip, uint32(flip&2)
		}
	}
	return bytes + wordBytes
}

// CommonPrefix returns the number of leading bytes that the texts of rows share. It must be at
// least known.
func CommonPrefix(rows []Entry, texts []string, known int) int {
	if len(rows) == 0 {
		return known
	}
	prefix := texts[rows[0].Row][known:]
	for i := 1; i < len(rows) && prefix != ""; i++ {
		prefix = SharedPrefix(prefix, texts[rows[i].Row][known:])
	}
	return known + len(prefix)
}

// SharedPrefix returns the part of prefix with which s begins.
func SharedPrefix(prefix, s string) string {
	if strings.HasPrefix(s, prefix) {
		return prefix
	}
	n := 0
	for n < len(s) && s[n] == prefix[n] {
		n++
	}
	return prefix[:n]
}

// wordBytes is the number of bytes of a string in its word.
const wordBytes = 7

// LongTextWord returns the TextWord of a string whose first eight bytes are head, big-endian.
func LongTextWord(head uint64) uint64 { return head&^0xff | (wordBytes + 1) }

// TextWord returns a word with the order of s: seven bytes, and then its length, or 8 if there are
// more.
func TextWord(s string) uint64 {
	if len(s) > wordBytes {
		return LongTextWord(binary.BigEndian.Uint64([]byte(s[:8])))
	}
	word := uint64(len(s))
	for i := range len(s) {
		word |= uint64(s[i]) << (56 - 8*i)
	}
	return word
}
