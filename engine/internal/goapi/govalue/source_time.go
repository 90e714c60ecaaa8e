package govalue

import (
	"fmt"
	"math"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// keepsOffset reports whether a time in the form f may keep its offset: see assignTime.
func keepsOffset(f *times.Form) bool { return f.T && f.Tail != "" && f.Tail != "Z" }

// setInstant sets t to a row of a vector with Times. It returns false if that needs its text.
func setInstant(t *time.Time, v *vector.Vec, row int) bool {
	if !v.IsInstant(row) || keepsOffset(v.Times.Form(row)) {
		return false
	}
	*t = v.Times.Unit.Time(v.Int[row]).UTC()
	return true
}

// assignTime reads a time. One that is written as in RFC 3339 keeps its offset. A time of day is on
// the day of the zero Time.
func assignTime(t *time.Time, s string, k sqltype.Kind) (err error) {
	if len(s) > 10 && s[10] == 'T' {
		if *t, err = time.Parse(time.RFC3339, s); err == nil {
			return nil
		}
	}
	if k.Of != column.Time {
		*t, err = ParseTime(s, k)
		return err
	}
	micros, ok := times.ParseTimeOfDay(s)
	if !ok {
		return fmt.Errorf("%q is not a time of day", s)
	}
	*t = time.Time{}.Add(time.Duration(micros) * time.Microsecond)
	return nil
}

// ParseTime returns a value of the kind k as an instant in UTC.
func ParseTime(s string, k sqltype.Kind) (time.Time, error) {
	if t, ok := k.Time(s); ok {
		return t.UTC(), nil
	}
	return time.Time{}, fmt.Errorf("%q is not a date such as 2024-05-01 or 2024-05-01 12:30:00", s)
}

// assignDuration reads a time of day or an interval.
func assignDuration(d *time.Duration, s string, k sqltype.Kind) error {
	var iv times.Interval
	var ok bool
	if k.Of == column.Time {
		iv.Micros, ok = times.ParseTimeOfDay(s)
	} else {
		iv, ok = times.ParseInterval(s)
	}
	const mostMicros = math.MaxInt64 / 1000
	micros := int64(iv.Days)*times.DayMicros + iv.Micros
	tooLong := math.Abs(iv.InDays()) > mostMicros/times.DayMicros+1 || max(micros, -micros) > mostMicros
	if !ok || iv.Months != 0 || tooLong {
		return fmt.Errorf("%s %s does not fit time.Duration, which has no months, and up to 292 years", k.Type(), s)
	}
	*d = time.Duration(micros) * time.Microsecond
	return nil
}
