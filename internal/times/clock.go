package times

import (
	"strconv"
	"strings"
)

// DayMicros is the length of a day in microseconds.
const DayMicros = daySeconds * 1_000_000

// ParseTimeOfDay returns the microseconds since midnight of a text such as 9:30, 09:30:00.5 or
// 9:30 PM. An offset after it is taken away. The last time of a day is 24:00.
func ParseTimeOfDay(s string) (micros int64, ok bool) {
	p := parser{s: s}
	p.blanks()
	if rest, last := strings.CutPrefix(p.s, "24:00"); last {
		return DayMicros, strings.Trim(rest, ":0. ") == ""
	}
	sec, nano := p.clock()
	sec = (sec - p.zone() + daySeconds) % daySeconds
	return int64(sec)*1e6 + int64(nano/1e3), !p.bad && p.s == ""
}

// AppendTimeOfDay appends microseconds as 09:30:00, with a fraction if there is one. They may be
// negative, or more than a day.
func AppendTimeOfDay(dst []byte, micros int64) []byte { return appendClock(dst, micros, Trimmed) }

// AppendClock is AppendTimeOfDay with six digits in a fraction, as date functions write it. These
// texts are the keys of times of day.
func AppendClock(dst []byte, micros int64) []byte { return appendClock(dst, micros, SixOrNone) }

func appendClock(dst []byte, micros int64, digits int) []byte {
	n := uint64(micros)
	if micros < 0 {
		dst, n = append(dst, '-'), -n
	}
	sec, fraction := n/1e6, n%1e6
	if sec < 10*3600 {
		dst = append(dst, '0')
	}
	m, s := byte(sec/60%60), byte(sec%60)
	dst = append(strconv.AppendUint(dst, sec/3600, 10), ':', '0'+m/10, '0'+m%10, ':', '0'+s/10, '0'+s%10)
	if fraction == 0 {
		return dst
	}
	return appendFraction(dst, uint32(fraction*1e3), digits)
}
