package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// AnswerFromStats computes COUNT, MIN and MAX over all rows of a scan from the statistics of its
// chunks if they are complete. It also turns COUNT of a column without NULLs into COUNT(*).
func AnswerFromStats(n Node) Node {
	return Transform(n, func(n Node) Node {
		a, ok := n.(*Aggregate)
		if !ok || len(a.Aggs) == 0 {
			return n
		}
		s, ok := a.Input.(*Scan)
		if !ok || DeferredOf(s) != nil {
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
func answer(a *Aggregate, s *Scan) Node {
	row := make([]column.Value, len(a.Aggs))
	for i, g := range a.Aggs {
		v, ok := answerOne(g, s)
		if !ok {
			return nil
		}
		row[i] = v
	}
	return NewValues(a.Fields(), row)
}

func answerOne(g Agg, s *Scan) (column.Value, bool) {
	if g.Func == aggregate.Count && len(g.Args) == 0 {
		n := int64(0)
		for _, c := range s.ChunkList() {
			n += int64(s.Table.ChunkRows(c))
		}
		return column.IntValue(n), true
	}
	if g.Distinct || len(g.Args) != 1 {
		return column.Value{}, false
	}
	col, ok := g.Args[0].(*Column)
	if !ok || g.Func != aggregate.Count && g.Func.Extreme == 0 {
		return column.Value{}, false
	}
	values, best := int64(0), column.Null(g.T)
	for _, c := range s.ChunkList() {
		st := s.Stats(c, col.Index)
		rows := int64(s.Table.ChunkRows(c))
		if rows == 0 {
			continue
		}
		if st.Rows != rows {
			return column.Value{}, false
		}
		values += rows - st.Nulls
		if g.Func == aggregate.Count || st.Nulls == rows {
			continue
		}
		v, sign := st.Min, 1
		if g.Func.Extreme > 0 {
			v, sign = st.Max, -1
		}
		if !v.Valid || st.Loose {
			return column.Value{}, false
		}
		if !best.Valid || v.Compare(best)*sign < 0 {
			best = v
		}
	}
	if g.Func == aggregate.Count {
		return column.IntValue(values), true
	}
	return best, true
}

// countRows turns COUNT(x) into COUNT(*) if x is a column without NULLs, so that the column is not
// read.
func countRows(a *Aggregate, s *Scan) Node {
	changed := false
	c := *a
	c.Aggs = append([]Agg(nil), a.Aggs...)
	for i, g := range a.Aggs {
		if g.Func != aggregate.Count || g.Distinct || len(g.Args) != 1 {
			continue
		}
		if col, ok := g.Args[0].(*Column); ok && noNulls(s, col.Index) {
			c.Aggs[i] = Agg{Func: aggregate.Count, T: column.Int}
			changed = true
		}
	}
	if !changed {
		return a
	}
	return PruneColumns(&c)
}

func noNulls(s *Scan, col int) bool {
	for _, c := range s.ChunkList() {
		st := s.Stats(c, col)
		if st.Nulls > 0 || st.Rows != int64(s.Table.ChunkRows(c)) {
			return false
		}
	}
	return true
}
