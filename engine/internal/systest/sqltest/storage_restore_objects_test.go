package sqltest

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// emptyEngineAndClient returns a new engine, and the client of another.
func emptyEngineAndClient(t *testing.T) []Querier {
	return []Querier{OpenEngine(t, Options{}), ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})}
}

func TestRestoreBringsBackAnyObject(t *testing.T) {
	p := newBackupPlace(t)
	p.expect(OpenEngine(t, Options{}), shopToRestore+`
		CREATE VIEW doubled AS SELECT twice(n) AS n FROM open_orders
		CREATE MATERIALIZED VIEW heads AS SELECT COUNT(*) AS n FROM people
		BACKUP INTO @`)
	for _, q := range emptyEngineAndClient(t) {
		p.expect(q, `
			RESTORE VIEW people FROM @ => error: table people is no view
			RESTORE MACRO thrice FROM @ => error: the backup has no macro thrice
			RESTORE SCHEMA nowhere FROM @ => error: the backup has no schema nowhere
			RESTORE TYPE shop.state FROM @
			SELECT 'open'::shop.state => open
			RESTORE SEQUENCE numbers FROM @
			SELECT NEXTVAL('numbers') > 101 => true
			DROP SEQUENCE numbers
			RESTORE VIEW doubled FROM @
			FROM doubled => 200
			RESTORE VIEW doubled FROM @ => error: exists already
			UPDATE shop.orders SET n = 7
			CREATE OR REPLACE MACRO twice(x) AS 3 * x
			RESTORE VIEW doubled FROM @ REPLACE
			FROM doubled => 21
			RESTORE MACRO TWICE FROM @ REPLACE
			FROM doubled => 14
			INSERT INTO people (name) VALUES ('Cy')
			RESTORE SCHEMA shop FROM @ REPLACE
			RESTORE MATERIALIZED VIEW heads FROM @
			FROM doubled, heads => 200 2
			SELECT COUNT(*) FROM people => 3`)
	}
}

func TestARestoredTypeIsNotItsRenamedOriginal(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{}), `
		CREATE TYPE mood AS ENUM ('b')
		CREATE TABLE t (m mood) WITH (history = '1 day')
		INSERT INTO t VALUES ('b')
		ALTER TYPE mood ADD VALUE 'c'
		BACKUP INTO @
		ALTER TYPE mood ADD VALUE 'a'
		INSERT INTO t VALUES ('a')
		ALTER TYPE mood RENAME TO former
		RESTORE TYPE mood FROM @
		RESTORE TABLE t AT (VERSION=>3)
		DROP TYPE mood
		SELECT MAX(m) FROM t => a`)
}

func TestRestoreOfARoleLeavesTheOthers(t *testing.T) {
	p := newBackupPlace(t)
	p.expect(OpenEngine(t, Options{}), `
		CREATE ROLE staff
		CREATE USER ann IN ROLE staff
		CREATE USER bob
		CREATE SCHEMA s
		CREATE VIEW s.v AS SELECT 1 AS n
		BACKUP INTO @
		SHOW BACKUP @ => role NULL ann NULL NULL; role NULL bob NULL NULL; role NULL staff NULL NULL; `+
		`schema NULL s NULL NULL; view s v NULL NULL`)
	p.expect(OpenEngine(t, Options{}), `
		RESTORE ROLE eve FROM @ => error: the backup has no role eve
		RESTORE ROLE Ann FROM @
		SELECT pg_has_role('ann', 'staff', 'member') => true
		CREATE USER bob
		ALTER ROLE ann CREATEROLE
		ALTER ROLE staff CREATEROLE
		RESTORE ROLE ann FROM @ REPLACE
		SELECT rolname FROM pg_roles WHERE rolcreaterole AND NOT rolsuper => staff`)
}

func TestRestoreLeavesOutWhatCannotBeBound(t *testing.T) {
	p := newBackupPlace(t)
	p.expect(OpenEngine(t, Options{}), `
		SET strict = true
		CREATE MACRO ok(x) AS x > 0
		CREATE MACRO tiny(x) AS x < 9
		CREATE TABLE t (n INT CONSTRAINT good CHECK (ok(n)), CONSTRAINT small CHECK (tiny(n)))
		CREATE UNIQUE INDEX once ON t (ok(n))
		INSERT INTO t VALUES (4)
		CREATE OR REPLACE MACRO ok(x, y) AS x > y
		BACKUP INTO @`)
	for _, q := range emptyEngineAndClient(t) {
		p.expect(q, `
			VERIFY BACKUP @ => warning: will leave out the constraint good of t, CHECK (ok(n))
			VERIFY BACKUP @ => warning: will leave out the index once of t
			RESTORE TABLE t FROM @ => warning: has left out the constraint good of t
			RESTORE ALL FROM @ REPLACE => warning: has left out the index once of t
			INSERT INTO t VALUES (9) => error: small
			INSERT INTO t VALUES (-1)
			SELECT SUM(n) FROM t => 3`)
	}
}

