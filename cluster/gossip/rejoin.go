package gossip

import (
	"context"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// maxContacts is the number of members that are asked at the same time.
const maxContacts = 4

// attempt is when an address is asked next, and the backoff after that.
type attempt struct {
	next  time.Time
	delay time.Duration
	other string // the other cluster that was last found there
}

// resolveEvery is how long the addresses of seeds are used, as a multiple of Timing.Rejoin.
const resolveEvery = 10

// firstRejoin divides Timing.Rejoin for the first pause of a node that has started alone.
const firstRejoin = 16

// rejoin asks lost members and seeds until the node stops or leaves.
func (g *Gossip) rejoin() {
	attempts := map[netip.AddrPort]attempt{}
	var seeds []netip.AddrPort
	var resolved time.Time
	pause := g.options.Timing.Rejoin
	if g.startedAlone { // the others may be starting, too, and know only an old address of this node
		pause /= firstRejoin
		for _, a := range g.resolveSeeds() {
			attempts[a] = attempt{delay: pause / 4} // less than the pause, so that each round asks
		}
	}
	for g.pause(g.ctx, jitter(pause)) == nil && !g.left.Load() {
		pause = min(2*pause, g.options.Timing.Rejoin)
		if g.members.standalone.Load() {
			continue
		}
		if resolved.IsZero() || time.Since(resolved) > resolveEvery*g.options.Timing.Rejoin {
			seeds, resolved = g.resolveSeeds(), time.Now()
		}
		g.rejoinDue(attempts, g.lost(seeds))
	}
}

// rejoinDue asks some of the lost members that are due.
func (g *Gossip) rejoinDue(attempts map[netip.AddrPort]attempt, lost map[netip.AddrPort]bool) {
	maps.DeleteFunc(attempts, func(a netip.AddrPort, _ attempt) bool { return !lost[a] })
	now := time.Now()
	var due []netip.AddrPort
	for a := range lost {
		if at, ok := attempts[a]; !ok {
			attempts[a] = attempt{next: now.Add(jitter(g.options.Timing.Rejoin)), delay: g.options.Timing.Rejoin}
		} else if now.After(at.next) {
			due = append(due, a)
		}
	}
	rand.Shuffle(len(due), func(i, j int) { due[i], due[j] = due[j], due[i] })
	if len(due) > maxContacts {
		due = due[:maxContacts]
	}
	var asking sync.WaitGroup
	others := make([]string, len(due))
	for i, a := range due {
		asking.Go(func() {
			r := g.contact(a)
			others[i] = r.cluster
			g.log.Debug("lost member asked", "address", a, "joined", r.is == replyJoined, "err", r.err)
			if r.is == replyProtocol && g.mustYield(r.live) {
				g.stop(r.err)
			}
		})
	}
	asking.Wait()
	for i, a := range due {
		at := attempts[a]
		if others[i] != "" && others[i] != at.other {
			g.log.Warn("a node that this one should join "+ErrOtherCluster.Error(), "address", a, "cluster", others[i], "own", g.Cluster())
			at.other = others[i]
		}
		at.delay = min(2*at.delay, g.options.Timing.RejoinMax)
		at.next = time.Now().Add(jitter(at.delay))
		attempts[a] = at
	}
}

// mustYield reports whether this node must end, and not the nodes of its cluster on the other
// side, with which it cannot work. These come to the opposite result.
func (g *Gossip) mustYield(others []Member) bool {
	list, _ := g.members.view()
	live := slices.DeleteFunc(list, func(m Member) bool { return m.State != Alive })
	newest := func(members []Member) (v byte) {
		for _, m := range members {
			v = max(v, m.Protocol.Version)
		}
		return v
	}
	return len(live) < len(others) || len(live) == len(others) && newest(live) > newest(others)
}

// resolveSeeds returns the addresses of the seeds, and of the members of earlier sessions.
func (g *Gossip) resolveSeeds() []netip.AddrPort {
	ctx, cancel := context.WithTimeout(g.ctx, g.options.Timing.Stream)
	defer cancel()
	var all []netip.AddrPort
	for _, seed := range g.options.Seeds {
		addresses, err := g.resolve(ctx, seed)
		if err != nil {
			g.log.Debug("seed not resolved", "seed", seed, "err", err)
		}
		all = append(all, addresses...)
	}
	for _, r := range g.knownReplies() {
		all = append(all, r.address)
	}
	return all
}

// lost returns the addresses of seeds and members that are not alive.
func (g *Gossip) lost(seeds []netip.AddrPort) map[netip.AddrPort]bool {
	list, _ := g.members.view()
	lost := map[netip.AddrPort]bool{}
	for _, a := range seeds {
		lost[a] = true
	}
	for _, m := range list {
		if a, err := netip.ParseAddrPort(m.Gossip); err == nil && m.State == Dead {
			lost[a] = true
		}
	}
	for _, m := range list {
		if a, err := netip.ParseAddrPort(m.Gossip); err == nil && m.State == Alive {
			delete(lost, a)
		}
	}
	maps.DeleteFunc(lost, func(a netip.AddrPort, _ bool) bool { return g.isSelf(a) })
	return lost
}
