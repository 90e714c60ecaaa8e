package cluster

import "context"

// BaseID returns the id of the table, which is the same in all its versions. A table that replaces
// it has another one.
func (t *Table) BaseID() string { return t.stored.id }

// Listed is what a Snapshot knows of a table without opening it.
type Listed struct {
	Name, BaseID, ID, View string // see the methods of Table
}

// List returns all tables, sorted by name. It opens none.
func (m Snapshot) List() []Listed {
	names := m.Tables()
	all := make([]Listed, len(names))
	m.node.mu.RLock()
	defer m.node.mu.RUnlock()
	for i, name := range names {
		state, ids := m.changedVersion(name)
		l := Listed{Name: name, BaseID: m.ids[name], ID: versionID(state, ids)}
		if state != nil {
			l.BaseID, l.View = state.ID, state.View
		} else if s := m.node.tables[l.BaseID]; s != nil {
			l.View = s.view
		}
		all[i] = l
	}
	return all
}

// Peek is like Table, but a transaction does not conflict with later changes of the table.
func (m Snapshot) Peek(ctx context.Context, name string) (*Table, error) {
	t, err := m.unobserved().open(ctx, name)
	return t, failTable("open", name, err)
}
