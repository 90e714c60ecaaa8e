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
	if micros, ok := parsePlainClock(s); ok {
		return micros, true
	}
	p := parser{s: s}
	p.blanks()
	if rest, last := strings.CutPrefix(p.s, "24:00"); last {
		return DayMicros, strings.Trim(rest, ":0. ") == ""
	}
	sec, nano := p.clock()
	sec = (sec - p.zone() + daySeconds) % daySeconds
	return int64(sec)*1e6 + int64(nano/1e3), !p.bad && p.s == ""
}

// IsPlainTimeOfDay reports whether s is a time of day in the usual form, such as 09:30:00.5.
func IsPlainTimeOfDay(s string) bool {
	_, ok := parsePlainClock(s)
	return ok
}

// parsePlainClock is ParseTimeOfDay for the usual text, 09:30:00 with up to six more digits.
func parsePlainClock(s string) (micros int64, ok bool) {
	const whole, longest = len("09:30:00"), len("09:30:00.123456")
	if len(s) < whole || len(s) > longest || s[2] != ':' || s[5] != ':' {
		return 0, false
	}
	h1, h0, m1, m0, s1, s0 := s[0]-'0', s[1]-'0', s[3]-'0', s[4]-'0', s[6]-'0', s[7]-'0'
	if h1 > 2 || h0 > 9 || h1*10+h0 > 23 || m1 > 5 || m0 > 9 || s1 > 5 || s0 > 9 {
		return 0, false
	}
	micros = (int64(h1*10+h0)*3600 + int64(m1*10+m0)*60 + int64(s1*10+s0)) * 1e6
	if len(s) == whole {
		return micros, true
	}
	digits, fraction := s[whole+1:], int32(0)
	for i := range len(digits) {
		if digits[i]-'0' > 9 {
			return 0, false
		}
		fraction = fraction*10 + int32(digits[i]-'0')
	}
	return micros + int64(fraction*lastDigit[len(digits)+3]), s[whole] == '.' && digits != ""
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
	if sec >= 100*3600 {
		dst = strconv.AppendUint(dst, sec/(100*3600), 10)
	}
	rest := uint32(sec % (100 * 3600))
	h, m, s := byte(rest/3600), byte(rest/60%60), byte(rest%60)
	dst = append(dst, '0'+h/10, '0'+h%10, ':', '0'+m/10, '0'+m%10, ':', '0'+s/10, '0'+s%10)
	if fraction == 0 {
		return dst
	}
	var text [10]byte
	kept := putFraction(&text, uint32(fraction*1e3), digits)
	return append(dst, text[:kept]...)
}
