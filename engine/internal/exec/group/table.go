package group

import (
	"math/bits"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// table is a hash table of records, by packed key. The records are one after the other, in the
// order in which they were made.
type table struct {
	words  int // words in a key
	stride int // words in a record
	recs   []uint64
	// An entry of index has the number of a record plus 1 in the bits that number the entries, and
	// part of its hash in the others. It is 0 if it is free.
	index   []uint32
	count   int
	finding bool // most of the last keys had records
	cold    bool // the table is seldom in the CPU cache, however small
	hashes  []uint64
	memory  *key.Account
}

const (
	minIndex    = 1 << 10
	cachedIndex = 1 << 17 // an index of up to this number of entries needs no prefetching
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
		larger, _ := wordArrays.take(c)
		larger = append(larger[:0], t.recs...)
		wordArrays.putOutgrown(t.recs)
		t.recs = larger
	}
	if 2*n <= len(t.index) {
		return nil
	}
	size := max(minIndex, 1<<bits.Len(uint(3*n-1)))
	if err := t.memory.Use(4 * int64(size-len(t.index))); err != nil {
		return err
	}
	indexArrays.putOutgrown(t.index)
	t.index = indexArrays.zeros(size)
	mask := uint32(size - 1)
	for lo := 0; lo < t.count; lo += findRows {
		t.hashes = hashRecords(t.hashes, t.recs[lo*t.stride:min(lo+findRows, t.count)*t.stride], t.words, t.stride)
		t.prefetch(t.hashes)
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

// prefetch loads the entries for hashes, in a loop so short that the cache misses overlap.
func (t *table) prefetch(hashes []uint64) {
	index := t.index
	for _, h := range hashes {
		atomic.LoadUint32(&index[h&uint64(len(index)-1)])
	}
}

// guess looks for the keys of rows in their first two entries, and sets off for those that are
// there. It returns the other rows. Its loops have no branches, so their cache misses overlap. The
// table must not be empty.
func (t *table) guess(keys [][]uint64, off []uint32, rows []int32) []int32 {
	index, stride, count := t.index, uint32(t.stride), uint32(t.count)
	mask, lo := uint32(len(index)-1), int(rows[0])
	off = off[lo:][:len(rows)]
	for i, h := range t.hashes[lo:][:len(off)] {
		want := tag(h) &^ mask
		off[i] = min((index[uint32(h)&mask]^want)-1, (index[uint32(h+1)&mask]^want)-1, count-1) * stride
	}
	var differs [findRows]uint64
	for w, k := range keys[:t.words] {
		recs, k := t.recs[w:], k[lo:][:len(off)]
		for i, o := range off {
			differs[uint8(i)] |= recs[o] ^ k[i]
		}
	}
	n := 0
	for i, d := range differs[:len(off)] {
		rows[n] = int32(lo + i)
		n += int((d | -d) >> 63)
	}
	return rows[:n]
}

// find sets off to the starts of the records with these keys. It makes the records that do not
// exist yet.
func (t *table) find(keys [][]uint64, off []uint32) error {
	if err := t.reserve(len(off)); err != nil {
		return err
	}
	t.hashes = key.Resize(t.hashes, len(off))
	key.HashKeys(t.hashes, keys[:t.words])
	var buf [findRows]int32
	for lo := 0; lo < len(off); {
		large, n := len(t.index) > cachedIndex || t.cold, findRows
		if t.words == 1 && t.finding && !large {
			lo += t.findKnown(keys[0][lo:], t.hashes[lo:], off[lo:])
			n = 16
		}
		rows, before := buf[:min(n, len(off)-lo)], t.count
		if len(rows) == 0 {
			break
		}
		for i := range rows {
			rows[i] = int32(lo + i)
		}
		if large {
			t.prefetch(t.hashes[lo:][:len(rows)])
		}
		if t.finding && n == findRows {
			t.probe(keys, off, t.guess(keys, off, rows))
		} else {
			t.probe(keys, off, rows)
		}
		lo, t.finding = lo+len(rows), 2*(t.count-before) < len(rows)
	}
	return nil
}

// findKnown is find for keys of one word, up to the first that is new. It returns their number.
func (t *table) findKnown(keys, hashes []uint64, off []uint32) int {
	index, recs, stride := t.index, t.recs, uint32(t.stride)
	mask := uint32(len(index) - 1)
	keys, hashes = keys[:len(off)], hashes[:len(off)]
	for i, k := range keys {
		for p := uint32(hashes[i]); ; p++ {
			e := index[p&mask] & mask
			if e == 0 {
				return i
			}
			if off[i] = (e - 1) * stride; recs[off[i]] == k {
				break
			}
		}
	}
	return len(off)
}

// probe is find for some rows, whose hashes are known.
func (t *table) probe(keys [][]uint64, off []uint32, rows []int32) {
	index, stride, count := t.index, uint32(t.stride), uint32(t.count)
	recs := t.recs[:(t.count+len(rows))*t.stride]
	clear(recs[len(t.recs):])
	mask := uint32(len(index) - 1)
	first, rest, hashes := keys[0], keys[1:t.words], t.hashes
	for _, i := range rows {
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

// release gives the arrays of t to later tables. t may be nil.
func (t *table) release() {
	if t != nil {
		wordArrays.put(t.recs)
		indexArrays.put(t.index)
		t.recs, t.index = nil, nil
	}
}

// empty removes all records but keeps the memory.
func (t *table) empty() {
	t.recs, t.count, t.finding = t.recs[:0], 0, false
	clear(t.index)
}
