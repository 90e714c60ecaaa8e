package key

import (
	"math"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/stringhash"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// largeSlots is the number of slots up to which a table grows fourfold. Only tests change it.
var largeSlots = 1 << 19

// takePage gets more ids. The table may grow meanwhile.
func (w *internWorker) takePage() (err error) {
	w.ids.growing.RUnlock()
	defer w.ids.growing.RLock()
	var refs *[pageIDs]textRef
	var uuids *[pageIDs]UUID
	if w.inline {
		uuids, err = newPage(w, &w.spareUUIDs, int64(len(UUID{})))
	} else {
		refs, err = newPage(w, &w.spareRefs, refBytes)
	}
	if err != nil {
		return err
	}
	first, err := w.ids.addPage(w, refs, uuids)
	if err == nil {
		w.next, w.end = first, first+pageIDs
	}
	return err
}

// newPage cuts a page from spare, which it fills according to the strings that w has added.
func newPage[T textRef | UUID](w *internWorker, spare *[]T, size int64) (*[pageIDs]T, error) {
	if len(*spare) == 0 {
		n := min(w.added/pageIDs/2+1, 1<<10) * pageIDs
		if err := w.account().Use(size * int64(n)); err != nil {
			return nil, err
		}
		*spare = column.MakeHuge[T](n)
	}
	page := (*[pageIDs]T)(*spare)
	*spare = (*spare)[pageIDs:]
	return page, nil
}

// addPage returns the first id of a new page of w, which has either refs or uuids. It makes room for
// these ids in the table. The caller must not hold growing.
func (s *stringIDs) addPage(w *internWorker, refs *[pageIDs]textRef, uuids *[pageIDs]UUID) (uint32, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows, w.told = s.rows+int64(w.rows-w.told), w.rows
	first, taken := s.issued(), int(s.taken.Load())
	if first+pageIDs > maxStringID {
		return 0, errTooManyStrings
	}
	if int(s.known())+(taken+1)*pageIDs > len(s.slots)/3*2 {
		if err := s.resize(s.nextSlots(w.memory.spare()), w.account()); err != nil {
			return 0, err
		}
	}
	s.pages[taken] = refs
	if uuids != nil {
		s.uuids[taken] = uuids
	}
	s.taken.Add(1)
	return uint32(first), nil
}

// nextSlots returns the size of the next table. If most rows so far had new strings, a large one
// gets room for those of the expected rows, within some spare bytes.
func (s *stringIDs) nextSlots(spare int64) int {
	const slotsPerString, mostGrowth = 1.75, 16
	n, added := len(s.slots), s.taken.Load()*pageIDs
	if n < largeSlots {
		return 4 * n
	}
	if 4*added < 3*s.rows {
		return 2 * n
	}
	all := float64(s.known()) + float64(s.expected)*float64(added)/float64(max(s.rows, added, 1))
	return max(2*n, int(min(slotsPerString*all, mostGrowth*float64(n), float64(spare/8))))
}

// resize moves the strings to a table of n slots. The workers would all wait for that, so as many
// goroutines share the work.
func (s *stringIDs) resize(n int, memory *Account) error {
	if err := memory.Use(8 * int64(n-len(s.slots))); err != nil {
		return err
	}
	workers := int(s.workers.Load())
	slots, pages := uninit.Make[uint64](n), make([]*[pageIDs]textRef, n/pageIDs)
	if err := clearSlots(slots, workers); err != nil {
		return err
	}
	s.growing.Lock()
	defer s.growing.Unlock()
	if err := rehash(slots, s.slots, workers); err != nil {
		return err
	}
	copy(pages, s.pages)
	s.slots, s.pages = slots, pages
	if s.binary {
		s.uuids = append(s.uuids, make([]*[pageIDs]UUID, len(pages)-len(s.uuids))...)
	}
	return nil
}

// inParallel calls do for each of some workers, of which there is at least one.
func inParallel(workers int, do func(w int)) error {
	var g task.Group
	for w := 1; w < workers; w++ {
		g.Go(func() error {
			do(w)
			return nil
		})
	}
	do(0)
	return g.Wait()
}

// clearSlots gives each worker whole huge pages, so that no two fault in the same one.
func clearSlots(slots []uint64, workers int) error {
	const pageSlots = uninit.HugePage / 8
	before := int(uintptr(unsafe.Pointer(unsafe.SliceData(slots))) % uninit.HugePage / 8) // in the first page
	workers = max(min(workers, len(slots)/pageSlots), 1)
	return inParallel(workers, func(w int) {
		for at := w*pageSlots - before; at < len(slots); at += workers * pageSlots {
			clear(slots[max(at, 0):min(at+pageSlots, len(slots))])
		}
	})
}

// rehash moves the slots of a table to one that is at least twice as large. Each worker has a range
// between two free slots: strings of such ranges lie apart in the larger table, too.
func rehash(to, from stringhash.Slots, workers int) error {
	workers = min(workers, len(from)/cachedSlots)
	if workers < 2 {
		to.Fill(from, math.MaxUint32)
		return nil
	}
	bound := func(w int) int {
		at := len(from) / workers * w
		for at < len(from) && from[at] != 0 {
			at++
		}
		return at
	}
	end := len(from)
	for from[end-1] != 0 {
		end--
	}
	err := inParallel(workers, func(w int) { to.Fill(from[min(bound(w), end):min(bound(w+1), end)], math.MaxUint32) })
	to.Fill(from[:bound(0)], math.MaxUint32) // the range that wraps around
	to.Fill(from[min(bound(workers), end):], math.MaxUint32)
	return err
}