func TestARestoredCopyIsNotTiedToOtherTables(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{}), shopToRestore+`
		BACKUP INTO @
		DELETE FROM people WHERE id = 6
		RESTORE TABLE shop.orders AS earlier FROM @ => warning: the copy earlier lacks the foreign key
		DELETE FROM people
		SELECT who FROM earlier ORDER BY who => 5; 6
		DROP VIEW open_orders
		DROP TABLE shop.orders
		INSERT INTO earlier (who) VALUES (7) RETURNING n > 101 => true
		RESTORE TABLE shop.orders AS earlier FROM @ REPLACE
		DROP TABLE earlier
		SELECT COUNT(*) FROM pg_sequences WHERE sequencename LIKE '%numbers%' => 0`)
}

func TestRestoreSkipsDamagedTables(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "SET strict = true\nCREATE TABLE a (id INT PRIMARY KEY)\nINSERT INTO a VALUES (1), (2)\nBACKUP INTO @")
	files, _ := filepath.Glob(filepath.Join(p.dir, "columns", "*"))
	p.expect(e, "CREATE TABLE b (id INT REFERENCES a)\nINSERT INTO b VALUES (2)\nCREATE VIEW v AS FROM b\nBACKUP INTO @")
	p.check(os.Truncate(files[0], 1))
	for _, q := range emptyEngineAndClient(t) {
		p.expect(q, `
			RESTORE ALL FROM @ => error: SKIP DAMAGED restores the rest
			RESTORE ALL FROM @ SKIP DAMAGED => warning: table a is not restored
			RESTORE ALL FROM @ SKIP DAMAGED REPLACE => warning: to the missing table a
			FROM v => 2`)
	}
	full := backupPlace{t, t.TempDir()}
	damagedTables(t, full.dir)
	full.expect(OpenEngine(t, Options{}), `
		RESTORE ALL FROM @ => error: SKIP DAMAGED restores the rest
		RESTORE ALL FROM @ SKIP DAMAGED => warning: table cut is not restored`)
}

func TestADamagedIndexLosesNoBackup(t *testing.T) {
	p := newBackupPlace(t)
	p.expect(OpenEngine(t, Options{}), "CREATE TABLE t AS SELECT 1 AS n\nBACKUP INTO @")
	truncate := func(dir string) {
		files, _ := filepath.Glob(filepath.Join(p.dir, dir, "*"))
		p.check(os.Truncate(files[0], 1))
	}
	truncate("index")
	for _, q := range emptyEngineAndClient(t) {
		p.expect(q, `
			PRUNE BACKUPS IN @ KEEP 1
			VERIFY BACKUP @ => error: replace it with copies/
			RESTORE ALL FROM @ => warning: was read instead
			FROM t => 1`)
	}
	truncate("copies")
	p.expect(OpenEngine(t, Options{}), "PRUNE BACKUPS IN @ KEEP 1 => error: nothing was removed")
}

func TestABackupAfterADeleteIsSmall(t *testing.T) {
	for _, q := range emptyEngineAndClient(t) {
		p := newBackupPlace(t)
		p.expect(q, "CREATE TABLE t AS SELECT i, i * i % 7 = 1 AS b, NULLIF(i * i % 97, 1) / 4 AS f, "+
			"CONCAT('w', i * i % 89) AS s, [i] AS l, UUID() AS u, TIMESTAMP '2024-01-01' + INTERVAL (i) SECOND AS ts "+
			"FROM RANGE(3000) g(i)\nBACKUP INTO @")
		before := p.sizes()
		p.expect(q, "DELETE FROM t WHERE i IN (0, 1500)\nBACKUP INTO @")
		for path, size := range p.sizes() {
			if before[path] == 0 && size > 16 && filepath.Base(filepath.Dir(path)) == "columns" {
				t.Errorf("a new file has %d bytes", size)
			}
		}
		p.expect(q, `
			PRUNE BACKUPS IN @ KEEP 1
			VERIFY BACKUP @
			RESTORE TABLE t AS u FROM @
			SELECT COUNT(*) FROM u => 2998
			SELECT COUNT(*) FROM (FROM t EXCEPT FROM u) => 0`)
	}
}

