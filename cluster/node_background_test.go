package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/system/activity"
)

// onlyWork returns the one piece of work of a kind at n, and what it holds.
func onlyWork(t *testing.T, n *Node, kind activity.Kind, text string) (_ *activity.Work, held string) {
	t.Helper()
	synctest.Wait()
	all := workOf(n, kind)
	if len(all) != 1 || all[0].Text != text {
		t.Fatalf("the node lists %+v, want %s %q", n.activity.List(), kind, text)
	}
	holds, _ := listedWork{all[0], &n.activity}.locks()
	for _, l := range holds {
		held += fmt.Sprint(l.Kind, " ", l.Subject, ";")
	}
	return all[0], held
}

func workOf(n *Node, kind activity.Kind) []*activity.Work {
	return slices.DeleteFunc(n.activity.All(), func(w *activity.Work) bool { return w.Kind != kind })
}

// killWork kills w, and checks that no such work begins at once.
func killWork(t *testing.T, n *Node, w *activity.Work) {
	t.Helper()
	w.Kill(activity.ErrKilled)
	time.Sleep(time.Second / 2)
	if len(workOf(n, w.Kind)) > 0 {
		t.Fatalf("after the kill the node lists %+v", n.activity.List())
	}
}

func TestCompactionIsListedAndCanBeKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, ctx := open(t, Options{}), t.Context()
		createNumbers(t, ctx, n, 3000)
		n.compactor.pause()
		deleteAndCommit(t, n, func(at int) bool { return at > 0 })
		tx := n.Begin()
		defer tx.Rollback()
		must(t, tx.Lock(ctx, "t")) // the compaction waits with its commit
		n.compactor.resume(n)
		work, held := onlyWork(t, n, activity.Compaction, "table t")
		if held != "rewrite t;" {
			t.Errorf("it holds %s", held)
		}
		killWork(t, n, work)
		id := n.Snapshot().ids.Get("t")
		n.compactor.schedule(n, id) // as each commit does
		synctest.Wait()
		if n.locks.IsHeld(locks.Rewriting.Of(id)) {
			t.Error("the table is compacted without a pause")
		}
		tx.Rollback()
		time.Sleep(time.Minute)
		if done, failed := n.compactor.done.Load(), n.compactor.failed.Load(); done != 1 || failed != 0 {
			t.Errorf("%d compactions have succeeded, and %d have failed", done, failed)
		}
		wantRows(t, ctx, n, 0)
	})
}

func TestInsertsDoNotStallBehindAKilledMerge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startMesh(t, 1, 1, false).nodes[0]
		s, insert := singleRows(t, n, "t")
		n.compactor.pause()
		insert(maxBacklog + 2*compactionFanIn)
		must(t, n.commits.lock(t.Context())) // the merge waits with its announcement
		n.compactor.resume(n)
		work, held := onlyWork(t, n, activity.Compaction, "table t")
		if held != "merge t;" {
			t.Errorf("it holds %s", held)
		}
		killWork(t, n, work)
		n.commits.unlock()
		before := time.Now()
		insert(3)
		if time.Now() != before || segmentCount(n, "t") != s.rows {
			t.Errorf("inserts wait %v, and %d segments are left", time.Since(before), segmentCount(n, "t"))
		}
		time.Sleep(time.Minute)
		if count := segmentCount(n, "t"); count >= compactionFanIn {
			t.Errorf("%d segments are left after the pause", count)
		}
		must(t, s.check(n, "t"))
	})
}

func TestASortIsListedAndCanBeKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, ctx := open(t, Options{}), t.Context()
		n.SetRewriter(func(ctx context.Context, _ *Writer, _ *Table, _, _ int, _ []int) (*Table, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}, func() int { return 100 })
		createNumbers(t, ctx, n, 3000)
		table, err := n.Table(ctx, "t")
		must(t, err)
		s := table.Schema()
		must(t, table.Release())
		s.ClusterBy = []string{"n"}
		tx := n.Begin()
		must(t, tx.Alter(ctx, "t", s))
		must(t, tx.Commit(ctx))
		for range 2 { // it tries again
			work, held := onlyWork(t, n, activity.Sort, "table t")
			if held != "rewrite t;" {
				t.Errorf("it holds %s", held)
			}
			killWork(t, n, work)
			if n.locks.Len() > 0 {
				t.Error("a lock is left")
			}
			time.Sleep(time.Minute)
		}
	})
}

// stuckNetwork is a network whose requests of a kind wait until a channel is closed.
type stuckNetwork struct {
	Network
	kind  string
	until chan struct{}
}

func (s stuckNetwork) Fetch(ctx context.Context, node, kind string, request []byte, out func([]byte) error) error {
	if kind == s.kind {
		select {
		case <-s.until:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.Network.Fetch(ctx, node, kind, request, out)
}

func TestRepairIsListedAndCanBeKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startMesh(t, 3, 2, false)
		n, s, unstuck := m.nodes[0], sample{seed: 1, rows: 400, chunkRows: 7}, make(chan struct{})
		must(t, s.load(n, "t"))
		must(t, s.load(n, "u"))
		synctest.Wait()
		n.repair.close()
		n.stopLog()
		n.net = stuckNetwork{n.net, kindValues, unstuck}
		n.startRepair(repairDelay)
		m.kill(2)
		time.Sleep(2 * repairDelay)
		all := workOf(n, activity.Repair)
		if len(all) != 1 || all[0].Text != "table t" && all[0].Text != "table u" {
			t.Fatalf("the node lists %+v", n.activity.List())
		}
		killWork(t, n, all[0])
		if p := n.Progress(); p.Running || p.Failed == "" {
			t.Errorf("the repair is at %+v", p)
		}
		close(unstuck)
		time.Sleep(2 * repairDelay)
		m.wantHomes()
		must(t, s.check(n, "t"))
	})
}

func TestScrubbingIsListedAndCanBeKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, started := startMesh(t, 1, 1, true).nodes[0], time.Now()
		synctest.Wait()
		must(t, sample{seed: 1, rows: 400, chunkRows: 100}.load(n, "t"))
		time.Sleep(time.Until(started.Add(scrubInterval)))
		for range 2 { // the next pass comes
			work, _ := onlyWork(t, n, activity.Repair, "scrubbing of table t")
			work.Kill(activity.ErrKilled)
			synctest.Wait()
			if len(n.activity.All()) > 0 {
				t.Errorf("after the kill the node lists %+v", n.activity.List())
			}
			time.Sleep(scrubInterval)
		}
	})
}
