package cluster

import (
	"cmp"
	"math"

	"github.com/eau2db/eau2/internal/sorting"
)

// livePiece is a table as it was made, a segment, or a piece of the log. These are what nodes
// place, repair and scrub.
type livePiece struct {
	ID       string
	Replicas int
	stored   *stored // without a reference; nil if the piece is pending
	table    string  // the name of its table
}

// placementOf returns the placement of a piece, whose manifest must have been read.
func (n *Node) placementOf(p livePiece, members []Member) *placement {
	if p.stored == nil || !p.stored.isPatch.Load() {
		return n.placements.of(p.ID, members, p.Replicas)
	}
	if m := p.stored.manifest(); m != nil && m.Bases != nil {
		return n.placements.ofPiece(p.ID, m.Bases, members, p.Replicas)
	}
	return n.placements.of(p.ID, members, math.MaxInt)
}

// livePieces returns all pieces, in order of ids.
func (n *Node) livePieces() (all []livePiece) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for _, some := range []map[string]*stored{n.tables, n.pieces} {
		for id, s := range some {
			if !s.head {
				replicas := n.catalogue.live()[n.entryID(id)].Replicas
				all = append(all, livePiece{id, replicas, s, n.catalogue.name(n.entryID(id))})
			}
		}
	}
	sorting.Sort(all, func(a, b livePiece) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// entryID returns the id of the entry that stands for a piece. n.mu must be held.
func (n *Node) entryID(piece string) string {
	if s := n.pieces[piece]; s != nil {
		return s.of
	}
	return piece
}

// replicasOf returns the number of replicas that a piece should have, or 0 if it is not live.
func (n *Node) replicasOf(piece string) int {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.live()[n.entryID(piece)].Replicas
}

// replicasFor returns the number of replicas for new rows of a table, given its id or that of one
// of its pieces. For a new table, which may have the id "", that is the node's number.
func (n *Node) replicasFor(id string) int { return cmp.Or(n.replicasOf(id), n.replicas) }

// placementOfID is placementOf for the piece with an id.
func (n *Node) placementOfID(id string, members []Member) *placement {
	replicas := n.replicasFor(id) // it may be pending
	n.mu.RLock()
	s := n.piece(nil, id)
	n.mu.RUnlock()
	return n.placementOf(livePiece{ID: id, Replicas: replicas, stored: s}, members)
}

// isLive reports whether the catalogue or the log has a piece.
func (n *Node) isLive(id string) bool {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.piece(nil, id) != nil
}

// isRetired reports whether a piece is only retained for queries. n.mu must be held.
func (n *Node) isRetired(id string) bool { return n.prepared[id] != nil && !n.prepared[id].awaited }

// takePrepared returns a piece that becomes live, with a reference. If it was not prepared here, it
// is read when it is needed. n.mu must be held.
func (n *Node) takePrepared(id string) *stored {
	p := n.prepared[id]
	delete(n.prepared, id)
	if p != nil {
		if s := p.take(); s != nil {
			return s
		}
	}
	return newStored(id, n, nil)
}

// unprepare undoes prepare, and leaves the files.
func (n *Node) unprepare(id string) {
	n.mu.Lock()
	s := n.takePrepared(id)
	n.mu.Unlock()
	_ = s.release() // the caller holds it, too
}

// piece returns the piece with an id as tx sees it, or nil. tx may be nil. n.mu must be held.
func (n *Node) piece(tx *Tx, id string) *stored {
	if s := n.pieces[id]; s != nil {
		return s
	}
	if s := n.tables[id]; s != nil && !s.head {
		return s
	}
	if tx == nil {
		return nil
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if s := tx.pending[id]; s != nil {
		return s
	}
	return tx.retained[id]
}

// removeValues removes the files of a piece. Those who hold it can go on reading.
func (n *Node) removeValues(s *stored) {
	if s.head {
		return
	}
	if s.refs.Load() > 1 {
		if c, err := s.loadLocal(); err == nil { // else they get the error
			_ = c.release()
		}
	}
	n.backend.RemoveValues(s.id)
}

// discard removes a piece that is not in the catalogue, and releases it.
func (n *Node) discard(s *stored) {
	n.removeValues(s)
	_ = s.release() // nothing depends on it any more
}
