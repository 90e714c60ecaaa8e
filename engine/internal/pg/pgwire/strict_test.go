package pgwire_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func strictNode(t *testing.T) *node {
	return serve(t, enginetest.OpenEngine(t, engine.Options{Strict: true}), remote.ServeOptions{})
}

// wantRows compares the rows of a query, as Go prints them.
func wantRows(t *testing.T, c *pgx.Conn, query, want string) {
	t.Helper()
	rows, _ := c.Query(t.Context(), query)
	all, err := pgx.CollectRows(rows, func(r pgx.CollectableRow) ([]any, error) { return r.Values() })
	if got := fmt.Sprint(all); err != nil || got != want {
		t.Errorf("%s\ngot  %s, %v\nwant %s", query, got, err, want)
	}
}

func TestAStrictNodeSendsDeclaredTypes(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t (s smallint, i int, b bigint, v varchar(3), j jsonb, r real)")
	_, err := c.CopyFrom(t.Context(), pgx.Identifier{"t"}, strings.Fields("s i b v j r"), pgx.CopyFromRows([][]any{{-1, 2, 3, "abc", []int{1}, 0.5}}))
	must(t, err)
	for query, want := range map[string][]uint32{
		"SELECT * FROM (SELECT * FROM t) x":              {21, 23, 20, 1043, 3802, 700},
		"SELECT max(i), sum(i), count(*)::int, 1 FROM t": {23, 20, 23, 23},
		"SELECT now(), current_timestamp - interval '1h', localtimestamp, gen_random_uuid(), uuid_generate_v4()":            {1184, 1184, 1114, 2950, 2950},
		"SELECT j -> 0, jsonb_build_object('a', i), to_jsonb(i), '1'::jsonb, to_json(j), j ->> 0 FROM t":                    {3802, 3802, 3802, 3802, 114, 25},
		"SELECT jsonb_agg(i), json_agg(i) FROM t":                                                                           {3802, 114},
		"SELECT date_trunc('day', z), z + interval '1d' * i, max(z) OVER (), z::date + 1 FROM (SELECT now() z, i FROM t) x": {1184, 1184, 1184, 1082},
		"SELECT oid, typname, typarray, typlen FROM pg_type":                                                                {26, 19, 26, 23},
		"SELECT array_agg(attname), array_agg(attnum ORDER BY attname) FROM pg_attribute":                                   {1003, 1007},
		"UPDATE t SET i = i RETURNING i + 1, i + b, 1::bigint":                                                              {23, 20, 20},
	} {
		for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeSimpleProtocol} {
			rows, _ := c.Query(t.Context(), query, mode)
			var got []uint32
			for _, f := range rows.FieldDescriptions() {
				got = append(got, f.DataTypeOID)
			}
			rows.Close()
			if !slices.Equal(got, want) {
				t.Errorf("%s: the types are %v, %v", query, got, rows.Err())
			}
		}
	}
	wantRows(t, c, "SELECT * FROM t", "[[-1 2 3 abc [1] 0.5]]")
	wantRows(t, c, "SELECT atttypid FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum < 3", "[[21] [23]]")
}

func TestTemporaryTablesBelongToTheirConnection(t *testing.T) {
	n := strictNode(t)
	a, b := n.connect(t, "", "CREATE TEMP TABLE t AS SELECT 'a' AS x"), n.connect(t, "", "CREATE TEMP TABLE t AS SELECT 'b' AS x")
	wantRows(t, a, "SELECT x, (SELECT count(*) FROM pg_class WHERE relname = 't') FROM t", "[[a 1]]")
	wantRows(t, b, "SELECT x FROM t", "[[b]]")
	_, err := a.Exec(t.Context(), "DISCARD ALL")
	must(t, err)
	wantRows(t, a, "SELECT to_regclass('t') IS NULL", "[[true]]")
	n.stop()
	if left := statement.Inside.Core(n.Engine).Stored(t.Context(), nil); left != nil {
		t.Errorf("after the end of the connections: %v", left)
	}
}

func TestOneConnectionEndsTheWorkOfAnother(t *testing.T) {
	n := newNode(t)
	worker, admin := n.connect(t, "", "SET application_name = 'worker'"), n.connect(t, "")
	ended := make(chan error)
	go func() {
		_, err := worker.Exec(t.Context(), "SELECT count(*) FROM generate_series(1, 1000000000000) g WHERE g % 7 = 9")
		ended <- err
	}()
	for canceled := int64(0); canceled == 0; {
		tag, err := admin.Exec(t.Context(), "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query LIKE '%g % 7%' AND pid <> pg_backend_pid()")
		must(t, err)
		canceled = tag.RowsAffected()
	}
	wantCode(t, <-ended, "57014")
	wantRows(t, admin, "SELECT state, pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'worker'", "[[idle true]]")
	if worker.Ping(t.Context()) == nil {
		t.Error("the connection goes on")
	}
}

