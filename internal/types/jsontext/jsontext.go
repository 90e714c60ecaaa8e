package jsontext

import (
	"encoding/binary"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"
)

const blanks = " \t\r\n"

// AppendString appends s as a JSON string. Bytes that are not UTF-8 become U+FFFD.
func AppendString(b []byte, s string) []byte { return appendString(b, s, true) }

// AppendBytes is AppendString, but keeps the bytes that are not UTF-8.
func AppendBytes(b []byte, s string) []byte {
	if IsPlain(s) {
		return append(append(append(b, '"'), s...), '"')
	}
	return appendString(b, s, false)
}

// IsPlain reports whether s has no byte that needs an escape.
func IsPlain(s string) bool { return PlainEnd(s, 0) == len(s) }

// PlainEnd returns the index of the first byte from i on that needs an escape, or len(s).
func PlainEnd(s string, i int) int {
	for ; i+8 <= len(s); i += 8 {
		w := binary.LittleEndian.Uint64([]byte(s[i : i+8]))
		if found := (((w ^ '"'*ones) - ones) | ((w ^ '\\'*ones) - ones) | (w - ' '*ones)) &^ w & highs; found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(s) && s[i] >= ' ' && s[i] != '"' && s[i] != '\\' {
		i++
	}
	return i
}

const ones, highs = 0x0101010101010101, 0x8080808080808080

func appendString(b []byte, s string, onlyUTF8 bool) []byte {
	b = append(b, '"')
	for s != "" {
		if len(s) >= 8 { // copies a word, and keeps its bytes up to one that is not plain ASCII
			w := binary.LittleEndian.Uint64([]byte(s[:8]))
			plain := bits.TrailingZeros64((((w^'"'*ones)-ones)|((w^'\\'*ones)-ones)|(w-' '*ones)|w)&highs) / 8
			b, s = binary.LittleEndian.AppendUint64(b, w)[:len(b)+plain], s[plain:]
			if plain == 8 {
				continue
			}
		}
		width := 1
		switch c := s[0]; {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = appendControl(b, c)
		case c < utf8.RuneSelf:
			b = append(b, c)
		case !onlyUTF8:
			width = PlainEnd(s, 0)
			b = append(b, s[:width]...)
		default:
			var r rune
			r, width = utf8.DecodeRuneInString(s)
			b = utf8.AppendRune(b, r)
		}
		s = s[width:]
	}
	return append(b, '"')
}

// appendControl appends the escape of a control character.
func appendControl(b []byte, c byte) []byte {
	const hex = "0123456789abcdef"
	switch c {
	case '\n':
		return append(b, `\n`...)
	case '\t':
		return append(b, `\t`...)
	case '\r':
		return append(b, `\r`...)
	}
	return append(b, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
}

// Text returns the text that a value stands for: that of a string, or else the value as it is.
func Text(value string) string {
	if value == "" || value[0] != '"' {
		return value
	}
	if strings.IndexByte(value, '\\') < 0 {
		return value[1 : len(value)-1]
	}
	if text, ok := AppendText(make([]byte, 0, len(value)), value); ok {
		return unsafe.String(unsafe.SliceData(text), len(text))
	}
	return value
}

// AppendText appends the Text of a string with its quotes. ok is false if it has a wrong escape, a
// control character or a further quote. Half of a surrogate pair becomes U+FFFD.
func AppendText(b []byte, value string) (_ []byte, ok bool) {
	s, ok := strings.CutSuffix(value[1:], `"`)
	for ok {
		plain, rest, escaped := strings.Cut(s, `\`)
		b, ok = append(b, plain...), IsPlain(plain)
		if !escaped || !ok {
			return b, ok
		}
		if r, isRune := escapedRune(rest); isRune {
			s = rest[5:]
			if next, _ := strings.CutPrefix(s, `\`); utf16.IsSurrogate(r) && len(next) < len(s) {
				low, _ := escapedRune(next)
				if pair := utf16.DecodeRune(r, low); pair != utf8.RuneError {
					r, s = pair, next[5:]
				}
			}
			b = utf8.AppendRune(b, r)
		} else if at := strings.Index(`"\/bfnrt`, rest[:min(1, len(rest))]); rest != "" && at >= 0 {
			b, s = append(b, "\"\\/\b\f\n\r\t"[at]), rest[1:]
		} else {
			ok = false
		}
	}
	return b, false
}

// escapedRune reads a u and four hexadecimal digits.
func escapedRune(s string) (_ rune, ok bool) {
	if len(s) < 5 || s[0] != 'u' {
		return 0, false
	}
	n, err := strconv.ParseUint(s[1:5], 16, 16)
	return rune(n), err == nil
}

// First returns the first byte of s that is no blank, or 0.
func First(s string) byte {
	if s = trimLeft(s); s != "" {
		return s[0]
	}
	return 0
}

// IsValue reports whether s is one value, as far as its quotes and brackets tell.
func IsValue(s string) bool {
	s = Trim(s)
	return end(s) == len(s)
}

// trimLeft returns s without the blanks at its start.
func trimLeft(s string) string { return s[skipBlanks(s, 0):] }

// skipBlanks returns the index of the first byte from i on that is no blank, or len(s).
func skipBlanks(s string, i int) int {
	for uint(i) < uint(len(s)) && s[i] <= ' ' && kinds[s[i]] == blank {
		i++
	}
	return i
}

// The kinds of bytes outside strings.
const (
	letter = iota // part of a word, such as a number
	blank
	separator
	quote
	opening
	closing
)

var kinds = [256]uint8{
	' ': blank, '\t': blank, '\r': blank, '\n': blank, ',': separator, ':': separator,
	'"': quote, '{': opening, '[': opening, '}': closing, ']': closing,
}

// end returns the index after the value at the start of s, or -1 if there is none.
func end(s string) int {
	switch {
	case s == "":
		return -1
	case s[0] == '"':
		return stringEnd(s, 1)
	case !endsWord(s[0]):
		i := 1
		for i < len(s) && !endsWord(s[i]) {
			i++
		}
		return i
	case s[0] != '{' && s[0] != '[':
		return -1
	}
	return bracketEnd(s, 1)
}

// bracketEnd returns the index after the bracket that closes the one that is open at i, or -1.
func bracketEnd(s string, i int) int {
	for depth := 1; i < len(s); {
		kind := kinds[s[i]]
		i++
		switch {
		case kind < quote:
		case kind == quote:
			if i+8 <= len(s) { // most strings are short, and need no call
				i += min(beforeQuote(s[i:i+8]), 7)
				if s[i] == '"' {
					i++
					continue
				}
			}
			if i = stringEnd(s, i); i < 0 {
				return -1
			}
		case kind == opening:
			depth++
		default:
			if depth--; depth == 0 {
				return i
			}
		}
	}
	return -1
}

// stringEnd returns the index after the quote that ends a string whose content begins at i, or -1.
func stringEnd(s string, i int) int {
	for ; i < len(s); i++ {
		for ; i+8 <= len(s); i += 8 { // skips to the next quote or backslash
			if n := beforeQuote(s[i : i+8]); n < 8 {
				i += n
				break
			}
		}
		switch {
		case i == len(s):
		case s[i] == '"':
			return i + 1
		case s[i] == '\\':
			i++
		}
	}
	return -1
}

// beforeQuote returns how many of eight bytes come before the first quote or backslash.
func beforeQuote(s string) int {
	w := binary.LittleEndian.Uint64([]byte(s))
	return bits.TrailingZeros64((((w^'"'*ones)-ones)|((w^'\\'*ones)-ones))&^w&highs) >> 3
}
