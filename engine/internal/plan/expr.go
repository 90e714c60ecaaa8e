package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Expr is a typed expression over the columns of its operator's input. Expressions are trees and
// never change: rules make new ones.
type Expr interface {
	Type() column.Type
	String() string // the SQL that EXPLAIN shows
}

// Column is the column of the input with the given index.
type Column struct {
	Index int
	Name  string
	T     column.Type
	Null  bool         // the column is always NULL, and fits any type; only for the binder
	Kind  sqltype.Kind // see KindOf
	// IsDeclared says that a strict table has checked the values. It is only for the binder.
	IsDeclared bool
}

// Const is a literal, the value of a parameter, or the value of a constant expression.
type Const struct {
	Value column.Value
	Kind  sqltype.Kind
	Shown string // what EXPLAIN shows if Value is the key or the number of what was written
	// Adapts says that it is an integer that takes the width of those beside it, if it fits.
	Adapts bool
}

// Call applies a scalar function or operator. The types of Args are exactly those of the overload.
type Call struct {
	Func     *function.Func
	Overload *function.Overload
	Args     []Expr
	Kind     sqltype.Kind
	Body     Expr // the lambda, if any, which uses the row only through Args: see Lambda

	Implicit bool // the planner has added it, so String shows only Args[0]

	Try   bool           // a bad value gives NULL without a warning
	Check function.Check // the values of Args[0] that it reports: see type_checks.go
	// Scale is for warnings. It is that of Args[0] for a Check of numbers, and for a native function
	// the one that its first time had before it became microseconds.
	Scale *times.Scale

	JoinCheck *JoinCheck // a function.Try tells it of its errors; may be nil
	Mark      *JoinCheck // package optimize may put the call into a Try with it; nil in its results

	Label *Label // may be nil
}

// Cast converts X to another type. BOOL, INT and FLOAT convert to each other. FLOAT to INT rounds
// half away from zero, and fails if the result is out of range. Every type converts to STRING. A
// STRING converts to another type if it spells such a value, and to NULL if not.
type Cast struct {
	X    Expr
	To   column.Type
	Kind sqltype.Kind
	Try  bool // a bad value gives NULL without a warning

	Label *Label     // may be nil
	Mark  *JoinCheck // as in a Call
}

// Logic is AND or OR of two or more BOOL expressions, in three-valued logic. It evaluates them from
// left to right, and each only for the rows that are still undecided.
type Logic struct {
	Or   bool
	Args []Expr
}

// ManyTuples is the length from which (a, b) IN ((1, 2), …), an OR of ANDs, is evaluated with an
// index of its tuples. Rules must leave such an OR in one piece, also below a NOT.
const ManyTuples = 12

// Not is the three-valued NOT of a BOOL expression.
type Not struct{ X Expr }

// IsNull is X IS NULL, or X IS NOT NULL if Negate is set.
type IsNull struct {
	X      Expr
	Negate bool
}

// Case is CASE WHEN …: the Then of the first When that is true, or Else. Else is never nil: without
// ELSE it is a NULL constant. All results have type T, and each is evaluated only for the rows that
// need it.
type Case struct {
	Whens []When
	Else  Expr
	T     column.Type
}

// When is a branch of a Case.
type When struct{ Cond, Then Expr }

// In is X IN (list), where the list has constants of X's type. HasNull means that the list also had
// a NULL: then the result is NULL if X is not found. NOT IN is a Not of an In. A long list of INTs
// is a Set instead of a List.
type In struct {
	X       Expr
	List    []column.Value
	Set     *set.Set // nil, or used instead of List; X is INT
	HasNull bool
	Shown   []column.Value // what EXPLAIN shows if List has the numbers of these values
}

// SubqueryKind is the use of a subquery.
type SubqueryKind uint8

// The uses of a subquery.
const (
	Scalar SubqueryKind = iota // the single value; NULL without rows, an error with several
	Exists                     // whether it has rows
	InRows                     // whether X is in its one column, with SQL's rules for NULL
	AnyRow                     // the three-valued OR of Test over its rows
)

// Subquery is a subquery. Its Plan uses the columns of the outer query only through Args: a Param
// with index i stands for Args[i]. So rules that move or change expressions need to know nothing
// about the Plan. An argument of a subquery within a subquery may be a Param itself.
//
// Package exec never sees a subquery. [Unnest] replaces those that are Nested by joins. The engine
// runs the others first, and replaces each by a Const or an In.
type Subquery struct {
	Kind SubqueryKind
	X    Expr   // the left side of InRows
	Test Expr   // the condition of AnyRow: over the columns of Plan, and Params
	Args []Expr // over the columns of the outer query
	Plan Node
	T    column.Type
	Step string   // the name of the plan in an EXPLAIN, which does not run it
	At   Location // It is nil if the planner has made the subquery.

	PerRound bool // Plan reads the working table of a recursion around it
}

// Location is a place in a statement. It is not a function, so that plans can be compared.
type Location interface {
	// Wrap adds the position to an error.
	Wrap(error) error
}

// Wrap adds the position of e, if it has one, to an error.
func (e *Subquery) Wrap(err error) error {
	if e.At == nil {
		return err
	}
	return e.At.Wrap(err)
}

// Param is an expression of the outer query: Args[Index] of the innermost Subquery in whose Plan or
// Test it is.
type Param struct {
	Index int
	Name  string
	T     column.Type
	Kind  sqltype.Kind
}

func (e *Column) Type() column.Type   { return e.T }
func (e *Const) Type() column.Type    { return e.Value.Type }
func (e *Call) Type() column.Type     { return e.Overload.Result }
func (e *Cast) Type() column.Type     { return e.To }
func (e *Logic) Type() column.Type    { return column.Bool }
func (e *Not) Type() column.Type      { return column.Bool }
func (e *IsNull) Type() column.Type   { return column.Bool }
func (e *Case) Type() column.Type     { return e.T }
func (e *In) Type() column.Type       { return column.Bool }
func (e *Subquery) Type() column.Type { return e.T }
func (e *Param) Type() column.Type    { return e.T }
