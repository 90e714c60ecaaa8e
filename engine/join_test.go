package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestJoinsOfDataFramesAnswerAsSQLDoes(t *testing.T) {
	a, row, f := Col("a"), Col("row"), Col("f")
	engines := joinNodes(t)
	for _, c := range []struct {
		name  string
		frame func(t, u *DataFrame) *DataFrame // u is t with half of its rows, and without column f
		sql   string
	}{
		{"by name", func(t, u *DataFrame) *DataFrame { return t.Join(u, "a") }, "t.row, a, t.s, t.f, u.row row_right, u.s s_right FROM t JOIN u USING (a)"},
		{"by two names", func(t, u *DataFrame) *DataFrame { return t.Join(u, "s", "a") }, "t.row, a, s, t.f, u.row row_right FROM t JOIN u USING (a, s)"},
		{"condition", func(t, u *DataFrame) *DataFrame { return t.Join(u, a.Lt(Col("a_right")), row.Ge(Col("row_right"))) },
			"t.*, u.row row_right, u.a a_right, u.s s_right FROM t JOIN u ON t.a < u.a AND t.row >= u.row"},
		{"name and condition", func(t, u *DataFrame) *DataFrame { return t.Join(u, "a", f.Gt(0)) },
			"t.row, a, t.s, t.f, u.row row_right, u.s s_right FROM t JOIN u USING (a) WHERE t.f > 0"},
		{"left", func(t, u *DataFrame) *DataFrame { return t.LeftJoin(u, "a", Col("row_right").Gt(50)) },
			"t.*, u.row row_right, u.s s_right FROM t LEFT JOIN u ON t.a = u.a AND u.row > 50"},
		{"right", func(t, u *DataFrame) *DataFrame { return u.RightJoin(t, "s", row.Gt(50)) },
			"u.row, u.a, t.s, t.row row_right, t.a a_right, t.f FROM u RIGHT JOIN t ON t.s = u.s AND u.row > 50"},
		{"full", func(t, u *DataFrame) *DataFrame { return t.FullJoin(u, "a", row.Gt(90)) },
			"t.row, COALESCE(t.a, u.a) a, t.s, t.f, u.row row_right, u.s s_right FROM t FULL JOIN u ON t.a = u.a AND t.row > 90"},
		{"semi", func(t, u *DataFrame) *DataFrame { return t.SemiJoin(u, "a", row.Lt(Col("row_right"))) }, "* FROM t SEMI JOIN u ON t.a = u.a AND t.row < u.row"},
		{"anti", func(t, u *DataFrame) *DataFrame { return t.AntiJoin(u, "a", row.Lt(Col("row_right"))) }, "* FROM t ANTI JOIN u ON t.a = u.a AND t.row < u.row"},
		{"cross", func(t, u *DataFrame) *DataFrame { return t.CrossJoin(u).Limit(1e6) }, "t.*, u.row row_right, u.a a_right, u.s s_right FROM t, u"},
		{"with itself", func(t, _ *DataFrame) *DataFrame {
			return t.Select(row, a).Join(t.Select(row, a), "a").Join(t.Select(row, a), "a")
		},
			"t.row, t.a, v.row row_right, w.row row_right_right FROM t JOIN t v ON t.a = v.a JOIN t w ON t.a = w.a"},
		{"of pipelines", func(t, u *DataFrame) *DataFrame {
			return t.GroupBy("a").Agg(Count().As("n")).Join(u.OrderBy(Desc(row)).Limit(20), a.Add(1).Eq(Col("a_right"))).GroupBy("s").Agg(Sum(Col("n")))
		}, "x.s, SUM(n) `sum` FROM (SELECT a, COUNT(*) n FROM t GROUP BY a) d JOIN (SELECT * FROM u ORDER BY row DESC LIMIT 20) x ON d.a + 1 = x.a GROUP BY x.s"},
		{"with a Go function", func(t, u *DataFrame) *DataFrame {
			return t.SemiJoin(u, Func2(func(x, y int64) bool { return x == y*y }, a, Col("a_right")))
		}, "* FROM t SEMI JOIN u ON t.a = u.a * u.a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for name, nodes := range engines {
				for _, e := range nodes[:min(2, len(nodes))] {
					wantFields, want := QueryAll(t, e, "SELECT "+c.sql)
					gotFields, got := ReadAll(t, must(c.frame(e.Table("t"), e.Table("u")).Collect(t.Context())), nil)
					if !slices.Equal(gotFields, wantFields) {
						t.Errorf("%s: columns %v, want %v", name, gotFields, wantFields)
					}
					if len(want) == 0 || !slices.Equal(sortedText(got), sortedText(want)) {
						t.Errorf("%s: %d rows %v, want %d rows %v", name, len(got), ShowRows(got), len(want), ShowRows(want))
					}
				}
			}
		})
	}
}

