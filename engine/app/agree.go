package app

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/task"
)

// The nodes of a run first agree on who takes part, in two phases. When the node with the lowest
// id sees as many nodes as the run needs, it proposes them, including itself, to all. Each node
// acknowledges one proposal at a time, when it also sees all of these nodes: membership changes
// take a moment to spread. It answers with its claim to an index (index.go), and the proposer
// repeats its proposal in the order of the indexes. When all have acknowledged that, the proposer
// begins. It follows the events of the other nodes, and this tells them to begin, too. So does
// every node that begins.
//
//	         propose              follow, by any that has begun
//	waiting ────────▶ acknowledged ────────▶ running
//	   ▲                   │
//	   └───────────────────┘ abort; or the proposer is gone and no other node has begun
//
// If a proposer is gone, the nodes that wait for it ask each other whether they have begun. A node
// that has not will then ignore the proposer. So if no node has begun, none will, and if one has,
// all learn of it.

// proposal is a run that its proposer may begin.
type proposal struct {
	run      string
	proposer string // id of the node
	program  string
	members  []cluster.Member
	claims   []claim // of the members
}

// setNodes sets the members and their claims.
func (p *proposal) setNodes(nodes []proposedNode) {
	p.members, p.claims = nil, nil
	for _, m := range nodes {
		p.members = append(p.members, cluster.Member{ID: m.ID, Name: m.Name})
		p.claims = append(p.claims, m.Claim)
	}
}

// maxProposeBackoff is the longest pause before an unacknowledged proposal is retried.
const maxProposeBackoff = 100 * time.Millisecond

// overdueTime is how long a complete set of nodes may take to begin before a warning says so.
const overdueTime = 10 * time.Second

const notYet = "the application does not begin yet"

// agree waits for the other nodes. It returns when the run has begun.
func (r *run) agree(ctx context.Context) error {
	said, why := "", ""
	r.mu.Lock()
	r.ready = true
	r.mu.Unlock()
	stopWarning := warnAfter(overdueTime, r.warnOverdue)
	defer func() { stopWarning() }()
	var expelled <-chan struct{}
	if r.member != nil {
		expelled = r.member.Done()
	}
	for {
		changed := r.node.Changed()
		members := r.node.Members()
		r.mu.Lock()
		started, refused, p := r.started, r.refused, r.acknowledged
		again := r.changed
		r.mu.Unlock()
		switch {
		case started:
			return nil
		case refused != nil:
			return refused
		case p != nil && !r.isMember(p.proposer):
			r.resolve(ctx, p)
			continue
		}
		var pause <-chan time.Time
		if p == nil && len(members) >= r.n && members[0].ID == r.self {
			err := r.propose(ctx, members[:r.n])
			if err == nil {
				continue
			}
			level := slog.LevelDebug
			if why != err.Error() {
				why, level = err.Error(), slog.LevelInfo
			}
			r.log.Log(ctx, level, notYet, "error", err)
			r.mu.Lock()
			over := r.started || r.refused != nil || r.acknowledged != nil // the run may have moved on during propose
			// Ignore the changes that the failed proposal made.
			again = r.changed
			r.mu.Unlock()
			if over {
				continue
			}
			pause = time.After(maxProposeBackoff/2 + time.Duration(rand.Text()[0])*maxProposeBackoff/256)
		}
		if text := waitsFor(members, r.n); text != said {
			said = text
			stopWarning()
			stopWarning = warnAfter(overdueTime, r.warnOverdue)
			level := slog.LevelInfo
			if len(members) < r.n { // perhaps somebody must start one
				level = slog.LevelWarn
			}
			r.log.Log(ctx, level, "the application waits", "for", text, "gossip", r.node.Self().Gossip)
		}
		select {
		case <-again:
		case <-changed:
		case <-pause:
		case <-expelled:
			return cmp.Or(r.member.Err(), errors.New("this node has left its cluster"))
		case <-ctx.Done():
			return fmt.Errorf("the application waits for %s: %w", said, context.Cause(ctx))
		}
	}
}

// warnAfter calls warn after some time, unless stop comes first. stop waits for a call that has
// begun, since the program may then read or close its log.
func warnAfter(d time.Duration, warn func()) (stop func()) {
	warned := make(chan struct{})
	timer := time.AfterFunc(d, func() {
		defer close(warned)
		warn()
	})
	return func() {
		if !timer.Stop() {
			<-warned
		}
	}
}

