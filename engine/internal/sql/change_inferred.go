package sql

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A column that a file or a query has made is BOOL or INT only because its first values were. A
// later number that it cannot hold gets a warning or an error, with the ALTER that widens it.

// wideningFor returns that ALTER for the values of x, or "" if the column needs none.
func (b *binder) wideningFor(x plan.Expr, col int) string {
	t, from := b.Target.Type(col), plan.TypeOf(x)
	number := from.Storage
	if from.Of.IsNumber() {
		number = from.NumberType()
	}
	isNarrower := t.Storage <= column.Int && t.Storage < number && number <= column.Float
	isStored := b.Target.Name != "" && b.Target.Declaration != nil
	if !isNarrower || !isStored || plan.IsAlwaysNull(x) {
		return ""
	}
	if !b.Target.Declaration(col).MayBeInferred(b.Target.Strict) {
		return ""
	}
	wider := "BIGINT"
	if number == column.Float {
		wider = "DOUBLE"
	}
	return fmt.Sprintf("ALTER TABLE %s ALTER COLUMN %s TYPE %s widens the column for new values",
		names.Quote(b.Target.Name, b.Dialect.NameInAdvice), b.Dialect.NameInAdvice(b.Target.Columns[col].Name), wider)
}

// convertFor is convert for a column of the table.
func (b *binder) convertFor(x plan.Expr, col int) (plan.Expr, error) {
	advice, value := b.wideningFor(x, col), x
	if advice == "" {
		return b.convertToColumn(x, col)
	}
	if plan.VariesPerRow(x) { // the check must see the value that is stored
		value = plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x))
	}
	y, err := b.convertToColumn(value, col)
	if err != nil || y.Type() != b.Target.Columns[col].Type { // the column refuses x
		return b.convertToColumn(x, col)
	}
	y = plan.TypedCall(function.SameNumber, plan.TypeOf(y), plan.Try(plan.Convert(value, column.Float), value), y,
		plan.TextConst(b.Target.Columns[col].Name), plan.TextConst(advice))
	if value != x {
		return plan.NewLet([]plan.Expr{x}, y), nil
	}
	return y, nil
}
