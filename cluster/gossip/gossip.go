package gossip

import (
	"context"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/cluster"
)

// Errors of Start. The error that it returns names the seeds.
var (
	ErrNoSeed       = errors.New("no seed could be reached")
	ErrOtherCluster = errors.New("belongs to another cluster")
	ErrKey          = errors.New("wrong gossip key?") // memberlist cannot tell for sure
)

// Errors of a running Gossip: see Gossip.Err.
var (
	ErrClosed     = fmt.Errorf("gossip is %w", cluster.ErrClosed)
	ErrLeft       = fmt.Errorf("this node has left its cluster and is %w", cluster.ErrClosed)
	ErrSuperseded = errors.New("another process runs with a copy of this node's directory")
)

// Gossip is the connection of this node to its cluster. Its methods may be called concurrently.
type Gossip struct {
	options   Options
	self      Member // State and Gossip are not set
	log       *slog.Logger
	warnings  *warnings
	transport *transport
	list      *memberlist.Memberlist
	members   *members
	catalogue *catalogue
	refusals  refusals
	strangers strangers
	outbox    *outbox
	asked     asked
	cluster   atomic.Pointer[string]
	other     atomic.Pointer[otherCluster]

	keys       *memberlist.Keyring // nil if the cluster has no secret
	address    netip.AddrPort      // others reach the gossip of this node here
	everywhere uint16              // port where the node listens at all addresses of the machine; 0 if it does not

	startedAlone bool // Start has reached no other member

	ctx       context.Context // ends when g stops; its cause is the reason
	stop      context.CancelCauseFunc
	events    chan event
	deaths    chan *Member // see reportDeath
	updating  sync.Mutex   // see publishMetadata
	loops     sync.WaitGroup
	left      atomic.Bool
	departing atomic.Bool
	oldest    atomic.Uint32 // see RequireProtocol
	leaving   sync.Mutex    // held while memberlist leaves or shuts down
	shutDown  bool

	stalling sync.Mutex // no notice of a stall may follow the message of Resume
}

// Start begins a session of the node, joins or founds its cluster, and fetches the catalogue. ctx
// limits only the start: afterwards the session lasts until Close. After an error nothing is left
// running.
func Start(ctx context.Context, o Options) (*Gossip, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	c, err := newCatalogue(o.Entries)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	g := &Gossip{
		options: o, log: o.Log, warnings: newWarnings(o.Log), catalogue: c, members: newMembers(o.Known, o.Log), events: make(chan event, maxEvents),
		self:   Member{ID: o.ID, Name: o.Name, Data: o.Data, Session: o.Session, Protocol: o.Protocol},
		deaths: make(chan *Member, maxEvents),
	}
	g.setCluster(o.Cluster)
	c.keeps = o.Keeps
	g.oldest.Store(uint32(o.RequireProtocol))
	g.members.standalone.Store(o.Standalone)
	g.ctx, g.stop = context.WithCancelCause(context.Background())
	if err := g.open(); err != nil {
		g.stop(ErrClosed)
		return nil, fmt.Errorf("gossip: %w", err)
	}
	g.loops.Go(g.receive)
	g.loops.Go(g.checkDeaths)
	g.loops.Go(g.resend)
	uninterrupted := context.AfterFunc(ctx, g.transport.interrupt)
	err = g.enter(ctx)
	if !uninterrupted() && err == nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", errors.Join(err, g.Close()))
	}
	g.loops.Go(g.rejoin)
	return g, nil
}

