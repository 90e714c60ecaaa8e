package storage

import (
	"iter"
	"slices"
)

// Entries is a set of entries, one for each table. There may be very many tombstones, because the
// nodes retain them for ever, so these take little time and memory. The zero value is an empty set.
type Entries struct {
	live    map[string]Entry    // keyed by id
	dropped map[string]struct{} // ids

	segments map[string]map[string]struct{} // the ids of the live entries, by their Of
	replaced map[string]int                 // the number of live entries, by their Replaces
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
		s.segments, s.replaced = map[string]map[string]struct{}{}, map[string]int{}
	}
	s.Delete(e.ID)
	if e.Dropped {
		s.dropped[e.ID] = struct{}{}
		return
	}
	s.live[e.ID] = e
	if e.Replaces != "" {
		s.replaced[e.Replaces]++
	}
	if e.Of != "" {
		if s.segments[e.Of] == nil {
			s.segments[e.Of] = map[string]struct{}{}
		}
		s.segments[e.Of][e.ID] = struct{}{}
	}
}

// Delete removes the entry of a table, if there is one.
func (s *Entries) Delete(id string) {
	e := s.live[id]
	delete(s.segments[e.Of], id)
	if len(s.segments[e.Of]) == 0 {
		delete(s.segments, e.Of)
	}
	if s.replaced[e.Replaces] > 1 {
		s.replaced[e.Replaces]--
	} else {
		delete(s.replaced, e.Replaces)
	}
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

// SegmentIDs returns the ids of all segments of a table. The caller must not change the map.
func SegmentIDs(s *Entries, table string) map[string]struct{} { return s.segments[table] }

// AddAffected adds the ids for which AddObsolete may find more or less if e comes or goes.
func AddAffected(ids map[string]bool, e Entry) {
	for _, id := range [...]string{e.ID, e.Of, e.Replaces} {
		if id != "" {
			ids[id] = true
		}
	}
}

// Over returns the ids of the obsolete entries. Segments are obsolete if their table was
// dropped, or another segment has their rows, or the table that replaced theirs has seen them;
// they may be removed from a set of entries, because the reason stays, and if one of them comes
// again, it is obsolete again. A table is obsolete if another one names it in Replaces. The entry
// of that table comes together with a tombstone for the old one, but a node may die when it has
// stored only the first.
func (s *Entries) Over() map[string]bool {
	obsolete := map[string]bool{}
	for id := range s.segments {
		AddObsolete(obsolete, s, id)
	}
	for id := range s.replaced {
		AddObsolete(obsolete, s, id)
	}
	return obsolete
}

// AddObsolete adds the part of s.Over() that concerns one table and its segments.
func AddObsolete(obsolete map[string]bool, s *Entries, table string) {
	t, known := s.Get(table)
	replaced := known && !t.Dropped && s.replaced[table] > 0
	if replaced {
		obsolete[table] = true
	}
	var merged []*Entry
	for id := range s.segments[table] {
		if s.live[id].From > 0 {
			m := s.live[id]
			merged = append(merged, &m)
		}
	}
	by := &Supersession{}
	if IsSuperseded(t) {
		by = ParseMark(t.View).Supersession()
	}
	for id := range s.segments[table] {
		e := s.live[id]
		// The entry of a table that no other node knows of is removed when the table is dropped.
		dropped := t.Dropped || !known && e.Named.Count == 0
		copied := by.saw(e) || slices.ContainsFunc(merged, func(m *Entry) bool { return m.covers(&e) })
		if dropped || replaced || copied {
			obsolete[id] = true
		}
	}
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
