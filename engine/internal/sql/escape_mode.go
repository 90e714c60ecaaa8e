package sql

import (
	"errors"
	"strings"
)

// escapeMode says where a statement ends, and whether backslashes escape in its strings.
type escapeMode struct {
	end       int  // of the statement; that of the text if the semicolon is missing
	escapes   bool // a backslash escapes the quote after it
	ambiguous bool // it parses in both modes
}

// usesEscapes says whether a backslash escapes the quote after it in the strings of a statement.
func usesEscapes(text string, d Dialect) (escapes bool, err error) {
	if d != Standard || !strings.Contains(text, `\'`) && !strings.Contains(text, `\"`) {
		return d == MySQL, nil
	}
	s := Splitter{Dialect: d}
	r := s.read(text, true)
	if r.ambiguous {
		return false, NewError(text, s.plain.doubt.start, "this string may end at the quote after a backslash, or later",
			`use parameters for values, or write E'…', where \\ is a backslash and \' a quote`, nil)
	}
	return r.escapes, nil
}

// read finds the first statement of text. last means that no more lines follow.
//
// In the standard, a backslash is a character like others, so '\' is a string. In MySQL it escapes
// the next character, and many scripts rely on that: 'it\'s'. If the strings of a statement end at
// different places in these two modes, the plain one is used, unless it cannot be SQL. The reason
// must be in the text around the strings. Otherwise, whoever chooses the values of a statement that
// a program writes, with quotes doubled, could choose the mode, and inject SQL through a value. If
// the statement parses in both modes, it is refused.
func (s *Splitter) read(text string, last bool) escapeMode {
	p, e := &s.plain, &s.escaped
	p.escapes, p.postgres = s.Dialect == MySQL, s.Dialect == Postgres
	p.read(text, s.Shell)
	plain := escapeMode{end: p.pos, escapes: p.escapes}
	if !p.ambiguous || s.Dialect == Postgres {
		return plain
	}
	// The decision must not depend on how many lines are already there.
	lines := text
	if p.ended {
		if i := strings.IndexByte(text[p.pos:], '\n'); i >= 0 {
			lines = text[:p.pos+i+1]
		}
	}
	e.escapes = true
	e.read(lines, s.Shell)
	complete := func(c *stmtScanner) bool { return c.ended || last && c.quote == 0 && c.parens == 0 }
	switch {
	case e.invalid:
	case p.invalid || last && !complete(p) || s.refute(text):
		if e.read(text, s.Shell); !e.invalid {
			return escapeMode{end: e.pos, escapes: true}
		}
	case !complete(p): // more lines may close the string
	case complete(e):
		if _, err := parseAs(text[:e.pos], Limits{}, s.Dialect, true); err == nil && e.fits(lines) {
			return escapeMode{end: max(p.pos, e.pos), ambiguous: true}
		}
	}
	return plain
}

// refute reports whether the text cannot be SQL in the plain mode, because of the words after the
// first string in which a backslash stands before a quote: 'it\' s '.
func (s *Splitter) refute(text string) bool {
	p := &s.plain
	if s.asked || p.doubt.end == 0 {
		return s.refuted
	}
	l := lexer{text: text, pos: p.doubt.end}
	first, err := l.next()
	if err != nil || first.kind == eof || first.kind == semi {
		return false
	}
	// The values of the strings must not matter.
	probe := text[:p.doubt.start] + "'1'"
	from := len(probe)
	probe += text[p.doubt.end:l.pos]
	if err := l.skip(); err == nil && l.pos < len(text) {
		s.asked = true
		switch c := text[l.pos]; {
		case c == '\'':
			probe += " '1'"
		case isWordStart(c):
			if next, err := l.next(); err == nil {
				probe += " " + text[next.pos:next.end]
			}
		}
	}
	_, failed := parseAs(probe+strings.Repeat(")", p.depth), Limits{}, s.Dialect, false)
	var at *Error
	s.refuted = errors.As(failed, &at) && at.Pos >= from && at.Pos < len(probe)
	return s.refuted
}

// fits reports whether the statements that follow on the line can be read in the same way.
func (c stmtScanner) fits(text string) bool {
	for c.ended {
		c.ended = false
		c.pos++
		c.read(text, false)
	}
	return c.quote == 0 && !c.invalid
}
