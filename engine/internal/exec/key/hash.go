package key

import (
	"math/bits"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Mix returns a hash of k.
func Mix(k uint64) uint64 {
	hi, lo := bits.Mul64(k^0x9e3779b97f4a7c15, 0xd6e8feb86659fd93)
	return hi ^ lo
}

// HashKeys sets h to the hashes of packed keys, which are given by word and row.
func HashKeys(h []uint64, keys [][]uint64) {
	for i, k := range keys[0][:len(h)] {
		h[i] = Mix(k)
	}
	for _, w := range keys[1:] {
		for i, k := range w[:len(h)] {
			h[i] = Mix(h[i] ^ k)
		}
	}
}

// HashKey returns the hash of the words of one packed key.
func HashKey(key []uint64) uint64 {
	h := Mix(key[0])
	for _, k := range key[1:] {
		h = Mix(h ^ k)
	}
	return h
}

// Hasher computes hashes of keys that are the same in every process, to spread rows over nodes.
// Only one goroutine may use it.
type Hasher struct {
	hashes keyHashes
	memory Account
}

// NewHasher returns a Hasher that caches the hashes of dictionaries if budget, which may be nil,
// has room for them. operator is its name there.
func NewHasher(budget column.Budget, operator string) *Hasher {
	return &Hasher{hashes: keyHashes{dicts: map[*column.Dict][]uint64{}}, memory: NewAccount(budget, operator, &atomic.Int64{})}
}

// Of returns the hashes of the keys of n rows. They are valid until the next call.
func (h *Hasher) Of(keys []*vector.Vec, n int) []uint64 {
	return h.hashes.of(keys, n, &h.memory)
}

// Release releases the memory.
func (h *Hasher) Release() {
	if h.memory.budget != nil {
		h.memory.budget.Shrink(h.memory.total.Load())
	}
}

// keyHashes computes hashes of keys that are the same in every process.
type keyHashes struct {
	h       []uint64
	dicts   map[*column.Dict][]uint64 // the hash of each code; 0 if not computed yet
	filled  int                       // calls of fill
	refused bool                      // the budget has no room for further dicts
}

// of returns the hashes of the keys of n rows. They are valid until the next call.
func (k *keyHashes) of(keys []*vector.Vec, n int, memory *Account) []uint64 {
	k.h = Resize(k.h, n)
	clear(k.h)
	for _, v := range keys {
		if v.Type == column.Int && v.Null == nil { // the usual key, in one loop
			h := k.h[:len(v.Int)]
			for i, x := range v.Int {
				h[i] = Mix(h[i] ^ Mix(uint64(x)))
			}
			continue
		}
		if v.Dict != nil && k.dicts[v.Dict] == nil && !k.refused {
			if len(k.dicts) >= 8*len(keys) { // each chunk may have a dictionary of its own
				for _, hashes := range k.dicts {
					memory.Free(8 * int64(len(hashes)))
				}
				clear(k.dicts)
			}
			if k.refused = memory.Use(8*int64(v.Dict.Len())) != nil; !k.refused {
				k.dicts[v.Dict] = make([]uint64, v.Dict.Len())
			}
		}
		k.add(v)
		for i, null := range v.Null {
			if null {
				k.h[i] ^= nullHash
			}
		}
		for i, h := range k.h {
			k.h[i] = Mix(h)
		}
	}
	return k.h
}

const nullHash = 0x9ddfea08eb382d69

// add adds the hashes of the values of v that are not NULL.
func (k *keyHashes) add(v *vector.Vec) {
	h := k.h
	null := v.Null
	if null == nil {
		null = noNulls[:len(h)]
	}
	switch {
	case v.Type == column.Bool:
		for i, b := range v.Bool {
			if b && !null[i] {
				h[i] ^= 1
			}
		}
	case v.Type == column.Int:
		for i, x := range v.Int {
			if !null[i] {
				h[i] ^= Mix(uint64(x))
			}
		}
	case v.Type == column.Float:
		for i, f := range v.Float {
			if !null[i] {
				h[i] ^= FloatCode(f)
			}
		}
	case v.Dict != nil && k.dicts[v.Dict] != nil:
		byCode := k.dicts[v.Dict]
		for i, c := range v.Code {
			if null[i] {
				continue
			}
			if byCode[c] == 0 {
				k.fill(v.Dict, byCode, c)
			}
			h[i] ^= byCode[c]
		}
	default:
		for i, s := range v.Strings() {
			if !null[i] {
				h[i] ^= max(1, xxh3.HashString(s))
			}
		}
	}
}

// fill sets the hash of a code. After many such calls it sets those of its neighbours too, which
// takes less time than to find each of their strings later.
func (k *keyHashes) fill(d *column.Dict, byCode []uint64, code uint32) {
	const neighbours = 64
	lo, hi := code, code+1
	if k.filled++; k.filled > len(byCode)/neighbours {
		lo = code &^ (neighbours - 1)
		hi = min(lo+neighbours, uint32(len(byCode)))
	}
	for c := lo; c < hi; c++ {
		byCode[c] = max(1, xxh3.HashString(d.Value(c)))
	}
}

var noNulls [vector.Size]bool
