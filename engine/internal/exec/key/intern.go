package key

import (
	"hash/maphash"
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
	"weak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	maxStringID = 1<<32 - 2
	unknownID   = 1<<32 - 1
	pageIDs     = 1 << 8 // ids that a worker takes at a time
	// probeRows is the number of strings whose cache misses overlap. What they load stays in the
	// cache until it is used.
	probeRows       = 1 << 8
	cachedSlots     = 1 << 15 // a table of up to this number of slots needs no prefetching
	maxTranslations = 32
)

// stringSeed protects against hash flooding.
var stringSeed = maphash.MakeSeed()

var errTooManyStrings = sqlstate.New(sqlstate.ProgramLimitExceeded, "more than 4 billion different strings in one key")

// stringIDs interns the strings of a key, for all workers. The first ids are the codes of a
// dictionary. All other strings get the next ids, with few gaps. Equal strings always have the same
// id.
type stringIDs struct {
	baseDict *column.Dict // the dictionary whose codes are the first ids; may be nil
	codes    uint32       // number of codes that baseDict and the dictionaries that extend it can have here
	// If complete is true, a string without an id gets unknownID, and is not interned. No worker
	// may be using the stringIDs when this changes.
	complete bool
	// full has the same effect. It is set under growing, when there is no memory for more strings.
	full   atomic.Bool
	filter bloomFilter // of all strings, once it is full; guarded by growing, and may be nil
	// These are set when the table is seeded: see uuids.go.
	binary      bool
	binaryCodes []string // the binary forms of the base dictionary's strings

	textSieve, binarySieve sharedSieve // once it is complete

	// growing is held for reading while a batch is looked up and inserted, and for writing to
	// replace slots and pages.
	growing sync.RWMutex
	// slots is a hash table with linear probing, which workers fill by compare-and-swap. A slot has
	// the upper half of the hash of a string, and its id plus 1. So the table grows without a look
	// at its strings.
	slots []uint64
	pages []*[pageIDs]string // the strings with the ids from codes on
	uuids []*[pageIDs]UUID   // a binary table's pages where pages has nil
	taken atomic.Int64       // pages that workers have taken; changed under mu

	workers  atomic.Int32   // the number of calls of seed
	nextCode atomic.Int64   // the first code of latest that no worker has begun to insert
	seeding  sync.WaitGroup // counts the codes that are not inserted yet

	mu         sync.Mutex   // guards the fields below
	latest     *column.Dict // baseDict, or a dictionary that extends it
	seeded     bool         // latest does not change any more
	spare      []string     // memory for more pages
	spareUUIDs []UUID
	trans      []translation // the most recently used last
}

// translation has the id plus 2 for each code of a dictionary, or 0 until a row has that code.
// Workers fill it together.
type translation struct {
	of  weak.Pointer[column.Dict]
	ids []uint32
}

func newStringIDs(baseDict *column.Dict) *stringIDs {
	s := &stringIDs{baseDict: baseDict, latest: baseDict}
	if baseDict != nil {
		s.codes = uint32(baseDict.Room())
	}
	return s
}

// hashString returns a hash in the upper half of a word.
func hashString(str string) uint64 { return maphash.Comparable(stringSeed, str) >> 32 << 32 }

// home returns the first slot for a hash. Slots are in the order of their hashes, so that a table
// is copied to a larger one sequentially.
func home(slots []uint64, h uint64) int {
	at, _ := bits.Mul64(h, uint64(len(slots)))
	return int(at)
}

// probe returns the first slot from at on that is free or has the hash h, and its place.
func probe(slots []uint64, at int, h uint64) (slot uint64, _ int) {
	for ; ; at++ {
		if uint(at) >= uint(len(slots)) {
			at = 0
		}
		if slot = atomic.LoadUint64(&slots[at]); (slot^h)>>32 == 0 || slot == 0 {
			return slot, at
		}
	}
}

// probeAll sets found to the slots that probe returns from the homes of up to probeRows hashes. It
// goes on by one slot in each round, so that cache misses overlap and no branch is mispredicted.
func probeAll(found, slots, hashes []uint64) {
	for k, h := range hashes {
		found[k] = atomic.LoadUint64(&slots[home(slots, h)])
	}
	var open [probeRows]uint8
	n := 0
	for k, h := range hashes {
		open[uint8(n)] = uint8(k)
		n += isOther(found[k], h)
	}
	for step := 1; n > 0; step++ {
		n = probeNext(found, slots, hashes, open[:n], step)
	}
}

