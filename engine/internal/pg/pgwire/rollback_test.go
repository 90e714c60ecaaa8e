package pgwire_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// The answers in this file are those of PostgreSQL 15, unless a comment says otherwise.

// withTable returns the client of a new node, which has an empty table t.
func withTable(t *testing.T) *client {
	c := newNode(t).login(t)
	c.query("CREATE TABLE t (a BIGINT NOT NULL)", "CREATE TABLE, I")
	return c
}

const held = "DECLARE k CURSOR WITH HOLD FOR SELECT a FROM t"

func TestAHeldCursorEndsUnlessItsTransactionCommits(t *testing.T) {
	c := withTable(t)
	for _, end := range [][]string{
		{"ROLLBACK", "ROLLBACK, I"},
		{"SELECT 1 / 0", "ERROR 22012, E", "COMMIT", "ROLLBACK, I"},
		{"SAVEPOINT s; RELEASE s; ABORT", "SAVEPOINT, RELEASE, ROLLBACK, I"},
	} {
		c.query("BEGIN; INSERT INTO t VALUES (7); "+held, "BEGIN, INSERT 0 1, DECLARE CURSOR, T")
		for i := 0; i < len(end); i += 2 {
			c.query(end[i], end[i+1])
		}
		c.query("FETCH ALL k", "ERROR 34000, I")
	}
	c.query("INSERT INTO t VALUES (7); "+held+"; SELECT 1 / 0", "INSERT 0 1, DECLARE CURSOR, ERROR 22012, I")
	c.query(held+"; SELECT 1 / 0", "DECLARE CURSOR, ERROR 22012, I")
	c.query(held+"; BEGIN; ROLLBACK; FETCH k", "DECLARE CURSOR, BEGIN, ROLLBACK, ERROR 34000, I")

	c.query("BEGIN; INSERT INTO t VALUES (1), (2); "+held+"; COMMIT; SELECT 1 / 0", "BEGIN, INSERT 0 2, DECLARE CURSOR, COMMIT, ERROR 22012, I")
	c.query("BEGIN; SAVEPOINT s; FETCH k; ROLLBACK TO s; ROLLBACK; FETCH k", "BEGIN, SAVEPOINT, [1], FETCH 1, ROLLBACK, ROLLBACK, [2], FETCH 1, I")
}

func TestAHeldCursorEndsWithACommitThatFails(t *testing.T) {
	n := newNode(t)
	c, other := n.login(t), n.login(t)
	c.query("CREATE TABLE t AS SELECT 1 AS a; CREATE TABLE u AS SELECT 1 AS a", "SELECT 1, SELECT 1, I")
	c.query("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t SELECT a FROM u; "+held, "BEGIN, INSERT 0 1, DECLARE CURSOR, T")
	other.query("UPDATE u SET a = 2", "UPDATE 1, I")
	c.query("COMMIT", "ERROR 40001, I") // PostgreSQL would commit
	c.query("FETCH ALL k", "ERROR 34000, I")
}

func TestRollbackToClosesLaterCursors(t *testing.T) {
	c := withTable(t)
	declare := func(name string) {
		c.query("DECLARE "+name+" CURSOR FOR SELECT count(*) FROM t", "DECLARE CURSOR, T")
	}
	gone := func(name string) {
		c.query("FETCH "+name, "ERROR 34000, E")
		c.query("ROLLBACK TO s", "ROLLBACK, T")
	}
	c.query("BEGIN; INSERT INTO t VALUES (1); SAVEPOINT r", "BEGIN, INSERT 0 1, SAVEPOINT, T")
	declare("released")
	c.query("RELEASE r", "RELEASE, T")
	declare("early")
	c.query("SAVEPOINT s; INSERT INTO t VALUES (2)", "SAVEPOINT, INSERT 0 1, T")
	declare("late")
	c.query("SAVEPOINT u; "+held+"; RELEASE u", "SAVEPOINT, DECLARE CURSOR, RELEASE, T")
	c.want("[1], PortalSuspended, T", &pgproto3.Parse{Query: "SELECT a FROM t ORDER BY a"}, &pgproto3.Bind{DestinationPortal: "p"},
		&pgproto3.Execute{Portal: "p", MaxRows: 1}, &pgproto3.Sync{})
	c.query("ROLLBACK TO s", "ROLLBACK, T")
	gone("late")
	gone("k")
	gone("p")
	c.query("FETCH released; FETCH early; COMMIT", "[1], FETCH 1, [1], FETCH 1, COMMIT, I")
}

