package jsontext

import (
	"encoding/binary"
	"strings"
)

// maxNesting is the depth of arrays and objects up to which a text is valid.
const maxNesting = 10000

// Valid is encoding/json.Valid for a string, and several times as fast.
func Valid(s string) bool {
	i := validEnd(s, 0, maxNesting)
	return i >= 0 && skipBlanks(s, i) == len(s)
}

// validEnd returns the index after the valid value that follows i, or -1.
func validEnd(s string, i, depth int) int {
	i = skipBlanks(s, i)
	switch rest := s[i:]; {
	case rest == "":
		return -1
	case rest[0] == '"':
		return validStringEnd(s, i+1)
	case rest[0] <= '9':
		return numberEnd(s, i)
	case kinds[rest[0]] == opening && depth > 0:
		return validMembersEnd(s, i, depth-1)
	case strings.HasPrefix(rest, "true"), strings.HasPrefix(rest, "null"):
		return i + 4
	case strings.HasPrefix(rest, "false"):
		return i + 5
	}
	return -1
}

// validMembersEnd is validEnd for an array or object.
func validMembersEnd(s string, i, depth int) int {
	bracket := s[i] + 2 // ] or }
	if i = skipBlanks(s, i+1); isAt(s, i, bracket) {
		return i + 1
	}
	for {
		if bracket == '}' {
			if i = skipBlanks(s, i); !isAt(s, i, '"') {
				return -1
			}
			if i = validStringEnd(s, i+1); i < 0 {
				return -1
			}
			if i = skipBlanks(s, i); !isAt(s, i, ':') {
				return -1
			}
			i++
		}
		if i = validEnd(s, i, depth); i < 0 {
			return -1
		}
		if i = skipBlanks(s, i); isAt(s, i, bracket) {
			return i + 1
		} else if !isAt(s, i, ',') {
			return -1
		}
		i++
	}
}

func isAt(s string, i int, c byte) bool { return uint(i) < uint(len(s)) && s[i] == c }

// validStringEnd is validEnd for a string whose content begins at i.
func validStringEnd(s string, i int) int {
	for {
		i = PlainEnd(s, i)
		if isAt(s, i, '"') {
			return i + 1
		}
		if i+1 >= len(s) || s[i] != '\\' {
			return -1
		}
		if _, ok := escapedRune(s[i+1:]); !ok && strings.IndexByte(`"\/bfnrt`, s[i+1]) < 0 {
			return -1
		}
		i += 2
	}
}

// numberEnd is validEnd for a number.
func numberEnd(s string, i int) int {
	if isAt(s, i, '-') {
		i++
	}
	if isAt(s, i, '0') {
		i++
	} else {
		i = digitsEnd(s, i)
	}
	if isAt(s, i, '.') {
		i = digitsEnd(s, i+1)
	}
	if isAt(s, i, 'e') || isAt(s, i, 'E') {
		if isAt(s, i+1, '-') || isAt(s, i+1, '+') {
			i++
		}
		i = digitsEnd(s, i+1)
	}
	return i
}

// digitsEnd returns the index after the digits from start on, or -1 if there are none.
func digitsEnd(s string, start int) int {
	i := start
	for i < len(s) && s[i]-'0' <= 9 {
		i++
	}
	if i == start {
		return -1
	}
	return i
}

// AppendCompact appends a Valid text without the blanks outside its strings.
func AppendCompact(b []byte, s string) []byte {
	if !hasBlank(s) {
		return append(b, s...)
	}
	start := 0 // the offset of the part that is not appended yet
	for i := 0; i < len(s); {
		switch kinds[s[i]] {
		case quote:
			i = stringEnd(s, i+1)
		case blank:
			b = append(b, s[start:i]...)
			i = skipBlanks(s, i)
			start = i
		default:
			i++
		}
	}
	return append(b, s[start:]...)
}

// hasBlank reports whether s may have a blank.
func hasBlank(s string) bool {
	var found uint64
	for ; len(s) >= 8; s = s[8:] {
		w := binary.LittleEndian.Uint64([]byte(s[:8]))
		found |= (w - (' '+1)*ones) &^ w
	}
	return found&highs != 0 || strings.ContainsAny(s, blanks)
}
