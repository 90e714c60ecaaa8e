package sqltest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

var undoDependentScripts = map[string]string{
	"views follow their tables": `
		CREATE TABLE t AS SELECT 1 AS a
		CREATE TABLE u WITH (history = off) AS SELECT 2 AS b
		CREATE MACRO twice(x) AS 2 * x
		CREATE VIEW w AS SELECT twice(a + b) AS n FROM t, u
		CREATE VIEW v AS SELECT n, a FROM w, t
		CREATE MATERIALIZED VIEW m AS SELECT n FROM v
		DROP TABLE t CASCADE
		DROP MACRO twice
		ALTER TABLE u RENAME TO x
		CREATE TABLE u AS SELECT 9 AS b
		BEGIN
		UNDROP TABLE t CASCADE
		ROLLBACK
		FROM v => error: unknown table
		UNDROP TABLE t CASCADE => warning: REFRESH MATERIALIZED VIEW m
		REFRESH MATERIALIZED VIEW m
		FROM v, m => 6 1 6
		DROP VIEW v CASCADE
		RESTORE TABLE t AT (VERSION=>1)
		FROM v => error: unknown table`,
	"the statement of a view has no name of a dialect": `
		SET dialect = duckdb
		CREATE TABLE t AS SELECT 1 AS a
		CREATE VIEW v AS SELECT a FROM t
		SHOW CREATE TABLE v => v CREATE VIEW v AS SELECT a FROM t
		DROP TABLE t CASCADE
		UNDROP TABLE t => warning: CREATE VIEW v AS SELECT a FROM t`,
	"a refusal has the name that the table had": `
		CREATE ROLE ann
		CREATE TABLE t AS SELECT 1 AS a
		DROP TABLE t
		SET ROLE ann
		UNDROP TABLE t => error: must be owner of table t, which`,
	"a view waits for its last table": `
		CREATE TABLE t AS SELECT 1 AS a
		CREATE TABLE u AS SELECT 2 AS b
		CREATE VIEW v AS SELECT a, b FROM t, u
		DROP TABLE t, u CASCADE
		UNDROP TABLE t CASCADE => warning: view v stays dropped: it needs u
		UNDROP TABLE u CASCADE
		FROM v => 1 2
		DROP TABLE t CASCADE
		UNDROP TABLE t AS x => warning: CREATE VIEW v AS SELECT a, b FROM t, u
		FROM v => error: unknown table`,
	"a view takes no name, and reads no other column": `
		CREATE TABLE t AS SELECT 1 AS a
		CREATE TABLE u AS SELECT 2 AS b, 3 AS c
		CREATE VIEW v AS SELECT a FROM t
		CREATE VIEW w AS SELECT a, b FROM t, u
		DROP TABLE t CASCADE
		CREATE VIEW v AS SELECT 7 AS n
		ALTER TABLE u RENAME b TO d
		ALTER TABLE u RENAME c TO b
		UNDROP TABLE t CASCADE => warning: another column of u is called b now
		FROM v => 7`,
	"a foreign key comes back if it holds": `
		SET strict = true
		CREATE TABLE p (id INT PRIMARY KEY)
		CREATE TABLE c (x INT REFERENCES p ON DELETE CASCADE) WITH (history = off)
		CREATE TABLE d (x INT REFERENCES p)
		INSERT INTO p VALUES (1)
		INSERT INTO c VALUES (1)
		DROP TABLE p CASCADE
		ALTER TABLE c RENAME x TO y
		ALTER TABLE c RENAME TO e
		INSERT INTO d VALUES (2)
		UNDROP TABLE p CASCADE => warning: ALTER TABLE d ADD CONSTRAINT d_x_fkey FOREIGN KEY (x) REFERENCES p(id)
		INSERT INTO d VALUES (3)
		INSERT INTO e VALUES (3) => error: would refer to
		DELETE FROM p
		SELECT COUNT(*) FROM e => 0`,
	"dependents come back with a column or a key": `
		SET strict = true
		CREATE TABLE p (id INT PRIMARY KEY, n INT)
		INSERT INTO p VALUES (1, 2)
		CREATE TABLE c (x INT REFERENCES p)
		CREATE VIEW v AS SELECT n FROM p
		ALTER TABLE p DROP COLUMN n CASCADE
		ALTER TABLE p DROP CONSTRAINT p_pkey CASCADE
		RESTORE TABLE p AT (VERSION=>2) CASCADE
		FROM v => 2
		INSERT INTO c VALUES (3) => error: would refer to`,
	"a view keeps its owner and its grants": `
		CREATE ROLE ann
		CREATE ROLE gone
		GRANT CREATE ON SCHEMA public TO ann
		CREATE TABLE t AS SELECT 1 AS a
		CREATE VIEW v AS FROM t
		CREATE VIEW w AS FROM t
		GRANT SELECT ON v TO ann
		ALTER VIEW w OWNER TO gone
		DROP TABLE t CASCADE
		DROP ROLE gone
		UNDROP TABLE t CASCADE => warning: view w stays dropped: its owner was dropped
		ALTER TABLE t OWNER TO ann
		SET ROLE ann
		FROM v => 1
		DROP TABLE t CASCADE
		UNDROP TABLE t CASCADE => warning: view v stays dropped: it belongs to another role`,
	"without CASCADE they stay dropped, and the advice works": `
		SET strict = true
		CREATE TABLE t (a INT PRIMARY KEY)
		CREATE TABLE c (x INT REFERENCES t)
		CREATE VIEW v AS SELECT a FROM t
		DROP TABLE t CASCADE
		UNDROP TABLE t => warning: ALTER TABLE c ADD CONSTRAINT c_x_fkey FOREIGN KEY (x) REFERENCES t(a)
		CREATE VIEW v AS SELECT 7 AS n
		INSERT INTO c VALUES (1)
		DELETE FROM c
		RESTORE TABLE t AT (VERSION=>1) CASCADE => warning: view v stays dropped: its name is taken
		INSERT INTO c VALUES (1) => error: would refer to
		FROM v => 7`,
}

