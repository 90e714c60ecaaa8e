package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func isPlainText(x plan.Expr) bool { return isText(x) && plan.SubtypeOf(x) == sqltype.NoSubtype }

func isNumberOrBool(x plan.Expr) bool { return x.Type() != column.String && !plan.FitsAnyType(x) }

// textsAsNumbers casts the texts among the operands of an equality to the type of the numbers or
// BOOLs among them, under the rule TextsAdapt.
func (b *binder) textsAsNumbers(xs []plan.Expr) {
	if !b.Dialect.Rules().TextsAdapt || !slices.ContainsFunc(xs, isNumberOrBool) {
		return
	}
	if !slices.ContainsFunc(xs, isPlainText) {
		return
	}
	t, _, ok := plan.CommonType(slices.DeleteFunc(slices.Clone(xs), isPlainText)...)
	if !ok || t.Storage == column.String {
		return
	}
	for i, x := range xs {
		if !isPlainText(x) {
			continue
		}
		xs[i] = b.readText(x, t.Storage, explicitCast)
		if t.Sub == sqltype.Float32 {
			xs[i] = toFloat32(xs[i], false)
		}
		if t.Of == column.Decimal {
			xs[i] = inStorageOf(plan.TypedCall(function.GroupedNumber, stringType, x), t)
		}
	}
}

// numbersAsTexts returns r with texts in place of its numbers and BOOLs where the other side of a
// set operation has texts, under the rule TextsAdapt.
func (b *binder) numbersAsTexts(r, other *rel) *rel {
	for i := 0; i < len(r.cols) && b.Dialect.Rules().TextsAdapt; i++ {
		x, areTyped := b.asDeclared(columnOf(r.cols, i)), !r.cols[i].null && !other.cols[i].null
		if areTyped && isNumberOrBool(x) && isPlainText(columnOf(other.cols, i)) {
			r = r.withColumn(i, b.canonicalText(x))
		}
	}
	return r
}

// elementTexts gives the list that is the first argument the canonicalText of each element.
func elementTexts(b *binder, at int, args []plan.Expr) (_ []plan.Expr, err error) {
	if len(args) == 0 || !isList(args[0]) {
		return args, nil
	}
	l := plan.NewLambda(plan.TypeOf(args[0]).Elem(), true)
	x := l.Element("x")
	if x.Type() == column.Int || isPlainText(x) || plan.TypeOf(x).IsAnyJSON() {
		return args, nil
	}
	args[0], err = l.Transform(args[0], b.canonicalText(x))
	return args, b.at(at, err)
}
