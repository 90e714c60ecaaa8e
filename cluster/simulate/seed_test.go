package simulate_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/simulate"
)

// arrivals sends 100 packets over one link, and noise packets between them over another. It returns
// how long each of the 100 took, or 0 if it was lost.
func arrivals(t *testing.T, seed uint64, noise int) (took []time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		n := simulate.New(seed, simulate.Options{Latency: latency, Loss: 0.3})
		a, errA := n.Host("10.0.0.1").Transport(1)
		b, errB := n.Host("10.0.0.2").Transport(1)
		if errA != nil || errB != nil {
			t.Fatal(errA, errB)
		}
		defer a.Shutdown()
		defer b.Shutdown()
		for range 100 {
			for range noise {
				_, _ = b.WriteTo([]byte("noise"), "10.0.0.3:1")
			}
			sent := time.Now()
			if _, err := a.WriteTo([]byte("x"), "10.0.0.2:1"); err != nil {
				t.Fatal(err)
			}
			select {
			case <-b.PacketCh():
				took = append(took, time.Since(sent))
			case <-time.After(time.Second):
				took = append(took, 0)
			}
		}
	})
	return took
}

func TestTheSeedFixesTheFaultsOfEachLink(t *testing.T) {
	quiet := arrivals(t, 1, 0)
	if !slices.Contains(quiet, 0) || slices.Max(quiet) == 0 {
		t.Fatalf("all or no packets were lost: %v", quiet)
	}
	if noisy := arrivals(t, 1, 3); !slices.Equal(quiet, noisy) {
		t.Errorf("traffic on another link changes\n%v to\n%v", quiet, noisy)
	}
	if slices.Equal(quiet, arrivals(t, 2, 0)) {
		t.Error("another seed gives the same")
	}
}
