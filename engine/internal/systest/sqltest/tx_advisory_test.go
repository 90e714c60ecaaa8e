package sqltest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func transactionAfter(t *testing.T, e *Engine, script string) *Tx {
	t.Helper()
	tx, err := e.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	Expect(t, tx, script)
	return tx
}

func TestTheHolderOfAnAdvisoryLockSeesWhatTheFormerCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		first := transactionAfter(t, e, "SELECT pg_advisory_xact_lock(1)\nCREATE TABLE t AS SELECT 7 AS a")
		var waiting sync.WaitGroup
		for _, before := range []string{
			"SELECT pg_try_advisory_xact_lock(1) => false", "SELECT pg_advisory_xact_lock(2)", "CREATE TABLE u (a INT)",
		} {
			tx := transactionAfter(t, e, before)
			waiting.Go(func() { Expect(t, tx, "SELECT pg_advisory_xact_lock(1)\nFROM t => 7\nROLLBACK") })
		}
		<-time.After(8 * time.Second) // a long wait is no deadlock
		Expect(t, first, "COMMIT")
		waiting.Wait()
	})
}

func TestADeadlockOverAnAdvisoryLockHasOneVictim(t *testing.T) {
	for _, take := range []string{"SELECT pg_advisory_xact_lock(2)", "UPDATE t SET a = a + 1"} {
		synctest.Test(t, func(t *testing.T) {
			e := OpenEngine(t, Options{})
			Expect(t, e, "CREATE TABLE t AS SELECT 7 AS a")
			holder, victim := transactionAfter(t, e, "SELECT pg_advisory_xact_lock(1)"), transactionAfter(t, e, take)
			var waiting sync.WaitGroup
			waiting.Go(func() { Expect(t, victim, "SELECT pg_advisory_xact_lock(1) => error: deadlock\nROLLBACK") })
			<-time.After(time.Second / 2) // the victim checks first
			Expect(t, holder, take+"\nCOMMIT")
			waiting.Wait()
		})
	}
}

func TestATransactionWithOnlyTemporaryTablesWaitsWithoutALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		Expect(t, e, "CREATE TABLE t AS SELECT 7 AS a")
		idle := transactionAfter(t, e, "UPDATE t SET a = a + 1")
		busy := transactionAfter(t, e, "SELECT pg_advisory_xact_lock(1)")
		var waiting sync.WaitGroup
		waiting.Go(func() { Expect(t, busy, "UPDATE t SET a = a + 1\nCOMMIT") })
		for _, wait := range []string{"SELECT pg_advisory_xact_lock(1)", "UPDATE t SET a = a + 1"} {
			conn := ownSession(t, e)
			Expect(t, conn, "BEGIN\nCREATE TEMP TABLE own AS SELECT 1 AS a")
			waiting.Go(func() { Expect(t, conn, wait+"\nCOMMIT") })
		}
		<-time.After(20 * time.Second)
		Expect(t, idle, "COMMIT")
		waiting.Wait()
		Expect(t, e, "FROM t => 10")
	})
}

func TestAnAdvisoryLockDoesNotMakeAReaderConflict(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, "CREATE TABLE t AS SELECT 7 AS a")
	tx := transactionAfter(t, e, "FROM t => 7")
	Expect(t, e, "UPDATE t SET a = 8")
	Expect(t, tx, `
		SELECT pg_advisory_xact_lock(1)
		FROM t => 7
		UPDATE t SET a = 9 => error: changed
		ROLLBACK`)
}

func TestAdvisoryWaitersAreServedInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lock = "SELECT pg_advisory_xact_lock(1)"
		e := OpenEngine(t, Options{})
		Expect(t, e, "CREATE SEQUENCE turns")
		holder := transactionAfter(t, e, lock)
		var waiting sync.WaitGroup
		ctx, cancel := context.WithCancel(t.Context())
		waiting.Go(func() {
			if _, err := e.Exec(ctx, lock); err == nil {
				t.Error("a cancelled waiter gets the lock")
			}
		})
		for turn := 1; turn <= 8; turn++ {
			synctest.Wait()
			tx := transactionAfter(t, e, "SELECT 1")
			waiting.Go(func() { Expect(t, tx, fmt.Sprintf("%s\nSELECT nextval('turns') => %d\nCOMMIT", lock, turn)) })
		}
		cancel()
		synctest.Wait()
		Expect(t, holder, "COMMIT")
		Expect(t, transactionAfter(t, e, lock), "SELECT nextval('turns') => 9\nCOMMIT")
		waiting.Wait()
	})
}
