package window

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The columns of the rows of the tests.
const (
	partitionColumn = iota
	orderColumn
	intColumn
	floatColumn
	boolColumn
	textColumn
)

var testFields = []column.Field{
	{Name: "p", Type: column.Int}, {Name: "o", Type: column.Int}, {Name: "i", Type: column.Int},
	{Name: "f", Type: column.Float}, {Name: "b", Type: column.Bool}, {Name: "s", Type: column.String},
}

func testColumn(i int) plan.Expr { return &plan.Column{Index: i, T: testFields[i].Type} }

type noBudget struct{}

func (noBudget) Grow(int64, string) error { return nil }
func (noBudget) Shrink(int64)             {}

// randomColumns returns rows whose partitions and groups of peers differ much in size.
func randomColumns(r *rand.Rand, n int) (cols []*vector.Vec) {
	for _, f := range testFields {
		cols = append(cols, vector.Make(f.Type, n))
	}
	orders, most, nulls := 1+r.Int64N(1<<r.IntN(10)), int64(1)<<(2+r.IntN(54)), r.Float64()*float64(r.IntN(2))
	for row := range n {
		cols[partitionColumn].Int[row] = r.Int64N(1 + r.Int64N(6))
		cols[orderColumn].Int[row] = r.Int64N(1 + r.Int64N(orders))
		cols[intColumn].Int[row], cols[floatColumn].Float[row] = r.Int64N(most)-most/2, r.NormFloat64()
		cols[boolColumn].Bool[row], cols[textColumn].Str[row] = r.IntN(50) > 0, fmt.Sprint(r.IntN(100))
		for _, v := range cols[intColumn:] {
			if r.Float64() < nulls {
				v.Set(row, column.Null(v.Type))
			}
		}
	}
	return cols
}

func randomCall(t *testing.T, r *rand.Rand) plan.WindowCall {
	of := func(f *aggregate.Func, cols ...int) plan.Agg {
		a := plan.Agg{Func: f, Param: 0.5}
		for _, i := range cols {
			a.Args = append(a.Args, testColumn(i))
		}
		a, err := plan.NewAgg(a)
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	number := intColumn + r.IntN(2)
	aggs := []plan.Agg{
		of(aggregate.Count, number), of(aggregate.Sum, number), of(aggregate.Avg, number),
		of(aggregate.Min, number), of(aggregate.Max, textColumn), of(aggregate.ArgMax, floatColumn, textColumn),
		of(aggregate.ArgMin, textColumn, boolColumn), of(aggregate.BoolAnd, boolColumn),
		of(aggregate.VarSamp, floatColumn), of(aggregate.Quantile, floatColumn),
		of(aggregate.Rank), of(aggregate.DenseRank), of(aggregate.PercentRank), of(aggregate.CumeDist),
		of(aggregate.RowNumber),
		{Func: aggregate.Ntile, Args: []plan.Expr{&plan.Const{Value: column.IntValue(7)}}, T: column.Int},
	}
	from := []int64{-plan.Unbounded, -plan.Unbounded, -2, 0, 0, 1}[r.IntN(6)]
	to := []int64{plan.Unbounded, plan.Unbounded, -2, 0, 0, 1}[r.IntN(6)]
	frame := plan.Frame{Unit: plan.FrameUnit(r.IntN(2)), From: plan.Bound{Offset: from}}
	frame.To.Offset = max(from, to)
	if r.IntN(8) == 0 {
		frame.Exclude = plan.Exclusion(r.IntN(4))
	}
	return plan.WindowCall{Agg: aggs[r.IntN(len(aggs))], Frame: frame}
}

// resultsOf returns the results of each call, with sections of about the given length.
func resultsOf(t *testing.T, n *plan.Window, cols []*vector.Vec, threads, rows int) [][]column.Value {
	defer func(usual int) { runRows = usual }(runRows)
	runRows = rows
	w, _ := New(n, threads, noBudget{})
	var b vector.Batch
	b.SetCols(cols[0].Len(), cols)
	if err := w.Keep(0, &b); err != nil {
		t.Fatal(err)
	}
	if err := w.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	results := make([][]column.Value, len(n.Calls))
	err := w.Read(0, func(b *vector.Batch) error {
		for k := range results {
			for row := range b.Len() {
				results[k] = append(results[k], b.Col(len(cols)+k).Value(row))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return results
}

func TestSectionsOfAPartitionGiveWhatTheWholeGives(t *testing.T) {
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		cols, rows := randomColumns(r, 1+r.IntN(400)), 1+r.IntN(20)
		n := &plan.Window{Input: plan.NewValues(testFields)}
		n.Partition = []plan.Expr{testColumn(partitionColumn)}[:r.IntN(2)]
		n.Order = []plan.SortKey{{Expr: testColumn(orderColumn), Desc: r.IntN(2) == 0}}
		for range 1 + r.IntN(6) {
			n.Calls = append(n.Calls, randomCall(t, r))
		}
		whole, one := resultsOf(t, n, cols, 1, vector.Size), resultsOf(t, n, cols, 1, rows)
		for k, several := range resultsOf(t, n, cols, 4, rows) {
			for row, got := range several {
				want := whole[k][row]
				isNear := want.Type == column.Float && math.Abs(got.Float-want.Float) <= 1e-9*math.Abs(want.Float)
				if got != one[k][row] || got.Valid != want.Valid || got != want && !isNear {
					t.Fatalf("seed %d, %v %v: row %d is %v, with one thread %v, want %v",
						seed, n.Calls[k].Agg, n.Calls[k].Frame, row, got, one[k][row], want)
				}
			}
		}
	}
}
