package engine_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// frameCase is a frame over recordedTable with its names and rows, or "!" and its error.
type frameCase struct {
	frame *DataFrame
	want  string
}

// checkFrames runs cases on an engine and a client. all is the table, and d its columns i and k:
// (3, 2), (NULL, 1) and (7, 2).
func checkFrames(t *testing.T, cases func(all, d *DataFrame) []frameCase) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	RunAll(t, e, recordedTable, "CREATE MACRO peers(x) AS (SELECT COUNT(*) FROM t o WHERE o.k = x)",
		"CREATE MACRO mates(x) AS peers(x) - 1", "CREATE MACRO head(x) AS FIRST(x) + (SELECT 0)")
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		all := FromTable(q, "t")
		for n, c := range cases(all, all.Select(Col("i"), Col("k"))) {
			if want, fails := strings.CutPrefix(c.want, "!"); fails {
				wantFrameError(t, c.frame, want)
				continue
			}
			var names []string
			rows, err := c.frame.Collect(t.Context())
			if err != nil {
				t.Errorf("case %d on %T: %v", n, q, err)
				continue
			}
			for _, column := range rows.Columns() {
				names = append(names, column.Name)
			}
			text := rowsInOneLine(rows, nil)
			if _, cells, _ := strings.Cut(text, "; "); strings.Join(names, " ")+": "+cells != c.want {
				t.Errorf("case %d on %T:\n got %s\nwant %s", n, q, text, c.want)
			}
		}
	}
}

func TestFrameStepsFollowTheOrder(t *testing.T) {
	checkFrames(t, func(all, d *DataFrame) []frameCase {
		i, k := Col("i"), Col("k")
		down, keys := d.OrderBy(Desc(i)), d.Select(k).Distinct()
		joined := down.LeftJoin(keys, "k")
		return []frameCase{
			{d.OrderBy(Asc(i).NullsLast()).Select(i), "i: 3; 7; NULL"},
			{d.OrderBy(Desc(i).NullsFirst()).Select(i), "i: NULL; 7; 3"},
			{joined.Offset(1).Limit(1), "i k: 3, 2"},
			{joined.Drop("i").Distinct(), "k: 2; 1"},
			{joined.DistinctOn([]string{"k"}), "i k: 7, 2; NULL, 1"},
			{joined.OrderBy(Asc(k)).Select(i), "i: NULL; 7; 3"},
			{joined.Union(joined).Select(i), "i: 7; 3; NULL; 7; 3; NULL"},
			{joined.Select(RowNumber().Expr(), Lag(i, 1).Expr()), "row_number lag: 1, NULL; 2, 7; 3, 3"},
			{joined.Select(Sum(k).Over(Window{}.Rows(-Unbounded, 0)), Sum(k).Expr()), "sum sum: 2, 5; 4, 5; 5, 5"},
			{joined.GroupBy().Agg(CallAgg("FIRST", i), CallAgg("LIST", k)), "first list: 7, '[2, 2, 1]'"},
			{joined.Select(SQLExpr("FIRST(i) + (SELECT 1)").As("x")), "x: 8"},
			{joined.Select(SQLExpr("COLUMNS(*)")).Limit(1), "i k: 7, 2"},
			{joined.Join(joined, "k").Drop("k"), "i i_right: 7, 7; 7, 3; 3, 7; 3, 3; NULL, NULL"},
			{down.Select(Call("mates", k)), "mates: 1; 1; 0"},
			{down.Select(Call("head", i)), "head: 7"},
			{down.Select(Lag(Call("mates", k), 1).Expr()), "lag: NULL; 1; 1"},
			{down.GroupBy().Agg(CallAgg("LIST", SQLExpr("(SELECT MAX(o.i) FROM t o WHERE o.i = ?)", i.Add(4)))).
				Select(Col("list").Index(2).As("x")), "x: 7"},
			{down.Select(SQLExpr("LIST((SELECT MAX(n) FROM RANGE(5000) r(n) WHERE n = ?))[1]", i).As("x")), "x: 7"},
			{down.Select(SQLExpr("LAG(mates(k)) OVER ()").As("x")), "x: NULL; 1; 1"},
			{down.Over(PartitionBy("k"), Lag(i, 1), Rank()).Drop("k"), "i lag rank: 7, NULL, 1; 3, 7, 2; NULL, NULL, 1"},
			{down.Select(Sum(i).Over(PartitionBy("k").Rows(-1, 0))), "sum: 7; 10; NULL"},
			{down.With(RowNumber().Expr()).Join(keys, "k").Filter(i.Eq(3)), "i k row_number: 3, 2, 2"},
			{down.Select(k).Distinct().GroupBy().Agg(Count()), "count: 2"},
			{down.Select(SQLExpr("SUM(SUM(i)) OVER ()").As("x")), "x: 10"},
			{down.With(i.Add(1).As("j")).Filter(k.Gt(1)).Join(keys, "k"), "i k j: 7, 2, 8; 3, 2, 4"},
			{d.OrderBy(Asc(i)).Filter(k.Gt(1)).Join(keys, "k").FullJoin(keys, "k"), "i k: 3, 2; 7, 2; NULL, 1"},
			{down.Limit(1).Join(keys, "k"), "i k: 7, 2"},
			{d.OrderBy(Asc(Call("nothing_like_it", i))).GroupBy().Agg(Count()), "!OrderBy: unknown function"},
			{keys.RightJoin(down, "k").Select(i), "i: 7; 3; NULL"},
			{down.Limit(2).FullJoin(keys, "k"), "i k: 7, 2; 3, 2; NULL, 1"},
			{all.OrderBy(Desc(i)).Join(keys, "k").Explode("l").Join(keys, "k").Select(Col("l")), "l: 3; 10; 20"},
			{joined.Offset(1).Unpivot("n", "v", Cols("")), "n v: 'i', 3; 'k', 2; 'i', NULL; 'k', 1"},
		}
	})
}

