package function

import (
	"math"
	"math/big"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A DECIMAL is the FLOAT that is nearest to its digits. The functions of this class keep it so.
// They take the scale as a constant, and note the rows that have too many digits in Vec.Lost.
const classDecimal = "decimal"

// MaxUnits limits the exact DECIMALs, counted in units of their last digit.
const MaxUnits = 1e15

func decimalFunc(name string, os ...Overload) *Func {
	return &Func{Name: name, Class: classDecimal, Usage: name + "(x, …)", Overloads: os}
}

var (
	// AsDecimal rounds a FLOAT to a scale, as ROUND does. A third argument is the string that the
	// FLOAT was read from, which may have more digits.
	AsDecimal = decimalFunc("AS DECIMAL",
		Overload{Args: []column.Type{column.Float, column.Int, column.String}, Optional: 1, Result: column.Float, Eval: asDecimal}.safeIf(noNegativeDigits))
	// AsWhole is AsDecimal for the scale 0. It returns all digits.
	AsWhole = decimalFunc("AS WHOLE", try2(func(x float64, s string) (string, error) { return roundText(x, s, 0), nil }))
	// Units returns a DECIMAL as a whole number of its last digit. It also takes what a few
	// operations on FLOATs have made of DECIMALs, and drops their rounding errors.
	Units = decimalFunc("IN UNITS", Overload{Args: []column.Type{column.Float, column.Int}, Result: column.Float, Eval: toUnits})
	// OfUnits is the inverse of Units. Its constant is 10 to the power of the scale.
	OfUnits = decimalFunc("OF UNITS", Overload{Args: twoFloats, Result: column.Float, Eval: ofUnits}.safe())
)

func toUnits(args []*vector.Vec, out *vector.Vec) error {
	if out.Len() == 0 {
		return nil
	}
	x, p := args[0].Float, math.Pow10(int(args[1].Int[0]))
	if kernel.Units(out.Float, x, p, MaxUnits-1) {
		return nil
	}
	for i := range out.Float {
		if out.Float[i] = math.RoundToEven(x[i]*p) + 0; math.Abs(out.Float[i]) >= MaxUnits && !out.IsNull(i) {
			out.Lost = append(out.Lost, int32(i))
		}
	}
	return checkFinite(out)
}

func ofUnits(args []*vector.Vec, out *vector.Vec) error {
	if out.Len() == 0 {
		return nil
	}
	u, p := args[0].Float[:out.Len()], args[1].Float[0]
	kernel.DivFloats(out.Float, u, args[1].Float)
	if lo, hi := kernel.MinMax(u); lo > -MaxUnits && hi < MaxUnits && p <= 1e22 { // a FLOAT holds p
		return nil
	}
	return eachRow(out, func(i int) error {
		x, digits := out.Float[i], math.Round(math.Log10(p))
		lost := math.Abs(u[i]) >= MaxUnits
		if lost && math.Abs(u[i]) < 1<<53 && p <= 1e22 {
			_, exact := decimal.OfInt(int64(u[i])).Shift(-int(digits)).Float64()
			lost = !exact
		}
		if lost {
			digits = 12 - math.Floor(math.Log10(math.Abs(x))) // a large scale is seldom used up
		}
		if p >= 1e9 && digits > 0 {
			if short := sqltype.CutDigits(x, int64(digits), true); math.Abs(short-x) <= math.Abs(x)*0x1p-51 {
				out.Float[i], lost = short, false
			}
		}
		if lost {
			out.Lost = append(out.Lost, int32(i))
		}
		return nil
	})
}

func asDecimal(args []*vector.Vec, out *vector.Vec) error {
	var texts []string
	if len(args) > 2 {
		texts = args[2].Strings()
	} else if roundAll(out.Float, args[0].Float, args[1]) {
		return nil
	}
	return eachRow(out, func(i int) (err error) {
		x, scale, digits := args[0].Float[i], args[1].Int[i], ""
		if texts != nil && len(texts[i]) > 15 {
			digits = roundText(x, texts[i], int(scale))
			x, _ = ParseFloat(digits)
		}
		x, err = roundFloat(x, scale)
		out.Float[i] = x
		if digits == "" && math.Abs(x) >= 1<<53 || digits != "" && !holds(digits) {
			out.Lost = append(out.Lost, int32(i))
		}
		return err
	})
}

// holds reports whether a FLOAT holds the digits of a number.
func holds(digits string) bool {
	n, parsed, _ := decimal.Parse(digits)
	_, exact := n.Float64()
	return parsed && exact
}

// exactly returns x, which was read from s, with all digits of s. It returns nil if x is infinite.
func exactly(x float64, s string) *big.Rat {
	s = strings.TrimSpace(s)
	if _, plain := ParseFloat(s); !plain || x == 0 || len(s) > 1000 {
		s = column.FormatFloat(x)
	}
	r, _ := new(big.Rat).SetString(s)
	return r
}

// roundText returns the digits of x, which was read from s, rounded half away from zero.
func roundText(x float64, s string, scale int) string {
	r := exactly(x, s)
	if r == nil {
		return column.FormatFloat(x)
	}
	if s = r.FloatString(scale); s == "-0" {
		return "0"
	}
	return s
}

// Effect returns the words for what f did to the values that it reports.
func (f *Func) Effect() string {
	if f == SameID {
		return "as a number it loses digits or zeros in front of"
	}
	if f.Class == classDecimal {
		return "a FLOAT has too few digits for"
	}
	return f.Name + " gave NULL for"
}

const decimalAdvice = "DECIMAL(38, s) keeps 38 digits"
