package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/remote"
)

// run is an application on one node.
//
// First the nodes agree on who takes part (agree.go). Then each node records events: it has reached
// a barrier, has ended, has failed, or has lost another node. Every other node follows these events
// with a request that stays open (follow.go). So all nodes know the state of all others, and if a
// node dies, they notice at once, because its events break off.
//
// A node leaves in two phases, so that the others do not take its end for a death. First it
// reports that it has ended. When it knows that all living nodes have ended, it reports that, too.
// When all have done so, nobody needs anything more.
type run struct {
	app     Application
	n       int
	engine  *engine.Engine
	log     *slog.Logger
	node    *cluster.Node
	self    string // id of this node
	program string // the program that this node runs
	own     *Node  // the application's view of this node

	member *remote.Member // nil if all nodes are in this process
	dir    string         // the node's directory; "" if it has none, or may not write there
	claim  claim

	recorded claim // what recordRun has written

	local    *localNodes // nil unless all nodes are in this process
	isKilled atomic.Bool // by Node.Kill

	mu      sync.Mutex
	changed chan struct{} // closed when one of the fields below has changed

	ready        bool      // this node has joined the others
	acknowledged *proposal // waits for its proposer to begin
	frozen       bool      // the proposer of acknowledged may not begin any more
	refused      error     // the error that ended the waiting for a run

	started bool
	id      string
	members []cluster.Member // ordered by index
	index   int              // the index of this node
	peers   []peer           // ordered by index
	events  [][]byte         // the events of this node
	closed  bool             // no more events will come
	lost    []int            // nodes for the next call of Recover
	losses  int              // number of lost nodes
	settled bool             // all living nodes have ended, so a node that leaves now is not lost
	cause   error            // the reason why the run ends early
	cancel  context.CancelCauseFunc
}

// peer is what is known about a node of the run, also about this one.
type peer struct {
	arrived   map[string]int // how often it has reached each barrier
	recovered map[int]bool   // nodes whose loss it has recovered from
	prepared  bool           // the node knows that the store is ready for Run
	ended     bool           // Run has returned
	bye       bool           // the node knows that all nodes have ended
	lost      bool
	err       error // the result of the node's Run or Recover

	// These fields never change, and need no lock.
	lastRun string          // id of the last run on the node's directory
	life    context.Context // ends when the node is lost
	die     func()
}

// open opens an engine for an application on n nodes. The engine answers the other nodes of the run
// as soon as it has joined them.
func open(ctx context.Context, o engine.Options, n int, app Application) (*run, error) {
	program, err := function.Program()
	if err != nil {
		return nil, err
	}
	had := readClaim(o) // before Open makes files
	e, err := engine.Open(ctx, o)
	if err != nil {
		return nil, err
	}
	core := statement.Inside.Core(e)
	r := &run{program: program, app: app, n: n, engine: e, log: core.Logger, node: core.Node, self: core.Node.ID(), changed: make(chan struct{})}
	if !o.ReadOnly {
		r.dir = o.Dir
	}
	r.claim = had
	if !had.IsOld && had.Nodes == 0 { // or the directory would pass for an old one
		r.writeClaim(had)
	}
	core.Runner.Handle(kindRun, r.serve)
	return r, nil
}

// Kinds of events.
const (
	eventPrepared  = "prepared"  // the node knows that the store is ready for Run
	eventArrive    = "arrive"    // the node has reached the barrier Name
	eventFail      = "fail"      // Run or Recover has returned Err on the node Index
	eventEnd       = "end"       // the node's Run has returned
	eventLost      = "lost"      // the node has lost the node Index
	eventRecovered = "recovered" // the node's Recover has returned for the node Index
	eventBye       = "bye"       // the node knows that all nodes have ended
)

type event struct {
	Kind  string `json:"kind"`
	Name  []byte `json:"name,omitempty"`
	Index int    `json:"index,omitempty"`
	Err   []byte `json:"err,omitempty"`

	err error // the decoded Err
}

// emit records an event of this node, for all nodes. The caller must hold r.mu.
func (r *run) emit(e event) {
	if e.err != nil {
		e.Err = cluster.EncodeError(e.err)
	}
	r.events = append(r.events, cluster.Encode(e))
	r.apply(r.index, e)
}

// apply updates the state after an event of node i. The caller must hold r.mu.
func (r *run) apply(i int, e event) {
	defer r.notify()
	p := &r.peers[i]
	switch e.Kind {
	case eventPrepared:
		p.prepared = true
	case eventArrive:
		p.arrived[string(e.Name)]++
	case eventFail:
		if failed := &r.peers[e.Index]; failed.err == nil {
			failed.err = e.err
			r.end(&NodeError{Name: r.members[e.Index].Name, Index: e.Index, Err: e.err})
			if e.Index != r.index { // notify the others before they see the consequences
				r.emit(e)
			}
		}
	case eventEnd:
		p.ended = true
	case eventLost:
		switch {
		case i == r.index: // lose has done it
		case e.Index == r.index:
			if r.cause == nil { // the run will not recover any more, and node i may die before all know
				r.emit(e)
			}
			r.end(&NodeError{Name: r.members[r.index].Name, Index: r.index, Err: errConsideredDead})
		default:
			r.lose(e.Index, errors.New("another node cannot reach it"))
		}
	case eventRecovered:
		p.recovered[e.Index] = true
	case eventBye:
		p.bye = true
	}
}

// errConsideredDead is the error of a living node that the others consider dead.
var errConsideredDead = errors.New("the other nodes could not reach it and go on without it")

// notify wakes all goroutines that wait for a change. The caller must hold r.mu.
func (r *run) notify() {
	close(r.changed)
	r.changed = make(chan struct{})
}

