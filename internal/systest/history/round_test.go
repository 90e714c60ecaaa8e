//go:build unix

package history

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// maxOps ends a round early on a fast machine. The reads of a round, and its check, are quadratic.
const maxOps = 2000

// round runs one mix on new nodes with empty directories.
type round struct {
	*run
	t        *testing.T
	mix      *mix
	seed     uint64
	duration time.Duration // of the sessions, without the time for which nodes are down
	dir      string
	cluster  bool
	nodes    []*node
	defined  []*table
	begun    time.Time

	numbers, upserts, backupsBegun atomic.Int64
	over                           atomic.Bool // the sessions begin nothing new

	mu      sync.Mutex
	history history
	backups map[string]*step // by directory
	events  []string         // the kills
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
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.ops = append(r.history.ops, o)
	o.id = len(r.history.ops)
	if o.id >= maxOps {
		r.over.Store(true)
	}
}

// disturb notes that a node was killed or missed at a time.
func (r *round) disturb(at time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.disturbed = min(r.history.disturbed, at)
}

// noteMissedNodes looks whether nodes have missed each other before any was killed.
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
	var working sync.WaitGroup
	for i, actions := range r.mix.sessions {
		s := r.newSession(i+1, r.nodes[(i+int(r.seed%3))%len(r.nodes)])
		working.Go(func() { s.work(actions) })
	}
	err := r.killNodes()
	r.over.Store(true)
	working.Wait()
	if err != nil {
		return err
	}
	if err := r.readInTheEnd(); err != nil {
		return err
	}
	r.noteMissedNodes()
	return r.restoreBackups()
}

// setUp starts the nodes and creates the tables.
func (r *round) setUp() error {
	for i, at := range r.addresses {
		var join []string
		if i > 0 {
			join = []string{"--join", r.addresses[0].gossip}
		}
		n := newNode(r.program, filepath.Join(r.dir, fmt.Sprint("n", i+1)), at, join...)
		n.index = i
		r.nodes = append(r.nodes, n)
		if err := n.start(r.t); err != nil {
			return err
		}
	}
	if err := r.awaitMembers(); err != nil {
		return err
	}
	s := r.newSession(0, r.nodes[0])
	defer s.close()
	for i, key := range r.mix.keys {
		t := &table{name: string("tuw"[i]), key: key, retain: r.mix.retain, added: []string{"x", "y"}}
		r.defined, r.history.tables = append(r.defined, t), append(r.history.tables, t.name)
		create := &step{sql: t.definition(slices.Concat(t.added, fixedColumns))}
		fill, values := s.appending(t, 0)
		fill.sql = fmt.Sprintf("INSERT INTO %s (k, list, a, b) VALUES (%s)", t.name, values)
		for _, st := range []*step{create, fill} {
			if !s.connect() {
				return errors.New("n1 accepts no connection")
			}
			if o := s.operation("set up", autocommit, func() bool { return s.exec(st) }); o.outcome != committed {
				return errors.New(o.String())
			}
		}
	}
	return nil
}

// awaitMembers waits until each node sees all others alive.
func (r *round) awaitMembers() error {
	for _, n := range r.nodes {
		s := r.newSession(0, n)
		defer s.close()
		err := eventually(func() (retry bool, err error) {
			if !s.connect() {
				return !n.HasEnded(), fmt.Errorf("n%d accepts no connection", n.index+1)
			}
			result, failed := s.send("SHOW NODES")
			if failed != nil {
				return true, fmt.Errorf("SHOW NODES at n%d: %s", n.index+1, failed.message)
			}
			if list := fmt.Sprintf("%s", result.Rows); len(result.Rows) != len(r.nodes) || strings.Contains(list, "dead since") {
				return true, fmt.Errorf("n%d does not see all nodes: %s", n.index+1, list)
			}
			return false, nil
		})
		if err != nil {
			return err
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
		if s.connect() {
			pick(s, actions)(s)
		} else {
			time.Sleep(5 * time.Millisecond)
		}
		s.pause(think)
		if s.mix.retain && s.now() < firstRetention-shortRound/2 { // save maxOps for then
			s.pause(300 * time.Millisecond)
		}
	}
}

// killNodes kills and starts nodes while the sessions run, and returns when their time is over.
func (r *round) killNodes() error {
	random := rand.New(rand.NewPCG(r.seed, 1<<32))
	kills := r.mix.kills
	if r.cluster {
		kills = min(kills, 1)
	}
	between := r.duration / time.Duration(kills+1)
	for range kills {
		time.Sleep(between/2 + time.Duration(random.Int64N(int64(between))))
		n := r.nodes[random.IntN(len(r.nodes))]
		if n.HasEnded() {
			return fmt.Errorf("n%d has ended by itself", n.index+1)
		}
		r.noteMissedNodes()
		r.disturb(r.now())
		r.events = append(r.events, fmt.Sprintf("%.4f  kill -9 n%d", r.now().Seconds(), n.index+1))
		n.Signal(syscall.SIGKILL)
		if r.cluster { // the others go on without it
			time.Sleep(time.Duration(random.Int64N(int64(r.duration * 2 / 3))))
		}
		if err := n.start(r.t); err != nil {
			return err
		}
		r.events = append(r.events, fmt.Sprintf("%.4f  n%d accepts clients", r.now().Seconds(), n.index+1))
	}
	for end := r.now() + between; r.now() < end && !r.over.Load(); {
		time.Sleep(20 * time.Millisecond)
	}
	return nil
}
