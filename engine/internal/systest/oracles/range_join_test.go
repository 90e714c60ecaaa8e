package oracles

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// spanTables have NULLs and ties in all columns but id, the extreme INTs in big, and sparse keys in
// far.
var spanTables = []string{
	`CREATE TABLE many AS SELECT i id, NULLIF(h % 4, 3) k, h // 4 % 5 * 1000000007123 far, NULLIF(h % 61, 7) - 20 lo,
		IF(h % 11 = 0, NULL, h % 61 - 20 + IF(i % 29 = 0, 50, h // 61 % 6)) hi, NULLIF(h % 97, 5) / 10 - 3 f, (h % 89 / 4)::DECIMAL(9, 2) price,
		IF(i % 10 = 0, NULL, 'a long prefix ' || h % 43) s, NULLIF(h % 3, 2) = 0 b, DATE '2024-01-20' + NULLIF(h % 9, 4)::INT d,
		TIMESTAMP '2024-01-20 00:00:00' + INTERVAL (NULLIF(h % 53, 9) * 4) HOUR ts,
		CASE h % 7 WHEN 0 THEN 9223372036854775807 WHEN 1 THEN -9223372036854775807 - 1 WHEN 2 THEN NULL ELSE h % 9 END big
		FROM (SELECT i, i * i * 7919 % 100003 h FROM range(260) r(i))`,
	"CREATE TABLE few AS FROM many WHERE id % 5 = 1",
}

// sides has each choice of a build side.
const sides = "{many x @ few y|few x @ many y|many x @ many y}"

var joinConditions = strings.Split(`x.lo ~ y.lo
x.id - 30 BETWEEN y.lo AND y.hi
y.f BETWEEN x.lo AND x.hi
x.lo < y.hi AND y.lo <= x.hi
x.f ~ y.{f|price}
x.s ~ y.s
x.b ~ y.b
x.ts ~ y.{ts|d}
x.big ~ y.big
(x.{big|lo} ~ y.big OR y.big IS NULL)
(x.s IS NULL OR y.s ~ x.s)
ABS(x.lo - y.hi) ~ #
ABS(x.f - y.f) ~ 0.#
# ~ (x.lo {+|-} y.hi) {*|/} #
x.{lo|f|price} - y.{hi|f|price} = {#|0.5}
ABS(x.price - y.price) ~ #.25
ABS(x.lo - y.hi) + ABS(x.f - y.f) {~|=} #
GREATEST(ABS(x.lo - y.lo), ABS(x.hi - y.hi)) {~|=} #
(x.lo - y.lo) * (x.lo - y.lo) + (x.hi - y.hi) * (x.hi - y.hi) {~|=} {25|y.lo}
SQRT(POW(x.f - y.f, 2) + POW(x.lo - y.lo, 2)) {~|=} {#|0.#|x.f}
x.ts - y.ts ~ INTERVAL 8 HOUR
(x.lo = y.hi OR x.s = y.s OR {x|y}.id < #)
{x|y}.lo % # = 0
(x.id + y.id) % # > 0
y.big BETWEEN 0 AND x.id AND y.big * 3 ~ x.lo`, "\n")

func randomJoinCondition(r *rand.Rand) string {
	on := "{||x.k = y.k AND|x.far = y.far AND x.b <=> y.b AND} "
	for _, i := range r.Perm(len(joinConditions))[:1+r.IntN(3)] {
		on += strings.ReplaceAll(joinConditions[i], "~", "{<|<=|>|>=}") + " AND "
	}
	return Choose(r, strings.TrimSuffix(on, " AND "))
}

// rig has the same tables in an engine without an optimizer, in a usual one, and in a cluster.
type rig struct{ plain, one, cluster *Engine }

func newRig(t *testing.T, chunkRows int, tables ...string) rig {
	o := Options{Threads: 2}
	nodes := OpenNodes(t, 3, 2, o)
	g := rig{OpenEngine(t, o), OpenEngine(t, o), nodes[0]}
	for _, table := range tables {
		CreateOn(t, table, chunkRows, g.plain, g.one, g.cluster)
	}
	ForcePlans(nodes)
	Core(g.plain).Optimize = func(n plan.Node) plan.Node { return n }
	return g
}

