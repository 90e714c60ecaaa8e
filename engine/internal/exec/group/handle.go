package group

import (
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A string handle is a word that stands for a string. It is 0 for no string, or the code in the
// base dictionary of the operand plus 1. With the pooled bit, it has a store and the number of a
// string in the pool of this store. With the nestedRow bit, which only the entries of a LIST have,
// it has a store and a row of its nestedValues.
const (
	pooled     = 1 << 63
	nestedRow  = 1 << 62
	storeShift = 40
)

func codeHandle(c uint32) uint64 { return uint64(c) + 1 }

func handleCode(h uint64) uint32 { return uint32(h - 1) }

// baseDict is the base dictionary of an operand, the first that any worker sees.
type baseDict struct {
	atomic.Pointer[column.Dict]
	rows   atomic.Int64 // see isMuchUsed
	hashed sync.Once
	hashes []uint64 // the hash of each code, for sketches
}

// isMuchUsed counts some rows with codes of d. It reports whether all workers have had enough of
// them to pay for work on each of its strings.
func (d *baseDict) isMuchUsed(rows int) bool {
	enough := 4 * int64(d.Load().Len())
	return d.rows.Load() > enough || d.rows.Add(int64(rows)) > enough
}

// stringHandles makes and reads the handles of one store for the strings of one operand.
type stringHandles struct {
	baseDict *baseDict
	store    int
	pool     [][]string // blocks of poolStrings strings, so that growing copies nothing
	loaded   byte       // keeps the compiler from dropping the loads of prefetch
	memory   *key.Account
	nested   nestedValues
}

// isBaseDict reports whether d is the base dictionary. If there is none, d becomes it.
func (s *stringHandles) isBaseDict(d *column.Dict) bool {
	if d == nil {
		return false
	}
	if h := s.baseDict.Load(); h != nil {
		return h == d
	}
	s.baseDict.CompareAndSwap(nil, d)
	return s.baseDict.Load() == d
}

// keep returns a new handle for str.
func (s *stringHandles) keep(str string) (uint64, error) {
	if err := s.memory.Use(16 + int64(len(str))); err != nil {
		return 0, err
	}
	if len(s.pool) == 0 {
		s.pool = append(s.pool, nil) // grows, since there may be few strings
	} else if len(s.pool[len(s.pool)-1]) == poolStrings {
		s.pool = append(s.pool, make([]string, 0, poolStrings))
	}
	last := len(s.pool) - 1
	s.pool[last] = append(s.pool[last], str)
	return pooled | uint64(s.store)<<storeShift | uint64(last*poolStrings+len(s.pool[last])-1), nil
}

const poolStrings = 1 << 11

// at returns the place of the string with a pooled handle.
func (s *stringHandles) at(h uint64) *string {
	return &s.pool[h&(1<<storeShift-1)/poolStrings][h%poolStrings]
}

// ownString returns a string of an operand, or a copy if it is borrowed.
func (w *Worker) ownString(operand int, str string) string {
	if !w.operands[operand].Borrowed {
		return str
	}
	return strings.Clone(str)
}

// replace returns a handle for str. It takes the place of old, which is 0 or has no other user.
func (s *stringHandles) replace(old uint64, str string) (uint64, error) {
	if old&pooled == 0 {
		return s.keep(str)
	}
	kept := s.at(old)
	s.memory.Free(int64(len(*kept)))
	*kept = str
	return old, s.memory.Use(int64(len(str)))
}

// value returns the string of a handle from this store.
func (s *stringHandles) value(h uint64) string {
	if h&pooled == 0 {
		return s.baseDict.Load().Value(handleCode(h))
	}
	return *s.at(h)
}

// prefetch loads the pooled strings with the handles p[o]. Its loop is so short that many cache
// misses overlap.
func (s *stringHandles) prefetch(p []uint64, off []uint32) {
	if len(s.pool) <= 1 { // one block fits in the CPU cache
		return
	}
	sum := byte(0)
	for _, o := range off {
		if h := p[o]; h&pooled != 0 {
			if str := *s.at(h); str != "" {
				sum += str[0]
			}
		}
	}
	s.loaded = sum
}

// prefetchPlaces is prefetch for some rows whose strings will be replaced, and not read.
func (s *stringHandles) prefetchPlaces(p []uint64, off []uint32, rows []int32) {
	sum := 0
	for i := 0; i < len(rows) && len(s.pool) > 1; i++ {
		if h := p[off[rows[i]]]; h&pooled != 0 {
			sum += len(*s.at(h))
		}
	}
	s.loaded = byte(sum)
}

// handles returns the handles of all values.
func (s *stringHandles) handles(v *key.Values, w *Worker, operand int) ([]uint64, error) {
	w.wordBuf = key.Resize(w.wordBuf, v.N)
	if s.isBaseDict(v.Dict) {
		for i, c := range v.Codes(&w.codeBuf) {
			w.wordBuf[i] = codeHandle(c)
		}
		return w.wordBuf, nil
	}
	texts, copied := v.Texts(&w.strBuf), ""
	if v.Form == key.Text && w.operands[operand].Borrowed {
		copied = strings.Join(texts, "")
		if len(texts) == 1 {
			copied = strings.Clone(copied)
		}
	}
	for i, str := range texts {
		if copied != "" {
			str, copied = copied[:len(str)], copied[len(str):]
		}
		h, err := s.keep(str)
		if err != nil {
			return nil, err
		}
		w.wordBuf[i] = h
	}
	return w.wordBuf, nil
}

// text returns the string of a handle from any store, which must not change at the same time.
func (a *Aggregation) text(operand int, h uint64) string {
	if h&pooled == 0 {
		return a.baseDicts[operand].Load().Value(handleCode(h))
	}
	return *a.stores[h&^pooled>>storeShift].strs[operand].at(h)
}

// textsOf returns the strings of handles, with "" for 0. They are valid until the next call. Its
// loops are so short that many cache misses overlap.
func (r *reader) textsOf(operand int, handles []uint64) []string {
	r.texts, r.places = key.Resize(r.texts, len(handles)), key.Resize(r.places, len(handles))
	texts, places, dict := r.texts, r.places, r.a.baseDicts[operand].Load()
	for i, h := range handles {
		switch {
		case h&pooled != 0:
			places[i] = r.a.stores[h&^pooled>>storeShift].strs[operand].at(h)
		case h == 0:
			texts[i], places[i] = "", &texts[i]
		case h&nestedRow != 0:
			kept := &r.a.kept[operand]
			texts[i], places[i] = r.nested.format(kept.all, kept.row(h)), &texts[i]
		default:
			texts[i], places[i] = dict.Value(handleCode(h)), &texts[i]
		}
	}
	for i, place := range places {
		texts[i] = *place
	}
	vector.Prefetch(texts)
	return texts
}
