package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// appendWarns appends a number to t, and reports whether that warns that changes may miss it.
func (m *machine) appendWarns(number int) bool {
	var warnings string
	appendNumbers(m.w.t, context.WithValue(m.w.t.Context(), warningsKey{}, &warnings), m.node, number, number+1)
	return strings.Contains(warnings, "may miss these rows")
}

// appendPast appends a number while some machines get nothing from m. It must not warn.
func (m *machine) appendPast(number int, deaf ...*machine) {
	m.w.t.Helper()
	for _, o := range deaf {
		m.w.network.Cut(m.ip, o.ip)
		(*logHost)(m.node).Suspect(o.id) // as after a first attempt
	}
	if m.appendWarns(number) {
		m.w.t.Error("the append warns, although a majority has it")
	}
}

func TestChangeSeesAppendsThatItsNodeHasMissed(t *testing.T) {
	for name, c := range map[string]struct {
		nodes  int
		change func(t *testing.T, m []*machine)
	}{
		"the leader": {3, func(_ *testing.T, m []*machine) {
			m[1].appendPast(9, m[0])
			m[0].delete(9)
		}},
		"the leader and a follower": {5, func(_ *testing.T, m []*machine) {
			m[1].appendPast(9, m[0], m[2])
			m[2].delete(9)
		}},
		"the appender has died": {3, func(_ *testing.T, m []*machine) {
			m[1].appendPast(9, m[0])
			m[1].crash()
			m[0].delete(9)
			m[0].w.network.Heal()
			must(m[0].w.t, m[1].start())
		}},
		"a read comes first": {3, func(t *testing.T, m []*machine) {
			m[1].appendPast(9, m[0])
			tx := m[0].node.Begin()
			defer tx.Rollback()
			wantRows(t, tx.Context(t.Context()), m[0].node, 0, 1, 2, 3, 9)
			must(t, errors.Join(deleteNumbers(t, tx, func(n int64) bool { return n == 9 }), tx.Commit(t.Context())))
		}},
		"another table is locked": {3, func(t *testing.T, m []*machine) {
			m[1].appendPast(9, m[0])
			tx := m[0].node.Begin()
			defer tx.Rollback()
			must(t, tx.Lock(t.Context(), "u"))
			wantRows(t, tx.Context(t.Context()), m[0].node, 0, 1, 2, 3, 9)
			m[0].delete(9)
		}},
		"the read was cut off": {3, func(t *testing.T, m []*machine) {
			m[0].w.cutOff(m[2])
			m[1].appendPast(9)
			tx := m[2].node.Begin()
			defer tx.Rollback()
			wantRows(t, tx.Context(t.Context()), m[2].node, 0, 1, 2, 3)
			m[0].w.heal()
			wantErr(t, tx.Lock(t.Context(), "t"), ErrConflict)
			m[2].delete(9)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, c.nodes, func(t *testing.T, w *world, m []*machine) {
				w.wantVoters(c.nodes, c.nodes)
				c.change(t, m)
				w.heal()
				w.wantTables("t[0 1 2 3]")
			})
		})
	}
}

func TestAppendWarnsOnlyIfAMajorityLacksIt(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.wantVoters(3, 3)
		m[2].appendPast(4)
		w.cutOff(m[2])
		m[1].appendPast(5)
		if !m[2].appendWarns(6) {
			t.Error("no warning in a minority")
		}
		w.heal()
		m[2].appendPast(7)
	})
}

func TestOneOfTwoNodesAppendsWithoutAWarning(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		w.wantVoters(2, 2)
		m[0].leave()
		time.Sleep(time.Second)
		m[1].appendPast(9)
		must(t, m[0].start())
		m[0].delete(9)
		w.wantTables("t[0 1 2 3]")
	})
}

func TestADefinitionWarnsOfANodeWhoseAppendsDoNotWait(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.wantVoters(3, 3)
		followers := slices.DeleteFunc(slices.Clone(m), func(m *machine) bool { return m.node.LogStatus().Role == RoleLeader })
		w.network.Cut(followers[0].ip, followers[1].ip)
		var warnings string
		tx := followers[0].node.Begin()
		defer tx.Rollback()
		must(t, tx.LockSchema(context.WithValue(t.Context(), warningsKey{}, &warnings), "t"))
		if !strings.Contains(warnings, "do not wait") {
			t.Errorf("the warnings are %q", warnings)
		}
	})
}
