package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// resolveSegments finds the segments of each table, in the order in which they were made.
func (c *catalogue) resolveSegments() {
	c.obsolete = c.entries.Over()
	for id, e := range c.live() {
		if e.Of != "" && !c.obsolete[id] {
			c.segments[e.Of] = append(c.segments[e.Of], id)
		}
	}
	for _, ids := range c.segments {
		slices.SortFunc(ids, func(a, b string) int { return compareAge(c.live()[a], c.live()[b]) })
	}
}

// Append starts a segment to a table: a Writer whose rows become the last of the table. They must
// have the table's columns. If there is no such table, Append or Writer.Commit returns ErrNoTable.
// Several nodes may append to a table at the same time.
func (n *Node) Append(ctx context.Context, name string) (*Writer, error) {
	w, err := n.newSegmentWriter(ctx, name)
	return w, failTable("append to", name, err)
}

func (n *Node) newSegmentWriter(ctx context.Context, name string) (*Writer, error) {
	if n.reader != nil {
		return nil, ErrReadOnly
	}
	t, err := n.Table(ctx, name)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	if t.View() != "" {
		return nil, errors.New("it is a view, which has no rows of its own")
	}
	w := &Writer{
		node: n, name: name, entry: Entry{Of: t.stored.id}, fields: t.Fields(), kinds: t.Kinds(), typed: t.Typed(),
		tableDeclared: t.content.manifest.Declared, first: t.Rows() == 0, tableLeaves: t.pieces()[0].Leaves(),
	}
	if home := storage.HomeOf(t.stored.id); n.isMember(home) {
		w.home = home
	}
	if err := w.begin(ctx); err != nil {
		return nil, err
	}
	return w, nil
}

// sweep removes the obsolete entries and their values. n.change must be held.
func (n *Node) sweep() {
	n.mu.Lock()
	obsolete := n.catalogue.obsolete
	n.catalogue.obsolete = nil
	var superseded []*stored
	gone, kept := map[string]*stored{}, map[string]bool{}
	for _, id := range n.catalogue.superseded { // its entry stays
		if s := n.tables[id]; s != nil {
			delete(n.tables, id)
			if n.net != nil {
				n.retain(s, retentionTime, false)
			} else {
				superseded = append(superseded, s)
			}
		}
	}
	for _, segments := range []bool{false, true} { // they are retained with their table
		for id := range obsolete {
			e := n.catalogue.live()[id]
			if segments != (e.Of != "") {
				continue
			}
			s := n.tables[id]
			delete(n.tables, id)
			// Queries of other nodes may ask for it at any time.
			ttl := retentionTime
			if p := n.prepared[e.Of]; p != nil {
				ttl = p.ttl
			}
			if kept[id] = n.net != nil && s != nil && (e.Of == "" || n.tables[e.Of] != nil || n.prepared[e.Of] != nil); kept[id] {
				n.retain(s, ttl, false)
				s = nil
			}
			gone[id] = s
		}
	}
	n.mu.Unlock()
	for _, s := range superseded {
		n.backend.RemoveValues(s.id)
		_ = s.release()
	}
	for id, s := range gone {
		e, _ := n.entry(id)
		stay := Entry{ID: id, Dropped: true}
		dropped := e.Of == "" && e.Named.Count > 0 && n.backend.PutEntry(stay) == nil
		n.mu.Lock()
		n.catalogue.entries.Delete(id)
		if dropped {
			n.catalogue.entries.Put(stay)
		}
		n.mu.Unlock()
		if !dropped {
			n.backend.DiscardEntry(id)
		}
		if !kept[id] {
			n.backend.RemoveValues(id)
		}
		if s != nil {
			_ = s.release()
		}
	}
}

// retentionTime is how long a node of a cluster retains a table that was replaced, or a segment
// whose rows are in another one now. Queries that began before may still ask for it.
const retentionTime = 10 * time.Minute

// dropRetentionTime is how long it retains a table that was dropped. That is shorter, because a
// DROP should free space.
const dropRetentionTime = 10 * time.Second
