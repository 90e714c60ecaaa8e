package pgwire_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// start runs a statement of a session that has been used, and returns a channel for its error.
func (m *team) start(who, text string) <-chan error {
	s, ended := m.sessions[who], make(chan error, 1)
	go func() {
		_, err := s(text)
		ended <- err
	}()
	return ended
}

// await waits until a query has an answer.
func (m *team) await(who, text, want string) {
	m.t.Helper()
	enginetest.WaitFor(m.t, func() bool { got, _ := m.run(who, text); return got == want })
}

// workOf returns the rows of SHOW ALL QUERIES as text, by their statements. A transaction comes
// before its statements.
func workOf(t *testing.T, n *node, password string) map[string]map[string]string {
	t.Helper()
	c := n.connect(t, password)
	defer c.Close(t.Context()) // callers poll
	results, err := c.PgConn().Exec(t.Context(), "SHOW ALL QUERIES").ReadAll()
	must(t, err)
	all := map[string]map[string]string{}
	for _, values := range results[0].Rows {
		row := map[string]string{}
		for i, f := range results[0].FieldDescriptions {
			row[f.Name] = string(values[i])
		}
		all[row["statement"]] = row
	}
	return all
}

func TestPostgreSQLsToolsSeeAWaitForALock(t *testing.T) {
	var log bytes.Buffer
	m := newTeam(t, postgresDoor, remote.ServeOptions{QueryLog: &log})
	m.play(`root: CREATE TABLE t AS SELECT 1 AS a
		root: CREATE USER ann PASSWORD 'ann'
		root: GRANT ALL ON t TO ann
		root/2: BEGIN
		root/2: UPDATE t SET a = 2
		ann: SELECT 1 => 1`)
	holder, _ := m.run("root/2", "SELECT pg_backend_pid()")
	ended := m.start("ann", "DELETE FROM t")
	const ann = " FROM pg_stat_activity WHERE query = 'DELETE FROM t'"
	m.await("root", "SELECT wait_event_type || wait_event"+ann, "Lockrelation")
	ofHolder := " FROM pg_stat_activity WHERE pid = " + holder
	m.play(`root: SELECT unnest(pg_blocking_pids(pid))` + ann + ` => ` + holder + `
		root: SELECT state || ', ' || wait_event || ', ' || (xact_start IS NOT NULL)` + ofHolder +
		` => idle in transaction, ClientRead, true
		root: SELECT string_agg(granted::text, ' ' ORDER BY granted) FROM pg_locks WHERE relation = 't'::regclass => false true
		ann/2: SELECT unnest(pg_blocking_pids(pid))` + ann + ` => ` + holder + `
		ann/2: SELECT query || count(client_addr) || count(client_port)` + ofHolder + ` GROUP BY query => <insufficient privilege>00
		ann/2: SELECT client_addr::text` + ann + ` => 127.0.0.1`)
	if w := m.Waits(); w.ForLock != 1 || w.LockTime == 0 {
		t.Errorf("the waits are %+v", w)
	}
	m.play(`root/2: COMMIT`)
	must(t, <-ended)
	m.play(`root: SELECT count(*) FROM pg_locks => 0`)
	m.stop()
	if !regexp.MustCompile(`"text":"DELETE FROM t".*"lock_wait":`).Match(log.Bytes()) {
		t.Errorf("the wait is not in\n%s", &log)
	}
}

