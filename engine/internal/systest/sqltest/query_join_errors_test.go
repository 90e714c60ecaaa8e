package sqltest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

// The last row of c has a bad value, and no match in b.
var tablesWithABadKey = []string{
	"CREATE TABLE c AS SELECT i AS id, IF(i = 999, 'bad', (i % 10)::TEXT) AS s FROM range(1000) r(i)",
	"CREATE TABLE b AS SELECT i AS id, i::TEXT AS s FROM range(999) r(i)",
	"CREATE TABLE d AS SELECT i AS id FROM range(10) r(i)",
}

func TestALaterJoinKeepsABadValueFromAKey(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, o), nodes[0]} {
		RunAll(t, e, tablesWithABadKey...)
		Expect(t, e, `
			CREATE TABLE copy AS SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.s::INT
			SELECT count(*) FROM c LEFT JOIN d ON d.id = c.s::INT JOIN b ON c.id = b.id => 999
			SELECT count(*) FROM d JOIN c ON d.id > c.s::INT + 8 JOIN b ON c.id = b.id => 100
			SELECT count(*) FROM d JOIN c ON d.id = c.s::INT JOIN (SELECT id, sum(id / 3) x FROM b GROUP BY id) b ON c.id = b.id AND x >= 0 => 999
			SELECT count(*) FROM d JOIN d e USING (id) WHERE EXISTS (FROM c WHERE c.s::INT <= e.id) => 10
			INSERT INTO b VALUES (999, '999')
			INSERT INTO copy SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.s::INT => error: 'bad' is not an INT
			UPDATE copy SET id = -1 FROM c, d WHERE d.id = c.s::INT AND copy.id + 1 = c.id => error: 'bad' is not an INT
			DELETE FROM copy USING c, d WHERE d.id = c.s::INT AND copy.id + 1 = c.id => error: 'bad' is not an INT
			SELECT count(*), min(id) FROM copy => 999 0
			SELECT count(*) FROM d JOIN d e USING (id) WHERE NOT EXISTS (FROM c WHERE c.s::INT < e.id) => error: 'bad' is not an INT
			SUMMARIZE SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.id => error: 'bad' is not an INT`)
	}
}

func TestAnErrorIsNoMatch(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	const where = "SELECT count(*) FROM d JOIN d e USING (id) WHERE "
	Expect(t, e, where+"EXISTS (FROM c WHERE coalesce(c.s::INT, 99) > e.id + 10) => error: 'bad' is not an INT")
	Expect(t, e, where+"NOT EXISTS (FROM c WHERE nullif(c.s::INT + 10, e.id) IS NULL) => error: 'bad' is not an INT")
}

// The bad row of c has no match in b whatever its value, so its b.id is NULL, and matches no row of d.
func TestTheNullsOfARowWithoutAPossibleMatchAreKnown(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	const on = " ON c.id = b.id AND c.s::INT > 1 LEFT JOIN d ON d.id >= b.id AND "
	for _, from := range []string{"c LEFT JOIN b", "b RIGHT JOIN c"} {
		Expect(t, e, "SELECT count(d.id) FROM "+from+on+"d.id = c.s::INT => 8")
		Expect(t, e, "SELECT count(d.id) FROM "+from+on+"c.s::INT > 1 => 36")
	}
	Expect(t, e, "SELECT count(d.id) FROM c FULL JOIN b"+on+"c.s::INT > 1 => 36")
	RunAll(t, e, "INSERT INTO b VALUES (999, '999')")
	Expect(t, e, "SELECT count(d.id) FROM c LEFT JOIN b"+on+"d.id = c.s::INT => error: 'bad' is not an INT")
}

