package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// Raise returns ERROR(message). Like NULL, it is a BOOL that takes the type of the values beside
// it.
func Raise(message Expr) Expr {
	return TypedCall(function.Raise, BoolType, Convert(message, column.String))
}

func isRaise(e Expr) bool { return CallOf(function.Raise, e) != nil }

// FitsAnyType reports whether e never has a value: it is always NULL, or a call of ERROR.
func FitsAnyType(e Expr) bool { return IsAlwaysNull(e) || isRaise(e) }
