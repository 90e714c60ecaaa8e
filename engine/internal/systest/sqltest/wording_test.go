package sqltest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// skewedTables have 2,000 clients, of which the first ones have most purchases and tickets.
var skewedTables = []string{
	"CREATE TABLE client AS SELECT i AS id, 'name ' || i AS name, i % 97 AS town FROM range(2000) r(i)",
	`CREATE TABLE purchase AS SELECT i AS id, FLOOR(2000 * POW(i * 611953 % 10007 / 10007, 4))::BIGINT AS client, i * 31 % 997 AS cents,
		TIMESTAMP '2023-01-01' + TO_SECONDS(i * 7919 % 8009 * 3600) AS placed, [i % 7, i % 50, i % 50] AS tags FROM range(8000) r(i)`,
	"CREATE TABLE ticket AS SELECT i AS id, FLOOR(2000 * POW(i * 350377 % 10007 / 10007, 4))::BIGINT AS client, i % 5 AS stars FROM range(3000) r(i)",
	"CREATE TABLE visit AS SELECT IF(i % 9 = 0, 0, 1 + i * 7919 % 9001) AS device, IF(i % 9 = 0, -1, i % 2000) AS client FROM range(6000) r(i)",
	"CREATE TABLE setup AS SELECT IF(i % 5 = 0, 0, 1 + i * 104729 % 9001) AS device, i AS id FROM range(1500) r(i)",
	"CREATE TABLE days AS FROM (VALUES (DATE '2023-02-01'), (DATE '2023-03-01')) v(day)",
}

func openDuckDB(t *testing.T, statements ...string) *Engine {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, statements...)
	return e
}

// largestOperator returns the most rows that an operator of a query returns, and the plan.
func largestOperator(t *testing.T, e *Engine, q string) (most int64, text string) {
	for _, row := range RowsOf(t, e, "EXPLAIN ANALYZE "+q) {
		most, text = max(most, row[1].Int), text+row[0].Str+"\n"
	}
	return most, text
}

// As they are written, most of these queries make over 100,000 pairs of rows.
func TestThePlanDoesNotDependOnTheWording(t *testing.T) {
	t.Parallel()
	plain, one := openDuckDB(t, skewedTables...), openDuckDB(t, skewedTables...)
	Core(plain).Optimize = func(n plan.Node) plan.Node { return n }
	nodes := OpenNodes(t, 3, 2, Options{Dialect: "duckdb"})
	for _, s := range skewedTables {
		CreateOn(t, s, 1500, nodes[0])
	}
	const children = " FROM client c LEFT JOIN purchase p ON p.client = c.id LEFT JOIN ticket t ON t.client = c.id"
	for _, c := range []struct{ sql, inPlan, notInPlan string }{
		{sql: "SELECT COUNT(*), MAX(stars) FROM purchase LEFT JOIN ticket USING (client) JOIN days ON placed::DATE = day"},
		{sql: `WITH v AS (SELECT placed, cents / 100 AS euros, stars FROM purchase JOIN ticket USING (client))
			SELECT MEDIAN(euros + stars) FROM v JOIN days ON placed::DATE = day`},
		{sql: `SELECT MEDIAN(cents + stars) FROM purchase p JOIN ticket USING (client)
			WHERE NOT EXISTS (FROM client c WHERE c.id = p.client AND town < 90)`},
		{sql: "SELECT c.id, name, MAX(cents), AVG(stars), SUM(cents), COUNT(*)" + children + " GROUP BY ALL", notInPlan: "Aggregate .* by .*name"},
		{sql: "SELECT c.id, name, COUNT(DISTINCT p.id), COUNT(DISTINCT t.stars)" + children + " GROUP BY ALL"},
		{sql: "SELECT town, COUNT(DISTINCT p.id), COUNT(DISTINCT t.id), SUM(COALESCE(stars, 1))" + children + " GROUP BY ALL"},
		{sql: "SELECT DISTINCT town" + children, notInPlan: "(?i)join"},
		{sql: "SELECT SUM(cents) FROM purchase p LEFT JOIN client c ON c.id = p.client", notInPlan: "(?i)join"},
		{sql: "SELECT MEDIAN(s.id + town) FROM setup s JOIN visit v USING (device) JOIN client c ON c.id = v.client"},
		{sql: "SELECT id, MD5(cents::TEXT) FROM purchase ORDER BY cents * client DESC, id LIMIT 5", inPlan: "^Project id, MD5"},
		{sql: `SELECT id, (SELECT COUNT(*) FROM purchase q WHERE q.client = p.client AND q.cents < p.cents)
			FROM purchase p ORDER BY client DESC, id LIMIT 5`},
		{
			sql:       "SELECT SUM(cents) FROM purchase p WHERE placed = (SELECT MAX(placed) FROM purchase q WHERE q.client = p.client)",
			notInPlan: `Project.* AS TIMESTAMP`,
		},
		{sql: "SELECT SUM(cents + town) FROM purchase JOIN client c ON list_contains(tags, c.id) WHERE cents < 300", inPlan: "Unnest"},
		{sql: "SELECT COUNT(*) FROM purchase WHERE cents < 300 AND NOT EXISTS (FROM client c WHERE c.id = ANY(tags) AND town > 40)", inPlan: "Unnest"},
	} {
		want := Text(t, plain, c.sql, true)
		for _, e := range []*Engine{one, nodes[0]} {
			if got := Text(t, e, c.sql, true); got != want || strings.Contains(got, "error") {
				t.Errorf("%s gives\n%s\nwant\n%s", c.sql, Head(got), Head(want))
			}
			if most, plan := largestOperator(t, e, c.sql); most > 20_000 {
				t.Errorf("%s has %d rows:\n%s", c.sql, most, plan)
			}
		}
		_, plan := largestOperator(t, one, c.sql)
		if !regexp.MustCompile(c.inPlan).MatchString(plan) || c.notInPlan != "" && regexp.MustCompile(c.notInPlan).MatchString(plan) {
			t.Errorf("%s has the plan\n%s", c.sql, plan)
		}
	}
}

