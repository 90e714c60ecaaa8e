package memory

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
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
	interrupted, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	child := exec.CommandContext(interrupted, os.Args[0], os.Args[1:]...)
	child.Cancel = func() error { return child.Process.Signal(os.Interrupt) } // which ends fuzzing
	child.Env = append(os.Environ(), "GODEBUG="+settings+","+exactHeap)
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	if err := child.Run(); err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
