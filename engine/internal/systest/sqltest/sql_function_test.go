package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// PostgreSQL gives the same rows.
func TestSQLFunctionsAnswerAsInPostgreSQL(t *testing.T) {
	t.Parallel()
	Expect(t, OpenEngine(t, Options{Dialect: "postgres", Strict: true}), `
		CREATE TABLE t (id int, name text)
		INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, NULL)
		CREATE FUNCTION gross(n int, tax int DEFAULT 20) RETURNS int AS $$ SELECT n + n * tax / 100; $$ LANGUAGE sql
		SELECT gross(50), gross('50', 10), gross(tax := 0, n := 1), gross(gross(100)) => 60 55 1 144
		SELECT g FROM gross(10) g => 12
		SELECT gross(SUM(id)::int) FROM t => 7
		CREATE FUNCTION public.half(double precision) RETURNS float8 IMMUTABLE PARALLEL SAFE RETURN $1 / 2
		SELECT half(3) => 1.5
		CREATE FUNCTION add(int, int = 1) RETURNS text LANGUAGE 'sql' COST 1 AS 'SELECT $1 + $2 -- it''s a sum'
		SELECT add(1) || add(2, 3) => 25
		CREATE FUNCTION known(text text) RETURNS int RETURNS NULL ON NULL INPUT AS 'SELECT 1' LANGUAGE sql
		SELECT COUNT(known(name)), COUNT(known(NULL)) FROM t => 2 0
		CREATE FUNCTION sized(x numeric(3, 1), s char(1)) RETURNS varchar(2) RETURN x || s
		SELECT sized(1.25, 'abc') => 1.25abc
		CREATE FUNCTION above(id int) RETURNS int LANGUAGE sql AS 'SELECT id FROM t WHERE id > above.id ORDER BY id'
		SELECT above(id), above(0) FROM t ORDER BY id => 2 1; 3 1; NULL 1
		CREATE FUNCTION top(n int) RETURNS int LANGUAGE sql AS 'SELECT -id AS n FROM t WHERE id < n ORDER BY n LIMIT 2'
		SELECT top(3), top(id) FROM t ORDER BY id => -2 NULL; -2 -1; -2 -2
		CREATE FUNCTION plus(x int) RETURNS bigint STRICT LANGUAGE sql AS 'SELECT SUM(x) WHERE x > 1'
		SELECT plus(2), plus(1) => 2 NULL
		CREATE FUNCTION upto(n int) RETURNS TABLE (a text, b int) AS 'SELECT id, 1.6 FROM t WHERE id <= n' LANGUAGE sql
		SELECT a || '!', b FROM upto(2) => 1! 2; 2! 2
		SELECT COUNT(*) FROM t, upto(t.id) => 6
		CREATE FUNCTION ones(id text) RETURNS SETOF int LANGUAGE sql STRICT AS 'VALUES (1), (1)'
		SELECT SUM(ones) FROM t, ones(name) => 4
		SELECT COUNT(x) FROM ones(NULL) x => 0
		CREATE FUNCTION next(id int) RETURNS SETOF t LANGUAGE sql AS $f$ SELECT id + 1, 'x' $f$
		SELECT n.id, n.name FROM t, next(t.id * 10) n ORDER BY 1 => 11 x; 21 x; 31 x
		CREATE TYPE pair AS (l int, r text)
		CREATE FUNCTION pairs() RETURNS SETOF pair LANGUAGE sql AS 'SELECT * FROM t ORDER BY id DESC'
		SELECT l FROM pairs() => 3; 2; 1
		CREATE FUNCTION twin(p pair) RETURNS pair RETURN ROW((p).l * 2, ($1).r)::pair
		SELECT l, r, (twin(ROW(2, 'b'))).l FROM twin(ROW(1, 'a')) => 2 a 4
		CREATE FUNCTION one(int) RETURNS t LANGUAGE sql AS 'SELECT * FROM t WHERE id >= $1 ORDER BY id'
		SELECT name, (one(1)).name FROM one(2) => b a
		CREATE FUNCTION same(anyelement) RETURNS anyelement LANGUAGE sql AS 'SELECT $1'
		SELECT same(1), same(name) FROM t WHERE id = 1 => 1 a
		CREATE TABLE c (n int CHECK (gross(n) < 100))
		INSERT INTO c VALUES (90) => error: does not hold
		CREATE FUNCTION bad(x int) RETURNS int LANGUAGE sql AS 'SELECT x + y FROM t' => error: unknown column y
		CREATE FUNCTION bad(x int) RETURNS int RETURN x + $2 => error: $2
		CREATE FUNCTION bad(x nothing) RETURNS int RETURN 1 => error: unknown type nothing
		CREATE FUNCTION bad(x int) RETURNS TABLE (a int) LANGUAGE sql AS 'SELECT x, 2' => error: RETURNS has 1
		CREATE FUNCTION bad(x int) RETURNS int LANGUAGE sql AS 'SELECT x, 2' => error: column
		CREATE FUNCTION bad() RETURNS int LANGUAGE sql AS 'SELECT 1) + (2' => error: no matching
		DROP FUNCTION half(text) => error: other parameters
		DROP FUNCTION IF EXISTS half(text), nothing()
		DROP FUNCTION half(x float8), add(integer, int4), pairs() CASCADE
		SELECT half(1) => error: unknown function`)
}

func TestSQLFunctionsSayWhatTheyLack(t *testing.T) {
	t.Parallel()
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), `
			CREATE FUNCTION f() RETURNS trigger AS 'BEGIN END' LANGUAGE plpgsql => error: LANGUAGE plpgsql is not
			CREATE FUNCTION f() RETURNS void AS '' LANGUAGE sql => error: RETURNS void is not supported
			CREATE FUNCTION f() RETURNS int AS 'DELETE FROM t' LANGUAGE sql => error: must be one query
			CREATE FUNCTION f() RETURNS int AS 'SELECT 1; SELECT 2' LANGUAGE sql => error: must be one query
			CREATE FUNCTION f(OUT x int) AS 'SELECT 1' LANGUAGE sql => error: OUT parameters are not supported
			CREATE OR REPLACE PROCEDURE p() LANGUAGE sql AS '' => error: CREATE PROCEDURE is not supported
			CREATE CONSTRAINT TRIGGER g AFTER INSERT ON t => error: CREATE TRIGGER is not supported
			CREATE FUNCTION f() AS 'SELECT 1'
			SELECT f() => SELECT 1
			CREATE OR REPLACE FUNCTION f(int) RETURNS int RETURN $1 => warning: had other parameters
			CREATE FUNCTION g(int) RETURNS int SECURITY DEFINER SET a = b, c RETURN f($1) => warning: no effect
			SELECT g('7') + 1 => 8`)
	}
}

func TestListGradeUpKeepsTheOrderOfEqualElements(t *testing.T) {
	t.Parallel()
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE t AS SELECT [3, NULL, 1, 3, NULL] AS l
		SELECT list_grade_up(l), grade_up(l, 'desc') FROM t => [3,1,4,2,5] [1,4,3,2,5]
		SELECT array_grade_up(l, 'DESC', 'nulls first') FROM t => [2,5,1,4,3]
		SELECT l.grade_up('ASC', 'NULLS FIRST') FROM t => [2,5,3,1,4]
		SELECT grade_up([]), grade_up(NULL), grade_up([[10], [9]]), grade_up(['b', 'a']) => [] NULL [2,1] [2,1]
		SELECT grade_up([1], 'up') => error: DESC`)
}
