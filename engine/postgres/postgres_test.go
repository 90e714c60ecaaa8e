//go:build unix

package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"go.uber.org/goleak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var (
	server    *pgtest.Server
	databases atomic.Int32
	start     = sync.OnceValue(func() (err error) {
		server, err = pgtest.Start("scram-sha-256", "-c fsync=off -c jit=off -c timezone=Asia/Tokyo -c standard_conforming_strings=off")
		return err
	})
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		if server != nil {
			server.Stop()
		}
		os.Exit(code)
	}))
}

// source is a database of the server, and a connection that writes it.
type source struct {
	t    *testing.T
	name string
	conn *pgconn.PgConn
}

func connect(t *testing.T, name string) source {
	if err := start(); errors.Is(err, pgtest.ErrNotInstalled) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
	conn, err := pgconn.Connect(t.Context(), server.URL(name)+"&standard_conforming_strings=on&client_encoding=UTF8")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close(context.Background()) })
	return source{t, name, conn}
}

// run returns the number of rows of the first statement of a script.
func (s source) run(script string) int {
	s.t.Helper()
	results, err := s.conn.Exec(s.t.Context(), script).ReadAll()
	if err != nil {
		s.t.Fatal(err)
	}
	return len(results[0].Rows)
}

// attached runs a script in a new database, and returns an engine that has it as pg.
func attached(t *testing.T, encoding, script string) (*engine.Engine, source) {
	name := fmt.Sprint("test", databases.Add(1))
	connect(t, "postgres").run("CREATE DATABASE " + name + " TEMPLATE template0 ENCODING " + encoding)
	s, e := connect(t, name), enginetest.OpenEngine(t, engine.Options{Memory: 64 << 20})
	s.run(script)
	enginetest.Expect(t, e, fmt.Sprintf("ATTACH 'dbname=%s host=127.0.0.1 port=%s user=postgres password=%s connect_timeout=300' AS pg (TYPE postgres)", name, server.Port, server.Password))
	return e, s
}

func TestTypes(t *testing.T) {
	e, s := attached(t, "UTF8", "CREATE TYPE mood AS ENUM ('sad'); CREATE DOMAIN price AS numeric(5, 2);"+
		"CREATE DOMAIN fee AS price; CREATE DOMAIN toll AS fee; CREATE DOMAIN host AS inet")
	for i, c := range []struct{ value, use, want string }{
		{"(-32768)::int2", "x - 1", "-32769"},
		{"9223372036854775807", "x", "9223372036854775807"},
		{"0.1::real", "x", "0.1"},
		{"1.1::price", "x * 3", "3.3"},
		{"12345678901234567890.12::numeric(30, 2)", "(x + 0.01)::text", "12345678901234567890.13"},
		{"0.1234567890123456789012", "SUM(x)::text", "0.1234567890123456789012"},
		{"'a'::char(3)", "x || '|'", "a|"},
		{`'\x00ff'::bytea`, "hex(x)", "00FF"},
		{"date '2024-02-29'", "x + 1", "2024-03-01"},
		{"date 'infinity'", "x", "infinity"},
		{"timestamptz '2024-01-01 01:00:00.5+02'", "x, year(x)", "2023-12-31 23:00:00.5 2023"},
		{"time '01:02:03'", "minute(x)", "2"},
		{"interval '1 month'", "month(DATE '2024-01-01' + x)", "2"},
		{`jsonb '{"a": [1, 2]}'`, "x->'a'->>1", "2"},
		{"ARRAY[1, NULL, 3]", "x[3] + len(x)", "6"},
		{"ARRAY['sad'::mood]", "x[1]", "sad"},
		{"1.1::toll", "x * 3, x < 1.10001", "3.3 true"},
		{"ARRAY[9, 10]::toll[]", "x[1] < x[2]", "true"},
		{"'::1'::host", "x", "::1"},
		{"inet '10.1.0.0/16'", "x", "10.1.0.0/16"},
		{"ARRAY[inet '10.0.0.1', NULL]", "x[1], x[2]", "10.0.0.1 NULL"},
		{"point(1, 2)", "x", "(1,2)"},
		{"float8 'NaN'", "x", "warning: x: NULL was taken for"},
		{"numeric 'NaN'", "x", "warning: x: NULL was taken for"},
		{"date '12000-01-01'", "x", "warning: beyond the years"},
		{"ARRAY[[1]]", "x", "warning: several dimensions"},
		{"round(1 / 3.0, 20) + 1e30", "x", "warning: rounded"},
	} {
		s.run(fmt.Sprintf("CREATE TABLE t%d AS SELECT %s AS x", i, c.value))
		enginetest.Expect(t, e, fmt.Sprintf("SELECT %s FROM pg.t%d => %s", c.use, i, c.want))
		if !strings.HasPrefix(c.want, "warning") {
			enginetest.Expect(t, e, fmt.Sprintf("CREATE TABLE t%[2]d AS FROM pg.t%[2]d\nSELECT %[1]s FROM t%[2]d => %[3]s", c.use, i, c.want))
		}
	}
}

