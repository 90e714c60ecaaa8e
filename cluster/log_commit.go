package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// record is a commit to the log.
type record struct {
	edits []storage.Edit
	reads []storage.Read // the versions of other tables
	notes versionNotes

	hasVersions bool // the new states have their histories already
}

// commitRecord commits the record that build returns, and makes it visible. This is the only way
// into the log, on one node and on many. mode is the logMode for which the caller has prepared.
// pieces are the new ones, by id. For a replicated log, withReplicas must have prepared them.
func (n *Node) commitRecord(ctx context.Context, mode logMode, pieces map[string]*stored, build func() (record, error)) error {
	if mode == replicatedLog && n.Snapshot().versioned.Len() > 0 {
		n.refreshClocks(ctx) // commitTime needs the clocks
	}
	n.change.Lock() // the lock orders a local commit among the changes of entries
	r, err := n.buildRecord(ctx, mode, build)
	if err == nil && mode == localLog {
		err = n.commitLocally(r.edits, pieces)
	}
	if err != nil {
		n.requireLog(n.hasLog())
	}
	n.change.Unlock()
	if err != nil || mode == localLog || len(r.edits) == 0 {
		return err
	}
	g, err := n.logGroup()
	if err != nil {
		return err
	}
	return g.Commit(ctx, storage.Proposal{Reads: r.reads, Record: storage.EncodeEdits(r.edits)})
}

func (n *Node) buildRecord(ctx context.Context, mode logMode, build func() (record, error)) (record, error) {
	n.requireLog(true) // no node without a log must join after logMode has looked
	switch {
	case n.tables == nil:
		return record{}, ErrClosed
	case ctx.Err() != nil:
		return record{}, ctx.Err()
	case mode == noLog || n.logMode() != mode:
		return record{}, fmt.Errorf("%w: %w", ErrConflict, errMembersChanged)
	}
	r, err := build()
	if err != nil {
		return r, err
	}
	r.notes.user = timetravel.UserOf(ctx)
	return r, n.addVersions(r)
}

// commitLocally is commitRecord for a node without peers. n.change must be held.
func (n *Node) commitLocally(edits []storage.Edit, pieces map[string]*stored) error {
	for i := range edits {
		edits[i].ApplyEffect(edits[i].Old)
	}
	state, err := n.backend.Commit(edits)
	if err != nil {
		return err
	}
	n.installState(state, pieces, edits...)
	return nil
}

// commitRevision is commitRecord for a compaction of a table. keepsOrder is false if it sorts rows.
func (n *Node) commitRevision(
	ctx context.Context, mode logMode, id string, keepsOrder bool, pieces map[string]*stored, build func() (record, error),
) error {
	name := n.nameOf(id)
	release, err := n.lockAtLeader(ctx, locks.Committing.Of(name))
	if err != nil {
		return err
	}
	defer release()
	return n.commitRecord(ctx, mode, pieces, func() (record, error) {
		if n.nameOf(id) != name {
			return record{}, errChanged(name)
		}
		r, err := build()
		for i := range r.edits {
			r.edits[i].Effect.KeepsOrder = keepsOrder
		}
		return r, err
	})
}

// mayHaveCommitted reports whether the files of a commit with an error must stay.
func mayHaveCommitted(err error) bool { return err == nil || errors.Is(err, ErrUnknownOutcome) }

// revise returns the edit that makes next the revision after old, which may be nil. The table keeps
// its version, so its rows must be the same.
func revise(old *storage.TableState, next storage.TableState) storage.Edit {
	next.Version, next.Revision = 0, 1
	if old != nil {
		next.Version, next.Revision = old.Version, old.Revision+1
	}
	return storage.Edit{ID: next.ID, Old: old, New: &next}
}

// changing is revise for a change. It also stamps the name, for the nodes that may rename the
// table without the log.
func (n *Node) changing(old *storage.TableState, next storage.TableState) storage.Edit {
	if n.net != nil || next.Entry.ID != "" {
		e, _ := n.entry(next.ID)
		if e.Named.Count == 0 && n.net != nil {
			e = n.stampEntry(Entry{ID: next.ID, Replaces: e.Replaces})
		} else if e.Name != next.Name {
			e.Named = n.nextStamp()
		}
		e.Name, e.View = "", ""
		next.Entry = e
	}
	edit := revise(old, next)
	edit.New.Version++
	return edit
}

