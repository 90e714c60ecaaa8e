package consensus

import (
	"context"
	"log/slog"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// New returns a Group that has not started. It is nil unless the program links an implementation.
var New func(Host, storage.ReplicatedLog) Group

// Banned returns the ids of the nodes that a log bans, for the time before its Group has started.
// The Replica may be nil. Banned is set together with New.
var Banned func(*storage.Replica) []string

// Node is a node of the cluster.
type Node struct {
	ID, Name, Addr string
	Durable        bool // the node has a directory; only a node itself knows that
}

// View is the cluster as gossip shows it.
type View struct {
	Live    []Node // the nodes that can replicate the log, this one included
	Missing []Node // the nodes that are expected back, or cannot replicate it
}

// Host is what a Group needs of its node.
type Host interface {
	Self() Node
	// Logger is for elections, and changes of the voters.
	Logger() *slog.Logger
	// View also returns a channel that is closed at the next change.
	View() (View, <-chan struct{})
	// Call passes a request to Group.Handle of another node.
	Call(ctx context.Context, node string, request []byte) ([]byte, error)
	// LocalState returns the state of a log that is not replicated yet. A node with peers commits
	// nothing more to it.
	LocalState() *storage.State
	// Install makes a committed state visible. One goroutine calls it, in the order of the log.
	Install(s *storage.State, leads bool)
	// TakeOver says that this node leads in place of another, whose compactions may be undone.
	TakeOver()
	// DiskHasFailed reports whether the disk was full or broken lately, so that another should lead.
	DiskHasFailed() bool
	// Suspect says that a node has stopped answering, before gossip knows.
	Suspect(node string)
	// Stall says why the log cannot be stored, so that the node misses commits, or nil once it can.
	Stall(error)
	// Stop takes the node out of its cluster.
	Stop(error)
}

// Group is a node's part in the replication of the log. Any number of goroutines may use it. The
// methods that need a leader fail with cluster.ErrNoMajority if there is none within seconds.
type Group interface {
	// Start founds or joins the group, and waits briefly until the node has all commits. It
	// succeeds without a majority.
	Start(ctx context.Context) error
	// Handle answers a request of another node.
	Handle(ctx context.Context, request []byte) ([]byte, error)

	// AtLeader calls f with the id of the leader, and again while f fails because that node is
	// unavailable or no longer leads. The context of f ends when another node takes over.
	AtLeader(ctx context.Context, f func(ctx context.Context, leader string) error) error
	// ReadIndex returns an index that covers all acknowledged commits. This node must lead.
	ReadIndex(ctx context.Context) (uint64, error)
	// Await waits until the state of a fresh result of ReadIndex is installed.
	Await(ctx context.Context, index uint64) error
	// CatchUp waits until all acknowledged commits are installed.
	CatchUp(ctx context.Context) error
	// CatchUpWithLive waits until the commits of all live nodes are installed. It needs no majority.
	CatchUpWithLive(ctx context.Context)
	// Commit proposes the Reads and the Record of p, and waits until the live nodes have installed
	// them. Unless the error is storage.ErrUnknownOutcome, it means that nothing has changed.
	Commit(ctx context.Context, p storage.Proposal) error
	// Fence returns when all that a node has proposed so far is installed, or will never be.
	Fence(ctx context.Context, node string) error
	// Settle is Fence for the proposals of this node that no Commit waits for any more, those of an
	// earlier process too. If there can be none, it does nothing.
	Settle(ctx context.Context) error

	// CheckStale finds out whether this node misses acknowledged commits, unless it has just done
	// so, and waits for those that are on their way. It needs no leader. It gives up when diskHangs
	// is closed.
	CheckStale(ctx context.Context, diskHangs <-chan struct{})
	// NoteDiskFailure says that Host.DiskHasFailed has become true. It does not block.
	NoteDiskFailure()
	// Stale says why this node may miss commits, as of the last CheckStale. It does not block.
	Stale() error
	// IsStalled reports whether the disks of voters keep the log from taking any commit, while this
	// node has all earlier ones.
	IsStalled(ctx context.Context) bool

	// Status does not wait for the disk.
	Status() Status
	// IsBanned reports whether a node was forgotten. It takes no lock.
	IsBanned(node string) bool
	// IsGone reports whether a node was forgotten or has resigned. It takes no lock.
	IsGone(node string) bool
	// Forget bans nodes by their names. forced means that this took a new group; see cluster.Node.
	Forget(ctx context.Context, names []string) (forced bool, err error)
	// CheckResign returns an error if the group has a majority, and would have none after Resign.
	CheckResign(ctx context.Context) error
	// Resign gives up the vote of a node that will not come back.
	Resign(ctx context.Context) error
	// Close hands over the leadership, and waits for the goroutines of the group and for Handle.
	Close()
}

// Status is what a node knows of its group.
type Status struct {
	Leader                  Node            // zero if there is none
	Votes                   map[string]bool // whether each node of the group is a voter, by its id
	Term, Commit, Installed uint64
	Diverged                error // says which live nodes have another log than this one
}
