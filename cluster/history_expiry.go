package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/names"
)

// Limits of the earlier versions of a table.
const (
	maxVersions    = 1000
	sparedVersions = 100 // the newest ones, among which there are no gaps
	thinningBatch  = 250 // compaction waits for this many beyond maxVersions
)

// ExpireVersions removes the versions of a table that have ended before a time, and those beyond
// 1,000. A dropped table, whose name Logged has, goes with its last one. The error is ErrConflict
// if a transaction holds the table for long. ExpireVersions is for package engine.
func (n *Node) ExpireVersions(ctx context.Context, name string, before time.Time) error {
	id := n.Snapshot().ids.Get(name)
	h := storage.HistoryOf(n.logged(id))
	var err error
	switch left := h.Since(before); {
	case left == h:
	case n.reader != nil:
		err = ErrReadOnly
	case left.Len() == 0 && names.Dropped.Has(name):
		if err = n.drop(ctx, name); errors.Is(err, ErrNoTable) { // another node was faster
			return nil
		}
	default:
		err = n.trimHistory(ctx, id, func(h *storage.History) *storage.History { return h.Since(before) })
	}
	if err == nil && n.reader == nil {
		err = n.thinHistory(ctx, id, maxVersions)
	}
	return failTable("remove versions of", name, err)
}

// thinIfDue is called by compaction, because each version takes room in the log.
func (n *Node) thinIfDue(ctx context.Context, id string) error {
	const due = maxVersions + thinningBatch
	if storage.HistoryOf(n.logged(id)).Len() <= due || n.LogStatus().Role != RoleLeader {
		return nil
	}
	return n.thinHistory(ctx, id, due)
}

// thinHistory leaves maxVersions of a table that has more than some. It locks it only to commit.
func (n *Node) thinHistory(ctx context.Context, id string, above int) error {
	state := n.logged(id)
	if storage.HistoryOf(state).Len() <= above {
		return nil
	}
	thinned, err := state.Thinned(maxVersions, sparedVersions)
	if err != nil {
		return err
	}
	outdated := false
	err = n.trimHistory(ctx, id, func(h *storage.History) *storage.History {
		next := h.ThinnedLike(state.History, thinned)
		outdated = next == h
		return next
	})
	if err == nil && outdated { // a merge has moved old versions, which is rare
		return n.thinHistory(ctx, id, above)
	}
	return err
}

// trimHistory commits what trim leaves of the present history of a table.
func (n *Node) trimHistory(ctx context.Context, id string, trim func(*storage.History) *storage.History) error {
	waiting, cancel := context.WithTimeout(ctx, deadlockTimeout)
	defer cancel()
	release, err := n.lockAtLeader(waiting, lockReplacing, n.nameOf(id))
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return fmt.Errorf("%w: a transaction has held the table for more than %v", ErrConflict, deadlockTimeout)
	} else if err != nil {
		return err
	}
	defer release()
	return n.commitRecord(ctx, n.logMode(), nil, func() (record, error) {
		old := n.logged(id)
		if storage.HistoryOf(old).Len() == 0 {
			return record{}, nil
		}
		next := *old
		next.History = trim(old.History)
		return record{edits: []storage.Edit{revise(old, next)}, hasVersions: true}, nil
	})
}
