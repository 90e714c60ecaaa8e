package storage

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

func replicatedDirectory(t *testing.T, disk *vfstest.Disk) *Directory {
	d := openDirectory(t, disk)
	must(t, d.Restore(Replica{ID: 1, Term: 1, Applied: 1, AppliedTerm: 1, Config: LogEntry{IsConfig: true, Data: []byte("voters")}}, &State{}))
	return d
}

func proposing(index, term uint64, edits ...Edit) []LogEntry {
	return []LogEntry{{Index: index, Term: term, Data: Proposal{Record: EncodeEdits(edits)}.Encode()}}
}

func TestAReplicaSurvivesACrashAfterEachBatch(t *testing.T) {
	disk, random := vfstest.NewDisk(), rand.New(rand.NewPCG(1, 2))
	d, table := replicatedDirectory(t, disk), newTable("a", 3)
	reader, err := OpenReadOnly(disk, "/d", nil)
	must(t, err)
	for index := uint64(2); index < 12; index++ {
		before := describe(d.State())
		for _, b := range []Batch{
			{Term: 2 * index, Commit: index - 1, Entries: proposing(index, 2*index, newTable("never", 1))},
			{Term: 2*index + 1, Vote: 7, Commit: index - 1, Entries: proposing(index, 2*index+1, table)},
			{Term: 2*index + 1, Vote: 7, Commit: index},
		} {
			_, err := d.Save(b)
			must(t, err)
			_, err = reader.Reload()
			must(t, err)
			want := describe(d.State())
			if (want == before) != (b.Entries != nil) || describe(reader.State()) != want || d.State().Tables.Len() > 1 {
				t.Fatalf("at entry %d the state is %.200s, and a reader sees %.200s", index, want, describe(reader.State()))
			}
			for _, loss := range []vfstest.Loss{vfstest.Keep, vfstest.Forget, vfstest.Some} {
				after := openDirectory(t, disk.Clone().Crash(loss, random))
				r, got := after.Replica(), describe(after.State())
				if last, term := r.Last(); last != index || term != b.Term || r.Vote != b.Vote || got != want && (got != before || loss == vfstest.Keep) {
					t.Fatalf("entry %d, %v: entry %d of term %d, and the state %.200s", index, loss, last, term, got)
				}
			}
		}
		table = fillLog(table.New)
	}
	d.RemoveValues(store(t, d, Entry{ID: NewID()}))
	if got := openDirectory(t, disk.Crash(vfstest.Forget, nil)).Replica(); got.Applied != 11 {
		t.Errorf("a file was removed while only entry %d was known to be committed", got.Applied)
	}
}

func TestProposalsAreDecidedByTheStateAlone(t *testing.T) {
	d, a, b := replicatedDirectory(t, vfstest.NewDisk()), newTable("a", 2), newTable("b", 1)
	record := func(edits ...Edit) []byte { return EncodeEdits(edits) }
	deletion := deleteRow(a.New, 1, 5)
	for i, c := range []struct {
		what string
		Proposal
		want error
	}{
		{"a new table", Proposal{Node: "n", Record: record(a)}, nil},
		{"the same again", Proposal{Node: "n", Record: record(a)}, ErrConflict},
		{"a name that is taken", Proposal{Record: record(newTable("a", 1))}, ErrConflict},
		{"a fence", Proposal{Node: "n", Fence: true}, nil},
		{"one from before the fence", Proposal{Node: "n", Record: record(deletion)}, ErrFenced},
		{"one from after it", Proposal{Node: "n", Epoch: 1, Record: record(deletion)}, nil},
		{"a lost update", Proposal{Record: record(deleteRow(a.New, 0, 1))}, ErrConflict},
		{"a write skew", Proposal{Reads: []Read{{a.ID, a.New.Version}}, Record: record(b)}, ErrConflict},
		{"a fresh read", Proposal{Reads: []Read{{a.ID, deletion.New.Version}}, Record: record(b)}, nil},
		{"a drop", Proposal{Record: record(Edit{ID: b.ID, Old: b.New, New: b.New.Ended(nil)})}, nil},
		{"the return of a dropped table", Proposal{Record: record(b)}, ErrConflict},
		{"its name", Proposal{Record: record(newTable("b", 1))}, nil},
		{"garbage", Proposal{Record: []byte{9}}, ErrCorrupt},
	} {
		index, before := uint64(i+2), d.State()
		outcomes, err := d.Save(Batch{Term: 1, Commit: index, Entries: []LogEntry{{Index: index, Term: 1, Data: c.Encode()}}})
		must(t, err)
		if got := outcomes[0].Err; !errors.Is(got, c.want) || (got != nil) != (d.State() == before) {
			t.Errorf("%s: %v, want %v", c.what, got, c.want)
		}
	}
}

