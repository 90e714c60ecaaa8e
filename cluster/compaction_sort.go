package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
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
// fails, the commit goes on, and leaves them to compaction. The only error is that of ctx.
func (tx *Tx) sortPending(ctx context.Context, name string) error {
	now := tx.snapshot()
	c := now.changed.Get(name)
	if c == nil || !tx.node.canSort(c.Schema) {
		return nil
	}
	isNew, tail := now.ids.Get(name) != c.ID, len(c.Chunks)-minCommitChunks
	if !isNew && (tail < 0 || !tx.isPending(c.Chunks[tail].Piece.ID)) {
		return nil
	}
	err := tx.sort(ctx, name, func(p sortPolicy, g *tableVersion) []sortRun {
		if isNew {
			p.minRows = 0
		}
		isCommitted := func(r sortRun) bool { return !tx.isPending(g.state.Chunks[r.lo].Piece.ID) }
		return p.unsorted(slices.DeleteFunc(g.sortRuns(len(g.state.Chunks)), isCommitted))
	})
	if err != nil && ctx.Err() == nil {
		tx.node.warn(ctx, "the new rows of "+name+" are not sorted yet: "+err.Error())
	}
	return context.Cause(ctx)
}

// scheduleSort gives the table with an id a turn of compaction, if it has a sort key.
func (n *Node) scheduleSort(id string) {
	if state := n.logged(id); state != nil && storage.HasSortKey(state.Schema) {
		n.compactor.schedule(n, id)
	}
}

// finalSortTimeout is finalCompactionTimeout for the sorts of a directory without a network. A
// process that only loads a file would else never finish one.
const finalSortTimeout = 30 * time.Second

// closeSorter ends the sorts. Only writes start them, so a process that has only read never waits.
func (n *Node) closeSorter() {
	if n.net == nil && n.onDisk() {
		n.sorter.closeWithin(finalSortTimeout)
	} else {
		n.sorter.close()
	}
}

// sortBackoff keeps appends from repeating a sort that has no room.
type sortBackoff struct {
	failures int // since the last success
	pause    time.Duration
	until    time.Time
}

// fail begins a pause after an attempt that took some time. It reports whether the next attempt
// should come without a further write.
func (b *sortBackoff) fail(took time.Duration) (retries bool) {
	b.failures++
	b.pause = max(retryPause(took), min(2*b.pause, time.Hour))
	b.until = time.Now().Add(b.pause)
	return b.failures < rewriteAttempts
}

// isSortDue reports whether sortNext has work for t. locks.Rewriting must be held.
func (n *Node) isSortDue(t *Table) bool {
	if !t.Logged() || !n.canSort(t.definition()) || n.LogStatus().Role != RoleLeader {
		return false
	} else if time.Now().Before(t.stored.sortBackoff.until) {
		return false
	}
	g, policy := t.version, n.sortPolicy(t.version)
	return policy.next(g.sortRuns(len(g.chunks))) != nil || g.dueSort(policy, n.mergeLimit()) != nil
}

// sortNext is a turn of the sorter. It sorts a run of the table with an id, or adopts the segments
// that the next one needs.
func (n *Node) sortNext(ctx context.Context, id string) (done bool, err error) {
	b := background{kind: activity.Sort, text: aboutTable(n.nameOf(id))}
	err = n.runListed(ctx, b, func(working context.Context) (err error) {
		done, err = n.sortIfDue(working, id, ctx.Err)
		return err
	})
	return done, err
}

// sortIfDue is the work of sortNext. stopped returns an error if the sorter stops, which unlike a
// kill needs no pause.
func (n *Node) sortIfDue(ctx context.Context, id string, stopped func() error) (done bool, err error) {
	release, err := n.lockHere(ctx, locks.Rewriting.Of(id))
	if err != nil {
		return false, err
	}
	defer n.compactor.schedule(n, id) // the compactor has skipped the table meanwhile
	defer release()
	ctx = locks.Holding(ctx, locks.Rewriting.Of(id))
	t, err := n.Table(ctx, n.nameOf(id))
	if err != nil {
		return false, err
	}
	defer t.Release()
	if t.stored.id != id || !n.isSortDue(t) {
		return false, nil
	}
	began, backoff := time.Now(), &t.stored.sortBackoff
	err = task.Run(func() error { // a panic needs a pause, too
		if due := t.version.dueSort(n.sortPolicy(t.version), n.mergeLimit()); due != nil {
			return n.sortInBackground(ctx, t, due[0])
		}
		return n.compactLocked(ctx, t, func(*Tx) error { return nil })
	})
	if err == nil {
		*backoff = sortBackoff{}
	} else if stopped() == nil && backoff.fail(time.Since(began)) {
		time.AfterFunc(backoff.pause, func() { n.compactor.schedule(n, id) })
	}
	return err == nil, err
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
	if err := tx.LockForMaintenance(waiting, t.name); err != nil {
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
