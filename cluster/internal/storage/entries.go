package storage

import (
	"iter"
	"slices"
)

// Entries is a set of entries, one for each table. There may be very many tombstones, because the
// nodes retain them for ever, so these take little time and memory. The zero value is an empty set.
type Entries struct {
	live    map[string]Entry    // by id
	dropped map[string]struct{} // ids
}

// Get returns the entry of a table, and whether there is one.
func (s *Entries) Get(id string) (e Entry, known bool) {
	if _, dropped := s.dropped[id]; dropped {
		return Entry{ID: id, Dropped: true}, true
	}
	e, known = s.live[id]
	return e, known
}

// Put adds an entry, or replaces that of the same table.
func (s *Entries) Put(e Entry) {
	if s.live == nil {
		s.live, s.dropped = map[string]Entry{}, map[string]struct{}{}
	}
	s.Delete(e.ID)
	if e.Dropped {
		s.dropped[e.ID] = struct{}{}
	} else {
		s.live[e.ID] = e
	}
}

// Delete removes the entry of a table, if there is one.
func (s *Entries) Delete(id string) {
	delete(s.live, id)
	delete(s.dropped, id)
}

// All yields all entries, in no particular order.
func (s *Entries) All() iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for _, e := range s.live {
			if !yield(e) {
				return
			}
		}
		for id := range s.dropped {
			if !yield(Entry{ID: id, Dropped: true}) {
				return
			}
		}
	}
}

// LiveEntries returns the entries of s that are not tombstones, by id. The caller must not change
// the map.
func LiveEntries(s *Entries) map[string]Entry { return s.live }

// Over returns the ids of the obsolete entries. Segments are obsolete if their table was
// dropped, or another segment has their rows, or the table that replaced theirs has seen them;
// they may be removed from a set of entries, because the reason stays, and if one of them comes
// again, it is obsolete again. A table is obsolete if another one names it in Replaces. The entry
// of that table comes together with a tombstone for the old one, but a node may die when it has
// stored only the first.
func (s *Entries) Over() map[string]bool {
	obsolete := map[string]bool{}
	merged := map[string][]*Entry{} // by table
	for _, e := range s.live {
		if e.From > 0 {
			m := e
			merged[e.Of] = append(merged[e.Of], &m)
		}
		if _, live := s.live[e.Replaces]; live {
			obsolete[e.Replaces] = true
		}
	}
	supersessions := map[string]*Supersession{} // by table
	for id, e := range s.live {
		if e.Of == "" {
			continue
		}
		t, known := s.Get(e.Of)
		if IsSuperseded(t) {
			if supersessions[t.ID] == nil {
				supersessions[t.ID] = SupersessionOf(t)
			}
			if supersessions[t.ID].saw(e) {
				obsolete[id] = true
			}
		}
		// The entry of a table that no other node knows of is removed when the table is dropped.
		if t.Dropped || obsolete[e.Of] || !known && e.Named.Count == 0 || slices.ContainsFunc(merged[e.Of], func(m *Entry) bool { return m.covers(&e) }) {
			obsolete[id] = true
		}
	}
	return obsolete
}

// SplitTombstones returns the entries of live tables, and the tombstones. Superseded ones count as
// live.
func SplitTombstones(entries []Entry) (live, dropped []Entry) {
	for _, e := range entries {
		if e.Dropped {
			dropped = append(dropped, e)
		} else {
			live = append(live, e)
		}
	}
	return live, dropped
}
