package remote_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// cutConn returns a Conn of a node with a table t, and a function that breaks its connection. The
// node calls after at the end of each statement, before it answers.
func cutConn(t *testing.T, after func(kind string)) (e *Engine, c *Conn, cut func()) {
	e = OpenEngine(t, Options{Trace: func(ctx context.Context, _ StatementInfo) (context.Context, func(StatementInfo)) {
		return ctx, func(s StatementInfo) { after(s.Kind) }
	}})
	_, addr := flightClientAt(t, e, ServeOptions{})
	var last atomic.Pointer[net.Conn]
	client, err := Connect(t.Context(), addr, ConnectOptions{Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		last.Store(&conn)
		return conn, err
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	c = NewConn(client)
	for _, text := range []string{"CREATE TABLE t (x INT)", "BEGIN", "INSERT INTO t VALUES (1)"} {
		RowsOf(t, c, text)
	}
	return e, c, func() { (*last.Load()).Close() }
}

func TestALostConnectionRollsBack(t *testing.T) {
	e, c, cut := cutConn(t, func(string) {})
	cut()
	RowsOf(t, e, "ALTER TABLE t RENAME x TO y") // waits for the transaction
	WaitFor(t, func() bool {
		_, err := c.Exec(t.Context(), "SELECT 1")
		return errors.Is(err, ErrTxDone) // on a new connection
	})
	for _, text := range []string{"INSERT INTO t VALUES (2)", "BEGIN", "COMMIT"} {
		if _, err := c.Exec(t.Context(), text); !errors.Is(err, ErrTxDone) || errors.Is(err, ErrUnknownOutcome) {
			t.Errorf("%s: %v", text, err)
		}
	}
	if rows := RowsOf(t, c, "FROM t"); len(rows) != 0 {
		t.Errorf("rows %v", rows)
	}
}

func TestACommitWithoutAnAnswerHasAnUnknownOutcome(t *testing.T) {
	for _, cancels := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var lose atomic.Value
		returned := make(chan struct{})
		e, c, cut := cutConn(t, func(kind string) {
			if kind == "COMMIT" {
				lose.Load().(func())()
				<-returned
			}
		})
		lose.Store(cut)
		if cancels {
			lose.Store(func() { cancel() })
		}
		_, err := c.Exec(ctx, "COMMIT")
		close(returned)
		if !errors.Is(err, ErrUnknownOutcome) || c.InTransaction() {
			t.Errorf("COMMIT: %v", err)
		}
		if rows := RowsOf(t, e, "FROM t"); len(rows) != 1 {
			t.Errorf("rows %v", rows)
		}
	}
}

func TestAChangeWithoutAnAnswerIsNotCommitted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	returned := make(chan struct{})
	e, c, _ := cutConn(t, func(kind string) {
		if kind == "DROP TABLE" {
			cancel()
			<-returned
		}
	})
	_, dropped := c.Exec(ctx, "DROP TABLE t")
	close(returned)
	if _, err := c.Exec(t.Context(), "COMMIT"); dropped == nil || !errors.Is(err, ErrTxDone) {
		t.Errorf("DROP: %v, COMMIT: %v", dropped, err)
	}
	RowsOf(t, e, "DELETE FROM t")
}

func TestFlightSQLTransactions(t *testing.T) {
	e, ctx := OpenEngine(t, Options{}), t.Context()
	RowsOf(t, e, "CREATE TABLE t AS SELECT i FROM range(5) r(i)")
	c := flightClient(t, e, ServeOptions{})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	tx, err := c.BeginTransaction(ctx)
	must(err)
	update := func(text string, want int64) {
		t.Helper()
		if n, err := tx.ExecuteUpdate(ctx, text); n != want || err != nil {
			t.Fatalf("%s: %d, %v", text, n, err)
		}
	}
	update("DELETE FROM t WHERE i < 2", 2)
	update("ALTER TABLE t RENAME TO u", -1)
	point, err := tx.BeginSavepoint(ctx, "any name")
	must(err)
	update("UPDATE u SET i = 0", 3)
	must(errors.Join(tx.RollbackSavepoint(ctx, point), tx.ReleaseSavepoint(ctx, point)))
	info, err := tx.Execute(ctx, "UPDATE u SET i = i + 10 WHERE i = 4 RETURNING i")
	must(err)
	if _, rows := fetch(t, c, info); !slices.Equal(rows, []string{"14"}) {
		t.Errorf("RETURNING gives %v", rows)
	}
	prepared, err := tx.Prepare(ctx, "SELECT SUM(i) FROM u")
	must(err)
	info, err = prepared.Execute(ctx)
	must(err)
	if _, rows := fetch(t, c, info); !slices.Equal(rows, []string{"19"}) || len(RowsOf(t, e, "FROM t")) != 5 {
		t.Errorf("the sum is %v, or others see the changes", rows)
	}
	must(tx.Commit(ctx))
	if _, err := prepared.Execute(ctx); err == nil || len(RowsOf(t, e, "FROM u")) != 3 {
		t.Error("a statement outlasts its transaction, or that is not committed")
	}
	if _, err := c.ExecuteUpdate(ctx, "BEGIN"); status.Code(err) != codes.InvalidArgument {
		t.Errorf("BEGIN as text: %v", err)
	}
	tx, err = c.BeginTransaction(ctx)
	must(err)
	update("FROM u", -1)
	RowsOf(t, e, "DELETE FROM u")
	if _, err := tx.ExecuteUpdate(ctx, "DELETE FROM u"); status.Code(err) != codes.Aborted {
		t.Errorf("a conflict: %v", err)
	}
	must(tx.Rollback(ctx))
}

func TestATransactionBelongsToItsTokenAndConnection(t *testing.T) {
	const read, write = "a-token-that-only-reads", "a-token-that-may-write"
	c, addr := flightClientAt(t, Sample(t, 10, Options{}), ServeOptions{TokenFile: WriteFile(t, "tokens", "read "+read+"\nwrite "+write+"\n")})
	other, err := flightsql.NewClient(addr, nil, nil, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	with := func(token string, more ...string) context.Context {
		return metadata.AppendToOutgoingContext(t.Context(), append(more, "authorization", "Bearer "+token)...)
	}
	tx, err := c.BeginTransaction(with(read))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"DROP TABLE t", "FROM t FOR UPDATE"} {
		if _, err := tx.ExecuteUpdate(with(read), text); status.Code(err) != codes.PermissionDenied {
			t.Errorf("%s with a read token: %v", text, err)
		}
	}
	_, otherToken := tx.ExecuteUpdate(with(write), "SELECT 1")
	_, otherConn := other.ExecuteUpdate(with(read, "eau2-transaction", string(tx.ID())), "SELECT 1")
	for _, err := range []error{otherToken, otherConn} {
		if err == nil || !strings.Contains(err.Error(), "has ended") {
			t.Errorf("a stranger gets %v", err)
		}
	}
	if err := tx.Commit(with(read)); err != nil {
		t.Error(err)
	}
}
