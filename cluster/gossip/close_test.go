package gossip_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A probe of memberlist may outlive Close, but the program may then read or close its log.
func TestNothingIsLoggedAfterClose(t *testing.T) {
	simulated(t, func(t *testing.T, w *world) {
		a, b := w.node(0), w.node(1)
		var log strings.Builder
		o := a.options()
		o.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		if err := a.tryStart(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		b.start(a.seed())
		b.kill()
		time.Sleep(2200 * time.Millisecond) // of virtual time, into a probe of b
		a.kill()
		synctest.Wait()
		log.Reset()
		time.Sleep(time.Minute)
		if log.Len() > 0 {
			t.Errorf("after Close: %s", &log)
		}
	})
}
