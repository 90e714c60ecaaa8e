package storage

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// afterEffect returns the next version of t, through a record.
func afterEffect(t *testing.T, old *TableState, e Effect) *TableState {
	t.Helper()
	next := *old
	next.Version++
	for _, rows := range e.Adopted {
		next.AdoptedRows = next.AdoptedRows.With(rows.RowRange)
	}
	s, _, err := apply(StateOf(old), EncodeEdits([]Edit{{ID: old.ID, Old: old, New: &next, Effect: e}}))
	if err != nil {
		t.Fatal(err)
	}
	return s.Tables.Get(old.ID)
}

func TestATailHasTheRowsThatAnEarlierStateLacks(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		states := []*TableState{{ID: "t", Name: "t", Schema: &Schema{}}}
		var rows []int // the version that has added each row, the last row first
		var ends [3]int64
		for version := 1; version < 20; version++ {
			stream, adopted := r.IntN(len(ends)), r.Int64N(4)
			e := Effect{KeepsOrder: true, Appended: r.Int64N(4)}
			e.Adopted = []AppendedRows{{RowRange: RowRange{uint64(stream + 1), ends[stream], ends[stream] + adopted}}}
			ends[stream] += adopted
			rows = append(slices.Repeat([]int{version}, int(adopted+e.Appended)), rows...)
			for i := range slices.Backward(rows) {
				if r.IntN(15) == 0 {
					e.Expired = e.Expired.With(RowRange{Lo: int64(i), Hi: int64(i + 1)})
					rows = slices.Delete(rows, i, i+1)
				}
			}
			states = append(states, afterEffect(t, states[version-1], e))
		}
		for version, earlier := range states {
			var want RowRanges
			for i, added := range rows {
				if added > version {
					want = want.With(RowRange{Lo: int64(i), Hi: int64(i + 1)})
				}
			}
			if got, known := states[len(states)-1].Tail(earlier); !known || !slices.Equal(got, want) {
				t.Fatalf("seed %d, version %d: got %v (%v), want %v", seed, version, got, known, want)
			}
		}
	}
}

func TestATailIsUnknownRatherThanWrong(t *testing.T) {
	first := &TableState{ID: "t", Name: "t", Schema: &Schema{}}
	grown := afterEffect(t, first, Effect{KeepsOrder: true, Appended: 4 * MaxExpired})
	scattered, many := Effect{KeepsOrder: true}, Effect{KeepsOrder: true}
	for i := range int64(MaxExpired) {
		scattered.Expired = append(scattered.Expired, RowRange{Lo: 2 * i, Hi: 2*i + 1})
	}
	for i := range uint64(maxLastRanges) {
		many.Adopted = append(many.Adopted, AppendedRows{RowRange: RowRange{i + 1, 0, 1}})
	}
	sorted := Edit{New: new(*grown)}
	sorted.ApplyEffect(grown)
	for i, later := range []*TableState{afterEffect(t, grown, scattered), afterEffect(t, grown, many), sorted.New} {
		if _, known := later.Tail(first); known {
			t.Errorf("state %d knows rows that it has forgotten", i)
		} else if _, known := later.Tail(grown); !known {
			t.Errorf("state %d does not know the rows after those", i)
		}
	}
}

func TestForgottenReadsCountForAnyTable(t *testing.T) {
	state := &TableState{ID: "t", Name: "t", Schema: &Schema{}}
	for i := range 2 * maxRecentReads {
		state = afterEffect(t, state, Effect{Reads: []string{strconv.Itoa(i)}})
	}
	old, fresh := state.ReadsSince(1), state.ReadsSince(state.Version-3)
	if len(old) != maxRecentReads || !slices.Contains(old, AnyTable) || len(fresh) != 3 {
		t.Errorf("%d old reads, and the fresh ones %v", len(old), fresh)
	}
}