// end ends the run early. The caller must hold r.mu.
func (r *run) end(cause error) {
	if r.cause == nil {
		r.cause = cause
		r.cancel(cause)
	}
}

// lose records that node i is gone. The caller must hold r.mu.
func (r *run) lose(i int, why error) {
	p := &r.peers[i]
	if r.settled || p.lost {
		return
	}
	p.lost = true
	p.die()
	r.losses++
	if r.isKilled.Load() { // the others are not gone: this node is
		r.end(errKilled)
		r.notify()
		return
	}
	r.log.Warn("a node of the application is gone", "node", r.members[i].Name, "index", i, "error", why)
	r.emit(event{Kind: eventLost, Index: i})
	if _, ok := r.app.(Recoverer); ok {
		r.lost = append(r.lost, i)
	} else {
		r.end(&NodeError{Name: r.members[i].Name, Index: i, Err: ErrNodeGone})
	}
}

// indexOf returns the index of the node with an id, or -1 if it is not one of the run.
func (r *run) indexOf(id string) int {
	return slices.IndexFunc(r.members, func(m cluster.Member) bool { return m.ID == id })
}

// isLost reports whether the node with an id is lost, or is not one of the run.
func (r *run) isLost(id string) bool {
	i := r.indexOf(id)
	return i < 0 || r.peers[i].life.Err() != nil
}

func (r *run) lostIDs() (ids []string) {
	for _, m := range r.members {
		if r.isLost(m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// recovered reports whether no recovery of a node is outstanding. A node that has said bye ignores
// later losses, so nobody may wait for it to recover from them. The caller must hold r.mu.
func (r *run) recovered(p *peer) bool {
	return len(p.recovered) >= r.losses || p.bye || r.cause != nil
}

// run runs the application on this node, from the agreement with the other nodes to the end.
func (r *run) run(ctx context.Context) error {
	if err := r.agree(ctx); err != nil {
		return err
	}
	runCtx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r.cancel = cancel
	r.own = &Node{run: r}
	r.own.store = newStore(r)
	follow, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var tasks sync.WaitGroup
	for i := range r.members {
		if i != r.index {
			tasks.Go(func() { r.follow(follow, i) })
		}
	}
	tasks.Go(func() { r.refuse(follow) })
	r.prepare(runCtx)
	tasks.Go(func() { r.recoverLost(follow, runCtx) })
	r.returned(callUser(func() error { return r.app.Run(runCtx, r.own) }))
	r.leave(ctx)
	stop()
	tasks.Wait()
	r.recordSurvival()
	r.discardRunValues("")
	return r.outcome()
}

// returned records that Run has returned. If the run has already ended, err is only a consequence
// of that.
func (r *run) returned(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil && r.cause == nil {
		r.emit(event{Kind: eventFail, Index: r.index, err: err})
	}
	r.emit(event{Kind: eventEnd})
}

// leaveTime is how long an interrupted node waits for the others.
const leaveTime = 5 * time.Second

// leave waits until all living nodes have ended and know that the others have.
func (r *run) leave(ctx context.Context) {
	wait, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(leaveTime, cancel) })()
	interrupted := context.AfterFunc(ctx, func() { r.fail(context.Cause(ctx)) })
	defer interrupted()
	r.mu.Lock()
	defer r.mu.Unlock()
	told := false
	for !r.all(func(p *peer) bool { return p.ended && r.recovered(p) }) {
		if !told {
			r.log.Info("the application waits for the other nodes to end")
			told = true
		}
		if r.wait(wait) != nil {
			return
		}
	}
	r.settled = true
	r.dropRunTables(wait)
	r.emit(event{Kind: eventBye})
	r.closed = true
	for !r.all(func(p *peer) bool { return p.bye }) && r.wait(wait) == nil {
	}
}

// fail ends the run with an error of this node.
func (r *run) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cause == nil && !r.settled {
		r.emit(event{Kind: eventFail, Index: r.index, err: err})
	}
}

// all reports whether f is true for all living nodes. The caller must hold r.mu.
func (r *run) all(f func(p *peer) bool) bool {
	for i := range r.peers {
		if p := &r.peers[i]; !p.lost && !f(p) {
			return false
		}
	}
	return true
}

// recoverLost calls Recover for lost nodes until follow ends, after the run.
func (r *run) recoverLost(follow, runCtx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		if lost := r.lost; len(lost) > 0 && r.cause == nil {
			r.lost = nil
			r.mu.Unlock()
			err := callUser(func() error { return r.app.(Recoverer).Recover(runCtx, r.own, lost) })
			r.mu.Lock()
			if err != nil && r.cause == nil {
				r.emit(event{Kind: eventFail, Index: r.index, err: err})
			}
			for _, i := range lost {
				r.emit(event{Kind: eventRecovered, Index: i})
			}
			continue
		}
		if r.wait(follow) != nil {
			return
		}
	}
}

// outcome returns the result of the run. If nodes are gone or have failed, it names the one with
// the lowest index of each.
func (r *run) outcome() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cause == nil {
		return nil
	}
	var gone, failed error
	for i := range r.peers {
		p := &r.peers[i]
		if p.err != nil && failed == nil {
			failed = &NodeError{Name: r.members[i].Name, Index: i, Err: p.err}
		}
		if _, ok := r.app.(Recoverer); !ok && p.lost && gone == nil {
			gone = &NodeError{Name: r.members[i].Name, Index: i, Err: ErrNodeGone}
		}
	}
	switch {
	case gone != nil && failed != nil:
		return fmt.Errorf("%w; %w", gone, failed)
	case gone != nil:
		return gone
	case failed != nil:
		return failed
	}
	return r.cause
}
