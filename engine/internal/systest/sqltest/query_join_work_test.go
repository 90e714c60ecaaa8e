package sqltest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// testsAllPairs matches the joins of these tests that have neither a key nor a range.
var testsAllPairs = regexp.MustCompile(`^ *Cross join|(?i:join) on [^=<>]*(LIKE|REGEXP)[^=<>]*$`)

// largestStep runs a query, and returns the most rows that an operator has returned, or pairs that
// a join has tested.
func largestStep(t *testing.T, e *Engine, query string) (most int64) {
	operators := RowsOf(t, e, "EXPLAIN ANALYZE "+query)
	depth := func(i int) int { return len(operators[i][0].Str) - len(strings.TrimLeft(operators[i][0].Str, " ")) }
	for i, operator := range operators {
		most = max(most, operator[1].Int)
		if !testsAllPairs.MatchString(operator[0].Str) {
			continue
		}
		pairs := int64(1)
		for k := i + 1; k < len(operators) && depth(k) > depth(i); k++ {
			if depth(k) == depth(i+1) {
				pairs *= operators[k][1].Int
			}
		}
		most = max(most, pairs)
	}
	return most
}

// However these queries are worded, no step of theirs is much larger than their largest table.
func TestWordingsOfJoinsTakeLinearWork(t *testing.T) {
	t.Parallel()
	const sales = 20_000
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e,
		fmt.Sprintf(`CREATE TABLE sale AS SELECT i AS id, i * 7 %% 100 AS store, i %% 97 AS amount, NULLIF(i %% 20, 3) AS promo,
			DATE '2024-01-01' + (i // 100)::INTEGER AS day FROM range(%d) r(i)`, sales),
		"CREATE TABLE store AS SELECT i AS id, (1000 + i % 80)::TEXT AS zip, '/' || i % 60 || '/' || i AS path FROM range(100) r(i)",
		"CREATE TABLE promo AS SELECT i AS id, 'p' || i % 4 AS name FROM range(20) r(i)",
		"CREATE TABLE town AS SELECT 1000 + i AS zip, 'state ' || i % 8 AS state FROM range(80) r(i)",
		"CREATE TABLE region AS SELECT '/' || i || '/%' AS pattern, '^/' || i || '/' AS re, 'team ' || i % 9 AS team FROM range(60) r(i)",
		"CREATE TABLE rate AS SELECT i AS id, DATE '2024-01-01' + i::INTEGER AS day, 100 + i % 37 AS percent FROM range(200) r(i)")
	const sold, latest = " FROM sale x JOIN store s ON s.id = x.store ", "FROM rate r WHERE r.day <= x.day"
	for _, query := range []string{
		"SELECT state, name, median(amount)" + sold + "LEFT JOIN promo p ON p.id = x.promo JOIN town t ON t.zip = s.zip::INTEGER GROUP BY ALL",
		"SELECT state, median(amount)" + sold + "JOIN town t ON t.zip::TEXT = lower(s.zip) || '' GROUP BY ALL",
		"WITH v AS (SELECT zip::INTEGER AS zip, amount" + sold + ") SELECT state, median(amount) FROM v JOIN town USING (zip) GROUP BY ALL",
		"SELECT median(amount) FROM town t, store s, sale x WHERE t.zip = s.zip::INTEGER AND s.id = x.store",
		"SELECT median(amount)" + sold + "WHERE NOT EXISTS (FROM region WHERE path LIKE pattern AND team <> 'team 1')",
		"SELECT median(amount)" + sold + "WHERE EXISTS (FROM region WHERE regexp_matches(path, re))",
		"SELECT team, median(amount) FROM store s LEFT JOIN region ON path LIKE pattern JOIN sale x ON s.id = x.store GROUP BY ALL",
		"SELECT team, median(amount)" + sold + "LEFT JOIN region ON path LIKE pattern GROUP BY ALL",
		"SELECT team, median(amount)" + sold + "LEFT JOIN region ON regexp_matches(path, re) GROUP BY ALL",
		"SELECT team, median(amount)" + sold + "JOIN region ON regexp_matches(path, re) GROUP BY ALL",
		"SELECT (SELECT team FROM region WHERE path LIKE pattern), median(amount)" + sold + "GROUP BY 1",
		"SELECT sum(amount) FROM store s JOIN sale x ON x.id = (SELECT id FROM sale WHERE store = s.id ORDER BY day DESC LIMIT 1)",
		"SELECT sum(amount * (SELECT percent " + latest + " ORDER BY day DESC LIMIT 1)) FROM sale x",
		"SELECT sum((SELECT amount FROM sale r WHERE r.store = x.store AND r.id < x.id ORDER BY id DESC LIMIT 1)) FROM sale x",
		"SELECT sum((SELECT x.amount // percent " + latest + " AND 1000 // percent > 1 ORDER BY day DESC LIMIT 1)) FROM sale x",
		"SELECT sum(v) FROM sale x, LATERAL (SELECT x.amount * percent AS v " + latest + " ORDER BY day DESC LIMIT 1)",
		"SELECT sum(amount * (SELECT arg_max(percent, day) " + latest + ")) FROM sale x",
		"SELECT sum(x.amount) FROM sale x JOIN sale y ON y.store = x.store AND y.id = (SELECT max(id) FROM sale WHERE store = y.store AND id < x.id)",
		"SELECT sum(CASE WHEN amount > 9 THEN (SELECT length(team) FROM region WHERE path LIKE pattern) END)" + sold,
		"SELECT count(CASE WHEN amount > 9 AND EXISTS (FROM region WHERE regexp_matches(path, re)) THEN 1 END)" + sold,
		"SELECT sum(amount * percent) FROM sale x JOIN rate ON rate.day = (SELECT max(day) " + latest + ")",
		"SELECT sum(amount * percent) FROM sale x JOIN rate ON rate.id = (SELECT id " + latest + " ORDER BY day DESC LIMIT 1)",
	} {
		if most := largestStep(t, e, query); most > 2*sales {
			t.Errorf("%s has a step of %d rows:\n%s", query, most, Text(t, e, "EXPLAIN ANALYZE "+query, false))
		}
	}
}

