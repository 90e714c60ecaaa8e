package cluster

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A transaction that only adds rows to one table, and reads none, is an append. It shares the locks
// of the table's name, which keep new definitions out, and defers the write lock for as long as it
// stays an append. At the commit, or with that lock, its rows move to the table's present state.
//
// In a cluster it should also work without a majority. So there it commits a plain segment, unless
// the log has something to record.
//
// The transactions that have deferred the write lock share locks.Deferring. Whoever would leave their
// rows without a place takes that before the write lock, which they may still need.

// deferLock lets tx append to a table without the write lock, and reports whether that is possible.
func (tx *Tx) deferLock(ctx context.Context, name string) (deferred bool, err error) {
	tx.mu.Lock()
	deferred = tx.deferred == name
	blind := (deferred || tx.locks.IsEmpty()) && !tx.hasObserved()
	tx.mu.Unlock()
	if deferred && blind && tx.snapshot().hasHistory(name) {
		return true, tx.advance() // the other nodes do not retain merged pieces for long
	} else if deferred || !blind || tx.node.reader != nil {
		return deferred, nil
	} else if tx.begin() == noLog || !tx.takesBlindAppends(ctx, name) {
		return false, nil
	}
	err = tx.acquire(ctx, locks.Superseding.Shared(name), locks.Deferring.Shared(name), locks.Schema.Shared(name))
	if err != nil {
		return false, err
	}
	tx.mu.Lock()
	tx.deferred = name
	tx.mu.Unlock()
	return tx.takesBlindAppends(ctx, name), nil // acquire may have waited for an ALTER
}

// lockForAppend is LockLocal for Node.Append. It begins to defer the lock only for a segment,
// because its caller may read without LockBeforeRead, and would then get conflicts.
func (tx *Tx) lockForAppend(ctx context.Context, name string) error {
	needsLock := tx.begin() == localLog || tx.node.Snapshot().hasHistory(name)
	if needsLock && !tx.locks.Has(locks.Deferring.Shared(name)) {
		return tx.lockOrBypass(ctx, name)
	}
	return tx.LockLocal(ctx, name)
}

func (tx *Tx) takesBlindAppends(ctx context.Context, name string) bool {
	for {
		s, err := tx.node.Snapshot().Definition(ctx, name)
		if !errors.Is(err, ErrStaleSnapshot) || ctx.Err() != nil {
			return err == nil && TakesAppends(s)
		}
	}
}

func withoutHistory(s Schema) *Schema {
	s.History = ""
	return &s
}

// hasObserved reports whether tx depends on the rows of a table. tx.mu must be held.
func (tx *Tx) hasObserved() bool {
	for name, v := range tx.read {
		if v.observed && names.Table.Has(name) {
			return true
		}
	}
	return false
}

// appendsTo returns the name of the table if tx is an append, and else "".
func (tx *Tx) appendsTo() string {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.hasObserved() {
		return ""
	}
	return tx.deferred
}

// fitsSegment reports whether tx is an append that can do without the log of a cluster.
func (tx *Tx) fitsSegment() bool {
	name := tx.appendsTo()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	c := tx.changed.Get(name)
	return c != nil && tx.mode != localLog && !c.needsRecord()
}

// needsRecord reports whether a segment cannot stand for the append c.
func (c *change) needsRecord() bool { return needsTx(c.Schema) || c.Loaded != storage.LoadedOf(c.base) }

// LockBeforeRead takes the write lock that tx has deferred, because it is no append once it reads a
// table. It reports whether the snapshot may have moved. LockBeforeRead is for package engine.
func (tx *Tx) LockBeforeRead(ctx context.Context) (moved bool, err error) {
	tx.mu.Lock()
	needed := tx.deferred != ""
	tx.mu.Unlock()
	if !needed {
		return tx.pullBeforeRead(ctx), nil
	}
	if err = tx.takeDeferredLock(ctx); errors.Is(err, ErrNoMajority) { // its rows may still become a segment
		tx.bypassLog(err)
		err = tx.takeDeferredLock(ctx)
	}
	return true, err
}

