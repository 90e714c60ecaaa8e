package group

import (
	"encoding/binary"
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/internal/kernel"
)

// updateUUIDs is update for the bytes of UUIDs. It formats only those that may win.
func (f *extremeString) updateUUIDs(ids []key.UUID, w *Worker, p []uint64, off []uint32, oneGroup bool) (err error) {
	strs, flip := w.strings(f.args[0]), allBitsIf(f.reverse)
	if oneGroup {
		ids, off = ids[bestUUID(ids, flip):], off[:1]
	}
	w.rowBuf, w.candidates = key.Resize(w.rowBuf, len(off)), key.Resize(w.candidates, len(off))
	rows, candidates, n := w.rowBuf, w.candidates, 0
	for i, o := range off {
		word, bound := radix.LongTextWord(kernel.HeadOfUUID(&ids[i]))^flip, p[o+1]
		_, worse := bits.Sub64(word, bound, 0)
		rows[n], candidates[n], p[o+1] = int32(i), o, max(word, bound)
		n += int(worse ^ 1)
	}
	strs.prefetch(p, candidates[:n])
	var text [kernel.UUIDText]byte
	for k, o := range candidates[:n] {
		kernel.FormatUUID(&text, &ids[rows[k]])
		if p[o] != 0 && !f.better(unsafe.String(&text[0], len(text)), strs.value(p[o])) {
			continue
		}
		if p[o], err = strs.replace(p[o], string(text[:])); err != nil {
			return err
		}
	}
	return nil
}

// bestUUID returns the index of the greatest UUID, or of the least if flip has all bits.
func bestUUID(ids []key.UUID, flip uint64) (at int) {
	var high, low uint64
	for i := range ids {
		h := binary.BigEndian.Uint64(ids[i][:]) ^ flip
		if h < high {
			continue
		}
		if l := binary.BigEndian.Uint64(ids[i][8:]) ^ flip; h > high || l > low {
			high, low, at = h, l, i
		}
	}
	return at
}
