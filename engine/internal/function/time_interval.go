package function

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// interval is an amount of time: months, and microseconds.
type interval struct {
	months int64
	micros int64
	clock  bool // the unit is smaller than a day, so a date plus the interval has a time
}

// unit is a unit of time. A composite unit such as DAY_HOUR has parts, the largest first.
type unit struct {
	months int64
	micros int64
	parts  []string
}

var units = map[string]unit{
	"MICROSECOND": {micros: 1}, "SECOND": {micros: second}, "MINUTE": {micros: minute}, "HOUR": {micros: hour},
	"DAY": {micros: day}, "WEEK": {micros: 7 * day},
	"MONTH": {months: 1}, "QUARTER": {months: 3}, "YEAR": {months: 12},
	"MILLISECOND": {micros: 1000}, "DECADE": {months: 120}, "CENTURY": {months: 1200}, "MILLENNIUM": {months: 12000},

	"SECOND_MICROSECOND": composite("SECOND", "MICROSECOND"),
	"MINUTE_MICROSECOND": composite("MINUTE", "SECOND", "MICROSECOND"),
	"MINUTE_SECOND":      composite("MINUTE", "SECOND"),
	"HOUR_MICROSECOND":   composite("HOUR", "MINUTE", "SECOND", "MICROSECOND"),
	"HOUR_SECOND":        composite("HOUR", "MINUTE", "SECOND"),
	"HOUR_MINUTE":        composite("HOUR", "MINUTE"),
	"DAY_MICROSECOND":    composite("DAY", "HOUR", "MINUTE", "SECOND", "MICROSECOND"),
	"DAY_SECOND":         composite("DAY", "HOUR", "MINUTE", "SECOND"),
	"DAY_MINUTE":         composite("DAY", "HOUR", "MINUTE"),
	"DAY_HOUR":           composite("DAY", "HOUR"),
	"YEAR_MONTH":         composite("YEAR", "MONTH"),
}

// unitNames has other names of units, as DuckDB reads them.
var unitNames = map[string]string{
	"US": "MICROSECOND", "USEC": "MICROSECOND", "USECOND": "MICROSECOND", "MS": "MILLISECOND", "MSEC": "MILLISECOND", "MSECOND": "MILLISECOND",
	"S": "SECOND", "SEC": "SECOND", "EPOCH": "SECOND", "M": "MINUTE", "MIN": "MINUTE", "H": "HOUR", "HR": "HOUR", "D": "DAY", "DAYOFMONTH": "DAY",
	"DOW": "DAY", "DAYOFWEEK": "DAY", "WEEKDAY": "DAY", "ISODOW": "DAY", "DOY": "DAY", "DAYOFYEAR": "DAY", "JULIAN": "DAY",
	"W": "WEEK", "WEEKOFYEAR": "WEEK", "YEARWEEK": "WEEK", "MON": "MONTH", "Y": "YEAR", "YR": "YEAR",
	"DEC": "DECADE", "CENT": "CENTURY", "CENTURIES": "CENTURY", "MIL": "MILLENNIUM", "MILLENNIA": "MILLENNIUM",
}

func composite(parts ...string) unit { return unit{parts: parts} }

// findUnit returns the unit with a name, in upper or lower case. The name may be a plural, and may
// begin with SQL_TSI_.
func findUnit(name string) (unit, error) {
	if u, ok := units[name]; ok {
		return u, nil
	}
	upper, _ := toUpper.append(make([]byte, 0, 32), strings.TrimSpace(name))
	n := strings.TrimPrefix(stringOf(upper), "SQL_TSI_")
	if u, ok := units[n]; ok {
		return u, nil
	}
	if u, ok := units[strings.TrimSuffix(n, "S")]; ok {
		return u, nil
	}
	if u, ok := units[cmp.Or(unitNames[n], unitNames[strings.TrimSuffix(n, "S")])]; ok {
		return u, nil
	}
	return unit{}, fmt.Errorf("unknown unit '%s': the units are MICROSECOND, SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, "+
		"QUARTER, YEAR and pairs such as DAY_HOUR", name)
}

// Parts returns the single units of a composite unit such as DAY_HOUR, the largest first. It
// returns nil if there is no unit with this name.
func Parts(name string) []string {
	u, ok := units[name]
	if ok && len(u.parts) == 0 && u.months <= 12 && u.micros != 1000 { // the others have no function
		return []string{name}
	}
	return u.parts
}

// maxMonths and maxMicros are longer than the time from the year 0 to the year 9999.
const (
	maxMonths = calendar.Months
	maxMicros = 10000 * 366 * day
)

