package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A table or a file may have a DECIMAL or a UBIGINT in another form, which programs see: as
// LONG_DIGITS, or as an INT. Under the rule DeclaredNumbers, every expression is the number that
// was declared. What only passes, groups, sorts or compares such a column takes it as it is.

// asDeclared returns x in the type that sqltype.Type.AsNumber gives it.
func (b *binder) asDeclared(x plan.Expr) plan.Expr {
	_, isChoice := x.(*plan.Case) // the results of a CASE are converted already
	if isChoice || !b.Dialect.Rules().DeclaredNumbers {
		return x
	}
	from := plan.TypeOf(x)
	col, isColumn := x.(*plan.Column)
	switch to := from.AsNumber(); {
	case to == from, b.fallback.applies(storedNumbers):
		return x
	case !to.IsNested():
		b.hasUBigInts = b.hasUBigInts || to.Domain == sqltype.UBigInt
		return plan.OfDigits(x, to)
	case isColumn: // paths find their leaves only in a column
		c := *col
		c.Kind = to.Kind
		return &c
	default:
		return plan.WithKind(x, to.Kind)
	}
}

// inOwnForm is the inverse of asDeclared, except for nested values.
func inOwnForm(x plan.Expr) plan.Expr {
	if c, ok := x.(*plan.Cast); ok && c.To != c.X.Type() && plan.TypeOf(c.X).AsNumber() == plan.TypeOf(c) {
		return c.X
	}
	return x
}

func inOwnForms(xs []plan.Expr) []plan.Expr {
	own := make([]plan.Expr, len(xs))
	for i, x := range xs {
		own[i] = inOwnForm(x)
	}
	return own
}

// wholeAsInt returns x where an INT is needed. It converts a wide DECIMAL without a fraction, whose
// column may be an INT.
func (b *binder) wholeAsInt(x plan.Expr) plan.Expr {
	if b.Dialect.Rules().DeclaredNumbers && plan.IsLongWhole(plan.TypeOf(x)) {
		return plan.Convert(x, column.Int)
	}
	return x
}

// otherForms returns the arguments for a function that does not take them as they are declared, or
// nil if they have no other forms.
func (b *binder) otherForms(args []plan.Expr) []plan.Expr {
	others := inOwnForms(args)
	for i, x := range others {
		others[i] = b.wholeAsInt(x)
	}
	if slices.Equal(others, args) {
		return nil
	}
	return others
}

// passed binds a column of a result, or a key.
func (b *binder) passed(e ast.Expr, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e, sc)
	if err != nil || !b.Dialect.Rules().DeclaredNumbers {
		return x, err
	}
	return inOwnForm(x), nil
}

// asResult returns a column of a result in the form that programs get of such a column of a table.
// A UBIGINT stays an INT unless the statement has read one as digits.
func (b *binder) asResult(x plan.Expr) plan.Expr {
	t := plan.TypeOf(x)
	isWhole := t.Of == column.Decimal && t.Domain == sqltype.OtherNumeric
	switch {
	case isWhole && t.Length <= wordDigits:
		return &plan.Cast{X: x, To: column.Int, Kind: intType.InDomainOf(t.Kind)}
	case isWhole:
		return plan.WithKind(plan.DigitsOf(x), sqltype.WideNumbers(int(t.Length), 0).InDomainOf(t.Kind))
	case t.IsHuge() && t.Domain == sqltype.UBigInt && b.hasUBigInts:
		return plan.WithKind(plan.DigitsOf(x), sqltype.WideNumbers(20, 0).InDomainOf(t.Kind))
	}
	return x
}

// comparedAsInts takes the operands of a comparison as INTs if all have that form. Indexes and
// cached plans know such comparisons.
func comparedAsInts(xs []plan.Expr) {
	if !slices.ContainsFunc(xs, func(x plan.Expr) bool { return inOwnForm(x).Type() != column.Int }) {
		copy(xs, inOwnForms(xs))
	}
}

// declaredNumber returns the type of a cast to t: a DECIMAL in place of another form of it.
func (b *binder) declaredNumber(t sqltype.Type) sqltype.Type {
	if b.Dialect.Rules().DeclaredNumbers && t.Domain == sqltype.OtherNumeric && t.AsNumber().Of == column.Decimal {
		return t.AsNumber().Base()
	}
	return t
}