func TestAKeyThatWarnsAndCanFailIsJoinedEarly(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE sale AS SELECT i % 100 AS store, i AS amount FROM range(50000) r(i)",
		"CREATE TABLE store AS SELECT i AS id, IF(i = 7, 'web', i::TEXT) AS zip FROM range(100) r(i)",
		"INSERT INTO store VALUES (100, '9223372036854775807')",
		"CREATE TABLE town AS SELECT 2 * i AS zip, i AS state FROM range(100) r(i)")
	const query = "SELECT COUNT(DISTINCT amount) FROM sale JOIN store s ON s.id = store " +
		"JOIN town t ON t.zip = s.zip::INTEGER * 2 WHERE state = 3"
	if most := largestStep(t, e, query); most > 1000 {
		t.Errorf("a step has %d rows:\n%s", most, Text(t, e, "EXPLAIN ANALYZE "+query, false))
	}
	if got := Text(t, e, query, false); !strings.Contains(got, "\n500\n") || strings.Count(got, "NULL for 1 value, 'web'") != 1 {
		t.Errorf("want 500, and one warning of 'web':\n%s", got)
	}
	RunAll(t, e, "INSERT INTO sale VALUES (100, 1)")
	if got := Text(t, e, query, false); !strings.Contains(got, "overflow") {
		t.Errorf("want an overflow:\n%s", got)
	}
}

func TestALongConditionWaitsForTheJoinsThatLeaveFewPairs(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e,
		"CREATE TABLE p AS SELECT i AS id, '/' || i % 200 || '/item' || i AS path, 'b' || i % 58 AS brand FROM range(2000) r(i)",
		"CREATE TABLE s AS SELECT i AS id, '/' || i || '/%' AS pattern FROM range(200) r(i)",
		"CREATE TABLE v AS SELECT i % 2000 AS product, i AS seconds FROM range(30000) r(i)")
	var pairs []string
	for i := range 200 {
		pairs = append(pairs, fmt.Sprintf("('%d', %d)", i*7, i%58))
	}
	query := `SELECT min(a.brand), arg_max(s.id, s.id), sum(total) FROM p a
		JOIN s ON starts_with(a.path, rtrim(pattern, '%')) JOIN p b ON b.path LIKE pattern || 'item%'
		JOIN (SELECT product, sum(seconds) % 100 AS total FROM v GROUP BY 1) ON product = b.id
		WHERE (a.id::TEXT, substring(a.brand, 2)::INT) IN (` + strings.Join(pairs, ", ") + ") OR product < 500"
	for _, operator := range RowsOf(t, e, "EXPLAIN ANALYZE "+query) {
		if rows := operator[1].Int; rows > 100_000 {
			t.Errorf("%d rows of %.100s", rows, operator[0].Str)
		}
	}
}

