package key

import (
	"errors"
	"hash/maphash"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
)

const (
	internShards = 64
	internCache  = 1 << 10
	maxStringID  = 1<<32 - 2
	unknownID    = 1<<32 - 1
	stringCost   = 72 // bytes for an interned string, besides its text
)

// stringSeed protects against hash flooding.
var stringSeed = maphash.MakeSeed()

var errTooManyStrings = errors.New("more than 4 billion different strings in one key")

// stringIDs interns the strings of a key, for all workers. The first ids are the codes of a
// dictionary. All other strings get the next ids. Equal strings always have the same id.
type stringIDs struct {
	baseDict *column.Dict // the dictionary whose codes are the first ids; may be nil
	codes    uint32       // number of codes that baseDict and the dictionaries that extend it can have here
	// If complete is true, a string without an id gets unknownID, and is not interned. No worker may be
	// using the stringIDs when this changes.
	complete bool

	seed   sync.Once // of start, before the first string that is not in latest
	shards [internShards]internShard

	mu     sync.Mutex                // guards the fields below
	latest *column.Dict              // baseDict, or a dictionary that extends it
	seeded bool                      // latest does not change any more
	trans  map[*column.Dict][]uint32 // ids for the codes of other dictionaries
}

func newStringIDs(baseDict *column.Dict) *stringIDs {
	s := &stringIDs{baseDict: baseDict, latest: baseDict}
	if baseDict != nil {
		s.codes = uint32(baseDict.Room())
	}
	return s
}

// internShard is a hash table with linear probing. A slot has the upper half of the hash of a
// string, and its id plus 1. So a table grows without a look at its strings, unlike a map.
type internShard struct {
	mu    sync.Mutex
	slots []uint64
	used  int
	strs  []string // by id
}

// add records the id of a string whose hash is h.
func (sh *internShard) add(h uint64, id uint32) {
	if sh.used++; 2*sh.used > len(sh.slots) {
		old := sh.slots
		sh.slots = make([]uint64, max(16, 2*len(old)))
		for _, slot := range old {
			if slot != 0 {
				sh.put(slot)
			}
		}
	}
	sh.put(h>>32<<32 | uint64(id+1))
}

func (sh *internShard) put(slot uint64) {
	at, mask := slot>>32, uint64(len(sh.slots)-1)
	for sh.slots[at&mask] != 0 {
		at++
	}
	sh.slots[at&mask] = slot
}

// find returns the id of str, whose hash is h, or unknownID.
func (s *stringIDs) find(sh *internShard, str string, h uint64) uint32 {
	for at, mask := h>>32, uint64(len(sh.slots)-1); sh.slots != nil && sh.slots[at&mask] != 0; at++ {
		if slot := sh.slots[at&mask]; slot>>32 == h>>32 && s.value(uint32(slot)-1) == str {
			return uint32(slot) - 1
		}
	}
	return unknownID
}

// value returns the string with an id. No worker may add strings to its shard at the same time.
func (s *stringIDs) value(id uint32) string {
	if id >= s.codes {
		id -= s.codes
		return s.shards[id%internShards].strs[id/internShards]
	}
	return s.latest.Value(id)
}

// known returns the number of codes of the base dictionary. No worker may add strings at the same
// time.
func (s *stringIDs) known() uint64 {
	if s.latest == nil {
		return 0
	}
	return uint64(s.latest.Len())
}

// extend reports whether the codes of d are the ids of its strings. While a file is read, its
// dictionaries extend each other.
func (s *stringIDs) extend(d *column.Dict) bool {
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

// start puts the strings of the base dictionary into the shards, if nobody has done it yet.
func (s *stringIDs) start(memory *Account) (err error) {
	s.seed.Do(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.seeded = true
		if err = memory.Use(stringCost * int64(s.known())); err != nil || s.latest == nil {
			return
		}
		for c := range uint32(s.latest.Len()) {
			h := maphash.String(stringSeed, s.latest.Value(c))
			s.shards[h%internShards].add(h, c)
		}
	})
	return err
}

// span returns a number that is larger than all ids. No worker may add strings at the same time.
func (s *stringIDs) span() uint64 {
	most := 0
	for i := range s.shards {
		most = max(most, len(s.shards[i].strs))
	}
	if most == 0 {
		return s.known()
	}
	return uint64(s.codes) + uint64(most)*internShards
}

