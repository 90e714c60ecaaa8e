package gossip

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster"
)

// founds reports whether this node must found the cluster of its seeds, none of which has a cluster
// yet. It compares the addresses that the nodes advertise, because these are the same on all nodes.
// A seed is one node, whatever addresses its name has, unless several nodes answer at them.
func founds(replies []reply) bool {
	self := slices.IndexFunc(replies, func(r reply) bool { return r.is == replySelf })
	if self < 0 {
		return false
	}
	own := replies[self].address
	waiting, silent := map[string]bool{}, map[netip.AddrPort]bool{}
	bySeed := map[string][]reply{}
	for _, r := range replies {
		if !r.address.IsValid() || r.is == replyNone && r.address.Compare(own) <= 0 {
			return false // an address that is not known may be the smallest
		}
		bySeed[r.seed] = append(bySeed[r.seed], r)
	}
	for _, all := range bySeed {
		nodes := map[string]bool{}
		var quiet []netip.AddrPort
		for _, r := range all {
			switch r.is {
			case replySelf:
				nodes[""] = true
			case replyNone:
				nodes[r.node], waiting[r.node] = true, true
			default:
				quiet = append(quiet, r.address)
			}
		}
		switch {
		case len(quiet) == 0 || len(nodes) == 1 && !nodes[""]:
			continue
		case len(nodes) == 0: // the seed will advertise one of its addresses
			quiet = []netip.AddrPort{slices.MinFunc(quiet, netip.AddrPort.Compare)}
		}
		for _, a := range quiet {
			if a.Compare(own) < 0 {
				return false
			}
			silent[a] = true
		}
	}
	return len(waiting)+1 > len(silent)
}

// strangers are the nodes that have exchanged states with this one while neither had a cluster.
//
// Two nodes may each think that they must found the cluster, if one was silent when the other asked
// and its name has other addresses than the one that it advertises. So a node founds a cluster only
// if no stranger has come since it asked before. The later of the two then finds the other's.
type strangers struct {
	mu   sync.Mutex
	ids  map[string]bool
	come bool // a stranger has come since news was last called
}

func (s *strangers) met(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ids == nil {
		s.ids = map[string]bool{}
	}
	s.come = s.come || !s.ids[id]
	s.ids[id] = true
}

// news reports whether a stranger has come since the last call.
func (s *strangers) news() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	come := s.come
	s.come = false
	return come
}

// askSeeds resolves the seeds and asks them all. If none of them joins, it also asks some members
// of earlier sessions.
func (g *Gossip) askSeeds(ctx context.Context) []reply {
	var replies []reply
	for _, seed := range g.options.Seeds {
		addresses, err := g.resolve(ctx, seed)
		if err != nil {
			replies = append(replies, reply{seed: seed, err: err})
		}
		for _, a := range addresses {
			replies = append(replies, reply{seed: seed, address: a})
		}
	}
	g.contactAll(replies)
	replies = g.recognize(replies)
	if !g.options.Rejoin || slices.ContainsFunc(replies, func(r reply) bool { return r.is == replyOther }) {
		return replies
	}
	known := g.knownReplies()
	for part := range slices.Chunk(known[:min(len(known), maxKnown)], maxContacts) {
		if ctx.Err() != nil || slices.ContainsFunc(replies, func(r reply) bool { return r.is == replyJoined }) {
			break
		}
		g.contactAll(part)
		replies = append(replies, part...)
	}
	return replies
}

// recognize finds this node among the seeds where its machine has other addresses for its name than
// other machines have. Debian gives it 127.0.1.1, where the node need not listen.
func (g *Gossip) recognize(replies []reply) []reply {
	own, self := g.address, map[string]bool{}
	for i, r := range replies {
		host, _, err := net.SplitHostPort(r.seed)
		if err != nil {
			host = r.seed
		}
		if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil || host == "localhost" {
			continue // the address may mean another node on this machine
		}
		if r.is == replySilent && r.address.Addr().IsLoopback() && r.address.Port() == own.Port() && !own.Addr().IsLoopback() {
			replies[i].is, replies[i].address = replySelf, own
		}
		self[r.seed] = self[r.seed] || replies[i].is == replySelf
	}
	return slices.DeleteFunc(replies, func(r reply) bool {
		return r.is == replySilent && self[r.seed] && r.address.IsValid() && g.isHere(r.address.Addr())
	})
}

