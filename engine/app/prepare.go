package app

import (
	"context"
	"errors"
	"slices"
	"strings"
)

// prepare returns when the store is ready for Run, or when the run has ended. Each node removes the
// values that earlier runs made for themselves. The first living node drops their tables, and
// applies the hints.
func (r *run) prepare(ctx context.Context) {
	r.discardRunValues(r.id)
	if r.awaitTurn(ctx) {
		r.own.store.applyHints(ctx)
		r.dropTables(ctx, slices.DeleteFunc(r.tablesWith(runFramePrefix), func(table string) bool {
			return strings.HasPrefix(table, runFramePrefix+r.tag()) // a lost node may have let others begin
		}))
	}
	if ctx.Err() != nil {
		return
	}
	r.mu.Lock()
	r.emit(event{Kind: eventPrepared})
	r.mu.Unlock()
	r.recordRun() // last, because it makes the hints for this node void
}

// awaitTurn waits until another node has prepared the store, or this one must. It reports which.
func (r *run) awaitTurn(ctx context.Context) (must bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for !slices.ContainsFunc(r.peers, func(p peer) bool { return p.prepared }) {
		if r.isFirstAlive() {
			return true
		}
		if r.wait(ctx) != nil {
			break
		}
	}
	return false
}

// isFirstAlive reports whether all nodes before this one are lost. The caller must hold r.mu.
func (r *run) isFirstAlive() bool {
	return !slices.ContainsFunc(r.peers[:r.index], func(p peer) bool { return !p.lost })
}

// isMajority reports whether this node lives, and is with most others. The caller must hold r.mu.
func (r *run) isMajority() bool {
	return 2*r.losses < r.n && !errors.Is(r.cause, errConsideredDead) && !r.isKilled.Load()
}

// dropRunTables drops the tables of Key.ForRun at the end, on the first living node. A minority
// leaves them to the next start: it may be cut off from nodes that still use them. The caller must
// hold r.mu, which is unlocked meanwhile.
func (r *run) dropRunTables(ctx context.Context) {
	if !r.isMajority() || !r.isFirstAlive() {
		return
	}
	r.mu.Unlock()
	defer r.mu.Lock()
	r.dropTables(ctx, r.tablesWith(runFramePrefix))
}

// discardRunValues removes the values of Key.ForRun from the directory, but not those of the run
// with the id keep.
func (r *run) discardRunValues(keep string) {
	if r.dir == "" || r.isKilled.Load() {
		return
	}
	for _, k := range r.localKeys(runPrefix) {
		if strings.HasPrefix(k.Name, runPrefix+keep+"/") {
			continue
		}
		if err := r.node.LocalValues().Delete(context.Background(), k); err != nil && !errors.Is(err, ErrNoValue) {
			r.log.Warn("a value has outlived its run; the next start tries again to remove it", "error", err)
			return
		}
	}
}

// localKeys returns the keys on this node whose names begin with prefix, as far as they can be read.
func (r *run) localKeys(prefix string) []Key {
	keys, err := r.node.LocalValues().Keys(prefix)
	if err != nil {
		r.log.Warn("some values cannot be read", "error", err)
	}
	return keys
}
