package optimize

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// to returns the values of t in another scale, which has one form. ok is false if that is nil.
func (t scaled) to(s *times.Scale) (_ scaled, ok bool) {
	if s == nil {
		return t, false
	}
	if common := t.Unit.Common(s.Unit); common != min(t.Unit, s.Unit) {
		if t, ok = t.to(t.In(common, times.Full)); !ok {
			return t, false
		}
	}
	if t.Unit != s.Unit || t.HasOdd() && t.Keys().Encode() != s.Keys().Encode() {
		t.Numbers = plan.MustCall(function.Rescale, t.Numbers, plan.TextConst(t.Keys().Encode()), plan.TextConst(s.Keys().Encode()))
	}
	return scaled{Scale: s, Numbers: t.Numbers}, true
}

// hasKeys reports whether the numbers of t have the order of its keys in a kind.
func (t scaled) hasKeys(kind plan.Expr) bool {
	k, ok := kind.(*plan.Const)
	if !ok {
		return false
	}
	of := sqltype.OfArg(k.Value).Of
	return of.IsTime() && t.Whole() || of == column.Interval && t.Scale == times.Durations || of == column.Time && t.isTimeOfDay()
}

// timeOf is plan.ScaledOf for an argument of a date function, which may be a constant, too.
func timeOf(e plan.Expr) (scaled, bool) {
	if c, ok := e.(*plan.Const); ok && c.Value.Type == column.String {
		at, ok := times.Parse(c.Value.Str, 0)
		if !ok {
			return scaled{}, false
		}
		s := times.Between(at, at, times.Micro, times.Full)
		return scaled{Scale: s, Numbers: plan.IntConst(s.Lo)}, true
	}
	t, ok := scaledOf(e)
	return t, ok && t.Whole() && !t.Infinite()
}

// Micros returns the microseconds since 1970 of an argument of a date function, or nil if it is
// only known as a string.
func Micros(e plan.Expr) plan.Expr { return countIn(times.Micro, e) }

func countIn(u times.Unit, e plan.Expr) plan.Expr {
	if t, ok := timeOf(e); ok && u != 0 {
		if t, ok = t.to(t.In(u, times.Full)); ok {
			return t.Numbers
		}
	}
	return nil
}

// wholeDays returns the days since 1970 of e if all its values are dates without a time, or nil.
func wholeDays(e plan.Expr) plan.Expr {
	t, ok := timeOf(e)
	if ok && !t.HasOdd() && (t.Unit == times.Day || plan.IsConst(e) && t.Lo%times.DayMicros == 0) {
		return countIn(times.Day, e)
	}
	return nil
}

// compareScaled turns a comparison of strings into one of their numbers, if it can.
func compareScaled(c *plan.Call) plan.Expr {
	t, ok := scaledOf(c.Args[0])
	if !ok || !t.Ordered() {
		return c
	}
	name := c.Func.Name
	if o, ok := scaledOf(c.Args[1]); ok && o.Ordered() {
		both := t.With(o.Scale)
		x, ok := t.to(both)
		y, _ := o.to(both)
		if ok {
			return plan.Operator(name, x.Numbers, y.Numbers)
		}
	}
	k, ok := c.Args[1].(*plan.Const)
	if !ok || !k.Value.Valid {
		return c
	}
	n, equal := t.Search(k.Value.Str)
	switch {
	case equal, name == "<", name == ">=":
	case name == "<=", name == ">":
		n--
	default:
		n = t.Last() + 1
	}
	return plan.Operator(name, t.Numbers, &plan.Const{Value: column.IntValue(n), Shown: k.String()})
}

// inScaled turns x IN (strings) into x IN (numbers).
func inScaled(in *plan.In, t scaled) plan.Expr {
	c := &plan.In{X: t.Numbers, HasNull: in.HasNull, Shown: in.List}
	for _, v := range in.List {
		if n, equal := t.Search(v.Str); equal {
			c.List = append(c.List, column.IntValue(n))
		}
	}
	if len(c.List) == 0 {
		c.List = append(c.List, column.IntValue(t.Last()+1))
	}
	return c
}

// simplifyAge returns a part or the key of an AGE from the numbers of its times, or nil.
func simplifyAge(c *plan.Call) plan.Expr {
	age := c.Args[0].(*plan.Call)
	part := func(name plan.Expr) plan.Expr {
		part := plan.MustCall(function.AgePart, age.Args[0], age.Args[1], name).(*plan.Call)
		part.Try = age.Try
		return toNative(part)
	}
	switch {
	case c.Func == function.IntervalPart:
		return part(c.Args[1])
	case c.Func == function.Key && sqltype.OfArg(plan.ConstAt(c, 1)).Of == column.Interval:
		if length := part(plan.TextConst(function.LengthPart)); length != nil {
			return scaled{Scale: times.DurationKeys, Numbers: length}.text()
		}
	}
	return nil
}

