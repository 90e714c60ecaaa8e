package sqltest

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// shopToRestore has an object of each kind, and each constraint.
const shopToRestore = `
	SET strict = true
	CREATE SCHEMA shop
	CREATE TYPE shop.state AS ENUM ('open', 'done')
	CREATE SEQUENCE numbers START 100
	CREATE MACRO twice(x) AS 2 * x
	CREATE TABLE people (id INT GENERATED ALWAYS AS IDENTITY (START WITH 5) PRIMARY KEY, name VARCHAR(9) UNIQUE)
	ALTER TABLE people ADD boss INT REFERENCES people
	CREATE UNIQUE INDEX lower_name ON people (LOWER(name)) WHERE id > 0
	INSERT INTO people (name, boss) VALUES ('Ann', NULL), ('Bob', 5), ('gone', 5)
	DELETE FROM people WHERE name = 'gone'
	CREATE TABLE shop.orders (n BIGINT DEFAULT NEXTVAL('numbers'), old INT, who INT NOT NULL, state shop.state)
	ALTER TABLE shop.orders ADD FOREIGN KEY (who) REFERENCES people ON DELETE CASCADE DEFERRABLE
	ALTER SEQUENCE numbers OWNED BY shop.orders.n
	INSERT INTO shop.orders (who, state) VALUES (5, 'open'), (6, 'done')
	ALTER TABLE shop.orders DROP old, ADD total DECIMAL(38, 9) DEFAULT 1234567890123456789.012345678 CHECK (total > 0)
	COMMENT ON TABLE shop.orders IS 'all orders'
	COMMENT ON COLUMN people.name IS 'in full'
	CREATE VIEW open_orders AS SELECT n FROM shop.orders WHERE state = 'open'`

const typesToRestore = `
	CREATE TABLE more (u UUID PRIMARY KEY, h HUGEINT UNIQUE, j JSONB, z TIMESTAMPTZ, b BYTEA, s SMALLINT, r REAL)
	INSERT INTO more SELECT UUID(), 1e30::HUGEINT + i, '{"a": 1}', NOW(), 'x', i, 0.1 FROM RANGE(3) g(i)
	ALTER TABLE more ADD states shop.state[] DEFAULT ['done'], ADD c CHAR(3) DEFAULT 'a', ADD n NUMERIC DEFAULT 1.50
	ALTER TABLE more SET (retain = '30 days', retain_by = z)
	SET strict = false`

// checkRestored checks that two engines have the same objects, definitions and rows.
func checkRestored(t *testing.T, e, restored *Engine) {
	t.Helper()
	all := Core(e).Node.Tables()
	WaitFor(t, func() bool { return slices.Equal(all, Core(restored).Node.Tables()) })
	for _, table := range TablesOf(t, e) {
		name := sqltext.QuoteName(table.Name)
		for _, text := range []string{"SHOW CREATE TABLE " + name, "FROM " + name} {
			got, want := Text(t, restored, text, false), Text(t, e, text, false)
			if got != want || strings.HasPrefix(want, "error") && table.Name != "broken" {
				t.Errorf("%s: %.600s\nnot %.600s", text, got, want)
			}
		}
	}
	for _, c := range typedColumns {
		if slices.Contains(all, c.name) {
			c.check(t, restored, c.name)
		}
	}
}

func TestRestoreKeepsRowsAndDefinitions(t *testing.T) {
	p, full, e := newBackupPlace(t), newBackupPlace(t), OpenEngine(t, Options{})
	tablesToCopy(t, e)
	for i, c := range typedColumns {
		if InShare(i, 6, 2) {
			c.create(t, e)
		}
	}
	p.expect(e, shopToRestore+typesToRestore+"\nBACKUP INTO @")

	nodes := OpenNodes(t, 3, 2, Options{})
	p.expect(ServeTo(t, nodes[0], remote.ServeOptions{}), "RESTORE ALL FROM @")
	checkRestored(t, e, nodes[1])
	p.expect(ServeTo(t, nodes[2], remote.ServeOptions{}), "BACKUP INTO @")

	dir := t.TempDir()
	one := OpenEngine(t, Options{Dir: dir})
	p.expect(one, "RESTORE ALL FROM @")
	p.check(one.Close())
	one = OpenEngine(t, Options{Dir: dir})
	checkRestored(t, e, one)
	p.expect(one, `
		INSERT INTO people (name) VALUES ('ANN') => error: lower_name
		INSERT INTO people (name) VALUES ('Cy') RETURNING twice(id) => 16
		INSERT INTO more (u) SELECT u FROM more => error: PRIMARY KEY
		INSERT INTO more (u, h) SELECT UUID(), h FROM more => error: UNIQUE
		INSERT INTO shop.orders (who) VALUES (99) => error: foreign key
		DELETE FROM people WHERE id = 6
		SELECT n FROM shop.orders => 100`)
	if testsize.Of(false, false, true) {
		full.expect(e, "BACKUP TO @")
		full.expect(nodes[1], "RESTORE ALL FROM @ REPLACE")
		checkRestored(t, e, nodes[1])
	}
}

