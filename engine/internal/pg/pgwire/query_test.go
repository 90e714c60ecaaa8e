package pgwire_test

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"
	_ "github.com/lib/pq"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

const (
	endless = "SELECT * FROM generate_series(1, 1000000000000)"
	slow    = "SELECT count(*) FROM generate_series(1, 1000000000000) t(i) WHERE i % 7 = 9"
)

func TestSimpleQueries(t *testing.T) {
	c := newNode(t).login(t)
	c.query(" ; -- nothing", "EmptyQueryResponse, I")
	c.query("CREATE TABLE t (a INT); INSERT INTO t VALUES (1), (2); SELECT sum(a) FROM t", "CREATE TABLE, INSERT 0 2, [3], SELECT 1, I")
	c.query("DELETE FROM t; SELECT 'é', b FROM t; DELETE FROM t", "DELETE 2, ERROR 42703, I")
	if c.last.Position != 28 || c.last.Hint == "" || strings.Contains(c.last.Message, "line 1") {
		t.Errorf("%+v", c.last)
	}
	c.query("INSERT INTO t VALUES (3); COMMIT; INSERT INTO t VALUES (4); SELECT b", "INSERT 0 1, COMMIT, INSERT 0 1, ERROR 42703, I")
	c.query("INSERT INTO t VALUES (5); BEGIN; INSERT INTO t VALUES (6)", "INSERT 0 1, BEGIN, INSERT 0 1, T")
	c.query("SELEC", "ERROR 42601, E")
	c.query("SELECT 1", "ERROR 25P02, E")
	c.query("ROLLBACK; SELECT sum(a) FROM t", "ROLLBACK, [6], SELECT 1, I")
	c.query("SET application_name = 'x'", "SET, application_name=x, I")
	c.query("SET LOCAL application_name = 'y'; SHOW application_name", "SET, [y], SHOW, I")
	c.query("COMMIT", "NoticeResponse, COMMIT, I")
	c.query("DISCARD ALL", "DISCARD ALL, application_name=, I")
}

func TestExtendedQueries(t *testing.T) {
	c := newNode(t).login(t)
	sync := &pgproto3.Sync{}
	c.want("EmptyQueryResponse, I", run("")...)
	c.want("ERROR 42601, I", run("SELECT 1; SELECT 2")...)
	c.want("ERROR 26000, I", &pgproto3.Bind{PreparedStatement: "s"}, &pgproto3.Query{String: "SELECT 1"}, &pgproto3.Execute{}, sync)
	c.want("ERROR 34000, I", &pgproto3.Execute{Portal: "p"}, sync)
	c.query("CREATE TABLE t AS SELECT 1 AS a", "SELECT 1, I")
	parse := &pgproto3.Parse{Name: "s", Query: "SELECT * FROM t"}
	c.want("ParameterDescription, ERROR 42P05, I", parse, &pgproto3.Describe{ObjectType: 'S', Name: "s"}, parse, sync)
	c.want("ERROR 08P01, I", &pgproto3.Bind{PreparedStatement: "s", Parameters: [][]byte{nil}}, sync)
	c.want("[\x00\x00\x00\x00\x00\x00\x00\x01], SELECT 1, I", &pgproto3.Bind{PreparedStatement: "s", ResultFormatCodes: []int16{1}}, &pgproto3.Execute{}, sync)

	c.want("I", &pgproto3.Parse{Name: "d", Query: "DELETE FROM t RETURNING a"}, sync)
	c.query("CREATE OR REPLACE TABLE t AS SELECT 'one' AS a", "SELECT 1, I")
	for _, name := range []string{"s", "d"} {
		c.want("ERROR 0A000, I", &pgproto3.Bind{PreparedStatement: name}, &pgproto3.Execute{}, sync)
	}
	c.query("DEALLOCATE S; SELECT * FROM t; DEALLOCATE s", "DEALLOCATE, [one], SELECT 1, ERROR 26000, I")

	// The same types under other names would put values into the wrong fields of a client.
	c.query("CREATE TABLE u AS SELECT 1 AS x, 2 AS y", "SELECT 1, I")
	c.want("I", &pgproto3.Parse{Name: "u", Query: "SELECT * FROM u"}, sync)
	c.query("ALTER TABLE u DROP x, ADD z bigint", "ALTER TABLE, I")
	c.want("ERROR 0A000, I", &pgproto3.Bind{PreparedStatement: "u"}, &pgproto3.Execute{}, sync)

	// An error is sent without a Sync, because the Flush after it is skipped.
	c.Send(&pgproto3.Parse{Query: "SELEC"})
	c.Send(&pgproto3.Flush{})
	must(t, c.Flush())
	if m, err := c.Receive(); err != nil || m.(*pgproto3.ErrorResponse).Code != "42601" {
		t.Error(m, err)
	}
}

