package column

import (
	"unsafe"

	"github.com/eau2db/eau2/internal/stringhash"
)

// hashAll sets hashes to those of the strings text[start[i]:end[i]].
func hashAll(hashes []uint64, text []byte, start, end []uint32) {
	base := unsafe.Pointer(unsafe.SliceData(text))
	start, end = start[:len(hashes)], end[:len(hashes)]
	for i := range hashes {
		lo, hi := int(start[i]), int(end[i])
		if n := hi - lo; uint(n) <= stringhash.MaxShort && 8 <= hi && hi <= len(text) {
			first, last := stringhash.Words(base, hi, n)
			hashes[i] = stringhash.OfWords(first, last, n)
		} else {
			hashes[i] = stringhash.Of(stringOf(text[lo:hi]))
		}
	}
}

// lookUp sets dst to the codes of up to stringhash.BatchSize strings, and b to their hashes. It
// returns the rows that it has not found, in the memory of miss.
func (t *dictTable) lookUp(dst []uint32, b *stringhash.Batch, text []byte, start, end []uint32, miss []uint8) []uint8 {
	hashAll(b.Hashes[:len(dst)], text, start, end)
	t.slots.ProbeAll(b, len(dst))
	if len(t.slots) > stringhash.CachedSlots {
		t.prefetch(b.Found[:len(dst)])
	}
	base, own := unsafe.Pointer(unsafe.SliceData(text)), unsafe.Pointer(unsafe.SliceData(t.text))
	off, start, end := t.off, start[:len(dst)], end[:len(dst)]
	for i, slot := range b.Found[:len(dst)] {
		code := int(stringhash.Number(slot))
		dst[i] = uint32(code)
		if code+1 >= len(off) {
			miss = append(miss, uint8(i))
			continue
		}
		lo, hi, from, to := int(start[i]), int(end[i]), int(off[code]), int(off[code+1])
		if n := hi - lo; n == to-from && n <= stringhash.MaxShort && hi >= 8 {
			first, last := stringhash.Words(base, hi, n)
			ownFirst, ownLast := stringhash.Words(own, to, n)
			if (first^ownFirst)|(last^ownLast) == 0 {
				continue
			}
		}
		if string(text[lo:hi]) != string(t.text[from:to]) {
			miss = append(miss, uint8(i))
		}
	}
	return miss
}

// prefetch prefetches the offsets of the strings in some slots, and then both ends of their text.
func (t *dictTable) prefetch(found []uint64) {
	if len(t.text) == 0 {
		return
	}
	off, last := t.off, t.size()-1
	for _, slot := range found {
		stringhash.Prefetch(unsafe.Pointer(&off[min(int(stringhash.Number(slot)), last)]), 0, 4)
	}
	for _, slot := range found {
		code := min(int(stringhash.Number(slot)), last)
		stringhash.Prefetch(unsafe.Pointer(&t.text[0]), int(off[code]), int(off[code+1])-1)
	}
}
