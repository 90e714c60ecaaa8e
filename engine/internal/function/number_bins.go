package function

import (
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// maxBins is the largest number of bins of EqualBins.
const maxBins = 100_000

// EqualBins takes the least and the greatest value, a number of bins, and whether their width is
// to be a round number. It returns the list of their upper bounds.
var EqualBins = strict("EQUAL BINS", equalBins(column.Int), equalBins(column.Float))

func equalBins(t column.Type) Overload {
	return Overload{Args: []column.Type{t, t, column.Int, column.Bool}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			lo, hasLo := new(big.Rat).SetString(args[0].Value(i).String())
			hi, hasHi := new(big.Rat).SetString(args[1].Value(i).String())
			n := args[2].Int[i]
			if !hasLo || !hasHi || lo.Cmp(hi) > 0 || n < 1 || n > maxBins {
				return nil, fmt.Errorf("EQUI_WIDTH_BINS takes a minimum, a maximum that is not below it, and 1 to %d bins", maxBins)
			}
			var texts []string
			for _, bound := range upperBounds(lo, hi, n, args[3].Bool[i]) {
				x, _ := bound.Float64()
				whole := new(big.Int).Quo(bound.Num(), bound.Denom())
				switch {
				case t == column.Float:
					texts = append(texts, string(column.AppendFloat(nil, min(x, math.MaxFloat64))))
				case whole.IsInt64():
					texts = append(texts, whole.String())
				default: // the last bound was rounded up
					texts = append(texts, strconv.FormatInt(math.MaxInt64, 10))
				}
			}
			return fmt.Appendf(dst, "[%s]", strings.Join(slices.Compact(texts), ",")), nil
		})
	}}
}

// upperBounds computes with fractions, so that 0.1 + 0.2 is 0.3 and no difference overflows.
func upperBounds(lo, hi *big.Rat, n int64, round bool) (bounds []*big.Rat) {
	width := new(big.Rat).Sub(hi, lo)
	if width.Sign() == 0 {
		return []*big.Rat{hi}
	}
	width.Quo(width, big.NewRat(n, 1))
	if round {
		width = roundWidth(width)
		steps := new(big.Rat).Quo(lo, width)
		lo = steps.SetInt(new(big.Int).Div(steps.Num(), steps.Denom()))
		lo.Mul(lo, width)
	}
	for lo.Cmp(hi) < 0 {
		lo = new(big.Rat).Add(lo, width)
		bounds = append(bounds, lo)
	}
	return bounds
}

// roundWidth returns a number near width that is a power of ten times 1, 2 or 5.
func roundWidth(width *big.Rat) *big.Rat {
	mantissa, exponent, _ := strings.Cut(new(big.Float).SetRat(width).Text('e', 9), "e")
	factor := "10"
	switch {
	case mantissa < "1.5":
		factor = "1"
	case mantissa < "3":
		factor = "2"
	case mantissa < "7.5":
		factor = "5"
	}
	round, _ := new(big.Rat).SetString(factor + "e" + exponent)
	return round
}