func TestPortalsAndCursors(t *testing.T) {
	n := newNode(t)
	c, sync := n.login(t), &pgproto3.Sync{}
	next := func(name string) *pgproto3.Execute { return &pgproto3.Execute{Portal: name, MaxRows: 2} }
	c.query("BEGIN", "BEGIN, T")
	c.want("[1], [2], PortalSuspended, [1], [2], PortalSuspended, T", &pgproto3.Parse{Query: "SELECT * FROM generate_series(1, 3)"},
		&pgproto3.Bind{DestinationPortal: "a"}, &pgproto3.Bind{DestinationPortal: "b"}, next("a"), next("b"), sync)
	c.want("[3], SELECT 3, T", next("a"), sync)
	c.query("FETCH ALL IN b", "[3], FETCH 1, T")
	c.want("DECLARE CURSOR, T", run("DECLARE c CURSOR WITH HOLD FOR SELECT $1::text FROM generate_series(1, 2)", "x")...)
	c.query("DECLARE d NO SCROLL CURSOR FOR "+endless+"; MOVE 10000 FROM d; FETCH FORWARD 2 FROM d", "DECLARE CURSOR, MOVE 10000, [10001], [10002], FETCH 2, T")
	c.query("SAVEPOINT s; FETCH BACKWARD 1 FROM d", "SAVEPOINT, ERROR 55000, E")
	c.query("FETCH d", "ERROR 25P02, E")
	c.query("ROLLBACK TO s; COMMIT; FETCH d", "ROLLBACK, COMMIT, ERROR 34000, I")
	c.want("[x], [x], FETCH 2, I", run("FETCH 5 FROM c")...)
	c.query("FETCH c; CLOSE c; CLOSE c", "FETCH 0, CLOSE CURSOR, ERROR 34000, I")
	c.query("DECLARE e CURSOR FOR SELECT 1", "ERROR 25P01, I")
	c.query("DECLARE e CURSOR WITH HOLD FOR SELECT nothing", "ERROR 42703, I")
	if c.last.Position != 39 {
		t.Errorf("%+v", c.last)
	}
	c.query("DECLARE e CURSOR WITH HOLD FOR "+endless, "DECLARE CURSOR, I")
	c.Close()
	enginetest.WaitFor(t, func() bool { return enginetest.Core(n.Engine).Running() == 0 && enginetest.MemoryUsed(n.Engine) == 0 })
}

func TestABatchIsOneTransaction(t *testing.T) {
	var stats remote.ServeStats
	n := serve(t, enginetest.OpenEngine(t, engine.Options{Dir: t.TempDir()}), remote.ServeOptions{Stats: &stats})
	c := n.login(t)
	const insert = "INSERT INTO t VALUES (100 / $1::int), (0)"
	c.query("CREATE TABLE t (a INT)", "CREATE TABLE, I")
	c.want("INSERT 0 2, I", run(insert, "1")...)
	before := stats.Statements.Load()
	c.want(strings.Repeat("INSERT 0 2, ", 1000)+"I", run(insert, strings.Fields(strings.Repeat("100 ", 1000))...)...)
	if ran := stats.Statements.Load() - before; ran != 2 {
		t.Errorf("%d statements", ran)
	}
	c.want("ERROR 22P02, I", run(insert, "1", "2", "x", "4")...)
	c.want("ERROR 22012, I", run(insert, "1", "2", "0", "4")...)
	c.want("INSERT 0 2, INSERT 0 2, [1300], SELECT 1, ERROR 42601, I", then(then(run(insert, "1", "1"), run("SELECT sum(a) FROM t")), run("SELEC"))...)
	c.want("UPDATE 1, ERROR 42601, I", then(run("UPDATE t SET a = 0 WHERE a = 100"), run("SELEC"))...)
	c.want("INSERT 0 2, INSERT 0 2, ROLLBACK, I", then(run(insert, "1", "1"), run("ROLLBACK"))...)
	c.query("SELECT sum(a) FROM t", "[1100], SELECT 1, I")
}

func TestBatchesInACluster(t *testing.T) {
	nodes, mesh := enginetest.OpenMesh(t, 2, 2, engine.Options{})
	c := serve(t, nodes[0], remote.ServeOptions{}).login(t)
	c.query("CREATE TABLE t (a INT); CREATE TABLE u (a INT); SELECT b", "CREATE TABLE, CREATE TABLE, ERROR 42703, I")
	c.query("TABLE t", "ERROR 42P01, I")
	mesh.Kill(enginetest.Core(nodes[1]).Node.ID()) // without a majority the statements commit one by one
	c.query("CREATE TABLE t (a INT); CREATE TABLE u (a INT); INSERT INTO t VALUES (1); INSERT INTO u VALUES (2); SELECT b",
		"CREATE TABLE, CREATE TABLE, INSERT 0 1, INSERT 0 1, ERROR 42703, I")
	if !strings.Contains(c.last.Detail, "4") {
		t.Errorf("%+v", c.last)
	}
	c.want("ERROR 22P02, I", run("INSERT INTO t VALUES ($1)", "5", "x")...)
	c.want("INSERT 0 1, INSERT 0 1, I", run("INSERT INTO t VALUES ($1)", "10", "20")...)
	c.query("SELECT sum(a) FROM t", "[31], SELECT 1, I")
}

