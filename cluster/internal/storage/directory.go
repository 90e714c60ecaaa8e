package storage

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
)

// Directory stores everything in the files of a directory. The package documentation lists the
// files and the order in which they are written.
type Directory struct {
	fs   vfs.FS
	path string
	NodeIdentity
	lock io.Closer // nil if the node only reads
	// A pack is full at this size. A single chunk may exceed it.
	PackSize  int64
	LogSize   int // the least size of a half of the log; 8 KiB or more
	unpacked  *Cache
	mapped    atomic.Int64 // packs of tables
	unmapping unmapping

	format        atomic.Int64 // that of the node file from TaggedFormat on; 0 before
	durableFormat atomic.Int64 // the same, once the node file and its copy have it on disk

	entries  []Entry                // the catalogue, when the directory was opened
	damaged  map[string]EntryDamage // tables, by id, when the directory was opened
	obsolete map[string]bool        // ids whose entries were obsolete when the directory was opened
	orphans  []string               // ids of tables whose entries had not come, when the directory was opened
	changed  time.Time              // the directory's time; a read-only node reloads when it changes

	warnings   []string
	unfinished []Entry // supersessions that only the entries of the replacements had, when the directory was opened

	poisoned   chan struct{} // closed when broken is set
	reserve    spaceReserve
	tombstones tombstones
	log        commitLog
	overridden []Entry // the entries that the log overrode at the opening
	ended      []Edit  // drops of tables that were replaced, which the log had not heard of then

	mu           sync.Mutex
	packs        map[string][]string    // the files of each table, by id
	pending      map[string]*packWriter // packs that wait for the entry of their table, by its id
	hasEntryFile map[string]bool        // ids with a file for their entry, also of dropped tables
	leftovers    map[string]bool        // packs that could not be removed; RemoveDamaged and Open try again
	broken       error                  // a change ended half way, so the state of the files is unknown
}

const (
	nodeFile    = "eau2.node"
	lockFile    = "eau2.lock"
	entrySuffix = ".table"
	packSuffix  = ".pack"
	firstPack   = "-0" + packSuffix
	valueSuffix = ".value"
)

// OpenDirectory opens a directory, and makes it if there is none. It changes nothing before it
// knows that the directory belongs to eau2. unpacked caches the values that were unpacked.
func OpenDirectory(fs vfs.FS, path string, unpacked *Cache) (*Directory, error) {
	d := newDirectory(fs, path, unpacked)
	if err := d.acquire(); err != nil {
		return nil, err
	}
	if err := d.recover(); err != nil {
		return nil, WithCleanup(err, d.Close())
	}
	d.startCompactions()
	return d, nil
}

func newDirectory(fs vfs.FS, path string, unpacked *Cache) *Directory {
	d := &Directory{
		fs: fs, path: path, PackSize: packSize, LogSize: logSize, unpacked: unpacked,
		packs: map[string][]string{}, pending: map[string]*packWriter{}, hasEntryFile: map[string]bool{}, damaged: map[string]EntryDamage{},
		leftovers: map[string]bool{}, poisoned: make(chan struct{}),
	}
	d.log.logContent = emptyLog()
	d.log.current.Store(d.log.state)
	return d
}

// acquire checks the directory and locks it.
func (d *Directory) acquire() error {
	files, err := d.fs.List(d.path)
	if errors.Is(err, fs.ErrNotExist) {
		err = makeDir(d.fs, d.path)
	}
	if err != nil {
		return err
	}
	if _, err := d.identify(files); err != nil {
		return err
	}
	d.lock, err = d.fs.Lock(d.file(lockFile), fmt.Sprintf("process %d\n", os.Getpid()))
	if !errors.Is(err, ErrLocked) {
		return err
	}
	by := "another process"
	if note, err := d.fs.ReadFile(d.file(lockFile)); err == nil && len(note) > 0 && len(note) < 64 {
		by = strings.TrimSpace(string(note))
	}
	return fmt.Errorf("%w by %s; to read its tables all the same, open it with ReadOnly", ErrLocked, by)
}

// identify returns the node and cluster that the directory belongs to. They are empty for an empty
// directory, and for one whose first opening was interrupted.
func (d *Directory) identify(files []string) (i NodeIdentity, err error) {
	if slices.Contains(files, nodeFile) || slices.Contains(files, nodeCopy) {
		return d.readNode()
	}
	for _, f := range files {
		if !slices.Contains(notForeign, f) {
			return i, fmt.Errorf("%w: it is not empty (%s) and has no file %s", ErrForeign, f, nodeFile)
		}
	}
	return i, nil
}

// notForeign has the files that a directory may have before its first opening has ended. A new file
// system has a directory lost+found.
var notForeign = []string{lockFile, nodeFile + tempSuffix, nodeCopy + tempSuffix, "lost+found"}