// check compares the rows of q, in memory, on disk and in the cluster, with those of a reference.
func (g rig) check(t *testing.T, q, reference string) {
	t.Helper()
	want := Text(t, g.plain, reference, true)
	compare := func(how string, e *Engine) {
		if got := Text(t, e, q, true); got != want || strings.Contains(want, "error") {
			t.Errorf("%s: %s\n%.300s\nwant %.300s", how, q, got, want)
		}
	}
	compare("in memory", g.one)
	if !InShare(len(q), 4, 4) {
		return
	}
	compare("in a cluster", g.cluster)
	Core(g.one).Trial = exec.Trial{Spill: 1}
	compare("on disk", g.one)
	Core(g.one).Trial = exec.Trial{}
}

func (g rig) explain(t *testing.T, q string) string { return Text(t, g.one, "EXPLAIN "+q, false) }

func TestRangeJoinsHaveTheRowsOfNestedLoops(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, spanTables...), NewRand(*seed)
	for range testsize.Of(10, 100, 2000) {
		q := "SELECT COUNT(*), SUM(x.id), SUM(y.id), SUM(x.id * y.id % 1009) FROM " + strings.ReplaceAll(sides, "@", Choose(r, "{|LEFT|RIGHT|FULL} JOIN")) + " ON $"
		switch r.IntN(5) {
		case 0:
			q = "SELECT id FROM " + strings.ReplaceAll(sides, "@", Choose(r, "{SEMI|ANTI} JOIN")) + " ON $"
		case 1:
			q = "SELECT id, {EXISTS|lo IN|f > ALL} (SELECT hi FROM {few|many} y WHERE $) e FROM many x"
		}
		q = Choose(r, q)
		on := randomJoinCondition(r)
		g.check(t, strings.Replace(q, "$", on, 1), strings.Replace(q, "$", "COALESCE("+on+", x.id + y.id < 0)", 1))
	}
}

func TestRangeJoinsKeepTheOrderOfTheirSides(t *testing.T) {
	t.Parallel()
	g := newRig(t, 70, spanTables...)
	for _, on := range []string{
		"x.lo < y.hi", "x.f BETWEEN y.lo AND y.hi", "x.far = y.far AND x.s > y.s", "x.s LIKE CONCAT(y.s, '%')",
	} {
		q := "SELECT MD5(STRING_AGG(x.id * 1000 + COALESCE(y.id, 999))) FROM many x LEFT JOIN few y ON "
		g.check(t, q+on, q+"COALESCE("+on+", x.id + y.id < 0)")
	}
}

func TestJoinsOnPatternsHaveTheRowsOfNestedLoops(t *testing.T) {
	t.Parallel()
	const part = `['', 'a', 'A', 'é', '%', '_', '\\', 'b', '!'][1 + `
	const texts = "SELECT i id, i % 2 k, IF(i % 50 = 7, NULL, " + part + "i % 9] || " + part + "i // 9 % 9] || " +
		part + "i * 5 // 7 % 9]) s FROM range(200) r(i)"
	g, r := newRig(t, 70, "CREATE TABLE many AS "+texts, "CREATE TABLE few AS FROM many WHERE id % 3 = 1"), NewRand(*seed)
	for range testsize.Of(20, 100, 2000) {
		from := strings.ReplaceAll(sides, "@", "{|LEFT|RIGHT|FULL|SEMI|ANTI} JOIN")
		q := Choose(r, "SELECT COUNT(*), SUM(x.id * x.id % 1009) FROM "+from+" ON ")
		on := Choose(r, "{|x.k = y.k AND|x.id < y.id AND} {@1 {|NOT} {LIKE|LIKE|ILIKE} {@2|CONCAT(@2, '%')} "+
			"{|ESCAPE '!'|ESCAPE 'é'|ESCAPE ''|ESCAPE '%'}|STARTS_WITH(@1, @2)}")
		columns := [][]string{{"@1", "x.s", "@2", "y.s"}, {"@1", "y.s", "@2", "x.s"}}[r.IntN(2)]
		on = strings.NewReplacer(columns...).Replace(on)
		g.check(t, q+on, q+"COALESCE("+on+", x.id + y.id < 0)")
	}
}

func TestAScalarSubqueryOnDiskStillRefusesASecondRow(t *testing.T) {
	t.Parallel()
	g := newRig(t, 70, spanTables...)
	q := "SELECT id, (SELECT y.id FROM few y WHERE x.id BETWEEN y.id AND y.id + %d) s FROM many x"
	g.check(t, fmt.Sprintf(q, 3), "SELECT id, IF(id % 5 > 0, id // 5 * 5 + 1, NULL) s FROM many")
	Core(g.one).Trial = exec.Trial{Spill: 1}
	if got := Text(t, g.one, fmt.Sprintf(q, 5), false); !strings.Contains(got, "more than one row") {
		t.Error(Head(got))
	}
}

