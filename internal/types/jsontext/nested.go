package jsontext

import (
	"strings"
	"unicode/utf8"
)

// BeginsNested reports whether s begins like an object or an array.
func BeginsNested(s string) bool {
	s = trimLeft(s)
	return s != "" && (s[0] == '{' || s[0] == '[')
}

// AppendNested appends an object or array in JSON, without white space. Numbers that JSON does not
// have become null, and bytes that are not UTF-8 become U+FFFD. If s is not JSON otherwise, it is
// appended as a string.
func AppendNested(b []byte, s string) []byte {
	if !utf8.ValidString(s) {
		s = string([]rune(s))
	}
	start := len(b)
	end, state := Scan(s, func(lo, hi int) bool {
		token := s[lo:hi]
		switch {
		case token == "NaN" || token == "Infinity" || token == "-Infinity":
			token = "null"
		case !isToken(token):
			return false
		}
		b = append(b, token...)
		return true
	})
	if state != Whole || strings.Trim(s[end:], blanks) != "" {
		return AppendString(b[:start], s)
	}
	return b
}

// isToken reports whether a token of Scan is valid in JSON.
func isToken(s string) bool {
	switch {
	case s[0] == '"':
		return Valid(s)
	case endsWord(s[0]), s == "true", s == "false", s == "null":
		return true
	}
	return IsNumber(s)
}

// IsNumber reports whether s is a number in JSON.
func IsNumber(s string) bool { return numberEnd(s, 0) == len(s) }
