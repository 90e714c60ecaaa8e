package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// AllTimes has all microseconds of the years 0 to 9999.
var AllTimes = func() *times.Scale {
	lo, hi := times.Micro.Bounds()
	return &times.Scale{Unit: times.Micro, Lo: lo, Hi: hi, Forms: []times.Form{times.Computed}}
}()

// IsVariable reports whether e is no Const.
func IsVariable(e Expr) bool { return !IsConst(e) }

// hasVariableStrings reports whether c is a native call with a unit or zone that is no constant.
func hasVariableStrings(c *Call) bool {
	f, _ := c.Func.OnText(c.Overload)
	varies := func(x Expr) bool { return x.Type() == column.String && IsVariable(x) }
	return f != nil && f.Time.SampleString != "" && slices.ContainsFunc(c.Args, varies)
}

// ConvertsTimes reports whether c parses or formats a time or an interval in each row.
func ConvertsTimes(c *Call) bool {
	switch f := c.Func; f {
	case function.TimeText, function.LengthText, function.ISO, function.WriteTimes, function.ReadTimes:
		return true
	case function.Key, function.Sortable:
		k := sqltype.OfArg(ConstAt(c, 1))
		return k.HasTimes() || k.Of == column.Interval
	default:
		isText := func(x Expr) bool { return x.Type() == column.String && IsVariable(x) }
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
			r.Args[i] = &Const{Value: column.StringValue(AllTimes.Text(k.Value.Int)), Shown: k.Shown}
		} else {
			r.Args[i] = Scaled{Scale: AllTimes, Numbers: x}.Text()
		}
	}
	return r
}

// microsOfText returns the microseconds of a string, and NULL without a warning if it is no time.
func microsOfText(e Expr) Expr { return Try(MustCall(function.BuiltIn("EPOCH_US"), e), e) }

// DateOf returns the formatted time on which the value of e depends alone, if its scale is short.
// e is a formatted date itself, or a native call. It returns nil for all others.
func DateOf(e Expr) Expr {
	if t, ok := ScaledOf(e); ok && t.Unit == times.Day && t.Code == nil && t.Whole() && t.IsShort() {
		return e
	}
	c, ok := e.(*Call)
	if !ok || c.Scale == nil || c.Check != function.NoCheck {
		return nil
	}
	at := slices.IndexFunc(c.Args, IsVariable)
	if at < 0 || slices.ContainsFunc(c.Args[at+1:], IsVariable) {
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
	from, to := ScaleIn(args[1]), ScaleIn(args[2])
	if from == nil || to == nil || from.Unit < times.Second || !from.IsShort() || to.Unit != times.Micro || to.HasOdd() {
		return nil
	}
	return Scaled{Scale: from, Numbers: args[0]}.Text()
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
