package cluster

import (
	"errors"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// pollInterval is the time between two looks for a value or table that another process may make.
const pollInterval = 100 * time.Millisecond

// Refresh lets a node with Options.ReadOnly see the tables that its directory has now. Other nodes
// always do.
func (n *Node) Refresh() error {
	if n.reader == nil {
		return nil
	}
	n.change.Lock()
	defer n.change.Unlock()
	if n.tables == nil { // the node is closed
		return nil
	}
	read, err := n.reader.Reload()
	if err != nil {
		return storage.Wrap(Error{Op: "read", Chunk: -1}, err)
	}
	if !read {
		return nil
	}
	n.mu.Lock()
	dropped := n.adoptCatalogue(n.reader)
	n.mu.Unlock()
	var errs []error
	for _, s := range dropped {
		errs = append(errs, s.release())
	}
	return errors.Join(errs...)
}

// adoptCatalogue takes over the catalogue as the directory has read it, and returns the tables that
// are gone.
func (n *Node) adoptCatalogue(d *storage.Directory) (gone map[string]*stored) {
	gone = n.pieces
	for id, s := range n.tables {
		if !s.head {
			gone[id] = s
		}
	}
	piece := func(id string) *stored {
		s := gone[id]
		delete(gone, id)
		if s == nil {
			s = newStored(id, n, nil)
		}
		return s
	}
	entries, damaged := d.Catalogue()
	n.damaged, n.tables, n.pieces = damaged, map[string]*stored{}, map[string]*stored{}
	serial := n.catalogue.serial
	n.catalogue = newCatalogue(d.State())
	n.catalogue.serial = serial
	for _, e := range entries {
		if t := n.catalogue.state.Tables.Get(e.ID); t != nil && !e.Dropped {
			n.catalogue.setLogged(e.ID, t)
		}
	}
	n.catalogue.put(entries...)
	for id, state := range n.catalogue.logged.All() {
		n.tables[id], n.catalogue.clock = newHead(id, n), max(n.catalogue.clock, state.Adopted)
		for _, p := range piecesBeyond(state, nil) {
			if n.pieces[p.ID] == nil {
				n.pieces[p.ID] = piece(p.ID)
			}
			n.pieces[p.ID].of = id
			n.pieces[p.ID].isPatch.Store(p.IsPatch)
		}
	}
	for _, e := range entries {
		if storage.HasValues(e) && n.tables[e.ID] == nil {
			n.setTable(e, piece(e.ID))
		}
	}
	for _, s := range gone {
		n.handOver(s)
	}
	return gone
}
