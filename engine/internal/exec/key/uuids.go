package key

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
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

// numberUUIDs is numbers for the form UUIDs. Of equal neighbours, it looks up only the first.
func (w *internWorker) numberUUIDs(ids []UUID, null []bool) ([]uint32, error) {
	w.strs = Resize(w.strs, len(ids))
	firsts, repeats := w.some[:0], w.missing[:0]
	for i := range ids {
		switch {
		case null != nil && null[i]:
		case i > 0 && ids[i] == ids[i-1] && (null == nil || !null[i-1]):
			repeats = append(repeats, int32(i))
		default:
			firsts, w.strs[i] = append(firsts, int32(i)), stringOf(ids[i][:])
		}
	}
	w.missing = repeats
	err := w.intern(w.buf, w.strs, w.sift(w.strs, firsts), true)
	for _, i := range repeats {
		w.buf[i] = w.buf[i-1]
	}
	return w.buf, err
}

// inOtherForm returns strs with appendOther of some rows. It is valid until the next call.
func (w *internWorker) inOtherForm(strs []string, rows []int32) []string {
	w.others, w.text = Resize(w.others, len(strs)), w.text[:0]
	for _, i := range rows {
		at := len(w.text)
		w.text = appendOther(w.text, strs[i], w.binary)
		w.others[i] = stringOf(w.text[at:])
	}
	return w.others
}
