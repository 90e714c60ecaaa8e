package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestDomainsHoldInColumnsCastsAndParts(t *testing.T) {
	t.Parallel()
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		t.Run(dialect, func(t *testing.T) {
			Expect(t, OpenEngine(t, Options{Dialect: dialect}), `
				CREATE DOMAIN pos AS int DEFAULT 7 NOT NULL CONSTRAINT above CHECK (VALUE > 0)
				CREATE DOMAIN digit pos CHECK (VALUE < 10)
				CREATE TYPE box AS (n digit, s text)
				CREATE TABLE t ("a b" pos, value digit DEFAULT 2, l digit[], b box, m MAP(text, pos))
				INSERT INTO t (l) VALUES ([1, 9])
				SELECT * FROM t => 7 2 [1,9] NULL NULL
				INSERT INTO t ("a b") VALUES (0) => error: does not hold
				INSERT INTO t (value) VALUES (NULL) => error: NULL
				UPDATE t SET value = 10 => error: does not hold
				UPDATE t SET l = [1, 0] => error: does not hold
				UPDATE t SET l = [1, NULL] => error: does not hold
				UPDATE t SET b = {n: 10, s: 'a'} => error: does not hold
				UPDATE t SET m = MAP(['k'], [0]) => error: does not hold
				SELECT '3'::digit + 1, TRY_CAST(10 AS digit), TRY_CAST(-value AS pos) FROM t => 4 NULL NULL
				SELECT value::pos, COUNT(*) FROM t GROUP BY value::pos => 2 1
				SELECT 0::digit => error: violates CHECK
				SELECT NULL::pos => error: IS NOT NULL
				SELECT [value, 10]::digit[] FROM t => error: violates CHECK
				CREATE FUNCTION twice(x digit) RETURNS digit RETURN 2 * x
				SELECT twice(4) => 8
				SELECT twice(5) => error: violates CHECK
				CREATE TABLE u AS SELECT '5' AS s, 0 AS z
				ALTER TABLE u ADD COLUMN p pos, ALTER s TYPE digit
				ALTER TABLE u ALTER z TYPE pos => error: CHECK
				INSERT INTO u (z) VALUES (1)
				SELECT s + p FROM u ORDER BY z => 12; 14
				COPY u FROM '`+WriteFile(t, "u.csv", "s,z,p\n10,1,1\n")+`' (HEADER) => error: does not hold
				UPDATE u SET s = 10 => error: does not hold
				CREATE DOMAIN bad int CHECK (other > 0) => error: unknown column other
				CREATE DOMAIN bad int CHECK (VALUE > (SELECT 1)) => error: subqueries
				CREATE DOMAIN bad int UNIQUE => error: only DEFAULT
				DROP DOMAIN pos => error: type digit depends on pos
				DROP DOMAIN pos CASCADE => warning: pos keep its base type, default and constraints
				SELECT NULL::box => error: unknown type box
				UPDATE t SET value = 10 => error: does not hold`)
		})
	}
}

func TestNamedTypesOutlastRestartsBackupsAndRenames(t *testing.T) {
	t.Parallel()
	o, place := Options{Dialect: "duckdb", Dir: t.TempDir()}, t.TempDir()
	e := OpenEngine(t, o)
	run := func(script string) { t.Helper(); Expect(t, e, strings.ReplaceAll(script, "@", place)) }
	const uses = `
		SELECT typeof(1::s.cash), 1.005::s.cash => DECIMAL(5,2) 1.01
		SELECT typeof(NULL::entries) => STRUCT(m ENUM('sad', 'ok'))[]
		SELECT [{m: 'no'}]::entries => error: no value of the type`
	run(`
		CREATE SCHEMA s
		CREATE TYPE s.cash AS DECIMAL(5, 2)
		CREATE TYPE mood AS ENUM ('sad', 'ok')
		CREATE TYPE entries AS STRUCT(m mood)[]
		CREATE TABLE t (e entries, c s.cash)
		INSERT INTO t VALUES ([{m: 'no'}], 1) => error: no
		ALTER TYPE mood RENAME TO feeling
		ALTER TYPE entries ADD VALUE 'a' => error: not an enum
		CREATE TYPE entries AS INT => error: exists already
		CREATE TYPE IF NOT EXISTS entries AS INT
		CREATE OR REPLACE TYPE entries AS entries[] => error: cannot use itself
		CREATE OR REPLACE TYPE feeling AS INT => error: depends on
		CREATE TYPE bad AS nothing[] => error: unknown type nothing
		BACKUP INTO '@'` + uses)
	e.Close()
	e = OpenEngine(t, o)
	run(uses)
	e = OpenEngine(t, Options{Dialect: "duckdb"})
	run(`
		CREATE TYPE entries AS INT
		SELECT '01'::entries => 1
		CREATE OR REPLACE TYPE entries AS TEXT
		SELECT '01'::entries => 01
		RESTORE ALL FROM '@' => error: another definition
		RESTORE ALL FROM '@' REPLACE` + uses)
}

func TestVolatileOperandsAreEvaluatedOnce(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Dialect: "postgres"}), `CREATE DOMAIN p AS int CHECK (VALUE > 0)
		SELECT min(try_cast(random() * 10 - 5 AS p)) > 0 FROM generate_series(1, 100) => true
		CREATE SEQUENCE s
		SELECT nextval('s')::p => 1
		CREATE FUNCTION twice(x bigint) RETURNS bigint STRICT LANGUAGE sql AS 'SELECT x + x'
		SELECT twice(nextval('s')) => 4
		SELECT nextval('s') => 3
		CREATE FUNCTION added(x bigint) RETURNS bigint[] RETURN list_transform(ARRAY[0, x], e -> e + x)
		SELECT added(nextval('s')) => [4,8]
		CREATE FUNCTION nests(x bigint) RETURNS bigint RETURN x + x + twice(nextval('s'))
		SELECT nests(nextval('s')) => 22
		CREATE FUNCTION pair(x bigint) RETURNS SETOF bigint STRICT LANGUAGE sql AS 'SELECT x UNION ALL SELECT x + x'
		SELECT * FROM pair(nextval('s')) => 7; 14
		CREATE FUNCTION gap(x bigint, y bigint) RETURNS bigint RETURN y - x
		SELECT gap(nextval('s'), nextval('s')) FROM generate_series(1, 1) g(i) GROUP BY i => 1
		CREATE FUNCTION upto(x bigint) RETURNS SETOF bigint LANGUAGE sql AS 'SELECT x FROM generate_series(1, x)'
		SELECT count(*), max(n) FROM upto(nextval('s')) n => 10 10
		SELECT nextval('s') => 11`)
}
