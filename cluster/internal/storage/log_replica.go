package storage

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
)

// ReplicatedLog is the commit log as the consensus protocol uses it. Package cluster/replicate
// decides what is committed. The log applies that by itself, so a directory opens without Raft.
type ReplicatedLog interface {
	// State returns what the commit log says. It is never nil.
	State() *State
	// Replica returns nil unless the log is replicated.
	Replica() *Replica
	// Restore replaces the log by a replicated one, durably.
	Restore(r Replica, s *State) error
	// Archive keeps a copy of the log, if it is on disk and has tables, and returns that file.
	Archive() (file string, err error)
	// Save stores a batch, and returns the outcomes of the entries that are committed by it. All is
	// durable then, but for a new commit index. After an error the batch may be on disk.
	Save(b Batch) ([]Outcome, error)
}

// Replica is a node's copy of a replicated log, apart from the State. It never changes.
type Replica struct {
	ID         uint64 // a copy that has lost entries needs another id
	Term, Vote uint64

	Applied, AppliedTerm uint64     // the index and term of the last entry in the State
	Config               LogEntry   // the last configuration among these entries
	Tail                 []LogEntry // the later entries, which may yet be replaced

	TermChanges []TermChange // the last changes up to Applied; an old log may lack some
}

// LogEntry is an entry of a replicated log.
type LogEntry struct {
	Index, Term uint64
	Data        []byte // a Proposal, a configuration, or nothing

	IsConfig bool
	Sole     uint64 // the id of the only replica of a configuration, or 0 if it has several
}

// Batch is a change of a Replica. Its entries replace those from the same index on.
type Batch struct {
	Term, Vote, Commit uint64
	Entries            []LogEntry
}

// Outcome is the result of applying an entry.
type Outcome struct {
	Index    uint64
	State    *State // the state after the entry
	Proposal uint64 // the proposal's ID, or 0
	Err      error  // why the proposal was rejected
}

// IsSole reports whether there is no other replica, and none is being added. Whatever this one has
// stored is then committed.
func (r *Replica) IsSole() bool { return r.Config.Sole == r.ID && !r.Reconfiguring() }

// Reconfiguring reports whether the log has a configuration that is not known to be committed.
func (r *Replica) Reconfiguring() bool {
	return slices.ContainsFunc(r.Tail, func(e LogEntry) bool { return e.IsConfig })
}

// Last returns the index and the term of the last entry.
func (r *Replica) Last() (index, term uint64) {
	if len(r.Tail) == 0 {
		return r.Applied, r.AppliedTerm
	}
	e := r.Tail[len(r.Tail)-1]
	return e.Index, e.Term
}

// StateAtEnd returns what becomes of the state s of r if all its entries are committed.
func (r *Replica) StateAtEnd(s *State) *State {
	c := emptyLog()
	c.state, c.replica = s, r
	last, _ := r.Last()
	c.accept(r.committing(last))
	return c.state
}

// check returns an error if the entries of b do not continue those of r, or are too new.
func (r *Replica) check(b Batch) error {
	last, _ := r.Last()
	for i, e := range b.Entries {
		if e.Index <= r.Applied || e.Index > last+1 || i > 0 && e.Index <= last {
			return fmt.Errorf("%w: entry %d of the log follows entry %d", ErrCorrupt, e.Index, last)
		}
		if err := e.checkFields(); err != nil {
			return err
		}
		last = e.Index
	}
	return nil
}

// committing returns a batch that only raises the commit index.
func (r *Replica) committing(index uint64) Batch {
	return Batch{Term: r.Term, Vote: r.Vote, Commit: index}
}

// restore replaces the replica and the state.
func (c *logContent) restore(r Replica, s *State) {
	c.replica, c.state = &r, s.sharing(c.state)
}

// accept adds a batch that Replica.check allows, and applies what is committed.
func (c *logContent) accept(b Batch) (outcomes []Outcome) {
	r := *c.replica
	r.Term, r.Vote = b.Term, b.Vote
	if len(b.Entries) > 0 {
		r.Tail = slices.Concat(r.Tail[:b.Entries[0].Index-r.Applied-1], b.Entries)
	}
	for len(r.Tail) > 0 && (r.Applied < b.Commit || r.IsSole()) {
		e := r.Tail[0]
		o := Outcome{Index: e.Index}
		if e.IsConfig {
			r.Config = e
		} else if len(e.Data) > 0 {
			o.Proposal, o.Err = c.applyProposal(e.Data)
		}
		o.State = c.state
		outcomes = append(outcomes, o)
		r.noteTerm(e, o.Proposal)
		r.Applied, r.AppliedTerm, r.Tail = e.Index, e.Term, r.Tail[1:]
	}
	if len(r.Tail) == 0 {
		r.Tail = nil // frees the entries
	}
	c.replica = &r
	return outcomes
}

func (c *logContent) applyProposal(data []byte) (id uint64, err error) {
	p, err := decodeProposal(data)
	if err != nil {
		return 0, err
	}
	next, edits, err := p.apply(c.state)
	if err == nil {
		c.advance(next, edits, 0)
	}
	return p.ID, err
}

func appendLogEntry(b []byte, e LogEntry) []byte {
	b = codec.AppendFlag(appendNumbers(b, e.Index, e.Term, e.Sole), e.IsConfig)
	return append(appendCount(b, len(e.Data)), e.Data...)
}

func readLogEntry(r *codec.Reader) LogEntry {
	return LogEntry{Index: r.Uvarint(), Term: r.Uvarint(), Sole: r.Uvarint(), IsConfig: r.Flag(), Data: bytes.Clone(r.Bytes())}
}

func appendBatch(b []byte, batch Batch) []byte {
	return appendList(appendNumbers(b, batch.Term, batch.Vote, batch.Commit), batch.Entries, appendLogEntry)
}

func readBatch(r *codec.Reader) Batch {
	return Batch{r.Uvarint(), r.Uvarint(), r.Uvarint(), readList(r, func() LogEntry { return readLogEntry(r) })}
}

func appendReplica(b []byte, r *Replica) []byte {
	b = appendLogEntry(appendNumbers(b, r.ID, r.AppliedTerm), r.Config)
	return appendBatch(b, Batch{r.Term, r.Vote, r.Applied, r.Tail})
}

func readReplica(in *codec.Reader) *Replica {
	r := &Replica{ID: in.Uvarint(), AppliedTerm: in.Uvarint(), Config: readLogEntry(in)}
	b := readBatch(in)
	r.Term, r.Vote, r.Applied = b.Term, b.Vote, b.Commit
	if err := r.check(b); err != nil {
		in.Fail(err)
	}
	r.Tail = b.Entries
	return r
}

// EncodeSnapshot returns what another node needs to continue a log after the applied entries of r.
func EncodeSnapshot(r *Replica, s *State) []byte {
	applied := &Replica{Term: r.AppliedTerm, Applied: r.Applied, AppliedTerm: r.AppliedTerm, Config: r.Config}
	return appendState(appendReplica(nil, applied), r, s, nil)
}

// DecodeSnapshot reads what EncodeSnapshot wrote. The Replica has no ID.
func DecodeSnapshot(b []byte) (Replica, *State, error) {
	in := &codec.Reader{B: b}
	r := readReplica(in)
	s, _, err := readState(in, r)
	return *r, s, err
}
