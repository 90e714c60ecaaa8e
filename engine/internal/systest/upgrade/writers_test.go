package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// writers insert numbered rows into the tables of the view written, one writer at each node.
type writers struct {
	stop      func()
	scripts   []string // they take turns; $row is the new row
	hasLedger bool

	mu           sync.Mutex
	last         int      // the latest id
	acknowledged []string // ids
	restarting   bool
	excused      int // the INSERTs up to this id began before the latest restart had ended
}

func startWriters(t *testing.T, shell string, nodes []*node) *writers {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w := &writers{stop: func() {
		cancel()
		running.Wait()
	}}
	w.makeTables(t, nodes[0])
	for _, n := range nodes {
		running.Go(func() {
			for tick := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-tick {
				w.insert(t, shell, n)
			}
		})
	}
	return w
}

func (w *writers) makeTables(t *testing.T, n *node) {
	const columns = " (id INT, price DECIMAL(9, 2), day DATE)"
	n.run(t, "CREATE TABLE events"+columns)
	w.scripts = []string{"INSERT INTO events VALUES $row"}
	w.hasLedger = worksWithCurrent(n.Args[0])
	if !w.hasLedger {
		n.run(t, "CREATE VIEW written AS SELECT * FROM events")
		return
	}
	n.run(t, "CREATE TABLE versioned"+columns+" WITH (history = '1 day'); CREATE TABLE ledger"+columns+`;
		CREATE TABLE total (n INT); INSERT INTO total VALUES (0);
		CREATE VIEW written AS FROM events UNION ALL FROM versioned UNION ALL FROM ledger`)
	w.scripts = append(w.scripts,
		"INSERT INTO versioned VALUES $row",
		"BEGIN; INSERT INTO events VALUES $row; COMMIT",
		"BEGIN; INSERT INTO versioned VALUES $row; COMMIT",
		"BEGIN; UPDATE total SET n = n + 1; INSERT INTO ledger VALUES $row; COMMIT")
}

func (w *writers) insert(t *testing.T, shell string, n *node) {
	w.mu.Lock()
	w.last++
	id := w.last
	w.mu.Unlock()
	row := fmt.Sprintf("(%d, %[1]d.25, '2024-02-29')", id)
	_, err := n.try(t, shell, strings.ReplaceAll(w.scripts[id%len(w.scripts)], "$row", row))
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
	proctest.Await(t, "further INSERTs", func() bool { return len(w.ids()) >= before+10 })
}

// check fails unless a node shows all acknowledged rows, no row twice, and no partial commit.
func (w *writers) check(t *testing.T, n *node) {
	if w.hasLedger {
		if surplus := n.run(t, "SELECT n - (SELECT COUNT(*) FROM ledger) FROM total"); surplus != "0" {
			t.Errorf("at node %s, the total differs from the ledger by %s", n.Name, surplus)
		}
	}
	want, seen := w.ids(), map[string]bool{}
	for id := range strings.FieldsSeq(n.run(t, "SELECT id FROM written WHERE price = id + 0.25 AND DAY(day) = 29")) {
		if seen[id] {
			t.Errorf("node %s has row %s twice", n.Name, id)
		}
		seen[id] = true
	}
	if lost := slices.DeleteFunc(want, func(id string) bool { return seen[id] }); len(lost) > 0 {
		t.Errorf("node %s lacks the acknowledged rows %v", n.Name, lost)
	}
}
