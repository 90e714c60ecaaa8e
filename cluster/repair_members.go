package cluster

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Repair waits until the members stay the same. A node that keeps restarting would prevent that, so
// after some time repair goes on with the stable members, which then get all replicas.

// attendance is when a repairer has seen the members come and go, by their ids.
type attendance map[string]presence

type presence struct {
	Member
	joined   time.Time // the start of its present or last membership
	previous time.Time // the start of the one before; zero if there was none
	left     time.Time // zero while it is a member
}

// note records the present members. joined has the starts of their memberships, if the Network
// knows them: a node may restart before anybody has missed it.
func (a attendance) note(members []Member, joined map[string]time.Time) {
	now := time.Now()
	for id, p := range a {
		if p.left.IsZero() && !slices.ContainsFunc(members, func(m Member) bool { return m.ID == id }) {
			p.left = now
			a[id] = p
		}
	}
	for _, m := range members {
		p, known := a[m.ID]
		if !known || !p.left.IsZero() || joined[m.ID].After(p.joined) {
			p = presence{joined: cmp.Or(joined[m.ID], now), previous: p.joined}
		}
		p.Member = m
		a[m.ID] = p
	}
	maps.DeleteFunc(a, func(_ string, p presence) bool { return !p.left.IsZero() && now.Sub(p.left) > time.Hour })
}

// stable returns the nodes that should store chunks, in order of ids. A node that restarts once
// within the delay of repair keeps its share, so that a rolling upgrade moves nothing.
// If most nodes seem to restart, the fault is with this one, which must not take all their chunks.
func (a attendance) stable(self string, delay time.Duration) []Member {
	var present, stable []Member
	for _, id := range slices.Sorted(maps.Keys(a)) {
		p := a[id]
		if !p.left.IsZero() && time.Since(p.left) >= delay {
			continue
		}
		present = append(present, p.Member)
		flaps := time.Since(p.joined) < 2*delay && p.joined.Sub(p.previous) < 2*delay
		if !flaps || id == self {
			stable = append(stable, p.Member)
		}
	}
	if 2*len(stable) < len(present) {
		return present
	}
	return stable
}

// awaitMembers returns the members when they have stayed the same for the delay, or the stable ones
// after twice that time. changed is closed at their next change.
func (r *repairer) awaitMembers() (members []Member, changed <-chan struct{}) {
	limit := time.Now().Add(2 * r.delay)
	for r.ctx.Err() == nil {
		changed, members = r.node.net.Changed(), r.node.Members()
		r.attendance.note(members, r.node.joinTimes())
		delay := r.delay
		if slices.ContainsFunc(members, func(m Member) bool { return m.Departing }) {
			delay = min(delay, leaveDelay)
		}
		left := max(time.Until(limit), 0)
		if !r.wait(changed, nil, min(delay, left)) {
			continue
		}
		if left < delay {
			return r.attendance.stable(r.node.id, r.delay), changed
		}
		break
	}
	return members, changed
}

// joinTimes returns since when each member is one, if the Network has a method that tells.
func (n *Node) joinTimes() map[string]time.Time {
	if net, ok := n.net.(interface{ JoinTimes() map[string]time.Time }); ok {
		return net.JoinTimes()
	}
	return nil
}
