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

// The application sums a table, or ends at once. Half of the starts have directories, and start a
// second time on these. A process that hangs is ended with a dump of its goroutines.
func TestThreeProcessesStartAtOnce(t *testing.T) {
	n := *starts
	if n == 0 {
		n = testsize.Of(1, 1, 12)
	}
	for i := range n {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			flags, life := threeNodes(t), []string{"sum", "end"}[i/2%2]
			if i%2 == 1 {
				for node := range flags {
					flags[node] = append(flags[node], "--dir", t.TempDir())
				}
				startThree(t, "end", flags, i+1)
			}
			startThree(t, life, flags, i)
		})
	}
}

// threeNodes returns the flags of the nodes a, b and c, of which the first founds the cluster.
func threeNodes(t *testing.T) (flags [3][]string) {
	gossip := nodetest.FreeAddress(t)
	for i, name := range []string{"a", "b", "c"} {
		flags[i] = []string{"--nodes", "3", "--name", name, "--join", gossip}
	}
	flags[0][4] = "--bind"
	return flags
}

// startThree starts three processes, beginning with that of the node first % 3. If one does not end
// well, it reports the output of all.
func startThree(t *testing.T, life string, flags [3][]string, first int) {
	var all [3]*process
	for i := range all {
		i = (first + i) % len(all)
		all[i] = startApplication(t, life, flags[i]...)
	}
	var report strings.Builder
	failed := false
	for i, p := range all {
		text, status := p.end()
		want := fmt.Sprintf("begun %d 3\n", i) + map[string]string{"sum": "sum 6\n"}[life]
		failed = failed || status != 0 || text != want
		fmt.Fprintf(&report, "%v: status %d\n%s%s", flags[i], status, text, &p.stderr)
	}
	if failed {
		t.Error(report.String())
	}
}
