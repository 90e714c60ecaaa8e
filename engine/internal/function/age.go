package function

import (
	"bytes"
	"fmt"

	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/times"
)

// ageOf returns the time from b to a. Missing days are borrowed from the month of the earlier one,
// as in PostgreSQL and DuckDB.
func ageOf(a, b string) (times.Interval, error) {
	m, ok := parseDateTime(a)
	n, ok2 := parseDateTime(b)
	if !ok || !ok2 {
		return times.Interval{}, errNull
	}
	sign := 1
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
	return times.Interval{Months: int32(sign * months), Days: int32(sign * days), Micros: int64(sign) * micros}, nil
}

func ageText(dst []byte, a, b string) ([]byte, error) {
	iv, err := ageOf(a, b)
	dst = iv.Append(dst)
	if iv.Micros%second != 0 { // with all six digits
		dst = appendMicros(dst[:bytes.LastIndexByte(dst, '.')+1], int(max(iv.Micros, -iv.Micros)%second))
	}
	return dst, err
}

// agePart returns what a function such as YEAR, given by its name, returns for AGE(a, b). Only the
// plans of older nodes have it.
var agePart = &Func{Name: "PART OF AGE", Class: classDate, Usage: "PART OF AGE(a, b, name)", Overloads: overloads(try3(func(a, b, name string) (int64, error) {
	iv, err := ageOf(a, b)
	if part := intervalParts[name]; part != nil {
		return part(iv), err
	} else if name != "UNIX_TIMESTAMP" {
		return 0, fmt.Errorf("an age has no %s", name)
	}
	return intervalParts[EpochPart](iv) / second, err
}))}
