package storage

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
)

// Edit is what a commit does to one table.
type Edit struct {
	ID  string
	Old *TableState // the state before the edit; nil if the table is not in the log
	New *TableState // nil if the table is dropped
	// Release, with a nil New, means that the table stays. The log forgets it, because an entry now
	// says the same.
	Release bool
	Effect  Effect

	runs bool // the edit is a delta of a History with tagRuns
}

func (e Edit) drops() bool { return e.New == nil && !e.Release }

// with returns the state after the edits, or ErrConflict.
func (s *State) with(edits []Edit) (*State, error) {
	next, edited := *s, map[string]bool{}
	for _, e := range edits {
		now := s.Tables.Get(e.ID)
		if edited[e.ID] || (now == nil) != (e.Old == nil) || now != nil && now.Revision != e.Old.Revision {
			return nil, fmt.Errorf("%w: table %s has changed", ErrConflict, cmp.Or(now, e.Old, &TableState{Name: e.ID}).Name)
		}
		edited[e.ID] = true
		if e.New == nil {
			next.Tables.Delete(e.ID)
		} else {
			next.Tables.Set(e.ID, e.New)
		}
		if now.hasName() && (!e.New.hasName() || e.New.Name != now.Name) {
			next.ids.Delete(now.Name)
		}
	}
	for _, e := range edits { // all names are freed first, because tables may swap them
		if !e.New.hasName() {
			continue
		}
		if !next.ids.Has(e.New.Name) {
			next.ids.Set(e.New.Name, e.ID)
		} else if next.ids.Get(e.New.Name) != e.ID {
			return nil, fmt.Errorf("%w: another table is called %s", ErrConflict, e.New.Name)
		}
	}
	return &next, nil
}

// hasName reports whether t, which may be nil, keeps other tables from having its name.
func (t *TableState) hasName() bool { return t != nil && !t.HasEnded() }

// A record is a list of edits. It has only what differs from the state before. Each edit is:
//
//	the id, whether the table is in the log, and if so its revision
//	Release, and whether there is a new state; if so:
//	the fields for a cluster, unless they are as before
//	name, whether the view follows, the view, the counters, whether the schema follows, the schema
//	steps that make the new list of chunks of the old one (see Flatten), each with a number n
//
// The revision says which list that is, so the steps need not name the old chunks. In a tagged
// record, what appendRecordFields writes comes first.
const (
	stepEnd    = iota // the remaining chunks go
	stepKeep          // n chunks stay
	stepRemove        // n chunks go
	stepDelete        // the next chunk stays with other deletions, which follow
	stepPiece         // the piece of the next insertions follows; n is 1 for a patch
	stepInsert        // chunk n of that piece comes; its deletions follow
	steps
)

// appendRecord appends the record of edits that s.with accepts.
func appendRecord(b []byte, s *State, edits []Edit, ofLog ...field) []byte {
	b = appendRecordFields(b, s, edits, ofLog...)
	return appendList(b, edits, func(b []byte, e Edit) []byte {
		old, t := cmp.Or(s.Tables.Get(e.ID), &TableState{}), e.New
		b = binary.AppendUvarint(codec.AppendFlag(codec.AppendText(b, e.ID), e.Old != nil), old.Revision)
		b = codec.AppendFlag(b, e.Release)
		if t == nil {
			return append(b, noState)
		}
		b = appendClusterFields(b, old, t)
		b = codec.AppendFlag(codec.AppendText(b, t.Name), t.View != old.View)
		if t.View != old.View {
			b = codec.AppendText(b, t.View)
		}
		for _, n := range []uint64{t.Version, t.Revision, t.SchemaVersion, t.Adopted, uint64(t.LastColumn)} {
			b = binary.AppendUvarint(b, n)
		}
		b = codec.AppendFlag(binary.AppendVarint(b, t.NextIdentity), t.Schema != old.Schema)
		if t.Schema != old.Schema {
			b = codec.AppendFlag(b, t.Schema != nil)
			if t.Schema != nil {
				b = appendSchema(b, t.Schema)
			}
		}
		return appendSteps(b, Flatten(old.Chunks), Flatten(t.Chunks), e.runs)
	})
}

// What follows Release in an edit.
const (
	noState = iota
	plainState
	clusterState // written since format 11
)

// appendClusterFields appends the kind of a state, and what only a node with a network changes.
// Adopted rows are only ever added.
func appendClusterFields(b []byte, old, t *TableState) []byte {
	added := slices.DeleteFunc(slices.Clone(t.AdoptedRows), old.AdoptedRows.Contains)
	if len(added) == 0 && t.Entry == old.Entry && t.OldestSchema == old.OldestSchema && t.Vacuumed == old.Vacuumed {
		return append(b, plainState)
	}
	b = appendRanges(appendNumbers(append(b, clusterState), t.OldestSchema, t.Vacuumed), added)
	e := t.Entry
	for _, text := range []string{e.ID, e.Named.Node, e.Made.Node, e.Home, e.Maker, e.Replaces} {
		b = codec.AppendText(b, text)
	}
	return appendNumbers(b, e.Named.Count, e.Made.Count, uint64(e.Replicas))
}

