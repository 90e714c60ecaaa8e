package storage

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/timetravel"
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

// Thinned returns the History of t with at most limit earlier versions, among them the newest
// spared ones. It undoes all versions, so it should remove many at once.
func (t *TableState) Thinned(limit, spared int) (_ *History, err error) {
	next, surplus := *t.History, t.History.surplus(limit, spared)
	state, successor := t, t
	var objects []timetravel.Object // the objects of the gap before successor
	for key, d := range t.History.earlier.All() {
		endsAtGap := state != successor
		if state, err = d.undo(state); err != nil {
			return nil, err
		}
		objects = d.objectsWith(objects)
		if surplus[d] {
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

// surplus returns the versions that lost the fewest rows. Equal ones go in the order of their
// bit-reversed numbers, which spreads the gaps evenly, also if the writes follow a pattern.
func (h *History) surplus(limit, spared int) map[*delta]bool {
	var all []*delta
	for _, d := range h.earlier.All() {
		all = append(all, d)
	}
	older := all[min(spared, len(all)):]
	slices.SortFunc(older, func(a, b *delta) int {
		return cmp.Or(cmp.Compare(a.lost, b.lost), cmp.Compare(bits.Reverse64(b.Number-1), bits.Reverse64(a.Number-1)))
	})
	surplus := map[*delta]bool{}
	for _, d := range older[:max(len(all)-limit, 0)] {
		surplus[d] = true
	}
	return surplus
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
