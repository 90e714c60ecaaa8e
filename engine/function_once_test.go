package engine_test

import (
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

var successorCalls atomic.Int64

func countedSuccessor(i int64) int64 {
	successorCalls.Add(1)
	return i + 1
}

var successorOf = RegisterFunc("successor_of", func(i int64) (int64, error) { return countedSuccessor(i), nil })

func TestAGoFunctionRunsOnceForEachRow(t *testing.T) {
	for _, e := range []*Engine{OpenEngine(t, Options{}), OpenNodes(t, 3, 1, Options{})[0]} {
		RunAll(t, e, "CREATE TABLE t AS FROM RANGE(100) r(i)")
		d, i, n := FromTable(e, "t"), Col("i"), Col("n")
		other, overflowing := d.Rename("i", "j"), d.With(i.Mul(int64(1)<<62).As("x"))
		const inSQL = "SELECT n FROM (SELECT successor_of(i) AS n FROM t) x WHERE n BETWEEN 1 AND 2"
		for _, f := range []Expr{successorOf(i), Func1(countedSuccessor, i)} {
			with := d.With(f.As("n"))
			for name, c := range map[string]struct {
				frame      *DataFrame
				sum, calls int64
			}{
				"filters":         {with.Filter(n.Gt(1)).Filter(n.Lt(4)), 5, 100},
				"a cheap filter":  {with.Filter(n.Gt(1)).Filter(i.Lt(3)), 5, 3},
				"a column":        {with.With(n.Add(n).As("n")).Filter(n.Lt(5)), 6, 100},
				"an expression":   {d.Select(f.Add(f).As("n")), 10100, 100},
				"a key":           {d.GroupBy(f.As("n")).Agg(Count()).Filter(n.Lt(3)), 3, 100},
				"a join":          {with.Join(d.Rename("i", "n"), "n"), 4950, 100},
				"a left factor":   {d.CrossJoin(other).With(f.As("n")).Filter(n.Eq(Col("j"))), 4950, 100},
				"a right factor":  {other.CrossJoin(d).With(f.As("n")).Filter(n.Eq(Col("j"))), 4950, 100},
				"two readers":     {with.Union(with), 10100, 100},
				"a derived table": {FromSQL(e, inSQL), 3, 100},
				"a guard":         {overflowing.With(f.As("n")).Filter(n.Lt(3)).Filter(Col("x").Ge(i)), 3, 100},
			} {
				successorCalls.Store(0)
				var sum int64
				err := FirstRow(c.frame.GroupBy().Agg(Sum(n)).Collect(t.Context())).Scan(&sum)
				if calls := successorCalls.Load(); err != nil || sum != c.sum || calls != c.calls {
					t.Errorf("%s: %d after %d calls, %v; want %d after %d", name, sum, calls, err, c.sum, c.calls)
				}
			}
		}
	}
}
