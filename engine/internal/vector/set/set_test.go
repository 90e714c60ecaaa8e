package set

import (
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// numbers returns members of different spread: dense, around 0, sparse and at the ends.
func numbers(r *rand.Rand, kind, n int) []int64 {
	var xs []int64
	for range n {
		switch kind {
		case 0:
			xs = append(xs, r.Int64N(int64(4*n)))
		case 1:
			xs = append(xs, r.Int64N(200)-100)
		case 2:
			xs = append(xs, int64(r.Uint64()))
		case 3:
			xs = append(xs, 1<<40+r.Int64N(int64(8*n)))
		case 4:
			xs = append(xs, []int64{math.MinInt64, math.MaxInt64, 0, -1, 1, 63, 64, 1 << 32, 1<<32 - 1}[r.IntN(9)])
		}
	}
	return xs
}

func TestSetsAreWhatMapsOfNumbersAre(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range testsize.Of(15, 150, 150) {
		a, b := numbers(r, r.IntN(5), r.IntN(500)), numbers(r, r.IntN(5), r.IntN(500))
		model := func(xs []int64) map[int64]bool {
			m := map[int64]bool{}
			for _, x := range xs {
				m[x] = true
			}
			return m
		}
		build := func(xs []int64) *Set {
			switch r.IntN(3) {
			case 0:
				return Of(xs...)
			case 1:
				s := &Set{}
				for _, x := range xs {
					s.Add(x)
				}
				return s
			}
			c := NewCollector(0, 300)
			Collect(c, xs)
			return Union(c, NewCollector(0, 300))
		}
		for op := range 3 {
			x, y := build(a), build(b)
			want := model(a)
			switch op {
			case 0:
				x.Or(y)
				maps.Copy(want, model(b))
			case 1:
				x.And(y)
				maps.DeleteFunc(want, func(n int64, _ bool) bool { return !model(b)[n] })
			case 2:
				x.AndNot(y)
				maps.DeleteFunc(want, func(n int64, _ bool) bool { return model(b)[n] })
			}
			sorted := slices.Sorted(maps.Keys(want))
			if got := slices.Collect(x.All()); !slices.Equal(got, sorted) {
				t.Fatalf("operation %d of %v and %v gives %v", op, a, b, got)
			}
			if !y.Equal(Of(b...)) {
				t.Fatalf("operation %d changes its argument", op)
			}
			bytes, err := x.MarshalBinary()
			if err != nil {
				t.Fatal(err)
			}
			back := &Set{}
			if err := back.UnmarshalBinary(bytes); err != nil || !back.Equal(x) || back.Len() != int64(len(want)) {
				t.Fatalf("%v is read as %v, %v", sorted, slices.Collect(back.All()), err)
			}
			table := back.Table()
			for _, n := range append(numbers(r, r.IntN(5), 100), append(a, b...)...) {
				if x.Has(n) != want[n] || table.Has(n) != want[n] {
					t.Fatalf("%d in %v: %v, by the table %v", n, sorted, x.Has(n), table.Has(n))
				}
			}
			x.Add(77)
			if !x.Has(77) || !x.Table().Has(77) {
				t.Fatal("an added number is not there")
			}
		}
	}
}

func TestRowsAreCollected(t *testing.T) {
	for _, c := range []*Collector{NewCollector(-5, 5), NewCollector(1, 0), NewCollector(math.MinInt64, math.MaxInt64)} {
		CollectRows(c, []int8{1, 2, 3, -4, 100}, []int32{0, 2, 3, 4})
		Collect(c, []int64{1 << 40})
		if got := slices.Collect(Union(c).All()); !slices.Equal(got, []int64{-4, 1, 3, 100, 1 << 40}) {
			t.Errorf("%v are collected", got)
		}
	}
}

func TestNumbersFarApartAreCollected(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	xs := make([]int64, 50_000)
	for i := range xs {
		xs[i] = int64(r.Uint64())
		if i > 1000 && i%3 == 0 {
			xs[i] = xs[r.IntN(i)]
		}
	}
	c, d := NewCollector(1, 0), NewCollector(1, 0)
	Collect(c, xs[:30_000])
	Collect(d, xs[20_000:])
	got := slices.Collect(Union(c, d).All())
	slices.Sort(xs)
	if want := slices.Compact(xs); !slices.Equal(got, want) {
		t.Errorf("%d numbers are collected, want %d", len(got), len(want))
	}
}

func FuzzUnmarshalBinary(f *testing.F) {
	for _, s := range []*Set{{}, Of(1, 2, 3), Of(math.MinInt64, 5, math.MaxInt64), Of(1<<32, 1<<32+70000)} {
		b, err := s.MarshalBinary()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s := &Set{}
		if s.UnmarshalBinary(b) != nil {
			return
		}
		n := int64(0)
		for x := range s.All() {
			n++
			if !s.Has(x) {
				t.Fatal(x)
			}
			if n > 1000 {
				return
			}
		}
		if n != s.Len() {
			t.Fatalf("%d members, Len is %d", n, s.Len())
		}
	})
}

// The library takes quadratic time to check runs when it reads a set.
func TestOnlyLongRunsAreWrittenAsRuns(t *testing.T) {
	for gap, want := range map[int64]bool{32: false, 1 << 14: true} {
		c := NewCollector(0, 1<<20)
		for x := range int64(1 << 20) {
			if x%gap > 7 {
				Collect(c, []int64{x})
			}
		}
		if got := Union(c).asSparse().HasRunCompression(); got != want {
			t.Errorf("with a gap in %d numbers: %v", gap, got)
		}
	}
}

// The runtime filter of an upsert is such a set, and goes to other nodes.
func TestWritingASetTakesNoMemoryForTheNumbersBeforeIt(t *testing.T) {
	s := &Set{dense: bitset{base: 1 << 31, words: []uint64{6}}}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	b, err := s.MarshalBinary()
	runtime.ReadMemStats(&after)
	var read Set
	if err := errors.Join(err, read.UnmarshalBinary(b)); err != nil || !read.Equal(Of(1<<31+1, 1<<31+2)) {
		t.Errorf("it is another set: %v", err)
	}
	if bytes := after.TotalAlloc - before.TotalAlloc; bytes > 1<<24 {
		t.Errorf("%d bytes were allocated", bytes)
	}
}

func TestEachChangeDropsTheEncoding(t *testing.T) {
	other, _ := Of(7).MarshalBinary()
	s := Of(1, 2, 3)
	for i, change := range []func(){
		func() {},
		func() { s.Add(4) },
		func() { s.Or(Of(1 << 40)) },
		func() { s.AndNot(Of(1)) },
		func() { s.And(Of(2, 3)) },
		func() { s.UnmarshalBinary(other) },
	} {
		change()
		var read Set
		if text, err := s.Encoded(); err != nil || read.UnmarshalBinary([]byte(text)) != nil || !read.Equal(s) {
			t.Errorf("after change %d, %v is encoded as %v: %v", i, slices.Collect(s.All()), slices.Collect(read.All()), err)
		}
	}
}
