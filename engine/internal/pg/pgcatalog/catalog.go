package pgcatalog

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Source is what a Catalog describes.
type Source struct {
	Node     *cluster.Node
	Snapshot cluster.Snapshot
	Sees     func(stored string) bool // reports whether an object is listed
	Path     []string                 // the schemas in which a name without one is looked up
	Explicit []string                 // the schemas that the setting search_path names
	Strict   bool                     // clients get the declared types
	Cache    *Cache

	Roles                    *catalog.Roles
	CurrentRole, SessionRole catalog.RoleID
	SeesVerifiers            bool

	Database, User string // the latter is what the session calls catalog.Superuser
	MayWrite       bool
	// ClientAddr and ServerAddr are the ends of the connection, as host:port, or "".
	ClientAddr, ServerAddr string
	// Settings returns the name and the value of each setting.
	Settings func() [][2]string
	// View returns the columns of a stored view if they can be bound.
	View func(stored string) sqltype.Schema
	// Query returns the query of a stored view, and Uses the stored names of its tables.
	Query func(stored string) string
	Uses  func(stored string) []string
	// Attached returns the names of the tables of attached databases, and AttachedColumns the columns
	// of one.
	Attached        func() []string
	AttachedColumns func(name string) sqltype.Schema
	// Sequence returns the sequence with a stored name.
	Sequence func(name string) catalog.Sequence
	// LastValue returns what any sequence has given to the session last.
	LastValue func() (int64, error)
	// Activity returns the connections. Signal ends the statement of one, or all of it, and reports
	// whether there is one with that id.
	Activity func() []Activity
	Signal   func(pid int64, terminate bool) (bool, error)
	// AllLocks returns those that are held or awaited on all nodes.
	AllLocks func() []Lock
	Locks    AdvisoryLocks
}

// AdvisoryLocks are those of a session. If it takes one several times, it releases it as often.
type AdvisoryLocks interface {
	// Lock takes a lock. One for the transaction ends with that, and cannot be unlocked.
	Lock(key string, wait, forTransaction bool) (taken bool, err error)
	Unlock(key string) (held bool)
	UnlockAll()
}

// Catalog is the catalogue of one statement. One goroutine binds with it, and then any number may
// use its tables and functions.
type Catalog struct {
	Source
	ctx       context.Context
	functions map[string]*function.Func

	listed    sync.Once
	relations []*relation      // tables, views and sequences, by stored name
	types     []*relation      // enums
	schemas   map[string]int64 // the OIDs by name
	byOID     map[int64]*relation
	versions  uint64 // a hash of the versions of all tables
}

// New returns the catalogue of a statement. It does no work yet.
func New(ctx context.Context, s Source) *Catalog {
	return &Catalog{Source: s, ctx: ctx, functions: map[string]*function.Func{}}
}

// relation is a table or view of the engine, or a sequence or type.
type relation struct {
	cluster.Listed
	c           *Catalog
	oid         int64
	kind        names.Kind
	schema, own string // the parts of its name
	attached    bool

	once    sync.Once
	defined *definition
}

func (r *relation) isTable() bool { return r.kind == names.Table && r.View == "" }
func (r *relation) isView() bool  { return r.kind == names.Table && r.View != "" }

// isMaterialized reports whether r is a materialized view, for which isTable holds, too.
func (r *relation) isMaterialized() bool {
	return catalog.IsMaterialized(r.c.Snapshot.LoggedSchema(r.Name))
}

// query returns the stored one of a view or materialized view, and "" for other relations.
func (r *relation) query() string {
	if r.isMaterialized() {
		return r.c.Snapshot.LoggedSchema(r.Name).Materialized.Query
	}
	return choose(r.isView(), r.View, "")
}

// list returns all tables, views and sequences, by stored name.
func (c *Catalog) list() []*relation {
	c.listed.Do(func() {
		c.schemas = map[string]int64{"pg_catalog": catalogOID, names.Public: publicOID, "information_schema": schemaOID}
		for _, l := range c.Snapshot.List() {
			kind, _ := names.KindOf(l.Name)
			r := &relation{Listed: l, c: c, kind: kind, schema: names.SchemaOf(l.Name), own: names.Own(l.Name)}
			if kind != names.Sequence {
				c.versions += xxh3.HashString(l.ID)
			}
			if kind != names.Table { // such an object is replaced whenever it changes
				r.BaseID = l.Name
			}
			switch {
			case kind == names.Macro || kind == names.Role || !c.Sees(l.Name), catalog.IsNamedType(l.View):
				continue
			case kind == names.Schema:
				r.schema = r.own
			case kind == names.Type:
				c.types = append(c.types, r)
			default:
				c.relations = append(c.relations, r)
			}
			c.schemas[r.schema] = cmp.Or(c.schemas[r.schema], oidOf(names.Schema.Of(r.schema), 0))
		}
		if temp := c.tempSchema(); temp != "" { // the schema outlasts its objects
			c.schemas[temp] = oidOf(names.Schema.Of(temp), 0)
		}
		c.listAttached()
		c.byOID = assignOIDs(slices.Concat(c.relations, c.types))
		c.Cache.prune(c.relations)
	})
	return c.relations
}

// tempSchema returns the schema of the session's temporary objects, or "" before the first.
func (c *Catalog) tempSchema() string {
	if len(c.Path) > 0 && names.IsTemp(c.Path[0]) {
		return c.Path[0]
	}
	return ""
}

