package cluster

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/immutable"
)

// A transaction sees all tables as they were at one moment. That moment moves forward when the
// transaction takes a lock, or at Refresh, but only if all that it has read is still the same then.
// A transaction that has read a table comes before the appends and the retention that it has
// missed, and so its snapshot stays where it is.

// readVersion is what a snapshot has under a name.
type readVersion struct {
	id        string // "" if there is no such table
	version   uint64 // see storage.TableState; 0 if the table is not in the log
	commit    uint64 // see nameIndex.commits
	watermark uint64 // see nameIndex.watermarks
	state     *storage.TableState
	segments  []string
	origins   immutable.Map[*storage.Origin]
	observed  bool // the transaction depends on the rows, and has not only locked the table

	// For a locked table, across Refresh:
	everObserved bool
	missed       bool // the snapshot has got rows since it was last observed
}

func (n nameIndex) readVersion(name string) readVersion { return n.versionOf(n.ids.Get(name)) }

func (n nameIndex) versionOf(id string) readVersion {
	v := readVersion{
		id: id, commit: n.commits.Get(id), watermark: n.watermarks.Get(id),
		segments: n.segments.Get(id), origins: n.origins,
	}
	if state := n.logged.Get(id); state != nil {
		v.version, v.state = state.Version, state
	}
	return v
}

// same reports whether two versions differ at most by plain appends and compactions.
func (v readVersion) same(w readVersion) bool {
	return v.id == w.id && v.version == w.version && v.commit == w.commit
}

// withSegments returns a state that accounts for the same appended rows as v. It is not for
// reading.
func (v readVersion) withSegments() *storage.TableState {
	state := *cmp.Or(v.state, &storage.TableState{})
	state.AdoptedRows = nameIndex{origins: v.origins}.adopting(state.AdoptedRows, v.segments)
	state.Adopted = max(state.Adopted, v.watermark)
	return &state
}

// isBehind reports whether a later state of the table, which may be nil, has other rows than v.
func (v readVersion) isBehind(now *storage.TableState) bool {
	if now == nil || now == v.state {
		return false
	} else if now.Version != v.version {
		return true
	}
	seen := v.withSegments()
	return now.Adopted > seen.Adopted || !seen.AdoptedRows.ContainsAll(now.AdoptedRows)
}

// snapshot returns the catalogue as tx sees it. After its end, that is what everybody sees.
func (tx *Tx) snapshot() Snapshot {
	tx.mu.Lock()
	base, changed, ended := tx.base, tx.changed, tx.ended
	tx.mu.Unlock()
	switch {
	case ended:
		return tx.node.Snapshot()
	case base == nil:
		_ = tx.advance() // tx has read nothing that could conflict
		return tx.snapshot()
	}
	return Snapshot{node: tx.node, nameIndex: *base, tx: tx, changed: changed}
}

// latest returns the present catalogue with the changes of tx, which retains its pieces.
func (tx *Tx) latest() Snapshot {
	tx.node.mu.RLock()
	defer tx.node.mu.RUnlock()
	return tx.latestLocked()
}

// latestLocked is latest for the holder of n.mu.
func (tx *Tx) latestLocked() Snapshot {
	n := tx.node
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.births = n.births.Load()
	return Snapshot{node: n, nameIndex: n.catalogue.nameIndex, tx: tx, changed: tx.changed, preview: true, isLatest: true}
}

// Preview returns the catalogue as the next statement of tx would see it, after a Lock if locks is
// set. It is for looking at the columns of tables: tx does not come to depend on them.
func (tx *Tx) Preview(locks bool) Snapshot {
	tx.mu.Lock()
	base, changed := tx.base, tx.changed
	tx.mu.Unlock()
	switch {
	case base != nil && !locks:
		return Snapshot{node: tx.node, nameIndex: *base, tx: tx, changed: changed, preview: true}
	case changed.Len() > 0:
		return tx.latest()
	}
	return tx.node.Snapshot()
}

// noteRead notes that tx depends on what a snapshot has under a name: on the version of the table,
// and if observed is set, on its plain appends, too.
func (tx *Tx) noteRead(in nameIndex, name string, observed bool) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if v, known := tx.read[name]; known && (v.observed || !observed) {
		return
	}
	v := in.readVersion(name)
	v.observed, v.everObserved = observed, observed
	tx.newlyRead = append(tx.newlyRead, name)
	tx.read[name] = v
}

// advanceLocked is advance for a transaction that has locks, or takes that of the name locking. It
// waits for the merges that are under way, which might remove segments of the new snapshot. Later
// merges spare them. In a cluster they cannot; see Tx.flush.
func (tx *Tx) advanceLocked(ctx context.Context, locking string) error {
	var merges locks.Holder
	defer merges.Release()
	if tx.begin() == localLog {
		for _, name := range tx.mayBeMerging(locking) {
			l := locks.Compacting.Of(name)
			release, err := tx.node.lockHere(ctx, l)
			if err != nil {
				return err
			}
			merges.Add(l, release)
		}
	}
	moved, err := tx.tryAdvance()
	if moved || err != nil || locking == "" || tx.locks.Has(locks.Changing.Of(locking)) {
		return err
	}
	return tx.usePresentPieces(ctx, locking)
}

