package sqltype

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

// Instant is the kind of TIMESTAMPTZ. A value without an offset is in UTC.
var Instant = Kind{Of: column.Timestamp, Sub: WithZone}

// IsInstant reports whether k is a TIMESTAMPTZ.
func (k Kind) IsInstant() bool { return k.Sub == WithZone }

// GoTime is the kind of a time.Time. It is a TIMESTAMP in UTC, which keeps its instant where it
// becomes a TIMESTAMPTZ. Other TIMESTAMPs are then read in the zone of the session.
var GoTime = Kind{Of: column.Timestamp, Domain: FromGo}

// IsGoTime reports whether k is that of a time.Time.
func (k Kind) IsGoTime() bool { return k.Domain == FromGo }

// WithZoneOf returns a timestamp as a TIMESTAMPTZ or a GoTime, if one of the others is that. A
// timestamp that is known to be Local stays that.
func (k Kind) WithZoneOf(others ...Kind) Kind {
	switch {
	case k.Of != column.Timestamp || k.Local || k.IsInstant():
	case slices.ContainsFunc(others, Kind.IsInstant):
		k = k.without(FromGo)
		k.Sub = WithZone
	case slices.ContainsFunc(others, Kind.IsGoTime):
		k.Domain = FromGo
	}
	return k
}

// HasInstants reports whether k or a part of it is a TIMESTAMPTZ.
func (k Kind) HasInstants() bool { return k.Type().HasScalar(Type.IsInstant) }

// HasTimes reports whether k or a part of it is a date, a timestamp or a time of day.
func (k Kind) HasTimes() bool {
	return k.Type().HasScalar(func(t Type) bool { return t.Kind.Shown().IsTime() || t.Of == column.Time })
}

// hasZones reports whether the statistics of a chunk show a time with an offset or a zone.
func hasZones(s column.Stats) bool {
	if s.Times == nil || !s.Times.Clock {
		return false
	}
	if s.Times.Unit != 0 {
		return slices.ContainsFunc(s.Times.Forms, times.Form.HasZone)
	}
	return times.HasZone(s.Min.Str) || times.HasZone(s.Max.Str)
}