func TestPushdownChangesNoAnswer(t *testing.T) {
	const (
		words   = `''|'a'|'A'|'a '|'ab'|'B'|'é'|'€'|'it''s'|'a\b'|'%'|'~'`
		moments = "'2024-01-01'|'2024-01-01 00:00:00.000001'|'2023-12-31 23:00:00'|'0001-01-01'|'9999-12-31'|'infinity'|'-infinity'"
		near    = "|'2024-01-01T01:00:00+02:00'|'2024-01'|'2024-01-01 00:00:00.0000005'|DATE '2024-01-01'"
		ids     = "'00000000-0000-0000-0000-00000000000a'|'f0000000-0000-0000-0000-000000000000'"
	)
	for _, encoding := range []string{"UTF8", "WIN1252"} {
		var columns []enginetest.Constants
		list := "id"
		for i, c := range []struct{ typ, both, stored, compared string }{
			{"int2", "0|1|-1|32767", "", "|100000|0.5"},
			{"int8", "0|9007199254740993|9223372036854775807|-9223372036854775807", "", "|9007199254740992|1e30"},
			{"bool", "true|false", "", ""},
			{"float8", "0|0.1|1e308|5e-324|-1.5", "|'NaN'|'Infinity'|'-0'", ""},
			{"real", "0|0.1|16777216", "|'NaN'", ""},
			{"numeric(10, 2)", "0|0.1|0.3|-99999999.99", "|'NaN'", "|0.30000000000000004e0|0.101"},
			{"numeric", "0|0.10|9|10|-1.5|0.100000000000000000001", "|'NaN'|9.00000000000000000000000000000000000000001", "|0.1e0"},
			{"numeric(20, 2)", "0|0.1|9|10|123456789012345678.91", "|'NaN'", "|123456789012345678.9"},
			{`text COLLATE "und-x-icu"`, words, "", "|'🙂'|chr(0)"},
			{"varchar(9) COLLATE caseless", words, "", ""},
			{"char(5)", words, "", ""},
			{"mood", "'sad'|'happy'", "", "|'none'"},
			{"uuid", ids, "", "|'F0000000-0000-0000-0000-000000000000'"},
			{"date", moments, "|'12000-01-01'", near},
			{"timestamp", moments, "|'0044-03-15 BC'", near},
			{"timestamptz", moments, "", near},
		} {
			values := strings.Split(c.both+c.stored+"|NULL", "|")
			typ, _, _ := strings.Cut(c.typ, " COLLATE")
			list += fmt.Sprintf(", (ARRAY[%s]::%s[])[1 + floor(random() * %d)]::%s AS c%d", strings.Join(values, ","), typ, len(values), c.typ, i)
			columns = append(columns, enginetest.Constants{Column: fmt.Sprint("c", i), Literals: strings.Split(c.both+c.compared, "|")})
		}
		columns = append(columns, enginetest.Constants{Column: "year(c14)", Literals: []string{"1", "2024", "9999"}},
			enginetest.Constants{Column: "c15::date", Literals: []string{"'2024-01-01'", "'2023-12-31'"}})
		e, _ := attached(t, encoding, `CREATE TYPE mood AS ENUM ('sad', 'happy'); SELECT setseed(0);
			CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
			CREATE TABLE t AS SELECT `+list+" FROM generate_series(1, 60) id")
		enginetest.CheckPushdown(t, e, "pg.t", testsize.Of(40, 150, 3000), columns)
	}
}

