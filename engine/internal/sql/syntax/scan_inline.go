package syntax

import (
	"slices"
	"strings"
)

// Place says where a parameter stands, as far as that matters for the text of its value.
type Place uint8

// The places.
const (
	AsValue   Place = iota
	AsKey           // a number might be taken for the position of a column
	AfterIn         // x IN ?
	AloneInIn       // x IN (?)
	WithinIn        // x IN (1, ?)
)

// Inline returns a statement with what spell returns for each parameter. That may be "" WithinIn,
// for no values.
func (d Dialect) Inline(text string, args []Arg, spell func(Arg, Place) (string, error)) (string, error) {
	s, end, err := d.scanPiece(text, args)
	if err != nil {
		return "", err
	}
	parts := make([]string, end) // each token, with the white space before it
	var open []int               // the parentheses around the token
	from := 0
	for i := range end {
		gap, own := text[from:s.Pos(i)], s.raw(i)
		from = int(s.token(i).end)
		switch kind := s.kind(i); {
		case kind.opens():
			open = append(open, i)
		case kind == closeToken:
			open = open[:len(open)-1]
		case kind == commaToken && isListEmpty(parts[:i]):
			continue
		case kind == paramToken:
			place := s.placeOf(i, open)
			if place == WithinIn && s.kind(i+1) == closeToken && isListEmpty(parts[:i]) {
				place = AloneInIn
			}
			if own, err = spell(s.Args[i], place); err != nil {
				return "", err
			}
		}
		if own != "" {
			parts[i] = gap + own
		} else if s.kind(i-1) == commaToken {
			parts[i-1] = ""
		}
	}
	return strings.Join(parts, ""), nil
}

// isListEmpty reports whether the last token that Inline has written is an opening parenthesis.
func isListEmpty(parts []string) bool {
	for _, part := range slices.Backward(parts) {
		if part != "" {
			return strings.HasSuffix(part, "(")
		}
	}
	return false
}

// placeOf returns the place of the parameter at token i, within some parentheses.
func (s *Tokens) placeOf(i int, open []int) Place {
	inList := len(open) > 0 && s.kind(open[len(open)-1]) == openToken && s.is(open[len(open)-1]-1, "in")
	isQuery := inList && s.is(open[len(open)-1]+1, "select", "with", "from")
	begins := s.kind(i-1) == openToken || s.kind(i-1) == commaToken
	ends := s.kind(i+1) == closeToken || s.kind(i+1) == commaToken
	isElement := begins && ends
	switch {
	case s.is(i-1, "in"):
		return AfterIn
	case inList && isElement && !isQuery:
		return WithinIn
	case s.is(i-1, "by"), s.kind(i-1) == commaToken && s.is(i+1, "asc", "desc", "nulls"):
		return AsKey
	}
	return AsValue
}
