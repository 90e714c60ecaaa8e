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
	"github.com/eau2db/eau2/internal/nodetest"
	"github.com/eau2db/eau2/internal/testsize"
)

// inWorld runs a test on whole nodes that all have the numbers from 0 to 3 in table t, which is in
// the log. The first node leads.
func inWorld(t *testing.T, nodes int, test func(t *testing.T, w *world, m []*machine)) {
	t.Parallel()
	nodetest.Bubble(t, func(t *testing.T) {
		w := newWorld(t, 1, nodes, nodes)
		createNumbers(t, t.Context(), w.hosts[0].node, 5)
		w.hosts[0].delete(4)
		test(t, w, w.hosts)
	})
}

// isolate cuts some machines off from the others.
func (w *world) isolate(some ...*machine) {
	var sides [2][]string
	for _, m := range w.hosts {
		if slices.Contains(some, m) {
			sides[0] = append(sides[0], m.ip)
		} else {
			sides[1] = append(sides[1], m.ip)
		}
	}
	w.network.Partition(sides[:]...)
}

// cutOff is isolate, and waits until gossip knows.
func (w *world) cutOff(some ...*machine) {
	w.isolate(some...)
	for _, m := range w.running() {
		if slices.Contains(some, m) {
			m.awaitMembers(len(some))
		} else {
			m.awaitMembers(len(w.hosts) - len(some))
		}
	}
}

func (m *machine) awaitMembers(n int) {
	for changed := m.node.Changed(); len(m.node.Members()) != n; changed = m.node.Changed() {
		<-changed
	}
}

func (w *world) heal() {
	w.network.Heal()
	time.Sleep(2 * time.Minute)
	w.settled(5 * time.Minute)
}

func (m *machine) delete(number int64) {
	m.w.t.Helper()
	must(m.w.t, deleting(m.w.t, m.node, number).Commit(m.w.t.Context()))
}

func (m *machine) append(lo, hi int) { appendNumbers(m.w.t, m.w.t.Context(), m.node, lo, hi) }

func (m *machine) tryLock() error {
	tx := m.node.Begin()
	defer tx.Rollback()
	return tx.Lock(m.w.t.Context(), "t")
}

// wantTables checks the first columns of all tables, in any order, at all running nodes.
func (w *world) wantTables(want string) {
	w.t.Helper()
	for _, m := range w.running() {
		var all []string
		for _, name := range m.node.Tables() {
			all = append(all, fmt.Sprint(name, slices.Sorted(slices.Values(intsOf(w.t, m.node, name)))))
		}
		if got := strings.Join(all, " "); got != want {
			w.t.Fatalf("%s has %s, want %s", m.name, got, want)
		}
	}
}

func (w *world) wantVoters(voters, live int) {
	w.t.Helper()
	for _, m := range w.running() {
		deadline := time.Now().Add(10 * time.Second)
		for s := m.node.LogStatus(); s.Voters != voters || s.LiveVoters != live || s.Leader == "" || s.Role == ""; s = m.node.LogStatus() {
			if time.Now().After(deadline) {
				w.t.Fatalf("%s says %+v, want %d of %d voters", m.name, s, live, voters)
			}
			time.Sleep(time.Second)
		}
	}
}

func TestChangesResumeWithoutTheLeader(t *testing.T) {
	for name, lose := range map[string]func(*machine){
		"killed": (*machine).crash, "stopped": (*machine).leave, "cut off": func(m *machine) { m.w.isolate(m) },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				time.Sleep(time.Minute) // the group is quiescent
				if role := m[0].node.LogStatus().Role; role != RoleLeader {
					t.Fatalf("the founder is a %s", role)
				}
				lose(m[0])
				lost := time.Now()
				m[1].delete(0)
				if took := time.Since(lost); took > 5*time.Second {
					t.Errorf("that took %v of simulated time", took)
				}
				wantRows(t, t.Context(), m[2].node, 1, 2, 3)
				if m[0].node == nil {
					must(t, m[0].start())
				} else {
					wantErr(t, m[0].tryLock(), ErrNoMajority)
					w.heal()
				}
				w.wantTables("t[1 2 3]")
			})
		})
	}
}

