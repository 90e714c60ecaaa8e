package app

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var killRounds = flag.Int("kills", 1, "how often TestSurvivorsEndAfterAKillAtAnyStep kills a node at each step")

// A node is killed at one step of a run: of the agreement, of a load and a search or an exchange of
// values, or of the end. The others must end, with an error or the right result. If they have not
// begun, another node takes the place of the dead one.
func TestSurvivorsEndAfterAKillAtAnyStep(t *testing.T) {
	var text strings.Builder
	for i := range 300 {
		fmt.Fprintf(&text, "<%d><%d><word%d>\n", i, (i+1)%300, i%7)
	}
	file := WriteFile(t, "edges.sor", text.String())
	for name, app := range map[string]func(*results) Application{
		"search":           func(r *results) Application { return walker{file, r} },
		"exchange":         func(r *results) Application { return ApplicationFunc(r.exchange) },
		"recovering store": func(r *results) Application { return recovering(r.useStore(t)) },
		"recovering exchange": func(r *results) Application {
			return recoverer{r.exchange, func(context.Context, *Node, []int) error { return nil }}
		},
	} {
		steps := runWithKill(t, app, 0, -1)
		for round := range *killRounds {
			for step := 0; step < steps; step += testsize.Of(7, 5, 1) {
				t.Run(fmt.Sprintf("%s, round %d, step %d", name, round, step), func(t *testing.T) {
					runWithKill(t, app, round, step)
				})
			}
		}
	}
}

// results counts how often nodes have completed their work.
type results struct{ right, wrong atomic.Int64 }

func (r *results) add(right bool) {
	if right {
		r.right.Add(1)
	} else {
		r.wrong.Add(1)
	}
}

// exchange waits for values, with and without a home, and at a barrier.
func (r *results) exchange(ctx context.Context, node *Node) error {
	own := int64(node.Index())
	for _, k := range []Key{node.Key("own"), {Name: fmt.Sprint(own)}} {
		if err := Put(ctx, node.Store(), k, own); err != nil {
			return err
		}
	}
	next := (node.Index() + 1) % node.Size()
	if v, err := GetAndWait[int64](ctx, node.Store(), node.KeyAt(next, "own")); err == nil { // or its home is dead
		r.add(v == int64(next))
	}
	if err := node.Barrier(ctx, "put"); err != nil {
		return err
	}
	v, err := GetAndWait[int64](ctx, node.Store(), Key{Name: fmt.Sprint(own)})
	if err == nil {
		r.add(v == own)
	}
	return err
}

// useStore tries all calls of the store on two nodes. None may fail on a survivor.
func (r *results) useStore(t *testing.T) ApplicationFunc {
	return func(ctx context.Context, node *Node) error {
		i := node.Index()
		if i >= 2 {
			return nil
		}
		k := node.KeyAt((i+1)%node.Size(), "k")
		if i == 0 {
			k = Key{Name: "frame"}.ForRun()
		}
		err := errors.Join(putAs(ctx, node, k, 3, i == 0), has(ctx, node, k, 3),
			node.Store().Delete(ctx, k), lacks(ctx, node, k))
		if ctx.Err() == nil {
			r.add(err == nil)
			if err != nil {
				t.Log(err)
			}
		}
		return nil
	}
}

const killNodes = 4

// walker does what the example Linus does: the first living node loads a file and searches it.
type walker struct {
	file    string
	results *results
}

func (w walker) Run(ctx context.Context, node *Node) error {
	if node.Index() != 0 {
		return nil
	}
	return w.walk(ctx, node)
}

func (w walker) Recover(ctx context.Context, node *Node, lost []int) error {
	if first := slices.Min(node.Alive()); first == node.Index() && slices.Min(lost) < first {
		return w.walk(ctx, node)
	}
	return nil
}

func (w walker) walk(ctx context.Context, node *Node) error {
	e := node.Engine()
	tables, err := e.Tables(ctx)
	if err == nil && len(tables) == 0 {
		_, err = e.Load(ctx, "edges", w.file, LoadOptions{})
	}
	at := SetOf(0, 100, 200)
	for i := 0; i < 2 && err == nil; i++ {
		at, err = FromTable(e, "edges").Filter(Col("c0").InSet(at)).CollectSet(ctx, "c1")
	}
	if err != nil {
		return err
	}
	w.results.add(at.Len() == 3 && at.Has(2) && at.Has(102) && at.Has(202))
	return nil
}

