package main

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine"
)

// statement is one statement or dot command of a script.
type statement struct {
	text     string
	at       position  // the position of the first character
	vertical bool      // ended with \G or \gx: shown with a line for each value
	dot      bool      // a dot command
	final    bool      // the shell ends after it
	result   *retained // the result kept for .last; nil outside the prompt
}

// position is the position of a character in a script: line and column, counted from 1 in
// characters.
type position struct{ line, column int }

// after returns the position after text, which begins at p.
func (p position) after(text string) position {
	last := text[strings.LastIndexByte(text, '\n')+1:]
	if n := strings.Count(text, "\n"); n > 0 {
		p = position{p.line + n, 1}
	}
	return position{p.line, p.column + utf8.RuneCountInString(last)}
}

// script splits lines into statements as they arrive, so that a script on a pipe runs while it is
// being written. The zero value is ready to use.
type script struct {
	pending strings.Builder  // the unfinished statement; it ends with a line break
	cut     engine.Splitter  // has read pending
	shared  *engine.Splitter // the state after the last statement of any script; may be nil
	line    int              // lines fed so far
	start   position         // the position of pending
}

// newScript returns a script whose statements are for the session.
func (sh *shell) newScript() *script { return &script{shared: &sh.splitter} }

// blank reports whether there is no unfinished statement.
func (s *script) blank() bool { return s.pending.Len() == 0 }

// reset forgets the unfinished statement.
func (s *script) reset() {
	s.pending.Reset()
	s.cut = engine.Splitter{}
}

// feed takes the next line, without its line break, and returns the statements that it completes.
func (s *script) feed(line string) []statement {
	first := s.line + 1
	s.line += 1 + strings.Count(line, "\n")
	if s.blank() {
		if word := strings.TrimSpace(line); isDotCommand(word) {
			before, _, _ := strings.Cut(line, word)
			return []statement{{text: word, at: position{first, 1}.after(before), dot: true}}
		}
		s.start = position{first, 1}
		if s.shared != nil {
			s.cut = *s.shared
		}
	}
	s.pending.WriteString(line)
	s.pending.WriteByte('\n')
	return s.take(false)
}

// finish returns the last statements if the script ends without a semicolon.
func (s *script) finish() []statement {
	done := s.take(true)
	if text := s.pending.String(); !isBlank(text) { // the engine explains what is wrong
		done = append(done, locate(text, s.start))
	}
	s.reset()
	return done
}

// take takes the complete statements from the pending text. last means that no more lines follow.
func (s *script) take(last bool) (done []statement) {
	text := s.pending.String()
	rest := text
	s.cut.Shell = true
	for {
		n := s.cut.Next(rest, last)
		if n == 0 {
			break
		}
		if s.shared != nil {
			*s.shared = s.cut
		}
		stmt, word := rest[:n-1], "" // drops the semicolon
		if i := strings.LastIndexByte(rest[:n], '\\'); i >= 0 && rest[n-1] != ';' {
			stmt, word = rest[:i], rest[i:n]
		}
		if !isBlank(stmt) {
			st := locate(stmt, s.start)
			st.vertical = word != "" && word != `\g`
			done = append(done, st)
		}
		s.start = s.start.after(rest[:n])
		rest = rest[n:]
	}
	if s.cut.Blank() {
		s.reset()
	} else if len(rest) < len(text) {
		s.pending.Reset()
		s.pending.WriteString(rest)
	}
	return done
}

// locate returns the statement in text, which begins at the given position.
func locate(text string, at position) statement {
	stmt := strings.TrimSpace(text)
	before, _, _ := strings.Cut(text, stmt)
	return statement{text: stmt, at: at.after(before)}
}

// isComplete reports whether Enter at the end of a text should run it, instead of beginning a new
// line.
func isComplete(text string) bool {
	if _, found := cutEdit(text); found {
		return true
	}
	for _, dialect := range []string{"standard", "mysql"} { // whatever it is, more lines can follow
		s := script{shared: &engine.Splitter{Dialect: dialect}}
		s.feed(text)
		if s.blank() {
			return true
		}
	}
	return false
}

// cutPasted cuts a text that is pasted after a draft: after the line that completes a statement,
// if there is one. Then complete is true, and the line break between first and rest is left out.
func cutPasted(draft, text string) (first, rest string, complete bool) {
	if strings.TrimSpace(draft) == "" {
		text = strings.TrimLeft(text, "\n")
	}
	var s script
	for at := 0; ; {
		line, _, ended := strings.Cut(text[at:], "\n")
		if !ended {
			return text, "", false
		}
		at += len(line) + 1
		done := s.feed(draft + line)
		draft = ""
		if len(done) > 0 && s.blank() {
			return text[:at-1], strings.TrimLeft(text[at:], "\n"), true
		}
	}
}

// isBlank reports whether text has nothing to run: only white space and comments.
func isBlank(text string) bool {
	text = strings.TrimSpace(text)
	if text != "" && text[0] != '#' && !strings.HasPrefix(text, "--") && !strings.HasPrefix(text, "/*") {
		return false
	}
	stmts, rest := engine.Split(text)
	return len(stmts) == 0 && rest == ""
}