func TestTheServerIsAskedOnlyForWhatIsNeeded(t *testing.T) {
	e, _ := attached(t, "UTF8", `CREATE VIEW v AS SELECT i, 1 / (3 - i) AS fails, 'n' || i AS s, date '2024-01-01' + i AS day,
		i::numeric(9, 2) AS price, i::numeric AS wide FROM generate_series(1, 5) i`)
	enginetest.Expect(t, e, `
		SELECT SUM(fails) FROM pg.v => error: pg.v: PostgreSQL: division by zero
		SELECT SUM(i) FROM pg.v => 15
		SELECT COUNT(*) FROM pg.v => 5
		SELECT fails FROM pg.v LIMIT 1 OFFSET 1 => 1
		SELECT fails FROM pg.v WHERE i = 2 OR s LIKE 'n4%' => 1; -1
		SELECT fails FROM pg.v WHERE day = '2024-01-03' => 1
		SELECT fails FROM pg.v WHERE price = 2 => 1
		SELECT fails FROM pg.v WHERE wide = 2 => 1
		SELECT fails FROM pg.v WHERE i IN (SELECT 2) => 1
		SELECT a.fails, b.fails FROM pg.v a JOIN pg.v b USING (i) WHERE a.i = 2 => 1 1`)
}

func TestNamesAndLists(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE SCHEMA s; CREATE TABLE s."a""b; --" AS SELECT 1 AS "x"" y";
		CREATE TABLE "Ab" AS SELECT 2 x; CREATE TABLE ab AS SELECT 3 x; CREATE TABLE empty (s text)`)
	enginetest.Expect(t, e, `
		SELECT * FROM pg.S."a""b; --" WHERE "x"" y" = 1 => 1
		SELECT * FROM pg.Ab a, pg.public.ab b => 2 3
		SELECT * FROM pg.AB => error: upper and lower case
		SELECT COUNT(s) FROM pg.empty => 0
		DESCRIBE pg.ab => x INT NULL NULL NULL NULL
		SELECT table_schema, column_name FROM information_schema.columns WHERE data_type = 'STRING' => pg s
		ATTACH '`+server.URL(s.name)+`' AS one (SCHEMA 's')
		SHOW TABLES FROM one => one.a"b; -- NULL 1 NULL NULL
		FROM one.public.ab => error: unknown table`)
}

func TestAStatementHasOneSnapshot(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE TABLE t AS SELECT 1 x;
		CREATE VIEW endless AS SELECT generate_series(1, 1e12::int8) x;
		CREATE VIEW waits AS SELECT 1 x FROM pg_advisory_xact_lock(1); SELECT pg_advisory_lock(1)`)
	var reading sync.WaitGroup
	defer reading.Wait()
	reading.Go(func() { // the second subquery abandons its COPY
		enginetest.Expect(t, e, "SELECT (FROM pg.waits), (FROM pg.endless WHERE x % 7 = 0 LIMIT 1), x FROM pg.t => 1 7 1")
	})
	enginetest.WaitFor(t, func() bool { return s.run("SELECT FROM pg_locks WHERE NOT granted") > 0 })
	s.run("UPDATE t SET x = 2")
	s.run("SELECT pg_advisory_unlock(1)")
	reading.Wait()
	enginetest.Expect(t, e, "FROM pg.t => 2")
}

