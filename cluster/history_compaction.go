package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// compactHistoryEvery is a number of versions. compactHistory undoes many, and so runs rarely.
const compactHistoryEvery = 256

// Retention and updates may delete small chunks before they are merged. Only earlier versions have
// them then, so compaction looks for such former chunks, too.
const (
	searchedVersions = 2048 // the newest ones, so that a longer history costs no more
	maxFormerChunks  = 512  // the newest ones, whose pieces a search opens
	maxFormerMerges  = 4    // at a time

	// minBundle is the number of small pieces from which they are bundled. Fewer can wait, because
	// the next search still finds them.
	minBundle = maxFormerChunks - compactHistoryEvery - 2*compactionFanIn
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
	return true, n.mergeWithVersions(ctx, t, newVersionMerge(t, runs[0]))
}

func (t *Table) anySmallRun() []chunkRange {
	return t.version.smallRun(len(t.state().Chunks), t.stored.node.mergeLimit(), func(*Table) bool { return true })
}

// compactHistory thins the versions of the table with an id, and merges their former chunks, if
// that is due.
func (n *Node) compactHistory(ctx context.Context, id string) error {
	if !n.historyIsDue(id) {
		return nil
	}
	return n.runCompaction(ctx, id, func(ctx context.Context) error {
		if err := n.thinHistory(ctx, id); err != nil {
			return err
		}
		for range maxFormerMerges {
			if merged, err := n.mergeFormerChunks(ctx, id); !merged {
				return err
			}
		}
		return nil
	})
}

// historyIsDue reports whether the version of a table has reached a multiple of
// compactHistoryEvery since the last call.
func (n *Node) historyIsDue(id string) bool {
	n.mu.RLock()
	head, state := n.tables[id], n.catalogue.logged.Get(id)
	n.mu.RUnlock()
	if head == nil || storage.HistoryOf(state).Len() == 0 {
		return false
	}
	last := cmp.Or(head.compactedAt.Swap(state.Version), state.Version-1)
	return last/compactHistoryEvery != state.Version/compactHistoryEvery && n.LogStatus().Role == RoleLeader
}

// mergeFormerChunks merges or bundles some, if that is due.
func (n *Node) mergeFormerChunks(ctx context.Context, id string) (merged bool, err error) {
	release, free := n.tryLockHere(ctx, locks.Rewriting.Of(id))
	if !free {
		return false, nil
	}
	defer release()
	ctx = locks.Holding(ctx, locks.Rewriting.Of(id))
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
	m, err := t.formerMerge(present)
	if m == nil || err != nil {
		return false, err
	}
	err = n.mergeWithVersions(ctx, t, m)
	return err == nil, err
}

// formerMerge returns the next merge of the former chunks in t, or nil. That is of one run, if it
// frees most. But after scattered updates the versions have no runs in common. Their small pieces
// then become a bundle: one piece in which the chunks stay apart.
func (t *Table) formerMerge(present *storage.TableState) (*versionMerge, error) {
	if runs := t.anySmallRun(); runs != nil {
		m := newVersionMerge(t, runs[0])
		if kept, err := m.survey(present); err != nil || 2*kept < len(m.sources) {
			return m, err
		}
	}
	var small []chunkRange
	limit := t.stored.node.mergeLimit() / minBundle
	for i, c := range t.version.chunks {
		if p := t.version.pieces[c.piece]; p.Chunks() == 1 && !isLarge(p.Rows(), p.Bytes(), limit) {
			small = append(small, chunkRange{i, i + 1})
		}
	}
	if len(small) < minBundle {
		return nil, nil
	}
	m := newVersionMerge(t, small...)
	_, err := m.survey(present)
	return m, err
}

// searchVersions calls f for the searchedVersions of a table, newest first.
func searchVersions(present *storage.TableState, f func(number uint64, version *storage.TableState)) error {
	left := searchedVersions
	return present.EachEarlier(func(number uint64, version *storage.TableState) bool {
		f(number, version)
		left--
		return left > 0
	})
}

// formerChunks returns those of a table, whole and in the order in which they have left it. unused
// has the bitmap of the rows that no searched version has, for each.
func formerChunks(present *storage.TableState) (chunks []storage.Chunk, unused map[chunkKey][]uint64, err error) {
	columns, inUse := declarationsByID(present.Schema.Columns), map[string]bool{}
	for _, id := range pieceIDs(present) {
		inUse[id] = true
	}
	unused = map[chunkKey][]uint64{}
	err = searchVersions(present, func(_ uint64, version *storage.TableState) {
		if !hasColumnsOf(columns, version.Schema) {
			return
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
	err := searchVersions(present, func(number uint64, version *storage.TableState) {
		runs := m.movable(version)
		for i, c := range version.Chunks {
			if slices.ContainsFunc(runs, func(run chunkRange) bool { return run.lo <= i && i < run.hi }) {
				m.oldest = number
			} else if m.isSource(c) {
				kept[chunkKeyOf(c)] = true
			}
		}
	})
	return len(kept), err
}
