package cluster

import (
	"cmp"
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/immutable"
	"github.com/eau2db/eau2/internal/sorting"
)

// catalogue is what a node knows of tables: the entries, and the state of the log. Tombstones stay
// if other nodes know of the table. The other fields follow from these two; see resolve.
type catalogue struct {
	entries Entries         // changed only by putEntry and deleteEntry
	state   *storage.State  // the last installed state
	touched map[string]bool // ids whose entries, segments or states have changed since resolve

	nameIndex
	claims     map[string][]string    // ids of the tables whose entries have a name, by that name
	contested  map[string]bool        // the names with several claims
	superseded map[string]bool        // ids of the superseded tables
	overridden map[string]bool        // ids of the tables of state whose entries say something else
	hidden     map[string][]string    // ids of the early and late segments of each table
	obsolete   map[string]bool        // ids of obsolete entries
	targets    map[*appendTarget]bool // the targets of the running appends
	clock      uint64                 // the greatest counter of all stamps so far

	lastVersion int64 // the latest time of a version so far, in microseconds

	provisional []provisionalChange // oldest first; the slice never changes
	overlay     map[string]Entry    // what these make of the entries of tables, by id
}

func newCatalogue(state *storage.State) catalogue {
	c := catalogue{
		state: state, touched: map[string]bool{}, claims: map[string][]string{}, contested: map[string]bool{},
		superseded: map[string]bool{}, overridden: map[string]bool{}, hidden: map[string][]string{},
		obsolete: map[string]bool{},
	}
	for id := range state.Tables.All() {
		c.touched[id] = true
	}
	return c
}

// nameIndex says which name stands for which table. A copy is a snapshot: the catalogue replaces
// its plain maps and its slices instead of changing them.
type nameIndex struct {
	serial   uint64                  // counts the calls of resolve
	ids      immutable.Map[string]   // the ids of live tables, by name
	claimed  immutable.Map[string]   // the names in their entries, by id
	renamed  map[string]string       // names that differ from the name in the entry, by id
	segments immutable.Map[[]string] // ids of the segments of each table, in their order
	// watermarks has the Made.Count of the last segment of each table, by its id.
	watermarks immutable.Map[uint64]
	// interleaved has the ids of the tables with segments of several nodes.
	interleaved immutable.Map[bool]
	// commits has the greatest commit mark among the segments of each table, by its id.
	commits   immutable.Map[uint64]
	logged    immutable.Map[*storage.TableState] // the tables of the log, by id
	versioned immutable.Map[bool]                // the ids of those with a history
	children  immutable.Map[string]              // ids of the tables with foreign keys, by childKey
	origins   immutable.Map[*storage.Origin]     // keyed by segment id; some segments have none

	recovering  map[string]bool // the names of the replaced tables that have late segments
	unconfirmed map[string]bool // the names that provisional changes have given or freed
}

// nameOf returns the name of a table, or "" if it has none.
func (n nameIndex) nameOf(id string) string { return cmp.Or(n.renamed[id], n.claimed.Get(id)) }

// childKey is the key of a table that refers to the table with the name parent.
func childKey(parent, childID string) string { return parent + "\x00" + childID }

// isReferenced reports whether a foreign key refers to a name, apart from those of some tables.
func (n nameIndex) isReferenced(name string, except map[string]bool) bool {
	for _, id := range n.children.WithPrefix(childKey(name, "")) {
		if !except[id] {
			return true
		}
	}
	return false
}

// compareAge orders entries by the age of their tables, the oldest first.
func compareAge(e, f Entry) int {
	return cmp.Or(e.Made.Compare(f.Made), cmp.Compare(e.ID, f.ID))
}

// live returns the entries that are not tombstones, by id. The caller must not change the map.
func (c *catalogue) live() map[string]Entry { return storage.LiveEntries(&c.entries) }

// putEntry adds or replaces an entry. Snapshots show that after resolve.
func (c *catalogue) putEntry(e Entry) {
	c.deleteEntry(e.ID)
	storage.AddAffected(c.touched, e)
	c.entries.Put(e)
}