// simplifyScaled simplifies a call that is no comparison.
func simplifyScaled(c *plan.Call) plan.Expr {
	if c.Func == function.Original {
		if args := plan.CallOf(function.Sortable, c.Args[0]); args != nil {
			return args[0]
		}
	}
	if c.Func == function.WriteTimes || c.Func == function.ReadTimes {
		return simplifyTimeTexts(c)
	}
	if x := choiceOfTimes(c); x != nil {
		return x
	}
	if len(c.Args) > 0 && plan.CallOf(function.LengthText, c.Args[0]) != nil {
		return simplifyLength(c)
	}
	if plan.CallOf(function.BuiltIn("AGE"), firstArg(c)) != nil {
		if x := simplifyAge(c); x != nil {
			return x
		}
	}
	at := slices.IndexFunc(c.Args, func(x plan.Expr) bool { return plan.CallOf(function.TimeText, x) != nil })
	if at < 0 {
		return cmp.Or(toNative(c), plan.Expr(c))
	}
	t, ok := scaledOf(c.Args[at])
	if s := function.SkipOf(c.Func); ok && s != nil {
		return t.skip(s)
	}
	if c.Func.TakesTimes() && slices.ContainsFunc(c.Args, isInfinite) {
		return cmp.Or(aroundInfinities(c), plan.Expr(c))
	}
	if !ok || c.Func.IsUser() || !t.Whole() || t.Infinite() && c.Func != function.Key {
		return c
	}
	if c.Func.Lenient != nil && !t.HasOdd() { // a cast that cannot fail
		return simplifyScaled(plan.WithKind(plan.MustCall(c.Func.Lenient, c.Args...), c.Kind).(*plan.Call))
	}
	marked := plan.CheckTimes(c)
	t, _ = scaledOf(marked.Args[at])
	if x := withNumbers(marked, at, t); x != nil {
		return x
	}
	return cmp.Or(toNative(c), plan.Expr(c))
}

// firstArg returns the first argument of c, or nil.
func firstArg(c *plan.Call) plan.Expr {
	if len(c.Args) == 0 {
		return nil
	}
	return c.Args[0]
}

// withNumbers returns c as arithmetic on the numbers of t, which is argument at, or nil. That is
// faster than a native function, and keeps exact bounds.
func withNumbers(c *plan.Call, at int, t scaled) plan.Expr {
	switch name := c.Func.Name; {
	case name == "DATEDIFF":
		u, a, b := times.Day, c.Args[1], c.Args[0]
		if len(c.Args) == 3 {
			u, b = function.FixedUnit(plan.ConstAt(c, 0).Str), c.Args[2]
		}
		if a, b = countIn(u, a), countIn(u, b); a != nil && b != nil {
			return plan.Operator("-", b, a)
		}
	case name == "-" && len(c.Args) == 2 && c.Type() == column.Int:
		if a, b := wholeDays(c.Args[0]), wholeDays(c.Args[1]); a != nil && b != nil {
			return plan.Operator("-", a, b)
		}
	case name == "DATE_TRUNC" && at == 1:
		return t.start(plan.ConstAt(c, 0).Str, times.Date)
	case (name == "TIME_BUCKET" || name == "DATE_BIN") && at == 1 && len(c.Args) == 2:
		return t.floor(function.FixedWidth(plan.ConstAt(c, 0).Str))
	case at > 0:
	case c.Func == function.Key && t.hasKeys(c.Args[1]):
		return scaled{Scale: t.Keys(), Numbers: t.checked(c.Check).Numbers}.text()
	case name == "ISINF" && !t.HasOdd():
		return plan.Operator("<", t.Numbers, plan.IntConst(t.Lo))
	case name == "ISFINITE" && !t.HasOdd():
		return plan.Operator(">=", t.Numbers, plan.IntConst(t.Lo))
	case name == "DATE":
		return t.floor(times.Day)
	case name == "TIME":
		if micros := Micros(t.text()); micros != nil {
			return plan.Clock(micros)
		}
	case name == "TIMESTAMP":
		return t.shift(0, true)
	case name == "DATE_ADD" || name == "DATE_SUB":
		return t.add(c)
	case name == "DATE_FORMAT" || name == "STRFTIME":
		return t.head(map[string]int64{"%Y-%m-%d": 10, "%Y-%m": 7, "%Y": 4}[plan.ConstAt(c, 1).Str])
	case name == "LEFT", name == "SUBSTRING" && len(c.Args) == 3 && plan.ConstAt(c, 1).Int == 1:
		if !t.HasOdd() && !slices.ContainsFunc(t.Forms, func(f times.Form) bool { return f.Verbatim() || f.Slash || f.Ahead != 0 }) {
			return t.head(plan.ConstAt(c, len(c.Args)-1).Int)
		}
	case name == "LIKE" && len(c.Args) == 2:
		return t.like(plan.ConstAt(c, 1).Str)
	}
	return nil
}

