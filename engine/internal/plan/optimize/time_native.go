package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
)

// A call of a date function whose times are numbers becomes one of its native form, which takes and
// returns microseconds. The rule knows nothing of single functions: it probes the function on text
// for the form and the bounds of its result.

// sampleTime has a part for each that a form may write.
var sampleTime = times.Time{Sec: 981173106, Nano: 789e6} // 2001-02-03 04:05:06.789

// nativeCall is a call on its way to its native form.
type nativeCall struct {
	text, native *plan.Call
	scales       []*times.Scale // one for each argument; nil for constants, and for what is no time
	row          []column.Value // arguments for which text has a result
}

// toNative returns c with its native form in place of the function on text, or nil if an argument
// is known only as a string.
func toNative(c *plan.Call) plan.Expr {
	f, o := c.Func.Native(c.Overload)
	if f == nil || !slices.ContainsFunc(c.Args, plan.IsVariable) {
		return nil
	}
	n := nativeCall{
		text: c, native: &plan.Call{Func: f, Overload: o, Args: slices.Clone(c.Args), Try: c.Try},
		scales: make([]*times.Scale, len(c.Args)), row: make([]column.Value, len(c.Args)),
	}
	for i := range c.Args {
		n.row[i] = plan.ConstAt(c, i)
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

// convertArg converts argument i, and reports whether the native form can take it.
func (n *nativeCall) convertArg(i int) bool {
	x := n.text.Args[i]
	isTime := n.native.Overload.Args[i] != x.Type()
	if c, ok := x.(*plan.Const); ok {
		if !isTime {
			return c.Value.Valid
		}
		t, ok := timeOf(x)
		if ok {
			n.native.Args[i] = &plan.Const{Value: column.IntValue(t.Lo), Shown: c.String()}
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
	rescale := *t.Numbers.(*plan.Call)
	rescale.Implicit = true
	t.Numbers = &rescale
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
func (n *nativeCall) instants(clock bool) plan.Expr {
	for i, s := range n.scales {
		for code := 1; s != nil && code < len(s.Forms); code++ {
			if result := n.probe(i, sampleIn(s.Forms[code])); !result.Valid || hasClock(result) != clock {
				return nil
			}
		}
	}
	t := scaled{Scale: n.bounds(), Numbers: n.native}
	if unit := n.text.Args[0]; n.text.Func.Time.Truncates == function.ByUnit && plan.IsVariable(unit) {
		t.Scale = &times.Scale{Unit: t.Unit, Lo: t.Lo, Hi: t.Hi, Forms: []times.Form{times.Date, times.Computed}}
		t.Code = plan.MustCall(function.UnitHasClock, plan.Silent(unit))
	} else if !clock {
		t = t.implicitly(t.In(times.Day, times.Date))
	}
	return plan.WithKind(t.text(), n.text.Kind)
}

// bounds returns a scale of microseconds that has all results.
func (n *nativeCall) bounds() *times.Scale {
	at := slices.IndexFunc(n.text.Args, plan.IsVariable)
	s := n.scales[at]
	if s == nil || slices.ContainsFunc(n.text.Args[at+1:], plan.IsVariable) || at != n.firstTime() {
		return plan.AllTimes
	}
	result := func(number int64) (micros int64, ok bool) {
		text := times.Computed.Append(nil, s.Unit.Time(number))
		t, ok := times.Parse(n.probe(at, column.StringValue(string(text))).Str, 0)
		micros, _ = times.Micro.Number(t)
		return micros, ok
	}
	const slack = function.NativeSlack * times.DayMicros
	bounds := *plan.AllTimes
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
func makesTimes(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		if !ok {
			return false
		}
		_, o := c.Func.Native(c.Overload)
		return c.Func == function.TimeText || c.Func.ParsesTimes(c.Overload) || o != nil && !slices.Contains(c.Overload.Args, column.String)
	})
}
