package column

import "encoding/binary"

// match is the length of a symbol, and above that its code.
type match uint16

// code returns the number of the symbol.
func (m match) code() int { return int(m >> 4) }

// size returns the bytes of the symbol.
func (m match) size() int { return int(m & maxSymbol) }

// barrier is the byte that a symbol may only begin with. It hides the next string from a look-up.
const barrier = 0xff

// The lengths of the prefixes by which symbols of three and more bytes are found.
const shortPrefix, middlePrefix, longPrefix = 3, 5, 7

// maxShortSymbol is the length of the longest symbol that is found with onlyShort.
const maxShortSymbol = middlePrefix - 1

const slotBits = 14

// symbolIndex finds the symbols of a table. It looks a symbol up by the longest prefix that it has,
// and knows only one symbol for each prefix. So a look-up has no branches.
type symbolIndex struct {
	table symbolTable
	pairs [1 << 16]match // the symbol for each pair of bytes, or else for its first byte
	// By the hash of a prefix. A word has a match, and above that the bytes of its symbol.
	short, middle [1 << slotBits]uint64
	long          [1 << slotBits]match
	// By length: the bits of the symbol in such a word, and in the two words of a symbol.
	wordMasks, lowMasks, highMasks [maxSymbol + 1]uint64

	onlyShort bool    // longer symbols are too rare to look for
	n         int     // symbols
	ratio     float64 // bytes of codes for each byte of the strings that it was made for
}

// prefixSlot hashes the first n bytes of a word.
func prefixSlot(w uint64, n uint) uint64 {
	return w * (uint64(0x9e3779b97f4a7c15) << (64 - 8*n)) >> (64 - slotBits)
}

// newSymbolIndex returns an index of the single bytes.
func newSymbolIndex() *symbolIndex {
	x := &symbolIndex{n: 256}
	for c := range 256 {
		x.table[c][0], x.table[c][maxSymbol], x.pairs[c] = byte(c), 1, match(c<<4|1)
	}
	for n := 256; n < len(x.pairs); n *= 2 {
		copy(x.pairs[n:], x.pairs[:n])
	}
	for n := range x.wordMasks {
		x.wordMasks[n], x.lowMasks[n], x.highMasks[n] = (1<<(8*n)-1)<<16, 1<<(8*n)-1, 1<<(8*max(n-8, 0))-1
	}
	// A free slot must match no text. It has a whole word that hashes to another slot: 0, or else 1.
	x.wordMasks[0], x.lowMasks[0] = x.wordMasks[8], x.lowMasks[8]
	x.short[0], x.middle[0], x.long[0] = 1<<16, 1<<16, 1<<4
	return x
}

// rival returns the symbol that s, of at least two bytes, would displace. Its size is below 2 if
// there is none.
func (x *symbolIndex) rival(s *symbol) match {
	switch word, size := binary.LittleEndian.Uint64(s[:]), s[maxSymbol]; {
	case size >= longPrefix:
		return x.long[prefixSlot(word, longPrefix)]
	case size >= middlePrefix:
		return match(x.middle[prefixSlot(word, middlePrefix)])
	case size >= shortPrefix:
		return match(x.short[prefixSlot(word, shortPrefix)])
	default:
		return x.pairs[uint16(word)]
	}
}

// set gives s a code, which must be new or that of its rival.
func (x *symbolIndex) set(code int, s *symbol) {
	x.table[code] = *s
	switch word, m := binary.LittleEndian.Uint64(s[:]), match(code<<4)|match(s[maxSymbol]); {
	case m.size() >= longPrefix:
		x.long[prefixSlot(word, longPrefix)] = m
	case m.size() >= middlePrefix:
		x.middle[prefixSlot(word, middlePrefix)] = word<<16 | uint64(m)
	case m.size() >= shortPrefix:
		x.short[prefixSlot(word, shortPrefix)] = word<<16 | uint64(m)
	default:
		x.pairs[uint16(word)] = m
	}
}
