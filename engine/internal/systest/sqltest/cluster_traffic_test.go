package sqltest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// These tests are about what travels between nodes.

// traffic counts the requests of one kind that nodes answer, their bytes and those of the answers.
type traffic struct{ requests, requestBytes, bytes atomic.Int64 }

func watch(nodes []*Engine, kind string) *traffic {
	seen := &traffic{}
	for _, e := range nodes {
		f := Handlers(e)[kind]
		Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
			seen.requests.Add(1)
			seen.requestBytes.Add(int64(len(request)))
			return f(ctx, request, func(b []byte) error {
				seen.bytes.Add(int64(len(b)))
				return out(b)
			})
		})
	}
	return seen
}

func TestOneRequestGetsTheRowsOfManyChunks(t *testing.T) {
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE t AS SELECT i, i * 7 % 1000 k FROM range(6000) r (i)", 100, nodes[0], one)
	seen := watch(nodes, "marked fragment")
	for _, q := range []string{"SELECT * FROM t", "SELECT i + 1 FROM t WHERE k < 30", "SELECT i FROM t WHERE k * 2 = 1 + i % 2 * 2"} {
		SameAnswer(t, nodes[0], one, q) // in the order of the table
		if n := seen.requests.Swap(0); n != 2 {
			t.Errorf("%s takes %d requests to two nodes", q, n)
		}
	}
}

// withProtocol is a Network whose last member speaks an older version of the protocol.
type withProtocol struct {
	cluster.Network
	version *atomic.Uint32
}

func (n withProtocol) Members() []cluster.Member {
	members := slices.Clone(n.Network.Members())
	members[len(members)-1].Protocol = byte(n.version.Load())
	return members
}

// orderedRows has ids that ascend, but some are NULL or late, and groups cross the ends of chunks.
const orderedRows = `CREATE TABLE t AS SELECT i,
	CASE WHEN i % 97 = 0 THEN NULL WHEN i > 19500 THEN i * 31 % 7000 ELSE (i + i % 5 * 10) // 3 END - 3000 id, i * 0.5 f
	FROM range(20000) r (i)`

var overRanges = []string{
	"SELECT id, COUNT(*), MEDIAN(f) FROM t GROUP BY id ORDER BY id",
	"SELECT i % 2 k, id, SUM(i) FROM t WHERE i % 7 > 0 GROUP BY k, id ORDER BY id, k",
	"SELECT i, RANK() OVER (PARTITION BY id ORDER BY f DESC) FROM t ORDER BY i",
}

func TestRowsInTheOrderOfTheirKeysStayWhereTheyAre(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	rows := testsize.Of(90_000, 240_000, 240_000)
	CreateOn(t, `CREATE TABLE t AS SELECT i, IF(i % 997 = 0, NULL, (i + i % 5 * 10) // 3 - 3000) id, i * 0.37 f
		FROM range(`+strconv.Itoa(rows)+`) r (i)`, rows/30, nodes[0], one)
	CreateOn(t, "CREATE TABLE mixed AS SELECT * FROM t ORDER BY i * 7919 % 240007", rows/30, nodes[0], one)
	pulled, pushed := watch(nodes, "pull"), watch(nodes, "push")
	for n, q := range []string{
		"SELECT COUNT(*), MAX(m), SUM(n * id) FROM (SELECT id, COUNT(*) n, MEDIAN(f) m FROM $ GROUP BY id)",
		"SELECT COUNT(*), MAX(s), SUM(k * id) FROM (SELECT i % 2 k, id, MAX(f) s FROM $ WHERE i % 7 > 0 GROUP BY k, id)",
		"SELECT COUNT(*), MAX(a.f - b.f), SUM(a.i + b.i) FROM $ a JOIN $ b ON a.id = b.id",
	} {
		if !InShare(n, 3, 1) {
			continue
		}
		var bytes [2]int64
		for i, table := range []string{"t", "mixed"} {
			SameAnswer(t, nodes[1], one, strings.ReplaceAll(q, "$", table))
			bytes[i] = pulled.bytes.Swap(0) + pushed.requestBytes.Swap(0)
		}
		if 4*bytes[0] >= bytes[1] {
			t.Errorf("%s: %d bytes travel if the rows are in order, and %d if not", q, bytes[0], bytes[1])
		}
	}
}

func TestAnExchangeByRangesOutlivesANode(t *testing.T) {
	t.Parallel()
	one := OpenEngine(t, Options{})
	CreateOn(t, orderedRows, 500, one)
	for _, q := range overRanges {
		nodes, mesh := OpenMesh(t, 4, 2, Options{Threads: 2})
		CreateOn(t, orderedRows, 500, nodes[0])
		for force := &Core(nodes[0]).Force; !strings.Contains(Text(t, nodes[0], "EXPLAIN "+q, false), "by ranges of id"); *force++ {
			if *force > 200 {
				t.Fatalf("no plan for %s has ranges", q)
			}
		}
		var stages atomic.Int32
		f := Handlers(nodes[1])["stage"]
		Core(nodes[1]).Node.Handle("stage", func(ctx context.Context, request []byte, out func([]byte) error) error {
			if stages.Add(1) < 2 {
				return f(ctx, request, out)
			}
			mesh.Kill(Core(nodes[1]).Node.ID()) // with the output of the first
			return ErrClosed
		})
		SameAnswer(t, nodes[0], one, q)
		if stages.Load() != 2 {
			t.Errorf("%s: the node got %d stages", q, stages.Load())
		}
	}
}

