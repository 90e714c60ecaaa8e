package window

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// isRunningTotal reports whether c is COUNT, SUM or AVG of all rows up to the current one.
func isRunningTotal(c *plan.WindowCall) bool {
	running := plan.Frame{Unit: plan.ByRows, From: plan.DefaultFrame.From}
	return c.Frame == running && !c.Distinct && len(c.Args) <= 1 && len(c.OrderBy) == 0 &&
		(c.Func == aggregate.Count || c.Func.IsSum() || c.Func == aggregate.Avg)
}

// runningTotal is the state of such a call after some rows.
type runningTotal struct {
	count  int64
	ints   aggregate.IntSum
	floats aggregate.FloatSum
}

// add adds n rows with the values in v, which is nil for COUNT(*). Unless out is nil, it gets their
// results. of describes FLOATs.
func (t *runningTotal) add(c *plan.WindowCall, of *aggregate.Summands, v *vector.Vec, n int, out *vector.Vec) error {
	if out != nil {
		out.Reset(c.T, n)
	}
	switch {
	case c.Func == aggregate.Count:
		for i := range n {
			if v == nil || !v.IsNull(i) {
				t.count++
			}
			if out != nil {
				out.Int[i] = t.count
			}
		}
		return nil
	case v.Type == column.Int:
		return t.addInts(v, c.Func, out)
	}
	return t.addFloats(v, of, c.Func == aggregate.Avg, out)
}

func (t *runningTotal) addInts(v *vector.Vec, f *aggregate.Func, out *vector.Vec) error {
	sum, count := t.ints, t.count
	for i, x := range v.Int {
		if !v.IsNull(i) {
			sum, count = sum.Plus(aggregate.IntSumOf(x)), count+1
		}
		switch total, fits := sum.As(f); {
		case out == nil:
		case count == 0:
			out.SetNull(i)
		case f == aggregate.Avg:
			out.Float[i] = sum.Float() / float64(count)
		case fits:
			out.Int[i] = total
		default:
			return aggregate.RangeError(column.Int)
		}
	}
	t.ints, t.count = sum, count
	return nil
}

func (t *runningTotal) addFloats(v *vector.Vec, of *aggregate.Summands, mean bool, out *vector.Vec) error {
	sum, count := t.floats, t.count
	for i, x := range v.Float {
		if !v.IsNull(i) {
			sum, count = sum.Plus(aggregate.FloatSum{Sum: x}), count+1
		}
		if out == nil {
			continue
		} else if count == 0 {
			out.SetNull(i)
			continue
		}
		total := of.Round(sum.Sum+sum.Lost, count)
		if mean {
			total /= float64(count)
		}
		if err := aggregate.SetFinite(out, i, total); err != nil {
			return err
		}
	}
	t.floats, t.count = sum, count
	return nil
}
