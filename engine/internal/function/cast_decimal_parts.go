package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// DecimalParts takes a nested value, its type, and the same type with DECIMALs for some parts. It
// casts those of them that are numbers in quotes. All else stays. Only writers call it.
var DecimalParts = strict("DECIMAL PARTS", respelling(2, newDecimalReader))

func newDecimalReader() respell {
	var c caster
	return func(dst []byte, s string, from, to *sqltype.Tree) []byte {
		if from.Type != to.Type && s[0] == '"' {
			c.lost = false
			number := c.leaf(dst, jsontext.Text(s), &sqltype.Type{Storage: column.String}, &to.Type)
			if !c.lost {
				return number
			}
		}
		return append(dst, s...)
	}
}
