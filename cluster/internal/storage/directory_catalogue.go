package storage

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// entryJSON is an entry of the catalogue. Each table has a file with its entry, written after all
// other files of the table. If other nodes know of the table, a tombstone stays when the table is
// dropped: otherwise they would bring the table back.
type entryJSON struct {
	ID       string    `json:"id"`
	Name     string    `json:"name,omitzero"`
	Named    stampJSON `json:"named,omitzero"`
	Made     stampJSON `json:"made,omitzero"`
	Home     string    `json:"home,omitzero"`
	Maker    string    `json:"maker,omitzero"`
	Replicas int       `json:"replicas,omitzero"`
	Of       string    `json:"of,omitzero"`
	From     uint64    `json:"from,omitzero"`
	Replaces string    `json:"replaces,omitzero"`
	View     string    `json:"view,omitzero"`
	Dropped  bool      `json:"dropped,omitzero"`

	Supersedes []entryJSON `json:"supersedes,omitzero"` // see storedEntry
}

// storedEntry is what the file of an entry says.
type storedEntry struct {
	Entry
	// supersedes has the new entry of the table that this one replaces in a cluster. So one file
	// replaces a table, even if the node dies before it has rewritten that of the old one.
	supersedes []Entry
}

type stampJSON struct {
	Count uint64 `json:"count"`
	Node  string `json:"node"`
}

func (e Entry) toJSON() entryJSON {
	return entryJSON{
		ID: e.ID, Name: e.Name, Named: stampJSON(e.Named), Made: stampJSON(e.Made),
		Home: e.Home, Maker: e.Maker, Replicas: e.Replicas, Of: e.Of, From: e.From, Replaces: e.Replaces, View: e.View, Dropped: e.Dropped,
	}
}

func (j entryJSON) entry() Entry {
	return Entry{
		ID: j.ID, Name: j.Name, Named: Stamp(j.Named), Made: Stamp(j.Made),
		Home: j.Home, Maker: j.Maker, Replicas: j.Replicas, Of: j.Of, From: j.From, Replaces: j.Replaces, View: j.View, Dropped: j.Dropped,
	}
}

// frame returns the content of the file of an entry.
func (e Entry) frame(supersedes ...Entry) []byte {
	j := e.toJSON()
	for _, old := range supersedes {
		j.Supersedes = append(j.Supersedes, old.toJSON())
	}
	b, err := json.Marshal(j)
	if err != nil {
		panic(err) // strings and numbers can always be written
	}
	return column.AppendFrame(nil, column.KindEntry, b)
}

// EntryDamage says why a table cannot have its name. Such a table has its id as its name, so that
// its rows can be read. Rename and Drop repair it.
type EntryDamage struct {
	Name string // the name that another table has, too; "" if the entry cannot be read
	File string // the file of the entry
	Err  error
}

// Catalogue returns the entries as they were when the directory was opened, or at the last
// Reload, and the tables whose entries are damaged, by id. The caller must not change them.
func (d *Directory) Catalogue() ([]Entry, map[string]EntryDamage) { return d.entries, d.damaged }

// syncConcurrency is the number of files that are synced concurrently.
const syncConcurrency = 16

// PutEntries is PutEntry for entries of other nodes. Many new files take little longer than one.
func (d *Directory) PutEntries(entries []Entry) error {
	if at, old := d.findReplacement(entries); at >= 0 {
		return d.putReplacement(entries[at], old, slices.Delete(slices.Clone(entries), at, at+1))
	}
	ends := func(e Entry) bool { return !HasValues(e) }
	if slices.ContainsFunc(entries, ends) && slices.ContainsFunc(entries, HasValues) {
		// New tables come first, so that no crash leaves only the end of those that they replace.
		if err := d.PutEntries(slices.DeleteFunc(slices.Clone(entries), ends)); err != nil {
			return err
		}
		entries = slices.DeleteFunc(slices.Clone(entries), HasValues)
	}
	if len(entries) < 3 {
		for _, e := range entries {
			if err := d.PutEntry(e); err != nil {
				return err
			}
		}
		return nil
	}
	if err := d.writable(); err != nil {
		return err
	}
	if live, dropped := SplitTombstones(entries); len(dropped) >= TombstoneBatch {
		if err := d.PutEntries(live); err != nil {
			return err
		}
		ids := make([]string, len(dropped))
		for i, e := range dropped {
			ids[i] = e.ID
		}
		return d.compactTombstones(ids)
	}
	var g task.Group
	g.SetLimit(syncConcurrency)
	var made error
	for _, e := range entries {
		// Systems make the files of a directory one after the other, and threads that wait for their
		// turn cost much time.
		file := d.file(e.ID + entrySuffix)
		var f vfs.File
		if f, made = d.fs.Create(file + tempSuffix); made != nil {
			made = InFile(file, made)
			break
		}
		g.Go(func() error { return InFile(file, writeAndSync(f, e.frame())) })
	}
	if err := cmp.Or(made, g.Wait()); err != nil {
		for _, e := range entries {
			_ = d.fs.Remove(d.file(e.ID+entrySuffix) + tempSuffix) // otherwise the next Open does it
		}
		return err
	}
	for _, e := range entries {
		file := d.file(e.ID + entrySuffix)
		if err := d.fs.Rename(file+tempSuffix, file); err != nil {
			return d.poison(InFile(file, err))
		}
	}
	if err := d.fs.SyncDir(d.path); err != nil {
		return d.poison(InFile(d.path, err))
	}
	d.noteEntryFiles(entries...)
	return nil
}

