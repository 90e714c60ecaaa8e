package syntax

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sorting"
)

// Edit replaces the bytes of a text from lo up to hi.
type Edit struct {
	lo, hi int
	text   string
}

// Replacing returns the edit that replaces the tokens from first to last.
func (s *Tokens) Replacing(first, last int, text string) Edit {
	return Edit{s.Pos(first), int(s.token(last).end), text}
}

// After returns the edit that inserts a text after token i.
func (s *Tokens) After(i int, text string) Edit {
	if s.touchesNext(i) && s.kind(i+1) == wordToken {
		text += " "
	}
	return Edit{int(s.token(i).end), int(s.token(i).end), text}
}

// touchesNext reports whether there is no space after token i.
func (s *Tokens) touchesNext(i int) bool { return int(s.token(i).end) == s.Pos(i+1) }

// Edited is Text with some edits. Of those that overlap, the first one counts.
func (q *Query) Edited(edits []Edit) string {
	byPosition := func(a, b Edit) int { return cmp.Or(cmp.Compare(a.lo, b.lo), cmp.Compare(a.hi, b.hi)) }
	var text strings.Builder
	from := q.Pos(q.Lo)
	for _, e := range slices.Compact(sorting.Sorted(slices.Values(edits), byPosition)) {
		if e.lo >= from {
			text.WriteString(q.Source[from:e.lo] + e.text)
			from = e.hi
		}
	}
	return text.String() + q.Source[from:q.token(q.Hi-1).end]
}

// EditedPart returns the text of a node with those of the edits that lie in it, and whether there
// are any.
func (s *Tokens) EditedPart(n ast.Node, edits []Edit) (text string, changed bool) {
	span := n.Place()
	isOutside := func(e Edit) bool { return e.lo < s.Pos(span.Lo) || e.lo >= int(s.token(span.Hi).end) }
	edits = slices.DeleteFunc(slices.Clone(edits), isOutside)
	return (&Query{Tokens: s, Lo: span.Lo, Hi: span.Hi + 1}).Edited(edits), len(edits) > 0
}

// Expanding returns the edit that replaces a star by a list of columns.
func (s *Tokens) Expanding(star ast.Span, columns []string) Edit {
	text := strings.Join(columns, ", ")
	if s.touchesNext(star.Lo - 1) { // SELECT*FROM
		text = " " + text
	}
	edit := s.After(star.Hi, text)
	edit.lo = s.Pos(star.Lo)
	return edit
}

// Qualifying returns the edit that puts a table before the column at token i, unless it has one.
func (s *Tokens) Qualifying(i int, table string) []Edit {
	if s.kind(i-1) == dotToken {
		return nil
	}
	return []Edit{{s.Pos(i), s.Pos(i), s.Dialect.QuoteName(table) + "."}}
}

// Unqualifying returns the edit that removes the names before the column at token i, if it has any.
func (s *Tokens) Unqualifying(i int) []Edit {
	first := i
	for s.kind(first-1) == dotToken {
		first -= 2
	}
	if first == i {
		return nil
	}
	return []Edit{s.Replacing(first, i-1, "")}
}
