package key

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/stringhash"
)

// If the first strings that a key interns are the bytes of UUIDs, its table is binary: it has these
// 16 bytes for the usual text of each UUID. Any other string of 16 or more bytes gets a further
// one.

// UUID is a value of the form UUIDs.
type UUID = [kernel.UUIDBytes]byte

func stringOf(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

func uuidIn(binary string) *UUID { return (*UUID)(unsafe.Pointer(unsafe.StringData(binary))) }

// appendBinary appends what a binary table has for a text.
func appendBinary(dst []byte, text string) []byte {
	var id UUID
	switch {
	case len(text) < len(id):
		return append(dst, text...)
	case kernel.ParseUUID(&id, text):
		return append(dst, id[:]...)
	}
	return append(append(dst, text...), 0)
}

// appendText is the inverse of appendBinary.
func appendText(dst []byte, binary string) []byte {
	switch {
	case len(binary) < kernel.UUIDBytes:
		return append(dst, binary...)
	case len(binary) > kernel.UUIDBytes:
		return append(dst, binary[:len(binary)-1]...)
	}
	at := len(dst)
	dst = slices.Grow(dst, kernel.UUIDText)[:at+kernel.UUIDText]
	kernel.FormatUUID((*[kernel.UUIDText]byte)(dst[at:]), uuidIn(binary))
	return dst
}

// appendOther appends the text of a binary string, or the binary string of a text.
func appendOther(dst []byte, s string, isBinary bool) []byte {
	if isBinary {
		return appendText(dst, s)
	}
	return appendBinary(dst, s)
}

// makeBinary makes the table binary, before it gets the strings of the base dictionary.
func (s *stringIDs) makeBinary(memory *Account) error {
	n := int(s.known())
	all := make([]byte, 0, n*kernel.UUIDBytes)
	s.binary, s.binaryCodes = true, make([]string, n)
	for code := range n {
		at := len(all)
		all = appendBinary(all, s.latest.Value(uint32(code)))
		s.binaryCodes[code] = stringOf(all[at:])
	}
	return memory.Use(int64(16*n + cap(all)))
}

// wordsOf returns the two words of a UUID.
func wordsOf(id *UUID) (first, second uint64) {
	return binary.LittleEndian.Uint64(id[:8]), binary.LittleEndian.Uint64(id[8:])
}

// difference returns 0 if two UUIDs are equal.
func difference(x, y *UUID) uint64 {
	a, b := wordsOf(x)
	c, d := wordsOf(y)
	return (a ^ c) | (b ^ d)
}

// numberUUIDs is numbers for the form UUIDs. Of equal neighbours, it looks up only the first.
func (w *internWorker) numberUUIDs(uuids []UUID, null []bool) ([]uint32, error) {
	err := w.seed(true)
	if err != nil {
		return nil, err
	}
	rows := w.siftUUIDs(uuids)
	firsts, repeats := rows[:0], w.missing[:0]
	for _, i := range rows {
		switch {
		case null != nil && null[i]:
		case i > 0 && difference(&uuids[i], &uuids[i-1]) == 0 && (null == nil || !null[i-1]):
			repeats = append(repeats, i)
		default:
			firsts = append(firsts, i)
		}
	}
	w.missing = repeats
	if w.ids.binary {
		err = w.internUUIDs(w.buf, uuids, firsts)
	} else {
		w.strs = Resize(w.strs, len(uuids))
		for _, i := range firsts {
			w.strs[i] = stringOf(uuids[i][:])
		}
		err = w.internAsIs(w.buf, w.inOtherForm(w.strs, firsts, true), firsts, true)
	}
	for _, i := range repeats {
		w.buf[i] = w.buf[i-1]
	}
	return w.buf, err
}

// internAsBinary is intern for a binary table.
func (w *internWorker) internAsBinary(ids []uint32, texts []string, rows []int32) error {
	w.parsed, w.uuidRows, w.otherRows = Resize(w.parsed, len(texts)), w.uuidRows[:0], w.otherRows[:0]
	for part := range slices.Chunk(rows, probeRows) {
		prefetchScattered(texts, part)
		for _, i := range part {
			if kernel.ParseUUID(&w.parsed[i], texts[i]) {
				w.uuidRows = append(w.uuidRows, i)
			} else {
				w.otherRows = append(w.otherRows, i)
			}
		}
	}
	if err := w.internUUIDs(ids, w.parsed, w.uuidRows); err != nil || len(w.otherRows) == 0 {
		return err
	}
	return w.internAsIs(ids, w.inOtherForm(texts, w.otherRows, false), w.otherRows, true)
}

// internUUIDs is intern for UUIDs and a binary table.
func (w *internWorker) internUUIDs(ids []uint32, uuids []UUID, rows []int32) error {
	s := w.ids
	s.enter()
	defer s.growing.RUnlock()
	var b stringhash.Batch
	var rowBuf [probeRows]int32
	for len(rows) > 0 {
		n := copy(rowBuf[:], rows)
		part, hashes := rowBuf[:n], b.Hashes[:n]
		rows, w.rows = rows[n:], w.rows+n
		for k, i := range part {
			hashes[k] = kernel.HashOfUUID(&uuids[i])
		}
		if s.filter != nil {
			part = part[:s.filter.keep(ids, part, hashes)]
		}
		probed := len(s.slots)
		for k, i := range part[:w.findUUIDs(ids, uuids, part, &b)] {
			var err error
			if ids[i], err = w.insert(stringOf(uuids[i][:]), hashes[k], s.resumeAt(&b, k, probed), true); err != nil {
				return err
			}
		}
	}
	return nil
}

// findUUIDs is find for UUIDs.
func (w *internWorker) findUUIDs(ids []uint32, uuids []UUID, rows []int32, b *stringhash.Batch) (missed int) {
	s, slots := w.ids, &b.Found
	s.slots.ProbeAll(b, len(rows))
	var hits [probeRows]uint8
	n := 0
	for k, i := range rows {
		ids[i], hits[uint8(n)] = uint32(slots[k])-1, uint8(k) // unknownID for a free slot
		n += int(min(slots[k], 1))
	}
	var known [probeRows]UUID
	s.uuidsIn(known[:n], slots, hits[:n])
	var again [probeRows]uint8 // 1 for the rows that insert must look at
	if s.complete {
		w.misses += len(rows) - n
	} else if n < len(rows) {
		for k := range rows {
			again[k] = uint8(1 - min(slots[k], 1))
		}
	}
	for j, k := range hits[:n] {
		if difference(&known[j], &uuids[rows[k]]) != 0 || slots[k] == 0 {
			again[k] = 1
		}
	}
	return moveToFront(rows, b, again[:len(rows)])
}

// uuidsIn sets dst to the UUIDs of some slots of a binary table. It clears those of the slots that
// have other strings. It first finds all places, so that the cache misses overlap.
func (s *stringIDs) uuidsIn(dst []UUID, slots *[probeRows]uint64, which []uint8) {
	var places [probeRows]*UUID
	for j, k := range which {
		id := uint32(slots[k]) - 1
		if own := id - s.codes; id >= s.codes && s.uuids[own/pageIDs] != nil {
			places[j] = &s.uuids[own/pageIDs][own%pageIDs]
		} else if str := s.value(id); len(str) == len(UUID{}) {
			places[j] = uuidIn(str)
		} else {
			places[j], slots[k] = &noUUID, 0
		}
	}
	for j, place := range places[:len(dst)] {
		dst[j] = *place
	}
}

var noUUID UUID // never changes

// inOtherForm returns strs with appendOther of some rows. It is valid until the next call.
func (w *internWorker) inOtherForm(strs []string, rows []int32, areBinary bool) []string {
	w.others, w.text = Resize(w.others, len(strs)), w.text[:0]
	for _, i := range rows {
		at := len(w.text)
		w.text = appendOther(w.text, strs[i], areBinary)
		w.others[i] = stringOf(w.text[at:])
	}
	return w.others
}