func TestATableBringsWhatItNeeds(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, shopToRestore)
	for how, q := range map[string]Querier{
		"INTO": OpenEngine(t, Options{}), "TO": ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}),
	} {
		p := newBackupPlace(t)
		p.expect(e, "BACKUP "+how+" @")
		p.expect(q, `
			VERIFY BACKUP @
			RESTORE TABLE orders FROM @ => error: the backup has no table orders
			RESTORE TABLE open_orders FROM @ => error: view open_orders is no table
			RESTORE TABLE shop.orders FROM @ => error: the missing table people
			RESTORE TABLE PEOPLE AS staff FROM @
			DELETE FROM staff WHERE id = 5 => error: foreign key
			RESTORE TABLE people AS staff FROM @ => error: table staff exists already
			RESTORE TABLE people AS nowhere.t FROM @ => error: unknown schema
			RESTORE TABLE people FROM @
			SHOW SCHEMAS => main
			SET search_path = shop
			RESTORE TABLE orders FROM @
			INSERT INTO orders (who, state) VALUES (5, 'done') RETURNING n => 102
			RESTORE TABLE orders FROM @ REPLACE
			INSERT INTO orders (who) VALUES (5) RETURNING n => 103
			SELECT SETVAL('numbers', 1)
			RESTORE TABLE orders AS earlier FROM @
			SELECT NEXTVAL('numbers'), NEXTVAL('earlier_numbers'), COUNT(*) FROM earlier => 2 102 2
			RESTORE TABLE orders FROM @ REPLACE
			SELECT NEXTVAL('numbers') > 101 => true
			ALTER TYPE state ADD VALUE 'lost'
			ALTER TYPE state ADD VALUE 'paid' BEFORE 'done'
			RESTORE TABLE orders FROM @ REPLACE
			INSERT INTO orders (who, state) VALUES (5, 'paid')
			SELECT state FROM orders ORDER BY state => open; paid; done
			ALTER TYPE state RENAME TO former
			CREATE TYPE state AS ENUM ('done', 'open', 'lost')
			ALTER TABLE earlier ADD other state
			RESTORE TABLE orders FROM @ REPLACE => error: type shop.state has other labels
			RESTORE ALL FROM @ REPLACE => error: type shop.state has other labels
			DROP TABLE earlier
			FROM open_orders => error: unknown table
			RESTORE ALL FROM @ => error: exists already
			RESTORE ALL FROM @ REPLACE
			INSERT INTO orders (who, state) VALUES (5, 'lost') => error: lost
			SELECT COUNT(*) FROM staff, open_orders => 2`)
	}
}

func TestRestoreChecksWhatDependsOnATable(t *testing.T) {
	for _, e := range []*Engine{OpenEngine(t, Options{}), OpenNodes(t, 3, 2, Options{})[1]} {
		newBackupPlace(t).expect(e, shopToRestore+`
			BACKUP INTO @
			INSERT INTO people (name) VALUES ('Cy')
			INSERT INTO shop.orders (who) VALUES (8)
			RESTORE TABLE people FROM @ REPLACE => error: would refer to (8)
			DELETE FROM people WHERE id > 5
			RESTORE TABLE shop.orders FROM @ REPLACE => error: would refer to (6)
			ALTER TABLE people ADD code INT UNIQUE
			CREATE TABLE badges (code INT REFERENCES people (code))
			RESTORE TABLE people FROM @ REPLACE => error: needs a key that the restored people would lack
			DROP TABLE badges
			CREATE VIEW codes AS SELECT code FROM people
			RESTORE TABLE people FROM @ REPLACE => error: view codes depends
			RESTORE TABLE people AS codes FROM @ REPLACE => error: is a view
			DROP VIEW codes
			SELECT COUNT(*) FROM people => 1
			RESTORE TABLE people FROM @ REPLACE
			INSERT INTO people (name) VALUES ('Di') RETURNING id => 9
			RESTORE TABLE shop.orders FROM @ REPLACE
			FROM open_orders => 100
			DROP VIEW open_orders
			ALTER TABLE shop.orders RENAME n TO renamed
			RESTORE TABLE shop.orders FROM @ REPLACE
			ALTER TABLE shop.orders DROP n
			SELECT NEXTVAL('numbers') => error: numbers`)
		if all := strings.Join(Core(e).Node.Tables(), " "); strings.Contains(all, "pg_temp") {
			t.Errorf("the tables are %q", all)
		}
	}
}