// recover reads the catalogue, and removes what an interrupted process left.
func (d *Directory) recover() error {
	files, err := d.fs.List(d.path)
	if err != nil {
		return err
	}
	if d.NodeIdentity, err = d.identify(files); err != nil {
		return err
	}
	d.reserve.wanted = slices.Contains(files, reserveFile)
	if err := d.recoverLog(); err != nil {
		return err
	}
	known, unread := d.NodeID != "", d.log.half == 0 && slices.Contains(files, logFile)
	if !known {
		d.NodeID = NewID()
	}
	nodeErr := d.writeNode()
	if nodeErr != nil && !known { // the node file or its copy is enough
		return nodeErr
	}
	d.log.announced = d.log.half > 0 && nodeErr == nil // the sync follows
	if nodeErr == nil {
		d.durableFormat.Store(d.format.Load())
	}
	d.readEntries(files)
	if err := d.PutEntries(d.unfinished); err != nil {
		return err
	}
	if d.log.replica == nil { // else the leader does it
		if _, err := d.Commit(d.ended); err != nil {
			return err
		}
	}
	if err := d.removeObsolete(); err != nil {
		return err
	}
	// Files are removed below because of the entries read above. Sync those first: otherwise a
	// crash could bring back the entry of a dropped table, but not its values.
	if err := d.fs.SyncDir(d.path); err != nil {
		return err
	}
	if unread && nodeErr == nil {
		_ = d.fs.Remove(d.file(logFile)) // the log says nothing
	}
	d.forgetDrops(slices.Collect(maps.Keys(d.log.dropped))...)
	return d.removeLeftovers(files)
}

// readEntries reads the entries of the catalogue. If an entry cannot be read, or two have the same
// name, the tables get their ids as names. So no table is lost silently, or taken for another. It
// returns false if some of the files are gone, because another process changes the directory.
func (d *Directory) readEntries(files []string) (all bool) {
	all = true
	replaced, pieces := map[string]bool{}, d.loggedPieces()
	superseded := map[string]Entry{} // keyed by id
	d.readTombstones()
	for _, f := range files {
		if kind, id := Classify(f); kind == entrySuffix && !d.tombstones.compacted[id] {
			d.hasEntryFile[id] = true
		}
	}
	for _, f := range files {
		if _, id := Classify(f); d.tombstones.compacted[id] {
			continue
		}
		stored, id, err := d.readEntryIn(f)
		e := stored.Entry
		if errors.Is(err, errNoEntry) {
			continue
		}
		logged := pieces[id] || d.log.state.Tables.Get(id) != nil || d.log.dropped[id]
		if err != nil && logged && !errors.Is(err, fs.ErrNotExist) {
			e, err = Entry{ID: id}, nil // the log knows enough
		}
		if kind, _ := Classify(f); err != nil && !logged && kind == packSuffix && d.Cluster != "" {
			// In a cluster each table has a file for its entry, so these are rows that were replaced.
			if d.lock != nil && errors.Is(err, ErrCorrupt) {
				_ = d.fs.Rename(d.file(f), d.file(f)+damagedSuffix)
			}
			continue
		}
		if errors.Is(err, fs.ErrNotExist) { // dropped since files were listed
			all = false
			continue
		}
		d.entries = append(d.entries, e)
		replaced[e.Replaces] = true
		for _, old := range stored.supersedes {
			superseded[old.ID] = old
		}
		if err != nil {
			d.markDamaged(len(d.entries)-1, id, err)
		}
	}
	d.unfinished = nil
	for i, e := range d.entries {
		if end, ended := superseded[e.ID]; ended && HasValues(e) && e.Named.Count > 0 {
			d.entries[i] = Merge(e, end)
			d.unfinished = append(d.unfinished, d.entries[i])
		}
	}
	d.overrideEntries()
	named := map[string]int{} // positions in d.entries
	for last, e := range d.entries {
		id := e.ID
		if _, damaged := d.damaged[id]; damaged {
			continue
		}
		// Nodes that did not see each other may have given the same name.
		if e.Dropped || e.Named.Count > 0 || e.Of != "" || replaced[id] {
			continue
		}
		if i, taken := named[e.Name]; taken {
			err := fmt.Errorf("%w: two tables are called %s", ErrCorrupt, e.Name)
			d.markDamaged(i, d.entries[i].ID, err)
			d.markDamaged(last, id, err)
			continue
		}
		named[e.Name] = last
	}
	return all
}

