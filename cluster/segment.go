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
	c.over = c.entries.Over()
	for id, e := range c.live() {
		if e.Of != "" && !c.over[id] {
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
	w, err := n.appending(ctx, name)
	return w, failTable("append to", name, err)
}

func (n *Node) appending(ctx context.Context, name string) (*Writer, error) {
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
	w := &Writer{node: n, name: name, entry: Entry{Of: t.stored.id}, fields: t.Fields(), kinds: t.Kinds()}
	if home := storage.HomeOf(t.stored.id); n.isMember(home) {
		w.home = home
	}
	if err := w.begin(ctx); err != nil {
		return nil, err
	}
	return w, nil
}

// sweep removes the entries that no longer count, and their values. n.change must be held.
func (n *Node) sweep() {
	n.mu.Lock()
	over := n.catalogue.over
	n.catalogue.over = nil
	var superseded []*stored
	gone, kept := map[string]*stored{}, map[string]bool{}
	for _, id := range n.catalogue.superseded { // its entry stays
		if s := n.tables[id]; s != nil {
			delete(n.tables, id)
			if n.net != nil {
				n.shelve(s, sweepTime, false)
			} else {
				superseded = append(superseded, s)
			}
		}
	}
	for _, segments := range []bool{false, true} { // they are kept with their table
		for id := range over {
			e := n.catalogue.live()[id]
			if segments != (e.Of != "") {
				continue
			}
			s := n.tables[id]
			delete(n.tables, id)
			// Queries of other nodes may ask for it at any moment.
			within := sweepTime
			if p := n.prepared[e.Of]; p != nil {
				within = p.within
			}
			if kept[id] = n.net != nil && s != nil && (e.Of == "" || n.tables[e.Of] != nil || n.prepared[e.Of] != nil); kept[id] {
				n.shelve(s, within, false)
				s = nil
			}
			gone[id] = s
		}
	}
	n.mu.Unlock()
	for _, s := range superseded {
		n.place.RemoveValues(s.id)
		_ = s.release()
	}
	for id, s := range gone {
		e, _ := n.entry(id)
		stay := Entry{ID: id, Dropped: true}
		dropped := e.Of == "" && e.Named.Count > 0 && n.place.PutEntry(stay) == nil
		n.mu.Lock()
		n.catalogue.entries.Delete(id)
		if dropped {
			n.catalogue.entries.Put(stay)
		}
		n.mu.Unlock()
		if !dropped {
			n.place.DiscardEntry(id)
		}
		if !kept[id] {
			n.place.RemoveValues(id)
		}
		if s != nil {
			_ = s.release()
		}
	}
}

// sweepTime is how long a node of a cluster keeps a table that was replaced, or a segment whose
// rows are in another one now. Queries that began before may still ask for it.
const sweepTime = 10 * time.Minute

// dropTime is how long it keeps a table that was dropped. That is shorter, because a DROP should
// make room.
const dropTime = 10 * time.Second
