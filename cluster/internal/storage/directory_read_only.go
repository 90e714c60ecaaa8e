package storage

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
)

// A node with Options.ReadOnly reads a directory that another process may have open and change. It
// writes nothing there, not even a lock. This is safe because files never change under their names:
// the other process replaces or removes them, and mappings of the old files stay valid. Only the
// log grows in place, by records with checksums.

// mtimeResolution is more than a step of the clock of any file system. Two changes of a directory
// may have one time if less lies between them.
const mtimeResolution = 3 * time.Second

// OpenReadOnly opens a directory for reading.
func OpenReadOnly(fs vfs.FS, path string, unpacked *Cache) (*Directory, error) {
	d := newDirectory(fs, path, unpacked)
	files, err := fs.List(path)
	if err != nil {
		return nil, err
	}
	if d.NodeIdentity, err = d.identify(files); err != nil {
		return nil, err
	}
	if d.NodeID == "" {
		return nil, fmt.Errorf("%w: it has no file %s", ErrForeign, nodeFile)
	}
	if _, err := d.Reload(); err != nil {
		return d, err
	}
	d.checkLogEnd()
	return d, nil
}

// Reload reads the entries that are there now, and returns false if there is no need because
// nothing has changed. If two tables seem to have one name, one of them may have been renamed while
// the other was read. So only damage that is still there at a second look counts.
func (d *Directory) Reload() (read bool, err error) {
	changed, err := d.fs.Changed(d.path)
	if err != nil {
		return false, InFile(d.path, err)
	}
	if changed.Equal(d.changed) {
		if d.log.half == 0 {
			return false, nil
		}
		if grown, err := d.readLog(); !grown && err == nil { // a commit leaves the directory's time as it is
			return false, nil
		}
		d.changed = time.Time{}
	}
	settled := time.Since(changed) > mtimeResolution
	for before := (map[string]EntryDamage)(nil); ; before = d.damaged {
		files, err := d.fs.List(d.path)
		if err != nil {
			return false, InFile(d.path, err)
		}
		// The log comes second: a segment that was not listed may be in a piece by now.
		if _, err := d.readLog(); err != nil {
			return false, err
		}
		d.entries, d.damaged, d.hasEntryFile = nil, map[string]EntryDamage{}, map[string]bool{}
		if !d.readEntries(files) {
			continue // the rows of a segment that is gone may be in a new one
		}
		if d.log.half > 0 || slices.Contains(files, logFile) {
			again, err := d.fs.List(d.path)
			if err != nil {
				return false, InFile(d.path, err)
			}
			if slices.ContainsFunc(again, d.isNewEntry) {
				continue // a new entry may have the rows of a table that has left the log
			}
		}
		if maps.EqualFunc(d.damaged, before, func(a, b EntryDamage) bool { return a.Name == b.Name }) {
			if settled && len(d.damaged) == 0 {
				d.changed = changed
			}
			return true, nil
		}
	}
}

// isNewEntry reports whether a file is an entry that readEntries has not seen.
func (d *Directory) isNewEntry(file string) bool {
	kind, id := Classify(file)
	return kind == entrySuffix && !d.hasEntryFile[id] && !d.isCompacted(id)
}

// packsOf returns the files of a table. A node that only reads must look for them each time.
func (d *Directory) packsOf(id string) (packs []string, err error) {
	if d.lock != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.packs[id], nil
	}
	files, err := d.fs.List(d.path)
	for _, f := range files {
		if kind, owner := Classify(f); kind == packSuffix && owner == id {
			packs = append(packs, d.file(f))
		}
	}
	return packs, InFile(d.path, err)
}