func TestFrameOrderHoldsWithTiesOnAnyNodes(t *testing.T) {
	t.Parallel()
	n := testsize.Of(2000, 2000, 150_000)
	want := make([]int, n)
	for i := range want {
		want[i] = i
	}
	slices.SortStableFunc(want, func(a, b int) int { return cmp.Compare(b%11, a%11) })
	var samples [][]int
	for _, e := range []*Engine{OpenEngine(t, Options{Threads: 2}), OpenNodes(t, 3, 1, Options{Threads: 2})[0]} {
		Core(e).ChunkRows = n / 10
		RunAll(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT i, i %% 11 AS a, i %% 7 AS k FROM RANGE(%d) r(i)", n))
		all, i := FromTable(e, "t"), Col("i")
		ids := func(d *DataFrame) []int { return must(Collect[int](d.Select(i).Collect(t.Context()))) }
		d, keys := all.OrderBy(Desc(Col("a"))).Drop("a"), all.GroupBy("k").Agg(Count())
		joined := d.LeftJoin(keys, "k")
		for name, d := range map[string]*DataFrame{
			"LeftJoin": joined,
			"SemiJoin": d.SemiJoin(all.Union(all), "i"),
			"In":       d.Filter(i.In(all.Union(all).Select(i))),
			"Over":     d.Over(PartitionBy("k").OrderBy(Desc(i)), Rank()),
			"Distinct": joined.Union(joined).Distinct(),
			"shared":   joined.Limit(100).Union(joined.Offset(100)),
			"FlatMap":  eachTwice(joined, "x").DistinctOn("i"),
			"Sample":   joined.Sample(int64(n), 1),
			"FromSQL":  FromSQL(e, "FROM t ORDER BY a DESC").LeftJoin(keys, "k"),
			"argument": FromSQL(e, "FROM ?", joined),
		} {
			if !slices.Equal(ids(d), want) {
				t.Errorf("%s loses the order", name)
			}
		}
		samples = append(samples, ids(d.Sample(20, 1)), ids(d.Sample(20, 2)))
		if kinds := ids(all.Select(Col("k").As("i")).Sample(100, 1).Distinct()); len(kinds) < 5 {
			t.Errorf("a sample of equal rows has only %v", kinds)
		}
	}
	if len(samples[0]) != 20 || slices.Equal(samples[0], samples[1]) || !slices.Equal(samples[0], samples[2]) {
		t.Errorf("the samples are %v", samples)
	}
}

func TestFramesSortOnlyWhereTheOrderIsObserved(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, recordedTable)
	all := FromTable(e, "t")
	d := all.OrderBy(Desc(Col("i")))
	for _, c := range []struct {
		frame *DataFrame
		word  string
		times int
	}{
		{d.Join(all, "k").Union(d.Join(d, "k")).GroupBy("k").Agg(Count()), "Sort", 0},
		{d.Join(all, "k").GroupBy("k").Agg(Count()), "Window", 0},
		{all.SemiJoin(d, "k"), "Sort", 0},
		{d.Join(all, "k").Join(all, "i").Join(all, "s"), "Sort", 1},
		{d.Filter(Col("k").Gt(0)).Drop("i").LeftJoin(all, "k").Limit(2), "Sort", 1},
		{d.Over(PartitionBy("k"), Count()), "Sort", 1},
		{d.Over(Window{}, RowNumber()), "Sort", 1},
		{d.Over(PartitionBy("k"), Lag(Col("i"), 1)), "Sort", 1},
		{d.DistinctOn("k"), "Sort", 1},
		{d.Select(Col("k")).Distinct(), "Sort", 1},
		{d.Select(Col("k")).Distinct().GroupBy().Agg(Count()), "Window", 0},
		{d.Sample(2, 1), "Sort", 1},
		{d.OrderBy(Asc(Col("k"))), "Sort", 1},
		{d.FullJoin(all.OrderBy(Asc(Col("f"))), "k"), "Sort", 1},
		{d.Filter(SQLExpr("k > 1")).Join(all, "k"), "Sort", 1},
		{all.Filter(Col("k").In(d.Select(Col("k")))), "Sort", 0},
		{d.LeftJoin(all, "k").Filter(Col("i").Gt(3)), "Filter", 0}, // the scan has it
		{d.GroupBy().Agg(Sum(Call("COALESCE", Col("i"), Col("k")))), "Sort", 0},
		{d.Filter(Col("k").Gt(0)).Drop("i").Limit(2), "Top 2", 1},
	} {
		if plan := must(c.frame.Explain(t.Context())); strings.Count(plan, c.word) != c.times {
			t.Errorf("want %d times %s in\n%s", c.times, c.word, plan)
		}
	}
}

