package key

import (
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
	"weak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/stringhash"
)

const (
	maxStringID     = 1<<32 - 2
	unknownID       = 1<<32 - 1
	pageIDs         = 1 << 8 // ids that a worker takes at a time
	probeRows       = stringhash.BatchSize
	cachedSlots     = stringhash.CachedSlots
	seedCodes       = 16 * probeRows // codes of the base dictionary that a worker inserts at a time
	maxTranslations = 32
)

var errTooManyStrings = sqlstate.New(sqlstate.ProgramLimitExceeded, "more than 4 billion different strings in one key")

// stringIDs interns the strings of a key, for all workers. The first ids are the codes of a
// dictionary. All other strings get the next ids, with few gaps. Equal strings always have the same
// id.
type stringIDs struct {
	baseDict *column.Dict // the dictionary whose codes are the first ids; may be nil
	codes    uint32       // number of codes that baseDict and the dictionaries that extend it can have here
	expected int64        // the number of all rows, or 0 if it is unknown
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

	// growing is held for reading while a batch is looked up and inserted: see enter. It is held for
	// writing only to set some fields.
	growing sync.RWMutex
	paused  *growth // is moving the strings; may be nil
	slots   stringhash.Slots
	blocks  textBlocks
	pages   []*[pageIDs]textRef // the strings with the ids from codes on
	uuids   []*[pageIDs]UUID    // a binary table's pages where pages has nil
	taken   atomic.Int64        // pages that workers have taken; changed under mu

	seeding sharedWork // inserts the codes of latest

	mu     sync.Mutex     // guards the fields below
	latest *column.Dict   // baseDict, or a dictionary that extends it
	seeded bool           // latest does not change any more
	growth *growth        // has begun and not ended; may be nil
	rows   int64          // that were looked up, as far as workers have told
	trans  []*translation // the most recently used last
}

// translation has the id plus 2 for each code of a dictionary, or 0 until a row has that code.
// Workers fill it together.
type translation struct {
	of   weak.Pointer[column.Dict]
	size int
	once sync.Once // allocates ids
	ids  []uint32
}

func newStringIDs(baseDict *column.Dict, expected int64) *stringIDs {
	s := &stringIDs{baseDict: baseDict, latest: baseDict, expected: expected}
	if baseDict != nil {
		s.codes = uint32(baseDict.Room())
	}
	return s
}

// value returns the string with an id, as the table has it.
func (s *stringIDs) value(id uint32) string {
	if id >= s.codes {
		id -= s.codes
		if page := s.pages[id/pageIDs]; page != nil {
			return page[id%pageIDs].in(s.blocks.all())
		}
		return unsafe.String(&s.uuids[id/pageIDs][id%pageIDs][0], len(UUID{}))
	}
	if s.binary {
		return s.binaryCodes[id]
	}
	return s.latest.Value(id)
}

// values sets dst to the value of each code minus base, or to "" for a lesser code.
func (s *stringIDs) values(dst []string, codes []uint64, base uint64) {
	var ids [probeRows]uint32
	for part := range slices.Chunk(codes, len(ids)) {
		for i, code := range part {
			ids[i] = uint32(code - base) // unknownID for a lesser one
		}
		s.valuesOf(dst[:len(part)], ids[:len(part)])
		dst = dst[len(part):]
	}
}

// valuesOf sets dst to the values of up to probeRows ids, and to "" for unknownID. It sorts the ids
// by where their strings are, and then reads these in loops so short that many cache misses overlap.
func (s *stringIDs) valuesOf(dst []string, ids []uint32) {
	if s.binary {
		s.binaryValuesOf(dst, ids)
		return
	}
	var coded, paged [probeRows]uint8
	inDict, inPages := 0, 0
	for i, id := range ids {
		coded[uint8(inDict)], paged[uint8(inPages)], dst[i] = uint8(i), uint8(i), ""
		isCode, isKnown := (uint64(id)-uint64(s.codes))>>63, (uint64(id)-unknownID)>>63
		inDict, inPages = inDict+int(isCode), inPages+int(isKnown-isCode)
	}
	for _, i := range coded[:inDict] {
		dst[i] = s.latest.Value(ids[i])
	}
	if len(s.pages) > cachedSlots/pageIDs {
		for _, i := range paged[:inPages] {
			own := ids[i] - s.codes
			at := int(own % pageIDs * refBytes)
			stringhash.Prefetch(unsafe.Pointer(s.pages[own/pageIDs]), at, at)
		}
	}
	var refs [probeRows]textRef
	for _, i := range paged[:inPages] {
		own := ids[i] - s.codes
		refs[i] = s.pages[own/pageIDs][own%pageIDs]
	}
	blocks := s.blocks.all()
	for _, i := range paged[:inPages] {
		dst[i] = refs[i].in(blocks)
	}
}

