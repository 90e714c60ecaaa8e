package engine

import (
	"math"
	"time"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
)

// Window says which rows a call of DataFrame.Over sees, as OVER (…) does in SQL. In the zero Window
// each row sees all rows. With an order, it sees those up to its last peer in the order, unless
// Rows, Groups, Range or Span says otherwise. Peers come in the order of the DataFrame.
type Window struct{ over frame.Window }

// Unbounded is the distance to the end of a partition, and -Unbounded the distance to its start.
const Unbounded = math.MaxInt64

// PartitionBy returns the Window in which a row sees only rows with the same keys. They are given
// as for GroupBy.
func PartitionBy(keys ...any) Window {
	return Window{frame.Window{Partition: keysOf("PartitionBy", keys)}}
}

// OrderBy returns w with an order of the rows in each partition.
func (w Window) OrderBy(by ...Order) Window { w.over.Order = sortKeys(by); return w }

// Rows returns w with a frame, whose ends count from the current row: Rows(-6, 0) is this row and
// the six before it.
func (w Window) Rows(from, to int64) Window { return w.between("ROWS", from, to) }

// Groups is like Rows, but counts peer groups: rows that are equal in the order.
func (w Window) Groups(from, to int64) Window { return w.between("GROUPS", from, to) }

// Range is like Rows, but measures the distance in the order, which must be by one number or date.
func (w Window) Range(from, to int64) Window { return w.between("RANGE", from, to) }

// Span is Range for an order by a time or date: Span(-time.Hour, 0) is the hour up to this row,
// with both its ends.
func (w Window) Span(from, to time.Duration) Window { return Window{w.over.Span(from, to)} }

func (w Window) between(unit string, from, to int64) Window {
	w.over.Unit, w.over.From, w.over.To, w.over.IsSpan = unit, from, to, false
	return w
}

// Over adds a column for each call: an aggregate of each row's frame in w, or a window function
// such as RowNumber or Lag.
func (d *DataFrame) Over(w Window, calls ...Agg) *DataFrame {
	return d.then(d.step().Over(w.over, unwrapAggs(calls)))
}

// Over returns the value that DataFrame.Over would add, as an expression:
//
//	price.Sub(engine.Avg(price).Over(engine.PartitionBy("region")))
func (a Agg) Over(w Window) Expr { return Expr{a.call.Over(w.over)} }

// IgnoreNulls makes Lag, Lead, FirstValue, LastValue and NthValue skip NULLs, as aggregates always
// do.
func (a Agg) IgnoreNulls() Agg { a.call.IgnoreNulls = true; return a }

// RowNumber is the number of a row in its partition, from 1, for Over.
func RowNumber() Agg { return CallAgg("ROW_NUMBER") }

// Rank is the row number of the row's first peer, for Over.
func Rank() Agg { return CallAgg("RANK") }

// DenseRank is Rank without gaps, for Over.
func DenseRank() Agg { return CallAgg("DENSE_RANK") }

// PercentRank is Rank as a number from 0 to 1, for Over.
func PercentRank() Agg { return CallAgg("PERCENT_RANK") }

// CumeDist is the fraction of the rows that come no later in the order, for Over.
func CumeDist() Agg { return CallAgg("CUME_DIST") }

// Ntile is the number, from 1, of a row's bucket among n of about the same size, for Over.
func Ntile(n int) Agg { return CallAgg("NTILE", Lit(n)) }

// Lag is e of the row that is n before the current one, for Over.
func Lag(e Expr, n int) Agg { return CallAgg("LAG", e, Lit(n)) }

// Lead is e of the row that is n after the current one, for Over.
func Lead(e Expr, n int) Agg { return CallAgg("LEAD", e, Lit(n)) }

// FirstValue is e of the first row of the frame, for Over.
func FirstValue(e Expr) Agg { return CallAgg("FIRST_VALUE", e) }

// LastValue is e of the last row of the frame, for Over.
func LastValue(e Expr) Agg { return CallAgg("LAST_VALUE", e) }

// NthValue is e of row n of the frame, from 1, for Over.
func NthValue(e Expr, n int) Agg { return CallAgg("NTH_VALUE", e, Lit(n)) }
