package nested

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// maxPlain is the least FLOAT that is written with an exponent.
const maxPlain = 1e17

// AppendAsFloat appends n as a FLOAT is written if one holds it, and else all its digits.
func AppendAsFloat(dst []byte, n decimal.Number) []byte {
	all := n.Append(dst)
	text, lead := all[len(dst):], 0
	for lead < len(text) && text[lead] <= '0' { // the sign, zeros and the point
		lead++
	}
	switch digits := len(text) - lead; { // one of them may be the point
	case digits > 18:
		return all
	case digits <= 15 && lead <= len("0.0000"): // a FLOAT has the same digits, and no exponent
		return decimal.Pad(all, len(dst), 1)
	}
	if x, exact := n.Float64(); exact && math.Abs(x) < maxPlain {
		return column.AppendFloat(all[:len(dst)], x)
	}
	return all
}
