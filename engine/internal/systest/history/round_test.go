//go:build unix

package history

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// maxOps ends a round early on a fast machine. The reads of a round, and its check, are quadratic.
const maxOps = 2000

// opInterval paces a cluster with several faults instead, whose sessions must outlast the last one.
const opInterval = 10 * time.Millisecond

// round runs one mix on new nodes with empty directories.
type round struct {
	*run
	t        *testing.T
	mix      *mix
	seed     uint64
	duration time.Duration // of the sessions, without the time of the faults
	plan     []episode
	dir      string
	cluster  bool
	nodes    []*node // also those that have left; sessions use members
	defined  []*table
	begun    time.Time
	disputes []*dispute
	ledgers  []*ledger
	large    largeTables
	brief    bool     // the round is one of a short first pass
	findings []string // other than those of the checker

	jobTables map[job]*table

	acting sync.RWMutex // sessions share it during an action; see whileIdle

	numbers, upserts, backupsBegun atomic.Int64
	over                           atomic.Bool // the sessions begin nothing new

	mu       sync.Mutex
	history  history
	backups  map[string]*step // by directory
	observed []observation
	events   []string      // the faults
	idle     time.Duration // for which the sessions were held back
}

func (r *round) now() time.Duration { return time.Since(r.begun) }

// unique returns a number above 0 that it has not returned before.
func (r *round) unique() int { return int(r.numbers.Add(1)) }

func (r *round) table(name string) *table {
	return r.defined[slices.IndexFunc(r.defined, func(t *table) bool { return t.name == name })]
}

func (r *round) newSession(id int, n *node) *session {
	return &session{round: r, id: id, node: n, rand: rand.New(rand.NewPCG(r.seed, uint64(id)))}
}

// slowRefusal is the time after which a refusal means that a live node has not answered in time.
const slowRefusal = time.Second

func (r *round) record(o *op) {
	refused := o.failure != nil && (o.failure.code == unavailable || o.failure.code == unknownOutcome)
	if refused && r.cluster && o.last().end-o.last().start > slowRefusal {
		r.disturb(o.last().start)
	}
	if o.warned && r.cluster {
		r.disturb(o.last().start)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.ops = append(r.history.ops, o)
	o.id = len(r.history.ops)
	if o.id >= maxOps && !r.paced() {
		r.over.Store(true)
	}
}

func (r *round) paced() bool { return r.cluster && len(r.plan) > 1 }

// aheadOfPace reports whether the sessions should slow down.
func (r *round) aheadOfPace() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.paced() && len(r.history.ops) > int((r.now()-r.idle)/opInterval)
}

// event adds a line about a fault to history.txt.
func (r *round) event(format string, args ...any) {
	r.events = append(r.events, fmt.Sprintf("%.4f  ", r.now().Seconds())+fmt.Sprintf(format, args...))
}

// report notes a finding that is not about the operations of the sessions.
func (r *round) report(kind anomaly, format string, args ...any) {
	r.findings = append(r.findings, string(kind)+": "+fmt.Sprintf(format, args...))
}

// observation is a finding of a session, which counts unless a node could lag at its time.
type observation struct {
	kind anomaly
	text string
	at   time.Duration
}

func (r *round) observe(kind anomaly, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observed = append(r.observed, observation{kind, text, r.now()})
}

func (r *round) reportObservations() {
	for _, o := range r.observed {
		if !r.history.stale(o.at) {
			r.report(o.kind, "at %.4f: %s", o.at.Seconds(), o.text)
		}
	}
}

// disturb notes that a fault began, or a node was missed, at a time.
func (r *round) disturb(at time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.disturbed = min(r.history.disturbed, at)
}

// noteMissedNodes looks whether nodes have missed each other before the first fault.
func (r *round) noteMissedNodes() {
	if len(r.events) == 0 && slices.ContainsFunc(r.nodes, (*node).missesOthers) {
		r.disturb(0)
	}
}

