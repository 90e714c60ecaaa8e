package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// In PostgreSQL, a quotient or an average of exact numbers is a numeric. Here it is a FLOAT in the
// domain sqltype.Quotient, which keeps it apart from a double precision in outer queries, too.

var quotientType = floatType.In(sqltype.Quotient)

// These functions and aggregates return a numeric for numerics. So do those that pick an argument.
var (
	numericOperators  = []string{"+", "-", "*", "/", "%"}
	numericFunctions  = []string{"NEG", "ABS", "ROUND", "TRUNCATE", "FLOOR", "CEIL", "COALESCE", "NULLIF", "GREATEST", "LEAST"}
	numericAggregates = []string{"AVG", "SUM", "STDDEV", "STDDEV_POP", "STDDEV_SAMP", "VARIANCE", "VAR_POP", "VAR_SAMP"}
)

// isQuotient reports whether x is an inexact FLOAT that stands for a numeric.
func (b *binder) isQuotient(x plan.Expr) bool {
	if !b.Dialect.Rules().NumericQuotients || x.Type() != column.Float {
		return false
	}
	_, exact := plan.ExactType(x)
	return !exact && isNumeric(x)
}

// hasQuotients reports whether t, or a part of it, is a quotient.
func hasQuotients(t sqltype.Type) bool { return t.HasScalar(sqltype.Type.IsQuotient) }

// asQuotients returns t with its inexact FLOATs in the domain Quotient.
func asQuotients(t sqltype.Type) sqltype.Type {
	if t.Storage == column.Float {
		return quotientType
	}
	return t.ZipParts(t, func(part, _ sqltype.Type) sqltype.Type {
		if part.IsOnly(column.Float) {
			return quotientType
		}
		return part
	})
}

// withQuotient returns x, the result of a call, in the domain Quotient if it is arithmetic on
// numerics. Package lower then removes its rounding error.
func (b *binder) withQuotient(x plan.Expr) plan.Expr {
	if c, ok := x.(*plan.Call); ok && b.Dialect.Rules().NumericQuotients && slices.Contains(numericOperators, c.Operator()) && b.isQuotient(x) {
		return plan.WithKind(x, quotientType.Kind)
	}
	return x
}

// isNumeric reports whether PostgreSQL would surely have x as a numeric or an integer.
func isNumeric(x plan.Expr) bool {
	if _, exact := plan.ExactType(x); exact || plan.TypeOf(x).Domain == sqltype.Quotient {
		return true
	}
	var operands []plan.Expr
	switch x := x.(type) {
	case *plan.Cast: // see asDouble
		return x.X.Type() != column.Float && isNumeric(x.X)
	case *windowRef:
		return isNumeric(&x.aggRef)
	case *aggRef:
		if f := x.agg.Func; f.Picks() || slices.Contains(numericAggregates, f.Name) {
			operands = x.agg.Args
		}
	case *plan.Case:
		operands = plan.Children(x)
	case *plan.Call:
		if slices.Contains(numericOperators, x.Operator()) || slices.Contains(numericFunctions, x.Operator()) {
			operands = x.Args
		}
	}
	return len(operands) > 0 && !slices.ContainsFunc(operands, func(x plan.Expr) bool { return !isNumeric(x) })
}

// uniteAsQuotients reports whether a column of a set operation has quotients, and else only
// numerics.
func uniteAsQuotients(l, r *rel, col int) bool {
	isDoublePart := func(t sqltype.Type) bool { return t.IsOnly(column.Float) && !t.IsQuotient() }
	hasNumerics := func(side *rel) bool {
		if t := side.cols[col].t; t.IsNested() {
			return !t.HasScalar(isDoublePart)
		}
		return side.cols[col].null || isNumeric(columnOf(side.cols, col))
	}
	some := hasQuotients(l.cols[col].t) || hasQuotients(r.cols[col].t)
	return some && hasNumerics(l) && hasNumerics(r)
}
