package group

import (
	"math"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// list has all values of a group, as a list of plain words. If asFloat is true, INTs are stored as
// FLOATs.
type list struct {
	slot
	args    []int
	asFloat bool
	// If top is not 0, only the top largest strings are needed, or smallest if reverse is true.
	// Their handles follow the list, best first, and strings that are no better are left out.
	top     int
	reverse bool
}

func (f *list) words() int { return listWords + f.top }

func (f *list) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	if f.asFloat {
		return f.updateFloats(w, p, off, vs[0].Floats(&w.floatBuf[0]))
	}
	if f.top > 0 {
		return f.updateTop(w, p, off, vs[0])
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

func (f *list) updateTop(w *Worker, p []uint64, off []uint32, v *key.Values) error {
	strs, order := w.strings(f.args[0]), extremeString{reverse: f.reverse}
	for i, text := range v.Texts(&w.strBuf) {
		rec := p[off[i]:][:f.words()]
		at := len(rec)
		for at > listWords && (rec[at-1] == 0 || order.better(text, strs.value(rec[at-1]))) {
			at--
		}
		if at == len(rec) {
			continue
		}
		e, err := w.pool.append(w.number, rec, 1)
		if err != nil {
			return err
		}
		if e[0], err = w.plainWord(v, f.args[0], i); err != nil {
			return err
		}
		copy(rec[at+1:], rec[at:])
		rec[at] = e[0]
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

func (f *concat) update(w *Worker, state []uint64, off []uint32) (err error) {
	_, off = w.args(f.args, off)
	if o := w.operands[f.value]; len(f.order) == 0 && o.Null == nil && w.argRow == nil {
		return f.updatePlain(w, state[f.at:], off, &o.All)
	}
	w.entryBuf, w.wordBuf = key.Resize(w.entryBuf, len(off)), key.Resize(w.wordBuf, len(off))
	p, entries := state[f.at:], w.entryBuf
	prefetch(p[listCursor:], off)
	for i, o := range off {
		if entries[i], err = w.pool.append(w.number, p[o:o+listWords], f.entryWords()); err != nil {
			return err
		}
	}
	w.allPositions(w.wordBuf, 0)
	for i, position := range w.wordBuf {
		entries[i][0] = position
	}
	err = w.fillEntries(entries, 1, f.value, nullEntry)
	for k := 0; k < len(f.order) && err == nil; k++ {
		for _, e := range entries {
			e[2+2*k] = 1
		}
		err = w.fillEntries(entries, 3+2*k, f.order[k], 1)
	}
	return err
}

// updatePlain is update for all rows of a batch, if they have no NULLs and no keys.
func (f *concat) updatePlain(w *Worker, p []uint64, off []uint32, v *key.Values) error {
	words, err := w.plainWords(v, f.value)
	if err != nil {
		return err
	}
	w.positionBuf = key.Resize(w.positionBuf, len(off))
	w.allPositions(w.positionBuf, 0)
	prefetch(p[listCursor:], off)
	positions, chunks := w.positionBuf[:len(off)], w.pool.chunks
	words = words[:len(off)]
	for i, o := range off {
		list := (*[listWords]uint64)(p[o:])
		c := list[listCursor]
		if c&cursorFree == 0 {
			if c, err = w.pool.grow(w.number, list[:], 2); err != nil {
				return err
			}
			chunks = w.pool.chunks
		}
		entry := (*[2]uint64)(chunks[c>>(cursorShift+chunkBits)][c>>cursorShift&(1<<chunkBits-1):])
		entry[0], entry[1] = positions[i], words[i]
		list[listCursor] = c + 2<<cursorShift - 1
		list[listCount]++
	}
	return nil
}

// fillEntries sets word at of the entries for the last args to the plain words of an operand. For a
// NULL it is 0, and nullBit is inverted in the word before.
func (w *Worker) fillEntries(entries [][]uint64, at, operand int, nullBit uint64) error {
	o := w.operands[operand]
	values := o.All
	if w.argRow != nil {
		values = values.Take(w.argRow, &w.entryStore)
	}
	words, err := w.plainWords(&values, operand)
	for i, word := range words {
		entries[i][at] = word
	}
	for i := 0; o.Null != nil && i < len(entries); i++ {
		if o.Null[w.rowInBatch(i)] {
			entries[i][at] = 0
			entries[i][at-1] ^= nullBit
		}
	}
	return err
}

func (f *concat) merge(a *Aggregation, dst, src []uint64) { a.link(dst[f.at:], src[f.at:]) }
