package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Retention may delete small chunks before they are merged. Only earlier versions have them then,
// so compaction looks for such former chunks, too. That undoes all versions, and so is done rarely.
const (
	formerChunksEvery = 256 // versions
	maxFormerChunks   = 512 // the newest ones, whose pieces a search opens
	maxFormerMerges   = 4   // at a time
)

// mergeSmallChunks merges a run of small chunks of t, if it has a history and that is due.
func (n *Node) mergeSmallChunks(ctx context.Context, t *Table) (due bool, err error) {
	if t.state().History == nil {
		return false, nil
	}
	runs := t.anySmallRun()
	if runs == nil {
		return false, nil
	}
	return true, n.mergeWithVersions(ctx, t, runs[0], newVersionMerge(t, runs[0]))
}

func (t *Table) anySmallRun() []chunkRange {
	return t.version.smallRun(len(t.state().Chunks), t.stored.node.mergeLimit(), func(*Table) bool { return true })
}

// compactHistory thins the versions of the table with an id, and merges their former chunks, if
// that is due.
func (n *Node) compactHistory(ctx context.Context, id string) error {
	if err := n.thinIfDue(ctx, id); err != nil || !n.formerChunksAreDue(id) {
		return err
	}
	for range maxFormerMerges {
		if merged, err := n.mergeFormerChunks(ctx, id); !merged {
			return err
		}
	}
	return nil
}

// formerChunksAreDue reports whether the version of a table has reached a multiple of
// formerChunksEvery since the last call.
func (n *Node) formerChunksAreDue(id string) bool {
	n.mu.RLock()
	head, state := n.tables[id], n.catalogue.logged.Get(id)
	n.mu.RUnlock()
	if head == nil || storage.HistoryOf(state).Len() == 0 {
		return false
	}
	last := cmp.Or(head.compactedAt.Swap(state.Version), state.Version-1)
	return last/formerChunksEvery != state.Version/formerChunksEvery && n.LogStatus().Role == RoleLeader
}

// mergeFormerChunks merges one run of them, if that frees most.
func (n *Node) mergeFormerChunks(ctx context.Context, id string) (merged bool, err error) {
	release, free := n.locks.tryLock(lockRewriting + id)
	if !free {
		return false, nil
	}
	defer release()
	now := n.Snapshot()
	present := now.logged.Get(id)
	if storage.HistoryOf(present).PieceCount() < compactionFanIn {
		return false, nil
	}
	chunks, unused, err := formerChunks(present)
	if err != nil || len(chunks) < compactionFanIn {
		return false, err
	}
	t, err := now.openFormerChunks(ctx, present, chunks, unused)
	if err != nil {
		return false, err
	}
	defer t.Release()
	runs := t.anySmallRun()
	if runs == nil {
		return false, nil
	}
	m := newVersionMerge(t, runs[0])
	if kept, err := m.survey(present); err != nil || 2*kept >= len(m.sources) {
		return false, err
	}
	err = n.mergeWithVersions(ctx, t, runs[0], m)
	return err == nil, err
}

// formerChunks returns those of a table, whole and in the order in which they have left it. unused
// has the bitmap of the rows that no version has, for each.
func formerChunks(present *storage.TableState) (chunks []storage.Chunk, unused map[chunkKey][]uint64, err error) {
	columns, inUse := declarationsByID(present.Schema.Columns), map[string]bool{}
	for _, id := range pieceIDs(present) {
		inUse[id] = true
	}
	unused = map[chunkKey][]uint64{}
	err = present.EachEarlier(func(_ uint64, version *storage.TableState) bool {
		if !hasColumnsOf(columns, version.Schema) {
			return true
		}
		for _, c := range slices.Backward(version.Chunks) {
			if inUse[c.Piece.ID] || len(c.Patches) > 0 {
				continue
			}
			words, known := unused[chunkKeyOf(c)]
			for i := range words {
				words[i] &= c.Deleted.Word(i)
			}
			if !known && len(chunks) < maxFormerChunks {
				chunks = append(chunks, storage.Chunk{Piece: c.Piece, Index: c.Index})
				unused[chunkKeyOf(c)] = slices.Clone(cmp.Or(c.Deleted, &storage.Deletions{}).Bits)
			}
		}
		return true
	})
	slices.Reverse(chunks)
	return chunks, unused, err
}

// openFormerChunks opens the results of formerChunks as a table. Its small chunks lack the unused
// rows, or else merges would keep the rows of expired versions for ever.
func (m Snapshot) openFormerChunks(
	ctx context.Context, present *storage.TableState, chunks []storage.Chunk, unused map[chunkKey][]uint64,
) (*Table, error) {
	open := func(chunks []storage.Chunk) (*Table, error) {
		state := *present
		state.Revision, state.Chunks = 0, chunks
		return m.openPieces(ctx, m.nameOf(state.ID), &state, pieceIDs(&state))
	}
	whole, err := open(chunks)
	if err != nil {
		return nil, err
	}
	defer whole.Release()
	g, used := whole.version, slices.Clone(chunks)
	for i, c := range chunks {
		if isLarge(int64(whole.ChunkRows(i)), 0, 0) {
			continue
		}
		rows := RowSet{chunks: map[int][]uint64{i: unused[chunkKeyOf(c)]}}
		if used[i], err = g.withoutRows(ctx, g.chunks[i], c, rows.appendRows(nil, i)); err != nil {
			return nil, err
		}
	}
	return open(used)
}

// survey sets m.oldest, and returns the number of the sources that earlier versions would keep.
func (m *versionMerge) survey(present *storage.TableState) (int, error) {
	kept := map[chunkKey]bool{}
	err := present.EachEarlier(func(number uint64, version *storage.TableState) bool {
		run := m.movable(version)
		for i, c := range version.Chunks {
			if run.lo <= i && i < run.hi {
				m.oldest = number
			} else if m.isSource(c) {
				kept[chunkKeyOf(c)] = true
			}
		}
		return true
	})
	return len(kept), err
}
