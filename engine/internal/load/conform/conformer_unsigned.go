package conform

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// unsignedLimit returns the greatest value of a UBIGINT or UHUGEINT column, and "" for others.
func (c *Conformer) unsignedLimit(col int) (greatest string) {
	if !c.Kinds.At(col).RoundsDigits() {
		return ""
	}
	if t := c.declaredType(col); t.Definition().Unsigned {
		_, greatest = t.Range()
	}
	return greatest
}

// unsignedDigits returns the digits that a cast of s gives for such a column. Other columns of
// LONG_DIGITS keep their spellings.
func (c *Conformer) unsignedDigits(col int, s, greatest string) string {
	if isDigitsUpTo(s, greatest) {
		return s
	}
	if n, exact, ok := decimal.Parse(function.WithoutUnderscores(strings.TrimSpace(s))); ok && exact {
		s = n.String()
	}
	if !isDigitsUpTo(s, greatest) {
		c.noteBeyondRange(col, column.StringValue(s))
	}
	return s
}

// isDigitsUpTo reports whether s is a number up to greatest, without a sign and leading zeros.
func isDigitsUpTo(s, greatest string) bool {
	for i := range len(s) {
		if s[i]-'0' > 9 {
			return false
		}
	}
	if s == "" || s[0] == '0' {
		return s == "0"
	}
	return len(s) < len(greatest) || len(s) == len(greatest) && s <= greatest
}
