package key

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
)

func TestBloomFilterKeepsAllStringsOfItsTable(t *testing.T) {
	const known = cachedSlots
	r := rand.New(rand.NewPCG(1, 1))
	hashes, rows, ids := make([]uint64, 2*known), make([]int32, 2*known), make([]uint32, 2*known)
	for i := range hashes {
		hashes[i], rows[i] = uint64(r.Uint32())<<32, int32(i)
	}
	slots := make([]uint64, 2*known)
	for i, h := range hashes[:known] {
		slots[2*i] = h | uint64(i+1)
	}
	memory := NewAccount(nil, "a test", new(atomic.Int64))
	want := slices.Clone(hashes[:known])
	n := newBloomFilter(slots, &memory).keep(ids, rows, hashes)
	if n < known || n > known+known/20 || !slices.Equal(hashes[:known], want) || rows[known-1] != known-1 {
		t.Errorf("%d rows are kept, of which the table has %d", n, known)
	}
	if ids[2*known-1] != unknownID {
		t.Error("a row that was ruled out has an id")
	}
}
