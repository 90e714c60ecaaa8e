package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/times"
)

// TimeNumbers returns the arguments of an expression that formats whole dates or timestamps in ISO
// forms. code is nil if the scale has only one form. The scale is nil for other expressions.
func TimeNumbers(e Expr) (s *times.Scale, n, code Expr) {
	t, ok := ScaledOf(e)
	if !ok || t.OfLengths() {
		return nil, nil, nil
	}
	var r times.Reader
	for _, f := range t.Forms {
		if at, ok := r.Read(f.Append(nil, times.Time{})); !f.Verbatim() && (!ok || at.Sec != 0) {
			return nil, nil, nil
		}
	}
	return t.Scale, t.Numbers, t.Code
}

// TimeText is the inverse of TimeNumbers.
func TimeText(s *times.Scale, n, code Expr) Expr {
	return Scaled{Scale: s, Numbers: n, Code: code}.Text()
}

// WithLengthDigits returns the columns of a result for a table, which takes the numbers of times of
// day and intervals in place of their texts.
func WithLengthDigits(exprs []Expr) []Expr {
	exprs = slices.Clone(exprs)
	for i, e := range exprs {
		if t, ok := ScaledOf(e); ok && t.OfLengths() && t.Scale != times.DurationKeys {
			exprs[i] = MustCall(function.LengthDigits, e.(*Call).Args...)
		}
	}
	return exprs
}

// NanoColumns reports for the columns of an optimized plan whether they are times whose scale is
// finer than microseconds. It returns nil if none is.
func NanoColumns(n Node) (nanos []bool) {
	p, ok := n.(*Project)
	if !ok {
		return nil
	}
	for i, e := range p.Exprs {
		if s, _, _ := TimeNumbers(e); s != nil && s.Unit%times.Micro != 0 {
			if nanos == nil {
				nanos = make([]bool, len(p.Exprs))
			}
			nanos[i] = true
		}
	}
	return nanos
}
