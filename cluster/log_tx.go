package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// commitWithRetry is commitRecord. The commit lock of an append ends with the leader, and then
// others may commit first. That is no conflict: the append takes the lock again, which moves its
// rows to the latest state. before is the state of tx before its commit.
//
// tx must have no sources. These can pin its snapshot, and then its rows can move only once.
func (tx *Tx) commitWithRetry(ctx context.Context, changed changes, before *Savepoint) error {
	name := tx.appendsTo()
	if changed.Get(name) == nil {
		return tx.commitRecord(ctx, changed)
	}
	_, rows := tx.pendingChunks(changed.Get(name))
	commitLock := locks.Committing.Of(name)
	var limit task.RestartLimit
	for {
		conflict := tx.commitRecord(ctx, changed)
		if !errors.Is(conflict, ErrConflict) || !tx.locks.Has(commitLock) {
			return conflict
		} else if err := tx.node.CatchUp(ctx); err != nil {
			return err
		} else if tx.node.Snapshot().readVersion(name).state == tx.snapshot().readVersion(name).state {
			return conflict
		} else if err := limit.Check(conflict); err != nil {
			return err
		}
		tx.locks.Unlock(commitLock)
		tx.RollbackTo(before)
		if err := tx.acquire(ctx, commitLock); err != nil {
			return err
		}
		if !tx.hasPendingRows(name, rows) { // the failed commit may have removed their files
			return conflict
		}
	}
}

// hasPendingRows reports whether tx has added this many rows to a table.
func (tx *Tx) hasPendingRows(name string, rows int64) bool {
	c := tx.snapshot().changed.Get(name)
	if c == nil {
		return false
	}
	_, pending := tx.pendingChunks(c)
	return pending == rows
}

