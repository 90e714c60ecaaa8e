package group

import (
	"math/bits"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// table is a hash table of records, by packed key. The records are one after the other, in the
// order in which they were made.
type table struct {
	words  int // of a key
	stride int // of a record
	recs   []uint64
	// An entry of index has the number of a record plus 1 in the bits that number the entries, and
	// part of its hash in the others. It is 0 if it is free.
	index  []uint32
	count  int
	hashes []uint64
	memory *key.Account
}

const (
	minIndex    = 1 << 10
	cachedIndex = 1 << 16 // an index of up to so many entries needs no prefetching
	findRows    = 1 << 8  // keys whose cache misses overlap
)

// tag returns the bits of a hash that choose neither the partition nor the place in a small index.
func tag(h uint64) uint32 { return uint32(h >> (partitionTop - 32)) }

// bytes returns the memory of the records and their index.
func (t *table) bytes() int64 { return 8*int64(cap(t.recs)) + 4*int64(cap(t.index)) }

// reserve makes room for n more records.
func (t *table) reserve(n int) error {
	n += t.count
	if need := n * t.stride; need > cap(t.recs) {
		c := max(need, 2*cap(t.recs))
		if err := t.memory.Use(8 * int64(c-cap(t.recs))); err != nil {
			return err
		}
		t.recs = append(column.MakeHuge[uint64](c)[:0], t.recs...)
	}
	if 2*n <= len(t.index) {
		return nil
	}
	size := max(minIndex, 1<<bits.Len(uint(3*n-1)))
	if err := t.memory.Use(4 * int64(size-len(t.index))); err != nil {
		return err
	}
	t.index = column.MakeHuge[uint32](size)
	mask := uint32(size - 1)
	for lo := 0; lo < t.count; lo += findRows {
		t.hashes = hashRecords(t.hashes, t.recs[lo*t.stride:min(lo+findRows, t.count)*t.stride], t.words, t.stride)
		t.prefetchIndex(t.hashes)
		for i, h := range t.hashes {
			p := uint32(h) & mask
			for t.index[p] != 0 {
				p = (p + 1) & mask
			}
			t.index[p] = tag(h)&^mask | uint32(lo+i+1)
		}
	}
	return nil
}

// hashRecords returns the hashes of the keys of records, in the memory of h.
func hashRecords(h, recs []uint64, words, stride int) []uint64 {
	h = key.Resize(h, len(recs)/stride)
	for i := range h {
		h[i] = key.HashKey(recs[i*stride:][:words])
	}
	return h
}

// prefetchIndex loads the entries for hashes, in a loop so short that the cache misses overlap.
func (t *table) prefetchIndex(hashes []uint64) {
	index := t.index
	for _, h := range hashes {
		atomic.LoadUint32(&index[h&uint64(len(index)-1)])
	}
}

// prefetch loads the entries for hashes, and the records that they seem to find.
func (t *table) prefetch(hashes []uint64) {
	t.prefetchIndex(hashes)
	index, recs, stride := t.index, t.recs[:cap(t.recs)], uint32(t.stride)
	mask := uint32(len(index) - 1)
	for _, h := range hashes {
		e := index[uint32(h)&mask] ^ (tag(h) &^ mask)
		if e > mask {
			e = 0
		}
		atomic.LoadUint64(&recs[(max(e, 1)-1)*stride])
	}
}

// find sets off to the starts of the records with these keys. It makes the records that do not
// exist yet.
func (t *table) find(keys [][]uint64, off []uint32) error {
	if err := t.reserve(len(off)); err != nil {
		return err
	}
	t.hashes = key.Resize(t.hashes, len(off))
	key.HashKeys(t.hashes, keys[:t.words])
	for lo := 0; lo < len(off); lo += findRows {
		hi := min(lo+findRows, len(off))
		if len(t.index) > cachedIndex {
			t.prefetch(t.hashes[lo:hi])
		}
		t.probe(keys, off, lo, hi)
	}
	return nil
}

// probe is find for the rows from lo to hi, whose hashes are known.
func (t *table) probe(keys [][]uint64, off []uint32, lo, hi int) {
	index, stride, count := t.index, uint32(t.stride), uint32(t.count)
	recs := t.recs[:(t.count+hi-lo)*t.stride]
	clear(recs[len(t.recs):])
	mask := uint32(len(index) - 1)
	first, rest, hashes := keys[0][:hi], keys[1:t.words], t.hashes[:hi]
	for i := lo; i < hi; i++ {
		want := tag(hashes[i]) &^ mask
	entries:
		for p := uint32(hashes[i]); ; p++ {
			e := index[p&mask]
			if e == 0 {
				o := count * stride
				count++
				recs[o], index[p&mask], off[i] = first[i], want|count, o
				for w, k := range rest {
					recs[int(o)+1+w] = k[i]
				}
				break
			}
			if o := ((e ^ want) - 1) * stride; e^want <= mask && recs[o] == first[i] {
				for w, k := range rest {
					if recs[int(o)+1+w] != k[i] {
						continue entries
					}
				}
				off[i] = o
				break
			}
		}
	}
	t.recs, t.count = recs[:count*stride], int(count)
}

// empty removes all records but keeps the memory.
func (t *table) empty() {
	t.recs, t.count = t.recs[:0], 0
	clear(t.index)
}
