package syntax

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mattn/go-runewidth"

	address "github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Error is an error in a statement: its position in the text, a message, and a hint if there is
// one.
type Error struct {
	Statement string // the text
	Pos       int    // byte offset in Statement, or -1 if unknown
	Line, Col int    // both count from 1, in characters; 0 if unknown
	Msg       string
	Hint      string // "did you mean `author`?", or empty
	Err       error  // cause, may be nil
	Code      string // SQLSTATE; if it is empty, it follows from the cause
}

// NewError returns an Error at byte pos of a statement, with its line and column. pos is -1 if the
// position is unknown. Credentials in URLs are redacted from the message and the hint.
func NewError(statement string, pos int, msg, hint string, cause error) *Error {
	e := &Error{Statement: statement, Pos: pos, Msg: address.Redact(names.Show(msg)), Hint: address.Redact(names.Show(hint)), Err: cause}
	if pos < 0 || pos > len(statement) {
		e.Pos = -1
		return e
	}
	before := statement[:pos]
	e.Line = strings.Count(before, "\n") + 1
	e.Col = utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:]) + 1
	return e
}

// NewCodedError is NewError with a code of package sqlstate.
func NewCodedError(code, statement string, pos int, msg, hint string, cause error) *Error {
	e := NewError(statement, pos, msg, hint, cause)
	e.Code = code
	return e
}

// syntaxError gives an error of the parser the code for syntax, unless it has a code or a cause.
func syntaxError[T any](st T, err error) (T, error) {
	if e, ok := err.(*Error); ok && e.Code == "" && e.Err == nil {
		e.Code = sqlstate.SyntaxError
	}
	if e, ok := err.(*Error); ok && e.isInSecret() { // the message may quote the token
		e.Msg, e.Hint = "a syntax error in a password or another secret", "a quote within a string is written twice"
	}
	return st, err
}

// isInSecret reports whether e is at a part of its statement that an excerpt hides.
func (e *Error) isInSecret() bool {
	if e.Line == 0 {
		return false
	}
	text, pos := address.RedactAt(e.Statement, e.Pos)
	return strings.HasPrefix(text[pos:], "***") && !strings.HasPrefix(e.Statement[e.Pos:], "***")
}

// Error returns the message with line and column.
func (e *Error) Error() string {
	if e.Line == 0 {
		return e.Msg
	}
	return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Col, e.Msg)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// SQLState returns Code.
func (e *Error) SQLState() string { return e.Code }

// Detail returns the message, an excerpt of up to 80 columns, and the hint. It does not end in a
// line break, and has no control characters that a terminal would obey.
func (e *Error) Detail() string {
	detail := clean(e.Error())
	if e.Line > 0 {
		detail += "\n" + e.Excerpt(80)
	}
	if e.Hint != "" {
		detail += "\n" + clean(e.Hint)
	}
	return detail
}

// leastExcerpt is the smallest useful width of an excerpt.
const leastExcerpt = 20

// Excerpt returns the line of the statement with the error, and below it a line with a caret. If
// the line does not fit in width columns, it returns the part around the error. The Error must have
// a position. Credentials in URLs are redacted.
func (e *Error) Excerpt(width int) string {
	text, pos := address.RedactAt(e.Statement, e.Pos)
	start := strings.LastIndexByte(text[:pos], '\n') + 1
	end := len(text)
	if i := strings.IndexByte(text[pos:], '\n'); i >= 0 {
		end = pos + i
	}
	const indent = "  "
	width = max(width, leastExcerpt) - len(indent)
	before, after := clean(text[start:pos]), clean(strings.TrimRight(text[pos:end], " \t\r"))
	room := max(width*2/3, width-max(1, columns(after))) // the room for the text before the caret
	if columns(before) > room {
		before = "…" + lastColumns(before, room-1)
	}
	if room = width - columns(before); columns(after) > room {
		after = firstColumns(after, room-1) + "…"
	}
	caret := indent
	for _, r := range before {
		caret += strings.Repeat(" ", runewidth.RuneWidth(r))
	}
	return indent + before + after + "\n" + caret + "^"
}

// columns returns the largest number of columns that s may take in a terminal. Combining characters
// count too, so that an excerpt has few bytes.
func columns(s string) (n int) {
	for _, r := range s {
		n += max(1, runewidth.RuneWidth(r))
	}
	return n
}

// lastColumns returns the end of s, at most n columns wide.
func lastColumns(s string, n int) string {
	for i := len(s); i > 0; {
		r, size := utf8.DecodeLastRuneInString(s[:i])
		if n -= max(1, runewidth.RuneWidth(r)); n < 0 {
			return s[i:]
		}
		i -= size
	}
	return s
}

// firstColumns returns the start of s, at most n columns wide.
func firstColumns(s string, n int) string {
	for i, r := range s {
		if n -= max(1, runewidth.RuneWidth(r)); n < 0 {
			return s[:i]
		}
	}
	return s
}

// clean replaces control characters, except line breaks, and bytes that are not UTF-8. A tab
// becomes a space, so that the caret is below the right place.
func clean(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\t':
			return ' '
		case r < ' ' && r != '\n' || r >= 0x7f && r < 0xa0:
			return utf8.RuneError
		}
		return r
	}, s)
}

// DidYouMean returns a hint with the candidate nearest to name, or "" if none is near.
func DidYouMean(name string, candidates []string) string {
	if n := match.Nearest(name, candidates); n != "" && n != name {
		return "did you mean `" + n + "`?"
	}
	return ""
}

// Listing returns a hint with all names if there are at most 8, or else "".
func Listing(what string, all []string) string {
	switch {
	case len(all) == 0:
		return "there are no " + what
	case len(all) > 8:
		return ""
	case len(all) == 1:
		return "the only " + strings.TrimSuffix(what, "s") + " is " + all[0]
	}
	all = slices.Clone(all)
	if what == "tables" {
		slices.Sort(all)
	}
	return "the " + what + " are " + strings.Join(all, ", ")
}

// Because sets the causes of e, and returns it.
func (e *Error) Because(causes ...error) *Error {
	e.Err = errors.Join(causes...)
	return e
}

// nestedError is the cause of an error in the text of a view, a macro or a default.
type nestedError struct{ error }

func (e nestedError) Unwrap() error { return e.error }

// IsNested reports whether e comes from another text than that of its statement.
func (e *Error) IsNested() bool { return errors.As(e.Err, new(nestedError)) }

// Reason returns the message of e, without the name of the view, macro or default in which it is.
func (e *Error) Reason() string {
	nested, ok := errors.AsType[nestedError](e.Err)
	if !ok {
		return e.Msg
	}
	if inner, ok := errors.AsType[*Error](nested.error); ok {
		return inner.Msg
	}
	return nested.Error()
}

// NestedCause marks err as the cause of an error in the text of a view, a macro or a default.
func NestedCause(err error) error { return nestedError{err} }