func TestAProofOfUniquenessEndsWithItsVersionOfTheTable(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, skewedTables[1], "CREATE TABLE client (id BIGINT, name TEXT, PRIMARY KEY (id) NOT ENFORCED)",
		"INSERT INTO client SELECT i, 'x' FROM range(2000) r(i)")
	const count = "SELECT COUNT(*) FROM purchase p LEFT JOIN client c ON c.id = p.client"
	const groups = "SELECT COUNT(*) FROM (SELECT c.id, name, COUNT(*) FROM client c LEFT JOIN purchase p ON p.client = c.id GROUP BY ALL)"
	last := RowsOf(t, e, "SELECT COUNT(*), MAX(client) FROM purchase WHERE client = (SELECT MAX(client) FROM purchase)")[0]
	twice := fmt.Sprint(8000 + last[0].Int)
	Expect(t, e, strings.NewReplacer("$count", count, "$groups", groups, "$twice", twice, "$id", last[1].String()).Replace(`
		$count => 8000
		$groups => 2000
		INSERT INTO client VALUES ($id, 'y')
		$count => $twice
		$groups => 2001
		UPDATE client SET name = 'x'
		$groups => 2000
		DELETE FROM client WHERE id = $id
		$count => 8000`))
}

func TestPagesOfLookupsAndOfUniqueGroupsKeepTheOrderOfTies(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, append(skewedTables[:3:3], "CREATE TABLE large AS SELECT i * 7919 % 6000 AS id, i AS v FROM range(6000) r(i)")...)
	const groups = "SELECT town, c.id, COUNT(v) AS n%s FROM client c JOIN large USING (id) GROUP BY 1, 2 ORDER BY n"
	for q, second := range map[string]string{
		"SELECT c.id, v FROM client c LEFT JOIN large USING (id) ORDER BY town":                                       "97",
		"SELECT p.id, name FROM purchase p LEFT JOIN client c ON c.id = p.client ORDER BY tags":                       "350",
		"SELECT id FROM (" + fmt.Sprintf(groups, "") + ")":                                                            "97",
		"SELECT id, x FROM (" + fmt.Sprintf(groups, ", (SELECT COUNT(*) FROM ticket WHERE client = c.id) AS x") + ")": "97",
	} {
		all := RowsOf(t, e, q)
		if got := all[1][0].String(); got != second {
			t.Errorf("%s: the second row has %s", q, got)
		}
		for _, page := range []struct{ limit, offset int }{{3, 0}, {5, 3}, {900, 8}, {-1, 1}} {
			text, want := fmt.Sprintf("%s LIMIT %d OFFSET %d", q, page.limit, page.offset), all[page.offset:]
			if page.limit < 0 {
				text = fmt.Sprintf("%s OFFSET %d", q, page.offset)
			} else {
				want = want[:page.limit]
			}
			if err := SameRows(RowsOf(t, e, text), want); err != nil {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}

func TestNoRuleGivesAnExpressionValuesThatAJoinExcludes(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, `CREATE TABLE a AS SELECT i * 1000003 AS k, IF(i % 10 = 0, 'bad', (i % 300)::TEXT) AS s, i % 10 AS z FROM range(50000) r(i)`,
		"CREATE TABLE b AS SELECT i * 1000003 AS k, i % 1000 AS g FROM range(10000) r(i) WHERE i % 10 <> 0",
		"CREATE TABLE c AS SELECT i AS id, i AS g FROM range(300) r(i)",
		"CREATE VIEW v AS SELECT s::INT AS n, 100 // z AS q, g FROM a JOIN b USING (k)",
		"CREATE TABLE m AS SELECT i % 600 AS k, IF(i % 600 < 300, 1, 1e308) AS x FROM range(30000) r(i)")
	Expect(t, e, `
		SELECT COUNT(*) FROM v JOIN c ON v.n = c.id AND v.g = c.g => 1080
		SELECT COUNT(*) FROM v WHERE n > 3 AND q > 0 => 8898
		SELECT COUNT(*) FROM a JOIN b ON a.k = b.k AND s::INT > 3 => 8898
		SELECT SUM(mean) FROM (SELECT id, AVG(x) AS mean FROM c LEFT JOIN m ON k = id GROUP BY id) => 300.0
		SELECT COUNT(*) FROM c LEFT JOIN b ON c.id < 3 AND list_contains([c.id * 4000000000000000000], b.k) => 300`)
}

func TestACastDoesNotOvertakeTheFilterOfAView(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, "CREATE TABLE a AS FROM (VALUES (1, '1'), (2, '1'), (3, 'bad')) v(id, s)")
	Expect(t, e, `
		SELECT COUNT(*) FROM (SELECT a.s FROM a LEFT JOIN a b USING (id) WHERE b.id < 2 OR a.id < 3) WHERE s::INT > 0 => 2
		SELECT COUNT(*) FROM (FROM a WHERE id < 2 OR EXISTS (FROM a b WHERE b.id = a.id + 1)) WHERE s::INT > 0 => 2
		SELECT COUNT(*) FROM (SELECT s FROM a GROUP BY s HAVING COUNT(*) > 1) WHERE s::INT > 0 => 1
		SELECT COUNT(*) FROM (FROM a QUALIFY COUNT(*) OVER (PARTITION BY s) > 1) WHERE s::INT > 0 => 2
		SELECT COUNT(*) FROM (FROM a, UNNEST([id]) u(x) WHERE x < 3) WHERE s::INT > 0 => 2
		SELECT COUNT(*) FROM (FROM (SELECT s, id + RANDOM() / 2 AS r FROM a) WHERE r < 3) WHERE s::INT > 0 => 2`)
}

