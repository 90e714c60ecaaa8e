package function

import (
	_ "time/tzdata" // for machines and containers without zones

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/times"
)

// converter appends what clocks show in one zone when they show a time in another.
type converter struct{ from, to times.Zone }

func (c *converter) append(dst []byte, s, from, to string) ([]byte, error) {
	if err := c.from.Choose(from); err != nil {
		return nil, err
	}
	if err := c.to.Choose(to); err != nil {
		return nil, err
	}
	m, ok := parseDateTime(s)
	at := c.from.Instant(m.sinceEpoch())
	if m = ofEpoch(at + c.to.Ahead(at)); !ok || !m.inRange() {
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
	Name: "TIMEZONE", Class: classDate, Returns: column.Timestamp, Overridable: true, Usage: "date AT TIME ZONE zone, TIMEZONE(zone, date)", Doc: "the local time in a zone such as 'Europe/Berlin'",
	Overloads: overloads(prepared(func() Overload {
		var c converter
		return text2(func(dst []byte, name, s string) ([]byte, error) { return c.append(dst, s, "UTC", name) })
	})),
}
