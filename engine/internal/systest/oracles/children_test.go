package oracles

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// family has a parent and two children, with many ties and NULLs. Some parents lack children.
var family = []string{
	"CREATE TABLE c AS SELECT i id, NULLIF(i % 4, 3) region FROM range(14) r(i)",
	`CREATE TABLE p AS SELECT i id, NULLIF(i * 7 % 11, 4) c, NULLIF(i * i % 7, 2) t, IF(i % 5 = 0, NULL, 's' || i * i % 9) s,
		DATE '2024-01-01' + NULLIF(i * 3 % 13, 5)::INT d, (i % 17 / 4)::DECIMAL(30, 2) price FROM range(500) r(i)`,
	"CREATE TABLE v AS SELECT id, NULLIF(id * 5 % 12, 7) + 1 c, t, s, d, price FROM p WHERE id < 450",
}

const twoChildren = " FROM c {LEFT|} JOIN p ON p.c = c.id {LEFT|} JOIN v ON v.c = c.id GROUP BY 1"

// ofChild has aggregates of the child @ whose results do not depend on the order of the rows.
const ofChild = "{ARG_MAX(@.s, @.id)|MIN_BY(@.d, @.id)|ARG_MAX(@.price, @.id) FILTER (WHERE @.t > 1)|ARG_MAX(@.t, @.t)|ARG_MIN(@.s, @.id RESPECT NULLS)|" +
	"FIRST(@.s ORDER BY @.id DESC)|LAST(@.d ORDER BY @.id RESPECT NULLS)|ARG_MAX(COALESCE(@.t, 9), COALESCE(@.id, 1000))|ANY_VALUE(@.c > -1)|" +
	"LIST_SORT(LIST(DISTINCT @.s))|LIST(DISTINCT @.d ORDER BY @.d)|LIST(DISTINCT @.price ORDER BY @.price DESC) FILTER (WHERE @.t > 1)|" +
	"STRING_AGG(DISTINCT @.s, '' ORDER BY @.s)|BIT_AND(@.id)|BIT_OR(@.t)|BOOL_OR(@.t > 3)|APPROX_COUNT_DISTINCT(@.id)|SUM(DISTINCT @.id)|" +
	"COUNT(DISTINCT @.id)|SUM(@.t)}"

// isGrouped reports whether a plan has an aggregate below a join, perhaps one with only keys.
func isGrouped(plan string) bool {
	_, below, _ := strings.Cut(strings.ToLower(plan), "join")
	return strings.Contains(below, "aggregate") || strings.Contains(below, "distinct by")
}

func TestChildrenAreAggregatedEarlyIfRepeatsDoNotCount(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, family...), NewRand(*seed)
	for range testsize.Of(15, 60, 1000) {
		of := func(child string) string { return strings.ReplaceAll(Choose(r, ofChild), "@", child) }
		q := Choose(r, "SELECT {c.id|region}, "+of("p")+" a, "+of("v")+" b{||, COUNT(*) n|, "+of("p")+" z}"+twoChildren)
		g.checkInMemory(t, q, q)
		if text := g.explain(t, q); !isGrouped(text) {
			t.Errorf("%s\n%s", q, text)
		}
	}
}

func TestCostlyKeysOfChildrenChangeNoResult(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, family...), NewRand(*seed)
	for range testsize.Of(15, 60, 300) {
		of := func(child string) string { return strings.ReplaceAll(Choose(r, ofChild), "@", child) }
		on := func(child string) string {
			key := Choose(r, "{CONCAT('k', @)|CAST(@ AS VARCHAR)|SUBSTRING(CAST(@ AS VARCHAR), 1, 1)|COALESCE(CAST(@ AS VARCHAR), '3')}")
			return strings.ReplaceAll(key, "@", child+".c") + " = " + strings.ReplaceAll(key, "@", "c.id")
		}
		q := Choose(r, "SELECT {c.id|region}, "+of("p")+" a, "+of("v")+" b{|, COUNT(*) n|, AVG(p.t) m} FROM c "+
			"{LEFT|} JOIN p ON "+on("p")+" {LEFT|} JOIN v ON "+on("v")+" GROUP BY 1")
		g.checkInMemory(t, q, q)
	}
}

