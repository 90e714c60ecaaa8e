package sqltest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

var undoByIDScripts = map[string]string{
	"types swap their names": `
		CREATE TYPE a AS ENUM ('y', 'x')
		CREATE TYPE b AS ENUM ('x', 'y')
		CREATE TABLE t (v a, w b)
		INSERT INTO t VALUES ('x', 'x'), ('y', 'y')
		BEGIN
		ALTER TYPE a RENAME TO c
		ALTER TYPE b RENAME TO a
		ALTER TYPE c RENAME TO b
		SELECT MAX(v), MAX(w) FROM t AT (VERSION=>2) => x y
		COMMIT
		ALTER TYPE b ADD VALUE 'z'
		SELECT MAX(v), MAX(w) FROM t AT (VERSION=>2) => x y
		RESTORE TABLE t AT (VERSION=>2)
		INSERT INTO t VALUES ('z', 'x')
		SELECT MAX(v), MAX(w) FROM t => z y`,
	"a dropped type comes back once": `
		CREATE TYPE e AS ENUM ('y', 'x')
		CREATE TABLE t (v e)
		INSERT INTO t VALUES ('x'), ('y')
		DROP TABLE t
		ALTER TYPE e ADD VALUE 'z' BEFORE 'x'
		CREATE TABLE u (v e)
		INSERT INTO u VALUES ('x'), ('z')
		DROP TABLE u
		DROP TYPE e
		CREATE TYPE e AS ENUM ('x', 'y')
		SELECT MAX(v) FROM t AT (VERSION=>2) => x
		UNDROP TABLE t => warning: restored as e1
		ALTER TYPE e1 RENAME TO f
		UNDROP TABLE u
		INSERT INTO t FROM u
		FROM t ORDER BY v => y; z; x; x
		DROP TYPE e`,
	"sequences swap their names and restart": `
		CREATE SEQUENCE a INCREMENT BY 2
		CREATE SEQUENCE b INCREMENT BY -1
		CREATE SEQUENCE c
		CREATE TABLE t (x INT DEFAULT nextval('a'), y INT DEFAULT nextval('b'), z INT DEFAULT (10 * nextval('c')))
		INSERT INTO t DEFAULT VALUES
		INSERT INTO t (x) VALUES (6)
		ALTER SEQUENCE a RESTART
		SELECT setval('b', -1, false)
		ALTER SEQUENCE c RESTART
		DROP TABLE t
		ALTER SEQUENCE a RENAME TO d
		ALTER SEQUENCE b RENAME TO a
		ALTER SEQUENCE d RENAME TO b
		UNDROP TABLE t
		INSERT INTO t DEFAULT VALUES RETURNING x, y, z => 7 -3 30
		SELECT nextval('b') => 9`,
	"a macro outlasts its replacement, but not its DROP": `
		SET strict = true
		CREATE MACRO bound() AS 10
		CREATE MACRO fits(x) AS x < bound()
		CREATE TABLE t (n INT CHECK (fits(n)))
		DROP TABLE t
		CREATE OR REPLACE MACRO fits(x) AS x <= bound()
		UNDROP TABLE t
		INSERT INTO t VALUES (10)
		DROP TABLE t
		DROP MACRO fits
		DROP MACRO bound
		CREATE MACRO fits(x, y) AS x + y
		UNDROP TABLE t => warning: restored as fits1
		INSERT INTO t VALUES (9)
		INSERT INTO t VALUES (11) => error: does not hold
		SELECT fits(bound(), 1) => 11`,
	"dependents follow swapped columns": `
		SET strict = true
		CREATE SEQUENCE q
		CREATE TABLE p (a INT UNIQUE, b INT UNIQUE, n INT)
		INSERT INTO p VALUES (1, 2, 3)
		ALTER SEQUENCE q OWNED BY p.a
		CREATE TABLE c (x INT REFERENCES p (a), y INT REFERENCES p (b))
		ALTER TABLE p RENAME a TO z
		ALTER TABLE p RENAME b TO a
		ALTER TABLE p RENAME z TO b
		CREATE VIEW v AS SELECT b, a FROM p
		RESTORE TABLE p AT (VERSION=>2)
		SELECT b, a FROM v => 1 2
		INSERT INTO c VALUES (1, 2)
		ALTER TABLE p DROP COLUMN b CASCADE
		SELECT nextval('q') => 1`,
	"a column keeps its id with a new type": `
		SET strict = true
		CREATE TABLE t (a INT, b INT)
		INSERT INTO t VALUES (1, 2)
		ALTER TABLE t ALTER a TYPE TEXT
		ALTER TABLE t RENAME a TO c
		ALTER TABLE t ADD COLUMN a INT
		CREATE VIEW v AS SELECT c FROM t
		CREATE VIEW w AS SELECT a FROM t
		RESTORE TABLE t AT (VERSION=>2) => error: view w depends
		DROP VIEW w
		RESTORE TABLE t AT (VERSION=>2)
		SELECT c FROM v => 1`,
	"values that were written by hand do not use up a sequence": `
		CREATE SEQUENCE q MAXVALUE 9999
		CREATE TABLE t (n INT DEFAULT nextval('q'))
		INSERT INTO t DEFAULT VALUES
		INSERT INTO t VALUES (9998)
		INSERT INTO t VALUES (9999)
		RESTORE TABLE t AT (VERSION=>3)
		INSERT INTO t DEFAULT VALUES RETURNING n => 2
		ALTER SEQUENCE q RESTART
		RESTORE TABLE t AT (VERSION=>4)
		INSERT INTO t DEFAULT VALUES RETURNING n BETWEEN 3 AND 99 => true`,
	"USAGE is enough to skip what a sequence gave": `
		CREATE ROLE bo
		CREATE SEQUENCE q
		GRANT USAGE ON SEQUENCE q TO bo
		CREATE TABLE t (n INT DEFAULT nextval('q'))
		INSERT INTO t DEFAULT VALUES
		INSERT INTO t VALUES (9999)
		ALTER TABLE t OWNER TO bo
		ALTER SEQUENCE q RESTART
		SET ROLE bo
		RESTORE TABLE t AT (VERSION=>3)
		INSERT INTO t DEFAULT VALUES RETURNING n => 2`,
	"what a version has lost is named": `
		SET strict = true
		CREATE MACRO fits(x) AS x < 5
		CREATE TABLE p (a INT UNIQUE, b INT UNIQUE)
		CREATE TABLE c (x INT REFERENCES p (a))
		CREATE TABLE t (n INT CHECK (fits(n)))
		DROP MACRO fits
		RESTORE TABLE t AT (VERSION=>1) => warning: t takes no rows until t_n_check can be bound
		DROP TABLE c
		ALTER TABLE p DROP a
		ALTER TABLE p RENAME b TO a
		UNDROP TABLE c => error: p has lost the column a that c_x_fkey needs`,
	"parents swap their names": `
		SET strict = true
		CREATE TABLE p (a INT UNIQUE, b INT UNIQUE) WITH (history = off)
		CREATE TABLE q (a INT UNIQUE)
		INSERT INTO p VALUES (1, 2)
		INSERT INTO q VALUES (3)
		CREATE TABLE c (x INT REFERENCES p (a), y INT REFERENCES q (a))
		INSERT INTO c VALUES (1, 3)
		DROP TABLE c
		ALTER TABLE p RENAME a TO z
		ALTER TABLE p RENAME b TO a
		ALTER TABLE p RENAME TO r
		ALTER TABLE q RENAME TO p
		ALTER TABLE r RENAME TO q
		DROP TABLE p
		UNDROP TABLE c, p
		INSERT INTO c VALUES (1, 3)
		INSERT INTO c VALUES (2, 3) => error: would refer to`,
}

