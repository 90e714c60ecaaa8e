package times

import "github.com/eau2db/eau2/internal/types/calendar"

// Unit is what the numbers of times count since 1970-01-01, in nanoseconds. It divides a second, or
// is an integer of seconds.
type Unit int64

// The units of chunks.
const (
	Nano   Unit = 1
	Micro  Unit = 1e3
	Milli  Unit = 1e6
	Second Unit = 1e9
	Day         = daySeconds * Second
)

// Valid reports whether u is a Unit.
func (u Unit) Valid() bool { return u > 0 && (u%Second == 0 || Second%u == 0) }

// Time returns the instant of a number.
func (u Unit) Time(n int64) Time {
	if u >= Second {
		return Time{Sec: n * int64(u/Second)}
	}
	var sec, rest int64
	switch u { // a division by a constant is much faster
	case Micro:
		sec, rest = calendar.Divide(n, 1e6)
	case Nano:
		sec, rest = calendar.Divide(n, 1e9)
	default:
		sec, rest = calendar.Divide(n, int64(Second/u))
	}
	return Time{Sec: sec, Nano: int32(rest * int64(u))}
}

// Number returns the number of the unit in which t lies. ok is false if there is none: units below
// microseconds reach only from 1906 to 2191, so that all differences of numbers fit 64 bits.
func (u Unit) Number(t Time) (n int64, ok bool) {
	switch u {
	case Day:
		n, _ = calendar.Divide(t.Sec, daySeconds)
	case Second:
		n = t.Sec
	case Milli:
		n = t.Sec*1e3 + int64(t.Nano/1e6)
	case Micro:
		n = t.Sec*1e6 + int64(t.Nano/1e3)
	case Nano:
		n = t.Sec*1e9 + int64(t.Nano)
	default:
		if u > Second {
			n, _ = calendar.Divide(t.Sec, int64(u/Second))
		} else {
			n = t.Sec*int64(Second/u) + int64(t.Nano)/int64(u)
		}
	}
	return n, u >= Micro || t.Sec >= -2e9 && t.Sec < 7e9
}

// Bounds returns the numbers of the first and the last time in u, which is at least Micro.
func (u Unit) Bounds() (lo, hi int64) {
	lo, _ = u.Number(Time{Sec: firstSec})
	hi, _ = u.Number(Time{Sec: lastSec, Nano: 1e9 - 1})
	return lo, hi
}

// Common returns the largest unit that divides u and v.
func (u Unit) Common(v Unit) Unit {
	for v != 0 {
		u, v = v, u%v
	}
	return u
}

// UnitOf returns the largest unit of chunks that divides a number of nanoseconds.
func UnitOf(nanos int64) Unit {
	for _, u := range [...]Unit{Day, Second, Milli, Micro} {
		if nanos%int64(u) == 0 {
			return u
		}
	}
	return Nano
}

// unit returns the unit for the times of a form that was read.
func (f *Form) unit() Unit {
	if !f.HasClock() {
		return Day
	}
	return [...]Unit{Second, Milli, Micro, Nano}[(f.Digits+2)/3]
}
