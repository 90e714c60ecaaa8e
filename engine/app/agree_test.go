package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// crowd is a group of nodes on one mesh that start and end independently.
type crowd struct {
	t     *testing.T
	mesh  *cluster.Mesh
	ends  sync.WaitGroup
	asked func(r *run, q runRequest) error // before each answer; an error replaces it; may be nil
	dirs  map[string]string                // by name; a node without one is in memory

	mu     sync.Mutex
	ran    [][]string        // the names that each node saw, by its index
	cancel map[string]func() // ends nodes, by id
}

func newCrowd(t *testing.T) *crowd {
	return &crowd{t: t, mesh: cluster.NewMesh(), cancel: map[string]func(){}, dirs: map[string]string{}}
}

// kill disconnects a node, and ends its waiting for others.
func (c *crowd) kill(id string) {
	c.mesh.Kill(id)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancel[id]()
	delete(c.cancel, id)
}

// end ends all nodes that still wait, and waits for all nodes.
func (c *crowd) end() {
	c.mu.Lock()
	for _, cancel := range c.cancel {
		cancel()
	}
	c.mu.Unlock()
	c.ends.Wait()
}

// openRun opens the engine of a node on a mesh for an application.
func openRun(t *testing.T, o Options, n int, app Application, join func(context.Context, cluster.Local) (cluster.Network, error)) *run {
	t.Helper()
	r, err := open(t.Context(), o, n, app)
	if err != nil {
		t.Fatal(err)
	}
	JoinMesh(t, r.engine, 1, join)
	return r
}

// start starts a node for a run of n nodes. The node sends its error to the channel. The run ends
// when all nodes have seen each other.
func (c *crowd) start(name string, n int) (r *run, ended chan error) {
	r = openRun(c.t, Options{Dir: c.dirs[name]}, n, ApplicationFunc(func(ctx context.Context, node *Node) error {
		var names []string
		for i := range node.Size() {
			names = append(names, node.Name(i))
		}
		c.mu.Lock()
		c.ran = append(c.ran, names)
		c.mu.Unlock()
		return node.Barrier(ctx, "seen")
	}), c.mesh.Join(name))
	if c.asked != nil {
		r.node.Handle(kindRun, func(ctx context.Context, request []byte, out func([]byte) error) error {
			var q runRequest
			if err := cluster.Decode(request, &q); err != nil {
				return err
			}
			if err := c.asked(r, q); err != nil {
				return err
			}
			return r.serve(ctx, request, out)
		})
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	c.mu.Lock()
	c.cancel[r.self] = cancel
	c.mu.Unlock()
	ended = make(chan error, 1)
	c.ends.Go(func() {
		err := r.run(ctx)
		if closing := r.engine.Close(); closing != nil {
			c.t.Error(closing)
		}
		ended <- err
	})
	return r, ended
}

func TestNodesComeOneByOne(t *testing.T) {
	c := newCrowd(t)
	var all []chan error
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		_, ended := c.start(name, 5)
		all = append(all, ended)
	}
	for _, ended := range all {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
	c.end()
	for _, names := range c.ran {
		if len(c.ran) != 5 || !slices.Equal(names, c.ran[0]) {
			t.Errorf("nodes see %v", c.ran)
		}
	}
}

func TestWhoIsWaitedForIsTold(t *testing.T) {
	here := []cluster.Member{{Name: "a"}, {Name: "b"}}
	for n, want := range map[int]string{2: "node a to begin", 3: "1 more node; here: a b", 5: "3 more nodes; here: a b"} {
		if got := waitsFor(here, n); got != want {
			t.Errorf("%d nodes wait for %q, not %q", n, got, want)
		}
	}
	c := newCrowd(t)
	_, ended := c.start("a", 2)
	c.end()
	if err := <-ended; !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "waits for 1 more node; here: a") {
		t.Errorf("error is %v", err)
	}
}

