package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// A commit tells the open transactions what it does to each table; see storage.Effect. This file
// describes the commits that they need not conflict with.

// adoptedRows returns the rows of the segments of t, which is a committed table of m.
func (m Snapshot) adoptedRows(t *Table) (all []storage.AppendedRows) {
	var adopted storage.RowRanges
	if state := t.state(); state != nil {
		adopted = state.AdoptedRows
	}
	pieces := t.pieces()
	for _, p := range pieces[len(pieces)-len(m.segments.Get(t.stored.id)):] {
		var stamp uint64
		if m.isAdoptedByStamp(p.ID()) {
			e, _ := m.node.entry(p.ID())
			stamp = e.Made.Count
		}
		for _, rows := range m.origins.Get(p.ID()).Ranges(p.ID(), p.Rows()) {
			for part, isAdopted := range adopted.Split(rows) {
				if !isAdopted {
					all = append(all, storage.AppendedRows{RowRange: part, Stamp: stamp})
				}
			}
		}
	}
	return all
}

// appendEffect puts the rows that tx has appended after the segments of its snapshot, and returns
// the effect of that.
func (tx *Tx) appendEffect(ctx context.Context, name string) (effect storage.Effect, _ error) {
	now := tx.snapshot()
	c := now.changed.Get(name)
	if c == nil {
		return effect, errTxEnded
	}
	own, rows := tx.pendingChunks(c)
	effect.KeepsOrder, effect.Appended = true, rows
	segments := now.segments.Get(c.ID)
	if len(c.segments)+len(segments) == 0 {
		return effect, nil
	}
	t, err := now.openCommitted(ctx, c.ID)
	if err != nil {
		return effect, err
	}
	defer t.Release()
	effect.Adopted = now.adoptedRows(t)
	next := c.withState(*t.newState())
	next.Chunks, next.Loaded, next.segments = append(next.Chunks, own...), c.Loaded, segments
	now.adopt(next.TableState, segments)
	return effect, tx.set(name, next)
}

// pendingChunks returns the chunks of c that tx has written, and the number of their rows.
func (tx *Tx) pendingChunks(c *change) (chunks []storage.Chunk, rows int64) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	for _, chunk := range c.Chunks {
		if s := tx.pending[chunk.Piece.ID]; s != nil {
			chunks = append(chunks, chunk)
			rows += int64(s.manifest().Rows[chunk.Index])
		}
	}
	return chunks, rows
}

// LockForMaintenance is Lock for a transaction that compacts a table, or deletes its expired rows.
// Others do not conflict with that. LockForMaintenance is for package engine.
func (tx *Tx) LockForMaintenance(ctx context.Context, name string) error {
	tx.maintained = name
	return tx.lock(ctx, name, true, locks.Committing) // an Effect cannot describe a tail that moves
}

// maintenanceEffect returns the effect of a transaction that has called LockForMaintenance. It is a
// change if tx has done more than to adopt segments and delete rows.
func (tx *Tx) maintenanceEffect(ctx context.Context, c *change) (effect storage.Effect, _ error) {
	now := tx.snapshot()
	if tx.node.logged(c.ID) != now.logged.Get(c.ID) || !slices.Equal(c.segments, now.segments.Get(c.ID)) {
		return effect, nil
	}
	t, err := now.openCommitted(ctx, c.ID)
	if err != nil {
		return effect, err
	}
	defer t.Release()
	if expired, ok := expiredRows(t.newState().Chunks, t.ChunkRows, c.Chunks); ok {
		effect = storage.Effect{KeepsOrder: true, Adopted: now.adoptedRows(t), Expired: expired}
	}
	return effect, nil
}

// expiredRows returns the storage.Effect.Expired that leaves some chunks of those before, if there
// is one. liveRows counts the rows of a chunk before.
func expiredRows(before []storage.Chunk, liveRows func(int) int, left []storage.Chunk) (expired storage.RowRanges, ok bool) {
	distance := int64(0)
	pass := func(rows int, isDeleted bool) {
		next := distance + int64(rows)
		switch last := len(expired) - 1; {
		case !isDeleted:
		case last >= 0 && expired[last].Hi == distance:
			expired[last].Hi = next
		case len(expired) < storage.MaxExpired:
			expired = append(expired, storage.RowRange{Lo: distance, Hi: next})
		}
		distance = next
	}
	for i, was := range slices.Backward(before) {
		if len(left) == 0 || chunkKeyOf(left[len(left)-1]) != chunkKeyOf(was) {
			pass(liveRows(i), true)
			continue
		}
		is := left[len(left)-1]
		left = left[:len(left)-1]
		if !samePatches(was, is) {
			return nil, false
		} else if is.Deleted == was.Deleted || len(expired) == storage.MaxExpired {
			pass(liveRows(i), false)
			continue
		}
		for row := liveRows(i) + was.Deleted.Len() - 1; row >= 0; row-- {
			if !was.Deleted.Has(row) {
				pass(1, is.Deleted.Has(row))
			}
		}
	}
	return expired, len(left) == 0
}
