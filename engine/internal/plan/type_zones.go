package plan

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A plan has the session's zone as a constant wherever it counts, so nodes need no setting.

// IsInstant reports whether e is a TIMESTAMPTZ.
func IsInstant(e Expr) bool { return DeclaredKind(e).IsInstant() }

// IsGoTime reports whether e is a time.Time of a program: see sqltype.GoTime.
func IsGoTime(e Expr) bool { return TypeOf(e).IsGoTime() }

// WithZoneOf is sqltype.Kind.WithZoneOf for expressions.
func WithZoneOf(e Expr, others ...Expr) Expr {
	for _, o := range others {
		if k := DeclaredKind(e).WithZoneOf(TypeOf(o).Kind); k != DeclaredKind(e) {
			e = WithKind(e, k)
		}
	}
	return e
}

// LocalTime returns the TIMESTAMP that clocks in a zone show at the instant e.
func LocalTime(e Expr, zone string) Expr { return convertZone(e, "UTC", zone, sqltype.Timestamp) }

// GoTimeForDate returns a timestamp on the day that a time.Time has in a zone. Midnight in UTC is
// how programs write dates, so it keeps its day.
func GoTimeForDate(e Expr, zone string) Expr {
	sinceMidnight := Operator("%", MustCall(function.BuiltIn("EPOCH_US"), e), IntConst(times.DayMicros))
	atMidnight := When{Cond: Operator("=", sinceMidnight, IntConst(0)), Then: e}
	return WithKind(&Case{Whens: []When{atMidnight}, Else: LocalTime(e, zone), T: e.Type()}, sqltype.Timestamp)
}

// InstantOf is the inverse of LocalTime. A date stands for its midnight.
func InstantOf(e Expr, zone string) Expr { return convertZone(e, zone, "UTC", sqltype.Instant) }

func convertZone(e Expr, from, to string, k sqltype.Kind) Expr {
	e = InISO([]Expr{e})[0]
	if from == to {
		return TypedCall(function.BuiltIn("TIMESTAMP"), k.Type(), e)
	}
	return TypedCall(function.BuiltIn("CONVERT_TZ"), k.Type(), e, TextConst(from), TextConst(to))
}

// MovedInZone returns the instant e moved by an interval, forward for the direction 1 and back for
// -1. Months and days keep the local time in a zone.
func MovedInZone(e, interval Expr, direction int, zone string) Expr {
	part := func(name string) Expr { return Operator("*", IntervalPart(interval, name), IntConst(int64(direction))) }
	t := sqltype.Instant.Type()
	e = InISO([]Expr{e})[0]
	e = TypedCall(function.MoveInZone, t, e, part(function.MonthsPart), part(function.DaysPart), TextConst(zone))
	return TypedCall(function.BuiltIn("DATE_ADD"), t, e, part(function.MicrosPart), TextConst("MICROSECOND"))
}

// MovedBy returns the timestamp e moved by the time between two others, with the kind k. It stays
// where it is if these are not finite.
func MovedBy(e, from, to Expr, k sqltype.Kind) Expr {
	all, unit := InISO([]Expr{e, from, to}), TextConst("MICROSECOND")
	by := MustCall(function.Coalesce, Silent(MustCall(function.BuiltIn("DATEDIFF"), unit, all[1], all[2])), IntConst(0))
	return TypedCall(function.BuiltIn("DATE_ADD"), k.Type(), all[0], by, unit)
}

// DifferenceInZone returns the interval from the instant from to another: whole days on the
// calendar of a zone, and the time that passes after them.
func DifferenceInZone(from, to Expr, zone string) Expr {
	ends, between := InISO([]Expr{from, to}), function.BuiltIn("TIMESTAMPDIFF")
	days := MustCall(between, TextConst("DAY"), LocalTime(from, zone), LocalTime(to, zone))
	after := MustCall(function.MoveInZone, ends[0], IntConst(0), days, TextConst(zone))
	rest := MustCall(between, TextConst("MICROSECOND"), after, ends[1])
	return Duration(Operator("+", Operator("*", days, IntConst(times.DayMicros)), rest), true)
}

// WriteTimes returns a call of function.WriteTimes. It has the type of e.
func WriteTimes(e Expr, zone string, style function.TimeStyle) Expr {
	return timeTexts(function.WriteTimes, e, TypeOf(e), zone, style)
}

// ReadTimes returns a call of function.ReadTimes for the type to. It has the type of e.
func ReadTimes(e Expr, to sqltype.Type, zone string, style function.TimeStyle) Expr {
	return timeTexts(function.ReadTimes, e, to, zone, style)
}

func timeTexts(f *function.Func, e Expr, t sqltype.Type, zone string, style function.TimeStyle) Expr {
	return TypedCall(f, TypeOf(e), e, TextConst(t.EncodeFull()), TextConst(zone), IntConst(int64(style)))
}

// Silent returns an expression with the value of e that reports nothing.
func Silent(e Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if !MayLose(e) {
			return e
		}
		if cast, ok := e.(*Cast); ok {
			return &Cast{X: cast.X, To: cast.To, Kind: cast.Kind, Try: true, Mark: cast.Mark}
		}
		c := *e.(*Call)
		c.Try, c.Check = true, function.NoCheck
		return &c
	})
}