func TestAnOperatorEndsATransactionOnAnotherNode(t *testing.T) {
	var nodes []*node
	for _, e := range enginetest.OpenNodes(t, 3, 2, engine.Options{}) {
		nodes = append(nodes, serve(t, e, remote.ServeOptions{}))
	}
	for _, forgotten := range []string{"UPDATE t SET a = 2", "INSERT INTO t VALUES (2)"} {
		const migration = "ALTER TABLE t ADD b int"
		holder := nodes[1].connect(t, "", "CREATE OR REPLACE TABLE t AS SELECT 1 AS a", "BEGIN", forgotten)
		migrator, ended := nodes[2].connect(t, ""), make(chan error, 1)
		go func() {
			_, err := migrator.Exec(t.Context(), migration)
			ended <- err
		}()
		var work map[string]map[string]string
		enginetest.WaitFor(t, func() bool {
			work = workOf(t, nodes[0], "")
			return work[migration]["blocked_by"] != ""
		})
		blocker := work[forgotten]
		shown := blocker["kind"] + ", " + blocker["waiting"] + ", " + blocker["holds"]
		if blocker["id"] != work[migration]["blocked_by"] || !regexp.MustCompile(`^transaction, client for .*, t \(`).MatchString(shown) {
			t.Fatalf("%v waits for %v", work[migration], blocker)
		}
		nodes[0].connect(t, "", "KILL "+blocker["id"])
		must(t, <-ended)
		_, err := holder.Exec(t.Context(), "COMMIT")
		if e := wantCode(t, err, "25P01"); !strings.Contains(e.Message, "KILL") {
			t.Errorf("the holder is told: %s", e.Message)
		}
		enginetest.Expect(t, nodes[2], "SELECT SUM(a) FROM t => 1")
	}
}

func TestAUserSeesOnlyThatOthersBlockThem(t *testing.T) {
	m := newTeam(t, postgresDoor, remote.ServeOptions{})
	m.play(`root: CREATE USER ann PASSWORD 'ann'
		root: SELECT pg_advisory_lock(7)
		ann: SELECT 1 => 1`)
	ended := m.start("ann", "SELECT pg_advisory_lock(7)")
	m.await("root/2", "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND objid = 7", "2")
	blocker := workOf(t, m.node, rootToken)["SELECT pg_advisory_lock(7)"]["blocked_by"]
	if oldest, err := m.run("ann/2", "SHOW ALL QUERIES"); oldest == blocker || err != nil {
		t.Errorf("ann sees %s: %v", oldest, err)
	}
	m.play(`root/2: SHOW ALL QUERIES => ` + blocker + `
		ann/2: KILL ` + blocker + ` => 42501
		root/2: KILL ` + blocker)
	must(t, <-ended)
}

func TestLockTimeout(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		m := newTeam(t, d, remote.ServeOptions{})
		holder := m.connect(t, rootToken, "CREATE TABLE t AS SELECT 1 AS a", "BEGIN", "LOCK TABLE t", "SELECT pg_advisory_lock(1)")
		m.play(`root: SET lock_timeout = '20ms'`)
		for _, text := range []string{"DELETE FROM t", "INSERT INTO t VALUES (1)", "ALTER TABLE t ADD b int", "DROP TABLE t"} {
			if _, err := m.run("root", text); err == nil || !strings.Contains(err.Error(), "lock timeout") {
				t.Errorf("%s: %v", text, err)
			}
		}
		_, err := holder.Exec(t.Context(), "COMMIT")
		must(t, err)
		m.play(`root: DELETE FROM t`)
	})
	newTeam(t, postgresDoor, remote.ServeOptions{}).play(`root: SELECT pg_advisory_lock(1)
		root/2: SET lock_timeout = 20
		root/2: SELECT pg_advisory_lock(1) => 55P03`)
}

func TestAStalledClientLosesALockThatOthersWant(t *testing.T) {
	copyIn := &pgproto3.Query{String: "COPY t FROM STDIN"}
	for name, stall := range map[string]func(c *client){
		"between rows": func(c *client) { c.Send(copyIn) },
		"within a message": func(c *client) {
			c.Send(copyIn)
			c.Flush()
			c.Write([]byte{'d', 0, 0, 0, 100, '1'})
		},
		"unread result": func(c *client) { c.Send(&pgproto3.Query{String: "FROM range(1000000000000)"}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNode(t)
			waiter, c := n.connect(t, "", "CREATE TABLE t AS SELECT 1 AS a"), n.login(t)
			c.query("SET idle_in_transaction_session_timeout = '2s'", "SET, I")
			c.query("BEGIN; UPDATE t SET a = 2", "BEGIN, UPDATE 1, T")
			stall(c)
			c.Flush()
			_, err := waiter.Exec(t.Context(), "UPDATE t SET a = a + 10")
			must(t, err)
			enginetest.Expect(t, n, "FROM t => 11")
			c.Close()
		})
	}
}

