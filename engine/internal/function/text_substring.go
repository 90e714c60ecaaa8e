package function

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/match"
)

// substring returns the characters of s from position from on. Positions count from 1, and negative
// ones from the end.
func substring(s string, from int64) string {
	switch {
	case from > 0:
		return skip(s, from-1)
	case from == 0 || -from < 0:
		return ""
	}
	tail := takeLast(s, -from)
	if len(tail) == len(s) && -from > length(s) {
		return ""
	}
	return tail
}

// trimPart returns an overload of TRIM(part FROM s). It removes part from the start or end of s as
// often as it is there. If the last argument is false, it removes all characters of part instead,
// like the overload with two arguments.
func trimPart(characters func(s, part string) string, start, end bool) Overload {
	return fn3(func(s, part string, whole bool) string {
		if !whole || part == "" {
			return characters(s, part)
		}
		for start && strings.HasPrefix(s, part) {
			s = s[len(part):]
		}
		for end && strings.HasSuffix(s, part) {
			s = s[:len(s)-len(part)]
		}
		return s
	})
}

func substringIndex(s, sep string, n int64) string {
	if n == 0 || sep == "" {
		return ""
	}
	if n > 0 {
		end := 0
		for ; n > 0; n-- {
			i := match.Index(s[end:], sep)
			if i < 0 {
				return s
			}
			end += i + len(sep)
		}
		return s[:end-len(sep)]
	}
	start := len(s) + len(sep)
	for ; n < 0; n++ {
		i := strings.LastIndex(s[:start-len(sep)], sep)
		if i < 0 {
			return s
		}
		start = i + len(sep)
	}
	return s[start:]
}

func splitPart(s, sep string, n int64) string {
	if n == 0 {
		return ""
	}
	if sep == "" {
		if n == 1 || n == -1 {
			return s
		}
		return ""
	}
	for ; n > 1; n-- {
		i := match.Index(s, sep)
		if i < 0 {
			return ""
		}
		s = s[i+len(sep):]
	}
	if n > 0 {
		s, _, _ = strings.Cut(s, sep)
		return s
	}
	for ; n < -1; n++ {
		i := strings.LastIndex(s, sep)
		if i < 0 {
			return ""
		}
		s = s[:i]
	}
	if i := strings.LastIndex(s, sep); i >= 0 {
		return s[i+len(sep):]
	}
	return s
}

// locate returns the first position of part in s at or after from, or 0. Positions are counted in
// characters from 1.
func locate(part, s string, from int64) int64 {
	if from < 1 || from > 1 && from-1 > length(s) {
		return 0
	}
	rest := skip(s, from-1)
	i := match.Index(rest, part)
	if i < 0 {
		return 0
	}
	return from + length(rest[:i])
}

func findInSet(s, list string) int64 {
	if list == "" || strings.Contains(s, ",") {
		return 0
	}
	n := int64(0)
	for item := range strings.SplitSeq(list, ",") {
		n++
		if item == s {
			return n
		}
	}
	return 0
}

// ord returns the bytes of s as one number.
func ord(s string) (n int64) {
	for i := range len(s) {
		n = n<<8 | int64(s[i])
	}
	return n
}

func firstOrd(s string) int64 {
	if s == "" {
		return 0
	}
	return ord(s[:width(s)])
}

// codePoint returns the number of the first character in Unicode.
func codePoint(s string) int64 {
	if s == "" {
		return 0
	}
	r, _ := utf8.DecodeRuneInString(s)
	return int64(r)
}

func byteCounts(r []int64, a []string) {
	for i, x := range a {
		r[i] = int64(len(x))
	}
}

func startsWith(r []bool, a, parts []string) {
	for i, x := range a {
		r[i] = match.HasPrefix(x, parts[i])
	}
}

func endsWith(r []bool, a, parts []string) {
	for i, x := range a {
		r[i] = match.HasSuffix(x, parts[i])
	}
}

// trimCharacters returns an overload of TRIM(s, characters), for the start or the end of s.
func trimCharacters(start, end bool) Overload {
	return prepared(func() Overload {
		var set characterSet
		return fn2(func(s, characters string) string {
			set.choose(characters)
			for start && s != "" && set.bytes[s[0]] {
				r, w := utf8.DecodeRuneInString(s)
				if !set.confirms(r) {
					break
				}
				s = s[w:]
			}
			for end && s != "" && set.bytes[s[len(s)-1]] {
				r, w := utf8.DecodeLastRuneInString(s)
				if !set.confirms(r) {
					break
				}
				s = s[:len(s)-w]
			}
			return s
		})
	})
}

// characterSet has the characters of a string. The zero value has none.
type characterSet struct {
	text  []byte
	bytes [256]bool // the ASCII members, and all other bytes if a member is not ASCII
}

func (c *characterSet) choose(characters string) {
	if characters == string(c.text) {
		return
	}
	c.text = append(c.text[:0], characters...)
	clear(c.bytes[:])
	for _, b := range c.text {
		c.bytes[min(b, utf8.RuneSelf)] = true
	}
	for b := utf8.RuneSelf; b < len(c.bytes) && c.bytes[utf8.RuneSelf]; b++ {
		c.bytes[b] = true
	}
}

// confirms reports whether a character is a member, given that one of its bytes is in c.bytes.
func (c *characterSet) confirms(r rune) bool {
	return r < utf8.RuneSelf || bytes.ContainsRune(c.text, r)
}
