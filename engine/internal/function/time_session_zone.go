package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// ZoneUse says what a function does with a TIMESTAMPTZ. Kernels compute in UTC, and the binder puts
// the session's zone around them: see sql/call_zone.go.
type ZoneUse uint8

// The uses of a zone.
const (
	OfLocalTime  ZoneUse = iota // a function that TakesTimes sees the local time
	OfInstant                   // the result is the same in all zones
	KeepsZone                   // a timestamp that it computes of an instant is one, too
	MakesInstant                // the result is an instant, in the dialects that have them
	OfOffset                    // the result is a part of the zone's offset
	WritesOffset                // the result is JSON with the text of the time
)

var (
	// MoveInZone takes an instant, months, days and a zone. It returns the instant at which clocks
	// there show the same time so much later.
	MoveInZone = &Func{Name: "MOVED IN ZONE", Class: classDate, Returns: column.Timestamp,
		Time: TimeTraits{KeepsInfinity: true}, Usage: "MOVED IN ZONE(time, months, days, zone)",
		Overloads: allSafeIf(zoneAt(3), moveInZone())}

	// ZoneInCodes and ZoneInPatterns take a format of STRFTIME or TO_CHAR, the microseconds of an
	// instant, and a zone. They return the format with plain text for the zone and its offset.
	ZoneInCodes    = zoneInFormat("ZONE IN CODES", appendZoneCodes)
	ZoneInPatterns = zoneInFormat("ZONE IN PATTERNS", appendZonePatterns)

	// NameOfZone computes ZoneArgument.
	NameOfZone = withKind("NAME OF ZONE", fn2(ZoneArgument))
)

// ZoneArgument is times.ZoneNamed for AT TIME ZONE. Where offsets count west, as in PostgreSQL, an
// abbreviation is a fixed offset.
func ZoneArgument(name string, countsWest bool) string {
	if countsWest && !strings.Contains(name, "/") {
		if ahead, ok := times.OffsetOfAbbreviation(name); ok {
			return times.Offset(ahead, true)
		}
	}
	return times.ZoneNamed(name, countsWest)
}

// movedInZone computes MoveInZone. As in PostgreSQL, months and days are two steps, and a step of 0
// keeps the instant of a time that clocks show twice.
func movedInZone(z *times.Zone, micros, months, days int64) (_ int64, ok bool) {
	if max(months, -months) > maxMonths || max(days, -days) > maxMicros/day {
		return 0, false
	}
	if months != 0 {
		m := ofEpoch(micros + z.Ahead(micros)).addMonths(int(months))
		if !m.inRange() {
			return 0, false
		}
		micros = z.Instant(m.sinceEpoch())
	}
	if days != 0 {
		micros = z.Instant(micros + z.Ahead(micros) + days*day)
	}
	return micros, micros >= firstMicro && micros <= lastMicro
}

func moveInZone() Overload {
	of := func(time column.Type, run func(z *times.Zone, args []*vector.Vec, out *vector.Vec) error) Overload {
		types := []column.Type{time, column.Int, column.Int, column.String}
		return withConstants(time, types, func(texts []string) (Kernel, error) {
			z := new(times.Zone)
			return func(args []*vector.Vec, out *vector.Vec) error { return run(z, args, out) }, z.Choose(texts[3])
		})
	}
	text := of(column.String, func(z *times.Zone, args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			m, isTime := parseDateTime(args[0].Text(i))
			micros, ok := movedInZone(z, m.sinceEpoch(), args[1].Int[i], args[2].Int[i])
			if !isTime || !ok {
				return nil, errNull
			}
			return ofEpoch(micros).append(dst), nil
		})
	})
	return withNative(text, of(column.Int, func(z *times.Zone, args []*vector.Vec, out *vector.Vec) error {
		return eachInstant(out, func(i int) (int64, bool) {
			return movedInZone(z, args[0].Int[i], args[1].Int[i], args[2].Int[i])
		})
	}))
}

func zoneInFormat(name string, replace func(dst []byte, format string, z *times.Zone, micros int64) []byte) *Func {
	return withKind(name, prepared(func() Overload {
		var z times.Zone
		return text3(func(dst []byte, format string, micros int64, zone string) ([]byte, error) {
			if err := z.Choose(zone); err != nil {
				return nil, err
			}
			return replace(dst, format, &z, micros), nil
		})
	}))
}

func appendZoneCodes(dst []byte, format string, z *times.Zone, micros int64) []byte {
	for {
		at := strings.IndexByte(format, '%')
		if at < 0 || at+1 == len(format) {
			return append(dst, format...)
		}
		code := format[at : at+2]
		switch code {
		case "%z":
			code = times.Offset(int(z.Ahead(micros)/second), false)
		case "%Z":
			code = z.Name()
		}
		dst, format = append(append(dst, format[:at]...), code...), format[at+2:]
	}
}

func appendZonePatterns(dst []byte, format string, z *times.Zone, micros int64) []byte {
	offset := times.Offset(int(z.Ahead(micros)/minute*60), true)
	for format != "" {
		item, rest := cutFormatItem(format)
		text := format[:len(format)-len(rest)]
		switch item.name {
		case "TZ":
			text = `"` + z.Abbreviation(micros) + `"`
			if item.written == "tz" {
				text = strings.ToLower(text)
			}
		case "TZH":
			text = offset[:len("+00")]
		case "TZM":
			text = offset[len("+00:"):]
		case "OF":
			text = strings.TrimSuffix(offset, ":00")
			if item.prefix == "FM" {
				text = text[:1] + strings.TrimPrefix(text[1:], "0")
			}
		}
		dst, format = append(dst, text...), rest
	}
	return dst
}

// ZoneInFormat returns ZoneInCodes or ZoneInPatterns if f writes a time in a format that can show
// its zone, and else nil.
func (f *Func) ZoneInFormat() *Func {
	switch f {
	case byName["STRFTIME"]:
		return ZoneInCodes
	case InstantToChar:
		return ZoneInPatterns
	}
	return nil
}

// ReadsZone reports whether f parses times in a format, and this one has an offset or a zone.
func (f *Func) ReadsZone(format string) bool {
	if f.Time.format == nil {
		return false
	}
	r, err := f.Time.format.reader(format)
	for i := 0; err == nil && i < len(r.steps); i++ {
		if step := r.steps[i]; step.kind == codeStep && (step.code == cZone || step.code == cZoneName) {
			return true
		}
	}
	return false
}

// IsShortUnit reports whether a name is that of a unit of less than a day.
func IsShortUnit(name string) bool {
	u, err := singleUnit(name)
	return err == nil && u.short()
}
