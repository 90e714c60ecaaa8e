package key

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// A chunk has the bytes of UUIDs if few of them repeat. Interning these would miss the cache for
// each row. So a component whose first batch has that form is wide: its code is the two words of a
// UUID, and its groups are partitioned like those of numbers. Any other string is out of range.

// The code of NULL in a wide component. The UUID with these words is out of range.
const nullFirst, nullSecond = 0x6e75_6c6c_d1b5_4a32, 0xd192_ed03_6e75_6c6c

// comeInRuns reports whether over a third of some UUIDs equal the one before.
func comeInRuns(ids []UUID) bool {
	repeats := 0
	for i := 1; i < len(ids); i++ {
		if ids[i] == ids[i-1] {
			repeats++
		}
	}
	return repeats > len(ids)/3
}

// loadWide sets the UUIDs of key i, which is wide, and marks the rows that are out of range.
func (e *Encoder) loadWide(c *Component, i int) {
	o, w := e.Operands[c.operand], e.interns[i]
	isValue := func(row int) bool { return o.Null == nil || !o.Null[row] }
	w.wide = o.All.IDs
	if o.All.Form != UUIDs {
		texts := o.All.Texts(&w.strs)
		vector.Prefetch(texts)
		w.wideBuf = Resize(w.wideBuf, len(texts))
		w.wide = w.wideBuf
		for row, text := range texts {
			if isValue(row) && !kernel.ParseUUID(&w.wide[row], text) {
				e.outOfRangeBytes(len(texts))[row] = 1
			}
		}
	}
	for row, ids := 0, w.wide; row < len(ids); row++ {
		if first, second := wordsOf(&ids[row]); first == nullFirst && second == nullSecond && isValue(row) {
			e.outOfRangeBytes(len(ids))[row] = 1
		}
	}
}

// numberMisfits interns the strings of a wide key in the rows that are out of range, whichever key
// is the cause. The other rows get the id 0, so that MarkUnknown passes them over.
func (e *Encoder) numberMisfits(c *Component, i int) error {
	null, w := e.Operands[c.operand].Null, e.interns[i]
	w.skipped = Resize(w.skipped, len(e.OutOfRange))
	for row, misfit := range e.OutOfRange {
		w.skipped[row] = !misfit || null != nil && null[row]
	}
	if err := e.numberBut(c, i, w.skipped); err != nil {
		return err
	}
	kernel.Fill(e.numbers[i], e.numbers[i], w.skipped, 0)
	return nil
}

// packWide sets the two words of a wide key. null may be nil.
func packWide(first, second []uint64, ids []UUID, null []bool) {
	first, second = first[:len(ids)], second[:len(ids)]
	for row := range ids {
		first[row], second[row] = wordsOf(&ids[row])
	}
	for row, isNull := range null {
		if isNull {
			first[row], second[row] = nullFirst, nullSecond
		}
	}
}

// UUIDs is Decode for a wide key: it returns an array with their bytes. It returns nil for other
// keys. If AsIDs is set for the key, the array is valid only until the next call for that key.
func (d *Decoder) UUIDs(l *Layout, i int, recs []uint64, off []uint32) *column.Array {
	c := &l.Comps[i]
	if !c.wide {
		return nil
	}
	var ids []UUID
	if i < len(d.AsIDs) && d.AsIDs[i] {
		if d.uuids == nil {
			d.uuids = make([][]UUID, len(d.AsIDs))
		}
		d.uuids[i] = Resize(d.uuids[i], len(off))
		ids = d.uuids[i]
	} else {
		ids = make([]UUID, len(off))
	}
	var null []bool
	for row, o := range off {
		first, second := recs[c.word+int(o)], recs[c.word+int(o)+1]
		if first == nullFirst && second == nullSecond {
			if null == nil {
				null = make([]bool, len(off))
			}
			null[row], first, second = true, 0, 0
		}
		binary.LittleEndian.PutUint64(ids[row][:8], first)
		binary.LittleEndian.PutUint64(ids[row][8:], second)
	}
	return vector.ArrayOfUUIDs(ids, null)
}
