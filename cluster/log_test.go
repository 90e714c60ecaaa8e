package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestTransactionsThatOnlyAppendDoNotWait(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		ctx, plain, mixed := t.Context(), m[0].node.Begin(), m[1].node.Begin()
		appendNumbers(t, plain.Context(ctx), m[0].node, 4, 5)
		appendNumbers(t, mixed.Context(ctx), m[1].node, 5, 6)
		before := mixed.Savepoint()
		appendNumbers(t, mixed.Context(ctx), m[1].node, 6, 7)
		m[2].append(7, 8)
		m[2].delete(0)
		index := m[0].node.LogStatus().Applied
		must(t, plain.Commit(ctx))
		if m[0].node.LogStatus().Applied != index {
			t.Error("the append has used the log")
		}
		must(t, mixed.Lock(ctx, "t"))
		wantRows(t, mixed.Context(ctx), m[1].node, 1, 2, 3, 4, 5, 6, 7)
		mixed.RollbackTo(before)
		must(t, errors.Join(deleteNumbers(t, mixed, func(n int64) bool { return n == 1 }), mixed.Commit(ctx)))
		w.wantTables("t[2 3 4 5 7]")

		reader := m[0].node.Begin()
		appendNumbers(t, reader.Context(ctx), m[0].node, 8, 9)
		wantRows(t, reader.Context(ctx), m[0].node, 2, 3, 4, 5, 7, 8)
		m[2].delete(2)
		wantErr(t, reader.Commit(ctx), ErrConflict)
	})
}

// A node that is cut off merges a row that the others delete with rows that they have not seen.
func TestLateRowsAreMergedWithAdoptedOnes(t *testing.T) {
	altering := func(f func(*Schema)) func(context.Context, *Node) error {
		return func(ctx context.Context, n *Node) error {
			tx, s := n.Begin(), storage.CloneSchema(*n.Logged()["t"])
			f(&s)
			return errors.Join(tx.Alter(ctx, "t", s), tx.Commit(ctx))
		}
	}
	const late = "12 13 14 15 16 17 18 19 20 21 22 23 24 25 26"
	const kept, recovered = "t[0 1 2 3 11 " + late + "]", "t[0 1 2 3 11] t@recovered[" + late + "]"
	for name, c := range map[string]struct {
		change func(context.Context, *Node) error
		want   string
	}{
		"nothing":     {func(context.Context, *Node) error { return nil }, kept},
		"vacuum":      {func(ctx context.Context, n *Node) error { return n.rewriteTable(ctx, "t") }, kept},
		"drop column": {altering(func(s *Schema) { s.Columns = s.Columns[:1] }), kept},
		"add column":  {altering(func(s *Schema) { s.Columns = append(s.Columns, Column{Field: sampleFields[0]}) }), kept},
		"other type":  {altering(func(s *Schema) { s.Columns[1] = Column{Field: sampleFields[0]} }), recovered},
		"add key":     {altering(func(s *Schema) { s.Enforced, s.Keys = true, []UniqueKey{{Columns: []string{"n"}}} }), recovered},
		"add check":   {altering(func(s *Schema) { s.Strict, s.Checks = true, []Check{{Name: "c", Condition: "n < 12"}} }), recovered},
		"replace":     {copyInPlace, recovered},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				ctx := t.Context()
				m[2].append(10, 12)
				w.cutOff(m[2])
				m[1].delete(10)
				must(t, c.change(ctx, m[1].node))
				for row := 12; row < 27; row++ {
					m[2].append(row, row+1)
				}
				synctest.Wait()
				if now := m[2].node.Snapshot(); len(now.segments.Get(now.ids.Get("t"))) != 1 {
					t.Fatal("the segments are not merged")
				}
				w.heal()
				w.wantTables(c.want)

				held, err := m[1].node.Table(ctx, "t")
				must(t, err)
				defer held.Release()
				must(t, m[0].node.rewriteInPlace(ctx, "t")) // adopts the rest
				w.wantTables(c.want)
				same, err := m[2].node.TableOf(ctx, held.ID())
				must(t, err)
				defer same.Release()
				if same.Rows() != held.Rows() || same.ID() != held.ID() {
					t.Errorf("a worker has %d rows of %d", same.Rows(), held.Rows())
				}
			})
		})
	}
}

// One of two voters cannot store its own commit. The commit is in the log of the
// leader, and takes effect long after the homes have asked whether they may remove its rows.
func TestThePiecesOfAnUnknownOutcomeStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, ctx := startMesh(t, 1, 1, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 3)
		must(t, deleting(t, m.nodes[0], 2).Commit(ctx))
		m.nodes, m.disks = append(m.nodes, nil), append(m.disks, vfstest.NewDisk())
		tx := deleting(t, m.start(1), 0)
		appendNumbers(t, tx.Context(ctx), m.nodes[1], 5, 6)
		m.disks[1].Fail(failLog)
		wantErr(t, tx.Commit(ctx), ErrUnknownOutcome)
		time.Sleep(2 * prepareTimeout)
		m.kill(1)
		m.disks[1].Fail(nil)
		m.start(1)
		time.Sleep(3 * prepareTimeout)
		m.wantNumbers(1, 5)
	})
}

