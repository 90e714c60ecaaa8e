package syntax

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/sqltext"
)

func init() { sqltext.Lexer = firstPiece }

// firstPiece is sqltext.Lexer. Where the lexer fails, the piece is what it has read until then.
func firstPiece(text string) (sqltext.Kind, int) {
	first, size := utf8.DecodeRuneInString(text)
	// Whether :name is a parameter depends on what is before it, so the name is a piece of its own.
	if unicode.IsSpace(first) || first == '\ufeff' || first == ':' {
		return sqltext.Other, size
	}
	l := lexer{text: text}
	if err := l.skip(); err != nil && l.pos == 0 { // a comment that is open or executable
		l.pos, _ = commentEnd(text, len("/*"), 1, false)
		if l.pos < 0 {
			l.pos = len(text)
		}
	}
	if l.pos > 0 {
		return sqltext.Comment, len(strings.TrimRightFunc(text[:l.pos], unicode.IsSpace))
	}
	t, err := l.next()
	// The statement may be unfinished, so usesEscapes cannot tell. A word after \' does: 'it\'s'.
	if err == nil && t.kind != quotedToken && l.pos > 2 && text[l.pos-2] == '\\' && isWordByte(l.at(0)) {
		l = lexer{text: text, escapes: true}
		t, _ = l.next()
	}
	length := max(l.pos, size)
	switch {
	case first == '"' || first == '`':
		return sqltext.Quoted, length
	case first == '\'' || t.kind == stringToken || t.kind == hexToken:
		return sqltext.String, length
	case IsDigit(text[0]) || t.kind == numberToken:
		return sqltext.Number, length
	case t.kind == wordToken:
		return sqltext.Word, length
	}
	return sqltext.Other, length
}

// MapPieces returns a statement with what f makes of each token, and of the white space and
// comments between two. From a lexical error on, the rest is one piece.
func (d Dialect) MapPieces(text string, f func(piece string) string) string {
	var out strings.Builder
	escapes, _ := usesEscapes(text, d) // the lexer meets the error again
	l := lexer{text: text, escapes: escapes, dialect: d}
	for {
		from := l.pos
		t, err := l.next()
		if err != nil || t.kind == eofToken {
			return out.String() + f(text[from:])
		}
		out.WriteString(f(text[from:t.pos]))
		out.WriteString(f(text[t.pos:t.end]))
	}
}
