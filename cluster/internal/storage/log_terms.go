package storage

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
)

// TermChange is a place in a log where the entry at Index has the term To, and the one before it
// From. With these, a node can check that the log of a leader continues its own.
type TermChange struct {
	Index, From, To uint64
	// ID tells apart two terms with one number, which voters that have forgotten can begin. It is
	// the random ID of the term's first proposal, so it takes no entry of its own.
	ID uint64
}

// The values of TermChange.ID that no proposal has.
const (
	unknownTermID = 0              // a node of protocol 8 has noted the change
	emptyTermID   = math.MaxUint64 // the term has no proposal so far
)

// maxTermChanges limits those that a Replica remembers.
const maxTermChanges = 64

// tagTerms has the TermChanges, and is only for the snapshot of a replicated log.
const tagTerms tag = 12<<1 | ignorable

// noteTerm is called before r advances to e. proposal is the ID in e, or 0.
func (r *Replica) noteTerm(e LogEntry, proposal uint64) {
	if e.Term != r.AppliedTerm {
		kept := r.TermChanges[max(len(r.TermChanges)+1-maxTermChanges, 0):]
		r.TermChanges = append(slices.Clip(kept), TermChange{e.Index, r.AppliedTerm, e.Term, emptyTermID})
	}
	if last := len(r.TermChanges) - 1; proposal != 0 && last >= 0 && r.TermChanges[last].ID == emptyTermID {
		r.TermChanges = slices.Clone(r.TermChanges) // earlier versions of r share them
		r.TermChanges[last].ID = proposal
	}
}

func appendTermChanges(b []byte, changes []TermChange) []byte {
	return appendList(b, changes, func(b []byte, c TermChange) []byte {
		return appendNumbers(b, c.Index, c.From, c.To, c.ID)
	})
}

func readTermChanges(r *codec.Reader) []TermChange {
	return readList(r, func() TermChange { return TermChange{r.Uvarint(), r.Uvarint(), r.Uvarint(), r.Uvarint()} })
}

// EncodeTerms returns the part of r that another node needs for DivergesFrom.
func (r *Replica) EncodeTerms() []byte {
	return appendTermChanges(appendNumbers(nil, r.Applied, r.AppliedTerm), r.TermChanges)
}

// DecodeTerms reads what EncodeTerms wrote.
func DecodeTerms(b []byte) (*Replica, error) {
	in := &codec.Reader{B: b}
	r := &Replica{Applied: in.Uvarint(), AppliedTerm: in.Uvarint(), TermChanges: readTermChanges(in)}
	return r, in.Err
}

// DivergesFrom reports whether the terms of another replica show that its log will never have all
// entries that r has applied.
func (r *Replica) DivergesFrom(other *Replica) bool {
	for _, c := range other.TermChanges {
		if r.ConflictsWith(c.Index-1, c.From) || r.ConflictsWith(c.Index, c.To) {
			return true
		}
		mayLag := c.To == other.AppliedTerm && other.Applied < r.Applied
		i := slices.IndexFunc(r.TermChanges, func(own TermChange) bool { return own.To == c.To })
		if i >= 0 && r.TermChanges[i].differsFrom(c, mayLag) {
			return true
		}
	}
	return r.ConflictsWith(other.Applied, other.AppliedTerm)
}

// differsFrom reports whether another term has only the number of c. With mayLag, the other replica
// may not have reached the first proposal yet.
func (c TermChange) differsFrom(other TermChange, mayLag bool) bool {
	switch {
	case c.Index != other.Index, c.From != other.From:
		return true
	case c.ID == emptyTermID, c.ID == unknownTermID, other.ID == unknownTermID:
		return false
	case other.ID == emptyTermID:
		return !mayLag
	}
	return c.ID != other.ID
}

// ConflictsWith reports whether a log with an entry of an index and a term lacks the last one that
// r has applied. Terms never fall along a log, so an entry at any index may tell.
func (r *Replica) ConflictsWith(index, term uint64) bool {
	return index <= r.Applied && term > r.AppliedTerm || index >= r.Applied && term < r.AppliedTerm
}
