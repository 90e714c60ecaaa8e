package gossip

import (
	"context"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/feature"
)

// stallLease is for how long a notice of a stall counts, as a multiple of Timing.Resend.
const stallLease = 5

// Stall tells the other members that this node can store nothing for now, and repeats that until
// Resume. They show it as Stalled, and send it no entries. Stall does not block.
func (g *Gossip) Stall() {
	g.stalling.Lock()
	g.stalled = true
	g.stalling.Unlock()
	g.sendStall()
}

// Resume ends a Stall. It returns when the members that answer have sent the entries that this node
// lacks. As after Start, their later announcements wait for it.
func (g *Gossip) Resume(ctx context.Context) error {
	g.stalling.Lock()
	g.stalled = false
	g.stalling.Unlock()
	m := g.message(kindDigest)
	m.flags = flagAsked
	_, err := g.ask(ctx, m, g.options.Timing.Resend)
	return err
}

// sendStall sends a notice to all live members, if this node is stalled.
func (g *Gossip) sendStall() {
	g.stalling.Lock() // so that no notice follows the message of Resume
	defer g.stalling.Unlock()
	if !g.stalled {
		return
	}
	for _, m := range g.Members() {
		isOlder := cluster.AnyLacks([]cluster.Member{{Protocol: m.Protocol.Version}}, feature.Vitals)
		if m.State == Alive && m.ID != g.self.ID && !isOlder {
			g.outbox.send(m, g.message(kindStall).encode())
		}
	}
}

// renewStalls repeats the notice of this node, and ends the stalls of members that have not
// repeated theirs.
func (g *Gossip) renewStalls() {
	g.sendStall()
	for _, m := range g.members.stalledBefore(time.Now().Add(-stallLease * g.options.Timing.Resend)) {
		g.endStall(m.ID, m.Session)
	}
}

// endStall makes a stalled member a peer again, and compares the catalogues.
func (g *Gossip) endStall(id string, session uint64) {
	if m, resumed := g.members.resume(id, session); resumed {
		g.enqueue(event{greet: m})
	}
}

// stall notes the notice of a session. At most half of the live members count as stalled: if more
// are, they share a slow disk, and it is better to wait for it.
func (t *members) stall(id string, session uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.byID[id]
	if m.State != Alive || m.Session != session {
		return
	}
	live := 0
	for _, other := range t.byID {
		if other.State == Alive {
			live++
		}
	}
	if !m.Stalled && 2*(len(t.stalls)+1) > live {
		return
	}
	t.stalls[id] = time.Now()
	if !m.Stalled {
		t.setStalled(m, true)
		t.log.Warn("the disk of a member hangs; this node goes on without it", "id", m.ID, "name", m.Name)
	}
}

func (t *members) resume(id string, session uint64) (_ Member, resumed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.byID[id]
	if !m.Stalled || m.Session != session {
		return m, false
	}
	delete(t.stalls, id)
	t.setStalled(m, false)
	t.log.Info("member is no longer stalled", "id", m.ID, "name", m.Name)
	return m, true
}

// setStalled changes a member. t.mu must be held.
func (t *members) setStalled(m Member, stalled bool) {
	m.Stalled, m.Since = stalled, time.Now()
	t.byID[m.ID] = m
	t.notify()
}

// stalledBefore returns the members whose last notices came before a time.
func (t *members) stalledBefore(limit time.Time) (all []Member) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, last := range t.stalls {
		if last.Before(limit) {
			all = append(all, t.byID[id])
		}
	}
	return all
}
