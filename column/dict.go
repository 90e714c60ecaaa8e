package column

import (
	"slices"
	"strings"
	"sync"
)

// Dict is a dictionary: the distinct strings for the codes of one column, shared by the chunks of
// a table. Codes are 0 to Len()-1 in no particular order; Rank gives the order of the strings. A
// Dict never changes, so any number of goroutines may use it.
type Dict struct {
	n    int
	more int      // strings that later dictionaries of the same column may have in addition
	from *byte    // identifies the DictBuilder that gave the codes; may be nil
	strs []string // strings by code; nil if off and data are set instead
	off  []int32  // string i is data[off[i]:off[i+1]]
	data []byte

	paged []byte // see WithPaged; may be nil

	lazyStrs func() []string                   // makes strs, if off and data are set
	lazyText func() (off []int32, data []byte) // makes off and data, if strs is set

	sortOnce sync.Once
	first    *Dict // has the first strings, in the same order of codes; may be nil, and is after sorting
	ranked   bool  // rank is set from the start, because the dictionary was read from bytes
	rank     []uint32
	order    []uint32

	tagOnce sync.Once
	tags    []int16 // see FindAll
}

// NewDict returns a dictionary of strs, which must be distinct and less than 2 GiB together. The
// caller must not change strs afterwards.
func NewDict(strs []string) *Dict {
	if strs == nil {
		strs = []string{}
	}
	text := sync.OnceValues(func() ([]int32, []byte) { return joinStrings(strs) })
	return &Dict{n: len(strs), strs: strs, lazyText: text}
}

// newTextDict returns a dictionary of the distinct strings data[off[i]:off[i+1]]. It keeps both
// slices.
func newTextDict(off []int32, data []byte) *Dict {
	strs := sync.OnceValue(func() []string { return splitText(off, data) })
	return &Dict{n: len(off) - 1, off: off, data: data, lazyStrs: strs}
}

// joinStrings returns the text of all strings in one piece, and their offsets in it.
func joinStrings(strs []string) (off []int32, data []byte) {
	n := 0
	for _, s := range strs {
		n += len(s)
	}
	data = make([]byte, 0, n)
	off = make([]int32, 1, len(strs)+1)
	for _, s := range strs {
		data = append(data, s...)
		off = append(off, int32(len(data)))
	}
	return off, data
}

// splitText is the reverse of joinStrings. The strings share the memory of data.
func splitText(off []int32, data []byte) []string {
	strs := make([]string, len(off)-1)
	for i := range strs {
		strs[i] = text(data, off[i], off[i+1])
	}
	return strs
}

// Len returns the number of strings.
func (d *Dict) Len() int { return d.n }

// Room returns the number of codes that d and those that extend it will probably have. It is Len if
// d is complete.
func (d *Dict) Room() int { return d.n + d.more }

// Extends reports whether d has all codes of old, for the same strings, and maybe more.
// Dictionaries of a column that is still being read extend each other.
func (d *Dict) Extends(old *Dict) bool {
	return d == old || old != nil && d.from != nil && d.from == old.from && d.n >= old.n
}

// Value returns the string with this code.
func (d *Dict) Value(code uint32) string {
	if d.strs != nil {
		return d.strs[code]
	}
	return text(d.data, d.off[code], d.off[code+1])
}

// Values fills dst with the strings whose codes begin at first.
func (d *Dict) Values(dst []string, first int) {
	if d.strs != nil {
		copy(dst, d.strs[first:][:len(dst)])
		return
	}
	all, at := text(d.data, 0, int32(len(d.data))), d.off[first]
	for i, end := range d.off[first+1:][:len(dst)] {
		dst[i], at = all[at:end], end
	}
}

// Index returns the code of s if it is from lo up to hi, and otherwise hi. Unlike Find, it needs no
// sorted dictionary.
func (d *Dict) Index(s string, lo, hi int) int {
	if d.strs != nil {
		if i := slices.Index(d.strs[lo:hi], s); i >= 0 {
			return lo + i
		}
		return hi
	}
	at, size := d.off[lo], int32(len(s))
	for i, end := range d.off[lo+1 : hi+1] {
		if end-at == size && string(d.data[at:end]) == s {
			return lo + i
		}
		at = end
	}
	return hi
}

// Ranked reports whether the dictionary came with its ranks, so that Rank costs nothing.
func (d *Dict) Ranked() bool { return d.ranked }

// Strings returns all strings, indexed by code. The caller must not change them. The first call
// makes them; for a few strings, Value is faster.
func (d *Dict) Strings() []string {
	if d.strs != nil {
		return d.strs
	}
	return d.lazyStrs()
}

// Text returns all strings in one piece: string i is data[off[i]:off[i+1]]. The caller must not
// change them.
func (d *Dict) Text() (off []int32, data []byte) {
	if d.strs != nil {
		return d.lazyText()
	}
	return d.off, d.data
}

// Rank returns, for every code, the rank of its string in the order of all strings by bytes. To
// compare two strings, compare their ranks. The first call sorts the strings, unless the dictionary
// was read from bytes.
func (d *Dict) Rank() []uint32 {
	if !d.ranked {
		d.sortOnce.Do(d.sort)
	}
	return d.rank
}

// Order returns the codes in the order of their strings, the inverse of Rank.
func (d *Dict) Order() []uint32 {
	d.sortOnce.Do(d.sort)
	return d.order
}

func (d *Dict) sort() {
	switch {
	case d.ranked:
		d.order = inverse(d.rank)
		return
	case d.first != nil:
		d.order = d.insertLater(d.first.Order())
		d.first = nil
	default:
		strs := d.strs
		if strs == nil {
			strs = splitText(d.off, d.data) // Strings would retain them
		}
		d.order = sortStrings(strs)
	}
	d.rank = inverse(d.order)
}

// insertLater returns the order of all strings, given that of the first ones.
func (d *Dict) insertLater(order []uint32) []uint32 {
	later := make([]uint32, d.n-len(order))
	for i := range later {
		later[i] = uint32(len(order) + i)
	}
	slices.SortFunc(later, func(a, b uint32) int { return strings.Compare(d.Value(a), d.Value(b)) })
	all := make([]uint32, 0, d.n)
	for _, c := range later {
		at, _ := d.search(order, d.Value(c))
		all = append(append(all, order[:at]...), c)
		order = order[at:]
	}
	return append(all, order...)
}

// search returns the place of s among codes that are in the order of their strings.
func (d *Dict) search(order []uint32, s string) (at int, ok bool) {
	return slices.BinarySearchFunc(order, s, func(c uint32, s string) int { return strings.Compare(d.Value(c), s) })
}

// Find returns the code of s. ok is false if the dictionary does not hold s.
func (d *Dict) Find(s string) (code uint32, ok bool) {
	order := d.Order()
	i, ok := d.search(order, s)
	if !ok {
		return 0, false
	}
	return order[i], true
}

// inverse returns the inverse of a permutation.
func inverse(p []uint32) []uint32 {
	q := make([]uint32, len(p))
	for i, v := range p {
		q[v] = uint32(i)
	}
	return q
}