func TestConnectionsEndAndComeBack(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE TABLE t AS SELECT 1 x; CREATE VIEW slow AS SELECT 1 x FROM pg_sleep(1e5);
		CREATE SEQUENCE q; CREATE VIEW writes AS SELECT nextval('q')`)
	const ours = " FROM pg_stat_activity WHERE application_name = 'eau2' AND datname = current_database()"
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- e.QueryRow(ctx, "FROM pg.slow").Scan(new(int)) }()
	enginetest.WaitFor(t, func() bool { return s.run("SELECT"+ours+" AND wait_event = 'PgSleep'") > 0 })
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled query: %v", err)
	}
	enginetest.Expect(t, e, "FROM pg.writes => error: read-only transaction\nSUMMARIZE pg.t\nSHOW TABLES\nCREATE VIEW v AS FROM pg.t")
	enginetest.WaitFor(t, func() bool { return s.run("SELECT"+ours+" AND state <> 'idle'") == 0 })
	s.run("SELECT pg_terminate_backend(pid, 300000)" + ours)
	enginetest.Expect(t, e, "FROM v => 1")
	connect(t, "postgres").run("ALTER DATABASE " + s.name + " ALLOW_CONNECTIONS false")
	s.run("SELECT pg_terminate_backend(pid, 300000)" + ours)
	enginetest.Expect(t, e, "FROM v => error: not currently accepting\nSHOW TABLES => warning: cannot be listed")
	connect(t, "postgres").run("ALTER DATABASE " + s.name + " ALLOW_CONNECTIONS true")
	enginetest.Expect(t, e, "FROM v => 1\nDETACH pg")
	enginetest.WaitFor(t, func() bool { return s.run("SELECT"+ours) == 0 })
}

func TestMoreRowsThanFitInMemory(t *testing.T) {
	e, _ := attached(t, "UTF8", "CREATE VIEW v AS SELECT i, repeat('x', 2000) || i AS s FROM generate_series(1, 40000) i")
	enginetest.Expect(t, e, "SELECT COUNT(*), SUM(b.i) FROM pg.v a JOIN pg.v b USING (s) => 40000 800020000")
}

func TestOnANodeOfACluster(t *testing.T) {
	_, s := attached(t, "UTF8", "CREATE TABLE t AS SELECT generate_series(1, 3) id")
	nodes := enginetest.OpenNodes(t, 3, 1, engine.Options{})
	enginetest.QueryAll(t, nodes[0], "ATTACH ? AS pg", server.URL(s.name))
	enginetest.CheckJoinsOnNodes(t, nodes, "pg.t")
}

func TestNothingShowsThePassword(t *testing.T) {
	e, s := attached(t, "UTF8", "CREATE TABLE t AS SELECT 1 x")
	login := "host=127.0.0.1 port=" + server.Port + " user=postgres password="
	for _, text := range []string{
		"ATTACH '" + login + "@x' AS p", "ATTACH '" + login + "@ dbname=none' AS p", "ATTACH '" + login + "'@'' AS p", "ATTACH '" + login + "@ AS p",
		"ATTACH '" + login + "@' AS p (TYPE sqlite)", "ATTACH '" + login + "@'", "ATACH '" + login + "@' AS p", "ATTACH p '" + login + "@'",
		"ATTACH '" + login + "x' AS p (PASSWORD '@')", "ATTACH '" + server.URL("none") + "' AS p", "ATTACH '" + server.URL(s.name) + "x' AS p",
		"ATTACH '" + login + "'1z@'' AS p", "ATTACH '" + login + "'z@'' AS p",
		"EXPLAIN ATTACH '" + login + "@' AS p", "FROM postgres_scan('" + login + "@', 'public', 't')",
	} {
		if !strings.Contains(text, "://") {
			text = strings.ReplaceAll(text, "@", server.Password)
		}
		_, err := e.Query(t.Context(), text)
		if failure := (*engine.Error)(nil); !errors.As(err, &failure) || strings.Contains(strings.ToUpper(failure.Detail()), server.Password[:8]) {
			t.Errorf("%s: %s", text, enginetest.ErrorText(err))
		}
	}
	enginetest.Expect(t, e, "CREATE VIEW v AS FROM pg.t")
	shown := fmt.Sprint(enginetest.TablesOf(t, e)) + enginetest.Text(t, e, "EXPLAIN ANALYZE FROM v", false)
	if strings.Contains(shown, server.Password) || !strings.Contains(shown, "Read pg.t") {
		t.Error(shown)
	}
}

// attachAs attaches the database of s as a new role, which has some rights and one connection.
func (s source) attachAs(e *engine.Engine, name, rights string) {
	role := name + s.name
	s.run(fmt.Sprintf("CREATE USER %s PASSWORD 'p' CONNECTION LIMIT 1; GRANT %s TO %[1]s", role, rights))
	url := fmt.Sprintf("postgres://%s:p@127.0.0.1:%s/%s", role, server.Port, s.name)
	enginetest.Expect(s.t, e, "ATTACH '"+url+"' AS "+name)
}

func TestATableThatIsReloadedHasItsRows(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE TABLE t AS SELECT 1 x; CREATE TABLE u AS SELECT 1 x; CREATE VIEW v AS TABLE t;
		CREATE MATERIALIZED VIEW m AS SELECT 2 x`)
	s.attachAs(e, "narrow", "SELECT (x) ON t")
	const reload = "TRUNCATE t; INSERT INTO t VALUES (2)"
	for _, c := range [][2]string{
		{reload, "SELECT (FROM pg.u), (FROM pg.t) => 1 2"},
		{reload, "SELECT COUNT(*) FROM pg.v => 1"},
		{reload, "FROM narrow.t => 2"},
		{"REFRESH MATERIALIZED VIEW m", "FROM pg.m => 2"},
		{"ALTER TABLE u ALTER x TYPE int8", "FROM pg.u => 1"},
		{"DROP TABLE u; CREATE TABLE u AS SELECT 3 x", "FROM pg.u => 3"},
	} {
		s.run("BEGIN; " + c[0])
		var reading sync.WaitGroup
		reading.Go(func() { enginetest.Expect(t, e, c[1]) })
		enginetest.WaitFor(t, func() bool { return s.run("SELECT FROM pg_locks WHERE NOT granted") > 0 })
		s.run("COMMIT")
		reading.Wait()
	}
}

