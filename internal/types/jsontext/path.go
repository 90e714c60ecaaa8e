package jsontext

import (
	"fmt"
	"iter"
	"strconv"
	"strings"
)

// Members returns the members of an object or array, as they are written. A member of an array has
// the key "". There are none if s is neither, or after the first syntax error.
func Members(s string) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) { members(s, yield) }
}

// members passes the Members of s to yield. It returns the rest of s after them.
func members(s string, yield func(key, value string) bool) (rest string) {
	c := NewCursor(s)
	for {
		if key, value := c.Next(); value == "" || !yield(key, value) {
			return c.rest
		}
	}
}

// Len returns the number of members of an object or array, and 0 for other values.
func Len(s string) int64 {
	n := int64(0)
	for range Members(s) {
		n++
	}
	return n
}

// Path is the way from a value to a part of it.
type Path []Step

// Step leads to a member of an object, or to an element of an array.
type Step struct {
	Key   string // an object's key
	Index int64  // an array index: from 0, or from the end if negative
	Array bool
}

// String returns p as ParsePath reads it. Equal paths give equal strings.
func (p Path) String() string {
	b := []byte{'$'}
	for _, s := range p {
		switch {
		case s.Array:
			b = append(strconv.AppendInt(append(b, '['), s.Index, 10), ']')
		case s.Key == "" || s.Key == "*" || strings.ContainsAny(s.Key, `.["`):
			b = AppendString(append(b, '.'), s.Key)
		default:
			b = append(append(b, '.'), s.Key...)
		}
	}
	return string(b)
}

// maxSteps limits a Path, because each step looks for the end of the value that it finds.
const maxSteps = 1000

// ParsePath reads a path such as $.a.b[0], $."a b" or $[-1]. A text without $ is the name of a
// member.
func ParsePath(s string) (Path, error) {
	rest, ok := strings.CutPrefix(s, "$")
	if !ok {
		return Path{{Key: s}}, nil
	}
	var p Path
	for rest != "" {
		if len(p) == maxSteps {
			return nil, fmt.Errorf("a path has more than %d steps", maxSteps)
		}
		var next Step
		n := -1
		if strings.HasPrefix(rest, `."`) {
			n = end(rest[1:])
		}
		switch {
		case n > 0:
			next.Key, rest = Text(rest[1:n+1]), rest[n+1:]
		case rest[0] == '.':
			if n = strings.IndexAny(rest[1:], ".["); n < 0 {
				n = len(rest) - 1
			}
			next.Key, rest = rest[1:n+1], rest[n+1:]
			ok = next.Key != "" && next.Key != "*" && next.Key[0] != '"'
		default:
			var inside string
			var err error
			inside, rest, ok = strings.Cut(rest, "]")
			next.Index, err = strconv.ParseInt(strings.TrimPrefix(strings.TrimPrefix(inside, "["), "#"), 10, 64)
			ok, next.Array = ok && inside[0] == '[' && err == nil, true
		}
		if !ok {
			return nil, fmt.Errorf(`bad path '%s': a path is $.name, $.list[0] or $."a name"`, s)
		}
		p = append(p, next)
	}
	return p, nil
}

// Find returns the part of s at the end of p, as it is written. ok is false if there is none.
func (p Path) Find(s string) (part string, ok bool) {
	part, ok, _ = p.Search(s)
	return part, ok
}

// Search is Find. broken says that the search ended at a syntax error.
func (p Path) Search(s string) (part string, ok, broken bool) {
	s = Trim(s)
	if len(p) == 0 {
		ok = end(s) == len(s) && s != ""
		return s, ok, !ok
	}
	for _, next := range p {
		left := next.Index
		if left < 0 {
			left += Len(s)
		}
		c := NewCursor(s)
		for ; ; left-- {
			key, value := c.Next()
			if value == "" {
				return "", false, c.broken(s)
			}
			if next.Array && key == "" && left == 0 || !next.Array && key != "" && c.name(key) == next.Key {
				s = value
				break
			}
		}
	}
	return s, true, false
}

// Trim returns s without the blanks around it.
func Trim(s string) string {
	if s != "" && min(s[0], s[len(s)-1]) <= ' ' {
		return strings.Trim(s, blanks)
	}
	return s
}
