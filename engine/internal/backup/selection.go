package backup

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Selection is what a RESTORE names.
type Selection struct {
	Kind  string // as Object.Kind returns it; "table" includes materialized views
	Of    names.Kind
	Names []string // as the statement writes them
	Path  []string // the search path
	Copy  bool     // the table gets another name
	// Present returns the stored names of the engine's objects. It is called at most once.
	Present func() ([]string, error)
}

// Select reduces r to the objects of a selection, and all that they need and the engine lacks. A
// table always brings its types and sequences, which must fit its rows. A selection of tables
// brings no other tables. One of roles keeps all definitions, for their rights, and no rows.
func (r *Reader) Select(ctx context.Context, selection Selection, rewrite catalog.Rewriter) error {
	s := &selector{Selection: selection, store: objectStore{}, wanted: map[string]bool{}}
	for _, o := range r.Objects {
		s.store[o.Name] = o
	}
	s.catalog = catalog.New(s.store, catalog.NewIndex(rewrite))
	for _, written := range s.Names {
		if err := s.addNamed(written); err != nil {
			return err
		}
	}
	if s.Of == names.Role {
		r.Objects = slices.DeleteFunc(r.Objects, func(o Object) bool { return o.Damage != nil })
		for i := range r.Objects {
			r.Objects[i].Chunks = nil
		}
		return nil
	}
	for i := 0; i < len(s.queue); i++ {
		if err := s.addNeeds(ctx, s.queue[i]); err != nil {
			return err
		}
	}
	r.Objects = slices.DeleteFunc(r.Objects, func(o Object) bool { return !s.wanted[o.Name] })
	if lost := s.lostDependents(ctx); lost != nil {
		r.Skipped = append(r.Skipped, names.Show("these depend on what was restored, and are still missing: "+
			strings.Join(lost, ", ")+" (RESTORE brings back a view, and ALTER TABLE … ADD a foreign key)"))
	}
	return nil
}

// selector is a running Select.
type selector struct {
	Selection
	store   objectStore
	catalog catalog.Catalog
	wanted  map[string]bool
	queue   []Object        // the wanted objects
	present map[string]bool // by folded names; nil until Present is called
}

func (s *selector) add(name string) {
	if o, found := s.store[name]; found && !s.wanted[name] {
		s.wanted[name] = true
		s.queue = append(s.queue, o)
	}
}

func (s *selector) addNamed(written string) error {
	switch s.Of {
	case names.Role:
		role, found := catalog.DecodeRoles(s.store.Text(catalog.RolesName)).ByName(written)
		if !found || role.ID.IsBuiltIn() {
			return s.errAbsent(written)
		}
		return nil
	case names.Schema:
		schema := s.catalog.FindSchema(names.Own(written))
		if schema == "" {
			return s.errAbsent(written)
		}
		for name := range s.store {
			if !names.Role.Has(name) && catalog.SchemaOf(name) == schema {
				s.add(name)
			}
		}
		return nil
	}
	o, err := s.find(written)
	if err != nil {
		return err
	}
	if fits := o.Kind() == s.Kind || o.IsTable() && s.Kind == "table"; !fits {
		return sqlstate.Errorf(sqlstate.WrongObjectType, "%s is no %s: RESTORE %s brings it back",
			o, s.Kind, strings.ToUpper(o.Kind()))
	}
	s.add(o.Name)
	return nil
}

func (s *selector) find(written string) (Object, error) {
	path := s.Path
	schema, own := names.Split(written)
	if !s.Of.HasSchema() {
		path = []string{names.Public}
	} else if schema != "" {
		path = []string{schema}
	}
	for _, schema := range path {
		name, err := s.catalog.Find(s.Of.Of(names.Join(schema, own)))
		if o, found := s.store[name]; found || err != nil {
			return o, err
		}
	}
	return Object{}, s.errAbsent(written)
}

func (s *selector) errAbsent(written string) error {
	code := sqlstate.UndefinedObject
	if s.Of == names.Table {
		code = sqlstate.UndefinedTable
	}
	return sqlstate.Errorf(code, "the backup has no %s %s: SHOW BACKUP lists what it has, and AT (…) chooses another",
		s.Kind, names.Show(written))
}

// addNeeds adds the objects that o needs directly.
func (s *selector) addNeeds(ctx context.Context, o Object) error {
	if schema := names.SchemaOf(o.Name); schema != names.Public {
		s.add(names.Schema.Of(schema))
	}
	needs := s.catalog.Prerequisites(o.Object)
	for _, k := range o.Schema.ForeignKeys {
		needs = append(needs, k.Table)
	}
	for _, name := range needs {
		switch kind, _ := names.KindOf(name); {
		case s.wanted[name], kind == names.Table && s.Kind == "table":
		case o.IsTable() && (kind == names.Type || kind == names.Sequence):
			s.add(name)
		default:
			if err := s.addIfMissing(name); err != nil {
				return err
			}
		}
	}
	for _, d := range s.catalog.Dependents(ctx, o.Name, false) {
		if d.Part == catalog.Owner {
			s.add(d.Object)
		}
	}
	return nil
}

func (s *selector) addIfMissing(name string) error {
	if err := s.listPresent(); err != nil {
		return err
	}
	if s.isMissing(name) {
		s.add(name)
	}
	return nil
}

func (s *selector) listPresent() error {
	if s.present != nil {
		return nil
	}
	all, err := s.Present()
	if err != nil {
		return err
	}
	s.present = map[string]bool{}
	for _, name := range all {
		s.present[names.Fold(name)] = true
	}
	return nil
}

// isMissing reports whether the engine lacks an object. Call listPresent first.
func (s *selector) isMissing(name string) bool { return !s.present[names.Fold(name)] }

// lostDependents describes the views and foreign keys that have gone with a wanted table or view,
// as by DROP … CASCADE, and are not wanted.
func (s *selector) lostDependents(ctx context.Context) (lost []string) {
	for _, o := range s.queue {
		if s.Copy || !names.Table.Has(o.Name) {
			continue
		}
		for _, d := range s.catalog.Dependents(ctx, o.Name, true) {
			if s.wanted[d.Object] {
				continue
			} else if s.listPresent() != nil { // a warning is no reason to go without the rows
				return nil
			}
			isLostView := d.Part.IsQuery() && s.isMissing(d.Object)
			isLostKey := d.Part == catalog.ForeignKey && !s.isMissing(d.Object)
			if s.isMissing(o.Name) && (isLostView || isLostKey) {
				lost = append(lost, d.String())
			}
		}
	}
	slices.Sort(lost)
	return slices.Compact(lost)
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
