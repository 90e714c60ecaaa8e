package pgwire_test

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/remote"
)

// The tags and codes are those of PostgreSQL 15.
func TestTagsAndCodesOfMaterializedViews(t *testing.T) {
	c := strictNode(t).connect(t, "")
	for line := range strings.Lines(`SELECT 1 AS a INTO t => SELECT 1
		CREATE TABLE u AS TABLE t WITH NO DATA => CREATE TABLE AS
		CREATE MATERIALIZED VIEW m AS TABLE t => SELECT 1
		CREATE MATERIALIZED VIEW n AS SELECT a FROM m WITH NO DATA => CREATE MATERIALIZED VIEW
		SELECT * FROM n => 55000
		REFRESH MATERIALIZED VIEW CONCURRENTLY n => 0A000
		REFRESH MATERIALIZED VIEW CONCURRENTLY m => 55000
		REFRESH MATERIALIZED VIEW CONCURRENTLY m WITH NO DATA => 42601
		REFRESH MATERIALIZED VIEW n => REFRESH MATERIALIZED VIEW
		INSERT INTO m VALUES (1) => 42809
		COPY m FROM STDIN => 42809
		CREATE TABLE child (a int REFERENCES m (a)) => 42809
		SELECT 1 INTO TEMP x; CREATE MATERIALIZED VIEW y AS SELECT * FROM x => 0A000
		ALTER MATERIALIZED VIEW m RENAME TO o => ALTER MATERIALIZED VIEW
		ALTER MATERIALIZED VIEW o OWNER TO eau2 => ALTER MATERIALIZED VIEW
		CREATE INDEX ON o (a) => CREATE INDEX
		DROP TABLE t => 2BP01
		DROP MATERIALIZED VIEW t => 42809
		DROP MATERIALIZED VIEW o CASCADE => DROP MATERIALIZED VIEW`) {
		text, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		if tag, err := c.Exec(t.Context(), text); err != nil {
			wantCode(t, err, want)
		} else if tag.String() != want {
			t.Errorf("%s: got %s, want %s", text, tag, want)
		}
	}
}

func TestTheCatalogueHasMaterializedViews(t *testing.T) {
	n := strictNode(t)
	c := n.connect(t, "", "CREATE SCHEMA s", "CREATE TABLE s.t AS SELECT 1 AS a")
	for _, exists := range []bool{false, true} {
		n.connect(t, "", swap("materialized view", "m", "select a from s.t", exists)...)
	}
	wantRows(t, c, dbtRelations, "[[db m s materialized_view] [db t s table]]")
	wantRows(t, c, dbtLinks, "[[t s m]]")
	wantRows(t, c, "SELECT relkind::text, obj_description(oid) FROM pg_class WHERE relname = 'm'", "[[m A model]]")
	wantRows(t, c, "SELECT table_name FROM information_schema.tables WHERE table_schema = 's'", "[[t]]")
}

// The names are such that pg_dump must follow the dependencies to order its refreshes.
func TestPgDumpKeepsMaterializedViews(t *testing.T) {
	if _, err := exec.LookPath("pg_dump"); err != nil {
		t.Skip("pg_dump is not installed")
	}
	from, to := newNode(t), strictNode(t)
	from.connect(t, "", "CREATE TABLE t AS SELECT 7 AS x", "CREATE MATERIALIZED VIEW c AS SELECT * FROM t",
		"CREATE UNIQUE INDEX ON c (x)", "CREATE VIEW b AS SELECT * FROM c",
		"CREATE MATERIALIZED VIEW a AS SELECT * FROM b", "CREATE MATERIALIZED VIEW d AS SELECT * FROM a WITH NO DATA")
	dump, err := exec.CommandContext(t.Context(), "pg_dump", from.url("")).Output()
	must(t, err)
	restore := exec.CommandContext(t.Context(), "psql", "-X", "-v", "ON_ERROR_STOP=1", to.url(""))
	restore.Stdin = bytes.NewReader(dump)
	if out, err := restore.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	wantRows(t, to.connect(t, ""), "SELECT matviewname, ispopulated, hasindexes, x FROM pg_matviews, a ORDER BY 1",
		"[[a true false 7] [c true true 7] [d false false 7]]")
}

func TestARefreshChangesNoSettingOfItsSession(t *testing.T) {
	c := strictNode(t).connect(t, "", "SET search_path = public",
		"CREATE MATERIALIZED VIEW m AS SELECT set_config('search_path', 'other', false)",
		"REFRESH MATERIALIZED VIEW public.m")
	wantRows(t, c, "SHOW search_path", "[[public]]")
}

// dbt makes an index again if its method is not that of the model.
func TestAnIndexOfAMaterializedViewKeepsItsMethod(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE MATERIALIZED VIEW m AS SELECT 1 AS a",
		"CREATE INDEX i ON m USING HASH (a)", "REFRESH MATERIALIZED VIEW m")
	wantRows(t, c, "SELECT amname FROM pg_class JOIN pg_am am ON am.oid = relam WHERE relname = 'i'", "[[hash]]")
	wantRows(t, c, "SELECT indexdef FROM pg_indexes", "[[CREATE INDEX i ON public.m USING hash (a)]]")
}

func TestARefreshOfSomeRowsKeepsTheRightsApart(t *testing.T) {
	t.Parallel()
	newTeam(t, postgresDoor, remote.ServeOptions{}).play(`root: CREATE USER ann PASSWORD 'ann'
		root: CREATE USER bob PASSWORD 'bob'
		root: CREATE TABLE t AS SELECT 1 AS a
		root: CREATE TABLE secret AS SELECT 1 AS a
		root: CREATE MATERIALIZED VIEW m AS SELECT a FROM t
		root: ALTER MATERIALIZED VIEW m OWNER TO ann
		root: REFRESH MATERIALIZED VIEW m WHERE a = 1 => 42501
		root: SELECT count(*) FROM m => 1
		root: GRANT SELECT ON t TO ann
		root: REFRESH MATERIALIZED VIEW m WHERE a IN (SELECT a FROM secret)
		ann: REFRESH MATERIALIZED VIEW m WHERE a IN (SELECT a FROM secret) => 42501
		ann: REFRESH MATERIALIZED VIEW m WHERE a = 1
		root: GRANT ALL ON m TO bob
		bob: REFRESH MATERIALIZED VIEW m WHERE a = 1 => 42501
		bob: INSERT INTO m OVERRIDING SYSTEM VALUE VALUES (2) => 42501`)
}