func TestAFailedBatchUndoesItsSettings(t *testing.T) {
	c := withTable(t)
	c.query("SET application_name = 'a'", "SET, application_name=a, I")
	for script, want := range map[string]string{
		"SET application_name = 'b'; SELECT 1 / 0":                          "SET, ERROR 22012, I",
		"RESET ALL; SELECT 1 / 0":                                           "RESET, ERROR 22012, I",
		"SELECT set_config('application_name', 'b', false); SELECT 1 / 0":   "[b], SELECT 1, ERROR 22012, I",
		"SET application_name = 'b'; INSERT INTO t VALUES (NULL); SELECT 1": "SET, ERROR 23502, I",
		"SET application_name = 'b'; BEGIN; ROLLBACK":                       "SET, BEGIN, ROLLBACK, I",
		"SET application_name = 'b'; ROLLBACK":                              "SET, NoticeResponse, ROLLBACK, I",
	} {
		c.query(script, want)
		c.query("SHOW application_name", "[a], SHOW, I")
	}
	c.want("SET, ERROR 42703, I", then(run("SET application_name = 'b'"), run("SELECT b"))...)
	c.query("SET application_name = 'c'; COMMIT; SET application_name = 'd'; SELECT 1 / 0",
		"SET, NoticeResponse, COMMIT, SET, ERROR 22012, application_name=c, I")
}

func TestASyntaxErrorRunsNoStatementOfAQuery(t *testing.T) {
	c := withTable(t)
	const before = "INSERT INTO t VALUES (1); COMMIT; "
	for _, wrong := range []string{"selec 1", "SELECT 1 BETWEEN 2", "SELECT 'a", "SELECT (1", "UPDATE t SET a = = 1", "DELETE FROM t WHERE",
		"INSERT INTO t VALUES (1) (2)", "CREATE VIEW v AS SELECT 1 +", "DECLARE c CURSOR FOR SELECT 1 +", "COPY t FROM", "COPY (SELECT 1 +) TO STDOUT",
		"SELECT nothing; SET nothing = 1; selec 1"} {
		c.query(before+wrong, "ERROR 42601, I")
		if int(c.last.Position) <= len(before) {
			t.Errorf("%s: %+v", wrong, c.last)
		}
	}
	c.query("SELECT count(*) FROM t", "[0], SELECT 1, I")
	for other, code := range map[string]string{"SELECT nothing": "42703", "SET nothing = 1": "42704", "SELECT 1::nothing": "42704", "SELECT $1": "42P02"} {
		c.query("BEGIN; INSERT INTO t VALUES (1); COMMIT; "+other, "BEGIN, INSERT 0 1, COMMIT, ERROR "+code+", I")
	}
	c.query("BEGIN", "BEGIN, T")
	c.query("COMMIT; selec 1", "ERROR 42601, E")
}

func TestEachStatementOfAQueryIsCheckedInItsDialect(t *testing.T) {
	c := newNode(t).login(t)
	c.query("SET dialect = 'standard'; SELECT 7 / 2 # comment", "SET, [3.5], SELECT 1, I")
	c.query("RESET dialect; SELECT 7 / 2; CLOSE ALL", "RESET, [3], SELECT 1, CLOSE CURSOR ALL, I")
}

func TestALongQueryIsCheckedWithinTheBudget(t *testing.T) {
	n := serve(t, enginetest.OpenEngine(t, engine.Options{Memory: 16 << 20}), remote.ServeOptions{})
	c, script := n.login(t), strings.Repeat("SET jit = off; /*"+strings.Repeat(" ", 1000)+"*/", 1000)
	c.query(script+"selec 1", "ERROR 42601, I")
	c.query(script, strings.Repeat("SET, ", 1000)+"I")
	enginetest.WaitFor(t, func() bool { return enginetest.MemoryUsed(n.Engine) < 1<<20 })
}

