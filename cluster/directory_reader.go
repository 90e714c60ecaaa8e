package cluster

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
)

// A node with Options.ReadOnly reads a directory that another process may have open and change. It
// writes nothing there, not even a lock. This is safe because files never change under their names:
// the other process replaces or removes them, and mappings of the old files stay valid.

// lookAgain is the time between two looks for a value or table that another process may make.
const lookAgain = 100 * time.Millisecond

// clockStep is more than a step of the clock of any file system. Two changes of a directory may
// have one time if less lies between them.
const clockStep = 3 * time.Second

// readDirectory opens a directory for reading.
func readDirectory(fs vfs.FS, path string) (*directory, error) {
	d := newDirectory(fs, path)
	files, err := fs.List(path)
	if err != nil {
		return nil, err
	}
	if d.identity, err = d.identify(files); err != nil {
		return nil, err
	}
	if d.node == "" {
		return nil, fmt.Errorf("%w: it has no file %s", ErrForeign, nodeFile)
	}
	_, err = d.readCatalogue()
	return d, err
}

// readCatalogue reads the entries that are there now, and returns false if there is no need because
// nothing has changed. If two tables seem to have one name, one of them may have been renamed while
// the other was read. So only damage that is still there at a second look counts.
func (d *directory) readCatalogue() (read bool, err error) {
	changed, err := d.fs.Changed(d.path)
	if err != nil || changed.Equal(d.changed) {
		return false, err
	}
	settled := time.Since(changed) > clockStep
	for before := (map[string]damage)(nil); ; before = d.damaged {
		files, err := d.fs.List(d.path)
		if err != nil {
			return false, err
		}
		d.entries, d.damaged, d.known = nil, map[string]damage{}, map[string]bool{}
		if !d.readEntries(files) {
			continue // the rows of a segment that is gone may be in a new one
		}
		if maps.EqualFunc(d.damaged, before, func(a, b damage) bool { return a.name == b.name }) {
			if settled && len(d.damaged) == 0 {
				d.changed = changed
			}
			return true, nil
		}
	}
}

// packsOf returns the files of a table. A node that only reads must look for them each time.
func (d *directory) packsOf(id string) (packs []string, err error) {
	if d.lock != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.packs[id], nil
	}
	files, err := d.fs.List(d.path)
	for _, f := range files {
		if kind, owner := classify(f); kind == packSuffix && owner == id {
			packs = append(packs, d.file(f))
		}
	}
	return packs, inFile(d.path, err)
}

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
	read, err := n.reader.readCatalogue()
	if err != nil {
		return fail(Error{Op: "read", Chunk: -1, File: n.reader.path}, err)
	}
	if !read {
		return nil
	}
	n.mu.Lock()
	dropped := n.adopt(n.reader)
	n.mu.Unlock()
	var errs []error
	for _, s := range dropped {
		errs = append(errs, s.release())
	}
	return errors.Join(errs...)
}

// adopt takes over the catalogue as the directory has read it, and returns the tables that are
// gone.
func (n *Node) adopt(d *directory) (gone map[string]*stored) {
	gone = n.tables
	n.damaged, n.tables, n.catalogue = d.damaged, map[string]*stored{}, catalogue{}
	n.catalogue.put(d.entries...)
	for _, e := range d.entries {
		if !e.hasValues() {
			continue
		}
		if n.tables[e.ID] = gone[e.ID]; gone[e.ID] == nil {
			n.tables[e.ID] = newStored(e.ID, n, nil)
			n.tables[e.ID].view = e.query()
		}
		delete(gone, e.ID)
	}
	return gone
}
