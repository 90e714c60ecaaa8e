package sql

import (
	"cmp"
	"slices"
	"strings"
)

// edit replaces the bytes of a text from lo up to hi.
type edit struct {
	lo, hi int
	text   string
}

// replacing returns the edit that replaces the tokens from first to last.
func (s *tokens) replacing(first, last int, text string) edit {
	return edit{s.pos(first), int(s.tok(last).end), text}
}

// after returns the edit that inserts a text after token i.
func (s *tokens) after(i int, text string) edit {
	if s.touchesNext(i) && s.kind(i+1) == word {
		text += " "
	}
	return edit{int(s.tok(i).end), int(s.tok(i).end), text}
}

// touchesNext reports whether there is no space after token i.
func (s *tokens) touchesNext(i int) bool { return int(s.tok(i).end) == s.pos(i+1) }

// edited is Text with some edits. Of those that overlap, the first one counts.
func (q *Query) edited(edits []edit) string {
	byPosition := func(a, b edit) int { return cmp.Or(cmp.Compare(a.lo, b.lo), cmp.Compare(a.hi, b.hi)) }
	var text strings.Builder
	from := q.pos(q.lo)
	for _, e := range slices.Compact(slices.SortedStableFunc(slices.Values(edits), byPosition)) {
		if e.lo >= from {
			text.WriteString(q.text[from:e.lo] + e.text)
			from = e.hi
		}
	}
	return text.String() + q.text[from:q.tok(q.hi-1).end]
}

// prefixing returns the edit that inserts a text before token i.
func (s *tokens) prefixing(i int, text string) edit { return edit{s.pos(i), s.pos(i), text} }