func (r *recordReader) clusterFields(t *TableState) {
	t.OldestSchema, t.Vacuumed = r.Uvarint(), r.Uvarint()
	t.AdoptedRows = t.AdoptedRows.With(readRanges(&r.Reader)...)
	e := &t.Entry
	e.ID, e.Named.Node, e.Made.Node, e.Home, e.Maker, e.Replaces = r.Text(), r.Text(), r.Text(), r.Text(), r.Text(), r.Text()
	e.Named.Count, e.Made.Count, e.Replicas = r.Uvarint(), r.Uvarint(), r.Count(maxReplicas)
}

func samePiece(p, q *Piece) bool {
	return p == q || p != nil && q != nil && p.ID == q.ID && slices.Equal(p.Columns, q.Columns)
}

func appendSteps(b []byte, old, chunks []Chunk, runs bool) []byte {
	type key struct {
		piece string
		index int
	}
	var positions map[key]int // the chunks' indexes in old; most edits do without
	var piece *Piece
	at, kept := 0, 0
	step := func(kind, n int) {
		if kept > 0 {
			b, kept = appendCount(b, kept*steps+stepKeep), 0
		}
		b = appendCount(b, n*steps+kind)
	}
	for _, c := range chunks {
		next := func() bool { return at < len(old) && old[at].Index == c.Index && samePiece(old[at].Piece, c.Piece) }
		if at < len(old) && !next() {
			if positions == nil {
				positions = make(map[key]int, len(old)-at)
				for i, o := range old[at:] {
					positions[key{o.Piece.ID, o.Index}] = at + i
				}
			}
			if to := positions[key{c.Piece.ID, c.Index}]; to > at {
				step(stepRemove, to-at)
				at = to
			}
		}
		switch {
		case !next():
			if !samePiece(piece, c.Piece) {
				n := 0
				if c.Piece.IsPatch {
					n = 1
				}
				step(stepPiece, n)
				b, piece = appendPiece(b, c.Piece), c.Piece
			}
			step(stepInsert, c.Index)
			b = appendDeletions(b, nil, c.Deleted, runs)
			continue
		case old[at].Deleted == c.Deleted:
			kept++
		default:
			step(stepDelete, 0)
			b = appendDeletions(b, old[at].Deleted, c.Deleted, runs)
		}
		at++
	}
	step(stepEnd, 0)
	return b
}

func appendPiece(b []byte, p *Piece) []byte {
	return appendList(codec.AppendText(b, p.ID), p.Columns, appendCount)
}

// maxSparseRow limits the memory for which a few bytes of a record can ask.
const maxSparseRow = 1 << 22

// appendDeletions appends the rows in which d differs from old, and the Nulls of d. The rows have
// the shortest form, but runRows only if runs is set.
func appendDeletions(b []byte, old, d *Deletions, runs bool) []byte {
	old, d = cmp.Or(old, &Deletions{}), cmp.Or(d, &Deletions{})
	words, rows := make([]uint64, max(len(old.Bits), len(d.Bits))), 0
	copy(words, old.Bits)
	for i := range words {
		if i < len(d.Bits) {
			words[i] ^= d.Bits[i]
		}
		rows += bits.OnesCount64(words[i])
	}
	form, sparse := byte(sparseRows), words
	if runs {
		if edges, count := edgesOf(words); count < rows {
			form, sparse, rows = runRows, edges, count
		}
	}
	if rows > 6*len(words) || 64*len(words) > maxSparseRow {
		b = appendList(append(b, denseRows), words, binary.LittleEndian.AppendUint64)
	} else {
		b = appendSparse(append(b, form), sparse, rows)
	}
	return appendList(b, d.Nulls, appendCount)
}

// apply returns the state after a record, and its edits. It changes nothing. The error is
// ErrConflict if the record was made for another state, or else ErrCorrupt or ErrVersion.
func apply(s *State, record []byte) (*State, []Edit, error) {
	r := recordReader{manifestReader: manifestReader{codec.Reader{B: record}}}
	fields := readRecordFields(&r.Reader)
	edits := readList(&r.Reader, func() Edit { return r.edit(s) })
	for _, f := range fields {
		if f.tag != tagTerms { // readState reads that field
			f.readValue(&r.Reader, func(value *codec.Reader) { readEditField(value, f.tag, s, edits) })
		}
	}
	if r.missing {
		return nil, nil, fmt.Errorf("%w: a chunk that the commit changes is gone", ErrConflict)
	}
	if err := r.End(); err != nil {
		return nil, nil, undecodable(err)
	}
	for i := range edits {
		edits[i].ApplyEffect(s.Tables.Get(edits[i].ID))
	}
	next, err := s.with(edits)
	return next, edits, err
}

