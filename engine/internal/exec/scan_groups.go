package exec

import (
	"sync"

	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// rowGroups hands out the morsels of a file whose row groups have several. Workers in one group
// wait for each other where a page has rows of both, and each decodes its dictionaries. So they
// spread over the groups, and stay in theirs. The morsels of a worker still ascend.
type rowGroups struct {
	mu     sync.Mutex
	groups []rowGroup
	own    []int // the group of each worker, or -1
	left   int   // morsels that were not taken
	room   int   // the further groups that may be read at the same time
}

// rowGroup has the morsels from next to end left.
type rowGroup struct{ next, end, workers int }

// spreadWorkers sets s.groups if that helps, for a sink that waits for no morsel. It returns the
// bytes that it has reserved for the pages of several groups.
func (s *scan) spreadWorkers() (taken int64) {
	t, ok := s.node.Table.(contract.GroupedTable)
	needsOrder := s.prefetcher != nil || s.pruner != nil || s.claims != nil
	if !ok || needsOrder || s.sharers != 1 {
		return 0
	}
	each, room := t.GroupBytes(s.node.Cols), len(s.workers)-1
	if each == 0 || room == 0 {
		return 0
	}
	groups := s.findGroups(t)
	room = min(room, len(groups)-1)
	if m := s.memory; m != nil {
		room = int(min(int64(room), m.limit/chunkDivisor/each))
		if taken = each * int64(room); m.TryGrow(taken, readBuffers) != nil {
			return 0
		}
	}
	if room > 0 {
		s.groups = newRowGroups(groups, len(s.workers), 1+room)
	}
	return taken
}

// findGroups returns the row groups of the morsels. A cached morsel is a group of its own.
func (s *scan) findGroups(t contract.FileTable) (groups []rowGroup) {
	var ranges []prefetch.Range
	var last prefetch.Range
	for m, p := range s.parts {
		var start prefetch.Range
		if ranges = appendRanges(ranges[:0], t, s.node, p.chunk, s.all, 1); len(ranges) > 0 {
			start = ranges[0]
		}
		if start.File == nil || start.File != last.File || start.At != last.At {
			groups = append(groups, rowGroup{next: m})
		}
		groups[len(groups)-1].end, last = m+1, start
	}
	return groups
}

// newRowGroups returns one for some workers, which read at most some groups at the same time.
func newRowGroups(groups []rowGroup, workers, most int) *rowGroups {
	r := &rowGroups{groups: groups, own: make([]int, workers), left: groups[len(groups)-1].end, room: most}
	for w := range r.own {
		r.own[w] = -1
	}
	return r
}

// take returns the next morsel of worker w, or false if it has none. A worker must go on until
// then, since the others leave its group to it.
func (r *rowGroups) take(w int) (m int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	own := r.own[w]
	if own < 0 || r.groups[own].next == r.groups[own].end {
		if own = r.choose(own + 1); own < 0 {
			return 0, false
		}
		if r.groups[own].workers == 0 {
			r.room--
		}
		r.groups[own].workers++
		r.own[w] = own
	}
	g := &r.groups[own]
	g.next, r.left = g.next+1, r.left-1
	if g.next == g.end {
		r.room++
	}
	return g.next - 1, true
}

// choose returns the first group from some on whose workers have more than their share of the
// morsels that are left. Else it returns the first that has any left, or -1.
func (r *rowGroups) choose(from int) int {
	first := -1
	for i := from; i < len(r.groups); i++ {
		g := r.groups[i]
		if g.next == g.end {
			continue
		}
		if g.workers == 0 && r.room <= 0 && first >= 0 {
			break
		}
		if (g.end-g.next)*len(r.own) > g.workers*r.left {
			return i
		}
		if first < 0 {
			first = i
		}
	}
	return first
}
