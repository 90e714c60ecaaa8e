package function

import (
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// prettyJSON appends s with a line for each member and element, indented by four spaces a level.
func prettyJSON(dst []byte, s string) ([]byte, error) {
	if !jsontext.Valid(s) {
		return nil, errNull
	}
	depth, opened := 0, false // opened says that a bracket has no member yet
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c <= ' ' {
			continue
		}
		closes := c == '}' || c == ']'
		if closes {
			depth--
		}
		if closes != opened {
			dst = appendLine(dst, depth)
		}
		opened = c == '{' || c == '['
		dst = append(dst, c)
		switch {
		case opened:
			depth++
		case c == ',':
			dst = appendLine(dst, depth)
		case c == ':':
			dst = append(dst, ' ')
		case c == '"':
			end := jsontext.StringEnd(s, i)
			dst, i = append(dst, s[i+1:end]...), end-1
		}
		if len(dst) > vector.MaxString {
			return nil, vector.ErrTooLong
		}
	}
	return dst, nil
}

func appendLine(dst []byte, depth int) []byte {
	dst = append(dst, '\n')
	for range depth {
		dst = append(dst, "    "...)
	}
	return dst
}
