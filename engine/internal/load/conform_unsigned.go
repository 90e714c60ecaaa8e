package load

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/sqltype"
)

// greatestUnsigned has the greatest value of each unsigned integer that is stored as digits.
var greatestUnsigned = map[sqltype.Domain]string{
	sqltype.UBigInt:  strconv.FormatUint(math.MaxUint64, 10),
	sqltype.UHugeInt: "340282366920938463463374607431768211455",
}

// unsignedColumn returns a UBIGINT or UHUGEINT column with the digits that a cast gives, or nil if
// it can stay. Other columns of LONG_DIGITS keep their spellings.
func (c *conformer) unsignedColumn(col int, a column.Array, dicts []*column.DictBuilder) (*column.Array, error) {
	greatest := greatestUnsigned[c.declaredType(col).Domain]
	fits := func(s string) bool { return isDigitsUpTo(s, greatest) }
	if greatest == "" || !addDict(&a, col, dicts) || allStrings(&a, fits) {
		return nil, nil
	}
	return rebuild(&a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		for i := range v.Len() {
			x := v.Value(i)
			if n, exact, ok := decimal.Parse(function.WithoutUnderscores(strings.TrimSpace(x.Str))); ok && exact {
				x.Str = n.String()
			}
			if x.Valid && !fits(x.Str) {
				c.noteBeyondRange(col, x)
			}
			to.Append(x)
		}
		return nil
	})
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
