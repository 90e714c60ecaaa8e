package aggregate

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// NewState returns the state of f without rows. p and separator are for the functions that take
// them. It returns nil for LARGEST and SMALLEST, which have several results.
//
// These states define the aggregates. Groups and windows have faster ways for the most common ones,
// which tests compare with them. States of GROUP_CONCAT must be merged in the order of their rows.
func (f *Func) NewState(p float64, separator string) State {
	switch f {
	case Largest, Smallest:
		return nil
	case Count, Sum, SumLow, SumHigh, SumClamped, Avg:
		return &sumCount{of: f}
	case Min, BoolAnd, Max, BoolOr:
		return &minMax{argExtreme{greatest: f == Max || f == BoolOr}}
	case AnyValue:
		return &argExtreme{}
	case ApproxCountDistinct:
		return newFrequencies(func(s *frequencies) (column.Value, error) { return column.IntValue(int64(len(s.counts))), nil })()
	case Quantile:
		return &quantile{p: p}
	case QuantileDisc:
		return &discrete{p: p}
	case WideQuantile:
		return &discrete{p: p, interpolates: true}
	case GroupConcat:
		return &groupConcat{separator: separator}
	}
	if f.OfMoments() {
		return &variance{of: f}
	}
	return f.New()
}

// floatAt returns value i of INTs or FLOATs.
func floatAt(v *vector.Vec, i int) float64 {
	if v.Type == column.Int {
		return float64(v.Int[i])
	}
	return v.Float[i]
}

// sumCount is the state of COUNT, SUM and AVG.
type sumCount struct {
	of     *Func
	n      int64
	ints   IntSum
	floats FloatSum
}

func (s *sumCount) Add(args []*vector.Vec, i int) error {
	s.n++
	switch {
	case s.of == Count:
	case args[0].Type == column.Int:
		s.ints = s.ints.Plus(IntSumOf(args[0].Int[i]))
	default:
		s.floats = s.floats.Plus(FloatSum{Sum: args[0].Float[i]})
	}
	return nil
}

func (s *sumCount) Merge(other State) {
	o := other.(*sumCount)
	s.n, s.ints, s.floats = s.n+o.n, s.ints.Plus(o.ints), s.floats.Plus(o.floats)
}

func (s *sumCount) Result(out *vector.Vec, i int) error {
	sum, fits := s.ints.Float()+s.floats.Sum+s.floats.Lost, true
	switch {
	case s.of == Count:
		out.Int[i] = s.n
	case s.of == Avg:
		return SetFinite(out, i, sum/float64(s.n))
	case out.Type == column.Float:
		return SetFinite(out, i, sum)
	default:
		out.Int[i], fits = s.ints.As(s.of)
	}
	if !fits {
		return RangeError(column.Int)
	}
	return nil
}

// minMax is the state of MIN and MAX: each value is its own key.
type minMax struct{ argExtreme }

func (s *minMax) Add(args []*vector.Vec, i int) error {
	if x := args[0].Value(i); s.loses(x, 0) {
		s.value, s.key = x, x
	}
	return nil
}

func (s *minMax) Merge(other State) { s.argExtreme.Merge(&other.(*minMax).argExtreme) }

// OfMoments reports whether f is a variance, a standard deviation, a covariance or CORR.
func (f *Func) OfMoments() bool {
	return slices.Contains([]*Func{StddevPop, StddevSamp, VarPop, VarSamp, CovarPop, CovarSamp, Corr}, f)
}

// variance is the state of these functions.
type variance struct {
	of *Func
	Moments
}

func (s *variance) Add(args []*vector.Vec, i int) error {
	s.Moments = s.Plus(MomentsOf(args, i))
	return nil
}

func (s *variance) Merge(other State) { s.Moments = s.Plus(other.(*variance).Moments) }

func (s *variance) Result(out *vector.Vec, i int) error { return s.Statistic(s.of, out, i) }

// Moments has the means of x and y, and the sums of the products of the deviations from them (Chan,
// Golub and LeVeque, 1979). The means are relative to the first row, so that large numbers lose no
// digits. The zero value stands for no rows.
type Moments struct{ n, x0, y0, x, y, xx, yy, xy float64 }

// MomentsOf returns the moments of row i of one or two arguments.
func MomentsOf(args []*vector.Vec, i int) Moments {
	return Moments{n: 1, x0: floatAt(args[0], i), y0: floatAt(args[len(args)-1], i)}
}

// Plus returns the moments of the rows of both.
func (s Moments) Plus(o Moments) Moments {
	if s.n == 0 {
		return o
	}
	if o.n == 0 {
		return s
	}
	dx, dy, part := o.x0-s.x0+(o.x-s.x), o.y0-s.y0+(o.y-s.y), o.n/(s.n+o.n)
	s.xx += o.xx + float64(dx*dx*s.n*part)
	s.yy += o.yy + float64(dy*dy*s.n*part)
	s.xy += o.xy + float64(dx*dy*s.n*part)
	s.n, s.x, s.y = s.n+o.n, s.x+float64(dx*part), s.y+float64(dy*part)
	return s
}

// Statistic sets value i of out to the result of f.
func (s *Moments) Statistic(f *Func, out *vector.Vec, i int) error {
	x, ok := Deviation(f, s.xx, s.n)
	switch f {
	case CovarPop, CovarSamp:
		x, ok = Covariance(f, s.xy, s.n)
	case Corr:
		x, ok = max(-1, min(1, s.xy/math.Sqrt(s.xx)/math.Sqrt(s.yy))), s.xx > 0 && s.yy > 0
	}
	if !ok {
		out.SetNull(i)
		return nil
	}
	return SetFinite(out, i, x)
}

// quantile is the state of QUANTILE.
type quantile struct {
	p      float64
	values []float64
}

func (s *quantile) Add(args []*vector.Vec, i int) error {
	s.values = append(s.values, floatAt(args[0], i))
	return nil
}

func (s *quantile) Merge(other State) { s.values = append(s.values, other.(*quantile).values...) }

func (s *quantile) Result(out *vector.Vec, i int) error {
	slices.Sort(s.values)
	out.Float[i] = QuantileOf(s.p, len(s.values), func(k int) float64 { return s.values[k] })
	return nil
}

// QuantileOf returns the quantile p of n values, of which nth returns the one at index k of their
// order.
func QuantileOf(p float64, n int, nth func(k int) float64) float64 {
	k, part := math.Modf(float64(p * float64(n-1)))
	if part == 0 {
		return nth(int(k))
	}
	return Interpolate(nth(int(k)), nth(min(int(k)+1, n-1)), part)
}

// DiscreteIndex returns the index of QUANTILE_DISC(x, p) among n sorted values.
func DiscreteIndex(p float64, n int) int { return max(n-int(float64(n)-float64(p*float64(n))), 1) - 1 }

// groupConcat is the state of GROUP_CONCAT. Its buffer has a separator before each value.
type groupConcat struct {
	separator string
	text      strings.Builder
}

func (s *groupConcat) Add(args []*vector.Vec, i int) error {
	s.text.WriteString(s.separator)
	s.text.WriteString(args[0].Text(i))
	return column.CheckString(s.text.Len())
}

func (s *groupConcat) Merge(other State) { s.text.WriteString(other.(*groupConcat).text.String()) }

func (s *groupConcat) Result(out *vector.Vec, i int) error {
	out.Str[i] = s.text.String()[len(s.separator):]
	return nil
}
