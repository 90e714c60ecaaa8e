package aggregate

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// The binder writes these aggregates with others: see sql/call_statistics.go.
var (
	GeoMean = &Func{Name: "GEOMEAN", Aliases: []string{"GEOMETRIC_MEAN"}, Usage: "GEOMEAN([DISTINCT] x)", Doc: "geometric mean; NULL if a value is negative",
		Args: 1, Types: floatResult, Rewritten: true}
	WeightedAvg = &Func{Name: "WEIGHTED_AVG", Aliases: []string{"WAVG"}, Usage: "WEIGHTED_AVG(x, weight)",
		Doc:  "mean in which each x counts by its weight; NULL if the weights add up to 0",
		Args: 2, Types: floatResult, Rewritten: true}

	RegrAvgX      = regression("REGR_AVGX", "mean of x in the rows that have both numbers")
	RegrAvgY      = regression("REGR_AVGY", "mean of y in the rows that have both numbers")
	RegrIntercept = regression("REGR_INTERCEPT", "y of the least-squares line where x is 0; NULL if all x are equal")
	RegrR2        = regression("REGR_R2", "the part of the variance of y that the least-squares line explains; NULL if all x are equal")
	RegrSlope     = regression("REGR_SLOPE", "slope of the least-squares line; NULL if all x are equal")
	RegrSXX       = regression("REGR_SXX", "sum of the squared deviations of x from its mean, in the rows that have both numbers")
	RegrSXY       = regression("REGR_SXY", "sum of the products of the deviations of x and y from their means")
	RegrSYY       = regression("REGR_SYY", "sum of the squared deviations of y from its mean, in the rows that have both numbers")
	RegrCount     = &Func{Name: "REGR_COUNT", Usage: "REGR_COUNT(y, x)", Doc: "the number of rows that have both numbers",
		Args: 2, Types: Types{column.Int: column.Int, column.Float: column.Int}, Counts: true, Rewritten: true}
)

func regression(name, doc string) *Func {
	return &Func{Name: name, Usage: name + "(y, x)", Doc: doc, Args: 2, Types: floatResult, Rewritten: true}
}

// withStatistical returns the sorted aggregates with the statistical and bitwise ones among them.
func withStatistical(sorted []*Func) []*Func {
	for _, a := range slices.Concat(bitwiseAggregates, higherMomentAggregates, []*Func{ApproxTopK, Entropy, GeoMean, Mad, WeightedAvg,
		RegrAvgX, RegrAvgY, RegrCount, RegrIntercept, RegrR2, RegrSlope, RegrSXX, RegrSXY, RegrSYY}) {
		at := slices.IndexFunc(sorted, func(b *Func) bool { return b.Name > a.Name })
		if at < 0 {
			at = len(sorted)
		}
		sorted = slices.Insert(sorted, at, a)
	}
	return sorted
}
