package typetext

import (
	"bytes"
	"math"
	"strconv"
	"time"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// Times formats dates and times. It caches the string of the last date, because the next is often
// the same.
type Times struct {
	Digits int // the precision: times count units of 10^-Digits seconds

	day  int64
	text []byte // day, formatted
}

// durationDigits is the number of digits of fractional seconds that times of day and intervals
// keep.
const durationDigits = 6

// Date appends the day that is the given number of days after 1970-01-01.
func (t *Times) Date(b []byte, day int64) []byte {
	if name := infinity(day, math.MaxInt32); name != "" {
		return append(b, name...)
	}
	if t.text == nil || day != t.day {
		t.text, t.day = time.Unix(86400*day, 0).UTC().AppendFormat(t.text[:0], time.DateOnly), day
	}
	return append(b, t.text...)
}

// Clock appends a time of day. Times before 00:00 and after 24:00 are those of another day, as some
// programs write them for other time zones.
func (t *Times) Clock(b []byte, x int64) []byte {
	if !t.OfOneDay(x) {
		_, x = calendar.Divide(x, t.perDay())
	}
	return t.Duration(b, x)
}

// OfOneDay reports whether a time of day is from 00:00 to 24:00.
func (t *Times) OfOneDay(x int64) bool { return x >= 0 && x <= t.perDay() }

func (t *Times) perDay() int64 { return 86400 * int64(math.Pow10(t.Digits)) }

// Timestamp appends a timestamp.
func (t *Times) Timestamp(b []byte, x int64) []byte {
	if name := infinity(x, math.MaxInt64); name != "" {
		return append(b, name...)
	}
	return t.TimestampOn(b, 0, x)
}

// infinity returns what DuckDB and PostgreSQL mean by the extreme numbers of a type, or "".
func infinity(x, greatest int64) string {
	if x >= greatest {
		return "infinity"
	} else if x <= -greatest {
		return "-infinity"
	}
	return ""
}

// TimestampOn appends the timestamp that is x after the beginning of a day.
func (t *Times) TimestampOn(b []byte, day, x int64) []byte {
	days, x := calendar.Divide(x, t.perDay())
	return t.clock(append(t.Date(b, day+days), ' '), uint64(x))
}

// Duration appends hours, minutes and seconds.
func (t *Times) Duration(b []byte, x int64) []byte {
	n := uint64(x)
	if x < 0 {
		b, n = append(b, '-'), -n
	}
	if t.Digits > durationDigits {
		n -= n % uint64(math.Pow10(t.Digits-durationDigits))
	}
	return t.clock(b, n)
}

// clock appends hours, minutes and seconds with all their digits.
func (t *Times) clock(b []byte, n uint64) []byte {
	second := uint64(math.Pow10(t.Digits))
	s, fraction := n/second, n%second
	if s >= 100*3600 {
		b = strconv.AppendUint(b, s/3600, 10)
	} else {
		b = append(b, byte('0'+s/36000), byte('0'+s/3600%10))
	}
	for _, part := range [2]uint64{s / 60 % 60, s % 60} {
		b = append(b, ':', byte('0'+part/10), byte('0'+part%10))
	}
	if fraction == 0 {
		return b
	}
	point := len(b)
	b = strconv.AppendUint(b, second+fraction, 10)
	b[point] = '.' // overwrites the 1 that kept the leading zeros
	return bytes.TrimRight(b, "0")
}

// Interval appends a time that is partly given in months and days, such as 14 months 3 days
// 01:30:00.
func (t *Times) Interval(b []byte, months, days, x int64) []byte {
	from := len(b)
	for i, n := range [2]int64{months, days} {
		if n == 0 {
			continue
		}
		b = append(strconv.AppendInt(b, n, 10), [2]string{" month", " day"}[i]...)
		if n != 1 && n != -1 {
			b = append(b, 's')
		}
		b = append(b, ' ')
	}
	if x != 0 || len(b) == from {
		return t.Duration(b, x)
	}
	return b[:len(b)-1]
}
