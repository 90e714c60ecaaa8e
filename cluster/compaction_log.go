package cluster

import (
	"context"
	"math"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// The compaction of a table in the log rewrites chunks in their places: those that are a quarter
// deleted, those of a piece whose files are a third dead, and runs of small ones. It needs the lock
// of the table only to commit.
const (
	minGarbage = 1024 // deleted rows that are worth a rewrite
	// Chunks that are a quarter deleted wait until this part of the table is. So the oldest one, which
	// loses more rows each time that old ones are deleted, is not rewritten again and again.
	garbageShare     = 16
	maxRewriteChunks = 8 // of one commit, unless they are small
)

// compactLogged rewrites some chunks of the table with an id, if it is in the log and that is due.
func (n *Node) compactLogged(ctx context.Context, id string) (done bool, err error) {
	release, free := n.locks.tryLock(lockRewriting + id)
	if !free {
		return false, nil
	}
	defer release()
	if n.logged(id) == nil {
		return false, nil
	}
	t, err := n.Table(ctx, n.nameOf(id))
	if err != nil {
		return false, err
	}
	defer t.Release()
	if t.stored.id != id {
		return false, nil
	}
	runs := t.version.dueRuns(n.mergeLimit())
	if runs == nil {
		return false, nil
	}
	r, err := rewriteChunks(ctx, t, runs, false)
	if err != nil {
		return false, err
	}
	defer r.piece.Release()
	r.piece.stored.acquire()
	err = n.commitRewritten(ctx, t, r)
	return err == nil, err
}

// commitRewritten puts the chunks of r into the present version of t. It takes over a reference to
// their piece.
func (n *Node) commitRewritten(ctx context.Context, t *Table, r *rewritten) error {
	piece := r.piece.stored
	defer func() {
		if piece != nil {
			n.discard(piece)
		}
	}()
	waiting, cancel := context.WithTimeout(ctx, deadlockTimeout) // the next commit schedules it again
	defer cancel()
	release, err := n.locks.lock(waiting, lockReplacing+t.name)
	if err != nil {
		return err
	}
	defer release()
	n.change.Lock()
	defer n.change.Unlock()
	old := n.logged(t.stored.id)
	if old == nil || n.tables == nil {
		return ErrReplaced
	}
	next, err := r.apply(ctx, old)
	if err != nil {
		return err
	}
	pending := map[string]*stored{piece.id: piece}
	piece = nil
	return n.commitEdits([]storage.Edit{{ID: old.ID, Old: old, New: successor(old, *next)}}, pending)
}

// dueRuns returns the runs of the chunks of g's state that compaction should rewrite next, or nil.
func (g *tableVersion) dueRuns(limit int64) (runs []chunkRange) {
	listed := g.chunks[:len(g.state.Chunks)]
	if runs = g.smallRun(len(listed), limit, func(*Table) bool { return true }); runs != nil {
		return runs
	}
	live, garbage := make([]int64, len(g.pieces)), int64(0)
	for _, c := range listed {
		live[c.piece] += int64(g.liveRows(c))
		garbage += int64(c.deleted.Len())
	}
	taken := 0
	for i, c := range listed {
		m, deleted := g.contents[c.piece].manifest, c.deleted.Len()
		dead := m.TotalRows - live[c.piece]
		sparse := deleted >= minGarbage && 4*deleted >= m.Rows[c.index] && garbageShare*garbage >= g.rows
		if !sparse && (dead < minGarbage || 3*dead < m.TotalRows) {
			continue
		}
		runs = addChunk(runs, i)
		if taken++; taken == maxRewriteChunks {
			break
		}
	}
	return runs
}

// smallRun returns small neighbours among the first n chunks that should become one, or nil. It
// takes only those of the pieces that may be merged, and none that their writer found full.
func (g *tableVersion) smallRun(n int, limit int64, mayMerge func(piece *Table) bool) []chunkRange {
	sizes := make([]segmentSize, n)
	for i, c := range g.chunks[:n] {
		p, rows := g.pieces[c.piece], int64(g.liveRows(c))
		sizes[i] = segmentSize{rows: rows, bytes: math.MaxInt64}
		if full := c.deleted == nil && c.index < p.Chunks()-1 && rows >= minGarbage; !full && mayMerge(p) {
			sizes[i].bytes = rows * (8*int64(len(g.fields)) + p.Bytes()/max(p.Rows(), minGarbage))
		}
	}
	if run, _ := nextRun(sizes, limit); run.hi > run.lo {
		return []chunkRange{run}
	}
	return nil
}

// Vacuum returns when the values that were deleted from a table have left the directory, and so
// have the files that were set aside as damaged. A table of the log becomes a plain one, with
// another id, unless it has retention.
func (n *Node) Vacuum(ctx context.Context, name string) error {
	return failTable("vacuum", name, n.vacuum(ctx, name))
}

func (n *Node) vacuum(ctx context.Context, name string) error {
	now := n.Snapshot()
	switch id := now.ids[name]; {
	case n.txOf(ctx) != nil:
		return sqlstate.New(sqlstate.ActiveTransaction, "that is not possible within a transaction")
	case id == "":
		return ErrNoTable
	case now.logged[id] != nil:
		release, err := n.locks.lock(ctx, lockRewriting+id) // a compaction may have copied deleted rows
		if err != nil {
			return err
		}
		defer release()
		if err := n.Retaining(ctx, now.logged[id].Schema, func(ctx context.Context) error { return n.makePlain(ctx, name) }); err != nil {
			return err
		}
	}
	return n.Purge(ctx)
}

// Logged returns the schemas of the tables in the log, by name. The caller must not change them.
func (n *Node) Logged() map[string]*Schema {
	all := map[string]*Schema{}
	for _, state := range n.Snapshot().logged {
		all[state.Name] = state.Schema
	}
	return all
}

// Logged reports whether t is in the log, so that its dictionaries and statistics may have values
// of deleted rows.
func (t *Table) Logged() bool { return t.state() != nil }

// Retaining calls f, which makes a table with the schema s. If that has retention, it does so in a
// transaction. So all such tables are in the log, where they are found without being opened.
func (n *Node) Retaining(ctx context.Context, s *Schema, f func(context.Context) error) error {
	if s.Retain == "" || n.txOf(ctx) != nil {
		return f(ctx)
	}
	tx := n.Begin()
	defer tx.Rollback()
	if err := f(tx.Context(ctx)); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// makePlain replaces a table by a copy.
func (n *Node) makePlain(ctx context.Context, name string) error {
	r, err := n.Replacing(ctx, name)
	if err != nil {
		return err
	}
	defer r.End()
	t, err := n.Table(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	r.Read(t)
	return r.commitCopy(ctx, t)
}
