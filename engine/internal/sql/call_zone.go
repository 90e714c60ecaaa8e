package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// This file puts the session's zone around calls, as their function.ZoneUse says.

// applied is plan.Apply in the dialect and the zone of the statement. The operator or function is
// token at.
func (b *binder) applied(f *function.Func, at int, args ...plan.Expr) (plan.Expr, error) {
	switch {
	case !b.zone.exists() || f.IsUser() || len(args) == 0:
	case f.Time.Zone == function.WritesOffset:
		args = append([]plan.Expr{b.forJSON(args[0])}, args[1:]...)
	case f.Time.Zone == function.MakesInstant, f.ReadsZone(textOfConst(args[len(args)-1])):
		return b.madeInstant(f, at, args)
	case f.Class == function.ClassList && (f.List.Params == "lx" || f.List.Params == "xl") && len(args) == 2:
		list := strings.IndexByte(f.List.Params, 'l')
		if elem := plan.TypeOf(args[list]).Elem(); elem.HasInstants() {
			args = slices.Clone(args)
			args[1-list] = b.besideTimes(args[1-list], elem)
		} else if x := plan.TypeOf(args[1-list]); elem.HasTimes() && x.HasInstants() {
			args = slices.Clone(args)
			args[list] = b.besideTimes(args[list], sqltype.ListOf(x))
		}
	case joinsElements(f, args):
		args = append([]plan.Expr{b.serverElements(b.zone.withOffsets(args[0]))}, args[1:]...)
	case f.Class == function.ClassList && f.Alike:
		args = slices.Clone(args)
		b.inOneZone(args)
	case f.TakesTimes() && b.zone.shifts() && slices.ContainsFunc(args, plan.IsInstant):
		return b.appliedToInstants(f, at, slices.Clone(args))
	}
	return b.appliedInUTC(f, at, args...)
}

// joinsElements reports whether a call makes one text of the elements of a list.
func joinsElements(f *function.Func, args []plan.Expr) bool {
	if f.Name == "LIST_AGGREGATE" && len(args) > 1 {
		return aggregate.BuiltIn(textOfConst(args[1])) == aggregate.GroupConcat
	}
	return f.Name == "ARRAY_TO_STRING"
}

// textOfConst returns the string of a constant, and else "".
func textOfConst(x plan.Expr) string {
	if c, ok := x.(*plan.Const); ok && c.Type() == column.String {
		return c.Value.Str
	}
	return ""
}

// madeInstant is applied for a call that returns an instant. A format without a zone reads local
// times.
func (b *binder) madeInstant(f *function.Func, at int, args []plan.Expr) (plan.Expr, error) {
	x, err := b.appliedInUTC(f, at, args...)
	switch {
	case err != nil || !plan.KindOf(x).Of.IsTime():
		return x, err
	case len(args) == 2 && !f.ReadsZone(textOfConst(args[1])):
		return plan.InstantOf(x, b.zone.name), nil
	}
	return plan.WithKind(x, sqltype.Instant), nil
}

// appliedToInstants is applied outside UTC, if an argument is an instant. It changes args.
func (b *binder) appliedToInstants(f *function.Func, at int, args []plan.Expr) (plan.Expr, error) {
	zone, local := b.zone.name, slices.Clone(args)
	var instants []plan.Expr
	for i, x := range args {
		if plan.KindOf(x).Shown().IsTime() || function.IsTime(textOfConst(x)) {
			if !plan.IsInstant(x) {
				args[i] = plan.WithKind(b.inZone(plan.InISO(args)[i], zonedType), sqltype.Instant)
			}
			local[i], instants = plan.LocalTime(args[i], zone), append(instants, args[i])
		}
	}
	inUTC, err := b.appliedInUTC(f, at, args...)
	if err != nil || instants == nil {
		return inUTC, err
	}
	isShort := func(x plan.Expr) bool { return function.IsShortUnit(textOfConst(b.revealed(x))) }
	switch {
	case f.Time.Zone == function.OfInstant, f.Time.Truncates == function.ByWidth:
		return inUTC, nil
	case f.Time.Truncates == function.ByUnit && len(args) == 2:
		return b.truncatedInZone(f, at, args[0], args[1])
	case f.ZoneInFormat() != nil:
		b.putZoneInFormat(f, instants[0], local)
	case len(instants) == 2 && len(args) == 3 && isShort(args[0]): // both get the offset of the first
		local[2] = plan.MovedBy(args[2], args[1], local[1], sqltype.Timestamp)
	case f.Time.Truncates == function.ByUnit, len(args) == 3 && slices.ContainsFunc(args, isShort):
		return inUTC, nil
	case f.Time.Zone == function.OfOffset:
		call := &ast.Call{Span: ast.Span{Lo: at, Hi: at}, Name: f.Name}
		part := "TIMESTAMPDIFF(" + strings.TrimPrefix(f.Name, "TIMEZONE_") + ", a, b) % 60"
		return b.formula(part, call, &scope{}, plan.LocalTime(args[0], syntax.Utc), local[0])
	case f.Time.Zone == function.KeepsZone && len(instants) == 2:
		if b.zone.rules.CalendarDifferences {
			return plan.DifferenceInZone(instants[1], instants[0], zone), nil
		}
		return inUTC, nil
	case f.Time.Zone == function.KeepsZone:
		if by := distanceIn(args); by != nil {
			return plan.MovedInZone(instants[0], by, directionOf(f), zone), nil
		}
	}
	x, err := b.appliedInUTC(f, at, local...)
	if err == nil && plan.IsInstant(inUTC) {
		x = plan.InstantOf(x, zone)
	}
	return x, err
}

