package peers

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) {
	nodetest.VerifyTestMain(m)
}

// peer is a node with its connection to the others.
type peer struct {
	*cluster.Node
	net *peers
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantErr(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("error is %v, want %v", err, want)
	}
}

// A sample table has sampleRows rows in chunks of sampleChunk. Each row has a number, and a string
// from a dictionary.
const (
	sampleRows  = 500
	sampleChunk = 7
)

func sampleText(i int64) string { return fmt.Sprint("kind ", i%5) }

// load loads a sample table. Its first number is first.
func (p *peer) load(name string, first int64) error {
	ctx := context.Background()
	w, err := p.Create(ctx, name)
	if err != nil {
		return err
	}
	dict := column.NewDictBuilder(1 << 10)
	numbers, texts := column.NewBuilder(column.Int, nil), column.NewBuilder(column.String, dict)
	for row := range int64(sampleRows) {
		numbers.AppendInt(first + row)
		texts.AppendString(sampleText(first + row))
		if numbers.Len() == sampleChunk || row == sampleRows-1 {
			if err := w.Write(ctx, int(row/sampleChunk), []*column.Array{numbers.Finish(), texts.Finish()}); err != nil {
				return errors.Join(err, w.Abort())
			}
		}
	}
	t, err := w.Commit(ctx, []column.Field{{Name: "number", Type: column.Int}, {Name: "text", Type: column.String}}, []*column.Dict{nil, dict.Dict()})
	if err != nil {
		return err
	}
	return t.Release()
}

// check reads a whole sample table.
func (p *peer) check(name string, first int64) error {
	t, err := p.Table(context.Background(), name)
	if err != nil {
		return err
	}
	next := first
	for chunk := range t.Chunks() {
		numbers, err := t.Column(context.Background(), chunk, 0)
		if err != nil {
			return errors.Join(err, t.Release())
		}
		texts, err := t.Column(context.Background(), chunk, 1)
		if err != nil {
			return errors.Join(err, t.Release())
		}
		for i := range numbers.N {
			if n, s := numbers.Value(i), texts.Value(i); n != column.IntValue(next) || s != column.StringValue(sampleText(next)) {
				return errors.Join(fmt.Errorf("row %d is %v, %v", next-first, n, s), t.Release())
			}
			next++
		}
	}
	if next != first+sampleRows {
		err = fmt.Errorf("%d rows", next-first)
	}
	return errors.Join(err, t.Release())
}

// startPeer starts a node on loopback.
func startPeer(t *testing.T, name, dir string, replicas int, seeds ...string) *peer {
	t.Helper()
	n, err := openPeer(t.Context(), name, dir, replicas, seeds...)
	must(t, err)
	return n
}

func openPeer(ctx context.Context, name, dir string, replicas int, seeds ...string) (*peer, error) {
	return openPeerWith(ctx, name, dir, replicas, func(*Options) {}, seeds...)
}

// openSmallPeer starts a node with little memory for received blocks.
func openSmallPeer(ctx context.Context, name, dir string, replicas int, memory int64, seeds ...string) (*peer, error) {
	return openPeerWith(ctx, name, dir, replicas, func(o *Options) { o.Memory = memory }, seeds...)
}

// openPeerWith starts a node with changed options.
func openPeerWith(ctx context.Context, name, dir string, replicas int, change func(*Options), seeds ...string) (*peer, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s, err := wire.New(wire.Options{Listener: l})
	if err != nil {
		return nil, err
	}
	n, err := cluster.Open(ctx, cluster.Options{Dir: dir, Replicas: replicas})
	if err != nil {
		return nil, err
	}
	o := Options{
		Server: s,
		Gossip: gossip.Options{
			Name: name, Data: l.Addr().String(), Bind: "127.0.0.1:0", Seeds: seeds, Log: slog.New(slog.DiscardHandler),
			Timing: gossip.Timing{Probe: 500 * time.Millisecond, ProbeTimeout: 300 * time.Millisecond, Gossip: 20 * time.Millisecond, Rejoin: 200 * time.Millisecond},
		},
	}
	change(&o)
	join := Join(o)
	p := &peer{Node: n}
	err = n.Join(ctx, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		net, err := join(ctx, l)
		p.net = net.(*peers)
		return net, err
	})
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return p, nil
}

// cut ends the connections of a node without a farewell, as if it had died.
func (p *peer) cut() {
	p.net.opt.Server.Close()
	p.net.pool.Close()
	p.net.gossip.Load().Close()
}

// await waits until the node knows n members.
func (p *peer) await(n int) {
	for {
		changed := p.Changed() // before the members are counted, so that no change is missed
		if len(p.Members()) == n {
			return
		}
		<-changed
	}
}