// open starts memberlist.
func (g *Gossip) open() error {
	o := g.options
	c := memberlist.DefaultLANConfig()
	c.Name = sessionName(o.ID, o.Session)
	c.Label = o.Label
	if o.Key != nil {
		if err := g.UseKeys(append([][]byte{o.Key}, o.Keys...)); err != nil {
			return err
		}
		c.Keyring = g.keys
	}
	c.Logger = newLogger(g.warnings)
	c.EnableCompression = false // messages are short or consist of hashes
	t := o.Timing
	c.TCPTimeout, c.ProbeInterval, c.ProbeTimeout = t.Stream, t.Probe, t.ProbeTimeout
	c.PushPullInterval, c.GossipInterval, c.GossipToTheDeadTime = t.PushPull, t.Gossip, t.PushPull
	d := delegate{g}
	c.Delegate, c.Events, c.Merge, c.Alive, c.Conflict = d, d, d, d, d

	inner := o.Transport
	if inner == nil {
		listen, err := g.listen(c)
		if err != nil {
			return err
		}
		inner = listen
	}
	if err := g.advertise(c); err != nil {
		return errors.Join(err, inner.Shutdown())
	}
	g.transport = newTransport(inner, t.Stream)
	c.Transport = g.transport
	list, err := memberlist.Create(c)
	if err != nil {
		return errors.Join(fmt.Errorf("listen on %s: %w", o.Bind, err), c.Transport.Shutdown())
	}
	g.list, g.outbox = list, newOutbox(g.ctx, list, g.log, g.asked.refused)
	g.address, _ = netip.ParseAddrPort(list.LocalNode().Address()) // only now, because UpdateNode writes to that node
	if g.address.Addr().IsUnspecified() {                          // memberlist finds an address for 0.0.0.0 only
		return errors.Join(fmt.Errorf("listen on %s: set the address by which others reach it (advertise)", o.Bind), list.Shutdown())
	}
	return nil
}

// UseKeys changes the secrets of the cluster, which must have had one from the start. The node uses
// the first key for what it sends. It accepts all of them, and those that it had before.
func (g *Gossip) UseKeys(keys [][]byte) error {
	for i, secret := range keys {
		key, err := hkdf.Key(sha256.New, secret, nil, "eau2 gossip", 32) // the secret has other uses too
		if err == nil && g.keys == nil {
			g.keys, err = memberlist.NewKeyring(nil, key)
		} else if err == nil {
			err = g.keys.AddKey(key)
		}
		if err == nil && i == 0 {
			err = g.keys.UseKey(key)
		}
		if err != nil {
			return fmt.Errorf("gossip key: %w", err)
		}
	}
	return nil
}

func (g *Gossip) listen(c *memberlist.Config) (memberlist.Transport, error) {
	host, port, err := splitAddress(g.options.Bind)
	if err != nil {
		return nil, fmt.Errorf("bind: %w", err)
	}
	if net.ParseIP(host) == nil {
		return nil, fmt.Errorf("bind: %q is not an IP address", host)
	}
	config := &memberlist.NetTransportConfig{BindAddrs: []string{host}, BindPort: port, Logger: c.Logger}
	t, err := memberlist.NewNetTransport(config)
	// The system chooses a port that is free for TCP, but UDP needs the same one.
	for tries := 1; err != nil && port == 0 && tries < 10; tries++ {
		t, err = memberlist.NewNetTransport(config)
	}
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", g.options.Bind, err)
	}
	c.BindAddr, c.BindPort = host, t.GetAutoBindPort()
	if net.ParseIP(host).IsUnspecified() {
		g.everywhere = uint16(c.BindPort)
	}
	return t, nil
}

func (g *Gossip) advertise(c *memberlist.Config) error {
	c.AdvertisePort = c.BindPort
	if g.options.Advertise == "" {
		return nil
	}
	host, port, err := splitAddress(g.options.Advertise)
	if err != nil {
		return fmt.Errorf("advertise: %w", err)
	}
	ip := net.ParseIP(host)
	if host == "" || ip.IsUnspecified() {
		return fmt.Errorf("advertise: %q is not an address that others can reach", host)
	}
	if port != 0 {
		c.AdvertisePort = port
	}
	c.AdvertiseAddr = host
	if ip == nil {
		c.AdvertiseAddr, err = g.addressOf(host, c.BindAddr)
	}
	return err
}

// addressOf returns the address that other machines have for the name of this one: members are
// known by addresses. This machine may have another one for its name, such as 127.0.1.1, so what it
// listens at comes first. "" leaves the choice to memberlist.
func (g *Gossip) addressOf(name, bound string) (string, error) {
	if ip := net.ParseIP(bound); ip == nil || ip.IsUnspecified() {
		bound = ""
	}
	ctx, cancel := context.WithTimeout(g.ctx, g.options.Timing.Stream)
	defer cancel()
	names, err := g.options.Resolve(ctx, name)
	var here, away []string
	for _, text := range names {
		if a, err := netip.ParseAddr(text); err == nil && !a.IsLoopback() && !a.IsLinkLocalUnicast() {
			if g.isHere(a) {
				here = append(here, text)
			} else {
				away = append(away, text)
			}
		}
	}
	switch {
	case bound != "" && (len(here) > 0 || len(away) == 0):
		return bound, nil
	case len(here) > 0:
		return here[0], nil
	case len(away) > 0: // the address of a router that passes everything on
		return away[0], nil
	case err != nil && g.options.Transport == nil:
		return "", fmt.Errorf("advertise: %w; give an IP address to listen on", err)
	}
	return "", nil
}

