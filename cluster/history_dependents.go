package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/schemacodec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Each table records all its lost dependents, so that the tables can come back in any order. After
// maxRepeatedLosses bytes, a commit records only those that no other table has.
const maxRepeatedLosses = 1 << 20

// lostDependents are the views and foreign keys that a transaction drops.
type lostDependents struct {
	before    Snapshot
	byTable   map[string][]*timetravel.Dependent // by the names of the tables and views that they need
	described map[string]timetravel.Dependent    // caches describe
}

// addLosses adds a timetravel.Loss to the objects of each table that loses dependents in the
// transaction of m, together with columns or keys. The keys of objects are table ids.
func (m Snapshot) addLosses(ctx context.Context, objects map[string][]timetravel.Object) {
	var lost *lostDependents
	byID, recorded, bytes := changesByID(m.changed), map[*timetravel.Dependent]bool{}, 0
	for name := range m.changed.All() {
		if m.node.hooks.Needs == nil || names.Dropped.Has(name) || !m.hasHistory(name) {
			continue
		}
		id := m.ids.Get(name)
		old, next := m.logged.Get(id).Schema, &Schema{}
		if c := byID[id]; c != nil {
			next = c.Schema
		}
		if old == next {
			continue
		}
		columns := timetravel.MissingColumns(timetravel.ColumnsOf(old), timetravel.ColumnsOf(next))
		if len(columns) == 0 && len(next.Keys) >= len(old.Keys) {
			continue
		}
		if lost == nil {
			lost = m.lostDependents(ctx, byID)
		}
		if bytes < maxRepeatedLosses {
			clear(recorded)
		}
		if all := lost.appendOf(nil, name, recorded); all != nil {
			o := storage.LossObject(timetravel.Loss{Columns: columns, Dependents: all})
			objects[id] = append(objects[id], o)
			bytes += len(o.Text)
		}
	}
}

// lostDependents finds those of the transaction of m, given its changesByID.
func (m Snapshot) lostDependents(ctx context.Context, byID map[string]*change) *lostDependents {
	l := &lostDependents{m, map[string][]*timetravel.Dependent{}, map[string]timetravel.Dependent{}}
	l.before.changed = changes{}
	for name, c := range m.changed.All() {
		if !names.Table.Has(name) || names.IsTemp(names.SchemaOf(name)) {
			continue
		}
		old, next := l.before.LoggedSchema(name), byID[m.ids.Get(name)]
		isView := l.before.Lookup(name).View != "" || old != nil && old.Materialized.Query != ""
		if isView && c == nil && next == nil {
			l.addView(ctx, name)
		} else if old != nil && next != nil {
			l.addForeignKeys(ctx, name, old, next.Schema)
		}
	}
	return l
}

func (l *lostDependents) addView(ctx context.Context, name string) {
	d := l.describe(ctx, name)
	for _, needed := range l.before.node.hooks.Needs(ctx, l.before, name) {
		if !l.before.Has(needed) {
			continue
		}
		o := l.describe(ctx, needed).Object
		if names.Table.Has(needed) {
			o = timetravel.Object{ID: o.ID, Name: o.Name, Columns: o.Columns}
			l.byTable[needed] = append(l.byTable[needed], &d)
		}
		d.Needs = append(d.Needs, o)
	}
}

func (l *lostDependents) addForeignKeys(ctx context.Context, child string, old, next *Schema) {
	for _, k := range old.ForeignKeys {
		isSame := func(other ForeignKey) bool { return other.Name == k.Name }
		if k.Table == child || slices.ContainsFunc(next.ForeignKeys, isSame) {
			continue
		}
		l.byTable[k.Table] = append(l.byTable[k.Table], &timetravel.Dependent{
			Object:     l.before.object(ctx, child),
			Schema:     schemacodec.Encode(&Schema{Strict: true, ForeignKeys: []ForeignKey{k}}, loaded.Files{}),
			ForeignKey: true,
			Needs:      []timetravel.Object{l.before.object(ctx, k.Table)},
		})
	}
}

// describe is Snapshot.object, with the definition of any table or view. After an error that has no
// Schema, and so cannot come back with wrong rights.
func (l *lostDependents) describe(ctx context.Context, name string) timetravel.Dependent {
	d, known := l.described[name]
	if known {
		return d
	}
	d.Object = l.before.object(ctx, name)
	if rights, err := l.before.Rights(ctx, name); err == nil && names.Table.Has(name) {
		if t, err := l.before.Peek(ctx, name); err == nil {
			defer t.Release()
			s := t.Schema()
			d.Rights, d.Columns, d.Schema = rights, timetravel.ColumnsOf(&s), schemacodec.Encode(&s, loaded.Files{})
		}
	}
	l.described[name] = d
	return d
}

// appendOf appends the direct and indirect dependents of a table that were not seen yet.
func (l *lostDependents) appendOf(
	all []timetravel.Dependent, table string, seen map[*timetravel.Dependent]bool,
) []timetravel.Dependent {
	for _, d := range l.byTable[table] {
		if seen[d] {
			continue
		}
		seen[d] = true
		all = append(all, *d)
		if !d.ForeignKey {
			all = l.appendOf(all, d.Name, seen)
		}
	}
	return all
}