func TestAnOrThatWarnsBecomesJoinsWithKeys(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e,
		"CREATE TABLE a AS SELECT IF(i % 100 = 7, 'x', (i % 300)::TEXT) s, 'c' || i % 500 AS t FROM range(3000) r(i)",
		"CREATE TABLE b AS SELECT i AS id, 'c' || i AS t FROM range(300) r(i)")
	for _, from := range []string{
		"a JOIN b ON b.id = a.s::INT OR a.t = b.t",
		"a LEFT JOIN b ON a.t = b.t OR b.id = a.s::INT",
		"a JOIN (SELECT *, t::INT AS unread FROM b) b ON b.id = a.s::INT OR a.t = b.t",
	} {
		query := "SELECT count(*) FROM " + from
		if shown := Text(t, e, "EXPLAIN "+query, false); strings.Contains(shown, " OR ") {
			t.Errorf("a join tests all pairs:\n%s", shown)
		}
		if got := Text(t, e, query, false); !strings.Contains(got, "NULL for 30 values") {
			t.Errorf("%s gives %s, want a warning of 30 values", query, got)
		}
	}
	for _, guarded := range []string{
		"SELECT count(*) FROM a JOIN b ON a.s <> 'x' AND b.id = a.s::INT OR a.t = b.t",
		"SELECT count(*) FROM a LEFT JOIN b ON a.s <> 'x' AND (b.id = a.s::INT OR a.t = b.t)",
		"SELECT count(*) FROM b RIGHT JOIN a ON a.s <> 'x' AND (b.id = a.s::INT OR a.t = b.t)",
	} {
		if got := Text(t, e, guarded, false); strings.Contains(got, "NULL for") {
			t.Errorf("%s gives %s, want no warning", guarded, got)
		}
	}
}

// Each of the joins that replace an OR reads both sides, but a value counts only once.
func TestAnOrBecomesJoinsWithKeysThoughASideWarns(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e,
		"CREATE TABLE a AS SELECT IF(i % 100 = 7, 'x', (i % 300)::TEXT) s, 'c' || i % 500 AS t, i FROM range(3000) r(i)",
		"CREATE TABLE b AS SELECT i AS id, 'c' || i AS t FROM range(3000) r(i)")
	const side = "(SELECT i, t, max(s::INT) AS n FROM a GROUP BY i, t) a"
	warning := regexp.MustCompile(`NULL for (at least )?30 values`)
	joinOnOr := regexp.MustCompile(`(?i)join on .* OR `)
	for _, from := range []string{
		side + " JOIN b ON b.id = a.n OR a.t = b.t",
		"b LEFT JOIN " + side + " ON b.id = a.n OR a.t = b.t",
		"b FULL JOIN " + side + " ON b.id = a.n OR a.t = b.t",
		"b WHERE EXISTS (SELECT 1 FROM " + side + " WHERE b.id = a.n OR a.t = b.t)",
		"b WHERE id NOT IN (SELECT n FROM " + side + " WHERE a.i < b.id)",
	} {
		query := "SELECT count(*) FROM " + from
		if shown := Text(t, e, "EXPLAIN "+query, false); joinOnOr.MatchString(shown) {
			t.Errorf("a join tests all pairs:\n%s", shown)
		}
		if got := Text(t, e, query, false); !warning.MatchString(got) {
			t.Errorf("%s gives %s, want a warning of 30 values", query, got)
		}
	}
	for query, count := range map[string]string{
		"SELECT sum(s::INT) FROM (FROM a WHERE i < 1500 UNION ALL SELECT a.* FROM a JOIN b ON i = id AND i >= 1500)": "30",
		"SELECT sum(s::INT) FROM a JOIN b ON a.i = b.id OR a.t = b.t":                                                "55",
	} {
		if got := Text(t, e, query, false); !strings.Contains(got, "NULL for "+count+" values") {
			t.Errorf("%s gives %s, want a warning of %s values", query, got, count)
		}
	}
}

