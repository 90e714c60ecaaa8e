package key

import (
	"math"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/stringhash"
	"github.com/eau2db/eau2/internal/system/uninit"
)

const hugePageSlots = uninit.HugePage / 8

// largeSlots is the number of slots up to which a table grows fourfold. Only tests change it.
var largeSlots = 1 << 19

// takePage gets more ids. The table may grow meanwhile.
func (w *internWorker) takePage() (err error) {
	w.ids.growing.RUnlock()
	defer w.ids.enter()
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
	for w.next == w.end && err == nil {
		var g *growth
		g, err = w.ids.addPage(w, refs, uuids)
		w.ids.grow(g)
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

// addPage gives w the ids of a new page, which has either refs or uuids. Or it returns a growth
// that w must take part in first: as the first to find the table crowded, or because it is full.
func (s *stringIDs) addPage(w *internWorker, refs *[pageIDs]textRef, uuids *[pageIDs]UUID) (*growth, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rows, w.told = s.rows+int64(w.rows-w.told), w.rows
	first, taken := s.issued(), int(s.taken.Load())
	if first+pageIDs > maxStringID {
		return nil, errTooManyStrings
	}
	used := int(s.known()) + (taken+1)*pageIDs
	if s.growth == nil && used > len(s.slots)/3*2 {
		err := s.beginGrowth(s.nextSlots(w.memory.spare()), w.account())
		return s.growth, err
	}
	if used > len(s.slots)/8*7 {
		return s.growth, nil
	}
	s.pages[taken] = refs
	if uuids != nil {
		s.uuids[taken] = uuids
	}
	s.taken.Add(1)
	w.next, w.end = uint32(first), uint32(first)+pageIDs
	return nil, nil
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

// growth is the move of a table to more slots. Workers share its steps, and hold no lock meanwhile.
// While the new slots are allocated and cleared, the others go on with the old ones. While the
// strings move, each worker that needs the table helps.
type growth struct {
	size     int
	from, to stringhash.Slots
	pages    []*[pageIDs]textRef
	uuids    []*[pageIDs]UUID

	allocate, pause, finish sync.Once
	clearing, moving        sharedWork
}

// sharedWork is some parts of work, which any number of goroutines share.
type sharedWork struct {
	parts int
	next  atomic.Int64
	left  sync.WaitGroup
}

func (w *sharedWork) begin(parts int) {
	w.parts = parts
	w.left.Add(parts)
}

// share calls do for the parts that no other goroutine has taken, and returns when all are done.
func (w *sharedWork) share(do func(part int)) {
	for part := int(w.next.Add(1)) - 1; part < w.parts; part = int(w.next.Add(1)) - 1 {
		func() {
			defer w.left.Done()
			do(part)
		}()
	}
	w.left.Wait()
}

// beginGrowth reserves the memory for a table of n slots, and sets s.growth. The caller holds mu.
func (s *stringIDs) beginGrowth(n int, memory *Account) error {
	err := memory.Use(8 * int64(n-len(s.slots)))
	if err == nil {
		s.growth = &growth{size: n, from: s.slots}
	}
	return err
}

// enter holds growing for reading, once no strings are moving.
func (s *stringIDs) enter() {
	s.growing.RLock()
	for s.paused != nil {
		g := s.paused
		s.growing.RUnlock()
		s.grow(g)
		s.growing.RLock()
	}
}

// grow takes part in g, which may be nil, until it has ended. The caller holds no lock.
func (s *stringIDs) grow(g *growth) {
	if g == nil {
		return
	}
	g.allocate.Do(func() {
		g.to, g.pages = uninit.Make[uint64](g.size), make([]*[pageIDs]textRef, g.size/pageIDs)
		if s.binary {
			g.uuids = make([]*[pageIDs]UUID, len(g.pages))
		}
		g.clearing.begin(g.size/hugePageSlots + 2)
		g.moving.begin((len(g.from) - 1) / cachedSlots)
	})
	g.clearing.share(g.clearPage)
	g.pause.Do(func() {
		s.growing.Lock()
		defer s.growing.Unlock()
		s.paused = g
	})
	g.moving.share(g.move)
	g.finish.Do(func() {
		defer s.finishGrowth(g)
		g.to.Fill(g.from[g.startOf(g.moving.parts):], math.MaxUint32)
	})
}

func (s *stringIDs) finishGrowth(g *growth) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.growing.Lock()
	defer s.growing.Unlock()
	copy(g.pages, s.pages)
	copy(g.uuids, s.uuids)
	s.slots, s.pages, s.uuids = g.to, g.pages, g.uuids
	s.growth, s.paused = nil, nil
}

// clearPage clears the new slots in one huge page, so that no two workers fault in the same one.
func (g *growth) clearPage(page int) {
	before := int(uintptr(unsafe.Pointer(&g.to[0])) % uninit.HugePage / 8) // in the first page
	at := min(page*hugePageSlots-before, g.size)
	clear(g.to[max(at, 0):min(at+hugePageSlots, g.size)])
}

// move moves the strings of a part. Parts end at free slots, so their strings lie apart in the
// larger table, too. Only the first part and the slots after the last may wrap around.
func (g *growth) move(part int) { g.to.Fill(g.from[g.startOf(part):g.startOf(part+1)], math.MaxUint32) }

// startOf returns the first old slot of a part.
func (g *growth) startOf(part int) int {
	at := part * cachedSlots
	for at > 0 && g.from[at] != 0 {
		at--
	}
	return at
}
