package cluster

import (
	"context"
	"errors"
	"slices"
)

// Snapshot is the catalogue as it was at one time. The tables and views that it returns are
// consistent with each other.
type Snapshot struct {
	node *Node
	nameIndex
}

// ErrStaleSnapshot means that a table was dropped, replaced or compacted after the Snapshot was
// taken. Retry with a new Snapshot, and open all tables from that.
var ErrStaleSnapshot = errors.New("the tables have changed meanwhile")

// Snapshot returns the catalogue as it is now.
func (n *Node) Snapshot() Snapshot {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return Snapshot{n, n.catalogue.nameIndex}
}

// Tables returns the names of all tables, sorted.
func (n *Node) Tables() []string { return n.Snapshot().Tables() }

// Table returns a table and holds it: its columns stay valid until Release. If there is no such
// table the error is ErrNoTable.
func (n *Node) Table(ctx context.Context, name string) (*Table, error) {
	for {
		if t, err := n.Snapshot().Table(ctx, name); !errors.Is(err, ErrStaleSnapshot) {
			return t, err
		}
	}
}

// Tables returns the names of all tables, sorted.
func (m Snapshot) Tables() []string { return m.names() }

// Has reports whether there is a table with exactly this name.
func (m Snapshot) Has(name string) bool { return m.ids[name] != "" }

// Table is like Node.Table. If the table is gone by now, or some of its rows are elsewhere, the
// error is ErrStaleSnapshot.
func (m Snapshot) Table(ctx context.Context, name string) (*Table, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	all, err := m.find(name)
	if errors.Is(err, ErrNoTable) {
		err = m.node.damageByName(ctx, name)
	}
	if err != nil {
		return nil, failTable("open", name, err)
	}
	t, err := openAll(ctx, name, all)
	if err != nil && m.node.Refresh() == nil && !slices.Equal(m.node.Snapshot().pieces(name), m.pieces(name)) {
		err = ErrStaleSnapshot
	}
	if err != nil {
		return nil, failTable("open", name, err)
	}
	return t, nil
}

// find returns the pieces of a table, each with a new reference.
func (m Snapshot) find(name string) ([]*stored, error) {
	n := m.node
	n.mu.RLock()
	defer n.mu.RUnlock()
	if n.tables == nil {
		return nil, ErrClosed
	}
	if !m.Has(name) {
		return nil, ErrNoTable
	}
	var all []*stored
	for _, id := range m.pieces(name) {
		s := n.tables[id]
		if s == nil || !s.acquire() {
			for _, s := range all {
				_ = s.release() // the catalogue still holds it
			}
			if slices.Equal(n.catalogue.pieces(name), m.pieces(name)) {
				return nil, ErrNoTable
			}
			return nil, ErrStaleSnapshot
		}
		all = append(all, s)
	}
	return all, nil
}