// An OR that may guard a warning is not split, so the fewest rows should reach it.
func TestAnOrOfThreeTablesIsTestedBeforeRowsMultiply(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE visit AS SELECT i % 500 AS store, i AS seconds FROM range(20000) r(i)",
		"CREATE TABLE store AS SELECT i AS id, (i % 100)::TEXT AS zip, (i % 70)::TEXT AS old FROM range(500) r(i)",
		"CREATE TABLE town AS SELECT i AS zip, i::TEXT AS code FROM range(50) r(i)")
	plan := Text(t, e, "EXPLAIN SELECT MEDIAN(seconds + t.zip) FROM visit JOIN store s ON s.id = store "+
		"JOIN store b ON b.id = s.id JOIN town t ON lower(t.code) = lower(b.old) OR s.zip <> '' AND s.zip::INTEGER = t.zip", false)
	if strings.Index(plan, " OR ") < strings.Index(plan, "visit.store") {
		t.Error(plan)
	}
}

// Only the OR connects store and town with the others. The side of a window cannot be split.
func TestAnOrOfThreeTablesIsSplitBeforeTheJoinWithAWindow(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE visit AS SELECT i AS id, i % 500 AS store, i % 900 AS product FROM range(20000) r(i)",
		"CREATE TABLE answer AS SELECT i AS visit, i % 499 AS store, i::TEXT AS code FROM range(20000) r(i)",
		"CREATE TABLE store AS SELECT i AS id, i % 100 AS zip, (i % 100)::TEXT AS code FROM range(500) r(i)",
		"CREATE TABLE town AS SELECT i AS zip, i % 8 AS state FROM range(100) r(i)",
		"CREATE TABLE product AS SELECT i AS id, i % 100 AS zip FROM range(300) r(i)")
	for _, joins := range []string{
		"answer a ON a.visit = v.id JOIN store s ON s.id = v.store OR s.id = a.store JOIN town t ON t.zip = s.zip",
		// A key that warns does not keep a side from being split.
		"answer a ON a.code::INTEGER = v.id JOIN store s ON s.id = v.store OR s.id = a.store JOIN town t ON t.zip = s.zip",
	} {
		plan := Text(t, e, "EXPLAIN SELECT median(state + place) FROM visit v JOIN "+joins+` JOIN (
			SELECT id, row_number() OVER (ORDER BY state) AS place FROM product JOIN town USING (zip)
		) p ON p.id = v.product`, false)
		if strings.Contains(plan, " OR ") || !strings.Contains(plan, "Union of 2") {
			t.Errorf("the OR is not split:\n%s", plan)
		}
	}
}

// The 300 products have no more values of an expression than of their ids.
func TestRowsAreGroupedByAComputedKeyBeforeTheyMultiply(t *testing.T) {
	t.Parallel()
	const sales = 30_000
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE product AS SELECT i AS id, i * 7 % 40 AS team, i AS price FROM range(300) r(i)",
		"CREATE TABLE review AS SELECT i % 300 AS product FROM range(6000) r(i)",
		fmt.Sprintf("CREATE TABLE sale AS SELECT i AS id, i %% 300 AS product FROM range(%d) r(i)", sales))
	const query = `SELECT p.team, sum(CASE WHEN s.id NOT IN (5, 77) THEN price END)
		FROM (SELECT a.id, b.team, a.price FROM product a JOIN product b ON a.price = b.id) p
		JOIN review r ON r.product = p.id LEFT JOIN sale s ON p.id + 1 = s.product + 1 GROUP BY 1`
	if most := largestStep(t, e, query); most > 2*sales {
		t.Errorf("a step has %d rows:\n%s", most, Text(t, e, "EXPLAIN ANALYZE "+query, false))
	}
}

// The subquery can fail, so it reads only the answers to fields of the outer rows. These rows are
// the cross product with store, since the subquery is the condition of that join.
func TestTheOuterRowsOfASubqueryNeedNoCrossProduct(t *testing.T) {
	t.Parallel()
	const answers = 2000
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE field AS SELECT i AS id, i < 9 AS is_number FROM range(10) r(i)",
		fmt.Sprintf(`CREATE TABLE answer AS
			SELECT i %% 10 AS field, IF(i %% 10 < 9, (i %% 50)::TEXT, 'blue') AS value FROM range(%d) r(i)`, answers),
		"CREATE TABLE store AS SELECT i AS id FROM range(300) r(i)",
		"CREATE VIEW ranked AS SELECT field, rank() OVER (ORDER BY value) AS place FROM answer")
	const greatest = "(SELECT max(value::INTEGER) FROM answer WHERE field = f.id)"
	for from, want := range map[string]int64{
		"answer a JOIN field f ON f.id = a.field AND is_number JOIN store s ON s.id = " + greatest:       1800,
		"ranked a JOIN field f ON f.id = a.field AND is_number JOIN store s ON s.id = " + greatest:       1800,
		"answer a, field f, store s WHERE f.id = a.field AND is_number AND s.id = " + greatest:           1800,
		"store s, answer a, field f WHERE f.id = a.field AND is_number AND s.id = " + greatest:           1800,
		"answer a JOIN field f ON f.id = a.field JOIN (FROM store WHERE id < 0) s ON s.id = " + greatest: 0,
	} {
		query := "SELECT count(*) FROM " + from
		if got := RowsOf(t, e, query)[0][0].Int; got != want {
			t.Errorf("%s: got %d, want %d", query, got, want)
		}
		if most := largestStep(t, e, query); most > answers {
			t.Errorf("a step has %d rows:\n%s", most, Text(t, e, "EXPLAIN ANALYZE "+query, false))
		}
	}
}

