package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Intervals and times of day are texts. Those that are computed from timestamps are bound as
// microseconds in a scale of lengths, so that the rules of time_scales.go leave only the numbers.

// applyToLengths is Apply for calculations with intervals and times of day. It returns nil for
// other calls.
func applyToLengths(f *function.Func, args []Expr) Expr {
	if len(args) == 0 || f.IsUser() || f.Class != "operator" && f.Class != "date" && f.Name != "ABS" {
		return nil
	}
	x, y := args[0], args[len(args)-1]
	switch name := f.Name; {
	case len(args) == 1:
		return ofLength(f, x)
	case f.Time.Direction != 0:
		if c, ok := y.(*Const); ok && len(args) == 3 && IsLength(x) && !isMySQLTime(x) {
			y = IntervalOf(args[1], c.Value.Str)
		} else if len(args) == 3 || !IsLength(y) {
			return nil
		}
		return addLengths(f.Time.Direction < 0, x, y)
	case len(args) > 2:
	case name == "+" || name == "-":
		return addLengths(name == "-", x, y)
	case name == "*" && isInterval(y) && !isInterval(x):
		return multiple(y, x)
	case name == "*" && isInterval(x):
		return multiple(x, y)
	case name == "/" && isInterval(x) && y.Type() == column.String && operandKind(y, x) == column.Interval:
		return Operator("/", LengthOf(x), LengthOf(y))
	case name == "/" && isInterval(x) && !KindOf(x).Days && AsNumber(y).Type() != column.String:
		return multiple(x, Operator("/", IntConst(1), AsNumber(y)))
	case x.Type() != column.String:
	case f.Time.Truncates == function.ByUnit && isInterval(y):
		return TypedCall(function.TruncateInterval, sqltype.Interval.Type(), x, y)
	case KindOf(y).Of == column.Time && f.Time.Truncates != function.NoPeriod:
		width := LengthOf(x)
		if c, ok := x.(*Const); ok && f.Time.Truncates == function.ByUnit {
			width = IntConst(int64(function.FixedUnit(c.Value.Str) / times.Micro))
		}
		return Clock(Operator("*", Operator("DIV", LengthOf(y), width), width))
	}
	return nil
}

// IsLength reports whether e is an interval or a time of day.
func IsLength(e Expr) bool { return isInterval(e) || KindOf(e).Of == column.Time }

func isInterval(e Expr) bool { return KindOf(e).Of == column.Interval }

// isMySQLTime reports whether e is a call that returns a time of up to 838 hours. Date functions
// read its text, as in MySQL.
func isMySQLTime(e Expr) bool {
	c, ok := e.(*Call)
	return ok && c.Func.Time.LongTime
}

// IntervalPart returns a part of an interval or a time of day, as function.IntervalPart names it.
func IntervalPart(e Expr, name string) Expr {
	return MustCall(function.IntervalPart, e, TextConst(name))
}

// LengthOf returns the microseconds of an interval or a time of day.
func LengthOf(e Expr) Expr { return IntervalPart(e, function.LengthPart) }

// Duration returns the interval of some microseconds. days is sqltype.Kind.Days.
func Duration(micros Expr, days bool) Expr {
	return WithKind(Scaled{Scale: times.Durations, Numbers: Convert(micros, column.Int)}.Text(), sqltype.Kind{Of: column.Interval, Days: days})
}

// Clock returns the time of day that is some microseconds after a midnight.
func Clock(micros Expr) Expr {
	return WithKind(Scaled{Scale: times.Clocks, Numbers: IntervalPart(Convert(micros, column.Int), function.ClockPart)}.Text(), sqltype.TimeOfDay)
}

// IntervalOf returns the interval of n units. function.IsUnit must know their name.
func IntervalOf(n Expr, unit string) Expr {
	if u, ok := times.IntervalUnit(unit); ok {
		return multiple(TextConst(u.String()), Convert(n, column.Float))
	}
	return TypedCall(function.ToInterval, sqltype.Interval.Type(), Convert(n, column.String), TextConst(unit))
}

// inDays returns microseconds as days.
func inDays(micros Expr) Expr { return Operator("/", micros, IntConst(times.DayMicros)) }

