package engine_test

import (
	"fmt"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// repeated applies f to x some times.
func repeated[T any](x T, times int, f func(x T, round int) T) T {
	for round := range times {
		x = f(x, round)
	}
	return x
}

func TestFramesAreNotBoundByTheLimitsOfSQLText(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 1})
	d, i := must(FromSQL(e, "FROM RANGE(3) r(i)").Save(t.Context(), "t")), Col("i")
	steps := func(n int, f func(*DataFrame) *DataFrame) *DataFrame {
		return repeated(d, n, func(d *DataFrame, _ int) *DataFrame { return f(d) })
	}
	deep := func(x Expr, f func(Expr, int) Expr) *DataFrame { return d.Select(repeated(x, 1100, f).As("i")) }
	rounds := testsize.Of(12, 30, 60)
	for name, c := range map[string]struct {
		frame *DataFrame
		sum   int
	}{
		"With":      {steps(1000, func(d *DataFrame) *DataFrame { return d.With(i.Add(1).As("i")) }), 3003},
		"Filter":    {steps(1000, func(d *DataFrame) *DataFrame { return d.Filter(i.Ne(1)) }), 2},
		"Union":     {steps(600, func(all *DataFrame) *DataFrame { return all.Union(d) }), 1803},
		"Join":      {steps(testsize.Of(20, 210, 210), func(all *DataFrame) *DataFrame { return all.LeftJoin(d, "i") }), 3},
		"self-join": {steps(rounds, func(d *DataFrame) *DataFrame { return d.Join(d, "i") }), 3},
		"split":     {steps(rounds, func(d *DataFrame) *DataFrame { return d.Filter(i.Lt(2)).Union(d.Filter(i.Ge(2))) }), 3},
		"sum":       {deep(i, func(x Expr, _ int) Expr { return x.Add(i) }), 3303},
		"nested":    {deep(i, func(x Expr, _ int) Expr { return Lit(0).Sub(x) }), 3},
		"Or":        {deep(Lit(false), func(x Expr, n int) Expr { return x.Or(i.Eq(n + 1)) }), 2},
		"Not":       {deep(i.Eq(1), func(x Expr, _ int) Expr { return x.Not() }), 1},
		"When":      {deep(i, func(x Expr, n int) Expr { return When(i.Eq(n), 2*n, x) }), 6},
	} {
		t.Run(name, func(t *testing.T) {
			wantFrame(t, c.frame.GroupBy().Agg(Sum(i)), fmt.Sprint("sum INT; ", c.sum))
		})
	}
	must(steps(8, func(d *DataFrame) *DataFrame { return d.Join(d, "i") }).Explain(t.Context()))
	wantFrameError(t, steps(11_000, (*DataFrame).Distinct), "more than 10000 steps")
	wantFrameError(t, steps(70, func(d *DataFrame) *DataFrame { return d.Union(d) }).Local(), "too large")
	if !testing.Short() {
		wantFrameError(t, deep(i, func(x Expr, _ int) Expr { return x.Add(x) }), "an expression is too large")
	}
}

// Allocations stand for the time, which no test can assert.
func TestTheWorkForAFrameIsLinearInItsSteps(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	RunAll(t, e, recordedTable)
	work := func(steps int) float64 {
		d := repeated(e.Table("t"), steps/2, func(d *DataFrame, n int) *DataFrame {
			return d.With(Col("i").Add(1).As("i")).Filter(Col("k").Ne(-n))
		})
		return testing.AllocsPerRun(1, func() { must(Finish(d.Collect(t.Context()))) })
	}
	if short, long := work(250), work(1000); long > 5*short {
		t.Errorf("%.0f allocations for 250 steps, and %.0f for 1,000", short, long)
	}
}

func TestARepeatedFrameReusesOnlyAPlanThatIsStillRight(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	RunAll(t, e, "CREATE TABLE t AS FROM RANGE(3) r(i)", "CREATE MACRO f(x) AS x")
	d, i, least, set := FromTable(e, "t"), Col("i"), new(1), SetOf(1)
	sum := d.Join(d, "i").Filter(i.Ge(least)).GroupBy().Agg(Sum(Call("f", i)))
	run := func() { must(Finish(d.Join(d, "i").Filter(i.Ge(least)).Collect(t.Context()))) }
	if second, fourth := testing.AllocsPerRun(1, run), testing.AllocsPerRun(1, run); fourth > second*2/3 {
		t.Errorf("%.0f allocations in the second run, and %.0f in the fourth", second, fourth)
	}
	thrice := func(d *DataFrame, want string) {
		t.Helper()
		for range 3 {
			wantFrame(t, d, want)
		}
	}
	*least = 2
	thrice(sum, "sum INT; 2")
	RunAll(t, e, "INSERT INTO t VALUES (5)")
	thrice(sum, "sum INT; 7")
	RunAll(t, e, "CREATE OR REPLACE MACRO f(x) AS -x")
	thrice(sum, "sum INT; -7")
	thrice(d.Filter(i.InSet(set)), "i INT; 1")
	set.Add(5)
	thrice(d.Filter(i.InSet(set)), "i INT; 1; 5")
	for n, name := range []string{"", "column"} {
		want := fmt.Sprint(" INT; ", n)
		thrice(d.Limit(1).Select(i.As(name)), name+" INT; 0")
		thrice(d.Filter(i.In([]int{n})), "i"+want)
		thrice(d.Limit(1).Select(Func1(func(int64) int64 { return int64(n) }, i)), "func"+want)
		thrice(FromStructs(e, []int{n}), "value"+want)
	}
}