func TestACrossJoinWarnsThoughASideIsNotRead(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	got := Text(t, e, "SELECT max(x) FROM range(200000) a(x), range(200000) b(y)", false)
	if !strings.Contains(got, "199999") || !strings.Contains(got, "is an ON missing?") {
		t.Error(got)
	}
}

// The subquery fails for field 7, and the one without MAX also for the several rows of field 8.
func TestASubqueryUnderSeveralConditionsIsJoinedOnce(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "SET dialect = duckdb", "CREATE TABLE field AS SELECT i AS id FROM range(100) r(i)",
		"CREATE TABLE answer AS SELECT id AS field, IF(id = 7, 'blue', (id * 2)::TEXT) AS value FROM field",
		"INSERT INTO answer VALUES (8, '16')")
	var pairs []string
	for id := 10; id < 70; id++ { // each second one matches
		pairs = append(pairs, fmt.Sprintf("(%d, %d)", id, 2*id+id%2))
	}
	var branches []string
	for id := 9; id < 309; id++ {
		branches = append(branches, fmt.Sprintf("WHEN id = %d THEN $s + %d", id, id%2))
	}
	longCase := "CASE " + strings.Join(branches, " ") + " END"
	for _, value := range []string{"max(value::INTEGER)", "value::INTEGER"} {
		with := strings.NewReplacer("$s", "(SELECT "+value+" FROM answer WHERE field = f.id)",
			"$pairs", "("+strings.Join(pairs, ", ")+")")
		for rest, want := range map[string]string{
			"count(*) FROM field f WHERE id > 8 AND (id, $s) NOT IN $pairs":                  "61",
			"count(*) FROM field f WHERE (id, $s) NOT IN ((1, 2), (2, 5), (3, 6))":           "98",
			"count(*) FROM field f WHERE (id, $s) IN ((1, 2), (2, 5), (3, 6))":               "2",
			"sum(CASE WHEN id = 1 THEN $s WHEN id = 2 THEN 10 * $s END) FROM field f":        "42",
			"sum(IF(id = 1, $s, 0)) + sum(IF(id = 2, $s, 0)) FROM field f":                   "6",
			"sum(CASE WHEN id IN (7, 8) OR $s > 4 THEN 0 ELSE $s END) FROM field f":          "6",
			"sum(CASE WHEN id < 3 AND $s = 2 THEN 100 WHEN id < 5 THEN $s END) FROM field f": "118",
			"sum(" + longCase + ") FROM field f":                                             "9874",
		} {
			query := with.Replace("SELECT " + rest)
			Expect(t, e, query+" => "+want)
			if shown := Text(t, e, "EXPLAIN "+query, false); strings.Count(shown, "Scan answer") != 1 {
				t.Errorf("%.200s reads answer %d times", query, strings.Count(shown, "Scan answer"))
			}
		}
	}
	Expect(t, e, "SELECT count(*) FROM field f WHERE (id, (SELECT max(value::INTEGER) FROM answer WHERE field = f.id)) "+
		"NOT IN ((1, 2), (7, 14)) => error: blue")

	RunAll(t, e, "CREATE TABLE u AS FROM (VALUES (8, NULL, '1'), (9, 0, 'x')) v(id, a, t)")
	const value = "(SELECT value::INTEGER FROM answer WHERE field = f.id)"
	for _, query := range []string{
		// EXISTS protects the second use.
		"SELECT count(*) FROM field f WHERE (id <> 1 OR $s > 0) " +
			"AND EXISTS (SELECT 1 FROM field g WHERE g.id = f.id AND g.id > 8) AND $s > 0 => 91",
		// The third use equals the others once its own subquery is replaced.
		"SELECT count_if(CASE WHEN id = 1 THEN id * 2 IN $s WHEN id = 2 THEN id * 2 IN $s WHEN id = 3 THEN " +
			"(SELECT f.id FROM (SELECT count(*) FROM answer) c) * 2 IN $s END) FROM field f WHERE id < 4 => 3",
		// One condition fails for a row, and the other is NULL for another.
		"SELECT count(*) FROM u f WHERE CASE WHEN a = 1 THEN $s > 0 ELSE t <> 'x' END " +
			"AND CASE WHEN t::INTEGER = 5 THEN $s > 0 ELSE true END => 1",
	} {
		Expect(t, e, strings.ReplaceAll(query, "$s", value))
	}
}