// markDamaged notes why the table at position i of d.entries cannot have its name.
func (d *Directory) markDamaged(i int, id string, err error) {
	if _, done := d.damaged[id]; done {
		return
	}
	file := id + entrySuffix
	if !d.hasEntryFile[id] {
		file = id + firstPack
	}
	d.damaged[id] = EntryDamage{d.entries[i].Name, d.file(file), err}
	d.entries[i] = Entry{ID: id, Name: id}
}

// removeObsolete removes the obsolete entries. If other nodes know of a table, it leaves a
// tombstone.
func (d *Directory) removeObsolete() error {
	var all Entries
	for _, e := range d.entries {
		all.Put(e)
	}
	d.obsolete = all.Over()
	for _, e := range d.overridden {
		all.Put(e)
		d.obsolete[e.ID] = true
	}
	for id := range d.obsolete {
		if e, _ := all.Get(id); e.Of == "" && e.Named.Count > 0 {
			e = Entry{ID: id, Dropped: true}
			if err := d.PutEntry(e); err != nil {
				return err
			}
			all.Put(e)
			continue
		}
		if err := d.fs.Remove(d.file(id + entrySuffix)); err != nil && d.hasEntryFile[id] {
			return InFile(d.file(id+entrySuffix), fmt.Errorf("remove what an interrupted change left: %w", err))
		}
		d.forgetEntryFiles(id)
		all.Delete(id)
	}
	d.entries = slices.Collect(all.All())
	return nil
}

// removeLeftovers removes what an interrupted process left. It keeps files that eau2 did not write,
// and tables without an entry if other nodes may have that.
func (d *Directory) removeLeftovers(files []string) error {
	live := map[string]bool{}
	for _, e := range d.entries {
		live[e.ID] = HasValues(e) && d.log.state.Tables.Get(e.ID) == nil
	}
	maps.Copy(live, d.loggedPieces())
	for _, f := range files {
		kind, id := Classify(f)
		if kind == packSuffix {
			d.packs[id] = append(d.packs[id], d.file(f))
		} else if kind == tempSuffix || kind == entrySuffix && d.tombstones.compacted[id] {
			if err := d.unlink(f); err != nil {
				return err
			}
		}
	}
	for id, packs := range d.packs {
		if live[id] {
			continue
		}
		if _, dropped := live[id]; !dropped && d.awaited(id) {
			d.orphans = append(d.orphans, id)
			continue
		}
		delete(d.packs, id)
		for _, f := range packs {
			if err := d.unlink(filepath.Base(f)); err != nil {
				return err
			}
		}
	}
	return nil
}

// unlink removes a file that an interrupted process left.
func (d *Directory) unlink(name string) error {
	if err := d.fs.Remove(d.file(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return InFile(d.file(name), fmt.Errorf("remove what an interrupted load left: %w", err))
	}
	return nil
}

// awaited reports whether other nodes may have the entry of a table that has none here: they loaded
// it together, and all of it is here that this node should have.
func (d *Directory) awaited(id string) bool {
	if d.Cluster == "" || d.obsolete[id] {
		return false
	}
	m, v, err := d.Load(id)
	if err != nil {
		return !errors.Is(err, ErrCorrupt) && !errors.Is(err, fs.ErrNotExist)
	}
	defer v.Close()
	return m.Distributed || d.log.replica != nil && !d.log.replica.IsSole() // a transaction writes its pieces here first
}

// Classify returns the kind of a file, which is its suffix, and the id in its name. For files that
// eau2 did not write it returns "".
func Classify(file string) (kind, id string) {
	base, isTemporary := strings.CutSuffix(file, tempSuffix)
	switch {
	case base == nodeFile, base == nodeCopy, base == membersFile, base == tombstoneFile, base == logFile:
		kind = base
	case strings.HasSuffix(base, entrySuffix):
		kind, id = entrySuffix, strings.TrimSuffix(base, entrySuffix)
	case strings.HasSuffix(base, packSuffix):
		kind = packSuffix
		var number string
		id, number, _ = strings.Cut(strings.TrimSuffix(base, packSuffix), "-")
		if _, ok := parseIndex(number); !ok {
			return "", ""
		}
	case strings.HasSuffix(base, valueSuffix):
		kind, id = valueSuffix, strings.TrimSuffix(base, valueSuffix)
		if len(id) != valueNameLen || strings.Trim(id, "0123456789abcdef") != "" {
			return "", ""
		}
	}
	if (kind == entrySuffix || kind == packSuffix) && !IsTableID(id) {
		return "", ""
	}
	if kind != "" && isTemporary {
		kind = tempSuffix
	}
	return kind, id
}

func (d *Directory) file(name string) string { return filepath.Join(d.path, name) }

func (d *Directory) Close() error {
	d.stopCompactions()
	d.unmapping.wait()
	if d.lock == nil {
		return nil
	}
	d.log.mu.Lock()
	defer d.log.mu.Unlock()
	d.log.closeFile()
	d.log.unsynced.Store(false) // the log must not be written without the lock
	return d.lock.Close()
}

// makeDir makes a directory and all missing directories above it, durably.
func makeDir(fsys vfs.FS, dir string) error {
	parent := filepath.Dir(dir)
	err := fsys.Mkdir(dir)
	if errors.Is(err, fs.ErrNotExist) && parent != dir {
		if err := makeDir(fsys, parent); err != nil {
			return err
		}
		err = fsys.Mkdir(dir)
	}
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return fsys.SyncDir(parent)
}

// writable returns an error if an earlier change ended half way, or the node only reads.
func (d *Directory) writable() error {
	if d.lock == nil {
		return ErrReadOnly
	}
	if cause := d.Broken(); cause != nil {
		return fmt.Errorf("an earlier write has failed: %w; %s", cause, needsRestart)
	}
	return nil
}

// needsRestart ends the errors of a directory that is broken.
const needsRestart = "the directory takes no changes until it is opened again: " +
	"check the disk, and restart the node or program"

// poison refuses further changes, because one failed with err but may have taken effect. Another
// sync could not tell: the system may have dropped the pages that it failed to write.
func (d *Directory) poison(err error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.broken == nil {
		d.broken = err
		close(d.poisoned)
	}
	if inner, ok := err.(*Error); ok { // callers take over its fields
		return Wrap(*inner, fmt.Errorf("%w; %s", inner.Err, needsRestart))
	}
	return fmt.Errorf("%w; %s", err, needsRestart)
}

// Broken returns the error since which d takes no changes until it is opened again, or nil.
func (d *Directory) Broken() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.broken
}

