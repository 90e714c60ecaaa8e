package cluster

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/simulate"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var (
	simMinutes = flag.Int("minutes", 0, "virtual minutes of each simulation; 0 leaves it to the test")
	simSeeds   = flag.Int("seeds", 0, "simulations; 0 leaves it to the test")
	simFirst   = flag.Uint64("seed", 1, "seed of the first simulation")
	simNodes   = flag.Int("nodes", 0, "nodes in each simulation; 0 is 3 to 5")
)

// TestSimulation runs whole nodes through joins, leaves, crashes, restarts, lost disks, partitions,
// full disks, one-way cuts and loss of packets, while tables are made and dropped and values put,
// and checks what the package promises. A hundred hours are
//
//	go test ./cluster -run TestSimulation -minutes 600 -seeds 10 -timeout 1h
func TestSimulation(t *testing.T) {
	minutes := cmp.Or(*simMinutes, testsize.Of(4, 4, 12))
	for i := range cmp.Or(*simSeeds, testsize.Of(1, 2, 3)) {
		seed := *simFirst + uint64(i)
		nodes, replicas := []int{4, 3, 5}[seed%3], []int{2, 2, 3, 1}[seed%4]
		if *simNodes > 0 {
			nodes = *simNodes
		}
		t.Run(fmt.Sprintf("seed=%d,nodes=%d,replicas=%d", seed, nodes, replicas), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := &simulation{
					world: newWorld(t, seed, nodes, replicas), size: nodes,
					made: map[string]sample{}, dropping: map[string]bool{}, dropped: map[string]bool{}, put: map[Key]string{},
					logged: map[string][]int64{},
				}
				t.Cleanup(s.calls.Wait)
				must(t, sample{columns: 1}.load(s.running()[0].node, logName))
				must(t, sample{columns: 1}.load(s.running()[0].node, replacedName))
				for end := time.Now().Add(time.Duration(minutes) * time.Minute); time.Now().Before(end); {
					s.trouble()
					s.settle()
				}
				t.Logf("%d operations, %d tables made and %d dropped, %d values put, %d chunks copied and %d removed, settled within %v",
					s.operations, len(s.made), len(s.dropped), len(s.put), s.copied, s.removed, s.slowest)
			})
		})
	}
}

func TestTheSeedFixesIDsAndPlacement(t *testing.T) {
	run := func(seed uint64) (placed string) {
		synctest.Test(t, func(t *testing.T) {
			s := &simulation{world: newWorld(t, seed, 3, 2), made: map[string]sample{}}
			s.settled(time.Minute)
			for _, m := range s.running() { // at the same time
				s.call("load", m, func(ctx context.Context, n *Node) error {
					_, err := sample{rows: 9, chunkRows: 1, columns: 1}.loadAs(ctx, n, m.name)
					return err
				})
			}
			s.calls.Wait()
			for _, m := range s.running() {
				placed += fmt.Sprintln(m.id, m.node.report().have)
			}
		})
		return placed
	}
	if first, again, other := run(1), run(1), run(2); first != again || first == other {
		t.Errorf("seed 1 gives\n%sand then\n%sand seed 2\n%s", first, again, other)
	}
}

// simulation is a world in which things happen.
type simulation struct {
	*world
	size  int // number of nodes when all is well
	calls sync.WaitGroup

	mu       sync.Mutex
	made     map[string]sample  // acknowledged, by id
	dropping map[string]bool    // asked for, by id
	dropped  map[string]bool    // acknowledged
	put      map[Key]string     // acknowledged
	logged   map[string][]int64 // acknowledged rows, by the name of their table

	operations      int
	steps, begun    uint64 // calls of reseed, and of call since then
	copied, removed int64
	slowest         time.Duration
}

