package key

import (
	"bytes"
	"cmp"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/stringhash"
)

// internWorker gives one worker access to a stringIDs.
type internWorker struct {
	rows, added int // strings that were looked up so far, and those that were new
	told        int // the rows that ids.rows has
	misses      int // strings that a complete table has lacked
	sievePause  int // batches until the sieve is tried again

	ids        *stringIDs
	memory     *Account
	optional   *Account // see Encoder.Optional
	seeded     bool
	next, end  uint32    // the unused ids of its page
	inline     bool      // the current page has UUIDs
	other      [2]uint32 // next and end of its page of the other sort
	spareRefs  []textRef // memory for more pages
	spareUUIDs []UUID

	source string // the text of the array that the batch comes from; may be empty
	lent   block  // the last source whose strings have stayed in place
	arena  block  // the last one for copies of strings
	free   []byte // its rest
	copied int    // bytes of all copies

	dict         *column.Dict // the dictionary of the last batch with codes
	trans        []uint32     // the ids of its translation, or nil if these are its codes
	refused      *column.Dict // the last one whose translation the budget has refused
	untranslated int          // rows with codes that were looked up as strings
	texts        []string     // memory for these

	whole, subset []uint32 // the ids of a batch, and of some of its rows: see Encoder.Subset

	others              []string // see inOtherForm
	text                []byte
	parsed              []UUID // see internAsBinary
	uuidRows, otherRows []int32

	wide, wideBuf []UUID // the values of a wide component, and memory for them
	skipped       []bool // see Encoder.numberMisfits

	buf, codes []uint32
	some       []int32
	missing    []int32
	unsifted   []int32
	strs       []string
}

// numbers returns the id of each value, or nil if these are the codes of v. Rows that are NULL have
// any id. If copyStrings is true, strings must be copied to keep them.
func (w *internWorker) numbers(v *Values, null []bool, copyStrings bool) ([]uint32, error) {
	w.buf, w.some = Resize(w.buf, v.N), Resize(w.some, v.N)
	if v.Form == UUIDs {
		return w.numberUUIDs(v.IDs, null)
	}
	if v.Dict != nil {
		translates, err := w.useDict(v)
		if err != nil {
			return nil, err
		}
		if translates {
			return w.translate(v, copyStrings)
		}
		v = &Values{Form: Text, N: v.N, Str: v.Texts(&w.texts)}
	}
	if v.Form == Int64 { // see Decoder.AsIDs
		for i, id := range v.I64 {
			w.buf[i] = uint32(id)
		}
		return w.buf, nil
	}
	if v.N > 1 && null == nil && isRepeated(v.Str) {
		err := w.intern(w.buf, v.Str, []int32{0}, copyStrings)
		kernel.Affine32(w.buf, w.buf, 0, w.buf[0])
		return w.buf, err
	}
	// Many columns are empty in most rows, so the empty string is looked up only once.
	n, least := 0, 1
	for i, str := range v.Str {
		if null == nil || !null[i] {
			w.some[n] = int32(i)
			n, least = n+min(len(str), 1), min(least, len(str))
		}
	}
	if least == 0 {
		var id [1]uint32
		if err := w.intern(id[:], []string{""}, []int32{0}, false); err != nil {
			return nil, err
		}
		for i := range w.buf {
			w.buf[i] = id[0]
		}
	}
	return w.buf, w.intern(w.buf, v.Str, w.sift(v.Str, w.some[:n]), copyStrings)
}

// useDict makes the dictionary of v that of w. It returns false while so few rows have come that
// their strings cost less than the memory of a translation.
func (w *internWorker) useDict(v *Values) (bool, error) {
	const stringsPerRow = 64
	if w.dict == v.Dict {
		return true, nil
	}
	if w.ids.hasCodesOf(v.Dict) {
		w.dict, w.trans = v.Dict, nil
		return true, nil
	}
	if (w.untranslated+v.N)*stringsPerRow < v.Dict.Len() {
		w.untranslated += v.N
		return false, nil
	}
	if w.refused == v.Dict {
		return false, nil
	}
	trans, err := w.ids.translation(v.Dict, w.memory)
	if err != nil && w.ids.complete { // a probe can no longer spill, and its strings need no memory
		w.refused = v.Dict
		return false, nil
	}
	if err == nil {
		w.dict, w.trans = v.Dict, trans
	}
	return true, err
}

