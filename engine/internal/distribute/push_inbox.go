package distribute

import (
	"context"
	"sync"
	"time"
)

const (
	// maxInboxBytes limits the pushes of all stages that are not yet in an input, and so not in
	// the budget. Further ones are dropped, and pulled later.
	maxInboxBytes = 16 << 20
	// pushWait is how long a stage waits for its pushes. After that it takes them for lost.
	pushWait = time.Second
	// inboxTTL is how long pushes wait for their stage, which may have failed or pulled them.
	inboxTTL = 5 * time.Second
)

// inboxes has the pushes that have arrived at a node. Its zero value is ready.
type inboxes struct {
	mu      sync.Mutex
	byStage map[string]*inbox
	bytes   int
}

// inbox has the pushes for one stage. They may come before its request.
type inbox struct {
	pushes   map[pushKey][][]byte // no blocks mean that they must be pulled
	bytes    int
	expected int           // the number of pushes; 0 until the stage waits
	complete chan struct{} // is closed when they have come
	expiry   *time.Timer   // nil if the stage came first
}

// of returns the inbox of a stage, and whether it is new. all.mu must be held.
func (all *inboxes) of(stage string) (b *inbox, isNew bool) {
	if b = all.byStage[stage]; b != nil {
		return b, false
	}
	if all.byStage == nil {
		all.byStage = map[string]*inbox{}
	}
	b = &inbox{pushes: map[pushKey][][]byte{}, complete: make(chan struct{})}
	all.byStage[stage] = b
	return b, true
}

// deliver stores the blocks of a push that has some bytes. It never waits.
func (all *inboxes) deliver(key pushKey, blocks [][]byte, bytes int) {
	all.mu.Lock()
	defer all.mu.Unlock()
	b, isNew := all.of(key.stage)
	if isNew {
		b.expiry = time.AfterFunc(inboxTTL, func() { all.remove(key.stage, b) })
	}
	if _, twice := b.pushes[key]; twice {
		return
	}
	if all.bytes+bytes > maxInboxBytes {
		blocks, bytes = nil, 0
	}
	b.pushes[key], b.bytes, all.bytes = blocks, b.bytes+bytes, all.bytes+bytes
	if len(b.pushes) == b.expected {
		close(b.complete)
	}
}

// collect waits for a number of pushes for a stage, and returns those that have come in time.
func (all *inboxes) collect(ctx context.Context, stage string, expected int) map[pushKey][][]byte {
	if expected == 0 {
		return nil
	}
	all.mu.Lock()
	b, _ := all.of(stage)
	waits := b.expected == 0 && len(b.pushes) < expected
	if waits {
		b.expected = expected
	}
	all.mu.Unlock()
	if waits {
		late := time.NewTimer(pushWait)
		defer late.Stop()
		select {
		case <-b.complete:
		case <-late.C:
		case <-ctx.Done():
		}
	}
	return all.remove(stage, b)
}

// remove forgets the inbox of a stage, and returns its pushes.
func (all *inboxes) remove(stage string, b *inbox) map[pushKey][][]byte {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byStage[stage] == b {
		delete(all.byStage, stage)
		all.bytes -= b.bytes
	}
	if b.expiry != nil {
		b.expiry.Stop()
	}
	return b.pushes
}
