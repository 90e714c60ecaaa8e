package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// These tests make the mistakes of operators.

// restartWith starts the node again with another disk.
func (m *machine) restartWith(disk *vfstest.Disk) {
	if m.node != nil {
		m.crash()
	}
	m.disk = disk
	must(m.w.t, m.start())
}

// wantRead checks the rows of table t, and the warning of reading them, which may be "".
func (m *machine) wantRead(warning string, rows ...int64) {
	t, got := m.w.t, ""
	t.Helper()
	ctx := context.WithValue(t.Context(), warningsKey{}, &got)
	m.node.CheckStale(ctx)
	wantRows(t, ctx, m.node, rows...)
	if !strings.Contains(got, warning) || warning == "" && got != "" {
		t.Errorf("%s warns %q, want %q", m.name, got, warning)
	}
}

func (m *machine) forget(names ...string) {
	m.w.t.Helper()
	_, err := m.node.Forget(m.w.t.Context(), names...)
	must(m.w.t, err)
}

func TestAnImageFromTheTimeOfTwoVotersCatchesUp(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		image := m[0].disk.Clone()
		must(t, w.add().start())
		m[1].restartWith(vfstest.NewDisk())
		w.heal()
		m[0].crash()
		m[1].delete(0)
		m[0].restartWith(image)
		w.heal()
		m[0].delete(1)
		w.wantTables("t[2 3]")
		w.wantVoters(3, 3)
	})
}

func TestAnImageOfTheOnlyVoterCatchesUpAndKeepsItsLog(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		must(t, m[1].node.Depart(t.Context()))
		m[1].leave()
		time.Sleep(time.Minute)
		image := m[0].disk.Clone()
		must(t, w.add().start())
		must(t, w.add().start())
		m[0].delete(0)
		m[0].restartWith(image)
		w.heal()
		m[0].delete(1)
		w.wantTables("t[2 3]")
		files, err := m[0].disk.List(dataDir)
		if !slices.ContainsFunc(files, func(f string) bool { return strings.HasPrefix(f, "eau2.log.discarded") }) {
			t.Errorf("no discarded log among %v: %v", files, err)
		}
	})
}

func TestANodeRefusesAGenerationThatLacksItsCommits(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		image, third := m[0].disk.Clone(), w.add()
		must(t, third.start())
		third.delete(0)
		for _, m := range w.running() {
			m.crashWith(vfstest.Keep)
		}
		m[0].restartWith(image)
		m[1].restartWith(vfstest.NewDisk())
		w.wantVoters(2, 2)
		must(t, third.start())
		time.Sleep(time.Minute)
		third.wantRead("diverged from that of n0, n1", 1, 2, 3)
		m[1].wantRead("diverged from that of n2", 0, 1, 2, 3)
		third.forget("n0", "n1")
		must(t, third.tryLock())
	})
}

func TestANodeKeepsTheCommitsThatAForgetfulMajorityLacks(t *testing.T) {
	for i := range 4 {
		sameTerm, commits := i%2 == 1, 1+3*(i/2)
		t.Run(fmt.Sprintf("same term=%t, %d commits", sameTerm, commits), func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				m[2].crash()
				image := m[1].disk.Clone()
				if sameTerm {
					m[0].crash()
					must(t, m[0].start())
				}
				m[0].delete(0)
				m[0].delete(1)
				m[0].crashWith(vfstest.Keep)
				m[1].restartWith(image)
				must(t, m[2].start())
				m[1].delete(3)
				for i := range commits - 1 {
					tx := m[1].node.Begin()
					putNumbers(t, tx.Context(t.Context()), m[1].node.Create, fmt.Sprint("u", i), 0, 1)
					must(t, tx.Commit(t.Context()))
				}
				must(t, m[0].start())
				time.Sleep(time.Minute)
				ofFirst, ofOthers := "the leader", "n0"
				if m[2].tryLock() != nil { // a split vote has given n0 the later term, so it was elected
					ofFirst, ofOthers = "n1, n2", "the leader"
				}
				m[0].wantRead("diverged from that of "+ofFirst, 2, 3)
				wantErr(t, m[0].tryLock(), ErrNoMajority)
				m[1].wantRead("diverged from that of "+ofOthers, 0, 1, 2)
				m[2].forget("n0")
				time.Sleep(time.Minute)
				m[1].wantRead("", 0, 1, 2)
			})
		})
	}
}