// translate is numbers for codes of w.dict. It interns only the strings that rows have.
func (w *internWorker) translate(v *Values, copyStrings bool) ([]uint32, error) {
	if w.trans == nil {
		return nil, nil
	}
	codes := v.Codes(&w.codes)
	if gatherIDs(w.buf, w.trans, codes) {
		return w.buf, nil
	}
	var listed [1 << 10]uint32 // codes plus 1, by their last bits
	w.strs, w.missing = Resize(w.strs, v.N), Resize(w.missing, v.N)
	rows, missing, n := w.some[:0], w.missing, 0
	for i, id := range w.buf {
		missing[n] = int32(i)
		n += int((uint64(id+2) - 1) >> 63)
	}
	for _, i := range missing[:n] {
		c := codes[i]
		if at := &listed[c%uint32(len(listed))]; *at != c+1 {
			*at, rows, w.strs[i] = c+1, append(rows, i), v.Dict.Value(c)
		}
	}
	w.unsifted = append(w.unsifted[:0], rows...)
	if err := w.intern(w.buf, w.strs, w.sift(w.strs, w.unsifted), copyStrings); err != nil {
		return nil, err
	}
	for _, i := range rows {
		atomic.StoreUint32(&w.trans[codes[i]], w.buf[i]+2)
	}
	for _, i := range missing[:n] {
		w.buf[i] = atomic.LoadUint32(&w.trans[codes[i]]) - 2
	}
	return w.buf, nil
}

// gatherIDs sets ids to those of codes in a translation, and reports whether it has them all.
func gatherIDs(ids, trans, codes []uint32) bool {
	least, ids := uint32(1), ids[:len(codes)]
	for i, c := range codes {
		id := atomic.LoadUint32(&trans[c])
		ids[i], least = id-2, min(least, id)
	}
	return least > 0
}

// intern sets ids[i] to the id of strs[i], for each i in rows.
func (w *internWorker) intern(ids []uint32, strs []string, rows []int32, copyStrings bool) error {
	if err := w.seed(false); err != nil {
		return err
	}
	if w.ids.binary {
		return w.internAsBinary(ids, strs, rows)
	}
	return w.internAsIs(ids, strs, rows, copyStrings)
}

// seed prepares the table for the first lookup. The first worker decides whether it is binary.
func (w *internWorker) seed(binary bool) error {
	if w.seeded {
		return nil
	}
	err := w.ids.seed(w.memory, binary)
	w.seeded = err == nil
	return err
}

// internAsIs is intern for strings in the form of the table, other than the bytes of UUIDs.
func (w *internWorker) internAsIs(ids []uint32, strs []string, rows []int32, copyStrings bool) error {
	s := w.ids
	s.enter()
	defer s.growing.RUnlock()
	var b stringhash.Batch
	var rowBuf [probeRows]int32
	for len(rows) > 0 {
		n := copy(rowBuf[:], rows)
		part := rowBuf[:n]
		rows, w.rows = rows[n:], w.rows+n
		prefetchScattered(strs, part)
		for k, i := range part {
			b.Hashes[k] = stringhash.Of(strs[i])
		}
		if s.filter != nil {
			part = part[:s.filter.keep(ids, part, b.Hashes[:n])]
		}
		probed := len(s.slots)
		for k, i := range part[:w.find(ids, strs, part, &b)] {
			var err error
			if ids[i], err = w.insert(strs[i], b.Hashes[k], s.resumeAt(&b, k, probed), copyStrings); err != nil {
				return err
			}
		}
	}
	return nil
}

// resumeAt returns where lookup k of b goes on, which began in a table with some slots.
func (s *stringIDs) resumeAt(b *stringhash.Batch, k, slots int) int {
	if slots != len(s.slots) {
		return s.slots.Home(b.Hashes[k])
	}
	return b.At[k]
}

// prefetchScattered prefetches the strings of rows if they do not lie together, as after a join.
func prefetchScattered(strs []string, rows []int32) {
	at := func(k int) uintptr { return uintptr(unsafe.Pointer(unsafe.StringData(strs[rows[k]]))) }
	if at(len(rows)-1)-at(0) <= probeRows<<9 {
		return
	}
	for _, i := range rows {
		stringhash.PrefetchString(strs[i])
	}
}