func (s *stringIDs) binaryValuesOf(dst []string, ids []uint32) {
	for i, id := range ids {
		dst[i] = ""
		if id != unknownID {
			dst[i] = s.value(id)
		}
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

// hasCodesOf reports whether the codes of d are the ids of its strings. That is so for the
// dictionaries of a file that is being read, which extend each other.
func (s *stringIDs) hasCodesOf(d *column.Dict) bool {
	if s.baseDict == nil || !d.Extends(s.baseDict) && !s.baseDict.Extends(d) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.seeded && !s.complete && d.Len() > s.latest.Len() && d.Len() <= int(s.codes) {
		s.latest = d
	}
	return d.Len() <= s.latest.Len()
}

// translation returns the ids of a translation of d.
func (s *stringIDs) translation(d *column.Dict, memory *Account) ([]uint32, error) {
	t, err := s.reserveTranslation(d, memory)
	if err != nil {
		return nil, err
	}
	t.once.Do(func() { t.ids = column.MakeHuge[uint32](t.size) })
	return t.ids, nil
}

func (s *stringIDs) reserveTranslation(d *column.Dict, memory *Account) (*translation, error) {
	t := &translation{of: weak.Make(d), size: d.Len()}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.trans, func(old *translation) bool { return old.of == t.of }); i >= 0 {
		t = s.trans[i]
		s.trans = slices.Delete(s.trans, i, i+1)
	} else {
		if len(s.trans) == maxTranslations {
			memory.Free(4 * int64(s.trans[0].size))
			s.trans = slices.Delete(s.trans, 0, 1)
		}
		if err := memory.Use(4 * int64(t.size)); err != nil {
			return nil, err
		}
	}
	s.trans = append(s.trans, t)
	return t, nil
}

// seed returns when the table has the strings of the base dictionary. All workers that call it
// share the work, and the first one decides whether it is binary.
func (s *stringIDs) seed(memory *Account, binary bool) error {
	g, err := s.beginSeed(memory, binary)
	if err != nil {
		return err
	}
	s.grow(g)
	s.seeding.share(s.insertCodes)
	return nil
}

// beginSeed returns the growth that gives the table its first slots, unless that has ended.
func (s *stringIDs) beginSeed(memory *Account, binary bool) (*growth, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seeded {
		return s.growth, nil
	}
	if binary {
		if err := s.makeBinary(memory); err != nil {
			return nil, err
		}
	}
	if err := s.beginGrowth(2*int(s.known())+8*pageIDs, memory); err != nil {
		return nil, err
	}
	s.seeded = true
	s.seeding.begin((int(s.known()) + seedCodes - 1) / seedCodes)
	return s.growth, nil
}

func (s *stringIDs) insertCodes(part int) {
	lo, hi := part*seedCodes, min((part+1)*seedCodes, int(s.known()))
	var buf [probeRows]uint64
	for ; lo < hi; lo += probeRows {
		hashes := buf[:min(probeRows, hi-lo)]
		for i := range hashes {
			if str := s.value(uint32(lo + i)); s.binary && len(str) == len(UUID{}) {
				hashes[i] = kernel.HashOfUUID(uuidIn(str))
			} else {
				hashes[i] = stringhash.Of(str)
			}
		}
		s.slots.Prefetch(hashes)
		for i, h := range hashes {
			s.slots.Add(stringhash.Slot(h, uint32(lo+i)))
		}
	}
}
