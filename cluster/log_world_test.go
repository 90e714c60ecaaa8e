package cluster

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// inWorld runs a test on whole nodes that all have the numbers from 0 to 3 in table t, which is in
// the log. The first node leads.
func inWorld(t *testing.T, nodes int, test func(t *testing.T, w *world, m []*machine)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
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

// awaitMembers waits for as long as gossip may take to notice a death.
func (m *machine) awaitMembers(n int) {
	m.w.t.Helper()
	bound := time.After(45 * 10 * time.Second) // probes of the slow timing
	for changed := m.node.Changed(); len(m.node.Members()) != n; changed = m.node.Changed() {
		select {
		case <-changed:
		case <-bound:
			m.w.t.Fatalf("%s sees the members %v, want %d", m.node.Self(), m.node.Members(), n)
		}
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

func failLog(op vfstest.Op) error {
	if op.Changes() && strings.Contains(op.String(), "eau2.log") {
		return syscall.ENOSPC
	}
	return nil
}