func TestExecuteNeedsTheRightsOfItsStatement(t *testing.T) {
	c := newNode(t).connect(t, "", "CREATE TABLE t (x int)", "PREPARE add AS INSERT INTO t VALUES ($1); PREPARE q(int) AS SELECT $1 + 1", "BEGIN READ ONLY")
	wantRows(t, c, "EXECUTE q(2)", "[[3]]")
	_, err := c.Exec(t.Context(), "EXECUTE add(1)")
	wantCode(t, err, "25006")
}

// The default has a sequence that pg_dump would write later, and the first view uses the second.
func TestWhatPgDumpWritesCanBeReadBack(t *testing.T) {
	for _, program := range []string{"pg_dump", "psql"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(program + " is not installed")
		}
	}
	from, to := strictNode(t), strictNode(t)
	from.connect(t, "", `CREATE SCHEMA a; CREATE TYPE a.state AS ENUM ('open', 'done'); CREATE SEQUENCE z START 5;
		CREATE TABLE p (id serial PRIMARY KEY, mail varchar(9)); CREATE UNIQUE INDEX ON p (lower(mail));
		CREATE TABLE a.k (n bigint DEFAULT nextval('z'), p int REFERENCES p ON DELETE CASCADE, s a.state DEFAULT 'done' CHECK (n > 0));
		CREATE VIEW y AS SELECT mail, n, s FROM p JOIN a.k ON k.p = p.id; CREATE VIEW x AS SELECT * FROM y; COMMENT ON VIEW x IS 'last';
		INSERT INTO p (mail) VALUES ('ann'); INSERT INTO a.k (p) VALUES (1)`)
	dump, err := exec.CommandContext(t.Context(), "pg_dump", from.url("")).Output()
	if err != nil {
		t.Fatalf("%v: %s", err, dump)
	}
	restore := exec.CommandContext(t.Context(), "psql", "-Xq", "-v", "ON_ERROR_STOP=1", to.url(""))
	restore.Stdin = bytes.NewReader(dump)
	if out, err := restore.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	out, err := exec.CommandContext(t.Context(), "psql", "-Xc", `\d a.k`, to.url("")).CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte(`"k_p_fkey" FOREIGN KEY (p) REFERENCES p(id) ON DELETE CASCADE`)) {
		t.Errorf("%v: %s", err, out)
	}
	c := to.connect(t, "", "INSERT INTO p (mail) VALUES ('bo')", "INSERT INTO a.k (p, s) VALUES (2, 'open')")
	wantRows(t, c, "SELECT *, obj_description('x'::regclass) FROM x ORDER BY s", "[[bo 6 open last] [ann 5 done last]]")
	for st, code := range map[string]string{"INSERT INTO p (mail) VALUES ('ANN')": "23505", "UPDATE a.k SET p = 3": "23503", "UPDATE a.k SET n = 0": "23514"} {
		_, err := c.Exec(t.Context(), st)
		wantCode(t, err, code)
	}
}

func TestWhatORMsSendAroundTheirTables(t *testing.T) {
	const enum = "DO 'BEGIN CREATE TYPE \"public\".\"role\" AS ENUM(''a;'', ''b''); EXCEPTION WHEN duplicate_object THEN null; END'"
	c := strictNode(t).connect(t, "", "SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE")
	for _, st := range []string{
		`CREATE EXTENSION IF NOT EXISTS "uuid-ossp"`, enum, enum,
		"CREATE TABLE t (id uuid DEFAULT uuid_generate_v4(), r public.role, plain timestamp DEFAULT now(), zoned timestamptz DEFAULT now())",
		"COMMENT ON COLUMN t.r IS 'who'", "INSERT INTO t (r) VALUES ('a;')", "INSERT INTO t VALUES (gen_random_uuid(), 'b', now(), now())",
	} {
		_, err := c.Exec(t.Context(), st)
		must(t, err)
	}
	wantRows(t, c, "SELECT count(DISTINCT id), bool_and(plain <= now() AND zoned > now() - interval '1 hour') FROM t", "[[2 true]]")
	wantRows(t, c, "SELECT relname, description FROM pg_statio_all_tables JOIN pg_description ON objoid = relid", "[[t who]]")
	_, err := c.Exec(t.Context(), "CREATE TABLE l (i int[], v varchar(3)[])")
	must(t, err)
	_, err = c.CopyFrom(t.Context(), pgx.Identifier{"l"}, []string{"i", "v"}, pgx.CopyFromRows([][]any{{[]int{1, -2}, []string{"a"}}}))
	must(t, err)
	wantRows(t, c, "SELECT *, (SELECT array_agg(attname ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'l'::regclass) FROM l", "[[[1 -2] [a] [i v]]]")
	before, now := time.Now().Truncate(time.Microsecond), time.Time{}
	must(t, c.QueryRow(t.Context(), "SELECT now()").Scan(&now))
	if now.Before(before) {
		t.Errorf("now() is %v, and so before %v", now, before)
	}
	wantRows(t, c, "SELECT json_agg(r ORDER BY r)::text, json_agg(r) FILTER (WHERE false) FROM t", `[[["a;", "b"] <nil>]]`)
	wantRows(t, c, "SELECT host('10.0.0.1/8')", "[[10.0.0.1]]")
	wantRows(t, c, `SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY x DESC), percentile_cont(0.25) WITHIN GROUP (ORDER BY x DESC)
		FROM generate_series(1, 4) x`, "[[3 3.25]]")
	for _, st := range []string{"CREATE EXTENSION postgis", "DO $$ BEGIN DROP TABLE t; END $$"} {
		if _, err := c.Exec(t.Context(), st); err == nil || !strings.Contains(err.Error(), "0A000") {
			t.Errorf("%s: %v", st, err)
		}
	}
}