// findReplacement returns the position of a new table among entries, and those of the entries that
// it supersedes. The position is -1 if there is no such table.
func (d *Directory) findReplacement(entries []Entry) (at int, old []Entry) {
	superseded := map[string][]Entry{} // keyed by name
	for _, e := range entries {
		if IsSuperseded(e) && d.hasFile(e.ID) {
			superseded[e.Name] = append(superseded[e.Name], e)
		}
	}
	for i := 0; i < len(entries) && len(superseded) > 0; i++ {
		e := entries[i]
		if old := superseded[SupersededName(e.Name)]; old != nil && e.Of == "" && HasValues(e) && !d.hasFile(e.ID) {
			return i, old
		}
	}
	return -1, nil
}

// putReplacement writes the entry of a new table that supersedes others, and then the rest of the
// entries, which has theirs.
func (d *Directory) putReplacement(e Entry, old, rest []Entry) error {
	if err := d.putEntry(e, old...); err != nil {
		return err
	}
	err := d.PutEntries(rest)
	if err == nil || d.writable() != nil {
		return err
	}
	// The caller removes the values of the new table, so the old one must stay.
	return WithCleanup(err, d.DeleteEntry(e.ID))
}

func (d *Directory) PutEntry(e Entry) error {
	if HasValues(e) {
		return d.putEntry(e)
	}
	_ = d.syncCommitIndex() // a commit may have ended the table; a DROP must work even if this fails
	err := d.withReserve(func() error { return d.putEntry(e) })
	if err == nil && e.Dropped {
		d.forgetDrops(e.ID)
	}
	return err
}

func (d *Directory) putEntry(e Entry, supersedes ...Entry) error {
	if err := d.writable(); err != nil {
		return err
	}
	file, frame := e.ID+entrySuffix, e.frame(supersedes...)
	d.mu.Lock()
	known, open, dropped := d.hasEntryFile[e.ID], d.pending[e.ID], d.tombstones.compacted[e.ID]
	delete(d.pending, e.ID)
	d.mu.Unlock()
	if dropped {
		return nil
	}
	if open != nil {
		return d.publishPack(e.ID, open, frame)
	}
	write := d.addFile
	if known {
		write = d.replaceFile
	}
	if err := write(file, frame); err != nil {
		return err
	}
	d.noteEntryFiles(e)
	return nil
}

