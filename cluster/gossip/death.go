package gossip

import (
	"net"
	"net/netip"
	"time"
)

// memberlist believes any node that declares a member dead. But a node that was cut off suspects
// all others, and its timers may expire after the partition has healed. Changes would then skip a
// healthy member, which goes on answering from an old catalogue. So each node checks such a report.

// reportDeath queues a member that memberlist has declared dead. It does not block.
func (g *Gossip) reportDeath(m Member) {
	if !g.members.doubt(&m) {
		g.members.set(m)
		return
	}
	select {
	case g.deaths <- &m:
	default:
		g.members.confirmDeath(&m)
	}
}

// checkDeaths checks the reported deaths until the node stops.
func (g *Gossip) checkDeaths() {
	for {
		select {
		case m := <-g.deaths:
			g.loops.Go(func() { g.checkDeath(m) })
		case <-g.ctx.Done():
			return
		}
	}
}

// checkDeath keeps m alive while it answers, and exchanges states with it, so that it refutes the
// report. If it has not done so within Timing.Stream, it is dead.
func (g *Gossip) checkDeath(m *Member) {
	defer g.members.confirmDeath(m)
	address, err := netip.ParseAddrPort(m.Gossip)
	if err != nil {
		return
	}
	deadline := time.AfterFunc(g.options.Timing.Stream, func() { g.members.confirmDeath(m) })
	defer deadline.Stop()
	for g.members.isInDoubt(m) && g.answersPing(m, address) {
		if g.contact(address).is != replyJoined || g.pause(g.ctx, g.options.Timing.Gossip) != nil {
			return
		}
	}
}

// answersPing waits for less than a probe does, because each real death is noticed that much later.
func (g *Gossip) answersPing(m *Member, address netip.AddrPort) bool {
	answered := make(chan bool, 1)
	g.loops.Go(func() {
		_, err := g.list.Ping(sessionName(m.ID, m.Session), net.UDPAddrFromAddrPort(address))
		answered <- err == nil
	})
	select {
	case ok := <-answered:
		return ok
	case <-time.After(g.options.Timing.ProbeTimeout / 2):
		return false
	}
}

// doubt notes the report that a session is dead, and returns false unless it counts as alive.
// Later news of the member cancel the report.
func (t *members) doubt(report *Member) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.byID[report.ID]
	if m.State != Alive || m.Session != report.Session {
		return false
	}
	t.doubted[m.ID] = report
	return true
}

func (t *members) isInDoubt(report *Member) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.doubted[report.ID] == report
}

// confirmDeath applies a report, unless it has been cancelled.
func (t *members) confirmDeath(report *Member) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.doubted[report.ID] == report {
		t.setLocked(*report)
	}
}
