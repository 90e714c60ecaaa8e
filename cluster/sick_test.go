package cluster

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// hangingDisk is a disk whose syncs wait while the test holds a lock.
type hangingDisk struct {
	*vfstest.Disk
	hang *sync.RWMutex
}

func (d hangingDisk) Create(name string) (vfs.File, error) { return d.wrap(d.Disk.Create(name)) }
func (d hangingDisk) Reopen(name string) (vfs.File, error) { return d.wrap(d.Disk.Reopen(name)) }

func (d hangingDisk) wrap(f vfs.File, err error) (vfs.File, error) {
	return hangingFile{f, d.hang}, err
}

type hangingFile struct {
	vfs.File
	hang *sync.RWMutex
}

func (f hangingFile) Sync() error {
	f.hang.RLock()
	defer f.hang.RUnlock()
	return f.File.Sync()
}

// warnings returns those of a query on table t.
func (m *machine) warnings() (all string) {
	ctx := context.WithValue(m.w.t.Context(), warningsKey{}, &all)
	m.node.CheckStale(ctx)
	readNumbers(m.w.t, ctx, m.node)
	return all
}

// problemOf returns what m says is wrong with another node.
func (m *machine) problemOf(other *machine) string {
	h, err := m.node.Health(m.w.t.Context())
	must(m.w.t, err)
	return h.Nodes[slices.IndexFunc(h.Nodes, func(n NodeHealth) bool { return n.ID == other.id })].Problem
}

// The clock of a bubble stands still while a goroutine waits for a mutex, so this takes real time.
func TestTheOthersGoOnWithoutANodeWhoseDiskHangs(t *testing.T) {
	for position, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			w := newRealTimeWorld(t, 3, 3)
			ctx, sick, well := t.Context(), w.hosts[position], w.hosts[2]
			createNumbers(t, ctx, well.node, 5)
			well.delete(4)
			sick.hang.Lock()
			resume := sync.OnceFunc(sick.hang.Unlock)
			defer resume()

			well.delete(0) // it hangs within the log
			well.awaitMembers(2)
			well.append(4, 6)
			well.delete(1)
			wantRows(t, ctx, well.node, 2, 3, 4, 5)
			if h, _ := well.node.Health(ctx); len(h.Stalled) != 1 || h.Stalled[0].ID != sick.id {
				t.Errorf("%v are stalled", h.Stalled)
			}
			if v := sick.node.Vitals(ctx); !v.DiskHangs || !strings.Contains(sick.warnings(), "its disk hangs") {
				t.Errorf("the node says %+v, and warns %q", v, sick.warnings())
			}

			_, ended := sick.node.disk.stall()
			resume()
			<-ended
			must(t, sick.node.CatchUp(ctx))
			wantRows(t, ctx, sick.node, 2, 3, 4, 5)
			well.awaitMembers(3)
		})
	}
}

func TestADiskIsStalledOnlyIfItsWritesStayLate(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		syncs   []time.Duration
		stalled bool
	}{
		"one long sync":       {[]time.Duration{5 * s}, true},
		"all syncs are slow":  {[]time.Duration{2 * s, 2 * s, 2 * s, 2 * s, 2 * s}, true},
		"some syncs are slow": {[]time.Duration{3 * s, s / 2, 3 * s, s / 2, 3 * s}, false},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				_, changed := m[1].node.disk.stall()
				for _, d := range c.syncs {
					m[1].syncFor(d)
				}
				select {
				case <-changed:
					if !c.stalled {
						t.Error("it is stalled")
					}
				default:
					if c.stalled {
						t.Error("it is not stalled")
					}
				}
				w.heal()
			})
		})
	}
}

// slowFS takes some time to sync a directory.
type slowFS struct {
	vfs.FS
	delay time.Duration
}

func (fs slowFS) SyncDir(string) error {
	time.Sleep(fs.delay)
	return nil
}

// syncFor shows the node a sync that takes some time, and holds none of its locks.
func (m *machine) syncFor(d time.Duration) {
	_ = m.node.disk.monitor.Wrap(slowFS{delay: d}).SyncDir("")
}

func TestANodeWhoseDiskHangsRefusesWrites(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		go m[1].syncFor(time.Minute)
		m[0].awaitMembers(2)
		_, err := m[1].node.Append(t.Context(), "t")
		wantErr(t, err, errDiskHangs)
		wantErr(t, m[1].tryLock(), errDiskHangs)
		wantErr(t, m[1].node.CatchUp(t.Context()), errDiskHangs)
		wantErr(t, m[1].node.CheckReady(), errDiskHangs)
		w.heal()
		m[1].append(4, 5)
		w.wantTables("t[0 1 2 3 4]")
	})
}

// Leave begins with repair, and any of its steps may wait for the disk.
func TestANodeStaysOutWhileItTriesToLeave(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		go m[1].syncFor(2 * time.Minute)
		m[0].awaitMembers(2)
		m[1].node.repairer().close()
		time.Sleep(time.Minute)
		if got := m[0].node.Members(); len(got) != 2 {
			t.Errorf("the members are %v", got)
		}
	})
}

