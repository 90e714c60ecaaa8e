package eval

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func stringConst(s string) plan.Expr { return &plan.Const{Value: column.StringValue(s)} }

// checkBatches evaluates expressions over a JSON text and an INT for several batches of one worker.
// After the last batch it compares all results with those of new evaluators for single rows.
func checkBatches(t *testing.T, exprs ...plan.Expr) (shared int) {
	r := rand.New(rand.NewPCG(1, 2))
	var evaluators []*Evaluator
	for _, e := range exprs {
		evaluators = append(evaluators, New(e))
	}
	var got, want []column.Value
	room := vector.NewRoom(nil, func(b *vector.Batch) error {
		for i, ev := range evaluators {
			v, err := ev.Eval(b)
			borrowed, err2 := ev.EvalBorrowed(b)
			if err != nil || err2 != nil {
				return cmp.Or(err, err2)
			}
			shared = max(shared, len(v.Shared()))
			for row := range b.Len() {
				one, err := New(exprs[i]).Eval(b.Part(row, row+1).Detach())
				if err != nil || borrowed.Value(row) != one.Value(0) {
					t.Fatalf("%s is %v when borrowed: %v", exprs[i], borrowed.Value(row), err)
				}
				got, want = append(got, v.Value(row)), append(want, one.Value(0))
			}
		}
		return nil
	})
	for _, n := range []int{70, 100, 0, 3, 100} {
		docs, numbers := vector.Make(column.String, n), vector.Make(column.Int, n)
		for i := range n {
			doc := fmt.Sprintf(`{"a": {"b": "x\n%d", "c": [1, %d]}, "d": %d}`, r.IntN(99), r.IntN(99), i)
			docs.Set(i, column.Value{Valid: r.IntN(7) > 0, Str: doc[:min(len(doc), r.IntN(200))]})
			numbers.Set(i, column.Value{Valid: r.IntN(7) > 0, Int: r.Int64N(20) - 5})
		}
		if err := room.Run(vector.NewBatch(n, []*vector.Vec{docs, numbers})); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%v depend on the batches, or have changed after them", exprs)
	}
	return shared
}

var docColumn, intColumn = &plan.Column{Index: 0, T: column.String}, &plan.Column{Index: 1, T: column.Int}

func TestPathsOfOneTextShareASearch(t *testing.T) {
	at := func(x plan.Expr, path string) plan.Expr { return fn(t, "JSON_EXTRACT_STRING", x, stringConst(path)) }
	if n := checkBatches(t, at(docColumn, "$.d"), at(docColumn, "$.a.b"), at(docColumn, "$.a.c[-1]"), at(docColumn, "$.e")); n != 1 {
		t.Errorf("there are %d searches", n)
	}
	some := &plan.Case{T: column.String, Else: at(docColumn, "$.a"), Whens: []plan.When{
		{Cond: fn(t, ">", intColumn, &plan.Const{Value: column.IntValue(3)}), Then: at(docColumn, "$.d")},
	}}
	checkBatches(t, some, at(at(docColumn, "a"), "b"), at(at(docColumn, "a"), "c"), at(fn(t, "UPPER", docColumn), "D"))
}

func TestRecyclingLeavesResultsAlone(t *testing.T) {
	part := fn(t, "SUBSTRING", fn(t, "UPPER", docColumn), intColumn)
	joined := fn(t, "CONCAT", fn(t, "CONCAT", part, intColumn), fn(t, "REVERSE", part))
	checkBatches(t, part, joined, fn(t, "LENGTH", joined), fn(t, "TRIM", joined), fn(t, "LOWER", fn(t, "COALESCE", joined, part)))
}

func TestPartsOfMultiplesAreThoseOfTheirTexts(t *testing.T) {
	scale, part := function.ScaleInterval, function.IntervalPart
	for _, x := range []float64{0, 3, -70, 0.3, -1.5, 1e5, 1e7, 1e30} {
		for _, unit := range []string{"1 minute", "1 month -2 days 03:00:00"} {
			for _, name := range []string{function.EpochPart, function.MonthsPart, function.DaysPart, "HOUR"} {
				multiple := fn(t, scale.Name, stringConst(unit), &plan.Const{Value: column.FloatValue(x)})
				text, _ := Constant(multiple)
				want, _ := Constant(fn(t, part.Name, &plan.Const{Value: text}, stringConst(name)))
				if got, err := Constant(fn(t, part.Name, multiple, stringConst(name))); got != want || err != nil {
					t.Errorf("%s of %s is %v, want %v: %v", name, multiple, got, want, err)
				}
			}
		}
	}
}
