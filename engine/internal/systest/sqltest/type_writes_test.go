package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// writtenColumns have the types that reach a table without their text.
const writtenColumns = `i AS n,
	CASE WHEN i % 11 > 0 THEN md5(i::TEXT)::UUID END AS id,
	((i * 7919 % 9001 - 4000) * 0.01)::DECIMAL(38, 9) AS fare,
	CASE WHEN i % 7 > 0 THEN ((i % 977 - 400) || '.' || (100000000000000000 + i * 117))::DECIMAL(38, 18) END AS credits,
	((12345678901234 - i) || '.1230')::DECIMAL(18, 4) AS total,
	(i - 9)::HUGEINT * 9000000000000000001 AS huge,
	CASE WHEN i % 13 > 0 THEN (TIMESTAMP '2025-01-01' + to_microseconds(i * 20000500))::TIME END AS clock,
	to_seconds(i * 70 - 900) AS span,
	[{at: TIMESTAMP '2025-01-01' + to_milliseconds(i * 250), toll: (i * 0.01)::DECIMAL(8, 2)}, NULL] AS stops`

var writtenQueries = []string{
	"FROM t WHERE n % 50 > 0 ORDER BY id DESC, n",
	"SELECT a.n, b.id, b.credits, b.span FROM t a LEFT JOIN t b ON b.n = a.n + 40",
	"SELECT credits, huge FROM t WHERE n < 700 UNION ALL SELECT -credits, huge + 1 FROM t WHERE n < 700",
	"SELECT CASE n % 4 WHEN 0 THEN credits WHEN 1 THEN -credits WHEN 2 THEN 1.5 END AS c, -fare AS f FROM t",
	"SELECT id, s.at, s.toll * 2 AS toll FROM t, UNNEST(stops) u(s)",
	"SELECT SUM(credits) AS c, SUM(fare) AS f, MAX(huge) AS h FROM t GROUP BY n // 2",
	"SELECT SUM(credits) OVER w AS c, LAG(huge) OVER w AS h FROM t WINDOW w AS (PARTITION BY n % 9 ORDER BY n)",
}

// sameTexts compares the rows of two queries as text, in any order.
func sameTexts(t *testing.T, e *Engine, got, want string) {
	t.Helper()
	texts := func(query string) string { return Text(t, e, "SELECT COLUMNS(*)::TEXT FROM ("+query+")", true) }
	if a, b := texts(got), texts(want); a != b || strings.HasPrefix(b, "error") {
		t.Errorf("%s:\n%s\nwant, as of %s:\n%s", got, Head(a), want, Head(b))
	}
}

func TestTablesHaveTheValuesOfTheirQueries(t *testing.T) {
	const source = "SELECT " + writtenColumns + " FROM RANGE(2200) r(i)"
	engines := []*Engine{
		OpenEngine(t, Options{Dialect: "duckdb", Dir: t.TempDir()}),
		OpenNodes(t, 2, 1, Options{Dialect: "duckdb", Threads: 2})[0],
	}
	for _, e := range engines[:testsize.Of(1, 1, 2)] {
		QueryAll(t, e, "CREATE TABLE t AS "+source)
		sameTexts(t, e, "FROM t", source)
		for i, query := range writtenQueries {
			if !InShare(i, 6, 3) {
				continue
			}
			QueryAll(t, e, "CREATE OR REPLACE TABLE made AS "+query)
			sameTexts(t, e, "FROM made", query)
			QueryAll(t, e, "CREATE OR REPLACE TABLE filled AS FROM made LIMIT 0")
			QueryAll(t, e, "INSERT INTO filled "+query)
			sameTexts(t, e, "FROM filled", query)
		}
		// Values that no leaf holds make queries read the columns themselves.
		QueryAll(t, e, `INSERT INTO t (n, fare, span) VALUES (-1, 12345678901234567890.123456789, INTERVAL 1 MONTH)`)
		sameTexts(t, e, "FROM t WHERE n >= 0", source)
		QueryAll(t, e, "DELETE FROM t WHERE n < 5")
		QueryAll(t, e, "VACUUM t")
		sameTexts(t, e, "FROM t", source+" WHERE i >= 5")
	}
}