// Poisoned returns a channel that is closed when Broken has an error.
func (d *Directory) Poisoned() <-chan struct{} { return d.poisoned }

// writeAtomically writes a small file: under a temporary name, synced, then renamed. If that fails,
// changed reports whether the new content may be there nevertheless.
func (d *Directory) writeAtomically(name string, content []byte) (changed bool, err error) {
	file := d.file(name)
	if err := d.writeTemporary(file+tempSuffix, content); err != nil {
		_ = d.fs.Remove(file + tempSuffix) // otherwise the next Open does it
		return false, InFile(file, err)
	}
	if err := d.fs.Rename(file+tempSuffix, file); err != nil {
		_ = d.fs.Remove(file + tempSuffix)
		return true, InFile(file, err)
	}
	if err := d.fs.SyncDir(d.path); err != nil {
		return true, InFile(d.path, err)
	}
	return true, nil
}

// addFile is writeAtomically for a file that does not exist yet. If it fails it removes the file.
func (d *Directory) addFile(name string, content []byte) error {
	changed, err := d.writeAtomically(name, content)
	if err == nil || !changed {
		return err
	}
	return d.undo(name, err)
}

// replaceFile is writeAtomically for a file that exists.
func (d *Directory) replaceFile(name string, content []byte) error {
	changed, err := d.writeAtomically(name, content)
	if err != nil && changed { // the old file or the new one may be there
		return d.poison(err)
	}
	return err
}

// undo removes a new file that may be there in spite of err, and returns err.
func (d *Directory) undo(name string, err error) error {
	if undo := d.removeDurably(name); undo != nil {
		return d.poison(WithCleanup(err, undo))
	}
	return err
}

func (d *Directory) writeTemporary(file string, content []byte) error {
	f, err := d.fs.Create(file)
	if err != nil {
		return err
	}
	return writeAndSync(f, content)
}

// writeAndSync writes the content of a new file durably, and closes it.
func writeAndSync(f vfs.File, content []byte) error {
	_, err := f.WriteAt(content, 0)
	if err == nil {
		err = f.Sync()
	}
	return WithCleanup(err, f.Close())
}

func (d *Directory) CheckSpace() error {
	d.reserve.freed.RLock()
	defer d.reserve.freed.RUnlock()
	return d.probe(smallPack)
}

// CheckSync returns an error if not even a tiny file can be written and synced.
func (d *Directory) CheckSync() error { return d.probe(1) }

// probe writes a temporary file durably, and removes it.
func (d *Directory) probe(size int) error {
	if err := d.writable(); err != nil {
		return err
	}
	file := d.file(NewID() + firstPack + tempSuffix) // a new name, because several nodes may ask
	return InFile(file, WithCleanup(d.writeTemporary(file, make([]byte, size)), d.fs.Remove(file)))
}

// removeDurably removes a file durably. The file need not exist.
func (d *Directory) removeDurably(name string) error {
	if err := d.fs.Remove(d.file(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return InFile(d.file(name), err)
	}
	return InFile(d.path, d.fs.SyncDir(d.path))
}
