package column

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// arraysOfAllLayouts returns those of rowsOf, empty strings, and times in one and several forms.
func arraysOfAllLayouts(n int, r *rand.Rand) []*Array {
	arrays, _ := rowsOf(n, r)
	arrays = append(arrays, Texts(make([]int32, n+1), nil, nil))
	for _, forms := range [][]string{
		{time.DateOnly}, {time.DateTime}, {"2006-01-02 15:04:05.000"}, {"2006-01-02 15:04:05.999"},
		{"2006-01-02T15:04:05.0Z"}, {time.DateOnly, time.DateTime, "n/a"},
	} {
		b := NewBuilder(String, nil).FindTimes(Timestamp)
		for range n {
			if r.IntN(9) == 0 {
				b.AppendNull()
			} else {
				b.AppendString(time.UnixMilli(r.Int64N(1e12)).UTC().Format(forms[r.IntN(len(forms))]))
			}
		}
		arrays = append(arrays, b.Finish())
	}
	return arrays
}

func valuesOfArray(a *Array) (values []Value) {
	for i := range a.N {
		values = append(values, a.Value(i))
	}
	return values
}

func TestWithoutIsGatherOfTheOtherRows(t *testing.T) {
	r, sieve := rand.New(rand.NewPCG(3, 4)), &Sieve{}
	for _, n := range []int{0, 1, 63, 64, 65, testsize.Of(128, 640, 640), testsize.Of(201, 1001, 1001)} {
		arrays := arraysOfAllLayouts(n, r)
		for _, change := range []float64{0, 0.003, 0.03, 0.5, 1} {
			for _, stay := range []float64{0, 0.9, 1} {
				deleted, rows, gone := make([]uint64, max(0, n/64+r.IntN(4)-1)), []int32{}, false
				for i := range max(n, 64*len(deleted)) {
					if gone = i/64 < len(deleted) && (gone && r.Float64() < stay || r.Float64() < change); gone {
						deleted[i/64] |= 1 << (i % 64)
					} else if i < n {
						rows = append(rows, int32(i))
					}
				}
				for i, a := range arrays {
					got, want := a.Without(deleted), a.Gather(rows)
					if r.IntN(2) == 0 {
						got = sieve.Without(a, i/2, deleted)
					}
					if got.Stats != want.Stats || got.Size() != want.Size() || !slices.Equal(got.Valid, want.Valid) ||
						!slices.Equal(valuesOfArray(got), valuesOfArray(want)) {
						t.Fatalf("array %d of %d rows without %x: got %+v, want %+v", i, n, deleted, got, want)
					}
				}
			}
		}
	}
}

func TestAppendArrayIsAppendOfEachValue(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	arrays := arraysOfAllLayouts(700, r)
	for round := range testsize.Of(100, 1000, 1000) {
		from := arrays[:]
		if round%2 == 0 {
			from = arrays[len(arrays)-6:]
		}
		a := from[r.IntN(len(from))]
		dicts := [2]*DictBuilder{NewDictBuilder(0), NewDictBuilder(0)}
		if round%5 == 0 {
			dicts = [2]*DictBuilder{}
		} else if round%7 == 0 {
			dicts = [2]*DictBuilder{NewDictBuilder(100), NewDictBuilder(100)}
		}
		fast, slow := NewBuilder(a.Type, dicts[0]), NewBuilder(a.Type, dicts[1])
		if round%3 > 0 {
			fast, slow = fast.FindTimes(Timestamp), slow.FindTimes(Timestamp)
		}
		for range 4 {
			lo := r.IntN(a.N)
			hi := min(a.N, lo+r.IntN(1<<r.IntN(11)))
			fast.AppendArray(a, lo, hi)
			for i := lo; i < hi; i++ {
				slow.Append(a.Value(i))
			}
			if next := from[r.IntN(len(from))]; next.Type == a.Type && r.IntN(2) == 0 {
				a = next
			}
		}
		got, want := fast.Finish(), slow.Finish()
		if dicts[0] != nil {
			if got.Dict, want.Dict = dicts[0].Dict(), dicts[1].Dict(); got.Dict != nil && got.Dict.Len() != want.Dict.Len() {
				t.Fatalf("round %d: %d strings in the dictionary, want %d", round, got.Dict.Len(), want.Dict.Len())
			}
		}
		if got.Layout != want.Layout || got.Stats.Nulls != want.Stats.Nulls || !slices.Equal(valuesOfArray(got), valuesOfArray(want)) {
			t.Fatalf("round %d: got %+v, want %+v", round, got, want)
		}
	}
}

func BenchmarkWithoutAndAppendArray(b *testing.B) {
	r := rand.New(rand.NewPCG(7, 8))
	arrays := arraysOfAllLayouts(ChunkRows, r)
	for name, i := range map[string]int{"int32": 3, "plain": 7, "codes": 9, "nulls": 15, "dates": 25} {
		for share, every := range map[string]int{"1%": 100, "8%": 12, "50%": 2} {
			deleted := make([]uint64, ChunkRows/64)
			for row := range ChunkRows {
				if r.IntN(every) == 0 {
					deleted[row/64] |= 1 << (row % 64)
				}
			}
			b.Run(name+"/without "+share, func(b *testing.B) {
				for b.Loop() {
					arrays[i].Without(deleted)
				}
			})
		}
		b.Run(name+"/append", func(b *testing.B) {
			to := NewBuilder(arrays[i].Type, NewDictBuilder(0)).FindTimes(Timestamp)
			for b.Loop() {
				for lo := 0; lo < ChunkRows; lo += 4096 {
					to.AppendArray(arrays[i], lo, lo+4096)
				}
				to.reset()
			}
		})
	}
}
