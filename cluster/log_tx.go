package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// commitRecord commits tx byLog.
func (tx *Tx) commitRecord(ctx context.Context, changed changes) error {
	if err := tx.takeDeferredLock(ctx); err != nil {
		return err
	}
	n, mode := tx.node, tx.node.logMode()
	for name, state := range changed {
		if state == nil {
			continue
		}
		if err := tx.flush(ctx, mode, name); err != nil {
			return err
		}
	}
	var names heldLocks
	defer names.release()
	if err := tx.lockNewNames(ctx, &names); err != nil {
		return err
	}
	pieces := tx.takeUsedPieces()
	err := n.withReplicas(ctx, mode, pieces, func() error {
		defer tx.guard.held.release()
		if err := tx.guard.check(ctx, n); err != nil {
			return err
		}
		return n.commitRecord(ctx, mode, pieces, func() (record, error) { return tx.record(mode) })
	})
	for _, s := range pieces {
		if !mayHaveCommitted(err) {
			_ = tx.keep(s) // or it removes the files
		}
		_ = s.release() // the node or tx has its own reference
	}
	for name, state := range changed {
		if err != nil || state == nil {
			continue
		}
		if mode == localLog {
			n.compactor.schedule(n, state.ID)
		} else if e, _ := n.entry(state.ID); e.Dropped {
			return fmt.Errorf("%w: table %s was dropped or replaced at the same time", ErrUnknownOutcome, name)
		}
	}
	return err
}

// lockNewNames keeps entries from taking the names that tx gives or frees.
func (tx *Tx) lockNewNames(ctx context.Context, held *heldLocks) error {
	n, now := tx.node, tx.snapshot()
	for _, name := range slices.Sorted(maps.Keys(now.changed)) {
		if c := now.changed[name]; n.net == nil || c != nil && c.ID == now.ids.Get(name) {
			continue
		}
		release, err := n.lock(ctx, name)
		if err != nil {
			return err
		}
		held.add(release)
		if err := n.pinNamesakes(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// takeUsedPieces takes the pending pieces from tx that its tables have, so that a Rollback from
// another goroutine leaves their files.
func (tx *Tx) takeUsedPieces() map[string]*stored {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	used, pieces := map[string]bool{}, map[string]*stored{}
	tx.changed.notePieces(used)
	for id, s := range tx.pending {
		if used[id] {
			pieces[id] = s
			delete(tx.pending, id)
		}
	}
	tx.committing = pieces
	return pieces
}

// record returns the changes of tx for the log, unless they conflict with others.
func (tx *Tx) record(mode logMode) (r record, err error) {
	n := tx.node
	now, changed, reads, err := tx.checkCommit(mode)
	if err != nil {
		return r, err
	}
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		if id := now.ids.Get(name); id != "" && changed.byID(id) == nil {
			r.edits = append(r.edits, n.ending(mode, now, name, changed[name] != nil))
		}
		if c := changed[name]; c != nil {
			e := n.changing(now.logged.Get(c.ID), *c.TableState)
			if mode == replicatedLog && !c.rewrites && c.Vacuumed == c.Version { // nothing was ever deleted
				e.New.Vacuumed = e.New.Version
			}
			r.edits = append(r.edits, e)
		}
	}
	r.reads = reads
	return r, nil
}

// byID returns the change of the table with an id, or nil.
func (c changes) byID(id string) *change {
	for _, next := range c {
		if next != nil && next.ID == id {
			return next
		}
	}
	return nil
}

// checkCommit checks tx against what this node has now. A replicated log checks the reads again.
func (tx *Tx) checkCommit(mode logMode) (now nameIndex, _ changes, reads []storage.Read, err error) {
	n := tx.node
	n.mu.Lock()
	defer n.mu.Unlock()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	now = n.catalogue.nameIndex
	if tx.ended {
		return now, nil, nil, errTxEnded
	} else if err := tx.checkReads(now); err != nil {
		return now, nil, nil, err
	}
	for name := range now.unconfirmed {
		if _, read := tx.read[name]; read { // the next attempt decides on the change first
			return now, nil, nil, errChanged(name)
		}
	}
	gone := func(p *storage.Piece) bool { return tx.committing[p.ID] == nil && n.piece(nil, p.ID) == nil }
	for name, c := range tx.changed {
		id := now.ids.Get(name)
		next := tx.changed.byID(id)
		// Segments that tx has not seen would be dropped, or have other columns.
		unseen := (next == nil || next.SchemaVersion != schemaVersion(now.logged.Get(id))) && tx.hasGrown(tx.base.readVersion(name), now)
		if unseen || now.logged.Get(id) != tx.base.logged.Get(id) || c != nil && slices.ContainsFunc(piecesOf(c.TableState), gone) {
			return now, nil, nil, errChanged(name)
		}
	}
	if mode == localLog {
		delete(n.transactions, tx) // it need not retain what it replaces
	}
	for _, v := range tx.read {
		if v.id != "" {
			reads = append(reads, storage.Read{ID: v.id, Version: v.version})
		}
	}
	return now, tx.changed, reads, nil
}