// id returns the id of str, whose hash is h. A new string gets a new id, and is stored. If
// copyStrings is true, only a copy is stored. kept is the string that the id stands for.
func (s *stringIDs) id(str string, h uint64, copyStrings bool) (id uint32, kept string, isNew bool, err error) {
	sh := &s.shards[h%internShards]
	if s.complete {
		if id = s.find(sh, str, h); id != unknownID {
			str = s.value(id)
		}
		return id, str, false, nil
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if id := s.find(sh, str, h); id != unknownID {
		return id, s.value(id), false, nil
	}
	n := uint64(s.codes) + uint64(len(sh.strs))*internShards + h%internShards
	if n >= maxStringID {
		return 0, "", false, errTooManyStrings
	}
	if copyStrings {
		str = strings.Clone(str)
	}
	sh.strs = append(sh.strs, str)
	sh.add(h, uint32(n))
	return uint32(n), str, true, nil
}

// internWorker gives one worker access to a stringIDs.
type internWorker struct {
	rows, added int // plain strings so far, and strings that were new

	ids     *stringIDs
	memory  *Account
	cache   []internEntry
	buf     []uint32
	ownDict *column.Dict // the last dictionary that was translated
	own     []uint32
}

type internEntry struct {
	str string
	id  uint32
	tag uint32 // of its hash, so that other strings seldom need a look at str; 0 if it is not set
}

// numbers returns the id of each value, or nil if these are the codes of v. Rows that are NULL have
// any id. If copyStrings is true, strings must be copied to keep them.
func (w *internWorker) numbers(v *Values, null []bool, copyStrings bool) ([]uint32, error) {
	w.buf = Resize(w.buf, v.N)
	if v.Dict != nil {
		t, err := w.translation(v.Dict)
		if t == nil || err != nil {
			return nil, err
		}
		for i, c := range v.Codes(&w.buf) {
			w.buf[i] = t[c]
		}
		return w.buf, nil
	}
	if err := w.ids.start(w.memory); err != nil {
		return nil, err
	}
	if w.cache == nil {
		w.cache = make([]internEntry, internCache)
	}
	w.rows += v.N
	for i, str := range v.Str {
		if null != nil && null[i] {
			w.buf[i] = 0
			continue
		}
		h := maphash.String(stringSeed, str)
		e := &w.cache[h>>32%internCache]
		if tag := uint32(h) | 1; e.tag != tag || e.str != str {
			id, kept, err := w.intern(str, h, copyStrings)
			if err != nil {
				return nil, err
			}
			if copyStrings && id == unknownID {
				w.buf[i] = id
				continue
			}
			*e = internEntry{kept, id, tag}
		}
		w.buf[i] = e.id
	}
	return w.buf, nil
}

func (w *internWorker) intern(str string, h uint64, copyStrings bool) (id uint32, kept string, err error) {
	id, kept, isNew, err := w.ids.id(str, h, copyStrings)
	if err == nil && isNew {
		w.added++
		err = w.memory.Use(stringCost + int64(len(str)))
	}
	return id, kept, err
}

// translation returns the ids for the codes of d, or nil if they are the codes.
func (w *internWorker) translation(d *column.Dict) ([]uint32, error) {
	if w.ownDict == d {
		return w.own, nil
	}
	s := w.ids
	if s.extend(d) {
		w.ownDict, w.own = d, nil
		return nil, nil
	}
	if err := s.start(w.memory); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.trans[d]
	if t == nil {
		if err := w.memory.Use(4 * int64(d.Len())); err != nil {
			return nil, err
		}
		t = make([]uint32, d.Len())
		for c, str := range d.Strings() {
			if uint64(c) < s.known() && s.latest.Value(uint32(c)) == str {
				t[c] = uint32(c)
				continue
			}
			id, _, err := w.intern(str, maphash.String(stringSeed, str), false)
			if err != nil {
				return nil, err
			}
			t[c] = id
		}
		if s.trans == nil {
			s.trans = map[*column.Dict][]uint32{}
		}
		s.trans[d] = t
	}
	w.ownDict, w.own = d, t
	return t, nil
}
