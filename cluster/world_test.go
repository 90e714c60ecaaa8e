package cluster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/simulate"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// Peer says how a node in a simulated network reaches the others.
type Peer struct {
	Name, Data string
	Seeds      []string
	Listener   net.Listener
	Dial       func(ctx context.Context, address string) (net.Conn, error)
	Transport  memberlist.Transport
	Resolve    func(ctx context.Context, host string) ([]string, error)
	Log        *slog.Logger
	RealTime   bool // gossip has its usual speed
}

// JoinPeers is peers.Join for Node.Join. Package peers imports this one, so a test outside of it
// sets the variable.
var JoinPeers func(Peer) func(context.Context, Local) (Network, error)

// world has whole nodes, with gossip and the data plane, on a simulated network and simulated
// disks.
type world struct {
	t        *testing.T
	network  *simulate.Network
	seed     uint64
	random   *rand.Rand
	replicas int
	hosts    []*machine
	realTime bool // it runs outside a bubble
}

// machine is a host with a disk, and perhaps a running node.
type machine struct {
	log *slog.Logger // replaces worldLog from the next start on; may be nil

	w    *world
	name string
	ip   string
	host *simulate.Host
	disk *vfstest.Disk // nil if lost permanently
	hang sync.RWMutex  // see hangingDisk
	dead *atomic.Bool  // for the process that ran last
	node *Node         // nil while down
	id   string        // known after the first start
	ids  func() string // of the node, and of what it makes by itself
}

const (
	gossipPort = 3283
	dataPort   = 3282
)

// simulatedLAN is the network while all is well.
var simulatedLAN = simulate.Options{Latency: time.Millisecond}

// newWorld starts nodes.
func newWorld(t *testing.T, seed uint64, nodes, replicas int) *world {
	w := &world{t: t, network: simulate.New(seed, simulatedLAN), seed: seed, random: rand.New(rand.NewPCG(seed, 1)), replicas: replicas}
	t.Cleanup(w.close)
	for range nodes {
		must(t, w.add().start())
	}
	return w
}

// newRealTimeWorld is newWorld for a test that cannot run in a bubble.
func newRealTimeWorld(t *testing.T, nodes, replicas int) *world {
	w := newWorld(t, 1, 0, replicas)
	w.realTime = true
	for range nodes {
		must(t, w.add().start())
	}
	return w
}

// idsOf returns a source of ids that follow from the seed and the name of their maker. With the ids
// of nodes and tables, the seed fixes where chunks are placed.
func (w *world) idsOf(maker string) func() string {
	var made atomic.Int64
	return func() string {
		sum := sha256.Sum256(fmt.Append(nil, w.seed, " ", maker, " ", made.Add(1)))
		return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:idLen]
	}
}

// idsKey is the key of a context's source of ids. Each operation has its own, so that its ids do
// not depend on those that run at the same time.
type idsKey struct{}

// add adds a machine that does not run.
func (w *world) add() *machine {
	i := len(w.hosts)
	m := &machine{w: w, name: fmt.Sprint("n", i), ip: fmt.Sprintf("10.0.%d.%d", i/200, i%200+1), disk: vfstest.NewDisk()}
	m.ids = w.idsOf(m.name)
	must(w.t, errors.Join(m.disk.Mkdir(path.Dir(dataDir)), m.disk.Mkdir(dataDir), m.disk.SyncDir("/"), m.disk.SyncDir(path.Dir(dataDir))))
	f, err := m.disk.Create(path.Join(dataDir, nodeFile))
	must(w.t, err)
	_, err = f.WriteAt(storage.FormatNode(storage.NodeIdentity{NodeID: m.ids()}, storage.DirectoryFormat), 0)
	must(w.t, errors.Join(err, f.Sync(), f.Close(), m.disk.SyncDir(dataDir)))
	m.host = w.network.Host(m.ip)
	w.network.Name(m.name, m.ip)
	w.hosts = append(w.hosts, m)
	return m
}

