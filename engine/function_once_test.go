package engine_test

import (
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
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
		pairs := d.CrossJoin(other).Select(i.Add(Col("j")).As("i"))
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
				"an alias":        {FromSQL(e, "SELECT successor_of(i) AS n FROM t WHERE n < 3"), 3, 100},
				"BETWEEN":         {FromSQL(e, "SELECT i AS n FROM t WHERE successor_of(i) BETWEEN 2 AND 3"), 3, 100},
				"OR":              {with.Filter(i.Lt(2).Or(n.Gt(99))), 103, 100},
				"a chain":         {with.Filter(n.Lt(11)).With(successorOf(n).As("n")).Filter(n.Lt(4)), 5, 110},
				"a union":         {d.Union(d).With(f.As("n")).Filter(n.Lt(3)), 6, 200},
				"pairs":           {pairs.With(f.As("n")).Filter(n.Lt(3)), 5, 10000},
				"groups":          {d.Union(d).Distinct().With(f.As("n")).Filter(n.Lt(3)), 3, 100},
				"two halves":      {with.Filter(n.Lt(9)).Union(with.Filter(n.Ge(9))), 5050, 100},
				"picky readers":   {with.Filter(i.Mul(i).Eq(4)).Union(with.Filter(i.Mul(i).Eq(9))), 7, 2},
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

func TestJoinsAndConditionalsRepeatNoGoFunction(t *testing.T) {
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, IF(i < 10, 0, NULL) AS k FROM RANGE(100) r(i)")
	const next = "successor_of(a.i)"
	for _, c := range []struct {
		value, from string
		sum, calls  int64
	}{
		{next, "t a LEFT JOIN t b ON b.i = " + next, 5050, 100},
		{next, "t b RIGHT JOIN t a ON b.i = " + next, 5050, 100},
		{next, "t a SEMI JOIN t b ON b.i = " + next, 4950, 100},
		{next, "t a ANTI JOIN t b ON b.i = " + next, 100, 100},
		{"b.i", "t a FULL JOIN t b ON a.i < b.i AND b.i = " + next, 4950, 100},
		{next, "t a JOIN t b ON b.i > " + next, 161700, 10000},
		{"n", "(SELECT k, " + next + " AS n FROM t a) x WHERE COALESCE(k, n) > 0", 4995, 100},
		{"COALESCE(k, " + next + ", only_small(i))", "t a", 4995, 90},
		{"IF(i < 4, NULLIF(" + next + ", 2), 0)", "t a", 8, 4},
		{"IF(i < 2, NULLIF(only_small(i), 0), 0)", "t a", 1, 0},
	} {
		successorCalls.Store(0)
		var sum int64
		query := "SELECT SUM(" + c.value + ") FROM " + c.from
		err := FirstRow(e.Query(t.Context(), query)).Scan(&sum)
		if calls := successorCalls.Load(); err != nil || sum != c.sum || calls != c.calls {
			t.Errorf("%s: %d after %d calls, %v; want %d after %d", query, sum, calls, err, c.sum, c.calls)
		}
	}
}

var onlySmall = RegisterFunc("only_small", func(i int64) (int64, error) {
	if i > 1 {
		return 0, errRefusedRow
	}
	return i, nil
})

func TestSavingCallsRemovesNoGuard(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{})
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, Options{}), nodes[0]} {
		RunAll(t, e, "CREATE TABLE t AS FROM RANGE(20) r(i)")
		d, i, n, x := FromTable(e, "t"), Col("i"), Col("n"), Col("x")
		next, ok := successorOf(i).As("n"), n.Lt(3)
		risky := d.With(onlySmall(i).As("x"))
		only := func(row int) *DataFrame { return risky.Select(When(i.Eq(row), x, 0).As("x")) }
		for name, frame := range map[string]*DataFrame{
			"a filter":       risky.Filter(i.Ne(5)).With(next).Filter(ok),
			"an operand":     d.With(onlySmall(i).As("x"), i.Mul(i).As("i")).With(next).Filter(ok),
			"a join":         risky.Join(d, "i").With(next).Filter(ok),
			"groups":         risky.GroupBy(i).Agg(Max(x).As("x")).With(next).Filter(ok),
			"a later column": d.With(next).With(onlySmall(i).As("x")).Filter(ok).Filter(x.Ge(0)),
			"OR":             risky.Filter(i.Gt(1).Or(x.Gt(0))).With(next).Filter(ok),
			"two readers":    risky.Filter(i.Mul(i).Eq(0)).Union(risky.Filter(i.Mul(i).Eq(1))),
			"two CASEs":      only(0).Union(only(1)),
		} {
			t.Run(name, func(t *testing.T) { wantFrame(t, frame.GroupBy().Agg(Sum(x)), "sum INT; 1") })
		}
	}
}
