package vector

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// arraysByType returns arrays of n rows in all layouts, with several dictionaries, and with UUIDs.
func arraysByType(r *rand.Rand, n int) (kinds [][]*column.Array) {
	byType := map[column.Type][]*column.Array{}
	for _, a := range append(testArrays(n), testArrays(n)...) {
		byType[a.Type] = append(byType[a.Type], a)
		kinds = append(kinds, []*column.Array{a})
	}
	ids, null := make([][kernel.UUIDBytes]byte, n), make([]bool, n)
	for i := range ids {
		if null[i] = r.IntN(5) == 0; !null[i] {
			ids[i][r.IntN(kernel.UUIDBytes)] = byte(r.Uint32())
		}
	}
	uuids := []*column.Array{ArrayOfUUIDs(ids, nil), ArrayOfUUIDs(ids, null)}
	kinds = append(kinds, uuids, uuids, append(uuids, byType[column.String]...))
	return append(kinds, byType[column.Bool], byType[column.Int], byType[column.Float], byType[column.String])
}

func TestGatherHasTheRowsOfAllBatchesWithAnyThreads(t *testing.T) {
	defer func(rows int) { gatherRows = rows }(gatherRows)
	gatherRows = 24
	const arrayRows = 100
	r := rand.New(rand.NewPCG(3, 4))
	kinds := arraysByType(r, arrayRows)
	for round := range 600 {
		choices := [][]*column.Array{kinds[r.IntN(len(kinds))], kinds[len(kinds)-1-r.IntN(7)]}
		var batches []*Batch
		want := make([][]column.Value, len(choices))
		for range r.IntN(8) {
			var arrays []*column.Array
			for _, of := range choices {
				arrays = append(arrays, of[r.IntN(len(of))])
			}
			b, lo := &Batch{}, r.IntN(arrayRows)
			b.SetWindow(arrays, lo, r.IntN(arrayRows-lo+1))
			if r.IntN(3) == 0 {
				b.Select(Range(b.n/3, b.n))
			}
			vecs := []*Vec{b.Take(0), b.Take(1)}
			for i, v := range vecs {
				for row := range b.n {
					want[i] = append(want[i], v.Value(row))
				}
			}
			batches = append(batches, []*Batch{b, b.Retain(), NewBatch(b.n, vecs)}[r.IntN(3)])
		}
		cols := []Whole{{Type: choices[0][0].Type}, {Index: 1, Type: choices[1][0].Type, UUIDs: round%4 > 0}}
		if err := Gather(t.Context(), 1+r.IntN(5), batches, cols); err != nil {
			t.Fatal(err)
		}
		for i, c := range cols {
			checkWhole(t, fmt.Sprintf("round %d, column %d", round, i), c, want[i])
		}
	}
}

func checkWhole(t *testing.T, name string, c Whole, want []column.Value) {
	t.Helper()
	v, nulls := c.Vec, int64(0)
	if v == nil {
		v = &Vec{}
		Load(v, c.Array, 0, c.Array.N, nil)
	}
	if v.Len() != len(want) {
		t.Fatalf("%s has %d rows, want %d", name, v.Len(), len(want))
	}
	for row, x := range want {
		if !x.Valid {
			nulls++
		}
		if got := v.Value(row); got != x {
			t.Fatalf("%s: row %d is %v, want %v", name, row, got, x)
		}
	}
	if a := c.Array; a != nil && (a.Stats.Nulls != nulls || (a.Valid == nil) != (nulls == 0)) {
		t.Fatalf("%s counts %d NULLs, want %d", name, a.Stats.Nulls, nulls)
	}
}
