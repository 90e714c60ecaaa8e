package cluster

import "context"

// Refresh lets tx see what others have committed, as READ COMMITTED does between statements: also
// their appends to the tables that it has locked. It forgets what it has read, except the
// versions of these tables; the error is ErrConflict if one of them has changed. Without locks, it
// holds nothing until its next read.
func (tx *Tx) Refresh() error { return tx.refresh(context.Background()) }

func (tx *Tx) refresh(ctx context.Context) error {
	n := tx.node
	n.mu.Lock()
	tx.mu.Lock()
	for _, name := range tx.newlyRead {
		v := tx.read[name]
		v.observed = false
		tx.read[name] = v
		if !tx.hasLocked(name) {
			delete(tx.read, name)
		}
	}
	tx.newlyRead, tx.spared = nil, ""
	var retained map[string]*stored
	locked := !tx.locks.IsEmpty()
	if !locked && !tx.ended {
		delete(n.transactions, tx)
		tx.base, retained, tx.retained = nil, tx.retained, map[string]*stored{}
	}
	tx.mu.Unlock()
	n.mu.Unlock()
	for _, s := range retained {
		_ = s.release() // only a mapping is left of it
	}
	if locked {
		return tx.advanceLocked(ctx, "")
	}
	return nil
}

// Advance moves the snapshot forward as Lock does, for a caller that has taken a lock of its own.
// The snapshot stays if a table that tx has read has changed.
func (tx *Tx) Advance() {
	_ = tx.advanceLocked(context.Background(), "") // only a writer conflicts, when it locks or commits
}

// Holds reports whether tx has a snapshot or locks.
func (tx *Tx) Holds() bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.base != nil && !tx.ended || !tx.locks.IsEmpty()
}

// CommitLatest is Refresh and Commit.
func (tx *Tx) CommitLatest(ctx context.Context) error {
	defer tx.Rollback()
	if err := tx.refresh(ctx); err != nil {
		return err
	}
	return tx.Commit(ctx)
}