// takeDeferredLock takes the write lock that tx has deferred, if there is one.
func (tx *Tx) takeDeferredLock(ctx context.Context) error {
	tx.mu.Lock()
	name := tx.deferred
	tx.mu.Unlock()
	if name == "" {
		return nil
	}
	tx.locks.Unlock(locks.Schema.Shared(name)) // an ALTER that has the write lock waits for it
	if err := tx.acquire(ctx, locks.Changing.Of(name), locks.Replacing.Of(name)); err != nil {
		return err
	}
	tx.locks.Unlock(locks.Deferring.Shared(name))
	tx.locks.Unlock(locks.Superseding.Shared(name))
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.deferred = ""
	return nil
}

// canRebase reports whether the rows that tx has appended without the lock are all that ties it to
// a table, and still fit. tx.mu must be held.
func (tx *Tx) canRebase(name string, now nameIndex) bool {
	v := tx.read[name]
	if name != tx.deferred || v.observed {
		return false
	}
	if len(tx.pending)+tx.changed.Len() == 0 || tx.hasDefinitionOf(name, now) {
		return true
	}
	own, state := tx.changed.Get(name), now.logged.Get(now.ids.Get(name))
	isAltered := own != nil && state != nil && state.ID == own.ID
	return isAltered && acceptsEarlierRows(own.Schema, withoutHistory(*state.Schema))
}

// hasDefinitionOf reports whether a table was neither altered nor replaced between the snapshot of
// tx and now. tx.mu must be held.
func (tx *Tx) hasDefinitionOf(name string, now nameIndex) bool {
	id := tx.read[name].id
	return now.ids.Get(name) == id && schemaVersion(now.logged.Get(id)) == schemaVersion(tx.base.logged.Get(id))
}

// errOutdatedWriter returns the error for a Writer whose table has another definition by now. That
// is a conflict if another transaction has given it one.
func (tx *Tx) errOutdatedWriter(name string) error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.redefined == name {
		return errChanged(name)
	}
	return ErrReplaced
}

// rebase puts these rows after those that the table has in the next snapshot of tx. tx.mu must be
// held.
func (tx *Tx) rebase(next nameIndex) {
	name := tx.deferred
	if name == "" || tx.base == nil {
		return
	}
	if !tx.hasDefinitionOf(name, next) {
		tx.redefined = name
	}
	was, is := tx.read[name], next.readVersion(name)
	base, state := tx.base.logged.Get(is.id), next.logged.Get(is.id)
	if state == nil || state == base {
		return
	}
	// The segments that tx has adopted stay before its rows, unless a commit may have them, too.
	keepsSegments := base != nil && was.same(is) && sameAdopted(base, state)
	isCommitted := func(c storage.Chunk) bool { return tx.pending[c.Piece.ID] == nil }
	rebased := func(all changes) changes {
		old := all.Get(name)
		if old == nil {
			return all
		}
		c := &change{TableState: new(*state), base: state}
		c.Loaded, _ = old.loadedWith(state) // checkReads has returned the error
		own := slices.DeleteFunc(slices.Clone(old.Chunks), isCommitted)
		if keepsSegments {
			own = old.Chunks[len(base.Chunks):]
			c.Adopted, c.AdoptedRows, c.segments = old.Adopted, old.AdoptedRows, old.segments
		}
		c.Name, c.Revision, c.Chunks = name, 0, slices.Concat(state.Chunks, own)
		all.Set(name, c)
		return all
	}
	tx.changed = rebased(tx.changed)
	for p := range tx.savepoints {
		p.changed = rebased(p.changed)
	}
}

func sameAdopted(a, b *storage.TableState) bool {
	return a.Adopted == b.Adopted && slices.Equal(a.AdoptedRows, b.AdoptedRows)
}
