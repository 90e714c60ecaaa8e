package exec

import (
	"math"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// limit runs a plan.Limit.
func (q *query) limit(n *plan.Limit, s sink) error {
	if n.Limit >= 0 && streamsSideEffects(n.Input) {
		return q.exactLimit(n, s)
	}
	in, offset := n.Input, n.Offset
	switch x := in.(type) {
	case *plan.Sort:
		if x.Limit < 0 && offset > vector.Size && q.opt.Inputs == nil { // the skipped rows need not be gathered
			in, offset = &plan.Sort{Input: x.Input, Keys: x.Keys, Offset: offset, Limit: math.MaxInt64 - offset}, 0
		}
	case *plan.Aggregate:
		if first := distinctPrefix(x, n); first != nil && q.opt.Inputs == nil {
			rows, err := q.count(first)
			if err != nil {
				return err
			}
			if rows >= n.Limit {
				in = first
			}
		}
	}
	q.opt.Stats.alias(in, n.Input)
	rows := newOrdered(q, n.Limit, offset, s)
	rows.borrows = true
	return q.feed(in, q.observe(in, n, rows))
}

// distinctPrefix returns a, a large DISTINCT, over so few of its first rows that trying it costs
// little, although they may have enough values for n. Otherwise it returns nil.
func distinctPrefix(a *plan.Aggregate, n *plan.Limit) plan.Node {
	const rowsPerValue, share = 4, 64
	if len(a.Aggs) > 0 || n.Limit < 0 || n.Offset > 0 || !plan.Rescannable(a.Input) || plan.Has[*plan.Exchange](a) || plan.Reporters(a.Keys...) > 0 {
		return nil
	}
	rows := max(rowsPerValue*float64(n.Limit), vector.Size)
	if share*rows > optimize.Rows(a.Input) || optimize.Rows(a) < 8*rows {
		return nil
	}
	return a.WithInputs([]plan.Node{&plan.Limit{Input: a.Input, Limit: int64(rows)}})
}

// count returns the number of rows of n. It leaves no statistics and no warnings.
func (q *query) count(n plan.Node) (int64, error) {
	var rows atomic.Int64
	err := q.isolated(func(q *query) error {
		q.opt.Stats, q.losses = nil, nil
		return q.feed(n, anyOrder{eachSink(func(_ int, b *vector.Batch) error {
			rows.Add(int64(b.Len()))
			return nil
		})})
	})
	return rows.Load(), err
}