// probeNext is a round of probeAll. It keeps the hashes in open that need another one, and returns
// their number.
func probeNext(found, slots, hashes []uint64, open []uint8, step int) (n int) {
	for _, k := range open {
		h := hashes[k]
		at := home(slots, h) + step
		if at >= len(slots) {
			at -= len(slots)
		}
		slot := atomic.LoadUint64(&slots[at])
		found[k], open[n] = slot, k
		n += isOther(slot, h)
	}
	return n
}

// isOther returns 1 if a slot is taken by another hash than h, and else 0.
func isOther(slot, h uint64) int {
	return int((-((slot ^ h) >> 32) & -uint64(uint32(slot))) >> 63)
}

// prefetch loads the first slots of hashes. Its loop is so short that many cache misses overlap.
func prefetch(slots, hashes []uint64) {
	if len(slots) > cachedSlots {
		for _, h := range hashes {
			atomic.LoadUint64(&slots[home(slots, h)])
		}
	}
}

// value returns the string with an id, as the table has it.
func (s *stringIDs) value(id uint32) string {
	if id >= s.codes {
		id -= s.codes
		if page := s.pages[id/pageIDs]; page != nil {
			return page[id%pageIDs]
		}
		return unsafe.String(&s.uuids[id/pageIDs][id%pageIDs][0], len(UUID{}))
	}
	if s.binary {
		return s.binaryCodes[id]
	}
	return s.latest.Value(id)
}

// values sets dst to the value of each code minus base, or to "" for a lesser code. It first finds
// their places, and then reads these in a loop so short that many cache misses overlap.
func (s *stringIDs) values(dst []string, codes []uint64, base uint64) {
	var places [256]*string
	for part := range slices.Chunk(codes, len(places)) {
		for i, code := range part {
			id := uint32(code - base)
			switch own := id - s.codes; {
			case code < base:
				dst[i], places[i] = "", &dst[i]
			case id >= s.codes && s.pages[own/pageIDs] != nil:
				places[i] = &s.pages[own/pageIDs][own%pageIDs]
			default:
				dst[i], places[i] = s.value(id), &dst[i]
			}
		}
		for i, place := range places[:len(part)] {
			dst[i] = *place
		}
		dst = dst[len(part):]
	}
}

// known returns the number of codes of the base dictionary. No worker may add strings at the same
// time.
func (s *stringIDs) known() uint64 {
	if s.latest == nil {
		return 0
	}
	return uint64(s.latest.Len())
}

// span returns a number that is larger than all ids. No worker may add strings at the same time.
func (s *stringIDs) span() uint64 {
	if s.taken.Load() == 0 {
		return s.known()
	}
	return s.issued()
}

// issued returns the first id that is neither reserved for codes nor taken by a worker.
func (s *stringIDs) issued() uint64 { return uint64(s.codes) + uint64(s.taken.Load())*pageIDs }

// translation returns the ids of a translation of d, or nil if the codes of d are the ids of its
// strings. That is so for the dictionaries of a file that is being read, which extend each other.
func (s *stringIDs) translation(d *column.Dict, memory *Account) ([]uint32, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.baseDict != nil && (d.Extends(s.baseDict) || s.baseDict.Extends(d)) {
		if !s.seeded && !s.complete && d.Len() > s.latest.Len() && d.Len() <= int(s.codes) {
			s.latest = d
		}
		if d.Len() <= s.latest.Len() {
			return nil, nil
		}
	}
	t := translation{of: weak.Make(d)}
	if i := slices.IndexFunc(s.trans, func(old translation) bool { return old.of == t.of }); i >= 0 {
		t = s.trans[i]
		s.trans = slices.Delete(s.trans, i, i+1)
	} else {
		if len(s.trans) == maxTranslations {
			memory.Free(4 * int64(len(s.trans[0].ids)))
			s.trans = slices.Delete(s.trans, 0, 1)
		}
		if err := memory.Use(4 * int64(d.Len())); err != nil {
			return nil, err
		}
		t.ids = column.MakeHuge[uint32](d.Len())
	}
	s.trans = append(s.trans, t)
	return t.ids, nil
}

// seed returns when the table has the strings of the base dictionary. All workers that call it
// share the work, and the first one decides whether it is binary.
func (s *stringIDs) seed(memory *Account, binary bool) error {
	s.workers.Add(1)
	if err := s.beginSeed(memory, binary); err != nil {
		return err
	}
	for n := int(s.known()); ; {
		hi := int(s.nextCode.Add(16 * probeRows))
		lo := hi - 16*probeRows
		if lo >= n {
			s.seeding.Wait()
			return nil
		}
		s.insertCodes(lo, min(hi, n))
	}
}

