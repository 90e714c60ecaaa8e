package replicate

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

func init() { consensus.New, consensus.Banned = newGroup, bannedIn }

const (
	// leaderTimeout is how long a node waits for a leader while a majority answers.
	leaderTimeout = 5 * time.Second
	// peerTimeout is how long it waits for an answer to a small request.
	peerTimeout = 3 * time.Second
)

// group implements consensus.Group.
type group struct {
	host   consensus.Host
	store  storage.ReplicatedLog
	self   consensus.Node
	began  time.Time
	logger *slog.Logger

	ctx    context.Context // ends at Close
	stop   context.CancelFunc
	tasks  sync.WaitGroup
	roster atomic.Pointer[roster] // never nil; it changes with mu held

	diskFailed chan struct{} // see NoteDiskFailure; it has a buffer of one

	readers   sync.Mutex // comes after mu, and is never held during a write or a request
	published published
	staleness stalenessCheck

	mu      sync.Mutex // is held during writes to the disk, but never during a request
	waiters map[chan struct{}]func() bool
	started bool
	view    consensus.View
	changed <-chan struct{} // closed when view is stale

	// See raft.go.
	raw         *raft.RawNode // nil without a group
	log         *memoryLog
	id          uint64 // the id of this node in Raft
	leader      uint64
	term        uint64
	commit      uint64
	heard       time.Time // the time of the last message from a leader
	heardFrom   uint64    // the sender of that message, unless it has handed over
	doubts      bool      // the leader may be gone
	activeUntil time.Time // a leader ticks at least until then
	failedAt    time.Time // the last failure of the disk
	failure     error

	// See transport.go.
	peers     map[uint64]*peer
	transfers int // large requests that are running

	// See commit.go.
	committed []storage.Outcome // the outcomes that wait for Host.Install
	installed uint64
	proposals map[uint64]*proposal // the open proposals of this node, by id
	reads     map[string]uint64    // results of ReadIndex by its context; 0 while it runs
	leaseFrom time.Time            // a majority has followed this leader since
	abandoned int                  // proposals with an unknown outcome; those of earlier processes count as one
	settling  chan struct{}        // has a value while Settle runs
	caughtUp  time.Time

	// See membership.go.
	due      bool // another round of manage
	hasNews  bool // the next round must ask all nodes
	founding bool
	founded  time.Time // the time when the node founded or joined the group
	resigns  bool
	resigned map[string]bool // ids of the nodes that have told this one, until the roster has them
	stranded bool            // the last round found that this node cannot get a leader now
	lostTail bool            // the leader has had entries of this node that are gone
	banned   error

	// See divergence.go and staleness.go.
	diverged      bool     // the leader lacks commits of this node
	divergedNodes []string // names of the live nodes with another log
	hadLeader     bool     // the node has known a leader since the start
}

func newGroup(host consensus.Host, store storage.ReplicatedLog) consensus.Group {
	g := &group{
		host: host, store: store, self: host.Self(), began: time.Now(), waiters: map[chan struct{}]func() bool{},
		peers: map[uint64]*peer{}, proposals: map[uint64]*proposal{}, reads: map[string]uint64{},
		resigned: map[string]bool{}, abandoned: 1, settling: make(chan struct{}, 1), logger: host.Logger(),
	}
	g.roster.Store(&roster{Banned: bannedIn(store.Replica())})
	g.diskFailed = make(chan struct{}, 1)
	g.publish()
	g.ctx, g.stop = context.WithCancel(context.Background())
	return g
}

