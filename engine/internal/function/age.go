package function

import (
	"fmt"
	"strconv"

	"github.com/eau2db/eau2/internal/calendar"
)

// age is the time between two timestamps in calendar units. All parts have the same sign.
type age struct{ months, days, micros int64 }

// ageOf returns the time from b to a. Missing days are borrowed from the month of the earlier one,
// as in PostgreSQL and DuckDB.
func ageOf(a, b string) (age, error) {
	m, ok := parseDateTime(a)
	n, ok2 := parseDateTime(b)
	if !ok || !ok2 {
		return age{}, errNull
	}
	sign := int64(1)
	if m.sinceEpoch() < n.sinceEpoch() {
		m, n, sign = n, m, -1
	}
	y1, m1, d1 := calendar.Date(m.days)
	y2, m2, d2 := calendar.Date(n.days)
	months, days, micros := (y1-y2)*12+m1-m2, d1-d2, m.micros-n.micros
	if micros < 0 {
		days, micros = days-1, micros+day
	}
	if days < 0 {
		months, days = months-1, days+calendar.DaysInMonth(y2, m2)
	}
	return age{sign * int64(months), sign * int64(days), sign * micros}, nil
}

func ageText(dst []byte, a, b string) ([]byte, error) {
	x, err := ageOf(a, b)
	from := len(dst)
	for i, n := range [...]int64{x.months / 12, x.months % 12, x.days} {
		if n == 0 {
			continue
		}
		if dst = append(strconv.AppendInt(dst, n, 10), [...]string{" year", " month", " day"}[i]...); n != 1 && n != -1 {
			dst = append(dst, 's')
		}
		dst = append(dst, ' ')
	}
	if x.micros != 0 || len(dst) == from {
		return appendClock(dst, x.micros), err
	}
	return dst[:len(dst)-1], err
}

// AgePart returns what a function such as YEAR, given by its name, returns for AGE(a, b).
var AgePart = &Func{Name: "PART OF AGE", Class: classDate, Usage: "PART OF AGE(a, b, name)", Overloads: overloads(try3(func(a, b, name string) (int64, error) {
	x, err := ageOf(a, b)
	switch name {
	case "YEAR":
		return x.months / 12, err
	case "MONTH":
		return x.months % 12, err
	case "DAY":
		return x.days, err
	case "HOUR":
		return x.micros / hour, err
	case "MINUTE":
		return x.micros / minute % 60, err
	case "SECOND":
		return x.micros / second % 60, err
	case "UNIX_TIMESTAMP": // a year has 365.25 days, and a month 30
		return (x.months/12*(365*day+6*hour) + (x.months%12*30+x.days)*day + x.micros) / second, err
	}
	return 0, fmt.Errorf("an age has no %s: its parts are YEAR, MONTH, DAY, HOUR, MINUTE, SECOND and EPOCH", name)
}))}
