package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

// A transaction that cannot use the log, because there is none or it has no majority, may still
// do what one announcement of entries can: append to a table, or make, drop or rename one. One
// that only appends may go this way in any case (tx_deferred.go).

// logError returns why tx cannot use the log, or nil.
func (tx *Tx) logError() error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.bypass
}

// bypassLog makes tx commit by entries.
func (tx *Tx) bypassLog(why error) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.bypass = why
}

// singleChange is what a transaction does to its one table.
type singleChange struct {
	op       operation
	from, to string  // the name before and after; "" if there is no table then
	state    *change // nil if to is ""
	appends  bool    // the table has new rows
	replaces bool    // the old rows or the schema do not stay
}

// singleChange returns the effect of changes on a snapshot, or an error if entries cannot commit
// them.
func (tx *Tx) singleChange(now Snapshot, all changes) (c singleChange, err error) {
	several := false
	for name, state := range all.All() {
		if now.ids.Get(name) != "" {
			several, c.from = several || c.from != "", name
		}
		if state != nil {
			several, c.to, c.state = several || c.to != "", name, state
		}
	}
	if c.from != "" && c.to != "" {
		c.appends = slices.ContainsFunc(piecesOf(c.state.TableState), func(p *storage.Piece) bool { return tx.isPending(p.ID) })
		c.replaces = c.state.ID != now.ids.Get(c.from) || c.state.rewrites
		several = several || c.from != c.to && (c.replaces || c.appends)
	}
	c.op = opSeveral
	if !several {
		c.op = tx.operationOf(c)
	}
	if tx.routeWithoutLog(c.op) == refused {
		return c, tx.logError()
	} else if tx.isLegacy() && (c.op == opAdd || c.op == opChange) {
		return c, tx.checkLegacy(c)
	}
	return c, nil
}

func (tx *Tx) operationOf(c singleChange) operation {
	switch {
	case c.to == "":
		return opDrop
	case c.from == "" && (staysInLog(c.state.Schema) || c.state.Loaded.Len() > 0):
		return opChange
	case c.from == "":
		return opAdd
	case c.from != c.to:
		return opRename
	case c.replaces || c.state.needsRecord() || tx.isExclusive(c.to):
		return opChange
	}
	return opAdd
}

func (tx *Tx) commitEntries(ctx context.Context) error {
	ctx = context.WithValue(ctx, txKey{}, nil)
	n, now := tx.node, tx.snapshot()
	c, err := tx.singleChange(now, now.changed)
	if err == nil && c.replaces {
		err = tx.Lock(ctx, c.to)
	}
	if err = cmp.Or(err, tx.advance(), checkAll(ctx, n.Snapshot(), tx.guard.checks)); err != nil {
		return err
	}
	if !c.replaces {
		tx.locks.Unlock(locks.Appending.Of(c.from))
		tx.locks.Unlock(locks.Schema.Of(c.from))
	}
	switch {
	case c.from == c.to && !c.replaces && !c.appends:
		return nil
	case c.op == opDrop:
		err = failTable("drop", c.from, n.dropLocked(ctx, c.from))
	case c.op == opRename:
		err = failTable("rename", c.from, n.renameLocked(ctx, c.from, c.to))
	default:
		err = tx.writeOut(ctx, now, c)
	}
	if errors.Is(err, ErrNoTable) || errors.Is(err, ErrTableExists) {
		return errChanged(cmp.Or(c.from, c.to))
	} else if adds := c.from == "" || c.from == c.to; adds && err == nil && errors.Is(tx.logError(), ErrNoMajority) {
		n.warnOfBypass(ctx, c.to) // a provisional change has its own warning
	}
	return err
}

// writeOut sends the changed table, or its new rows, to the cluster.
func (tx *Tx) writeOut(ctx context.Context, now Snapshot, c singleChange) error {
	t, err := now.forWriting(c.to).Table(ctx, c.to)
	if err != nil {
		return err
	}
	defer t.Release()
	if c.replaces {
		return tx.replace(ctx, now, t)
	} else if c.from != "" {
		return tx.writeSegment(ctx, t)
	}
	w, err := tx.node.createLike(ctx, t, "")
	if err != nil {
		return err
	}
	return copyChunks(ctx, w, t, []chunkRange{{0, t.Chunks()}})
}

// writeSegment appends the rows that tx has added to t.
func (tx *Tx) writeSegment(ctx context.Context, t *Table) error {
	var added []chunkRange
	for i, c := range t.state().Chunks {
		if tx.isPending(c.Piece.ID) {
			added = addChunk(added, i)
		}
	}
	exclusive := tx.isExclusive(t.name)
	if exclusive { // the cluster has no log
		release, _, err := tx.validate(ctx, t.name)
		if err != nil {
			return err
		}
		defer release()
		ctx = locks.Holding(ctx, locks.Committing.Of(t.name))
	}
	w, err := tx.node.Append(ctx, t.name)
	if err != nil {
		return err
	}
	w.stopFollowing()
	if w.Of() != t.state().ID || w.schemaVersion != t.state().SchemaVersion {
		return storage.WithCleanup(ErrReplaced, w.Abort())
	}
	if exclusive {
		w.entry.View = storage.CommitMark(tx.node.nextStamp().Count).String()
	}
	if p := tx.onlySpreadPiece(t, added); p != nil && slices.Equal(p.Fields(), w.fields) {
		return tx.publishAsSegment(ctx, w, p)
	}
	return copyChunks(task.Checked(ctx), w, t, added)
}

// onlySpreadPiece returns the piece that consists of the added chunks of t, if it is at its homes.
func (tx *Tx) onlySpreadPiece(t *Table, added []chunkRange) *Table {
	if len(added) != 1 {
		return nil
	}
	chunks := t.version.chunks[added[0].lo:added[0].hi]
	p := t.version.pieces[chunks[0].piece]
	differs := func(c chunkRef) bool { return c.piece != chunks[0].piece || c.deleted != nil || c.patches != nil }
	if len(chunks) != p.Chunks() || slices.ContainsFunc(chunks, differs) || !tx.node.pending.get(p.ID()).isSpread() {
		return nil
	}
	return p
}

// publishAsSegment gives the only pending piece of tx the entry that w would have got.
func (tx *Tx) publishAsSegment(ctx context.Context, w *Writer, p *Table) error {
	defer w.Abort()
	n, s := tx.node, p.stored
	n.stall(ctx, w.Of())
	copies, err := countReplicas(ctx, s)
	if err != nil {
		return err
	} else if tx.takeUsedPieces()[s.id] == nil {
		return errTxEnded
	}
	for i, chunk := range p.content.manifest.Chunks {
		w.chunks[chunk] = p.content.manifest.ChunkInfo(i)
	}
	s.size.Store(w.knownSize())
	t, err := n.publish(ctx, w, s, copies)
	if _, announced := n.entry(s.id); announced || mayHaveCommitted(err) {
		n.pending.all.Delete(s.id)
	} else {
		n.unprepare(s.id)
	}
	if err != nil {
		return failTable("append to", w.name, storage.WithCleanup(err, s.release()))
	}
	n.scheduleCompaction(w.Of())
	return t.Release()
}

// copyChunks writes some chunks of t, and commits w.
func copyChunks(ctx context.Context, w *Writer, t *Table, runs []chunkRange) error {
	byHolders := w.fields != nil && len(runs) == 1 && t.isWorthSharing(runs[0])
	copied, _, err := copyRuns(ctx, w, t, runs, byHolders)
	if err != nil {
		return err
	}
	return copied.Release()
}