func TestWhatActiveRecordReadsOfATable(t *testing.T) {
	c := strictNode(t).connect(t, "", `CREATE TABLE t (a int, b int, v varchar(5) DEFAULT 'it''s', l text[] DEFAULT '{}'::text[],
		PRIMARY KEY (b, a), CONSTRAINT c CHECK (a > 0))`)
	for _, st := range []string{
		"CREATE INDEX x ON t (v)", "ALTER INDEX x RENAME TO y", "ALTER INDEX t_pkey RENAME TO k", "ALTER INDEX IF EXISTS x RENAME TO z",
		"ALTER TABLE t RENAME CONSTRAINT c TO d", "INSERT INTO t (a, b) VALUES (1, 2)",
	} {
		_, err := c.Exec(t.Context(), st)
		must(t, err)
	}
	if _, err := c.Exec(t.Context(), "ALTER INDEX y RENAME TO k"); err == nil {
		t.Error("two indexes have one name")
	}
	wantRows(t, c, "SELECT * FROM t", "[[1 2 it's []]]")
	wantRows(t, c, "SELECT indexname FROM pg_indexes ORDER BY 1", "[[k] [y]]")
	wantRows(t, c, "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'c'", "[[d CHECK ((a > 0))]]")
	wantRows(t, c, "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adnum = 3", "[['it''s'::character varying]]")
	wantRows(t, c, `SELECT attname FROM (SELECT indrelid, indkey, generate_subscripts(indkey, 1) n FROM pg_index WHERE indisprimary) i
		JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[n] ORDER BY n`, "[[b] [a]]")
}

func TestAdvisoryLocksExcludeOtherSessions(t *testing.T) {
	n := strictNode(t)
	a, b := n.connect(t, "", "SELECT pg_advisory_lock(1)"), n.connect(t, "", "SET statement_timeout = '50ms'")
	wantRows(t, a, "SELECT pg_try_advisory_lock(1)", "[[true]]")
	wantRows(t, a, "SELECT pg_advisory_unlock(1)", "[[true]]") // it is still held once
	if _, err := b.Exec(t.Context(), "SELECT pg_advisory_lock(1)"); err == nil || !strings.Contains(err.Error(), "57014") {
		t.Errorf("the wait for a lock has ended with %v", err)
	}
	b = n.connect(t, "", "SELECT 1")
	wantRows(t, b, "SELECT pg_try_advisory_lock(1), pg_advisory_unlock(1), pg_try_advisory_lock(1, 1)", "[[false false true]]")
	wantRows(t, b, "SELECT pg_advisory_unlock_all()", "[[<nil>]]")
	wantRows(t, a, "SELECT pg_try_advisory_lock(1, 1)", "[[true]]")
	must(t, a.Close(t.Context()))
	wantRows(t, b, "SELECT pg_advisory_lock(1), pg_advisory_lock(1, 1)", "[[ ]]")
}

func TestOnCommitHoldsAfterSetRole(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE ROLE other", "BEGIN", "CREATE TEMP TABLE gone (a int) ON COMMIT DROP",
		"CREATE TEMP TABLE emptied ON COMMIT DELETE ROWS AS SELECT 1", "SET ROLE other", "COMMIT", "RESET ROLE")
	wantRows(t, c, "SELECT count(*), to_regclass('gone') IS NULL FROM emptied", "[[0 true]]")
}
