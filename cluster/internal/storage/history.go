package storage

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/eau2db/eau2/internal/immutable"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// History has the versions of a table. It never changes, and shares its memory with the History
// from which it was made.
//
// An earlier version is stored as a reverse delta: the record that makes it of its successor. So it
// takes about as much room as the commit that ended it. To read it, all later ones are undone.
type History struct {
	Present timetravel.Version // the TableState's version; only the DROP for a dropped table

	earlier immutable.Map[*delta]    // keyed by versionKey
	pieces  immutable.Map[pieceUses] // the pieces of the deltas, by id
	names   immutable.Map[int]       // counts the earlier versions with each name
	runs    bool                     // see tagRuns; it is never reset
}

// delta is an earlier version. Its successor is the next one that is kept.
type delta struct {
	timetravel.Version
	revision uint64 // the last one of the version, or one from MoveVersions
	lost     int64  // the Deleted of the commit that ended it
	objects  []timetravel.Object
	record   []byte
	pieces   []Piece // the pieces that the successor lacks, without their Columns
}

type pieceUses struct {
	count   int
	isPatch bool
}

// versionKey sorts the newest version first.
func versionKey(number uint64) string { return string(binary.BigEndian.AppendUint64(nil, ^number)) }

var noHistory History

// HistoryOf returns the History of t, or an empty one. t may be nil.
func HistoryOf(t *TableState) *History {
	if t == nil || t.History == nil {
		return &noHistory
	}
	return t.History
}

// Len returns the number of earlier versions.
func (h *History) Len() int { return h.earlier.Len() }

// Versions yields all versions, newest first.
func (h *History) Versions(yield func(timetravel.Version) bool) {
	if h.Present.Number == 0 || !names.Dropped.Has(h.Present.Name) && !yield(h.Present) {
		return
	}
	for _, d := range h.earlier.All() {
		if !yield(d.Version) {
			return
		}
	}
}

// HasName reports whether a version has a name.
func (h *History) HasName(name string) bool { return h.Present.Name == name || h.names.Has(name) }

// HasPiece reports whether h keeps a piece. It need not keep those of the present version.
func (h *History) HasPiece(id string) bool { return h.pieces.Has(id) }

// PieceCount returns the number of pieces that h keeps.
func (h *History) PieceCount() int { return h.pieces.Len() }

// PiecesBeyond yields the pieces that h keeps and other does not, without their Columns. Its time
// depends on the differences between the two.
func (h *History) PiecesBeyond(other *History) iter.Seq[*Piece] {
	return func(yield func(*Piece) bool) {
		for id := range h.pieces.Diff(other.pieces) {
			if !other.pieces.Has(id) && !yield(&Piece{ID: id, IsPatch: h.pieces.Get(id).isPatch}) {
				return
			}
		}
	}
}

// Pieces is PiecesBeyond an empty History.
func (h *History) Pieces() iter.Seq[*Piece] { return h.PiecesBeyond(&noHistory) }

// set replaces an earlier version in a History that is being made, or removes it if d is nil.
func (h *History) set(key string, d *delta) {
	if old := h.earlier.Get(key); old != nil {
		h.count(old, -1)
		h.earlier.Delete(key)
	}
	if d != nil {
		h.count(d, 1)
		h.earlier.Set(key, d)
	}
}

func (h *History) count(d *delta, by int) {
	if count := h.names.Get(d.Name) + by; count > 0 {
		h.names.Set(d.Name, count)
	} else {
		h.names.Delete(d.Name)
	}
	for _, p := range d.pieces {
		if count := h.pieces.Get(p.ID).count + by; count > 0 {
			h.pieces.Set(p.ID, pieceUses{count, p.IsPatch})
		} else {
			h.pieces.Delete(p.ID)
		}
	}
}

// versioned returns the part of t that deltas have.
func (t *TableState) versioned() *TableState {
	return &TableState{Schema: t.Schema, Chunks: t.Chunks, Loaded: t.Loaded}
}

// between returns d for the state own, and a successor.
func (d delta) between(own, successor *TableState, runs bool) *delta {
	d.record = EncodeEdits([]Edit{{Old: successor.versioned(), New: own.versioned(), runs: runs}})
	d.pieces = nil
	later := piecesOf(Flatten(successor.Chunks))
	for id, p := range piecesOf(Flatten(own.Chunks)) {
		if later[id] == nil {
			d.pieces = append(d.pieces, Piece{ID: id, IsPatch: p.IsPatch})
		}
	}
	return &d
}

// undo returns the schema and the chunks of d.
func (d *delta) undo(successor *TableState) (*TableState, error) {
	_, edits, err := apply(StateOf(successor.versioned()), d.record)
	hasState := len(edits) == 1 && edits[0].New != nil && edits[0].New.Schema != nil
	if err != nil || !hasState {
		return nil, fmt.Errorf("%w: version %d does not fit the later ones", ErrCorrupt, d.Number)
	}
	return edits[0].New, nil
}

// AddVersion makes e.New the version v, and e.Old an earlier one with some objects.
func (e Edit) AddVersion(v timetravel.Version, objects []timetravel.Object) error {
	h := *HistoryOf(e.Old)
	if names.Dropped.Has(h.Present.Name) {
		if err := e.KeepVersion(); err != nil {
			return err
		}
		h = *e.New.History
	} else if h.Present.Number > 0 {
		d := delta{Version: h.Present, revision: e.Old.Revision, lost: v.Deleted, objects: objects}
		d.Until = v.Time
		h.runs = true
		h.set(versionKey(d.Number), d.between(e.Old, e.New, h.runs))
	}
	h.Present, e.New.History = v, &h
	return nil
}

// RevisionOf returns the last revision of a version of t, or 0 if that is not kept.
func (t *TableState) RevisionOf(number uint64) uint64 {
	h := HistoryOf(t)
	if d := h.earlier.Get(versionKey(number)); d != nil {
		return d.revision
	} else if number > 0 && number == h.Present.Number {
		return t.Revision
	}
	return 0
}

// Earlier returns what a reader needs of the earlier version with a revision. The error is
// ErrNoValue if none has it. t may be nil.
func (t *TableState) Earlier(revision uint64) (_ *TableState, err error) {
	state := t
	for _, d := range HistoryOf(t).earlier.All() {
		if d.revision < revision {
			break
		}
		if state, err = d.undo(state); err != nil {
			return nil, err
		} else if d.revision == revision {
			state.ID, state.Name, state.Revision = t.ID, d.Name, revision
			return state, nil
		}
	}
	return nil, ErrNoValue
}

// objectsWith returns the objects of d, and those of later versions that have other names.
func (d *delta) objectsWith(later []timetravel.Object) []timetravel.Object {
	all := slices.Clip(d.objects)
	for _, o := range later {
		if !slices.ContainsFunc(d.objects, func(own timetravel.Object) bool { return own.Name == o.Name }) {
			all = append(all, o)
		}
	}
	return all
}
