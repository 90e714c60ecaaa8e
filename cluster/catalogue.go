package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// catalogue is what a node knows of tables. The names of tables depend on all entries together.
// Tombstones stay if other nodes know of the table.
type catalogue struct {
	entries    Entries
	nameIndex                         // of the present entries
	superseded []string               // ids of the superseded tables
	hidden     map[string][]string    // ids of the early and late segments of each table
	obsolete   map[string]bool        // ids of obsolete entries
	targets    map[*appendTarget]bool // of the running appends
	clock      uint64                 // the greatest counter of all stamps so far

	provisional []provisionalChange // in their order; the slice never changes
	overlay     map[string]Entry    // what these make of the entries of tables, by id
}

// nameIndex says which name stands for which table. Its maps never change: after a change of the
// entries the catalogue has others.
type nameIndex struct {
	ids      map[string]string   // of live tables, by name
	renamed  map[string]string   // names that differ from the name in the entry, by id
	segments map[string][]string // ids of the segments of each table, in their order
	// watermarks has the Made.Count of the last segment of each table, by its id.
	watermarks map[string]uint64
	// commits has the greatest commit mark among the segments of each table, by its id.
	commits map[string]uint64
	logged  map[string]*storage.TableState // the tables of the log, by id
	origins map[string]*storage.Origin     // of the segments that have one, by id

	recovered   map[string][]string // see Snapshot.Recovered
	unconfirmed map[string]bool     // the names that provisional changes have given or freed
}

// compareAge orders entries by the age of their tables, the oldest first.
func compareAge(e, f Entry) int {
	return cmp.Or(e.Made.Compare(f.Made), cmp.Compare(e.ID, f.ID))
}

// live returns the entries that are not tombstones, by id. The caller must not change the map.
func (c *catalogue) live() map[string]Entry { return storage.LiveEntries(&c.entries) }

// put merges entries.
func (c *catalogue) put(entries ...Entry) {
	for _, e := range entries {
		c.clock = max(c.clock, e.Named.Count, e.Made.Count)
		e, _ = c.with(e)
		c.entries.Put(e)
	}
	c.resolve()
}

// set replaces what is known of a table.
func (c *catalogue) set(e Entry) {
	c.entries.Delete(e.ID)
	c.put(e)
}

func (c *catalogue) remove(id string) {
	c.entries.Delete(id)
	c.put()
}

// with returns e merged with what is known of its table, and whether that is more than was known.
func (c *catalogue) with(e Entry) (merged Entry, changed bool) {
	old, known := c.entries.Get(e.ID)
	if !known {
		return Merge(e, e), true
	}
	if t := c.logged[e.ID]; t != nil && !t.OverriddenBy(e) {
		return old, false
	} else if t != nil && !t.OverriddenBy(old) {
		return Merge(e, e), true
	}
	merged = Merge(old, e)
	return merged, merged != old
}

// resolve gives every live table a name of its own. The names depend only on the set of entries,
// not on their order.
func (c *catalogue) resolve() {
	c.nameIndex = nameIndex{
		ids: make(map[string]string, len(c.live())), renamed: map[string]string{},
		segments: map[string][]string{}, watermarks: map[string]uint64{}, commits: map[string]uint64{}, logged: c.logged,
		origins: c.origins,
	}
	c.resolveProvisional(c.resolveSegments())
	c.superseded = nil
	var late []Entry
	// Names from entries come first: an added @MAKER must not take the name of another table.
	for _, e := range c.live() {
		if e.Of != "" || c.obsolete[e.ID] {
			continue
		}
		if storage.IsSuperseded(e) {
			c.superseded = append(c.superseded, e.ID)
			continue
		}
		if next, changed := c.overlay[e.ID]; changed && !storage.HasValues(next) {
			continue
		} else if changed {
			e = next
		}
		if id, taken := c.ids[e.Name]; taken {
			other := c.effective(id)
			if c.keepsName(other, e) {
				e, other = other, e
			}
			late = append(late, other)
		}
		c.ids[e.Name] = e.ID
	}
	slices.SortFunc(late, compareAge)
	for _, e := range late {
		name := e.Name + "@" + cmp.Or(e.Maker, e.Home)
		for base := e.Name; c.ids[name] != ""; base = name {
			name = base + "@" + e.ID // repeated until the name is free
		}
		c.ids[name], c.renamed[e.ID] = e.ID, name
	}
	c.resolveRecovered()
	c.resolveTargets()
}

// keepsName reports whether e keeps a name that f has, too: the one to which the log has given it
// does, or else the older. A provisional name gives way to any other.
func (c *catalogue) keepsName(e, f Entry) bool {
	if final := c.hasFinalName(e.ID); final != c.hasFinalName(f.ID) {
		return final
	}
	fromLog := func(e Entry) bool { return c.logged[e.ID] != nil && !c.logged[e.ID].OverriddenBy(e) }
	if fromLog(e) != fromLog(f) {
		return fromLog(e)
	}
	return compareAge(e, f) < 0
}

// isNamed reports whether a table has a name, and so was neither dropped nor replaced.
func (c *catalogue) isNamed(id string) bool { return id != "" && c.ids[c.name(id)] == id }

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
	return slices.SortedFunc(c.entries.All(), func(a, b Entry) int { return cmp.Compare(a.ID, b.ID) })
}

// Damage returns what is wrong with the table's entry in the catalogue, or nil. A table with a
// damaged entry has its id as its name until it is renamed.
func (t *Table) Damage() error {
	id, m := t.stored.id, t.content.manifest
	d, damaged := t.stored.node.damages()[id]
	if e, _ := t.stored.node.entry(id); !damaged || e.Name != id {
		return nil
	}
	return storage.Wrap(Error{Op: "open", Table: id, Chunk: -1, File: d.File}, fmt.Errorf("%w; it was loaded as %s, and is called %s until it is renamed", d.Err, m.Name, id))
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
			continue // its name is unknown
		}
		damage, had := t.Damage(), name == d.Name || name == t.content.manifest.Name
		_ = t.Release() // others hold the table too, so that this closes nothing
		if damage != nil && had {
			return damage
		}
	}
	return ErrNoTable
}
