package jsontext

import (
	"encoding/binary"
	"encoding/json"
	"math/bits"
	"strings"
	"unicode/utf8"
)

const blanks = " \t\r\n"

// AppendString appends s as a JSON string. Bytes that are not UTF-8 become U+FFFD.
func AppendString(b []byte, s string) []byte {
	const hex = "0123456789abcdef"
	b = append(b, '"')
	start := 0 // of the part that is not appended yet
	for i := 0; i < len(s); {
		c := s[i]
		if c >= utf8.RuneSelf {
			if r, width := utf8.DecodeRuneInString(s[i:]); r != utf8.RuneError || width > 1 {
				i += width
				continue
			}
		} else if c >= ' ' && c != '"' && c != '\\' {
			i++
			continue
		}
		b = append(b, s[start:i]...)
		switch c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\n':
			b = append(b, `\n`...)
		case '\t':
			b = append(b, `\t`...)
		case '\r':
			b = append(b, `\r`...)
		default:
			if c >= utf8.RuneSelf {
				b = utf8.AppendRune(b, utf8.RuneError)
			} else {
				b = append(b, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
			}
		}
		i++
		start = i
	}
	return append(append(b, s[start:]...), '"')
}

// Text returns the text that a value stands for: that of a string, or else the value as it is.
func Text(value string) string {
	if value == "" || value[0] != '"' {
		return value
	}
	if strings.IndexByte(value, '\\') < 0 {
		return value[1 : len(value)-1]
	}
	var s string
	if json.Unmarshal([]byte(value), &s) != nil {
		return value
	}
	return s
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
	s = strings.Trim(s, blanks)
	return end(s) == len(s)
}

// trimLeft returns s without the blanks at its start.
func trimLeft(s string) string {
	for s != "" && s[0] <= ' ' && (s[0] == ' ' || s[0] == '\n' || s[0] == '\t' || s[0] == '\r') {
		s = s[1:]
	}
	return s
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
	for i, depth := 1, 1; i < len(s); {
		c := s[i]
		i++
		switch c {
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth == 0 {
				return i
			}
		case '"':
			if i = stringEnd(s, i); i < 0 {
				return -1
			}
		}
	}
	return -1
}

// stringEnd returns the index after the quote that ends a string whose content begins at i, or -1.
func stringEnd(s string, i int) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	for ; i < len(s); i++ {
		for ; i+8 <= len(s); i += 8 { // skips to the next quote or backslash
			w := binary.LittleEndian.Uint64([]byte(s[i : i+8]))
			if found := (((w ^ '"'*ones) - ones) | ((w ^ '\\'*ones) - ones)) &^ w & highs; found != 0 {
				i += bits.TrailingZeros64(found) / 8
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
