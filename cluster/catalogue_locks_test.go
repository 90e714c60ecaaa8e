package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
)

// Nodes that give a name at the same time do it one after the other, so each table that is replaced
// goes.
func TestNodesReplaceATableAtTheSameTime(t *testing.T) {
	m := startMesh(t, 3, 2, false)
	var all sync.WaitGroup
	for i, n := range m.nodes {
		all.Go(func() {
			for k := range 20 {
				w, err := n.Replace(t.Context(), "t")
				if err == nil {
					s := sample{seed: int64(100*i + k), rows: 3, chunkRows: 2}
					err = s.write(t.Context(), w, 0, s.rows)
				}
				if err != nil {
					t.Errorf("node %d: %v", i, err)
				}
			}
		})
	}
	all.Wait()
	for _, n := range m.nodes {
		if names := n.Tables(); len(names) != 1 {
			t.Errorf("the tables are %v", names)
		}
	}
}

func TestALockWaitsForItsHolder(t *testing.T) {
	m := startMesh(t, 3, 1, false)
	for i := range 10 {
		name := fmt.Sprint("t", i)
		release, err := m.nodes[i%3].lockAtOneMember(t.Context(), locks.Name.Of(name))
		must(t, err)
		short, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		if _, err := m.nodes[(i+1)%3].lockAtOneMember(short, locks.Name.Of(name)); err == nil {
			t.Errorf("two nodes claim %s", name)
		}
		cancel()
		release()
		again, err := m.nodes[(i+2)%3].lockAtOneMember(t.Context(), locks.Name.Of(name))
		must(t, err)
		again()
	}
}

// Of two tables that were made with one name on nodes that did not see each other, one keeps its
// other name when the table with the name is replaced, renamed or dropped.
func TestTheOtherOfTwoTablesKeepsItsName(t *testing.T) {
	m := meshOfTwo(t)
	n := m.nodes[0]
	other := n.Tables()[1]
	if !strings.HasPrefix(other, "t@") {
		t.Fatalf("the tables are %v", n.Tables())
	}
	s := stepSample(9)
	for i := range 3 {
		w, err := m.nodes[i%2].Replace(t.Context(), "t")
		must(t, err)
		must(t, s.write(t.Context(), w, 0, s.rows))
		must(t, s.check(n, "t"))
	}
	must(t, n.Rename(t.Context(), "t", "u"))
	must(t, n.Drop(t.Context(), "u"))
	for _, n := range m.nodes {
		if names := n.Tables(); !slices.Equal(names, []string{other}) {
			t.Errorf("the tables are %v", names)
		}
	}
}

// panickingNetwork is a Network whose Fetch panics.
type panickingNetwork struct{ Network }

func (panickingNetwork) Fetch(context.Context, string, string, []byte, func([]byte) error) error {
	panic("in Fetch")
}

func TestAPanicInALockRequestGrantsNothing(t *testing.T) {
	n := &Node{id: "self", net: panickingNetwork{}}
	release, granted, err := n.lockAt(t.Context(), Member{ID: "other"}, locks.Name.Of("t"))
	must(t, err)
	release()
	if granted {
		t.Error("the lock is granted")
	}
}