func TestPeersShareTablesAndValues(t *testing.T) {
	a := startPeer(t, "a", t.TempDir(), 2)
	seed := a.Self().Gossip
	nodes := []*peer{a, startPeer(t, "b", t.TempDir(), 2, seed), startPeer(t, "c", "", 2, seed)}
	for i, n := range nodes {
		must(t, n.load(fmt.Sprint("t", i), int64(i)))
	}
	for _, n := range nodes {
		for i := range nodes {
			must(t, n.check(fmt.Sprint("t", i), int64(i)))
		}
	}
	k := cluster.Key{Name: "k", Home: nodes[1].ID()}
	got := make(chan error)
	go func() {
		v, err := nodes[2].Store().GetAndWait(t.Context(), k)
		if err == nil && len(v) != 20<<20 {
			err = fmt.Errorf("%d bytes", len(v))
		}
		got <- err
	}()
	must(t, nodes[0].Store().Put(t.Context(), k, make([]byte, 20<<20)))
	must(t, <-got)
	_, err := nodes[0].Store().Get(t.Context(), cluster.Key{Name: "other", Home: nodes[1].ID()})
	wantErr(t, err, cluster.ErrNoValue)
	must(t, nodes[1].Drop(t.Context(), "t0"))
	wantErr(t, nodes[2].check("t0", 0), cluster.ErrNoTable)
	for _, n := range nodes {
		must(t, n.Close())
	}
}

// Blocks of other nodes wait until there is memory for them. Blocks that are too large are refused.
func TestPeersSendWhatThereIsMemoryFor(t *testing.T) {
	a := startPeer(t, "a", "", 1)
	b, err := openSmallPeer(t.Context(), "b", "", 1, 3<<20, a.Self().Gossip)
	must(t, err)
	a.await(2)
	wantErr(t, a.Store().Put(t.Context(), cluster.Key{Name: "large", Home: b.ID()}, make([]byte, 4<<20)), wire.ErrTooLarge)
	var puts errgroup.Group
	for i := range 20 {
		puts.Go(func() error {
			return a.Store().Put(t.Context(), cluster.Key{Name: fmt.Sprint(i), Home: b.ID()}, make([]byte, 2<<20))
		})
	}
	must(t, puts.Wait())
	must(t, b.Close())
	must(t, a.Close())
}

func TestPeersOutliveOne(t *testing.T) {
	a := startPeer(t, "a", t.TempDir(), 2)
	seed := a.Self().Gossip
	dir := t.TempDir()
	b, c := startPeer(t, "b", dir, 2, seed), startPeer(t, "c", t.TempDir(), 2, seed)
	must(t, a.load("t", 1))
	b.cut()
	must(t, a.check("t", 1))
	must(t, c.check("t", 1))
	_ = b.Close()
	a.await(2)
	c.await(2)
	must(t, c.load("u", 1))
	b = startPeer(t, "b", dir, 2, seed)
	must(t, b.check("u", 1))
	must(t, b.check("t", 1))
	for _, n := range []*peer{a, b, c} {
		must(t, n.Close())
	}
}

// A process that ends holds up no change of the catalogue, because its machine refuses connections.
func TestAnEndedProcessHoldsUpNobody(t *testing.T) {
	patient := func(o *Options) { o.Gossip.Timing.Probe, o.Gossip.Timing.Resend = time.Minute, 10*time.Second }
	a, err := openPeerWith(t.Context(), "a", t.TempDir(), 2, patient)
	must(t, err)
	b, err := openPeerWith(t.Context(), "b", t.TempDir(), 2, patient, a.Self().Gossip)
	must(t, err)
	c, err := openPeerWith(t.Context(), "c", t.TempDir(), 2, patient, a.Self().Gossip)
	must(t, err)
	must(t, a.load("t", 1))
	b.cut()
	begun := time.Now()
	must(t, a.Drop(t.Context(), "t"))
	err = a.load("u", 1)
	for errors.Is(err, cluster.ErrUnavailable) && time.Since(begun) < 20*time.Second {
		time.Sleep(100 * time.Millisecond)
		err = a.load("u", 1)
	}
	must(t, err)
	if took := time.Since(begun); took > 20*time.Second { // whoever waits for b waits for half a minute
		t.Errorf("DROP and LOAD took %v", took)
	}
	must(t, c.check("u", 1))
	_ = b.Close()
	must(t, errors.Join(a.Close(), c.Close()))
}

// A node can leave in good order while another node has just died.
func TestPeerLeavesADeadOne(t *testing.T) {
	a := startPeer(t, "a", t.TempDir(), 2)
	b := startPeer(t, "b", t.TempDir(), 2, a.Self().Gossip)
	b.cut()
	must(t, a.Close())
	_ = b.Close()
}