func TestFirstRowOfAJoinWithGoodValuesReadsTheOuterRowsOnce(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE person AS SELECT i AS id FROM range(10) r(i)",
		"CREATE TABLE kind AS SELECT i AS id FROM range(3) r(i)",
		"CREATE TABLE good AS SELECT i AS id, i % 20 AS person, i % 3 AS kind, i::VARCHAR AS value FROM range(60) r(i)",
		"CREATE TABLE bad AS SELECT * REPLACE (IF(person = 15, 'blue', value) AS value) FROM good")
	const first = "FROM $answers a JOIN kind k ON k.id = a.kind WHERE a.person = p.id AND "
	for _, rest := range []string{
		"a.value::INTEGER < 40 ORDER BY a.id DESC LIMIT 1",
		"a.id < 40 ORDER BY a.value::INTEGER + 0 DESC, a.id LIMIT 1",
		"a.value::INTEGER >= 0 ORDER BY a.id DESC LIMIT 1 OFFSET 1",
	} {
		query := "SELECT sum((SELECT a.id " + first + rest + ")) FROM person p"
		good, bad := strings.ReplaceAll(query, "$answers", "good"), strings.ReplaceAll(query, "$answers", "bad")
		Expect(t, e, good+" => 245")
		Expect(t, e, bad+" => 245")
		if shown := Text(t, e, "EXPLAIN "+good, false); strings.Count(shown, "Scan person") != 1 {
			t.Errorf("%s:\n%s", good, shown)
		}
	}
}

func TestMoreTablesThanARegionHoldsNeedNoCrossJoin(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t AS SELECT i AS id FROM RANGE(20) i")
	const count = 90
	var tables, conds []string
	for _, i := range NewRand(1).Perm(count) {
		tables, conds = append(tables, fmt.Sprint("t t", i)), append(conds, fmt.Sprintf("t%d.id = t%d.id", i, max(i-1, 0)))
	}
	query := "SELECT SUM(t0.id + t89.id) FROM " + strings.Join(tables, ", ") + " WHERE " + strings.Join(conds, " AND ")
	if plan := Text(t, e, "EXPLAIN "+query, false); strings.Contains(plan, "Cross join") {
		t.Fatal(plan)
	}
	Expect(t, e, query+" => 380")
}

func TestPagesOfAJoinWithTiesHaveEachRowOnce(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE person AS SELECT i AS id, i % 5 AS city FROM range(900) r(i)",
		"CREATE TABLE card AS SELECT i AS id, i * i % 701 AS person FROM range(800) r(i)",
		"CREATE TABLE claim AS SELECT i * 7 % 1000 AS card FROM range(3000) r(i)")
	for _, column := range []string{
		"EXISTS (FROM claim WHERE card = c.id)", "(SELECT count(*) FROM claim WHERE card = c.id)",
		"(SELECT card FROM claim WHERE card <= c.id ORDER BY card DESC LIMIT 1)", "c.id IN (SELECT card FROM claim WHERE card > p.id)",
	} {
		query := "SELECT p.id, c.id, " + column + " FROM person p JOIN card c ON c.person = p.id ORDER BY city"
		pages := slices.Concat(RowsOf(t, e, query+" LIMIT 100"), RowsOf(t, e, query+" LIMIT 50 OFFSET 100"), RowsOf(t, e, query+" OFFSET 150"))
		if !slices.EqualFunc(pages, RowsOf(t, e, query), slices.Equal) {
			t.Errorf("the pages of %s are not its rows", query)
		}
	}
}
