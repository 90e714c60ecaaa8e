package storage

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
)

// Proposal is a commit as it is sent to a replicated log. It has all that decides whether it takes
// effect, so every node comes to the same result.
type Proposal struct {
	ID    uint64 // random, so that the proposer finds its outcome
	Node  string // id of the proposer
	Epoch uint64 // the proposer's epoch; see State.Epochs

	// Fence means that the proposal only raises the epoch of Node. Earlier proposals of that node
	// have then been applied, or never will be.
	Fence  bool
	Reads  []Read
	Record []byte // see EncodeEdits
}

// Read is a version of a table on which a commit depends. It is 0 outside the log.
type Read struct {
	ID      string
	Version uint64
}

// ErrFenced is the outcome of a proposal that came after a fence. It may be proposed again.
var ErrFenced = errors.New("the commit was given up")

// EncodeEdits returns the record of some edits.
func EncodeEdits(edits []Edit) []byte {
	s := &State{}
	for _, e := range edits {
		s.Tables.Set(e.ID, e.Old)
	}
	return appendRecord(nil, s, edits)
}

// Encode returns p as the Data of a LogEntry.
func (p Proposal) Encode() []byte {
	b := codec.AppendFlag(codec.AppendText(appendNumbers(nil, p.ID, p.Epoch), p.Node), p.Fence)
	b = appendList(b, p.Reads, func(b []byte, r Read) []byte { return appendNumbers(codec.AppendText(b, r.ID), r.Version) })
	return append(b, p.Record...)
}

func decodeProposal(b []byte) (Proposal, error) {
	r := codec.Reader{B: b}
	p := Proposal{ID: r.Uvarint(), Epoch: r.Uvarint(), Node: r.Text(), Fence: r.Flag()}
	p.Reads = readList(&r, func() Read { return Read{r.Text(), r.Uvarint()} })
	p.Record = r.B
	return p, r.Err
}

// apply returns the state after p, and its edits. An error means that p is rejected.
func (p Proposal) apply(s *State) (*State, []Edit, error) {
	if p.Fence {
		next := &State{Tables: s.Tables, ids: s.ids, Epochs: map[string]uint64{}}
		maps.Copy(next.Epochs, s.Epochs)
		next.Epochs[p.Node]++
		return next, nil, nil
	}
	if p.Epoch != s.Epochs[p.Node] {
		return nil, nil, ErrFenced
	}
	for _, r := range p.Reads {
		if t := cmp.Or(s.Tables.Get(r.ID), &TableState{Name: r.ID}); t.Version != r.Version {
			return nil, nil, fmt.Errorf("%w: table %s has changed since the transaction read it", ErrConflict, t.Name)
		}
	}
	return apply(s, p.Record)
}

// Encode returns s as bytes, for another node.
func (s *State) Encode() []byte { return appendState(nil, new(Replica), s, nil) }

// DecodeState reads what State.Encode wrote.
func DecodeState(b []byte) (*State, error) {
	s, _, err := readState(&codec.Reader{B: b}, new(Replica))
	return s, err
}

// appendState appends the epochs, and then the snapshotRecord with the TermChanges of a replica.
func appendState(b []byte, of *Replica, s *State, dropped map[string]bool) []byte {
	b = appendList(b, slices.Sorted(maps.Keys(s.Epochs)), func(b []byte, node string) []byte {
		return appendNumbers(codec.AppendText(b, node), s.Epochs[node])
	})
	var fields []field
	if len(of.TermChanges) > 0 {
		fields = []field{{tagTerms, appendTermChanges(nil, of.TermChanges)}}
	}
	return append(b, snapshotRecord(s, dropped, fields...)...)
}

// readState undoes appendState, and gives a replica its TermChanges.
func readState(r *codec.Reader, of *Replica) (*State, []Edit, error) {
	s := &State{Epochs: map[string]uint64{}}
	for left := r.Count(len(r.B)); left > 0 && r.Err == nil; left-- {
		node := r.Text()
		s.Epochs[node] = r.Uvarint()
	}
	of.TermChanges = takeTermKeys(s.Epochs)
	record := r.B
	for _, f := range readRecordFields(r) {
		if f.tag == tagTerms {
			f.readValue(r, func(value *codec.Reader) { of.TermChanges = readTermChanges(value) })
		}
	}
	if r.Err != nil {
		return nil, nil, undecodable(r.Err)
	}
	return apply(s, record)
}