func (g *group) Start(ctx context.Context) error {
	if err := g.launch(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	seated := false
	_ = g.await(ctx, func() bool {
		seated = g.hasSettled() && g.roster.Load().seat(g.id).Node == g.self
		return seated || g.banned != nil || g.stranded && len(g.committed) == 0
	})
	if seated {
		_ = g.CatchUp(ctx) // else it shows older rows for now
		if index, err := g.ReadIndex(ctx); err == nil {
			g.awaitPeers(ctx, electionTimeout, index) // the node leads, so only it may know its seat yet
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.banned
}

// launch loads the log, and starts the goroutines.
func (g *group) launch() error {
	view, changed := g.host.View()
	g.mu.Lock()
	defer g.unlock()
	if g.ctx.Err() != nil {
		return cluster.ErrClosed
	}
	g.view, g.changed, g.started, g.due = view, changed, true, true
	if err := g.load(); err != nil {
		return err
	}
	g.installed = g.commit
	g.tasks.Go(func() { g.watch(changed) })
	g.tasks.Go(g.tick)
	g.tasks.Go(g.install)
	g.tasks.Go(g.manage)
	return nil
}

// hasSettled reports whether this node has a leader, all have seats, and no promotion is due.
func (g *group) hasSettled() bool {
	r := g.roster.Load()
	spare := slices.ContainsFunc(r.Seats, func(s seat) bool { return !s.Votes && g.isLive(s.ID) })
	return g.leaderNode() != "" && r.seat(g.id) != nil && r.hasAll(g.view.Live) && (!spare || r.voters() >= wantedVoters(len(r.Seats)))
}

func (g *group) NoteDiskFailure() {
	if g.Status().Leader.ID != g.self.ID { // a new leader looks at its disk anyway
		return
	}
	task.Wake(g.diskFailed)
}

// watch follows the members and the disk.
func (g *group) watch(changed <-chan struct{}) {
	for {
		select {
		case <-changed:
		case <-g.diskFailed:
		case <-time.After(time.Hour): // a dead node is not expected back for ever
		case <-g.ctx.Done():
			return
		}
		var view consensus.View
		view, changed = g.host.View()
		g.mu.Lock()
		g.view, g.changed, g.due, g.hasNews = view, changed, true, true
		g.activate()
		g.unlock()
	}
}

func (g *group) isLive(node string) bool { return hasNode(g.view.Live, node) }

func hasNode(nodes []consensus.Node, id string) bool {
	return slices.ContainsFunc(nodes, func(n consensus.Node) bool { return n.ID == id })
}

// install passes the committed states to the host, which may take long.
func (g *group) install() {
	for g.await(g.ctx, func() bool { return len(g.committed) > 0 }) == nil {
		g.mu.Lock()
		o, leads := g.committed[0], g.leads()
		g.mu.Unlock()
		_ = task.Run(func() error { g.host.Install(o.State, leads); return nil })
		g.mu.Lock()
		g.committed[0], g.committed, g.installed = storage.Outcome{}, g.committed[1:], o.Index
		if p := g.proposals[o.Proposal]; p != nil && !p.decided {
			p.decided, p.err = true, o.Err
		}
		g.unlock()
	}
}

// await waits until a condition is true, which is tested with g.mu held.
func (g *group) await(ctx context.Context, condition func() bool) (err error) {
	if g.ctx.Err() != nil {
		return cluster.ErrClosed
	}
	g.mu.Lock()
	if condition() {
		g.mu.Unlock()
		return nil
	}
	met := make(chan struct{})
	g.waiters[met] = condition
	g.mu.Unlock()
	select {
	case <-met:
		return nil
	case <-ctx.Done():
		err = ctx.Err()
	case <-g.ctx.Done():
		err = cluster.ErrClosed
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.waiters, met)
	return err
}

// awaitFor is await with a time limit. It reports whether the condition was met.
func (g *group) awaitFor(ctx context.Context, limit time.Duration, condition func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return g.await(ctx, condition) == nil
}

// unlock releases g.mu after a change, and wakes those whose conditions are true now.
func (g *group) unlock() {
	g.publish()
	for met, condition := range g.waiters {
		if condition() {
			close(met)
			delete(g.waiters, met)
		}
	}
	g.mu.Unlock()
}

func (g *group) seatIsLive(s seat) bool { return g.isLive(s.ID) }

func (g *group) IsBanned(node string) bool { return slices.Contains(g.roster.Load().Banned, node) }

func (g *group) Close() {
	ctx, cancel := context.WithTimeout(g.ctx, electionTimeout)
	defer cancel()
	if !g.self.Durable { // the node has another id at its next start
		_ = g.Resign(ctx) // else it counts as dead
	}
	g.transferLeadership(ctx, nil)
	g.mu.Lock()
	g.stop()
	g.raw, g.leader = nil, 0
	g.unlock()
	g.tasks.Wait()
}
