package plan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/times"
)

// scaled is a STRING expression that formats integer timestamps: a call of function.TimeText. The
// functions in this file simplify expressions over such calls, so that they need no strings.
type scaled struct {
	*times.Scale
	n    Expr
	code Expr // the code of the form; nil if the scale has only one
}

func scaledOf(e Expr) (t scaled, ok bool) {
	if args := CallOf(function.LengthText, e); args != nil {
		t.n, t.Scale = args[0], times.LengthScale(constAt(e.(*Call), 1).Int)
		if form, ok := args[1].(*Const); ok && form.Kind.Is(sqltype.TimeOfDay) {
			t.Scale = times.ShortDurations
		}
		return t, t.Scale != nil
	}
	args := CallOf(function.TimeText, e)
	if args == nil {
		return t, false
	}
	t.n, t.Scale = args[0], scaleIn(args[1])
	if len(args) > 2 {
		t.code = args[2]
	}
	return t, t.Scale != nil
}

// scaleIn returns the scale that an argument stands for, or nil.
func scaleIn(e Expr) *times.Scale {
	if c, ok := e.(*Const); ok {
		if s, err := function.ScaleIn(c.Value); err == nil {
			return s
		}
	}
	return nil
}

func (t scaled) text() Expr {
	if t.OfLengths() {
		form := &Const{Value: column.IntValue(int64(t.Forms[0].Len))}
		if t.Scale == times.ShortDurations { // only rules tell them from other durations
			form.Kind = sqltype.TimeOfDay
		}
		return MustCall(function.LengthText, t.n, form)
	}
	if t.code == nil {
		return MustCall(function.TimeText, t.n, TextConst(t.Encode()))
	}
	return MustCall(function.TimeText, t.n, TextConst(t.Encode()), t.code)
}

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
		t.n = MustCall(function.Rescale, t.n, TextConst(t.Keys().Encode()), TextConst(s.Keys().Encode()))
	}
	return scaled{Scale: s, n: t.n}, true
}

// hasKeys reports whether the numbers of t have the order of its keys in a kind.
func (t scaled) hasKeys(kind Expr) bool {
	k, ok := kind.(*Const)
	if !ok {
		return false
	}
	of := sqltype.OfArg(k.Value).Of
	return of.IsTime() && t.Whole() || of == column.Interval && t.Scale == times.Durations || of == column.Time && t.isTimeOfDay()
}

// timeOf is scaledOf for an argument of a date function, which may be a constant, too.
func timeOf(e Expr) (scaled, bool) {
	if c, ok := e.(*Const); ok && c.Value.Type == column.String {
		at, ok := times.Parse(c.Value.Str, 0)
		if !ok {
			return scaled{}, false
		}
		s := times.Between(at, at, times.Micro, times.Full)
		return scaled{Scale: s, n: IntConst(s.Lo)}, true
	}
	t, ok := scaledOf(e)
	return t, ok && t.Whole() && !t.Infinite()
}

// Micros returns the microseconds since 1970 of an argument of a date function, or nil if it is
// only known as a string.
func Micros(e Expr) Expr { return countIn(times.Micro, e) }

func countIn(u times.Unit, e Expr) Expr {
	if t, ok := timeOf(e); ok && u != 0 {
		if t, ok = t.to(t.In(u, times.Full)); ok {
			return t.n
		}
	}
	return nil
}

// wholeDays returns the days since 1970 of e if all its values are dates without a time, or nil.
func wholeDays(e Expr) Expr {
	t, ok := timeOf(e)
	if ok && !t.HasOdd() && (t.Unit == times.Day || isConst(e) && t.Lo%times.DayMicros == 0) {
		return countIn(times.Day, e)
	}
	return nil
}

// NumbersOf returns the numbers and the scale of a result of DateOf.
func NumbersOf(date Expr) (Expr, *times.Scale) {
	t, _ := scaledOf(date)
	return t.n, t.Scale
}

// compareScaled turns a comparison of strings into one of their numbers, if it can.
func compareScaled(c *Call) Expr {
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
			return Operator(name, x.n, y.n)
		}
	}
	k, ok := c.Args[1].(*Const)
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
	return Operator(name, t.n, &Const{Value: column.IntValue(n), Shown: k.String()})
}