// warnOverdue says what the run waits for if no node is missing, which agree warns of itself.
func (r *run) warnOverdue() {
	if members := r.node.Members(); len(members) >= r.n {
		r.log.Warn("the application still waits", "for", waitsFor(members, r.n))
	}
}

// waitsFor returns what is missing before a run of n nodes can begin.
func waitsFor(members []cluster.Member, n int) string {
	if len(members) >= n {
		return fmt.Sprintf("node %s to begin", members[0].Name)
	}
	text := plan.Plural(int64(n-len(members)), "more node") + "; here:"
	for _, m := range members {
		text += " " + m.Name
	}
	return text
}

// propose asks the other nodes to take part, and begins the run if all of them agree. Otherwise it
// returns the reason. If a retry cannot help, it sets r.refused.
func (r *run) propose(ctx context.Context, members []cluster.Member) error {
	p := &proposal{run: rand.Text(), proposer: r.self, program: r.program, members: members}
	r.mu.Lock()
	if r.started || r.acknowledged != nil { // the run has moved on while agree decided
		r.mu.Unlock()
		return nil
	}
	r.acknowledged, r.frozen = p, false
	r.mu.Unlock()
	asking, cancel := context.WithCancelCause(ctx)
	var watch sync.WaitGroup
	watch.Go(func() { cancel(r.awaitMembers(asking, members, false)) })
	nodes, err := r.negotiate(asking, p)
	final := slices.ContainsFunc([]error{errSurplus, errSizes, errPrograms, errIndexes}, func(final error) bool {
		return errors.Is(err, final)
	})
	// A node has left meanwhile. If it has refused permanently, that is why.
	if err != nil && !final && ctx.Err() == nil && asking.Err() != nil {
		err = context.Cause(asking)
	}
	cancel(nil)
	watch.Wait()
	if err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.setNodes(nodes)
		r.start(p)
		return nil
	}
	if errors.Is(err, errIndexes) {
		r.refuseAll(ctx, members, err)
	}
	if final {
		r.refuseStart(err)
	}
	r.forget(p.run)
	r.abort(ctx, p)
	return err
}

// abort tells the other nodes to forget a proposal. A node that has acknowledged it ignores other
// proposers while this one lives. So abort repeats the message until the node has received it or is
// gone, or until a run has begun.
func (r *run) abort(ctx context.Context, p *proposal) {
	var told sync.WaitGroup
	for _, m := range p.members {
		if m.ID == r.self {
			continue
		}
		told.Go(func() {
			for {
				changed := r.node.Changed()
				err := r.ask(ctx, m, runRequest{Ask: askAbort, Run: p.run})
				if !errors.Is(err, cluster.ErrUnavailable) || !r.isMember(m.ID) || r.hasBegun() || ctx.Err() != nil {
					return
				}
				pause(ctx, changed, maxProposeBackoff)
			}
		})
	}
	told.Wait()
}

func (r *run) hasBegun() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.started
}

