package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// kindRun is the kind of all requests between the nodes of an application.
const kindRun = "run"

// Requests between the nodes of an application.
const (
	askPropose = "propose" // acknowledge that Nodes take part in Run, and send the node's claim
	askAbort   = "abort"   // forget this proposal
	askStarted = "started" // has Run begun on the asked node? If not, it must ignore the proposer
	askFollow  = "follow"  // send the events of Run from At on; the run has begun on node From
	askRefuse  = "refuse"  // give up, because of Err or else because the run has enough nodes
	askFrame   = "frame"   // send the value of Key if it is a DataFrame
	askValue   = "value"   // send the node's own copy of the value of Key
	askDiscard = "discard" // remove that copy
	askHints   = "hints"   // send the keys of the node's hints
)

type runRequest struct {
	Ask   string         `json:"ask"`
	Run   string         `json:"run,omitempty"`
	From  string         `json:"from,omitempty"` // id of the calling node
	At    int            `json:"at,omitempty"`
	Nodes []proposedNode `json:"nodes,omitempty"` // sorted by index

	Program string `json:"program,omitempty"` // the proposer's program; see function.Program
	Key     Key    `json:"key,omitzero"`
	Err     []byte `json:"err,omitempty"`
}

type proposedNode struct {
	ID   string `json:"id"`
	Name string `json:"name"`

	Claim claim `json:"claim,omitzero"`
}

// Answers to requests.
var (
	errNotRunning = errors.New("the node does not belong to this run")
	errNotReady   = errors.New("the node is not ready yet")
	errBusy       = errors.New("the node is about to begin a run with others")
	errSurplus    = errors.New("the run already has all its nodes; this one is too many")
	errSizes      = errors.New("the nodes do not agree on their number")
	errPrograms   = errors.New("the nodes do not run the same build of the application")
)

func init() {
	for name, err := range map[string]error{
		"run other": errNotRunning, "run unready": errNotReady, "run busy": errBusy, "run surplus": errSurplus,
		"run sizes": errSizes, "run programs": errPrograms,
		"run gone": ErrNodeGone, "run indexes": errIndexes,
	} {
		cluster.RegisterError(name, err)
	}
}

// serve answers requests of the other nodes of an application.
func (r *run) serve(ctx context.Context, request []byte, out func([]byte) error) error {
	var q runRequest
	if err := cluster.Decode(request, &q); err != nil {
		return err
	}
	switch q.Ask {
	case askPropose:
		if err := r.acknowledge(ctx, q); err != nil {
			return err
		}
		return out(cluster.Encode(r.claim))
	case askAbort:
		r.forget(q.Run)
		return nil
	case askStarted:
		return r.hasStarted(q.Run)
	case askRefuse:
		why := errSurplus
		if q.Err != nil {
			why = cluster.DecodeError(q.Err)
		}
		r.refuseStart(why)
		return nil
	case askFrame:
		return r.sendFrame(ctx, q.Key, out)
	case askValue:
		b, err := r.node.LocalValues().Get(q.Key)
		if err != nil {
			return err
		}
		return out(b)
	case askDiscard:
		return r.node.LocalValues().Delete(ctx, q.Key)
	case askHints:
		return out(cluster.Encode(r.localKeys(hintPrefix)))
	case askFollow:
		if err := r.begun(q); err != nil {
			return err
		}
		return r.sendEvents(ctx, q.At, out)
	}
	return fmt.Errorf("%w: ask %q", cluster.ErrGarbled, q.Ask)
}

// ask sends a request to a node. The only answer is an error or nil.
func (r *run) ask(ctx context.Context, to cluster.Member, q runRequest) error {
	q.From = r.self
	return r.node.Fetch(ctx, to, kindRun, cluster.Encode(q), func([]byte) error { return nil })
}

// fetch sends a request to node i of the run, which may be this one, and returns its answer. The
// error is errLost if the node is lost.
func (r *run) fetch(ctx context.Context, i int, q runRequest) (answer []byte, err error) {
	request := cluster.Encode(q)
	keep := func(block []byte) error {
		answer = block
		return nil
	}
	err = r.unlessLost(ctx, i, func(ctx context.Context) error {
		if i == r.index {
			return r.serve(ctx, request, keep)
		}
		return r.node.Fetch(ctx, r.members[i], kindRun, request, keep)
	})
	return answer, err
}

// errLost is the error of a request to a node that is lost.
var errLost = errors.New("the node is lost")

// lostTime is how long the run may take to notice that a node is lost.
const lostTime = 2 * time.Second

