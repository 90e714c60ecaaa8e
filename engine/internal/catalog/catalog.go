package catalog

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Store is one version of the flat catalogue. All names are stored ones.
type Store interface {
	// Has reports whether an object has exactly this name.
	Has(name string) bool
	// Text returns the text of a view, and "" for other names.
	Text(name string) string
	// Schema returns that of a table. It is nil if the table would have to be opened for that. Such
	// a table is not strict.
	Schema(name string) *cluster.Schema
	// OpenSchema returns the schema of any table, or nil if it cannot be opened.
	OpenSchema(ctx context.Context, name string) *cluster.Schema
	// Changed returns the names whose objects may differ in another version, or all if that is nil.
	Changed(other Store) []string
}

// Catalog is a Store with typed objects. Any number of goroutines may use it.
type Catalog struct {
	store Store
	index *Index
}

// New returns the Catalog of a store, all of whose versions should share one index.
func New(store Store, index *Index) Catalog { return Catalog{store, index} }

// Sequence returns the sequence with a stored name.
func (c Catalog) Sequence(name string) (q Sequence, ok bool) {
	return DecodeSequence(c.store.Text(name))
}

// Enum returns the type with a stored name.
func (c Catalog) Enum(name string) (e Enum, ok bool) { return DecodeEnum(c.store.Text(name)) }

// View returns the view with a stored name, or the zero value.
func (c Catalog) View(name string) View { return DecodeView(c.store.Text(name)) }

// Macro returns the macro with a stored name, or the zero value.
func (c Catalog) Macro(name string) Macro { return Macro{c.store.Text(name)} }

// Find returns name if an object has it. Otherwise it returns the only one that differs in nothing
// but upper and lower case, or name if there is none.
func (c Catalog) Find(name string) (string, error) {
	if c.store.Has(name) {
		return name, nil
	}
	switch same := c.index.namesakes(c.store, name); len(same) {
	case 0:
		return name, nil
	case 1:
		return same[0], nil
	default:
		all := strings.Join(same, " and ")
		return "", sqlstate.Errorf(sqlstate.AmbiguousColumn, "table %s is ambiguous: there are %s", name, all)
	}
}

// SchemaOf returns the schema that a stored name is, or belongs to.
func SchemaOf(stored string) string {
	if names.Schema.Has(stored) {
		return names.Own(stored)
	}
	return names.SchemaOf(stored)
}

// FindSchema returns the exact name of a schema, or "". A schema exists while it has an object or
// a marker.
func (c Catalog) FindSchema(schema string) string {
	if names.IsPublic(schema) {
		return names.Public
	} else if marker, _ := c.Find(names.Schema.Of(schema)); c.store.Has(marker) {
		return names.Own(marker)
	} else if members := c.index.inSchema(c.store, schema); len(members) > 0 {
		return SchemaOf(members[0])
	}
	return ""
}

// Members returns the objects of the schema with an exact name, sorted and without its marker.
func (c Catalog) Members(schema string) []string {
	return slices.DeleteFunc(c.index.inSchema(c.store, schema), func(name string) bool {
		kind, _ := names.KindOf(name)
		return !kind.HasSchema() || names.SchemaOf(name) != schema
	})
}

// Dependents returns what refers to a stored name, in the order of the objects. Views are left out
// unless views is set, but materialized ones never. Macros always are: their names are looked up at
// each call.
func (c Catalog) Dependents(ctx context.Context, name string, views bool) (all []Dependency) {
	if names.Sequence.Has(name) { // nothing else can be needed by a table that is not strict
		c.index.openTables(ctx, c.store)
	}
	for _, d := range c.index.referring(c.store, name, views) {
		wanted := views || d.Part != Query
		if wanted && d.means(name, c.store.Has) {
			d.On = name
			all = append(all, d)
		}
	}
	return slices.Compact(all)
}

// MayHaveIndex returns the tables that have a key or an index with a name in any case, and those
// that cannot be opened.
func (c Catalog) MayHaveIndex(ctx context.Context, name string) []string {
	c.index.openTables(ctx, c.store)
	return c.index.withIndex(c.store, name)
}

// Dependencies returns all that o refers to, without macros. The objects need not exist.
func (c Catalog) Dependencies(o Object) []Dependency { return o.dependencies(c.index.rewrite) }

// Needs returns the stored names of the existing objects to which o refers, without macros.
func (c Catalog) Needs(o Object) (all []string) {
	for _, d := range o.dependencies(c.index.rewrite) {
		name, _ := c.Find(d.On) // an ambiguous one stands for none
		if c.store.Has(name) && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// References is Dependencies with each called function, which may be a macro.
func (c Catalog) References(o Object) (all []Dependency) {
	o.mapNames(c.index.rewrite, func(d Dependency) string {
		all = append(all, d)
		return ""
	})
	return all
}

// Reachable returns the stored names of the existing types, sequences and macros that o uses,
// directly or through each other.
func (c Catalog) Reachable(o Object) (all []string) {
	for queue := c.References(o); len(queue) > 0; queue = queue[1:] {
		name, _ := c.Find(queue[0].On) // an ambiguous one stands for none
		if !names.Table.Has(name) && c.store.Has(name) && !slices.Contains(all, name) {
			all = append(all, name)
			queue = append(queue, c.References(Object{Name: name, Text: c.store.Text(name)})...)
		}
	}
	return all
}