// The node with the later term is elected when it returns, so both others must refuse its snapshot.
func TestNodesThatDivergeTogetherGoOnTogether(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].crash()
		image := m[1].disk.Clone()
		for range 8 {
			m[0].crashWith(vfstest.Keep)
			m[1].crashWith(vfstest.Keep)
			must(t, errors.Join(m[0].start(), m[1].start()))
			w.wantVoters(3, 2)
		}
		m[0].delete(0)
		m[0].crashWith(vfstest.Keep)
		m[1].restartWith(image)
		must(t, m[2].start())
		m[1].delete(3)
		m[1].crashWith(vfstest.Keep)
		must(t, m[0].start())
		time.Sleep(time.Minute)
		must(t, m[1].start())
		time.Sleep(time.Minute)
		m[0].wantRead("diverged from that of n1, n2", 1, 2, 3)
		m[2].forget("n0")
		time.Sleep(time.Minute)
		m[1].delete(1)
		m[1].wantRead("", 0, 2)
		m[2].wantRead("", 0, 2)
	})
}

// The others have changed the table more often, and their restart leaves them only a snapshot.
func TestASnapshotDoesNotReplaceCommitsOfAnEarlierTerm(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].crash()
		image := m[1].disk.Clone()
		m[0].delete(0)
		m[0].crashWith(vfstest.Keep)
		m[1].restartWith(image)
		must(t, m[2].start())
		m[1].delete(2)
		m[1].delete(3)
		m[1].crashWith(vfstest.Keep)
		m[2].crashWith(vfstest.Keep)
		must(t, errors.Join(m[1].start(), m[2].start(), m[0].start()))
		time.Sleep(time.Minute)
		m[0].wantRead("diverged from that of the leader", 1, 2, 3)
		m[1].wantRead("diverged from that of n0", 0, 1)
	})
}

// Both sides begin the same term at the same index, and the others change the table more often.
func TestLogsThatDivergeInTheSameTermAreFound(t *testing.T) {
	for _, bySnapshot := range []bool{false, true} {
		t.Run(fmt.Sprint("by a snapshot: ", bySnapshot), func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				w.crashAll()
				images := []*vfstest.Disk{m[0].disk, m[1].disk, m[2].disk}
				term := w.electOnce(images, 0, 1)
				m[0].delete(0)
				w.crashAll()
				if other := w.electOnce(images, 1, 2); other != term {
					t.Fatalf("the sides have the terms %d and %d", term, other)
				}
				m[1].delete(2)
				m[1].delete(3)
				if bySnapshot {
					w.crashAll()
					must(t, errors.Join(m[1].start(), m[2].start()))
					w.wantVoters(3, 2)
				}
				must(t, m[0].start())
				time.Sleep(time.Minute)
				m[0].wantRead("diverged from that of the leader", 1, 2, 3)
				m[1].wantRead("diverged from that of n0", 0, 1)
			})
		})
	}
}

func (w *world) crashAll() {
	for _, m := range w.running() {
		m.crashWith(vfstest.Keep)
	}
}

// electOnce starts two of three nodes from copies of their images, again if their votes are split.
// It returns their term.
func (w *world) electOnce(images []*vfstest.Disk, a, b int) uint64 {
	for {
		w.hosts[a].restartWith(images[a].Clone())
		before := w.hosts[a].node.LogStatus().Term
		w.hosts[b].restartWith(images[b].Clone())
		w.wantVoters(3, 2)
		if term := w.hosts[a].node.LogStatus().Term; term == before+1 {
			return term
		}
		w.crashAll()
	}
}

func TestAForgottenNodeChangesNothing(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.isolate(m[0])
		_, err := m[0].node.Forget(t.Context(), "n1", "n2")
		wantText(t, err, "was up a moment ago")
		w.cutOff(m[0])
		must(t, m[1].node.Drop(t.Context(), "t"))
		putNumbers(t, t.Context(), m[1].node.Create, "u", 0, 1)
		m[1].crash()
		m[0].forget("n1", "n2")
		m[0].crash()
		w.network.Heal()
		must(t, m[0].start()) // it joins n2 before its log has started
		time.Sleep(time.Minute)
		wantErr(t, m[2].tryLock(), ErrClosed)
		m[2].leave()
		wantText(t, m[1].start(), "forgotten")
		w.wantTables("t[0 1 2 3]")
	})
}

