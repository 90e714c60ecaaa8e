package conform

import (
	"math"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A screen is a cheap test that lets the usual values of a type pass without a cast. It rejects
// nothing itself: the cast decides on the others.

// checksRanges reports whether a value outside of the domain is a mismatch, or is refused.
func (c *Converter) checksRanges() bool { return c.checks() || c.Into == readoptions.StrictTable }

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

func (c *Converter) ScreenFloats(rows []int, values []float64) []int {
	isShort, limit := c.to.Sub == sqltype.Float32, math.MaxFloat32
	hasRange := c.checksRanges() && c.to.WholeDigits() >= 0
	if isShort { // a strict table takes any FLOAT
		hasRange = c.checks()
	}
	rounds := isShortDecimal(c.to)
	if !hasRange && !rounds {
		return rows
	}
	if !isShort {
		limit = greatestOf(c.to)
	}
	power := math.Pow10(int(c.to.Scale))
	for row, x := range values {
		if math.Abs(x) > limit {
			if hasRange {
				rows = append(rows, row)
			}
		} else if rounds && !function.IsMultiple(x, power) {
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

// newScreen returns the screen for texts, or nil if all pass.
func (c *Converter) newScreen() func(string) bool {
	switch t := c.to; {
	case t.Storage != column.String, c.format != "" && !c.HasPolicy:
		return nil
	case c.widens:
		return jsontext.Valid
	case c.format != "", c.parser != nil, c.hasParts() && (c.HasPolicy || c.Into == readoptions.NewTable):
		return func(string) bool { return false }
	case c.hasParts():
		return jsontext.Valid
	case t.Sub == sqltype.Blob:
		return func(s string) bool { return !strings.Contains(s, `\x`) }
	case t.Sub == sqltype.UUID:
		return sqltype.IsUsualUUID
	case t.Of.IsTime():
		return func(s string) bool { return c.trustsDigits() && c.staysAsItIs(s) || c.isUsualTime(s) }
	case t.Of == column.Time:
		return c.isUsualTimeOfDay
	case t.Of == column.Interval:
		return func(s string) bool { return c.staysAsItIs(s) || t.Has(s) }
	case t.IsPlain() && t.Length > 0 && c.Into == readoptions.StrictTable:
		return func(s string) bool { return len(s) <= int(t.Length) || c.isInDomain(s) }
	case t.IsAnyJSON() && !c.keepsTexts():
		return jsontext.Valid
	case !c.checksRanges():
		return nil
	case t.IsEnum():
		return c.isInDomain
	case t.RoundsDigits() && c.to.WholeDigits() >= 0:
		digits, unsigned := c.to.WholeDigits(), t.Definition().Unsigned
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

// staysAsItIs reports whether a time is no word, and is kept even if it is invalid.
func (c *Converter) staysAsItIs(s string) bool { return c.keepsTexts() && s != "" && s[0]-'0' <= 9 }

// trustsDigits reports whether a date that staysAsItIs needs no look. A query warns where it uses
// an invalid one.
func (c *Converter) trustsDigits() bool { return c.keepsTexts() && c.Into == readoptions.Query }

// isUsualTime is the screen of dates and timestamps. They keep their spelling, because the order of
// day and month may depend on other rows.
func (c *Converter) isUsualTime(s string) bool {
	if c.Into.Exists() { // the conformer applies the zone
		effect, ok := c.lossOfTime(s)
		if !ok {
			return c.isOrderedTime(s) || times.Infinity(s) != ""
		}
		return effect == ""
	}
	t, ok := c.reader.Read(unsafe.Slice(unsafe.StringData(s), len(s)))
	if !ok && c.shown != 0 && c.shiftsInstants() {
		if _, zoned, isTime := times.ParseLocal(s, c.shown); isTime && !zoned {
			return false
		}
	}
	if !ok {
		t, ok = times.Parse(s, 0)
	}
	switch {
	case !ok:
		return c.isOrderedTime(s) || times.Infinity(s) != ""
	case c.Into == readoptions.Query && c.Zone != "": // the zone is applied later
		return true
	case c.to.Of == column.Date:
		return !t.Clock || c.staysAsItIs(s)
	case c.Zone == "":
		return true
	case c.to.IsInstant():
		return times.IsUTC(c.Zone) || times.HasZone(s)
	}
	return !times.HasZone(s)
}

// isOrderedTime reports whether s is a time in the given order of day and month, or else in any.
func (c *Converter) isOrderedTime(s string) bool {
	for _, order := range [...]times.Order{times.MonthFirst, times.DayFirst, times.YearFirst} {
		if c.order != 0 && c.order&order == 0 {
			continue
		}
		if _, ok := times.Parse(s, order|times.ShortYears); ok {
			return true
		}
	}
	return false
}

func (c *Converter) isUsualTimeOfDay(s string) bool {
	if times.IsPlainTimeOfDay(s) {
		return true
	}
	_, zoned, ok := times.ParseLocalTimeOfDay(s)
	if !ok {
		return c.staysAsItIs(s)
	}
	return !zoned || c.Zone == "" || c.Into == readoptions.Query
}