// floor returns the start of the unit u in which each time lies, or nil if u is 0.
func (t scaled) floor(u times.Unit) plan.Expr {
	form := times.Computed
	switch {
	case u == 0:
		return nil
	case u == times.Day:
		form = times.Date
	}
	if t, ok := t.to(t.In(u, form)); ok {
		return t.text()
	}
	return nil
}

// start is floor for the unit with a name. Units of several days are written in the given form.
func (t scaled) start(unit string, form times.Form) plan.Expr {
	if u := function.FixedUnit(unit); u != 0 {
		return t.floor(u)
	}
	lo, known := function.StartOf(unit, t.Unit.Time(t.Lo))
	s := times.Between(lo, t.Unit.Time(t.Hi), times.Day, form)
	days, ok := t.to(t.In(times.Day, times.Date))
	if !known || s == nil || !ok {
		return nil
	}
	return scaled{Scale: s, Numbers: plan.MustCall(function.TimeStart, days.Numbers, plan.IntConst(int64(column.Day)), plan.TextConst(unit))}.text()
}

// head returns the first n characters of the ISO strings in UTC, if they are a year, month or day.
func (t scaled) head(n int64) plan.Expr {
	switch n {
	case int64(times.YearOnly.Len):
		return t.start("YEAR", times.YearOnly)
	case int64(times.YearMonth.Len):
		return t.start("MONTH", times.YearMonth)
	case int64(times.Date.Len):
		return t.floor(times.Day)
	}
	return nil
}

// add returns a call of DATE_ADD or DATE_SUB over t if it moves all times by the same.
func (t scaled) add(c *plan.Call) plan.Expr {
	if len(c.Args) < 3 {
		return nil
	}
	const most = 200 * 365 * times.Day
	n, u := plan.ConstAt(c, 1), function.FixedUnit(plan.ConstAt(c, 2).Str)
	if n.Type == column.String {
		n.Int, n.Valid = function.ParseInt(n.Str)
	}
	clock := t.Forms[0].HasClock()
	if !n.Valid || n.Type == column.Float || u == 0 || n.Int > int64(most/u) || n.Int < -int64(most/u) ||
		u == times.Day && slices.ContainsFunc(t.Forms, func(f times.Form) bool { return f.Verbatim() || f.HasClock() != clock }) {
		return nil
	}
	if c.Func.Name == "DATE_SUB" {
		n.Int = -n.Int
	}
	return t.shift(n.Int*int64(u), clock || u < times.Day)
}

// shift returns the times that are some nanoseconds later, with or without a time of day.
func (t scaled) shift(nanos int64, clock bool) plan.Expr {
	form := times.Date
	if clock {
		form = times.Computed
	}
	t, ok := t.to(t.In(max(times.Micro, t.Unit.Common(times.UnitOf(nanos))), form))
	by := nanos / int64(t.Unit)
	if t.Scale = times.Between(t.Unit.Time(t.Lo+by), t.Unit.Time(t.Hi+by), t.Unit, form); !ok || t.Scale == nil {
		return nil
	}
	if by != 0 {
		t.Numbers = plan.Operator("+", t.Numbers, plan.IntConst(by))
	}
	return t.text()
}

// like turns LIKE 'text%' into two comparisons.
func (t scaled) like(pattern string) plan.Expr {
	prefix, ok := strings.CutSuffix(pattern, "%")
	if !ok || likePrefix(pattern) != prefix || !t.Ordered() || t.HasOdd() || plan.VariesPerRow(t.Numbers) {
		return nil
	}
	lo, _ := t.Search(prefix)
	hi, _ := t.Search(prefix + "\xff")
	shown := func(n int64) plan.Expr { return &plan.Const{Value: column.IntValue(n), Shown: "'" + t.Text(n) + "'"} }
	return plan.And(plan.Operator(">=", t.Numbers, shown(lo)), plan.Operator("<", t.Numbers, shown(hi)))
}

// scaled is a plan.Scaled, with the methods that rules need.
type scaled plan.Scaled

func scaledOf(e plan.Expr) (scaled, bool) {
	t, ok := plan.ScaledOf(e)
	return scaled(t), ok
}

func (t scaled) text() plan.Expr { return plan.Scaled(t).Text() }

func (t scaled) checked(check function.Check) scaled { return scaled(plan.Scaled(t).Checked(check)) }
