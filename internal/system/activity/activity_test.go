package activity

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var writeLock = Lock{Kind: "write", Subject: "t"}

func free(context.Context) (func(), error) { return func() {}, nil }

func busy(ctx context.Context) (func(), error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestATransactionHoldsTheLocksOfItsStatements(t *testing.T) {
	var r Registry
	_, transaction := r.Begin(t.Context(), Info{Kind: Transaction})
	defer transaction.End()
	ctx, statement := r.Begin(t.Context(), Info{Kind: Statement, Text: "DELETE FROM t"})
	statement.Join(transaction, "DELETE")
	ctx, inner := r.Begin(ctx, Info{Kind: Statement})
	release, _ := Acquire(ctx, writeLock, free)
	inner.End()
	statement.End()
	list := r.List()
	if len(list) != 1 || list[0].Text != "DELETE FROM t" || !reflect.DeepEqual(list[0].Holds, []Lock{writeLock}) {
		t.Errorf("the list is %+v", list)
	}
	release()
	if holds := r.List()[0].Holds; holds != nil {
		t.Errorf("after the release it holds %v", holds)
	}
}

func TestAWaitIsCountedAndLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Registry
		ctx, w := r.Begin(t.Context(), Info{Kind: Statement, Text: "x", LockTimeout: 3 * time.Second})
		defer w.End()
		ended := make(chan error)
		go func() {
			_, err := Acquire(ctx, writeLock, WithTimeout(0, busy))
			ended <- err
		}()
		time.Sleep(time.Second)
		if now, total := r.LockWaits(); now != 1 || total != time.Second || r.List()[0].Awaits != writeLock {
			t.Errorf("%d wait, for %v: %+v", now, total, r.List())
		}
		if err := <-ended; !errors.Is(err, ErrLockTimeout) {
			t.Errorf("the wait ends with %v", err)
		}
		if now, total := r.LockWaits(); now != 0 || total != 3*time.Second {
			t.Errorf("at the end %d wait, for %v", now, total)
		}
	})
}

func TestATransactionStallsOnlyIfAllItsStatementsAwaitTheClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Registry
		_, transaction := r.Begin(t.Context(), Info{Kind: Transaction})
		defer transaction.End()
		time.Sleep(time.Second)
		_, statement := r.Begin(t.Context(), Info{Kind: Statement, Text: "COPY", StallLimit: time.Minute})
		defer statement.End()
		statement.Join(transaction, "COPY")
		check := func(after time.Duration, want bool) {
			t.Helper()
			time.Sleep(after)
			if e := r.List()[0]; e.Stalled != want {
				t.Errorf("%+v", e)
			}
		}
		check(time.Hour, false)
		stop := statement.AwaitClient()
		check(59*time.Second, false)
		check(time.Second, true)
		stop()
		check(0, false)
		statement.AwaitFetch(true)
		check(time.Minute, true)
		transaction.Touch()
		check(0, false)
	})
}

func TestAKillHangsUpOnlyOnAClientThatBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, blocks := range []bool{false, true} {
			var r Registry
			hungUp := make(chan bool, 1)
			client := Client{HangUp: func() { hungUp <- true }}
			ctx, w := r.Begin(t.Context(), Info{Kind: Statement, Text: "x", Client: client})
			w.AwaitFetch(true)
			if blocks {
				w.AwaitClient()
			}
			w.Kill(ErrKilled)
			time.Sleep(2 * hangUpTime)
			if context.Cause(ctx) != ErrKilled || (len(hungUp) == 1) != blocks {
				t.Errorf("blocks: %t, cause: %v, calls of HangUp: %d", blocks, context.Cause(ctx), len(hungUp))
			}
		}
	})
}

func TestBlockers(t *testing.T) {
	shared, other := Lock{Kind: "write", Subject: "t", Shared: true}, Lock{Kind: "write", Subject: "t", Node: "b"}
	for name, c := range map[string]struct {
		lists [][]Entry
		want  string
	}{
		"on another node": {[][]Entry{
			{{Number: 1, Holds: []Lock{writeLock}}}, {{Number: 1, Awaits: writeLock}},
		}, "map[{1 0}:[{0 0}]]"},
		"the lock of another node": {[][]Entry{
			{{Number: 1, Holds: []Lock{other}}, {Number: 2, Awaits: writeLock}},
		}, "map[]"},
		"not its own transaction": {[][]Entry{
			{{Number: 1, Holds: []Lock{shared}}, {Number: 2, Transaction: 1, Awaits: writeLock}},
			{{Number: 1, Holds: []Lock{shared}}},
		}, "map[{0 1}:[{1 0}]]"},
		"a sharer behind a waiter": {[][]Entry{{
			{Number: 1, Holds: []Lock{shared}},
			{Number: 2, Awaits: writeLock, Waited: 2},
			{Number: 3, Awaits: shared, Waited: 1},
		}}, "map[{0 1}:[{0 0}] {0 2}:[{0 1}]]"},
	} {
		if got := fmt.Sprint(Blockers(c.lists)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
