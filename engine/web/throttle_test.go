package web

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

var errSlowDown = byStatus(http.StatusServiceUnavailable, nil, errors.New("slow down"))

// crowd sends requests with 64 goroutines to a server that takes some at a time, in simulated time.
func crowd(t *testing.T, to server, takes int64, requests int, refusal error) (refused, most int64) {
	var now, peak, refusals atomic.Int64
	var all sync.WaitGroup
	try := func() error {
		n := now.Add(1)
		defer now.Add(-1)
		peak.Store(max(peak.Load(), n))
		time.Sleep(30 * time.Millisecond)
		if n > takes {
			refusals.Add(1)
			return refusal
		}
		return nil
	}
	for range 64 {
		all.Go(func() {
			for range requests / 64 {
				if err := retry(t.Context(), throttled(t.Context(), to, try)); err != nil {
					t.Errorf("%d at a time: %v", takes, err)
				}
			}
		})
	}
	all.Wait()
	delete(throttles.byServer, to)
	return refusals.Load(), peak.Load()
}

func TestABusyServerGetsFewerRequests(t *testing.T) {
	const requests = 1280
	for takes, mostRefused := range map[int64]int64{1: requests / 4, 4: requests / 8, 16: requests / 8, 64: 0} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			refused, most := crowd(t, server{t.Name(), "bucket"}, takes, requests, errSlowDown)
			best := time.Duration(requests/takes) * 30 * time.Millisecond
			if refused > mostRefused || most < takes || time.Since(began) > 2*best+2*time.Second {
				t.Errorf("%d at a time: %d refusals, up to %d at once, %v", takes, refused, most, time.Since(began))
			}
		})
	}
}

func TestAServerThatDropsConnectionsGetsFewerRequests(t *testing.T) {
	for _, takes := range []int64{2, 4, 16} {
		synctest.Test(t, func(t *testing.T) { crowd(t, server{t.Name(), "bucket"}, takes, 1280, io.EOF) })
	}
}

// The first error ends a statement. It must not wait until all others have had as many tries.
func TestARequestThatIsTriedAgainGoesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		to := server{t.Name(), "bucket"}
		defer delete(throttles.byServer, to)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var all sync.WaitGroup
		var sent atomic.Int64
		try := func() error {
			sent.Add(1)
			time.Sleep(10 * time.Second)
			return errSlowDown
		}
		for range 64 {
			all.Go(func() {
				defer cancel()
				_ = retry(ctx, throttled(ctx, to, try))
			})
		}
		all.Wait()
		if sent.Load() > 2*initialRequests+4*busyTries { // the limit is halved after each round
			t.Errorf("the first error came after %d requests", sent.Load())
		}
	})
}

func TestAWebServerGetsFewRequestsUntilItKeepsAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if _, most := crowd(t, server{host: t.Name()}, 64, 128, errSlowDown); most != smallRequests {
			t.Errorf("%d at once", most)
		}
	})
}

func TestACancelledRequestLeavesTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		to := server{t.Name(), "bucket"}
		defer delete(throttles.byServer, to)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var all sync.WaitGroup
		var sent atomic.Int64
		for range 2 * initialRequests {
			all.Go(func() {
				_ = throttled(ctx, to, func() error {
					sent.Add(1)
					time.Sleep(time.Minute)
					return ctx.Err()
				})()
			})
		}
		all.Wait()
		if left := throttles.byServer[to]; sent.Load() != initialRequests || left.running+len(left.waiting) > 0 {
			t.Errorf("%d were sent, and %d still count", sent.Load(), left.running+len(left.waiting))
		}
	})
}