func TestUndoFindsObjectsByID(t *testing.T) { runUndoScripts(t, undoByIDScripts) }

func TestUndoFindsIDsAfterARestart(t *testing.T) {
	o := engine.Options{Dir: t.TempDir(), History: "1 day"}
	e := enginetest.OpenEngine(t, o)
	enginetest.Expect(t, e, `
		SET strict = true
		CREATE TYPE e AS ENUM ('y', 'x')
		CREATE TABLE p (id INT PRIMARY KEY)
		INSERT INTO p VALUES (1)
		CREATE TABLE c (p INT REFERENCES p, v e)
		INSERT INTO c VALUES (1, 'x'), (1, 'y')
		DROP TABLE c
		ALTER TYPE e ADD VALUE 'z'
		ALTER TYPE e RENAME TO f
		ALTER TABLE p ALTER id TYPE BIGINT USING id + 0
		ALTER TABLE p RENAME id TO n`)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, enginetest.OpenEngine(t, o), `
		UNDROP TABLE c
		INSERT INTO c VALUES (1, 'z')
		SELECT v FROM c ORDER BY v => y; x; z
		DELETE FROM p => error: would refer to`)
}

func TestBackupsNeitherCopyNorEndIDs(t *testing.T) {
	place := "'" + filepath.Join(t.TempDir(), "backup") + "'"
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{History: "1 day"}), `
		SET strict = true
		CREATE TYPE e AS ENUM ('x')
		CREATE MACRO fits(x) AS x < 5
		CREATE TABLE t (v e, n INT CHECK (fits(n)))
		ALTER TYPE e ADD VALUE 'y'
		BACKUP TO `+place+`
		CREATE OR REPLACE MACRO fits(x) AS x < 6
		DROP TABLE t
		ALTER TYPE e RENAME TO f
		RESTORE ALL FROM `+place+` REPLACE
		UNDROP TABLE t AS u
		ALTER TYPE f ADD VALUE 'z'
		INSERT INTO u VALUES ('z', 4)
		INSERT INTO u VALUES ('x', 5) => error: does not hold`)
}

// Release 4e2b92c8 has made the directory with the statements in 12-history.sql.
func TestUndoWithoutIDs(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	if err := os.CopyFS(dir, os.DirFS("testdata/formats/12-history")); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dir: dir}), `
		SELECT MAX(v) FROM c AT (VERSION=>2) => x
		RESTORE TABLE c AT (VERSION=>2)
		SELECT MAX(v) FROM c => x
		DELETE FROM parent => error: would refer to
		UNDROP TABLE s.t
		INSERT INTO s.t (v) VALUES ('one') RETURNING n => 2`)
}
