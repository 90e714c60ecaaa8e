package app

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var starts = flag.Int("starts", 0, "how often TestThreeProcessesStartAtOnce starts them")

// Every other start has directories, and every fourth is a second run on these. A process that
// hangs is ended with a dump of its goroutines.
func TestThreeProcessesStartAtOnce(t *testing.T) {
	n := *starts
	if n == 0 {
		n = testsize.Of(1, 1, 10)
	}
	for i := range n {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			startThree(t, i, nodetest.FreeAddress(t))
		})
	}
}

func startThree(t *testing.T, first int, gossip string) {
	flags := [][]string{{"--name", "a", "--bind", gossip}, {"--name", "b", "--join", gossip}, {"--name", "c", "--join", gossip}}
	var all [3]*process
	for i := range all {
		i = (first + i) % len(all)
		if first%2 == 1 {
			flags[i] = append(flags[i], "--dir", t.TempDir())
		}
		all[i] = startApplication(t, "sum", append(flags[i], "--nodes", "3")...)
	}
	var report strings.Builder
	failed := false
	for i, p := range all {
		text, status := p.end()
		failed = failed || status != 0 || !strings.HasSuffix(text, "sum 6\n")
		fmt.Fprintf(&report, "%v: status %d\n%s%s", flags[i], status, text, &p.stderr)
	}
	if failed {
		t.Error(report.String())
	}
}