// publishPack finishes a pack with the entry of its table in it, so that a small segment takes one
// file. If the entry changes, it gets a file of its own, which overrides that in the pack. The
// entry is there twice: if it were lost, the table that has the rows would seem to be whole.
func (d *Directory) publishPack(id string, p *packWriter, entry []byte) error {
	value := packEntry{ValueID{Kind: EntryValue}.Name(id), int64(len(entry))}
	twice := Pad(entry)
	twice = append(twice, twice...)
	if err := p.write(twice, p.reserve([]packEntry{value, value}, int64(len(twice)))); err != nil {
		return err
	}
	if err := p.seal(); err != nil {
		return err
	}
	err := InFile(p.file, d.fs.Rename(p.file+tempSuffix, p.file))
	if err == nil {
		err = InFile(d.path, d.fs.SyncDir(d.path))
	}
	if err != nil {
		return d.undo(filepath.Base(p.file), err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.packs[id] = []string{p.file}
	return nil
}

// errNoEntry means that a file has no entry that is in force.
var errNoEntry = errors.New("no entry")

// readEntryIn returns the entry in a file, and the id of its table. An entry in a pack is in force
// only if there is no file for it.
func (d *Directory) readEntryIn(file string) (e storedEntry, id string, err error) {
	kind, id := Classify(file)
	switch {
	case kind == entrySuffix:
		e, err = d.readEntry(id)
	case kind == packSuffix && !d.hasEntryFile[id]:
		e.Entry, err = d.readPackEntry(file, id)
	default:
		err = errNoEntry
	}
	return e, id, err
}

// readPackEntry returns the entry in a pack of the table with that id.
func (d *Directory) readPackEntry(file, id string) (e Entry, err error) {
	found := errNoEntry
	p, err := openPack(d.fs, d.file(file), func(name string, at Location) error {
		if owner, which, ok := ParseValueID(name); !ok || owner != id || which.Kind != EntryValue {
			return nil
		}
		return at.Read(func(b []byte) (err error) {
			e, err = parseEntry(b, id)
			found = nil
			return err
		})
	})
	if err != nil {
		if e, found := d.searchEntry(file, id); found {
			return e, nil // whoever reads the rows finds the damage
		}
		return Entry{}, err
	}
	return e, errors.Join(found, p.close())
}

// searchEntry returns the entry in a damaged pack, if one of them is whole.
func (d *Directory) searchEntry(file, id string) (e Entry, found bool) {
	b, err := d.fs.ReadFile(d.file(file))
	for ; err == nil && len(b) >= packAlign; b = b[packAlign:] {
		frame, whole := column.FirstFrame(b)
		if !whole {
			continue
		}
		if e, err := parseEntry(frame, id); err == nil {
			return e, true
		}
	}
	return Entry{}, false
}

func (d *Directory) readEntry(id string) (storedEntry, error) {
	frame, err := d.fs.ReadFile(d.file(id + entrySuffix))
	if err != nil {
		return storedEntry{}, err
	}
	return parseStoredEntry(frame, id)
}

func parseEntry(frame []byte, id string) (Entry, error) {
	stored, err := parseStoredEntry(frame, id)
	return stored.Entry, err
}

func parseStoredEntry(frame []byte, id string) (storedEntry, error) {
	b, err := column.ReadFrame(frame, column.KindEntry)
	if err != nil {
		return storedEntry{}, err
	}
	var j entryJSON
	if err := json.Unmarshal(b, &j); err != nil {
		return storedEntry{}, fmt.Errorf("read catalogue entry: %w: %w", ErrCorrupt, err)
	}
	e := storedEntry{Entry: j.entry()}
	if e.ID != id {
		return storedEntry{}, fmt.Errorf("read catalogue entry: %w: it is that of table %q", ErrCorrupt, e.ID)
	}
	if err := CheckName(e.Name); err != nil && !e.Dropped && e.Of == "" {
		return storedEntry{}, fmt.Errorf("read catalogue entry: %w: %w", ErrCorrupt, err)
	}
	for _, old := range j.Supersedes {
		e.supersedes = append(e.supersedes, old.entry())
	}
	return e, nil
}

func (d *Directory) DeleteEntry(id string) error {
	if err := d.writable(); err != nil {
		return err
	}
	if !d.hasFile(id) { // the entry is in the pack
		d.RemoveValues(id)
	}
	if err := d.removeDurably(id + entrySuffix); err != nil {
		return d.poison(err)
	}
	d.forgetDrops(id)
	d.forgetEntryFiles(id)
	return nil
}

// hasFile reports whether the entry of a table has a file of its own.
func (d *Directory) hasFile(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hasEntryFile[id]
}

func (d *Directory) DiscardEntry(id string) {
	if d.writable() != nil || !d.hasFile(id) || d.syncCommitIndex() != nil || d.fs.Remove(d.file(id+entrySuffix)) != nil {
		return
	}
	d.forgetEntryFiles(id)
}

func (d *Directory) Orphans() []string { return d.orphans }

// damagedSuffix is added to the names of quarantined files.
const damagedSuffix = ".damaged"

func (d *Directory) Quarantine(id string) error {
	d.mu.Lock()
	files := d.packs[id]
	delete(d.packs, id)
	d.mu.Unlock()
	for _, f := range files {
		if err := d.fs.Rename(f, f+damagedSuffix); err != nil {
			return InFile(f, err)
		}
	}
	return InFile(d.path, d.fs.SyncDir(d.path))
}

func (d *Directory) RemoveValues(id string) {
	d.mu.Lock()
	files := d.packs[id]
	delete(d.packs, id)
	d.mu.Unlock()
	for _, f := range files {
		err := d.syncCommitIndex()
		if err == nil {
			err = d.fs.Remove(f)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			d.mu.Lock()
			d.leftovers[filepath.Base(f)] = true
			d.mu.Unlock()
		}
	}
}
