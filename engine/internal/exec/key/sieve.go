package key

import (
	"math"
	"sync"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

const (
	maxSieveStrings = 1 << 20
	minSieveMisses  = 1 << 12
	sievePause      = 32 // batches without the sieve after one that it has hardly reduced
)

// sharedSieve has the strings of a complete table in one form, as texts or as binary strings.
type sharedSieve struct {
	once  sync.Once
	sieve *vector.Sieve // nil if memory has refused it
}

// sieve returns the sieve for the next batch, or nil. It is made once a worker has looked up as
// many strings in vain as the table has, so a join whose rows all match pays nothing.
func (w *internWorker) sieve(binary bool) *vector.Sieve {
	s := w.ids
	if !s.complete || s.span() > maxSieveStrings || w.misses < max(int(s.span()), minSieveMisses) {
		return nil
	}
	if w.sievePause > 0 {
		w.sievePause--
		return nil
	}
	shared := &s.textSieve
	if binary {
		shared = &s.binarySieve
	}
	shared.once.Do(func() {
		if w.memory.Use(vector.SieveBytes(int(s.span()))) == nil {
			shared.sieve = s.newSieve(binary)
		}
	})
	return shared.sieve
}

// newSieve returns the sieve of all strings in one form.
func (s *stringIDs) newSieve(binary bool) *vector.Sieve {
	sieve := vector.NewSieve(int(s.span()))
	var other []byte
	for id := range s.span() {
		if id >= s.known() && id < uint64(s.codes) {
			continue
		}
		str := s.value(uint32(id))
		if binary != s.binary {
			other = appendOther(other[:0], str, s.binary)
			str = stringOf(other)
		}
		sieve.Add(vector.Fingerprint(str))
	}
	return &sieve
}

// sift returns the rows whose strings may have an id, and gives the others unknownID.
func (w *internWorker) sift(strs []string, rows []int32) []int32 {
	shared := w.sieve(false)
	if shared == nil {
		return rows
	}
	sieve, ids, n := *shared, w.buf, uint64(0)
	for _, i := range rows {
		ids[i], rows[n] = unknownID, i
		n += sieve.Passes(vector.Fingerprint(strs[i]))
	}
	return w.sifted(rows[:n], len(rows))
}

// siftUUIDs is sift for all rows of the form UUIDs.
func (w *internWorker) siftUUIDs(uuids []UUID) []int32 {
	var memory [vector.Size / 64]uint64
	passing, shared := Resize(memory[:], (len(uuids)+63)/64), w.sieve(true)
	for i := range passing {
		some := uuids[64*i : min(64*i+64, len(uuids))]
		passing[i] = math.MaxUint64 >> (64 - len(some))
		if shared != nil {
			passing[i] = shared.PassingUUIDs(some)
		}
	}
	w.some = Resize(w.some, 64*len(passing)+kernel.RowsSlack)
	rows := w.some[:kernel.Rows(w.some, passing)]
	if shared == nil {
		return rows
	}
	kernel.Affine32(w.buf, w.buf, 0, unknownID)
	return w.sifted(rows, len(uuids))
}

// sifted returns the rows that the sieve has kept of some, and pauses it if they are many.
func (w *internWorker) sifted(kept []int32, of int) []int32 {
	if len(kept) > of/3 {
		w.sievePause = sievePause
	}
	return kept
}