func TestMeasuredGroupsDecideWhatTravels(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	// Each customer is there once in 2003 rows, and has one name. Each pair with day is there once.
	CreateOn(t, `CREATE TABLE t AS SELECT customer, 'name ' || customer AS name, NULLIF(customer % 500, 7) town, day, day % 30 v
		FROM (SELECT i * 77 % 2003 customer, i * 13 % 1999 AS day FROM range(1100000) r (i))`, 1<<16, nodes[0], one)
	const compared = "SELECT name, town, SUM(v) s FROM t GROUP BY ALL" // even under the race detector
	for q, states := range map[string]bool{
		"SELECT customer, name, town, SUM(v) s FROM t GROUP BY ALL": true,
		compared: true,
		"SELECT customer, name, town, MEDIAN(v) s FROM t GROUP BY ALL": false,
		"SELECT customer, day, SUM(v) s FROM t GROUP BY ALL":           false,
		"SELECT name, day, SUM(v) s FROM t GROUP BY ALL HAVING s > 28": false,
	} {
		if testsize.Race && q != compared {
			continue
		}
		if plan := Text(t, nodes[1], "EXPLAIN "+q, false); strings.Contains(plan, "Partial") != states {
			t.Errorf("%s has the plan\n%s", q, plan)
		}
		SameAnswer(t, nodes[1], one, fmt.Sprintf("SELECT COUNT(*), MIN(s), SUM(s * s) FROM (%s)", q))
	}
}

// A node remembers where chunks were. It must not rely on that when a node fails.
func TestChunksAreFoundWhereTheyHaveMoved(t *testing.T) {
	for force := range uint64(2) {
		nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 2})
		one, asks := OpenEngine(t, Options{}), OpenEngine(t, Options{Threads: 2})
		CreateOn(t, orderedRows, 500, nodes[0], one)
		var hidden atomic.Bool
		hidden.Store(true)
		JoinMesh(t, asks, 2, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
			net, err := mesh.Join("asks")(ctx, l)
			return hiding{net, Core(nodes[1]).Node.ID(), &hidden}, err
		})
		Core(asks).Force = force
		SameAnswer(t, asks, one, overRanges[0])
		hidden.Store(false)
		for kind := range Handlers(nodes[0]) {
			Core(nodes[0]).Node.Handle(kind, func(context.Context, []byte, func([]byte) error) error { return ErrClosed })
		}
		SameAnswer(t, asks, one, overRanges[0])
	}
}

// hiding is a Network in which a member answers no calls for a while, and so seems to have no
// chunks.
type hiding struct {
	cluster.Network
	node   string
	hidden *atomic.Bool
}

func (n hiding) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	if node == n.node && n.hidden.Load() {
		return nil, cluster.ErrUnavailable
	}
	return n.Network.Call(ctx, node, kind, request)
}

func TestTheRowsOfAJoinOnTwoKeysAreRoutedWithoutACopy(t *testing.T) {
	t.Parallel()
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	for _, q := range []string{
		"CREATE TABLE parts AS SELECT i part, i % 3 color FROM range(2000) r (i)",
		"CREATE TABLE offers AS SELECT i // 2 part, i * 7 % 2003 seller, i price FROM range(4000) r (i)",
		"CREATE TABLE items AS SELECT i id, i % 4000 // 2 part, i % 4000 * 7 % 2003 seller FROM range(150000) r (i)",
		"CREATE TABLE orders AS SELECT i id, i % 5 priority FROM range(300000) r (i)",
	} {
		CreateOn(t, q, 10_000, nodes[0])
	}
	plan := Text(t, nodes[0], `EXPLAIN SELECT SUM(price * priority)
		FROM items JOIN offers USING (part, seller) JOIN parts USING (part) JOIN orders USING (id) WHERE color = 0`, false)
	if strings.Contains(plan, "Materialize") || !strings.Contains(plan, "Exchange by ranges of") {
		t.Errorf("the items do not go straight to their orders:\n%s", plan)
	}
}

func TestGroupsOfIndependentKeysMakeTheTableOfOneNode(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	rows := testsize.Of(20_000, 1_100_000, 1_100_000)
	CreateOn(t, fmt.Sprintf("CREATE TABLE t AS SELECT i * i %% 2000003 %% 1009 a, i * i %% 3000017 %% 701 b FROM range(%d) r (i)", rows), rows/16, nodes[0], one)
	CreateOn(t, "CREATE TABLE made AS SELECT a, b, COUNT(*) n FROM t GROUP BY a, b", rows/16, nodes[0], one)
	SameAnswer(t, nodes[1], one, "SELECT COUNT(*), SUM(a * n), SUM(b * n * n) FROM made")
}

func TestPartsOfDatesMakeFewGroups(t *testing.T) {
	t.Parallel()
	nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
	CreateOn(t, "CREATE TABLE t AS SELECT DATE '2020-01-01' + i * 77 % 1999 AS day FROM range(20000) r (i)", 2000, nodes[0])
	if plan := Text(t, nodes[1], "EXPLAIN SELECT YEAR(day), MONTH(day), COUNT(*) FROM t GROUP BY ALL", false); strings.Contains(plan, "Exchange") {
		t.Errorf("the plan is\n%s", plan)
	}
}
