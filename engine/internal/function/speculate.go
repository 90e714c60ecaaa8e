package function

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Speculate returns its argument, or NULL in place of an error or a warning. It may then return
// NULL for other rows, too. So the planner can apply it to rows that the query may not need.
// Package eval computes it.
var Speculate = &Func{
	Name: "IN ADVANCE", Class: "kind", Usage: "IN ADVANCE(x)", Partial: true,
	Overloads: overloads(
		speculation(column.Bool), speculation(column.Int), speculation(column.Float), speculation(column.String)),
}

func speculation(t column.Type) Overload {
	return Overload{Args: []column.Type{t}, Result: t, Nested: true}.safe()
}

var transcendental = []string{
	"POW", "CBRT", "EXP", "LN", "LOG", "LOG2", "LOG10", "GAMMA", "LGAMMA",
	"SIN", "COS", "TAN", "COT", "ASIN", "ACOS", "ATAN", "ATAN2", "SINH", "COSH", "TANH", "ASINH", "ACOSH", "ATANH",
}

// IsCostly reports whether f takes much longer for a row than it takes to copy its result.
func (f *Func) IsCostly() bool {
	if f.Lenient != nil {
		return f.Lenient.IsCostly()
	}
	switch f.Class {
	case classString, classJSON, ClassList:
		return true
	case classNumeric:
		return slices.Contains(transcendental, f.Name)
	}
	return f.ReadsNested()
}
