package syntax

import "strings"

// Splitter splits a script into statements, which end with a semicolon, while its lines arrive. It
// ignores semicolons in strings, quoted names and comments. The zero value is ready to use.
type Splitter struct {
	// Dialect is that of the next statement. SET dialect changes it.
	Dialect Dialect
	// Shell means that the terminators of other shells end a statement too: \G, \g and \gx.
	Shell bool

	afterCommit *Dialect // nil unless the script has begun a transaction

	plain, escaped stmtScanner
	asked, refuted bool // see refute
}

// Next returns the length of the first statement of script, with the semicolon or word at its end.
// It returns 0 if the end of the statement is missing. Then call Next again with the same text and
// more lines, which it reads from where it stopped. last means that no more lines follow.
func (s *Splitter) Next(script string, last bool) int {
	r := s.read(script, last)
	if r.end == len(script) {
		return 0
	}
	s.follow(script[min(s.plain.first, r.end):r.end])
	*s = Splitter{Dialect: s.Dialect, Shell: s.Shell, afterCommit: s.afterCommit}
	return r.end + max(1, len(endWord(script[r.end:])))
}

// follow sets the dialect that holds after a statement.
func (s *Splitter) follow(text string) {
	n := 0
	for n < len(text) && isWordByte(text[n]) {
		n++
	}
	if !KeywordIn(text[:n], "set", "begin", "start", "commit", "end", "rollback", "abort") {
		return
	}
	st, err := Parser{Dialect: s.Dialect}.Parse(text)
	if err != nil {
		return
	}
	inside := s.afterCommit != nil
	switch st := st.(type) {
	case *Set:
		if len(st.Assignments) != 1 || st.Assignments[0].Name != "dialect" {
			return
		}
		local := st.Assignments[0].Local
		if inside || !local {
			s.Dialect = st.Dialect
		}
		if inside && !local {
			s.afterCommit = new(st.Dialect)
		}
	case *Transaction:
		if !inside && st.Op == Begin {
			s.afterCommit = new(s.Dialect)
		} else if inside && (st.Op == Commit || st.Op == Rollback) {
			s.Dialect, s.afterCommit = *s.afterCommit, nil
		}
	}
}

// endWord returns the \G, \g or \gx that text begins with, or "".
func endWord(text string) string {
	for _, w := range []string{`\G`, `\gx`, `\g`} {
		if strings.HasPrefix(text, w) && (w == `\G` || len(text) == len(w) || !isWordByte(text[len(w)])) {
			return w
		}
	}
	return ""
}

// Blank reports whether the text that Next has read since the last statement has only white space
// and complete comments.
func (s *Splitter) Blank() bool { return !s.plain.nonBlank && s.plain.quote == 0 }

// Split splits a script into statements, and skips those that are empty or have only comments. rest
// is the unfinished end of the script, for which a shell reads more lines: it has no semicolon, or
// an open quote or comment. rest is empty if only white space and complete comments remain.
func Split(script string) (stmts []string, rest string) {
	var s Splitter
	for {
		n := s.Next(script, false)
		if n == 0 {
			break
		}
		if stmt := script[:n-1]; !isBlank(stmt, s.Dialect) {
			stmts = append(stmts, strings.TrimSpace(stmt))
		}
		script = script[n:]
	}
	if s.Blank() {
		return stmts, ""
	}
	return stmts, strings.TrimSpace(script)
}

// Part is a statement of a script, without its semicolon.
type Part struct {
	Text   string
	Offset int // the position of Text in the script, in bytes
}

// Split splits a whole script, which begins in this dialect, into statements. The last one needs no
// semicolon. It skips those that are empty or have only comments.
func (d Dialect) Split(script string) (parts []Part) {
	s := Splitter{Dialect: d}
	for at := 0; at < len(script); {
		n := s.Next(script[at:], true)
		if n == 0 {
			n = len(script) - at + 1
		}
		if text := script[at : at+n-1]; !isBlank(text, s.Dialect) {
			parts = append(parts, Part{text, at})
		}
		at += n
	}
	return parts
}

// isBlank reports whether text has only white space and complete comments.
func isBlank(text string, d Dialect) bool {
	c := stmtScanner{dialect: d}
	c.read(text, false)
	return !c.nonBlank && c.quote == 0
}

// stmtScanner reads a statement up to the semicolon at its end. It can stop after any line.
type stmtScanner struct {
	dialect  Dialect
	escapes  bool // a backslash in a string escapes the next character
	pos      int  // what it has read
	first    int  // the start of the statement, after white space and comments
	quote    byte // the open quote, / in a comment, or 0
	comments int  // how many are open
	start    int  // the start of the open string
	parens   int  // open parentheses
	nonBlank bool // the scanner has seen more than white space and comments
	ended    bool // the semicolon is at pos
	invalid  bool // the text is not SQL, whatever the strings contain
	// ambiguous means that a backslash stands before a quote in a string. doubt is the first such
	// string, without an end if it is open, and depth the number of parentheses around it.
	ambiguous bool
	doubt     span
	depth     int
}

