package compare

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var (
	programs = proctest.ProgramFlags()
	seed     = flag.Uint64("seed", 0, "the seed of the inputs; 0 chooses one")
	queries  = flag.Int("queries", 5000, "how many queries to compare")
	only     = flag.Int("query", 0, "compare only the query with this number, and print it")
)

func TestMain(m *testing.M) {
	flag.Parse()
	if *seed == 0 {
		*seed = 1 + rand.Uint64N(1e9)
	}
	nodetest.VerifyTestMain(m)
}

// shrinks are the sizes of the tables. A query that is too slow in the releases tries the next, so
// that the answers of new fast paths are checked, too.
var shrinks = []int{1, 30}

// rig has all programs, with tables of one size.
type rig struct {
	shrink   int
	tested   *server
	releases []*server
}

func TestQueries(t *testing.T) {
	current := programs.Current(t, "compare")
	var rigs []rig
	for _, shrink := range shrinks {
		r := rig{shrink: shrink, tested: startServer(t, current, shrink)}
		for _, program := range slices.Backward(programs.Releases) { // the latest is mostly the fastest
			s := startServer(t, program, shrink)
			t.Cleanup(func() { os.Remove(s.node.Log) }) // so that a panic of a release does not fail the test
			r.releases = append(r.releases, s)
		}
		rigs = append(rigs, r)
	}
	first, last := 1, *queries
	if *only != 0 {
		first, last = *only, *only
	}
	t.Logf("SEED=%d, queries %d to %d", *seed, first, last)
	var (
		taken   atomic.Int64
		workers sync.WaitGroup
		counts  tally
	)
	for range 1 + len(programs.Releases) { // one for each program
		workers.Go(func() {
			for {
				number := first + int(taken.Add(1)) - 1
				if number > last {
					return
				}
				compareQuery(t, rigs, number, &counts)
			}
		})
	}
	workers.Wait()
	t.Logf("SEED=%d:%s", *seed, &counts)
	if unjudged := len(slices.Concat(counts.of[releasesFail], counts.of[allFail], counts.of[releasesAreSlow])); unjudged > 5+(last-first)/20 {
		t.Errorf("no release answers %d of the queries", unjudged)
	}
}

func compareQuery(t *testing.T, rigs []rig, number int, counts *tally) {
	q := generate(*seed, number)
	for i, r := range rigs {
		v, details := r.compare(q)
		if v == releasesAreSlow && i+1 < len(rigs) {
			continue
		}
		counts.add(v, number, i > 0)
		report := fmt.Sprintf("query %d of seed %d: %s\n%s\n%s", number, *seed, v, q, details)
		if v.isFinding() {
			t.Errorf("%s\nalone:   make compare SEED=%d QUERY=%d\nby hand: bin/eau2sh --dialect duckdb -e '%s' -f %s -f QUERY.sql\n",
				report, *seed, number, shrinkMacro(r.shrink), "engine/internal/systest/compare/testdata/tables.sql")
		} else if *only != 0 || v == releasesDiffer {
			t.Log(report)
		}
		return
	}
}

func (r rig) compare(q query) (verdict, string) {
	var releases []trial
	for _, s := range r.releases {
		releases = append(releases, s.trial(q))
	}
	v, details := judge(r.tested.trial(q), releases)
	if q.page == 0 || v.isFinding() || v == releasesAreSlow {
		return v, details
	}
	if v, details := judgePages(q, func(q query) outcome { return r.tested.trial(q)(testedLimit) }); v.isFinding() {
		return v, details
	}
	return v, details
}

// tally has the numbers of the queries with each verdict. Several goroutines may add to it.
type tally struct {
	mu     sync.Mutex
	of     map[verdict][]int
	shrunk int
}

func (c *tally) add(v verdict, number int, isShrunk bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.of == nil {
		c.of = map[verdict][]int{}
	}
	c.of[v] = append(c.of[v], number)
	if isShrunk {
		c.shrunk++
	}
}

func (c *tally) String() string {
	var b strings.Builder
	for _, v := range slices.Sorted(maps.Keys(c.of)) {
		numbers := slices.Sorted(slices.Values(c.of[v]))
		fmt.Fprintf(&b, "\n%6d %s", len(numbers), v)
		if v != same {
			fmt.Fprintf(&b, ", such as %v", numbers[:min(len(numbers), 12)])
		}
	}
	fmt.Fprintf(&b, "\n%6d of all these on smaller tables", c.shrunk)
	return b.String()
}
