package function

import (
	_ "time/tzdata" // some machines and containers have no zones

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// converter finds what clocks show in one zone when they show a time in another.
type converter struct{ from, to times.Zone }

func (c *converter) choose(from, to string) error {
	if err := c.from.Choose(from); err != nil {
		return err
	}
	return c.to.Choose(to)
}

func (c *converter) convert(shown int64) int64 {
	at := c.from.Instant(shown)
	return at + c.to.Ahead(at)
}

func (c *converter) append(dst []byte, s, from, to string) ([]byte, error) {
	if err := c.choose(from, to); err != nil {
		return nil, err
	}
	m, ok := parseDateTime(s)
	m = ofEpoch(c.convert(m.sinceEpoch()))
	if !ok || !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// convertKernel converts the times in argument at.
func convertKernel(at int, from, to string) (Kernel, error) {
	var c converter
	return mapInstants(at, c.convert), c.choose(from, to)
}

// prepared returns an overload whose kernels each have a state of their own.
func prepared(fresh func() Overload) Overload {
	o := fresh()
	o.Eval, o.Prepare = nil, func() Kernel { return fresh().Eval }
	return o
}

var convertZone = withNative(
	prepared(func() Overload { return text3(new(converter).append) }),
	withConstants(column.Int, []column.Type{column.Int, column.String, column.String}, func(texts []string) (Kernel, error) {
		return convertKernel(0, texts[1], texts[2])
	}))

// InZone implements AT TIME ZONE.
var InZone = &Func{
	Name: "TIMEZONE", Class: classDate, Returns: column.Timestamp,
	Time:  TimeTraits{Zone: OfInstant, KeepsInfinity: true, SampleString: "UTC"},
	Usage: "date AT TIME ZONE zone, TIMEZONE(zone, date)", Doc: "the local time in a zone such as 'Europe/Berlin'",
	Overloads: allSafeIf(zoneAt(0), withNative(prepared(func() Overload {
		var c converter
		return text2(func(dst []byte, name, s string) ([]byte, error) { return c.append(dst, s, "UTC", name) })
	}), withConstants(column.Int, []column.Type{column.String, column.Int}, func(texts []string) (Kernel, error) {
		return convertKernel(1, "UTC", texts[0])
	}))),
}