// Segments are merged and adopted in any order, and old ones come again. A row is in the log or
// shows in its segment, never both.
func TestAdoptionAgreesWithASetOfRows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		state, adopted, next := &TableState{ID: "t"}, map[RowRange]bool{}, map[uint64]int64{}
		segments := []*Origin{{}}
		rowsOf := func(o *Origin) (rows []RowRange) {
			for _, r := range o.Rows {
				for row := r.Lo; row < r.Hi; row++ {
					rows = append(rows, RowRange{r.Stream, row, row + 1})
				}
			}
			return rows
		}
		some := func(t *rapid.T) *Origin { return rapid.SampledFrom(segments).Draw(t, "segment") }
		t.Repeat(map[string]func(*rapid.T){
			"append": func(t *rapid.T) {
				stream, rows := rapid.Uint64Max(2).Draw(t, "stream"), rapid.Int64Range(1, 3).Draw(t, "rows")
				segments = append(segments, &Origin{Rows: []RowRange{{stream, next[stream], next[stream] + rows}}})
				next[stream] += rows
			},
			"merge": func(t *rapid.T) {
				merged := &Origin{}
				merged.Append(slices.Concat(some(t).Rows, some(t).Rows)...)
				if merged.Len() < 50 {
					segments = append(segments, ParseMark(merged.Mark().String()).Origin())
				}
			},
			"adopt": func(t *rapid.T) {
				o, e := some(t), nextVersion(state)
				e.New.AdoptedRows = state.AdoptedRows.With(o.Rows...)
				s, _, err := apply(StateOf(state), EncodeEdits([]Edit{e}))
				if err != nil {
					t.Fatal(err)
				}
				state = s.Tables.Get("t")
				for _, row := range rowsOf(o) {
					adopted[row] = true
				}
			},
			"": func(t *rapid.T) {
				for _, o := range segments {
					var want []int
					for i, row := range rowsOf(o) {
						if adopted[row] {
							want = append(want, i)
						}
					}
					got, status := state.AdoptedRows.Positions(o.Rows), state.StatusOf(Entry{}, o)
					if !slices.Equal(got, want) || (status == SegmentAdopted) != (len(want) == int(o.Len())) {
						t.Fatalf("%v hides %v of %v, want %v; status %d", state.AdoptedRows, got, o.Rows, want, status)
					}
				}
			},
		})
	})
}

func FuzzReplicatedLog(f *testing.F) {
	a := newTable("a", 2)
	a.New.AdoptedRows, a.New.Entry = RowRanges{{1, 2, 3}}, Entry{ID: a.ID, Replicas: 2}
	f.Add(EncodeSnapshot(&Replica{Applied: 1}, &State{Tables: StateOf(a.New).Tables, Epochs: map[string]uint64{"n": 1}}),
		appendBatch(nil, Batch{Term: 1, Commit: 2, Entries: proposing(2, 1, deleteRow(a.New, 0, 1))}), (&Origin{Rows: a.New.AdoptedRows}).Mark().String())
	f.Fuzz(func(t *testing.T, snapshot, batch []byte, mark string) {
		if o := ParseMark(mark).Origin(); o != nil && !reflect.DeepEqual(o, ParseMark(o.Mark().String()).Origin()) {
			t.Errorf("%v changes when it is written", o)
		}
		c := emptyLog()
		if c.replayReplica(snapshot, 0) != nil || c.replayBatch(batch, 0) != nil {
			return
		}
		if _, s, err := DecodeSnapshot(EncodeSnapshot(c.replica, c.state)); err != nil || s.Tables.Len() != c.state.Tables.Len() {
			t.Errorf("the snapshot cannot be read: %v", err)
		}
	})
}
