package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/times"
)

// A call of a date function whose times are numbers becomes one of its native form, which takes and
// returns microseconds. The rule knows nothing of single functions: it probes the function on text
// for the form and the bounds of its result.

// allTimes has all microseconds of the years 0 to 9999.
var allTimes = func() *times.Scale {
	lo, hi := times.Micro.Bounds()
	return &times.Scale{Unit: times.Micro, Lo: lo, Hi: hi, Forms: []times.Form{times.Computed}}
}()

// sampleTime has a part for each that a form may write.
var sampleTime = times.Time{Sec: 981173106, Nano: 789e6} // 2001-02-03 04:05:06.789

// nativeCall is a call on its way to its native form.
type nativeCall struct {
	text, native *Call
	scales       []*times.Scale // one for each argument; nil for constants, and for what is no time
	row          []column.Value // arguments for which text has a result
}

// toNative returns c with its native form in place of the function on text, or nil if an argument
// is known only as a string.
func toNative(c *Call) Expr {
	f, o := c.Func.Native(c.Overload)
	if f == nil || !slices.ContainsFunc(c.Args, isVariable) {
		return nil
	}
	n := nativeCall{
		text: c, native: &Call{Func: f, Overload: o, Args: slices.Clone(c.Args), Try: c.Try},
		scales: make([]*times.Scale, len(c.Args)), row: make([]column.Value, len(c.Args)),
	}
	for i := range c.Args {
		n.row[i] = constAt(c, i)
	}
	for i := range c.Args {
		if !n.convertArg(i) {
			return nil
		}
	}
	result := c.Overload.Probe(n.row)
	switch {
	case !result.Valid: // the function on text reports what is wrong with a constant
		return nil
	case o.Result == c.Type():
		return n.native
	}
	return n.instants(hasClock(result))
}

func isVariable(e Expr) bool { return !isConst(e) }

// convertArg converts argument i, and reports whether the native form can take it.
func (n *nativeCall) convertArg(i int) bool {
	x := n.text.Args[i]
	isTime := n.native.Overload.Args[i] != x.Type()
	if c, ok := x.(*Const); ok {
		if !isTime {
			return c.Value.Valid
		}
		t, ok := timeOf(x)
		if ok {
			n.native.Args[i] = &Const{Value: column.IntValue(t.Lo), Shown: c.String()}
		}
		return ok
	}
	if i == 0 && n.text.Func.ParsesTimes(n.text.Overload) {
		sample, ok := n.text.Func.SampleDate(n.row[1].Str)
		n.row[0] = column.StringValue(sample)
		return ok
	}
	if !isTime && x.Type() == column.String {
		n.row[i] = column.StringValue(n.text.Func.Time.SampleString)
		return n.row[i].Str != "" && isRepeatable(x)
	}
	if !isTime {
		n.row[i], _ = column.IntValue(1).As(x.Type())
		return true
	}
	t, ok := timeOf(x)
	if !ok || t.HasOdd() && n.text.Func.Class == "operator" { // odd values are errors for + and -
		return false
	}
	if !n.text.Try {
		t = t.checked(function.CheckNull)
	}
	if n.native.Scale == nil {
		n.native.Scale = t.Scale
	}
	n.scales[i], n.row[i] = t.Scale, sampleIn(t.Forms[0])
	if u := n.native.Overload.Resolution(n.row); u > t.Unit && t.In(u, times.Full).IsShort() {
		t = t.implicitly(t.In(u, times.Full)) // the function is then computed once for each unit
	}
	n.native.Args[i] = Micros(t.text())
	return n.native.Args[i] != nil
}

// implicitly returns t in a scale with a larger unit, which changes no result.
func (t scaled) implicitly(s *times.Scale) scaled {
	t, _ = t.to(s)
	rescale := *t.n.(*Call)
	rescale.Implicit = true
	t.n = &rescale
	return t
}

func sampleIn(f times.Form) column.Value {
	return column.StringValue(string(f.Append(nil, sampleTime)))
}

// hasClock reports whether the result of a date function has a time of day.
func hasClock(v column.Value) bool { return len(v.Str) > int(times.Date.Len) }

// probe returns the result of the function on text, with another value for argument i.
func (n *nativeCall) probe(i int, v column.Value) column.Value {
	row := slices.Clone(n.row)
	row[i] = v
	return n.text.Overload.Probe(row)
}

// instants returns the text of a native call that returns times. It returns nil unless the results
// have a time of day for all forms of the arguments, or for none.
func (n *nativeCall) instants(clock bool) Expr {
	for i, s := range n.scales {
		for code := 1; s != nil && code < len(s.Forms); code++ {
			if result := n.probe(i, sampleIn(s.Forms[code])); !result.Valid || hasClock(result) != clock {
				return nil
			}
		}
	}
	t := scaled{Scale: n.bounds(), n: n.native}
	if unit := n.text.Args[0]; n.text.Func.Time.Truncates == function.ByUnit && isVariable(unit) {
		t.Scale = &times.Scale{Unit: t.Unit, Lo: t.Lo, Hi: t.Hi, Forms: []times.Form{times.Date, times.Computed}}
		t.code = MustCall(function.UnitHasClock, silent(unit))
	} else if !clock {
		t = t.implicitly(t.In(times.Day, times.Date))
	}
	return WithKind(t.text(), n.text.Kind)
}

