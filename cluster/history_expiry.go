package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
)

// The arguments of storage.History.Surplus.
const (
	maxVersions    = 1000
	sparedVersions = 100 // the newest ones, among which there are no gaps
)

// ExpireVersions removes the versions of a table that have ended before a time, and thins the
// others. A dropped table, whose name Logged has, goes with its last one. The error is ErrConflict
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
		err = n.thinHistory(ctx, id)
	}
	return failTable("remove versions of", name, err)
}

// thinHistory removes the surplus versions of a table. It locks it only to commit.
func (n *Node) thinHistory(ctx context.Context, id string) error {
	state := n.logged(id)
	surplus := storage.HistoryOf(state).Surplus(maxVersions, sparedVersions)
	if len(surplus) == 0 {
		return nil
	}
	thinned, err := state.Thinned(surplus)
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
		return n.thinHistory(ctx, id)
	}
	return err
}

// trimHistory commits what trim leaves of the present history of a table.
func (n *Node) trimHistory(ctx context.Context, id string, trim func(*storage.History) *storage.History) error {
	waiting, cancel := context.WithTimeout(ctx, deadlockTimeout)
	defer cancel()
	l := locks.Replacing.Of(n.nameOf(id))
	release, err := n.lockAtLeader(waiting, l)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return fmt.Errorf("%w: a transaction has held the table for more than %v", ErrConflict, deadlockTimeout)
	} else if err != nil {
		return err
	}
	defer release()
	return n.commitRevision(locks.Holding(ctx, l), n.logMode(), id, true, nil, func() (record, error) {
		old := n.logged(id)
		if storage.HistoryOf(old).Len() == 0 {
			return record{}, nil
		}
		next := *old
		next.History = trim(old.History)
		return record{edits: []storage.Edit{revise(old, next)}, hasVersions: true}, nil
	})
}
