package cluster

import (
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Apart from deadlocks, a transaction that writes conflicts only if, since its snapshot,
//
//  1. a table that it uses had a change or a new definition (checkReads),
//  2. a table that it has read was written by one who had read a table that it writes (checkSkew),
//  3. or it drops or replaces a table with a tail, or drops a column of it (tx_tail.go).
//
// Appends and retention do not count for the first rule.

func errChanged(name string) error {
	return fmt.Errorf("%w: table %s has changed since the transaction read it", ErrConflict, name)
}

func errSkew(name string) error {
	return fmt.Errorf("%w: table %s has changed since the transaction read it, "+
		"by a statement that has read a table which the transaction writes", ErrConflict, name)
}

func errTail(name string) error {
	return fmt.Errorf("%w: table %s has changed since the transaction read it, and its new rows would be lost: "+
		"begin with LOCK TABLE to keep inserts out", ErrConflict, name)
}

// isChangedIn reports whether more than appends, retention and compactions lead from v to now.
func (v readVersion) isChangedIn(now readVersion) bool {
	return v.id != now.id || v.commit != now.commit || now.state.ChangedSince(v.version)
}

// isSkewedIn reports whether a writer between v and now has read one of some tables, by id.
func (v readVersion) isSkewedIn(now readVersion, written map[string]bool) bool {
	since := v.version
	if now.id != v.id {
		since = 0
	}
	isWritten := func(id string) bool { return written[id] || id == storage.AnyTable && len(written) > 0 }
	return slices.ContainsFunc(now.state.ReadsSince(since), isWritten)
}

// checkReads applies the first rule. tx.mu must be held.
func (tx *Tx) checkReads(now nameIndex) error {
	for name, v := range tx.read {
		if v.isChangedIn(now.readVersion(name)) && !tx.canRebase(name, now) {
			return errChanged(name)
		}
	}
	if c := tx.changed.Get(tx.deferred); c != nil {
		_, err := c.loadedWith(now.logged.Get(c.ID))
		return err
	}
	return nil
}

// checkSkew applies the second rule. tx.mu must be held.
func (tx *Tx) checkSkew(now nameIndex) error {
	written := map[string]bool{}
	for name := range tx.changed.All() {
		if id := now.ids.Get(name); id != "" {
			written[id] = true
		}
	}
	for name, v := range tx.dependencies() {
		if v.isSkewedIn(now.readVersion(name), written) {
			return errSkew(name)
		}
	}
	return nil
}

// dependencies returns the tables whose rows count for the second rule, by name. tx.mu must be
// held.
func (tx *Tx) dependencies() map[string]readVersion {
	all := map[string]readVersion{}
	maps.Copy(all, tx.sources)
	for name, v := range tx.read {
		if v.observed && v.id != "" && names.Table.Has(name) {
			all[name] = v
		}
	}
	return all
}

// readsBeside returns the storage.Effect.Reads for the table with an id.
func readsBeside(dependencies map[string]readVersion, id string) (ids []string) {
	if len(dependencies) > storage.MaxReads {
		return []string{storage.AnyTable}
	}
	for _, v := range dependencies {
		if v.id != id {
			ids = append(ids, v.id)
		}
	}
	slices.Sort(ids)
	return ids
}

// NoteSource says that the rows which the transaction of m appends are made from a table that it
// has opened with Peek. It stays an append, and conflicts only with a writer of that table who has
// read its target. NoteSource is for package engine.
func (m Snapshot) NoteSource(name string) {
	tx := m.tx
	if tx == nil || !names.Table.Has(name) || names.IsTemp(names.SchemaOf(name)) {
		return
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if _, known := tx.sources[name]; !known {
		tx.sources[name] = m.readVersion(name)
	}
}
