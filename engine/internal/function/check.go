package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/types/times"
)

// MayLose reports whether a NULL from o may mean that f could not convert a value. It does not for
// a division by zero, and the calls that the planner adds leave this to a Check.
func (f *Func) MayLose(o *Overload) bool {
	if text, of := f.OnText(o); text != nil {
		return text.MayLose(of)
	}
	switch f.Class {
	case classOperator:
		return (f.Name == "+" || f.Name == "-") && o.Result == typeOf[string]()
	case classDecimal:
		return f != AsWhole
	case "kind":
		checks := []*Func{AmountOf, ToUUID, SameID, SameNumber, SameFloat, OneUnit, ReadTimes}
		return slices.Contains(checks, f) || f.ReadsNested()
	case ClassList, classInterval:
		return true
	case ClassWide:
		return f != WholeInt && !f.takesWords
	case classDate, classJSON:
		return !strings.Contains(f.Name, " ")
	}
	return f.Partial
}

// Check says which values a plan must report, although no function turns them into NULL.
type Check uint8

// The checks.
const (
	NoCheck       Check = iota
	CheckOrder          // times or numeric strings are ordered: those that do not parse
	CheckEquality       // times are tested for equality: those that do not parse, but have digits
	CheckNull           // a date function takes the numbers of times: the values that are not times
	CheckText           // numbers or times are ordered as strings: the values with digits
	_                   // two unused numbers; nodes send the others
	_
	CheckPlaced  // see SkipUnplaced
	CheckPresent // see SkipMissing
)

// Reports reports whether c is about the value s. For the checks of times, s is known not to be a
// time.
func (c Check) Reports(s string) bool {
	switch {
	case IsBlank(s), times.Infinity(s) != "":
		return false
	case c == CheckPlaced:
		return !times.HasPlace(s)
	case c == CheckPresent:
		return times.IsMissing(s)
	case c == CheckOrder:
		return !times.IsBeginning(s) // 2024-02 has its place among times
	case c == CheckEquality:
		return !times.IsBeginning(s) && strings.ContainsAny(s, "0123456789")
	case c == CheckText:
		return strings.ContainsAny(s, "0123456789")
	}
	return c != NoCheck
}

// IsBlank reports whether s is empty except for white space. Such a value does not count as a loss.
func IsBlank(s string) bool { return strings.Trim(s, " \t\r\n") == "" }

// CheckBetween returns the check for ordering plain strings that lie between two bounds. It is
// NoCheck unless the bounds suggest numbers or times, so that names and codes cost nothing.
func CheckBetween(least, greatest string) Check {
	for _, p := range [][2]string{{least, greatest}, {greatest, least}} {
		s, other := p[0], p[1]
		_, plain := ParseFloat(s)
		switch {
		case isUnsortedTime(s), !plain && isAmount(s):
			return CheckText
		case plain && (isPlaceholder(other) || !allDigits(s)): // digits alone may be a code
			return CheckText
		case isISO(s) && !IsBlank(other) && !isISO(other) && !strings.ContainsAny(other, "0123456789"):
			return CheckOrder
		}
	}
	return NoCheck
}

func isISO(s string) bool { return IsTime(s) && len(s) >= len("2024-01-15") && allDigits(s[:4]) }

// isPlaceholder reports whether s is a usual word for a missing value.
func isPlaceholder(s string) bool {
	return times.IsMissing(s) || strings.EqualFold(s, "pending") || strings.EqualFold(s, "tbd")
}

// isUnsortedTime reports whether s is a date or a time of day that does not sort correctly as
// bytes.
func isUnsortedTime(s string) bool {
	switch {
	case len(s) < 4 || allDigits(s[:4]) || !strings.ContainsAny(s, "0123456789"):
		return false
	case s[1] == ':':
		if _, ok := parseTime(s); ok {
			return true
		}
	case strings.Count(s, ".") == 2 && (len(s) < 8 || s[2] != '.' || s[5] != '.'):
		return false // rather a version, such as 1.2.10
	}
	return formatsOf(s) != nil
}

// dateFormats has formats of STRPTIME for dates in common exports. Two-digit years come first,
// because %Y reads them, too.
var dateFormats = [][]string{
	{"%m/%d/%y", "%d/%m/%y"}, {"%m/%d/%Y", "%d/%m/%Y"}, {"%m-%d-%y", "%d-%m-%y"}, {"%m-%d-%Y", "%d-%m-%Y"},
	{"%d.%m.%y"}, {"%d.%m.%Y"}, {"%d-%b-%y"}, {"%d-%b-%Y"}, {"%d %b %Y"}, {"%d %B %Y"}, {"%b %d, %Y"}, {"%B %d, %Y"},
	{"%b %Y"}, {"%B %Y"}, {"%Y.%m.%d"}, {"%Y%m%d"}, {"%a %b %d %H:%M:%S %Y"}, {""},
}

// formatsOf returns the formats of STRPTIME that read s: none, one, or two if s does not show
// whether the day or the month comes first.
func formatsOf(s string) (formats []string) {
	if len(s) > 40 {
		return nil
	}
	clocks := []string{""}
	if strings.Contains(s, ":") {
		clocks = []string{"", " %H:%M", " %H:%M:%S", " %I:%M %p", " %I:%M:%S %p"}
	}
	for _, dates := range dateFormats {
		for _, clock := range clocks {
			for _, date := range dates {
				format := strings.TrimSpace(date + clock)
				if date == "" && !strings.HasSuffix(clock, "%p") || date == "%Y%m%d" && len(s) < 8 {
					continue
				}
				r, err := cReader(format)
				if err != nil {
					continue
				}
				if _, ok := r.read(s); ok {
					formats = append(formats, format)
				}
			}
			if formats != nil {
				return formats
			}
		}
	}
	return nil
}

// IsTime reports whether s is a date that needs no order of day and month.
func IsTime(s string) bool {
	_, ok := times.Parse(s, 0)
	return ok
}

// IsUnit reports whether s is the name of a unit of time.
func IsUnit(s string) bool {
	_, err := findUnit(s)
	return err == nil
}

// IsIdentifier reports whether column or table.column needs no quotes, apart from reserved words.
func IsIdentifier(name string) bool {
	return identifier().MatchString(strings.Replace(name, ".", "_", 1))
}