// The key of these joins is computed, so no runtime filter skips the bad row.
func TestAJoinKeepsABadValueFromASubquery(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, o), nodes[0]} {
		RunAll(t, e,
			"CREATE TABLE c AS SELECT i AS id, IF(i = 9, 'bad', i::TEXT) s, IF(i = 2, 'odd', '1') t FROM range(10) r(i)",
			"CREATE TABLE b AS SELECT i AS id FROM range(9) r(i)",
			"CREATE VIEW large AS FROM c WHERE s::INT > 4",
			"CREATE VIEW typed AS SELECT id, s::INT AS s, t::INT AS t, coalesce(s::INT, 7) AS z FROM c")
		Expect(t, e, `
			SELECT count(*) FROM large x JOIN b ON x.id + 0 * b.id = b.id => 4
			SELECT count(*) FROM large x JOIN b ON x.id - 1 = b.id => error: 'bad'
			SELECT count(x.id) FROM b LEFT JOIN large x ON x.id * 2 = b.id * 2 => 4
			SELECT count(x.id) FROM b LEFT JOIN large x ON x.id - 1 = b.id => error: 'bad'
			SELECT count(*) FROM large x LEFT JOIN b ON x.id * 2 = b.id => error: 'bad'
			SELECT sum(s) FROM typed x JOIN b ON x.id * 2 = b.id * 2 => 36
			SELECT sum(s) FROM typed x JOIN b ON x.id - 1 = b.id => error: 'bad'
			SELECT s FROM typed x JOIN b ON x.id - 1 = b.id WHERE b.id = 8 LIMIT 1 => error: 'bad'
			SELECT sum(s + t) FROM typed x JOIN b ON x.id * 2 = b.id * 2 => error: 'odd'
			SELECT count(*) FROM typed x JOIN b ON x.s = b.id => error: 'bad'
			SELECT count(*) FROM typed x JOIN b ON x.s = b.id JOIN b a ON x.id * 2 = a.id * 2 => 9
			SELECT sum(x.s) FROM typed x JOIN typed y ON x.id * 2 = y.id * 2 - 2 => 36
			SELECT sum(z), count(z) FROM b LEFT JOIN typed x ON x.id * 2 = b.id => 10 5
			SELECT sum(z) FROM b LEFT JOIN typed x ON x.id - 1 = b.id => error: 'bad'
			SELECT count(*) FROM (FROM c WHERE id > 'none'::INT) x JOIN b ON x.id * 2 = b.id => error: 'none'
			CREATE TABLE copy AS SELECT s FROM typed x JOIN b ON x.id - 1 = b.id => error: 'bad'`)
	}
}

// The keys are computed, so no runtime filter skips the bad row. b + 1 has a match for it.
func TestAJoinKeepsABadValueFromAnySubquery(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, o), nodes[0]} {
		RunAll(t, e,
			"CREATE TABLE c AS SELECT i AS id, IF(i = 9, 'bad', i::TEXT) s FROM range(10) r(i)",
			"CREATE TABLE b AS SELECT i AS id FROM range(9) r(i)")
		for _, subquery := range []string{
			"SELECT id, max(s::INT) v FROM c GROUP BY id",
			"SELECT id, max(s)::INT v FROM c GROUP BY id",
			"SELECT id, max(id) v FROM c GROUP BY id HAVING min(s::INT) >= 0",
			"SELECT id, arg_max(id, s::INT) v FROM c GROUP BY id",
			"SELECT DISTINCT id, s::INT v FROM c",
			"SELECT id, s::INT v FROM c UNION SELECT id, id FROM b",
			"SELECT id, s::INT v FROM c WHERE id > 4 UNION ALL SELECT id, id FROM b WHERE id <= 4",
			"SELECT id, s::INT v FROM c EXCEPT SELECT id, -1 FROM b",
			"SELECT id, sum(s::INT) OVER (PARTITION BY id) v FROM c",
			"SELECT id, max(v) OVER (PARTITION BY id) v FROM (SELECT id, s::INT v FROM c JOIN range(10) r(id) USING (id))",
			"SELECT c.id, max(b.id) v FROM c JOIN b ON b.id = c.s::INT GROUP BY 1",
			"SELECT c.id, max(b.id) v FROM c LEFT JOIN b ON b.id = c.s::INT GROUP BY 1",
			"SELECT c.id, s::INT v FROM c FULL JOIN b USING (id)",
			"SELECT id, max(id) v FROM c WHERE EXISTS (FROM b WHERE b.id = s::INT) GROUP BY 1",
			"SELECT id, (max(s) OVER (PARTITION BY id))::INT v FROM c JOIN range(10) r(id) USING (id)",
			"SELECT id, unnest([s::INT]) v FROM c",
			"SELECT id, s::INT v FROM c WHERE random() < 2",
		} {
			query := "SELECT sum(v) FROM (" + subquery + ") x JOIN b ON x.id * 2 = "
			Expect(t, e, query+"b.id * 2 => 36")
			Expect(t, e, query+"(b.id + 1) * 2 => error: 'bad'")
		}
	}
}

