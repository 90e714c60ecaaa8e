package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"
)

// Stamp is a logical time: the value of a Lamport counter, and the node that counted. A node never
// makes the same Stamp twice.
type Stamp struct {
	Count uint64
	Node  string // id
}

// Compare orders stamps. A stamp is greater than all that its node knew when it made the stamp.
func (s Stamp) Compare(t Stamp) int {
	return cmp.Or(cmp.Compare(s.Count, t.Count), cmp.Compare(s.Node, t.Node))
}

// Entry is what the catalogue knows of a table.
type Entry struct {
	ID      string // of the table; ids are never used again
	Dropped bool   // if so, the fields below are zero

	Name  string // as it was given; the table may have another name, see the package documentation
	Named Stamp  // the version of the name

	// These facts are the same in all versions.
	Made     Stamp  // when the table was made; the oldest table keeps its name
	Home     string // id of the node that keeps the manifest
	Maker    string // name of the node that made the table, for NAME@MAKER
	Replicas int

	// Of is set for a segment: rows that were appended to the table with this id. A segment has
	// no name.
	Of string
	// From is set for a segment that has the rows of earlier ones, made by the same node: all those
	// with a Made.Count from From to its own. See covers.
	From uint64

	Replaces string // id of the table that this one replaced under its name; or ""
	// View is the query of a view, which is a table without rows. If it begins with a zero byte, it
	// is no query, but says that a table is superseded or that the rows of a segment are recovered.
	View string
}

// Limits of the fields of an entry. Check compares them.
const (
	MaxID     = 64  // bytes of the id of a table, node or cluster
	MaxMaker  = 128 // bytes of the name of a node
	maxName   = 4096
	maxView   = 1 << 17
	maxCount  = 1 << 62 // of a stamp; there must always be a greater one
	maxCopies = 1 << 20
)

// Merge returns an entry with all that a and b say of one table. The package documentation has the
// rules.
func Merge(a, b Entry) Entry {
	if a.Dropped || b.Dropped {
		return Entry{ID: a.ID, Dropped: true}
	}
	e := a
	if cmp.Or(b.Named.Compare(a.Named), cmp.Compare(b.Name, a.Name)) > 0 {
		e.Name, e.Named = b.Name, b.Named
	}
	if compareFacts(b, a) > 0 {
		e.Made, e.Home, e.Maker, e.Replicas, e.Of, e.From = b.Made, b.Home, b.Maker, b.Replicas, b.Of, b.From
		e.Replaces, e.View = b.Replaces, b.View
	}
	return e
}

// compareAge orders entries by the age of their tables, the oldest first.
func (e Entry) compareAge(f Entry) int {
	return cmp.Or(e.Made.Compare(f.Made), cmp.Compare(e.ID, f.ID))
}

func compareFacts(a, b Entry) int {
	return cmp.Or(a.Made.Compare(b.Made), cmp.Compare(a.Home, b.Home), cmp.Compare(a.Maker, b.Maker),
		cmp.Compare(a.Replicas, b.Replicas), cmp.Compare(a.Of, b.Of), cmp.Compare(a.From, b.From),
		cmp.Compare(a.Replaces, b.Replaces), cmp.Compare(a.View, b.View))
}

// Check returns what is wrong with an entry that came from another node.
func (e Entry) Check() error {
	switch {
	case e.ID == "" || len(e.ID) > MaxID:
		return fmt.Errorf("an id of %d bytes in place of 1 to %d", len(e.ID), MaxID)
	case e.Dropped:
		return nil
	case e.Of != "" && (e.Name != "" || len(e.Of) > MaxID || e.From > e.Made.Count):
		return errors.New("an addition that cannot be one")
	case e.Of == "" && (e.Name == "" || len(e.Name) > maxName):
		return fmt.Errorf("a name of %d bytes in place of 1 to %d", len(e.Name), maxName)
	case len(e.Replaces) > MaxID || e.Replaces == e.ID || len(e.View) > maxView:
		return errors.New("a table that cannot be one")
	case !utf8.ValidString(e.Name) || !utf8.ValidString(e.View):
		return errors.New("a name or a view that is not UTF-8")
	case e.Named.Count > maxCount || e.Made.Count > maxCount:
		return errors.New("a version that is too large")
	case len(e.Named.Node) > MaxID || len(e.Made.Node) > MaxID || len(e.Home) > MaxID || len(e.Maker) > MaxMaker:
		return errors.New("the id or name of a node is too long")
	case e.Replicas < 0 || e.Replicas > maxCopies:
		return fmt.Errorf("%d replicas", e.Replicas)
	}
	return nil
}

