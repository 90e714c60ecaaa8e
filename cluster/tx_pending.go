package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// The pieces that a transaction writes are pending: see piece_pending.go. Small ones stay in memory
// and are merged, so that a thousand INSERTs make one file at Commit.

// keep adds a reference to a pending piece for tx, and removes those that tx no longer needs.
func (tx *Tx) keep(s *stored) error {
	var garbage []*stored
	defer func() {
		for _, s := range garbage {
			tx.node.discard(s)
		}
	}()
	s.acquire()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		garbage = append(garbage, s)
		return errTxEnded
	}
	if len(tx.pending) > 2*tx.collected+compactionFanIn+tx.changed.Len()/2 { // a collection visits all changes
		used := map[string]bool{}
		notePieces(used, tx.changed)
		for p := range tx.savepoints {
			notePieces(used, p.changed)
		}
		for id, s := range tx.pending {
			if !used[id] {
				garbage = append(garbage, s)
				delete(tx.pending, id)
			}
		}
		tx.collected = len(tx.pending)
	}
	tx.pending[s.id] = s
	return nil
}

// notePieces adds the ids of all pieces of the changed tables to a set.
func notePieces(set map[string]bool, c changes) {
	for _, changed := range c.All() {
		if changed == nil {
			continue
		}
		for _, p := range piecesOf(changed.TableState) {
			set[p.ID] = true
		}
	}
}

func (tx *Tx) isPending(id string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.pending[id] != nil
}

// mergePending merges small pending chunks of a table, if that is due.
func (tx *Tx) mergePending(ctx context.Context, name string) error {
	state := tx.snapshot().changed.Get(name)
	if state == nil || len(state.Chunks) < compactionFanIn || !tx.isPending(state.Chunks[len(state.Chunks)-compactionFanIn].Piece.ID) {
		return nil
	}
	return tx.rewrite(ctx, name, true, func(g *tableVersion) []chunkRange {
		return g.smallRun(len(g.state.Chunks), tx.node.mergeLimit(), func(p *Table) bool { return tx.isPending(p.stored.id) && !tx.isPinned(p.stored.id) })
	})
}

// flush writes the pending pieces of a table that are not stored as a commit needs them. For a
// replicated log it also copies the small segments that tx adopts: their maker may merge them and
// remove their files before it hears of the commit. And it copies what is merged already.
func (tx *Tx) flush(ctx context.Context, mode logMode, name string) error {
	now := tx.snapshot().forWriting(name)
	gone := tx.gonePieces(now.changed.Get(name))
	if !tx.node.onDisk() && mode == localLog && len(gone) == 0 {
		return nil
	}
	return tx.rewrite(ctx, name, false, func(g *tableVersion) (runs []chunkRange) {
		copied := make([]bool, len(g.pieces))
		earlier := storage.HistoryOf(now.logged.Get(g.state.ID))
		var logged map[string]bool
		if mode != localLog {
			logged = map[string]bool{g.state.ID: true}
			for _, id := range pieceIDs(now.logged.Get(g.state.ID)) {
				logged[id] = true
			}
		}
		for i, p := range g.pieces {
			o := now.origins.Get(p.ID())
			if tx.isPending(p.ID()) {
				copied[i] = tx.node.needsFlush(p, mode)
			} else if gone[p.ID()] {
				copied[i] = true
			} else if mode != localLog && !logged[p.ID()] && !earlier.HasPiece(p.ID()) {
				copied[i] = !isLarge(p.Rows(), 0, 0) && (o == nil || !o.Final)
			}
		}
		isCopiedPatch := func(p chunkRef) bool {
			id := g.pieces[p.piece].ID()
			return gone[id] || copied[p.piece] && tx.isPending(id)
		}
		for i, c := range g.chunks[:len(g.state.Chunks)] {
			if copied[c.piece] || slices.ContainsFunc(c.patches, isCopiedPatch) {
				runs = addChunk(runs, i)
			}
		}
		return runs
	})
}

// gonePieces returns the ids of the pieces of c that have left the catalogue. c may be nil.
func (tx *Tx) gonePieces(c *change) map[string]bool {
	n, gone := tx.node, map[string]bool{}
	n.mu.RLock()
	defer n.mu.RUnlock()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if c == nil || len(tx.retained) == 0 {
		return nil
	}
	for _, p := range piecesOf(c.TableState) {
		if tx.retained[p.ID] != nil && n.piece(nil, p.ID) == nil {
			gone[p.ID] = true
		}
	}
	return gone
}

// needsFlush reports whether a pending piece is only in the memory of a node with a directory, or
// only on this node and too large to send whole.
func (n *Node) needsFlush(p *Table, mode logMode) bool {
	if n.pending.get(p.ID()).isSpread() {
		return false
	}
	isInMemory := n.onDisk() && !p.content.values.InPacks()
	return isInMemory || mode == replicatedLog && !n.canReplicate(p.ID())
}

// rewrite replaces the runs of chunks that choose returns by those of one new piece. tx must have
// changed the table.
func (tx *Tx) rewrite(ctx context.Context, name string, buffered bool, choose func(*tableVersion) []chunkRange) error {
	t, err := tx.openChanged(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	runs := choose(t.version)
	if runs == nil {
		return nil
	}
	r, err := rewriteChunks(ctx, t, runs, buffered)
	if err != nil {
		return err
	}
	return tx.putRewritten(ctx, name, r)
}

// openChanged opens a table that tx has changed.
func (tx *Tx) openChanged(ctx context.Context, name string) (*Table, error) {
	now := tx.snapshot()
	if now.changed.Get(name) == nil { // Rollback has ended tx
		return nil, errTxEnded
	}
	return now.forWriting(name).Table(ctx, name)
}

// putRewritten puts the chunks of r into a table that tx has changed, and releases their piece.
func (tx *Tx) putRewritten(ctx context.Context, name string, r *rewritten) error {
	defer r.piece.Release()
	if err := tx.keep(r.piece.stored); err != nil {
		return err
	}
	c := tx.snapshot().changed.Get(name)
	if c == nil {
		return errTxEnded
	}
	next, err := r.apply(ctx, c.TableState)
	if err != nil {
		return err
	}
	return tx.set(name, c.withState(*next))
}
