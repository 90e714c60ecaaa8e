package server

import (
	"errors"
	"log/slog"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/engine/internal/statement"
)

func openConn(t *testing.T, o Options) *Conn {
	core, err := statement.Open(t.Context(), statement.Options{Memory: 64 << 20, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { core.Close() })
	c := New(core, o).NewConn("client", nil)
	c.Principal = statement.WriteToken
	return c
}

// run runs statements as a protocol does, up to the first error.
func run(t *testing.T, c *Conn, texts ...string) error {
	for _, text := range texts {
		ctx, end, err := c.Admit(t.Context(), 0)
		if err != nil {
			return err
		}
		st, release, err := c.Parse(ctx, text, nil)
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.Run(ctx, st, text, nil)
		release()
		if err == nil {
			err = r.Close()
		}
		end(err)
		if err != nil {
			return err
		}
	}
	return nil
}

func TestAnIdleTransactionIsRolledBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openConn(t, Options{})
		c.NewTransaction("")
		err := run(t, c, "BEGIN", "CREATE TABLE t (x INT)")
		_, end, _ := c.Admit(t.Context(), 0)
		time.Sleep(2 * statement.IdleTime) // in a long statement
		end(nil)
		time.Sleep(statement.IdleTime - time.Second)
		if err := errors.Join(err, run(t, c, "FROM t")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(statement.IdleTime + time.Second)
		for _, text := range []string{"CREATE TABLE u (x INT)", "BEGIN", "COMMIT"} {
			if err := run(t, c, text); !errors.Is(err, statement.ErrTxDone) {
				t.Errorf("%s: %v", text, err)
			}
		}
		if err := run(t, c, "BEGIN", "CREATE TABLE t (x INT)", "COMMIT"); err != nil || c.server.transactions != 0 {
			t.Errorf("the next transaction: %v, with %d open", err, c.server.transactions)
		}
	})
}

func TestTransactionsAreLimitedAndCanAlwaysEnd(t *testing.T) {
	c := openConn(t, Options{MaxStatements: 1})
	for i := range maxTransactions + 1 {
		call := *c
		call.NewTransaction(strconv.Itoa(i))
		if err := run(t, &call, "BEGIN"); errors.Is(err, ErrTooMany) != (i == maxTransactions) {
			t.Fatalf("transaction %d: %v", i, err)
		}
	}
	_, end, _ := c.Admit(t.Context(), 0)
	defer end(nil)
	call := *c
	call.Resume("7")
	if err := run(t, &call, "COMMIT"); err != nil {
		t.Errorf("COMMIT on a full node: %v", err)
	}
	c.Close()
	if c.server.transactions != 0 {
		t.Errorf("%d transactions outlast their connection", c.server.transactions)
	}
}

func TestAStalledClientKeepsItsLockUntilSomebodyWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := openConn(t, Options{})
		c.NewTransaction("")
		if err := run(t, c, "CREATE TABLE t AS SELECT 1 AS x", "BEGIN", "DELETE FROM t"); err != nil {
			t.Fatal(err)
		}
		_, end, _ := c.Admit(t.Context(), 0) // of a result that is being sent
		defer end(nil)
		time.Sleep(10 * statement.IdleTime)
		if err := run(t, c, "FROM t"); err != nil {
			t.Fatalf("while nobody waits: %v", err)
		}
		began := time.Now()
		if got := answer(t, login(t, c, nil), "UPDATE t SET x = 2"); got != "UPDATE 1" {
			t.Errorf("the waiter gets %s", got)
		}
		if waited := time.Since(began); waited.Truncate(statement.IdleTime) != statement.IdleTime {
			t.Errorf("it has waited for %v", waited)
		}
		if err := run(t, c, "COMMIT"); !errors.Is(err, statement.ErrTxDone) {
			t.Errorf("the stalled client gets %v", err)
		}
	})
}
