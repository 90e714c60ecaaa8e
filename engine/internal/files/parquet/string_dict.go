package parquet

import (
	"encoding/binary"
	"hash/maphash"
	"unsafe"

	"github.com/eau2db/eau2/column"
)

// stringDict is the dictionary of a column chunk that is written. The zero value is empty.
type stringDict struct {
	page  []byte     // the body of the dictionary page
	spans [][2]int   // the start and end of each string in page
	slots []dictSlot // a hash table with linear probing

	source      *column.Dict // the dictionary of the latest vectors
	translation []uint32     // the code plus one, by the code in source
}

// dictSlot has a code plus one, or 0 if it is free.
type dictSlot struct{ hash, code uint32 }

var dictSeed = maphash.MakeSeed()

func (d *stringDict) len() int { return len(d.spans) }

func (d *stringDict) reset() {
	clear(d.slots)
	d.page, d.spans, d.source = d.page[:0], d.spans[:0], nil
}

// value returns a string, which is valid until reset.
func (d *stringDict) value(code uint32) string {
	return unsafe.String(unsafe.SliceData(d.page), len(d.page))[d.spans[code][0]:d.spans[code][1]]
}

// code returns the code of s, and adds s if it is new.
func (d *stringDict) code(s string) uint32 {
	if 3*d.len() >= len(d.slots) {
		d.growSlots()
	}
	hash, mask := uint32(maphash.String(dictSeed, s)), uint32(len(d.slots)-1)
	for at := hash; ; at++ {
		switch slot := &d.slots[at&mask]; {
		case slot.code == 0:
			d.page = append(binary.LittleEndian.AppendUint32(grow(d.page, len(s)), uint32(len(s))), s...)
			d.spans = append(d.spans, [2]int{len(d.page) - len(s), len(d.page)})
			*slot = dictSlot{hash, uint32(d.len())}
			return slot.code - 1
		case slot.hash == hash && d.value(slot.code-1) == s:
			return slot.code - 1
		}
	}
}

func (d *stringDict) growSlots() {
	old := d.slots
	d.slots = make([]dictSlot, max(64, 2*len(old)))
	mask := uint32(len(d.slots) - 1)
	for _, slot := range old {
		if slot.code == 0 {
			continue
		}
		at := slot.hash
		for d.slots[at&mask].code != 0 {
			at++
		}
		d.slots[at&mask] = slot
	}
}

// translate replaces codes of another dictionary by those of d.
func (d *stringDict) translate(codes []uint32, from *column.Dict) {
	if from != d.source {
		d.source, d.translation = from, resize(d.translation[:0], from.Len())
		clear(d.translation)
	}
	known := d.translation
	for i, code := range codes {
		if known[code] == 0 {
			known[code] = 1 + d.code(from.Value(code))
		}
		codes[i] = known[code] - 1
	}
}