func TestBackupsOfTheWrongDatabaseWarnAndDisplaceNone(t *testing.T) {
	p, e, wrong := newBackupPlace(t), OpenEngine(t, Options{}), OpenEngine(t, Options{})
	p.expect(wrong, "CREATE TABLE other (n INT)\nBACKUP INTO @\nDROP TABLE other")
	p.expect(e, "CREATE TABLE t AS SELECT 1 AS n\nBACKUP INTO @ => warning: none of the tables of the one before")
	p.expect(wrong, `
		BACKUP INTO @ => warning: the backup is empty
		VERIFY BACKUP @ => warning: the backup is empty
		RESTORE ALL FROM @ => warning: is empty, so an earlier one is read
		FROM t => 1
		PRUNE BACKUPS IN @ KEEP 0 => error: a positive number
		PRUNE BACKUPS IN @ KEEP 'off' => error: a positive number
		PRUNE BACKUPS IN @ KEEP => error: a positive number`)
	for i, keep := range []string{"'1 day'", "1"} {
		p.expect(e, "PRUNE BACKUPS IN @ KEEP "+keep)
		if left := RowsOf(t, e, "SHOW BACKUPS IN ?", p.dir); len(left) != 3-i {
			t.Errorf("KEEP %s leaves %v", keep, left)
		}
	}
}

func TestARestoredCopyContinuesASequenceOfItsOwn(t *testing.T) {
	for _, q := range emptyEngineAndClient(t) {
		newBackupPlace(t).expect(q, `
			CREATE SEQUENCE ids
			CREATE TABLE t (id INT DEFAULT NEXTVAL('ids'), n INT)
			INSERT INTO t (n) VALUES (1)
			BACKUP INTO @
			SELECT SETVAL('ids', 5000)
			RESTORE TABLE t AS u FROM @
			INSERT INTO u (n) VALUES (2) RETURNING id => 5001
			SELECT NEXTVAL('ids') => 5001
			DROP TABLE t
			DROP SEQUENCE ids
			RESTORE TABLE t AS u FROM @ REPLACE
			INSERT INTO u (n) VALUES (2) RETURNING id > 5001 => true
			DROP TABLE u
			SELECT COUNT(*) FROM pg_sequences => 0`)
	}
}

func TestARestoredCopyKeepsItsOldRows(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{}), `
		CREATE TABLE t (day DATE) WITH (retain = '1 day', retain_by = day)
		BACKUP INTO @
		RESTORE TABLE t AS u FROM @ => warning: the copy u has no retention
		INSERT INTO u VALUES ('2001-01-01')
		VACUUM u
		SELECT COUNT(*) FROM u => 1`)
}

func TestRestoreNamesWhatIsStillMissingOrBroken(t *testing.T) {
	for _, q := range emptyEngineAndClient(t) {
		newBackupPlace(t).expect(q, `
			SET strict = true
			CREATE TABLE p (id INT PRIMARY KEY, n INT)
			CREATE TABLE c (id INT REFERENCES p)
			CREATE VIEW v AS SELECT n FROM p
			BACKUP INTO @
			DROP TABLE p CASCADE
			RESTORE TABLE p FROM @ => warning: still missing: the foreign key c_id_fkey of c, view v (
			ALTER TABLE p DROP n
			RESTORE VIEW v FROM @ => warning: view v is restored, but its query fails`)
	}
}

func TestRestoreWarnsIfTheLatestIndexIsLost(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "CREATE TABLE t AS SELECT 1 AS n\nBACKUP INTO @\nUPDATE t SET n = 2\nBACKUP INTO @")
	indexes, _ := filepath.Glob(filepath.Join(p.dir, "index", "*"))
	p.check(os.Remove(indexes[1]))
	copied := "copies/" + filepath.Base(indexes[1])
	p.expect(e, "RESTORE ALL FROM @ REPLACE => warning: "+copied+"\nFROM t => 1")
	p.check(os.Rename(filepath.Join(p.dir, copied), indexes[1]))
	p.expect(e, "RESTORE ALL FROM @ REPLACE\nFROM t => 2")
}
