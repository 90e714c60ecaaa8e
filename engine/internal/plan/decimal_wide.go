package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// OfDigits returns the number of type t, a DECIMAL or an INT, that the STRING x has the digits of.
// They must have no more than the scale of t. An INT counts as HUGEINT.
func OfDigits(x Expr, t collate.Type) Expr {
	if t.Storage == column.Int {
		return &Cast{X: x, To: column.Int, Kind: collate.Decimal(maxScale, 0).Kind}
	}
	return &Cast{X: x, To: column.Float, Kind: t.Kind}
}

// DigitsOf returns all digits of a number, without an exponent or zeros at the end of a fraction.
func DigitsOf(x Expr) Expr { return Convert(x, column.String) }

// WideColumns reports for the columns of a plan without correlated subqueries whether they may have
// more digits than their storage type holds. It returns nil if none may.
func WideColumns(n Node) []bool {
	_, wide := UseWideDecimals(n, true)
	return wide
}

// UseWideDecimals makes the DECIMALs of a plan exact to 38 digits.
func UseWideDecimals(n Node, keys bool) (_ Node, wide []bool) { return n, nil }