// isHere reports whether an address is one of this machine.
func (g *Gossip) isHere(a netip.Addr) bool {
	if a.IsLoopback() {
		return true
	}
	all, err := g.options.Interfaces()
	if err != nil {
		g.log.Debug("the addresses of this machine are not known", "err", err)
	}
	return slices.ContainsFunc(all, func(other net.Addr) bool {
		n, ok := other.(*net.IPNet)
		return ok && n.IP.Equal(a.WithZone("").AsSlice())
	})
}

// isSelf reports whether this node listens at an address.
func (g *Gossip) isSelf(a netip.AddrPort) bool {
	return a == g.address || g.everywhere != 0 && a.Port() == g.everywhere && g.isHere(a.Addr())
}

// maxKnown is the number of members of earlier sessions that are asked before the node starts
// alone. Afterwards all of them are asked in turn.
const maxKnown = 16

// knownReplies returns the members of earlier sessions, in a random order. Those that have left
// come last: they may have been stopped together with this node.
func (g *Gossip) knownReplies() []reply {
	var known, left []reply
	for _, m := range g.options.Known {
		if a, err := netip.ParseAddrPort(m.Gossip); err == nil && m.ID != g.self.ID {
			list := &known
			if m.State == Left {
				list = &left
			}
			*list = append(*list, reply{seed: m.Name, address: a, known: true})
		}
	}
	for _, list := range [][]reply{known, left} {
		rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	}
	return append(known, left...)
}

// contactAll asks the seeds that have an address, a few at a time.
func (g *Gossip) contactAll(replies []reply) {
	var asking sync.WaitGroup
	slots := make(chan struct{}, maxContacts)
	for i := range replies {
		if !replies[i].address.IsValid() {
			continue
		}
		slots <- struct{}{}
		asking.Go(func() {
			defer func() { <-slots }()
			asked := replies[i]
			replies[i] = g.contact(asked.address)
			replies[i].seed, replies[i].known = asked.seed, asked.known
		})
	}
	asking.Wait()
}

// resolve returns the addresses of a seed, host:port or host. Without a port it uses that of this
// node.
func (g *Gossip) resolve(ctx context.Context, seed string) ([]netip.AddrPort, error) {
	own := g.address
	host, port := seed, int(own.Port())
	if h, p, err := splitAddress(seed); err == nil {
		host, port = h, p
	} else if _, _, split := net.SplitHostPort(seed); split == nil {
		return nil, err // the port is not a number
	}
	host = strings.Trim(host, "[]")
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.AddrPort{netip.AddrPortFrom(ip.Unmap(), uint16(port))}, nil
	}
	names, err := g.options.Resolve(ctx, host)
	if err != nil {
		return nil, err
	}
	var addresses []netip.AddrPort
	for _, name := range names {
		if ip, err := netip.ParseAddr(name); err == nil {
			addresses = append(addresses, netip.AddrPortFrom(ip.Unmap(), uint16(port)))
		}
	}
	if len(addresses) == 0 {
		return nil, fmt.Errorf("host %s has no address", host)
	}
	return addresses, nil
}

// contact joins the node at an address. It takes up to Timing.Stream.
func (g *Gossip) contact(address netip.AddrPort) reply {
	r := reply{address: address}
	if g.isSelf(address) {
		r.is, r.address = replySelf, g.address
		return r
	}
	_, err := g.list.Join([]string{address.String()})
	if err == nil {
		r.is = replyJoined
		return r
	}
	r.err = plain(err)
	if refused, ok := g.refusals.find(err); ok {
		r.err, r.cluster, r.node, r.live = refused.err, refused.cluster, refused.from.ID, refused.live
		switch {
		case errors.Is(r.err, cluster.ErrProtocol):
			r.is = replyProtocol
		case errors.Is(r.err, cluster.ErrStandalone):
			r.is = replyStandalone
		case refused.starting:
			r.is = replyStarting
		case refused.cluster != "":
			r.is = replyOther
		case r.node == g.self.ID:
			r.is, r.address = replySelf, g.address
		case r.node != "":
			r.is = replyNone
			if a, err := netip.ParseAddrPort(refused.from.Gossip); err == nil {
				r.address = a
			}
		default:
			r.is = replyRefused
		}
		return r
	}
	switch {
	case isKeyError(r.err):
		r.is = replyKey
	case isHangUp(r.err): // a node with another label hangs up
		r.is, r.err = replyKey, errors.New("the node has closed the connection")
	}
	return r
}
