package cluster

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// The compaction of a table in the log rewrites chunks in their places: those that are a quarter
// deleted, those of a piece whose files are a third dead, those with large patches, and runs of
// small ones. It needs the lock of the table only to commit. In a cluster the leader runs it.
const (
	minGarbage = 1024 // deleted rows that are worth a rewrite
	// Chunks that are a quarter deleted wait until this part of the table is. So the oldest one, which
	// loses more rows each time that old ones are deleted, is not rewritten again and again.
	garbageShare     = 16
	maxRewriteChunks = 8 // the limit for one commit, unless the chunks are small
)

// compactLogged rewrites some chunks of the table with an id, if it is in the log and that is due.
func (n *Node) compactLogged(ctx context.Context, id string) (done bool, err error) {
	l := locks.Rewriting.Of(id)
	release, free := n.tryLockHere(ctx, l)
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
	if n.isSortDue(t) {
		n.sorter.schedule(n, id)
		return false, nil
	}
	runs := t.version.dueRuns(n.mergeLimit())
	if runs == nil || n.LogStatus().Role != RoleLeader {
		return false, nil
	}
	err = n.runCompaction(ctx, id, func(ctx context.Context) error { return n.rewriteDue(ctx, t, runs) }, l)
	return err == nil, err
}

// rewriteDue rewrites some or all of the dueRuns of t.
func (n *Node) rewriteDue(ctx context.Context, t *Table, runs []chunkRange) error {
	if due, err := n.mergeSmallChunks(ctx, t); due {
		return err
	}
	if i := slices.IndexFunc(runs, t.isWorthSharing); i >= 0 { // the holders take one run at a time
		runs = runs[i : i+1]
	}
	r, err := rewriteChunks(ctx, t, runs, false)
	if err != nil {
		return err
	}
	defer r.piece.Release()
	return n.commitRewritten(ctx, t, r)
}

// mergePatience is how long a merge of small chunks waits for the write lock. Then it commits
// without it, because appends go on adding chunks. The holder copies those that it needs.
const mergePatience = 250 * time.Millisecond

func (r *rewritten) isSmallMerge() bool {
	isMerge := len(r.runs) == 1 && len(r.runs[0].from) > len(r.runs[0].to)
	return isMerge && !r.isSorted() && r.piece.Rows() <= maxMergedRows
}

// commitRewritten puts the chunks of r into the present version of t, or else removes their files.
func (n *Node) commitRewritten(ctx context.Context, t *Table, r *rewritten) error {
	mode, piece := n.logMode(), r.piece.stored
	pieces := map[string]*stored{piece.id: piece}
	waiting, cancel := context.WithTimeout(ctx, deadlockTimeout) // the next commit schedules it again
	defer cancel()
	isOptional := r.isSmallMerge() && TakesAppends(t.definition())
	if isOptional {
		defer time.AfterFunc(mergePatience, cancel).Stop()
	}
	release, err := n.lockAtLeader(waiting, locks.Replacing.Of(t.name))
	isReplacement := n.locks.IsHeld(locks.Compacting.Of(t.name)) // that would have to start again
	if err != nil && isOptional && !isReplacement && ctx.Err() == nil {
		release, err = func() {}, nil
	}
	if err == nil { // a home may leave during the wait, so the replicas are counted after it
		build := func() (record, error) { return r.record(ctx, n.logged(t.stored.id)) }
		err = n.withReplicas(ctx, mode, pieces, func() error {
			return n.commitRevision(ctx, mode, t.stored.id, !r.isSorted(), pieces, build)
		})
		release()
	}
	if !mayHaveCommitted(err) {
		n.removeValues(piece)
	}
	if errors.Is(err, errOutdated) {
		return nil
	}
	return err
}

var errOutdated = errors.New("the rewritten rows are all deleted by now, or some are updated or restored")

// record returns the commit of r to the present state of its table, which may be nil.
func (r *rewritten) record(ctx context.Context, old *storage.TableState) (record, error) {
	if old == nil {
		return record{}, ErrReplaced
	}
	next, err := r.apply(ctx, old)
	if err != nil {
		return record{}, err
	} else if r.versions != nil && old.History != nil {
		return r.versions.record(old, next, r.piece.ID())
	} else if !slices.Contains(pieceIDs(next), r.piece.ID()) {
		return record{}, errOutdated
	}
	return record{edits: []storage.Edit{revise(old, *next)}}, nil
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
		for _, p := range c.patches {
			live[p.piece] += int64(g.liveRows(p))
		}
	}
	taken := 0
	for i, c := range listed {
		m, deleted := g.contents[c.piece].manifest, c.deleted.Len()
		dead := m.TotalRows - live[c.piece]
		sparse := deleted >= minGarbage && 4*deleted >= m.Rows[c.index] && garbageShare*garbage >= g.rows
		inSparsePiece := dead >= minGarbage && 3*dead >= m.TotalRows
		if !sparse && !inSparsePiece && !g.patchesAreDue(i, live) {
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
// takes only those of the pieces that may be merged, and none that are sorted or that their writer
// found full.
func (g *tableVersion) smallRun(n int, limit int64, mayMerge func(piece *Table) bool) []chunkRange {
	sizes, key := make([]segmentSize, n), sortKey(g.state.Schema)
	for i, c := range g.chunks[:n] {
		p, rows := g.pieces[c.piece], int64(g.liveRows(c))
		sizes[i] = segmentSize{rows: rows, bytes: math.MaxInt64}
		if g.isSortedBy(c, key) {
			continue
		}
		if full := c.deleted == nil && p.wasFull(c.index); !full && mayMerge(p) {
			sizes[i].bytes = rows * (8*int64(len(g.fields)) + p.rowBytes(c.index))
		}
	}
	if run, _ := nextRun(sizes, limit); run.hi > run.lo {
		return []chunkRange{run}
	}
	return nil
}

// wasFull reports whether the writer of a piece ended a chunk because of its size. Few long rows
// can fill one, and to merge those would give the same chunks again and again.
func (t *Table) wasFull(chunk int) bool {
	if ends := t.stored.runEnds.Load(); ends != nil && !slices.Contains(*ends, chunk+1) {
		return true
	}
	return chunk < t.Chunks()-1 && t.ChunkRows(chunk) >= minGarbage
}

// rowBytes returns about the size of a row in a chunk of a piece: stored, or unpacked if more.
func (t *Table) rowBytes(chunk int) int64 {
	unpacked := int64(0)
	for col, f := range t.Fields() {
		if f.Type == column.String {
			unpacked += t.arraySize(chunk, col)
		}
	}
	return max(t.Bytes()/max(t.Rows(), minGarbage), unpacked/int64(max(t.ChunkRows(chunk), 1)))
}

// Logged reports whether t is in the log, so that its dictionaries and statistics may have values
// of deleted rows.
func (t *Table) Logged() bool { return t.state() != nil }

// Retaining calls f, which makes a table with the schema s. If that has retention or comments, or
// is strict, it does so in a transaction. So all such tables are in the log, where they are found
// without being opened.
func (n *Node) Retaining(ctx context.Context, s *Schema, f func(context.Context) error) error {
	if !staysInLog(s) || n.txOf(ctx) != nil {
		return f(ctx)
	}
	tx := n.Begin()
	defer tx.Rollback()
	if err := f(tx.Context(ctx)); err != nil {
		return err
	}
	return tx.Commit(ctx)
}
