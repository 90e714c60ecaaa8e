package web

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/machine"
)

const (
	// A server gets initialRequests at a time, and one more for each response, up to maxRequests.
	initialRequests, maxRequests = prefetch.MaxRequests, 256
	// smallRequests is the limit of a web server until it has kept a connection open. A simple one
	// takes a new connection for each request, and drops those beyond a backlog of five.
	smallRequests = 6
	// slowGrowth is the least number of responses after which a busy server gets one more.
	slowGrowth = 16
	// rememberTime is how long the limit of an idle server is kept.
	rememberTime = time.Minute
)

// throttle limits the requests that the process has in flight to one server or bucket. If that says
// that it is busy, the limit is halved, and then grows by at most one in a round trip (additive
// increase, multiplicative decrease, as in TCP).
type throttle struct {
	limit, most float64
	mayBeSmall  bool
	wasBusy     bool
	halvings    int // a request from before the last one does not halve the limit again
	running     int
	waiting     []chan struct{} // oldest first; each is closed when its request counts as running
	used        time.Time
}

// server names a throttle. bucket is "" for a web server.
type server struct{ host, bucket string }

var throttles = struct {
	sync.Mutex // guards the throttles, too
	byServer   map[server]*throttle
}{byServer: map[server]*throttle{}}

// throttled calls try, which sends one request, as soon as the limit of a server allows that.
func throttled(ctx context.Context, to server, try func() error) (err error) {
	t, turn := enqueue(to)
	select {
	case <-turn:
	case <-ctx.Done():
		if t.leaveQueue(turn) {
			return context.Cause(ctx)
		}
	}
	throttles.Lock()
	halvings := t.halvings
	throttles.Unlock()
	defer func() { t.finish(halvings, err) }()
	return try()
}

// enqueue returns the throttle of a server, and a channel that is closed when a request may be sent.
func enqueue(to server) (*throttle, chan struct{}) {
	throttles.Lock()
	defer throttles.Unlock()
	t := throttles.byServer[to]
	if t == nil || t.isStale() {
		maps.DeleteFunc(throttles.byServer, func(_ server, t *throttle) bool { return t.isStale() })
		most := float64(max(min(maxRequests, machine.OpenFiles()/4), 1)) // each has a descriptor
		t = &throttle{limit: min(initialRequests, most), most: most, mayBeSmall: to.bucket == ""}
		throttles.byServer[to] = t
	}
	turn := make(chan struct{})
	t.waiting = append(t.waiting, turn)
	t.admit()
	return t, turn
}

func (t *throttle) isStale() bool { return t.running == 0 && time.Since(t.used) > rememberTime }

// admit lets the oldest requests run, as far as the limit allows.
func (t *throttle) admit() {
	limit := int(t.limit)
	if t.mayBeSmall {
		limit = min(limit, smallRequests)
	}
	for len(t.waiting) > 0 && t.running < limit {
		close(t.waiting[0])
		t.waiting, t.running = t.waiting[1:], t.running+1
	}
}

// noteKeepAlive notes that a web server has kept a connection open.
func noteKeepAlive(host string) {
	throttles.Lock()
	defer throttles.Unlock()
	if t := throttles.byServer[server{host: host}]; t != nil {
		t.mayBeSmall = false
	}
}

// leaveQueue returns false if the request counts as running already.
func (t *throttle) leaveQueue(turn chan struct{}) bool {
	throttles.Lock()
	defer throttles.Unlock()
	i := slices.Index(t.waiting, turn)
	if i >= 0 {
		t.waiting = slices.Delete(t.waiting, i, i+1)
	}
	return i >= 0
}

// finish ends a request that has begun after some halvings.
func (t *throttle) finish(halvings int, err error) {
	throttles.Lock()
	defer throttles.Unlock()
	switch {
	case isBusy(err) && halvings == t.halvings:
		t.limit, t.wasBusy, t.halvings = max(min(t.limit, float64(t.running))/2, 1), true, halvings+1
	case err != nil:
	case t.wasBusy:
		t.limit = min(t.limit+1/max(t.limit, slowGrowth), t.most)
	default:
		t.limit = min(t.limit+1, t.most)
	}
	t.running, t.used = t.running-1, time.Now()
	t.admit()
}

// isBusy reports whether a server has answered that it is overloaded or failing.
func isBusy(err error) bool {
	n, _ := triesAfter(err)
	return n == busyTries
}
