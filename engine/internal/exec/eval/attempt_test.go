package eval

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Try gives NULL for just the rows that fail. Speculate does so too, if these are few.
func TestOnlyTheRowsThatFailBecomeNull(t *testing.T) {
	text, number := &plan.Column{Index: 0, T: column.String}, &plan.Column{Index: 1, T: column.Int}
	cast, sum := plan.MustCall(function.RoundedInt, text), plan.Operator("+", number, plan.IntConst(1))
	r := rand.New(rand.NewPCG(1, 1))
	for _, e := range []plan.Expr{
		cast, sum, plan.Operator("+", cast, sum), plan.Convert(sum, column.String), plan.Operator("COALESCE", cast, number),
		plan.OnlyWhere(plan.Operator(">", number, plan.IntConst(5)), cast), &plan.IsNull{X: cast},
	} {
		for _, f := range []*function.Func{function.Try, function.Speculate} {
			attempted := New(plan.TypedCall(f, plan.TypeOf(e), e))
			for _, bad := range []int{0, 1, 0, 2, 150, 3000} {
				const rows = 300
				texts, numbers := vector.Make(column.String, rows), vector.Make(column.Int, rows)
				for i := range rows {
					texts.Str[i], numbers.Int[i] = string(rune('0'+i%10)), int64(i)
				}
				for range bad {
					texts.Str[r.IntN(rows)], numbers.Int[r.IntN(rows)] = "blue", math.MaxInt64
				}
				b := vector.NewBatch(rows, []*vector.Vec{texts, numbers})
				got, err := attempted.Eval(b)
				if err != nil {
					t.Fatalf("%s of %s: %v", f.Name, e, err)
				}
				for i := range rows {
					want := column.Null(e.Type())
					if v, err := New(e).Eval(b.Part(i, i+1)); err == nil {
						want = v.Value(0)
					}
					mayGiveUp := f == function.Speculate && bad > 1 && got.IsNull(i)
					if got.Value(i) != want && !mayGiveUp {
						t.Fatalf("%s of %s with %d bad values: row %d is %v, want %v", f.Name, e, bad, i, got.Value(i), want)
					}
				}
			}
		}
	}
}