// trouble lets random things happen for a while.
func (s *simulation) trouble() {
	s.reseed()
	for range 8 + s.random.IntN(16) {
		s.operations++
		s.reseed()
		time.Sleep(time.Duration(s.random.ExpFloat64() * float64(30*time.Second)))
		s.operate()
	}
}

// reseed gives the next step its own random numbers, whatever the steps before have used.
func (s *simulation) reseed() {
	s.steps, s.begun = s.steps+1, 0
	s.random = rand.New(rand.NewPCG(s.seed, 1+s.steps))
}

// All nodes append to these tables, and nobody drops them. The second is replaced by copies of
// itself, too.
const logName, replacedName = "log", "replaced"

// replace puts a table with the same rows in the place of replacedName.
func (s *simulation) replace(m *machine) {
	s.call("replace", m, func(ctx context.Context, n *Node) error {
		_, err := replaceByCopy(ctx, n, replacedName, func() {})
		return err
	})
}

// log appends rows that no others have.
func (s *simulation) log(m *machine, name string) {
	for k := range 1 + s.random.IntN(20) {
		row := int64(s.operations*100 + k)
		s.call("append", m, func(ctx context.Context, n *Node) error {
			w, err := n.Append(ctx, name)
			if err != nil {
				return err
			}
			if err := w.Write(ctx, 0, []*column.Array{ints(row)}); err != nil {
				return storage.WithCleanup(err, w.Abort())
			}
			t, err := w.Commit(ctx, sampleFields[:1], make([]*column.Dict, 1))
			if err != nil {
				return err
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			s.logged[name] = append(s.logged[name], row)
			return t.Release()
		})
	}
}

// checkLog checks that no row was lost, and none is in logName twice. The rows of replacedName may
// be in the tables that were recovered, and in both copies if two nodes have replaced it apart.
func (s *simulation) checkLog(n *Node) {
	for name, logged := range s.logged {
		times := map[int64]int{}
		for _, table := range n.Tables() {
			if !strings.HasPrefix(table, name) {
				continue
			}
			for _, row := range intsOf(s.t, n, table) {
				if times[row]++; times[row] > 1 && name == logName {
					s.t.Errorf("row %d was appended %d times", row, times[row])
				}
			}
		}
		for _, row := range logged {
			if times[row] == 0 {
				s.t.Errorf("row %d of %s was acknowledged and is lost", row, name)
			}
		}
	}
}

func (s *simulation) pick(from []*machine) *machine { return from[s.random.IntN(len(from))] }

// operate does one random thing.
func (s *simulation) operate() {
	running := s.running()
	if len(running) == 0 {
		s.restart()
		return
	}
	m := s.pick(running)
	switch k := s.random.IntN(100); {
	case k < 17:
		s.load(m)
	case k < 21:
		s.log(m, replacedName)
	case k < 25:
		s.replace(m)
		s.log(s.pick(running), replacedName)
	case k < 32:
		s.drop(m)
	case k < 37:
		s.log(m, logName)
	case k < 42:
		s.putValue(m)
	case k < 47:
		s.read(m)
	case k < 50:
		free := m.fill()
		s.calls.Go(func() {
			time.Sleep(time.Minute)
			free()
		})
	case k < 60:
		m.crash()
	case k < 75:
		s.restart()
	case k < 79:
		if len(running) < 2*s.size {
			if n := s.add(); n.start() != nil { // may fail while the network is in trouble
				n.disk = nil
			}
		}
	case k < 82:
		if len(running) > 1 {
			m.leave()
		}
	case k < 88:
		groups := make([][]string, 2)
		for _, m := range running {
			i := s.random.IntN(len(groups))
			groups[i] = append(groups[i], m.ip)
		}
		s.network.Partition(groups...)
	case k < 91:
		s.network.Cut(m.ip, s.pick(running).ip)
	case k < 95:
		s.network.Heal()
	default:
		s.network.SetOptions(simulate.Options{Latency: time.Duration(1+s.random.IntN(200)) * time.Millisecond, Loss: 0.2 * s.random.Float64()})
	}
}

func (s *simulation) restart() {
	if stopped := s.stopped(); len(stopped) > 0 {
		_ = s.pick(stopped).start()
	}
}

// call runs f in the background, because it may take long.
func (s *simulation) call(what string, m *machine, f func(ctx context.Context, n *Node) error) {
	s.begun++
	n, ids := m.node, s.idsOf(fmt.Sprint(s.steps, ".", s.begun))
	s.calls.Go(func() {
		ctx, cancel := context.WithTimeout(context.WithValue(context.Background(), idsKey{}, ids), 5*time.Minute)
		defer cancel()
		if err := f(ctx, n); err != nil && !expected(err) {
			s.t.Errorf("%s at %s: %v", what, m.name, err)
		}
	})
}

func (s *simulation) load(m *machine) {
	data := sample{seed: s.random.Int64(), rows: s.random.IntN(60), chunkRows: 1, columns: 2}
	name := fmt.Sprint("name", s.random.IntN(20))
	s.call("load "+name, m, func(ctx context.Context, n *Node) error {
		id, err := data.loadAs(ctx, n, name)
		s.mu.Lock()
		defer s.mu.Unlock()
		if err == nil {
			s.made[id] = data
		}
		return err
	})
}

// loadAs loads the sample and returns the table's id.
func (s sample) loadAs(ctx context.Context, n *Node, name string) (string, error) {
	w, err := n.Create(ctx, name)
	if err != nil {
		return "", err
	}
	chunks, dicts := s.arrays()
	var g errgroup.Group
	g.SetLimit(4)
	for seq, arrays := range chunks {
		g.Go(func() error { return w.Write(ctx, seq, arrays) })
	}
	if err := g.Wait(); err != nil {
		return "", storage.WithCleanup(err, w.Abort())
	}
	t, err := w.Commit(ctx, s.fields(), dicts)
	if err != nil {
		return "", err
	}
	return t.ID(), t.Release()
}

func (s *simulation) drop(m *machine) {
	names := m.node.Tables()
	if len(names) == 0 {
		return
	}
	name := names[s.random.IntN(len(names))]
	if name == logName || strings.HasPrefix(name, replacedName) {
		return
	}
	s.call("drop "+name, m, func(ctx context.Context, n *Node) error {
		t, err := n.Table(ctx, name)
		if err != nil {
			return err
		}
		id := t.ID()
		if err := t.Release(); err != nil {
			return err
		}
		n.mu.RLock() // another table may get the name before the drop
		for _, e := range n.catalogue.list() {
			if e.Name == name || e.ID == id {
				s.mu.Lock()
				s.dropping[e.ID] = true
				s.mu.Unlock()
			}
		}
		n.mu.RUnlock()
		err = n.Drop(ctx, name)
		s.mu.Lock()
		defer s.mu.Unlock()
		if err == nil {
			if e, _ := n.entry(id); e.Dropped {
				s.dropped[id] = true
			}
		}
		return err
	})
}

func (s *simulation) putValue(m *machine) {
	running := s.running()
	k := Key{Name: fmt.Sprint("key", s.operations, s.random.IntN(1000)), Home: s.pick(running).id}
	value := fmt.Sprint(s.random.Int64())
	s.call("put "+k.String(), m, func(ctx context.Context, n *Node) error {
		err := n.Store().Put(ctx, k, []byte(value))
		s.mu.Lock()
		defer s.mu.Unlock()
		if err == nil {
			s.put[k] = value
		}
		return err
	})
}

// read reads a table while other things happen. It must be right, or there must be an error.
func (s *simulation) read(m *machine) {
	names := m.node.Tables()
	if len(names) == 0 {
		return
	}
	name := names[s.random.IntN(len(names))]
	s.call("read "+name, m, func(ctx context.Context, n *Node) error {
		t, err := n.Table(ctx, name)
		if err != nil {
			return err
		}
		s.mu.Lock()
		data, known := s.made[t.ID()]
		s.mu.Unlock()
		if known {
			err = data.compare(t)
		}
		return storage.WithCleanup(err, t.Release())
	})
}

// settle ends all trouble, and checks that everything is well and nothing was lost. Then surplus
// nodes leave permanently. Sometimes as many disks are lost or damaged as the replicas allow.
func (s *simulation) settle() {
	s.reseed()
	s.network.Heal()
	s.network.SetOptions(simulatedLAN)
	for _, m := range s.stopped() {
		if err := m.start(); err != nil {
			s.t.Fatalf("%s could not be started again: %v", m.name, err)
		}
	}
	s.calls.Wait()
	s.slowest = max(s.slowest, s.settled(2*time.Hour))
	s.even()
	s.check()
	for _, m := range s.running() {
		p := m.node.Progress()
		s.copied, s.removed = s.copied+p.AllCopied, s.removed+p.Removed
	}
	for len(s.running()) > s.size {
		m := s.pick(s.running())
		must(s.t, m.node.Depart(context.Background()))
		m.leave()
		m.disk = nil
		s.check()
	}
	if s.replicas > 1 && s.random.IntN(2) == 0 {
		for range s.replicas - 1 {
			running := s.running()
			switch {
			case len(running) > 2 && s.random.IntN(2) == 0:
				s.lose(s.pick(running))
			case len(running) > 1:
				s.damage(s.pick(running))
			}
		}
		time.Sleep(2 * scrubInterval) // until all damage is found
		s.settled(2 * time.Hour)      // the next loss needs all copies in place
		s.check()
	}
	for len(s.running()) < s.size {
		must(s.t, s.add().start())
	}
}

// lose ends a node and removes its disk.
func (s *simulation) lose(m *machine) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.put {
		if !slices.ContainsFunc(s.running(), func(o *machine) bool {
			_, err := o.node.backend.Get(k)
			return o != m && err == nil
		}) {
			delete(s.put, k)
		}
	}
	m.crash()
	m.disk = nil
}

