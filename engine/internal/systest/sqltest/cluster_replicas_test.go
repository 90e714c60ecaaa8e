package sqltest

import (
	"regexp"
	"strconv"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Every node has all chunks. The coordinator reads a single chunk itself, and of a large scan no
// more than its share.
func TestScansAreSharedFairly(t *testing.T) {
	nodes := OpenNodes(t, 3, 3, Options{Threads: 1})
	Core(nodes[0]).ChunkRows = 1 << 15
	Text(t, nodes[0], "CREATE TABLE t AS SELECT range AS i FROM range(11 * 32768)", false)
	for query, want := range map[string]int{
		"EXPLAIN SELECT SUM(i % 7) FROM t":                     3,
		"EXPLAIN ANALYZE SELECT i FROM t WHERE i % 100000 = 1": 3,
		"EXPLAIN ANALYZE SELECT i FROM t WHERE i = 40000":      1,
	} {
		plan := Text(t, nodes[0], query, false)
		got := regexp.MustCompile(`node0: (\d+) chunk`).FindStringSubmatch(plan)
		if got == nil || got[1] != strconv.Itoa(want) {
			t.Errorf("the coordinator should read %d chunks:\n%s", want, plan)
		}
	}
}