func TestANodeThatCannotStoreTheLogSaysSo(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		var warnings atomic.Int64
		m[0].node.SetHooks(Hooks{Warn: func(context.Context, string) { warnings.Add(1) }})
		m[0].disk.Fail(failLog)
		m[1].delete(0)
		wantRows(t, t.Context(), m[0].node, 0, 1, 2, 3)
		wantText(t, m[0].tryLock(), "no space")
		m[0].disk.Fail(nil)
		time.Sleep(time.Second)
		w.wantTables("t[1 2 3]")
		if warnings.Load() != 1 {
			t.Errorf("%d warnings", warnings.Load())
		}
	})
}

func TestLeftoversDoNotFenceARunningNodeAgain(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		for row := 10; row < 20; row++ {
			m[1].append(row, row+1)
		}
		m[1].delete(10)
		m[2].crash() // it retains the adopted segments
		must(t, m[2].start())
		time.Sleep(2 * prepareTimeout)
		synctest.Wait()
		if fences, left := m[2].node.backend.State().Epochs[m[1].id], len(m[2].node.prepared); fences > 1 || left > 0 {
			t.Errorf("%d fences, and %d pieces are left", fences, left)
		}
	})
}

func TestANodeFarBehindGetsASnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, ctx := startMesh(t, 3, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 3)
		m.kill(2)
		tx := deleting(t, m.nodes[0], 0)
		for i := range 10 { // the record and the snapshot are too large for a request
			must(t, m.nodes[0].CreateView(tx.Context(ctx), fmt.Sprint("v", i), strings.Repeat("v", storage.MaxView), numberFields, false))
		}
		must(t, tx.Commit(ctx))
		for i := range 2 { // they forget their entries
			m.kill(i)
			m.start(i)
		}
		wantRows(t, ctx, m.start(2), 1, 2)
		if tables := m.nodes[2].Tables(); len(tables) != 11 {
			t.Errorf("the tables are %v", tables)
		}
	})
}

// The disk of the leader or the coordinator fails at each write of a commit, and then all lose
// power.
func TestACommitSurvivesACrashAtEveryWrite(t *testing.T) {
	for victim := range 2 {
		for step, done := int64(0), false; !done; step += testsize.Of[int64](7, 1, 1) {
			synctest.Test(t, func(t *testing.T) {
				m, ctx := startMesh(t, 3, 2, true), t.Context()
				createNumbers(t, ctx, m.nodes[0], 2)
				appendNumbers(t, ctx, m.nodes[2], 2, 3)
				leader := slices.IndexFunc(m.nodes, func(n *Node) bool { return n.LogStatus().Role == RoleLeader })
				n := m.nodes[(leader+1)%3]
				tx := deleting(t, n, 0)
				appendNumbers(t, tx.Context(ctx), n, 3, 4)
				var writes atomic.Int64
				m.disks[(leader+victim)%3].Fail(func(op vfstest.Op) error {
					if op.Changes() && writes.Add(1) > step {
						return syscall.EIO
					}
					return nil
				})
				err := tx.Commit(ctx)
				done = writes.Load() <= step
				for i, disk := range m.disks {
					m.Kill(m.nodes[i].ID())
					m.disks[i] = disk.Crash(vfstest.Some, rand.New(rand.NewPCG(uint64(step), 1)))
					_ = m.nodes[i].Close() // its disk is gone
				}
				for i := range m.nodes {
					m.start(i)
				}
				time.Sleep(3 * prepareTimeout)
				if got, _ := readNumbers(t, ctx, m.nodes[0]); err == nil || mayHaveCommitted(err) && slices.Contains(got, 3) {
					m.wantNumbers(1, 2, 3)
				} else {
					m.wantNumbers(0, 1, 2)
				}
			})
		}
	}
}

func TestResourcesStayFlatDuringManyChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, ctx := startMesh(t, 3, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 20)
		for i := range testsize.Of(100, 400, 5000) {
			n := m.nodes[i%3]
			appendNumbers(t, ctx, n, 20+i, 21+i)
			must(t, deleting(t, n, int64(i)).Commit(ctx))
			time.Sleep(time.Second)
		}
		time.Sleep(2 * prepareTimeout)
		synctest.Wait()
		for what, count := range countResources(m.nodes, m.disks) {
			if count > 100 && what != "Node.revisions.all" { // that is swept now and then
				t.Errorf("%d of %s", count, what)
			}
		}
	})
}

func FuzzRequestsOfTheLog(f *testing.F) {
	kinds := []string{kindLog, kindPiece, kindEntries, kindRevision, kindNulls}
	for i := range kinds {
		f.Add(uint8(i), []byte("\x00\x01a\x01\x01\x02\x08\x03"))
	}
	f.Fuzz(func(t *testing.T, kind uint8, request []byte) {
		synctest.Test(t, func(t *testing.T) {
			m := startMesh(t, 2, 2, false)
			createNumbers(t, t.Context(), m.nodes[0], 2)
			_, _ = m.nodes[0].exchange(t.Context(), m.nodes[1].id, kinds[int(kind)%len(kinds)], request)
			must(t, deleting(t, m.nodes[1], 0).Commit(t.Context()))
			m.wantNumbers(1)
		})
	})
}
