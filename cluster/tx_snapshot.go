package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/immutable"
)

// A transaction sees all tables as they were at one moment. That moment moves forward when the
// transaction takes a lock, or at Refresh, but only if all that it has read is still the same then.
// Plain appends take no lock and cause no conflict: a transaction that has read a table without
// their rows comes before them, and so its snapshot stays where it is.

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

func (n nameIndex) readVersion(name string) readVersion {
	id := n.ids.Get(name)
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

// lacksAdopted reports whether a compaction has adopted appended rows that v does not have. now is
// the present state of the table, and may be nil.
func (v readVersion) lacksAdopted(now *storage.TableState) bool {
	isRevised := now != nil && v.state != nil && now != v.state
	if !isRevised || now.Version != v.version {
		return false
	}
	seen := nameIndex{origins: v.origins}.adopting(v.state.AdoptedRows, v.segments)
	return now.Adopted > max(v.state.Adopted, v.watermark) || !seen.ContainsAll(now.AdoptedRows)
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
		_ = tx.advance("") // tx has read nothing that could conflict
		return tx.snapshot()
	}
	return Snapshot{node: tx.node, nameIndex: *base, tx: tx, changed: changed}
}

// Preview returns the catalogue as the next statement of tx would see it, after a Lock if locks is
// set. It is for looking at the columns of tables: tx does not come to depend on them.
func (tx *Tx) Preview(locks bool) Snapshot {
	now := tx.node.Snapshot()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.base != nil && !locks {
		now.nameIndex, now.tx = *tx.base, tx
	}
	now.preview = true
	if tx.changed.Len() > 0 {
		now.changed, now.tx = tx.changed, tx
	}
	return now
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
	if tx.begin() != localLog {
		return tx.advance(locking)
	}
	for _, name := range tx.mayBeMerging(locking) {
		release, err := tx.node.locks.lock(ctx, lockCompacting+name)
		if err != nil {
			return err
		}
		defer release()
	}
	return tx.advance(locking)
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
	return tx.locks[lockChanging+name] != nil || tx.locks[sharing+lockDeferring+name] != nil
}

// advance moves the snapshot forward, if it can. The tables that tx has read must be unchanged. If
// the snapshot stays, so must be the table that tx is locking, unless that name is "".
func (tx *Tx) advance(locking string) error {
	n := tx.node
	n.mu.Lock()
	defer n.mu.Unlock()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		return errTxEnded
	}
	next := n.catalogue.nameIndex
	if tx.base != nil && tx.base.serial == next.serial { // tx may have read thousands of tables
		return nil
	}
	if err := tx.checkReads(next); err != nil {
		return err
	}
	if tx.base == nil || !tx.missesAppends(next) {
		for name, v := range tx.read {
			v.missed = v.missed || v.everObserved && tx.hasGrown(v, next)
			v.segments, v.watermark, v.origins = next.segments.Get(v.id), next.watermarks.Get(v.id), next.origins
			v.state = next.logged.Get(v.id)
			tx.read[name] = v
		}
	} else if stays, unchanged := tx.withPresentPieces(*tx.base, locking); unchanged {
		next = stays
	} else {
		return errChanged(locking)
	}
	tx.rebase(next)
	tx.base, tx.births = &next, n.births.Load()
	n.transactions[tx] = true
	return nil
}

// missesAppends reports whether now has rows of plain appends that tx must not see. n.mu and tx.mu
// must be held.
func (tx *Tx) missesAppends(now nameIndex) bool {
	for name, v := range tx.read {
		if tx.hasGrown(v, now) && (v.observed || !tx.takesAppends(name, v, now)) {
			return true
		}
	}
	return false
}

// hasGrown reports whether a table may have got plain appends since the version v.
func (tx *Tx) hasGrown(v readVersion, now nameIndex) bool {
	if v.lacksAdopted(now.logged.Get(v.id)) {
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

// checkSeenAll returns an error if a locked table has got rows since tx last read it. A client that
// drops or replaces the table then would lose rows of which it has no copy.
func (tx *Tx) checkSeenAll(name string) error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.read[name].missed {
		return errChanged(name)
	}
	return nil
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
	return !tx.exclusive[name] || tx.mode == replicatedLog || len(difference(v.segments, now.segments.Get(v.id))) == 0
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

// withPresentPieces returns an earlier snapshot in which a table has the same rows, but in the
// pieces that compaction has made of them, so that a transaction can commit a change of it.
// unchanged is false if the table has another version now, or if these pieces have later rows, too.
// name may be "". n.mu and tx.mu must be held.
func (tx *Tx) withPresentPieces(earlier nameIndex, name string) (_ nameIndex, unchanged bool) {
	n, was := tx.node, earlier.readVersion(name)
	state := n.catalogue.logged.Get(was.id)
	if !was.same(n.catalogue.readVersion(name)) || was.lacksAdopted(state) {
		return earlier, false
	}
	setOrDelete(&earlier.logged, was.id, state)
	isAdopted := func(id string) bool { return state != nil && state.HasAdopted(id, was.origins.Get(id)) }
	if slices.ContainsFunc(was.segments, isAdopted) {
		earlier.segments.Set(was.id, slices.DeleteFunc(slices.Clone(was.segments), isAdopted))
	}
	if was.id == "" || tx.mode != localLog {
		return earlier, true
	}
	segments, whole := n.catalogue.segmentsUpTo(was.id, was.watermark)
	earlier.segments.Set(was.id, segments)
	for _, id := range segments {
		setOrDelete(&earlier.origins, id, n.catalogue.origins.Get(id))
	}
	return earlier, whole
}

// checkReads returns an error if a table that tx has read has changed, other than by plain appends.
// tx.mu must be held.
func (tx *Tx) checkReads(now nameIndex) error {
	for name, v := range tx.read {
		if !v.same(now.readVersion(name)) && !tx.canRebase(name, now) {
			return errChanged(name)
		}
	}
	return nil
}

func errChanged(name string) error {
	return fmt.Errorf("%w: table %s has changed since the transaction read it", ErrConflict, name)
}
