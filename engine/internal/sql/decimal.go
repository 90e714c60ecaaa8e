package sql

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
)

// decimalType reads the (p, s) of DECIMAL at token i, which may be missing. It returns the type and
// the next token. Whole numbers that may be too long for a FLOAT get a type that holds them.
func (s *source) decimalType(i int) (c castType, next int, ok bool) {
	numbers := []int{10, 0}
	switch {
	case s.kind(i) == open:
		for k := range numbers {
			n, err := strconv.Atoi(s.raw(i + 1))
			if err != nil || n > 65 || s.kind(i+1) != number {
				return c, i + 1, false
			}
			numbers[k] = n
			if i += 2; s.kind(i) != comma {
				break
			}
		}
		if s.kind(i) != closed || numbers[1] > numbers[0] {
			return c, i, false
		}
		i++
	case s.dialect != MySQL: // the others keep all digits
		return castType{t: floatType}, i, true
	}
	c = castType{t: collate.Decimal(numbers[0], numbers[1]), decimal: true, size: numbers[0]}
	if c.t.Scale == 0 && c.size > 18 {
		c.t = kindType(column.LongDigits)
	} else if c.t.Scale == 0 && c.size > 15 {
		c.t = intType
	}
	return c, i, true
}

// toDecimal binds CAST(x AS DECIMAL(p, s)). The type is that of such a column, unless a FLOAT is
// known to hold x.
func toDecimal(x plan.Expr, c castType) plan.Expr {
	k, constant := x.(*plan.Const)
	switch {
	case c.t.Of == column.Decimal:
		return plan.ToDecimal(x, c.t)
	case x.Type() == column.Float, constant && len(k.Value.String()) <= 15:
		return plan.ToDecimal(x, collate.Decimal(c.size, 0))
	case x.Type() != column.String, c.t == intType:
		return plan.Convert(x, column.Int)
	}
	return plan.TypedCall(function.AsWhole, c.t, plan.Convert(x, column.Float), x)
}
