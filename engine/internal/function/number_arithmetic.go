package function

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sqlstate"
)

var (
	twoInts   = []column.Type{column.Int, column.Int}
	twoFloats = []column.Type{column.Float, column.Float}
)

func intOverflow(format string, args ...any) error {
	return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "INT overflow: "+format, args...)
}

func finite(f float64) bool { return math.Abs(f) <= math.MaxFloat64 }

// float returns r as a FLOAT result, or an error if r is infinite or not a number.
func float(r float64) (float64, error) {
	if !finite(r) {
		return 0, vector.ErrFloatOverflow
	}
	return r, nil
}

// intOp returns an overload of an INT operator. fast computes a whole vector and reports whether
// all rows, including those that are NULL, stayed within INT. If not, slow computes the rows one by
// one.
func intOp(fast func(r, a, b []int64) bool, slow func(a, b int64) (int64, error)) Overload {
	return Overload{Args: twoInts, Result: column.Int, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := out.Int
		a, b := args[0].Int[:len(r)], args[1].Int[:len(r)]
		if fast(r, a, b) {
			return nil
		}
		return eachRow(out, func(i int) (err error) { r[i], err = slow(a[i], b[i]); return })
	}}
}

func addInt(a, b int64) (int64, error) {
	s := a + b
	if (a^s)&(b^s) < 0 {
		return 0, intOverflow("%d + %d", a, b)
	}
	return s, nil
}

func subInt(a, b int64) (int64, error) {
	d := a - b
	if (a^b)&(a^d) < 0 {
		return 0, intOverflow("%d - %d", a, b)
	}
	return d, nil
}

func mulInt(a, b int64) (int64, error) {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	p := int64(lo)
	// The high word of the signed product must repeat the sign of the low word.
	if int64(hi)-a>>63&b-b>>63&a != p>>63 {
		return 0, intOverflow("%d * %d", a, b)
	}
	return p, nil
}

// floatOp returns an overload of a FLOAT operator whose results must be finite. loop computes a
// whole vector and reports whether all of it is finite.
func floatOp(loop func(r, a, b []float64) bool) Overload {
	return Overload{Args: twoFloats, Result: column.Float, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := out.Float
		if loop(r, args[0].Float[:len(r)], args[1].Float[:len(r)]) {
			return nil
		}
		return checkFinite(out)
	}}
}

// checkFinite returns an error if a row that is not NULL is not finite.
func checkFinite(out *vector.Vec) error {
	for i, f := range out.Float {
		if !finite(f) {
			if !out.IsNull(i) {
				return vector.ErrFloatOverflow
			}
			out.Float[i] = 0
		}
	}
	return nil
}

// divide computes quotients. A quotient by zero is NULL.
func divide(args []*vector.Vec, out *vector.Vec) error {
	r := out.Float
	a, b := args[0].Float[:len(r)], args[1].Float[:len(r)]
	if kernel.DivFloats(r, a, b) {
		return nil
	}
	for i, d := range b {
		if d == 0 {
			out.SetNull(i)
		}
	}
	return checkFinite(out)
}

func divInt(a, b int64) (int64, error) {
	if b == 0 {
		return 0, errAbsent
	}
	if a == math.MinInt64 && b == -1 {
		return 0, intOverflow("%d DIV %d", a, b)
	}
	return a / b, nil
}

func divFloatToInt(a, b float64) (int64, error) {
	if b == 0 {
		return 0, errAbsent
	}
	q := math.Trunc(a / b)
	if !(q >= -1<<63 && q < 1<<63) {
		return 0, intOverflow("%s DIV %s", column.FormatFloat(a), column.FormatFloat(b))
	}
	return int64(q), nil
}

// modInt returns the remainder of a / b. It has the sign of a, as in MySQL.
func modInt(a, b int64) (int64, error) {
	if b == 0 {
		return 0, errAbsent
	}
	if b == -1 {
		return 0, nil
	}
	return a % b, nil
}

func modFloat(a, b float64) (float64, error) {
	if b == 0 {
		return 0, errAbsent
	}
	x, y := math.Abs(a), math.Abs(b)
	if quotient := math.Floor(x / y); quotient < 1<<53 {
		if rest := math.FMA(-quotient, y, x); rest >= 0 { // exact, unless the quotient was rounded up
			return math.Copysign(rest, a), nil
		}
	}
	return math.Mod(a, b), nil
}

func negInt(a int64) (int64, error) {
	if a == math.MinInt64 {
		return 0, intOverflow("-(%d)", a)
	}
	return -a, nil
}
