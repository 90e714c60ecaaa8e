package loss

import "slices"

// pass is the site of the ranges of a chunk that do not overlap. A second scan makes a second one.
type pass struct {
	chunk  any
	number int
}

type rowRange struct{ lo, hi int }

// maxPasses is the number of passes whose ranges a Tally remembers.
const maxPasses = 1 << 14

// AddRange adds losses in the rows lo to hi of a chunk, which is any comparable value. Rows may
// come again, in any ranges.
func (t *Tally) AddRange(chunk any, lo, hi int, losses ...Loss) {
	if t == nil || len(losses) == 0 {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ranges == nil || len(t.ranges) >= maxPasses {
		t.forgetRanges()
	}
	site := pass{chunk: chunk}
	for slices.ContainsFunc(t.ranges[site], func(r rowRange) bool { return r.lo < hi && lo < r.hi }) {
		site.number++
	}
	t.ranges[site] = append(t.ranges[site], rowRange{lo, hi})
	t.add(site, losses...)
}

// forgetRanges keeps only the greatest count of all passes.
func (t *Tally) forgetRanges() {
	t.ranges = map[pass][]rowRange{}
	for at, l := range t.counts {
		if _, isPass := at.site.(pass); isPass {
			delete(t.counts, at)
			t.add(nil, l)
		}
	}
}