// AsInterval returns a product or quotient of the days between two timestamps as an interval, and
// any other e as it is.
func AsInterval(e Expr) Expr {
	if countsDays(e) {
		return Duration(Operator("*", e, IntConst(times.DayMicros)), true)
	}
	return e
}

func countsDays(e Expr) bool {
	c, ok := e.(*Call)
	return ok && (c.Func.Name == "/" && (ConstAt(c, 1).Float == times.DayMicros || countsDays(c.Args[0])) ||
		c.Func.Name == "*" && slices.ContainsFunc(c.Args, countsDays))
}

// multiple returns the product of an interval and a number, or nil if by is none.
func multiple(e, by Expr) Expr {
	if by = AsNumber(by); by.Type() == column.String && !IsAlwaysNull(by) {
		return nil
	}
	by = Convert(by, column.Float)
	if KindOf(e).Days {
		return inDays(Operator("*", LengthOf(e), by))
	}
	return TypedCall(function.ScaleInterval, sqltype.Interval.Type(), e, by)
}

// ofLength is applyToLengths for one argument.
func ofLength(f *function.Func, x Expr) Expr {
	if f.Class == "date" {
		x = AsInterval(x)
	}
	switch name := f.Name; {
	case !IsLength(x), isMySQLTime(x) && f.Class == "date" && f.Time.LengthUnit%1e6 == 0:
	case f.Time.LengthUnit != 0:
		return Operator("DIV", LengthOf(x), IntConst(f.Time.LengthUnit))
	case name == "EPOCH_NS":
		return Operator("*", LengthOf(x), IntConst(1000))
	case !isInterval(x):
	case (name == "NEG" || name == "ABS") && KindOf(x).Days:
		return Duration(MustCall(f, LengthOf(x)), true)
	case name == "NEG":
		return multiple(x, IntConst(-1))
	case name == "ABS":
		sign, _ := NewCall("SIGN", LengthOf(x))
		return multiple(x, sign)
	case name == "UNIX_TIMESTAMP":
		if c, ok := x.(*Call); ok && c.Func.Name == "AGE" { // an INT, as for a date
			return Operator("DIV", IntervalPart(x, function.EpochPart), IntConst(1e6))
		}
		return Operator("/", IntervalPart(x, function.EpochPart), IntConst(1e6))
	case function.IsIntervalPart(name):
		return IntervalPart(x, name)
	}
	return nil
}

// operandKind returns what a string stands for in a calculation with another.
func operandKind(e, other Expr) column.TextKind {
	k, beside := KindOf(e).Shown(), KindOf(other).Shown()
	c, ok := e.(*Const)
	if !ok || k != column.NoKind || beside == column.NoKind || function.IsTime(c.Value.Str) {
		return k
	}
	_, number := function.ParseFloat(c.Value.Str)
	if _, ok := times.ParseTimeOfDay(c.Value.Str); ok && beside == column.Time {
		return column.Time
	} else if _, ok := times.ParseInterval(c.Value.Str); ok && !number || !c.Value.Valid && IsLength(other) {
		return column.Interval
	}
	return k
}

// addLengths is applyToLengths for + and -.
func addLengths(minus bool, x, y Expr) Expr {
	a, b, sign := operandKind(x, y), operandKind(y, x), "+"
	if minus {
		sign = "-"
	} else if a == column.Time && b == a && KindOf(y).Of != b {
		b = column.Interval // time + '01:30'
	} else if a == column.Interval && b != a || a == column.Time && b != column.Interval {
		x, y, a, b = y, x, b, a
	}
	if a.IsTime() && y.Type() == column.Float { // what is left of (b - a) / 2
		y, b = Duration(Operator("*", y, IntConst(times.DayMicros)), true), column.Interval
	}
	for _, e := range []*Expr{&x, &y} {
		if IsAlwaysNull(*e) && (a == column.Interval || b == column.Interval) {
			*e = Convert(*e, column.String)
		}
	}
	switch dateX, dateY := a.IsTime() || a == column.NoKind, b.IsTime() || b == column.NoKind; {
	case x.Type() != column.String || y.Type() != column.String:
	case a == column.Interval && b == a:
		kind := KindOf(x).With(KindOf(y))
		kind.Of = a
		if minus {
			y = TypedCall(function.ScaleInterval, sqltype.Interval.Type(), y, Convert(IntConst(-1), column.Float))
		}
		return TypedCall(function.AddIntervals, kind.Type(), x, y)
	case a == column.Time && b == column.Interval:
		return Clock(Operator(sign, LengthOf(x), IntervalPart(y, function.MicrosPart)))
	case minus && min(a, b)%column.Time == 0 && max(a, b) == column.Time, minus && a == column.Interval && b == column.Time:
		return Duration(Operator("-", LengthOf(x), LengthOf(y)), false)
	case dateX && (b == column.Interval || b == column.Time):
		return shifted(minus, x, y)
	case minus && dateX && dateY && max(a, b) == column.Timestamp:
		micros, _ := ApplyNamed("DATEDIFF", TextConst("MICROSECOND"), y, x)
		return Duration(micros, true)
	}
	return nil
}

