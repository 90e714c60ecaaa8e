package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// The definition of a table names other objects, and a commit that renames one rewrites it. So the
// names keep their meaning as long as the definition lasts, and only the commit that ends it must
// record their ids. Commits of rows record nothing.

// objectsOf returns the objects that a table with a history needs, as they were before the
// transaction of m. Its schema is among them only if the transaction drops or changes that.
func (m Snapshot) objectsOf(ctx context.Context, table string) (all []timetravel.Object) {
	if m.node.hooks.Needs == nil || names.Dropped.Has(table) || !m.hasHistory(table) {
		return nil
	}
	before, byID := m, changesByID(m.changed)
	before.changed = changes{}
	for _, name := range m.node.hooks.Needs(ctx, before, table) {
		if name == table || !before.Has(name) {
			continue
		}
		o, next := before.object(ctx, name), byID[m.ids.Get(name)]
		isRenamed := next != nil && next.Name != name
		o.Changed = m.changed.Has(name) && !isRenamed && !names.Table.Has(name)
		if o.Changed || !names.Schema.Has(name) {
			all = append(all, o)
		}
	}
	return all
}

// object describes the one with a name. It ignores errors, since damage must not prevent a DROP.
func (m Snapshot) object(ctx context.Context, name string) timetravel.Object {
	l := m.Lookup(name)
	o := timetravel.Object{ID: l.BaseID, Name: name, Text: l.View}
	if names.Table.Has(name) {
		o.Columns = timetravel.ColumnsOf(m.LoggedSchema(name))
		return o
	}
	o.Rights, _ = m.Rights(ctx, name)
	if t, err := m.Peek(ctx, name); err == nil {
		defer t.Release()
		o.ID = timetravel.ObjectID(l.BaseID, t.Fields())
	}
	return o
}

// endingObjects returns objectsOf by table id, for the tables that the transaction of m drops or
// alters. If it changes other objects, as TRUNCATE may, these are all its tables.
func (m Snapshot) endingObjects(ctx context.Context) map[string][]timetravel.Object {
	changesObject := false
	for name := range m.changed.All() {
		changesObject = changesObject || !names.Table.Has(name)
	}
	all := map[string][]timetravel.Object{}
	for name, c := range m.changed.All() {
		id := m.ids.Get(name)
		keepsDefinition := c != nil && c.ID == id && c.SchemaVersion == schemaVersion(m.logged.Get(id))
		if changesObject || !keepsDefinition {
			all[id] = m.objectsOf(ctx, name)
		}
	}
	if len(all) > 0 && m.HasVersions() {
		m.addLosses(ctx, all)
	}
	return all
}

// notesOfName returns the notes for a DROP or RENAME outside a transaction.
func (m Snapshot) notesOfName(ctx context.Context, table string) versionNotes {
	return versionNotes{objects: map[string][]timetravel.Object{m.ids.Get(table): m.objectsOf(ctx, table)}}
}

// retypedColumn returns the column of old whose place and name a new column of next takes. It is
// the zero value if there is none, or no version that could refer to it.
func (tx *Tx) retypedColumn(old, next *Schema, col int) Column {
	if col >= len(old.Columns) || !tx.snapshot().HasVersions() {
		return Column{}
	}
	was := old.Columns[col]
	isSame := func(c Column) bool { return c.ID == was.ID }
	if was.Name != next.Columns[col].Name || slices.ContainsFunc(next.Columns, isSame) {
		return Column{}
	}
	return was
}
