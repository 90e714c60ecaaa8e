package sql

import (
	"maps"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/sor"
)

// The expressions of a Change see numbers in a column that stores digits. The rows that it writes
// have the digits.

// storedRow returns the columns of the table, from index first of cols on, as it stores them.
func (b *binder) storedRow(cols []scopeCol, first int) []plan.Expr {
	row := make([]plan.Expr, len(b.Target.Columns))
	for col := range row {
		row[col] = plan.AsStored(columnOf(cols, first+col), b.Target.Type(col))
	}
	return row
}

// storedDigits is stored for a column that stores digits.
func (b *binder) storedDigits(x plan.Expr) (plan.Expr, error) {
	if !isText(x) {
		return x, nil
	}
	c, constant := x.(*plan.Const)
	number, err := b.fromText(x, column.Float)
	if err != nil {
		return nil, err
	}
	if !constant {
		return plan.IfNumber(x, number), nil
	}
	if _, _, ok := decimal.Parse(strings.TrimSpace(c.Value.Str)); ok {
		return x, nil
	}
	return number, nil
}

// withWrittenScale returns v, which a column of the type t stores for l. If the column has display
// scales, it adds the zeros that l ends with.
func withWrittenScale(v column.Value, t collate.Type, l *ast.Literal) column.Value {
	if t.AnyScale && t.StoresDigits() && v.Valid && l.Kind == ast.Number {
		v.Str = string(decimal.AppendPadded(nil, v.Str, decimal.DisplayScale(l.Value())))
	}
	return v
}

// digitsAsStored is asStored for a column that stores digits.
func digitsAsStored(x plan.Expr, t collate.Type) plan.Expr {
	number := plan.OfDigits(plan.WithKind(x, collate.Kind{}), collate.Numeric)
	if t.SeenAs == column.Int {
		return plan.Huge(plan.ToDecimal(number, collate.Decimal(decimal.MaxDigits, 0)))
	}
	return plan.ToDecimal(number, t.Seen())
}

// withAllDigits returns the options of a file so that its DECIMALs are read as a table would store
// them. o may be nil.
func withAllDigits(o *sor.Options) *sor.Options {
	if o == nil || o.Logical == nil {
		return o
	}
	own := *o
	own.Logical = maps.Clone(o.Logical)
	for name, encoded := range o.Logical {
		if t, err := collate.DecodeType(encoded); err == nil && t.Stored().StoresDigits() {
			own.Logical[name] = t.Stored().EncodeFull()
		}
	}
	return &own
}
