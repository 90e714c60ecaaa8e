package group

import (
	"math"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// tally is the compact form of dense records that only count rows, as for DISTINCT and COUNT(*). A
// slot takes a byte, so the tallies of many workers fit in the cache, and are soon merged.
type tally struct {
	words   []uint64            // has the lowest byte of each count
	carries []map[uint32]uint64 // the rest of the counts, by denseRange and slot
	marks   []uint64            // a bit for each group of a bitmap or a large set; it counts as one row
}

// minTallySlots is the number of slots up to which full records stay in the cache, too.
const minTallySlots = 1 << 14

// minMarkedSlots is the number of strings from which a worker keeps only a bit for each of a set.
const minMarkedSlots = 1 << 17

func bytesOf(words []uint64) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), 8*len(words))
}

// addTally counts the rows of the batch of w.
func (g *grouping) addTally(w *Worker) error {
	t := &g.tally
	if g.slots > minMarkedSlots && g.Open() && w.a.isSet() {
		return g.addMarks(w)
	}
	if err := g.extend(&t.words, (g.slots+7)/8); err != nil {
		return err
	}
	w.enc.Index(g.Layout, w.rows, 1)
	for slots := w.enc.Off; ; slots = slots[1:] {
		slots = slots[countUpToCarry(bytesOf(t.words), slots):]
		if len(slots) == 0 {
			return nil
		}
		if err := t.carry(slots[0], g.memory); err != nil {
			return err
		}
	}
}

// addMarks is addTally for a set, whose counts do not matter.
func (g *grouping) addMarks(w *Worker) error {
	if err := g.extend(&g.tally.marks, (g.slots+63)/64); err != nil {
		return err
	}
	w.enc.Index(g.Layout, w.rows, 1)
	marks := g.tally.marks
	for _, slot := range w.enc.Off {
		marks[slot/64] |= 1 << (slot % 64)
	}
	return nil
}

// countUpToCarry counts slots until a byte overflows. It returns the index of that slot, or else
// their number.
//
//go:noinline // the loop would lose its registers
func countUpToCarry(counts []byte, slots []uint32) int {
	for i, slot := range slots {
		counts[slot]++
		if counts[slot] == 0 {
			return i
		}
	}
	return len(slots)
}

func (t *tally) carry(slot uint32, memory *key.Account) error {
	const entryBytes = 32
	for int(slot/denseRange) >= len(t.carries) {
		t.carries = append(t.carries, map[uint32]uint64{})
	}
	carries := t.carries[slot/denseRange]
	before := len(carries)
	carries[slot] += 1 << 8
	return memory.Use(entryBytes * int64(len(carries)-before))
}

// mark adds the groups of a page to the tally.
func (g *grouping) mark(first int, groups *pageBitmap) error {
	pages := (g.Slots + pageSlots - 1) / pageSlots
	if err := g.extend(&g.tally.marks, pages*len(groups)); err != nil {
		return err
	}
	marks := g.tally.marks[first/64:]
	for i, word := range groups {
		marks[i] |= word
	}
	return nil
}

// drain adds the counts of the denseRange that begins at lo to its full records.
func (t *tally) drain(lo int, recs []uint64) {
	if counts := bytesOf(t.words); lo < len(counts) {
		n := min(len(recs), len(counts)-lo)
		kernel.ShiftAdd64(recs[:n], counts[lo:lo+n], 0, 0)
	}
	if n := min(len(recs), 64*len(t.marks)-lo); n > 0 {
		var marked [denseRange]bool
		vector.LoadBits(marked[:n], bytesOf(t.marks), lo, nil, false)
		kernel.ShiftAdd64(recs[:n], vector.BoolBytes(marked[:n]), 0, 0)
	}
	if lo/denseRange < len(t.carries) {
		for slot, count := range t.carries[lo/denseRange] {
			recs[int(slot)-lo] += count
		}
	}
}

// marksOf returns the marks of the denseRange that begins at lo.
func (t *tally) marksOf(lo int) []uint64 {
	return t.marks[min(lo/64, len(t.marks)):min((lo+denseRange)/64, len(t.marks))]
}

func (t *tally) hasMarks(lo int) bool {
	return slices.ContainsFunc(t.marksOf(lo), func(word uint64) bool { return word != 0 })
}

// addGroups sets the bits of the slots that have a count, in the denseRange that begins at lo.
func (t *tally) addGroups(lo int, groups []uint64) {
	for i, word := range t.marksOf(lo) {
		groups[i] |= word
	}
	if counts := bytesOf(t.words); lo < len(counts) {
		counts = counts[lo:min(lo+denseRange, len(counts))]
		var memory rangeBitmap
		counted := memory.words()[:(len(counts)+63)/64]
		for i := range counted {
			counted[i] = math.MaxUint64
		}
		counted[len(counted)-1] >>= -len(counts) & 63
		kernel.Within(counted, counts, 0, 0, false)
		for i, word := range counted {
			groups[i] |= word
		}
	}
	if lo/denseRange < len(t.carries) {
		for slot := range t.carries[lo/denseRange] { // its lowest byte may be 0
			groups[slot%denseRange/64] |= 1 << (slot % 64)
		}
	}
}