// close closes all nodes.
func (w *world) close() {
	for _, m := range w.running() {
		if err := m.node.Close(); err != nil {
			w.t.Errorf("close %s: %v", m.name, err)
		}
		m.node = nil
	}
	rest := 10 * time.Minute // until the last goroutines of memberlist have ended
	if w.realTime {
		rest = time.Second
	}
	time.Sleep(rest)
}

func (w *world) running() []*machine {
	return slices.DeleteFunc(slices.Clone(w.hosts), func(m *machine) bool { return m.node == nil })
}

// stopped returns the machines whose nodes can be started again.
func (w *world) stopped() []*machine {
	return slices.DeleteFunc(slices.Clone(w.hosts), func(m *machine) bool { return m.node != nil || m.disk == nil || m.id == "" })
}

// warningsKey is the key of a context's *string that gets the warnings.
type warningsKey struct{}

func collectWarning(ctx context.Context, text string) {
	if all, ok := ctx.Value(warningsKey{}).(*string); ok {
		*all += text + "\n"
	}
}

// worldLog returns a logger, which writes only if EAU2_TEST_LOG is set.
func worldLog(on string) *slog.Logger {
	var to io.Writer = io.Discard
	if os.Getenv("EAU2_TEST_LOG") != "" {
		to = os.Stderr
	}
	return slog.New(slog.NewTextHandler(to, nil)).With("on", on)
}

// start starts the node. Its seeds are all other machines.
func (m *machine) start() error {
	var seeds []string
	for _, o := range m.w.hosts {
		if o != m && o.id != "" && o.disk != nil {
			seeds = append(seeds, fmt.Sprintf("%s:%d", o.name, gossipPort))
		}
	}
	return m.startWith(seeds...)
}

func (m *machine) startWith(seeds ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	n, err := Open(ctx, Options{Dir: dataDir, FS: hangingDisk{m.disk, &m.hang}, Replicas: m.w.replicas})
	if err != nil {
		m.w.t.Fatalf("open %s: %v", m.name, err) // the directory must open after every crash
	}
	n.tableID = func(ctx context.Context) string {
		if ids, ok := ctx.Value(idsKey{}).(func() string); ok {
			return ids()
		}
		return m.ids()
	}
	n.SetHooks(Hooks{Warn: collectWarning, Uses: func(view, table string) bool { return view == table }})
	err = m.join(ctx, n, seeds)
	if err != nil {
		m.host.Kill()
		if closed := n.Close(); closed != nil {
			m.w.t.Errorf("close %s: %v", m.name, closed)
		}
		return err
	}
	m.node, m.id = n, n.ID()
	return nil
}

func (m *machine) join(ctx context.Context, n *Node, seeds []string) error {
	l, err := m.host.Listen(dataPort)
	if err != nil {
		return err
	}
	transport, err := m.host.Transport(gossipPort)
	if err != nil {
		return err
	}
	dead := new(atomic.Bool)
	m.dead = dead
	return n.Join(ctx, JoinPeers(Peer{
		Name: m.name, Data: fmt.Sprintf("%s:%d", m.ip, dataPort), Seeds: seeds, Log: cmp.Or(m.log, worldLog(m.name)),
		Listener: l, Transport: transport, Resolve: m.w.network.Resolve, RealTime: m.w.realTime,
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			if dead.Load() {
				return nil, net.ErrClosed
			}
			return m.host.DialContext(ctx, "tcp", address)
		},
	}))
}

// crash ends the node as a loss of power does: only the data on the disk stays.
func (m *machine) crash() {
	kinds := []vfstest.Loss{vfstest.Keep, vfstest.Forget, vfstest.Some}
	m.crashWith(kinds[m.w.random.IntN(len(kinds))])
}

// crashWith is crash with a given loss of what was not synced.
func (m *machine) crashWith(l vfstest.Loss) {
	n := m.node
	m.node = nil
	m.disk = m.disk.Crash(l, m.w.random)
	m.dead.Store(true)
	m.host.Kill()
	_ = n.Close() // it reaches nobody any more
}

