package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// tableSnapshot takes the place of a transaction's snapshot for one table that it has locked:
//
//   - If the snapshot stays behind, it has the same rows in the table's present pieces.
//   - If the snapshot moves after each statement, it stays at the last query of the table. So a
//     DELETE after a copy spares the rows that were not copied.
//   - At the commit, it has the tail.
type tableSnapshot struct {
	nameIndex
	queried bool // see Snapshot.NoteQuery
	copied  bool // a statement that writes has queried the table
	grown   bool // a query has seen more rows than the first copy, or than an earlier query
}

// snapshotOf returns the snapshot on which tx builds its changes of a table. tx.mu must be held.
func (tx *Tx) snapshotOf(id string) nameIndex {
	if own := tx.tables[id]; own != nil {
		return own.nameIndex
	}
	return *tx.base
}

func (tx *Tx) setSnapshotOf(id string, to nameIndex) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.tables[id] = &tableSnapshot{nameIndex: to}
}

// idOf returns the id of the table with a name, or "".
func (m Snapshot) idOf(name string) string {
	if c := m.changed.Get(name); c != nil {
		return c.ID
	}
	return m.ids.Get(name)
}

// forWriting returns m for opening a locked table in order to write to it. The transaction does not
// come to depend on its rows.
func (m Snapshot) forWriting(name string) Snapshot {
	m.preview = true
	if m.tx == nil {
		return m
	}
	m.tx.mu.Lock()
	defer m.tx.mu.Unlock()
	if own := m.tx.tables[m.idOf(name)]; own != nil {
		m.nameIndex = own.nameIndex
	}
	return m
}

// forReading returns m for opening a table in a transaction. Unless m is a preview, later changes
// of the table see the same rows.
func (m Snapshot) forReading(name string) Snapshot {
	tx, id := m.tx, m.idOf(name)
	tx.mu.Lock()
	defer tx.mu.Unlock()
	switch own := tx.tables[id]; {
	case own == nil:
	case own.serial >= m.serial, id == tx.spared:
		m.nameIndex = own.nameIndex
	case !m.preview:
		own.grown = own.grown || tx.hasGrown(own.versionOf(id), m.nameIndex)
		own.nameIndex = m.nameIndex
	}
	return m
}

// NoteQuery says that a query has opened a table, in a transaction that calls Refresh. copies means
// that its statement writes. See SpareUnread. NoteQuery is for package engine.
func (m Snapshot) NoteQuery(name string, copies bool) {
	tx, id := m.tx, m.idOf(name)
	if tx == nil {
		return
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if !tx.locks.Has(locks.Changing.Of(name)) || id == tx.spared {
		return
	}
	own := cmp.Or(tx.tables[id], &tableSnapshot{nameIndex: m.nameIndex})
	tx.tables[id], own.queried = own, true
	delete(tx.unread, id)
	if copies && !own.copied {
		own.copied, own.grown = true, false
	}
}

// SpareUnread makes a locked table show only the rows of its last NoteQuery, until Refresh or the
// next call. It warns if that query has seen rows which an earlier one has not. SpareUnread is for
// package engine.
func (tx *Tx) SpareUnread(ctx context.Context, name string) {
	id := tx.snapshot().idOf(name)
	tx.mu.Lock()
	own := tx.tables[id]
	tx.spared = id
	if own == nil { // the change reads all rows
		delete(tx.unread, id)
	}
	grown := own != nil && own.grown
	tx.mu.Unlock()
	if grown {
		tx.warnOfUnread(ctx, name)
	}
}

// warnOfUnread warns a statement that removes values of a table, if the earlier statements of tx
// may have missed some of its rows.
func (tx *Tx) warnOfUnread(ctx context.Context, name string) {
	id := tx.snapshot().idOf(name)
	tx.mu.Lock()
	unread := tx.unread[id] || tx.tables[id] != nil && tx.tables[id].grown
	tx.mu.Unlock()
	if unread {
		tx.node.warn(ctx, "this statement also affects rows that others have added to "+name+" during the transaction: "+
			"if these were to be copied first, run ROLLBACK, and begin with LOCK TABLE")
	}
}

// usePresentPieces lets tx change a table that it has just locked, if its snapshot has stayed
// behind. The table keeps the rows of the snapshot, except those that retention has deleted.
func (tx *Tx) usePresentPieces(ctx context.Context, name string) error {
	n, own := tx.node, tx.snapshot().nameIndex
	was := own.readVersion(name)
	n.mu.RLock()
	latest := tx.latestLocked()
	segments, whole := n.catalogue.segmentsUpTo(was.id, was.watermark)
	n.mu.RUnlock()
	is := latest.readVersion(name)
	if was.isChangedIn(is) || was.state != is.state && is.state == nil {
		return errChanged(name)
	} else if was.id == "" {
		return nil
	}
	state, err := latest.withoutTail(ctx, was)
	if err != nil {
		return err
	}
	setOrDelete(&own.logged, was.id, state)
	isAdopted := func(id string) bool { return state != nil && state.HasAdopted(id, was.origins.Get(id)) }
	own.segments.Set(was.id, slices.DeleteFunc(slices.Clone(was.segments), isAdopted))
	if tx.begin() == localLog { // the commit will refer to the files of the segments
		if !whole {
			return errChanged(name)
		}
		own.segments.Set(was.id, segments)
		for _, id := range segments {
			setOrDelete(&own.origins, id, is.origins.Get(id))
		}
	}
	tx.setSnapshotOf(was.id, own)
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if name == tx.deferred {
		tx.rebase(own)
	}
	return nil
}

// withoutTail returns the state of a table in m, without the rows that an earlier version lacks.
func (m Snapshot) withoutTail(ctx context.Context, was readVersion) (*storage.TableState, error) {
	now := m.logged.Get(was.id)
	if now == was.state {
		return now, nil
	}
	t, err := m.openCommitted(ctx, was.id)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	earlier, state := was.withSegments(), *now
	seen, tail, err := splitTail(ctx, t, earlier)
	if err != nil || len(tail) == 0 {
		return now, err
	}
	state.TakeVersion(earlier)
	state.Revision, state.Vacuumed, state.Chunks, state.Loaded = 0, 0, seen, earlier.Loaded
	state.AdoptedRows, state.Adopted = now.AdoptedRows.Within(earlier.AdoptedRows), min(now.Adopted, earlier.Adopted)
	return &state, nil
}