func TestRestoreIsPartOfATransaction(t *testing.T) {
	p, e := newBackupPlace(t), OpenNodes(t, 3, 2, Options{})[0]
	p.expect(e, shopToRestore+"\nBACKUP INTO @")
	for _, begin := range []func(context.Context) (*Tx, error){e.Begin, ServeTo(t, e, remote.ServeOptions{}).Begin} {
		p.expect(e, "DELETE FROM shop.orders")
		for _, c := range [][2]string{{"ROLLBACK", "0"}, {"COMMIT", "3"}} {
			tx, err := begin(t.Context())
			p.check(err)
			p.expect(tx, "RESTORE ALL FROM @ REPLACE\nINSERT INTO shop.orders (who) VALUES (5)")
			p.expect(e, "SELECT COUNT(*) FROM shop.orders => 0")
			p.expect(tx, c[0])
			p.expect(e, "SELECT COUNT(DISTINCT n) FROM shop.orders => "+c[1])
		}
	}
}

func TestRestoreReplacesADamagedTable(t *testing.T) {
	p, dir := newBackupPlace(t), t.TempDir()
	p.expect(OpenEngine(t, Options{}), "CREATE TABLE cut AS SELECT 7 AS a\nBACKUP INTO @")
	damagedTables(t, dir)
	p.expect(OpenEngine(t, Options{Dir: dir}), `
		BACKUP INTO @ => error: table cut
		RESTORE TABLE cut FROM @ REPLACE
		FROM cut => 7`)
}

// The files must never change: later releases have to read them.
func TestAPlaceOfFormat1IsRestored(t *testing.T) {
	backupPlace{t, "../../backup/testdata/format1"}.expect(OpenEngine(t, Options{}), `
		VERIFY BACKUP @
		RESTORE ALL FROM @
		FROM v => 1 open 9.95 2024-01-31 [1,2]; 2 NULL NULL NULL NULL
		SELECT SUM(i), COUNT(DISTINCT word) FROM packed => 12497500 7
		INSERT INTO s.t (id) VALUES (1) => error: PRIMARY KEY
		SELECT NEXTVAL('q') => 7`)
}

// A copy of the directory is what a kill would leave.
func TestAnInterruptedRestoreLeavesNothing(t *testing.T) {
	p, dir, killed := newBackupPlace(t), t.TempDir(), t.TempDir()
	p.expect(OpenEngine(t, Options{}), "CREATE TABLE a (n INT)\nCREATE TABLE b AS SELECT 1 AS n\nBACKUP INTO @")
	e := OpenEngine(t, Options{Dir: dir})
	p.expect(e, "CREATE TABLE b AS SELECT 2 AS n")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	interrupt := sync.OnceFunc(func() {
		if staged := Core(e).Node.Tables(); len(staged) != 2 || len(TablesOf(t, e)) != 1 {
			t.Errorf("the tables are %q", staged)
		}
		p.check(os.CopyFS(killed, os.DirFS(dir)))
		cancel()
	})
	_, err := e.Exec(WithProgress(ctx, func(Progress) { interrupt() }), "RESTORE ALL FROM ? REPLACE", p.dir)
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	for _, e := range []*Engine{e, OpenEngine(t, Options{Dir: killed})} {
		p.expect(e, "FROM b => 2")
		if all := Core(e).Node.Tables(); len(all) != 1 {
			t.Errorf("the tables are %q", all)
		}
	}
}

func TestARestartedNodeDropsItsTemporaryTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, mesh := t.TempDir(), cluster.NewMesh()
		start := func(name, dir string) *Engine {
			e := OpenEngine(t, Options{Dir: dir})
			JoinMesh(t, e, 2, mesh.Join(name))
			return e
		}
		other, e := start("a", ""), start("b", dir)
		node := Core(e).Node
		Expect(t, e, "CREATE TABLE t AS SELECT 1 AS n")
		abandoned := names.Qualified(names.Temp+"_"+node.ID()+"_killed", "t")
		if err := errors.Join(node.Rename(t.Context(), "t", abandoned), e.Close()); err != nil {
			t.Fatal(err)
		}
		start("b", dir)
		before := Core(other).Node.Tables()
		time.Sleep(2 * time.Minute)
		if after := Core(other).Node.Tables(); len(before) != 1 || len(after) > 0 {
			t.Errorf("the tables were %q, and are %q", before, after)
		}
	})
}

