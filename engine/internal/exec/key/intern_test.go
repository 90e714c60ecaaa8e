package key

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/stringhash"
)

func TestRehashInParallelLosesNoString(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	from, all := make(stringhash.Slots, 3*cachedSlots+2), make([]uint64, 2*cachedSlots)
	for i := range all {
		hash := r.Uint32()
		if i < 50 { // these wrap around
			hash = ^uint32(i)
		}
		all[i] = uint64(hash)<<32 | uint64(i+1)
	}
	from.Fill(all, math.MaxUint32)
	s, g := &stringIDs{slots: from}, &growth{size: 2*len(from) + 77, from: from}
	var workers sync.WaitGroup
	for range 16 {
		workers.Go(func() { s.grow(g) })
	}
	workers.Wait()
	to := s.slots
	for _, slot := range all {
		copies := 0
		for at := to.Home(stringhash.Hash(slot)); to[at] != 0; at = (at + 1) % len(to) {
			if to[at] == slot {
				copies++
			}
		}
		if copies != 1 {
			t.Fatalf("string %d is found %d times", uint32(slot), copies)
		}
	}
}

// The test is the worker that has begun a growth, but it never goes on with it.
func TestAWorkerUsesACrowdedTableUntilItIsFullAndThenEnlargesIt(t *testing.T) {
	s := newStringIDs(nil, 0)
	w := &internWorker{ids: s, memory: stringEncoder().Memory}
	add := func(lo, hi int) {
		for i := lo; i < hi; i++ {
			var id [1]uint32
			if err := w.intern(id[:], []string{numberedText(i)}, []int32{0}, true); err != nil || int(id[0]) != i {
				t.Fatalf("string %d has the id %d: %v", i, id[0], err)
			}
		}
	}
	add(0, 1)
	n := len(s.slots)
	if err := s.beginGrowth(4*n, w.memory); err != nil {
		t.Fatal(err)
	}
	add(0, n/8*7)
	if len(s.slots) != n {
		t.Errorf("the worker has waited for %d slots, though %d had room", len(s.slots), n)
	}
	add(0, n)
	add(0, n)
	if len(s.slots) != 4*n {
		t.Errorf("the table has %d slots, want %d", len(s.slots), 4*n)
	}
}

// numberedText returns different strings for different numbers. A few are very long.
func numberedText(i int) string {
	switch {
	case i == 0:
		return ""
	case i%1000 == 1:
		return fmt.Sprint(i, strings.Repeat("x", longText-6+i/1000%5))
	}
	return fmt.Sprint(strings.Repeat("s", i%40), i)
}

func TestWorkersAgreeOnIDsWhileTheTableGrows(t *testing.T) {
	defer func(old int) { largeSlots = old }(largeSlots)
	largeSlots = 1 << 12
	const workers, batches = 4, 12
	for seed, distinct := range []int{3, 5000, 1 << 30} {
		survey := NewSurvey([]column.Type{column.String}, []bool{false})
		survey.Expect(workers*batches*vector.Size, []bool{false})
		var texts [workers][]string
		var ids [workers][]uint32
		var g errgroup.Group
		for w := range workers {
			g.Go(func() error {
				r, e := rand.New(rand.NewPCG(uint64(seed), uint64(w))), stringEncoder()
				for range batches {
					v := vector.Make(column.String, vector.Size)
					for i := range v.Str {
						v.Str[i] = numberedText(r.IntN(distinct))
					}
					b := vector.NewBatch(v.Len(), []*vector.Vec{v})
					if r.IntN(2) == 0 {
						b = vector.NewRows(v.Len(), []*column.Array{v.Array()}, nil)
					}
					e.CopyStrings = r.IntN(3) == 0
					if err := survey.Add(e, b); err != nil {
						return err
					}
					texts[w], ids[w] = append(texts[w], v.Str...), append(ids[w], e.numbers[0]...)
				}
				return nil
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
		table, known := survey.Components()[0].ids, map[string]uint32{}
		for w := range workers {
			for row, s := range texts[w] {
				id := ids[w][row]
				if old, ok := known[s]; ok && old != id || table.value(id) != s {
					t.Fatalf("seed %d: %.50q has the ids %d and %d, that of %.50q", seed, s, old, id, table.value(id))
				}
				known[s] = id
			}
		}
	}
}

func TestFewRowsNeedNoMemoryForTheirWholeDictionaries(t *testing.T) {
	const strs, rows = 100000, 100
	batchOf := func(first int) *vector.Batch { // has every seventh string from first on
		all, v := make([]string, strs), &vector.Vec{}
		for i := range all {
			all[i] = fmt.Sprint("string ", first+i)
		}
		v.SetDict(column.NewDict(all), rows)
		for i := range v.Code {
			v.Code[i] = uint32(7 * i)
		}
		return vector.NewBatch(rows, []*vector.Vec{v})
	}
	survey, e := NewSurvey([]column.Type{column.String}, []bool{false}), stringEncoder()
	survey.Expect(rows, []bool{false})
	if err := survey.Add(e, batchOf(0)); err != nil {
		t.Fatal(err)
	}
	if err := e.Encode(DenseLayout(survey.Components()), batchOf(7*60)); err != nil {
		t.Fatal(err)
	}
	if matches := len(NotNull(nil, e.OutOfRange)); matches != rows-60 {
		t.Errorf("%d rows match, want %d", matches, rows-60)
	}
	if used := e.Memory.total.Load(); used > strs {
		t.Errorf("%d rows take %d bytes", rows, used)
	}
}

// emptyBudget counts the requests that it refuses.
type emptyBudget struct{ refused int }

func (b *emptyBudget) Shrink(int64) {}
func (b *emptyBudget) Grow(int64, string) error {
	b.refused++
	return errors.New("no memory")
}

func TestAProbeNeedsNoMemoryForATranslation(t *testing.T) {
	survey, build := NewSurvey([]column.Type{column.String}, []bool{false}), vector.Make(column.String, 2)
	build.Str[0], build.Str[1] = numberedText(7), numberedText(500)
	if err := survey.Add(stringEncoder(), vector.NewBatch(2, []*vector.Vec{build})); err != nil {
		t.Fatal(err)
	}
	strs, probe := make([]string, 1000), &vector.Vec{}
	for i := range strs {
		strs[i] = numberedText(i)
	}
	probe.SetDict(column.NewDict(strs), len(strs))
	for i := range probe.Code {
		probe.Code[i] = uint32(i)
	}
	layout, e, budget := DenseLayout(survey.Components()), stringEncoder(), &emptyBudget{}
	e.Memory.budget = budget
	for range 2 {
		if err := e.Encode(layout, vector.NewBatch(len(strs), []*vector.Vec{probe})); err != nil {
			t.Fatal(err)
		}
		if matches := NotNull(nil, e.OutOfRange); !slices.Equal(matches, []int32{7, 500}) {
			t.Errorf("the rows %v match", matches)
		}
	}
	if budget.refused != 1 {
		t.Errorf("the budget was asked %d times", budget.refused)
	}
}