func TestAnEarlyAggregateKeepsTheSignOfZero(t *testing.T) {
	t.Parallel()
	g := newRig(t, 70,
		"CREATE TABLE z AS SELECT i % 3 k, CAST(IF(i % 2 = 0, '0.0', '-0.0') AS DOUBLE) f FROM range(3000) r(i)",
		"CREATE TABLE l AS SELECT k, [f] fs, {'f': f} st FROM z",
		"CREATE TABLE d AS SELECT i % 3 k, IF(i < 3, 'x-0.0', 'x0.0') s, -1 - i n FROM range(30) r(i)")
	for _, q := range []string{
		"SELECT n, COUNT(*) FROM d JOIN z ON d.k = z.k AND s >= CONCAT('x', f) GROUP BY 1",
		"SELECT n, COUNT(*) FROM d LEFT JOIN z ON d.k = z.k AND s >= CONCAT('x', f * 2) GROUP BY 1",
		"SELECT n, COUNT(*) FROM d JOIN z ON d.k = z.k AND ATAN2(f, n) > 0 GROUP BY 1",
		"SELECT CONCAT(s, f), COUNT(*) FROM d JOIN z USING (k) GROUP BY 1",
		"SELECT n, COUNT(*) FROM d JOIN z ON d.k = z.k AND (SELECT MAX(ATAN2(f, n - i)) FROM range(2) r(i)) > 0 GROUP BY 1",
		"SELECT CONCAT(s, fs), COUNT(*) FROM d JOIN l USING (k) GROUP BY 1",
		"SELECT CONCAT(s, st), COUNT(*) FROM d JOIN l USING (k) GROUP BY 1",
		"SELECT n, COUNT(DISTINCT CONCAT(s, f)) FROM d JOIN z USING (k) GROUP BY 1",
		"SELECT n, COUNT(DISTINCT CONCAT('x', f)), COUNT(DISTINCT s) FROM d JOIN z USING (k) GROUP BY 1",
	} {
		g.checkInMemory(t, q, q)
	}
	const compares = "SELECT n, COUNT(*) FROM d JOIN z ON d.k = z.k AND f * 2 > n GROUP BY 1"
	if text := g.explain(t, compares); !isGrouped(text) {
		t.Errorf("%s\n%s", compares, text)
	}
}

// The second join tests the distinct values of its left side, which puts a projection above it.
func TestAggregatesPassAFilterAndAProjection(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, family...), NewRand(*seed)
	moved := 0
	for range testsize.Of(8, 20, 60) {
		q := Choose(r, "SELECT c.region, {COUNT(*)|COUNT(v.id)|SUM(v.t)|COUNT(DISTINCT c.id)}, {SUM(p.t)|MIN(v.s)|COUNT(v.c)} "+
			"FROM c JOIN c twin ON twin.id = c.id LEFT JOIN (p {LEFT|} JOIN v ON v.c = p.c) ON (c.id * twin.id + p.c) % 13 = 0 "+
			"WHERE {p.t IS NULL OR c.id > 5|COALESCE(p.t, 0) < 2|COALESCE(v.t, c.id) > 1} GROUP BY 1")
		g.checkInMemory(t, q, q)
		if text := g.explain(t, q); strings.Contains(text, "<=>") && strings.Count(text, "Aggregate") > 1 {
			moved++
		}
	}
	if moved == 0 {
		t.Error("no aggregate has moved below a join")
	}
}