func TestFiltersChangeNoRowNumberWhoseValueIsUsed(t *testing.T) {
	checkFrames(t, func(_, d *DataFrame) []frameCase {
		i, n := Col("i"), Col("n")
		numbered := d.With(RowNumber().As("n").Expr())
		rest := numbered.Filter(i.Gt(0)) // the numbers 1 and 3
		return []frameCase{
			{rest.OrderBy(Desc(n)), "i k n: 7, 2, 3; 3, 2, 1"},
			{rest.OrderBy(Desc(n)).Select(i), "i: 7; 3"},
			{rest.OrderBy(Asc(Call("%", n, Lit(3)))).Select(i), "i: 7; 3"},
			{rest.Filter(n.Eq(3)).Select(i), "i: 7"},
			{d.SemiJoin(rest, i.Eq(n)).Select(i), "i: 3"},
			{rest.Select(Sum(n).Expr()), "sum: 4"},
			{rest.Select(Count().Over(Window{}.OrderBy(Asc(n)).Range(-1, 0))), "count: 1; 1"},
			{rest.Union(numbered).OrderBy(Asc(n)).Select(i), "i: 3; 3; NULL; 7; 7"},
		}
	})
}

func TestFramesLoseNoExpressionToItsName(t *testing.T) {
	checkFrames(t, func(_, d *DataFrame) []frameCase {
		i, k, one := Col("i"), Col("k"), d.Limit(1)
		twice := one.Select(i, k.As("i"))
		if got := must(Collect[struct{ I int }](twice.Collect(t.Context()))); got[0].I != 3 {
			t.Errorf("Collect takes %v", got)
		}
		return []frameCase{
			{one.With(i.Mul(2), k.Mul(2)), "i k * *_1: 3, 2, 4, 6"},
			{one.With(i.Mul(2)).With(k.Mul(2)), "i k * *_1: 3, 2, 4, 6"},
			{one.With(i.As("z"), i.As("y"), k.As("z")), "i k z y z_1: 3, 2, 2, 3, 3"},
			{one.With(i.Mul(2)).With(Col("*").Mul(2)), "i k *: 3, 2, 12"},
			{one.With(Lit(8).As("i"), Lit(9).As("i"), k.As("i_1")), "i k i_1 i_2: 9, 2, 2, 8"},
			{twice.With(i.Add(1).As("i")), "i i: 4, 2"},
			{one.Rename("i", "hidden:1").OrderBy(Asc(k)).Distinct(), "hidden:1 k: 3, 2"},
		}
	})
}

