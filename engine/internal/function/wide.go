package function

import (
	"math/big"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Only coordinators of protocol 5 call these functions, for - and % of LONG_DIGITS. They take two
// FLOATs, and then the texts that these were read from.
func init() {
	onWide("WIDE DIFFERENCE", func(a, b float64) (float64, error) { return float(a - b) },
		func(a, b uint64) float64 { return float64(a-min(a, b)) - float64(b-min(a, b)) },
		func(a, b *big.Rat) { a.Sub(a, b) })
	onWide("WIDE REMAINDER", modFloat,
		func(a, b uint64) float64 { return float64(a % b) },
		func(a, b *big.Rat) {
			q := new(big.Rat).Quo(a, b)
			a.Sub(a, q.Mul(q.SetInt(new(big.Int).Quo(q.Num(), q.Denom())), b))
		})
}

// onWide returns an operator that uses the first of three ways which holds its operands. exact
// leaves its result in a.
func onWide(name string, short func(a, b float64) (float64, error), unsigned func(a, b uint64) float64, exact func(a, b *big.Rat)) {
	types := []column.Type{column.Float, column.Float, column.String, column.String}
	decimalFunc(name, Overload{Args: types, Result: column.Float, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		x, y, s, t := args[0].Float, args[1].Float, args[2].Strings(), args[3].Strings()
		return eachRow(out, func(i int) (err error) {
			if out.Float[i], err = short(x[i], y[i]); err != nil || max(len(s[i]), len(t[i])) <= 15 {
				return err
			}
			u, errU := strconv.ParseUint(s[i], 10, 64)
			if v, errV := strconv.ParseUint(t[i], 10, 64); errU == nil && errV == nil {
				out.Float[i] = unsigned(u, v)
			} else if a, b := exactly(x[i], s[i]), exactly(y[i], t[i]); a != nil && b != nil {
				exact(a, b)
				out.Float[i], _ = a.Float64()
			}
			return nil
		})
	}})
}
