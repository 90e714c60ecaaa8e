package gossip

import (
	"context"
	"maps"
	"time"
)

// stallLease is for how long a notice of a stall counts, as a multiple of Timing.Resend.
const stallLease = 5

// ReportStall tells all live members if Options.DiskHangs holds, which happens every Timing.Resend
// anyway. They show this node as Stalled, and send it no entries. ReportStall does not block.
func (g *Gossip) ReportStall() {
	g.stalling.Lock()
	defer g.stalling.Unlock()
	if g.options.DiskHangs == nil || !g.options.DiskHangs() {
		return
	}
	for _, m := range g.Members() {
		if m.State == Alive && m.ID != g.self.ID {
			g.outbox.send(m, g.message(kindStall).encode())
		}
	}
	g.noteStall(g.self.ID, g.self.Session, true)
}

// Resume is for the time after Options.DiskHangs. It returns when the members that answer have sent
// the entries that this node lacks. As after Start, their later announcements wait for it.
func (g *Gossip) Resume(ctx context.Context) error {
	g.stalling.Lock()
	g.noteStall(g.self.ID, g.self.Session, false)
	g.stalling.Unlock()
	m := g.message(kindDigest)
	m.flags = flagAsked
	_, err := g.ask(ctx, m, g.options.Timing.Resend)
	return err
}

// noteStall notes whether the disk of a session hangs.
func (g *Gossip) noteStall(id string, session uint64, hangs bool) {
	t := g.members
	t.mu.Lock()
	if m := t.byID[id]; m.State == Alive && m.Session == session {
		delete(t.stalls, id)
		if hangs {
			t.stalls[id] = time.Now().Add(stallLease * g.options.Timing.Resend)
		}
	}
	t.mu.Unlock()
	g.updateStalled()
}

// updateStalled applies the notices, and compares the catalogues with the members that are back.
func (g *Gossip) updateStalled() {
	for _, m := range g.members.applyStalls() {
		if g.isPeer(m) {
			g.enqueue(event{greet: m})
		}
	}
}

// applyStalls sets Stalled by the notices that still count, and returns the members that change. If
// more than half hang, none is Stalled: they share a slow disk, and it is better to wait for that.
func (t *members) applyStalls() (changed []Member) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, live := time.Now(), 0
	maps.DeleteFunc(t.stalls, func(_ string, until time.Time) bool { return now.After(until) })
	for _, m := range t.byID {
		if m.State == Alive {
			live++
		}
	}
	for id, m := range t.byID {
		_, hangs := t.stalls[id]
		stalled := hangs && 2*len(t.stalls) <= live
		if stalled == m.Stalled {
			continue
		}
		m.Stalled, m.Since = stalled, now
		t.byID[id], changed = m, append(changed, m)
		t.notify()
		if stalled {
			t.log.Warn("member is stalled: its disk hangs", "id", m.ID, "name", m.Name)
		} else {
			t.log.Info("member is no longer stalled", "id", m.ID, "name", m.Name)
		}
	}
	return changed
}