func TestSQLInAFrameCapturesNoArgument(t *testing.T) {
	checkFrames(t, func(all, d *DataFrame) []frameCase {
		i, k := Col("i"), Col("k")
		d = d.OrderBy(Asc(i))
		rowsWith := func(x any) Expr { return SQLExpr("(SELECT COUNT(*) FROM t WHERE t.k = ?)", x).As("n") }
		return []frameCase{
			{d.Select(rowsWith(k)), "n: 1; 2; 2"},
			{d.Select(rowsWith(SQLExpr("3 - k"))), "n: 2; 1; 1"},
			{d.Select(rowsWith(SQLExpr("EXTRACT(day FROM DATE '2020-01-03') - k::INT"))), "n: 2; 1; 1"},
			{d.Select(rowsWith(SQLExpr("CASE WHEN i > 3 THEN k ELSE k - (SELECT 1) END"))), "n: 0; 1; 2"},
			{d.Select(rowsWith(SQLExpr("({k: k}).k"))), "n: 1; 2; 2"},
			{d.Join(d, "i", rowsWith(SQLExpr("k + k_right - 3")).Eq(1)).Select(i), "i: 3; 7"},
			{d.GroupBy("k").Agg(rowsWith(SQLExpr("k")).Agg()).OrderBy(Asc(k)), "k n: 1, 1; 2, 2"},
			{all.Limit(1).With(Col("d").As("day")).
				Select(rowsWith(SQLExpr("TIMESTAMPDIFF(day, day, day + INTERVAL k day)"))), "n: 2"},
			{d.Filter(rowsWith(Count().Over(PartitionBy("k"))).Eq(1)), "i k: NULL, 1"},
			{d.Join(d, "i", SQLExpr("LIST_TRANSFORM([5], k -> k + ? + ?)[1] = 9", k, Col("k_right"))).Select(i), "i: 3; 7"},
			{all.Limit(1).Select(Call("LIST_TRANSFORM", Col("l"), SQLExpr("k -> k + ?", k)).As("l")), "l: '[12,22]'"},
			{d.GroupBy("k").Agg(rowsWith(Count()).Agg()), "!a subquery cannot have an aggregate"},
		}
	})
}

