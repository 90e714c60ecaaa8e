package plan

import (
	"cmp"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Scaled is a STRING expression that formats integer timestamps: a call of function.TimeText. The
// functions in this file simplify expressions over such calls, so that they need no strings.
type Scaled struct {
	*times.Scale
	Numbers Expr
	Code    Expr // the code of the form; nil if the scale has only one
}

// ScaledOf is the inverse of Text.
func ScaledOf(e Expr) (t Scaled, ok bool) {
	if args := CallOf(function.LengthText, e); args != nil {
		t.Numbers, t.Scale = args[0], times.LengthScale(ConstAt(e.(*Call), 1).Int)
		if form, ok := args[1].(*Const); ok && form.Kind.Is(sqltype.TimeOfDay) {
			t.Scale = times.ShortDurations
		}
		return t, t.Scale != nil
	}
	args := CallOf(function.TimeText, e)
	if args == nil {
		return t, false
	}
	t.Numbers, t.Scale = args[0], ScaleIn(args[1])
	if len(args) > 2 {
		t.Code = args[2]
	}
	return t, t.Scale != nil
}

// ScaleIn returns the scale that an argument stands for, or nil.
func ScaleIn(e Expr) *times.Scale {
	if c, ok := e.(*Const); ok {
		if s, err := function.ScaleIn(c.Value); err == nil {
			return s
		}
	}
	return nil
}

// Text returns the expression that formats the numbers.
func (t Scaled) Text() Expr {
	if t.OfLengths() {
		form := &Const{Value: column.IntValue(int64(t.Forms[0].Len))}
		if t.Scale == times.ShortDurations { // only rules tell them from other durations
			form.Kind = sqltype.TimeOfDay
		}
		return MustCall(function.LengthText, t.Numbers, form)
	}
	if t.Code == nil {
		return MustCall(function.TimeText, t.Numbers, TextConst(t.Encode()))
	}
	return MustCall(function.TimeText, t.Numbers, TextConst(t.Encode()), t.Code)
}

// NumbersOf returns the numbers and the scale of a result of DateOf.
func NumbersOf(date Expr) (Expr, *times.Scale) {
	t, _ := ScaledOf(date)
	return t.Numbers, t.Scale
}

// BoundsOfScaled returns the bounds of a call over the rows of n, if it returns numbers of times.
func BoundsOfScaled(n Node, c *Call) Bounds {
	switch c.Func {
	case function.Rescale:
		if from, to := ScaleIn(c.Args[1]), ScaleIn(c.Args[2]); from != nil && to != nil {
			return Bounds{column.IntValue(to.First()), column.IntValue(to.Last()), !from.HasOdd() && BoundsOf(n, c.Args[0]).NonNull}
		}
	case function.TimeStart:
		b := BoundsOf(n, c.Args[0])
		lo, ok := function.StartOf(ConstAt(c, 2).Str, times.Day.Time(b.Min.Int))
		if ok && b.Min.Valid && ConstAt(c, 1).Int == int64(column.Day) {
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
		return "EXTRACT(" + ConstAt(c, 2).Str + " FROM AGE(" + list(c.Args[:2]) + "))"
	case function.IntervalPart, function.PartOfLeaves:
		return "EXTRACT(" + ConstAt(c, len(c.Args)-1).Str + " FROM " + c.Args[0].String() + ")"
	case function.Key, function.Sortable:
		k := sqltype.OfArg(ConstAt(c, 1))
		return c.Args[0].String() + " AS " + cmp.Or(names.Show(k.EnumName()), k.Of.String())
	case function.TimeStart:
		return "DATE_TRUNC(" + list([]Expr{c.Args[2], c.Args[0]}) + ")"
	case function.Rescale:
		from, to := ScaleIn(c.Args[1]), ScaleIn(c.Args[2])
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

// storedTimesString returns a call of function.TimeAtPath or TimesOfElements as SQL.
func storedTimesString(c *Call) string {
	path, _ := jsontext.ParsePath(ConstAt(c, 2).Str)
	if len(path) == 0 {
		return c.Args[0].String()
	}
	return NewPath(c.Args[0], path, StringType).String()
}
