package sqltest

import (
	"sync"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

func TestTheHolderOfAnAdvisoryLockSeesWhatTheFormerCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		begin := func(script string) *Tx {
			tx, err := e.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			Expect(t, tx, script)
			return tx
		}
		first := begin("SELECT pg_advisory_xact_lock(1)\nCREATE TABLE t AS SELECT 7 AS a")
		second := begin("SELECT pg_try_advisory_xact_lock(1) => false")
		var waiting sync.WaitGroup
		waiting.Go(func() { Expect(t, second, "SELECT pg_advisory_xact_lock(1)\nFROM t => 7\nCOMMIT") })
		begin(`
			CREATE TABLE u (a INT)
			SELECT pg_advisory_xact_lock(1) => error: possible deadlock
			ROLLBACK`)
		Expect(t, first, "COMMIT")
		waiting.Wait()
	})
}