// play runs the round, and fills its history. The error is of a node that does not work at all.
func (r *round) play() error {
	if err := r.setUp(); err != nil {
		return err
	}
	if err := r.createLargeSource(); err != nil {
		return err
	}
	var working sync.WaitGroup
	for i, actions := range r.mix.sessions {
		s := r.newSession(i+1, nil)
		s.serializable = s.oneIn(2)
		working.Go(func() { s.work(actions) })
	}
	err := r.injectFaults()
	r.over.Store(true)
	if err != nil { // A fault may go on, and sessions would wait for its end.
		r.disturb(r.now())
		for _, n := range r.nodes {
			n.stop(true)
		}
	}
	working.Wait()
	if err != nil {
		return err
	}
	if err := r.readInTheEnd(); err != nil {
		return err
	}
	r.noteMissedNodes()
	r.reportObservations()
	r.reportLargeReads()
	if err := r.checkLeftovers(); err != nil {
		return err
	}
	return r.restoreBackups()
}

// setUp starts the nodes and creates the tables. Half of the rounds with old images take the first
// of these while the cluster has only two nodes.
func (r *round) setUp() error {
	if err := os.Mkdir(r.inbox(), 0o700); err != nil {
		return err
	}
	if !r.plans(oldImage) || r.seed%2 == 0 {
		return r.found(r.size)
	}
	if err := r.found(2); err != nil {
		return err
	}
	if err := r.awaitVoters(); err != nil {
		return err
	}
	if err := r.takeImages(r.nodes...); err != nil {
		return err
	}
	return r.grow(r.size)
}

// grow starts new nodes until the cluster has a size.
func (r *round) grow(size int) error {
	for len(r.nodes) < size {
		n := r.addNode()
		n.start(r.t, r.nodes[:1])
		if err := n.awaitStart(); err != nil {
			return err
		}
	}
	return r.awaitMembers()
}

// found starts a cluster of a size, and creates the tables.
func (r *round) found(size int) error {
	if err := r.grow(size); err != nil {
		return err
	}
	s := r.newSession(0, r.nodes[0])
	defer s.close()
	steps := s.defineJobTables()
	if r.mix.grants {
		steps = append(steps, &step{sql: "CREATE ROLE " + reader})
	}
	for i, key := range r.mix.keys {
		t := &table{name: string("tuw"[i]), key: key, retain: r.mix.retain, undo: r.mix.undo, added: []string{"x", "y"}}
		t.strict = r.mix.strict && key != declaredKey
		r.defined, r.history.tables = append(r.defined, t), append(r.history.tables, t.name)
		create := &step{sql: t.definition(slices.Concat(t.added, fixedColumns))}
		fill, values := s.appending(t, 0)
		fill.sql = fmt.Sprintf("INSERT INTO %s (k, list, a, b) VALUES (%s)", t.name, values)
		steps = append(steps, create, fill)
	}
	for _, st := range steps {
		if !s.connect() {
			return errors.New("n1 accepts no connection")
		}
		if o := s.operation("set up", autocommit, func() bool { return s.exec(st) }); o.outcome != committed {
			return errors.New(o.String())
		}
	}
	return nil
}

// work runs random actions until the round is over.
func (s *session) work(actions []action) {
	defer s.close()
	// Some sessions are quick and some slow, so that a change also finds gaps between INSERTs.
	think := pick(s, []time.Duration{3, 10, 40}) * time.Millisecond
	if s.mix.kills > 3 {
		think /= 10
	}
	for !s.over.Load() {
		s.act(actions)
		s.pause(think)
		if s.aheadOfPace() {
			s.pause(2 * opInterval * time.Duration(len(s.mix.sessions)))
		}
		if s.mix.retain && s.now() < firstRetention-shortRound/2 { // save maxOps for then
			s.pause(300 * time.Millisecond)
		}
	}
}

// act runs one of the actions, if the session can reach its node.
func (s *session) act(actions []action) {
	s.acting.RLock()
	defer s.acting.RUnlock()
	if s.over.Load() {
		return
	}
	s.chooseNode()
	if s.connect() {
		pick(s, actions)(s)
	} else {
		time.Sleep(5 * time.Millisecond)
	}
}

// chooseNode spreads the sessions over the members. They move when a node joins or has left.
func (s *session) chooseNode() {
	members := s.members()
	n := members[(s.seed+uint64(s.id))%uint64(len(members))]
	if n != s.node {
		s.close()
		s.node = n
	}
}
