package sqltest

import (
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestARefreshOfSomeRowsKeepsTheOthers(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		Expect(t, db, `
			SET constraints = true
			CREATE TABLE e (ts TIMESTAMP, n INT)
			INSERT INTO e VALUES ('2024-01-01 01:10:00', 1), ('2024-01-01 02:10:00', 2)
			CREATE MATERIALIZED VIEW m AS SELECT date_trunc('hour', ts) AS h, SUM(n) AS n FROM e GROUP BY 1
			CREATE UNIQUE INDEX i ON m (n)
			INSERT INTO e VALUES ('2024-01-01 01:20:00', 100), ('2024-01-01 02:20:00', 5), ('2024-01-01 03:00:00', 9)
			REFRESH MATERIALIZED VIEW m WHERE h >= (SELECT MAX(h) FROM m)
			SELECT n FROM m ORDER BY h => 1; 7; 9
			DELETE FROM e WHERE n <> 5
			REFRESH MATERIALIZED VIEW m WHERE h >= NOW() - INTERVAL '1 hour'
			REFRESH MATERIALIZED VIEW m WHERE NULL
			REFRESH MATERIALIZED VIEW m WHERE EXISTS (SELECT 1 FROM m AS o WHERE o.h = m.h AND o.n = 7)
			SELECT n FROM m ORDER BY h => 1; 5; 9
			INSERT INTO e VALUES ('2024-01-01 02:30:00', 4)
			REFRESH MATERIALIZED VIEW m WHERE h IN (SELECT date_trunc('hour', ts) FROM e) => error: 9
			REFRESH MATERIALIZED VIEW m WHERE RANDOM() < 0.5 => error: old and new rows alike
			REFRESH MATERIALIZED VIEW m WHERE ts IS NULL => error: unknown column
			REFRESH MATERIALIZED VIEW m WHERE TRUE WITH NO DATA => error: cannot be used together
			SELECT n FROM m ORDER BY h => 1; 5; 9`)
		RowsOf(t, db, "REFRESH MATERIALIZED VIEW m WHERE h >= ? AND EXISTS (FROM e)", "2024-01-01 02:00:00")
		Expect(t, db, `
			SELECT n FROM m ORDER BY h => 1; 9
			CREATE OR REPLACE TABLE e (ts TIMESTAMP, n DOUBLE)
			REFRESH MATERIALIZED VIEW m WHERE TRUE => error: other columns or types
			SELECT COUNT(*) FROM m => 2
			REFRESH MATERIALIZED VIEW m WITH NO DATA
			INSERT INTO m OVERRIDING SYSTEM VALUE VALUES (NULL, 1) => error: has not been populated
			REFRESH MATERIALIZED VIEW m WHERE FALSE
			INSERT INTO m OVERRIDING SYSTEM VALUE VALUES (NULL, 1.5)
			SELECT n FROM m => 1.5`)
	})
}

