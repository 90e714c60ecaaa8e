package shapes

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/times"
)

// Results of a walk that are no positions in the text.
const (
	broken  = -1
	stopped = -2 // all leaves are found
)

// Add makes t wide enough for a text, of which it keeps nothing. It returns false if the text is no
// JSON. The part before the error counts then.
func (t *Tree) Add(s string) bool {
	end := t.value(&t.root, s, blanks(s, 0), 0)
	return end == stopped || end >= 0 && blanks(s, end) == len(s)
}

// blanks returns the position of the first byte from i on that is no blank.
func blanks(s string, i int) int {
	for i < len(s) && s[i] <= ' ' && (s[i] == ' ' || s[i] == '\n' || s[i] == '\t' || s[i] == '\r') {
		i++
	}
	return i
}

// value adds the value that begins at lo to n, and returns its end.
func (t *Tree) value(n *node, s string, lo, depth int) (hi int) {
	switch {
	case lo >= len(s):
		return broken
	case n.skipped || t.fixed && n.row == t.row: // paths take the first of duplicate keys
		return jsontext.End(s, lo)
	}
	switch c := s[lo]; {
	case c == '"':
		if hi = jsontext.StringEnd(s, lo); hi >= 0 && n.seen&isText == 0 {
			n.seen |= stringClass(s[lo+1 : hi-1])
		}
	case c != '{' && c != '[':
		if hi = n.usualWord(s, lo); hi > lo {
			break
		}
		if hi = jsontext.End(s, lo); hi >= 0 && !n.word(s[lo:hi]) {
			return broken
		}
	case depth == max(maxDepth, t.Depth) && !t.fixed: // the leaves of a declared type may be deeper
		n.seen, hi = ^class(0), jsontext.End(s, lo)
	case c == '{':
		hi = t.object(n, s, lo, depth+1)
	default:
		hi = t.elements(n, s, lo, depth+1)
	}
	n.row, n.lo, n.hi = t.row, lo, hi
	if n.leaf && hi >= 0 {
		if t.left--; t.left == 0 {
			return stopped
		}
	}
	return hi
}

// object is value for an object. Most objects have the keys of the one before, in the same order,
// so it first compares the text with the key that followed last time.
func (t *Tree) object(n *node, s string, i, depth int) int {
	n.seen |= isObject
	if i = blanks(s, i+1); i < len(s) && s[i] == '}' {
		return i + 1
	}
	for expected := &n.first; ; i = blanks(s, i+1) {
		m := *expected
		if m != nil && m.key.begins(s[i:]) {
			i += len(m.key.text)
		} else {
			end := jsontext.End(s, i)
			colon := blanks(s, max(end, 0))
			if end < 0 || s[i] != '"' || colon == len(s) || s[colon] != ':' {
				return broken
			}
			if m = t.member(n, jsontext.Text(s[i:end])); m != ignored && m != n.values {
				*expected = m
				if m.key.text == nil {
					m.key.set(s[i : colon+1])
				}
			}
			i = colon + 1
		}
		if i = blanks(s, i); (m.skipped || !t.fixed && m.seen&isText != 0) && i < len(s) && s[i] == '"' {
			i = jsontext.StringEnd(s, i)
		} else {
			i = t.value(m, s, i, depth)
		}
		if i < 0 {
			return i
		}
		switch i = blanks(s, i); {
		case i < len(s) && s[i] == '}':
			return i + 1
		case i == len(s) || s[i] != ',':
			return broken
		case m != ignored:
			expected = &m.next
		}
	}
}

// elements is value for a list.
func (t *Tree) elements(n *node, s string, i, depth int) int {
	elem := t.list(n)
	n.count, i = 0, blanks(s, i+1)
	if i < len(s) && s[i] == ']' {
		return i + 1
	}
	for ; ; i = blanks(s, i+1) {
		if i = t.value(elem, s, i, depth); i < 0 {
			return i
		}
		n.count++
		switch i = blanks(s, i); {
		case i < len(s) && s[i] == ']':
			return i + 1
		case i == len(s) || s[i] != ',':
			return broken
		}
	}
}

// usualWord returns the end of a short word that begins at lo, if n has had only such values, and
// else lo.
func (n *node) usualWord(s string, lo int) (hi int) {
	switch n.seen {
	case isBool:
		_, hi = readBool(s, lo)
		return hi
	case isFloat, isFloat | isInt:
		_, hi = shortFloat(s, lo)
		return hi
	case isInt:
		if _, hi = shortDigits(s, lo); endsValue(s[hi]) && !hasLeadingZero(s, lo, hi) {
			return hi
		}
	}
	return lo
}

// word adds a value without quotes and brackets to n, and reports whether it is one.
func (n *node) word(s string) bool {
	digits, whole := strings.TrimPrefix(s, "-"), true
	for i := 0; i < len(digits) && whole; i++ {
		whole = digits[i]-'0' <= 9
	}
	switch {
	case whole && digits != "" && (digits[0] != '0' || digits == "0"):
		if len(digits) > 18 {
			if _, err := strconv.ParseInt(s, 10, 64); err != nil {
				n.seen |= isLong
			}
		}
		n.seen |= isInt
	case s == "true" || s == "false":
		n.seen |= isBool
	case jsontext.IsNumber(s) || s == "NaN" || digits == "Infinity": // Python writes NaN and Infinity
		n.seen |= isFloat
	default:
		return s == "null"
	}
	return true
}

// stringClass returns the class of the text between the quotes of a string.
func stringClass(s string) class {
	if len(s) < len("2024-01-31") || s[4] != '-' || s[7] != '-' {
		return isText
	}
	switch t, zoned, ok := times.ParseLocal(s, 0); {
	case !ok:
		return isText
	case zoned:
		return isInstant
	case t.Clock:
		return isTimestamp
	}
	return isDate
}