func TestANodeWarnsOnlyIfItMayMissCommits(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.network.Cut(m[0].ip, m[2].ip)
		w.network.Cut(m[2].ip, m[0].ip)
		m[2].wantRead("", 0, 1, 2, 3)
		m[0].delete(0)
		m[2].wantRead("", 1, 2, 3) // from n1
		w.heal()
		m[2].wantRead("", 1, 2, 3)
		m[0].crash()
		time.Sleep(time.Second)
		m[2].wantRead("", 1, 2, 3)
		m[1].crash()
		time.Sleep(time.Second)
		m[2].wantRead("only 1 of the 3 voters", 1, 2, 3)
	})
}

func TestOneOfTwoVotersWarnsOnlyIfItMayBeAnOldImage(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		image := m[0].disk.Clone()
		m[0].delete(0)
		m[1].crash()
		m[0].wantRead("", 1, 2, 3)
		m[0].restartWith(image)
		m[0].wantRead("only 1 of the 2 voters", 0, 1, 2, 3)
	})
}

func TestADropMakesRoomWhenFullDisksStallTheLog(t *testing.T) {
	for i := range 4 {
		t.Run(fmt.Sprintf("n%d is full, n%d drops", i/2, i%2), func(t *testing.T) {
			inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
				id, free := m[0].node.Snapshot().ids.Get("t"), m[i/2].fill()
				must(t, m[i%2].node.Drop(t.Context(), "t"))
				time.Sleep(time.Minute)
				if m[0].node.isLive(id) || m[1].node.isLive(id) {
					t.Error("the table still takes room")
				}
				free()
				w.heal()
				w.wantTables("")
			})
		})
	}
}

func TestDepartRefusesToTakeTheMajority(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].crash()
		wantText(t, m[1].node.Depart(t.Context()), "no answer from n2")
		m[0].delete(0)
		must(t, w.add().start())
		must(t, m[1].node.Depart(t.Context()))
		m[1].leave()
		m[0].delete(1)
	})
}

func TestANodeThatWasRenamedCanBeReplaced(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		m[1].leave()
		m[1].name = "other"
		must(t, m[1].start())
		m[1].restartWith(vfstest.NewDisk())
		w.heal()
		m[1].delete(0)
		w.wantVoters(2, 2)
	})
}

func TestAFirstNodeWithAnEmptyDiskWarnsOfTheOtherCluster(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[0].crash()
		m[0].disk = vfstest.NewDisk()
		must(t, m[0].startWith())
		createNumbers(t, t.Context(), m[0].node, 1)
		m[1].awaitMembers(2)
		time.Sleep(2 * time.Minute) // it asks after up to four pauses of 30 s
		m[0].wantRead("belongs to another cluster", 0)
		if h, err := m[1].node.Health(t.Context()); len(h.Warnings) != 1 || !strings.Contains(h.Warnings[0], "node n0") {
			t.Errorf("the others warn %q: %v", h.Warnings, err)
		}
		m[0].restartWith(vfstest.NewDisk())
		w.heal()
		if h, err := m[1].node.Health(t.Context()); err != nil || h.Warnings != nil || h.FewestReplicas != 3 {
			t.Errorf("after it has joined: %+v, %v", h, err)
		}
	})
}

func TestANodeKnowsOfThoseThatJoinedWhileItsDiskWasFull(t *testing.T) {
	for _, recovers := range []bool{false, true} {
		t.Run(fmt.Sprint("the disk recovers: ", recovers), func(t *testing.T) {
			inWorld(t, 1, func(t *testing.T, w *world, m []*machine) {
				m[0].disk.Fail(func(op vfstest.Op) error {
					if op.Changes() && strings.Contains(op.String(), "eau2.members") {
						return syscall.ENOSPC
					}
					return nil
				})
				other := w.add()
				must(t, other.start())
				w.wantVoters(2, 2)
				m[0].delete(0)
				must(t, m[0].node.CreateView(t.Context(), "v", "t", intField, false))
				must(t, m[0].node.Drop(t.Context(), "v")) // after a crash, only the last commit needs a majority to show
				if recovers {
					m[0].disk.Fail(nil)
					time.Sleep(time.Minute)
					if count, _ := m[0].node.storedMembers(); count != 2 {
						t.Errorf("%d members are stored", count)
					}
				}
				m[0].crash()
				other.crash()
				must(t, m[0].start())
				m[0].wantRead("only 1 of the 2 voters", 1, 2, 3)
			})
		})
	}
}
