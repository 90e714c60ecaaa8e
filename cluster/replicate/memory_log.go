package replicate

import (
	"errors"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// A node that is further behind than this gets a snapshot.
const (
	retainedEntries = 1024
	retainedBytes   = 16 << 20
)

// memoryLog is the raft.Storage: the last entries of the log. Snapshots are made when a node needs
// one.
type memoryLog struct {
	*raft.MemoryStorage
	store storage.ReplicatedLog

	// Since the entry checkpoint, which is where the next compaction ends:
	checkpoint     uint64
	entries, bytes int
}

func newMemoryLog(store storage.ReplicatedLog, members *roster) (*memoryLog, error) {
	l, r := &memoryLog{MemoryStorage: raft.NewMemoryStorage(), store: store}, store.Replica()
	var tail []*raftpb.Entry
	for _, e := range r.Tail {
		kind := raftpb.EntryNormal
		if e.IsConfig {
			kind = raftpb.EntryConfChange
		}
		tail = append(tail, &raftpb.Entry{Index: new(e.Index), Term: new(e.Term), Type: new(kind), Data: e.Data})
	}
	return l, errors.Join(
		l.ApplySnapshot(&raftpb.Snapshot{Metadata: metadataOf(r, members)}),
		l.SetHardState(&raftpb.HardState{Term: new(r.Term), Vote: new(r.Vote), Commit: new(r.Applied)}),
		l.add(tail),
	)
}

func metadataOf(r *storage.Replica, members *roster) *raftpb.SnapshotMetadata {
	config := &raftpb.ConfState{}
	for _, s := range members.Seats {
		if s.Votes {
			config.Voters = append(config.Voters, s.RaftID)
		} else {
			config.Learners = append(config.Learners, s.RaftID)
		}
	}
	return &raftpb.SnapshotMetadata{Index: new(r.Applied), Term: new(r.AppliedTerm), ConfState: config}
}

// logEntryOf returns an entry of Raft as it is stored.
func logEntryOf(e *raftpb.Entry) (storage.LogEntry, error) {
	entry := storage.LogEntry{Index: e.GetIndex(), Term: e.GetTerm(), Data: e.GetData()}
	if e.GetType() == raftpb.EntryNormal {
		return entry, nil
	}
	r, err := rosterOf(entry.Data)
	entry.IsConfig = true
	if err == nil && len(r.Seats) == 1 {
		entry.Sole = r.Seats[0].RaftID
	}
	return entry, err
}

// Snapshot returns the applied state.
func (l *memoryLog) Snapshot() (*raftpb.Snapshot, error) {
	r := l.store.Replica()
	members, err := rosterOf(r.Config.Data)
	if err != nil {
		return nil, err
	}
	return &raftpb.Snapshot{Data: storage.EncodeSnapshot(r, l.store.State()), Metadata: metadataOf(r, members)}, nil
}

func (l *memoryLog) add(entries []*raftpb.Entry) error {
	for _, e := range entries {
		l.entries, l.bytes = l.entries+1, l.bytes+len(e.Data)
	}
	return l.Append(entries)
}

func (l *memoryLog) last() uint64 {
	index, _ := l.LastIndex() // cannot fail
	return index
}

// compact forgets old entries, if there are enough later ones.
func (l *memoryLog) compact(commit uint64) error {
	if l.entries < retainedEntries && l.bytes < retainedBytes {
		return nil
	}
	err := l.Compact(l.checkpoint)
	l.checkpoint, l.entries, l.bytes = commit, 0, 0
	if errors.Is(err, raft.ErrCompacted) {
		return nil
	}
	return err
}
