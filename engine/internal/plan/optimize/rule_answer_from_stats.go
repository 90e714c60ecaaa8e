package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// AnswerFromStats computes COUNT, MIN and MAX over all rows of a scan from the statistics of its
// chunks if they are complete. It also turns COUNT of a column without NULLs into COUNT(*).
func AnswerFromStats(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		a, ok := n.(*plan.Aggregate)
		if !ok || len(a.Aggs) == 0 {
			return n
		}
		s, ok := a.Input.(*plan.Scan)
		if !ok || plan.DeferredOf(s) != nil {
			return n
		}
		if len(a.Keys) == 0 && s.Filter == nil {
			if v := answer(a, s); v != nil {
				return v
			}
		}
		return countRows(a, s)
	})
}

// answer returns the result of a as literal rows, or nil if the statistics are not sufficient.
func answer(a *plan.Aggregate, s *plan.Scan) plan.Node {
	row := make([]column.Value, len(a.Aggs))
	for i, g := range a.Aggs {
		v, ok := answerOne(g, s)
		if !ok {
			return nil
		}
		row[i] = v
	}
	return plan.NewValues(a.Fields(), row)
}

func answerOne(g plan.Agg, s *plan.Scan) (column.Value, bool) {
	if g.Func == aggregate.Count && len(g.Args) == 0 {
		return column.IntValue(s.Rows()), true
	}
	if g.Distinct || len(g.Args) != 1 {
		return column.Value{}, false
	}
	col, ok := g.Args[0].(*plan.Column)
	if !ok || g.Func != aggregate.Count && g.Func.Extreme == 0 {
		return column.Value{}, false
	}
	switch z := s.ZoneMap(col.Index); {
	case z.Incomplete:
		return column.Value{}, false
	case g.Func == aggregate.Count:
		return column.IntValue(z.Rows - z.Nulls), true
	case !z.HasValues():
		return column.Null(g.T), true
	case g.Func.Extreme > 0:
		return z.Max, z.Max.Valid && !z.Loose
	default:
		return z.Min, z.Min.Valid && !z.Loose
	}
}

// countRows turns COUNT(x) into COUNT(*) if x is a column without NULLs, so that the column is not
// read.
func countRows(a *plan.Aggregate, s *plan.Scan) plan.Node {
	changed := false
	c := *a
	c.Aggs = append([]plan.Agg(nil), a.Aggs...)
	for i, g := range a.Aggs {
		if g.Func != aggregate.Count || g.Distinct || len(g.Args) != 1 {
			continue
		}
		if col, ok := g.Args[0].(*plan.Column); ok && s.Bounds(col.Index).NonNull {
			c.Aggs[i] = plan.Agg{Func: aggregate.Count, T: column.Int}
			changed = true
		}
	}
	if !changed {
		return a
	}
	return PruneColumns(&c)
}
