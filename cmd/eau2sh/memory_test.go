package main

import (
	gauges "runtime/metrics"
	"testing"
	"time"
)

func TestMoreCoresMayLeaveMoreGarbageWithinTheBudget(t *testing.T) {
	for _, c := range []struct{ cores, budgetMB, wantMB int64 }{
		{2, 4096, 16}, {16, 4096, 32}, {64, 4096, 128}, {64, 1024, 32}, {64, 256, 16}, {512, 1 << 20, 256},
	} {
		if got := leastGarbage(int(c.cores), c.budgetMB<<20); got != uint64(c.wantMB<<20) {
			t.Errorf("%+v: %d bytes", c, got)
		}
	}
}

func TestGarbageOfANode(t *testing.T) {
	for live, want := range map[uint64]int{0: 6400, 16 << 20: 1600, 256 << 20: 100, 512 << 20: 50, 1 << 40: 25} {
		if got := gcPercent(live, maxHeadroomBytes); got != want {
			t.Errorf("with %d bytes that live: %d %%, want %d", live, got, want)
		}
	}
	for took, want := range map[time.Duration]uint64{gcInterval / 2: 128 << 20, 2 * gcInterval: 64 << 20, time.Hour: 32 << 20} {
		if got := nextHeadroom(64<<20, took); got != want {
			t.Errorf("after %v: a headroom of %d, want %d", took, got, want)
		}
	}
	if got := nextHeadroom(maxHeadroomBytes, 0); got != maxHeadroomBytes {
		t.Errorf("the headroom grows to %d", got)
	}
	known := map[string]bool{}
	for _, d := range gauges.All() {
		known[d.Name] = d.Kind == gauges.KindUint64
	}
	for _, name := range []string{metricLive, metricAllocated, metricUnused, metricFree, metricObjects} {
		if !known[name] {
			t.Errorf("%s is not a metric of this version of Go", name)
		}
	}
}