func TestNodeThatIsTooManyIsTold(t *testing.T) {
	c := newCrowd(t)
	mesh := c.mesh
	begun, end := make(chan bool, 2), make(chan bool)
	var ran sync.WaitGroup
	ran.Go(func() {
		for _, err := range runAll(t, 2, mesh, ApplicationFunc(func(ctx context.Context, node *Node) error {
			begun <- true
			<-end
			return nil
		})) {
			if err != nil {
				t.Error(err)
			}
		}
	})
	<-begun
	<-begun
	for range 4 { // some with lower and some with higher ids
		_, late := c.start("late", 2)
		if err := <-late; !errors.Is(err, errSurplus) {
			t.Errorf("the node that is too many ends with %v", err)
		}
	}
	close(end)
	ran.Wait()
	c.end()
}

func TestNodesThatExpectOtherNumbersAreTold(t *testing.T) {
	c := newCrowd(t)
	c.start("a", 3)
	_, b := c.start("b", 2)
	c.start("c", 3)
	if err := <-b; !errors.Is(err, errSizes) {
		t.Errorf("error is %v", err)
	}
	c.end()
}

func TestNodesWithOtherProgramsAreTold(t *testing.T) {
	c := newCrowd(t)
	a, ended := c.start("a", 2)
	a.mu.Lock()
	a.program = "another"
	a.mu.Unlock()
	_, b := c.start("b", 2)
	for _, err := range []error{<-ended, <-b} {
		if !errors.Is(err, errPrograms) {
			t.Errorf("error is %v", err)
		}
	}
	c.end()
}

// When a proposer dies, either all other nodes have begun, and end, or none has, and a fifth node
// replaces the proposer.
func TestDeathBeforeTheStart(t *testing.T) {
	const before, during, after = "before it is heard", "while it is heard", "after it was heard"
	for _, death := range []struct {
		ask, moment string  // the last request of the proposer
		want        []error // all others end with one of these
	}{
		{askPropose, before, []error{nil}},
		{askPropose, during, []error{nil}},
		{askFollow, before, []error{nil}},
		{askFollow, during, []error{nil, ErrNodeGone}},
		{askFollow, after, []error{ErrNodeGone}},
	} {
		t.Run(death.ask+" "+death.moment, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { // fails if all goroutines wait forever
				c := newCrowd(t)
				var once sync.Once
				dead, died := "", make(chan bool)
				c.asked = func(r *run, q runRequest) error {
					if q.Ask != death.ask {
						return nil
					}
					once.Do(func() {
						if death.moment == after && r.begun(q) != nil {
							t.Error("the node that is asked does not begin")
						}
						dead = q.From
						c.kill(dead)
						close(died)
					})
					if death.moment == before && q.From == dead {
						return cluster.ErrUnavailable
					}
					return nil
				}
				others := map[string]chan error{}
				for _, name := range []string{"a", "b", "c", "d"} {
					r, ended := c.start(name, 4)
					others[r.self] = ended
				}
				<-died
				delete(others, dead)
				c.start("e", 4)
				var all []error
				for _, ended := range others {
					all = append(all, <-ended)
				}
				if !slices.ContainsFunc(death.want, func(want error) bool {
					return !slices.ContainsFunc(all, func(err error) bool { return !errors.Is(err, want) })
				}) {
					t.Errorf("the others end with %v", all)
				}
				c.end()
			})
		})
	}
}

// A node has acknowledged a proposal that failed, but has not received the abort. It still takes
// part in the next proposal.
func TestLostAbortIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t)
		var ids []string
		for range 4 { // directories store the ids of their nodes, which decide who proposes
			dir := t.TempDir()
			e := OpenEngine(t, Options{Dir: dir})
			ids = append(ids, Core(e).Node.ID())
			c.dirs[Core(e).Node.ID()] = dir
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
		}
		slices.Sort(ids)
		var once sync.Once
		lost := make(chan bool)
		c.asked = func(r *run, q runRequest) (err error) {
			switch {
			case q.Ask == askPropose && r.self == ids[3]:
				time.Sleep(time.Second) // until the other node has acknowledged
				c.kill(ids[3])
			case q.Ask == askAbort:
				once.Do(func() {
					close(lost)
					err = cluster.ErrUnavailable
				})
			}
			return err
		}
		var all []chan error
		for _, id := range ids[1:] {
			_, ended := c.start(id, 3)
			all = append(all, ended)
		}
		<-lost
		_, ended := c.start(ids[0], 3)
		for _, ended := range []chan error{ended, all[0], all[1]} {
			select {
			case err := <-ended:
				if err != nil {
					t.Error(err)
				}
			case <-time.After(time.Minute):
				t.Error("a node waits for ever")
			}
		}
		c.end()
	})
}

