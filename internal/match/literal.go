package match

import (
	"encoding/binary"
	"math/bits"
	"strings"
)

// HasPrefix is strings.HasPrefix. It needs no call for most strings that lack the prefix.
func HasPrefix(s, lit string) bool {
	n := len(lit)
	return n == 0 || len(s) >= n && s[n-1] == lit[n-1] && s[:n] == lit
}

// HasSuffix is like HasPrefix for the end of s.
func HasSuffix(s, lit string) bool {
	at := len(s) - len(lit)
	return lit == "" || at >= 0 && s[len(s)-1] == lit[len(lit)-1] && s[at:] == lit
}

// Index is strings.Index, and faster for short strings. It looks for the first and the last byte of
// lit at eight places at a time.
func Index(s, lit string) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	last := len(lit) - 1
	end := len(s) - last - 8 // the offset of the last eight places
	if last < 1 || end < 0 || len(s) > 64 {
		return strings.Index(s, lit)
	}
	word := func(at int) uint64 { return binary.LittleEndian.Uint64([]byte(s[at : at+8])) }
	firsts, lasts := uint64(lit[0])*ones, uint64(lit[last])*ones
	for at := 0; ; at = min(at+8, end) {
		differ := (word(at) ^ firsts) | (word(at+last) ^ lasts)
		for found := (differ - ones) &^ differ & highs; found != 0; found &= found - 1 {
			if i := at + bits.TrailingZeros64(found)/8; s[i:i+len(lit)] == lit {
				return i
			}
		}
		if at == end {
			return -1
		}
	}
}
