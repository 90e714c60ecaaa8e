package storage

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/immutable"
	"github.com/eau2db/eau2/internal/tables/loaded"
)

// State is what the commit log says of the tables that it has changed. It overrides their entries.
// A State and all that it points to never change.
type State struct {
	Tables immutable.Map[*TableState] // keyed by id
	Epochs map[string]uint64          // how often each node was fenced, by its id; see Proposal

	ids immutable.Map[string] // the ids of the tables that have not ended, by name
}

// StateOf returns a state with only one table.
func StateOf(t *TableState) *State {
	s, _ := new(State).with([]Edit{{ID: t.ID, New: t}}) // nothing can conflict
	return s
}

// TableState is a version of a table in the log. Its rows are those of Chunks, followed by those of
// the segments that it has not adopted.
type TableState struct {
	ID, Name string
	View     string // see Entry

	Version  uint64 // counts the commits that changed the table, from 1
	Revision uint64 // counts these and the compactions

	Schema        *Schema // Schema.NextIdentity is 0
	SchemaVersion uint64  // counts the ALTERs
	LastColumn    int     // the greatest id that a column has had
	NextIdentity  int64

	// AdoptedRows has the appended rows that Chunks accounts for. Segments no longer show them.
	AdoptedRows RowRanges
	// Adopted stands for all segments without an Origin up to this Made.Count. Only a node without
	// a network raises it, because no segment can reach that late.
	Adopted uint64
	Chunks  []Chunk
	History *History // nil unless the Schema has one

	Loaded loaded.Files // the files of LOAD … WITH (once)

	// For a cluster:
	Entry        Entry  // Name and View are empty; zero if the table has never been served
	OldestSchema uint64 // segments of an earlier SchemaVersion no longer fit the table
	Vacuumed     uint64 // the last Version that has no deleted values in its pieces

	recent *recent // nil if nothing is known; see Edit.ApplyEffect
}

// Piece is a table or segment as it was written, in the role of a part of a table in the log. All
// chunks of a piece in a TableState point to the same Piece.
type Piece struct {
	ID      string
	Columns []int // the id of each of its columns, without leaves
	IsPatch bool  // the piece's chunks are Patches of others
}

// Chunk is a chunk with live rows.
type Chunk struct {
	Piece   *Piece
	Index   int        // the position in the manifest of the piece
	Deleted *Deletions // nil if all rows are live
	// Patches have later values of some columns for the same live rows. The last one with a column
	// counts. They need TaggedFormat.
	Patches []Chunk
}

// Ended returns what a replicated log remembers of a table that is dropped or replaced, until all
// nodes have its tombstone. A replaced table is superseded, and so waits for late segments.
func (t *TableState) Ended(replaced *Supersession) *TableState {
	end := &TableState{ID: t.ID, Name: t.Name, View: string(MarkDropped), Schema: &Schema{}, Entry: t.Entry}
	if replaced != nil {
		end.Name, end.View = SupersededName(t.Name), replaced.Mark().String()
		end.Adopted, end.AdoptedRows = t.Adopted, t.AdoptedRows
	}
	return end
}

// HasEnded reports whether t is a result of Ended.
func (t *TableState) HasEnded() bool { return ParseMark(t.View).Kind != "" }

// OverriddenBy reports whether an entry of the table has a change that the log lacks, because it
// was made without a majority: the table was dropped, replaced or renamed.
func (t *TableState) OverriddenBy(e Entry) bool {
	switch {
	case e.Dropped:
		return true
	case t.Entry.Named.Count == 0:
		return false
	case IsSuperseded(e):
		return e.View != t.View
	}
	return !t.HasEnded() && e.Named.Compare(t.Entry.Named) > 0
}

// EntryWith returns the entry that is in force, given the one that the node has, which may be zero.
func (t *TableState) EntryWith(e Entry) Entry {
	switch {
	case ParseMark(t.View).Kind == MarkDropped:
		return Entry{ID: t.ID, Dropped: true}
	case t.OverriddenBy(e):
		return e
	}
	e = cmp.Or(t.Entry, e)
	e.ID, e.Name, e.View = t.ID, t.Name, t.View
	return e
}

// Digest returns a hash of the tables, which does not depend on how a release encodes them.
func (s *State) Digest() uint64 {
	sum := uint64(1)
	for _, t := range s.Tables.All() {
		sum += t.digest()
	}
	return sum
}

func (t *TableState) digest() uint64 {
	b := appendNumbers([]byte(t.ID+t.Name+t.View), t.Revision)
	for _, c := range Flatten(t.Chunks) {
		b = appendNumbers(append(b, c.Piece.ID...), uint64(c.Index), uint64(c.Deleted.Len()))
	}
	return xxh3.Hash(b)
}

// Contradicts reports whether no commits can lead from s to later, because a table would go back,
// or change within a revision. It cannot tell of tables that later has dropped, or changed more.
func (s *State) Contradicts(later *State) bool {
	for id, was := range s.Tables.All() {
		is := later.Tables.Get(id)
		if is == nil || is.HasEnded() || was.HasEnded() || is.Revision > was.Revision {
			continue
		}
		if is.digest() != was.digest() || !slices.EqualFunc(is.Chunks, was.Chunks, sameDeletions) {
			return true
		}
	}
	return false
}

// sharing returns s with the pointers of an earlier state for the tables that are the same.
func (s *State) sharing(earlier *State) *State {
	same := *s
	for id, t := range s.Tables.All() {
		if old := earlier.Tables.Get(id); old != nil && reflect.DeepEqual(old.stored(), t.stored()) {
			same.Tables.Set(id, old)
		}
	}
	return &same
}

// stored returns the part of t that a snapshot of the log has.
func (t TableState) stored() TableState {
	t.recent = nil
	return t
}
