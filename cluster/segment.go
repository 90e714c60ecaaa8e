package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// segmentsUpTo returns the segments of a table up to a watermark. whole is false if some of their
// rows were merged with later ones.
func (c *catalogue) segmentsUpTo(of string, watermark uint64) (ids []string, whole bool) {
	for i, id := range c.segments.Get(of) {
		if e := c.live()[id]; e.Made.Count > watermark {
			return c.segments.Get(of)[:i], e.From == 0 || e.From > watermark
		}
	}
	return c.segments.Get(of), true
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
	} else if err = tx.lockForAppend(ctx, name); err == nil {
		t, err = tx.snapshot().forWriting(name).Table(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	defer t.Release()
	if t.View() != "" {
		return nil, errIsView
	}
	w := &Writer{
		node: n, name: name, entry: Entry{Of: t.stored.id}, fields: t.Fields(), kinds: t.Kinds(),
		tableDeclared: t.content.manifest.Declared, first: t.Rows() == 0, tableLeaves: t.appendedLeaves(), schemaVersion: schemaVersion(t.state()),
		columnIDs: columnIDs(t.state()), target: target,
	}
	if isConstrained(t.definition()) {
		s := t.Schema()
		w.schema, w.keys = &s, storage.EnforcedKeys(&s)
		if err := checkShared(name, &s); err != nil && n.rewritesTables() {
			return nil, err
		}
	}
	if state := t.state(); state != nil {
		for _, c := range state.Schema.Columns {
			w.tableDeclared = append(w.tableDeclared, c.Declared)
		}
	}
	w.tableDeclared = slices.Clone(w.tableDeclared)
	for col, d := range w.tableDeclared {
		if d.Name != "" && (!d.Given || d.MayBeInferred(true)) { // earlier rows may have widened it
			w.tableDeclared[col].Name = t.Declaration(col).Name
		}
	}
	if tx != nil {
		w.publisher, w.buffered = logPublisher(tx.append), true
	} else if needsTx(w.schema) {
		w.isBlind = TakesAppends(w.schema)
		w.publisher, w.buffered = logPublisher(n.appendAlone), !w.isBlind // else it is stored before the lock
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
	n.catalogue.obsolete = map[string]bool{}
	var superseded []*stored
	gone, kept := map[string]*stored{}, map[string]bool{}
	for id := range n.catalogue.superseded { // the table's entry stays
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
	for _, segments := range []bool{false, true} { // segments are retained with their table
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
			} else if n.catalogue.state.Tables.Get(e.Of) != nil {
				ttl = dropRetentionTime
			}
			hasTable := n.tables[e.Of] != nil || n.prepared[e.Of] != nil || n.catalogue.state.Tables.Has(e.Of)
			readable := s != nil && (e.Of == "" || hasTable)
			kept[id] = n.net != nil && readable
			if kept[id] {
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
		n.catalogue.deleteEntry(id)
		if dropped {
			n.catalogue.putEntry(stay)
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
