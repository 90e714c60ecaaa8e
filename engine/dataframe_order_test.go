package engine_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestSlicesAndFilesKeepTheirOrderWhereAStepReadsIt(t *testing.T) {
	t.Parallel()
	type reading struct{ Site, Meter int }
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	slice := FromStructs(e, []reading{{7, 10}, {2, 11}, {7, 13}, {1, 16}})
	file := FromFile(e, WriteFile(t, "readings.csv", "Site,Meter\n7,10\n2,11\n7,13\n1,16\n"))
	meter := Col("Meter")
	for _, sites := range []int{3, 500} {
		right := FromSQL(e, fmt.Sprintf(`SELECT i AS "Site" FROM range(%d) r(i)`, sites))
		for _, source := range []*DataFrame{slice, file} {
			joined := source.LeftJoin(right, "Site")
			for want, d := range map[string]*DataFrame{
				"[0 1 2 3]": joined.Select(Call("COALESCE", meter.Sub(Lag(meter, 1)), Lit(0))),
				"[11 13]":   joined.Offset(1).Limit(2).Select(meter),
				"[10]":      joined.Select(CallAgg("FIRST", meter).Expr()),
				"[1 2 3 4]": joined.Select(Rank().Expr()),
			} {
				if got := fmt.Sprint(must(Collect[int](d.Collect(t.Context())))); got != want {
					t.Errorf("with %d sites: got %s, want %s", sites, got, want)
				}
			}
			for _, d := range []*DataFrame{joined, joined.GroupBy("Site").Agg(Sum(meter)).Limit(1), source.Limit(1)} {
				if text := must(d.SQL(t.Context())); strings.Contains(text, "ROW_NUMBER") {
					t.Errorf("nothing reads the order, but the rows are numbered:\n%s", text)
				}
			}
		}
	}
}

func TestRanksFollowTheOrderOfTheFrame(t *testing.T) {
	checkFrames(t, func(_, d *DataFrame) []frameCase {
		i, k, rank := Col("i"), Col("k"), Rank().Expr()
		down := d.OrderBy(Desc(k))
		return []frameCase{
			{d.Select(rank), "rank: 1; 1; 1"},
			{down.Select(rank), "rank: 1; 1; 3"},
			{down.Drop("k").Select(i, DenseRank().Expr().As("r")), "i r: 3, 1; 7, 1; NULL, 2"},
			{down.Limit(3).Select(rank), "rank: 1; 1; 3"},
			{down.Limit(3).OrderBy(Desc(k)).Limit(3).OrderBy(Desc(k)).Limit(3).OrderBy(Desc(k)).Limit(3).Select(rank), "rank: 1; 1; 3"},
			{down.With(Lag(i, 1).Expr().As("before")).Select(Col("before"), rank), "before rank: NULL, 1; 3, 1; 7, 3"},
			{down.Filter(Call("RANDOM").Lt(2)).Select(rank), "rank: 1; 1; 3"},
			{d.OrderBy(Desc(i)).OrderBy(Desc(k)).Select(i, rank), "i rank: 7, 1; 3, 1; NULL, 3"},
			{down.Select(rank, Lag(i, 1).Expr().As("before")), "rank before: 1, NULL; 1, 3; 3, 7"},
			{down.LeftJoin(d.Select(k).Distinct(), "k").Filter(rank.Eq(1)).Select(i), "i: 3; 7"},
			{d.OrderBy(Desc(i)).Select(i, Rank().Over(PartitionBy("k"))), "i rank: 7, 1; 3, 2; NULL, 1"},
		}
	})
}

func TestRowsGoIntoMapsAndStructsBackIntoTables(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE visits AS SELECT 4 AS user_id, 9 AS page_views")
	type visit struct{ UserID, PageViews int }
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		RunAll(t, q, "SET dialect = duckdb")
		d, ctx := FromTable(q, "visits").Limit(1), t.Context()
		must(FromStructs(q, must(Collect[visit](d.Collect(ctx)))).InsertInto(ctx, "visits"))
		twice := d.Select(Col("user_id")).With(Lit(1).As("page_views"), Lit(2).As("page_views"))
		got := fmt.Sprint(
			must(Collect[map[string]int](d.Collect(ctx))),
			must(Collect[map[string]any](d.Drop("user_id").Collect(ctx))),
			must(Collect[visit](twice.Collect(ctx))),
			must(Collect[int](d.Select(SQLExpr("greatest(5, *COLUMNS('_'))")).Collect(ctx))))
		if want := "[map[page_views:9 user_id:4]] [map[page_views:9]] [{4 2}] [9]"; got != want {
			t.Errorf("on %T:\n got %s\nwant %s", q, got, want)
		}
		if _, err := Collect[visit](d.With(Lit(1).As("user_id_1")).Collect(ctx)); err == nil {
			t.Error("Collect drops a column that the user has named")
		}
	}
	Expect(t, e, "SELECT COUNT(*), SUM(page_views) FROM visits => 3 27\n"+
		"INSERT INTO visits BY NAME SELECT 1 AS userid => error: has no column")
}

func TestARankWithoutKeysWarns(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		rows := must(FromSQL(q, "SELECT i % 2 FROM range(3) r(i) ORDER BY 1").Select(Rank().Expr()).Collect(t.Context()))
		if got := must(Collect[int](rows, nil)); fmt.Sprint(got) != "[1 2 3]" || len(rows.Warnings()) != 1 {
			t.Errorf("on %T: %v, with the warnings %q", q, got, rows.Warnings())
		}
	}
}
