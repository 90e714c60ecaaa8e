package liveness

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

const (
	pingInterval  = 200 * time.Millisecond // also the time before the first ping of a call
	checkInterval = 100 * time.Millisecond
	// A node is silent after minSilence, and after delayFactor times the longest other delay.
	minSilence  = 450 * time.Millisecond
	delayFactor = 4
)

// Monitor knows which peers of a node are silent. Any number of goroutines may use it.
type Monitor struct {
	list   func() []string
	ping   func(ctx context.Context, node string)
	ctx    context.Context
	cancel context.CancelFunc
	pings  task.Group

	mu    sync.Mutex
	peers map[string]*peer
}

// peer has the state of the pings to a node. At most one is on its way.
type peer struct {
	asked   time.Time
	delay   time.Duration // of the last answer
	waiting bool
	silent  bool
}

// New returns a monitor for the nodes whose ids list returns. ping must return when the node has
// answered in any way, or is no member any more. The monitor must be closed.
func New(list func() []string, ping func(ctx context.Context, node string)) *Monitor {
	m := &Monitor{list: list, ping: ping, peers: map[string]*peer{}}
	m.ctx, m.cancel = context.WithCancel(context.Background())
	return m
}

// Close ends all pings, and waits for them.
func (m *Monitor) Close() {
	m.mu.Lock()
	m.cancel()
	m.mu.Unlock()
	_ = m.pings.Wait() // a ping has no result
}

// Silent returns for how long each silent node has not answered, or nil if there is none.
func (m *Monitor) Silent() (nodes map[string]time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for id, p := range m.peers {
		if !p.silent {
			continue
		}
		if nodes == nil {
			nodes = map[string]time.Duration{}
		}
		nodes[id] = time.Since(p.asked)
	}
	return nodes
}

// Error says that a call has given up on a silent node.
type Error struct{ Node string }

func (e *Error) Error() string { return "node " + e.Node + " does not answer" }

// IsSilence reports whether err is an Error.
func IsSilence(err error) bool { return err != nil && errors.As(err, new(*Error)) }

// Policy reports whether a call should give up on a node that has been silent for some time.
type Policy func(node string, silence time.Duration) bool

// Only returns the policy that gives up on one node.
func Only(id string) Policy { return func(node string, _ time.Duration) bool { return node == id } }

// Watch calls f. If givesUp accepts a silent node before f has succeeded, it ends the context of f
// and returns an Error. Another goroutine calls givesUp, but not after Watch has returned.
func (m *Monitor) Watch(ctx context.Context, givesUp Policy, f func(context.Context) error) error {
	silence := m.find(givesUp)
	if silence != nil {
		return silence
	}
	watched, cancel := context.WithCancel(ctx)
	defer cancel()
	due, ended := time.Now().Add(pingInterval), make(chan struct{})
	timer := time.AfterFunc(pingInterval, func() {
		defer close(ended)
		defer cancel()
		silence = task.Run(func() error { return m.awaitSilence(watched, due, givesUp) })
	})
	err := f(watched)
	if !timer.Stop() {
		cancel()
		<-ended
	}
	if err != nil && silence != nil && ctx.Err() == nil {
		return silence
	}
	return err
}

// find returns an Error if givesUp accepts a silent node.
func (m *Monitor) find(givesUp Policy) error {
	for node, silence := range m.Silent() {
		if givesUp(node, silence) {
			return &Error{node}
		}
	}
	return nil
}

// awaitSilence returns the first error of find, or nil when ctx ends. It should have begun at due.
func (m *Monitor) awaitSilence(ctx context.Context, due time.Time, givesUp Policy) error {
	var ownDelay time.Duration // a node that is late itself may not have read the answers yet
	for ctx.Err() == nil {
		ownDelay = max(ownDelay-ownDelay/8, time.Since(due))
		m.check(m.list(), ownDelay)
		if err := m.find(givesUp); err != nil {
			return err
		}
		due = time.Now().Add(checkInterval)
		task.Sleep(ctx, checkInterval)
	}
	return nil
}

// check sends the pings that are due, and marks the nodes that have become silent.
func (m *Monitor) check(nodes []string, ownDelay time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ctx.Err() != nil {
		return
	}
	maps.DeleteFunc(m.peers, func(id string, _ *peer) bool { return !slices.Contains(nodes, id) })
	for _, id := range nodes {
		if m.peers[id] == nil {
			m.peers[id] = new(peer)
		}
		p := m.peers[id]
		switch age := time.Since(p.asked); {
		case !p.waiting && age >= pingInterval:
			m.send(id, p)
		case p.waiting && age >= minSilence:
			p.silent = p.silent || age >= delayFactor*max(ownDelay, m.longestDelay(p))
		}
	}
}

// longestDelay returns the longest time that the last pings have taken, apart from the open ones
// to a suspect and to silent nodes. m.mu must be held.
func (m *Monitor) longestDelay(suspect *peer) (longest time.Duration) {
	for _, p := range m.peers {
		longest = max(longest, p.delay)
		if p.waiting && !p.silent && p != suspect {
			longest = max(longest, time.Since(p.asked))
		}
	}
	return longest
}

// send starts a ping. m.mu must be held.
func (m *Monitor) send(id string, p *peer) {
	p.asked, p.waiting = time.Now(), true
	m.pings.Go(func() error {
		m.ping(m.ctx, id)
		m.mu.Lock()
		defer m.mu.Unlock()
		if !p.silent { // an outage says nothing about the load
			p.delay = time.Since(p.asked)
		}
		p.waiting, p.silent = false, false
		return nil
	})
}
