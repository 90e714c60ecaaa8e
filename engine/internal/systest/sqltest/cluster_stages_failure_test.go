package sqltest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// watchIdle returns a function that waits until the nodes answer no request, and have no more
// memory and temporary files than now.
func watchIdle(nodes []*Engine) func(*testing.T) {
	var requests atomic.Int64
	used := func() (bytes int64) {
		for _, e := range nodes {
			bytes += MemoryUsed(e) + Core(e).Space.Used()
		}
		return bytes
	}
	for _, e := range nodes {
		for kind, f := range Handlers(e) {
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				requests.Add(1)
				defer requests.Add(-1)
				return f(ctx, request, out)
			})
		}
	}
	before := used()
	return func(t *testing.T) {
		t.Helper()
		WaitFor(t, func() bool { return requests.Load() == 0 && used() <= before })
	}
}

// onEvents calls event on a node when it gets a request, before each block of its response, and
// after that block.
func onEvents(nodes []*Engine, event func(node int, kind string)) {
	for i, e := range nodes {
		for kind, f := range Handlers(e) {
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				event(i, kind)
				return f(ctx, request, func(b []byte) error {
					event(i, kind)
					defer event(i, kind)
					return out(b)
				})
			})
		}
	}
}

// queriesInStages have outputs that are too large for a reply, and a result in a promised order.
var queriesInStages = []string{
	"SELECT x.b, COUNT(*), MAX(y.s), SUM(x.s::INT) FROM sorted x JOIN wide y ON x.a = y.id GROUP BY x.b ORDER BY 2",
	"SELECT COUNT(x.id), MIN(x.s), MAX(y.s) FROM wide x FULL JOIN wide y ON x.a = y.id AND x.s < y.s GROUP BY x.f ORDER BY 1",
	"SELECT s, a, FIRST(id), COUNT(DISTINCT f) n FROM wide GROUP BY s, a ORDER BY n LIMIT 900",
	"SELECT id, s, LAG(s) OVER (PARTITION BY f ORDER BY b) FROM wide WHERE id NOT IN (SELECT a FROM sorted WHERE b = 7 AND a > 0) ORDER BY b",
	"SELECT MAX(s), COUNT(*) n FROM (FROM sorted UNION ALL FROM wide) x WHERE EXISTS (FROM wide y WHERE y.f = x.f AND y.s > x.s) GROUP BY id ORDER BY n",
	"SELECT x.id, y.s FROM sorted x LEFT JOIN wide y ON x.a = y.id ORDER BY x.b",
	"SELECT id, s, s::INT FROM mixed",
}

// A node dies, or the client cancels, at some event of a query. With -rounds, the test tries more.
func TestAStageOutlivesANodeAndEndsWithItsQuery(t *testing.T) {
	t.Parallel()
	one := OpenEngine(t, Options{Threads: 1})
	createStageTables(t, 200, one)
	tried := map[string]int{}
	for round := range uint64(*rounds) {
		r := NewRand(*seed + round)
		for n, q := range queriesInStages {
			want := Text(t, one, q, false)
			for k, kind := range []string{"stage", "pull", "", "push"} {
				if !InShare(n+k, 5, 3) {
					continue
				}
				t.Run(fmt.Sprintf("seed %d/%s", *seed+round, kind), func(t *testing.T) {
					nodes, mesh := OpenMesh(t, 4, 2, Options{Threads: 2})
					createStageTables(t, 200, nodes[0])
					var left atomic.Int64 // events until the action
					var action atomic.Pointer[func(node int)]
					onEvents(nodes, func(node int, of string) {
						if strings.Contains(of, kind) && left.Add(-1) == 0 {
							(*action.Load())(node)
						}
					})
					at := func(event int64, f func(node int)) { action.Store(&f); left.Store(event) }
					for i, spill := 0, r.IntN(4)/3; i < len(nodes); i++ {
						Core(nodes[i]).Trial = exec.Trial{Spill: spill}
					}
					idle := watchIdle(nodes)
					check := func(what string) {
						if d := difference(Text(t, nodes[0], q, false), want); d != "" {
							t.Errorf("%s\n%s: %s", q, what, d)
						}
						idle(t)
					}
					for try := 0; left.Load() == 0; try++ { // until a plan has such events
						if try == 5 {
							return
						}
						Core(nodes[0]).Force = r.Uint64()
						check("without a fault")
					}
					events := -left.Load()
					tried[kind]++

					ctx, cancel := context.WithCancel(t.Context())
					defer cancel()
					at(1+r.Int64N(events), func(int) { cancel() })
					if _, err := nodes[0].Exec(ctx, q); err != nil && !errors.Is(err, context.Canceled) {
						t.Errorf("%s\nends with %v after a cancel", q, err)
					}
					idle(t)

					other, near := 1+r.IntN(3), r.IntN(3) > 0
					at(1+r.Int64N(events), func(node int) {
						if node == 0 || !near {
							node = other
						}
						mesh.Kill(Core(nodes[node]).Node.ID())
					})
					check("with a node killed")
				})
			}
		}
	}
	if len(tried) < 4 {
		t.Errorf("there were only the events %v", tried)
	}
}

func TestANodeMayDieWhileTheClientReads(t *testing.T) {
	t.Parallel()
	one := OpenEngine(t, Options{Threads: 1})
	createStageTables(t, 50, one)
	for i, q := range queriesInStages {
		nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 2})
		createStageTables(t, 50, nodes[0])
		Core(nodes[0]).Force = *seed + uint64(i)
		idle := watchIdle(nodes)
		rows := OneRow(t, nodes[0], q)
		mesh.Kill(Core(nodes[1]).Node.ID())
		_, got := ReadAll(t, rows, nil)
		if err := SameRows(got, RowsOf(t, one, q)[1:]); err != nil {
			t.Errorf("%s: %v", q, err)
		}
		idle(t)
	}
}

func TestOutputsEndWithTheirCoordinator(t *testing.T) {
	t.Parallel()
	nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 2})
	createStageTables(t, 200, nodes[0])
	onEvents(nodes, func(_ int, kind string) {
		if kind == "pull" {
			mesh.Kill(Core(nodes[0]).Node.ID())
		}
	})
	idle := watchIdle(nodes)
	for force := range uint64(50) {
		Core(nodes[0]).Force = *seed + force
		Text(t, nodes[0], queriesInStages[1], false)
		idle(t)
		if len(Core(nodes[1]).Node.Members()) < len(nodes) {
			return
		}
	}
	t.Error("no node has pulled an output")
}
