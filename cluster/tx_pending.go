package cluster

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// The pieces that a transaction writes are pending: they are on this node, and have no entry. Small
// ones stay in memory and are merged, so that a thousand INSERTs make one file at Commit.

// maxBuffered is the most bytes of a pending piece in memory.
const maxBuffered = 1 << 20

// bufferedSink stores a piece in memory if it has one small chunk, and else in the backend.
type bufferedSink struct {
	node *Node
	id   string

	mu     sync.Mutex
	sink   storage.Sink // nil until it is decided
	chunk  int
	arrays []*column.Array // the arrays of that chunk
	team   *task.Team
}

// SetTeam is for storage.SetTeam.
func (s *bufferedSink) SetTeam(t *task.Team) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.team = t
}

func (s *bufferedSink) Write(chunk int, arrays []*column.Array) error {
	size := int64(0)
	for _, a := range arrays {
		size += a.Size()
	}
	s.mu.Lock()
	waits := s.sink == nil && s.arrays == nil && size <= maxBuffered
	if waits {
		s.chunk, s.arrays = chunk, arrays
	}
	s.mu.Unlock()
	if waits {
		return nil
	}
	if err := s.decide(s.node.backend); err != nil {
		return err
	}
	return s.sink.Write(chunk, arrays)
}

func (s *bufferedSink) WriteFrames(chunk int, sizes []int64, frames []byte) error {
	if err := s.decide(s.node.backend); err != nil {
		return err
	}
	return s.sink.WriteFrames(chunk, sizes, frames)
}

// decide makes the piece go to a backend, unless it has one.
func (s *bufferedSink) decide(b storage.Backend) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sink != nil {
		return nil
	}
	s.sink = b.NewTable(s.id, false)
	storage.SetTeam(s.sink, s.team)
	if s.arrays == nil {
		return nil
	}
	return s.sink.Write(s.chunk, s.arrays)
}

func (s *bufferedSink) Commit(m *storage.Manifest, dicts []*column.Dict) (storage.Values, error) {
	var b storage.Backend = storage.NewMemory(s.node.memory)
	text := 0
	for _, d := range dicts {
		if d != nil {
			_, data := d.Text()
			text += len(data)
		}
	}
	if text > maxBuffered {
		b = s.node.backend
	}
	if err := s.decide(b); err != nil {
		return nil, err
	}
	return s.sink.Commit(m, dicts)
}

func (s *bufferedSink) Abort() error {
	if s.sink == nil {
		return nil
	}
	return s.sink.Abort()
}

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

// flush writes the pending pieces of a table that are in memory to the directory. For a replicated
// log it also copies the small segments that tx adopts: their maker may merge them and remove their
// files before it hears of the commit.
func (tx *Tx) flush(ctx context.Context, mode logMode, name string) error {
	onDisk := tx.node.onDisk()
	if !onDisk && mode == localLog {
		return nil
	}
	now := tx.snapshot()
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
				copied[i] = onDisk && !p.content.values.InPacks()
			} else if mode != localLog && !logged[p.ID()] && !earlier.HasPiece(p.ID()) {
				copied[i] = !isLarge(p.Rows(), 0, 0) && (o == nil || !o.Final)
			}
		}
		for i, c := range g.chunks[:len(g.state.Chunks)] {
			if copied[c.piece] {
				runs = addChunk(runs, i)
			}
		}
		return runs
	})
}

// rewrite replaces the runs of chunks that choose returns by those of one new piece. tx must have
// changed the table.
func (tx *Tx) rewrite(ctx context.Context, name string, buffered bool, choose func(*tableVersion) []chunkRange) error {
	now := tx.snapshot()
	t, err := now.unobserved().Table(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	if now.changed.Get(name) == nil { // Rollback has ended tx
		return errTxEnded
	}
	runs := choose(t.version)
	if runs == nil {
		return nil
	}
	r, err := rewriteChunks(ctx, t, runs, buffered)
	if err != nil {
		return err
	}
	defer r.piece.Release()
	if err := tx.keep(r.piece.stored); err != nil {
		return err
	}
	next, err := r.apply(ctx, t.state())
	if err != nil {
		return err
	}
	return tx.set(name, &change{next, now.changed.Get(name).segments, now.changed.Get(name).rewrites})
}
