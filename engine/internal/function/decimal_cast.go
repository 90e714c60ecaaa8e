package function

import (
	"math"
	"math/big"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A DECIMAL is the FLOAT that is nearest to its digits. The functions of this class keep it so.
// They take the scale as a constant, and note the rows that have too many digits in Vec.Lost.
const classDecimal = "decimal"

// MaxUnits limits the exact DECIMALs, counted in units of their last digit.
const MaxUnits = 1e15

func decimalFunc(name string, os ...Overload) *Func {
	f := &Func{Name: name, Class: classDecimal, Usage: name + "(x, scale)", Overloads: os}
	hide(f)
	return f
}

var (
	// AsDecimal rounds a FLOAT to a scale, as ROUND does. A third argument is the string that the
	// FLOAT was read from, which may have more digits.
	AsDecimal = decimalFunc("AS DECIMAL", Overload{Args: []column.Type{column.Float, column.Int, column.String}, Optional: 1, Result: column.Float, Eval: asDecimal})
	// AsWhole is AsDecimal for the scale 0. It returns all digits.
	AsWhole = decimalFunc("AS WHOLE", try2(func(x float64, s string) (string, error) { return roundText(x, s, 0), nil }))
)

func asDecimal(args []*vector.Vec, out *vector.Vec) error {
	var texts []string
	if len(args) > 2 {
		texts = args[2].Strings()
	}
	return eachRow(out, func(i int) (err error) {
		x, scale, digits := args[0].Float[i], args[1].Int[i], ""
		if texts != nil && len(texts[i]) > 15 {
			digits = roundText(x, texts[i], int(scale))
			x, _ = ParseFloat(digits)
		}
		if x, err = roundFloat(x, scale); digits == "" && math.Abs(x)*math.Pow10(int(scale)) >= MaxUnits {
			digits, _, _ = strings.Cut(column.FormatFloat(x), "e")
		}
		if out.Float[i] = x; math.Abs(x) >= MaxUnits || len(strings.Trim(strings.Replace(digits, ".", "", 1), "-0")) > 15 {
			out.Lost = append(out.Lost, int32(i))
		}
		return err
	})
}

// roundText returns the digits of x, which was read from s, rounded half away from zero.
func roundText(x float64, s string, scale int) string {
	s = strings.TrimSpace(s)
	if _, plain := ParseFloat(s); !plain || x == 0 || len(s) > 1000 {
		s = column.FormatFloat(x)
	}
	r, ok := new(big.Rat).SetString(s)
	if !ok { // infinite
		return s
	}
	if s = r.FloatString(scale); s == "-0" {
		return "0"
	}
	return s
}

// Effect returns the words for what f did to the values that it reports.
func (f *Func) Effect() string {
	if f.Class == classDecimal {
		return "DECIMAL is exact up to 15 digits, and may have rounded"
	}
	return f.Name + " gave NULL for"
}

const decimalAdvice = "a smaller scale leaves more digits before the point, INT computes with 18 digits, and LONG_DIGITS keeps any number of them"
