package function

import (
	"bytes"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// ageOf returns the time from n to m. Missing days are borrowed from the month of the earlier one,
// as in PostgreSQL and DuckDB.
func ageOf(m, n dateTime) times.Interval {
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
	return times.Interval{Months: int32(sign * months), Days: int32(sign * days), Micros: int64(sign) * micros}
}

func parseAge(a, b string) (times.Interval, error) {
	m, ok := parseDateTime(a)
	n, ok2 := parseDateTime(b)
	if !ok || !ok2 {
		return times.Interval{}, errNull
	}
	return ageOf(m, n), nil
}

func ageText(dst []byte, a, b string) ([]byte, error) {
	iv, err := parseAge(a, b)
	dst = iv.Append(dst)
	if iv.Micros%second != 0 { // a fraction shows all six digits
		dst = appendMicros(dst[:bytes.LastIndexByte(dst, '.')+1], int(max(iv.Micros, -iv.Micros)%second))
	}
	return dst, err
}

// AgePart returns what IntervalPart returns for AGE(a, b).
var AgePart = &Func{Name: "PART OF AGE", Class: classDate, Usage: "PART OF AGE(a, b, name)", Overloads: overloads(withNative(
	try3(func(a, b, name string) (int64, error) {
		part, err := partOfAge(name)
		if err != nil {
			return 0, err
		}
		iv, err := parseAge(a, b)
		return part(iv), err
	}),
	withConstants(column.Int, []column.Type{column.Int, column.Int, column.String}, func(texts []string) (Kernel, error) {
		part, err := partOfAge(texts[2])
		return fn2(func(a, b int64) int64 { return part(ageOf(ofEpoch(a), ofEpoch(b))) }).Eval, err
	})).safeIf(parsesAt(2, partOfAge)))}

func partOfAge(name string) (func(times.Interval) int64, error) {
	if part := intervalParts[name]; part != nil {
		return part, nil
	}
	return nil, fmt.Errorf("an age has no %s", name)
}
