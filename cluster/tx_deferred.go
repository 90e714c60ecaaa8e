package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Loads often come as transactions that only append to one table. In a cluster these should run at
// all nodes at once, and without a majority. So a transaction that begins by appending defers the
// write lock, and commits a plain segment unless it has read or changed something else. If it takes
// the lock later, its rows move to the present state of the table.

// lockDeferred is the key in Tx.locks of the share of lockSchema that stands in for the write lock.
const lockDeferred = "\xffdeferred "

// deferLock lets tx append to a table without the write lock, and reports whether that is possible.
func (tx *Tx) deferLock(ctx context.Context, name string) (deferred bool, err error) {
	n := tx.node
	tx.mu.Lock()
	first, deferred := len(tx.locks) == 0 && !tx.hasObserved(), tx.deferred == name
	tx.mu.Unlock()
	if deferred || !first || n.reader != nil || tx.begin() != replicatedLog || !tx.takesPlainAppends(ctx, name) {
		return deferred, nil
	}
	if err := tx.acquire(ctx, name, lockChanging, lockDeferred); err != nil {
		return false, err
	}
	tx.mu.Lock()
	tx.deferred = name
	tx.mu.Unlock()
	return tx.takesPlainAppends(ctx, name), nil // acquire may have waited for an ALTER
}

func (tx *Tx) takesPlainAppends(ctx context.Context, name string) bool {
	t, err := tx.node.Table(context.WithValue(ctx, txKey{}, nil), name)
	if err != nil {
		return false
	}
	defer t.Release()
	return !t.AppendsNeedTx()
}

// hasObserved reports whether tx depends on the rows of a table. tx.mu must be held.
func (tx *Tx) hasObserved() bool {
	for _, v := range tx.read {
		if v.observed {
			return true
		}
	}
	return false
}

// isPlain reports whether tx has read nothing, and only appended to a table without its lock.
func (tx *Tx) isPlain() bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.deferred != "" && !tx.hasObserved()
}

// takeDeferredLock takes the write lock that tx has deferred, if there is one.
func (tx *Tx) takeDeferredLock(ctx context.Context) error {
	tx.mu.Lock()
	name := tx.deferred
	tx.mu.Unlock()
	if name == "" {
		return nil
	}
	tx.unlock(lockDeferred + name) // an ALTER that has the write lock waits for it
	if err := tx.acquire(ctx, name, lockReplacing); err != nil {
		return err
	}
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
	return len(tx.pending) == 0 ||
		now.ids.Get(name) == v.id && schemaVersion(now.logged.Get(v.id)) == schemaVersion(tx.base.logged.Get(v.id))
}

// rebase puts these rows after those that the table has in the next snapshot of tx. tx.mu must be
// held.
func (tx *Tx) rebase(next nameIndex) {
	name := tx.deferred
	if name == "" {
		return
	}
	was, is := tx.read[name], next.readVersion(name)
	is.observed, is.everObserved = was.observed, was.everObserved
	is.missed = was.missed || was.everObserved && !was.same(is)
	tx.read[name] = is
	state := next.logged.Get(is.id)
	if state == nil || state == tx.base.logged.Get(is.id) {
		return
	}
	rebased := func(old changes) changes {
		if old.Get(name) == nil {
			return old
		}
		isCommitted := func(c storage.Chunk) bool { return tx.pending[c.Piece.ID] == nil }
		own := slices.DeleteFunc(slices.Clone(old.Get(name).Chunks), isCommitted)
		t := *state
		t.Name, t.Revision, t.Chunks = name, 0, slices.Concat(state.Chunks, own)
		old.Set(name, &change{TableState: &t})
		return old
	}
	tx.changed = rebased(tx.changed)
	for p := range tx.savepoints {
		p.changed = rebased(p.changed)
	}
}
