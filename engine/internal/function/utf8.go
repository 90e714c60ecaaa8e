package function

import (
	"encoding/binary"
	"slices"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/match"
)

// width returns the number of bytes of the first character of s. s must not be empty. An invalid
// byte counts as a character.
func width(s string) int {
	if s[0] < utf8.RuneSelf {
		return 1
	}
	_, w := utf8.DecodeRuneInString(s)
	return w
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
func skip(s string, n int64) string {
	if n >= int64(len(s)) {
		return ""
	}
	for ; n > 0 && s != ""; n-- {
		s = s[width(s):]
	}
	return s
}

// take returns the first n characters of s.
func take(s string, n int64) string { return s[:len(s)-len(skip(s, n))] }

// takeLast returns the last n characters of s.
func takeLast(s string, n int64) string {
	if n >= int64(len(s)) {
		return s
	}
	rest := s
	for ; n > 0 && rest != ""; n-- {
		rest = rest[:len(rest)-lastWidth(rest)]
	}
	return s[len(rest):]
}

// length returns the number of characters of s.
func length(s string) int64 {
	ascii := 0
	for ascii+16 <= len(s) && (word(s, ascii)|word(s, ascii+8))&highBits == 0 {
		ascii += 16
	}
	if end := len(s); end >= 16 && end-ascii < 16 && (word(s, end-16)|word(s, end-8))&highBits == 0 {
		return int64(end)
	}
	return int64(ascii + utf8.RuneCountInString(s[ascii:]))
}

// lengths is LENGTH. It looks at the text of several strings at once, as most have only ASCII.
var lengths = Overload{Args: []column.Type{column.String}, Result: column.Int, Eval: func(args []*vector.Vec, out *vector.Vec) error {
	to := out.Int
	for strs := range slices.Chunk(args[0].Strings()[:len(to)], 16) {
		ascii := match.AdjacentASCII(strs)
		for i, s := range strs {
			to[i] = int64(len(s))
			if !ascii {
				to[i] = length(s)
			}
		}
		to = to[len(strs):]
	}
	return nil
}}

const lowBits, highBits = 0x0101010101010101, 0x8080808080808080 // of the bytes of a word

// word returns eight bytes of s.
func word(s string, at int) uint64 { return binary.LittleEndian.Uint64([]byte(s[at : at+8])) }

// letterCase is a conversion to upper or lower case.
type letterCase struct {
	first byte // of the ASCII letters that it changes
	to    func(rune) rune
	// pairs has, for each character of two bytes, those of its result, or 0 if these are not two.
	pairs func() *[1 << 11]uint16
}

var toUpper, toLower = newLetterCase('a', unicode.ToUpper), newLetterCase('A', unicode.ToLower)

func newLetterCase(first byte, to func(rune) rune) *letterCase {
	return &letterCase{first, to, sync.OnceValue(func() *[1 << 11]uint16 {
		pairs := new([1 << 11]uint16)
		for r := rune(utf8.RuneSelf); int(r) < len(pairs); r++ {
			if s := string(to(r)); len(s) == 2 {
				pairs[r] = uint16(s[0]) | uint16(s[1])<<8
			}
		}
		return pairs
	})}
}

// append appends s in this case. Invalid bytes do not change.
func (l *letterCase) append(dst []byte, s string) ([]byte, error) {
	var pairs *[1 << 11]uint16
	for i, a := 0, l.first; i < len(s); {
		c := s[i]
		switch {
		case c >= utf8.RuneSelf:
			if pairs == nil {
				pairs = l.pairs()
			}
			if c&0xe0 == 0xc0 && i+1 < len(s) && s[i+1]&0xc0 == 0x80 {
				if p := pairs[int(c&0x1f)<<6|int(s[i+1]&0x3f)]; p != 0 {
					dst, i = append(dst, byte(p), byte(p>>8)), i+2
					continue
				}
			}
			_, n := utf8.DecodeRuneInString(s[i:])
			dst, i = appendMapped(dst, s[i:i+n], l.to), i+n
		case i+8 <= len(s) && word(s, i)&highBits == 0:
			w := word(s, i)
			letters := (w + uint64(0x80-a)*lowBits) &^ (w + uint64(0x80-a-26)*lowBits) & highBits
			dst, i = binary.LittleEndian.AppendUint64(dst, w^letters>>2), i+8
		default:
			if c-a < 26 {
				c ^= 'a' - 'A'
			}
			dst, i = append(dst, c), i+1
		}
	}
	return dst, nil
}

// appendMapped appends s with f applied to every character. Invalid bytes do not change.
func appendMapped(dst []byte, s string, f func(rune) rune) []byte {
	for i := 0; i < len(s); {
		r, w := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && w == 1 {
			dst = append(dst, s[i])
		} else {
			dst = utf8.AppendRune(dst, f(r))
		}
		i += w
	}
	return dst
}