// catalogue is what a node knows of tables. The names of tables depend on all entries together.
// Entries of dropped tables stay if other nodes know of the table.
type catalogue struct {
	entries    Entries
	naming                     // of the present entries
	superseded []string        // ids of the superseded tables
	over       map[string]bool // ids of entries that no longer count
	clock      uint64          // the greatest counter of all stamps so far
}

// naming says which name stands for which table. Its maps never change: after a change of the
// entries the catalogue has others.
type naming struct {
	ids      map[string]string   // of live tables, by name
	renamed  map[string]string   // names that differ from the name in the entry, by id
	segments map[string][]string // ids of the segments of each table, in their order

	recovered map[string][]string // see Snapshot.Recovered
}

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
	merged = Merge(old, e)
	return merged, merged != old
}

// resolve gives every live table a name of its own. The names depend only on the set of entries,
// not on their order.
func (c *catalogue) resolve() {
	c.naming = naming{ids: make(map[string]string, len(c.entries.live)), renamed: map[string]string{}, segments: map[string][]string{}}
	c.resolveSegments()
	c.superseded = nil
	var late []Entry
	// Names from entries come first: an added @MAKER must not take the name of another table.
	for _, e := range c.entries.live {
		if e.Of != "" || c.over[e.ID] {
			continue
		}
		if e.superseded() {
			c.superseded = append(c.superseded, e.ID)
			continue
		}
		if id, taken := c.ids[e.Name]; taken {
			other := c.entries.live[id]
			if other.compareAge(e) < 0 {
				e, other = other, e
			}
			late = append(late, other)
		}
		c.ids[e.Name] = e.ID
	}
	slices.SortFunc(late, Entry.compareAge)
	for _, e := range late {
		name := e.Name + "@" + cmp.Or(e.Maker, e.Home)
		for base := e.Name; c.ids[name] != ""; base = name {
			name = base + "@" + e.ID // repeated until the name is free
		}
		c.ids[name], c.renamed[e.ID] = e.ID, name
	}
	for name := range c.ids {
		if of, _, is := strings.Cut(name, recoveredSuffix); is {
			if c.recovered == nil {
				c.recovered = map[string][]string{}
			}
			c.recovered[of] = append(c.recovered[of], name)
			slices.Sort(c.recovered[of])
		}
	}
}

// name returns the name of a live table, also for its segments. For other ids it returns "".
func (c *catalogue) name(id string) string {
	e := c.entries.live[id]
	if e.Of != "" {
		id, e = e.Of, c.entries.live[e.Of]
	}
	return cmp.Or(c.renamed[id], e.Name)
}

// pieces returns the ids of a table and its segments in their order.
func (n naming) pieces(name string) []string {
	id := n.ids[name]
	return append([]string{id}, n.segments[id]...)
}

// names returns the names of live tables, sorted.
func (n naming) names() []string { return slices.Sorted(maps.Keys(n.ids)) }

// list returns all entries, in order of ids.
func (c *catalogue) list() []Entry {
	return slices.SortedFunc(c.entries.All(), func(a, b Entry) int { return cmp.Compare(a.ID, b.ID) })
}

// damage says why a table cannot have its name. Such a table has its id as its name, so that its
// rows can be read. Rename and Drop repair it.
type damage struct {
	name string // also the name of another table; "" if the entry cannot be read
	file string // of the entry
	err  error
}

// Damage returns what is wrong with the table's entry in the catalogue, or nil. A table with a
// damaged entry has its id as its name until it is renamed.
func (t *Table) Damage() error {
	id, m := t.stored.id, t.content.manifest
	d, damaged := t.stored.node.damages()[id]
	if e, _ := t.stored.node.entry(id); !damaged || e.Name != id {
		return nil
	}
	return fail(Error{Op: "open", Table: id, Chunk: -1, File: d.file}, fmt.Errorf("%w; it was loaded as %s, and is called %s until it is renamed", d.err, m.name, id))
}

// damages returns the damaged tables, by id.
func (n *Node) damages() map[string]damage {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.damaged
}

// nameless returns the damage of a table that has lost its name, or ErrNoTable.
func (n *Node) nameless(ctx context.Context, name string) error {
	for id, d := range n.damages() {
		t, err := n.TableOf(ctx, id)
		if err != nil {
			continue // its name is unknown
		}
		damage, had := t.Damage(), name == d.name || name == t.content.manifest.name
		_ = t.Release() // others hold the table too, so that this closes nothing
		if damage != nil && had {
			return damage
		}
	}
	return ErrNoTable
}
