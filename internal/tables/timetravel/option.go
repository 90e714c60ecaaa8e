package timetravel

import (
	"strings"
	"time"
	"unicode"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/times"
)

// Off is how a user writes the period "".
const Off = "off"

// ParsePeriod checks a value of the option history. It returns "" for "" and Off.
func ParsePeriod(text string) (string, error) {
	if text == "" || strings.EqualFold(text, Off) {
		return "", nil
	}
	iv, ok := times.ParseInterval(text)
	isPositive := iv != times.Interval{} && min(int64(iv.Months), int64(iv.Days), iv.Micros) >= 0
	if !ok || !isPositive || !strings.ContainsFunc(text, unicode.IsLetter) {
		return "", sqlstate.Errorf(sqlstate.InvalidParameterValue,
			"history is a positive interval such as '7 days', or 'off', not '%.100s'", text)
	}
	return strings.Clone(text), nil
}

// Start returns the beginning of a valid period that ends at a time. A month has 30 days.
func Start(period string, end time.Time) time.Time {
	iv, _ := times.ParseInterval(period)
	days, micros := iv.Length()
	const maxDays = 100 * 365 // no version is older, and a Duration holds it
	return end.Add(-time.Duration(min(days, maxDays)*times.DayMicros+micros) * time.Microsecond)
}
