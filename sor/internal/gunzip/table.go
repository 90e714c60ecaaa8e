package gunzip

import "math/bits"

// entry is what a code stands for. From the lowest byte on, it has the number of bits with the
// extra ones, those without them and the flags, and in two bytes the least value.
type entry uint32

// The flags of an entry. A length or distance has none.
const (
	literal entry = 1 << (12 + iota)
	endOfBlock
	invalid
	long // the code has more than shortBits
)

func newEntry(base, extra uint32, flags entry) entry { return entry(base<<16|extra) | flags }

func (e entry) bits() uint { return uint(e) & 63 }

// value returns the length or distance whose code begins w.
func (e entry) value(w uint64) uint { return uint(e>>16) + uint(w&(1<<e.bits()-1)>>(e>>8&15)) }

func literalEntry(symbol uint32) entry {
	switch n := symbol - 257; {
	case symbol < 256:
		return newEntry(symbol, 0, literal)
	case symbol == 256:
		return endOfBlock
	case n < 8:
		return newEntry(3+n, 0, 0)
	case n < 28:
		return newEntry(3+(4+n%4)<<(n/4-1), n/4-1, 0)
	case n == 28:
		return newEntry(258, 0, 0)
	}
	return invalid
}

func distanceEntry(n uint32) entry {
	switch {
	case n < 4:
		return newEntry(1+n, 0, 0)
	case n < 30:
		return newEntry(1+(2+n%2)<<(n/2-1), n/2-1, 0)
	}
	return invalid
}

const shortBits, shortCodes, maxBits = 11, 1 << 11, 15

// table is a canonical Huffman code.
type table struct {
	short  [shortCodes]entry // indexed by the next bits
	counts [maxBits + 1]int  // the number of the codes of each length
	sorted [288]entry        // the entries in the order of their codes
}

// build makes t the code with these lengths for its symbols, and reports whether it is valid.
func (t *table) build(lengths []uint8, entryOf func(symbol uint32) entry) bool {
	clear(t.counts[:])
	for _, n := range lengths {
		t.counts[n]++
	}
	var codes, places [maxBits + 2]int // the next of each length
	for n := 1; n <= maxBits; n++ {
		codes[n+1], places[n+1] = 2*(codes[n]+t.counts[n]), places[n]+t.counts[n]
	}
	if all := places[maxBits+1]; codes[maxBits+1] != 2<<maxBits && (all > 1 || all != t.counts[1]) { // one code has one bit
		return false
	}
	for i := range t.short {
		t.short[i] = long
	}
	for symbol, n := range lengths {
		if n == 0 {
			continue
		}
		e := entryOf(uint32(symbol)) + entry(n)*0x101
		for i := int(bits.Reverse16(uint16(codes[n])) >> (16 - n)); n <= shortBits && i < shortCodes; i += 1 << n {
			t.short[i] = e
		}
		t.sorted[places[n]] = e
		codes[n]++
		places[n]++
	}
	return true
}

// find returns the entry of the code that begins w.
func (t *table) find(w uint64) entry {
	if e := t.short[w%shortCodes]; e != long {
		return e
	}
	return t.search(w)
}

func (t *table) search(w uint64) entry {
	code, place := 0, 0 // offsets after the first code of the length, and in sorted
	for _, count := range t.counts[1:] {
		code, w = 2*code+int(w&1), w>>1
		if code < count {
			return t.sorted[place+code]
		}
		code, place = code-count, place+count
	}
	return invalid
}