// bounds returns a scale of microseconds that has all results.
func (n *nativeCall) bounds() *times.Scale {
	at := slices.IndexFunc(n.text.Args, isVariable)
	s := n.scales[at]
	if s == nil || slices.ContainsFunc(n.text.Args[at+1:], isVariable) || at != n.firstTime() {
		return allTimes
	}
	result := func(number int64) (micros int64, ok bool) {
		text := times.Computed.Append(nil, s.Unit.Time(number))
		t, ok := times.Parse(n.probe(at, column.StringValue(string(text))).Str, 0)
		micros, _ = times.Micro.Number(t)
		return micros, ok
	}
	const slack = function.NativeSlack * times.DayMicros
	bounds := *allTimes
	if lo, ok := result(s.Lo); ok {
		bounds.Lo = max(bounds.Lo, lo-slack)
	}
	if hi, ok := result(s.Hi); ok {
		bounds.Hi = min(bounds.Hi, hi+slack)
	}
	return &bounds
}

// firstTime returns the number of the first argument that is a time.
func (n *nativeCall) firstTime() int {
	for i, x := range n.text.Args {
		if x.Type() != n.native.Overload.Args[i] {
			return i
		}
	}
	return -1
}

// makesTimes reports whether e has a call that makes times of numbers, or parses or formats them.
func makesTimes(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		if !ok {
			return false
		}
		_, o := c.Func.Native(c.Overload)
		return c.Func == function.TimeText || c.Func.ParsesTimes(c.Overload) || o != nil && !slices.Contains(c.Overload.Args, column.String)
	})
}

// hasVariableStrings reports whether c is a native call with a unit or zone that is no constant.
func hasVariableStrings(c *Call) bool {
	f, _ := c.Func.OnText(c.Overload)
	varies := func(x Expr) bool { return x.Type() == column.String && isVariable(x) }
	return f != nil && f.Time.SampleString != "" && slices.ContainsFunc(c.Args, varies)
}

// ConvertsTimes reports whether c parses or formats a time or an interval in each row.
func ConvertsTimes(c *Call) bool {
	switch f := c.Func; f {
	case function.TimeText, function.LengthText, function.ISO, function.WriteTimes, function.ReadTimes:
		return true
	case function.Key, function.Sortable:
		k := sqltype.OfArg(constAt(c, 1))
		return k.HasTimes() || k.Of == column.Interval
	default:
		isText := func(x Expr) bool { return x.Type() == column.String && isVariable(x) }
		hasTexts := isText(c) || slices.ContainsFunc(c.Args, isText) && !hasVariableStrings(c)
		return hasTexts && (f.Class == "date" || f.Class == "interval" || f.TakesTimes())
	}
}

// OnText returns the call of the function on text for which a native call stands, or nil if c is
// not native. A time among its arguments is a constant or a call of function.TimeText.
func OnText(c *Call) *Call {
	f, o := c.Func.OnText(c.Overload)
	if f == nil {
		return nil
	}
	r := &Call{Func: f, Overload: o, Args: slices.Clone(c.Args), Try: c.Try}
	for i, x := range c.Args {
		if x.Type() == o.Args[i] {
			continue
		}
		if k, ok := x.(*Const); ok && k.Value.Valid {
			r.Args[i] = &Const{Value: column.StringValue(allTimes.Text(k.Value.Int)), Shown: k.Shown}
		} else {
			r.Args[i] = scaled{Scale: allTimes, n: x}.text()
		}
	}
	return r
}

// microsOfText returns the microseconds of a string, and NULL without a warning if it is no time.
func microsOfText(e Expr) Expr { return Try(MustCall(function.BuiltIn("EPOCH_US"), e), e) }

// DateOf returns the formatted time on which the value of e depends alone, if its scale is short.
// e is a formatted date itself, or a native call. It returns nil for all others.
func DateOf(e Expr) Expr {
	if t, ok := scaledOf(e); ok && t.Unit == times.Day && t.code == nil && t.Whole() && t.IsShort() {
		return e
	}
	c, ok := e.(*Call)
	if !ok || c.Scale == nil || c.Check != function.NoCheck {
		return nil
	}
	at := slices.IndexFunc(c.Args, isVariable)
	if at < 0 || slices.ContainsFunc(c.Args[at+1:], isVariable) {
		return nil
	}
	return dateInMicros(c.Args[at])
}

// dateInMicros returns the formatted time of a short scale whose microseconds e is, or nil.
func dateInMicros(e Expr) Expr {
	args := CallOf(function.Rescale, e)
	if args == nil {
		return nil
	}
	from, to := scaleIn(args[1]), scaleIn(args[2])
	if from == nil || to == nil || from.Unit < times.Second || !from.IsShort() || to.Unit != times.Micro || to.HasOdd() {
		return nil
	}
	return scaled{Scale: from, n: args[0]}.text()
}

// OverDate returns e, which depends only on a result of DateOf, with a STRING in place of that.
func OverDate(e, date, text Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if Equal(e, date) {
			return text
		}
		if d := dateInMicros(e); d != nil && Equal(d, date) {
			return microsOfText(text)
		}
		return e
	})
}

// FormatsTimes reports whether e makes strings of the numbers of times.
func FormatsTimes(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && c.Type() == column.String && c.Func.Class == "date"
	})
}