func directionOf(f *function.Func) int {
	if f.Time.Direction < 0 || f.Name == "-" {
		return -1
	}
	return 1
}

// distanceIn returns the interval by which a call moves the instant among its arguments, or nil if
// they have it in another form.
func distanceIn(args []plan.Expr) plan.Expr {
	rest := slices.DeleteFunc(slices.Clone(args), plan.IsInstant)
	switch by := plan.AsInterval(rest[0]); {
	case len(rest) == 1 && by.Type() == column.String:
		return by
	case len(rest) == 2 && function.IsUnit(textOfConst(rest[1])):
		return plan.IntervalOf(rest[0], textOfConst(rest[1]))
	}
	return nil
}

// truncatedInZone binds DATE_TRUNC of an instant. A unit of less than a day keeps the offset, so
// that an hour that clocks show twice stays two.
func (b *binder) truncatedInZone(f *function.Func, at int, unit, x plan.Expr) (plan.Expr, error) {
	local := plan.LocalTime(x, b.zone.name)
	start, err := b.appliedInUTC(f, at, unit, local)
	if err != nil {
		return nil, err
	}
	short, long := plan.MovedBy(x, local, start, sqltype.Instant), plan.InstantOf(start, b.zone.name)
	switch name := textOfConst(b.revealed(unit)); {
	case name == "" && unit.Type() == column.String:
		isShort := plan.Convert(plan.TypedCall(function.UnitHasClock, intType, unit), column.Bool)
		return plan.TypedCall(function.If, zonedType, isShort, short, long), nil
	case function.IsShortUnit(name):
		return short, nil
	}
	return long, nil
}

// putZoneInFormat replaces the format among the arguments of f by one that has the zone and the
// offset of an instant as plain text.
func (b *binder) putZoneInFormat(f *function.Func, instant plan.Expr, args []plan.Expr) {
	for i, format := range args {
		text := strings.ToUpper(textOfConst(format))
		mayShowZone := text == "" || strings.Contains(text, "Z") || strings.Contains(text, "OF")
		if isText(format) && mayShowZone {
			micros, _ := plan.Apply(function.BuiltIn("EPOCH_US"), instant)
			micros, _ = plan.NewCallOf(function.Coalesce, plan.Try(micros, instant), plan.IntConst(0))
			args[i] = plan.TypedCall(f.ZoneInFormat(), stringType, format, micros, stringConst(b.zone.name))
		}
	}
}

// currentTime binds NOW(), CURDATE() or CURTIME(), which is called by a name.
func (b *binder) currentTime(f *function.Func, name string, at int) (plan.Expr, error) {
	if !b.zone.exists() || strings.HasPrefix(name, "UTC_") {
		return b.applyFunc(f, at, nil)
	}
	now, err := b.applyFunc(function.BuiltIn("NOW"), at, nil)
	if err != nil {
		return nil, err
	}
	cast := timeCasts[f.Returns]
	switch {
	case name == "LOCALTIME":
		cast = timeCasts[column.Time]
	case f.Time.Zone == function.MakesInstant && name != "LOCALTIMESTAMP":
		return plan.WithKind(now, sqltype.Instant), nil
	}
	x, err := plan.Apply(function.BuiltIn(cast), plan.LocalTime(now, b.zone.name))
	return constantIf(err == nil, x), err
}

// zoneCall binds TIMEZONE(zone, x), which is x AT TIME ZONE zone.
func (b *binder) zoneCall(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 || f.IsUser() {
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	return b.acrossZones(e.Lo, args[0], args[1])
}

// acrossZones binds x AT TIME ZONE zone. An instant becomes a local time, and a local time an
// instant.
func (b *binder) acrossZones(tok int, zone, x plan.Expr) (plan.Expr, error) {
	from, to, kind := b.zoneArgument(zone), plan.Expr(stringConst(syntax.Utc)), sqltype.Instant
	x = b.now(x)
	isOpen := plan.KindOf(x).Of != column.Timestamp || b.isArg(x) && plan.IsGoTime(x)
	if plan.IsInstant(x) || isOpen && b.zone.rules.PrefersInstants {
		x, from, to, kind = b.inZone(x, zonedType), to, from, sqltype.Timestamp
	}
	y, err := b.applyFunc(function.BuiltIn("CONVERT_TZ"), tok, []plan.Expr{x, from, to})
	if err != nil {
		return nil, err
	}
	return plan.WithKind(y, kind), nil
}

// zoneArgument returns the zone of AT TIME ZONE as package times names it.
func (b *binder) zoneArgument(zone plan.Expr) plan.Expr {
	name, west := textOfConst(b.revealed(zone)), b.zone.rules.OffsetsCountWest
	if name == "" && isText(zone) {
		return plan.TypedCall(function.NameOfZone, stringType, zone, &plan.Const{Value: column.BoolValue(west)})
	} else if name == "" {
		return zone
	}
	if iv, ok := times.ParseInterval(name); ok && plan.IsLength(zone) && iv == (times.Interval{Micros: iv.Micros}) {
		return stringConst(times.Offset(int(iv.Micros/1e6), true))
	}
	return stringConst(function.ZoneArgument(name, west))
}