func TestABackupHasTheOptionHistoryAndNoVersions(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, `
		CREATE TABLE t WITH (history = '7 days') AS SELECT 1 AS n
		CREATE TABLE dropped WITH (history = '7 days') AS FROM t
		DROP TABLE dropped
		UPDATE t SET n = 2
		CREATE MATERIALIZED VIEW m AS FROM t
		CREATE MATERIALIZED VIEW empty AS FROM t WITH NO DATA
		UPDATE t SET n = 3
		CREATE USER ann PASSWORD 'old'
		BACKUP INTO @`)
	nodes := OpenNodes(t, 3, 2, Options{})
	p.expect(nodes[0], "RESTORE ALL FROM @")
	if versions := RowsOf(t, nodes[0], "SHOW HISTORY t"); len(versions) != 1 {
		t.Errorf("the versions are %v", versions)
	}
	p.expect(nodes[0], `
		UNDROP TABLE dropped => error: no dropped table
		FROM m => 2
		DELETE FROM m => error: materialized
		FROM empty => error: materialized
		REFRESH MATERIALIZED VIEW empty
		FROM empty => 3
		UPDATE t SET n = 4
		ALTER USER ann PASSWORD 'new'
		SET strict = true
		RESTORE ALL FROM @ REPLACE => warning: passwords from the backup: ann
		RESTORE TABLE t FROM @ REPLACE
		FROM t => 3
		RESTORE TABLE t AT (VERSION=>2)
		FROM t => 4`)
}

func TestTablesThatReferToEachOtherAreRestoredTogether(t *testing.T) {
	newBackupPlace(t).expect(ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}), shopToRestore+`
		BACKUP INTO @
		DELETE FROM people WHERE id = 6
		INSERT INTO people (name) VALUES ('Cy')
		INSERT INTO shop.orders (who) VALUES (8)
		RESTORE TABLE people FROM @ REPLACE => error: would refer to (8)
		RESTORE TABLE shop.orders FROM @ REPLACE => error: would refer to (6)
		RESTORE TABLE people, nothing FROM @ REPLACE => error: no table nothing
		RESTORE TABLE people, shop.orders AS u FROM @ => error: expected FROM
		RESTORE TABLE shop.orders, people, PEOPLE FROM @ REPLACE
		SELECT name FROM shop.orders JOIN people ON who = id ORDER BY n => Ann; Bob`)
}

func TestAnUndoneRestoreRepeatsNoIdentity(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{History: "1 day"}), `
		CREATE TABLE t (id INT GENERATED ALWAYS AS IDENTITY, n INT)
		BACKUP INTO @
		RESTORE TABLE t FROM @ REPLACE
		INSERT INTO t (n) VALUES (0), (0)
		RESTORE TABLE t AT (VERSION=>1)
		INSERT INTO t (n) VALUES (0) RETURNING id => 3`)
}

func TestRestoreReplacesTheTableThatItNames(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{}), `
		CREATE TABLE Sales AS SELECT 1 AS n
		BACKUP INTO @
		DROP TABLE sales
		CREATE TABLE sales AS SELECT 2 AS n
		RESTORE TABLE sales FROM @ => error: exists already
		RESTORE TABLE sales FROM @ REPLACE
		UPDATE sales SET n = n + 10
		RESTORE TABLE Sales FROM @ REPLACE
		FROM sales a, Sales b => 11 1`)
}

func TestRestoreWarnsOfRetention(t *testing.T) {
	conn := NewConn(OpenEngine(t, Options{History: "1 day"}))
	defer conn.Close()
	newBackupPlace(t).expect(conn, `
		CREATE TABLE t (day DATE) WITH (retain = '1 day', retain_by = day)
		BACKUP INTO @
		BEGIN
		RESTORE TABLE t FROM @ REPLACE => warning: rows of t that are older than 1 day
		ALTER TABLE t RESET (retain)
		COMMIT
		RESTORE TABLE t AT (VERSION=>1) => warning: rows of t that are older than 1 day`)
}

func TestUndropDoesNotWarnOfTheViewsThatItRepairs(t *testing.T) {
	e := OpenEngine(t, Options{History: "1 day"})
	Expect(t, e, "CREATE TABLE t (n INT)\nCREATE VIEW v AS FROM t\nDROP TABLE t\nSET strict = true")
	if r, err := e.Exec(t.Context(), "UNDROP TABLE t"); err != nil || len(r.Warnings) > 0 {
		t.Errorf("got %v, %v", r, err)
	}
}

func TestRestoreOfADamagedBackupSaysWhatToDo(t *testing.T) {
	p, e := newBackupPlace(t), OpenEngine(t, Options{})
	p.expect(e, "CREATE TABLE t AS SELECT 1 AS n\nBACKUP INTO @")
	for _, path := range slices.Sorted(maps.Keys(p.sizes())) { // the index is last
		p.check(os.Truncate(path, 1))
		p.expect(e, "RESTORE ALL FROM @ REPLACE => error: finds the latest intact backup")
	}
}
