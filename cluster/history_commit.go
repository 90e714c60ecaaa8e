package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// versionNotes are what a transaction knows of the versions that it makes and ends, by table id.
type versionNotes struct {
	user    string
	made    map[string]timetravel.Version  // only Rows and Deleted
	objects map[string][]timetravel.Object // the objects of the versions that end
}

// addVersions gives the new states of r their histories. The log checks the revisions of the old
// states, so the proposer can decide on all of it.
func (n *Node) addVersions(r record) error {
	var at time.Time
	for _, e := range r.edits {
		if e.New == nil || r.hasVersions {
			continue
		} else if e.New.Schema.History == "" {
			e.New.History = nil
			continue
		}
		if at.IsZero() {
			at = n.commitTime(r.edits)
		}
		if err := n.addVersion(e, r.notes, at); err != nil {
			return failTable("commit to", e.New.Name, err)
		}
	}
	return nil
}

func (n *Node) addVersion(e storage.Edit, notes versionNotes, at time.Time) error {
	last := storage.HistoryOf(e.Old).Present
	takesName := last.Number == 0 || e.Old.Name != e.New.Name
	v, changes := notes.made[e.ID]
	if !changes && !takesName {
		return e.KeepVersion()
	}
	v.Name, v.Time, v.Number = e.New.Name, at, last.Number+1
	v.User = notes.user
	if names.Dropped.Has(v.Name) {
		v.Number, v.Deleted = last.Number, last.Rows
	} else if takesName {
		v.Number = max(v.Number, n.Snapshot().lastNumberOf(v.Name)+1)
	}
	if !changes {
		v.Rows = last.Rows - v.Deleted
	}
	return e.AddVersion(v, notes.objects[e.ID])
}

// maxCommitLead is by how much the time of a commit may be ahead of the clock, so that it comes
// after those of other tables. A version that is further ahead was made by a wrong clock.
const maxCommitLead = 10 * maxClockOffset

// commitTime returns the present time, or more if a commit has that already: clocks may differ.
func (n *Node) commitTime(edits []storage.Edit) time.Time {
	now := n.sharedTime()
	last := n.lastVersionBefore(now.Add(maxCommitLead)).UnixMicro()
	for _, e := range edits {
		last = max(last, storage.HistoryOf(e.Old).Present.Time.UnixMicro())
	}
	return time.UnixMicro(max(now.UnixMicro(), last+1)).UTC()
}

// lastVersionBefore returns the latest time of a table's present version that is before a limit.
func (n *Node) lastVersionBefore(limit time.Time) (last time.Time) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	if latest := time.UnixMicro(n.catalogue.lastVersion); latest.Before(limit) {
		return latest
	}
	for id := range n.catalogue.versioned.All() {
		if t := n.catalogue.logged.Get(id).History.Present.Time; t.After(last) && t.Before(limit) {
			last = t
		}
	}
	return last
}

// lastNumberOf returns the greatest number among the versions with a name, or 0.
func (n nameIndex) lastNumberOf(name string) (number uint64) {
	for id := range n.versioned.All() {
		h := n.logged.Get(id).History
		if !h.HasName(name) {
			continue
		}
		for v := range h.Versions {
			if v.Name == name {
				number = max(number, v.Number)
				break
			}
		}
	}
	return number
}

// hiding returns the edit that drops a table with a history. What stays has a name of its own, and
// neither rows nor columns, so that it depends on nothing.
func (n *Node) hiding(old *storage.TableState) storage.Edit {
	next := *old
	suffix := fmt.Sprintf("@dropped-%s-%d", old.ID, old.Version)
	next.Name = storage.WithSuffix(names.Dropped.Of(names.Show(old.Name)), suffix)
	next.Schema = &Schema{History: old.Schema.History, Rights: old.Schema.Rights}
	next.Chunks, next.Vacuumed = nil, old.Version+1
	next.SchemaVersion++
	next.OldestSchema = next.SchemaVersion
	return n.changing(old, next)
}

// versionNotes returns the notes for the commit of tx.
func (tx *Tx) versionNotes(ctx context.Context) (notes versionNotes, _ error) {
	if tx.compacts {
		return notes, nil
	}
	now := tx.snapshot()
	for name, c := range now.changed.All() {
		if c == nil || c.Schema.History == "" || c.Vacuumed > c.Version { // Vacuum makes no version
			continue
		}
		t, err := now.forWriting(name).Table(ctx, name)
		if err != nil {
			return notes, err
		}
		if notes.made == nil {
			notes.made = map[string]timetravel.Version{}
		}
		notes.made[c.ID] = timetravel.Version{Rows: t.Rows(), Deleted: t.asVersion().deletedSince(c.base)}
		_ = t.Release() // tx or the node holds its pieces
	}
	notes.objects = now.endingObjects(ctx)
	return notes, nil
}

// deletedSince returns the timetravel.Version.Deleted of l, after a state that may be nil.
func (l *layout) deletedSince(old *storage.TableState) int64 {
	rows := storage.HistoryOf(old).Present.Rows
	if rows == 0 || l.state == nil || dropsColumn(old.Schema, l.state.Schema) {
		return rows
	}
	before := make(map[chunkKey]*storage.Chunk, len(old.Chunks))
	for i, c := range old.Chunks {
		before[chunkKeyOf(c)] = &old.Chunks[i]
	}
	for i, c := range l.state.Chunks {
		if was := before[chunkKeyOf(c)]; was != nil && samePatches(*was, c) {
			restored := was.Deleted.CountBeyond(c.Deleted)
			rows -= int64(l.liveRows(l.chunks[i]) - restored)
		}
	}
	return max(rows, 0)
}

func dropsColumn(old, next *Schema) bool {
	return old != next && slices.ContainsFunc(old.Columns, func(was Column) bool {
		return !slices.ContainsFunc(next.Columns, func(c Column) bool { return c.ID == was.ID })
	})
}