func TestPeerOfNobodySaysSo(t *testing.T) {
	nobody := nodetest.FreeAddress(t)
	_, err := openPeer(t.Context(), "a", t.TempDir(), 1, nobody)
	if !errors.Is(err, gossip.ErrNoSeed) || !strings.Contains(err.Error(), nobody) {
		t.Errorf("error is %v", err)
	}
}

// A node does not join another cluster than that of its directory. Without seeds it returns to its
// own.
func TestPeersStayInTheirCluster(t *testing.T) {
	a, other := startPeer(t, "a", "", 1), startPeer(t, "other", "", 1)
	dir := t.TempDir()
	b := startPeer(t, "b", dir, 1, a.Self().Gossip)
	must(t, b.Close())
	_, err := openPeer(t.Context(), "b", dir, 1, other.Self().Gossip)
	wantErr(t, err, gossip.ErrOtherCluster)
	for _, says := range []string{other.Self().Gossip + " belongs to another cluster", "(of a at " + a.Self().Gossip, "without seeds it returns"} {
		if !strings.Contains(err.Error(), says) {
			t.Errorf("%v does not say %q", err, says)
		}
	}
	b = startPeer(t, "b", dir, 1)
	if n := len(b.Members()); n != 2 {
		t.Errorf("%d members", n)
	}
	must(t, errors.Join(b.Close(), a.Close(), other.Close()))
}

// A node of an incompatible version neither joins nor runs alone, and its requests are refused.
func TestPeersOfOtherVersionsAreRefused(t *testing.T) {
	a := startPeer(t, "a", "", 1)
	dir := t.TempDir()
	b := startPeer(t, "b", dir, 1, a.Self().Gossip)
	later := cluster.OwnProtocol()
	later.Version, later.Oldest = later.Version+2, later.Version+1
	_, _, err := a.net.unpack(append([]byte{later.Version, later.Oldest}, b.net.address(a.ID(), "health", nil)[2:]...))
	wantErr(t, err, cluster.ErrProtocol)
	must(t, b.Close())
	_, err = openPeerWith(t.Context(), "b", dir, 1, func(o *Options) { o.Gossip.Protocol = later }, a.Self().Gossip)
	wantErr(t, err, cluster.ErrProtocol)
	t.Log(err)
	must(t, a.Close())
}

func TestKnownMembersAreReadAsTheyWere(t *testing.T) {
	want := []gossip.Member{
		{ID: "a", Name: "τ", Data: "h:1", Gossip: "10.0.0.1:2", Session: 1 << 60, State: gossip.Dead},
		{ID: "b", State: gossip.Left},
	}
	want[0].Protocol.Version = cluster.OwnProtocol().Version
	alive := slices.Clone(want)
	want[1].Protocol.Version = cluster.OwnProtocol().Oldest // earlier releases stored none
	alive[0].State = gossip.Alive
	if got := parseKnown(encodeKnown(alive)); !slices.Equal(got, want) {
		t.Errorf("known are %v, want %v", got, want)
	}
	if got := parseKnown(nil); got != nil {
		t.Errorf("of nothing, %v are known", got)
	}
}

// A node whose clock was set back still counts as started again.
func TestSessionsGrowWhateverTheClockSays(t *testing.T) {
	dir := t.TempDir()
	n, err := cluster.Open(t.Context(), cluster.Options{Dir: dir})
	must(t, err)
	last, noNetwork := uint64(time.Now().Add(time.Hour).UnixNano()), errors.New("no network")
	wantErr(t, n.Join(t.Context(), func(_ context.Context, l cluster.Local) (cluster.Network, error) {
		return nil, errors.Join(noNetwork, l.SetKnown(encodeKnown([]gossip.Member{{ID: l.ID, Session: last}})))
	}), noNetwork)
	must(t, n.Close())
	p := startPeer(t, "p", dir, 1)
	if now := p.net.gossip.Load().Self().Session; now <= last {
		t.Errorf("session %d after %d", now, last)
	}
	must(t, p.Close())
}

func FuzzKnown(f *testing.F) {
	f.Add([]byte(`[{"id":"a","gossip":"x:1"}]`))
	f.Fuzz(func(t *testing.T, b []byte) {
		members := parseKnown(b)
		for _, m := range members {
			if m.ID == "" {
				t.Error("a member has no id")
			}
		}
		if again := parseKnown(encodeKnown(members)); len(members) > 0 && !slices.Equal(again, members) {
			t.Errorf("%v became %v", members, again)
		}
	})
}
