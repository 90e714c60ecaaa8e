package syntax

import (
	"cmp"
	"slices"
	"strings"
)

// Edit replaces the bytes of a text from lo up to hi.
type Edit struct {
	Lo, hi int
	text   string
}

// Replacing returns the edit that replaces the tokens from first to last.
func (s *Tokens) Replacing(first, last int, text string) Edit {
	return Edit{s.Pos(first), int(s.Token(last).End), text}
}

// After returns the edit that inserts a text after token i.
func (s *Tokens) After(i int, text string) Edit {
	if s.TouchesNext(i) && s.Kind(i+1) == WordToken {
		text += " "
	}
	return Edit{int(s.Token(i).End), int(s.Token(i).End), text}
}

// TouchesNext reports whether there is no space after token i.
func (s *Tokens) TouchesNext(i int) bool { return int(s.Token(i).End) == s.Pos(i+1) }

// Edited is Text with some edits. Of those that overlap, the first one counts.
func (q *Query) Edited(edits []Edit) string {
	byPosition := func(a, b Edit) int { return cmp.Or(cmp.Compare(a.Lo, b.Lo), cmp.Compare(a.hi, b.hi)) }
	var text strings.Builder
	from := q.Pos(q.Lo)
	for _, e := range slices.Compact(slices.SortedStableFunc(slices.Values(edits), byPosition)) {
		if e.Lo >= from {
			text.WriteString(q.Source[from:e.Lo] + e.text)
			from = e.hi
		}
	}
	return text.String() + q.Source[from:q.Token(q.Hi-1).End]
}

// Prefixing returns the edit that inserts a text before token i.
func (s *Tokens) Prefixing(i int, text string) Edit { return Edit{s.Pos(i), s.Pos(i), text} }