func TestNodesThatShareASlowDiskWaitForIt(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, all []*machine) {
		for _, m := range all {
			go m.syncFor(time.Minute)
		}
		time.Sleep(30 * time.Second)
		for _, m := range all {
			if got := len(m.node.Members()); got != 3 {
				t.Errorf("%s sees %d members", m.name, got)
			}
			must(t, m.node.CheckReady())
		}
		all[1].append(4, 5)
		w.heal()
	})
}

// failNewFiles is a full disk on which the log still has room.
func failNewFiles(op vfstest.Op) error {
	if op.Kind == "write" && !strings.HasSuffix(op.Name, "eau2.log") {
		return syscall.ENOSPC
	}
	return nil
}

func TestALeaderWithAFullDiskHandsOverItsCompactions(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[1].append(4, 4*minGarbage)
		m[1].delete(0)
		m[0].disk.Fail(failNewFiles)
		deleteAndCommit(t, m[1].node, func(at int) bool { return at%2 == 0 })
		time.Sleep(5 * time.Second)
		if role := m[0].node.LogStatus().Role; role != RoleVoter {
			t.Errorf("the node with the full disk is a %s", role)
		}
		if m[1].node.Vitals(t.Context()).Compactions+m[2].node.Vitals(t.Context()).Compactions == 0 {
			t.Error("nothing is compacted")
		}
		if got := m[1].problemOf(m[0]); !containsAll(got, "no space left", "without a restart") {
			t.Errorf("its problem is %q", got)
		}
		m[0].disk.Fail(nil)
		time.Sleep(2 * probeInterval)
		if got := m[1].problemOf(m[0]); got != "" {
			t.Errorf("with room, its problem is %q", got)
		}
	})
}

func containsAll(s string, parts ...string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(s, part) })
}

// failOnce fails the next operation of a kind on a file, or on the directory if file is "".
func failOnce(disk *vfstest.Disk, kind, file string) {
	failed := false
	disk.Fail(func(op vfstest.Op) error {
		if failed || op.Kind != kind || op.Name != filepath.Join(dataDir, file) {
			return nil
		}
		failed = true
		return syscall.EIO
	})
}

// restartWithLog restarts a node, and returns what it logs from then on. Read that once it stops.
func (m *machine) restartWithLog() *strings.Builder {
	log := new(strings.Builder)
	m.leave()
	m.log = slog.New(slog.NewTextHandler(log, nil))
	must(m.w.t, m.start())
	m.w.heal()
	m.log = nil
	return log
}

// restartAsTold checks that a node stays sick and says what to do, and then does that.
func (m *machine) restartAsTold(asker *machine, log *strings.Builder) {
	t := m.w.t
	time.Sleep(2 * failureMemory)
	if got := asker.problemOf(m); !containsAll(got, "input/output error", "until it is restarted", "restart the node") {
		t.Errorf("its problem is %q", got)
	}
	if err := m.node.backend.CheckSpace(); !IsDiskError(err) || !strings.Contains(err.Error(), "restart the node") {
		t.Errorf("a further write: %v", err)
	}
	m.crash()
	if strings.Count(log.String(), "until it is restarted: check its disk") != 1 {
		t.Errorf("it has logged:\n%s", log)
	}
	must(t, m.start())
	m.w.heal()
	if got := asker.problemOf(m); got != "" {
		t.Errorf("after a restart its problem is %q", got)
	}
}

func TestASingleNodeAsksForARestartAfterAFailedSyncOfItsLog(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world, all []*machine) {
		m, ctx := all[0], t.Context()
		log := m.restartWithLog()
		failOnce(m.disk, "sync", "eau2.log")
		first := deleting(t, m.node, 0).Commit(ctx)
		wantErr(t, first, ErrUnknownOutcome)
		for _, err := range []error{first, m.node.Drop(ctx, "t")} {
			if err == nil || !containsAll(err.Error(), "input/output error", "restart the node") {
				t.Errorf("a change: %v", err)
			}
		}
		wantRows(t, ctx, m.node, 0, 1, 2, 3)
		m.restartAsTold(m, log)
		m.delete(0) // the first attempt may have taken effect
		m.delete(1)
		w.wantTables("t[2 3]")
	})
}

func TestANodeOfAClusterAsksForARestartAfterAFailedSyncOfItsDirectory(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		putNumbers(t, t.Context(), m[0].node.Create, "u", 0, 1)
		log := m[1].restartWithLog()
		failOnce(m[1].disk, "syncdir", "")
		must(t, m[0].node.Drop(t.Context(), "u"))
		m[0].delete(0)
		m[1].restartAsTold(m[2], log)
		m[1].delete(1)
		w.wantTables("t[2 3]")
	})
}

