package storage

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func sampleSchema() *Schema {
	money := sqltype.Decimal(30, 2)
	list := sqltype.ListOf(money)
	return &Schema{
		Columns: []Column{
			{ID: 1, Field: column.Field{Name: "id", Type: column.Int}, NotNull: true, Identity: IdentityAlways, Fill: column.IntValue(math.MinInt64)},
			{ID: 2, Field: column.Field{Name: "price", Type: money.Storage}, Declared: sqltype.Declaration{Kind: money.Kind, Given: true}, Default: "1.5"},
			{ID: 4, Field: column.Field{Name: "é", Type: list.Storage}, Declared: sqltype.Declaration{Kind: list.Kind}, Fill: column.StringValue("\xff")},
			{ID: 7, Field: column.Field{Name: "x", Type: column.Float}, Fill: column.FloatValue(math.Inf(-1))},
			{ID: 8, Field: column.Field{Name: "b", Type: column.Bool}, Fill: column.Null(column.String)},
		},
		Keys:     []UniqueKey{{Columns: []string{"id"}, Primary: true}, {Name: "k", Columns: []string{"x", "b"}}},
		Enforced: true, NextIdentity: -3, Retain: "30 days", RetainBy: "x",
	}
}

func TestManifestKeepsItsSchema(t *testing.T) {
	s := sampleSchema()
	for b := range 256 {
		s.Columns[4].Declared.Kind = sqltype.OfByte(byte(b))
		m := sampleManifest(t)
		m.Legacy = b%3 == 0
		if b%2 == 0 {
			m.Leaves = []shapes.Leaf{{Col: 1, Path: "a", Type: sqltype.Type{Storage: column.String}}}
		}
		m.Schema = s
		got, err := ReadManifest(m.Encode())
		must(t, err)
		if !m.Typed() || !reflect.DeepEqual(got.Schema, s) || !reflect.DeepEqual(got.Leaves, m.Leaves) {
			t.Fatalf("%+v became %+v", s, got.Schema)
		}
	}
}

// describe returns all that a state says. It checks that a piece has one pointer.
func describe(s *State) string {
	var b []byte
	for id := range s.Tables.All() {
		t := *s.Tables.Get(id)
		schema, chunks, pieces := t.Schema, Flatten(t.Chunks), piecesOf(Flatten(t.Chunks))
		t.Schema, t.Chunks = nil, nil
		b = fmt.Appendf(b, "%s: %v %v %d\n", id, t, schema, len(s.Tables.Get(id).Chunks))
		for _, c := range chunks {
			d := cmp.Or(c.Deleted, &Deletions{})
			b = fmt.Appendf(b, " %v %v %d %d %x %v\n", *c.Piece, pieces[c.Piece.ID] == c.Piece, c.Index, d.Count, d.Bits, d.Nulls)
		}
	}
	return string(b)
}

// nextVersion returns an edit that changes nothing of a table but its counters.
func nextVersion(old *TableState) Edit {
	t := *old
	t.Version, t.Revision, t.Chunks = t.Version+1, t.Revision+1, slices.Clone(t.Chunks)
	return Edit{ID: t.ID, Old: old, New: &t}
}

// newTable returns an edit that makes a table of one piece.
func newTable(name string, chunks int) Edit {
	t := &TableState{ID: NewID(), Name: name, Version: 1, Revision: 1, Schema: sampleSchema()}
	piece := &Piece{ID: t.ID, Columns: []int{1, 2}}
	for i := range chunks {
		t.Chunks = append(t.Chunks, Chunk{Piece: piece, Index: i})
	}
	return Edit{ID: t.ID, New: t}
}

// deleteRow returns an edit that deletes a row, which must be live.
func deleteRow(old *TableState, chunk int, row int32) Edit {
	e := nextVersion(old)
	e.New.Chunks[chunk].Deleted = e.New.Chunks[chunk].Deleted.With([]int32{row})
	return e
}

func drawChange(t *rapid.T, s *TableState) {
	at := rapid.IntRange(0, len(s.Chunks)).Draw(t, "at")
	switch kind := rapid.IntRange(0, 7).Draw(t, "change"); {
	case kind == 0:
		s.Name, s.View = rapid.SampledFrom([]string{"a", "b", "c", "d"}).Draw(t, "name"), rapid.SampledFrom([]string{"", "SELECT 1"}).Draw(t, "view")
	case kind == 1:
		s.Schema, s.SchemaVersion, s.LastColumn = sampleSchema(), s.SchemaVersion+1, s.LastColumn+1
		s.Schema.Columns[0].Default, s.NextIdentity = rapid.String().Draw(t, "default"), rapid.Int64().Draw(t, "identity")
	case kind == 2 || at == len(s.Chunks):
		c := Chunk{Piece: &Piece{ID: NewID(), Columns: []int{1, at}}}
		if at > 0 && rapid.Bool().Draw(t, "known piece") {
			c.Piece, c.Index = s.Chunks[0].Piece, 100*int(s.Revision)+len(s.Chunks)
		}
		s.Chunks, s.Adopted = slices.Insert(s.Chunks, at, c), s.Adopted+1
	case kind > 5:
		c, patch := &s.Chunks[at], Chunk{Piece: &Piece{ID: NewID(), Columns: []int{2}, IsPatch: true}}
		c.Patches = append(slices.Clone(c.Patches[rapid.IntRange(0, len(c.Patches)).Draw(t, "replaced"):]), patch)
	case kind == 3:
		s.Chunks = slices.Delete(s.Chunks, at, rapid.IntRange(at, len(s.Chunks)).Draw(t, "to"))
	default:
		var rows []int32
		first, step := rapid.IntRange(0, 700).Draw(t, "row"), rapid.IntRange(1, 200).Draw(t, "step")
		for r := first; r < 1000; r += step {
			if !s.Chunks[at].Deleted.Has(r) {
				rows = append(rows, int32(r))
			}
		}
		if rows != nil {
			s.Chunks[at].Deleted = s.Chunks[at].Deleted.With(rows)
			s.Chunks[at].Deleted.Nulls = rapid.SliceOfN(rapid.IntRange(0, 1000), 0, 3).Draw(t, "nulls")
		}
	}
}