// In a transaction no retry hides a conflict.
func TestARefreshOfSomeRowsIgnoresTheWritersOfItsSource(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE TABLE e AS SELECT 1 AS k
		CREATE MATERIALIZED VIEW m AS SELECT k, COUNT(*) AS n FROM e GROUP BY k`)
	for range testsize.Of(3, 10, 100) {
		tx, err := e.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var writing sync.WaitGroup
		writing.Go(func() { Expect(t, e, "INSERT INTO e VALUES (0)") })
		Expect(t, tx, "REFRESH MATERIALIZED VIEW m WHERE k >= (SELECT MAX(k) FROM e)")
		writing.Wait()
		Expect(t, e, "DELETE FROM e WHERE k = 0")
		Expect(t, tx, "COMMIT")
	}
	Expect(t, e, "FROM m => 1 1")
}

// refreshQuietly expects no warning of a refresh.
func refreshQuietly(t *testing.T, db DB, what string) {
	t.Helper()
	rows, err := db.Query(t.Context(), "REFRESH MATERIALIZED VIEW "+what)
	ReadAll(t, rows, err)
	if w := rows.Warnings(); len(w) > 0 {
		t.Errorf("%s: %q", what, w)
	}
}

func TestARefreshOfSomeDaysKeepsTheZoneOfTheOthers(t *testing.T) {
	for _, day := range []string{"date_trunc('day', ts)", "ts::DATE", "strftime(ts, '%Y-%m-%d')"} {
		inThreePlaces(t, func(t *testing.T, db DB) {
			Expect(t, db, `
				SET dialect = 'duckdb'
				SET TimeZone = 'UTC'
				CREATE TABLE e AS SELECT 1 AS k, TIMESTAMPTZ '2024-06-01 00:00:00+00' + i * INTERVAL 1 HOUR AS ts FROM range(72) r(i)
				CREATE MATERIALIZED VIEW m AS SELECT k, `+day+` AS d, COUNT(*) AS c FROM e GROUP BY ALL
				ALTER TABLE e RENAME TO f
				ALTER TABLE f RENAME ts TO seen
				ALTER MATERIALIZED VIEW m RENAME c TO n
				SET TimeZone = 'Asia/Tokyo'
				REFRESH MATERIALIZED VIEW m WHERE d >= '2024-06-02' => warning: its other rows, UTC
				SELECT n FROM m ORDER BY d => 24; 24; 24
				REFRESH MATERIALIZED VIEW m WHERE k = 2 => warning: beside those of UTC`)
			refreshQuietly(t, db, "m")
			refreshQuietly(t, db, "m WHERE d >= '2024-06-02'")
			Expect(t, db, `
				SET TimeZone = 'UTC'
				REFRESH MATERIALIZED VIEW m WHERE d >= '2024-06-02' => warning: its other rows, Asia/Tokyo
				SELECT n FROM m ORDER BY d => 15; 24; 24; 9`)
			refreshQuietly(t, db, "m WHERE d >= '2024-01-01'")
			refreshQuietly(t, db, "m WHERE d >= '2024-06-02'")
			Expect(t, db, `
				SELECT n FROM m ORDER BY d => 24; 24; 24
				CREATE MATERIALIZED VIEW dumped AS SELECT DISTINCT seen::DATE AS d FROM f WITH NO DATA
				REFRESH MATERIALIZED VIEW dumped WHERE FALSE
				INSERT INTO dumped OVERRIDING SYSTEM VALUE VALUES ('2024-01-01')
				REFRESH MATERIALIZED VIEW dumped WHERE d >= '2024-06-02' => warning: no recorded time zone`)
			refreshQuietly(t, db, "dumped WHERE d >= '2024-06-02'")
		})
	}
}

func TestARefreshWarnsOfAConditionOnAnAggregate(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	Expect(t, e, "CREATE TABLE e AS SELECT 1 AS k\nCREATE VIEW v AS SELECT k, COUNT(*) AS n FROM e GROUP BY k")
	for _, query := range []string{
		"FROM v ORDER BY n",
		"SELECT DISTINCT e.k, n + 1 FROM e JOIN v USING (k)",
		"SELECT k::DECIMAL(38, 2), MIN(k) FROM e GROUP BY 1",
		"SELECT DATE '2024-01-01' + k, COUNT(*) FROM e GROUP BY 1",
		"SELECT time_bucket(INTERVAL 1 HOUR, to_timestamp(k)), COUNT(*) FROM e GROUP BY CUBE (1)",
		"SELECT 0, 0 UNION FROM v",
		"WITH c AS MATERIALIZED (FROM v) FROM c",
		"SELECT k, SUM(k) FROM e GROUP BY ROLLUP (k)",
		"SELECT k, RANK() OVER (ORDER BY k) FROM e",
		"SELECT k, (SELECT COUNT(*) FROM e o WHERE o.k = e.k) FROM e",
		"SELECT k, COUNT(*) FROM '" + WriteFile(t, "e.csv", "k\n1\n") + "' GROUP BY k",
	} {
		t.Log(query)
		Expect(t, e, "CREATE MATERIALIZED VIEW m (k, n) AS "+query)
		refreshQuietly(t, e, "m WHERE k >= (SELECT MAX(k) FROM m)")
		Expect(t, e, `
			REFRESH MATERIALIZED VIEW m WHERE n > 1 => warning: reads an aggregate
			REFRESH MATERIALIZED VIEW m WHERE EXISTS (FROM e WHERE e.k = m.n) => warning: reads an aggregate
			DROP MATERIALIZED VIEW m`)
	}
}

func TestARefreshWarnsWhenItErasesExpiredTotals(t *testing.T) {
	for _, key := range []string{"date_trunc('day', ts)", "date_trunc('millennium', ts)", "year(ts)", "k"} {
		inThreePlaces(t, func(t *testing.T, db DB) {
			t.Log(key)
			Expect(t, db, `
				SET dialect = 'duckdb'
				CREATE TABLE e (ts TIMESTAMPTZ, k INT) WITH (retain = '500 years', retain_by = ts)
				INSERT INTO e VALUES ('2020-01-01', 1), (NOW(), 2), (NULL, 3)
				CREATE VIEW v AS FROM e
				CREATE MATERIALIZED VIEW m AS SELECT COUNT(*) AS n, `+key+` AS g, [1] AS l, SUM(k::DECIMAL(38, 2)) AS s FROM v GROUP BY g
				INSERT INTO e VALUES (NOW(), 2)`)
			refreshQuietly(t, db, "m")
			Expect(t, db, `
				ALTER TABLE e SET (retain = '30 days')
				DELETE FROM e WHERE k = 1
				REFRESH MATERIALIZED VIEW m => warning: expired from e`)
			refreshQuietly(t, db, "m")
		})
	}
}

func TestAConditionOnAnAggregateRefreshesWholeGroups(t *testing.T) {
	for _, key := range []string{
		"k", "k::TEXT", "k::DECIMAL(38, 2)", "string_split(k::TEXT, ',')",
		"DATE '2024-01-01' + k", "date_trunc('day', to_timestamp(k * 86400))",
	} {
		inThreePlaces(t, func(t *testing.T, db DB) {
			t.Log(key)
			Expect(t, db, `
				SET dialect = 'duckdb'
				SET TimeZone = 'UTC'
				CREATE TABLE e (k INT)
				INSERT INTO e VALUES (1), (2), (NULL)
				CREATE MATERIALIZED VIEW m AS SELECT COUNT(*) AS n, `+key+` AS g FROM e GROUP BY g ORDER BY n
				DELETE FROM e WHERE k = 1
				INSERT INTO e VALUES (2), (NULL), (NULL), (3)
				SET TimeZone = 'Asia/Tokyo'
				REFRESH MATERIALIZED VIEW m WHERE n > (SELECT MIN(n) FROM m)
				SELECT n FROM m ORDER BY n => 1; 2; 3
				INSERT INTO e VALUES (2), (2), (3)
				REFRESH MATERIALIZED VIEW m WHERE n = 2
				SELECT n FROM m ORDER BY n => 1; 2; 3; 4`)
		})
	}
}

func TestARefreshKeepsTheRowsOfGroupsThatItCannotTellApart(t *testing.T) {
	for _, shown := range []string{"0", "k // 10"} {
		Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
			CREATE TABLE e AS SELECT 1 AS k
			CREATE MATERIALIZED VIEW m AS SELECT `+shown+` AS g, MIN(k) AS least FROM e GROUP BY k
			UPDATE e SET k = 2
			REFRESH MATERIALIZED VIEW m WHERE least > 1 => warning: twice
			SELECT least FROM m ORDER BY 1 => 1; 2`)
	}
}

func TestARefreshWarnsWhenTotalsShrink(t *testing.T) {
	for _, list := range []string{
		"COUNT(*)", "k, SUM(k::DECIMAL(38, 2))", "k, COUNT(*), SUM(-k)", "date_trunc('millennium', ts), k, COUNT(*)",
	} {
		inThreePlaces(t, func(t *testing.T, db DB) {
			t.Log(list)
			Expect(t, db, `
				SET dialect = 'duckdb'
				CREATE TABLE e (ts TIMESTAMPTZ, k INT) WITH (retain = '500 years', retain_by = ts)
				INSERT INTO e VALUES ('2020-01-01', 2), (NOW(), 1), (NOW(), 2)
				CREATE MATERIALIZED VIEW m AS SELECT `+list+` FROM e GROUP BY ALL
				INSERT INTO e VALUES (NOW(), 2)`)
			refreshQuietly(t, db, "m")
			Expect(t, db, `
				ALTER TABLE e SET (retain = '30 days')
				DELETE FROM e WHERE ts < '2021-01-01'
				REFRESH MATERIALIZED VIEW m => warning: expired from e`)
			refreshQuietly(t, db, "m")
		})
	}
}
