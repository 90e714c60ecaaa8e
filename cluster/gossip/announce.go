package gossip

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/system/task"
)

// asked tracks the acknowledgements of pending requests.
type asked struct {
	mu     sync.Mutex
	last   uint64
	open   map[uint64]*pendingRequest
	silent map[string]silence // members that seem alive and did not acknowledge in time, by id
}

// silence is a message that a session did not acknowledge in time. It is resent until it is
// acknowledged.
type silence struct {
	session uint64
	message []byte
}

type pendingRequest struct {
	seq      uint64
	sessions map[string]uint64 // the sessions that have acknowledged, by node id
	ended    map[string]uint64 // the sessions whose machine refuses connections, by node id
	news     chan struct{}     // has a buffer of one
	parts    int               // the parts of the response so far
}

func (a *asked) begin() *pendingRequest {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.open == nil {
		a.open = map[uint64]*pendingRequest{}
	}
	a.last++
	q := &pendingRequest{seq: a.last, sessions: map[string]uint64{}, ended: map[string]uint64{}, news: make(chan struct{}, 1)}
	a.open[q.seq] = q
	return q
}

func (a *asked) end(q *pendingRequest) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.open, q.seq)
}

// acknowledge notes an acknowledgement, and reports whether it ends a silence.
func (a *asked) acknowledge(seq uint64, id string, session uint64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, silent := a.silent[id]
	delete(a.silent, id)
	if q := a.open[seq]; q != nil {
		q.sessions[id] = session
		task.Wake(q.news)
	}
	return silent
}

// late reports whether m has had enough time to acknowledge a message, which was first sent to it
// at the time sent. Later messages wait less for it, until it acknowledges something.
func (g *Gossip) late(m Member, message []byte, sent time.Time) bool {
	a, resend, took := &g.asked, g.options.Timing.Resend, time.Since(sent)
	a.mu.Lock()
	defer a.mu.Unlock()
	if s, silent := a.silent[m.ID]; silent && s.session == m.Session {
		return took >= resend/4
	}
	if took <= silenceLimit*resend {
		return false
	}
	if a.silent == nil {
		a.silent = map[string]silence{}
	}
	a.silent[m.ID] = silence{m.Session, message}
	g.log.Warn("a member does not answer; it gets changes of the catalogue as soon as it does", "id", m.ID, "name", m.Name, "address", m.Gossip)
	return true
}

// resend repeats messages until the node stops.
func (g *Gossip) resend() {
	for g.pause(g.ctx, g.options.Timing.Resend) == nil {
		g.resendToSilent()
		g.ReportStall()
		g.updateStalled()
	}
}

// resendToSilent resends to silent members what they have not acknowledged, until they do, die, or
// restart. Then the catalogues are compared.
func (g *Gossip) resendToSilent() {
	g.asked.mu.Lock()
	defer g.asked.mu.Unlock()
	for id, s := range g.asked.silent {
		if m, ok := g.members.session(id, s.session); ok && g.isPeer(m) {
			g.outbox.send(m, s.message)
		} else {
			delete(g.asked.silent, id)
		}
	}
}

// refused notes that the machine of m refuses connections, because the process has ended.
// memberlist takes some seconds to find out.
func (a *asked) refused(m Member) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, q := range a.open {
		q.ended[m.ID] = m.Session
		task.Wake(q.news)
	}
}

// heard counts a part of a response. More parts will follow.
func (a *asked) heard(seq uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if q := a.open[seq]; q != nil {
		q.parts++
	}
}

func (a *asked) parts(q *pendingRequest) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return q.parts
}

func (a *asked) has(q *pendingRequest, m Member) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return q.sessions[m.ID] == m.Session
}

// awaits reports whether m may still acknowledge.
func (a *asked) awaits(q *pendingRequest, m Member) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return q.sessions[m.ID] != m.Session && q.ended[m.ID] != m.Session
}

// Announce merges entries, and waits until all live members have merged and stored them, also those
// that join meanwhile. It does not wait for members that die or leave, or are silent for some
// seconds. missing has the members that have not acknowledged; they get the entries when they come
// back. If Options.Store fails nothing is sent. If ctx ends, some members may have the entries, and
// the others will get them later. After Leave the error is ErrLeft: the others do not notify this
// node of changes any more, so it does not know what its own would mean.
func (g *Gossip) Announce(ctx context.Context, entries []cluster.Entry) (missing []Member, err error) {
	if g.left.Load() {
		return nil, ErrLeft
	}
	if err := g.catalogue.apply(entries, g.options.Store); err != nil {
		return nil, fmt.Errorf("announce: %w", err)
	}
	gone := map[string]Member{}
	for _, part := range chunks(entries) {
		m := g.message(kindAnnounce)
		m.entries = part
		missing, err := g.ask(ctx, m, g.options.Timing.Resend)
		for _, m := range missing {
			gone[m.ID] = m
		}
		if err != nil {
			return sorted(gone), fmt.Errorf("announce: %w", err)
		}
	}
	return sorted(gone), nil
}

func sorted(byID map[string]Member) []Member {
	list := slices.Collect(maps.Values(byID))
	sortMembers(list)
	return list
}

// try is the last attempt to send a message to a member, and the time of the next one.
type try struct {
	session uint64
	first   time.Time
	next    time.Time
	delay   time.Duration
}

// silenceLimit is how long ask waits for a member, as a multiple of Timing.Resend. A member that
// does not answer for that long is partitioned or paused, and gossip has not detected it yet.
const silenceLimit = 3

// ask sends a message to all live members, also to those that join meanwhile, and repeats it until
// they have acknowledged it, or are silent for too long. It backs off between attempts. missing
// has the members that were alive and have not acknowledged.
func (g *Gossip) ask(ctx context.Context, m *message, after time.Duration) (missing []Member, err error) {
	q := g.asked.begin()
	defer g.asked.end(q)
	m.seq = q.seq
	encoded := m.encode()
	resend := time.NewTicker(min(after, g.options.Timing.Resend/4))
	defer resend.Stop()
	tries := map[string]try{}
	seen := map[string]Member{}
	for {
		list, changed := g.members.view()
		waiting := false
		for _, m := range list {
			if !g.isPeer(m) {
				continue
			}
			seen[m.ID] = m
			t := tries[m.ID]
			if !g.asked.awaits(q, m) || t.session == m.Session && g.late(m, encoded, t.first) {
				continue
			}
			waiting = true
			if t, again := t.again(m, after, 2*g.options.Timing.Resend); again {
				tries[m.ID] = t
				g.outbox.send(m, encoded)
			}
		}
		if !waiting {
			return g.unacknowledged(q, seen), nil
		}
		select {
		case <-q.news:
		case <-changed:
		case <-resend.C:
		case <-ctx.Done():
			return g.unacknowledged(q, seen), context.Cause(ctx)
		case <-g.ctx.Done():
			return g.unacknowledged(q, seen), g.Err()
		}
	}
}

// again reports whether the message should be sent to m now, and returns the try after that.
func (t try) again(m Member, first, longest time.Duration) (try, bool) {
	now := time.Now()
	if t.session != m.Session {
		return try{m.Session, now, now.Add(first), first}, true
	}
	if now.Before(t.next) {
		return t, false
	}
	delay := min(2*t.delay, longest)
	return try{t.session, t.first, now.Add(delay), delay}, true
}

func (g *Gossip) unacknowledged(q *pendingRequest, seen map[string]Member) []Member {
	maps.DeleteFunc(seen, func(_ string, m Member) bool { return g.asked.has(q, m) })
	return sorted(seen)
}
