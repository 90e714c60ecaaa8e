package function

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

var widthBuckets = Overload{Args: []column.Type{column.Float, column.Float, column.Float, column.Int}, Result: column.Int,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		return eachRow(out, func(i int) (err error) {
			out.Int[i], err = widthBucket(args[0].Float[i], args[1].Float[i], args[2].Float[i], args[3].Int[i])
			return err
		})
	}}

var (
	errBucketCount = sqlstate.New(sqlstate.InvalidWidthBucketArgument,
		"the number of buckets must be from 1 to 2147483647")
	errBucketBounds = sqlstate.New(sqlstate.InvalidWidthBucketArgument, "the two bounds must differ")
)

// widthBucket returns which of n equal ranges has x. A range has its bound on the side of from.
func widthBucket(x, from, to float64, n int64) (int64, error) {
	if from > to {
		x, from, to = -x, -from, -to
	}
	switch {
	case n < 1 || n > math.MaxInt32:
		return 0, errBucketCount
	case from == to:
		return 0, errBucketBounds
	case x < from:
		return 0, nil
	case x >= to:
		return n + 1, nil
	}
	whole := x == math.Trunc(x) && from == math.Trunc(from) && to == math.Trunc(to)
	if max(-from, to) > 0x1p960 { // scaling avoids an overflow
		x, from, to = x*0x1p-64, from*0x1p-64, to*0x1p-64
	}
	place := (x - from) * float64(n) / (to - from)
	// A FLOAT only comes near a number such as 0.3, so it may miss a bound by its rounding error.
	slack := 0x1p-50 * max(-from, to) * float64(n) / (to - from)
	if !whole && slack < 1e-3 {
		place += slack
	}
	return min(int64(place), n-1) + 1, nil
}