func TestAsOfWithFewLeftRowsSortsOnlyTheNearest(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 70, spanTables...), NewRand(*seed)
	for range testsize.Of(3, 30, 400) {
		near := strings.Replace(Choose(r, "{x.lo ~ y.hi|x.f ~ y.lo|x.ts ~ y.ts|x.d ~ y.ts|x.ts ~ y.d|x.s ~ y.s|x.big ~ y.big|x.price ~ y.price}"), "~", "{<|<=|>|>=}", 1)
		q := Choose(r, "SELECT x.id l, y.id r FROM few x ASOF {|LEFT} JOIN many y ON "+near+" {|AND x.k <=> y.k|AND x.far = y.far} {|AND y.id > #|AND x.b}")
		g.check(t, q, q+" AND x.id + y.id <> -1") // which looks at all pairs
	}
	if text := g.explain(t, "FROM many x ASOF JOIN many y USING (k, ts) WHERE x.id < 9"); !strings.Contains(text, "Nearest rows") {
		t.Error(text)
	}
}

// These would look at 10^10 pairs of rows.
func TestLargeJoinsWithoutSelectiveKeysEnd(t *testing.T) {
	t.Parallel()
	e, n := OpenEngine(t, Options{Threads: 2}), testsize.Of(4000, 100_000, 400_000)
	QueryAll(t, e, fmt.Sprintf("CREATE TABLE t AS SELECT i, i * 7919 %% %d v, i %% 2 k, NULLIF(i, 0) gap FROM range(%[1]d) r(i)", n))
	for from, want := range map[string]int{
		"t x JOIN t y ON x.i <> y.i AND x.v < y.v + 2 AND y.v < x.v + 2":                 2*n - 2,
		"t x LEFT JOIN t y ON x.k = y.k AND ABS(x.i - y.i) < 3":                          3*n - 4,
		"t x JOIN t y ON x.i = y.v OR x.i = y.v + 1":                                     2*n - 1,
		"t x SEMI JOIN t y ON x.v < y.v AND x.k <> y.k WHERE x.i < 2000 AND x.v % 2 = 0": 1000,
		"t x WHERE gap NOT IN (SELECT -v FROM t y WHERE x.k = y.k)":                      n - 1,
		"t x JOIN t y ON x.v - y.v = 1":                                                  n - 1,
		"t x JOIN t y ON ABS(x.i - y.i) + ABS(x.v - y.v) < 2":                            n,
		"t x, t y, range(2) m(d) WHERE x.k = y.k AND y.i = x.i + 2 * d":                  2*n - 2,
		"t x JOIN t y USING (k) HAVING AVG(x.v) = AVG(y.i)":                              n * n / 2,
	} {
		if _, rows := QueryAll(t, e, "SELECT COUNT(*) FROM "+from); rows[0][0].Int != int64(want) {
			t.Errorf("%s has %v rows, want %d", from, rows, want)
		}
	}
}

func TestBandsInTwoDimensionsHaveTheRowsOfNestedLoops(t *testing.T) {
	t.Parallel()
	g, r := newRig(t, 300, `CREATE TABLE p AS SELECT i id, i % 2 * 1000000007123 k, NULLIF(i * 7919 % 1009, 5) a,
		NULLIF(i * i * 31 % 997, 4) / 4 b FROM range(700) r(i)`), NewRand(*seed)
	for range testsize.Of(2, 6, 60) {
		on := Choose(r, "{|x.k = y.k AND|x.id < y.id AND} {ABS(x.a - y.a) < 1## AND ABS(x.b - y.b) <= 1#|"+
			"x.a BETWEEN y.a - 200 AND y.a + y.id % 50 AND x.b BETWEEN y.b AND y.b + 20 + y.id % 9}")
		q := Choose(r, "{SELECT MD5(STRING_AGG(x.id * 1000 + COALESCE(y.id, 999))) FROM p x LEFT JOIN p y|"+
			"SELECT COUNT(*), SUM(x.id * y.id) FROM p x {|FULL} JOIN p y|SELECT id FROM p x {SEMI|ANTI} JOIN p y} ON ")
		on += " AND (x.id + y.id) % 7 = 3"
		g.check(t, q+on, q+"COALESCE("+on+", x.id + y.id < 0)")
	}
}
