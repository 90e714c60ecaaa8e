package syntax

import (
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
)

// Segment is a parameter of a piece of SQL, or some of its text.
type Segment struct {
	Text string
	Pos  int // the position in the piece
	Arg  int // the index of the parameter's value; -1 for a text
}

// Embed cuts an expression or a query at its parameters, so that it can stand in another statement.
// There it affects nothing around it: its parentheses match, it ends in no comment, and its strings
// have one reading. names are those of its values, with "" for one without a name.
func (d Dialect) Embed(text string, names []string) (parts []Segment, err error) {
	s, end, err := d.scanPiece(text, argsCalled(names))
	if err != nil {
		return nil, err
	}
	from := 0
	for i := range end {
		part := Segment{Text: s.unambiguous(i), Pos: s.Pos(i), Arg: -1}
		if s.kind(i) == paramToken {
			part.Arg = s.Args[i].Index
		} else if part.Text == "" {
			continue
		}
		parts = append(parts, Segment{text[from:part.Pos] + s.gapAfter(i-1), from, -1}, part)
		from = int(s.token(i).end)
		parts = append(parts, Segment{s.gapAfter(i), from, -1})
	}
	return append(parts, Segment{text[from:s.token(end-1).end], from, -1}), nil
}

func argsCalled(names []string) []Arg {
	args := make([]Arg, len(names))
	for i, name := range names {
		args[i].Name = name
	}
	return args
}

// scanPiece returns the tokens of a piece of SQL, and their number without semicolons at the end.
func (d Dialect) scanPiece(text string, args []Arg) (s *Tokens, end int, err error) {
	escapes, err := usesEscapes(text, d)
	if err == nil {
		s, err = scan(text, Limits{args: &args}, d, escapes)
	}
	if err != nil {
		_, err = syntaxError[Statement](nil, err)
		return nil, 0, err
	}
	for i := range len(s.all) - 1 {
		if s.kind(i) == semiToken {
			continue
		} else if i > end {
			return nil, 0, s.CodedErrorf(sqlstate.SyntaxError, i, "", "more than one statement")
		}
		end++
	}
	if end == 0 {
		return nil, 0, s.CodedErrorf(sqlstate.SyntaxError, -1, "", "the SQL text is empty")
	}
	return s, end, nil
}

// unambiguous returns another spelling of token i if the meaning of its backslashes depends on the
// rest of the statement, and else "".
func (s *Tokens) unambiguous(i int) string {
	switch {
	case s.Dialect.Rules().backslash != backslashGuessed || !strings.Contains(s.raw(i), `\`):
	case s.kind(i) == stringToken:
		return QuoteString(s.value(i))
	case s.kind(i) == doubleQuotedToken:
		return sqltext.QuoteName(s.value(i))
	}
	return ""
}

// gapAfter returns a blank if token i and the next could become one when either is replaced.
func (s *Tokens) gapAfter(i int) string {
	mayJoin := func(i int) bool {
		k := s.kind(i)
		return s.isName(i) || k == numberToken || s.isFile(i)
	}
	mayGoOn := mayJoin(i) || s.kind(i) == colonToken // x[:?] must not become x[:$1]
	if s.touchesNext(i) && mayGoOn && mayJoin(i+1) {
		return " "
	}
	return ""
}

// EmbedType is Embed for a text that must be one type.
func (d Dialect) EmbedType(text string) (string, error) {
	s, end, err := d.scanPiece(text, nil)
	if err != nil {
		return "", err
	}
	t, err := s.parseType(0)
	if err != nil {
		return "", err
	} else if t.Hi+1 != end {
		return "", s.CodedErrorf(sqlstate.SyntaxError, t.Hi+1, "", "unexpected %s after a type", s.raw(t.Hi+1))
	}
	return s.between(0, end), nil
}
