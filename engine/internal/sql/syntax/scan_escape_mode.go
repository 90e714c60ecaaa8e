package syntax

import (
	"errors"
	"slices"
	"strings"
)

// escapeMode says where a statement ends, and whether backslashes escape in its strings.
type escapeMode struct {
	end       int  // the end of the statement; that of the text if the semicolon is missing
	escapes   bool // a backslash escapes the quote after it
	ambiguous bool // the statement parses in both modes
}

// usesEscapes says whether a backslash escapes the quote after it in the strings of a statement.
func usesEscapes(text string, d Dialect) (escapes bool, err error) {
	backslash := d.Rules().backslash
	if backslash != backslashGuessed || !strings.Contains(text, `\'`) && !strings.Contains(text, `\"`) {
		return backslash == backslashEscapes, nil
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
	backslash := s.Dialect.Rules().backslash
	p.dialect, e.dialect = s.Dialect, s.Dialect
	p.escapes = backslash == backslashEscapes
	p.read(text, s.Shell)
	plain := escapeMode{end: p.pos, escapes: p.escapes}
	if !p.ambiguous || backslash == backslashPlain {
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
	case p.invalid || last && !complete(p) || s.refute(text, last):
		e.read(text, s.Shell)
		if !e.invalid {
			return escapeMode{end: e.pos, escapes: true}
		}
	case !complete(p): // more lines may close the string
	case complete(e):
		_, err := parseAs(text[:e.pos], Limits{}, s.Dialect, true, (*Tokens).statement)
		if err == nil && e.fits(lines) {
			return escapeMode{end: max(p.pos, e.pos), ambiguous: true}
		}
	}
	return plain
}

// refute reports whether the text cannot be SQL in the plain mode, because of the words after the
// first string in which a backslash stands before a quote: 'it\' s '.
func (s *Splitter) refute(text string, last bool) bool {
	p := &s.plain
	if s.asked || p.doubt.end == 0 {
		return s.refuted
	}
	after, suspect, complete := probeAfter(text, p.doubt.end, p.depth)
	if !complete && !last {
		return false
	}
	// The values of the strings must not matter.
	before := text[:p.doubt.start] + "'1'"
	_, failed := parseAs(before+after, Limits{}, s.Dialect, false, (*Tokens).statement)
	var at *Error
	s.asked = true
	s.refuted = errors.As(failed, &at) && at.Pos >= len(before) && at.Pos < len(before)+suspect
	return s.refuted
}

// probeTokens is more than the parser looks ahead to tell a keyword from a name.
const probeTokens = 32

// probeAfter returns the tokens of text from byte pos on, up to the next string, which becomes '1'.
// It closes their parentheses, and the depth ones that are open before.
//
// Only an error in the first suspect bytes, which have one or two tokens, refutes the text. The
// other tokens are there because NULLS, for example, is an error without FIRST or LAST after it.
// complete is false if more lines may add such tokens.
func probeAfter(text string, pos, depth int) (probe string, suspect int, complete bool) {
	l := lexer{text: text, pos: pos}
	closers := []byte(strings.Repeat(")", depth))
	complete = true
	for n := 0; n < probeTokens; n++ {
		gap := l.pos
		unclosed := l.skip() != nil
		if unclosed || l.pos == len(text) {
			// What follows a comment with a quote is no evidence: it may be the end of a string.
			end := l.pos
			if unclosed {
				end = len(text)
			}
			complete = strings.ContainsAny(text[gap:end], `'"`)
			break
		}
		if n > 1 && strings.ContainsAny(text[gap:l.pos], `'"`) {
			break
		}
		t, ok := l.nextOrString()
		if !ok || t.kind == semiToken {
			break
		}
		if t.pos > int32(gap) {
			probe += " "
		}
		if t.kind == stringToken {
			probe += " '1'"
		} else {
			probe += text[t.pos:t.end]
		}
		if n == 0 || n == 1 && (t.kind == wordToken || t.kind == stringToken) {
			suspect = len(probe)
		}
		if t.kind == stringToken {
			break
		}
		if t.kind.opens() {
			closers = append(closers, ")]}"[strings.IndexByte("([{", text[t.pos])])
		} else if t.kind == closeToken && len(closers) > 0 {
			closers = closers[:len(closers)-1]
		}
	}
	slices.Reverse(closers)
	return probe + string(closers), suspect, complete
}

// nextOrString is next after skip, but it does not read a string, which need not be closed yet.
func (l *lexer) nextOrString() (t token, ok bool) {
	if l.at(0) == '\'' {
		return l.tok(stringToken, l.pos), true
	}
	t, err := l.next()
	return t, err == nil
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