func TestANodeOfAClusterRecoversFromAFailedSyncOfItsLog(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		failOnce(m[1].disk, "sync", "eau2.log")
		m[0].delete(0)
		w.heal()
		if got := m[0].problemOf(m[1]); got != "" || m[1].node.disk.monitor.Status().Failure == nil {
			t.Errorf("no sync has failed, or the problem is %q", got)
		}
		m[1].delete(1)
		w.wantTables("t[2 3]")
	})
}

func TestANodeStartsOnAFullDisk(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].leave()
		m[0].append(4, 6)
		m[2].disk.Fail(failNewFiles)
		must(t, m[2].start())
		w.wantTables("t[0 1 2 3 4 5]")
	})
}

func TestRepairGoesOnBesideANodeThatKeepsRestarting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 4, 2)
		m := w.hosts
		must(t, rowsFrom(0, 200).store(t.Context(), m[0].node.Create, "t", 10))
		m[2].leave()
		for range 12 {
			time.Sleep(20 * time.Second)
			m[3].crash()
			must(t, m[3].start())
		}
		for _, stable := range m[:2] {
			table, err := stable.node.Table(t.Context(), "t")
			must(t, err)
			for chunk := range table.Chunks() {
				if !table.Has(chunk) {
					t.Errorf("%s lacks chunk %d", stable.name, chunk)
				}
			}
			must(t, table.Release())
		}
		w.settled(10 * time.Minute)
	})
}

func TestARollingRestartMovesNoChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 6, 2)
		must(t, rowsFrom(0, 200).store(t.Context(), w.hosts[0].node.Create, "t", 10))
		w.heal()
		for _, m := range w.hosts[1:] {
			m.leave()
			time.Sleep(16 * time.Second)
			must(t, m.start())
			time.Sleep(time.Second)
		}
		if copied := w.hosts[0].node.Progress().AllCopied; copied > 0 {
			t.Errorf("%d chunks were copied", copied)
		}
	})
}

func TestOneWrongClockChangesNoTimeOfTheCluster(t *testing.T) {
	for _, skew := range []time.Duration{40 * 24 * time.Hour, -time.Hour} {
		t.Run(skew.String(), func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				startHistory(t, m[1].node)
				wantNow := func(what string, got time.Time) {
					t.Helper()
					if time.Since(got).Abs() > maxClockOffset {
						t.Errorf("%s is %v at %v", what, got, time.Now())
					}
				}
				commitAt := func(at *machine, number int64) {
					t.Helper()
					time.Sleep(10 * time.Second)
					at.delete(number)
					all := at.node.Snapshot().Versions("t")
					wantNow("the time of the commit", all[len(all)-1].Time)
				}
				m[0].node.clocks.skew.Store(int64(skew))
				commitAt(m[0], 0)
				now, err := m[0].node.MajorityTime(t.Context())
				must(t, err)
				wantNow("the time of the majority", now)
				if m[1].problemOf(m[0]) == "" || m[0].problemOf(m[1]) != "" || !strings.Contains(m[0].warnings(), "its clock") {
					t.Errorf("the problems are %q and %q", m[1].problemOf(m[0]), m[0].problemOf(m[1]))
				}

				m[2].leave()
				time.Sleep(readingTime / 2)
				commitAt(m[0], 1)
				commitAt(m[1], 2)
				if now, err = m[0].node.MajorityTime(t.Context()); err != nil || time.Until(now) > maxClockOffset {
					t.Errorf("the time of two nodes is %v: %v", now, err)
				}
				m[0].node.clocks.skew.Store(0)
				if got := m[0].warnings(); got != "" {
					t.Errorf("with a right clock it warns %q", got)
				}
				m[1].leave()
				if _, err := m[0].node.MajorityTime(t.Context()); !errors.Is(err, ErrNoMajority) {
					t.Errorf("one of three nodes: %v", err)
				}
			})
		})
	}
}

func TestAVersionFromTheFutureDoesNotMoveThoseOfOtherTables(t *testing.T) {
	ctx, n := t.Context(), open(t, Options{})
	n.clocks.skew.Store(int64(time.Hour))
	createNumbersWithHistory(t, ctx, n, 1)
	n.clocks.skew.Store(0)
	putNumbers(t, ctx, withHistory(n), "u", 0, 1)
	appendNumbers(t, ctx, n, 1, 2)
	if made := n.Snapshot().Versions("u")[0].Time; made.After(time.Now()) {
		t.Errorf("u was made at %v", made)
	}
	if all := n.Snapshot().Versions("t"); !all[1].Time.After(all[0].Time) {
		t.Errorf("the versions of t are out of order: %v", all)
	}
}

func TestANodeWhoseOwnNetworkFlapsKeepsOnlyItsShare(t *testing.T) {
	all, seen := []Member{{ID: "a"}, {ID: "b"}, {ID: "c"}}, attendance{}
	for _, members := range [][]Member{all, all[:1], all, all[:1], all} {
		seen.note(members, nil)
	}
	if got := seen.stable("a", repairDelay); !slices.Equal(got, all) {
		t.Errorf("the stable members are %v", got)
	}
}
