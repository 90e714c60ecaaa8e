package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// writers insert numbered rows into the table events, one writer at each node.
type writers struct {
	stop func()

	mu           sync.Mutex
	last         int      // the latest id
	acknowledged []string // ids
	restarting   bool
	excused      int // the INSERTs up to this id began before the latest restart had ended
}

func startWriters(t *testing.T, shell string, nodes []*node) *writers {
	nodes[0].run(t, "CREATE TABLE events (id INT, price DECIMAL(9, 2), day DATE)")
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w := &writers{stop: func() {
		cancel()
		running.Wait()
	}}
	for _, n := range nodes {
		running.Go(func() {
			for tick := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-tick {
				w.insert(t, shell, n)
			}
		})
	}
	return w
}

func (w *writers) insert(t *testing.T, shell string, n *node) {
	w.mu.Lock()
	w.last++
	id := w.last
	w.mu.Unlock()
	_, err := n.try(t, shell, fmt.Sprintf("INSERT INTO events VALUES (%d, %[1]d.25, '2024-02-29')", id))
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.acknowledged = append(w.acknowledged, fmt.Sprint(id))
	} else if !w.restarting && id > w.excused {
		t.Error(err)
	}
}

// setRestarting says whether INSERTs may fail.
func (w *writers) setRestarting(restarting bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.restarting, w.excused = restarting, w.last
}

func (w *writers) ids() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.acknowledged)
}

func (w *writers) awaitProgress(t *testing.T) {
	before := len(w.ids())
	await(t, "further INSERTs", func() bool { return len(w.ids()) >= before+10 })
}

// check fails unless a node shows all acknowledged rows, and no row twice.
func (w *writers) check(t *testing.T, n *node) {
	want, seen := w.ids(), map[string]bool{}
	for id := range strings.FieldsSeq(n.run(t, "SELECT id FROM events WHERE price = id + 0.25 AND DAY(day) = 29")) {
		if seen[id] {
			t.Errorf("node %s has row %s twice", n.name, id)
		}
		seen[id] = true
	}
	if lost := slices.DeleteFunc(want, func(id string) bool { return seen[id] }); len(lost) > 0 {
		t.Errorf("node %s lacks the acknowledged rows %v", n.name, lost)
	}
}
