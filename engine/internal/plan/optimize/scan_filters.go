package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
)

// Condition is a part of the filter of a scan, to be tried on the chunks of other tables with the
// same columns.
type Condition struct {
	plain, scaled *plan.Scan // the second compares times as numbers
	times         []int      // the columns for which it does
}

// ConditionsOf returns the conditions of each scan of t in a plan that is not optimized.
func ConditionsOf(n plan.Node, t plan.Table) (scans [][]Condition) {
	eachScan(n, t, func(s *plan.Scan) {
		var all []Condition
		for _, e := range plan.Conjuncts(s.Filter) {
			if e != nil && !plan.NeedsOtherQuery(e) {
				all = append(all, newCondition(*s, e))
			}
		}
		scans = append(scans, all)
	})
	return scans
}

func newCondition(s plan.Scan, e plan.Expr) Condition {
	s.Filter, s.Chunks = nil, nil
	c := Condition{plain: Narrow(&s, e)}
	c.scaled = c.plain
	plan.Walk(e, func(e plan.Expr) bool {
		if col, ok := e.(*plan.Column); ok && plan.ScaleOf(s.Table, s.Cols[col.Index]) != nil {
			c.times = append(c.times, s.Cols[col.Index])
		}
		return true
	})
	if c.times == nil {
		return c
	}
	plan.Transform(PushFilters(SimplifyAll(UseScales(&plan.Filter{Input: &s, Cond: e}))), func(n plan.Node) plan.Node {
		if scaled, ok := n.(*plan.Scan); ok {
			c.scaled = scaled
		}
		return n
	})
	return c
}

// Candidates returns those of some chunks of t in which a row may pass, in no order. The Times of t
// must be within those of the first table. mayHave tells more than the statistics about = and IN.
func (c Condition) Candidates(t plan.Table, chunks []int, mayHave func(chunk, col int, v column.Value) bool) (kept []int) {
	plain, scaled := *c.plain, *c.scaled
	plain.Table, plain.Chunks, scaled.Table, scaled.Chunks = t, []int{}, t, []int{}
	for _, chunk := range chunks {
		s := &scaled // scaled may have dropped a comparison that no time of its scale passes
		if slices.ContainsFunc(c.times, func(col int) bool { return t.ChunkStats(chunk, col).Times == nil }) {
			s = &plain
		}
		if mayPass(scaled.Filter, func(i int, v column.Value) bool {
			return !hasAllLiterals(scaled.View(i)) || mayHave(chunk, scaled.Cols[i], v)
		}) {
			s.Chunks = append(s.Chunks, chunk)
		}
	}
	kept, _ = Candidates(&plain)
	more, _ := Candidates(&scaled)
	return append(kept, more...)
}

// hasAllLiterals reports whether v has a value for each literal. Nanoseconds lack most years.
func hasAllLiterals(v plan.View) bool {
	return v.Scale == nil || !v.Codes && v.Scale.Unit >= times.Micro
}

// mayPass reports whether a row may pass a filter, which may be nil, if its columns can have only
// the values that mayHave allows. It looks at = and IN.
func mayPass(filter plan.Expr, mayHave func(col int, v column.Value) bool) bool {
	switch e := filter.(type) {
	case *plan.Logic:
		for _, arg := range e.Args {
			if mayPass(arg, mayHave) == e.Or {
				return e.Or
			}
		}
		return !e.Or
	case *plan.In:
		if c, ok := e.X.(*plan.Column); ok && e.Set == nil {
			return slices.ContainsFunc(e.List, func(v column.Value) bool { return mayHave(c.Index, v) })
		}
	case *plan.Call:
		if e.Func.Name == "=" {
			c, isColumn := e.Args[0].(*plan.Column)
			k, isConst := e.Args[1].(*plan.Const)
			return !isColumn || !isConst || !k.Value.Valid || mayHave(c.Index, k.Value)
		}
	}
	return true
}
