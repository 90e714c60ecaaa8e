package plan

import "github.com/eau2db/eau2/engine/internal/function"

// A column of times may have other strings, such as n/a. The binder makes them NULL where they must
// not count, and the optimizer takes that back for columns that have none.

// skipping returns e with NULL for the strings that s drops, if its kind is one of times.
func skipping(s *function.Skip, e Expr, isTime bool) Expr {
	if _, constant := e.(*Const); constant || !isTime || OnlyTimes(nil, e) {
		return e
	}
	return withCheck(MustCall(s.Func, e).(*Call), s.Check)
}

// MakesTimes reports whether e computes times, and so has no other strings.
func MakesTimes(e Expr) bool { return OnlyTimes(nil, e) }

// OnlyTimes reports whether e is known to have no other strings. n has its columns, and may be nil.
func OnlyTimes(n Node, e Expr) bool {
	switch e := e.(type) {
	case *Call:
		return e.Func.TakesTimes() && e.Func != function.TimeText && e.Kind.Of.IsTime()
	case *Column:
		if n == nil || e.Index >= WidthOf(n) {
			return false
		}
		if scan, ok := n.(*Scan); ok {
			return !scan.AnyChunk("has non-times", e.Index, func(chunk int) bool {
				s := scan.Stats(chunk, e.Index)
				if s.Times != nil {
					return s.Times.Odd != ""
				}
				return (s.Rows == 0 || s.Nulls < s.Rows) && (s.Min != s.Max || !isTime(s.Min))
			})
		}
		s := Origin(n, e)
		return OnlyTimes(s.Input, s.Expr)
	}
	return false
}