// inScaled turns x IN (strings) into x IN (numbers).
func inScaled(in *In, t scaled) Expr {
	c := &In{X: t.n, HasNull: in.HasNull, Shown: in.List}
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

// simplifyScaled simplifies a call that is no comparison.
func simplifyScaled(c *Call) Expr {
	if c.Func == function.Original {
		if args := CallOf(function.Sortable, c.Args[0]); args != nil {
			return args[0]
		}
	}
	if c.Func == function.WriteTimes || c.Func == function.ReadTimes {
		return simplifyTimeTexts(c)
	}
	if x := choiceOfTimes(c); x != nil {
		return x
	}
	if len(c.Args) > 0 && CallOf(function.LengthText, c.Args[0]) != nil {
		return simplifyLength(c)
	}
	if args := CallOf(function.BuiltIn("AGE"), firstArg(c)); args != nil && c.Func == function.IntervalPart {
		part := MustCall(function.AgePart, args[0], args[1], c.Args[1]).(*Call)
		part.Try = c.Args[0].(*Call).Try
		return cmp.Or(toNative(part), Expr(c))
	}
	at := slices.IndexFunc(c.Args, func(x Expr) bool { return CallOf(function.TimeText, x) != nil })
	if at < 0 {
		return cmp.Or(toNative(c), Expr(c))
	}
	t, ok := scaledOf(c.Args[at])
	if s := function.SkipOf(c.Func); ok && s != nil {
		return t.skip(s)
	}
	if c.Func.TakesTimes() && slices.ContainsFunc(c.Args, isInfinite) {
		return cmp.Or(aroundInfinities(c), Expr(c))
	}
	if !ok || c.Func.IsUser() || !t.Whole() || t.Infinite() && c.Func != function.Key {
		return c
	}
	if c.Func.Lenient != nil && !t.HasOdd() { // a cast that cannot fail
		return simplifyScaled(WithKind(MustCall(c.Func.Lenient, c.Args...), c.Kind).(*Call))
	}
	marked := checkTimes(c)
	t, _ = scaledOf(marked.Args[at])
	if x := withNumbers(marked, at, t); x != nil {
		return x
	}
	return cmp.Or(toNative(c), Expr(c))
}

// firstArg returns the first argument of c, or nil.
func firstArg(c *Call) Expr {
	if len(c.Args) == 0 {
		return nil
	}
	return c.Args[0]
}

// withNumbers returns c as arithmetic on the numbers of t, which is argument at, or nil. That is
// faster than a native function, and keeps exact bounds.
func withNumbers(c *Call, at int, t scaled) Expr {
	switch name := c.Func.Name; {
	case name == "DATEDIFF":
		u, a, b := times.Day, c.Args[1], c.Args[0]
		if len(c.Args) == 3 {
			u, b = function.FixedUnit(constAt(c, 0).Str), c.Args[2]
		}
		if a, b = countIn(u, a), countIn(u, b); a != nil && b != nil {
			return Operator("-", b, a)
		}
	case name == "-" && len(c.Args) == 2 && c.Type() == column.Int:
		if a, b := wholeDays(c.Args[0]), wholeDays(c.Args[1]); a != nil && b != nil {
			return Operator("-", a, b)
		}
	case name == "DATE_TRUNC" && at == 1:
		return t.start(constAt(c, 0).Str, times.Date)
	case (name == "TIME_BUCKET" || name == "DATE_BIN") && at == 1 && len(c.Args) == 2:
		return t.floor(function.FixedWidth(constAt(c, 0).Str))
	case at > 0:
	case c.Func == function.Key && t.hasKeys(c.Args[1]):
		return scaled{Scale: t.Keys(), n: t.checked(c.Check).n}.text()
	case name == "ISINF" && !t.HasOdd():
		return Operator("<", t.n, IntConst(t.Lo))
	case name == "ISFINITE" && !t.HasOdd():
		return Operator(">=", t.n, IntConst(t.Lo))
	case name == "DATE":
		return t.floor(times.Day)
	case name == "TIME":
		if micros := Micros(t.text()); micros != nil {
			return Clock(micros)
		}
	case name == "TIMESTAMP":
		return t.shift(0, true)
	case name == "DATE_ADD" || name == "DATE_SUB":
		return t.add(c)
	case name == "DATE_FORMAT" || name == "STRFTIME":
		return t.head(map[string]int64{"%Y-%m-%d": 10, "%Y-%m": 7, "%Y": 4}[constAt(c, 1).Str])
	case name == "LEFT", name == "SUBSTRING" && len(c.Args) == 3 && constAt(c, 1).Int == 1:
		if !t.HasOdd() && !slices.ContainsFunc(t.Forms, func(f times.Form) bool { return f.Verbatim() || f.Slash || f.Ahead != 0 }) {
			return t.head(constAt(c, len(c.Args)-1).Int)
		}
	case name == "LIKE" && len(c.Args) == 2:
		return t.like(constAt(c, 1).Str)
	}
	return nil
}

// constAt returns an argument that is a constant, and else NULL.
func constAt(c *Call, arg int) column.Value {
	if k, ok := c.Args[arg].(*Const); ok {
		return k.Value
	}
	return column.Value{}
}

// floor returns the start of the unit u in which each time lies, or nil if u is 0.
func (t scaled) floor(u times.Unit) Expr {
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
func (t scaled) start(unit string, form times.Form) Expr {
	if u := function.FixedUnit(unit); u != 0 {
		return t.floor(u)
	}
	lo, known := function.StartOf(unit, t.Unit.Time(t.Lo))
	s := times.Between(lo, t.Unit.Time(t.Hi), times.Day, form)
	days, ok := t.to(t.In(times.Day, times.Date))
	if !known || s == nil || !ok {
		return nil
	}
	return scaled{Scale: s, n: MustCall(function.TimeStart, days.n, IntConst(int64(column.Day)), TextConst(unit))}.text()
}

// head returns the first n characters of the ISO strings in UTC, if they are a year, month or day.
func (t scaled) head(n int64) Expr {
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
func (t scaled) add(c *Call) Expr {
	if len(c.Args) < 3 {
		return nil
	}
	const most = 200 * 365 * times.Day
	n, u := constAt(c, 1), function.FixedUnit(constAt(c, 2).Str)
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
func (t scaled) shift(nanos int64, clock bool) Expr {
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
		t.n = Operator("+", t.n, IntConst(by))
	}
	return t.text()
}

// like turns LIKE 'text%' into two comparisons.
func (t scaled) like(pattern string) Expr {
	prefix, ok := strings.CutSuffix(pattern, "%")
	if !ok || likePrefix(pattern) != prefix || !t.Ordered() || t.HasOdd() || VariesPerRow(t.n) {
		return nil
	}
	lo, _ := t.Search(prefix)
	hi, _ := t.Search(prefix + "\xff")
	shown := func(n int64) Expr { return &Const{Value: column.IntValue(n), Shown: "'" + t.Text(n) + "'"} }
	return And(Operator(">=", t.n, shown(lo)), Operator("<", t.n, shown(hi)))
}

// boundsOfScaled returns the bounds of a call over the rows of n, if it returns numbers of times.
func boundsOfScaled(n Node, c *Call) Bounds {
	switch c.Func {
	case function.Rescale:
		if from, to := scaleIn(c.Args[1]), scaleIn(c.Args[2]); from != nil && to != nil {
			return Bounds{column.IntValue(to.First()), column.IntValue(to.Last()), !from.HasOdd() && BoundsOf(n, c.Args[0]).NonNull}
		}
	case function.TimeStart:
		b := BoundsOf(n, c.Args[0])
		lo, ok := function.StartOf(constAt(c, 2).Str, times.Day.Time(b.Min.Int))
		if ok && b.Min.Valid && constAt(c, 1).Int == int64(column.Day) {
			b.Min.Int, _ = times.Day.Number(lo)
			return b
		}
	}
	return Bounds{}
}

// scaledString returns a call of a function that only plans have as people would write it, or "".
func scaledString(c *Call) string {
	if text := OnText(c); text != nil {
		return text.String()
	}
	if c.Implicit || c.Check != function.NoCheck && len(c.Args) == 1 {
		return c.Args[0].String()
	}
	switch c.Func {
	case function.SameID:
		return c.Args[1].String()
	case function.RespellAmount, function.NameOfZone, function.WriteTimes, function.ReadTimes:
		return c.Args[0].String()
	case function.TimeText, function.LengthText, function.Original, function.ISO:
		return c.Args[0].String()
	case function.TimeAtPath, function.TimesOfElements:
		return storedTimesString(c)
	case function.AgePart:
		return "EXTRACT(" + constAt(c, 2).Str + " FROM AGE(" + list(c.Args[:2]) + "))"
	case function.IntervalPart, function.PartOfLeaves:
		return "EXTRACT(" + constAt(c, len(c.Args)-1).Str + " FROM " + c.Args[0].String() + ")"
	case function.Key, function.Sortable:
		k := sqltype.OfArg(constAt(c, 1))
		return c.Args[0].String() + " AS " + cmp.Or(names.Show(k.EnumName()), k.Of.String())
	case function.TimeStart:
		return "DATE_TRUNC(" + list([]Expr{c.Args[2], c.Args[0]}) + ")"
	case function.Rescale:
		from, to := scaleIn(c.Args[1]), scaleIn(c.Args[2])
		switch {
		case from == nil || to == nil || to.Unit <= max(from.Unit, times.Micro):
			return c.Args[0].String()
		case to.Unit == times.Day:
			return "DATE(" + c.Args[0].String() + ")"
		}
		return "TIME_BUCKET('" + time.Duration(to.Unit).String() + "', " + c.Args[0].String() + ")"
	}
	return ""
}