// An abort may come before its proposal has been handled.
func TestProposalThatWasCancelledIsNotAcknowledged(t *testing.T) {
	r := openRun(t, Options{}, 1, nil, cluster.NewMesh().Join("a"))
	defer r.engine.Close()
	r.ready = true
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := r.acknowledge(ctx, runRequest{Run: "1", From: "b", Program: r.program, Nodes: []proposedNode{{ID: r.self}}})
	if !errors.Is(err, context.Canceled) || r.acknowledged != nil {
		t.Errorf("error is %v, acknowledged is %v", err, r.acknowledged)
	}
}

// A node that has joined but does not run yet is asked again after a pause. The log says only once
// that the others wait for it.
func TestNodeThatIsNotReadyIsAskedAgain(t *testing.T) {
	c := newCrowd(t)
	runs, said := make([]*run, 2), make(chan slog.Record, 1000)
	for i := range runs {
		nothing := ApplicationFunc(func(ctx context.Context, node *Node) error { return nil })
		runs[i] = openRun(t, Options{Logger: slog.New(records{slog.DiscardHandler, said})}, 2, nothing, c.mesh.Join(fmt.Sprint(i)))
		defer runs[i].engine.Close()
	}
	first := 0
	if runs[1].self < runs[0].self {
		first = 1
	}
	var ends sync.WaitGroup
	defer ends.Wait()
	start := func(i int) {
		ends.Go(func() {
			if err := runs[i].run(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	begin := time.Now()
	start(first)
	told := 0
	const asked = 5
	for n := 0; n < asked; {
		r := <-said
		if r.Message == notYet {
			n++
		}
		if r.Level >= slog.LevelInfo {
			told++
		}
	}
	if took := time.Since(begin); took < (asked-1)*maxProposeBackoff/2 {
		t.Errorf("asked %d times in %v", asked, took)
	}
	if told > 2 { // what it waits for, and why
		t.Errorf("told %d times", told)
	}
	start(1 - first)
}

// records sends log messages to a channel.
type records struct {
	slog.Handler
	to chan slog.Record
}

func (h records) Enabled(context.Context, slog.Level) bool { return true }

func (h records) Handle(_ context.Context, r slog.Record) error {
	select {
	case h.to <- r:
	default:
	}
	return nil
}

// The other nodes take the proposer for dead, and it ends alone. It does not refuse them: they wait
// for another node.
func TestProposerThatWasGivenUpEndsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t)
		var once sync.Once
		proposer, begun := "", make(chan bool)
		c.asked = func(r *run, q runRequest) error {
			if q.Ask == askFollow {
				once.Do(func() {
					proposer = q.From
					close(begun)
				})
				if q.From == proposer {
					r.forget(q.Run)
				}
			}
			return nil
		}
		ends := map[string]chan error{}
		for _, name := range []string{"a", "b", "c"} {
			r, ended := c.start(name, 3)
			ends[r.self] = ended
		}
		<-begun
		if err := <-ends[proposer]; !errors.Is(err, ErrNodeGone) {
			t.Errorf("the proposer ends with %v", err)
		}
		delete(ends, proposer)
		c.start("d", 3)
		for _, ended := range ends {
			if err := <-ended; err != nil {
				t.Errorf("another node ends with %v", err)
			}
		}
		c.end()
	})
}
