package column

import (
	"slices"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/eau2db/eau2/internal/stringhash"
)

// Limits of a dictionary. Beyond them, strings are stored plain.
const (
	maxDictStrings = 1 << 20  // strings
	maxDictText    = 64 << 20 // bytes of all strings
	maxDictString  = 1 << 10  // bytes of one string; a chunk with a longer one is stored plain

	// firstCheck is the number of strings at which a DictBuilder first checks whether the
	// dictionary pays off. The next checks are at twice as many each.
	firstCheck = 1 << 18
)

// checkFractions holds a limit for each of the first checks. A check looks at the rows since the
// dictionary had half as many strings. If a greater fraction of them brought a new string, strings
// hardly repeat, and the dictionary accepts no more.
var checkFractions = []float64{3. / 4, 1. / 2}

// DictBuilder builds the dictionary of one column while any number of Builders and goroutines make
// its chunks. Codes are given in the order in which strings are first seen, and never change. The
// dictionary accepts no more strings when it is full, or when most rows bring new strings so that
// it does not pay off. Chunks that need other strings are then stored plain.
//
// Builders look strings up in the shared table without a lock. They take the lock only for strings
// that they do not find there, once for a whole batch. A large table grows without the lock.
type DictBuilder struct {
	id        *byte // see Dict.from
	limit     int   // strings
	textLimit int   // bytes of all strings
	full      atomic.Bool
	noTimes   atomic.Bool // a chunk has strings, and not the numbers of times
	trial     dictTrial
	grow      func(bytes int64) error // reserves memory; nil if there is no limit

	mu        sync.Mutex
	table     dictTable
	rows      int64     // rows that Builders have reported
	nextCheck int       // number of strings at which the next check is made
	checkRows int64     // rows when the dictionary had half of nextCheck strings
	checks    []float64 // limits of the checks to come
	used      bool      // a chunk has codes
	unindexed bool      // the slots are empty: see Seed and dictEncoder.newCodes
	enlarging bool      // makeRoom is copying the table
	enlarged  sync.Cond // it has finished
	seedRanks []uint32  // the sort ranks of the strings given to Seed; may be nil

	// The first strings came from origin, where they have these ranks.
	origin      weak.Pointer[Dict]
	originRanks []uint32
}

// NewDictBuilder returns a DictBuilder that takes up to limit strings, or about a million if limit
// is 0.
func NewDictBuilder(limit int) *DictBuilder {
	if limit <= 0 || limit > maxDictStrings {
		limit = maxDictStrings
	}
	d := &DictBuilder{
		id: new(byte), limit: limit, textLimit: maxDictText, table: newDictTable(),
		nextCheck: firstCheck, checks: checkFractions,
	}
	d.enlarged.L = &d.mu
	return d
}

// Ask makes d call grow before it takes more memory. If grow returns an error, the dictionary
// accepts no more strings. Call Ask before any string is added.
func (d *DictBuilder) Ask(grow func(bytes int64) error) { d.grow = grow }

// Code returns the code of s. A new string gets a new code; ok is false if the dictionary does not
// accept it.
func (d *DictBuilder) Code(s string) (code uint32, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.used = true
	d.makeRoom(1, min(len(s), maxDictString))
	code, _, ok = d.code(s, stringhash.Of(s))
	return code, ok
}

// code does the work of Code while the caller holds the lock. added reports whether s was new.
func (d *DictBuilder) code(s string, hash uint64) (code uint32, added, ok bool) {
	if d.unindexed && !d.index() {
		return 0, false, false
	}
	if code, ok = d.table.find(s, hash); ok {
		return code, false, true
	}
	if !d.accepts(s) {
		return 0, false, false
	}
	if d.table.size() == trialStrings && trialStrings > plainFraction*float64(d.rows-batchRows) {
		d.trial.on.Store(true)
	}
	if d.mustEnlarge() {
		d.table.slots = d.table.enlarged()
	}
	return d.table.add(s, hash), true, true
}

// accepts reports whether a new string may be added, which the caller then must do.
func (d *DictBuilder) accepts(s string) bool {
	n := d.table.size()
	if len(s) > maxDictString || d.full.Load() {
		return false
	}
	isLarge := n >= d.limit || len(d.table.text)+len(s) > d.textLimit
	if isLarge || n == d.nextCheck && !d.pays() || !d.room(len(s)) {
		d.full.Store(true)
		return false
	}
	if n == d.nextCheck/2 {
		d.checkRows = d.rows
	}
	return true
}

// room reserves the memory that the table needs for one more string of n bytes, and reports
// whether it may take it.
func (d *DictBuilder) room(n int) bool {
	if d.grow == nil {
		return true
	}
	more := 0
	if d.mustEnlarge() {
		more = slotBytes * d.table.nextSlots()
	}
	if c := cap(d.table.text); len(d.table.text)+n >= c {
		more += c + n + textPadding
	}
	return more == 0 || d.grow(int64(more)) == nil
}

// mustEnlarge reports whether the next string needs more slots at once.
func (d *DictBuilder) mustEnlarge() bool { return !d.enlarging && !d.unindexed && d.table.isCrowded(1) }

// pays checks, at nextCheck strings, whether the dictionary should accept more.
func (d *DictBuilder) pays() bool {
	if len(d.checks) > 0 {
		if float64(d.nextCheck/2) > d.checks[0]*float64(d.rows-d.checkRows) {
			return false
		}
		d.checks = d.checks[1:]
	}
	d.nextCheck *= 2
	return true
}

// view returns a copy of the table, for look-ups without the lock.
func (d *DictBuilder) view() dictTable {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.table
}

// Len returns the number of strings so far.
func (d *DictBuilder) Len() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.table.size()
}

// Dict returns the dictionary of all strings so far, or nil if no chunk has codes. Chunks that are
// made later may have other codes, too.
func (d *DictBuilder) Dict() *Dict {
	dict := d.dict(exact, exact)
	d.mu.Lock()
	defer d.mu.Unlock()
	if dict != nil && !dict.ranked && len(d.originRanks) == dict.n {
		dict.rank = denseRanks(d.originRanks)
		dict.ranked = dict.rank != nil
	}
	return dict
}

func (d *DictBuilder) dict(off func([]int32) []int32, text func([]byte) []byte) *Dict {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.used || d.table.size() == 0 {
		return nil
	}
	dict := newTextDict(off(d.table.off), text(d.table.text))
	dict.from = d.id
	if len(d.seedRanks) == dict.n {
		dict.rank, dict.ranked = d.seedRanks, true
	}
	return dict
}

// Partial returns Dict for chunks that are used before all are made. It guesses how many strings
// are still to come: many, if more than every eighth row has brought one.
func (d *DictBuilder) Partial() *Dict {
	dict := d.dict(slices.Clip, slices.Clip) // the table is only appended to
	if dict != nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		dict.more = dict.n/8 + 16
		if 8*int64(dict.n) > d.rows {
			dict.more = dict.n
		}
		dict.more = min(dict.more, d.limit-dict.n)
	}
	return dict
}

// exact returns s, or a copy if much of its capacity is unused.
func exact[T any](s []T) []T {
	if cap(s)-len(s) > len(s)/16 {
		return append(make([]T, 0, len(s)), s...)
	}
	return s
}
