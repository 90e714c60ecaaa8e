package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/names"
)

// commitRecord commits tx byLog.
func (tx *Tx) commitRecord(ctx context.Context, changed changes) error {
	for name := range changed.All() { // before the lock, for which other inserters would wait
		if err := tx.sortPending(ctx, name); err != nil {
			return err
		}
	}
	if err := tx.takeDeferredLock(ctx); err != nil {
		return err
	}
	n, mode := tx.node, tx.node.logMode()
	for name, state := range changed.All() {
		if state == nil {
			continue
		}
		if err := tx.flush(ctx, mode, name); err != nil {
			return err
		}
	}
	notes, err := tx.versionNotes(ctx)
	if err != nil {
		return err
	}
	var newNames heldLocks
	defer newNames.release()
	if err := tx.lockNewNames(ctx, &newNames); err != nil {
		return err
	}
	pieces := tx.takeUsedPieces()
	err = n.withReplicas(ctx, mode, pieces, func() error {
		defer tx.guard.held.release()
		if err := tx.guard.check(ctx, n); err != nil {
			return err
		}
		return n.commitRecord(ctx, mode, pieces, func() (record, error) { return tx.record(mode, notes) })
	})
	for _, s := range pieces {
		if !mayHaveCommitted(err) {
			_ = tx.keep(s) // keep removes the files if it fails
		}
		_ = s.release() // the node or tx has its own reference
	}
	for name, state := range changed.All() {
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
	for name, c := range now.changed.All() {
		if n.net == nil || c != nil && c.ID == now.ids.Get(name) {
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
	notePieces(used, tx.changed)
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
func (tx *Tx) record(mode logMode, notes versionNotes) (r record, err error) {
	n := tx.node
	now, changed, reads, err := tx.checkCommit(mode)
	if err != nil {
		return r, err
	}
	byID := changesByID(changed)
	for name, c := range changed.All() {
		// A dropped table that tx has restored and dropped again stays as it is.
		if id := now.ids.Get(name); id != "" && byID[id] == nil && !names.Dropped.Has(name) {
			r.edits = append(r.edits, n.ending(mode, now, name, c != nil))
		}
		if c != nil && tx.compacts {
			r.edits = append(r.edits, revise(now.logged.Get(c.ID), *c.TableState))
		} else if c != nil {
			e := n.changing(now.logged.Get(c.ID), *c.TableState)
			isClean := !c.rewrites && c.Vacuumed == c.Version // nothing was ever deleted
			if mode == replicatedLog && isClean && !storage.HasSortKey(c.Schema) {
				e.New.Vacuumed = e.New.Version
			}
			r.edits = append(r.edits, e)
		}
	}
	r.reads, r.notes = reads, notes
	return r, nil
}

// changesByID returns the changes of the tables that are not dropped.
func changesByID(all changes) map[string]*change {
	byID := map[string]*change{}
	for _, c := range all.All() {
		if c != nil {
			byID[c.ID] = c
		}
	}
	return byID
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
		return now, changes{}, nil, errTxEnded
	} else if err := tx.checkReads(now); err != nil {
		return now, changes{}, nil, err
	}
	for name := range now.unconfirmed {
		if _, read := tx.read[name]; read { // the next attempt decides on the change first
			return now, changes{}, nil, errChanged(name)
		}
	}
	byID := changesByID(tx.changed)
	gone := func(p *storage.Piece) bool { return tx.committing[p.ID] == nil && n.piece(nil, p.ID) == nil }
	for name, c := range tx.changed.All() {
		id := now.ids.Get(name)
		next := byID[id]
		// Segments that tx has not seen would be dropped, or have other columns.
		redefined := next == nil || next.SchemaVersion != schemaVersion(now.logged.Get(id))
		unseen := redefined && tx.hasGrown(tx.base.readVersion(name), now)
		lacksPiece := c != nil && slices.ContainsFunc(piecesOf(c.TableState), gone)
		if unseen || lacksPiece || now.logged.Get(id) != tx.base.logged.Get(id) {
			return now, changes{}, nil, errChanged(name)
		}
	}
	if mode == localLog {
		delete(n.transactions, tx) // tx need not retain what it replaces
	}
	for _, v := range tx.read {
		if v.id != "" {
			reads = append(reads, storage.Read{ID: v.id, Version: v.version})
		}
	}
	return now, tx.changed, reads, nil
}
