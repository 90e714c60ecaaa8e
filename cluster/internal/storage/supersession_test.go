package storage

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestASupersessionOfVeryManySegmentsFitsAnEntry(t *testing.T) {
	r := &Supersession{Seen: map[string][]Span{}}
	for i := range uint64(100_000) {
		node := fmt.Sprint("node", i%3)
		r.Seen[node] = append(r.Seen[node], Span{first: i, last: i})
	}
	e := Entry{ID: NewID(), Name: "t", View: r.Mark().String()}
	must(t, e.Check())
	if kept := ParseMark(e.View).Supersession().Seen["node0"]; len(kept) < 20_000 || !slices.Equal(kept, r.Seen["node0"][:len(kept)]) {
		t.Errorf("%d segments are left, or others", len(kept))
	}
}

func FuzzSupersession(f *testing.F) {
	r := &Supersession{At: time.Unix(9, 0), Absent: []string{"b"}, Seen: map[string][]Span{"b": {{1, 16, 16, 77}, {first: 20, last: 20}}}}
	r.Rows = RowRanges{{7, 0, 17}, {math.MaxUint64, 0, math.MaxInt64}}
	if got := ParseMark(r.Mark().String()).Supersession(); !reflect.DeepEqual(got, r) {
		f.Errorf("%+v, want %+v", got, r)
	}
	f.Add(r.Mark().String())
	f.Add("\x00 EgEBYgWATm93cxkHABEA////////////AQD//////////38AAAUIIAQ8Qc") // bytes follow the version
	f.Fuzz(func(t *testing.T, mark string) {
		r := ParseMark(mark).Supersession()
		for node, spans := range r.Seen {
			r.saw(Entry{Made: Stamp{spans[0].last, node}})
		}
		if again := ParseMark(r.Mark().String()).Supersession(); !slices.Equal(again.Absent, r.Absent) {
			t.Errorf("%v became %v", r.Absent, again.Absent)
		}
	})
}

func TestARecoveredSegmentStillCoversItsInputsAndNoOthers(t *testing.T) {
	mark := func(r RowRange) Mark { return (&Origin{Rows: []RowRange{r}}).Mark() }
	merged := Entry{ID: "m", From: 1, Made: Stamp{16, "a"}, View: mark(RowRange{7, 0, 16}).Recovered().String()}
	input := Entry{ID: "i", Made: Stamp{3, "a"}, View: mark(RowRange{7, 2, 3}).String()}
	other := Entry{ID: "o", Made: Stamp{3, "a"}, View: mark(RowRange{8, 2, 3}).String()}
	if !merged.covers(&input) || merged.covers(&other) {
		t.Errorf("it covers its input: %v, and another: %v", merged.covers(&input), merged.covers(&other))
	}
}
