package frame

import (
	"cmp"
	"strconv"

	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Expr is an expression over the columns of a step. The zero Expr is a mistake.
type Expr struct {
	Name string // the name of the result column

	write  func(*writer)
	form   form
	isBool bool  // whatever its operands are
	whens  *Expr // the text between CASE and END
	rows   *Step // the step of a Subquery

	direction string // what follows a result of SortKey

	isAlias bool // the user has given the Name
	isMany  bool // it is a result of Columns
}

// form says where an expression needs parentheses.
type form uint8

const (
	isClosed form = iota // nowhere, such as a call
	isColumn
	isSubquery

	// These need them as operands, except in a chain of their own form.
	isOr
	isAnd
	isSum
	isProduct

	isOperation // needs parentheses as an operand
	isText      // needs them as a whole expression too, but not as an argument, which may be a lambda
)

// As returns e with a default name.
func (e Expr) As(name string) Expr {
	e.Name, e.isAlias = name, false
	return e
}

// Alias returns e with a name that the user has given.
func (e Expr) Alias(name string) Expr {
	e.Name, e.isAlias = name, true
	return e
}

// NamedLike returns e with the name of another.
func (e Expr) NamedLike(o Expr) Expr {
	e.Name, e.isAlias = o.Name, o.isAlias
	return e
}

func namesOf(es []Expr) []string {
	names := make([]string, len(es))
	for i, e := range es {
		names[i] = e.Name
	}
	return names
}

// sequence returns the expression that writer.print writes for some parts.
func sequence(parts ...any) Expr { return Expr{write: func(w *writer) { w.print(parts...) }} }

// operation is a sequence whose errors name the columns among its parts.
func operation(f form, parts ...any) Expr {
	return Expr{form: f, write: func(w *writer) {
		outer := w.operands
		w.operands = new([]string)
		w.operations++
		w.print(parts...)
		w.operands = outer
	}}
}

// predicate is an operation whose result is a BOOL.
func predicate(f form, parts ...any) Expr {
	e := operation(f, parts...)
	e.isBool = true
	return e
}

// operand returns e as it can stand beside any operator.
func (e Expr) operand() Expr {
	if e.form <= isSubquery {
		return e
	}
	return sequence("(", e, ")")
}

// operandIn is operand in a chain such as a + b - c, which stays flat however long it is.
func (e Expr) operandIn(chain form) Expr {
	if e.form == chain && chain < isOperation {
		return e
	}
	return e.operand()
}

// whole returns e as it can stand between keywords and commas.
func (e Expr) whole() Expr {
	if e.form == isText {
		return e.operand()
	}
	return e
}

// condition returns e with a check that it is a BOOL, since SQL also takes a number. The hint may
// be "".
func (e Expr) condition(hint string) Expr {
	if e.isBool || e.form == isText {
		return e
	}
	return Expr{write: func(w *writer) {
		if !w.Local {
			w.print(e.operand())
			return
		}
		outer := w.operands
		w.operands = nil // the message names it
		w.print(sql.GoCall+"(", code("", sql.Condition{Hint: hint}), ", ", e, ")")
		w.operands = outer
	}}
}

// Invalid is an expression that fails with err.
func Invalid(err error) Expr { return Expr{write: func(w *writer) { w.fail(err) }} }

// Column is the first column with exactly a name.
func Column(name string) Expr {
	return Expr{Name: name, form: isColumn, write: func(w *writer) {
		if i, ok := w.find(name); ok {
			w.column(i)
		}
	}}
}

func columnAt(i int) Expr { return Expr{form: isColumn, write: func(w *writer) { w.column(i) }} }

// Value is a parameter with a Go value.
func Value(v any) Expr {
	return Expr{write: func(w *writer) {
		if w.isDry {
			return
		}
		arg, err := w.Arg(v)
		w.fail(err)
		w.add(piece{param: &param{v, arg}})
	}}
}

// code is a parameter that only this process can bind. what names it in errors, if the method of
// the step does not.
func code(what string, v any) Expr {
	return Expr{write: func(w *writer) { w.print(Value(&syntax.GoCode{What: cmp.Or(what, w.method), Value: v})) }}
}

// number is an integer where SQL takes no expression.
func number(n int64) string { return strconv.FormatInt(n, 10) }

// Subquery is the only value of a step, or its rows where SQL takes rows.
func Subquery(s *Step) Expr {
	return Expr{form: isSubquery, rows: s, write: func(w *writer) {
		w.noteSubquery()
		w.print("(SELECT * FROM ", w.observed(w.input(s)), ")")
	}}
}

// setOf is Subquery where the order of the rows does not matter.
func setOf(s *Step) Expr {
	return Expr{write: func(w *writer) {
		w.noteSubquery()
		w.print("(SELECT * FROM ", w.unordered(w.input(s)), ")")
	}}
}