func TestAggregatesOfFramesAreExpressions(t *testing.T) {
	checkFrames(t, func(all, d *DataFrame) []frameCase {
		i, k, day := Col("i"), Col("k"), 24*time.Hour
		ratio, byDay := Sum(i).Expr().Div(Sum(k)).As("r"), PartitionBy().OrderBy(Asc(Col("d")))
		return []frameCase{
			{d.Select(ratio, Lit(1)), "r 1: 2.0, 1"},
			{d.Select(k.Sub(Min(k)).As("x"), Count().Expr()), "x count: 1, 3; 0, 3; 1, 3"},
			{d.Select(SQLExpr("k - ?", Min(k)).As("x")), "x: 1; 0; 1"},
			{d.Filter(i.Gt(Avg(i))), "i k: 7, 2"},
			{d.Select(Max(i.Sub(Min(i))).Expr()), "max: 4"},
			{d.GroupBy("k").Agg(ratio.Agg(), Sum(k.Sub(Min(k)))).OrderBy(Asc(k)), "k r sum: 1, NULL, 0; 2, 2.5, 0"},
			{d.GroupBy("k").Agg(Sum(Count().Expr()).Over(Window{}).Agg()).OrderBy(Asc(k)), "k sum: 1, 3; 2, 3"},
			{d.GroupBy(k.Eq(Max(k)).As("k")).Agg(Count()).OrderBy(Asc(k)), "k count: false, 1; true, 2"},
			{d.GroupBy().Pivot("k", ratio.Agg(), 2), "2: 2.5"},
			{d.GroupBy().Pivot("k", ratio.Agg()), "1 2: NULL, 2.5"},
			{d.Over(PartitionBy([]Expr{k}), ratio.Agg()).Drop("i", "k"), "r: 2.5; NULL; 2.5"},
			{d.OrderBy(Asc(Count().Over(PartitionBy("k")))).Select(i), "i: NULL; 3; 7"},
			{all.Select(Sum(i).Over(byDay.Span(-424*day, 0)), Sum(i).Over(byDay.Span(1-424*day, Unbounded))).Limit(1), "sum sum: 10, 3"},
			{d.Over(Window{}, SQLExpr("SUM(i)").Agg()), "!needs Aggs"},
			{d.Select(repeated(k, 30, func(x Expr, _ int) Expr { return Count().Over(PartitionBy(x)) })), "count: 2; 1; 2"},
			{d.Select(Agg{}.Expr()), "!an empty Agg"},
		}
	})
}

func TestFramesSelectManyColumns(t *testing.T) {
	checkFrames(t, func(all, d *DataFrame) []frameCase {
		each, one := Cols(""), all.Limit(1)
		return []frameCase{
			{one.Select(Cols("", "INTEGER", "DECIMAL"), Cols("^[su]", "TEXT")), "i k m s u: 3, 2, 1.25, 'b a', 'day'"},
			{d.With(each.Sub(Min(each))), "i k: 0, 1; NULL, 0; 4, 1"},
			{d.GroupBy().Agg(Min(each), Max(each).As("top")), "i_min k_min i_top k_top: 3, 1, 7, 2"},
			{one.Select(Cols("^(i|k)").As(`x\1`).Cast("TEXT")), "xi xk: '3', '2'"},
			{d.Filter(each.IsNull().Not()).OrderBy(Desc(each)), "i k: 7, 2; 3, 2"},
			{d.Join(d, each).GroupBy(each).Agg(Count()).OrderBy(Asc(each)), "i k count: 3, 2, 1; 7, 2, 1"},
			{d.Limit(1).Over(PartitionBy(each), Sum(each)), "i k i_sum k_sum: 3, 2, 3, 2"},
			{one.Select(SQLExpr("? + COLUMNS(?) * ?", 1, "^[ik]", 10)), "i k: 31, 21"},
			{d.Select(SQLExpr("MAX(COLUMNS(* EXCLUDE (k)))")), "i_max: 7"},
			{d.Limit(1).Select(SQLExpr("COLUMNS(* RENAME (i AS z) REPLACE (i + ? AS K)) * 2", 1)), "z k: 6, 8"},
			{d.Select(Cols("z")), `!Select: no column matches "z"`},
			{d.Select(Cols("(")), "!the pattern of Cols"},
			{d.Select(Cols("", "INT, 1")), "!after a type"},
			{d.Select(each.Add(Cols("i"))), "!cannot pair 2 columns with 1"},
			{d.GroupBy().Pivot("k", Sum(each), 1), "!only one column"},
		}
	})
}