// deleteEntry removes an entry. Snapshots show that after resolve.
func (c *catalogue) deleteEntry(id string) {
	old, _ := c.entries.Get(id)
	storage.AddAffected(c.touched, old)
	c.entries.Delete(id)
}

// setLogged sets what the log says of a table. t may be nil. Call resolve afterwards.
func (c *catalogue) setLogged(id string, t *storage.TableState) {
	c.touched[id] = true
	if old := c.logged.Get(id); old != nil {
		for _, k := range old.Schema.ForeignKeys {
			c.children.Delete(childKey(k.Table, id))
		}
	}
	setOrDelete(&c.logged, id, t)
	setOrDelete(&c.versioned, id, t != nil && t.History != nil)
	c.lastVersion = max(c.lastVersion, storage.HistoryOf(t).Present.Time.UnixMicro())
	if t != nil {
		for _, k := range t.Schema.ForeignKeys {
			c.children.Set(childKey(k.Table, id), id)
		}
	}
}

// put merges entries.
func (c *catalogue) put(entries ...Entry) {
	for _, e := range entries {
		c.clock = max(c.clock, e.Named.Count, e.Made.Count)
		e, _ = c.with(e)
		c.putEntry(e)
	}
	c.resolve()
}

// set replaces what is known of a table.
func (c *catalogue) set(e Entry) {
	c.deleteEntry(e.ID)
	c.put(e)
}

func (c *catalogue) remove(id string) {
	c.deleteEntry(id)
	c.put()
}

// with returns e merged with what is known of its table, and whether that is more than was known.
func (c *catalogue) with(e Entry) (merged Entry, changed bool) {
	old, known := c.entries.Get(e.ID)
	if !known {
		return Merge(e, e), true
	}
	if t := c.logged.Get(e.ID); t != nil && !t.OverriddenBy(e) {
		return old, false
	} else if t != nil && !t.OverriddenBy(old) {
		return Merge(e, e), true
	}
	merged = Merge(old, e)
	return merged, merged != old
}

// isNamed reports whether a table has a name, and so was neither dropped nor replaced.
func (c *catalogue) isNamed(id string) bool { return id != "" && c.ids.Get(c.name(id)) == id }

// name returns the name of a live table, also for its segments. For other ids it returns "".
func (c *catalogue) name(id string) string {
	e := c.effective(id)
	if e.Of != "" {
		id, e = e.Of, c.effective(e.Of)
	}
	return cmp.Or(c.renamed[id], e.Name)
}

// list returns all entries, in order of ids.
func (c *catalogue) list() []Entry {
	return sorting.Sorted(c.entries.All(), func(a, b Entry) int { return cmp.Compare(a.ID, b.ID) })
}

// Damage returns what is wrong with the table's entry in the catalogue, or nil. A table with a
// damaged entry has its id as its name until it is renamed.
func (t *Table) Damage() error {
	id, m := t.stored.id, t.content.manifest
	d, damaged := t.stored.node.damages()[id]
	if e, _ := t.stored.node.entry(id); !damaged || e.Name != id {
		return nil
	}
	return storage.Wrap(Error{Op: "open", Table: id, Chunk: -1, File: d.File},
		fmt.Errorf("%w; it was loaded as %s, and is called %s until it is renamed", d.Err, m.Name, id))
}

// damages returns the damaged tables, by id.
func (n *Node) damages() map[string]storage.EntryDamage {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.damaged
}

// damageByName returns the damage of a table that has lost its name, or ErrNoTable.
func (n *Node) damageByName(ctx context.Context, name string) error {
	for id, d := range n.damages() {
		t, err := n.TableOf(ctx, id)
		if err != nil {
			continue // the table's name is unknown
		}
		damage, had := t.Damage(), name == d.Name || name == t.content.manifest.Name
		_ = t.Release() // others hold the table too, so that this closes nothing
		if damage != nil && had {
			return damage
		}
	}
	return ErrNoTable
}