// leave closes the node in good order.
func (m *machine) leave() {
	_ = m.node.Close() // it may be cut off
	m.node = nil
	m.host.Kill()
}

// settled waits until all nodes agree and have the chunks that they should have.
func (w *world) settled(within time.Duration) time.Duration {
	w.t.Helper()
	begin := time.Now()
	for {
		synctest.Wait()
		err := w.atOne()
		if err == nil {
			return time.Since(begin)
		}
		if time.Since(begin) > within {
			for _, m := range w.running() {
				w.t.Logf("%s: %+v", m.name, m.node.Progress())
			}
			w.t.Fatalf("after %v: %v", within, err)
		}
		time.Sleep(10 * time.Second)
	}
}

// atOne returns an error if the running nodes disagree or something needs repair.
func (w *world) atOne() error {
	running := w.running()
	first := ""
	for _, m := range running {
		view := fmt.Sprintf("%d members\n", len(m.node.Members()))
		for _, e := range m.node.entries() {
			name := m.node.nameOf(e.ID)
			view += fmt.Sprintf("%s: %s %v\n", e.ID, name, e.Dropped)
		}
		if first == "" {
			first = view
		}
		if view != first || len(m.node.Members()) != len(running) {
			return fmt.Errorf("%s sees\n%s and %s\n%s of %d nodes", running[0].name, first, m.name, view, len(running))
		}
	}
	for _, e := range running[0].node.superseded() {
		if late := running[0].node.lateSegments(e.ID); len(late) > 0 {
			return fmt.Errorf("%d segments are not recovered", len(late))
		}
	}
	for _, m := range running { // each, because a call may still hang from the time of trouble
		if err := m.healthy(); err != nil {
			return err
		}
	}
	return nil
}

// healthy returns an error if the node does not reach all others, or sees that something needs
// repair.
func (m *machine) healthy() error {
	h, err := m.node.Health(context.Background())
	if err != nil {
		return err
	}
	for _, n := range h.Nodes {
		if n.Err != nil || n.Lacks > 0 || n.Repair.Running {
			return fmt.Errorf("node %s: %+v", n.Name, n)
		}
	}
	for _, t := range h.Tables {
		want := min(t.Copies, len(h.Nodes)) == t.Copies
		if want && t.Few > 0 || t.None > 0 || t.Surplus > 0 {
			return fmt.Errorf("table %s: %+v", t.Name, t)
		}
	}
	return nil
}

// even checks that the chunks of all tables are at their homes, and that no node has many more or
// fewer than others.
func (w *world) even() {
	running := w.running()
	for _, e := range running[0].node.entries() {
		if !storage.HasValues(e) {
			continue
		}
		chunks := 0
		loads := map[string]int{}
		for _, m := range running {
			t, err := m.node.TableOf(context.Background(), e.ID)
			must(w.t, err)
			chunks = t.Chunks()
			placed := newPlacement(e.ID, m.node.Members(), e.Replicas)
			lacks, surplus := m.node.misplaced(t, placed)
			if len(lacks)+len(surplus) > 0 {
				w.t.Errorf("%s lacks %v of %s and has %v of which it is no home", m.name, lacks, e.ID, surplus)
			}
			for c := range t.Chunks() {
				if t.Has(c) {
					loads[m.name]++
				}
			}
			must(w.t, t.Release())
		}
		for _, m := range running {
			if err := uneven(chunks*min(e.Replicas, len(running)), len(running), loads[m.name]); err != nil {
				w.t.Errorf("table %s, %s: %v", e.ID, m.name, err)
			}
		}
	}
}

// expected reports whether a node may return err while other nodes join and leave.
func expected(err error) bool {
	for _, e := range []error{
		ErrUnavailable, ErrNoTable, ErrNoValue, ErrNoNode, ErrTableExists, ErrValueExists, ErrClosed, ErrReplaced, vfstest.ErrCrashed,
		context.DeadlineExceeded, context.Canceled,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return IsDiskError(err)
}
