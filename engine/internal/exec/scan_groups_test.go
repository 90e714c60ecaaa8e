package exec

import (
	"math/rand"
	"slices"
	"testing"
)

func groupsOfSizes(sizes ...int) (groups []rowGroup) {
	end := 0
	for _, n := range sizes {
		groups, end = append(groups, rowGroup{next: end, end: end + n}), end+n
	}
	return groups
}

func TestWorkersTakeEachMorselOfRowGroupsOnceAndInOrder(t *testing.T) {
	for seed := range int64(500) {
		r := rand.New(rand.NewSource(seed))
		sizes := make([]int, 1+r.Intn(12))
		for i := range sizes {
			sizes[i] = 1 + r.Intn(1<<r.Intn(6))
		}
		workers, most := 1+r.Intn(20), 1+r.Intn(6)
		all := newRowGroups(groupsOfSizes(sizes...), workers, most)
		taken, last := make([]int, all.left), slices.Repeat([]int{-1}, workers)
		for running := r.Perm(workers); len(running) > 0; {
			i := r.Intn(1 + r.Intn(len(running)))
			m, ok := all.take(running[i])
			if !ok {
				running = slices.Delete(running, i, i+1)
				continue
			}
			if m <= last[running[i]] || all.room < 0 {
				t.Fatalf("seed %d: morsel %d follows %d, with room for %d groups", seed, m, last[running[i]], all.room)
			}
			last[running[i]] = m
			taken[m]++
		}
		if slices.Min(taken) != 1 || slices.Max(taken) != 1 {
			t.Fatalf("seed %d: the morsels were taken %v times", seed, taken)
		}
	}
}

func TestWorkersSpreadOverRowGroupsByTheirSizes(t *testing.T) {
	for _, c := range []struct{ sizes, first []int }{
		{[]int{16, 16, 16}, []int{0, 16}},
		{[]int{16, 2}, []int{0, 1}},
		{[]int{16, 16, 16}, []int{0, 1, 16, 17, 32, 33}},
	} {
		all, first := newRowGroups(groupsOfSizes(c.sizes...), len(c.first), len(c.sizes)), slices.Clone(c.first)
		for w := range first {
			first[w], _ = all.take(w)
		}
		if !slices.Equal(first, c.first) {
			t.Errorf("in groups of %v the workers begin with %v, not %v", c.sizes, first, c.first)
		}
	}
}
