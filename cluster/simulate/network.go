package simulate

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"
)

// Options describe a network. The zero value loses nothing and has no delay.
type Options struct {
	// Latency is the mean time that a packet or the bytes of a stream need. The actual times lie
	// between half of it and one and a half times.
	Latency time.Duration
	Loss    float64 // fraction of the packets that are lost, 0 to 1
}

// Network connects hosts. Any number of goroutines may call its methods.
type Network struct {
	mu      sync.Mutex
	seed    uint64
	random  map[draw]*rand.Rand
	options Options
	hosts   map[netip.Addr]*Host
	names   map[string][]string
	cut     map[link]bool
	changed chan struct{} // closed when a link may be open again
}

// link is one direction between two hosts.
type link struct{ from, to netip.Addr }

// draw is a random decision on a link. Each has a sequence of its own, so that it does not depend
// on the traffic of other links, or on the order in which goroutines run.
type draw struct {
	link
	what byte
}

const (
	packetLoss = iota
	packetDelay
	streamDelay
)

// chance returns the sequence of a draw. n.mu must be held.
func (n *Network) chance(l link, what byte) *rand.Rand {
	r := n.random[draw{l, what}]
	if r == nil {
		h := fnv.New64a()
		fmt.Fprint(h, l.from, " ", l.to, " ", what)
		r = rand.New(rand.NewPCG(n.seed, h.Sum64()))
		n.random[draw{l, what}] = r
	}
	return r
}

// New returns a network without hosts. The seed decides which packets are lost, and how long they
// need.
func New(seed uint64, o Options) *Network {
	return &Network{
		seed: seed, random: map[draw]*rand.Rand{}, options: o, hosts: map[netip.Addr]*Host{},
		names: map[string][]string{}, cut: map[link]bool{}, changed: make(chan struct{}),
	}
}

// Host returns the host with this IP address, and makes it if there is none.
func (n *Network) Host(ip string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	a := netip.MustParseAddr(ip)
	h := n.hosts[a]
	if h == nil {
		h = &Host{network: n, ip: a, ports: map[uint16]*port{}, conns: map[*conn]bool{}, next: 30000}
		n.hosts[a] = h
	}
	return h
}

// Alias gives a host another address, at which it can be reached too.
func (n *Network) Alias(ip string, h *Host) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hosts[netip.MustParseAddr(ip)] = h
}

// SetOptions changes the options from now on.
func (n *Network) SetOptions(o Options) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.options = o
}

// Name sets the addresses of a host name. A name without addresses cannot be resolved.
func (n *Network) Name(host string, ips ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.names[host] = ips
}

// Resolve returns the addresses of a name.
func (n *Network) Resolve(_ context.Context, host string) ([]string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if ips := n.names[host]; len(ips) > 0 {
		return ips, nil
	}
	return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
}

// Cut stops everything that one host sends to another.
func (n *Network) Cut(from, to string) { n.set(from, to, true) }

// Mend undoes Cut.
func (n *Network) Mend(from, to string) { n.set(from, to, false) }

func (n *Network) set(from, to string, cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.setLink(link{netip.MustParseAddr(from), netip.MustParseAddr(to)}, cut)
}

func (n *Network) setLink(l link, cut bool) {
	if cut {
		n.cut[l] = true
		return
	}
	delete(n.cut, l)
	n.notify()
}

func (n *Network) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

// Partition cuts every link between hosts of different groups.
func (n *Network) Partition(groups ...[]string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i, from := range groups {
		for j, to := range groups {
			if i == j {
				continue
			}
			for _, a := range from {
				for _, b := range to {
					n.setLink(link{netip.MustParseAddr(a), netip.MustParseAddr(b)}, true)
				}
			}
		}
	}
}

// Heal mends every link.
func (n *Network) Heal() {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.cut)
	n.notify()
}

// open reports whether a link is open. The channel is closed when a link may be open again.
func (n *Network) open(l link) (bool, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !n.cut[l], n.changed
}

// latency returns how long the bytes of a stream need that are sent over a link now.
func (n *Network) latency(l link) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.delay(n.chance(l, streamDelay))
}

func (n *Network) delay(r *rand.Rand) time.Duration {
	l := n.options.Latency
	if l <= 0 {
		return 0
	}
	return l/2 + time.Duration(r.Int64N(int64(l)))
}

// find returns the port at an address, or nil if nobody listens there, and whether the host is up.
func (n *Network) find(address netip.AddrPort) (*port, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hosts[address.Addr()]
	if h == nil || h.down {
		return nil, false
	}
	return h.ports[address.Port()], true
}

func parse(address string) (netip.AddrPort, error) {
	a, err := netip.ParseAddrPort(address)
	if err != nil {
		return a, fmt.Errorf("simulated network: %w", err)
	}
	return a, nil
}
