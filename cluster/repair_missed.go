package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/system/task"
)

// A node that was away gets the entries of tables and segments without their values. These may have
// a single replica, so it does not wait for the delay of repair to copy them.

// missedRetry is the pause after which it tries again: an entry may come before its node answers.
const missedRetry = 500 * time.Millisecond

// noteMissed notes a piece that was not prepared here. n.mu must be held.
func (n *Node) noteMissed(id string) {
	n.missed.Store(id, time.Now())
	if n.repair != nil {
		task.Wake(n.repair.newMissed)
	}
}

// copyMissed copies the pieces of Node.missed until the node stops.
func (r *repairer) copyMissed() {
	n := r.node
	for r.ctx.Err() == nil {
		pause := time.Duration(-1)
		for id, since := range n.missed.Range {
			err := task.Run(func() error { return r.copyLoneReplicas(id.(string)) })
			isFinal := err == nil || IsDiskError(err) || errors.Is(err, errKilled)
			if isFinal || time.Since(since.(time.Time)) > r.delay {
				n.missed.Delete(id) // the rest is for the next repair
			} else {
				pause = missedRetry
			}
		}
		r.wait(nil, r.newMissed, pause)
	}
}

// copyLoneReplicas stores the manifest and the dictionaries of a piece, and the chunks that belong
// here and have no second replica.
func (r *repairer) copyLoneReplicas(id string) error {
	if err := r.node.copying.lock(r.ctx); err != nil {
		return err
	}
	defer r.node.copying.unlock()
	n := r.node
	// A node that was paused may still be receiving the piece, and a copy would write the same files.
	l := locks.Storing.Of(id)
	release, free := n.tryLockHere(r.ctx, l)
	if !free {
		return fmt.Errorf("table %s is being loaded", id)
	}
	defer release()
	n.mu.RLock()
	isReceived := n.prepared[id] != nil
	n.mu.RUnlock()
	if isReceived || !n.isLive(id) {
		return nil
	}
	t, err := n.TableOf(r.ctx, id)
	if err != nil {
		return err
	}
	defer t.Release()
	var lone []int
	if n.replicasOf(id) > 1 {
		holders, err := t.Holders(r.ctx)
		if err != nil {
			return err
		}
		lacks, _ := n.misplaced(t, n.placementOfID(id, n.Members()))
		lone = slices.DeleteFunc(lacks, func(chunk int) bool { return len(holders[chunk]) > 1 })
	}
	if _, nothing := t.content.values.(*remoteValues); !nothing && len(lone) == 0 {
		return nil
	}
	err = n.runRepair(r.ctx, aboutTable(t.name), func(ctx context.Context) error { return r.copy(ctx, t, lone) }, l)
	if r.gone(id) {
		return nil
	}
	return err
}
