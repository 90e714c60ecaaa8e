package loss

import "math"

// NonFinite counts the NaNs and infinite numbers that a reader has turned into NULL. The zero value
// has none.
type NonFinite struct {
	count   int64
	example float64
}

// Add counts x unless it is finite.
func (n *NonFinite) Add(x float64) {
	if x-x == 0 {
		return
	}
	n.count++
	if !math.IsInf(n.example, 0) { // the loss of a NaN surprises less
		n.example = x
	}
}

// Report adds the numbers to t, as values of a column that it has not counted yet.
func (n *NonFinite) Report(t *Tally, column string) {
	example := "NaN"
	switch {
	case n.count == 0:
		return
	case n.example > 0:
		example = "Infinity"
	case n.example < 0:
		example = "-Infinity"
	}
	const effect, advice = "a FLOAT is NULL for", "there is no NaN and no infinity"
	t.Sum(Loss{Column: column, Effect: effect, Example: example, Advice: advice, Rows: n.count})
}