func TestColsMeansTheSameTypesInAllDialects(t *testing.T) {
	const columns = `SELECT CAST(1 AS SMALLINT) AS a, CAST(1 AS BIGINT) AS b, CAST(1 AS FLOAT) AS c,
		CAST(1 AS DOUBLE PRECISION) AS d, CAST(1 AS DECIMAL(5, 2)) AS e, CAST('x' AS VARCHAR(3)) AS f, 'x' AS g,
		[CAST(1 AS REAL)] AS h, [CAST(1 AS DOUBLE PRECISION)] AS i, [1] AS j`
	for _, dialect := range []string{"standard", "duckdb", "postgres", "mysql"} {
		d := FromSQL(OpenEngine(t, Options{Dialect: dialect}), columns)
		for typ, want := range map[string]string{
			"INT": "ab", "FLOAT": "cd", "REAL": "cd", "DECIMAL": "e", "TEXT": "fg", "FLOAT[]": "hi", "INT[]": "j",
		} {
			chosen, err := d.Select(Cols("", typ)).Schema(t.Context())
			got := ""
			for _, c := range chosen {
				got += c.Name
			}
			if got != want {
				t.Errorf("%s in %s chooses %q (%v), want %q", typ, dialect, got, err, want)
			}
		}
	}
}

func TestFramesAreReshapedAndCombined(t *testing.T) {
	checkFrames(t, func(_, d *DataFrame) []frameCase {
		i, k, one := Col("i"), Col("k"), d.Limit(1)
		down, later := d.OrderBy(Desc(i)), d.With(i.Add(1).As("i"), i.As("v"))
		return []frameCase{
			{one.UnionByName(one.Select(k, i.As("I"))), "i k I: 3, 2, NULL; NULL, 2, 3"},
			{down.AsOfJoin(later, []string{"k", "i"}), "i k v: 7, 2, 3; 3, 2, NULL; NULL, 1, NULL"},
			{down.AsOfJoin(later, "k", i.Le(Col("i_right"))).Select(Col("v")), "v: 7; 3; NULL"},
			{one.AsOfJoin(d, "k"), "i k i_right: 3, 2, 7"},
			{one.AsOfJoin(down, "k"), "i k i_right: 3, 2, 3"},
			{one.AsOfJoin(down.SemiJoin(d, "k"), "k"), "i k i_right: 3, 2, 3"},
			{d.Filter(k.Gt(1)).Summarize().Select(Col("column_name"), Col("max")), "column_name max: 'i', '7'; 'k', '2'"},
			{one.Unpivot("n", "v", k.As("it's")).With(Col("n").Eq("it's").As("n")), "i n v: 3, true, 2"},
			{d.Unpivot("i", "v", "k"), `!Unpivot: there is a column "i"`},
			{d.Unpivot("n", "v"), "!Unpivot: no columns"},
			{d.Offset(-1).Sample(-1, 0), "i k: "},
			{d.UnionByName(nil), "!an empty DataFrame"},
			{d.AsOfJoin(nil, "i"), "!an empty DataFrame"},
		}
	})
}

func TestFramesCallAllOperators(t *testing.T) {
	checkFrames(t, func(all, _ *DataFrame) (cases []frameCase) {
		for _, line := range []string{
			"//:i k:1", "**:i k:9.0", "+:i:3", "==:i k:false", "!:b:false", "IS NOT NULL:i:true", "IS TRUE:b:true",
			"IS DISTINCT FROM:i k:true", "NOT IN:i k k:true", "not between:i k i:false", "NOT LIKE:s s:false",
			"~:s s:true", "!~*:s u:true", "^@:s s:true", "@>:l l:true", "&&:l l:true", "->>:j p:'1'", "OVERLAPS:d d d d:true",
		} {
			parts := strings.Split(line, ":")
			var args []Expr
			for name := range strings.FieldsSeq(parts[1]) {
				args = append(args, Col(name))
			}
			cases = append(cases, frameCase{all.Limit(1).Select(Call(parts[0], args...).As("x")), "x: " + parts[2]})
		}
		return append(cases, frameCase{all.Select(Call("#", Col("i"), Col("k"))), "!needs the dialect postgres"})
	})
}
