package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// mayBeDate reports whether e is a whole number that may be a date such as 20240115. A calculation
// is rather a mistake, as in 2024-01-15 without quotes.
func mayBeDate(e Expr) bool {
	switch e := e.(type) {
	case *Const:
		return e.Value.Type == column.Int && function.IsTime(e.Value.String())
	case *Call:
		if e.Func.Class != "conditional" {
			return false
		}
	}
	return e.Type() == column.Int && !IsAlwaysNull(e) || KindOf(e).Of == column.Digits
}

// AsDates returns es with dates in place of numbers such as 20240115, if one of es is a time.
func AsDates(es ...Expr) []Expr {
	if !slices.ContainsFunc(es, isSurelyTime) {
		return es
	}
	es = slices.Clone(es)
	for i, e := range es {
		es[i] = AsDate(e)
	}
	return es
}

// isSurelyTime reports whether e has the kind of a time, and not only because it is text + 1.
func isSurelyTime(e Expr) bool {
	if c, ok := e.(*Call); ok && c.Func.Class == "operator" {
		return KindOf(e).Of.IsTime() && slices.ContainsFunc(c.Args, isSurelyTime)
	}
	return KindOf(e).Of.IsTime()
}

// AsDate returns the date that a number such as 20240115 stands for, and any other e as it is.
func AsDate(e Expr) Expr {
	date, _ := function.Lookup("DATE")
	if mayBeDate(e) {
		return WithKind(MustCall(date, Convert(e, column.String)), sqltype.Date)
	}
	return e
}

// applyToTimes is Apply for a function that TakesTimes.
func applyToTimes(f *function.Func, args []Expr) (Expr, error) {
	if len(args) == 3 && (f.Time.Truncates == function.ByUnit || f.Time.Truncates == function.ByWidth && isZone(args[2])) {
		return startInZone(f, args[0], args[1], args[2])
	}
	local := slices.ContainsFunc(args, func(e Expr) bool { return KindOf(e).Local })
	if args = InISO(args); f == function.InZone && len(args) == 2 && local {
		return ApplyNamed("CONVERT_TZ", args[1], args[0], TextConst("UTC"))
	}
	x, err := NewCallOf(f, asNumbers(f, args)...)
	for i := 0; err != nil && i < len(f.Overloads) && (f.Class == "date" || f.Name == "-" && CommonKind(args...).Of.IsTime()); i++ {
		texts := slices.Clone(args)
		for j, t := range f.Overloads[i].Args {
			if j < len(args) && t == column.String && mayBeDate(args[j]) {
				texts[j] = Convert(args[j], t)
			}
		}
		if y, wrong := NewCallOf(f, texts...); wrong == nil {
			x, err = y, nil
		}
	}
	if c, ok := x.(*Call); ok && c.Type() == column.String {
		if f == function.InZone {
			local = !times.IsUTC(ConstAt(c, 0).Str)
		} else if f.Name == "CONVERT_TZ" {
			local = !times.IsUTC(ConstAt(c, 2).Str)
		}
		c.Kind.Of, _ = f.KindOf(KnownOf(c.Args))
		c.Kind.Local = local && c.Kind.Of.IsTime()
	}
	return x, err
}

// isZone reports whether the last argument of TIME_BUCKET is a zone, and not an origin.
func isZone(e Expr) bool {
	switch e := e.(type) {
	case *Const:
		return e.Value.Str != "" && e.Value.Str[0]-'0' > 9 && !isTime(e.Value)
	case *Column:
		return e.T == column.String && e.Kind.Of == column.NoKind
	}
	return false
}

// startInZone returns the instant at which the unit or bucket of x starts in a zone. Those shorter
// than a day count from a local midnight, so that an hour that clocks show twice stays two.
func startInZone(f *function.Func, width, x, zone Expr) (_ Expr, err error) {
	apply := func(name string, args ...Expr) (r Expr) {
		if err == nil {
			r, err = ApplyNamed(name, args...)
		}
		return r
	}
	start := apply(f.Name, width, apply("CONVERT_TZ", x, TextConst("UTC"), zone))
	if _, constant := width.(*Const); err != nil || KindOf(start).Of == column.Date || !constant {
		start = apply("CONVERT_TZ", start, zone, TextConst("UTC"))
		return start, err
	}
	if f.Time.Truncates == function.ByUnit {
		width = TextConst("1 " + width.(*Const).Value.Str)
	}
	start = apply("TIME_BUCKET", width, x, apply("CONVERT_TZ", TextConst("2000-01-03"), zone, TextConst("UTC")))
	return start, err
}
