package aggregate

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Deviation returns the variance or the standard deviation of n values. squares is the sum of their
// squared deviations from the mean. ok is false if the result is NULL.
func Deviation(f *Func, squares, n float64) (v float64, ok bool) {
	if f == VarSamp || f == StddevSamp {
		if n == 1 {
			return 0, false
		}
		n--
	}
	v = squares / n
	if f == StddevSamp || f == StddevPop {
		v = math.Sqrt(v)
	}
	return v, true
}

// Covariance returns the covariance of n pairs. products is the sum of the products of their
// deviations from the means. ok is false if the result is NULL.
func Covariance(f *Func, products, n float64) (v float64, ok bool) {
	if f == CovarSamp {
		n--
	}
	return products / max(n, 1), n > 0
}

// Interpolate returns the number that is the fraction f of the way from lo to hi.
func Interpolate(lo, hi, f float64) float64 {
	if f == 0 || lo == hi {
		return lo
	}
	if d := hi - lo; !math.IsInf(d, 0) {
		return lo + float64(d*f)
	}
	return float64(lo*(1-f)) + float64(hi*f)
}

// TwoSum returns the rounded sum of a and b, and the exact rounding error.
func TwoSum(a, b float64) (s, e float64) {
	s = a + b
	t := s - a
	return s, (a - (s - t)) + (b - t)
}

// FloatSum is a compensated sum of FLOATs: it carries its rounding errors, so that it does not
// depend on their order.
type FloatSum struct{ Sum, Lost float64 }

// Plus returns the sum of a and b.
func (a FloatSum) Plus(b FloatSum) FloatSum {
	s, e := TwoSum(a.Sum, b.Sum)
	return FloatSum{s, a.Lost + (b.Lost + e)}
}

// IntSum is a sum of INTs in 128 bits.
type IntSum struct {
	low  uint64
	high int64
}

// IntSumOf returns the sum of one number.
func IntSumOf(x int64) IntSum { return IntSum{uint64(x), x >> 63} }

// Plus returns the sum of a and b.
func (a IntSum) Plus(b IntSum) IntSum {
	low, carry := bits.Add64(a.low, b.low, 0)
	return IntSum{low, a.high + b.high + int64(carry)}
}

// Int returns the sum, and whether it is an INT.
func (a IntSum) Int() (int64, bool) { return int64(a.low), a.high == int64(a.low)>>63 }

// Float returns the sum as a FLOAT.
func (a IntSum) Float() float64 {
	if x, ok := a.Int(); ok {
		return float64(x)
	}
	return float64(float64(a.high)*(1<<64)) + float64(a.low)
}

// RangeError is the error of an aggregate whose result is out of the range of type t.
func RangeError(t column.Type) error {
	return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "the result is out of the range of %s", t)
}

// SetFinite sets value i of out, or returns a RangeError.
func SetFinite(out *vector.Vec, i int, x float64) error {
	out.Float[i] = x
	if x-x != 0 {
		return RangeError(column.Float)
	}
	return nil
}
