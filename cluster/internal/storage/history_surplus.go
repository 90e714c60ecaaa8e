package storage

import (
	"cmp"
	"math/bits"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// A change is large unless it is routine: its hour has many others of at least half its size.
// Lost values, growth and shrinkage are compared separately, so that updates hide neither a load
// nor a DELETE.
const (
	routineChanges = 100
	minGrowth      = 100     // rows; less growth or shrinkage does not count
	alwaysLarge    = 100_000 // rows
)

// candidate is an earlier version, as Surplus sees it.
type candidate struct {
	*delta
	growth int64 // how many more rows its successor has; 0 if that is not kept
	weight int64 // the rows of the largest change for which it is needed
	stays  bool
}

// Surplus returns the numbers of the earlier versions beyond a limit. These stay in any case:
//
//   - the oldest one, and the newest spared ones
//   - each that was current at a full minute, so that all tables have these times in common
//   - each before a large change, and each after it that tells how the table grew or shrank
//   - those before and after a RENAME or DROP
//   - the last that has recorded an object, because ObjectsOf needs its text and rights
//
// Of the others, those at the smallest changes go first. Equal ones go in the order of their
// bit-reversed numbers, which spreads the gaps evenly, also if the writes follow a pattern.
func (h *History) Surplus(limit, spared int) map[uint64]bool {
	if h.Len() <= limit {
		return nil
	}
	all := h.candidates()
	for lo, hi := 0, 0; lo < len(all); lo = hi {
		hour := all[lo].Until.Truncate(time.Hour)
		for hi < len(all) && !all[hi].Until.Before(hour) {
			hi++
		}
		keepLarge(all, lo, hi)
	}
	all[len(all)-1].stays = true
	others := slices.DeleteFunc(all[min(spared, len(all)):], func(c candidate) bool { return c.stays })
	sorting.Sort(others, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.weight, b.weight),
			cmp.Compare(bits.Reverse64(b.Number-1), bits.Reverse64(a.Number-1)))
	})
	surplus := map[uint64]bool{}
	for _, c := range others[:min(h.Len()-limit, len(others))] {
		surplus[c.Number] = true
	}
	return surplus
}

// candidates returns the earlier versions, newest first.
func (h *History) candidates() []candidate {
	all, next := make([]candidate, 0, h.Len()), &h.Present
	recorded := map[string]bool{} // the ids of objects
	for _, d := range h.earlier.All() {
		c, follows := candidate{delta: d}, next.Number == d.Number+1
		if growth := next.Rows - d.Rows; follows && max(growth, -growth) >= minGrowth {
			c.growth = growth
		}
		losesName := next.Name != d.Name || follows && !next.Time.Equal(d.Until)
		c.weight, c.stays = max(d.lost, c.growth), losesName || hasFullMinute(&d.Version)
		for _, o := range d.objects {
			c.stays = c.stays || !recorded[o.ID]
			recorded[o.ID] = true
		}
		if len(all) > 0 {
			after := &all[len(all)-1]
			after.weight, after.stays = max(after.weight, c.growth, -c.growth), after.stays || losesName
		}
		all, next = append(all, c), &d.Version
	}
	return all
}

func hasFullMinute(v *timetravel.Version) bool {
	return !v.Until.Add(-time.Microsecond).Truncate(time.Minute).Before(v.Time)
}

// keepLarge marks the versions at the large changes of an hour, which have ended all[lo:hi].
func keepLarge(all []candidate, lo, hi int) {
	maxLost := maxRoutine(all[lo:hi], func(c candidate) int64 { return c.lost })
	maxGrowth := maxRoutine(all[lo:hi], func(c candidate) int64 { return max(c.growth, 0) })
	maxShrinkage := maxRoutine(all[lo:hi], func(c candidate) int64 { return max(-c.growth, 0) })
	for i := lo; i < hi; i++ {
		if all[i].growth > maxGrowth || -all[i].growth > maxShrinkage {
			all[i].stays, all[max(i-1, 0)].stays = true, true
		} else if all[i].lost > maxLost {
			all[i].stays = true
		}
	}
}

// maxRoutine returns the size up to which the changes of an hour are routine.
func maxRoutine(hour []candidate, size func(candidate) int64) int64 {
	if len(hour) <= routineChanges {
		return 0
	}
	sizes := make([]int64, len(hour))
	for i, c := range hour {
		if rows := size(c); rows < alwaysLarge {
			sizes[i] = rows
		}
	}
	slices.Sort(sizes)
	return min(2*sizes[len(sizes)-1-routineChanges], alwaysLarge-1)
}