func TestUndropNamesEachLostViewInFewWarnings(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
	enginetest.Expect(t, e, "CREATE TABLE t AS SELECT 1 AS a")
	for i := range 20 {
		enginetest.Expect(t, e, fmt.Sprintf("CREATE VIEW v%d AS SELECT a FROM t", i))
	}
	enginetest.Expect(t, e, "DROP TABLE t CASCADE")
	r, err := e.Exec(t.Context(), "UNDROP TABLE t")
	if err != nil {
		t.Fatal(err)
	}
	all := strings.Join(r.Warnings, "\n")
	if len(r.Warnings) > 12 || strings.Count(all, "CREATE VIEW") != 20 {
		t.Errorf("%d warnings:\n%s", len(r.Warnings), all)
	}
	_, advice, _ := strings.Cut(all, "write ")
	if _, err := e.Exec(t.Context(), advice); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, e, "SELECT v0.a + v19.a FROM v0, v19 => 2")
}

func TestUndoAdviceMeansNoOtherTable(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
	enginetest.Expect(t, e, strings.ReplaceAll(`
		SET dialect = postgres
		SET strict = true
		CREATE TABLE "Up" ("Id" INT PRIMARY KEY)
		CREATE TABLE up (a INT, b INT)
		CREATE TABLE c (x INT REFERENCES "Up")
		DROP TABLE "Up" CASCADE
		UNDROP TABLE "Up" => warning: RESTORE TABLE public.~Up~ AT
		RESTORE TABLE public.~Up~ AT (VERSION=>1) CASCADE
		DROP TABLE "Up" CASCADE
		UNDROP TABLE "Up" => warning: REFERENCES ~Up~(~Id~)
		CREATE MATERIALIZED VIEW m AS SELECT a FROM up
		CREATE SCHEMA s
		CREATE TABLE s.up (a INT)
		SET search_path = s
		DROP TABLE public.up CASCADE
		UNDROP TABLE public.up CASCADE => warning: REFRESH MATERIALIZED VIEW public.m
		ALTER TABLE public.up DROP COLUMN b
		CREATE ROLE ann
		GRANT SELECT ON public.up TO ann => warning: VACUUM (HISTORY) public.up erases
		VACUUM public.up => warning: VACUUM (HISTORY) public.up erases`, "~", "`"))
	_, err := e.Exec(t.Context(), `INSERT INTO s."no such table" VALUES (1)`)
	var hinted interface{ Detail() string }
	if !errors.As(err, &hinted) || !strings.Contains(hinted.Detail(), "CREATE TABLE s.`no such table` AS") {
		t.Errorf("the hint does not quote the name: %#v", err)
	}
}

func TestUndoRestoresDependents(t *testing.T) { runUndoScripts(t, undoDependentScripts) }

func TestUndoRestoresDependentsAfterARestart(t *testing.T) {
	o := engine.Options{Dir: t.TempDir(), History: "1 day"}
	e := enginetest.OpenEngine(t, o)
	enginetest.Expect(t, e, `
		SET strict = true
		CREATE SCHEMA s
		CREATE TYPE s.e AS ENUM ('x')
		CREATE TABLE s.p (id INT PRIMARY KEY)
		INSERT INTO s.p VALUES (1)
		CREATE TABLE c (p INT REFERENCES s.p)
		CREATE VIEW s.v AS SELECT id, CAST('x' AS s.e) AS x FROM s.p
		DROP SCHEMA s CASCADE`)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, enginetest.OpenEngine(t, o), `
		UNDROP SCHEMA s CASCADE
		FROM s.v => 1 x
		INSERT INTO c VALUES (2) => error: would refer to`)
}
