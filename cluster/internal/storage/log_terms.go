package storage

import (
	"fmt"
	"slices"
)

// TermChange is a place in a log where the entry at Index has the term To, and the one before it
// From. With these, a node can check that a snapshot continues its own log.
type TermChange struct{ Index, From, To uint64 }

// maxTermChanges limits those that a Replica remembers.
const maxTermChanges = 64

// noteTerm is called before r applies e.
func (r *Replica) noteTerm(e LogEntry) {
	if e.Term != r.AppliedTerm {
		r.addTermChange(TermChange{e.Index, r.AppliedTerm, e.Term})
	}
}

func (r *Replica) addTermChange(c TermChange) {
	kept := r.TermChanges[max(len(r.TermChanges)+1-maxTermChanges, 0):]
	r.TermChanges = append(slices.Clip(kept), c)
}

// termKey is the key under which the Index of a TermChange is encoded among the epochs of a state.
// No node has such an id, so older releases just pass it on. They keep the order of the keys.
const termKey = "term %016x %x"

func (c TermChange) key() string { return fmt.Sprintf(termKey, c.From, c.To) }

func parseTermChange(key string, index uint64) (c TermChange, ok bool) {
	c.Index = index
	_, err := fmt.Sscanf(key, termKey, &c.From, &c.To)
	return c, err == nil
}

// ConflictsWith reports whether a log with an entry of an index and a term lacks the last one that
// r has applied. Terms never fall along a log, so an entry at any index may tell.
func (r *Replica) ConflictsWith(index, term uint64) bool {
	return index <= r.Applied && term > r.AppliedTerm || index >= r.Applied && term < r.AppliedTerm
}
