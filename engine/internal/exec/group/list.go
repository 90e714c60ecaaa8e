package group

import (
	"math"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// list has all values of a group, as a list of plain words. If asFloat is true, INTs are stored as
// FLOATs.
type list struct {
	slot
	args    []int
	asFloat bool
}

func (*list) words() int { return listWords }

func (f *list) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	if f.asFloat {
		return f.updateFloats(w, p, off, vs[0].Floats(&w.floatBuf[0]))
	}
	words, err := w.plainWords(vs[0], f.args[0])
	if err != nil {
		return err
	}
	for i, o := range off {
		e, err := w.pool.append(w.number, p[o:o+listWords], 1)
		if err != nil {
			return err
		}
		e[0] = words[i]
	}
	return nil
}

func (f *list) updateFloats(w *Worker, p []uint64, off []uint32, v []float64) error {
	chunks := w.pool.chunks
	v = v[:len(off)]
	for i, o := range off {
		q := p[o : o+listWords : o+listWords]
		c := q[listCursor]
		if c&cursorFree == 0 {
			var err error
			if c, err = w.pool.grow(w.number, q, 1); err != nil {
				return err
			}
			chunks = w.pool.chunks
		}
		chunks[c>>(cursorShift+chunkBits)][c>>cursorShift&(1<<chunkBits-1)] = math.Float64bits(v[i])
		q[listCursor] = c + 1<<cursorShift - 1
		q[listCount]++
	}
	return nil
}

func (f *list) merge(a *Aggregation, dst, src []uint64) { a.link(dst[f.at:], src[f.at:]) }

// concat has the values of GROUP_CONCAT or LIST, and the keys that order them. An entry has the
// position of the row, and the value. The position of a NULL has nullEntry. For DISTINCT, this is
// the first row with the value. Then come two words for each ORDER BY key: 1 and its plain word, or
// 0 and 0 if it is NULL.
type concat struct {
	slot
	args  []int // rows in which its operand is NULL are left out
	value int   // the same operand, or else one whose NULLs are values, too
	order []int // operands of the ORDER BY keys
	keys  []plan.SortKey
}

// nullEntry is a bit that no position has.
const nullEntry = 1 << 63

// maxConcatKeys keeps a block of entries much smaller than a chunk of a pool.
const maxConcatKeys = 1000

func (*concat) words() int { return listWords }

func (f *concat) entryWords() int { return 2 + 2*len(f.order) }

func (f *concat) update(w *Worker, state []uint64, off []uint32) error {
	_, off = w.args(f.args, off)
	p, value := state[f.at:], w.operands[f.value]
	for i, o := range off {
		e, err := w.pool.append(w.number, p[o:o+listWords], f.entryWords())
		if err != nil {
			return err
		}
		row := w.rowInBatch(i)
		e[0], e[1] = w.position(i), 0
		if value.Null != nil && value.Null[row] {
			e[0] |= nullEntry
		} else if e[1], err = w.plainWord(&value.All, f.value, row); err != nil {
			return err
		}
		for k, operand := range f.order {
			o := w.operands[operand]
			e[2+2*k], e[3+2*k] = 0, 0
			if o.Null != nil && o.Null[row] {
				continue
			}
			e[2+2*k] = 1
			if e[3+2*k], err = w.plainWord(&o.All, operand, row); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *concat) merge(a *Aggregation, dst, src []uint64) { a.link(dst[f.at:], src[f.at:]) }