// damage flips a bit in each of the tables that a node has.
func (s *simulation) damage(m *machine) {
	for _, e := range m.node.entries() {
		if !storage.HasValues(e) {
			continue
		}
		t, err := m.node.TableOf(context.Background(), e.ID)
		must(s.t, err)
		if v, ok := t.content.values.(*storage.DirectoryValues); ok && len(v.Packs()) > 0 {
			b := v.Packs()[s.random.IntN(len(v.Packs()))].Bytes
			b[s.random.IntN(len(b))] ^= 1 << s.random.IntN(8)
		}
		must(s.t, t.Release())
	}
}

// check compares everything that was acknowledged with what the nodes have.
func (s *simulation) check() {
	s.t.Helper()
	ctx := context.Background()
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.pick(s.running())
	for id, data := range s.made {
		e, known := m.node.entry(id)
		gone := !storage.HasValues(e) // after a provisional DROP, it may wait for the rows of a lost node
		switch {
		case !known || gone && !s.dropping[id]:
			s.t.Errorf("table %s was acknowledged and is lost: %+v", id, e)
		case !e.Dropped && s.dropped[id]:
			s.t.Errorf("table %s was dropped and is back", id)
		case !gone:
			t, err := m.node.TableOf(ctx, id)
			must(s.t, err)
			if err := data.compare(t); err != nil {
				s.t.Errorf("table %s at %s: %v", id, m.name, err)
			}
			must(s.t, t.Release())
		}
	}
	s.checkLog(m.node)
	for k, want := range s.put {
		v, err := m.node.Store().Get(ctx, k)
		if err != nil || string(v) != want {
			s.t.Errorf("value %v at %s is %q, %v, want %q", k, m.name, v, err, want)
		}
	}
	if s.t.Failed() {
		s.t.FailNow()
	}
}
