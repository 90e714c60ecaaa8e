package ast

import "strings"

// Literal is a constant that is written out, or a parameter.
type Literal struct {
	Span
	Kind  LiteralKind
	Exact bool   // a Number is cast to a type that may have more digits than INT and FLOAT
	Text  string // a string without its quotes and escapes, the digits, or the word; "" for a Param

	// Prefix is the type of a Time, or the sign of a Number among Constants or in an InsertedRow.
	// Elsewhere a sign is a Unary.
	Prefix string
}

// LiteralKind is the class of a Literal.
type LiteralKind uint8

// The kinds of literals.
const (
	Null LiteralKind = iota
	True
	False
	Number // 42, 2.5e3, 0x1f, 1_000
	String
	Hex   // x'4142'
	Time  // DATE '…', TIME '…' or TIMESTAMP '…'
	Param // the value is found by its position, so that one tree serves for all values
)

// Value is Text without the underscores of a Number.
func (l *Literal) Value() string {
	if l.Kind == Number {
		return strings.ReplaceAll(l.Text, "_", "")
	}
	return l.Text
}

// LiteralOf returns e if it is a literal of a kind, or else nil.
func LiteralOf(e Expr, kind LiteralKind) *Literal {
	if l, ok := e.(*Literal); ok && l.Kind == kind {
		return l
	}
	return nil
}

// IsZero reports whether e is the literal 0.
func IsZero(e Expr) bool {
	l := LiteralOf(e, Number)
	return l != nil && l.Text == "0"
}
