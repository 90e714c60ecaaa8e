package backup

import (
	"context"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Select reduces x to some tables, with their enum types, their sequences, and the schemas of all
// these. tables has their names as a statement writes them, and path is the search path.
func (x *Index) Select(ctx context.Context, tables, path []string, rewrite catalog.Rewriter) error {
	store := objectStore{}
	for _, o := range x.Objects {
		store[o.Name] = o
	}
	c := catalog.New(store, catalog.NewIndex(rewrite))
	var wanted []string
	for _, written := range tables {
		table, err := store.findTable(c, written, path)
		if err != nil {
			return err
		}
		wanted = append(wanted, table.Name)
		wanted = append(wanted, slices.DeleteFunc(c.Needs(table.Object), names.Table.Has)...)
		for _, d := range c.Dependents(ctx, table.Name, false) {
			if d.Part == catalog.Owner {
				wanted = append(wanted, d.Object)
			}
		}
	}
	for _, name := range wanted {
		if schema := names.SchemaOf(name); schema != names.Public {
			wanted = append(wanted, names.Schema.Of(schema))
		}
	}
	x.Objects = slices.DeleteFunc(x.Objects, func(o Object) bool { return !slices.Contains(wanted, o.Name) })
	return nil
}

// objectStore is the objects of an index as a catalog.Store, by their names.
type objectStore map[string]Object

func (s objectStore) Has(name string) bool               { return s[name].Schema != nil }
func (s objectStore) Text(name string) string            { return s[name].Text }
func (s objectStore) Schema(name string) *cluster.Schema { return s[name].Schema }

func (s objectStore) OpenSchema(_ context.Context, name string) *cluster.Schema {
	return s.Schema(name)
}

func (s objectStore) Changed(other catalog.Store) []string {
	if other != nil { // a backup has only one version
		return nil
	}
	return slices.Collect(maps.Keys(s))
}

func (s objectStore) findTable(c catalog.Catalog, written string, path []string) (Object, error) {
	schema, own := names.Split(written)
	if schema != "" {
		path = []string{schema}
	}
	for _, schema := range path {
		name, err := c.Find(names.Join(schema, own))
		switch o, found := s[name]; {
		case err != nil:
			return o, err
		case found && !o.IsTable():
			return o, sqlstate.Errorf(sqlstate.WrongObjectType, "%s is no table: only RESTORE ALL brings it back", o)
		case found:
			return o, nil
		}
	}
	return Object{}, sqlstate.Errorf(sqlstate.UndefinedTable,
		"the backup has no table %s: AT (…) chooses another backup", names.Show(written))
}