func TestAStatementNeedsOneConnection(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE TABLE t AS SELECT generate_series(1, 5000) x; CREATE TABLE late AS SELECT 1 x;
		CREATE VIEW endless AS SELECT generate_series(1, 1e12::int8) x`)
	s.attachAs(e, "one", "SELECT ON t, endless")
	enginetest.Expect(t, e, `
		SELECT (FROM one.endless WHERE x % 7 = 0 LIMIT 1), COUNT(*) FROM one.t a JOIN one.t b USING (x) => 7 5000`)

	db, err := foreign.Open(t.Context(), "", foreign.Config{Name: "pg", Location: server.URL(s.name)})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	catalog, err := db.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer catalog.Close()
	var sum atomic.Int64
	scan := func(name string, wait func() error) error {
		table, err := catalog.Table(t.Context(), foreign.Name{Table: name})
		if err != nil {
			return err
		}
		add := func(_, rows int, arrays []*column.Array) error {
			for row := range rows {
				sum.Add(arrays[0].Value(row).Int)
			}
			return wait()
		}
		return table.Rows.(plan.Streamer).Stream(t.Context(), plan.NewScan(table.Rows), add)
	}
	proceed := func() error { return nil }
	err = scan("t", sync.OnceValue(func() error { return scan("t", proceed) }))
	if err != nil || sum.Load() != 5000*5001 {
		t.Errorf("a scan that waits for another: sum %d, error %v", sum.Load(), err)
	}
	s.run("TRUNCATE late; INSERT INTO late VALUES (2)")
	if err := scan("late", proceed); err == nil || !strings.Contains(err.Error(), "run the statement again") {
		t.Errorf("a table that is reloaded after the first scan: %v", err)
	}
}

func TestSearchPathAndKeywords(t *testing.T) {
	e, s := attached(t, "UTF8", `CREATE SCHEMA a; CREATE TABLE a.t AS SELECT 1 x; CREATE TABLE t AS SELECT 2 x;
		CREATE VIEW app AS SELECT current_setting('application_name') x`)
	login := fmt.Sprintf("dbname=%s hostaddr=127.0.0.1 port=%s user=postgres password=%s",
		s.name, server.Port, server.Password)
	enginetest.Expect(t, e, strings.ReplaceAll(`
		ATTACH '@ options=-csearch_path=none,a,public fallback_application_name=job keepalives_count=3' AS p
		SELECT * FROM p.T, p.public.t u, p.app => 1 2 job
		SELECT p.public.t.x, p.a.t.x FROM p.public.t, p.a.t => 2 1
		SELECT pg.t.x FROM pg.public.t => 2
		CREATE VIEW v AS FROM p.public.t
		FROM v => 2
		SELECT table_name FROM information_schema.tables WHERE table_schema = 'p' ORDER BY 1 => app; t
		SELECT table_name FROM information_schema.tables WHERE table_schema = 'p.public' => t
		ATTACH '@ host=localhost gssencmode=disable sslcompression=0 ssl_min_protocol_version=TLSv1.3' AS q
		ATTACH '@ sslmode=require' AS r => error: TLS
		ATTACH '@ gssencmode=require' AS r => error: can only be
		ATTACH '@ sslcrl=list' AS r => error: not supported
		ATTACH '@ keepalives=yes' AS r => error: whole number`, "@", login))
}
