package exec

import (
	"cmp"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// maxRangeFilterRows is the number of build rows up to which their extremes are worth finding.
const maxRangeFilterRows = 1 << 16

// addRangeFilters gives the scans of the probe side a runtime filter for each inequality of n that
// rules out many of their rows: it compares them with the most generous build row.
func (q *query) addRangeFilters(n *plan.Join, j *join.Join) {
	build, _ := j.Needed()
	if n.PreservesProbe() || build.Len() > maxRangeFilterRows {
		return
	}
	_, probe := join.Sides(n)
	conds, _ := optimize.Inequalities(n)
	for _, c := range conds {
		if n.BuildLeft {
			c = c.Flipped()
		}
		col, ok := c.Left.(*plan.Column)
		if !ok || c.OpenLeft || c.OpenRight || col.T != column.Int && col.T != column.Float {
			continue
		}
		sign, direction := "<=", 1
		if c.Greater {
			sign, direction = ">=", -1
		}
		limit := sync.OnceValue(func() column.Value { return q.extreme(c.Right, build, direction) })
		optimize.PushRuntimeFilter(probe, col.Index, func(s *plan.Scan, at int) {
			if s.Rows() < 16*int64(build.Len()) || !limit().Valid {
				return
			}
			cond := compared(sign, plan.ColumnsOf(s)[at], limit())
			if part := optimize.Selectivity(s, cond); part < cmp.Or(q.opt.Trial.Useful, maxSelectivity) {
				q.addRuntimeFilter(s, cond, part)
			}
		})
	}
}

// extreme returns the greatest value of e in rows, or with direction -1 the smallest. It returns
// NULL after an error.
func (q *query) extreme(e plan.Expr, rows *vector.Batch, direction int) (best column.Value) {
	values := eval.New(e)
	room := vector.NewRoom(q.opt.Memory, func(b *vector.Batch) error {
		v, err := values.Eval(b)
		for i := 0; err == nil && i < b.Len(); i++ {
			if x := v.Value(i); x.Valid && (!best.Valid || direction*x.Compare(best) > 0) {
				best = x
			}
		}
		return err
	})
	for lo := 0; lo < rows.Len(); lo += vector.Size {
		part := rows.Part(lo, min(lo+vector.Size, rows.Len()))
		part.Stop = q.ctx.Err
		if room.Run(part) != nil {
			return column.Value{}
		}
	}
	return best
}