func TestACastWaitsForAKeyThatALeftJoinSupplies(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, "CREATE TABLE a AS FROM range(3) r(id)",
		"CREATE TABLE b AS SELECT i % 3 AS k, i % 2 AS id FROM range(30000) r(i)",
		"CREATE TABLE c AS FROM (VALUES (0, '1'), (1, '2'), (7, 'bad')) v(id, s)")
	Expect(t, e, `
		SELECT COUNT(*) FROM a LEFT JOIN b ON a.id = b.k JOIN c ON COALESCE(b.id, 0) = c.id AND s::INT > a.id => 15000`)
}

func TestAJoinThatIsSplitAtAnOrCastsOnlyItsMatches(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, "CREATE TABLE a AS SELECT i, i % 4 AS k FROM range(4000) r(i)",
		"CREATE TABLE b AS SELECT i, i % 5 AS k, IF(i % 5 = 4, 'bad', (i % 100)::TEXT) AS s FROM range(2000) r(i)")
	Expect(t, e, `
		SELECT COUNT(*) FROM a JOIN b USING (k) WHERE s::INT > 97 OR a.i = b.i => 20400
		SELECT COUNT(*) FROM b JOIN a USING (k) WHERE s::INT > 97 OR a.i = b.i => 20400
		SELECT COUNT(*) FROM a JOIN b ON a.k = b.k AND s::INT > 0 AND (s::INT = a.i OR a.i = b.i) => 741`)
}

