package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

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

func TestVotersFollowTheNodes(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world, _ []*machine) {
		for _, voters := range []int{2, 3, 3, 5, 5} {
			must(t, w.add().start())
			w.wantVoters(voters, voters)
		}
		w.hosts[1].crash()
		w.hosts[0].awaitMembers(5)
		time.Sleep(10 * time.Second)
		if s := w.hosts[0].node.LogStatus(); s.Voters != 5 || s.LiveVoters != 4 { // others may notice later
			t.Fatalf("the leader says %+v, want 4 of 5 voters", s)
		}
		time.Sleep(30 * time.Second)
		w.wantVoters(5, 5)
		for _, m := range w.running() {
			m.awaitMembers(5)
		}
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
				for _, m := range m { // a node that misses the gossip about a death finds it out later
					m.awaitMembers(nodes)
				}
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
