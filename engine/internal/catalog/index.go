package catalog

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/tables/names"
)

// Index finds the objects of a store by their names in any case, by their schemas, by their
// indexes, and by what they refer to. Each question first moves it to the version that is asked,
// which may be an earlier one. It reads a definition when a question needs it, and after a change.
type Index struct {
	rewrite Rewriter

	mu       sync.Mutex
	at       Store // nil before the first question
	byName   groups
	bySchema groups
	byTarget groups                  // the objects that refer to a name, by targetKey
	refers   map[string][]Dependency // the dependencies of the objects that were read
	byIndex  groups                  // tables, by the folded names of their keys and indexes
	indexes  map[string][]string     // the names of each table's indexes

	// The objects that were not read yet:
	unread   set // the objects that were not looked at
	unparsed set // views
	unopened set // tables without a Store.Schema
}

type set map[string]bool

// groups has sets of names by a key.
type groups map[string]set

func (g groups) put(key, name string, present bool) {
	switch {
	case !present:
		delete(g[key], name)
		if len(g[key]) == 0 {
			delete(g, key)
		}
	case g[key] == nil:
		g[key] = set{name: true}
	default:
		g[key][name] = true
	}
}

func (s set) sorted() []string { return slices.Sorted(maps.Keys(s)) }

// NewIndex returns an empty Index, which reads SQL with rewrite.
func NewIndex(rewrite Rewriter) *Index {
	return &Index{
		rewrite: rewrite, byName: groups{}, bySchema: groups{}, byTarget: groups{}, refers: map[string][]Dependency{},
		byIndex: groups{}, indexes: map[string][]string{}, unread: set{}, unparsed: set{}, unopened: set{},
	}
}

// targetKey leaves out the kind of a name, because a name in FROM may be that of a sequence.
func targetKey(stored string) string {
	_, name := names.KindOf(stored)
	return names.Fold(name)
}

// moveTo makes x that of a version. x.mu must be held.
func (x *Index) moveTo(store Store) {
	for _, name := range store.Changed(x.at) {
		exists := store.Has(name)
		x.byName.put(names.Fold(name), name, exists)
		x.bySchema.put(names.Fold(SchemaOf(name)), name, exists)
		for _, d := range x.refers[name] {
			x.byTarget.put(targetKey(d.On), name, false)
		}
		for _, index := range x.indexes[name] {
			x.byIndex.put(index, name, false)
		}
		delete(x.indexes, name)
		delete(x.refers, name)
		delete(x.unread, name)
		delete(x.unparsed, name)
		delete(x.unopened, name)
		if exists && !names.Macro.Has(name) {
			x.unread[name] = true
		}
	}
	x.at = store
}

// read moves x to a version, and adds the dependencies of all objects that need not be opened.
// Those of views wait unless views is set. x.mu must be held.
func (x *Index) read(store Store, views bool) {
	x.moveTo(store)
	for name := range take(&x.unread) {
		switch o := (Object{name, store.Text(name), store.Schema(name)}); {
		case o.Text != "" && names.Table.Has(name):
			x.unparsed[name] = true
		case o.Text == "" && o.Schema == nil:
			x.unopened[name] = true
		default:
			x.add(o)
		}
	}
	if views {
		for name := range take(&x.unparsed) {
			x.add(Object{Name: name, Text: store.Text(name)})
		}
	}
}

// take returns a set, and leaves a new one in its place: a map that was large stays slow to walk.
func take(s *set) set {
	all := *s
	*s = set{}
	return all
}

func (x *Index) add(o Object) {
	for _, d := range o.dependencies(x.rewrite) {
		x.refers[o.Name] = append(x.refers[o.Name], d)
		x.byTarget.put(targetKey(d.On), o.Name, true)
	}
	if o.Schema == nil {
		return
	}
	for _, k := range o.Schema.Keys {
		x.addIndex(o.Name, KeyName(o.Name, k))
	}
	for _, index := range o.Schema.Indexes {
		x.addIndex(o.Name, index.Name)
	}
}

func (x *Index) addIndex(table, index string) {
	x.indexes[table] = append(x.indexes[table], names.Fold(index))
	x.byIndex.put(names.Fold(index), table, true)
}

// openTables adds the dependencies of the tables that must be opened. That may need other nodes,
// so it is done without the lock.
func (x *Index) openTables(ctx context.Context, store Store) {
	x.mu.Lock()
	x.read(store, false)
	tables := x.unopened.sorted()
	x.mu.Unlock()
	opened := map[string]Object{}
	for _, name := range tables {
		opened[name] = Object{Name: name, Schema: store.OpenSchema(ctx, name)}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.read(store, false)
	for name := range take(&x.unopened) {
		if o := opened[name]; o.Schema != nil {
			x.add(o)
		} else {
			x.unopened[name] = true
		}
	}
}

// namesakes returns the names that differ from one at most in upper and lower case, sorted.
func (x *Index) namesakes(store Store, name string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.moveTo(store)
	return x.byName[names.Fold(name)].sorted()
}

// inSchema returns the objects and markers of the schemas with a name in any case, sorted.
func (x *Index) inSchema(store Store, schema string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.moveTo(store)
	return x.bySchema[names.Fold(schema)].sorted()
}

// withIndex returns the tables that have a key or an index, and those that were not opened.
func (x *Index) withIndex(store Store, name string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.read(store, false)
	return append(x.byIndex[names.Fold(name)].sorted(), x.unopened.sorted()...)
}

// referring returns all dependencies of the objects that may refer to a name.
func (x *Index) referring(store Store, name string, views bool) (all []Dependency) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.read(store, views)
	for _, object := range x.byTarget[targetKey(name)].sorted() {
		all = append(all, x.refers[object]...)
	}
	return all
}
