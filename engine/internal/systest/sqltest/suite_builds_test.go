package sqltest

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var lastRelease = flag.String("beside", "", "the `program` of the last release, for TestSuiteOnTwoBuilds")

// TestSuiteOnTwoBuilds runs the suite on nodes whose programs differ, as they do during an upgrade.
// Each node has chunks that the other lacks, and -seed chooses among the distributed plans; 0
// takes a fresh one.
func TestSuiteOnTwoBuilds(t *testing.T) {
	if *lastRelease == "" {
		t.Skip("it needs the program of the last release: run make compare")
	}
	self, other := ownProgram(t), otherBuild(t)
	first := cmp.Or(*seed, 1+rand.Uint64N(1e9))
	t.Logf("SEED=%d", first)
	const plans = 3 // a single plan often keeps an operator on the coordinator
	for i := range uint64(plans) {
		force, scripts := first+2*i, scriptsOf(t, "suite")
		if i > 0 { // those that run alone take most of the time
			scripts = slices.DeleteFunc(scripts, func(path string) bool { return writesFiles(t, path) })
		}
		runOnTwoNodes(t, fmt.Sprint("copy ", i), scripts, func(t *testing.T) Querier {
			a, gossip := startNode(t, self, "", force)
			b, _ := startNode(t, other, gossip, force+1)
			return takeTurns(t, 2, a, b)
		})
		// The release never coordinates: it would give its own answers, and make chunks of full size.
		runOnTwoNodes(t, fmt.Sprint("release ", i), scripts, func(t *testing.T) Querier {
			a, gossip := startNode(t, self, "", force+2*plans)
			proctest.NewNode(t, "release", "--join", gossip, "--replicas", "1", "--threads", "2").Serve(t, *lastRelease)
			return takeTurns(t, 2, a)
		})
	}
}

// internalName matches the name of a function that no statement writes, at the start of an error.
var internalName = regexp.MustCompile(`error: [A-Z]+( [A-Z]+)+: `)

// withoutNamesOfRelease returns got without the internal names that only a node of the last release
// puts into its errors.
func withoutNamesOfRelease(got, want string) string {
	return internalName.ReplaceAllStringFunc(got, func(start string) string {
		if *lastRelease == "" || strings.Contains(want, start) {
			return start
		}
		return "error: "
	})
}

func runOnTwoNodes(t *testing.T, name string, scripts []string, start func(t *testing.T) Querier) {
	t.Run(name, func(t *testing.T) {
		t.Run("both nodes work", func(t *testing.T) { wantWorkOnBoth(t, start(t)) })
		runInParallel(t, scripts, start)
	})
}

// otherBuild returns a copy of this test's program with a further byte, and so with another hash.
func otherBuild(t *testing.T) string {
	code, err := os.ReadFile(ownProgram(t))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "other")
	if err := os.WriteFile(path, append(code, 0), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// wantWorkOnBoth fails unless even a query on a small table runs on both nodes.
func wantWorkOnBoth(t *testing.T, q Querier) {
	Text(t, q, "CREATE TABLE t AS FROM range(40) r (i)", false)
	plan := Text(t, q, "EXPLAIN ANALYZE SELECT i % 3, COUNT(*) FROM t GROUP BY 1", false)
	if !strings.Contains(plan, "of 2 nodes") {
		t.Errorf("the plan is\n%s", plan)
	}
}
