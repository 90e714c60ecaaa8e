package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/task"
)

const (
	tidyTime     = time.Minute // for one merge
	lastTidyTime = time.Second // for the merges that are due when the node closes

	// If more than mostBacklog segments of a table wait for compaction, a commit waits for it, too:
	// at most stallStep for each further one, because a Replacement may keep compaction off.
	mostBacklog = 256
	stallStep   = 100 * time.Millisecond
)

// tidier compacts tables in the background. They take turns, with one merge each. The rows are safe
// whatever happens, so its errors do not matter: the next append tries again.
type tidier struct {
	mu     sync.Mutex
	queue  []string      // ids of tables
	ended  chan struct{} // closed when the queue is empty; nil if no merge is running
	merged chan struct{} // closed after the next merge; nil if nobody waits for that
	stop   context.CancelFunc
	closed bool
}

// tidy notes a new segment of the table with the id of, and starts to compact the table if it has
// enough of them.
func (n *Node) tidy(of string) {
	n.mu.RLock()
	table, segments := n.tables[of], len(n.catalogue.grown[of])
	n.mu.RUnlock()
	if table == nil || segments < fewAdditions {
		return
	}
	table.backlog.Add(1)
	t := &n.tidying
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	t.enqueue(of)
	if t.ended == nil {
		ctx, stop := context.WithCancel(context.Background())
		t.ended, t.stop = make(chan struct{}), stop
		go n.compactAll(ctx)
	}
}

// enqueue gives a table a turn. t.mu must be held.
func (t *tidier) enqueue(of string) {
	if !slices.Contains(t.queue, of) {
		t.queue = append(t.queue, of)
	}
}

// compactAll works until the queue is empty or ctx ends.
func (n *Node) compactAll(ctx context.Context) {
	t := &n.tidying
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.queue) > 0 && ctx.Err() == nil {
		of, merged := t.queue[0], false
		t.queue = t.queue[1:]
		t.mu.Unlock()
		_ = task.Run(func() (err error) {
			merged, err = n.compact(ctx, of)
			return err
		})
		t.mu.Lock()
		if merged {
			t.enqueue(of)
		}
		if t.merged != nil {
			close(t.merged)
			t.merged = nil
		}
	}
	t.stop()
	close(t.ended)
	t.ended = nil
}

// stall waits while appends to the table with the id of are too far ahead of its compaction.
func (n *Node) stall(ctx context.Context, of string) {
	n.mu.RLock()
	table := n.tables[of]
	n.mu.RUnlock()
	if table == nil || table.backlog.Load() <= mostBacklog {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(table.backlog.Load()-mostBacklog)*stallStep)
	defer cancel()
	for t := &n.tidying; ctx.Err() == nil; {
		t.mu.Lock()
		if t.merged == nil {
			t.merged = make(chan struct{})
		}
		merged, closed := t.merged, t.closed
		t.mu.Unlock()
		if closed || table.backlog.Load() <= mostBacklog {
			return
		}
		select {
		case <-merged:
		case <-ctx.Done():
		}
	}
}

// close waits for the merges that are due, and ends them if that takes long. There are no further
// merges.
func (t *tidier) close() {
	t.mu.Lock()
	t.closed = true
	ended, stop := t.ended, t.stop
	t.mu.Unlock()
	if ended == nil {
		return
	}
	late := time.AfterFunc(lastTidyTime, stop)
	defer late.Stop()
	<-ended
}