func TestMessagesAfterAFailedInsertAreSkipped(t *testing.T) {
	c, sync := withTable(t), &pgproto3.Sync{}
	c.want("I", &pgproto3.Parse{Name: "i", Query: "INSERT INTO t VALUES ($1)"}, &pgproto3.Parse{Name: "s", Query: "SELECT 1"}, sync)
	c.query("DECLARE k CURSOR WITH HOLD FOR SELECT 2", "DECLARE CURSOR, I")
	insert := func(value []byte, next pgproto3.FrontendMessage) []pgproto3.FrontendMessage {
		return []pgproto3.FrontendMessage{&pgproto3.Bind{PreparedStatement: "i", Parameters: [][]byte{value}}, &pgproto3.Execute{}, next, sync}
	}
	for _, next := range []pgproto3.FrontendMessage{&pgproto3.Close{ObjectType: 'S', Name: "s"}, &pgproto3.Close{ObjectType: 'S', Name: "i"},
		&pgproto3.Close{ObjectType: 'P', Name: "k"}, &pgproto3.Close{ObjectType: 'P'}, &pgproto3.Query{String: "CLOSE k"}} {
		c.want("ERROR 23502, I", insert(nil, next)...)
	}
	c.want("[1], SELECT 1, I", &pgproto3.Bind{PreparedStatement: "s"}, &pgproto3.Execute{}, sync)
	c.query("FETCH k", "[2], FETCH 1, I")
	c.want("INSERT 0 1, CloseComplete, I", insert([]byte("1"), &pgproto3.Close{ObjectType: 'P'})...)
	c.want("INSERT 0 1, CloseComplete, I", insert([]byte("2"), &pgproto3.Close{ObjectType: 'S', Name: "i"})...)
	c.query("SELECT sum(a) FROM t", "[3], SELECT 1, I")
}

func TestExecuteLimitsTheRowsOfAFetch(t *testing.T) {
	c, sync := withTable(t), &pgproto3.Sync{}
	execute := func(rows uint32) *pgproto3.Execute { return &pgproto3.Execute{Portal: "f", MaxRows: rows} }
	fetch := func(count string, rows uint32, want string) {
		t.Helper()
		c.want("CloseComplete, "+want, &pgproto3.Close{ObjectType: 'P', Name: "f"}, &pgproto3.Parse{Query: "FETCH " + count + " FROM c"},
			&pgproto3.Bind{DestinationPortal: "f"}, execute(rows), sync)
	}
	c.query("BEGIN; DECLARE c CURSOR FOR SELECT * FROM generate_series(1, 20000)", "BEGIN, DECLARE CURSOR, T")
	fetch("5", 2, "[1], [2], PortalSuspended, T")
	c.query("FETCH c", "[6], FETCH 1, T")
	c.want("[3], [4], PortalSuspended, [5], FETCH 1, FETCH 0, T", execute(2), execute(2), execute(2), sync)
	fetch("2", 2, "[7], [8], PortalSuspended, T")
	c.want("FETCH 0, T", execute(0), sync)
	fetch("1", 2, "[9], FETCH 1, T")
	fetch("ALL", 1, "[10], PortalSuspended, T")
	c.query("FETCH c; CLOSE c", "FETCH 0, CLOSE CURSOR, T")
	if got := c.answers(execute(0), sync); !strings.HasPrefix(got, "[11], [12]") || !strings.HasSuffix(got, "[19999], [20000], FETCH 19990, T") {
		t.Errorf("got %.50s … %s", got, got[max(0, len(got)-50):])
	}
}

func TestTheRowsOfAFetchCountTowardsTheBudget(t *testing.T) {
	n := serve(t, enginetest.OpenEngine(t, engine.Options{Memory: 16 << 20}), remote.ServeOptions{})
	c := n.login(t)
	c.query("BEGIN; DECLARE c CURSOR FOR SELECT repeat('x', 100) FROM generate_series(1, 1000000000)", "BEGIN, DECLARE CURSOR, T")
	c.want("ERROR 53200, E", &pgproto3.Parse{Query: "FETCH ALL c"}, &pgproto3.Bind{}, &pgproto3.Execute{MaxRows: 1}, &pgproto3.Sync{})
	c.query("ROLLBACK", "ROLLBACK, I")
	enginetest.WaitFor(t, func() bool { return enginetest.MemoryUsed(n.Engine) == 0 })
}

// PostgreSQL has no such tables.
func TestEveryReaderHearsOfRecoveredRowsBeforeItsFirstRow(t *testing.T) {
	c := withTable(t)
	c.query(`INSERT INTO t VALUES (1); CREATE TABLE "t@recovered" (a BIGINT)`, "INSERT 0 1, CREATE TABLE, I")
	for _, statement := range []string{"SELECT a FROM t", "COPY t TO STDOUT", "UPDATE t SET a = 2", "DELETE FROM t WHERE a = 0",
		"MERGE INTO t USING (SELECT 2 AS b) s ON a = b WHEN MATCHED THEN UPDATE SET a = 3", held} {
		for _, messages := range [][]pgproto3.FrontendMessage{{&pgproto3.Query{String: statement}}, run(statement)} {
			if got := c.answers(messages...); !strings.HasPrefix(got, "NoticeResponse") || strings.Count(got, "Notice") != 1 {
				t.Errorf("%s: %s", statement, got)
			}
			c.query("CLOSE ALL", "CLOSE CURSOR ALL, I")
		}
	}
}