// ending returns the edit that drops a table of a snapshot. If another table replaces it, the
// segments that the snapshot lacks are late.
func (n *Node) ending(mode logMode, in nameIndex, name string, replaced bool) storage.Edit {
	id := in.ids.Get(name)
	old := in.logged.Get(id)
	if in.hasHistory(name) && !names.Dropped.Has(name) {
		return n.hiding(old)
	} else if mode == localLog {
		return storage.Edit{ID: id, Old: old}
	}
	last := *cmp.Or(old, &storage.TableState{ID: id})
	last.Name, last.AdoptedRows = name, in.adopting(last.AdoptedRows, in.segments.Get(id))
	var by *storage.Supersession
	if e, _ := n.entry(id); replaced && storage.IsSupersedable(e) {
		by = &storage.Supersession{At: n.sharedTime(), Absent: n.absent()}
	}
	return n.changing(old, *last.Ended(by))
}

// adopting returns rows with those of some segments.
func (n nameIndex) adopting(rows storage.RowRanges, segments []string) storage.RowRanges {
	var more []storage.RowRange
	for _, id := range segments {
		more = append(more, n.origins.Get(id).Ranges(id, math.MaxInt64)...)
	}
	return rows.With(more...)
}

// catchUpWithName prepares a DROP, RENAME or replacement outside a transaction: the node then has
// the table that the majority has under the name. The error may be ErrNoMajority.
func (n *Node) catchUpWithName(ctx context.Context, name string) error {
	if !n.needsMajority(name) {
		return n.confirmIfPossible(ctx)
	}
	before := n.Snapshot()
	release, err := n.lockAtLeader(ctx, locks.Naming.Of(name))
	if err != nil {
		return err
	}
	release()
	if n.Snapshot().isReferenced(name, nil) && !before.isReferenced(name, nil) { // the caller has not seen it
		return errChanged(name)
	}
	return n.settleNames(ctx)
}

// changeName finds the route of a DROP, RENAME or replacement outside a transaction. If that is
// byLog, it commits the edits that f makes. On another route the caller must write the entries,
// unless there is an error.
func (n *Node) changeName(ctx context.Context, op operation, name string,
	f func(logMode, nameIndex) ([]storage.Edit, error)) (route, error) {
	err := n.catchUpWithName(ctx, name)
	if err == nil {
		err = n.checkGuard(ctx)
	}
	var limit task.RestartLimit
	for again := err == nil; again; again = errors.Is(err, ErrConflict) {
		if err := limit.Check(err); err != nil {
			return byLog, err
		}
		if way := n.routeOf(op, name, hasMajority); way != byLog {
			return way, nil
		} else if err = n.settleNames(ctx); err != nil {
			continue
		} else if err = n.pinNamesakes(ctx, name); err != nil {
			break
		}
		mode, notes := n.logMode(), n.Snapshot().notesOfName(ctx, name)
		err = n.commitRecord(ctx, mode, nil, func() (r record, err error) {
			r.notes = notes
			now := n.Snapshot()
			if n.routeOf(op, name, hasMajority) != byLog || now.unconfirmed[name] {
				return r, ErrConflict
			}
			r.edits, err = f(mode, now.nameIndex)
			return r, err
		})
	}
	if errors.Is(err, ErrNoMajority) && n.routeOf(op, name, noMajority) == byProvisional {
		return byProvisional, nil
	}
	return byLog, err
}

// pinNamesakes is pinRenamed for a table that is about to lose its name by a record.
func (n *Node) pinNamesakes(ctx context.Context, name string) error {
	e, _ := n.entry(n.Snapshot().ids.Get(name))
	if entries := n.pinRenamed(e); entries != nil && n.net != nil {
		return n.net.Announce(ctx, entries)
	}
	return nil
}

func (n nameIndex) isLogged(name string) bool { return n.logged.Get(n.ids.Get(name)) != nil }

// logged returns what the log says of a table, or nil.
func (n *Node) logged(id string) *storage.TableState {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.logged.Get(id)
}

// Logged returns the schemas of the tables in the log, by name, also of the dropped ones that have
// a history. The caller must not change them.
func (n *Node) Logged() map[string]*Schema {
	all, now := map[string]*Schema{}, n.Snapshot()
	for name, id := range now.ids.All() {
		if state := now.logged.Get(id); state != nil {
			all[name] = state.Schema
		}
	}
	return all
}