// Only the default dialect has sums that overflow.
func TestAJoinKeepsAGroupFromASumThatWouldOverflow(t *testing.T) {
	t.Parallel()
	nodes := OpenNodes(t, 3, 2, Options{})
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, Options{}), nodes[0]} {
		RunAll(t, e,
			"CREATE TABLE b AS SELECT i AS id FROM generate_series(0, 8) r(i)",
			"CREATE TABLE c AS SELECT least(i, 9) AS id, IF(i < 9, i, 9223372036854775807) big FROM generate_series(0, 10) r(i)")
		for _, sums := range []string{
			"(SELECT id, sum(big) v FROM c GROUP BY id)",
			"(SELECT id, sum(big) OVER (PARTITION BY id) v FROM c)",
		} {
			Expect(t, e, strings.ReplaceAll(`
				SELECT sum(v) FROM @ x JOIN b ON x.id * 2 = b.id * 2 => 36
				SELECT sum(v) FROM @ x JOIN b ON x.id * 2 = b.id * 2 JOIN b d ON d.id = x.v => 36
				SELECT sum(v) FROM @ x JOIN b ON x.id <= b.id AND b.id = x.v => 36
				SELECT sum(v) FROM b LEFT JOIN @ x ON x.id * 2 = b.id * 2 => 36
				SELECT count(v) FROM @ x JOIN b ON x.v = b.id JOIN b d ON d.id = b.id * 2 + 9 => 0
				SELECT sum(x.v + y.v) FROM @ x JOIN @ y ON x.id * 2 = y.id * 2 JOIN b ON y.id * 2 = b.id * 2 => 72
				SELECT sum(v) FROM @ x JOIN b ON x.id * 2 = b.id * 2 WHERE NOT EXISTS (SELECT * FROM b WHERE id = v + 6) => 33
				SELECT sum(v) FROM @ x JOIN b ON x.id * 2 = b.id * 2 + 2 => error: out of the range
				SELECT sum(v) FROM @ x JOIN b ON x.v = b.id => error: out of the range
				SELECT count(v) FROM @ x LEFT JOIN b ON x.id * 2 = b.id * 2 => error: out of the range
				SELECT count(x.v + y.v) FROM @ x JOIN @ y ON x.id * 2 = y.id * 2 => error: out of the range`, "@", sums))
		}
	}
}

