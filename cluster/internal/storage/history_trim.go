package storage

import (
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Since returns h without the versions that have ended before a time. It is h if there are none.
func (h *History) Since(start time.Time) *History {
	next := *h
	for key, d := range h.earlier.All() {
		if d.Until.Before(start) {
			next.set(key, nil)
		}
	}
	if next.Len() == h.Len() {
		return h
	}
	return &next
}

// Thinned returns the History of t without the earlier versions with some numbers. It undoes all
// later ones, so it should remove many at once.
func (t *TableState) Thinned(surplus map[uint64]bool) (_ *History, err error) {
	next, left := *t.History, t.History.Len()-len(surplus)
	state, successor := t, t
	var objects []timetravel.Object // the objects of the gap before successor
	for key, d := range t.History.earlier.All() {
		endsAtGap := state != successor
		if !endsAtGap && next.Len() == left {
			break
		}
		if state, err = d.undo(state); err != nil {
			return nil, err
		}
		objects = d.objectsWith(objects)
		if surplus[d.Number] {
			next.set(key, nil)
			continue
		} else if endsAtGap {
			d = d.between(state, successor, next.runs)
			d.objects = objects
			next.set(key, d)
		}
		successor, objects = state, nil
	}
	return &next, nil
}

// VersionsWith returns the numbers of the earlier versions of t that have a chunk or a patch of
// which f is true.
func (t *TableState) VersionsWith(f func(Chunk) bool) (_ map[uint64]bool, err error) {
	numbers, state := map[uint64]bool{}, t
	for _, d := range HistoryOf(t).earlier.All() {
		if state, err = d.undo(state); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(Flatten(state.Chunks), f) {
			numbers[d.Number] = true
		}
	}
	return numbers, nil
}

// ThinnedLike does to h what Thinned has done to one of its predecessors. It returns h if others
// have changed the same versions since.
func (h *History) ThinnedLike(before, after *History) *History {
	next := *h
	for key := range before.earlier.Diff(after.earlier) {
		if h.earlier.Get(key) != before.earlier.Get(key) {
			return h
		}
		next.set(key, after.earlier.Get(key))
	}
	return &next
}

// makesRoom reports whether e only drops a table or earlier versions.
func (e Edit) makesRoom() bool {
	return e.New == nil || HistoryOf(e.New).Len() < HistoryOf(e.Old).Len() && e.New.Version == e.Old.Version
}
