package conform

import (
	"math"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A screen is a cheap test that lets the usual values of a type pass without a cast. It rejects
// nothing itself: the rule or the cast decides on the others.

// checksRanges reports whether a value outside of the domain is a mismatch, or is refused.
func (c *Converter) checksRanges() bool { return c.checks() || c.Into == readoptions.StrictTable }

// ScreenInts implements readoptions.Converter.
func (c *Converter) ScreenInts(rows []int, values []int64) []int {
	if !c.checksRanges() || c.to.Domain == sqltype.NoDomain {
		return rows
	}
	least, greatest := c.to.IntRange()
	for row, n := range values {
		if n < least || n > greatest {
			rows = append(rows, row)
		}
	}
	return rows
}

// ScreenFloats implements readoptions.Converter.
func (c *Converter) ScreenFloats(rows []int, values []float64) []int {
	if c.rule != nil && c.rule.isFloat32() {
		for row, x := range values {
			if short, why := roundTo32Bits(x); why == Kept {
				values[row] = short
			} else {
				rows = append(rows, row)
			}
		}
		return rows
	}
	limit, power := math.Inf(1), math.Pow10(int(c.to.Scale))
	rounds := isShortDecimal(c.to) || c.rule != nil && c.to.Of == column.Decimal
	switch isShort := c.to.Sub == sqltype.Float32; {
	case isShort && c.checks(): // a strict table takes any FLOAT
		limit = math.MaxFloat32
	case !isShort && c.checksRanges() && c.to.WholeDigits() >= 0:
		limit = greatestOf(c.to)
	case !rounds:
		return rows
	}
	if rounds && c.rule != nil { // it warns of the digits that a FLOAT may have lost
		limit = min(limit, function.MaxUnits/10/power)
	}
	for row, x := range values {
		if math.Abs(x) > limit || rounds && !function.IsMultiple(x, power) {
			rows = append(rows, row)
		}
	}
	return rows
}

// isShortDecimal reports whether t is a DECIMAL whose values a FLOAT holds with all digits.
func isShortDecimal(t sqltype.Type) bool {
	return t.Of == column.Decimal && t.WholeDigits() >= 0 && t.DeclaredPrecision() <= floatDigits
}

// greatestOf returns the greatest value of a DECIMAL.
func greatestOf(t sqltype.Type) float64 {
	return math.Pow10(t.WholeDigits()) - math.Pow10(-int(t.Scale))
}

// ScreenTexts implements readoptions.Converter.
func (c *Converter) ScreenTexts(rows []int, text []byte, starts, ends []uint32) []int {
	if c.passes == nil {
		return rows
	}
	skipsDigits := c.to.Of.IsTime() && c.trustsDigits() // without a call for each row
	skipsRuns := c.to.Of.IsTime() && !skipsDigits && len(starts) > 1
	c.collector.Reset()
	for row := 0; row < len(starts); row++ {
		if ends[row] < starts[row] {
			continue
		}
		s := text[starts[row]:ends[row]]
		if skipsDigits && len(s) > 0 && s[0]-'0' <= 9 {
			continue
		}
		if !c.passes(unsafe.String(unsafe.SliceData(s), len(s))) {
			rows = append(rows, row)
			continue
		}
		if skipsRuns && c.PassesAllLike(s) { // valid times in the form of one that has passed do so, too
			if len(c.collector.Codes) == 0 {
				c.collector.Add(s)
			}
			row += c.collector.AddLike(text, starts[row+1:], ends[row+1:])
		}
	}
	return rows
}

// PassesAllLike implements readoptions.Converter.
func (c *Converter) PassesAllLike(text []byte) bool {
	return c.to.Of.IsTime() && (c.rule == nil || c.rule.keepsTimesLike(text))
}

// newScreen returns the screen for texts, or nil if all pass.
func (c *Converter) newScreen() func(string) bool {
	switch t := c.to; {
	case t.Storage != column.String, c.format != "" && !c.HasPolicy:
		return nil
	case c.format != "", c.parser != nil:
		return passesNone
	case t.Sub == sqltype.Blob:
		return func(s string) bool { return !strings.Contains(s, `\x`) }
	case t.Sub == sqltype.UUID:
		return sqltype.IsUsualUUID
	case c.rule != nil:
		return c.newRuleScreen()
	}
	return c.newCastScreen()
}

func passesNone(string) bool { return false }

// newRangeScreen is newScreen for the labels of an enum, and the range of digits.
func (c *Converter) newRangeScreen() func(string) bool {
	switch t := c.to; {
	case !c.checksRanges():
	case t.IsEnum():
		return c.isInDomain
	case t.RoundsDigits() && t.WholeDigits() >= 0:
		digits, unsigned := t.WholeDigits(), t.Definition().Unsigned
		return func(s string) bool {
			isShort := len(s) < digits || len(sqltype.WholePart(s)) < digits
			return isShort && !(unsigned && strings.HasPrefix(s, "-"))
		}
	}
	return nil
}

func (c *Converter) isInDomain(s string) bool {
	_, _, outside := c.domains.Outside(s)
	return !outside
}
