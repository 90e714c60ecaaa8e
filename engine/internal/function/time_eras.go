package function

import "github.com/eau2db/eau2/internal/types/calendar"

// ofYear returns the overloads of a function of the year of a date. The year 0 is 1 BC.
func ofYear(f func(year int64) int64) []Overload {
	return ofDate(func(m dateTime) int64 {
		y, _, _ := calendar.Date(m.days)
		return f(int64(y))
	})
}

// ofPeriod returns the overloads of a function that counts periods of some years from the year 1.
// There is no period 0.
func ofPeriod(years int64) []Overload {
	return ofYear(func(year int64) int64 {
		if year == 0 {
			return -1
		}
		return (year-1)/years + 1
	})
}

// julianDay counts days that begin at midnight, as PostgreSQL and DuckDB do.
func julianDay(m dateTime) float64 {
	const of1970 = 2440588
	return float64(m.days+of1970) + float64(m.micros)/day
}

var julianDays = withNative(try1(func(s string) (float64, error) {
	m, ok := parseDateTime(s)
	if !ok {
		return 0, errNull
	}
	return julianDay(m), nil
}), fn1(func(micros int64) float64 { return julianDay(ofEpoch(micros)) }))

// zoneOffsets is a part of the offset of UTC. The binder computes it for other zones.
func zoneOffsets() []Overload { return ofClock(func(int64) int64 { return 0 }) }
