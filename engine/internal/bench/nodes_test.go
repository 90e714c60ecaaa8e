package main

import (
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

func TestNodesAreMeasuredInPieces(t *testing.T) {
	o := tiny(t, "")
	o.eau2sh, o.rows, o.nodes = filepath.Join(t.TempDir(), "eau2sh"), 2000, 2
	proctest.DisableCaching()
	build := proctest.Command(t, "go", "build", "-o", o.eau2sh, "./cmd/eau2sh")
	build.Dir = filepath.Join("..", "..", "..")
	build.Env = append(build.Environ(), "CGO_ENABLED=0") // as in `make build`, whose packages it shares
	if text, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	report := ""
	for _, only := range []string{"^(killed|memory|csv)/|^groups/medians", "^tpch/tpch9$|^writes/sorted|^groups/distinct"} {
		var err error
		o.only = regexp.MustCompile(only)
		if report, err = o.benchNodes(t.Context(), io.Discard, report); err != nil {
			t.Fatal(err, "\n", report)
		}
	}
	// The summary, and then the sections in their order.
	const want = `(?s)- TPC-H at scale 0.01: ceiling \*\*\d+\.\d\d\*\*, geometric mean.*- A node killed.*\| tpch9 .*\| distinct .*\| sorted .*\| like .*` +
		`2 nodes spill .*the same answer after `
	if !regexp.MustCompile(want).MatchString(report) || strings.Contains(report, "medians") || strings.Count(report, "\n## ") != 6 {
		t.Error(report)
	}
	o.only = regexp.MustCompile("^changes/|^crowded/tpch6$")
	report, err := o.benchNodes(t.Context(), io.Discard, "")
	if err != nil || !regexp.MustCompile(`(?s)inflation.*slowdown.*\| transfer .*\| load `).MatchString(report) {
		t.Error(err, "\n", report)
	}
	o.baseline, o.only = o.eau2sh, regexp.MustCompile("^(large|slow|latency)/|^simple/distinct|^chunks/self")
	report, err = o.benchNodes(t.Context(), io.Discard, "")
	const withBaseline = `(?s)lowest gain.*vacuum: ceiling \S+ gain.*of the work.*insert_key takes.*coordinator .* the baseline's`
	if err != nil || !regexp.MustCompile(withBaseline).MatchString(report) {
		t.Error(err, "\n", report)
	}
}

func TestStagesAndSpillsAreSummed(t *testing.T) {
	const shared = "Exchange; stage 1: 9 rows, 80 bytes sent, 4.25 ms on the busiest of 8 nodes, 30.1 ms on all"
	got := analysisOf([][]any{
		{"Join, 2.0 MB to disk", int64(1), 1.0, int64(700)},
		{shared, int64(9), 1.0, nil},
		{shared, int64(9), 1.0, nil},
		{"Exchange; stage 2: 1 row, 8 bytes sent, 10 ms on the busiest of 8 nodes, 70 ms on all, 1.5 MB to disk", int64(1), 1.0, int64(5)},
	})
	if want := (analysis{14250 * time.Microsecond, 3.5, 700}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
