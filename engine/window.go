package engine

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Window says which rows a call of DataFrame.Over sees, as OVER (…) does in SQL. In the zero Window
// each row sees all rows. With an order, it sees those up to its last peer in the order, unless
// Rows, Groups or Range says otherwise.
type Window struct {
	partition []Expr
	order     []Order
	frame     *plan.Frame
	byValue   bool
}

// Unbounded is the distance to the end of a partition, and -Unbounded the distance to its start.
const Unbounded = math.MaxInt64

// PartitionBy returns the Window in which a row sees only rows with the same keys. A key is the
// name of a column, or an Expr.
func PartitionBy(keys ...any) Window { return Window{partition: keysOf("PartitionBy", keys)} }

// OrderBy returns w with an order of the rows in each partition.
func (w Window) OrderBy(by ...Order) Window { w.order = by; return w }

// Rows returns w with a frame, whose ends count from the current row: Rows(-6, 0) is this row and
// the six before it.
func (w Window) Rows(from, to int64) Window {
	w = w.Groups(from, to)
	w.frame.Unit = plan.ByRows
	return w
}

// Groups is like Rows, but counts peer groups: rows that are equal in the order.
func (w Window) Groups(from, to int64) Window {
	w.frame, w.byValue = &plan.Frame{From: plan.Bound{Offset: from}, To: plan.Bound{Offset: to}}, false
	return w
}

// Range is like Rows, but measures the distance in the order, which must be by one number.
func (w Window) Range(from, to int64) Window {
	w = w.Groups(from, to)
	w.byValue = true
	return w
}

// over returns w over the rows of in, without calls.
func (w Window) over(in plan.Node) (n *plan.Window, f plan.Frame, err error) {
	n, f = &plan.Window{Input: in}, *cmp.Or(w.frame, &plan.DefaultFrame)
	if n.Partition, err = bindAll(w.partition, columnsOf(in)); err != nil {
		return nil, f, err
	}
	for i, k := range n.Partition {
		n.Partition[i] = plan.KeyOf(k)
	}
	if n.Order, err = sortKeys(w.order, in); err != nil {
		return nil, f, err
	}
	for _, b := range []*plan.Bound{&f.From, &f.To} {
		if w.byValue && b.Offset > -Unbounded && b.Offset < Unbounded && err == nil {
			if len(n.Order) != 1 || n.Order[0].Expr.Type() == column.String {
				return nil, f, errors.New("a Range needs an order by one number")
			}
			sign := map[bool]string{false: "+", true: "-"}[n.Order[0].Desc]
			if b.Value, err = plan.NewCall(sign, n.Order[0].Expr, &plan.Const{Value: column.IntValue(b.Offset)}); err == nil {
				b.Value = plan.RangeLimit(n.Order[0].Expr, b.Value, column.IntValue(max(b.Offset, -b.Offset)), b.Offset < 0 != n.Order[0].Desc)
			}
		}
		b.Offset = min(max(b.Offset, -plan.Unbounded), plan.Unbounded)
	}
	return n, f, err
}

// Over adds a column for each call: an aggregate of each row's frame in w, or a window function
// such as RowNumber or Lag.
func (d *DataFrame) Over(w Window, calls ...Agg) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		n, frame, err := w.over(in)
		if err != nil {
			return nil, fmt.Errorf("Over: %w", err)
		}
		p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(in), Names: plan.NamesOf(in)}
		for _, a := range calls {
			c := plan.WindowCall{Frame: frame}
			if c.Agg, err = a.to(columnsOf(in)); err == nil {
				err = c.Check(n.Order)
			}
			if err != nil {
				return nil, fmt.Errorf("Over: %w", err)
			}
			if a.ignoreNulls && c.Func.WindowOnly() && c.Func.Picks() {
				c.Only = c.Args[0]
			}
			p.Exprs, p.Names = append(p.Exprs, n.Add(c, n.Result)), append(p.Names, a.name)
		}
		return p, nil
	})
}

// IgnoreNulls makes Lag, Lead, FirstValue, LastValue and NthValue skip NULLs, as aggregates always
// do.
func (a Agg) IgnoreNulls() Agg { a.ignoreNulls = true; return a }

func onlyOver(f *function.Aggregate, args ...Expr) Agg {
	return aggregate(f, strings.ToLower(f.Name), nil, args...)
}

// RowNumber is the number of a row in its partition, from 1, for Over.
func RowNumber() Agg { return onlyOver(function.RowNumber) }

// Rank is the row number of the row's first peer, for Over.
func Rank() Agg { return onlyOver(function.Rank) }

// DenseRank is Rank without gaps, for Over.
func DenseRank() Agg { return onlyOver(function.DenseRank) }

// PercentRank is Rank as a number from 0 to 1, for Over.
func PercentRank() Agg { return onlyOver(function.PercentRank) }

// CumeDist is the fraction of the rows that come no later in the order, for Over.
func CumeDist() Agg { return onlyOver(function.CumeDist) }

// Ntile is the number, from 1, of a row's bucket among n of about the same size, for Over.
func Ntile(n int) Agg { return onlyOver(function.Ntile, Lit(n)) }

// Lag is e of the row that is n before the current one, for Over.
func Lag(e Expr, n int) Agg { return onlyOver(function.Lag, e, Lit(n)) }

// Lead is e of the row that is n after the current one, for Over.
func Lead(e Expr, n int) Agg { return onlyOver(function.Lead, e, Lit(n)) }

// FirstValue is e of the first row of the frame, for Over.
func FirstValue(e Expr) Agg { return onlyOver(function.FirstValue, e) }

// LastValue is e of the last row of the frame, for Over.
func LastValue(e Expr) Agg { return onlyOver(function.LastValue, e) }

// NthValue is e of row n of the frame, from 1, for Over.
func NthValue(e Expr, n int) Agg { return onlyOver(function.NthValue, e, Lit(n)) }
