package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// wideType is the type of numbers with any number of digits.
var wideType = collate.Kind{Of: column.LongDigits, Point: '.'}.Type()

// parseColumnType is parseType for a column of a table. A column remembers more of a type of
// numbers than a cast does.
func (s *tokens) parseColumnType(lo int) (t collate.Type, next int, err error) {
	c, next, err := s.parseCastType(lo)
	switch name := strings.ToUpper(s.value(next - 1)); {
	case c.t == wideType && name == "UBIGINT":
		return collate.WideNumbers(20, 0), next, err
	case c.t == wideType && name == "UHUGEINT":
		return collate.WideNumbers(39, 0), next, err
	case c.t == intType && name == "HUGEINT":
		return intType.AsDigits(), next, err
	case c.t == wideType:
		return collate.WideNumbers(c.size, 0), next, err
	case s.isBareNumeric(c, next):
		return collate.Numeric, next, err
	}
	return c.t, next, err
}

// isBareNumeric reports whether c, which ends before token next, is a NUMERIC without a scale in a
// dialect in which that is exact.
func (s *tokens) isBareNumeric(c castType, next int) bool {
	return c.t == floatType && castTypes[strings.ToUpper(s.value(next-1))].decimal && s.dialect.Rules().decimalLiterals
}

// decimalType reads the (p, s) of DECIMAL at token i, which may be missing. It returns the type and
// the next token. Whole numbers that may be too long for a FLOAT get a type that holds them.
func (s *tokens) decimalType(i int) (c castType, next int, ok bool) {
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
	case s.dialect.Rules().decimalHasMills:
		numbers = []int{18, 3}
	case !s.dialect.Rules().decimalIsWhole: // the others keep all digits
		return castType{t: floatType}, i, true
	}
	c = castType{t: collate.Decimal(numbers[0], numbers[1]), decimal: true, size: numbers[0]}
	if c.t.Scale == 0 && c.size > 18 {
		c.t = wideType
	} else if c.t.Scale == 0 && c.size > 15 {
		c.t = intType
	}
	return c, i, true
}
