package join

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

func TestPartitionsFillAnIndexInTheOrderOfTheRows(t *testing.T) {
	const rows, slots = pieceRows + 999, 10 * (pieceRows + 999)
	r := rand.New(rand.NewPCG(1, 1))
	for name, c := range map[string]struct {
		slot   func(row uint32) uint32
		unique bool
	}{
		"ascending":  {func(row uint32) uint32 { return 10 * row }, true},
		"descending": {func(row uint32) uint32 { return slots - 1 - 3*row }, true},
		"sorted":     {func(row uint32) uint32 { return row / 3 * 7 }, false},
		"two runs":   {func(row uint32) uint32 { return row % pieceRows }, false},
		"skewed":     {func(row uint32) uint32 { return [...]uint32{5, noSlot, r.Uint32N(slots)}[row%3] }, false},
		"no slots":   {func(uint32) uint32 { return noSlot }, true},
	} {
		for _, ranked := range []bool{false, true} {
			at := make([]uint32, rows)
			for row := range at {
				at[row] = c.slot(uint32(row))
			}
			t.Run(name, func(t *testing.T) { checkIndexes(t, at, slots, ranked, c.unique) })
		}
	}
}

func checkIndexes(t *testing.T, at []uint32, slots int, ranked, isUnique bool) {
	ps, err := newPartitions(t.Context(), append([]uint32{}, at...), slots, 5)
	if err != nil {
		t.Fatal(err)
	}
	if ranked {
		r, err := newRanks(t.Context(), ps, new(key.NewAccount(nil, operator, new(atomic.Int64))))
		if err != nil {
			t.Fatal(err)
		}
		r.replace(at, noSlot)
	}
	unique, err := newUnique(t.Context(), ps)
	if err != nil || (unique != nil) != isUnique {
		t.Fatalf("a unique index of %d slots, %v", len(unique), err)
	}
	table, err := newTable(t.Context(), ps)
	if err != nil {
		t.Fatal(err)
	}
	seen := make([]uint32, ps.slots+1)
	for row, s := range at {
		if s == noSlot {
			continue
		}
		found := int32(table.start[s] + seen[s])
		if table.rows != nil {
			found = table.rows[found]
		}
		seen[s]++
		if int(found) != row || isUnique && unique[s] != found+1 {
			t.Fatalf("row %d is not in slot %d", row, s)
		}
	}
	for s, want := range seen {
		if got := table.start[s+1] - table.start[s]; got != want {
			t.Fatalf("slot %d has %d rows, want %d", s, got, want)
		}
	}
}
