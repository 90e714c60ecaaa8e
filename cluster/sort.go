package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// sortChunks is rewriteChunks for one run, whose rows it sorts by the key of t.
func sortChunks(ctx context.Context, t *Table, run chunkRange) (*rewritten, error) {
	for attempt := 1; ; attempt++ {
		w, err := newCopyWriter(ctx, t, false)
		if err != nil {
			return nil, err
		}
		w.sortedBy = sortKey(t.state().Schema)
		piece, err := copyAtHolders(ctx, w, t, run)
		if err == nil {
			return newRewritten(t, []chunkRange{run}, piece, []int{piece.Chunks()}), nil
		} else if !errors.Is(err, ErrUnavailable) || attempt == rewriteAttempts {
			return nil, err
		}
	}
}

// isSorted reports whether the rows of r have another order than before.
func (r *rewritten) isSorted() bool { return r.piece.content.manifest.SortedBy != nil }

// sort makes a sorted piece of each run that choose returns. tx must have changed the table.
func (tx *Tx) sort(ctx context.Context, name string, choose func(sortPolicy, *tableVersion) []sortRun) error {
	c := tx.snapshot().changed.Get(name)
	if c == nil {
		return errTxEnded
	}
	if !tx.node.canSort(c.Schema) {
		return nil
	}
	t, err := tx.openChanged(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	for _, run := range choose(tx.node.sortPolicy(t.version), t.version) {
		r, err := sortChunks(ctx, t, run.chunkRange)
		if err != nil {
			return err
		}
		if err := tx.putRewritten(ctx, name, r); err != nil {
			return err
		}
	}
	return nil
}

// sortPending sorts the rows that tx adds to a table, if they are many or the table is new. If that
// fails, the commit goes on, and leaves them to compaction.
func (tx *Tx) sortPending(ctx context.Context, name string) {
	err := tx.sort(ctx, name, func(p sortPolicy, g *tableVersion) []sortRun {
		if tx.snapshot().ids.Get(name) != g.state.ID {
			p.minRows = 0
		}
		isCommitted := func(r sortRun) bool { return !tx.isPending(g.state.Chunks[r.lo].Piece.ID) }
		return p.unsorted(slices.DeleteFunc(g.sortRuns(len(g.state.Chunks)), isCommitted))
	})
	if err != nil {
		tx.node.warn(ctx, "the new rows of "+name+" are not sorted yet: "+err.Error())
	}
}

// scheduleSort gives the table with an id a turn of compaction, if it has a sort key.
func (n *Node) scheduleSort(id string) {
	if state := n.logged(id); state != nil && storage.HasSortKey(state.Schema) {
		n.compactor.schedule(n, id)
	}
}

// After a failed sort, compaction sorts no rows of the table for sortPause, and for sortPauseFactor
// times as long as the attempt took. Else each append would repeat a sort that has no room.
const (
	sortPause       = time.Second
	sortPauseFactor = 10
)

// sortIfDue sorts a run of t, or adopts the segments that the next one needs. lockRewriting must be
// held.
func (n *Node) sortIfDue(ctx context.Context, t *Table) (wasDue bool, err error) {
	if !n.canSort(t.definition()) || t.stored.pausesSorts.Load() || n.LogStatus().Role != RoleLeader {
		return false, nil
	}
	g, policy, began := t.version, n.sortPolicy(t.version), time.Now()
	due := g.dueSort(policy, n.mergeLimit())
	if due == nil && policy.next(g.sortRuns(len(g.chunks))) == nil {
		return false, nil
	}
	n.compactor.finishesSorts.Store(n.net == nil && n.onDisk())
	if due == nil {
		err = n.compactLocked(ctx, t, func(*Tx) error { return nil })
	} else {
		err = n.sortInBackground(ctx, t, due[0])
	}
	if head := t.stored; err != nil && head.pausesSorts.CompareAndSwap(false, true) {
		time.AfterFunc(sortPause+sortPauseFactor*time.Since(began), func() {
			head.pausesSorts.Store(false)
			n.compactor.schedule(n, head.id)
		})
	}
	return true, err
}

// sortInBackground sorts a run without the lock of its table. If its rows change meanwhile, it
// starts again with the lock, so that writers cannot starve it.
func (n *Node) sortInBackground(ctx context.Context, t *Table, run sortRun) error {
	r, err := sortChunks(ctx, t, run.chunkRange)
	if err != nil {
		return err
	}
	err = n.commitRewritten(ctx, t, r)
	isCommitted := slices.Contains(pieceIDs(n.logged(t.stored.id)), r.piece.ID())
	_ = r.piece.Release() // the node has its own reference, or has removed the files
	if err != nil || isCommitted {
		return err
	}
	due := func(p sortPolicy, g *tableVersion) []sortRun { return g.dueSort(p, n.mergeLimit()) }
	return n.compactLocked(ctx, t, func(tx *Tx) error { return tx.sort(ctx, t.name, due) })
}

// compactLocked adopts the segments of the table of t and calls f, in a transaction that leaves the
// table's version as it is.
func (n *Node) compactLocked(ctx context.Context, t *Table, f func(*Tx) error) error {
	tx := n.Begin()
	defer tx.Rollback()
	tx.compacts = true
	waiting, cancel := context.WithTimeout(ctx, deadlockTimeout)
	defer cancel()
	if err := tx.Lock(waiting, t.name); err != nil {
		return err
	}
	err := tx.edit(ctx, t.name, false, func(now *Table, next *storage.TableState) error {
		if next.ID != t.stored.id || now.state() == nil {
			return ErrReplaced
		}
		next.Vacuumed = 0 // Vacuum can no longer tell by the segments that it has work
		return nil
	})
	if err == nil {
		err = f(tx)
	}
	if err != nil {
		return err
	}
	return tx.Commit(ctx)
}