func TestWhatNeedsNoMajorityGoesOn(t *testing.T) {
	for down := range 2 {
		t.Run(fmt.Sprint("without n", down), func(t *testing.T) {
			inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
				up, ctx, warnings := m[1-down], t.Context(), 0
				begun, refused := up.node.Begin(), up.node.Begin()
				defer refused.Rollback()
				wantRows(t, begun.Context(ctx), up.node, 0, 1, 2, 3)
				appendNumbers(t, begun.Context(ctx), up.node, 4, 5)
				m[down].crash()
				up.awaitMembers(1)
				up.node.SetHooks(Hooks{Warn: func(context.Context, string) { warnings++ }})
				must(t, begun.Commit(ctx))
				wantErr(t, up.tryLock(), ErrNoMajority)
				appendNumbers(t, refused.Context(ctx), up.node, 5, 6)
				wantErr(t, up.node.CreateView(refused.Context(ctx), "v", "FROM t", numberFields, false), ErrNoMajority)
				must(t, refused.Commit(ctx))
				up.append(6, 7)
				must(t, up.node.Rename(ctx, "t", "u"))
				createNumbers(t, ctx, up.node, 2)
				if warnings != 2 {
					t.Errorf("%d warnings", warnings)
				}
				up.crash()
				must(t, up.start())
				w.wantTables("t[0 1] u[0 1 2 3 4 5 6]")
				must(t, m[down].start())
				m[down].delete(0)
				w.wantTables("t[1] u[0 1 2 3 4 5 6]")
			})
		})
	}
}

func TestEntriesOverrideTheLog(t *testing.T) {
	drop := func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") }
	rename := func(ctx context.Context, n *Node) error { return n.Rename(ctx, "t", "u") }
	for name, c := range map[string]struct {
		alone   func(context.Context, *Node) error
		commits bool // the majority, meanwhile
		want    string
	}{
		"drop":                        {drop, true, ""},
		"rename":                      {rename, true, "u[1 2 3 8 9]"},
		"replace":                     {copyInPlace, false, "t[0 1 2 3] t@recovered[8 9]"},
		"replace that misses commits": {copyInPlace, true, "t[0 1 2 3] t@recovered[1 2 3 8 9]"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				w.cutOff(m[2])
				must(t, c.alone(t.Context(), m[2].node))
				m[1].append(8, 9)
				if c.commits {
					m[1].delete(0)
				}
				m[1].append(9, 10)
				w.heal()
				w.wantTables(c.want)
				time.Sleep(2 * repairDelay)
				for _, m := range m {
					m.crash()
					must(t, m.start())
					if ended := m.node.findLogged(func(t *storage.TableState, _ Entry) bool { return t.HasEnded() }); ended != nil {
						t.Errorf("%s still remembers %s", m.name, ended[0].Name)
					}
				}
				w.wantTables(c.want)
			})
		})
	}
}

func TestTheLogKeepsANameThatAnEntryHasGivenToo(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.cutOff(m[2])
		must(t, m[2].node.Rename(t.Context(), "t", "u"))
		tx := m[0].node.Begin()
		putNumbers(t, tx.Context(t.Context()), m[0].node.Create, "u", 7, 8)
		must(t, tx.Commit(t.Context()))
		w.heal()
		w.wantTables("u[7] u@n0[0 1 2 3]")
		must(t, m[1].tryLock())
	})
}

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
				if now := m[2].node.Snapshot(); len(now.segments[now.ids["t"]]) != 1 {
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

func TestVotersFollowTheNodes(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world, _ []*machine) {
		for _, voters := range []int{2, 3, 3, 5, 5} {
			must(t, w.add().start())
			w.wantVoters(voters, voters)
		}
		w.hosts[1].crash()
		w.hosts[0].awaitMembers(5)
		time.Sleep(10 * time.Second)
		w.wantVoters(5, 4)
		time.Sleep(30 * time.Second)
		w.wantVoters(5, 5)
		must(t, w.hosts[1].start())
		for i, voters := range []int{5, 3, 3, 2, 1} {
			must(t, w.hosts[i].node.Depart(t.Context()))
			w.hosts[i].leave()
			w.wantVoters(voters, voters)
		}
		last := w.hosts[5]
		last.delete(0)
		last.crash()
		alone := open(t, Options{Dir: dataDir, FS: last.disk})
		must(t, errors.Join(deleting(t, alone, 1).Commit(t.Context()), alone.Close(), last.start()))
		last.delete(2)
		w.wantTables("t[3]")
	})
}

func TestANodeThatWasAwayLearnsWhoHasLeft(t *testing.T) {
	for away := 1; away <= 3; away += 2 { // with a majority, and without
		t.Run(fmt.Sprint(away, " away"), func(t *testing.T) {
			inWorld(t, 5, func(t *testing.T, w *world, m []*machine) {
				for _, m := range m[:away] {
					m.leave()
				}
				must(t, m[4].node.Depart(t.Context()))
				m[4].leave()
				for _, m := range m[:away] {
					must(t, m.start())
				}
				w.wantVoters(3, 3)
				if lost := m[0].node.Lost(); len(lost) > 0 {
					t.Errorf("it expects %v back", lost)
				}
				must(t, m[4].start())
				w.wantVoters(5, 5)
				m[4].crash()
				m[0].awaitMembers(4)
				if lost := m[0].node.Lost(); len(lost) != 1 {
					t.Errorf("after its return and a crash, it expects %v back", lost)
				}
			})
		})
	}
}