// The texts are too long for the copy of the condition that cannot fail, so it passes all rows.
func TestARoundOfARecursionFindsTheOneRowThatMatchesAnOr(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, "CREATE TABLE t AS FROM range(100, 3100) r(k)",
		"CREATE TABLE seed AS SELECT k, IF(k = 5, '99', '0') AS s FROM range(90) r(k)")
	Expect(t, e, "WITH RECURSIVE w(k, s, d) AS (SELECT k, s, 0 FROM seed UNION ALL SELECT t.k, '99', 1 FROM t "+
		"WHERE NOT EXISTS (FROM w WHERE w.k = t.k OR LENGTH(REPEAT(w.s, 100000)) > 150000) AND EXISTS (FROM w WHERE d = 0)) "+
		"SELECT COUNT(*) FROM w => 90")
}

func TestAgesAreComparedWithoutTheirTexts(t *testing.T) {
	t.Parallel()
	const table = "CREATE TABLE t AS SELECT TIMESTAMP '1990-01-31' + TO_SECONDS(i * 777777) AS born FROM range(2000) r(i)"
	plain, e := openDuckDB(t, table), openDuckDB(t, table)
	Core(plain).Optimize = func(n plan.Node) plan.Node { return n }
	for _, test := range []string{
		"BETWEEN INTERVAL 18 YEAR AND INTERVAL '25 years 30 days'", "< INTERVAL '-3 months'", "= INTERVAL 30 YEAR",
		"> AGE(born, TIMESTAMP '1990-01-01')",
	} {
		q := "SELECT COUNT(*) FROM t WHERE AGE(TIMESTAMP '2020-01-31', born) " + test
		SameAnswer(t, e, plain, q)
		if got := Text(t, e, "EXPLAIN ANALYZE "+q, false); strings.Contains(got, "parsed or formatted") {
			t.Errorf("%s uses texts:\n%s", q, got)
		}
	}
}

func TestExceptOfNestedRowsAgreesWithExceptAll(t *testing.T) {
	t.Parallel()
	e := openDuckDB(t, `CREATE TABLE t AS SELECT i, IF(i % 11 = 0, NULL, [i % 3, NULLIF(i % 2, 0)]) AS l, {'a': i % 4 / 2, 'b': NULLIF(i % 5, 0)} AS s,
		(i % 2)::DECIMAL(30, 2) / 100 + 1000000000000000000000000 AS d, DATE '2020-01-01' + NULLIF(i % 3, 1)::INT AS day FROM range(3000) r(i)`)
	for _, columns := range []string{"l", "l, s, d, day", "i, l, s"} {
		left, right := "SELECT "+columns+" FROM t", "SELECT "+columns+" FROM t WHERE i % 6 < 2 AND i < 2000"
		want := Text(t, e, "("+strings.Replace(left, "SELECT", "SELECT DISTINCT", 1)+") EXCEPT ALL "+right, true)
		if got := Text(t, e, left+" EXCEPT "+right, true); got != want || strings.Count(got, "\n") < 3 {
			t.Errorf("%s: got\n%s\nwant\n%s", columns, Head(got), Head(want))
		}
	}
}
