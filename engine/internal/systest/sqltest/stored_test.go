package sqltest

import (
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func expectInDuckDB(t *testing.T, script string) {
	t.Helper()
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"}), script)
}

func TestTryReachesIntoMacros(t *testing.T) {
	expectInDuckDB(t, `
		CREATE MACRO whole(x) AS x::INT
		CREATE MACRO twice(x) AS 2 * whole(x)
		CREATE MACRO typed(x INT) AS x
		CREATE MACRO day_of(s) AS strptime(s, '%Y-%m-%d')
		SELECT sum(TRY(whole(v))), sum(TRY(twice(v))), sum(TRY(typed(v))) FROM (VALUES ('n/a'), ('7')) t(v) => 7 14 7
		SELECT TRY(day_of('soon')) => NULL
		SELECT TRY(whole('a')), whole('b') => error: 'b' is not an INT`)
}

func TestTryDoesNotReachIntoViews(t *testing.T) {
	expectInDuckDB(t, `
		CREATE TABLE t AS SELECT 'hidden' AS s, 'bad' AS n
		CREATE VIEW v AS SELECT s FROM t WHERE n::INT IS NULL
		SELECT TRY((SELECT s FROM v)) => error: 'bad' is not an INT`)
}

func TestInfinityIsNoResultOfStoredSQL(t *testing.T) {
	expectInDuckDB(t, `
		CREATE VIEW v AS SELECT 'infinity'::DOUBLE AS x
		CREATE MACRO m() AS 'infinity'::DOUBLE
		CREATE MACRO tm() AS TABLE FROM v
		SELECT x FROM v => error: infinite
		SELECT m() => error: infinite
		FROM tm() => error: infinite
		SELECT 1 < x, 1 < m() FROM v => true true`)
}

func TestViewOfAttachedDirectoryHasTheZoneOfTheSession(t *testing.T) {
	dir := t.TempDir()
	other := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb", Dir: dir})
	enginetest.Expect(t, other, "CREATE VIEW v AS SELECT hour(TIMESTAMPTZ '2024-01-01 01:00:00+00') AS h")
	expectInDuckDB(t, `
		ATTACH '`+dir+`' AS other
		SET TimeZone = 'Asia/Tokyo'
		FROM other.v => 10`)
}

func TestDefaultKeepsItsDialect(t *testing.T) {
	expectEverywhere(t, "postgres", `
		CREATE SEQUENCE s START 7 INCREMENT 2
		CREATE TABLE t (id INT, half FLOAT8 DEFAULT 7 / 2, drawn FLOAT8 DEFAULT nextval('s') / 2)
		INSERT INTO t (id) VALUES (1)
		ALTER TABLE t ADD ms BIGINT DEFAULT extract(epoch FROM TIMESTAMP '1970-01-01 00:00:01.5') * 1000
		ALTER SEQUENCE s RENAME TO renamed
		SET dialect = 'standard'
		INSERT INTO t VALUES (2, DEFAULT, DEFAULT, DEFAULT)
		SELECT * FROM t ORDER BY id => 1 3.0 3.0 1500; 2 3.0 4.0 1500
		CREATE TABLE copied (LIKE t INCLUDING DEFAULTS)
		INSERT INTO copied (id) VALUES (3) RETURNING half => 3.0
		ALTER TABLE t ALTER half SET DEFAULT 7 / 2
		SET dialect = 'postgres'
		SELECT DISTINCT column_default FROM information_schema.columns WHERE column_name = 'half' => 7 / 2
		UPDATE t SET half = DEFAULT WHERE id = 1 RETURNING half => 3.5
		ALTER TABLE t ADD home TEXT DEFAULT current_schema()
		SELECT DISTINCT home FROM t => public`)
}

func TestDefaultThatBindsOnlyInTheStandardDialectIsTaken(t *testing.T) {
	expectInDuckDB(t, `
		CREATE TABLE t (id INT, n INT DEFAULT 300::TINYINT)
		INSERT INTO t (id) VALUES (1) RETURNING n => 300`)
}

func TestAddedColumnsHaveOneNow(t *testing.T) {
	expectInDuckDB(t, `
		CREATE TABLE t AS SELECT 1 AS id
		ALTER TABLE t ADD a TIMESTAMPTZ DEFAULT now(), ADD b TIMESTAMPTZ DEFAULT now()
		SELECT a = b FROM t => true`)
}

func TestCheckHasTheZoneAndTheTimeOfTheWriter(t *testing.T) {
	file := enginetest.WriteFile(t, "starts.csv", "starts\n2024-01-01 11:00:00\n")
	expectEverywhere(t, "duckdb", `
		SET TimeZone = 'Asia/Tokyo'
		CREATE TABLE t (starts TIMESTAMPTZ CHECK (hour(starts) BETWEEN 9 AND 17))
		INSERT INTO t VALUES ('2024-01-01 10:00:00')
		INSERT INTO t VALUES ('2024-01-01 20:00:00') => error: does not hold
		COPY t FROM '`+file+`'
		UPDATE t SET starts = starts + INTERVAL 1 HOUR
		ALTER TABLE t ADD CHECK (hour(starts) > 10)
		CREATE TABLE log (id INT, made TIMESTAMPTZ DEFAULT now() CHECK (made = now()))
		INSERT INTO log (id) VALUES (1)`)
}

func TestUnchangedRowsAreNotCheckedInAnotherZone(t *testing.T) {
	expectInDuckDB(t, `
		SET TimeZone = 'UTC'
		CREATE TABLE t (n INT, made TIMESTAMPTZ CHECK (made >= '2024-01-01'))
		INSERT INTO t SELECT i, TIMESTAMPTZ '2024-01-01 01:00:00' + i * INTERVAL 1 DAY FROM range(20000) r(i)
		SET TimeZone = 'America/New_York'
		UPDATE t SET n = n + 1 WHERE n > 0
		ALTER TABLE t ADD CHECK (n >= 0)
		ALTER TABLE t ADD CHECK (n > 0) => error: does not hold
		UPDATE t SET n = 1 WHERE n = 0 => error: does not hold
		UPDATE t SET n = 19000 - n WHERE n > 0 => error: does not hold for the row (-1,
		CREATE TABLE l (n INT, made TIMESTAMPTZ[] CHECK (made[1] >= '2024-01-01'))
		SET TimeZone = 'UTC'
		INSERT INTO l SELECT n, [made] FROM t
		DELETE FROM l WHERE n % 7 = 3
		SET TimeZone = 'America/New_York'
		UPDATE l SET n = n + 1 WHERE n > 0
		UPDATE l SET n = n + 1 => error: does not hold`)
}

func TestRestoredCheckKeepsItsEnum(t *testing.T) {
	expectInDuckDB(t, `
		CREATE TYPE m AS ENUM ('a', 'b')
		CREATE TABLE t (v m CHECK (v <> 'b'::m)) WITH (history = '1 day')
		DROP TABLE t
		DROP TYPE m
		CREATE TYPE m AS ENUM ('a', 'c')
		UNDROP TABLE t => warning: restored as m1
		INSERT INTO t VALUES ('a')
		INSERT INTO t VALUES ('b') => error: does not hold
		INSERT INTO t VALUES ('c') => error: does not fit the type m1`)
}

func TestUniqueIndexKeepsItsZone(t *testing.T) {
	for dialect, zone := range map[string]string{"duckdb": "Asia/Tokyo", "postgres": "UTC-9"} {
		expectEverywhere(t, dialect, `
			SET strict = true
			SET TimeZone = '`+zone+`'
			CREATE TABLE t (made TIMESTAMPTZ)
			CREATE UNIQUE INDEX daily ON t ((made::DATE))
			INSERT INTO t VALUES ('2024-01-01 23:00:00'), ('2024-01-02 01:00:00')
			ALTER TABLE t RENAME made TO seen
			SET TimeZone = 'UTC'
			INSERT INTO t VALUES ('2024-01-05 00:00:00')
			INSERT INTO t VALUES ('2024-01-02 01:00:00') => error: twice`)
	}
}

func TestStoredSQLWarns(t *testing.T) {
	expectInDuckDB(t, `
		CREATE TABLE t (id INT, j TEXT DEFAULT ('[1]'::JSON)[1])
		INSERT INTO t (id) VALUES (1) => warning: counts from 1
		ALTER TABLE t ADD k TEXT DEFAULT ('[1]'::JSON)[1] => warning: counts from 1
		CREATE TABLE checked (j JSON CHECK (j[1] IS NOT NULL))
		INSERT INTO checked VALUES ('[1]') => warning: counts from 1
		CREATE VIEW v AS SELECT j[1] AS x FROM checked
		COPY v TO '`+t.TempDir()+`/v.csv' => warning: counts from 1`)
}