// find sets the ids of the rows whose strings are the first with their hashes in the table. It
// moves the other rows and their lookups to the front, and returns their number. A row whose hash a
// complete table lacks gets unknownID at once. Each step has a loop of its own, so that its cache
// misses overlap.
func (w *internWorker) find(ids []uint32, strs []string, rows []int32, b *stringhash.Batch) (missed int) {
	s := w.ids
	s.slots.ProbeAll(b, len(rows))
	var hits, again [probeRows]uint8 // again is 1 for the rows that insert must look at
	var found [probeRows]uint32
	n, mayAdd := 0, uint8(1)
	if s.complete {
		mayAdd = 0
	}
	for k, i := range rows {
		id, isTaken := stringhash.Number(b.Found[uint8(k)]), uint8(min(b.Found[uint8(k)], 1))
		ids[i], hits[uint8(n)], found[uint8(n)], again[uint8(k)] = id, uint8(k), id, mayAdd&^isTaken
		n += int(isTaken)
	}
	if s.complete {
		w.misses += len(rows) - n
	}
	var known [probeRows]string
	s.valuesOf(known[:n], found[:n])
	if len(s.slots) > cachedSlots {
		for _, str := range known[:n] {
			stringhash.PrefetchString(str)
		}
	}
	for j, k := range hits[:n] {
		if known[j] != strs[rows[k]] {
			again[k] = 1
		}
	}
	return moveToFront(rows, b, again[:len(rows)])
}

// moveToFront keeps the rows and lookups for which again is 1, and returns their number.
func moveToFront(rows []int32, b *stringhash.Batch, again []uint8) (n int) {
	if bytes.IndexByte(again, 1) < 0 {
		return 0
	}
	for k, keep := range again {
		rows[n], b.Hashes[n], b.At[n] = rows[k], b.Hashes[k], b.At[k]
		n += int(keep)
	}
	return n
}

// insert returns the id of str, whose hash is h, and whose slot is not before at. It adds a new
// string to the table, unless that is complete.
func (w *internWorker) insert(str string, h uint64, at int, copyStrings bool) (uint32, error) {
	s, kept := w.ids, false
	if s.binary && w.inline != (len(str) == kernel.UUIDBytes) {
		w.next, w.end, w.other, w.inline = w.other[0], w.other[1], [2]uint32{w.next, w.end}, !w.inline
	}
	for {
		var slot uint64
		switch slot, at = s.slots.Probe(at, h); {
		case slot != 0:
			if id := stringhash.Number(slot); s.value(id) == str {
				return id, nil
			}
			at++
		case s.complete || s.full.Load():
			w.misses++
			return unknownID, nil
		case w.next == w.end:
			if err := w.takePage(); err != nil && !w.markFull() {
				return 0, err
			}
			at = s.slots.Home(h)
		case !kept:
			if err := w.keep(str, copyStrings); err != nil {
				if !w.markFull() {
					return 0, err
				}
				at = s.slots.Home(h)
				continue
			}
			kept = true
			fallthrough
		default:
			if s.slots.Claim(at, stringhash.Slot(h, w.next)) {
				w.next, w.added = w.next+1, w.added+1
				return w.next - 1, nil
			}
		}
	}
}

// markFull ends the interning of new strings for all workers, and reports whether that is allowed.
// Others may add strings until it returns.
func (w *internWorker) markFull() bool {
	if w.optional == nil {
		return false
	}
	w.ids.growing.RUnlock()
	defer w.ids.enter()
	w.ids.growing.Lock()
	defer w.ids.growing.Unlock()
	if !w.ids.full.Swap(true) {
		w.ids.filter = newBloomFilter(w.ids.slots, w.memory)
	}
	return true
}

// account returns that for new strings.
func (w *internWorker) account() *Account { return cmp.Or(w.optional, w.memory) }

// keep makes str, or a copy, the string of the worker's next id.
func (w *internWorker) keep(str string, copyString bool) error {
	id := w.next - w.ids.codes
	if w.inline {
		w.ids.uuids[id/pageIDs][id%pageIDs] = *uuidIn(str)
		return nil
	}
	ref, err := w.store(str, copyString)
	if err == nil {
		w.ids.pages[id/pageIDs][id%pageIDs] = ref
	}
	return err
}

// isRepeated reports whether all strings are the very same one, as those of a constant are.
func isRepeated(strs []string) bool {
	first := strs[0]
	for _, s := range strs {
		if unsafe.StringData(s) != unsafe.StringData(first) || len(s) != len(first) {
			return false
		}
	}
	return true
}
