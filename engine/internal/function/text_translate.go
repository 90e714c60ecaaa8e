package function

import (
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

var translation = prepared(func() Overload { return text3(new(translator).append) })

// translator has the replacements for the last arguments of TRANSLATE.
type translator struct {
	from, to []byte
	ascii    [utf8.RuneSelf]rune
	others   map[rune]rune // nil before the first row
}

// These stand in a translator in place of a character.
const (
	keptRune    = -1
	droppedRune = -2
)

// prepare makes t replace each character of from by the one at its place in to. The first place of
// a character counts.
func (t *translator) prepare(from, to string) {
	t.from, t.to = append(t.from[:0], from...), append(t.to[:0], to...)
	if t.others == nil || len(t.others) > 256 { // a large map is slow to clear
		t.others = map[rune]rune{}
	}
	clear(t.others)
	for i := range t.ascii {
		t.ascii[i] = keptRune
	}
	for _, r := range from {
		with, size := utf8.DecodeRuneInString(to)
		to = to[size:]
		if size == 0 {
			with = droppedRune
		}
		switch {
		case t.replacement(r) != keptRune:
		case r < utf8.RuneSelf:
			t.ascii[r] = with
		default:
			t.others[r] = with
		}
	}
}

func (t *translator) replacement(r rune) rune {
	if r < utf8.RuneSelf {
		return t.ascii[r]
	}
	if with, ok := t.others[r]; ok {
		return with
	}
	return keptRune
}

func (t *translator) append(dst []byte, s, from, to string) ([]byte, error) {
	if t.others == nil || string(t.from) != from || string(t.to) != to {
		t.prepare(from, to)
	}
	for s != "" {
		r, size := utf8.DecodeRuneInString(s)
		if with := t.replacement(r); with == keptRune {
			dst = append(dst, s[:size]...)
		} else if with != droppedRune {
			dst = utf8.AppendRune(dst, with)
		}
		s = s[size:]
	}
	return dst, nil
}

// stripAccents appends the canonical decomposition of s without its marks. Syllables of Hangul stay
// composed.
func stripAccents(dst []byte, s string) ([]byte, error) {
	for s != "" {
		if s[0] < utf8.RuneSelf {
			dst, s = append(dst, s[0]), s[1:]
			continue
		}
		r, size := utf8.DecodeRuneInString(s)
		parts := s[:size]
		if r != utf8.RuneError {
			if d := norm.NFD.PropertiesString(parts).Decomposition(); d != nil {
				parts = stringOf(d)
			}
		}
		for parts != "" {
			part, n := utf8.DecodeRuneInString(parts)
			if !unicode.IsMark(part) {
				dst = append(dst, parts[:n]...)
			}
			parts = parts[n:]
		}
		s = s[size:]
	}
	return dst, nil
}