// awaitMembers waits until all nodes are members of the cluster or, if all is false, until one of
// them is not. Then it returns ErrNodeGone with the name of that node.
func (r *run) awaitMembers(ctx context.Context, nodes []cluster.Member, all bool) error {
	for {
		changed := r.node.Changed()
		var missing error
		for _, m := range nodes {
			if missing == nil && !r.isMember(m.ID) {
				missing = fmt.Errorf("node %s %w", m.Name, ErrNodeGone)
			}
		}
		if (missing == nil) == all {
			return missing
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// negotiate has a proposal acknowledged twice: to learn the claims of the nodes, and to tell them
// their indexes. It returns the nodes in the order of these.
func (r *run) negotiate(ctx context.Context, p *proposal) (nodes []proposedNode, err error) {
	for _, m := range p.members {
		nodes = append(nodes, proposedNode{ID: m.ID, Name: m.Name})
	}
	if err := r.proposeTo(ctx, p, nodes); err != nil {
		return nil, err
	}
	if nodes, err = orderByIndex(nodes); err != nil {
		return nil, err
	}
	return nodes, r.proposeTo(ctx, p, nodes)
}

// proposeTo sends a proposal to all nodes at the same time, and sets their claims.
func (r *run) proposeTo(ctx context.Context, p *proposal, nodes []proposedNode) error {
	request := cluster.Encode(runRequest{Ask: askPropose, Run: p.run, From: r.self, Program: p.program, Nodes: nodes})
	var g task.Group
	for i, m := range nodes {
		if m.ID == r.self {
			nodes[i].Claim = r.claim
			continue
		}
		g.Go(func() error {
			err := r.node.Fetch(ctx, cluster.Member{ID: m.ID}, kindRun, request, func(b []byte) error {
				return cluster.Decode(b, &nodes[i].Claim)
			})
			if err != nil {
				return fmt.Errorf("node %s: %w", m.Name, err)
			}
			return nil
		})
	}
	return g.Wait()
}

// refuseAll tells the other members why there will be no run.
func (r *run) refuseAll(ctx context.Context, members []cluster.Member, why error) {
	var told sync.WaitGroup
	for _, m := range members {
		if m.ID != r.self {
			// A node that has heard it may leave before it answers.
			told.Go(func() { _ = r.ask(ctx, m, runRequest{Ask: askRefuse, Err: cluster.EncodeError(why)}) })
		}
	}
	told.Wait()
}

// acknowledge answers a proposal.
func (r *run) acknowledge(ctx context.Context, q runRequest) error {
	p := &proposal{run: q.Run, proposer: q.From, program: q.Program}
	p.setNodes(q.Nodes)
	if err := r.promise(ctx, p, false); err != nil {
		return err
	}
	if err := r.awaitMembers(ctx, p.members, true); err != nil {
		return err
	}
	return r.promise(ctx, p, true)
}

// promise returns an error if this node cannot take part in a run. If it can and note is true, it
// records that it will.
func (r *run) promise(ctx context.Context, p *proposal, note bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case ctx.Err() != nil: // the abort may already have come
		return context.Cause(ctx)
	case r.started && r.cause == nil:
		return errSurplus
	case r.started, !r.ready, r.refused != nil: // a run that ended early refuses no node
		return errNotReady
	// A later proposal of the same proposer replaces the first.
	case r.acknowledged != nil && r.acknowledged.proposer != p.proposer:
		return errBusy
	case p.program != r.program:
		proposer := p.proposer
		for _, m := range p.members {
			if m.ID == p.proposer {
				proposer = m.Name
			}
		}
		r.refused = fmt.Errorf("node %s: %w", proposer, errPrograms)
		r.notify()
		return errPrograms
	case len(p.members) != r.n:
		r.refused = fmt.Errorf("%w: %d here, %d on another node", errSizes, r.n, len(p.members))
		r.notify()
		return r.refused
	}
	if note {
		r.acknowledged, r.frozen = p, false
		r.notify()
	}
	return nil
}

// forget removes a proposal that has not become a run.
func (r *run) forget(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.acknowledged; p != nil && p.run == id && !r.started {
		r.acknowledged = nil
		r.notify()
	}
}

// refuseStart ends the waiting for a run with an error.
func (r *run) refuseStart(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.started && r.refused == nil {
		r.refused = err
		r.notify()
	}
}

// resolve finds out whether another node has begun a run whose proposer is gone.
func (r *run) resolve(ctx context.Context, p *proposal) {
	if r.hasStarted(p.run) == nil { // a node that has not begun now ignores the proposer
		return
	}
	for _, m := range p.members {
		if m.ID == r.self || m.ID == p.proposer || !r.isMember(m.ID) {
			continue
		}
		if r.ask(ctx, m, runRequest{Ask: askStarted, Run: p.run}) == nil {
			r.mu.Lock()
			r.start(p)
			r.mu.Unlock()
			return
		}
	}
	r.forget(p.run)
}

// hasStarted returns nil if a run has begun on this node. If not, the node will ignore the proposer
// from now on.
func (r *run) hasStarted(id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.started && r.id == id {
		return nil
	}
	if p := r.acknowledged; p != nil && p.run == id {
		r.frozen = true
	}
	return errNotRunning
}

// begun is called when another node has begun a run. It begins the run here if this node has
// acknowledged it.
func (r *run) begun(q runRequest) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.acknowledged; p != nil && p.run == q.Run && !(r.frozen && q.From == p.proposer) {
		r.start(p)
	}
	if !r.started || r.id != q.Run {
		return errNotRunning
	}
	return nil
}

// start begins a run, if none has begun. The caller must hold r.mu.
func (r *run) start(p *proposal) {
	if r.started {
		return
	}
	r.started, r.id, r.members = true, p.run, p.members
	r.peers = make([]peer, len(p.members))
	for i, m := range p.members {
		r.peers[i] = peer{arrived: map[string]int{}, recovered: map[int]bool{}, lastRun: p.claims[i].Run}
		r.peers[i].life, r.peers[i].die = context.WithCancel(context.Background())
		if m.ID == r.self {
			r.index = i
		}
	}
	r.notify()
}
