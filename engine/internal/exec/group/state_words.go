package group

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// wordState serializes the words of an accumulator that has no other memory.
type wordState struct{ of accumulator }

func (s wordState) types() []column.Type {
	t := make([]column.Type, s.of.words())
	for i := range t {
		t[i] = column.Int
	}
	return t
}

func (s wordState) write(_ *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	for k, v := range out {
		v.Reset(column.Int, len(off))
		p := state[s.of.start()+k:]
		for i, o := range off {
			v.Int[i] = int64(p[o])
		}
	}
	return nil
}

func (s wordState) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	switch p := state[s.of.start():]; s.of.(type) {
	case *countRows, *countValues, *sumInt, *sumProductInt:
		addInts(p, off, cols[0].Int)
	case *extreme:
		maxInts(p, off, cols[0].Int, nil, 0)
	case *sumFloat, *sumProduct:
		mergePairs(p, off, cols[0].Int, cols[1].Int)
	default:
		s.readRecords(w, cols, state, off)
	}
	return nil
}

// mergePairs adds the bits of sums and their corrections to the float sums at off.
func mergePairs(p []uint64, off []uint32, sums, corrections []int64) {
	sums, corrections = sums[:len(off)], corrections[:len(off)]
	for i, o := range off {
		q := p[o : o+2 : o+2]
		s, e := aggregate.TwoSum(math.Float64frombits(q[0]), math.Float64frombits(uint64(sums[i])))
		e += math.Float64frombits(uint64(corrections[i]))
		q[0], q[1] = math.Float64bits(s), math.Float64bits(math.Float64frombits(q[1])+e)
	}
}

// readRecords is read for any accumulator: it makes records of the columns, and merges these.
func (s wordState) readRecords(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) {
	at, words := s.of.start(), len(cols)
	w.wordBuf, w.offBuf = key.Resize(w.wordBuf, at+words*len(off)), key.Resize(w.offBuf, len(off))
	for k, c := range cols {
		src := w.wordBuf[at+k:]
		for i, x := range c.Int[:len(off)] {
			src[i*words] = uint64(x)
		}
	}
	for i := range w.offBuf {
		w.offBuf[i] = uint32(i * words)
	}
	w.a.mergeAll(s.of, state, off, w.wordBuf, w.offBuf)
}

// presence serializes nothing, for a number of rows that no result needs. The receiver counts the
// rows of state instead, so that the group exists.
type presence struct{ of *countRows }

func (presence) types() []column.Type { return nil }

func (presence) write(*reader, []uint64, []uint32, []*vector.Vec) error { return nil }

func (s presence) read(w *Worker, _ []*vector.Vec, state []uint64, off []uint32) error {
	if len(w.a.active) < len(w.a.accumulators) {
		return nil // the records have no count
	}
	return s.of.update(w, state, off)
}
