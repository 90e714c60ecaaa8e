package storage

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// tombstoneFile has the ids of dropped tables of which other nodes know. A dropped table gets a
// tombstone in a file of its own. When there are many of these, their ids move here, so that a node
// with thousands of dropped tables starts and joins as fast as one without.
const tombstoneFile = "eau2.dropped"

// TombstoneBatch is the number of dropped tables that move to tombstoneFile together.
const TombstoneBatch = 500

// readTombstones reads tombstoneFile, and adds its entries. If the file is damaged, the other nodes
// will send them again.
func (d *Directory) readTombstones() {
	d.tombstones = map[string]bool{}
	ids, err := d.fs.ReadFile(d.file(tombstoneFile))
	if err == nil {
		ids, err = column.ReadFrame(ids, column.KindEntry)
	}
	if err != nil {
		return
	}
	for id := range strings.FieldsSeq(string(ids)) {
		d.tombstones[id] = true
		d.entries = append(d.entries, Entry{ID: id, Dropped: true})
	}
}

// compactTombstones moves the dropped tables to tombstoneFile if many have files of their own.
func (d *Directory) compactTombstones() {
	_, dropped := SplitTombstones(d.entries)
	dropped = slices.DeleteFunc(dropped, func(e Entry) bool { return !d.hasEntryFile[e.ID] })
	if len(dropped) >= TombstoneBatch {
		_ = d.appendTombstones(dropped) // the tombstones keep their files after an error
	}
}

// appendTombstones adds dropped tables to tombstoneFile. After an error it may have them or not.
func (d *Directory) appendTombstones(dropped []Entry) error {
	d.mu.Lock()
	tombstones := maps.Clone(d.tombstones)
	d.mu.Unlock()
	for _, e := range dropped {
		tombstones[e.ID] = true
	}
	ids := strings.Join(slices.Sorted(maps.Keys(tombstones)), "\n")
	if _, err := d.writeAtomically(tombstoneFile, column.AppendFrame(nil, column.KindEntry, []byte(ids))); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tombstones = tombstones
	for _, e := range dropped {
		if d.hasEntryFile[e.ID] {
			_ = d.fs.Remove(d.file(e.ID + entrySuffix)) // otherwise the next Open does it
			delete(d.hasEntryFile, e.ID)
		}
	}
	return nil
}
