package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// hasHistory reports whether the committed table with a name keeps its versions.
func (n nameIndex) hasHistory(name string) bool { return n.versioned.Has(n.ids.Get(name)) }

// HasVersions reports whether any table has a history. It is for package engine.
func (m Snapshot) HasVersions() bool { return m.versioned.Len() > 0 }

// Versions returns the committed versions that had a name, of whichever tables. If no other table
// had it, they include those of the present one from before it got the name. For "" it returns the
// last version of each table with a history, also of the dropped ones. Versions is for package
// engine.
func (m Snapshot) Versions(name string) (all timetravel.Timeline) {
	own, inherited := m.Lookup(name).BaseID, false
	changed := changesByID(m.changed)
	for id := range m.versioned.All() {
		h := m.logged.Get(id).History
		if name != "" && id != own && !h.HasName(name) {
			continue
		}
		inherited = inherited || name != "" && id != own
		table := m.nameOf(id)
		if c := changed[id]; c != nil {
			table = c.Name
		}
		if name != "" && h.Len() > 0 {
			all = slices.Grow(all, h.Len()+1)
		}
		next := h.Present
		for v := range h.Versions {
			v.TableID, v.Table = id, table
			v.Thinned = next.Name == v.Name && next.Number > v.Number+1
			all, next = append(all, v), v
			if name == "" {
				break
			}
		}
	}
	if inherited {
		all = slices.DeleteFunc(all, func(v timetravel.Version) bool { return v.Name != name })
	}
	sorting.Sort(all, func(a, b timetravel.Version) int {
		return cmp.Or(a.Time.Compare(b.Time), strings.Compare(a.Name, b.Name))
	})
	return all
}

// TableAt opens one of the Versions of m, and returns the objects that its names meant. A
// transaction does not conflict with later changes of the table. The error may be ErrStaleSnapshot.
// TableAt is for package engine.
func (m Snapshot) TableAt(ctx context.Context, v timetravel.Version) (*Table, []timetravel.Object, error) {
	m.node.warnIfStale(ctx)
	present := m.logged.Get(v.TableID)
	state, err := m.node.revisions.of(present, present.RevisionOf(v.Number))
	if err != nil {
		return nil, nil, failTable("open", v.Name, err)
	}
	m.changed = changes{}
	t, err := m.openPieces(ctx, m.nameOf(v.TableID), state, pieceIDs(state))
	if err != nil {
		return nil, nil, failTable("open", v.Name, m.asConflict(v.Name, err))
	}
	t.name = v.Name
	return t, present.History.ObjectsOf(v.Number, m.objectsOf(ctx, m.nameOf(v.TableID))), nil
}

// Restore gives the table of v the rows of that version, a name, and the schema s with its rights.
// That must have the columns of the version. Another table with the name is dropped. Restore copies
// and checks no rows. It is for package engine.
func (tx *Tx) Restore(ctx context.Context, v timetravel.Version, name string, s Schema) error {
	return failTable("restore", name, tx.restore(ctx, v, name, storage.CloneSchema(s)))
}

func (tx *Tx) restore(ctx context.Context, v timetravel.Version, name string, s Schema) error {
	if err := cmp.Or(storage.CheckName(name), tx.LockSchema(ctx, name)); err != nil {
		return err
	} else if err := tx.Lock(ctx, v.Table); err != nil {
		return err
	}
	now, hasTail := tx.snapshot(), tx.HasTail(v.Table)
	present := now.logged.Get(v.TableID)
	revision := present.RevisionOf(v.Number)
	if revision == 0 || now.Lookup(v.Table).BaseID != v.TableID {
		return errChanged(v.Name)
	}
	old, err := tx.node.revisions.of(present, revision)
	if err != nil {
		return err
	}
	tx.guard.add(tx.node.conditionOf(ctx, name, s.Rights))
	err = tx.edit(ctx, v.Table, true, func(_ *Table, next *storage.TableState) error {
		next.NextIdentity, s.NextIdentity = max(next.NextIdentity, s.NextIdentity), 0
		next.Name, next.Schema, next.Chunks = name, &s, slices.Clone(old.Chunks)
		next.Loaded = old.Loaded
		next.SchemaVersion++
		next.OldestSchema = next.SchemaVersion // a running compaction must start again
		return nil
	})
	if err != nil || !hasTail {
		return err
	}
	return tx.noteLostTail(name)
}
