package cluster

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	maxBuffered = 1 << 20 // the most bytes of a pending piece in memory
	// smallPiece is the most bytes of a piece that every member gets whole, in one request. Each has
	// to write a file for the manifest anyway.
	smallPiece    = 128 << 10
	frameOverhead = 128 // about the bytes that an array takes beside its values
)

// pieceSink is the sink of a piece for the log. It holds the first chunks until their size shows
// where the piece belongs: in memory, in the backend, or at the homes of its chunks.
type pieceSink struct {
	node       *Node
	id         string
	replicas   int
	bases      storage.Bases
	buffered   bool // a piece of one small chunk stays in memory
	isCopy     bool // see Writer
	replicates bool // the log is replicated
	ctx        context.Context
	cancel     context.CancelFunc
	team       atomic.Pointer[task.Team]

	mu      ctxMutex
	members []Member     // nil until they are needed
	sink    storage.Sink // nil until it is decided
	held    []heldChunk
	bytes   int64 // the size of the held chunks
	small   bool  // Commit sets it; see smallPiece
}

type heldChunk struct {
	number int
	arrays []*column.Array
}

func (w *Writer) newPieceSink(ctx context.Context, id string) *pieceSink {
	n := w.node
	s := &pieceSink{node: n, id: id, replicas: w.homes(), buffered: w.buffered, mu: newCtxMutex()}
	s.isCopy, s.bases = w.isCopy, w.bases
	s.replicates = n.net != nil && n.replicatesLog()
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return s
}

// SetTeam is for storage.SetTeam.
func (s *pieceSink) SetTeam(t *task.Team) { s.team.Store(t) }

// lock takes s.mu. Its holder ends with s.ctx at the latest.
func (s *pieceSink) lock() { _ = s.mu.lock(context.Background()) }

func (s *pieceSink) Write(chunk int, arrays []*column.Array) error {
	if s.hold(chunk, arrays) {
		return nil
	} else if err := s.beginLarge(); err != nil {
		return err
	}
	return s.sink.Write(chunk, arrays)
}

func (s *pieceSink) WriteFrames(chunk int, sizes []int64, frames []byte) error {
	if err := s.beginLarge(); err != nil {
		return err
	}
	return s.sink.WriteFrames(chunk, sizes, frames)
}

// hold holds a chunk, unless the piece is too large for that.
func (s *pieceSink) hold(chunk int, arrays []*column.Array) bool {
	s.lock()
	defer s.mu.unlock()
	for _, a := range arrays {
		s.bytes += a.Size() + frameOverhead
	}
	holds := s.sink == nil && s.bytes <= maxBuffered
	if holds {
		s.held = append(s.held, heldChunk{chunk, arrays})
	}
	return holds
}

// writers returns the nodes over which the piece is spread if it is large.
func (s *pieceSink) writers() []Member {
	if !s.replicates {
		return []Member{s.node.Self()}
	}
	s.lock()
	defer s.mu.unlock()
	if s.members == nil {
		s.members = s.node.writableMembers(s.ctx)
	}
	return s.members
}

// beginLarge sends the piece to its homes from now on, unless it has a sink.
func (s *pieceSink) beginLarge() error {
	members := s.writers()
	s.lock()
	defer s.mu.unlock()
	if s.sink != nil {
		return nil
	} else if !s.replicates {
		return s.begin(s.node.backend.NewTable(s.id, false))
	}
	spread, err := s.node.newReplicatingSink(s.ctx, s.id, members, s.replicas)
	if err != nil {
		return err
	} else if err := spread.tolerateLosses(s.replicas, s.bases); err != nil {
		return storage.WithCleanup(err, spread.Abort())
	}
	spread.tolerant = !s.isCopy
	return s.begin(spread)
}

// begin writes the held chunks to the sink of the piece.
func (s *pieceSink) begin(sink storage.Sink) error {
	held := s.held
	s.sink, s.held = sink, nil
	storage.SetTeam(sink, s.team.Load())
	for _, c := range held {
		if err := sink.Write(c.number, c.arrays); err != nil {
			return err
		}
	}
	return nil
}

func (s *pieceSink) Commit(m *storage.Manifest, dicts []*column.Dict) (storage.Values, error) {
	if s.sink == nil {
		if err := s.beginHeld(m, dicts); err != nil {
			return nil, err
		}
	}
	return s.sink.Commit(m, dicts)
}

// beginHeld chooses the sink of a piece whose chunks are all held.
func (s *pieceSink) beginHeld(m *storage.Manifest, dicts []*column.Dict) error {
	text := int64(0)
	for _, d := range dicts {
		if d != nil {
			_, data := d.Text()
			text += int64(len(data) + 4*d.Len())
		}
	}
	s.small = s.node.net != nil && s.bytes+text+int64(len(m.Encode())) <= smallPiece
	switch {
	case s.buffered && len(s.held) <= 1 && text <= maxBuffered:
		return s.begin(storage.NewMemory(s.node.memory).NewTable(s.id, false))
	case s.small:
		return s.begin(s.node.backend.NewTable(s.id, false))
	}
	return s.beginLarge()
}

func (s *pieceSink) Abort() error {
	s.cancel()
	if s.sink == nil {
		return nil
	}
	return s.sink.Abort()
}
