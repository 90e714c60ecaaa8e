package foreign

import (
	"context"
	"errors"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// directory is the directory of another engine, which may be running.
type directory struct {
	name string
	node *cluster.Node
}

func openDirectory(ctx context.Context, c Config) (Database, error) {
	if _, err := Stat(c.Location); err != nil {
		return nil, err
	}
	node, err := cluster.Open(ctx, cluster.Options{Dir: c.Location, ReadOnly: true, Memory: c.Memory})
	if err != nil {
		return nil, err
	}
	d := &directory{c.Name, node}
	if node.Clustered() {
		d.Close()
		return nil, errors.New("it is the directory of a cluster's node, which may lack rows: attach a BACKUP of the cluster")
	}
	return d, nil
}

func (d *directory) Evict() bool { return d.node.Evict() }
func (d *directory) Close()      { _ = d.node.Close() } // the node has written nothing

func (d *directory) Begin(context.Context) (Catalog, error) {
	if err := d.node.Refresh(); err != nil {
		return nil, err
	}
	return &snapshot{name: d.name, now: d.node.Snapshot()}, nil
}

// snapshot is the Catalog of a directory.
type snapshot struct {
	name string
	now  cluster.Snapshot
	held []*cluster.Table
}

func nameOf(stored string) Name {
	schema, own := names.Split(stored)
	return Name{schema, own}
}

func (s *snapshot) List(ctx context.Context) (all []Listed, _ error) {
	for _, stored := range s.now.Tables() {
		if !names.Table.Has(stored) || names.IsTemp(names.SchemaOf(stored)) {
			continue
		}
		l := Listed{Name: nameOf(stored)}
		if t, err := s.now.Peek(ctx, stored); err == nil { // a query of it reports the error
			l.Columns = sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Seen().Columns
			t.Release()
		}
		all = append(all, l)
	}
	return all, ctx.Err()
}

func (s *snapshot) Table(ctx context.Context, name Name) (Table, error) {
	return s.Object(ctx, names.Table, name)
}

func (s *snapshot) Object(ctx context.Context, kind names.Kind, name Name) (Table, error) {
	stored := kind.Of(names.Join(name.Schema, name.Table))
	if !s.now.Has(stored) {
		same := s.now.ListOnly(func(t string) bool { return strings.EqualFold(t, stored) })
		if len(same) != 1 {
			return Table{}, ErrNoTable
		}
		stored = same[0].Name
	}
	if names.Role.Has(stored) {
		return Table{}, ErrNoTable
	}
	t, err := s.now.Table(ctx, stored)
	if err != nil {
		return Table{}, err
	}
	s.held = append(s.held, t)
	return Table{Rows: &storedTable{t, s.name}}, nil
}

func (s *snapshot) Close() {
	for _, t := range s.held {
		t.Release()
	}
}

// storedTable is a table of a directory. The engine takes every bare cluster.Table for its own.
type storedTable struct {
	*cluster.Table
	database string
}

func (t *storedTable) Name() string {
	kind, name := names.KindOf(t.Table.Name())
	if kind != names.Table { // Declaration uses the same name
		return names.InDatabase(t.database, t.Table.Name())
	}
	return nameOf(name).In(t.database)
}

// Traits has no ids, since other nodes cannot find the table.
func (t *storedTable) Traits() contract.Traits {
	traits := t.Table.Traits()
	traits.ID, traits.BaseID, traits.Database = "", "", t.database
	return traits
}

// Declaration names an enum type with its database.
func (t *storedTable) Declaration(col int) sqltype.Declaration {
	return t.Table.Declaration(col).RenameEnums(func(name string) string { return names.InDatabase(t.database, name) })
}
