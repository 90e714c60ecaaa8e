package function

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// width returns the number of bytes of the first character of s. s must not be empty. An invalid
// byte counts as a character.
func width(s string) int {
	_, w := utf8.DecodeRuneInString(s)
	return w
}

// eightBytesAt returns the bytes of s from at on, up to eight. Missing ones are 0. s must have at
// least eight bytes.
func eightBytesAt(s string, at int) uint64 {
	from := min(at, len(s)-8)
	return word(s, from) >> (8 * uint(at-from) & 63)
}

// advance passes up to n characters of s. It returns the number of their bytes, and how many of the
// n are missing.
func advance(s string, n int) (at, missing int) {
	for n >= 8 && at+8 <= len(s) && word(s, at)&highBits == 0 {
		at += 8
		n -= 8
	}
	for n > 0 && at < len(s) {
		switch c := s[at]; {
		case c < utf8.RuneSelf && len(s) >= 8:
			ascii := min(bits.TrailingZeros64(eightBytesAt(s, at)&highBits)/8, n, len(s)-at)
			at += ascii
			n -= ascii
			continue
		case c-0xc2 < 0xe0-0xc2 && at+1 < len(s) && !utf8.RuneStart(s[at+1]):
			at += 2
		default:
			_, w := utf8.DecodeRuneInString(s[at:])
			at += w
		}
		n--
	}
	return at, n
}

// beginsWithASCII reports whether s has at least eight bytes, and its first n, or eight if that is
// more, are ASCII. n must be at most its length.
func beginsWithASCII(s string, n int) bool {
	if len(s) < 8 {
		return false
	}
	all := word(s, max(n-8, 0))
	for at := 0; at < n-8; at += 8 {
		all |= word(s, at)
	}
	return all&highBits == 0
}

// offsetOf returns the number of bytes of the first n characters of s.
func offsetOf(s string, n int64) int {
	switch {
	case n <= 0:
		return 0
	case n >= int64(len(s)):
		return len(s)
	case beginsWithASCII(s, int(n)):
		return int(n)
	}
	at, _ := advance(s, int(n))
	return at
}

// lastWidth returns the number of bytes of the last character of s. s must not be empty.
func lastWidth(s string) int {
	if s[len(s)-1] < utf8.RuneSelf {
		return 1
	}
	_, w := utf8.DecodeLastRuneInString(s)
	return w
}

// skip returns s without its first n characters.
func skip(s string, n int64) string { return s[offsetOf(s, n):] }

// take returns the first n characters of s.
func take(s string, n int64) string { return s[:offsetOf(s, n)] }

// takeLast returns the last n characters of s.
func takeLast(s string, n int64) string {
	if n >= int64(len(s)) {
		return s
	}
	if tail := s[max(len(s)-int(max(n, 8)), 0):]; n > 0 && beginsWithASCII(tail, len(tail)) {
		return s[len(s)-int(n):]
	}
	rest := s
	for ; n > 0 && rest != ""; n-- {
		rest = rest[:len(rest)-lastWidth(rest)]
	}
	return s[len(rest):]
}

// length returns the number of characters of s.
func length(s string) int64 {
	if beginsWithASCII(s, len(s)) {
		return int64(len(s))
	}
	_, missing := advance(s, len(s))
	return int64(len(s) - missing)
}

// validLength is length for valid UTF-8. It counts the bytes that continue no character.
func validLength(s string) int64 {
	if len(s) < 8 {
		return int64(utf8.RuneCountInString(s))
	}
	n := len(s)
	for at := 0; at < len(s); at += 8 {
		w := eightBytesAt(s, at)
		n -= int(w &^ (w << 1) >> 7 & lowBits * lowBits >> 56)
	}
	return int64(n)
}

// lengths is LENGTH. It looks at the text of several strings at once, as most have only ASCII.
var lengths = Overload{Args: []column.Type{column.String}, Result: column.Int, Eval: func(args []*vector.Vec, out *vector.Vec) error {
	to := out.Int
	for strs := range slices.Chunk(args[0].Strings()[:len(to)], 64) {
		switch {
		case match.AdjacentASCII(strs):
			byteCounts(to, strs)
		case match.AdjacentUTF8(strs):
			for i, s := range strs {
				to[i] = validLength(s)
			}
		default:
			for i, s := range strs {
				to[i] = length(s)
			}
		}
		to = to[len(strs):]
	}
	return nil
}}

const lowBits, highBits = 0x0101010101010101, 0x8080808080808080 // one bit in each byte of a word

// word returns eight bytes of s.
func word(s string, at int) uint64 { return binary.LittleEndian.Uint64([]byte(s[at : at+8])) }