// listAttached adds the tables of attached databases.
func (c *Catalog) listAttached() {
	attached := c.Attached()
	for _, name := range attached {
		r := &relation{Listed: cluster.Listed{Name: name, BaseID: name}, c: c, schema: names.SchemaOf(name), own: names.Own(name), attached: true}
		c.relations = append(c.relations, r)
		c.schemas[r.schema] = oidOf(names.Schema.Of(r.schema), 0)
	}
	if attached != nil {
		slices.SortFunc(c.relations, func(a, b *relation) int { return cmp.Compare(a.Name, b.Name) })
	}
}

// isVisible reports whether the search path finds r by its own name.
func (r *relation) isVisible() bool { return r.c.lookUp(r.kind, "", r.own) == r }

// shown returns the name of r, or of something in its schema, as SQL must write it.
func (r *relation) shown(own string) string {
	if r.isVisible() && slices.ContainsFunc(r.c.Explicit, func(s string) bool { return names.SameSchema(s, r.schema) }) || names.IsTemp(r.schema) {
		return quote(own)
	}
	return quote(r.schema) + "." + quote(own)
}

// lookUp returns the object of a kind with a name, or nil. If schema is "", it takes the search
// path. As in queries, the case counts only where it must.
func (c *Catalog) lookUp(kind names.Kind, schema, own string) *relation {
	c.list()
	all := choose(kind == names.Type, c.types, c.relations)
	path := choose(schema == "", c.Path, []string{schema})
	for _, schema := range path {
		if r := stored(all, kind.Of(names.Join(schema, own))); r != nil {
			return r
		}
	}
	for _, schema := range path {
		if i := slices.IndexFunc(all, func(r *relation) bool { return strings.EqualFold(r.Name, kind.Of(names.Join(schema, own))) }); i >= 0 {
			return all[i]
		}
	}
	return nil
}

// owner returns the table that has an OID or the key with that OID, or nil.
func (c *Catalog) owner(oid int64) *relation {
	c.list()
	return c.byOID[oid-oid%blockSize]
}

// stored returns the one of some sorted objects that has exactly a stored name, or nil.
func stored(all []*relation, name string) *relation {
	i, ok := slices.BinarySearchFunc(all, name, func(r *relation, name string) int { return cmp.Compare(r.Name, name) })
	if !ok {
		return nil
	}
	return all[i]
}

// named returns the tables, views and sequences of all schemas that have exactly this name.
func (c *Catalog) named(own string) (all []*relation) {
	c.list()
	for schema := range c.schemas {
		for _, kind := range []names.Kind{names.Table, names.Sequence} {
			if r := stored(c.relations, kind.Of(names.Join(schema, own))); r != nil && !slices.Contains(all, r) {
				all = append(all, r)
			}
		}
	}
	return all
}

// definition is what only an open table tells. That of a table that cannot be opened is empty.
type definition struct {
	cluster.Schema
	version     string
	columns     sqltype.Schema
	rows, bytes int64
}

// Cache holds the definitions of tables between statements. The zero Cache is empty.
type Cache struct {
	mu   sync.Mutex
	byID map[string]*definition
}

// prune forgets dropped tables when they may be the greater part.
func (k *Cache) prune(live []*relation) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.byID == nil || len(k.byID) > 2*len(live) {
		k.byID = map[string]*definition{}
	}
}

// definition returns that of r. An attached table has no constraints or comments, so here it has no
// columns either, which may be costly to find.
func (r *relation) definition() *definition {
	if r.attached {
		return &definition{rows: -1}
	}
	return r.withColumns()
}

// withColumns is definition, but also has the columns of an attached table.
func (r *relation) withColumns() *definition {
	r.once.Do(func() {
		defer r.hideStatistics()
		if r.attached { // the table has no version, and so is not cached
			r.defined = &definition{columns: r.c.AttachedColumns(r.Name)}
			r.defined.Columns = make([]cluster.Column, len(r.defined.columns.Columns))
			return
		}
		k, version := r.c.Cache, r.ID
		if r.kind != names.Table {
			r.defined = &definition{}
			return
		}
		if r.View != "" { // a view's types follow those of other tables
			version += strconv.FormatUint(r.c.versions, 16) + strconv.FormatBool(r.c.Strict)
		}
		k.mu.Lock()
		r.defined = k.byID[r.BaseID]
		k.mu.Unlock()
		if r.defined != nil && r.defined.version == version {
			return
		}
		if r.defined = r.open(); len(r.defined.Columns) > 0 && r.c.ctx.Err() == nil {
			r.defined.version = version
			k.mu.Lock()
			k.byID[r.BaseID] = r.defined
			k.mu.Unlock()
		}
	})
	return r.defined
}

func (r *relation) open() *definition {
	c, d := r.c, &definition{}
	if c.ctx.Err() != nil {
		return d
	}
	if r.View != "" {
		d.columns = c.View(r.View)
	}
	if d.columns.Columns != nil {
		comments := catalog.DecodeView(r.View).Comments
		d.Columns, d.Comment = make([]cluster.Column, len(d.columns.Columns)), comments.View
		for i, f := range d.columns.Columns {
			d.Columns[i].Comment = comments.Columns[f.Name]
			if c.Strict {
				d.Columns[i].Declared.Name = d.columns.Type(i).DeclaredName()
			}
		}
		return d
	}
	t, err := c.Snapshot.Peek(c.ctx, r.Name)
	for errors.Is(err, cluster.ErrStaleSnapshot) && c.ctx.Err() == nil { // rewritten meanwhile
		t, err = c.Node.Snapshot().Peek(c.ctx, r.Name)
	}
	if err != nil {
		return d
	}
	defer t.Release()
	d.Schema, d.rows, d.bytes = catalog.Shown(t.Schema()), t.Rows(), t.Bytes()
	d.columns = sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Seen()
	return d
}

func choose[T any](cond bool, yes, no T) T {
	if cond {
		return yes
	}
	return no
}
