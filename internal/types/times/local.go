package times

import (
	"strings"
	"time"
)

// ParseLocal is Parse without regard to an offset or a zone: t is the time as it is written. zoned
// says that the text has one of these.
func ParseLocal(s string, o Order) (t Time, zoned, ok bool) {
	p := parser{s: s}
	t, ok = p.time(o)
	t.Sec = p.shown
	return t, p.zoned, ok
}

// ParseLocalTimeOfDay is ParseLocal for a time of day.
func ParseLocalTimeOfDay(s string) (micros int64, zoned, ok bool) {
	p := parser{s: s}
	p.blanks()
	sec, nano := p.clock()
	p.zone()
	return int64(sec)*1e6 + int64(nano/1e3), p.zoned, !p.bad && p.s == ""
}

// HasZone reports whether s is a time with an offset or a zone.
func HasZone(s string) bool {
	_, zoned, ok := ParseLocal(s, DayFirst|ShortYears)
	if !ok {
		_, zoned, ok = ParseLocal(s, MonthFirst|ShortYears)
	}
	return ok && zoned
}

// HasZone reports whether f writes an offset or a zone.
func (f Form) HasZone() bool {
	if f.Verbatim() {
		return HasZone(f.Tail)
	}
	return strings.TrimSpace(f.Tail) != ""
}

// InRange reports whether t is in the years 0 to 9999.
func (t Time) InRange() bool { return t.Sec >= firstSec && t.Sec <= lastSec }

// Offset returns the text of a UTC offset in seconds: +02, -03:30 or +00:53:28. With minutes, it
// has these even if they are 0.
func Offset(ahead int, minutes bool) string {
	sign := "+"
	if ahead < 0 {
		sign, ahead = "-", -ahead
	}
	text := strings.TrimSuffix(string(AppendClock([]byte(sign), int64(ahead)*1e6)), ":00")
	if !minutes {
		return strings.TrimSuffix(text, ":00")
	}
	return text
}

// OffsetOfAbbreviation returns the seconds that a zone such as CEST is ahead of UTC.
func OffsetOfAbbreviation(name string) (ahead int, ok bool) {
	minutes, ok := abbreviations[strings.ToUpper(name)]
	return 60 * minutes, ok
}

// Name returns the name of z as the database of zones spells it, or else as it was chosen.
func (z *Zone) Name() string {
	if name := z.location.String(); name != "" {
		return name
	}
	return z.name
}

// IsFixed reports whether z has one offset at all times.
func (z *Zone) IsFixed() bool {
	from, to := time.Unix(0, 0).In(z.location).ZoneBounds()
	return from.IsZero() && to.IsZero()
}

// Abbreviation returns what z is called at an instant, such as CEST, or else its offset.
func (z *Zone) Abbreviation(micros int64) string {
	name, ahead := time.UnixMicro(micros).In(z.location).Zone()
	if name == "" {
		return Offset(ahead, false)
	}
	return name
}

// FromLocal is Instant for a Time. ok is false if the result is not InRange.
func (z *Zone) FromLocal(shown Time) (t Time, ok bool) {
	shown.Sec = z.Instant(shown.Sec*1e6) / 1e6
	return shown, shown.InRange()
}

// SetOffset makes f write t as a local time of z with its offset. That has minutes if f has a T. A
// local time that would not be InRange is written in UTC.
func (z *Zone) SetOffset(f *Form, t Time) {
	ahead := z.Ahead(t.Sec*1e6) / 1e6
	if !(Time{Sec: t.Sec + ahead}).InRange() {
		ahead = 0
	}
	if f.Tail == "" || int64(f.Ahead) != ahead {
		f.Ahead, f.Tail = int32(ahead), Offset(int(ahead), f.T)
	}
}

// HasNanos reports whether the text of a time has a fraction with digits beyond microseconds, other
// than zeros.
func HasNanos(s string) bool {
	const microDigits = 6
	digits := -1 // since the last point or comma; -1 after anything else
	for i := range len(s) {
		switch c := s[i]; {
		case c == '.' || c == ',':
			digits = 0
		case c-'0' > 9 || digits < 0:
			digits = -1
		case digits >= microDigits && c != '0':
			return true
		default:
			digits++
		}
	}
	return false
}

// IsMidnight reports whether t is the start of a day.
func (t Time) IsMidnight() bool { return t.Sec%daySeconds == 0 && t.Nano == 0 }
