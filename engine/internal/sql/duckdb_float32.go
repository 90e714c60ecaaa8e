package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rule ShortFloats: a FLOAT32 stays one beside all numbers but other FLOATs.

var float32Type = sqltype.Float32.Type()

func isFloat32(x plan.Expr) bool { return plan.SubtypeOf(x) == sqltype.Float32 }

// toFloat32 returns the number x rounded to 32 bits. Beyond their range it fails, or with try is
// NULL.
func toFloat32(x plan.Expr, try bool) plan.Expr {
	x = plan.Convert(x, column.Float)
	if c, ok := x.(*plan.Const); ok && c.Value.Valid {
		if short, ok := function.RoundFloat32(c.Value.Float); ok {
			return &plan.Const{Value: column.FloatValue(short), Kind: float32Type.Kind}
		}
	}
	if try {
		return plan.Try(plan.TypedCall(function.ToFloat32, float32Type, x), x)
	}
	return plan.TypedCall(function.ToFloat32.Strict, float32Type, plan.Inexact(x))
}

// asFloat32s converts xs to FLOAT32 if that is their common type, and reports whether it is.
func (b *binder) asFloat32s(xs []plan.Expr) bool {
	if !b.Dialect.Rules().ShortFloats || !slices.ContainsFunc(xs, isFloat32) {
		return false
	}
	converts := func(x plan.Expr) bool {
		return x.Type() == column.Int || isDecimal(x) || plan.KindOf(x).RoundsDigits()
	}
	for _, x := range xs {
		if isOpen := plan.FitsAnyType(x) || b.isQuoted(x); !isOpen && !converts(x) && !isFloat32(x) {
			return false
		}
	}
	for i, x := range xs {
		if b.isQuoted(x) {
			xs[i] = toFloat32(b.readText(x, column.Float, explicitCast), false)
		} else if converts(x) {
			xs[i] = toFloat32(x, false)
		}
	}
	return true
}

// withCommonNumbers gives the two sides of a set operation their common FLOAT32s and parts.
func (b *binder) withCommonNumbers(l, r *rel) (*rel, *rel) {
	for i := 0; i < len(l.cols) && b.Dialect.Rules().ShortFloats; i++ {
		xs := []plan.Expr{columnOf(l.cols, i), columnOf(r.cols, i)}
		b.asFloat32s(xs)
		b.besideTextParts(xs)
		b.inCommonParts(xs)
		l, r = l.withColumn(i, xs[0]), r.withColumn(i, xs[1])
	}
	return l, r
}

// withColumn returns r with an expression over its columns in place of one, unless it is a column.
func (r *rel) withColumn(i int, x plan.Expr) *rel {
	if _, same := x.(*plan.Column); same {
		return r
	}
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}
	out := &rel{node: p, cols: slices.Clone(r.cols)}
	p.Exprs[i], out.cols[i].t = x, plan.TypeOf(x)
	return out
}

// withShortDigits returns x as it is shown: its FLOAT32s have no more digits than they need.
func withShortDigits(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case t.Sub == sqltype.Float32:
		return plan.TypedCall(function.ShortDigits, t, x)
	case t.HasPart(sqltype.Float32):
		return plan.TypedCall(function.ShortDigits, t, x, plan.TypeArg(t))
	}
	return x
}

// comparesFloat32WithNumbers reports whether xs are a FLOAT32 and constant numbers. Package plan
// needs these as they are written, since a loaded table may have their other digits, too.
func comparesFloat32WithNumbers(xs []plan.Expr) bool {
	isOther := func(x plan.Expr) bool {
		_, constant := x.(*plan.Const)
		return !isFloat32(x) && (!constant || x.Type() == column.String)
	}
	return slices.ContainsFunc(xs, isFloat32) && !slices.ContainsFunc(xs, isOther)
}