// runWithKill runs an application in simulated time, and kills a node at a step, or none at step
// -1. In each round it is another node. It returns the number of steps.
func runWithKill(t *testing.T, newApp func(*results) Application, round, step int) (steps int) {
	synctest.Test(t, func(t *testing.T) {
		w := &slowWorld{mesh: cluster.NewMesh(), random: rand.New(rand.NewPCG(uint64(round), uint64(step))), killAt: step}
		var found results
		app := newApp(&found)
		ctx, stop := context.WithCancel(t.Context())
		var nodes sync.WaitGroup
		defer nodes.Wait()
		defer stop()
		join := func() *run {
			r, err := open(ctx, Options{Threads: 1, Memory: 1 << 26}, killNodes, app)
			if err != nil {
				t.Fatal(err)
			}
			Core(r.engine).RangeBytes, Core(r.engine).ChunkRows = 1000, 40
			JoinMesh(t, r.engine, 2, w.join)
			return r
		}
		ends := map[*run]chan error{}
		start := func(ctx context.Context, r *run) {
			ended := make(chan error, 1)
			ends[r] = ended
			nodes.Go(func() { ended <- errors.Join(r.run(ctx), r.engine.Close()) })
		}
		var runs []*run
		for range killNodes {
			runs = append(runs, join())
		}
		slices.SortFunc(runs, func(a, b *run) int { return strings.Compare(a.self, b.self) })
		life, die := context.WithCancel(ctx)
		defer die()
		victim := (round + max(step, 0)) % killNodes
		dead := runs[victim]
		w.arm(dead.self, die)
		start(life, dead)
		runs = slices.Delete(runs, victim, victim+1)
		for _, r := range runs {
			start(ctx, r)
		}
		time.Sleep(time.Minute)
		if !slices.ContainsFunc(runs, (*run).hasBegun) {
			runs = append(runs, join())
			start(ctx, runs[len(runs)-1])
			time.Sleep(time.Minute)
		}
		for _, r := range runs {
			select {
			case err := <-ends[r]:
				right, wrong := found.right.Load(), found.wrong.Load()
				if wrong > 0 || err == nil && right == 0 || err != nil && step < 0 {
					t.Errorf("node %d ends with %v, after %d right and %d wrong results", r.index, err, right, wrong)
				}
			default:
				r.mu.Lock()
				t.Errorf("node %d waits for ever: begun %v, settled %v, peers %+v", r.index, r.started, r.settled, r.peers)
				r.mu.Unlock()
			}
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		steps = w.steps
	})
	return steps
}

// slowWorld is a mesh of busy machines. Each request and each block is a step, and takes a random
// time. Nodes take a dead one for a member for some seconds, as with gossip.
type slowWorld struct {
	mesh *cluster.Mesh

	mu            sync.Mutex
	random        *rand.Rand
	steps, killAt int
	victim        string
	die           func()
	nodes         []*slowNode
}

// arm begins to count steps.
func (w *slowWorld) arm(victim string, die func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.victim, w.die, w.steps = victim, die, 0
}

func (w *slowWorld) step(ctx context.Context) {
	w.mu.Lock()
	if w.steps == w.killAt && w.die != nil {
		w.kill()
	}
	w.steps++
	delay := time.Duration(w.random.Int64N(int64(10 * time.Millisecond)))
	if w.random.IntN(8) == 0 {
		delay *= 80
	}
	w.mu.Unlock()
	pause(ctx, nil, delay)
}

// kill kills the victim. The caller must hold w.mu.
func (w *slowWorld) kill() {
	i := slices.IndexFunc(w.nodes, func(n *slowNode) bool { return n.Self().ID == w.victim })
	ghost := w.nodes[i].Self()
	for _, n := range slices.Delete(slices.Clone(w.nodes), i, i+1) {
		n.see([]cluster.Member{ghost})
		time.AfterFunc(time.Duration(w.random.Int64N(int64(6*time.Second))), func() { n.see(nil) })
	}
	w.mesh.Kill(w.victim)
	w.die()
}

func (w *slowWorld) join(ctx context.Context, l cluster.Local) (cluster.Network, error) {
	net, err := w.mesh.Join(l.ID)(ctx, l)
	n := &slowNode{Network: net, world: w, changed: make(chan struct{})}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes = append(w.nodes, n)
	return n, err
}

// notify wakes those who wait for a change of the members.
func (w *slowWorld) notify() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.nodes {
		n.mu.Lock()
		n.notify()
		n.mu.Unlock()
	}
}

// slowNode is the Network of a node in a slowWorld.
type slowNode struct {
	cluster.Network
	world *slowWorld

	mu      sync.Mutex
	ghosts  []cluster.Member // dead, but still among the members
	changed chan struct{}
}

func (n *slowNode) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

func (n *slowNode) see(ghosts []cluster.Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ghosts = ghosts
	n.notify()
}

func (n *slowNode) Changed() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.changed
}

func (n *slowNode) Members() []cluster.Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := slices.Concat(n.Network.Members(), n.ghosts)
	slices.SortFunc(all, func(a, b cluster.Member) int { return strings.Compare(a.ID, b.ID) })
	return slices.Compact(all)
}

func (n *slowNode) Serve(ctx context.Context, h cluster.Handler) error {
	defer n.world.notify()
	return n.Network.Serve(ctx, h)
}

func (n *slowNode) Close() error {
	defer n.world.notify()
	return n.Network.Close()
}

func (n *slowNode) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	n.world.step(ctx)
	return n.Network.Call(ctx, node, kind, request)
}

func (n *slowNode) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	n.world.step(ctx)
	return n.Network.Fetch(ctx, node, kind, request, func(block []byte) error {
		n.world.step(ctx)
		return f(block)
	})
}

func (n *slowNode) Send(ctx context.Context, node, kind string, request []byte) (cluster.Outgoing, error) {
	n.world.step(ctx)
	return n.Network.Send(ctx, node, kind, request)
}

func (n *slowNode) Announce(ctx context.Context, entries []cluster.Entry) error {
	n.world.step(ctx)
	return n.Network.Announce(ctx, entries)
}
