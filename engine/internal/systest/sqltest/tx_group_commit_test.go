package sqltest

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func ownSession(t *testing.T, e *Engine) *Conn {
	t.Helper()
	conn, err := NewSession(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func TestEachInsertOfAGroupCommitHasItsOwnWaitAndLockTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		Expect(t, e, "CREATE TABLE t (a INT)")
		node := Core(e).Node
		r, err := node.Replacing(t.Context(), "t")
		if err != nil || r.Hold(t.Context()) != nil {
			t.Fatal("appends are not held: ", err)
		}
		const patient = "INSERT INTO t VALUES (1)"
		const impatient = "SET lock_timeout = '1s'\nINSERT INTO t VALUES (100) => error: lock timeout"
		var waiting sync.WaitGroup
		for _, script := range []string{impatient, impatient, patient, patient, impatient} {
			conn := ownSession(t, e)
			waiting.Go(func() { Expect(t, conn, script) })
			synctest.Wait()
		}
		<-time.After(10 * time.Second)
		list := node.Activity().List()
		if len(list) != 2 || list[0].Awaits.Kind != "append" || list[1].Awaits != list[0].Awaits {
			t.Errorf("the node lists %+v", list)
		}
		r.End()
		waiting.Wait()
		Expect(t, e, "SELECT SUM(a) FROM t => 2")
	})
}