// joinNodes returns clusters with the tables t and u.
func joinNodes(t *testing.T) map[string][]*Engine {
	all := map[string][]*Engine{"one node": {OpenEngine(t, Options{Threads: 2})}, "3 nodes": OpenNodes(t, 3, 2, Options{Threads: 2})}
	table := RandomTable(NewRand(4), 120)
	for _, nodes := range all {
		Core(nodes[0]).ChunkRows = 25
		d := LoadTable(t, nodes[0], "all", WriteSoR(t, table), table.Columns).Select(Col("row"), Col("a"), Col("s"), Col("f"))
		_, err := d.Save(t.Context(), "t")
		if err == nil {
			_, err = d.Filter(Call("%", Col("row"), Lit(2)).Eq(0)).Select(Col("row"), Col("a"), Col("s")).Save(t.Context(), "u")
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func sortedText(rows [][]Value) []string {
	all := make([]string, len(rows))
	for i, r := range rows {
		all[i] = strings.Join(Cells(r), " | ")
	}
	slices.Sort(all)
	return all
}

// Each node joins its part of one side with all of the other.
func TestLocalPartsOfAJoinAreTheWhole(t *testing.T) {
	nodes := joinNodes(t)["3 nodes"]
	for name, join := range map[string]func(d, o *DataFrame) *DataFrame{
		"inner": func(d, o *DataFrame) *DataFrame { return d.Join(o, "a") },
		"left":  func(d, o *DataFrame) *DataFrame { return d.LeftJoin(o, "a") },
		"right": func(d, o *DataFrame) *DataFrame { return o.RightJoin(d, "a") },
		"semi":  func(d, o *DataFrame) *DataFrame { return d.SemiJoin(o, "a") },
		"anti":  func(d, o *DataFrame) *DataFrame { return d.AntiJoin(o, "a") },
	} {
		var parts [][]Value
		for _, e := range nodes {
			_, rows := ReadAll(t, must(join(e.Table("t"), e.Table("u")).Local().Collect(t.Context())), nil)
			parts = append(parts, rows...)
		}
		_, want := ReadAll(t, must(join(nodes[0].Table("t"), nodes[0].Table("u")).Collect(t.Context())), nil)
		if len(want) == 0 || !slices.Equal(sortedText(parts), sortedText(want)) {
			t.Errorf("%s: %d rows, want %d", name, len(parts), len(want))
		}
	}
	if _, err := nodes[0].Table("t").FullJoin(nodes[0].Table("u"), "a").Local().Collect(t.Context()); err == nil || !strings.Contains(err.Error(), "full join has no parts") {
		t.Errorf("a full join: %v", err)
	}
}

func TestFoldsOverJoins(t *testing.T) {
	for name, nodes := range joinNodes(t) {
		d := nodes[0].Table("t").Join(nodes[0].Table("u"), "a")
		_, want := QueryAll(t, nodes[0], "SELECT COUNT(*) FROM t JOIN u USING (a)")
		n, err := countRows.Run(t.Context(), d, struct{}{})
		if err != nil || int64(n) != want[0][0].Int {
			t.Errorf("%s: a fold counts %d rows, %v, want %v", name, n, err, want)
		}
		set, err := d.CollectSet(t.Context(), "row_right")
		if err != nil || set.Len() == 0 {
			t.Errorf("%s: CollectSet gives %v, %v", name, set, err)
		}
	}
}

func TestMistakesInJoinsAreReported(t *testing.T) {
	e := OpenEngine(t, Options{})
	d := must(e.FromSlices(t.Context(), "t", Slice("x", []int64{1}), Slice("s", []string{"a"})))
	o := must(e.FromSlices(t.Context(), "u", Slice("x", []string{"1"}), Slice("y", []int64{1}), Slice("s_right", []string{"b"})))
	for _, c := range []struct {
		frame *DataFrame
		want  string
	}{
		{d.Join(o), "CrossJoin"},
		{d.Join(o, 7), "not int"},
		{d.Join(o, "s"), `Join: no column "s"`},
		{d.SemiJoin(o, "y"), `SemiJoin: no column "y"`},
		{d.Join(o, "x"), "Join: cannot compare INT with STRING (at x, x_right)"},
		{d.Join(d, Col("x").Eq(Col("x"))), `Join: the condition uses no column of the right side; they are called ["x_right" "s_right"] here`},
		{d.LeftJoin(o, Col("y").Gt(1)), `no column of the left side; they are called ["x" "s"]`},
		{d.Join(o, Col("x")), `x is INT, not a condition; to join on a column that both sides have, give its name: "x"`},
		{d.FullJoin(o, Col("x_left").Eq(1)), `"x_right"`},
		{d.AntiJoin(o, Col("y")), "not a condition"},
	} {
		if _, err := c.frame.Collect(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("error %v, want one with %q", err, c.want)
		}
	}
	// Names that are taken already.
	columns, _ := ReadAll(t, must(d.LeftJoin(o.With(Col("y").As("s")), Col("x").Eq(Col("y"))).Collect(t.Context())), nil)
	if want := "[{x INT} {s STRING} {x_right STRING} {y INT} {s_right STRING} {s_right_right INT}]"; fmt.Sprint(columns) != want {
		t.Errorf("columns %v, want %v", columns, want)
	}
}

func TestJoinsWithoutAConditionAreWarnedOf(t *testing.T) {
	e := Large(t, 1000, Options{})
	for query, want := range map[string]string{
		"SELECT * FROM t a JOIN t b JOIN t c JOIN t d":                                           "warning: a join without a condition makes about 1e+12 rows: is an ON missing?",
		"SELECT a.row, COUNT(*) FROM t a JOIN t b JOIN t c JOIN t d USING (text) GROUP BY a.row": "",
		"SELECT * FROM t a JOIN t b JOIN t c JOIN t d LIMIT 5":                                   "",
		"SELECT * FROM t a, t b, t c, t d WHERE a.row = b.row AND c.row = b.row AND d.row < 5":   "",
		"SELECT * FROM t a JOIN t b":                                                             "",
	} {
		if got := Text(t, e, "EXPLAIN "+query, false); !strings.Contains(got, want) || want == "" && strings.Contains(got, "warning") {
			t.Errorf("%s: %s", query, got)
		}
	}
}
