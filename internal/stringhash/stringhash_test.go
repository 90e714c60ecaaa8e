package stringhash

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

func TestWordsGiveTheHashOfAShortString(t *testing.T) {
	const text = "........the quick brown fox\x00\x00jumps"
	for end := 8; end <= len(text); end++ {
		for n := range min(end, MaxShort) + 1 {
			first, last := Words(unsafe.Pointer(unsafe.StringData(text)), end, n)
			if s := text[end-n : end]; OfWords(first, last, n) != Of(s) {
				t.Errorf("the words of %q have another hash", s)
			}
		}
	}
}

func TestSimilarStringsAreSpreadEvenly(t *testing.T) {
	const n, places = 1 << 14, 1 << 10
	for _, before := range []int{0, 3, 8, 15, 16, 40, 120, 300} {
		for _, after := range []int{0, 1, 8, 16, 33} {
			counts, hashes := make(Slots, places), map[uint64]bool{}
			for i := range n {
				h := Of(fmt.Sprint(strings.Repeat("a", before), i, strings.Repeat("\x00", after)))
				counts[counts.Home(h)]++
				hashes[h] = true
			}
			if most := slices.Max(counts); most > 4*n/places || len(hashes) < n-10 {
				t.Errorf("between %d and %d bytes: %d hashes, %d in one place", before, after, len(hashes), most)
			}
		}
	}
}

func TestProbeAllFindsWhatProbeFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50 {
		var b Batch
		for i := range b.Hashes {
			b.Hashes[i] = Hash(r.Uint64())
		}
		slots := make(Slots, 200)
		for i, h := range b.Hashes[:180] {
			slots.Add(Slot(h, uint32(i)))
		}
		slots.ProbeAll(&b, BatchSize)
		for i, h := range b.Hashes {
			want, at := slots.Probe(slots.Home(h), h)
			if b.Found[i] != want || b.At[i] != at || (i < 180) != (Number(want) == uint32(i)) {
				t.Fatalf("got the slot %x at %d for %x, want %x at %d", b.Found[i], b.At[i], h, want, at)
			}
		}
	}
}

func TestFillTakesTheNumbersBelowItsLimit(t *testing.T) {
	from, hashOf := make(Slots, 1000), func(i uint32) uint64 { return Of(fmt.Sprint(i)) }
	for i := range uint32(800) {
		from.Add(Slot(hashOf(i), i))
	}
	for _, limit := range []uint32{0, 500, math.MaxUint32} {
		to := make(Slots, 2077)
		to.Fill(from, limit)
		for i := range uint32(800) {
			if slot, _ := to.Probe(to.Home(hashOf(i)), hashOf(i)); (slot != 0) != (i < limit) {
				t.Fatalf("with the limit %d, number %d has the slot %x", limit, i, slot)
			}
		}
	}
}