func splitAddress(address string) (host string, port int, err error) {
	host, digits, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	n, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("address %s: %q is not a port", address, digits)
	}
	return host, int(n), nil
}

// Self returns this node.
func (g *Gossip) Self() Member {
	if m, ok := g.members.session(g.self.ID, g.self.Session); ok {
		return m
	}
	return g.self // the node has not started yet, or another process has its id now
}

// Cluster returns the id of the cluster. After Start it never changes. Keep it for the next start,
// with the Session of Self.
func (g *Gossip) Cluster() string { return *g.cluster.Load() }

func (g *Gossip) setCluster(id string) { g.cluster.Store(&id) }

func newClusterID() string { return strings.ToLower(rand.Text()) }

// Members returns all nodes that g has ever seen, this one included, in order of ids.
func (g *Gossip) Members() []Member {
	list, _ := g.members.view()
	return list
}

// WatchMembers returns the members, and a channel that is closed at their next change.
func (g *Gossip) WatchMembers() ([]Member, <-chan struct{}) { return g.members.view() }

// Done returns a channel that is closed when g has stopped, by Close or by itself.
func (g *Gossip) Done() <-chan struct{} { return g.ctx.Done() }

// Err returns the reason why g has stopped: [ErrClosed], [ErrSuperseded] or [cluster.ErrProtocol].
// Before that it returns nil.
func (g *Gossip) Err() error { return context.Cause(g.ctx) }

// Stop ends g with an error, which Err returns, without notifying the others. Close it anyway.
func (g *Gossip) Stop(err error) { g.stop(err) }

// Depart tells the other members that this node is being decommissioned, so that they take over
// its data. Until Leave it is a member as before.
func (g *Gossip) Depart(ctx context.Context) {
	g.departing.Store(true)
	wait := g.options.Timing.Stream
	if end, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(end))
	}
	if err := g.publishMetadata(wait); err != nil { // memberlist keeps sending, and members ask each other
		g.log.Debug("not every member may know yet that this node leaves", "err", err)
	}
}

// RequireProtocol makes the node refuse members whose protocol is older, although its program could
// work with them. 0 ends that.
func (g *Gossip) RequireProtocol(oldest byte) {
	g.oldest.Store(uint32(oldest))
	if !g.left.Load() && g.Err() == nil {
		_ = g.publishMetadata(time.Nanosecond) // memberlist keeps sending
	}
}

// publishMetadata sends the metadata of this node to the others. Calls take turns, because
// memberlist reads the metadata before it numbers the update, so an older one could win.
func (g *Gossip) publishMetadata(wait time.Duration) error {
	g.updating.Lock()
	defer g.updating.Unlock()
	return g.list.UpdateNode(max(wait, time.Nanosecond)) // 0 would mean no limit
}

// protocol returns what the node asks of members now.
func (g *Gossip) protocol() cluster.Protocol {
	p := g.self.Protocol
	p.Oldest = max(p.Oldest, min(byte(g.oldest.Load()), p.Version))
	return p
}

// Leave tells the other members that this node leaves, so that they do not expect it back. When
// Leave returns nil, all live members have acknowledged. The node then no longer takes part: close
// it.
func (g *Gossip) Leave(ctx context.Context) error {
	g.left.Store(true)
	_, err := g.ask(ctx, g.message(kindLeave), g.options.Timing.Resend)
	g.leaving.Lock()
	defer g.leaving.Unlock()
	if g.shutDown {
		err = ErrClosed
	}
	if err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	// The live members know already. This is for those that join later.
	if err := g.list.Leave(5 * g.options.Timing.Gossip); err != nil {
		g.log.Debug("memberlist has not passed on that this node leaves", "err", err)
	}
	return nil
}

// Close stops g. Unless Leave was called, the others take it for a crash and expect the node back.
// Close waits for all goroutines, except those that memberlist cannot wait for. They end at once,
// or after a probe.
func (g *Gossip) Close() error {
	g.stop(ErrClosed)
	g.leaving.Lock()
	g.shutDown = true
	err := g.list.Shutdown()
	g.leaving.Unlock()
	g.loops.Wait()
	g.outbox.close()
	g.warnings.close()
	return err
}