func TestCancelAndDisconnect(t *testing.T) {
	n := newNode(t)
	core, c := enginetest.Core(n.Engine), n.connect(t, "").PgConn()
	failed := make(chan error)
	go func() { failed <- c.Exec(t.Context(), slow).Close() }()
	enginetest.WaitFor(t, func() bool { return core.Running() == 1 })
	dial(t, n.addr).want("end", &pgproto3.CancelRequest{ProcessID: c.PID(), SecretKey: append([]byte{^c.SecretKey()[0]}, c.SecretKey()[1:]...)})
	n.login(t).query("SELECT 1", "[1], SELECT 1, I")
	if core.Running() == 0 {
		t.Error("a wrong key has canceled the statement")
	}
	must(t, c.CancelRequest(t.Context()))
	wantCode(t, <-failed, "57014")
	must(t, c.Exec(t.Context(), "SELECT 1").Close())

	gone := n.login(t)
	gone.Send(&pgproto3.Query{String: slow})
	gone.Flush()
	enginetest.WaitFor(t, func() bool { return core.Running() == 1 })
	gone.Close()
	enginetest.WaitFor(t, func() bool { return core.Running() == 0 })
}

func TestAClientThatDoesNotReadCannotHoldTheNode(t *testing.T) {
	n := newNode(t)
	idle, deaf := n.login(t), n.login(t)
	deaf.Send(&pgproto3.Query{String: "SELECT repeat('x', 1000) FROM generate_series(1, 1000000000000)"})
	deaf.Flush()
	deaf.Receive()
	n.stop()
	idle.want("FATAL 57P01, end")
}

// Drivers take an error before ReadyForQuery for that of their statement.
func TestAnEndingNodeFinishesTheAnswerToACommit(t *testing.T) {
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{Grace: time.Minute})
	n.connect(t, "", "CREATE TABLE t (x INT)")
	writer, other := n.login(t), n.connect(t, "")
	writer.query("BEGIN; INSERT INTO t VALUES (1)", "BEGIN, INSERT 0 1, T")
	for _, m := range []pgproto3.FrontendMessage{&pgproto3.Parse{Query: "COMMIT"}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Flush{}} {
		writer.Send(m)
	}
	must(t, writer.Flush())
	for range 3 {
		_, err := writer.Receive()
		must(t, err)
	}
	go n.stop()
	enginetest.WaitFor(t, func() bool {
		_, err := other.Exec(t.Context(), "SELECT 1")
		return err != nil
	})
	writer.want("I", &pgproto3.Sync{})
	writer.want("FATAL 57P01, end")
}

func TestDrivers(t *testing.T) {
	n := newNode(t)
	c := n.connect(t, "", "CREATE TABLE t (id BIGINT, name TEXT)")
	var batch pgx.Batch
	for i := range 10 {
		batch.Queue("INSERT INTO t VALUES ($1, $2)", i, fmt.Sprint("n", i))
	}
	must(t, c.SendBatch(t.Context(), &batch).Close())
	db, err := sql.Open("postgres", n.url(""))
	must(t, err)
	defer db.Close()
	tx, err := db.Begin()
	must(t, err)
	_, err = tx.Exec("UPDATE t SET name = $1 WHERE id = $2", "seven", 7)
	must(t, err)
	must(t, tx.Commit())
	const query = "SELECT name, id FROM t WHERE id = $1"
	for _, row := range []pgx.Row{c.QueryRow(t.Context(), query, 7), db.QueryRow(query, 7)} {
		var name string
		var id int
		must(t, row.Scan(&name, &id))
		if name != "seven" || id != 7 {
			t.Error(name, id)
		}
	}
}

func TestPsql(t *testing.T) {
	if _, err := exec.LookPath("psql"); err != nil {
		t.Skip("psql is not installed")
	}
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{Token: writer})
	out, err := exec.Command("psql", n.url(writer), "-XAtw", "-v", "FETCH_COUNT=1", "-c", "CREATE TABLE t AS SELECT 7 AS a", "-c", "SELECT a FROM t").Output()
	if string(out) != "SELECT 1\n7\n" {
		t.Errorf("%s: %v", out, err)
	}
	host, port, _ := net.SplitHostPort(n.other)
	if out, _ = exec.Command("psql", "-Xw", "-h", host, "-p", port).CombinedOutput(); !strings.Contains(string(out), "a port for PostgreSQL") {
		t.Errorf("on the other port: %s", out)
	}
}

func BenchmarkSelectOne(b *testing.B) {
	c := newNode(b).connect(b, "").PgConn()
	b.ReportAllocs()
	for b.Loop() {
		must(b, c.Exec(context.Background(), "SELECT 1").Close())
	}
}