// commitRecord commits tx byLog.
func (tx *Tx) commitRecord(ctx context.Context, changed changes) error {
	for name := range changed.All() { // before the lock, for which other inserters would wait
		if err := tx.sortPending(ctx, name); err != nil {
			return err
		}
	}
	effects, err := tx.prepare(ctx)
	if err != nil {
		return err
	}
	notes, err := tx.versionNotes(ctx) // before flush moves rows to other chunks
	if err != nil {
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
	var newNames locks.Holder
	defer newNames.Release()
	ctx = newNames.Context(ctx)
	if err := tx.lockNewNames(ctx, &newNames); err != nil {
		return err
	}
	pieces := tx.takeUsedPieces()
	err = n.withReplicas(ctx, mode, pieces, func() error {
		defer tx.guard.held.Release()
		if err := tx.guard.check(ctx, n); err != nil {
			return err
		}
		ctx := tx.guard.held.Context(ctx)
		return tx.propose(ctx, mode, pieces, func() (record, error) { return tx.record(mode, notes, effects) })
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

// prepare takes the commit locks, and puts the changes of tx on the latest states of their tables.
// It returns the effects that are no changes, by name.
func (tx *Tx) prepare(ctx context.Context) (effects map[string]storage.Effect, err error) {
	effects = map[string]storage.Effect{}
	if name := tx.appendsTo(); name != "" {
		if err = tx.lockAppendCommit(ctx, name); err == nil {
			effects[name], err = tx.appendEffect(ctx, name)
		}
		return effects, err
	}
	if err := tx.takeDeferredLock(ctx); err != nil {
		return nil, err
	}
	if err := tx.lockCommits(ctx); err != nil {
		return nil, err
	}
	if c := tx.snapshot().changed.Get(tx.maintained); c != nil { // it has no tail, unless a lock was lost
		if effects[tx.maintained], err = tx.maintenanceEffect(ctx, c); effects[tx.maintained].KeepsOrder || err != nil {
			return effects, err
		}
	}
	return effects, tx.carryTails(ctx)
}

// lockAppendCommit takes the locks with which an append commits, and moves its snapshot forward.
func (tx *Tx) lockAppendCommit(ctx context.Context, name string) error {
	if tx.locks.Has(locks.Committing.Of(name)) { // see lockForWriter
		return nil
	}
	if err := tx.node.settleNames(ctx); err != nil {
		return err
	}
	// The schema is no longer shared if takeDeferredLock has failed.
	return tx.acquire(ctx, locks.Schema.Shared(name), locks.Committing.Of(name))
}

// lockCommits keeps the tails of the tables that tx has changed as they are. All commits take these
// locks in the order of the names.
func (tx *Tx) lockCommits(ctx context.Context) error {
	now := tx.snapshot()
	for name, c := range now.changed.All() {
		id := now.ids.Get(name)
		if id != "" && names.Table.Has(name) && TakesAppends(cmp.Or(now.logged.Get(id), &storage.TableState{}).Schema) {
			if err := tx.hold(ctx, locks.Committing.Of(name)); err != nil {
				return err
			}
		}
		if c != nil && now.isRedefined(c) && tx.begin() == localLog && tx.HasTail(name) { // the commit adopts its segments
			if err := tx.hold(ctx, locks.Compacting.Of(now.nameOf(c.ID))); err != nil {
				return err
			}
		}
	}
	return nil
}

// propose is Node.commitRecord. A replicated log rejects a record if a table that tx has read is
// written first. That may have been an append, so propose builds the record again, which tells.
func (tx *Tx) propose(ctx context.Context, mode logMode, pieces map[string]*stored, build func() (record, error)) error {
	var limit task.RestartLimit
	for {
		var r record
		err := tx.node.commitRecord(ctx, mode, pieces, func() (_ record, err error) {
			r, err = build()
			return r, err
		})
		if !errors.Is(err, ErrConflict) || len(r.reads) == 0 || tx.node.CatchUp(ctx) != nil {
			return err
		}
		now := tx.node.Snapshot()
		if !slices.ContainsFunc(r.reads, func(r storage.Read) bool { return now.versionOf(r.ID).version != r.Version }) {
			return err
		}
		if err := limit.Check(err); err != nil {
			return err
		}
	}
}

// lockNewNames keeps entries from taking the names that tx gives or frees.
func (tx *Tx) lockNewNames(ctx context.Context, held *locks.Holder) error {
	n, now := tx.node, tx.snapshot()
	for name, c := range now.changed.All() {
		if n.net == nil || c != nil && c.ID == now.ids.Get(name) {
			continue
		}
		l := locks.Name.Of(name)
		release, err := n.lockAtOneMember(ctx, l)
		if err != nil {
			return err
		}
		held.Add(l, release)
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
func (tx *Tx) record(mode logMode, notes versionNotes, effects map[string]storage.Effect) (r record, err error) {
	n := tx.node
	now, changed, reads, err := tx.checkCommit(mode)
	if err != nil {
		return r, err
	}
	tx.mu.Lock()
	dependencies := tx.dependencies()
	tx.mu.Unlock()
	byID := changesByID(changed)
	for name, c := range changed.All() {
		// A dropped table that tx has restored and dropped again stays as it is.
		if id := now.ids.Get(name); id != "" && byID[id] == nil && !names.Dropped.Has(name) {
			r.edits = append(r.edits, n.ending(mode, now, name, c != nil))
		}
		if c != nil {
			e := tx.editOf(mode, now.logged.Get(c.ID), c)
			e.Effect = effects[name]
			e.Effect.Reads = readsBeside(dependencies, c.ID)
			r.edits = append(r.edits, e)
		}
	}
	r.reads, r.notes = reads, notes
	return r, nil
}

// editOf returns the edit from a state, which may be nil, to c.
func (tx *Tx) editOf(mode logMode, old *storage.TableState, c *change) storage.Edit {
	if tx.compacts {
		return revise(old, *c.TableState)
	}
	e := tx.node.changing(old, *c.TableState)
	isClean := !c.rewrites && c.Vacuumed == c.Version // nothing was ever deleted
	if mode == replicatedLog && isClean && !storage.HasSortKey(c.Schema) {
		e.New.Vacuumed = e.New.Version
	}
	return e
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
	} else if err := cmp.Or(tx.checkReads(now), tx.checkSkew(now)); err != nil {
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
		seen := tx.snapshotOf(id).versionOf(id)
		if redefined && tx.hasGrown(seen, now) {
			return now, changes{}, nil, errTail(name)
		}
		lacksPiece := c != nil && slices.ContainsFunc(piecesOf(c.TableState), gone)
		if lacksPiece || next != nil && now.logged.Get(id) != seen.state {
			return now, changes{}, nil, errChanged(name)
		}
	}
	if mode == localLog {
		delete(n.transactions, tx) // tx need not retain what it replaces
	}
	for _, all := range []map[string]readVersion{tx.read, tx.sources} {
		for name := range all {
			if v := now.readVersion(name); v.id != "" {
				reads = append(reads, storage.Read{ID: v.id, Version: v.version})
			}
		}
	}
	return now, tx.changed, reads, nil
}