func TestReplayGivesTheSameStates(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		live, replayed := &State{}, emptyLog()
		ids := []string{"1", "2", "3"}
		for range rapid.IntRange(1, 10).Draw(t, "commits") {
			var edits []Edit
			want := maps.Collect(live.Tables.All())
			for _, id := range rapid.SliceOfNDistinct(rapid.SampledFrom(ids), 1, 3, rapid.ID).Draw(t, "tables") {
				e := nextVersion(cmp.Or(live.Tables.Get(id), &TableState{ID: id, Name: id, Chunks: newTable("", 5).New.Chunks}))
				e.Old, want[id] = live.Tables.Get(id), e.New
				for range rapid.IntRange(0, 4).Draw(t, "changes") {
					drawChange(t, e.New)
				}
				if end := rapid.IntRange(0, 9).Draw(t, "end"); end > 7 {
					e.New, e.Release = nil, end == 9
					delete(want, id)
				}
				edits = append(edits, e)
			}
			names := map[string]bool{}
			for _, s := range want {
				names[s.Name] = true
			}
			before, record := describe(replayed.state), appendRecord(nil, live, edits)
			next, err := live.with(edits)
			again, read, againErr := apply(replayed.state, record)
			if describe(replayed.state) != before {
				t.Fatal("apply changed the state")
			}
			if len(names) < len(want) {
				if !errors.Is(err, ErrConflict) || !errors.Is(againErr, ErrConflict) {
					t.Fatalf("two tables with one name: %v, %v", err, againErr)
				}
				continue
			}
			if err != nil || againErr != nil || !maps.Equal(maps.Collect(next.Tables.All()), want) || describe(again) != describe(next) {
				t.Fatalf("%v, %v: replay gives\n%swant\n%s", err, againErr, describe(cmp.Or(again, &State{})), describe(next))
			}
			if _, _, err := apply(again, record); !errors.Is(err, ErrConflict) && (edits[0].Old != nil || edits[0].New != nil) {
				t.Fatalf("a record that is applied twice: %v", err)
			}
			live = next
			replayed.advance(again, read, 0)
			restored := emptyLog()
			if err := restored.replay(snapshotRecord(replayed.state, replayed.dropped), 0); err != nil || describe(restored.state) != describe(live) || !maps.Equal(restored.dropped, replayed.dropped) {
				t.Fatalf("%v: the snapshot gives\n%swant\n%s", err, describe(restored.state), describe(live))
			}
		}
	})
}

func TestRecordHasOnlyTheDifference(t *testing.T) {
	made := newTable("t", 10_000)
	half := make([]int32, 30_000)
	for i := range half {
		half[i] = int32(2 * i)
	}
	made.New.Chunks[5000].Deleted = (*Deletions)(nil).With(half)
	s, err := new(State).with([]Edit{made})
	must(t, err)
	compacted := nextVersion(made.New)
	compacted.New.Chunks[5000] = Chunk{Piece: &Piece{ID: NewID(), Columns: []int{1, 2}}}
	for _, e := range []Edit{deleteRow(made.New, 5000, 40_001), compacted} {
		if n := len(appendRecord(nil, s, []Edit{e})); n > 100 {
			t.Errorf("a record of %d bytes", n)
		}
	}
	if n := len(appendDeletions(nil, nil, made.New.Chunks[5000].Deleted, false)); n > 60_000/8+20 {
		t.Errorf("every other row takes %d bytes", n)
	}
	record := appendRecord(nil, s, []Edit{deleteRow(made.New, 5000, 1)})
	made.New.Chunks = made.New.Chunks[:5000]
	if _, _, err := apply(s, record); !errors.Is(err, ErrConflict) {
		t.Errorf("a deletion from a chunk that is gone: %v", err)
	}
}

func FuzzApplyRecord(f *testing.F) {
	made := newTable("t", 3)
	made.ID, made.New.ID = "t", "t"
	s := StateOf(made.New)
	for _, e := range []Edit{deleteRow(made.New, 1, 70), newTable("u", 2), {ID: "t", Old: made.New}} {
		record := appendRecord(nil, s, []Edit{e})
		f.Add(record)
		f.Add(record[:len(record)-1])
	}
	f.Fuzz(func(t *testing.T, record []byte) {
		c := emptyLog()
		_, err := c.read(slices.Repeat(withHeader(record, 0), 2))
		onlyOurErrors(t, err)
		next, edits, err := apply(s, record)
		if err != nil {
			if !errors.Is(err, ErrConflict) {
				onlyOurErrors(t, err)
			}
			return
		}
		again, _, err := apply(s, appendRecord(nil, s, edits))
		must(t, err)
		if again.Tables.Len() != next.Tables.Len() {
			t.Fatalf("%sbecame\n%s", describe(next), describe(again))
		}
	})
}
