package cluster

import (
	"cmp"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/immutable"
	"github.com/eau2db/eau2/internal/sorting"
)

// resolve gives every live table its segments and a name of its own. The result depends only on
// the entries and the log, not on the order of their changes. It visits the touched tables and
// those in a conflict, so its time does not grow with the catalogue.
func (c *catalogue) resolve() {
	c.serial++
	touched := c.touched
	c.touched = map[string]bool{}
	for id := range touched {
		if e := c.live()[id]; e.Of == "" {
			c.origins.Delete(id) // the entry may have been a segment
			c.resolveSegments(id)
			setMember(c.superseded, id, storage.IsSuperseded(e) && !c.obsolete[id])
			setMember(c.overridden, id, c.disagreesWithLog(id))
		}
	}
	for id := range c.overlay {
		touched[id] = true
	}
	c.resolveProvisional()
	for id := range c.overlay {
		touched[id] = true
	}
	c.resolveNames(touched)
	c.resolveRecovering()
	c.resolveTargets()
}

// disagreesWithLog reports whether a table is in the log, and the entries say something else of it.
func (c *catalogue) disagreesWithLog(id string) bool {
	t := c.state.Tables.Get(id)
	e, _ := c.entries.Get(id)
	switch {
	case t == nil:
		return false
	case !c.logged.Has(id):
		return !t.HasEnded() || !e.Dropped
	}
	return t.OverriddenBy(e) || c.obsolete[id]
}

// resolveSegments finds out whether a table is obsolete, and which segments it has.
func (c *catalogue) resolveSegments(table string) {
	all := storage.SegmentIDs(&c.entries, table)
	delete(c.hidden, table)
	delete(c.obsolete, table)
	for id := range all {
		delete(c.obsolete, id)
	}
	storage.AddObsolete(c.obsolete, &c.entries, table)
	state, visible, commit := c.logged.Get(table), make([]stampedID, 0, len(all)), uint64(0)
	for id := range all {
		e := c.live()[id]
		if c.obsolete[id] || storage.IsProvisional(e) {
			continue
		}
		switch state.StatusOf(e, c.resolveOrigin(e)) {
		case storage.SegmentVisible:
			visible = append(visible, stampedID{id, e.Made})
		case storage.SegmentAdopted:
			c.obsolete[id] = true
			continue
		default:
			c.hidden[table] = append(c.hidden[table], id)
		}
		commit = max(commit, storage.ParseMark(e.View).Commit())
	}
	setOrDelete(&c.commits, table, commit)
	c.setSegments(table, visible)
}

// resolveOrigin returns the origin of a segment, or nil. It decodes each only once.
func (c *catalogue) resolveOrigin(e Entry) *storage.Origin {
	o := c.origins.Get(e.ID)
	if o == nil {
		o = storage.ParseMark(e.View).Origin()
		setOrDelete(&c.origins, e.ID, o)
	}
	return o
}

// stampedID is what orders a segment. Each INSERT sorts these, which are smaller than entries.
type stampedID struct {
	id   string
	made Stamp
}

// setSegments sets the visible segments of a table, in the order of compareAge.
func (c *catalogue) setSegments(table string, visible []stampedID) {
	isOfOtherNode := func(s stampedID) bool { return s.made.Node != visible[0].made.Node }
	setOrDelete(&c.interleaved, table, slices.ContainsFunc(visible, isOfOtherNode))
	if len(visible) == 0 {
		c.segments.Delete(table)
		c.watermarks.Delete(table)
		return
	}
	sorting.Sort(visible, func(a, b stampedID) int {
		if order := a.made.Compare(b.made); order != 0 {
			return order
		}
		return cmp.Compare(a.id, b.id)
	})
	ids := make([]string, len(visible))
	for i, s := range visible {
		ids[i] = s.id
	}
	c.segments.Set(table, ids)
	c.watermarks.Set(table, visible[len(visible)-1].made.Count)
}

// resolveNames decides on the names that some tables claim or have claimed, and on all contested
// ones.
func (c *catalogue) resolveNames(tables map[string]bool) {
	open := maps.Clone(c.contested)
	for id := range tables {
		if old, name := c.claimed.Get(id), c.claimOf(id); old != name {
			c.moveClaim(id, old, name)
			open[old], open[name] = true, true
		}
	}
	for _, name := range c.renamed {
		c.ids.Delete(name)
	}
	// Names from entries come first: an added @MAKER must not take the name of another table.
	var losers []Entry
	for name := range open {
		var winner Entry
		for _, id := range c.claims[name] {
			e := c.effective(id)
			if winner.ID == "" || c.keepsName(e, winner) {
				winner, e = e, winner
			}
			if e.ID != "" {
				losers = append(losers, e)
			}
		}
		setOrDelete(&c.ids, name, winner.ID)
		setMember(c.contested, name, len(c.claims[name]) > 1)
	}
	sorting.Sort(losers, compareAge)
	c.renamed = make(map[string]string, len(losers))
	for _, e := range losers {
		name := e.Name + "@" + cmp.Or(e.Maker, e.Home)
		for base := e.Name; c.ids.Has(name); base = name {
			name = base + "@" + e.ID // repeated until the name is free
		}
		c.ids.Set(name, e.ID)
		c.renamed[e.ID] = name
	}
}

// claimOf returns the name that a table has unless another one keeps it, or "" if it needs none.
func (c *catalogue) claimOf(id string) string {
	if e := c.effective(id); e.Of == "" && storage.HasValues(e) && !c.obsolete[id] {
		return e.Name
	}
	return ""
}

// moveClaim notes that a table claims another name. Each name may be "".
func (c *catalogue) moveClaim(id, from, to string) {
	c.claims[from] = slices.DeleteFunc(c.claims[from], func(other string) bool { return other == id })
	if len(c.claims[from]) == 0 {
		delete(c.claims, from)
	}
	if to != "" {
		c.claims[to] = append(c.claims[to], id)
	}
	setOrDelete(&c.claimed, id, to)
}

// keepsName reports whether e keeps a name that f has, too: the one to which the log has given it
// does, or else the older. A provisional name gives way to any other.
func (c *catalogue) keepsName(e, f Entry) bool {
	if final := c.hasFinalName(e.ID); final != c.hasFinalName(f.ID) {
		return final
	}
	fromLog := func(e Entry) bool { return c.logged.Has(e.ID) && !c.logged.Get(e.ID).OverriddenBy(e) }
	if fromLog(e) != fromLog(f) {
		return fromLog(e)
	}
	return compareAge(e, f) < 0
}

func setMember(set map[string]bool, key string, member bool) {
	if member {
		set[key] = true
	} else {
		delete(set, key)
	}
}

// setOrDelete stores no zero value, and leaves an equal value alone, so that Diff skips it.
func setOrDelete[V comparable](m *immutable.Map[V], key string, value V) {
	var zero V
	if value == zero {
		m.Delete(key)
	} else if m.Get(key) != value {
		m.Set(key, value)
	}
}
