package replicate

import (
	"bytes"
	"errors"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster"
)

// The tests of package cluster run whole groups.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestTheRosterSettlesOnTheFittestVoters(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, standings := &roster{Seats: []seat{{RaftID: 1, Votes: true}}}, map[uint64]standing{1: {durable, true}}
		for i := range rapid.Uint64Max(8).Draw(t, "others") {
			f := fitness(rapid.IntRange(int(gone), int(durable)).Draw(t, "fitness"))
			standings[i+2] = standing{f, f > dead}
			r.Seats = append(r.Seats, seat{RaftID: i + 2, Votes: rapid.Bool().Draw(t, "votes")})
		}
		of := func(s seat) standing { return standings[s.RaftID] }
		for steps := 0; ; steps++ {
			c, due := r.next(of, 1)
			if !due {
				break
			} else if steps > 30 || c.seat.RaftID == 1 || c.kind == raftpb.ConfChangeAddNode && !of(c.seat).ready {
				t.Fatalf("step %d is %+v", steps, c)
			}
			r = r.with(c)
		}
		staying, worstVoter, bestLearner := 0, durable, gone
		for _, s := range r.Seats {
			if of(s).fitness != resigning {
				staying++
			}
			if s.Votes {
				worstVoter = min(worstVoter, of(s).fitness)
			} else {
				bestLearner = max(bestLearner, of(s).fitness)
			}
		}
		if r.voters() != wantedVoters(staying) || worstVoter < max(bestLearner, dead) {
			t.Fatalf("the roster is %+v", r.Seats)
		}
	})
}

func FuzzEnvelope(f *testing.F) {
	config, _ := proto.Marshal((&roster{}).encode(reconfiguration{raftpb.ConfChangeAddNode, seat{RaftID: 1}}))
	m := &raftpb.Message{Type: new(raftpb.MsgApp), Entries: []*raftpb.Entry{{Type: new(raftpb.EntryConfChange), Data: config}}}
	f.Add(envelope{opStep, "n", 1, 2, encodeMessages([]*raftpb.Message{m})}.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := decodeEnvelope(b)
		if again, _ := decodeEnvelope(e.encode()); err == nil && !bytes.Equal(again.encode(), e.encode()) {
			t.Errorf("%v became %v", e, again)
		}
		messages, _ := decodeMessages(e.body)
		for _, m := range messages {
			for _, entry := range m.Entries {
				if _, err := logEntryOf(entry); err != nil && !errors.Is(err, cluster.ErrGarbled) {
					t.Error(err)
				}
			}
		}
	})
}
