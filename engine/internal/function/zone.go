package function

import (
	"fmt"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // for machines and containers without zones
)

var zones sync.Map // *time.Location by name

// findZone returns the zone with a name such as Europe/Berlin, or with an offset such as +02:00.
func findZone(name string) (*time.Location, error) {
	if z, ok := zones.Load(name); ok {
		return z.(*time.Location), nil
	}
	var z *time.Location
	switch {
	case IsUTC(name):
		z = time.UTC
	case strings.HasPrefix(name, "+") || strings.HasPrefix(name, "-"):
		if ahead, rest, ok := offset(name); ok && rest == "" {
			z = time.FixedZone("", int(ahead/second))
		}
	case name != "" && len(name) <= 64 && !strings.HasPrefix(strings.ToLower(name), "local") && !strings.Contains(name, ".") && !strings.Contains(name, "//"):
		// The local zone would differ between nodes, and the other paths to a zone file are endless.
		if z, _ = time.LoadLocation(name); z == nil {
			capitals, _ := initcap(nil, name)
			if string(capitals) != name {
				if z, err := findZone(string(capitals)); err == nil {
					return z, nil
				}
			}
		}
	}
	if z == nil {
		return nil, fmt.Errorf("unknown time zone '%.64s'; zones are written as 'Europe/Berlin', 'UTC' or '+02:00'", name)
	}
	zones.Store(strings.Clone(name), z)
	return z, nil
}

// IsUTC reports whether a name of a zone stands for UTC.
func IsUTC(name string) bool {
	switch strings.ToUpper(name) {
	case "UTC", "GMT", "Z", "ETC/UTC", "+00:00":
		return true
	}
	return false
}

// zone finds the offsets of times that are mostly in the same zone and period.
type zone struct {
	name          string
	location      *time.Location
	from, to, sec int64 // the last period, and its offset
}

func (z *zone) choose(name string) (err error) {
	if z.location == nil || name != z.name {
		*z = zone{name: strings.Clone(name)}
		z.location, err = findZone(name)
	}
	return err
}

// ahead returns the UTC offset of the zone, in microseconds, at an instant.
func (z *zone) ahead(micros int64) int64 {
	if micros < z.from || micros >= z.to {
		t := time.UnixMicro(micros).In(z.location)
		_, sec := t.Zone()
		from, to := t.ZoneBounds()
		if z.from, z.to, z.sec = from.UnixMicro(), to.UnixMicro(), int64(sec); to.IsZero() {
			z.to = maxMicros
		}
	}
	return z.sec * second
}

// instant returns the instant at which clocks in the zone show a time. As in PostgreSQL, a time
// that occurs twice is the later one, and one that is skipped has the offset from before.
func (z *zone) instant(shown int64) int64 {
	if after := z.ahead(shown + day); z.ahead(shown-after) == after {
		return shown - after
	}
	return shown - z.ahead(shown-day)
}

// converter appends what clocks show in one zone when they show a time in another.
type converter struct{ from, to zone }

func (c *converter) append(dst []byte, s, from, to string) ([]byte, error) {
	if err := c.from.choose(from); err != nil {
		return nil, err
	}
	if err := c.to.choose(to); err != nil {
		return nil, err
	}
	m, ok := parseDateTime(s)
	at := c.from.instant(m.sinceEpoch())
	if m = ofEpoch(at + c.to.ahead(at)); !ok || !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// prepared returns an overload whose kernels each have a state of their own.
func prepared(fresh func() Overload) Overload {
	o := fresh()
	o.Eval, o.Prepare = nil, func() Kernel { return fresh().Eval }
	return o
}

var convertZone = prepared(func() Overload { return text3(new(converter).append) })

// InZone implements AT TIME ZONE.
var InZone = &Func{
	Name: "TIMEZONE", Class: classDate, Usage: "date AT TIME ZONE zone, TIMEZONE(zone, date)", Doc: "the local time in a zone such as 'Europe/Berlin'",
	Overloads: overloads(prepared(func() Overload {
		var c converter
		return text2(func(dst []byte, name, s string) ([]byte, error) { return c.append(dst, s, "UTC", name) })
	})),
}
