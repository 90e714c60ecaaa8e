package radix

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
)

// laterWords is the Ties of rows that have one further word each.
type laterWords []uint64

func (w laterWords) Break(_ *Sorter, rows []Entry, _ func() error) error {
	slices.SortStableFunc(rows, w.compare)
	return nil
}

func (w laterWords) Next(_ context.Context, _ int, rows []Entry) (Ties, error) {
	for i, e := range rows {
		rows[i].Order = w[e.Row]
	}
	return nil, nil
}

func (w laterWords) compare(a, b Entry) int {
	return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Order, b.Order), cmp.Compare(w[a.Row], w[b.Row]))
}

type countedMemory struct{ atomic.Int64 }

func (m *countedMemory) Grow(n int64, _ string) error { m.Add(n); return nil }
func (m *countedMemory) Shrink(n int64)               { m.Add(-n) }

// skewedWords returns n numbers of some bits. Many are equal, and most may be small.
func skewedWords(r *rand.Rand, n, bits int) []uint64 {
	words, skew := make([]uint64, n), 1+r.IntN(100)
	for i := range words {
		words[i] = r.Uint64() >> (64 - bits) >> r.IntN(skew)
	}
	return words
}

func TestParallelIsAStableSortWithAnyThreads(t *testing.T) {
	defer func(rows int) { stripeRows = rows }(stripeRows)
	stripeRows = 16
	const batchRows = 50
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		n := r.IntN(3000)
		s := Source{Batches: (n + batchRows - 1) / batchRows, Rows: n}
		s.PartitionBits, s.OrderBits = r.IntN(33)*r.IntN(2), r.IntN(65)
		partitions, orders := skewedWords(r, n, s.PartitionBits), skewedWords(r, n, s.OrderBits)
		s.Each = func(_ context.Context, lo, hi int, _ bool, f func(int32, []uint64, []uint64)) error {
			for at := lo * batchRows; at < hi*batchRows; at += batchRows {
				f(int32(at), partitions[at:min(at+batchRows, n)], orders[at:min(at+batchRows, n)])
			}
			return nil
		}
		memory, later := &countedMemory{}, make(laterWords, n)
		p := Parallel{Threads: 1 + r.IntN(8), Memory: memory}
		if seed%2 == 0 {
			later = skewedWords(r, n, 8)
			p.Ties = later
		}
		want := make([]Entry, n)
		for i := range want {
			want[i] = Entry{orders[i], uint32(partitions[i]), int32(i)}
		}
		slices.SortStableFunc(want, later.compare)
		got, err := p.Sort(t.Context(), s)
		if err != nil || !slices.EqualFunc(got, want, func(a, b Entry) bool { return a.Row == b.Row }) {
			t.Fatalf("seed %d: the rows are out of order: %v", seed, err)
		}
		if memory.Load() != 0 {
			t.Fatalf("seed %d: %d bytes are still reserved", seed, memory.Load())
		}
	}
}