// shifted returns a time that is moved by an interval or a time of day. A date stays one only
// beside a constant of whole days.
func shifted(minus bool, x, by Expr) Expr {
	add := func(n Expr, unit string) {
		x, _ = ApplyNamed(map[bool]string{false: "DATE_ADD", true: "DATE_SUB"}[minus], x, n, TextConst(unit))
	}
	if n, unit := inOneUnit(by); n != nil && KindOf(x).Of.IsTime() {
		x, _ = ApplyNamed("TIMESTAMP", x)
		add(n, unit)
		return x
	}
	months, fixed, unit := IntervalPart(by, function.MonthsPart), IntervalPart(by, function.FixedPart), "MICROSECOND"
	if _, ok := ScaledOf(by); ok || KindOf(by).Of == column.Time {
		months = IntConst(0)
	} else if c, ok := by.(*Const); ok {
		if iv, ok := times.ParseInterval(c.Value.Str); ok && iv.Micros == 0 {
			months, fixed, unit = IntConst(int64(iv.Months)), IntConst(int64(iv.Days)), "DAY"
		} else if ok && iv.Months == 0 {
			months = IntConst(0)
		}
	}
	if !Equal(months, IntConst(0)) {
		add(months, "MONTH")
	}
	add(fixed, unit)
	return x
}

// inOneUnit returns a whole multiple of a constant interval as a FLOAT that counts a unit, or nil
// if e is something else.
func inOneUnit(e Expr) (n Expr, unit string) {
	c, ok := e.(*Call)
	if !ok || len(c.Args) == 0 {
		return nil, ""
	}
	iv, factor := c.Func.Time.Counts, c.Args[len(c.Args)-1]
	if c.Func == function.ScaleInterval {
		iv, ok = times.ParseInterval(ConstAt(c, 0).Str)
	}
	if whole, isCast := factor.(*Cast); !ok || !isCast || whole.X.Type() != column.Int || iv == (times.Interval{}) {
		return nil, ""
	}
	count := int64(iv.Days)*times.DayMicros + iv.Micros
	switch {
	case iv.Months != 0 && iv.Days == 0 && iv.Micros == 0:
		count, unit = int64(iv.Months), "MONTH"
	case iv.Months == 0 && count%1e6 == 0 && max(iv.Days, -iv.Days) < 1e6:
		count, unit = count/1e6, "SECOND"
	default:
		return nil, ""
	}
	return Operator("*", factor, IntConst(count)), unit
}

// checkIntervals returns an error if intervals are compared with what can be none.
func checkIntervals(ordered bool, es []Expr) error {
	if !slices.ContainsFunc(es, isInterval) {
		return nil
	}
	for _, e := range es {
		c, constant := e.(*Const)
		if k := KindOf(e).Shown(); k.IsTime() || k.IsNumber() {
			return sqlstate.Errorf(sqlstate.UndefinedFunction, "cannot compare an INTERVAL with %s, which is %s", e, k)
		} else if ordered && constant && c.Value.Str != "" {
			if _, ok := times.ParseInterval(c.Value.Str); !ok {
				return sqlstate.Errorf(sqlstate.InvalidDatetimeFormat, "%s is not an interval; write numbers with units: INTERVAL '7 days'", e)
			}
		}
	}
	return nil
}
