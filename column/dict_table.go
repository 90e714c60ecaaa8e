package column

import (
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/internal/stringhash"
)

// dictTable has distinct strings by their codes, and a hash table of them. One goroutine at a time
// adds to it while it holds a lock. Any number of others look strings up in copies of the table,
// which they took while they held the lock. A copy may lack later strings, but what it returns is
// never wrong.
type dictTable struct {
	slots stringhash.Slots
	off   []int32 // string i is text[off[i]:off[i+1]]
	text  []byte  // from newDictText
}

const (
	firstSlots = 64
	slotBytes  = 8
	// sparseSlots is the number of slots up to which few are used, so that hardly any collide.
	sparseSlots = 1 << 12
	textPadding = 8
	// leastHugeTable is the number of bytes from which a part of a table lies in huge pages.
	leastHugeTable = 1 << 20
)

func newDictTable() dictTable {
	return dictTable{slots: make(stringhash.Slots, firstSlots), off: []int32{0}}
}

// newDictText returns an empty text with a capacity of n bytes. The padding before it lets
// stringhash.Words read any of its strings.
func newDictText(n int) []byte {
	return makeHuge[byte](textPadding+max(n, 1), leastHugeTable)[textPadding:textPadding]
}

// textCapacity returns a capacity above n that makes a power of two with the padding.
func textCapacity(n int) int { return 1<<bits.Len(uint(n+textPadding)) - textPadding }

func stringOf(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// size returns the number of strings.
func (t *dictTable) size() int { return len(t.off) - 1 }

// str returns the string of a code. It shares the table's memory.
func (t *dictTable) str(code uint32) string { return text(t.text, t.off[code], t.off[code+1]) }

// find returns the code of a string with a hash.
func (t *dictTable) find(s string, hash uint64) (code uint32, ok bool) {
	for at := t.slots.Home(hash); ; at++ {
		var slot uint64
		if slot, at = t.slots.Probe(at, hash); slot == 0 {
			return 0, false
		}
		if code = stringhash.Number(slot); int(code) < t.size() && t.str(code) == s {
			return code, true
		}
	}
}

// add adds a string that the table lacks, and returns its code. There must be a slot to spare.
func (t *dictTable) add(s string, hash uint64) (code uint32) {
	code = t.addText(s)
	t.slots.Add(stringhash.Slot(hash, code))
	return code
}

// addText is add without a slot.
func (t *dictTable) addText(s string) (code uint32) {
	code = uint32(t.size())
	if need := len(t.text) + len(s); need >= cap(t.text) { // append would copy a large text five times
		t.text = append(newDictText(textCapacity(need)), t.text...)
	}
	if n := len(t.off); n == cap(t.off) {
		t.off = append(makeHuge[int32](2*n, leastHugeTable)[:0], t.off...)
	}
	t.text = append(t.text, s...)
	t.off = append(t.off, int32(len(t.text)))
	return code
}

// fits reports whether t can take some more strings, with some bytes in all, as it is.
func (t *dictTable) fits(strs, bytes int) bool {
	hasSlots := 8*(t.size()+strs) <= 7*len(t.slots)
	return hasSlots && len(t.off)+strs <= cap(t.off) && len(t.text)+bytes < cap(t.text)
}

// isCrowded reports whether the table should have more slots for some more strings.
func (t *dictTable) isCrowded(more int) bool {
	if len(t.slots) < sparseSlots {
		return 8*(t.size()+more) > len(t.slots)
	}
	return 2*(t.size()+more) > len(t.slots)
}

// nextSlots returns the size of the next table. Small ones grow faster.
func (t *dictTable) nextSlots() int {
	if len(t.slots) >= 1<<20 {
		return 2 * len(t.slots)
	}
	return 4 * len(t.slots)
}

// enlarged returns more slots for the strings of t. Readers keep the old ones.
func (t *dictTable) enlarged() stringhash.Slots {
	slots := stringhash.Slots(makeHuge[uint64](t.nextSlots(), leastHugeTable))
	slots.Fill(t.slots, uint32(t.size()))
	return slots
}

// index adds the strings from a code on to some slots.
func (t *dictTable) index(slots stringhash.Slots, first int) {
	var buf [stringhash.BatchSize]uint64
	for ; first < t.size(); first += len(buf) {
		hashes := buf[:min(len(buf), t.size()-first)]
		for i := range hashes {
			hashes[i] = stringhash.Of(t.str(uint32(first + i)))
		}
		slots.Prefetch(hashes)
		for i, hash := range hashes {
			slots.Add(stringhash.Slot(hash, uint32(first+i)))
		}
	}
}