// unlessLost calls ask, which needs node i. If the node is lost before it has answered, or if i is
// negative, the error is errLost.
func (r *run) unlessLost(ctx context.Context, i int, ask func(context.Context) error) error {
	if i < 0 || r.peers[i].life.Err() != nil {
		return cmp.Or(ctx.Err(), errLost)
	}
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.peers[i].life, cancel)()
	err := ask(asking)
	if isUnreachable(err) {
		pause(asking, nil, lostTime)
	} else if !errors.Is(err, context.Canceled) {
		return err
	}
	if r.peers[i].life.Err() != nil {
		return cmp.Or(ctx.Err(), errLost)
	}
	return err
}

func isUnreachable(err error) bool {
	return errors.Is(err, cluster.ErrUnavailable) || errors.Is(err, cluster.ErrNoNode) || errors.Is(err, cluster.ErrClosed)
}

// sendEvents sends the events of this node, beginning with number at, as they happen. It returns
// after the last event.
func (r *run) sendEvents(ctx context.Context, at int, out func([]byte) error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for {
		if at < 0 || at > len(r.events) {
			return fmt.Errorf("%w: event %d of %d", cluster.ErrGarbled, at, len(r.events))
		}
		if at < len(r.events) {
			e := r.events[at]
			r.mu.Unlock()
			err := out(e)
			r.mu.Lock()
			if err != nil {
				return err
			}
			at++
			continue
		}
		if r.closed {
			return nil
		}
		if err := r.wait(ctx); err != nil {
			return err
		}
	}
}

// If the events of a node break off, follow retries, unless the node has left the cluster.
const (
	followTries = 3
	followPause = 200 * time.Millisecond
)

// follow receives the events of node i until the last one, or until the node is gone.
func (r *run) follow(ctx context.Context, i int) {
	to := r.members[i]
	q := runRequest{Ask: askFollow, Run: r.id, From: r.self}
	for tries := 1; ; tries++ {
		changed := r.node.Changed()
		err := r.node.Fetch(ctx, to, kindRun, cluster.Encode(q), func(b []byte) error {
			e, err := decodeEvent(b, r.n)
			if err != nil {
				return err
			}
			q.At++
			tries = 1
			r.mu.Lock()
			defer r.mu.Unlock()
			r.apply(i, e)
			return nil
		})
		if err == nil || ctx.Err() != nil {
			return
		}
		r.mu.Lock()
		over := r.settled || r.peers[i].lost
		if over { // the node has left, or has been given up
			r.peers[i].bye = true
			r.notify()
		} else if !errors.Is(err, cluster.ErrUnavailable) || tries >= followTries || !r.isMember(to.ID) {
			over = true
			r.lose(i, err)
		}
		r.mu.Unlock()
		if over {
			return
		}
		pause(ctx, changed, followPause)
	}
}

// pause waits until the members change, but not longer than most.
func pause(ctx context.Context, changed <-chan struct{}, most time.Duration) {
	timer := time.NewTimer(most)
	defer timer.Stop()
	select {
	case <-changed:
	case <-timer.C:
	case <-ctx.Done():
	}
}

func (r *run) isMember(id string) bool {
	return slices.ContainsFunc(r.node.Members(), func(m cluster.Member) bool { return m.ID == id })
}

// decodeEvent returns an event in a run of n nodes.
func decodeEvent(b []byte, n int) (e event, err error) {
	if err := cluster.Decode(b, &e); err != nil {
		return e, err
	}
	if e.Kind == eventFail {
		e.err = cluster.DecodeError(e.Err)
	}
	switch e.Kind {
	case eventPrepared, eventArrive, eventEnd, eventBye:
	case eventFail, eventLost, eventRecovered:
		if e.Index < 0 || e.Index >= n {
			return e, fmt.Errorf("%w: node %d of %d", cluster.ErrGarbled, e.Index, n)
		}
	default:
		return e, fmt.Errorf("%w: event %q", cluster.ErrGarbled, e.Kind)
	}
	return e, nil
}

// refuse sends a refusal to nodes that arrive during the run.
func (r *run) refuse(ctx context.Context) {
	told := map[string]bool{}
	for ctx.Err() == nil {
		changed := r.node.Changed()
		for _, m := range r.node.Members() {
			if told[m.ID] || !r.isExcluded(m.ID) {
				continue
			}
			if r.ask(ctx, m, runRequest{Ask: askRefuse}) == nil {
				told[m.ID] = true
				r.log.Warn("the application refuses a node, because it has enough", "node", m.Name)
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// isExcluded reports whether the run continues without a node, because the node arrived late or
// was lost. A run that ends early refuses no node, because the node may belong to the next run.
func (r *run) isExcluded(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cause != nil {
		return false
	}
	for i, m := range r.members {
		if m.ID == id {
			return r.peers[i].lost
		}
	}
	return true
}
