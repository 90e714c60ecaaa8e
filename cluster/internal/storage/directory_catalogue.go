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
	"github.com/eau2db/eau2/internal/task"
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
}

type stampJSON struct {
	Count uint64 `json:"count"`
	Node  string `json:"node"`
}

// frame returns the content of the file of an entry.
func (e Entry) frame() []byte {
	b, err := json.Marshal(entryJSON{
		ID: e.ID, Name: e.Name, Named: stampJSON(e.Named), Made: stampJSON(e.Made),
		Home: e.Home, Maker: e.Maker, Replicas: e.Replicas, Of: e.Of, From: e.From, Replaces: e.Replaces, View: e.View, Dropped: e.Dropped,
	})
	if err != nil {
		panic(err) // strings and numbers can always be written
	}
	return column.AppendFrame(nil, column.KindEntry, b)
}

// EntryDamage says why a table cannot have its name. Such a table has its id as its name, so that
// its rows can be read. Rename and Drop repair it.
type EntryDamage struct {
	Name string // also the name of another table; "" if the entry cannot be read
	File string // of the entry
	Err  error
}

// Catalogue returns the entries as they were when the directory was opened, or at the last
// Reload, and the tables whose entries are damaged, by id. The caller must not change them.
func (d *Directory) Catalogue() ([]Entry, map[string]EntryDamage) { return d.entries, d.damaged }

// syncConcurrency is the number of files that are synced concurrently.
const syncConcurrency = 16

// PutEntries is PutEntry for entries of other nodes. Many new files take little longer than one.
func (d *Directory) PutEntries(entries []Entry) error {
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
		return d.appendTombstones(dropped)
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
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range entries {
		d.hasEntryFile[e.ID] = true
	}
	return nil
}

func (d *Directory) PutEntry(e Entry) error {
	err := d.putEntry(e)
	if err == nil && e.Dropped {
		d.forgetDrops(e.ID)
	}
	return err
}

func (d *Directory) putEntry(e Entry) error {
	if err := d.writable(); err != nil {
		return err
	}
	file, frame := e.ID+entrySuffix, e.frame()
	d.mu.Lock()
	known, open, dropped := d.hasEntryFile[e.ID], d.pending[e.ID], d.tombstones[e.ID]
	delete(d.pending, e.ID)
	d.mu.Unlock()
	if dropped {
		return nil
	}
	if open != nil {
		return d.publishPack(e.ID, open, frame)
	}
	if known {
		changed, err := d.writeAtomically(file, frame)
		if err != nil && changed { // the old file or the new one may be there
			return d.poison(err)
		}
		return err
	}
	if err := d.addFile(file, frame); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hasEntryFile[e.ID] = true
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
func (d *Directory) readEntryIn(file string) (e Entry, id string, err error) {
	kind, id := Classify(file)
	switch {
	case kind == entrySuffix:
		e, err = d.readEntry(id)
	case kind == packSuffix && !d.hasEntryFile[id]:
		e, err = d.readPackEntry(file, id)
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

func (d *Directory) readEntry(id string) (Entry, error) {
	frame, err := d.fs.ReadFile(d.file(id + entrySuffix))
	if err != nil {
		return Entry{}, err
	}
	return parseEntry(frame, id)
}

func parseEntry(frame []byte, id string) (Entry, error) {
	b, err := column.ReadFrame(frame, column.KindEntry)
	if err != nil {
		return Entry{}, err
	}
	var j entryJSON
	if err := json.Unmarshal(b, &j); err != nil {
		return Entry{}, fmt.Errorf("read catalogue entry: %w: %w", ErrCorrupt, err)
	}
	e := Entry{
		ID: j.ID, Name: j.Name, Named: Stamp(j.Named), Made: Stamp(j.Made),
		Home: j.Home, Maker: j.Maker, Replicas: j.Replicas, Of: j.Of, From: j.From, Replaces: j.Replaces, View: j.View, Dropped: j.Dropped,
	}
	if e.ID != id {
		return Entry{}, fmt.Errorf("read catalogue entry: %w: it is that of table %q", ErrCorrupt, e.ID)
	}
	if err := CheckName(e.Name); err != nil && !e.Dropped && e.Of == "" {
		return Entry{}, fmt.Errorf("read catalogue entry: %w: %w", ErrCorrupt, err)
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
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.hasEntryFile, id)
	return nil
}

// hasFile reports whether the entry of a table has a file of its own.
func (d *Directory) hasFile(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hasEntryFile[id]
}

func (d *Directory) DiscardEntry(id string) {
	if d.writable() != nil || !d.hasFile(id) || d.fs.Remove(d.file(id+entrySuffix)) != nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.hasEntryFile, id)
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
		if err := d.fs.Remove(f); err != nil && !errors.Is(err, fs.ErrNotExist) {
			d.mu.Lock()
			d.leftovers[filepath.Base(f)] = true
			d.mu.Unlock()
		}
	}
}
