package key

import (
	"cmp"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// internWorker gives one worker access to a stringIDs.
type internWorker struct {
	rows, added int // strings that were looked up so far, and those that were new
	misses      int // strings that a complete table has lacked
	sievePause  int // batches until the sieve is tried again

	ids       *stringIDs
	memory    *Account
	optional  *Account // see Encoder.Optional
	seeded    bool
	next, end uint32    // the unused ids of its page
	inline    bool      // the current page has UUIDs
	other     [2]uint32 // next and end of its page of the other sort
	arena     []byte    // free memory for copies of strings
	copied    int       // bytes of all copies

	dict  *column.Dict // the dictionary of the last batch with codes
	trans []uint32     // the ids of its translation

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
	touched    byte // keeps the compiler from dropping the loads that prefetch strings
}

// numbers returns the id of each value, or nil if these are the codes of v. Rows that are NULL have
// any id. If copyStrings is true, strings must be copied to keep them.
func (w *internWorker) numbers(v *Values, null []bool, copyStrings bool) ([]uint32, error) {
	w.buf, w.some = Resize(w.buf, v.N), Resize(w.some, v.N)
	if v.Form == UUIDs {
		return w.numberUUIDs(v.IDs, null)
	}
	if v.Dict != nil {
		return w.translate(v, copyStrings)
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

// translate is numbers for codes. It interns only the strings that rows have.
func (w *internWorker) translate(v *Values, copyStrings bool) ([]uint32, error) {
	if w.dict != v.Dict {
		t, err := w.ids.translation(v.Dict, w.memory)
		if err != nil {
			return nil, err
		}
		w.dict, w.trans = v.Dict, t
	}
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
	w.rows += len(rows)
	s.growing.RLock()
	defer s.growing.RUnlock()
	var buf [probeRows]uint64
	var rowBuf [probeRows]int32
	for len(rows) > 0 {
		n := copy(rowBuf[:], rows)
		part, hashes := rowBuf[:n], buf[:n]
		rows = rows[n:]
		w.prefetchScattered(strs, part)
		for k, i := range part {
			hashes[k] = hashString(strs[i])
		}
		if s.filter != nil {
			n = s.filter.keep(ids, part, hashes)
			part, hashes = part[:n], hashes[:n]
		}
		for k, i := range part[:w.find(ids, strs, part, hashes)] {
			var err error
			if ids[i], err = w.insert(strs[i], hashes[k], copyStrings); err != nil {
				return err
			}
		}
	}
	return nil
}

// prefetchScattered loads the strings of rows if they do not lie together, as after a join.
func (w *internWorker) prefetchScattered(strs []string, rows []int32) {
	at := func(k int) uintptr { return uintptr(unsafe.Pointer(unsafe.StringData(strs[rows[k]]))) }
	if at(len(rows)-1)-at(0) <= probeRows<<9 {
		return
	}
	var sum byte
	for _, i := range rows {
		if str := strs[i]; str != "" {
			sum += str[0] + str[len(str)-1]
		}
	}
	w.touched = sum
}

// find sets the ids of the rows whose strings are the first with their hashes in the table. It
// moves the other rows and their hashes to the front, and returns their number. Each step has a
// loop of its own, so that its cache misses overlap.
func (w *internWorker) find(ids []uint32, strs []string, rows []int32, hashes []uint64) (missed int) {
	s, slots := w.ids, w.ids.slots
	var probed [probeRows]uint64
	probeAll(probed[:len(hashes)], slots, hashes)
	var hits [probeRows]struct {
		row  int32
		id   uint32
		hash uint64
		str  string
	}
	n := 0
	for k, h := range hashes {
		slot := probed[k]
		hit, found := &hits[uint8(n)], int(min(slot, 1))
		hit.row, hit.id, hit.hash = rows[k], uint32(slot)-1, h
		rows[missed], hashes[missed] = rows[k], h
		n, missed = n+found, missed+1-found
	}
	for k := range hits[:n] {
		hits[k].str = s.value(hits[k].id)
	}
	if len(slots) > cachedSlots {
		var sum byte
		for k := range hits[:n] {
			if str := hits[k].str; str != "" {
				sum += str[0] + str[len(str)-1]
			}
		}
		w.touched = sum
	}
	for k := range hits[:n] {
		hit := &hits[k]
		ids[hit.row] = hit.id
		if hit.str != strs[hit.row] {
			rows[missed], hashes[missed] = hit.row, hit.hash
			missed++
		}
	}
	return missed
}

// insert returns the id of str, whose hash is h. It adds a new string to the table, unless that is
// complete.
func (w *internWorker) insert(str string, h uint64, copyStrings bool) (uint32, error) {
	s, kept := w.ids, false
	if s.binary && w.inline != (len(str) == kernel.UUIDBytes) {
		w.next, w.end, w.other, w.inline = w.other[0], w.other[1], [2]uint32{w.next, w.end}, !w.inline
	}
	for at := home(s.slots, h); ; {
		var slot uint64
		switch slot, at = probe(s.slots, at, h); {
		case slot != 0:
			if s.value(uint32(slot)-1) == str {
				return uint32(slot) - 1, nil
			}
			at++
		case s.complete || s.full.Load():
			w.misses++
			return unknownID, nil
		case w.next == w.end:
			if err := w.takePage(); err != nil && !w.markFull() {
				return 0, err
			}
			at = home(s.slots, h)
		case !kept:
			if err := w.keep(str, copyStrings); err != nil {
				if !w.markFull() {
					return 0, err
				}
				at = home(s.slots, h)
				continue
			}
			kept = true
			fallthrough
		default:
			if atomic.CompareAndSwapUint64(&s.slots[at], 0, h|uint64(w.next+1)) {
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
	defer w.ids.growing.RLock()
	w.ids.growing.Lock()
	defer w.ids.growing.Unlock()
	if !w.ids.full.Swap(true) {
		w.ids.filter = newBloomFilter(w.ids.slots, w.memory)
	}
	return true
}

// account returns that for new strings.
func (w *internWorker) account() *Account { return cmp.Or(w.optional, w.memory) }

// takePage gets more ids. The table may grow meanwhile.
func (w *internWorker) takePage() error {
	w.ids.growing.RUnlock()
	defer w.ids.growing.RLock()
	first, err := w.ids.takePage(w.account(), w.inline)
	if err == nil {
		w.next, w.end = first, first+pageIDs
	}
	return err
}

// keep makes str, or a copy, the string of the worker's next id.
func (w *internWorker) keep(str string, copyString bool) error {
	id := w.next - w.ids.codes
	switch {
	case w.inline:
		w.ids.uuids[id/pageIDs][id%pageIDs] = *uuidIn(str)
		return nil
	case !copyString || str == "":
		if err := w.account().Use(int64(len(str))); err != nil {
			return err
		}
	default:
		if len(str) > len(w.arena) {
			n := max(len(str), 1<<10, min(w.copied/2, 16<<20))
			if err := w.account().Use(int64(n)); err != nil {
				return err
			}
			w.arena = column.MakeHuge[byte](n)
		}
		n := copy(w.arena, str)
		str, w.arena, w.copied = unsafe.String(&w.arena[0], n), w.arena[n:], w.copied+n
	}
	w.ids.pages[id/pageIDs][id%pageIDs] = str
	return nil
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
