package function

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// The planner puts these functions around what it computes for rows that the query may not need.
// Package eval computes them.
var (
	// Try returns its argument, or NULL for the rows in which that fails. The other rows may warn.
	Try = &Func{Name: "NULL IF FAILS", Class: "kind", Usage: "NULL IF FAILS(x)", Partial: true, Since: 11, Overloads: ofEachType(speculation)}
	// Speculate is Try, also for warnings. It limits its work, and then returns NULL for other rows,
	// too.
	Speculate = &Func{Name: "IN ADVANCE", Class: "kind", Usage: "IN ADVANCE(x)", Partial: true, Overloads: ofEachType(speculation)}
)

// CatchesErrors reports whether f is Try or Speculate.
func (f *Func) CatchesErrors() bool { return f == Try || f == Speculate }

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
