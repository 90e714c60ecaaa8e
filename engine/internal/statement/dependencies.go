package statement

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/objects"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/names"
)

// Nothing stores what depends on a table. A view's text says which tables it uses, and the schemas
// of strict tables have their foreign keys and enum types.

// dependent is an object that cannot stay as it is without another.
type dependent struct {
	name string // stored
	on   string
	// part is what a table would lose: a foreign key or a column. A view has none.
	part *sql.Alteration
}

func (d dependent) String() string {
	switch {
	case d.part == nil:
		return "view " + d.name
	case d.part.Action == sql.DropKey:
		return "the foreign key " + d.part.Name.Name + " of " + d.name
	}
	return "column " + d.part.Name.Name + " of " + d.name
}

// storedName returns the table that a name in a view stands for.
func storedName(now cluster.Snapshot, written string) string {
	name, _ := nameIn(now, names.Join(names.Split(written))) // an ambiguous one stands for none
	return name
}

// usedBy returns the tables and views in the text of a view.
func usedBy(now cluster.Snapshot, view string) (stored []string) {
	q, err := sql.ParseView(view)
	if err != nil {
		return nil
	}
	for _, written := range q.Tables() {
		if name := storedName(now, written); now.Has(name) && !slices.Contains(stored, name) {
			stored = append(stored, name)
		}
	}
	return stored
}

// viewUses reports whether the text of a view names a table, which need not exist.
func viewUses(view, table string) bool {
	q, err := sql.ParseView(view)
	return err == nil && slices.ContainsFunc(q.Tables(), func(written string) bool {
		return strings.EqualFold(names.Join(names.Split(written)), table)
	})
}

// viewDependents returns the views that use each table or view.
func viewDependents(now cluster.Snapshot) map[string][]dependent {
	all := map[string][]dependent{}
	for _, l := range now.ListOnly(names.Table.Has) {
		if l.View == "" {
			continue
		}
		for _, used := range usedBy(now, l.View) {
			all[used] = append(all[used], dependent{name: l.Name, on: used})
		}
	}
	return all
}

// tableDependents returns the foreign keys that refer to a table, or the columns of a type.
func tableDependents(now cluster.Snapshot, name string) (all []dependent) {
	for table, schema := range now.Strict {
		for _, k := range schema.ForeignKeys {
			if k.Table == name {
				all = append(all, dependent{table, name, &sql.Alteration{Action: sql.DropKey, Name: sql.Ref{Name: k.Name}}})
			}
		}
		for _, c := range schema.Columns {
			if names.Type.Has(name) && c.Declared.Name == name {
				all = append(all, dependent{table, name, &sql.Alteration{Action: sql.DropColumn, Name: sql.Ref{Name: c.Name}}})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b dependent) int { return strings.Compare(a.name, b.name) })
	return all
}

// dependentsOf returns what cannot stay if some objects are dropped, apart from these. With views,
// that includes the views that use them, directly or through others.
func dependentsOf(now cluster.Snapshot, dropped []string, views bool) (all []dependent) {
	var uses map[string][]dependent
	if views {
		uses = viewDependents(now)
	}
	gone := map[string]bool{}
	for _, name := range dropped {
		gone[name] = true
	}
	for queue := slices.Clone(dropped); len(queue) > 0; queue = queue[1:] {
		for _, d := range slices.Concat(uses[queue[0]], tableDependents(now, queue[0])) {
			if gone[d.name] {
				continue
			}
			all = append(all, d)
			if d.part == nil {
				gone[d.name], queue = true, append(queue, d.name)
			}
		}
	}
	return all
}

// ownedSequences returns the sequences of some tables' columns, by their stored names.
func ownedSequences(now cluster.Snapshot, tables ...string) map[string]objects.Sequence {
	owned := map[string]objects.Sequence{}
	for _, l := range now.ListOnly(names.Sequence.Has) {
		if q, _ := objects.Decode[objects.Sequence](l.View); slices.Contains(tables, q.Table) {
			owned[l.Name] = q
		}
	}
	return owned
}

// atomically runs f in a transaction, unless the cluster could not commit one. Errors refer to at.
func (s *statement) atomically(at sql.Ref, f func() (*Result, error)) (*Result, error) {
	if cluster.TxOf(s.ctx) == nil && !s.core.Node.CanCommit(s.ctx) {
		return f()
	}
	noLock := func(*cluster.Tx, context.Context, string) error { return nil }
	return s.changeWith(noLock, at, func(*cluster.Tx, string) (*Result, error) { return f() })
}

// editSchema changes the definition of a table in a way that concerns no rows.
func (s *statement) editSchema(name string, edit func(*cluster.Schema)) error {
	_, err := s.nested(s.ctx, func(s *statement) (*Result, error) {
		return s.change(sql.Ref{Name: names.Absolute(name), Pos: -1}, true, func(tx *cluster.Tx, name string) (*Result, error) {
			t, err := s.peek(name)
			if err != nil {
				return nil, err
			}
			defer t.Release()
			schema := t.Schema()
			edit(&schema)
			return &Result{}, tx.Alter(s.ctx, name, schema)
		})
	})
	return err
}

// nested calls f with a statement of its own in the session of s, which does a part of the work.
func (s *statement) nested(ctx context.Context, f func(*statement) (*Result, error)) (*Result, error) {
	inner := &statement{core: s.core, ctx: ctx, session: s.session, tables: s.session.newTables(ctx)}
	defer func() { inner.tables.release() }()
	return f(inner)
}