func TestThreeChildrenGiveTheResultsOfEachAlone(t *testing.T) {
	t.Parallel()
	e, r := OpenEngine(t, Options{}), NewRand(*seed)
	RunAll(t, e, family...)
	for range testsize.Of(5, 25, 500) {
		of := func(child string) string { return strings.ReplaceAll(Choose(r, ofChild), "@", child) }
		key, joins := Choose(r, "{c.id|region}"), " FROM c"
		aggs, alone := make([]string, 3), make([]string, 3)
		for i, child := range []string{"p", "v", "w"} {
			join := " LEFT JOIN " + []string{"p", "v", "v w"}[i] + " ON " + child + ".c = c.id"
			for aggs[i] == "" || strings.HasPrefix(aggs[i], "SUM("+child) { // a sum counts repeats
				aggs[i] = of(child)
			}
			aggs[i] += " " + child + "x"
			joins, alone[i] = joins+join, "(SELECT "+key+" k, "+aggs[i]+" FROM c"+join+" GROUP BY 1) "+child
		}
		q := "SELECT " + key + " k, " + strings.Join(aggs, ", ") + joins + " GROUP BY 1"
		want := Text(t, e, "SELECT p.k, px, vx, wx FROM "+strings.Join(alone, ", ")+" WHERE p.k <=> v.k AND p.k <=> w.k", true)
		if got := Text(t, e, q, true); got != want || strings.Contains(want, "error") {
			t.Errorf("%s\n%.300s\nwant %.300s", q, got, want)
		}
	}
}

func TestAggregatesOfAChildSeeItsRowsInTheirOrder(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, family...), NewRand(*seed)
	for range testsize.Of(8, 40, 400) {
		const agg = "{ARG_MAX(p.s, p.t)|ARG_MIN(p.id, p.d)|FIRST(p.s)|LAST(p.s RESPECT NULLS)|FIRST(p.id ORDER BY p.t)|" +
			"LIST(DISTINCT p.s)|STRING_AGG(DISTINCT p.s)}"
		list := Choose(r, "SELECT c.id, "+agg+" a, "+agg+" b")
		q := "SELECT id, a, b FROM (" + list + ", ARG_MAX(v.s, v.t) x FROM c LEFT JOIN p ON p.c = c.id LEFT JOIN v ON v.c = c.id GROUP BY 1) " +
			"WHERE x IS NULL OR x > ''"
		if got, want := Text(t, g.one, q, true), Text(t, g.plain, list+" FROM c LEFT JOIN p ON p.c = c.id GROUP BY 1", true); got != want {
			t.Errorf("%s\n%s\nwant\n%s", q, got, want)
		}
	}
}

func TestAggregatesWithTiesPickOneRowOfAChild(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, family...), NewRand(*seed)
	for range testsize.Of(8, 40, 400) {
		pick := Choose(r, "{ARG_MAX(@, p.t RESPECT NULLS)|FIRST(@ RESPECT NULLS)|LAST(@ RESPECT NULLS)|FIRST(@ ORDER BY p.t RESPECT NULLS)}")
		of := func(x string) string { return strings.Replace(pick, "@", x, 1) }
		groups := Choose(r, "SELECT {c.id|region} k, "+of("p.id")+" id, "+of("p.s")+" s, "+of("p.d")+" d, ARG_MAX(v.s, v.t) x"+twoChildren)
		g.checkInMemory(t, "SELECT COUNT(g.x) + COUNT(*) n FROM ("+groups+") g JOIN p USING (id) WHERE NOT (g.s <=> p.s AND g.d <=> p.d)", "SELECT 0 n")
		if first, again := Text(t, g.one, groups, true), Text(t, g.one, groups, true); first != again {
			t.Errorf("%s\n%s\nand then\n%s", groups, first, again)
		}
	}
}

// checkInMemory is check without the run on disk, which takes seconds for several joins.
func (g rig) checkInMemory(t *testing.T, q, reference string) {
	t.Helper()
	want := Text(t, g.plain, reference, true)
	for how, e := range map[string]*Engine{"on one node": g.one, "in a cluster": g.cluster} {
		if got := Text(t, e, q, true); got != want || strings.Contains(want, "error") {
			t.Errorf("%s: %s\n%.300s\nwant %.300s", how, q, got, want)
		}
	}
}