type recordReader struct {
	manifestReader
	missing bool // the steps went beyond the old chunks
}

func (r *recordReader) edit(s *State) Edit {
	e := Edit{ID: r.Text()}
	if logged, revision := r.Flag(), r.Uvarint(); logged {
		e.Old = &TableState{Name: e.ID, Revision: revision}
	}
	e.Release = r.Flag()
	kind := r.Count(clusterState)
	if kind == noState {
		return e
	}
	t := *cmp.Or(s.Tables.Get(e.ID), &TableState{ID: e.ID})
	t.History = nil // see tagVersions
	if kind == clusterState {
		r.clusterFields(&t)
	}
	t.Name = r.Text()
	if r.Flag() {
		t.View = r.Text()
	}
	t.Version, t.Revision, t.SchemaVersion, t.Adopted = r.Uvarint(), r.Uvarint(), r.Uvarint(), r.Uvarint()
	t.LastColumn, t.NextIdentity = r.number(), r.Varint()
	if r.Flag() {
		t.Schema = nil
		if r.Flag() {
			t.Schema = r.schema()
			r.schemaDetails(t.Schema)
		}
	}
	t.Chunks, e.New = r.attachPatches(r.chunks(Flatten(t.Chunks))), &t
	return e
}

// chunks reads what appendSteps wrote.
func (r *recordReader) chunks(old []Chunk) (chunks []Chunk) {
	var pieces map[string]*Piece
	var piece *Piece
	for rest := old; r.Err == nil; {
		step := r.Uvarint()
		kind, n := step%steps, int(min(step/steps, MaxChunks))
		if kind == stepDelete {
			n = 1
		}
		switch {
		case kind == stepEnd:
			return chunks
		case kind == stepPiece:
			if pieces == nil {
				pieces = piecesOf(old)
			}
			p := r.piece()
			p.IsPatch = n == 1
			if !samePiece(pieces[p.ID], p) {
				pieces[p.ID], piece = p, p
			} else {
				piece = pieces[p.ID]
			}
		case kind == stepInsert:
			chunks = append(chunks, Chunk{Piece: piece, Index: n, Deleted: r.deletions(nil)})
			if piece == nil {
				r.Failf("a chunk without a piece")
			}
		case n > len(rest):
			r.missing = true
			r.Fail(ErrConflict)
		default:
			if kind != stepRemove {
				chunks = append(slices.Grow(chunks, len(rest)), rest[:n]...)
			}
			if kind == stepDelete {
				chunks[len(chunks)-1].Deleted = r.deletions(rest[0].Deleted)
			}
			rest = rest[n:]
		}
	}
	return nil
}

// piece reads what appendPiece wrote.
func (r *recordReader) piece() *Piece {
	return &Piece{ID: r.Text(), Columns: readList(&r.Reader, r.number)}
}

// piecesOf returns the pieces of chunks, by id.
func piecesOf(chunks []Chunk) map[string]*Piece {
	pieces := map[string]*Piece{}
	for i, c := range chunks {
		if i == 0 || c.Piece != chunks[i-1].Piece {
			pieces[c.Piece.ID] = c.Piece
		}
	}
	return pieces
}

// deletions reads what appendDeletions wrote.
func (r *recordReader) deletions(old *Deletions) *Deletions {
	d := &Deletions{Bits: slices.Clone(cmp.Or(old, &Deletions{}).Bits)}
	flip := func(word int, mask uint64) {
		d.Bits = append(d.Bits, make([]uint64, max(word+1-len(d.Bits), 0))...)
		d.Bits[word] ^= mask
	}
	form, n := r.Count(runRows), r.Count(len(r.B))
	d.Bits = slices.Grow(d.Bits, max(min(2*n, column.ChunkRows/64)-len(d.Bits), 0))
	if form == runRows {
		d.Bits = flipRuns(&r.Reader, d.Bits, n)
	}
	for i, row := 0, 0; form != runRows && i < n && r.Err == nil; i++ {
		if form == denseRows {
			flip(i, r.Uint64())
		} else {
			row += r.Count(maxSparseRow - row)
			flip(row>>6, 1<<(row&63))
		}
	}
	for _, w := range d.Bits {
		d.Count += bits.OnesCount64(w)
	}
	d.Nulls = readList(&r.Reader, r.number)
	if d.Count == 0 {
		return nil
	}
	return d
}
