package storage

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// tombstoneFile has the ids of dropped tables of which other nodes know. A dropped table gets a
// tombstone in a file of its own. When there are many of these, a compaction in the background
// moves their ids here, so that a node with thousands of dropped tables has few files, and starts
// and joins as fast as one without.
const tombstoneFile = "eau2.dropped"

const (
	// TombstoneBatch is the least number of dropped tables that move to tombstoneFile together.
	TombstoneBatch = 500
	// maxRewrittenIDs is the write amplification of a compaction, which rewrites all of tombstoneFile.
	// Batches grow with the file, so that each drop pays for at most this many ids, or 7 KB.
	maxRewrittenIDs = 256
)

// tombstones is what a directory knows of its dropped tables.
type tombstones struct {
	compaction sync.WaitGroup

	writing sync.Mutex // comes before the locks of spaceReserve and of the Directory
	ids     []string   // the content of tombstoneFile; guarded by writing

	// Directory.mu guards these.
	compacted map[string]bool // the same ids
	pending   map[string]bool // ids whose tombstones have files of their own
	failed    int             // the size of the last batch if its compaction failed, or 0
	mayStart  bool            // the directory is open for writing, and no compaction runs
	isClosed  bool
}

// isDue reports whether a compaction is worth its cost.
func (t *tombstones) isDue() bool {
	return len(t.pending) >= t.failed+max(TombstoneBatch, len(t.compacted)/maxRewrittenIDs)
}

// readTombstones reads tombstoneFile, and adds its entries. If the file is damaged, the other nodes
// will send them again.
func (d *Directory) readTombstones() {
	t := &d.tombstones
	t.ids, t.compacted, t.pending = nil, map[string]bool{}, map[string]bool{}
	ids, err := d.fs.ReadFile(d.file(tombstoneFile))
	if err == nil {
		ids, err = column.ReadFrame(ids, column.KindEntry)
	}
	if err != nil {
		return
	}
	t.ids = strings.Fields(string(ids))
	for _, id := range t.ids {
		t.compacted[id] = true
		d.entries = append(d.entries, Entry{ID: id, Dropped: true})
	}
}

// noteEntryFiles records that entries are durable in files of their own.
func (d *Directory) noteEntryFiles(entries ...Entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range entries {
		d.hasEntryFile[e.ID] = true
		if e.Dropped {
			d.tombstones.pending[e.ID] = true
		} else {
			delete(d.tombstones.pending, e.ID)
		}
	}
	d.scheduleCompaction()
}

// forgetEntryFiles records that the entries of some tables no longer have files of their own.
func (d *Directory) forgetEntryFiles(ids ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range ids {
		delete(d.hasEntryFile, id)
		delete(d.tombstones.pending, id)
	}
}

// startCompactions lets tombstones be compacted from now on, also those that recover has found.
func (d *Directory) startCompactions() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range d.entries {
		if e.Dropped && d.hasEntryFile[e.ID] {
			d.tombstones.pending[e.ID] = true
		}
	}
	d.tombstones.mayStart = true
	d.scheduleCompaction()
}

// stopCompactions waits for the compaction that is running. There are no further ones.
func (d *Directory) stopCompactions() {
	d.mu.Lock()
	d.tombstones.isClosed = true
	d.mu.Unlock()
	d.tombstones.compaction.Wait()
}

// scheduleCompaction starts a compaction of tombstones if one is due. d.mu must be held.
func (d *Directory) scheduleCompaction() {
	t := &d.tombstones
	if !t.mayStart || t.isClosed || !t.isDue() {
		return
	}
	t.mayStart = false
	batch := slices.Collect(maps.Keys(t.pending))
	t.compaction.Go(func() {
		err := task.Run(func() error { return d.compactTombstones(batch) })
		d.mu.Lock()
		defer d.mu.Unlock()
		t.mayStart, t.failed = true, 0
		if err != nil { // the tombstones keep their files until there is a further batch
			t.failed = len(batch)
		}
		d.scheduleCompaction()
	})
}

// compactTombstones adds dropped tables to tombstoneFile, and then removes the files of their
// entries. After an error tombstoneFile may have them or not.
func (d *Directory) compactTombstones(ids []string) error {
	if err := d.appendTombstones(ids); err != nil {
		return err
	}
	for _, id := range ids {
		if d.hasFile(id) {
			_ = d.fs.Remove(d.file(id + entrySuffix)) // otherwise the next Open does it
		}
	}
	d.forgetEntryFiles(ids...)
	return nil
}

// appendTombstones replaces tombstoneFile by one with further ids. The file cannot grow in place,
// since earlier releases take all but a single frame for damage.
func (d *Directory) appendTombstones(ids []string) error {
	t := &d.tombstones
	t.writing.Lock()
	defer t.writing.Unlock()
	if err := d.writable(); err != nil {
		return err
	}
	all := append(t.ids, slices.DeleteFunc(slices.Clone(ids), d.isCompacted)...)
	frame := column.AppendFrame(nil, column.KindEntry, []byte(strings.Join(all, "\n")))
	d.reserve.freed.RLock()
	_, err := d.writeAtomically(tombstoneFile, frame)
	d.reserve.freed.RUnlock()
	if err != nil {
		return err
	}
	t.ids = all
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, id := range ids {
		t.compacted[id] = true
	}
	return nil
}

// isCompacted reports whether tombstoneFile has an id.
func (d *Directory) isCompacted(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.tombstones.compacted[id]
}