// times returns an interval of n units. ok is false if it is longer than all years.
func (u unit) times(n int64) (iv interval, ok bool) {
	if len(u.parts) > 0 { // n counts the smallest part
		last := units[u.parts[len(u.parts)-1]]
		iv, ok = last.times(n)
		iv.clock = last.micros > 0
		return iv, ok
	}
	abs := n
	if n < 0 {
		abs = -n
	}
	if abs < 0 || u.months > 0 && abs > maxMonths || u.micros > 0 && abs > maxMicros/u.micros {
		return iv, false
	}
	return interval{u.months * n, u.micros * n, u.micros > 0 && u.micros < day}, true
}

// timesFloat returns an interval of x units. Seconds may have a fraction. For other units, x is
// rounded.
func (u unit) timesFloat(x float64) (interval, bool) {
	if u.micros == second {
		if x *= second; math.Abs(x) <= maxMicros {
			return interval{micros: int64(math.Round(x)), clock: true}, true
		}
		return interval{}, false
	}
	if x = math.Round(x); math.Abs(x) > maxMicros {
		return interval{}, false
	}
	return u.times(int64(x))
}

// parse returns the interval for a string such as '3', or '1 12:30' for a composite unit. Any other
// characters may stand between the numbers. If there are fewer numbers than parts, the largest
// parts are missing.
func (u unit) parse(s string) (interval, bool) {
	if len(u.parts) == 0 {
		s = strings.TrimSpace(s)
		if u.micros == second { // seconds may have a fraction
			x, ok := ParseFloat(s)
			if !ok {
				return interval{}, false
			}
			return u.timesFloat(x)
		}
		n, ok := ParseInt(s)
		if !ok {
			return interval{}, false
		}
		return u.times(n)
	}
	negative := strings.HasPrefix(strings.TrimSpace(s), "-")
	fields := strings.FieldsFunc(s, func(r rune) bool { return r < '0' || r > '9' })
	if len(fields) == 0 || len(fields) > len(u.parts) {
		return interval{}, false
	}
	var sum interval
	for i, f := range fields {
		name := u.parts[len(u.parts)-len(fields)+i]
		if name == "MICROSECOND" && len(f) < 6 { // the digits are a fraction
			f += "000000"[len(f):]
		}
		n, err := strconv.ParseInt(f, 10, 64)
		if err != nil {
			return interval{}, false
		}
		iv, ok := units[name].times(n)
		if !ok {
			return interval{}, false
		}
		sum.months += iv.months
		sum.micros += iv.micros
	}
	if negative {
		sum.months, sum.micros = -sum.months, -sum.micros
	}
	sum.clock = units[u.parts[len(u.parts)-1]].micros > 0
	return sum, true
}

// add returns m moved by an interval. ok is false if the year is not in the range.
func (m dateTime) add(iv interval) (dateTime, bool) {
	if iv.months != 0 {
		m = m.addMonths(int(iv.months))
	}
	m = m.addMicros(iv.micros)
	m.hasTime = m.hasTime || iv.clock
	return m, m.inRange()
}

// between returns the number of whole units from a to b.
func (u unit) between(a, b dateTime) int64 {
	if u.months == 0 {
		return (b.sinceEpoch() - a.sinceEpoch()) / u.micros
	}
	if b.sinceEpoch() < a.sinceEpoch() {
		return -u.between(b, a)
	}
	y1, m1, d1 := calendar.Date(a.days)
	y2, m2, d2 := calendar.Date(b.days)
	months := int64(y2-y1)*12 + int64(m2-m1)
	if d2 < d1 || d2 == d1 && b.micros < a.micros {
		months--
	}
	return months / u.months
}

// number returns the number of the unit in which m lies. Weeks begin with Monday.
func (u unit) number(m dateTime) int64 {
	n, size := m.sinceEpoch(), u.micros
	switch {
	case u.months > 0:
		y, month, _ := calendar.Date(m.days)
		n, size = int64(y*12+month-1), u.months
	case size == 7*day:
		n += 3 * day // 1970-01-01 was a Thursday
	}
	if size == 1 {
		return n
	}
	if n < 0 {
		n -= size - 1
	}
	return n / size
}

// singleUnit is findUnit for a unit that has no parts.
func singleUnit(name string) (unit, error) {
	u, err := findUnit(name)
	if len(u.parts) > 0 {
		err = fmt.Errorf("the unit must be a single one, such as DAY, not %s", name)
	}
	return u, err
}

// short reports whether u is less than a day.
func (u unit) short() bool { return u.months == 0 && u.micros < day }

// start returns the start of the unit in which m is.
func (u unit) start(m dateTime) dateTime {
	switch {
	case u.months > 0:
		month := int(u.number(m) * u.months)
		return dateTime{days: calendar.Day(month/12, month%12+1, 1)}
	case u.micros == 7*day:
		return dateTime{days: m.days - weekday(m.days)}
	case u.micros == day:
		return dateTime{days: m.days}
	}
	return dateTime{days: m.days, micros: m.micros - m.micros%u.micros, hasTime: true}
}
