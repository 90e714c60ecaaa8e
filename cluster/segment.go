package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// resolveSegments finds the segments of each table, in the order in which they were made. It
// returns the other entries without a name.
func (c *catalogue) resolveSegments() (provisional []Entry) {
	known := c.origins
	c.obsolete, c.hidden, c.origins = c.entries.Over(), map[string][]string{}, make(map[string]*storage.Origin, len(known))
	// Each INSERT comes here, so the sort compares small values and looks up no entries.
	type segment struct {
		of, id string
		made   Stamp
	}
	all := make([]segment, 0, len(c.live()))
	for id, e := range c.live() {
		if e.Of == "" || c.obsolete[id] {
			continue
		} else if storage.IsProvisional(e) {
			provisional = append(provisional, e)
			continue
		}
		o := known[id]
		if o == nil {
			o = storage.OriginOf(e)
		}
		if o != nil {
			c.origins[id] = o
		}
		switch c.logged[e.Of].StatusOf(e, o) {
		case storage.SegmentVisible:
			all = append(all, segment{e.Of, id, e.Made})
		case storage.SegmentAdopted:
			c.obsolete[id] = true
			continue
		default:
			c.hidden[e.Of] = append(c.hidden[e.Of], id)
		}
		if commit := storage.CommitOf(e); commit > 0 {
			c.commits[e.Of] = max(c.commits[e.Of], commit)
		}
	}
	slices.SortFunc(all, func(a, b segment) int { // as compareAge, within each table
		if a.of != b.of {
			return cmp.Compare(a.of, b.of)
		} else if order := a.made.Compare(b.made); order != 0 {
			return order
		}
		return cmp.Compare(a.id, b.id)
	})
	ids := make([]string, len(all))
	first := 0
	for i, s := range all {
		ids[i] = s.id
		if i+1 == len(all) || all[i+1].of != s.of {
			c.segments[s.of] = ids[first : i+1 : i+1]
			c.watermarks[s.of] = s.made.Count
			first = i + 1
		}
	}
	return provisional
}

// segmentsUpTo returns the segments of a table up to a watermark. whole is false if some of their
// rows were merged with later ones.
func (c *catalogue) segmentsUpTo(of string, watermark uint64) (ids []string, whole bool) {
	for i, id := range c.segments[of] {
		if e := c.live()[id]; e.Made.Count > watermark {
			return c.segments[of][:i], e.From == 0 || e.From > watermark
		}
	}
	return c.segments[of], true
}

// Append starts a segment to a table: a Writer whose rows become the last of the table. They must
// have the table's columns. If there is no such table, Append or Writer.Commit returns ErrNoTable.
// Several nodes may append to a table at the same time. If a table with the same definition
// replaces it meanwhile, as after Vacuum, the rows go to that one.
func (n *Node) Append(ctx context.Context, name string) (*Writer, error) {
	w, err := n.newSegmentWriter(ctx, name)
	return w, failTable("append to", name, err)
}

func (n *Node) newSegmentWriter(ctx context.Context, name string) (_ *Writer, err error) {
	if n.reader != nil {
		return nil, ErrReadOnly
	}
	tx := n.txOf(ctx)
	var t *Table
	var target *appendTarget
	if tx == nil {
		target = n.addTarget(name)
		defer func() {
			if err != nil {
				n.removeTarget(target)
			}
		}()
		t, err = n.Table(ctx, name)
	} else if err = tx.LockLocal(ctx, name); err == nil {
		t, err = tx.snapshot().unobserved().Table(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	defer t.Release()
	if t.View() != "" {
		return nil, errIsView
	}
	w := &Writer{
		node: n, name: name, entry: Entry{Of: t.stored.id}, fields: t.Fields(), kinds: t.Kinds(), typed: t.Typed(),
		tableDeclared: t.content.manifest.Declared, first: t.Rows() == 0, tableLeaves: t.appendedLeaves(), schemaVersion: schemaVersion(t.state()),
		columnIDs: columnIDs(t.state()), target: target,
	}
	if isConstrained(t.definition()) {
		s := t.Schema()
		w.schema, w.keys = &s, storage.EnforcedKeys(&s)
		if err := checkShared(name, &s); err != nil && n.logMode() == noLog {
			return nil, err
		}
	}
	if state := t.state(); state != nil {
		for _, c := range state.Schema.Columns {
			w.tableDeclared = append(w.tableDeclared, c.Declared)
		}
	}
	if tx != nil {
		w.deliver, w.buffered = tx.append, true
	} else if needsTx(w.schema) {
		w.deliver, w.buffered = n.appendAlone, true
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
		if s := n.tables[id]; s != nil && !s.head {
			delete(n.tables, id)
			n.handOver(s)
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
			if s != nil {
				n.handOver(s)
			}
			// Queries of other nodes may ask for it at any time.
			ttl := retentionTime
			if p := n.prepared[e.Of]; p != nil {
				ttl = p.ttl
			} else if n.state.Tables[e.Of] != nil {
				ttl = dropRetentionTime
			}
			if kept[id] = n.net != nil && s != nil && (e.Of == "" || n.tables[e.Of] != nil || n.prepared[e.Of] != nil || n.state.Tables[e.Of] != nil); kept[id] {
				n.retain(s, ttl, false)
				s = nil
			}
			gone[id] = s
		}
	}
	n.mu.Unlock()
	for _, s := range superseded {
		n.discard(s)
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
		if s != nil {
			n.discard(s)
		} else if !kept[id] {
			n.backend.RemoveValues(id)
		}
	}
}

// retentionTime is how long a node of a cluster retains a table that was replaced, or a segment
// whose rows are in another one now. Queries that began before may still ask for it.
const retentionTime = 10 * time.Minute

// dropRetentionTime is how long it retains a table that was dropped. That is shorter, because a
// DROP should free space.
const dropRetentionTime = 10 * time.Second
