package key

import (
	"encoding/binary"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

const (
	sieveBits       = 17
	maxSieveStrings = 1 << 13
	sievePause      = 32 // batches without the sieve after one that it has hardly reduced
)

// sieve is a Bloom filter over the lengths and the ends of the few strings of a complete table. It
// spares most other strings their hash.
type sieve struct {
	bits  []uint64
	pause int
}

// sift returns the rows whose strings may have an id, and gives the others unknownID.
func (w *internWorker) sift(strs []string, rows []int32) []int32 {
	s := &w.sieve
	if !w.ids.complete || w.ids.span() > maxSieveStrings || w.rows < maxSieveStrings {
		return rows
	}
	if s.pause > 0 {
		s.pause--
		return rows
	}
	if s.bits == nil {
		s.fill(w.ids)
	}
	kept := rows[:0]
	for _, i := range rows {
		w.buf[i] = unknownID
		if bit := sieveBit(strs[i]); s.bits[bit/64]>>(bit%64)&1 != 0 {
			kept = append(kept, i)
		}
	}
	if len(kept) > len(rows)/3 {
		s.pause = sievePause
	}
	return kept
}

func (s *sieve) fill(ids *stringIDs) {
	s.bits = make([]uint64, 1<<sieveBits/64)
	var other []byte
	for id := range ids.span() {
		if id < ids.known() || id >= uint64(ids.codes) {
			str := ids.value(uint32(id))
			s.add(str)
			if ids.binary || len(str) == kernel.UUIDText { // a batch may have either form
				other = appendOther(other[:0], str, ids.binary)
				s.add(stringOf(other))
			}
		}
	}
}

func (s *sieve) add(str string) {
	bit := sieveBit(str)
	s.bits[bit/64] |= 1 << (bit % 64)
}

func sieveBit(s string) uint64 {
	const factor = 0x9e3779b97f4a7c15
	if len(s) < 8 {
		return PrefixWord(s) >> 8 * factor >> (64 - sieveBits)
	}
	b := unsafe.Slice(unsafe.StringData(s), len(s))
	ends := binary.LittleEndian.Uint64(b)*factor + binary.BigEndian.Uint64(b[len(b)-8:])
	return (ends + uint64(len(b))) * factor >> (64 - sieveBits)
}
