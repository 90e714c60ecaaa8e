package memory

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

var seed = flag.Uint64("seed", 1, "seed of the random queries")

// exactHeap stops all goroutines during a collection. A concurrent collector counts as live all
// that is allocated while it marks, which on a busy machine exceeds a small budget.
const exactHeap = "gcstoptheworld=1"

// TestMain runs the tests in a process with exactHeap, which the runtime reads only at its start.
func TestMain(m *testing.M) {
	settings := os.Getenv("GODEBUG")
	if strings.Contains(settings, exactHeap) {
		nodetest.VerifyTestMain(m)
	}
	child := exec.Command(os.Args[0], os.Args[1:]...)
	child.Env = append(os.Environ(), "GODEBUG="+settings+","+exactHeap)
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	if err := child.Run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
