package optimize

import (
	"cmp"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// unknownDistinct is the assumed number of distinct values of an expression without statistics.
const unknownDistinct = 1000

// Distinct estimates the number of distinct values of e in the rows of n. It does not know which of
// them a condition removes.
func Distinct(n plan.Node, e plan.Expr) float64 {
	if e.Type() == column.Bool {
		return 2
	}
	switch x := e.(type) {
	case *plan.Const:
		return 1
	case *plan.Cast:
		return Distinct(n, x.X)
	case *plan.Case:
		if len(x.Whens) == 1 && plan.IsNullConst(x.Else) {
			return Distinct(n, x.Whens[0].Then)
		}
	case *plan.Call:
		if slices.Contains(keepDistinct, x.Func) {
			return Distinct(n, x.Args[0])
		}
		if b := plan.BoundsOfScaled(n, x); b.Min.Valid {
			return min(Distinct(n, x.Args[0]), float64(b.Max.Int-b.Min.Int+1))
		}
		return distinctOfCall(n, x)
	}
	c, ok := e.(*plan.Column)
	if !ok {
		return distinctOfUnknown(n, e)
	}
	switch n := n.(type) {
	case *plan.Scan:
		return scanDistinct(n, c.Index)
	case *plan.Read:
		return max(1, min(population(scanDistinct(n.Sample, c.Index), float64(n.Sample.Rows())), float64(n.Estimate)))
	case *plan.FlatMap:
		if n.Func == function.Series && c.Index == plan.WidthOf(n.Input) && plan.MaxRows(n.Input) == 1 {
			return Rows(n)
		}
	case *plan.Aggregate:
		if i := c.Index - len(n.Keys); i >= 0 && n.Aggs[i].Func.Picks() {
			return min(unknownDistinct, Distinct(n.Input, n.Aggs[i].Args[0]))
		}
	case *plan.Union:
		most := 1.0
		for _, in := range n.Ins {
			most = max(most, Distinct(in, e))
		}
		return most
	}
	if s := plan.OriginBelowJoins(n, c); s.Input != nil {
		return Distinct(s.Input, s.Expr)
	}
	return unknownDistinct
}

// keepDistinct has the conversions that return about as many distinct values as they get.
var keepDistinct = []*function.Func{
	function.Key, function.TimeText, function.Try,
	function.FromText, function.RoundedInt, function.TryRoundedInt, function.InRange,
}

// datePartValues has the number of values of the parts of times. That of years is a guess.
var datePartValues = map[string]float64{
	"YEAR": 16, "QUARTER": 4, "MONTH": 12, "WEEK": 53, "WEEKOFYEAR": 53, "DAY": 31, "DAYOFYEAR": 366,
	"DAYOFWEEK": 7, "WEEKDAY": 7, "ISODOW": 7, "HOUR": 24, "MINUTE": 60, "SECOND": 60,
}

// distinctOfCall is Distinct for a function. It knows some of one argument and constants.
func distinctOfCall(n plan.Node, c *plan.Call) float64 {
	at := slices.IndexFunc(c.Args, plan.IsVariable)
	if at < 0 || slices.ContainsFunc(c.Args[at+1:], plan.IsVariable) {
		return distinctOfUnknown(n, c)
	}
	onText, _ := c.Func.OnText(c.Overload)
	if values, ok := datePartValues[cmp.Or(onText, c.Func).Name]; ok {
		return values
	}
	switch c.Func.Name {
	case "*":
		if slices.ContainsFunc(c.Args[:2], isZero) {
			return 1
		}
		return Distinct(n, c.Args[at])
	case "+", "-", "/", "NEG", "LOWER", "UPPER", "TRIM", "CONCAT", "MD5", "COALESCE":
		return Distinct(n, c.Args[at])
	case "%", "DIV":
		if at == 0 && c.Type() == column.Int {
			return max(1, min(Distinct(n, c.Args[0]), spanOf(n, c)))
		}
	}
	return distinctOfUnknown(n, c)
}

func isZero(e plan.Expr) bool {
	k, ok := e.(*plan.Const)
	return ok && (k.Value == column.IntValue(0) || k.Value == column.FloatValue(0))
}

// distinctOfUnknown is Distinct for any expression. A function of one column has no more
// values than that.
func distinctOfUnknown(n plan.Node, e plan.Expr) float64 {
	var only *plan.Column
	several := plan.VariesPerRow(e)
	plan.EachColumn(e, func(c *plan.Column) {
		several = several || only != nil && only.Index != c.Index
		only = c
	})
	if only == nil || several {
		return unknownDistinct
	}
	return min(unknownDistinct, Distinct(n, only))
}

// scanDistinct estimates the number of distinct values of column i from the numbers in its chunks.
// A chunk that does not know its number has as many as its rows and its bounds allow, or as a
// sample suggests if the table offers one.
func scanDistinct(n *plan.Scan, i int) float64 {
	return plan.Memoize(n, "distinct", i, func(i int) float64 { return distinctInChunks(n, i) })
}

// distinctCounts sums up the numbers of distinct values of a column in some chunks.
type distinctCounts struct {
	rows, values float64 // of the chunk with the most values
	largest      float64 // the rows of the largest chunk
	sum, spans   float64 // the values and the widths of the ranges of all chunks
}

func (c distinctCounts) merge(o distinctCounts) distinctCounts {
	if o.values > c.values || o.values == c.values && o.rows > c.rows {
		c.rows, c.values = o.rows, o.values
	}
	c.largest, c.sum, c.spans = max(c.largest, o.largest), c.sum+o.sum, c.spans+o.spans
	return c
}

func countDistinct(n *plan.Scan, i int, chunks []int) distinctCounts {
	var counts distinctCounts
	sampled := sync.OnceValue(func() float64 {
		if sample := n.Table.Traits().SampleDistinct; sample != nil {
			values, rows := sample(n.Cols[i])
			return population(float64(values), float64(rows))
		}
		return math.Inf(1)
	})
	for _, chunk := range chunks {
		s := n.Stats(chunk, i)
		all, span := float64(n.Table.ChunkRows(chunk)), math.Inf(1)
		if s.Min.Valid && s.Max.Valid && (s.Min.Type == column.Int || s.Min == s.Max) {
			span = float64(s.Max.Int) - float64(s.Min.Int) + 1
			counts.spans += span
		} else if s.Distinct == 0 {
			span = sampled()
		}
		d := cmp.Or(float64(s.Distinct), min(all-float64(s.Nulls), span))
		counts = counts.merge(distinctCounts{rows: all, values: d, largest: all, sum: d})
	}
	return counts
}

func distinctInChunks(n *plan.Scan, i int) float64 {
	count := func(i int, chunks []int) distinctCounts { return countDistinct(n, i, chunks) }
	c := plan.FoldChunks(n, "distinct", i, count, distinctCounts.merge)
	d := population(c.values, c.rows)
	if math.IsInf(d, 1) { // the chunk may be too small for its values to repeat
		d = population(c.values, c.largest)
	}
	if b := n.Bounds(i); b.Min.Valid && b.Min.Type == column.Int {
		span := float64(b.Max.Int) - float64(b.Min.Int) + 1
		// Chunks with other ranges have other values.
		d *= max(1, span*float64(len(n.ChunkList()))/max(c.spans, 1)/2)
		d = min(d, span)
	}
	return max(min(d, c.sum), 1)
}

// lacksDistinctCount reports whether e is a column of a table that does not know its number of
// distinct values, as many Parquet files do not. Distinct returns an upper bound then.
func lacksDistinctCount(n plan.Node, e plan.Expr) bool {
	scan, col := plan.ScanOf(n, e)
	counts := func(chunk int) bool { return scan.Stats(chunk, col).Distinct > 0 }
	return scan != nil && !scan.AnyChunk("counts distinct", col, counts)
}

// population estimates the number of values from which rows were drawn at random, given the number
// of distinct values among them.
func population(distinct, rows float64) float64 {
	if distinct >= 0.99*rows {
		return math.Inf(1)
	}
	lo, hi := distinct, 1e3*rows
	for range 60 { // distinct = n (1 - exp(-rows/n)), which grows with n
		n := (lo + hi) / 2
		if -n*math.Expm1(-rows/n) < distinct {
			lo = n
		} else {
			hi = n
		}
	}
	return hi
}
