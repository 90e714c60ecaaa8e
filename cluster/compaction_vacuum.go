package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Vacuum returns when the values that were deleted from a table have left the directories, and so
// have the files that were set aside as damaged. On a single node a table of the log becomes a
// plain one, with another id, unless it has retention, a history, loaded files or a sort key. With
// such a key all rows get into sorted runs. Earlier versions keep their values. The error may be
// that of Purge.
func (n *Node) Vacuum(ctx context.Context, name string) error {
	if n.txOf(ctx) != nil {
		return failTable("vacuum", name, sqlstate.New(sqlstate.ActiveTransaction, "that is not possible within a transaction"))
	}
	err := n.rewriteTable(ctx, name)
	for errors.Is(err, ErrConflict) {
		err = n.rewriteTable(ctx, name)
	}
	if err == nil {
		err = n.Purge(ctx)
	}
	return failTable("vacuum", name, err)
}

// NeedsVacuum reports whether Vacuum would rewrite a table.
func (n *Node) NeedsVacuum(name string) bool { return n.Snapshot().needsVacuum(name) }

func (n nameIndex) needsVacuum(name string) bool {
	state := n.logged.Get(n.ids.Get(name))
	if state == nil || names.Dropped.Has(name) {
		return false
	}
	if storage.HasSortKey(state.Schema) && n.segments.Has(state.ID) {
		return true
	}
	return state.Vacuumed != state.Version ||
		slices.ContainsFunc(state.Chunks, func(c storage.Chunk) bool { return c.Deleted != nil }) ||
		slices.ContainsFunc(n.segments.Get(state.ID), func(id string) bool { return isIrregular(state, n.origins.Get(id)) })
}

func (n *Node) rewriteTable(ctx context.Context, name string) error {
	now := n.Snapshot()
	id := now.ids.Get(name)
	if id == "" {
		return ErrNoTable
	} else if !now.needsVacuum(name) {
		return nil
	}
	release, err := n.lockAtLeader(ctx, locks.Rewriting.Of(id)) // a compaction may have copied deleted rows
	if err != nil {
		return err
	}
	defer release()
	ctx = locks.Holding(ctx, locks.Rewriting.Of(id))
	keepsID := now.hasHistory(name) || names.IsTemp(names.SchemaOf(name)) // a session may know it by that
	keepsState := now.hasLoadedFiles(name) || storage.HasSortKey(now.logged.Get(id).Schema)
	if n.commitsAlone() && !keepsID && !keepsState {
		return n.Retaining(ctx, now.logged.Get(id).Schema, func(ctx context.Context) error { return n.makePlain(ctx, name) })
	}
	return n.rewriteInPlace(ctx, name)
}

// rewriteInPlace copies all rows of a table. It keeps its id, so that no segment becomes late.
func (n *Node) rewriteInPlace(ctx context.Context, name string) error {
	tx := n.Begin()
	defer tx.Rollback()
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	sorts := false
	err := tx.edit(ctx, name, true, func(_ *Table, next *storage.TableState) error {
		next.Vacuumed = next.Version + 1
		sorts = n.canSort(next.Schema)
		return nil
	})
	if err != nil {
		return err
	}
	if sorts {
		err = tx.sort(ctx, name, func(p sortPolicy, g *tableVersion) []sortRun {
			return p.pack(g.sortRuns(len(g.state.Chunks)))
		})
	} else {
		err = tx.rewrite(ctx, name, false, func(g *tableVersion) (all []chunkRange) {
			for chunk := range g.state.Chunks {
				all = addChunk(all, chunk)
			}
			return all
		})
	}
	if errors.Is(err, ErrUnavailable) {
		return rewriteError{err}
	} else if err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// rewriteError is all that its cause is, apart from ErrUnavailable. From Vacuum, that would mean
// that only Purge has failed.
type rewriteError struct{ cause error }

func (e rewriteError) Error() string    { return e.cause.Error() }
func (e rewriteError) SQLState() string { return sqlstate.Of(e.cause) }
func (e rewriteError) Is(target error) bool {
	return target != ErrUnavailable && errors.Is(e.cause, target)
}

// makePlain replaces a table by a copy.
func (n *Node) makePlain(ctx context.Context, name string) error {
	r, err := n.Replacing(ctx, name)
	if err != nil {
		return err
	}
	defer r.End()
	if now := n.Snapshot(); now.hasHistory(name) || now.hasLoadedFiles(name) {
		return errChanged(name)
	}
	t, err := n.Table(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	r.Read(t)
	return r.commitCopy(ctx, t)
}

// Purge makes all nodes remove the tables that they retain for queries, as soon as these have
// ended, and the files that were set aside as damaged. If a node is missing, the others do so, and
// the error is ErrUnavailable.
func (n *Node) Purge(ctx context.Context) error {
	if err := n.askAll(ctx, n.Members(), kindPurge, nil, func([]byte) error { return nil }); err != nil {
		return err
	}
	return n.needAllNodes()
}

// purge removes the damaged files, and the tables that are retired now. In a cluster it waits for
// the queries that read these.
func (n *Node) purge(ctx context.Context) error {
	n.mu.RLock()
	all := slices.Collect(maps.Values(n.prepared))
	n.mu.RUnlock()
	for _, p := range all {
		if p.orphan { // the table may have been retired when the process ended
			_ = p.expire()
		}
	}
	_, retired := n.retainedTables()
	for _, p := range retired {
		for len(n.Members()) > 1 && p.isRetained() && n.collect() == nil && p.isRetained() {
			if !task.Sleep(ctx, catchUpTime) {
				return ctx.Err()
			}
		}
		if err := p.discard(); err != nil {
			return err
		}
	}
	return n.backend.RemoveDamaged()
}

func (p *prepared) isRetained() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stored != nil
}
