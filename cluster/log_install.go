package cluster

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// installation brings the catalogue in memory up to date with a state of the log, in one step.
type installation struct {
	*Node
	replicated bool
	pending    map[string]*stored // new pieces of a local commit

	unused   map[string]bool // ids of the pieces that no edited table has any more
	reshaped bool            // names or segments may have changed
	discard  []*stored
	cleanUp  []func() // remove the entries that no longer count; the next Open does it if they fail
}

// installState makes a state visible, without the tables that an entry has dropped, and returns
// what has changed. committed are the edits of a local commit, which may drop tables that the log
// never had. n.change must be held.
func (n *Node) installState(state *storage.State, pending map[string]*stored, committed ...storage.Edit) []storage.Edit {
	if n.tables == nil {
		return nil
	}
	in := &installation{Node: n, replicated: n.net != nil && n.backend.Replica() != nil, pending: pending, unused: map[string]bool{}}
	n.mu.Lock()
	provisional := n.catalogue.provisional != nil
	in.reshaped = provisional
	edits := in.compare(state)
	for _, e := range committed {
		if e.Old == nil && e.New == nil {
			edits = append(edits, e)
		}
	}
	in.apply(edits)
	unsettled := in.reshaped && len(n.catalogue.superseded)+len(n.catalogue.hidden) > 0
	n.mu.Unlock()

	for _, s := range in.discard {
		n.discard(s)
	}
	for _, f := range in.cleanUp {
		f()
	}
	if in.reshaped {
		n.sweep()
	}
	n.requireLog(state.Tables.Len() > 0)
	if in.replicated {
		n.repairer().notify()
	}
	if provisional {
		n.repairer().notifyProvisional()
	}
	if unsettled {
		n.repairer().notifySuperseded()
	}
	for _, e := range edits {
		expires := e.New != nil && (e.New.Schema.Retain != "" || e.New.History != nil)
		if expires && n.hooks.Retention != nil {
			n.hooks.Retention()
		}
	}
	return edits
}

// compare makes state that of the catalogue, and returns the differences.
func (in *installation) compare(state *storage.State) (edits []storage.Edit) {
	c := &in.catalogue
	ids := maps.Clone(c.overridden)
	for id := range state.Tables.Diff(c.state.Tables) {
		ids[id] = true
	}
	c.state = state
	for id := range ids {
		old, t := c.logged.Get(id), state.Tables.Get(id)
		own, _ := c.entries.Get(id)
		edit, changed := storage.Edit{ID: id, Old: old}, old != nil
		switch {
		case t == nil: // gossip brings the tombstone if a snapshot has skipped the table's end
			edit.Release = in.replicated && old != nil && !old.HasEnded()
		case t.EntryWith(own).Dropped || c.obsolete[id]:
			changed = changed || !own.Dropped
		default:
			edit.New, changed = t, t != old
		}
		c.setLogged(id, edit.New)
		if changed {
			edits = append(edits, edit)
		}
	}
	return edits
}

func (in *installation) apply(edits []storage.Edit) {
	for _, e := range edits {
		for _, p := range piecesBeyond(e.Old, e.New) {
			if !storage.HistoryOf(e.New).HasPiece(p.ID) {
				in.unused[p.ID] = true
			}
		}
		if s := in.tables[e.ID]; s != nil && !s.head { // the table enters the log
			in.pieces[e.ID], in.unused[e.ID] = s, true
			delete(in.tables, e.ID)
		}
	}
	for _, e := range edits {
		if e.New == nil {
			in.removeTable(e)
		} else {
			in.putTable(e.Old, e.New)
		}
		if in.replicated && e.Old != nil {
			in.revisions.add(e.Old)
		}
	}
	for id := range in.unused {
		s := in.pieces[id]
		if s == nil {
			continue
		}
		delete(in.pieces, id)
		in.handOver(s)
		if in.replicated {
			in.retain(s, dropRetentionTime, false)
		} else {
			in.discard = append(in.discard, s)
		}
	}
	in.catalogue.resolve()
	if in.reshaped {
		in.notifyWaiters()
	}
}

func (in *installation) removeTable(e storage.Edit) {
	c := &in.catalogue
	entry, _ := c.entries.Get(e.ID)
	delete(in.tables, e.ID)
	in.reshaped = true
	switch {
	case entry.Dropped && in.replicated:
	case e.Release:
		c.deleteEntry(e.ID)
		in.cleanUp = append(in.cleanUp, func() { in.backend.DiscardEntry(e.ID) })
	case entry.Dropped || entry.Named.Count > 0 || in.replicated: // other nodes may know of it
		tombstone := Entry{ID: e.ID, Dropped: true}
		c.putEntry(tombstone)
		in.cleanUp = append(in.cleanUp, func() {
			if err := in.backend.PutEntry(tombstone); err != nil {
				_ = in.markDirty([]Entry{tombstone}, err)
			}
		})
	default:
		c.deleteEntry(e.ID)
		in.cleanUp = append(in.cleanUp, func() { _ = in.backend.DeleteEntry(e.ID) })
	}
}

func (in *installation) putTable(old, t *storage.TableState) {
	c := &in.catalogue
	own, _ := c.entries.Get(t.ID)
	entry := t.EntryWith(own)
	c.putEntry(entry)
	c.clock = max(c.clock, entry.Named.Count, t.Adopted)
	renames, hasSegments := entry != own || len(c.renamed) > 0, c.segments.Has(t.ID) || len(c.hidden[t.ID]) > 0
	in.reshaped = in.reshaped || renames || hasSegments
	if in.tables[t.ID] == nil {
		in.tables[t.ID], in.reshaped = newHead(t.ID, in.Node), true
	}
	for _, p := range piecesBeyond(t, old) {
		delete(in.unused, p.ID)
		if in.pieces[p.ID] == nil {
			in.pieces[p.ID] = in.takePiece(p.ID)
		}
		in.pieces[p.ID].of = t.ID
		in.pieces[p.ID].isPatch.Store(p.IsPatch)
	}
}

// piecesBeyond returns the pieces of t, and those of its history that the history of another state
// lacks. Both may be nil.
func piecesBeyond(t, other *storage.TableState) []*storage.Piece {
	if t == nil || t.History == nil {
		return piecesOf(t)
	}
	return slices.AppendSeq(piecesOf(t), t.History.PiecesBeyond(storage.HistoryOf(other)))
}

// takePiece returns a piece that enters the log, with a reference.
func (in *installation) takePiece(id string) *stored {
	if s := in.pending[id]; s != nil && s.acquire() {
		return s
	}
	if s := in.tables[id]; s != nil && !s.head { // a segment
		delete(in.tables, id)
		in.catalogue.deleteEntry(id)
		in.reshaped, in.cleanUp = true, append(in.cleanUp, func() { in.backend.DiscardEntry(id) })
		return s
	}
	return in.takePrepared(id)
}

// newHead returns what stands for a table of the log in Node.tables. It has no content.
func newHead(id string, n *Node) *stored {
	s := newStored(id, n, nil)
	s.head = true
	return s
}