func TestTheDirectoryOfAMemberRefusesRecords(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		reader := open(t, Options{Dir: dataDir, FS: m[1].disk, ReadOnly: true})
		m[0].delete(0)
		must(t, reader.Refresh())
		wantRows(t, t.Context(), reader, 1, 2, 3)
		m[1].leave()
		alone := &machine{w: w, node: open(t, Options{Dir: dataDir, FS: m[1].disk})}
		wantErr(t, alone.tryLock(), ErrNoMajority)
		alone.append(4, 5)
		must(t, errors.Join(alone.node.Rename(t.Context(), "t", "u"), alone.node.Close(), m[1].start()))
		w.heal()
		w.wantTables("u[1 2 3 4]")
	})
}

func TestALostOrRestoredDirectoryGetsANewSeat(t *testing.T) {
	for i := range 8 {
		nodes, lost, empty := 2+i%2, i/2%2, i/4 == 1
		t.Run(fmt.Sprintf("n%d of %d, empty=%t", lost, nodes, empty), func(t *testing.T) {
			inWorld(t, nodes, func(t *testing.T, w *world, m []*machine) {
				disk := m[lost].disk.Clone()
				if empty {
					disk = vfstest.NewDisk()
				}
				m[0].delete(0)
				m[lost].crash()
				m[lost].disk = disk
				must(t, m[lost].start())
				time.Sleep(time.Minute)
				m[lost].delete(1)
				w.wantVoters(nodes, nodes)
				w.wantTables("t[2 3]")
			})
		})
	}
}

func TestForgetContinuesFromTheLongestLog(t *testing.T) {
	inWorld(t, 5, func(t *testing.T, w *world, m []*machine) {
		m[4].crash()
		m[0].delete(0)
		for _, lost := range m[:3] {
			lost.crash()
		}
		time.Sleep(time.Minute)
		must(t, m[4].start())
		w.wantTables("t[1 2 3]")
		n, ctx := m[4].node, t.Context()
		for names, want := range map[string]string{"n0 n1": "node n2 does not answer", "n3": "is alive", "x": "no such node"} {
			_, err := n.Forget(ctx, strings.Fields(names)...)
			wantText(t, err, want)
		}
		if forced, err := n.Forget(ctx, "n0", "n1", "n2"); err != nil || !forced {
			t.Fatal(forced, err)
		}
		m[4].delete(1)
		w.wantVoters(2, 2)
		wantText(t, m[0].start(), "forgotten")

		must(t, w.add().start())
		m[3].crash()
		if forced, err := n.Forget(ctx, "n3"); err != nil || forced {
			t.Fatal(forced, err)
		}
		w.wantVoters(2, 2)
		w.wantTables("t[2 3]")
	})
}

// One of two voters cannot store its own commit. The commit is in the log of the
// leader, and takes effect long after the homes have asked whether they may remove its rows.
func TestThePiecesOfAnUnknownOutcomeStay(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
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

func failLog(op vfstest.Op) error {
	if op.Changes() && strings.Contains(op.String(), "eau2.log") {
		return syscall.ENOSPC
	}
	return nil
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

func TestGossipDoesNotEndATableBeforeTheLogBringsItsSuccessor(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		behind := m[2].node
		old := behind.Snapshot().ids["t"]
		m[2].disk.Fail(failLog)
		must(t, copyInPlace(t.Context(), m[0].node))
		time.AfterFunc(lockTimeout/2, func() { m[2].disk.Fail(nil) })
		must(t, (*handler)(behind).Merge([]Entry{{ID: old, Dropped: true}}))
		w.wantTables("t[0 1 2 3]")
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
	nodetest.Bubble(t, func(t *testing.T) {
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
		for step, done := int64(0), false; !done; step++ {
			nodetest.Bubble(t, func(t *testing.T) {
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
	nodetest.Bubble(t, func(t *testing.T) {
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
		nodetest.Bubble(t, func(t *testing.T) {
			m := startMesh(t, 2, 2, false)
			createNumbers(t, t.Context(), m.nodes[0], 2)
			_, _ = m.nodes[0].exchange(t.Context(), m.nodes[1].id, kinds[int(kind)%len(kinds)], request)
			must(t, deleting(t, m.nodes[1], 0).Commit(t.Context()))
			m.wantNumbers(1)
		})
	})
}
