package cluster

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/sorting"
)

// BaseID returns the id of the table, which is the same in all its versions. A table that replaces
// it has another one.
func (t *Table) BaseID() string { return t.stored.id }

// Listed is what a Snapshot knows of a table without opening it.
type Listed struct {
	Name, BaseID, ID, View string // see the methods of Table
}

// List returns all tables, sorted by name. It opens none.
func (m Snapshot) List() []Listed { return m.ListOnly(func(string) bool { return true }) }

// ListOnly is List for the names that keep accepts.
func (m Snapshot) ListOnly(keep func(name string) bool) []Listed {
	var all []Listed
	for name := range m.ids.All() {
		if !m.changed.Has(name) && m.lists(name) && keep(name) {
			all = append(all, m.Lookup(name))
		}
	}
	for name := range m.changed.All() {
		if m.lists(name) && keep(name) {
			all = append(all, m.Lookup(name))
		}
	}
	sorting.Sort(all, func(a, b Listed) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// Lookup returns what List has for a name, or the zero value.
func (m Snapshot) Lookup(name string) Listed {
	if !m.Has(name) {
		return Listed{}
	}
	m.node.mu.RLock()
	defer m.node.mu.RUnlock()
	state, ids := m.changedVersion(name)
	l := Listed{Name: name, BaseID: m.ids.Get(name), ID: versionID(state, ids, m.node.id)}
	if state != nil {
		l.BaseID, l.View = state.ID, state.View
	} else if s := m.node.tables[l.BaseID]; s != nil {
		l.View = s.view
	}
	return l
}

// Changed returns the names under which two snapshots may have different tables, views or schemas,
// sorted. Either may be the later one, or the zero value, which has no tables. The time depends on
// the number of changes, not on that of the tables.
func (m Snapshot) Changed(other Snapshot) []string {
	all := slices.Collect(m.ids.Diff(other.ids))
	for id := range m.logged.Diff(other.logged) {
		if m.claimed.Has(id) {
			all = append(all, m.nameOf(id))
		}
	}
	all = slices.AppendSeq(all, m.changed.Diff(other.changed))
	slices.Sort(all)
	return slices.Compact(all)
}

// Strict yields the names and schemas of the strict tables, in no order. It opens none. The caller
// must not change the schemas.
func (m Snapshot) Strict(yield func(name string, s *Schema) bool) {
	for id, state := range m.logged.All() {
		if !state.Schema.Strict || m.ids.Get(state.Name) != id {
			continue
		}
		if !m.changed.Has(state.Name) && !yield(state.Name, state.Schema) {
			return
		}
	}
	for name, c := range m.changed.All() {
		if c != nil && c.Schema.Strict && !yield(name, c.Schema) {
			return
		}
	}
}

// Peek is like Table, but a transaction does not conflict with later changes of the table.
func (m Snapshot) Peek(ctx context.Context, name string) (*Table, error) {
	m.preview = true
	t, err := m.open(ctx, name)
	return t, failTable("open", name, err)
}

// Definition returns the stored schema of a table, or nil if it has only columns. It opens no
// segments, and a transaction does not come to depend on it. The caller must not change the schema.
// Definition is for package engine.
func (m Snapshot) Definition(ctx context.Context, name string) (*Schema, error) {
	if s := m.LoggedSchema(name); s != nil {
		return s, nil
	}
	t, err := m.openPieces(ctx, name, nil, []string{m.ids.Get(name)})
	if err != nil {
		return nil, failTable("open", name, err)
	}
	defer t.Release()
	return t.definition(), nil
}
