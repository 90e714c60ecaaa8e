package group

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// centered returns the sum of (x-mean(x))*(y-mean(y)) over n rows, computed from the sums of x*y, x
// and y. It returns 0 if the result is smaller than the rounding errors of the sums.
func centered(state []uint64, o uint32, n float64, xy, x, y sum) float64 {
	if xy.kind == intSum && x.kind == intSum && y.kind == intSum {
		return centeredInts(int64(state[xy.at+int(o)]), int64(state[x.at+int(o)]), int64(state[y.at+int(o)]), n)
	}
	q, qrest := xy.float(state, o)
	a, arest := x.float(state, o)
	b, brest := y.float(state, o)
	p := float64(a * b)
	prest := math.FMA(a, b, -p) + float64(a*brest) + float64(b*arest)
	m := p / n
	mrest := (math.FMA(-m, n, p) + prest) / n
	d, drest := aggregate.TwoSum(q, -m)
	c := d + (drest + qrest - mrest)
	if math.Abs(c) <= 8*n*0x1p-106*max(math.Abs(q), math.Abs(m)) {
		return 0
	}
	return c
}

// centeredInts returns (n*xy - x*y) / n. The difference is exact.
func centeredInts(xy, x, y int64, n float64) float64 {
	ahi, alo := mul128(int64(n), xy)
	bhi, blo := mul128(x, y)
	lo, borrow := bits.Sub64(alo, blo, 0)
	hi, _ := bits.Sub64(ahi, bhi, borrow)
	negative := int64(hi) < 0
	if negative {
		lo, borrow = bits.Sub64(0, lo, 0)
		hi, _ = bits.Sub64(0, hi, borrow)
	}
	f := (float64(float64(hi)*(1<<64)) + float64(lo)) / n
	if negative {
		return -f
	}
	return f
}

// mul128 returns the signed product of a and b in 128 bits.
func mul128(a, b int64) (hi, lo uint64) {
	hi, lo = bits.Mul64(uint64(a), uint64(b))
	return hi - uint64(a>>63)&uint64(b) - uint64(b>>63)&uint64(a), lo
}

type varResult struct {
	agg          *plan.Agg
	sum, squares sum
	n            *slot
}

func (s *varResult) emit(_ *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.Float, len(off))
	for i, o := range off {
		n := float64(state[s.n.at+int(o)])
		if n == 0 {
			setNull(out, i)
			continue
		}
		v, ok := aggregate.Deviation(s.agg.Func, max(0, centered(state, o, n, s.squares, s.sum, s.sum)), n)
		switch {
		case !ok:
			setNull(out, i)
		case !finite(v):
			return rangeError(s.agg)
		default:
			out.Float[i] = v
		}
	}
	return nil
}

// momentOf returns the sum, the mean or the deviation of values. ok is false if the result is NULL.
func momentOf(f *aggregate.Func, v []float64) (x float64, ok bool) {
	sum, rest := kernel.SumFloat(v)
	switch n := float64(len(v)); f {
	case aggregate.Sum:
		return sum + rest, true
	case aggregate.Avg:
		return (sum + rest) / n, true
	default:
		squares := 0.0
		if lo, hi := kernel.MinMax(v); lo != hi {
			squares = kernel.SumSquares(v, (sum+rest)/n)
		}
		return aggregate.Deviation(f, squares, n)
	}
}

// corrResult is the result of CORR, COVAR_POP and COVAR_SAMP.
type corrResult struct {
	agg              *plan.Agg
	x, y, xx, yy, xy sum
	n                *slot
}

// emit returns NULL for CORR if x or y has only one value.
func (s *corrResult) emit(_ *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.Float, len(off))
	for i, o := range off {
		n := float64(state[s.n.at+int(o)])
		if n == 0 {
			setNull(out, i)
			continue
		}
		xy := centered(state, o, n, s.xy, s.x, s.y)
		if s.agg.Func != aggregate.Corr {
			v, ok := aggregate.Covariance(s.agg.Func, xy, n)
			out.Float[i] = v
			if !ok {
				setNull(out, i)
			} else if !finite(v) {
				return rangeError(s.agg)
			}
			continue
		}
		xx, yy := centered(state, o, n, s.xx, s.x, s.x), centered(state, o, n, s.yy, s.y, s.y)
		if !finite(xx) || !finite(yy) || !finite(xy) {
			return rangeError(s.agg)
		}
		if xx <= 0 || yy <= 0 {
			setNull(out, i)
			continue
		}
		out.Float[i] = max(-1, min(1, xy/math.Sqrt(xx)/math.Sqrt(yy)))
	}
	return nil
}
