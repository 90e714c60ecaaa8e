package sqltest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These tests are about nodes that are late, but still members.

// gate holds up the reader of row 0 until some number of rows have passed.
type gate struct {
	left atomic.Int64
	open chan struct{}
}

var (
	currentGate atomic.Pointer[gate]
	_           = RegisterFunc("TEST_GATE", func(i int64) (int64, error) {
		g := currentGate.Load()
		if g != nil && g.left.Add(-1) == 0 {
			close(g.open)
		}
		if g != nil && i == 0 {
			<-g.open
		}
		return i, nil
	})
)

func TestIdleReplicasTakeOverTheChunksOfALateNode(t *testing.T) {
	t.Parallel()
	const rows, chunk = 270_000, 15_000
	nodes, one := OpenNodes(t, 3, 2, Options{Threads: 1}), OpenEngine(t, Options{Threads: 1})
	create := "CREATE TABLE t AS SELECT i, i * 7919 %% 50021 k, 's' || k %% 9001 s FROM range(%d) r (i)"
	CreateOn(t, fmt.Sprintf(create, rows), chunk, nodes[0], one)
	idle := watchIdle(nodes)
	for n, q := range []string{
		"SELECT k % 3 g, COUNT(*), FIRST(k), LAST(k), SUM(TEST_GATE(i)) FROM t GROUP BY g ORDER BY g",
		"SELECT i FROM t ORDER BY TEST_GATE(i) % 9000 LIMIT 100",
		"SELECT COUNT(*), SUM(m * m) FROM (SELECT MEDIAN(k) m FROM t WHERE TEST_GATE(i) >= 0 GROUP BY s)",
		"SELECT COUNT(*), SUM(n * TEST_GATE(i)) FROM t LEFT JOIN (SELECT k % 99 k, COUNT(*) n FROM t GROUP BY 1) USING (k)",
	} {
		currentGate.Store(nil)
		want, g := Text(t, one, q, false), &gate{open: make(chan struct{})}
		g.left.Store(rows - 2*chunk) // far more than the other nodes are assigned
		currentGate.Store(g)
		Core(nodes[n%len(nodes)]).AssumeSlow("no member") // a node that was slow by chance takes nothing over
		if d := difference(Text(t, nodes[n%len(nodes)], q, false), want); d != "" {
			t.Errorf("%s: %s", q, d)
		}
		if extra := -g.left.Load() - 2*chunk; extra != 0 {
			t.Errorf("%s reads %d rows too many", q, extra)
		}
		idle(t)
	}
}

func TestASlowNodeGetsSmallerShares(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 2, Options{Threads: 2}), OpenEngine(t, Options{Threads: 1})
	createStageTables(t, 200, nodes[0], one)
	Core(nodes[0]).AssumeSlow(Core(nodes[2]).Node.ID())
	fast, slow := watch(nodes[1:2], "marked fragment"), watch(nodes[2:], "marked fragment")
	SameAnswer(t, nodes[0], one, "SELECT id, s FROM wide")
	if 2*slow.bytes.Load() >= fast.bytes.Load() {
		t.Errorf("the slow node sends %d bytes, and a fast one %d", slow.bytes.Load(), fast.bytes.Load())
	}
	for _, q := range queriesInStages {
		for force := range uint64(3) {
			Core(nodes[0]).Force = *seed + force
			SameAnswer(t, nodes[0], one, q)
		}
	}
}

// freezing is a Network in which the requests to one node hang while it is frozen.
type freezing struct {
	cluster.Network
	frozen *sync.Map // a channel that is closed at the thaw, by the id of the node
}

func (n freezing) wait(ctx context.Context, node string) {
	if thaw, ok := n.frozen.Load(node); ok {
		select {
		case <-thaw.(chan struct{}):
		case <-ctx.Done():
		}
	}
}

func (n freezing) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	n.wait(ctx, node)
	return n.Network.Call(ctx, node, kind, request)
}

func (n freezing) Fetch(ctx context.Context, node, kind string, request []byte, f func([]byte) error) error {
	n.wait(ctx, node)
	return n.Network.Fetch(ctx, node, kind, request, f)
}

func TestAQueryWaitsForAFrozenNodeOnlyIfItMust(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		query    string
		replicas int
		warm     bool // the coordinator knows where the chunks are
	}{
		"stages":            {overRanges[0], 2, true},
		"stream":            {"SELECT i FROM t WHERE i % 7 = 0", 2, true},
		"holders":           {overRanges[0], 2, false},
		"stages, no others": {overRanges[0], 1, false},
		"stream, no others": {"SELECT i FROM t WHERE i % 7 = 0", 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var nodes []*Engine
			mesh, frozen, one := cluster.NewMesh(), new(sync.Map), OpenEngine(t, Options{})
			for i := range 3 {
				nodes = append(nodes, OpenEngine(t, Options{Threads: 2}))
				JoinMesh(t, nodes[i], c.replicas, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
					net, err := mesh.Join(fmt.Sprint("node", i))(ctx, l)
					return freezing{net, frozen}, err
				})
			}
			CreateOn(t, orderedRows, 500, nodes[0], one)
			if c.warm {
				SameAnswer(t, nodes[0], one, c.query)
			}
			thawed, answer := make(chan struct{}), make(chan string, 1)
			thaw := sync.OnceFunc(func() { close(thawed) })
			defer thaw()
			frozen.Store(Core(nodes[2]).Node.ID(), thawed)
			go func() { answer <- Text(t, nodes[0], c.query, false) }()
			WaitFor(t, func() bool { return len(Core(nodes[0]).Node.Liveness().Silent()) > 0 })
			if c.replicas == 1 {
				thaw()
			}
			if d := difference(<-answer, Text(t, one, c.query, false)); d != "" {
				t.Error(d)
			}
		})
	}
}