func TestAJoinKeepsTheLastOfManyGroupsFromASumThatWouldOverflow(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE TABLE b AS SELECT i AS id FROM generate_series(0, 8) r(i)
		CREATE TABLE c AS SELECT least(i, 99999) id, IF(i < 99999, i, 9223372036854775807) big FROM generate_series(0, 100000) r(i)
		CREATE TABLE sums AS SELECT v FROM (SELECT id, sum(big) v FROM c GROUP BY id) x JOIN b ON x.id = b.id + 1
		SELECT sum(v) FROM sums => 45
		SELECT v FROM (SELECT id, sum(big) OVER (PARTITION BY id) v FROM c) x JOIN b ON x.id * 2 = b.id * 2 - 16 => 0`)
}

func TestHugeSumsBelowAJoinNeedNoFurtherMemory(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	const sums = "(SELECT i % 100 g, sum(@) v FROM c GROUP BY 1) x"
	Expect(t, e, `
		CREATE TABLE c AS SELECT i, IF(i = 17, 4000000000000000000, i) big FROM generate_series(0, 999) r(i)
		SET memory_limit = '8MB'
		SELECT i FROM generate_series(1, 100000000) r(i) JOIN `+strings.ReplaceAll(sums, "@", "big")+` ON g = i WHERE v > 0 LIMIT 1 => 1
		SELECT count(*) FROM generate_series(1, 400000) r(i) JOIN `+strings.ReplaceAll(sums, "@", "big * 2 + i * 9000000000000000")+
		` ON v = i => error: SUM(((big * 2) + (i * 9000000000000000))): the result is out`)
}

func TestExplainAnalyzeCountsTheRowsOfTheLastAttempt(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e,
		"CREATE TABLE b AS SELECT i AS id FROM generate_series(0, 8) r(i)",
		"CREATE TABLE c AS SELECT least(i, 9) AS id, IF(i < 9, i, 9223372036854775807) big FROM generate_series(0, 10) r(i)")
	const query = "SELECT sum(v) FROM (SELECT id, sum(big) v FROM c GROUP BY id) x JOIN b ON x.id * 2 = b.id * 2"
	if got := Text(t, e, "EXPLAIN ANALYZE "+query, false); !regexp.MustCompile(`Join on [^\n]*\| 9 `).MatchString(got) {
		t.Errorf("want a join with 9 rows:\n%s", got)
	}
}

var _ = RegisterFunc("fails_for_nine", func(i int64) (int64, error) {
	if i == 9 {
		return 0, errors.New("not for nine")
	}
	return i, nil
})

// No plan.JoinCheck can put off these errors, or find out whether they count.
func TestAJoinKeepsARowFromAnyOperatorThatWouldFail(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, o), nodes[0]} {
		RunAll(t, e,
			"CREATE TABLE c AS SELECT i AS id, IF(i = 9, 'bad', i::TEXT) s FROM range(10) r(i)",
			"CREATE TABLE b AS SELECT i AS id FROM range(9) r(i)",
			"CREATE TABLE two AS SELECT least(i, 9) AS id, i FROM range(11) r(i)")
		for subquery, message := range map[string]string{
			"SELECT id, (SELECT i FROM two WHERE two.id = c.id) v FROM c":                  "more than one row",
			"SELECT id, max((SELECT i FROM two WHERE two.id = c.id)) v FROM c GROUP BY id": "more than one row",
			"SELECT id, (s || left('', (random() * 2)::INT))::INT v FROM c":                "'bad'",
			"SELECT id, fails_for_nine(id) v FROM c":                                       "nine",
			"SELECT id, arg_max(s, id % 2)::INT v FROM c GROUP BY id":                      "'bad'",
			"SELECT id, left(s, 4 * row_number() OVER (PARTITION BY id))::INT v " +
				"FROM c JOIN range(10) r(id) USING (id)": "'bad'",
		} {
			query := "SELECT sum(v) FROM (" + subquery + ") x JOIN b ON x.id * 2 = "
			Expect(t, e, query+"b.id * 2 => 36")
			Expect(t, e, query+"b.id * 2 JOIN b d ON d.id = x.v => 36")
			Expect(t, e, query+"b.id * 2 + 2 => error: "+message)
		}
		Expect(t, e, "SELECT sum(x.id) FROM b JOIN (FROM two WHERE i % 5 = 1) y ON b.id = y.id "+
			"JOIN (SELECT id, s || left('', (random() * 2)::INT) s FROM c) x ON y.id = x.id::TEXT::INT WHERE x.s::INT = b.id => 7")
		for _, other := range []string{
			"SELECT id + floor(random())::INT id FROM b",
			"SELECT arg_max(id, id % 3) id FROM b GROUP BY b.id",
			"SELECT row_number() OVER (ORDER BY id) - 1 id FROM b JOIN c USING (id)",
			"WITH RECURSIVE r(id) AS (SELECT 0 UNION ALL SELECT id + 1 FROM r WHERE id < 8) FROM r",
		} {
			query := "SELECT sum(v) FROM (SELECT id, max(s::INT) v FROM c GROUP BY id) x JOIN (" + other + ") y ON x.id * 2 = "
			Expect(t, e, query+"y.id * 2 => 36")
			Expect(t, e, query+"y.id * 2 + 2 => error: 'bad'")
		}
	}
}

func TestJoinsKeepABadValueFromAQueryWithTwoReaders(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	const query = "WITH w AS (SELECT id, max(s::INT) v FROM c GROUP BY id) " +
		"SELECT sum(x.v + y.v) FROM w x JOIN w y USING (id) JOIN b ON x.id * 2 = "
	Expect(t, e, query+"b.id * 2 => 8982")
	Expect(t, e, query+"(b.id + 1) * 2 => error: 'bad'")
}

// Each chunk has a bad value in turn, so some are on other nodes than the one that gets the query.
func TestAllNodesReportTheBadValuesOfAggregatesAndTopRows(t *testing.T) {
	t.Parallel()
	nodes := OpenNodes(t, 3, 2, Options{Dialect: "duckdb"})
	ForcePlans(nodes)
	RunAll(t, nodes[0], "CREATE TABLE c AS SELECT i AS id FROM range(6) r(i)")
	for _, subquery := range []string{
		"SELECT id, max(%s) v FROM c GROUP BY id",
		"SELECT id, id v FROM c ORDER BY %s LIMIT 2",
	} {
		for _, e := range nodes {
			for id := 0; id < 6; id += 2 {
				x := fmt.Sprintf(subquery, fmt.Sprintf("IF(id = %d, 'bad', id::TEXT)::INT", id))
				Expect(t, e, "SELECT sum(v) FROM ("+x+") x JOIN range(6) r(i) ON x.id * 2 = i * 2 => error: 'bad'")
			}
		}
	}
}

// The joins drop the bad row itself, but it may change others.
func TestABadValueCountsForTheRowsThatItMayChange(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e,
		"CREATE TABLE c AS SELECT i AS id, i // 2 AS g, IF(i = 9, 'bad', i::TEXT) s FROM range(10) r(i)",
		"CREATE TABLE b AS SELECT i AS id FROM range(9) r(i)")
	for _, subquery := range []string{
		"SELECT min(id) id, sum(s::INT) v FROM c GROUP BY g",
		"SELECT max(id) id, count(*) v FROM c WHERE s::INT >= 0 GROUP BY g",
		"SELECT s::INT id, count(*) v FROM c GROUP BY 1",
		"SELECT id, sum(s::INT) OVER (PARTITION BY g) v FROM c",
		"SELECT id, count(*) OVER () v FROM c WHERE s::INT >= 0",
		"SELECT id, id v FROM c ORDER BY s::INT DESC LIMIT 3",
		"SELECT id, id v FROM c WHERE s::INT >= 0 ORDER BY id DESC LIMIT 3",
		"SELECT b.id, c.id v FROM b LEFT JOIN (FROM c WHERE s::INT >= 0) c ON c.g = b.id",
		"SELECT id, id v FROM b WHERE NOT EXISTS (SELECT g FROM c WHERE g = b.id GROUP BY g HAVING count(s::INT) = 1)",
	} {
		Expect(t, e, "SELECT sum(v) FROM ("+subquery+") x JOIN b ON x.id * 2 = b.id * 2 => error: 'bad'")
	}
}

// The rows that tie come in the order of the probe side, and the columns that are read decide which
// side that is. So a second run for fewer columns may get other rows.
func TestTheTopRowsOfAJoinWithTiesAreNotComputedTwice(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e,
		"CREATE TABLE c AS SELECT i AS id, i // 20 AS g, IF(i = 19, 'bad', i::TEXT) s FROM range(40) r(i)",
		"CREATE TABLE a AS SELECT 39 - i AS id, i w, i x, i y, i z FROM range(40) r(i)",
		"CREATE TABLE b AS SELECT i AS id FROM range(40) r(i)",
		"CREATE VIEW sorted AS FROM a JOIN c USING (id) ORDER BY g")
	Expect(t, e, `
		SELECT count(v), sum(w + x + y + z) FROM (SELECT *, s::INT v FROM (FROM sorted LIMIT 2)) t JOIN b ON t.id * 2 = b.id * 2 => error: 'bad'
		SELECT count(DISTINCT b.id), max(w + x + y + z) > 0 FROM b LEFT JOIN (FROM sorted LIMIT 30) t ON t.id = b.id OR t.id = b.id + 100 => 40 true`)
}

// If g.least were unknown, the joins could have 400 billion rows. The check of the bad values must
// not list these only to learn whether the key of the subquery can fail.
func TestACheckDoesNotListThePossibleRowsOfSortedJoins(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "SET statement_timeout = '60s'",
		`CREATE TABLE answer AS
			SELECT i AS id, i % 2 AS field, IF(i % 2 = 0, (i % 7)::TEXT, 'blue') AS value FROM range(40001) r(i)`,
		"CREATE TABLE field AS SELECT i AS id, i = 0 AS is_number FROM range(2) r(i)",
		"CREATE TABLE store AS SELECT i AS id, 10 * i AS size FROM range(1000) r(i)",
		`CREATE VIEW stores AS SELECT n.* FROM (
			SELECT DISTINCT a.id, field, s.id AS value FROM answer a JOIN store s ON s.id = value::INTEGER
		) n JOIN field f ON f.id = n.field AND is_number`,
		`CREATE VIEW numbers AS SELECT a.* FROM (
			SELECT id, field, min(value::INTEGER) OVER (PARTITION BY id, field) AS value FROM answer
		) a JOIN field f ON f.id = a.field AND is_number`)
	rows := RowsOf(t, e, `SELECT n.id, (SELECT size FROM store WHERE id + 1 = n.value::SMALLINT + 1)
		FROM (SELECT field, min(value) AS least FROM stores GROUP BY 1) g
		JOIN store s ON s.id = g.least JOIN numbers n ON n.field = g.field ORDER BY n.id DESC LIMIT 1`)
	if len(rows) != 1 || rows[0][0].Int != 40000 || rows[0][1].Int != 20 {
		t.Errorf("got %v, want 40000 and 20", rows)
	}
}

// The LIMIT cuts off 'x', so the subquery certainly has a match for the row with 'bad'.
func TestABadValueBeyondALimitMakesNoMatchDoubtful(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE a AS FROM (VALUES (1, '1'), (2, '2'), (3, 'x')) v(id, k)",
		"CREATE TABLE b AS FROM range(5) r(id)",
		"CREATE TABLE t AS FROM (VALUES (2, 'bad'), (3, '3')) v(id, s)",
		"CREATE VIEW g AS SELECT max(k::INT) AS m FROM (SELECT k FROM a JOIN b USING (id) GROUP BY k ORDER BY k LIMIT 2)")
	Expect(t, e, `
		FROM (SELECT id, s::INT AS v FROM t) t WHERE NOT EXISTS (FROM g WHERE m = t.id) => 3 3
		FROM (SELECT id, s::INT AS v FROM t) t ANTI JOIN g ON m = t.id AND v IS NOT NULL OR m = t.id => 3 3`)
}

// The row with the bad value has no key. If it passed the filter, NOT IN would be true for no row.
func TestABadRowWithoutAKeyCountsForNotIn(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	Expect(t, e, `
		CREATE VIEW v AS SELECT nullif(id, 999) AS k, id % 3 AS g FROM c WHERE s::INT > 4
		SELECT count(*) FROM d WHERE (id IN (SELECT k FROM v WHERE g = d.id % 3)) IS NULL => error: 'bad'
		SELECT count(*) FROM d WHERE id NOT IN (SELECT k FROM v WHERE g = d.id % 3) => error: 'bad'`)
}

func TestACheckedSubquerySkipsChunks(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	Core(e).ChunkRows = 2
	RunAll(t, e, "CREATE TABLE n AS SELECT IF(i = 9, 9223372036854775807, i) AS i FROM range(10) r(i)")
	shown := Text(t, e, "EXPLAIN SELECT count(*) FROM (FROM n WHERE i + 1 < 2) x JOIN n ON x.i % 5 = n.i", false)
	if !strings.Contains(shown, "NULL IF FAILS") || !strings.Contains(shown, "2 of 5 chunks") {
		t.Errorf("want a checked filter on the first and the last chunk:\n%s", shown)
	}
}

// Nodes run ahead of the query, but an error counts only if the query reads that far.
func TestALimitSparesTheBadValuesOfLaterChunks(t *testing.T) {
	t.Parallel()
	e := OpenNodes(t, 3, 2, Options{Dialect: "duckdb", Threads: 1})[0]
	Core(e).Trial.NoStages = true
	Expect(t, e, `
		CREATE TABLE c AS SELECT i AS id, IF(i = 199, 'bad', i::TEXT) AS s FROM range(200) r(i)
		CREATE VIEW v AS SELECT s FROM (SELECT id, s::INT AS s FROM c) x JOIN range(1, 3) r(i) ON x.id // 170 = i
		SELECT s FROM v LIMIT 1 => 170
		SELECT s FROM v LIMIT 30 => error: 'bad'`)
}

// No join is left in these plans, which a lookup or a fold could run without a query.
func TestAJoinWithAnEmptyTableLosesNoError(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	const query = "SELECT v FROM (SELECT id, s::INT AS v FROM c) x ANTI JOIN (FROM c WHERE id > 99) y USING (id)"
	for _, e := range []*Engine{OpenEngine(t, o), OpenNodes(t, 3, 2, o)[0]} {
		RunAll(t, e, "CREATE TABLE c AS SELECT i AS id, IF(i = 9, 'bad', i::TEXT) AS s FROM range(10) r(i)",
			"CREATE VIEW v AS "+query)
		for range 3 {
			Expect(t, e, query+" WHERE id = 9 => error: 'bad'")
		}
		_, err := FromTable(e, "v").CollectSet(t.Context(), "v")
		if err == nil || !strings.Contains(err.Error(), "'bad'") {
			t.Errorf("CollectSet: %v", err)
		}
	}
}

// The bad key is in the first join that fits a region of the view, but not that of the query.
func TestAViewWithManyJoinsLosesNoError(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	view := "CREATE VIEW v AS SELECT x0.id, md5(x0.s) AS h FROM c x0"
	for i := 1; i < 70; i++ {
		key := "id"
		if i == 7 {
			key = "s::INT"
		}
		view += fmt.Sprintf(" JOIN c x%d ON x0.id = x%[1]d.%s", i, key)
	}
	RunAll(t, e, "CREATE TABLE c AS SELECT i AS id, IF(i = 2, 'bad', i::TEXT) AS s FROM range(3) r(i)", view)
	Expect(t, e, "SELECT count(DISTINCT h) FROM v JOIN range(100000) r(i) ON v.id = i % 3 => error: 'bad'")
}

// A client that reads only the first row must not get one that lacks the bad value.
func TestNoWrongRowComesBeforeTheErrorOfAKey(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	for _, query := range []string{
		"SELECT count(*) FROM d JOIN c ON d.id = c.s::INT",
		"SELECT d.id FROM c LEFT JOIN d ON d.id = c.s::INT JOIN b ON b.id + 1 = c.id WHERE c.id > 998",
	} {
		rows, err := e.Query(t.Context(), query)
		if err == nil {
			for row := range rows.All() {
				t.Errorf("%s returns %v", query, row)
			}
			err = ErrorOf(rows, nil)
		}
		if err == nil || !strings.Contains(err.Error(), "'bad' is not an INT") {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func TestABadValueInTheGroupsOfAStreamedFile(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("id,s,padding\n")
	for i := range 999 {
		fmt.Fprintf(&text, "%d,n1,%0500d\n", i, i)
	}
	file := WriteFile(t, "c.csv", text.String()+"999,nbad,0\n")
	query := "SELECT sum(v) FROM (SELECT id, max(s[2:]::INT) v FROM '" + file + "' GROUP BY id) c JOIN b ON c.id * 2 = "
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey[1])
	Expect(t, onceQuerier{e}, query+"b.id * 2 => 999")
	Expect(t, onceQuerier{e}, query+"(b.id + 1) * 2 => error: 'bad'")
}

func TestABadKeyInAStreamedFile(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("id,s,padding\n")
	for i := range 999 {
		fmt.Fprintf(&text, "%d,n%d,%0500d\n", i, i%10, i)
	}
	file := WriteFile(t, "c.csv", text.String()+"999,nbad,0\n")
	query := "SELECT count(*) FROM d JOIN '" + file + "' c ON d.id = c.s[2:]::INT JOIN b ON b.id "
	for on, want := range map[string]string{"= c.id": "999", "+ 1 = c.id": "'bad' is not an INT"} {
		e := OpenEngine(t, Options{Dialect: "duckdb"})
		RunAll(t, e, tablesWithABadKey[1:]...)
		once := onceQuerier{e}
		if shown := Text(t, once, "EXPLAIN "+query+on, false); !strings.Contains(shown, "Read ") {
			t.Errorf("the file is not streamed:\n%s", shown)
		}
		if got := Text(t, once, query+on, false); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", query+on, got, want)
		}
	}
}

// onceQuerier runs each query as the last of a program, which streams its files.
type onceQuerier struct{ *Engine }

func (q onceQuerier) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	return q.Engine.Query(task.Once(ctx), text, args...)
}

func TestAnEarlyKeyIsComputedOnce(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	shown := Text(t, e, "EXPLAIN SELECT median(c.id) FROM c JOIN b USING (id) JOIN d ON d.id = b.s::INT", false)
	if strings.Count(shown, "Scan b") != 1 {
		t.Errorf("want one scan of b:\n%s", shown)
	}
}
