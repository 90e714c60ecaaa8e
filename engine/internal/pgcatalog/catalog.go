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
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// Source is what a Catalog describes.
type Source struct {
	Node     *cluster.Node
	Snapshot cluster.Snapshot
	Hidden   func(name string) bool // reports whether a table is left out
	Cache    *Cache

	Database, User string
	MayWrite       bool
	// Settings returns the name and the value of each setting.
	Settings func() [][2]string
	// View returns the query of a stored view, and its columns if they can be bound.
	View func(stored string) (query string, columns collate.Schema)
}

// Catalog is the catalogue of one statement. One goroutine binds with it, and then any number may
// use its tables and functions.
type Catalog struct {
	Source
	ctx       context.Context
	functions map[string]*function.Func

	listed    sync.Once
	relations []*relation // by name
	byOID     map[int64]*relation
	versions  uint64 // a hash of the versions of all tables
}

// New returns the catalogue of a statement. It does no work yet.
func New(ctx context.Context, s Source) *Catalog {
	return &Catalog{Source: s, ctx: ctx, functions: map[string]*function.Func{}}
}

// relation is a table or view of the engine.
type relation struct {
	cluster.Listed
	c   *Catalog
	oid int64

	once    sync.Once
	defined *definition
}

// list returns all tables and views, by name.
func (c *Catalog) list() []*relation {
	c.listed.Do(func() {
		for _, l := range c.Snapshot.List() {
			c.versions += xxh3.HashString(l.ID)
			if !c.Hidden(l.Name) {
				c.relations = append(c.relations, &relation{Listed: l, c: c})
			}
		}
		c.byOID = assignOIDs(c.relations)
		c.Cache.prune(c.relations)
	})
	return c.relations
}

// owner returns the table that has an OID or the key with that OID, or nil.
func (c *Catalog) owner(oid int64) *relation {
	c.list()
	return c.byOID[oid-oid%blockSize]
}

// named returns the table with exactly this name, or nil.
func (c *Catalog) named(name string) *relation {
	i, ok := slices.BinarySearchFunc(c.list(), name, func(r *relation, name string) int { return cmp.Compare(r.Name, name) })
	if !ok {
		return nil
	}
	return c.relations[i]
}

// definition is what only an open table tells. That of a table that cannot be opened is empty.
type definition struct {
	cluster.Schema
	version     string
	columns     collate.Schema
	query       string // of a view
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

func (r *relation) definition() *definition {
	r.once.Do(func() {
		k, version := r.c.Cache, r.ID
		if r.View != "" { // its types follow those of other tables
			version += strconv.FormatUint(r.c.versions, 16)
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
		d.query, d.columns = c.View(r.View)
	}
	if d.columns.Columns != nil {
		d.Columns = make([]cluster.Column, len(d.columns.Columns))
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
	d.Schema, d.rows, d.bytes = t.Schema(), t.Rows(), t.Bytes()
	d.columns = collate.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Seen()
	return d
}

// key is a primary or unique key, which is both an index and a constraint.
type key struct {
	*relation
	cluster.UniqueKey
	oid  int64
	name string
}

// KeyName returns the name of a key of a table. One without a name has that of PostgreSQL.
func KeyName(table string, k cluster.UniqueKey) string {
	if k.Primary {
		return cmp.Or(k.Name, table+"_pkey")
	}
	return cmp.Or(k.Name, table+"_"+strings.Join(k.Columns, "_")+"_key")
}

// keys returns the keys of r, as far as its block has OIDs.
func (r *relation) keys() (keys []*key) {
	if r.View != "" {
		return nil
	}
	all := r.definition().Keys
	for i, k := range all[:min(len(all), blockSize-1)] {
		name := KeyName(r.Name, k)
		for r.c.named(name) != nil || slices.ContainsFunc(keys, func(k *key) bool { return k.name == name }) {
			name += "1"
		}
		keys = append(keys, &key{r, k, r.oid + int64(i) + 1, name})
	}
	return keys
}

// key returns the key with an OID, or nil.
func (c *Catalog) key(oid int64) *key {
	if r := c.owner(oid); r != nil && oid > r.oid {
		if keys := r.keys(); int(oid-r.oid) <= len(keys) {
			return keys[oid-r.oid-1]
		}
	}
	return nil
}

// positions returns the numbers of the columns of k in its table, from 1.
func (k *key) positions() (at []int) {
	for _, name := range k.Columns {
		at = append(at, 1+slices.IndexFunc(k.definition().Columns, func(c cluster.Column) bool { return c.Name == name }))
	}
	return at
}

func (k *key) columnList() string {
	names := make([]string, len(k.Columns))
	for i, name := range k.Columns {
		names[i] = quote(name)
	}
	return "(" + strings.Join(names, ", ") + ")"
}

func (k *key) constraintType() string { return choose(k.Primary, "PRIMARY KEY", "UNIQUE") }

func (k *key) indexText(qualified bool) string {
	return "CREATE UNIQUE INDEX " + quote(k.name) + " ON " + choose(qualified, "public.", "") + quote(k.Listed.Name) + " USING btree " + k.columnList()
}

func choose[T any](cond bool, yes, no T) T {
	if cond {
		return yes
	}
	return no
}