func (s *stringIDs) beginSeed(memory *Account, binary bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seeded {
		return nil
	}
	if binary {
		if err := s.makeBinary(memory); err != nil {
			return err
		}
	}
	if err := s.resize(2*int(s.known())+8*pageIDs, memory); err != nil {
		return err
	}
	s.seeded = true
	s.seeding.Add(int(s.known()))
	return nil
}

func (s *stringIDs) insertCodes(lo, hi int) {
	defer s.seeding.Add(lo - hi)
	var buf [probeRows]uint64
	for ; lo < hi; lo += probeRows {
		hashes := buf[:min(probeRows, hi-lo)]
		for i := range hashes {
			if str := s.value(uint32(lo + i)); s.binary && len(str) == len(UUID{}) {
				hashes[i] = kernel.HashOfUUID(uuidIn(str))
			} else {
				hashes[i] = hashString(str)
			}
		}
		prefetch(s.slots, hashes)
		for i, h := range hashes {
			at := home(s.slots, h)
			for atomic.LoadUint64(&s.slots[at]) != 0 || !atomic.CompareAndSwapUint64(&s.slots[at], 0, h|uint64(lo+i+1)) {
				if at++; at == len(s.slots) {
					at = 0
				}
			}
		}
	}
}

// takePage returns the first of pageIDs ids that no string has, and makes room for them in the
// table. The caller must not hold growing.
func (s *stringIDs) takePage(memory *Account, ofUUIDs bool) (uint32, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first, taken := s.issued(), int(s.taken.Load())
	if first+pageIDs > maxStringID {
		return 0, errTooManyStrings
	}
	if n := len(s.slots); int(s.known())+(taken+1)*pageIDs > n/3*2 {
		if err := s.resize(max(2*n, min(4*n, 1<<21)), memory); err != nil {
			return 0, err
		}
	}
	var err error
	if ofUUIDs {
		s.uuids[taken], err = newPage(&s.spareUUIDs, taken, memory)
	} else {
		s.pages[taken], err = newPage(&s.spare, taken, memory)
	}
	if err != nil {
		return 0, err
	}
	s.taken.Add(1)
	return uint32(first), nil
}

// newPage cuts a page from spare, which it fills according to the number of pages so far.
func newPage[T string | UUID](spare *[]T, taken int, memory *Account) (*[pageIDs]T, error) {
	if len(*spare) == 0 {
		n := min(taken/2+1, 1<<12) * pageIDs
		if err := memory.Use(16 * int64(n)); err != nil {
			return nil, err
		}
		*spare = column.MakeHuge[T](n)
	}
	page := (*[pageIDs]T)(*spare)
	*spare = (*spare)[pageIDs:]
	return page, nil
}

// resize moves the strings to a table of n slots.
func (s *stringIDs) resize(n int, memory *Account) error {
	if err := memory.Use(8 * int64(n-len(s.slots))); err != nil {
		return err
	}
	slots, pages := column.MakeHuge[uint64](n), make([]*[pageIDs]string, n/pageIDs)
	s.growing.Lock()
	defer s.growing.Unlock()
	if err := rehash(slots, s.slots, int(s.workers.Load())); err != nil {
		return err
	}
	copy(pages, s.pages)
	s.slots, s.pages = slots, pages
	if s.binary {
		s.uuids = append(s.uuids, make([]*[pageIDs]UUID, len(pages)-len(s.uuids))...)
	}
	return nil
}

// rehash moves the slots of a table to one that is at least twice as large. All workers wait for
// that, so it takes as many goroutines. Each has a range between two free slots: strings of such
// ranges lie apart in the larger table, too.
func rehash(to, from []uint64, workers int) error {
	workers = min(workers, len(from)/cachedSlots)
	if workers < 2 {
		moveSlots(to, from)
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
	var g task.Group
	for w := range workers {
		g.Go(func() error {
			moveSlots(to, from[min(bound(w), end):min(bound(w+1), end)])
			return nil
		})
	}
	err := g.Wait()
	moveSlots(to, from[:bound(0)]) // the range that wraps around
	moveSlots(to, from[min(bound(workers), end):])
	return err
}

func moveSlots(to, from []uint64) {
	for _, slot := range from {
		if slot == 0 {
			continue
		}
		at := home(to, slot>>32<<32)
		for to[at] != 0 {
			if at++; at == len(to) {
				at = 0
			}
		}
		to[at] = slot
	}
}
