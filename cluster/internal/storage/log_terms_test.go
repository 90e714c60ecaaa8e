package storage

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/codec"
)

// afterEntries returns a replica that has applied entries, each a term and the ID of a proposal.
func afterEntries(entries ...[2]uint64) *Replica {
	c := emptyLog()
	c.replica = &Replica{ID: 1, Applied: 1, AppliedTerm: 1}
	for i, e := range entries {
		entry := LogEntry{Index: uint64(i + 2), Term: e[0], Data: Proposal{ID: e[1]}.Encode()}
		c.accept(Batch{Commit: entry.Index, Entries: []LogEntry{entry}})
	}
	return c.replica
}

func TestNoPrefixOfALogDivergesFromAnother(t *testing.T) {
	random, log := rand.New(rand.NewPCG(1, 2)), [][2]uint64{}
	var prefixes []*Replica
	for term := uint64(1); term < maxTermChanges+10; term += random.Uint64N(2) {
		log = append(log, [2]uint64{term, random.Uint64N(3)})
		prefixes = append(prefixes, afterEntries(log...))
	}
	for _, a := range prefixes {
		sent, err := DecodeTerms(a.EncodeTerms())
		must(t, err)
		for _, b := range prefixes {
			if b.DivergesFrom(sent) {
				t.Fatalf("%d entries diverge from %d", b.Applied, a.Applied)
			}
		}
	}
}

func TestTermsWithOneNumberAreToldApart(t *testing.T) {
	own := afterEntries([][2]uint64{{2, 0}, {2, 7}, {2, 8}, {3, 0}}...)
	for name, log := range map[string][][2]uint64{
		"another proposal": {{2, 0}, {2, 9}, {2, 8}, {3, 0}, {3, 5}},
		"no proposal":      {{2, 0}, {2, 0}, {2, 0}, {3, 0}, {3, 5}},
		"an earlier end":   {{2, 0}, {2, 7}, {3, 0}, {3, 4}, {3, 5}},
	} {
		if !own.DivergesFrom(afterEntries(log...)) {
			t.Errorf("a term with %s is not noticed", name)
		}
	}
}

func TestTermsAreStoredOnlyInTheirField(t *testing.T) {
	disk, r := vfstest.NewDisk(), afterEntries([][2]uint64{{2, 0}, {2, 7}, {4, 0}}...)
	must(t, openDirectory(t, disk).Restore(*r, &State{}))
	after := openDirectory(t, disk.Clone().Crash(vfstest.Forget, nil))
	if got := after.Replica().TermChanges; !slices.Equal(got, r.TermChanges) || !after.Tagged() {
		t.Errorf("got %v, want %v in format 12", got, r.TermChanges)
	}
	if file, err := disk.ReadFile(logPath); err != nil || bytes.Contains(file, []byte("term ")) {
		t.Errorf("the log has terms among its epochs: %v", err)
	}
}

func TestTermsOfProtocol8AreRead(t *testing.T) {
	own := afterEntries([][2]uint64{{2, 0}, {2, 7}}...)
	old := appendReplica(nil, &Replica{Term: 2, Applied: 3, AppliedTerm: 2})
	old = append(codec.AppendText(append(old, 1), "term 0000000000000001 2"), 2)
	sent := EncodeSnapshot(own, &State{})
	for id, snapshot := range map[uint64][]byte{unknownTermID: append(old, 0), 7: sent} {
		r, s, err := DecodeSnapshot(snapshot)
		must(t, err)
		r.noteTerm(LogEntry{Index: 4, Term: 2}, 8)
		if !slices.Equal(r.TermChanges, []TermChange{{2, 1, 2, id}}) || len(s.Epochs) > 0 {
			t.Errorf("the terms are %v, and the epochs %v", r.TermChanges, s.Epochs)
		}
		if own.DivergesFrom(&r) || r.DivergesFrom(own) {
			t.Errorf("the term with the id %d diverges", id)
		}
	}
}