// span is a part of a text.
type span struct{ start, end int }

// read goes on to the end of the statement or text. shell means that \G is such an end.
func (c *stmtScanner) read(text string, shell bool) {
	for c.pos < len(text) && !c.ended {
		if c.quote != 0 {
			c.close(text)
			continue
		}
		if !c.nonBlank {
			c.first = c.pos
		}
		switch b := text[c.pos]; b {
		case ' ', '\t', '\r', '\n', '\f', '\v':
		case ';':
			c.ended, c.invalid = true, c.invalid || c.parens > 0
			return
		case '\'', '"', '`':
			c.quote, c.start, c.nonBlank = b, c.pos, true
		case '$':
			c.nonBlank = true
			if c.dialect.Rules().dollarStrings && dollarTag(text, c.pos) != "" {
				c.quote, c.start = b, c.pos
				c.pos += len(dollarTag(text, c.pos)) - 1
			}
		case '#':
			if !c.dialect.Rules().hashIsOperator && !isPath(text, c.pos) {
				c.line(text)
				continue
			}
			c.nonBlank = true
		case '-':
			if strings.HasPrefix(text[c.pos:], "--") {
				c.line(text)
				continue
			}
			c.nonBlank = true
		case '/':
			if strings.HasPrefix(text[c.pos:], "/*") {
				c.quote, c.comments, c.nonBlank = b, 1, c.nonBlank || !c.dialect.Rules().plainComments && strings.HasPrefix(text[c.pos:], "/*!")
				c.pos++
			} else {
				c.nonBlank = true
			}
		case '(', '[', '{':
			c.parens++
			c.nonBlank = true
		case ')', ']', '}':
			c.parens--
			c.nonBlank, c.invalid = true, c.invalid || c.parens < 0
		case '\\':
			if shell && c.nonBlank && endWord(text[c.pos:]) != "" {
				c.ended = true
				return
			}
			c.nonBlank, c.invalid = true, true
		default:
			c.nonBlank = true
		}
		c.pos++
	}
}

// line skips a comment up to the end of the line.
func (c *stmtScanner) line(text string) {
	if i := strings.IndexByte(text[c.pos:], '\n'); i >= 0 {
		c.pos += i + 1
	} else {
		c.pos = len(text)
	}
}

// close goes on to the end of the open string, name or comment, or of the text.
func (c *stmtScanner) close(text string) {
	end := -1
	switch c.quote {
	case '/':
		end, c.comments = commentEnd(text, c.pos, c.comments, c.dialect.Rules().nestedComments)
	case '$':
		tag := dollarTag(text, c.start)
		if i := strings.Index(text[c.pos:], tag); i >= 0 {
			end = c.pos + i + len(tag)
		}
	default:
		var doubt bool
		end, doubt = closing(text, c.pos, c.quote, c.quote != '`' && (c.escapes || isEscaping(text, c.start)))
		if doubt && c.quote != '`' && !c.ambiguous {
			c.ambiguous, c.doubt, c.depth = true, span{start: c.start}, c.parens
		}
		if c.ambiguous && c.doubt.start == c.start {
			c.doubt.end = max(0, end)
		}
	}
	if end < 0 {
		c.pos = len(text)
		return
	}
	c.pos, c.quote = end, 0
}

// isEscaping reports whether the string that starts at i is the '…' of E'…'.
func isEscaping(text string, i int) bool {
	return text[i] == '\'' && i > 0 && text[i-1]|0x20 == 'e' && !followsWord(text, i-1)
}

// closing returns the index after the quote that ends a string or quoted name, of which i is a
// character, or -1 if there is none. A doubled quote does not end it. With escapes, a backslash
// escapes the next character. doubt means that this matters: without escapes, a backslash stands
// before a quote.
func closing(text string, i int, quote byte, escapes bool) (end int, doubt bool) {
	for i < len(text) {
		if escapes && text[i] == '\\' {
			i += 2
			continue
		}
		if text[i] != quote {
			if escapes {
				i++
			} else if n := strings.IndexByte(text[i:], quote); n >= 0 {
				i += n
			} else {
				break
			}
			continue
		}
		if !escapes {
			before := strings.TrimRight(text[:i], `\`)
			doubt = doubt || (i-len(before))%2 != 0
		}
		if i+1 == len(text) || text[i+1] != quote {
			return i + 1, doubt
		}
		i += 2
	}
	return -1, doubt
}
