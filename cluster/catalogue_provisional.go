package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Without a majority a node cannot know what has become of a table. So its DROP, RENAME or
// replacement is provisional: it changes which name stands for which table, and nothing else, until
// a node with a majority confirms or rejects it (catalogue_provisional_confirm.go).

// provisionalChange is a provisional change in the catalogue.
type provisionalChange struct {
	storage.Provisional
	entry   Entry
	applies bool // the table still has its name and no history, and no foreign key refers to it
}

// ids returns those of the entries that must travel together. The successor comes first: without
// it, a replacement would look like a DROP.
func (p provisionalChange) ids() []string { return []string{p.Successor, p.Next.ID, p.entry.ID} }

// resolveProvisional applies the provisional changes among the entries, in their order.
func (c *catalogue) resolveProvisional() {
	var entries []Entry
	for id := range storage.ProvisionalIDs(&c.entries) {
		if !c.obsolete[id] {
			entries = append(entries, c.live()[id])
		}
	}
	parsed := c.provisional
	c.provisional, c.overlay, c.unconfirmed = nil, nil, nil
	if entries == nil {
		return
	}
	sorting.Sort(entries, compareAge)
	ending := map[string]bool{}
	for i, e := range entries {
		p := provisionalChange{entry: e}
		if i < len(parsed) && parsed[i].entry == e { // each INSERT comes here
			p.Provisional = parsed[i].Provisional
		} else {
			p.Provisional = storage.ProvisionalOf(e)
		}
		ending[p.Next.ID] = ending[p.Next.ID] || !storage.HasValues(p.Next)
		c.provisional = append(c.provisional, p)
	}
	c.overlay, c.unconfirmed = map[string]Entry{}, map[string]bool{}
	for i := range c.provisional {
		p := &c.provisional[i]
		e := c.effective(p.Next.ID)
		exists := e.ID != "" && storage.HasValues(e)
		needsMajority := c.versioned.Has(e.ID) || c.isReferenced(p.Name, ending)
		p.applies = exists && e.Named == p.Named && !needsMajority
		if p.applies {
			next := p.Next
			next.View = cmp.Or(next.View, e.View)
			c.overlay[e.ID] = Merge(next, next)
			c.unconfirmed[p.Name], c.unconfirmed[p.Next.Name] = true, true
		}
	}
}

// hasFinalName reports whether the name of a table depends on no provisional change.
func (c *catalogue) hasFinalName(id string) bool {
	_, changed := c.overlay[id]
	return !changed && !slices.ContainsFunc(c.provisional, func(p provisionalChange) bool { return p.Successor == id })
}

// effective returns the entry of a live table after the provisional changes, or else a zero one.
func (c *catalogue) effective(id string) Entry {
	if e, changed := c.overlay[id]; changed {
		return e
	}
	return c.live()[id]
}

func (n *Node) effective(id string) Entry {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.catalogue.effective(id)
}

// provisionalEnd returns the entries that drop or replace the table with an id provisionally.
// successor and replacement may be empty.
func (n *Node) provisionalEnd(ctx context.Context, id, successor string, replacement *Replacement) []Entry {
	if e := n.effective(id); storage.IsSupersedable(e) { // the table may have rows that this node has not seen
		return n.provisionally(ctx, n.supersede(ctx, e, replacement), successor)
	}
	return n.provisionally(ctx, Entry{ID: id, Dropped: true}, successor)
}

// provisionally returns the entries that make next the entry of its table provisionally.
func (n *Node) provisionally(ctx context.Context, next Entry, successor string) (entries []Entry) {
	name := n.nameOf(next.ID)
	text := "there is no majority, so the change of " + name + " is provisional: " +
		"it is undone if the nodes that are away have renamed " + name + ", or made something depend on it"
	if storage.IsSuperseded(next) {
		text += "; rows that it has missed will be in " + name + recoveredSuffix
	}
	n.warn(ctx, text)
	for _, next := range append(n.pinRenamed(n.effective(next.ID)), next) {
		if !storage.IsSuperseded(next) {
			next.View = "" // the view stays, and may be too long
		}
		p := storage.Provisional{Next: next, Name: n.nameOf(next.ID), Named: n.effective(next.ID).Named}
		p.Successor = successor
		p.Views = n.dependentsOf(ctx, p.Name)
		entries = append(entries, p.Entry(n.tableID(ctx), n.nextStamp()))
	}
	return entries
}

// dependentsOf returns the ids of the objects that refer to the name of a table, which a
// provisional change may have removed.
func (n *Node) dependentsOf(ctx context.Context, table string) (ids []string) {
	if names.Macro.Has(table) { // its callers do not prevent a DROP
		return nil
	}
	now, needs, uses := n.Snapshot(), n.hooks.Needs, n.hooks.Uses
	isTable := func(name string) bool { return strings.EqualFold(name, table) }
	for _, l := range now.List() {
		if l.View == "" && now.LoggedSchema(l.Name) == nil { // a plain table refers to no other
			continue
		}
		isView := l.View != "" && names.Table.Has(l.Name)
		if needs != nil && slices.ContainsFunc(needs(ctx, now, l.Name), isTable) || uses != nil && isView && uses(l.View, table) {
			ids = append(ids, l.BaseID)
		}
	}
	return ids
}

func (n *Node) dropProvisionally(ctx context.Context, name string) error {
	s, err := n.find(name)
	if err != nil {
		return err
	}
	return storage.WithCleanup(n.announceEntries(ctx, n.provisionalEnd(ctx, s.id, "", nil)), s.release())
}

// announceEntries is Network.Announce, also for the directory of a member that is not served.
func (n *Node) announceEntries(ctx context.Context, entries []Entry) error {
	switch {
	case entries == nil:
		return nil
	case n.reader != nil:
		return ErrReadOnly
	case n.net != nil:
		return n.net.Announce(ctx, entries)
	}
	return cmp.Or(n.merge(entries), n.lockAndFlushDirty())
}