func TestAFullNodeAdmitsItsOperator(t *testing.T) {
	n := serve(t, enginetest.OpenEngine(t, engine.Options{}), remote.ServeOptions{MaxStatements: 1})
	sleeper, operator := n.login(t), n.login(t)
	sleeper.Send(&pgproto3.Query{String: "SELECT pg_sleep(600)"})
	sleeper.Flush()
	enginetest.WaitFor(t, func() bool { return enginetest.Core(n.Engine).Running() == 1 })
	operator.query("SELECT 1", "ERROR 53300, I")
	operator.query("SELECT count(*) FROM pg_stat_activity", "[2], SELECT 1, I")
	client, err := remote.Connect(t.Context(), n.other, remote.ConnectOptions{})
	must(t, err)
	defer client.Close()
	enginetest.RunAll(t, client, "SHOW NODES", "SHOW TABLES", "SHOW REPLICAS")
	enginetest.RunAll(t, client, "KILL "+enginetest.RowsOf(t, client, "SHOW QUERIES")[0][0].Str)
	sleeper.want("ERROR 57014, I")
}

func TestATransactionWithoutAnIdleLimitKeepsALockThatOthersWant(t *testing.T) {
	t.Parallel()
	const limit = "SET idle_in_transaction_session_timeout = '2s'"
	n := newNode(t)
	holder := n.connect(t, "", "CREATE TABLE t AS SELECT 1 AS a", "CREATE TABLE u AS SELECT 1 AS a",
		limit, "BEGIN", "UPDATE t SET a = 2", "SET LOCAL idle_in_transaction_session_timeout = 0")
	waiter, ended := n.connect(t, ""), make(chan error, 1)
	go func() {
		_, err := waiter.Exec(t.Context(), "UPDATE t SET a = a + 10")
		ended <- err
	}()
	enginetest.WaitFor(t, func() bool { return n.Waits().ForLock == 1 || len(ended) == 1 })

	// When a later client with the same limit has lost its lock, the holder has been checked, too.
	stalled := n.login(t)
	defer stalled.Close()
	stalled.query(limit+"; BEGIN; UPDATE u SET a = 2", "SET, BEGIN, UPDATE 1, T")
	stalled.Send(&pgproto3.Query{String: "COPY u FROM STDIN"})
	stalled.Flush()
	n.connect(t, "", "UPDATE u SET a = 3")

	_, err := holder.Exec(t.Context(), "COMMIT")
	must(t, err)
	must(t, <-ended)
	enginetest.Expect(t, n, "FROM t => 12")
}

func TestStateChangeFindsAForgottenTransaction(t *testing.T) {
	newTeam(t, postgresDoor, remote.ServeOptions{}).play(`root/2: BEGIN
		root/2: SELECT 1 => 1
		root: SELECT state_change >= xact_start FROM pg_stat_activity WHERE state = 'idle in transaction' => t
		root: SELECT state_change = query_start FROM pg_stat_activity WHERE state = 'active' => t`)
}

func TestAKilledWriterLeavesItsClientTheOtherWork(t *testing.T) {
	n := newNode(t)
	operator := n.connect(t, "", "CREATE TABLE t (a bigint)", "CREATE TABLE u (a bigint)")
	client, err := remote.Connect(t.Context(), n.other, remote.ConnectOptions{})
	must(t, err)
	defer client.Close()
	tx, err := client.Begin(t.Context())
	must(t, err)
	enginetest.RunAll(t, tx, "INSERT INTO u VALUES (1)")
	w, err := client.Append(t.Context(), "t")
	must(t, err)
	defer w.Abort()
	var writer map[string]string
	enginetest.WaitFor(t, func() bool {
		writer = workOf(t, n, "")["Append t"]
		return strings.HasPrefix(writer["waiting"], "client")
	})
	_, err = operator.Exec(t.Context(), "KILL "+writer["id"])
	must(t, err)
	enginetest.WaitFor(t, func() bool { return workOf(t, n, "")["Append t"] == nil })
	must(t, tx.Commit())
	if err := w.Commit(t.Context()); err == nil || !strings.Contains(err.Error(), "KILL") {
		t.Errorf("the writer is told: %v", err)
	}
}