// mayBeMerging returns the name locking, unless it is "", and those of the other locked tables that
// have segments.
func (tx *Tx) mayBeMerging(locking string) (names []string) {
	now := tx.node.Snapshot()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if locking != "" {
		names = append(names, locking)
	}
	add := func(name string) {
		if now.segments.Has(tx.read[name].id) && name != locking && tx.hasLocked(name) {
			names = append(names, name)
		}
	}
	if len(tx.read) <= now.segments.Len() { // either may be large
		for name := range tx.read {
			add(name)
		}
	} else {
		for id := range now.segments.All() {
			add(now.nameOf(id))
		}
	}
	return names
}

// hasLocked reports whether tx has the write lock of a name, or has deferred it. tx.mu must be
// held.
func (tx *Tx) hasLocked(name string) bool {
	return tx.locks.Has(locks.Changing.Of(name)) || tx.locks.Has(locks.Deferring.Shared(name)) || name == tx.deferred
}

// advance moves the snapshot forward, unless a table that tx has read was written. The error is
// ErrConflict if that was a change.
func (tx *Tx) advance() error {
	_, err := tx.tryAdvance()
	return err
}

// tryAdvance is advance, and reports whether the snapshot is the latest one.
func (tx *Tx) tryAdvance() (moved bool, _ error) {
	n := tx.node
	n.mu.Lock()
	defer n.mu.Unlock()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		return false, errTxEnded
	}
	next := n.catalogue.nameIndex
	if tx.base != nil && tx.base.serial == next.serial { // tx may have read thousands of tables
		return true, nil
	}
	if err := tx.checkReads(next); err != nil || tx.base != nil && tx.missesAppends(next) {
		return false, err
	}
	tx.rebase(next)
	for name, was := range tx.read {
		is := next.readVersion(name)
		is.observed, is.everObserved = was.observed, was.everObserved
		is.missed = was.missed || was.everObserved && (was.id != is.id || tx.hasGrown(was, next))
		tx.read[name] = is
		if is.missed {
			tx.unread[is.id] = true
		}
	}
	maps.DeleteFunc(tx.tables, func(_ string, own *tableSnapshot) bool { return !own.queried })
	tx.base, tx.births = &next, n.births.Load()
	n.transactions[tx] = true
	return true, nil
}

// missesAppends reports whether now has writes that tx must not see. n.mu and tx.mu must
// be held.
func (tx *Tx) missesAppends(now nameIndex) bool {
	for name, v := range tx.read {
		if tx.hasGrown(v, now) && (v.observed || !tx.takesAppends(name, v, now)) {
			return true
		}
	}
	return false
}

// hasGrown reports whether a table may have been written since the version v.
func (tx *Tx) hasGrown(v readVersion, now nameIndex) bool {
	if v.isBehind(now.logged.Get(v.id)) {
		return true
	}
	if tx.mode == localLog {
		return v.watermark < now.watermarks.Get(v.id)
	}
	// The segments of other nodes do not arrive in the order of their stamps.
	added := difference(now.segments.Get(v.id), v.segments)
	if len(added) == 0 || tx.mode == noLog {
		return len(added) > 0
	}
	var seen storage.TableState
	if state := now.logged.Get(v.id); state != nil {
		seen.AdoptedRows = state.AdoptedRows
	}
	seen.AdoptedRows = nameIndex{origins: v.origins}.adopting(seen.AdoptedRows, v.segments)
	return slices.ContainsFunc(added, func(id string) bool { return !seen.HasAdopted(id, now.origins.Get(id)) })
}

// takesAppends reports whether the present segments of a table fit what tx has made of it. v is
// the version in its snapshot. tx.mu must be held.
func (tx *Tx) takesAppends(name string, v readVersion, now nameIndex) bool {
	c := tx.changed.Get(name)
	switch {
	case !tx.changed.Has(name), tx.canRebase(name, now):
		return true
	case c == nil || c.ID != v.id || c.SchemaVersion != schemaVersion(now.logged.Get(v.id)):
		return false
	}
	// It may have deleted rows of segments that are merged by now.
	return !tx.exclusive[name] || tx.mode != noLog || len(difference(v.segments, now.segments.Get(v.id))) == 0
}

// difference returns the ids of a that b lacks.
func difference(a, b []string) []string {
	if len(b) <= len(a) && slices.Equal(a[:len(b)], b) {
		return a[len(b):]
	}
	has := make(map[string]bool, len(b))
	for _, id := range b {
		has[id] = true
	}
	return slices.DeleteFunc(slices.Clone(a), func(id string) bool { return has[id] })
}
