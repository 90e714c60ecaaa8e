package sqltest

import (
	"context"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestLikeCopiesWhatItIncludes(t *testing.T) {
	e := OpenEngine(t, Options{Strict: true})
	Expect(t, e, `
		CREATE TYPE size AS ENUM ('small', 'large')
		CREATE TABLE src (id SERIAL PRIMARY KEY, s size DEFAULT 'small', v VARCHAR(2) CHECK (v <> ''), n DECIMAL(30, 2)[])
		CREATE UNIQUE INDEX ON src (LOWER(v))
		COMMENT ON COLUMN src.v IS 'short'
		INSERT INTO src DEFAULT VALUES
		CREATE TABLE bare (first INT, LIKE src)
		INSERT INTO bare (id, v) VALUES (1, ''), (1, '') RETURNING s => NULL; NULL
		INSERT INTO bare DEFAULT VALUES => error: NOT NULL
		INSERT INTO bare (id, v) VALUES (1, 'long') => error: does not fit
		INSERT INTO bare (id, s) VALUES (1, 'tiny') => error: tiny
		CREATE TABLE part (LIKE src INCLUDING ALL EXCLUDING INDEXES)
		INSERT INTO part (v) VALUES ('a'), ('A') RETURNING id, s => 2 small; 3 small
		INSERT INTO part (v) VALUES ('') => error: CHECK
		CREATE TABLE counted (LIKE src INCLUDING IDENTITY)
		INSERT INTO counted DEFAULT VALUES RETURNING id, s => 1 NULL
		CREATE VIEW sizes AS SELECT s FROM src
		CREATE TABLE of_view (LIKE sizes, like INT)
		INSERT INTO of_view VALUES ('tiny', 1) => error: tiny
		CREATE TABLE bad (LIKE src, LIKE sizes) => error: two columns are called s
		CREATE TABLE bad (LIKE missing) => error: unknown table
		CREATE TABLE bad (LIKE src INCLUDING KEYS) => error: expected ALL
		SET strict = false
		CREATE TABLE dst LIKE src`)
	got, want := Text(t, e, "SHOW CREATE TABLE dst", false), Text(t, e, "SHOW CREATE TABLE src", false)
	if strings.ReplaceAll(got, "dst", "src") != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestSelectIntoAndWithNoData(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		RowsOf(t, db, "WITH w AS (SELECT ? AS a) SELECT a INTO TABLE t FROM w UNION ALL SELECT ?", 1, 2)
		Expect(t, db, `
			SELECT a IS DISTINCT FROM 1 AS b INTO temp FROM t
			FROM temp ORDER BY b => false; true
			SELECT into x, into y FROM t AS q (into) WHERE into = 1 => 1 1
			SELECT 1 INTO t => error: exists already
			SELECT 1 UNION SELECT 2 INTO u => error: INTO is not supported
			CREATE SEQUENCE q
			CREATE TABLE u (x, y) AS SELECT a, NEXTVAL('q') FROM t WITH NO DATA
			SELECT COUNT(y), NEXTVAL('q') FROM u => 0 1
			CREATE OR REPLACE TABLE u AS FROM t WITH DATA
			CREATE OR REPLACE TABLE t AS FROM t WITH NO DATA
			SELECT SUM(a) FROM (FROM t UNION ALL FROM u) => 3`)
	})
}

func TestOnCommitDropsOrEmptiesATable(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		Expect(t, db, `
			CREATE TABLE gone (a INT) ON COMMIT DROP => error: only for temporary tables
			CREATE TEMP TABLE gone (a INT) ON COMMIT DROP => warning: at once
			CREATE TEMP TABLE emptied (a INT) ON COMMIT DELETE ROWS
			INSERT INTO emptied VALUES (1) RETURNING a => 1
			VACUUM`)
		tx, err := db.(interface {
			Begin(context.Context) (*Tx, error)
		}).Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		Expect(t, tx, `
			INSERT INTO emptied VALUES (2)
			ALTER TABLE emptied RENAME TO renamed
			CREATE TEMP TABLE gone (b) ON COMMIT DROP AS FROM renamed
			SAVEPOINT p
			CREATE TEMP TABLE kept (a INT) ON COMMIT DROP
			ROLLBACK TO p
			CREATE TABLE pg_temp.kept ON COMMIT PRESERVE ROWS AS SELECT b FROM gone
			CREATE TEMP TABLE IF NOT EXISTS kept (a INT) ON COMMIT DROP
			COMMIT`)
		Expect(t, db, `
			FROM kept UNION ALL FROM renamed => 2
			FROM gone => error: unknown table`)
	})
}

func TestADefaultMayCastToAnEnum(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Strict: true}), `
		SET dialect = 'postgres'
		CREATE TYPE "Size" AS ENUM ('small', 'large')
		CREATE TABLE t AS SELECT 1 AS a
		ALTER TABLE t ADD b "Size" DEFAULT (lower('LARGE'))::"Size"
		ALTER TABLE t ADD c text DEFAULT CAST('small' AS public."Size")
		ALTER TABLE t ADD d "Size" DEFAULT (lower('TINY'))::"Size" => error: tiny
		ALTER TYPE "Size" RENAME TO other
		INSERT INTO t (a) VALUES (2)
		FROM t => 1 large small; 2 large small`)
}
