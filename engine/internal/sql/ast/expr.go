package ast

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Expr is one of the nodes in this file, literal.go and nested.go.
type Expr = Node

// Name is the name of a column, table or anything else. Qualifiers are the names before it.
type Name struct {
	Span
	Qualifiers []string
	Name       string
	Spelling   Spelling // how Name is written
}

// Spelling says how a Name is written.
type Spelling uint8

// The spellings of names.
const (
	Implied Spelling = iota // the text does not have it
	Unquoted
	InBackticks
	InDoubleQuotes // some dialects take this as a string, unless a column has the name
	AsString       // the name of a file or an alias
	AsParam        // the name of a file
	AsStar         // the * of ORDER BY *
)

// First returns the name of the first count parts of n. A qualifier counts as Unquoted.
func (n *Name) First(count int) *Name {
	dropped := len(n.Qualifiers) + 1 - count
	if dropped == 0 {
		return n
	}
	return &Name{
		Span: Span{n.Lo, n.Hi - 2*dropped}, Qualifiers: append([]string(nil), n.Qualifiers[:count-1]...),
		Name: n.Qualifiers[count-1], Spelling: Unquoted,
	}
}

// IsIdentifier reports whether the text has n as a name, with or without quotes.
func (n *Name) IsIdentifier() bool { return Unquoted <= n.Spelling && n.Spelling <= InDoubleQuotes }

// IsFile reports whether n, which stands for a table, can only be the name of a file.
func (n *Name) IsFile() bool { return n.Spelling == AsString || n.Spelling == AsParam }

// IsKeyword reports whether e is a word such as DEFAULT, without quotes and qualifiers.
func IsKeyword(e Expr, word string) bool {
	n, ok := e.(*Name)
	isBare := ok && n.Qualifiers == nil && n.Spelling == Unquoted
	return isBare && strings.EqualFold(n.Name, word)
}

// Value is a constant that the text implies, such as the 1 of FETCH FIRST ROW ONLY.
type Value struct {
	Span
	Value column.Value
}

// Constants is a long list of constants in parentheses. Package syntax reads them on demand.
type Constants struct{ Span }

// Star is *, t.*, or * EXCLUDE (a) REPLACE (x AS b).
type Star struct {
	Span
	Of      Expr   // what stands before the dot, or nil
	Table   string // Of, if that is one name: of a table, or else of a struct
	Changes []Change
	Written bool // the star is not implied, as in FROM t without SELECT
}

// Change is one element of EXCLUDE, EXCEPT, REPLACE or RENAME, which is Op. Without Op, it
// excludes a column if there is one of that name.
type Change struct {
	Op string
	*Item
}

// Paren is (x).
type Paren struct {
	Span
	X Expr
}

// Row is (x, y), (), or the list of IN.
type Row struct {
	Span
	Items []Expr
}

// Unary is an operator before its operand: NOT, -, +, ~ or BINARY.
type Unary struct {
	Span
	Op string
	X  Expr
}

// Binary is arithmetic, ||, ->, ->>, #>, #>> or AT TIME ZONE. The operator stands after Left.
type Binary struct {
	Span
	Op          string
	Symbol      string // Op as it is written; "" if that is a word
	FromEnd     bool   // a minus stands before the index: json -> -1
	Left, Right Expr
}

// Logic is a chain of ANDs, or of ORs.
type Logic struct {
	Span
	Or      bool
	Args    []Expr
	Symbols map[int]string // the && or || after an argument, by its index; none for AND and OR
}

// Compare is a comparison, IN, LIKE, REGEXP or SIMILAR TO. IS DISTINCT FROM is <=> with Not.
type Compare struct {
	Span
	Op          string
	Not         bool
	Fold        bool // upper and lower case are the same
	Left, Right Expr
	Escape      Expr // the escape character of LIKE, or nil
}

// Quantified is the right side of a comparison with ANY, SOME or ALL, which is Word.
type Quantified struct {
	Span
	Word string
	X    Expr // *Subquery, *Row or *Elements
	// Array says that the items of the Row were written as ARRAY[…], so each is one value.
	Array bool
}

// Between is x BETWEEN a AND b.
type Between struct {
	Span
	Not         bool
	X, From, To Expr
}

// Is is x IS NULL, TRUE or FALSE, which is What.
type Is struct {
	Span
	Not  bool
	What string
	X    Expr
}

// Case is CASE … END. X and Else may be nil.
type Case struct {
	Span
	X            Expr
	Whens, Thens []Expr
	Else         Expr
}

// Call is a call of a function. The words in EXTRACT, TRIM and the like stand for commas. x.f(y) is
// a Paren around f(x, y), which begins at f. A comprehension is calls that begin at its bracket.
type Call struct {
	Span
	Name      string // the name in upper case
	Synonym   string // the name that is written, if that stands for Name; else ""
	Written   string // the name with the case that it has in the text; "" if the call is implied
	Distinct  bool
	Args      []Expr
	Side      string // BOTH, LEADING or TRAILING, for TRIM with FROM
	Order     []*Key // the ORDER BY in the parentheses, or WITHIN GROUP
	Separator *Literal
	Nulls     string // IGNORE or RESPECT before NULLS, or ""
	Filter    Expr
	Over      *Window
}

// Cast is CAST(x AS t), TRY_CAST, CONVERT, or x::t.
type Cast struct {
	Span
	X    Expr
	Type *Type
	Try  bool
	At   int // the token for errors of the conversion
	// Column is nil, or the type that ALTER TABLE gives a column. It then counts instead of Type.
	Column *sqltype.Type
}

// Interval is INTERVAL x unit, whose last token is the unit. X is nil in INTERVAL '7 days'.
type Interval struct {
	Span
	X    Expr
	Text string // the unit; without X, the string
}

// Subquery is (SELECT …), EXISTS (SELECT …) or ARRAY(SELECT …).
type Subquery struct {
	Span
	Exists bool
	Array  bool
	Query  *Query
}

// Bare returns e without the parentheses around it.
func Bare(e Expr) Expr {
	for p, ok := e.(*Paren); ok; p, ok = e.(*Paren) {
		e = p.X
	}
	return e
}

// Unpack is *COLUMNS(…) or UNPACK(…), which stands for several arguments or elements.
type Unpack struct {
	Span
	Item *Item
}

// Position is #1: a column by its number.
type Position struct {
	Span
	Number *Literal
}
