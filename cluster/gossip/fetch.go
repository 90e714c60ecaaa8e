package gossip

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"
)

// syncTimeout is how long Start waits for members that do not answer, as a multiple of
// Timing.Resend.
const syncTimeout = 10

// fetch gets the catalogue from one live member, and then new entries from all others. A member
// that has answered knows this node, so that its later announcements wait for this node. Its
// earlier ones are in the answer. So when Start returns, this node has all entries whose
// announcement has succeeded anywhere.
func (g *Gossip) fetch(ctx context.Context, joined []reply) error {
	if err := g.fetchOne(ctx, joined); err != nil {
		return fmt.Errorf("fetch the catalogue: %w", err)
	}
	bounded, cancel := context.WithTimeout(ctx, syncTimeout*g.options.Timing.Resend)
	defer cancel()
	for {
		missing, err := g.meet(bounded)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
			return fmt.Errorf("fetch the catalogue: %w", err)
		}
		if bounded.Err() != nil {
			for _, m := range missing {
				g.log.Warn("a member that seemed alive did not answer", "id", m.ID, "name", m.Name, "address", m.Gossip)
			}
			return nil
		}
		// These members may not know this node, because gossip has not reached them. They do not
		// answer unknown nodes, so join them directly.
		var strangers []reply
		for _, m := range missing {
			if a, err := netip.ParseAddrPort(m.Gossip); err == nil {
				strangers = append(strangers, reply{seed: m.Name, address: a})
			}
		}
		g.contactAll(strangers)
	}
}

// meet asks all members for entries that this node lacks.
func (g *Gossip) meet(ctx context.Context) (missing []Member, err error) {
	ctx, cancel := context.WithTimeout(ctx, g.options.Timing.Resend)
	defer cancel()
	m := g.message(kindDigest)
	m.flags = flagAsked
	// The others are just learning of this node, so the first attempts are short.
	return g.ask(ctx, m, g.options.Timing.Resend/8)
}

// fetchOne asks one member for the catalogue. It begins with a seed that has just joined this node,
// because other members may not know this node yet.
func (g *Gossip) fetchOne(ctx context.Context, joined []reply) error {
	q := g.asked.begin()
	defer g.asked.end(q)
	for {
		var live []Member
		list, changed := g.members.view()
		for _, m := range list {
			if g.isPeer(m) {
				if g.asked.has(q, m) {
					return nil
				}
				live = append(live, m)
			}
		}
		if len(live) == 0 {
			return nil
		}
		from := live[rand.IntN(len(live))]
		for _, m := range live {
			if slices.ContainsFunc(joined, func(r reply) bool { return r.is == replyJoined && r.address.String() == m.Gossip }) {
				from = m
			}
		}
		joined = nil
		m := g.message(kindDigest)
		m.flags, m.seq = flagAsked, q.seq
		g.outbox.send(from, m.encode())
		if err := g.await(ctx, q, changed); err != nil {
			return err
		}
		// A single node may have become standalone just after it had sent its state.
		if a, err := netip.ParseAddrPort(from.Gossip); err == nil && len(live) == 1 && g.asked.parts(q) == 0 && !g.asked.has(q, from) {
			if r := g.contact(a); r.is == replyStandalone {
				return r.err
			}
		}
	}
}

// await waits for the response to q. It returns early if members change, or if no part of the
// response has arrived for a while. Announcements of other members do not count: under a steady
// load they never stop, even if the request was lost.
func (g *Gossip) await(ctx context.Context, q *pendingRequest, members <-chan struct{}) error {
	quiet := time.NewTicker(g.options.Timing.Resend)
	defer quiet.Stop()
	parts := g.asked.parts(q)
	for {
		select {
		case <-q.news:
			return nil
		case <-members:
			return nil
		case <-quiet.C:
			now := g.asked.parts(q)
			if now == parts {
				return nil
			}
			parts = now
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-g.ctx.Done():
			return g.Err()
		}
	}
}
