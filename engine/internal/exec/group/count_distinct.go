package group

import "github.com/eau2db/eau2/column"

// In the dense layout of a child, the values of one group of its parent are a run of slots. So
// COUNT(DISTINCT x) counts the records of each run, and decodes no value. The parent takes these
// counts like batches of state: the count is the first column, and the keys follow.

// minCountedRun is the number of slots from which it pays to count a run as a whole.
const minCountedRun = 16

// counting returns the phase that adds such counts in place of the tuples of ph. It returns nil if
// an accumulator needs more than the number of values of the child's last key.
func (a *Aggregation) counting(ph *phase) *phase {
	if len(ph.child.keys) != len(a.keys)+1 || !ph.child.isSet() {
		return nil
	}
	counts := &phase{}
	for _, f := range ph.accumulators {
		var s stateCodec
		switch c, ok := f.(*countValues); {
		case ok && len(c.args) == 1 && ph.column[c.args[0]] == len(a.keys):
			s = wordState{f}
		case f == a.rowCount:
			s = presence{a.rowCount}
		default:
			return nil
		}
		counts.accumulators = append(counts.accumulators, &stateReader{stateCodec: s, cols: []int{0}})
	}
	return counts
}

// countsRuns reports whether a returns counts instead of its records in l.
func (a *Aggregation) countsRuns(l *layout) bool {
	if !a.counted || !l.Dense {
		return false
	}
	run, _ := l.LastCodes()
	return run >= minCountedRun
}

// emitCounts pushes a count for each run of p that has groups.
func (r *reader) emitCounts(p *morsel, groups *rangeBitmap) error {
	r.makeVecs(len(r.a.keys))
	run, nullable := p.LastCodes()
	counts := r.vecs[0]
	counts.Reset(column.Int, 0)
	r.off = r.off[:0]
	for lo, slots := -(p.lo % run), p.hi-p.lo; lo < slots; lo += run {
		n := groups.count(max(lo, 0), min(lo+run, slots))
		if n == 0 {
			continue
		}
		if nullable && lo >= 0 && groups.has(lo) {
			n--
		}
		r.off, counts.Int = append(r.off, uint32(max(lo, 0))), append(counts.Int, int64(n))
	}
	if len(r.off) == 0 {
		return nil
	}
	for i, v := range r.vecs[1:] {
		r.dec.Decode(p.Layout, i, nil, r.off, 1, p.lo, v) // a dense record does not have its key
	}
	r.batch.SetCols(len(r.off), r.vecs)
	return r.push(&r.batch)
}
