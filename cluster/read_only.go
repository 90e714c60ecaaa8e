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
	gone = n.tables
	entries, damaged := d.Catalogue()
	n.damaged, n.tables, n.catalogue = damaged, map[string]*stored{}, catalogue{}
	n.catalogue.put(entries...)
	for _, e := range entries {
		if !storage.HasValues(e) {
			continue
		}
		if n.tables[e.ID] = gone[e.ID]; gone[e.ID] == nil {
			n.tables[e.ID] = newStored(e.ID, n, nil)
			n.tables[e.ID].view = storage.ViewQuery(e)
		}
		delete(gone, e.ID)
	}
	return gone
}
