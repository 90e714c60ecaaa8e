package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// A table may enter the log while entries replace or rename it, and entries drop it if full disks
// stall the log. These override the log at once, on each node that gets them. A later record says
// the same.

// applyOverrides removes the tables of the log that an entry has dropped. n.change must be held.
func (n *Node) applyOverrides() {
	var drops []storage.Edit
	n.mu.RLock()
	c := &n.catalogue
	for id := range c.overridden {
		if e, _ := c.entries.Get(id); c.logged.Has(id) && (e.Dropped || c.obsolete[id]) {
			drops = append(drops, storage.Edit{ID: id, Old: c.logged.Get(id)})
		}
	}
	n.mu.RUnlock()
	if drops != nil && (!n.commitsAlone() || n.commitLocally(drops, nil) != nil) {
		n.installState(n.catalogue.state, nil)
	}
}

// loggedEntry is a table of the log, with the entry that is in force.
type loggedEntry struct {
	*storage.TableState
	entry Entry
	name  string // the name that the table has now
}

// findLogged returns the tables of the log that f accepts, dropped ones too.
func (n *Node) findLogged(f func(*storage.TableState, Entry) bool) (found []loggedEntry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for id, t := range n.catalogue.state.Tables.All() {
		if e, _ := n.catalogue.entries.Get(id); f(t, e) {
			found = append(found, loggedEntry{t, e, n.catalogue.name(id)})
		}
	}
	return found
}

// findOverridden returns the tables of the log that an entry has dropped, replaced or renamed.
func (n *Node) findOverridden() (found []loggedEntry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	c := &n.catalogue
	for id := range c.overridden {
		t := c.state.Tables.Get(id)
		if e, _ := c.entries.Get(id); !t.HasEnded() && t.OverriddenBy(e) {
			found = append(found, loggedEntry{t, e, c.name(id)})
		}
	}
	return found
}

// reconcile commits what entries have done to the tables of the log.
func (n *Node) reconcile(ctx context.Context) error {
	for n.findOverridden() != nil {
		before := n.backend.State()
		err := n.commitOverrides(ctx, n.findOverridden)
		if !errors.Is(err, ErrConflict) || n.backend.State() == before {
			return err
		}
	}
	return nil
}

// commitOverrides commits a record that says of some tables what their entries say.
func (n *Node) commitOverrides(ctx context.Context, tables func() []loggedEntry) error {
	mode := n.logMode()
	return n.commitRecord(ctx, mode, nil, func() (r record, _ error) {
		for _, t := range tables() {
			r.edits = n.appendReconciling(ctx, r.edits, mode, t)
		}
		return r, nil
	})
}

// appendReconciling appends the edits for one table. If a replacement has missed commits, the table
// stays as NAME@recovered.
func (n *Node) appendReconciling(ctx context.Context, edits []storage.Edit, mode logMode, t loggedEntry) []storage.Edit {
	next := *t.TableState
	switch {
	case t.entry.Dropped && mode == localLog:
		return append(edits, storage.Edit{ID: t.ID, Old: t.TableState})
	case t.entry.Dropped:
		return append(edits, n.changing(t.TableState, *t.Ended(nil)))
	case !storage.IsSuperseded(t.entry):
		next.Name = t.name
		edit := n.changing(t.TableState, next)
		if t.name == t.entry.Name { // a provisional change that is still to come refers to this version
			edit.New.Entry.Named = t.entry.Named
		}
		return append(edits, edit)
	}
	by := storage.ParseMark(t.entry.View).Supersession()
	next.Name = strings.TrimSuffix(t.entry.Name, storage.SupersededSuffix)
	edits = append(edits, n.changing(t.TableState, *next.Ended(by)))
	if t.Version <= by.Version {
		return edits
	}
	schema, first := storage.CloneSchema(*t.Schema), storage.WithSuffix(next.Name, recoveredSuffix)
	schema.Enforced, schema.Retain, schema.RetainBy = false, "", "" // the table must take late rows, and keep all
	schema.Strict, schema.Checks, schema.ForeignKeys, schema.Indexes = false, nil, nil, nil
	schema.History = ""
	for col := range schema.Columns {
		schema.Columns[col].Identity = NoIdentity
	}
	kept := storage.TableState{ID: n.tableID(ctx), Name: first, Schema: &schema, LastColumn: t.LastColumn, Chunks: t.Chunks}
	kept.Loaded = t.Loaded
	taken := func(e storage.Edit) bool { return e.New != nil && e.New.Name == kept.Name }
	for number := 2; n.Snapshot().Has(kept.Name) || slices.ContainsFunc(edits, taken); number++ {
		kept.Name = fmt.Sprint(first, number)
	}
	return append(edits, n.changing(nil, kept))
}

// tidyLog lets the leader reconcile the log, and remove the dropped tables from it once all nodes
// have their tombstones.
func (n *Node) tidyLog(ctx context.Context) error {
	if !n.hasLog() || n.LogStatus().Role != RoleLeader {
		return nil
	}
	if err := n.reconcile(ctx); err != nil {
		return err
	}
	var r record
	var tombstones []Entry
	for _, t := range n.findLogged(func(t *storage.TableState, e Entry) bool { return t.HasEnded() && e.Dropped }) {
		r.edits = append(r.edits, storage.Edit{ID: t.ID, Old: t.TableState, Release: true})
		tombstones = append(tombstones, t.entry)
	}
	if tombstones == nil {
		return nil
	}
	if err := n.net.Announce(ctx, tombstones); err != nil || len(n.missing()) > 0 && len(tombstones) < maxEnded {
		return err
	}
	return n.commitRecord(ctx, n.logMode(), nil, func() (record, error) { return r, nil })
}

// maxEnded is how many dropped tables the log remembers for a node that is away. Of others, that
// node hears only by gossip, which may take a moment longer.
const maxEnded = 256

// gossips reports whether other nodes need the entry with an id from this one: it is in the
// catalogue, and says more than the log.
func (c *catalogue) gossips(id string) bool {
	e, live := c.live()[id]
	return live && (c.logged.Get(id) == nil || c.logged.Get(id).OverriddenBy(e))
}
