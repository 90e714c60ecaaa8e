package storage

import (
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// deletedRange returns d with the rows from lo to before hi.
func deletedRange(d *Deletions, lo, hi int) *Deletions {
	var rows []int32
	for row := lo; row < hi; row++ {
		rows = append(rows, int32(row))
	}
	return d.With(rows)
}

func decodeDeletions(b []byte, old *Deletions) (*Deletions, error) {
	r := recordReader{manifestReader: manifestReader{codec.Reader{B: b}}}
	d := r.deletions(old)
	return d, r.End()
}

func TestRunsOfDeletionsTakeFewBytes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var old *Deletions
	for range 500 {
		var d *Deletions
		unit, hi := []int{1, 32, 64}[r.IntN(3)], 0
		for range r.IntN(4) {
			lo := hi + unit*r.IntN(40)
			hi = lo + unit*(1+r.IntN(40))
			d = deletedRange(d, lo, hi)
		}
		b := appendDeletions(nil, old, d, true)
		got, err := decodeDeletions(b, old)
		if err != nil || len(b) > 30 || !sameDeletions(Chunk{Deleted: got}, Chunk{Deleted: d}) {
			t.Fatalf("%v became %v in %d bytes: %v", d, got, len(b), err)
		}
		old = d
	}
}

func FuzzRunsOfDeletions(f *testing.F) {
	f.Add(appendDeletions(nil, nil, deletedRange(nil, 3, 128), true))
	f.Add([]byte{runRows, 1, 5, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		d, err := decodeDeletions(b, nil)
		if err != nil {
			return
		}
		again, err := decodeDeletions(appendDeletions(nil, nil, d, true), nil)
		if err != nil || !sameDeletions(Chunk{Deleted: again}, Chunk{Deleted: d}) {
			t.Fatalf("%d rows became %d: %v", d.Len(), again.Len(), err)
		}
	})
}

func TestMovedVersionsFreeTheirPiecesAndGetNewRevisions(t *testing.T) {
	const versions, rows = 16, 5000
	var old *TableState
	next := TableState{ID: "t", Name: "t", Schema: &Schema{History: "1 day"}}
	for number := uint64(1); number <= versions; number++ {
		next.Revision, next.Chunks = number, append(next.Chunks, Chunk{Piece: &Piece{ID: NewID()}})
		e := Edit{Old: old, New: new(next)}
		must(t, e.AddVersion(timetravel.Version{Number: number, Name: "t"}, nil))
		old = e.New
	}
	merged := &Piece{ID: NewID()}
	next.Revision, next.Chunks = versions+1, []Chunk{{Piece: merged}}
	hidden := func(number uint64) Chunk {
		return Chunk{Piece: merged, Deleted: deletedRange(nil, int(number)*rows, versions*rows)}
	}
	e := Edit{ID: "t", Old: old, New: new(next)}
	must(t, e.MoveVersions(func(number uint64, _ *TableState) ([]Chunk, bool) {
		return []Chunk{hidden(number)}, true
	}))
	record := EncodeEdits([]Edit{e})
	s, _, err := apply(StateOf(old), record)
	must(t, err)
	s, err = DecodeState(s.Encode())
	must(t, err)
	got := s.Tables.Get("t")
	if h := got.History; h.PieceCount() > 0 || !h.runs || len(record) >= 100*versions {
		t.Errorf("%d pieces are kept by %d bytes", h.PieceCount(), len(record))
	}
	for number := uint64(1); number < versions; number++ {
		v, err := got.Earlier(got.RevisionOf(number))
		must(t, err)
		if v.Revision <= old.Revision || v.Revision >= got.Revision || !sameDeletions(v.Chunks[0], hidden(number)) {
			t.Errorf("version %d has revision %d, and hides %d rows", number, v.Revision, v.Chunks[0].Deleted.Len())
		}
	}
}
