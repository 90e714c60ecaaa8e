package gossip

import (
	"bytes"

	"github.com/eau2db/eau2/cluster"
)

// maxEvents is the number of messages that may wait to be handled.
const maxEvents = 1024

// event is a message or a new member. Events are handled one after the other.
type event struct {
	message []byte
	greet   Member // a member that is newly alive
}

func (g *Gossip) enqueue(e event) {
	select {
	case g.events <- e:
	default: // the sender repeats the message, or finds the difference by comparing states
		g.warnings.warn("too many gossip messages at once: one is dropped")
	}
}

// take queues a message from another node. It does not block.
func (g *Gossip) take(message []byte) {
	if len(message) > maxMessage {
		g.warnings.warn("gossip message dropped", "err", cluster.ErrGarbled, "bytes", len(message))
		return
	}
	if len(message) > messageHeader && kind(message[3]) == kindStall { // the queue may wait for a slow disk
		g.decodeAndHandle(message)
		return
	}
	g.enqueue(event{message: bytes.Clone(message)})
}

func (g *Gossip) receive() {
	for {
		select {
		case <-g.ctx.Done():
			return
		case e := <-g.events:
			if e.greet.ID != "" {
				g.outbox.send(e.greet, g.message(kindDigest).encode())
				continue
			}
			g.decodeAndHandle(e.message)
		}
	}
}

func (g *Gossip) decodeAndHandle(message []byte) {
	m, err := decodeMessage(message, g.self.Protocol)
	if err != nil {
		g.warnings.warn("gossip message dropped", "err", err)
		return
	}
	g.handle(m)
}

func (g *Gossip) handle(m *message) {
	if own := g.Cluster(); own == "" || m.cluster != own || m.from == g.self.ID || g.members.standalone.Load() {
		g.log.Debug("gossip message dropped", "from", m.from, "cluster", m.cluster)
		return
	}
	switch m.kind {
	case kindAck:
		if from, ok := g.members.session(m.from, m.session); g.asked.acknowledge(m.seq, m.from, m.session) && ok {
			g.outbox.send(from, g.message(kindDigest).encode())
		}
	case kindLeave:
		g.members.left(m.from, m.session)
		g.reply(m, g.message(kindAck))
	case kindAnnounce:
		if g.merge(m) {
			g.reply(m, g.message(kindAck))
		}
	case kindEntries:
		switch {
		case !g.merge(m):
		case m.flags&flagLast != 0:
			g.asked.acknowledge(m.seq, m.from, m.session)
		default:
			g.asked.heard(m.seq)
		}
	case kindStall:
		g.noteStall(m.from, m.session, true)
	case kindDigest:
		if m.flags&flagAsked != 0 {
			g.noteStall(m.from, m.session, false)
		}
		g.compare(m)
	}
}

func (g *Gossip) merge(m *message) bool {
	if g.options.Bans(m.from) {
		return false
	}
	if err := g.catalogue.apply(m.entries, g.options.Store); err != nil {
		g.log.Error("catalogue entries not merged", "from", m.from, "err", err)
		return false
	}
	return true
}

// compare sends the other node the entries that it may lack.
func (g *Gossip) compare(m *message) {
	var entries []cluster.Entry
	if g.options.Bans(m.from) {
		g.warnings.warn("a forgotten node is ignored", "id", m.from)
	} else {
		entries = g.catalogue.differing(m.digest)
	}
	wants := m.flags&flagAsked != 0
	if !wants && m.flags&flagBack == 0 && m.digest != g.catalogue.sum() { // this node may lack some, too
		back := g.message(kindDigest)
		back.flags = flagBack
		g.reply(m, back)
	}
	if len(entries) == 0 && !wants {
		return
	}
	parts := chunks(entries)
	for i, part := range parts {
		reply := g.message(kindEntries)
		reply.entries = part
		if i == len(parts)-1 && wants {
			reply.flags = flagLast
		}
		g.reply(m, reply)
	}
}

// reply sends an answer to the sender of m, if this node knows that session.
func (g *Gossip) reply(m, answer *message) {
	if to, ok := g.members.session(m.from, m.session); ok {
		answer.seq = m.seq
		g.outbox.send(to, answer.encode())
	}
}

// isPeer reports whether m is another live node with which this one exchanges entries.
func (g *Gossip) isPeer(m Member) bool {
	return m.State == Alive && !m.Stalled && m.ID != g.self.ID && !g.options.Bans(m.ID)
}

// message returns a new message from this node.
func (g *Gossip) message(k kind) *message {
	m := &message{protocol: g.self.Protocol, kind: k, cluster: g.Cluster(), from: g.self.ID, session: g.self.Session}
	if k == kindDigest {
		m.digest = g.catalogue.sum()
	}
	return m
}
