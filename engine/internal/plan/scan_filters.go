package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/times"
)

// Condition is a part of the filter of a scan, to be tried on the chunks of other tables with the
// same columns.
type Condition struct {
	plain, scaled *Scan // the second compares times as numbers
	times         []int // the columns for which it does
}

// ConditionsOf returns the conditions of each scan of t in a plan that is not optimized.
func ConditionsOf(n Node, t Table) (scans [][]Condition) {
	eachScan(n, t, func(s *Scan) {
		var all []Condition
		for _, e := range Conjuncts(s.Filter) {
			if e != nil && !NeedsOtherQuery(e) {
				all = append(all, newCondition(*s, e))
			}
		}
		scans = append(scans, all)
	})
	return scans
}

func newCondition(s Scan, e Expr) Condition {
	s.Filter, s.Chunks = nil, nil
	c := Condition{plain: s.Narrow(e)}
	c.scaled = c.plain
	Walk(e, func(e Expr) bool {
		if col, ok := e.(*Column); ok && ScaleOf(s.Table, s.Cols[col.Index]) != nil {
			c.times = append(c.times, s.Cols[col.Index])
		}
		return true
	})
	if c.times == nil {
		return c
	}
	Transform(PushFilters(SimplifyAll(UseScales(&Filter{Input: &s, Cond: e}))), func(n Node) Node {
		if scaled, ok := n.(*Scan); ok {
			c.scaled = scaled
		}
		return n
	})
	return c
}

// Candidates returns those of some chunks of t in which a row may pass, in no order. The Times of t
// must be within those of the first table. mayHave tells more than the statistics about = and IN.
func (c Condition) Candidates(t Table, chunks []int, mayHave func(chunk, col int, v column.Value) bool) (kept []int) {
	plain, scaled := *c.plain, *c.scaled
	plain.Table, plain.Chunks, scaled.Table, scaled.Chunks = t, []int{}, t, []int{}
	for _, chunk := range chunks {
		s := &scaled // scaled may have dropped a comparison that no time of its scale passes
		if slices.ContainsFunc(c.times, func(col int) bool { return t.ChunkStats(chunk, col).Times == nil }) {
			s = &plain
		}
		if mayPass(scaled.Filter, func(i int, v column.Value) bool {
			return !scaled.view(i).hasAllLiterals() || mayHave(chunk, scaled.Cols[i], v)
		}) {
			s.Chunks = append(s.Chunks, chunk)
		}
	}
	kept, _ = Candidates(&plain)
	more, _ := Candidates(&scaled)
	return append(kept, more...)
}

// hasAllLiterals reports whether v has a value for each literal. Nanoseconds lack most years.
func (v View) hasAllLiterals() bool { return v.Scale == nil || !v.Codes && v.Scale.Unit >= times.Micro }

// mayPass reports whether a row may pass a filter, which may be nil, if its columns can have only
// the values that mayHave allows. It looks at = and IN.
func mayPass(filter Expr, mayHave func(col int, v column.Value) bool) bool {
	switch e := filter.(type) {
	case *Logic:
		for _, arg := range e.Args {
			if mayPass(arg, mayHave) == e.Or {
				return e.Or
			}
		}
		return !e.Or
	case *In:
		if c, ok := e.X.(*Column); ok && e.Set == nil {
			return slices.ContainsFunc(e.List, func(v column.Value) bool { return mayHave(c.Index, v) })
		}
	case *Call:
		if e.Func.Name == "=" {
			c, isColumn := e.Args[0].(*Column)
			k, isConst := e.Args[1].(*Const)
			return !isColumn || !isConst || !k.Value.Valid || mayHave(c.Index, k.Value)
		}
	}
	return true
}
