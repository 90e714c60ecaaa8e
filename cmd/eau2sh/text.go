package main

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/jedib0t/go-pretty/v6/text"
)

// appendValid appends s. Every byte that is not UTF-8 becomes U+FFFD.
func appendValid(b []byte, s string) []byte {
	if utf8.ValidString(s) {
		return append(b, s...)
	}
	for _, r := range s {
		b = utf8.AppendRune(b, r)
	}
	return b
}

// appendVisible appends s. Characters that a terminal would obey or hide become escapes, such as
// \n, \x1b and \u202e. Bytes that are not UTF-8 become U+FFFD.
func appendVisible(b []byte, s string) []byte {
	for _, r := range s {
		b = appendVisibleRune(b, r)
	}
	return b
}

func appendVisibleRune(b []byte, r rune) []byte {
	const hex = "0123456789abcdef"
	switch {
	case r >= ' ' && r < 0x7f:
		return append(b, byte(r))
	case r == '\n':
		return append(b, `\n`...)
	case r == '\t':
		return append(b, `\t`...)
	case r == '\r':
		return append(b, `\r`...)
	case r < 0x80:
		return append(b, '\\', 'x', hex[r>>4], hex[r&15])
	case isUnsafe(r):
		return append(b, '\\', 'u', hex[r>>12&15], hex[r>>8&15], hex[r>>4&15], hex[r&15])
	}
	return utf8.AppendRune(b, r)
}

// isUnsafe reports whether a character beyond ASCII would disturb a terminal: control characters,
// line and paragraph separators, and changes of direction. All of them have four hexadecimal
// digits.
func isUnsafe(r rune) bool {
	switch {
	case r < 0xa0, r >= 0x2028 && r <= 0x202e, r >= 0x2066 && r <= 0x2069, r == 0x200e, r == 0x200f, r == 0x061c, r == 0xfeff:
		return true
	}
	return false
}

// displayWidth returns the number of columns that s takes in a terminal. s must have no control
// characters.
func displayWidth(s string) int {
	for i := range len(s) {
		if s[i] >= 0x80 {
			return text.StringWidthWithoutEscSequences(s)
		}
	}
	return len(s)
}

// fit returns s with visible characters, in at most limit columns. If s is longer, the result ends
// in an ellipsis. fit looks only at as much of s as it needs. A limit of 0 means no limit.
func fit(s string, limit int) string {
	if limit <= 0 {
		return string(appendVisible(nil, s))
	}
	var b []byte
	width, end := 0, 0 // end is where b and an ellipsis fit
	for _, r := range s {
		before := len(b)
		b = appendVisibleRune(b, r)
		w := len(b) - before
		if r >= 0xa0 && w > 1 && b[before] != '\\' {
			w = text.RuneWidth(r)
		}
		if width+w > limit {
			return string(b[:end]) + "…"
		}
		width += w
		if width < limit {
			end = len(b)
		}
	}
	return string(b)
}

// wrap breaks s, which has only visible characters, into at most n lines of a width: after an
// escaped line break, a comma or a space if it can. Later lines are indented like the first. cut
// says that the last one ends in an ellipsis.
func wrap(s string, width, n int) (wrapped string, cut bool) {
	indent := strings.Repeat(" ", min(width/2, len(s)-len(strings.TrimLeft(s, " "))))
	var lines []string
	for {
		line := fit(s, width)
		head := strings.TrimSuffix(line, "…")
		if cut = line != s; !cut || len(lines) == n-1 || len(head) <= len(indent) {
			return strings.Join(append(lines, line), "\n"), cut
		}
		if i := strings.Index(head, `\n`); i >= 0 {
			head = head[:i+2]
		} else if i := strings.LastIndex(head, ", "); i > len(head)/2 {
			head = head[:i+2]
		} else if i := strings.LastIndexByte(head, ' '); i > len(head)/2 {
			head = head[:i+1]
		}
		lines, s = append(lines, head), indent+s[len(head):]
	}
}

// plural returns "1 row", "2,000 rows".
func plural(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return thousands(n) + " " + noun
}

// thousands returns n with commas between groups of three digits.
func thousands(n int64) string {
	s := []byte{}
	digits := []byte(strings.TrimPrefix(itoa(n), "-"))
	for i, d := range digits {
		if i > 0 && (len(digits)-i)%3 == 0 {
			s = append(s, ',')
		}
		s = append(s, d)
	}
	if n < 0 {
		return "-" + string(s)
	}
	return string(s)
}

// isWordRune reports whether a character may be in an unquoted name.
func isWordRune(r rune) bool {
	return r == '_' || r == '$' || unicode.IsLetter(r) || unicode.IsDigit(r)
}

// visibleLines returns s as appendVisible does, but keeps line breaks and tabs.
func visibleLines(s string) string {
	var b []byte
	for _, r := range s {
		if r == '\n' || r == '\t' {
			b = append(b, byte(r))
		} else {
			b = appendVisibleRune(b, r)
		}
	}
	return string(b)
}

// Styles of text in a terminal.
const (
	bold    = "1"
	dim     = "2"
	red     = "31"
	green   = "32"
	yellow  = "33"
	magenta = "35"
	cyan    = "36"
)

// styled returns s in a style, if there is one and the terminal has colours.
func styled(color bool, style, s string) string {
	if !color || style == "" {
		return s
	}
	return "\x1b[" + style + "m" + s + "\x1b[0m"
}