// Decimals may be enough to travel without their text, and too few to be stored so.
func TestGroupCommitsOfFewDecimals(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	const columns = "(i % 5)::DECIMAL(38, 4) AS tip, i::HUGEINT * 9000000000000000001 AS huge"
	for _, rows := range []string{"1", "2", "3", "4", "20"} {
		query := "SELECT " + columns + " FROM RANGE(" + rows + ") r(i)"
		QueryAll(t, e, "CREATE OR REPLACE TABLE t AS "+query+" LIMIT 0")
		QueryAll(t, e, "INSERT INTO t "+query)
		sameTexts(t, e, "FROM t", query)
	}
}

func TestInsertRoundsManyLongDecimals(t *testing.T) {
	const source = "SELECT i * 0.001 AS x, 12345678901234567890 + i * 0.001 AS y FROM RANGE(1100) r(i)"
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE t (x DECIMAL(30, 2), y DECIMAL(30, 2))")
	QueryAll(t, e, "INSERT INTO t "+source)
	sameTexts(t, e, "FROM t", "SELECT x::DECIMAL(30, 2) AS x, y::DECIMAL(30, 2) AS y FROM ("+source+")")
}

func TestSortOrdersUUIDsAsTheirTexts(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	QueryAll(t, e, `CREATE TABLE t AS SELECT i, CASE WHEN i % 11 > 0
		THEN (md5((i % 99)::TEXT)[:16] || md5((i // 2)::TEXT)[:16])::UUID END AS id FROM RANGE(20000) r(i)`)
	QueryAll(t, e, "INSERT INTO t VALUES (-1, '00000000-0000-0000-0000-000000000000')")
	for _, order := range []string{"$id NULLS FIRST, i", "i % 2, $id DESC, i"} {
		by := func(id string) string {
			return Text(t, e, "SELECT id FROM t WHERE i % 5 <= 0 ORDER BY "+strings.Replace(order, "$id", id, 1), false)
		}
		if got, want := by("id"), by("id::TEXT || ''"); got != want {
			t.Errorf("ORDER BY %s:\n%s\nwant\n%s", order, Head(got), Head(want))
		}
	}
}

func TestUUIDsWithinStoredValues(t *testing.T) {
	const source = `SELECT i, [md5('a' || i)::UUID, CASE WHEN i % 3 > 0 THEN md5('b' || i)::UUID END] AS ids,
		{id: md5('c' || i)::UUID, n: i} AS owner FROM RANGE(17000) r(i)`
	e := OpenEngine(t, Options{Dialect: "duckdb", Dir: t.TempDir()})
	QueryAll(t, e, "CREATE TABLE loaded AS "+source)
	QueryAll(t, e, "CREATE TABLE t AS SELECT *, RANK() OVER (ORDER BY i % 7) AS place FROM loaded ORDER BY i DESC")
	for _, query := range []string{
		"SELECT ids, owner, owner.id, ids[2], TO_JSON(owner), LIST_SORT(ids), ids || [owner.id] FROM $t",
		"SELECT LIST_CONTAINS(ids, md5('a7')::UUID), MAP(ids[:1], [i]), ids::TEXT[], UNNEST(ids) FROM $t",
		"SELECT ids, MAX(owner) FROM $t GROUP BY ids",
		"SELECT ids::TEXT, ids::JSON ->> 0, ARRAY_TO_STRING(ids, '+'), ids > [owner.id], HASH(ids) FROM $t",
		"SELECT LIST_FILTER(ids, lambda x: x > owner.id), LIST_MAX(ids), LIST_ZIP(ids, [i]), FLATTEN([ids]) FROM $t",
		"SELECT i, LAG(ids) OVER (ORDER BY ids), LIST(ids) OVER (ORDER BY i ROWS 1 PRECEDING) FROM $t",
		"SELECT ids FROM $t INTERSECT SELECT ids FROM (" + source + " WHERE i < 9)",
	} {
		over := func(rows string) string { return strings.Replace(query, "$t", "("+rows+" WHERE i < 30)", 1) }
		sameTexts(t, e, over("FROM t"), over(source))
	}
}

func TestRunsOfUUIDsAreGroupedAsTheirTexts(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	QueryAll(t, e, `CREATE TABLE t AS SELECT i, CASE WHEN i % 33 > 0 THEN md5((i // 3)::TEXT)::UUID END AS id
		FROM RANGE(20000) r(i)`)
	const sums = "SELECT COUNT(*), SUM(s * s) FROM (SELECT SUM(i) AS s FROM t GROUP BY "
	sameTexts(t, e, sums+"id)", sums+"id::TEXT || '.')")
}
