package clusters

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

// openMixed returns three nodes. The last of them sees a member of protocol 4, unless version is
// changed.
func openMixed(t *testing.T) (nodes []*Engine, asks *Engine, version *atomic.Uint32) {
	nodes, mesh := OpenMesh(t, 2, 1, Options{Threads: 2})
	asks, version = OpenEngine(t, Options{Threads: 2}), new(atomic.Uint32)
	version.Store(4)
	JoinMesh(t, asks, 1, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		net, err := mesh.Join("asks")(ctx, l)
		return withProtocol{net, version}, err
	})
	return append(nodes, asks), asks, version
}

// distinctStrings collects the strings of a column without NULLs.
var distinctStrings = RegisterFold("distinct strings", func(column int) (Fold[map[string]bool], error) {
	return Fold[map[string]bool]{
		Start: func() map[string]bool { return map[string]bool{} },
		Step: func(seen map[string]bool, b Batch) (map[string]bool, error) {
			for _, s := range b.Strings(column) {
				seen[strings.Clone(s)] = true
			}
			return seen, nil
		},
		Merge: func(a, b map[string]bool) (map[string]bool, error) {
			maps.Copy(a, b)
			return a, nil
		},
	}, nil
})

// remoteParts returns the lines of the fragments and stages in the plan of a query.
func remoteParts(t *testing.T, e *Engine, q string) (parts string) {
	depth := -1
	for line := range strings.Lines(Text(t, e, "EXPLAIN "+q, false)) {
		at := len(line) - len(strings.TrimLeft(line, "' "))
		switch {
		case depth >= 0 && at > depth:
			parts += line
		case strings.HasPrefix(line[at:], "Remote"), strings.HasPrefix(line[at:], "Gather"):
			depth = at
		default:
			depth = -1
		}
	}
	return parts
}

func TestOlderNodesGetOnlyWhatTheyComputeAlike(t *testing.T) {
	t.Parallel()
	nodes, asks, version := openMixed(t)
	one := OpenEngine(t, Options{})
	CreateOn(t, `CREATE TABLE t AS SELECT i, i % 3 k, CONCAT('$', i % 7) price, CONCAT('[', i, ',1]') l,
		CASE WHEN i = 5 THEN 'Jan 2024' ELSE CONCAT('2024-01-1', i % 9) END AS day FROM range(60) r (i)`, 10, nodes[0], one)
	CreateOn(t, "CREATE TABLE typed AS SELECT i, [i, 2] l FROM range(60) r (i)", 10, nodes[0], one)
	for _, c := range []struct{ query, part string }{
		{"SELECT SUM(CAST(price AS INT)) FROM t", "CAST"},
		{"SELECT i FROM t WHERE i > 3 AND CAST(price AS INT) = 2", "CAST"},
		{"SELECT i FROM t WHERE LENGTH(l) > 9 AND (i + 2) * 9223372036854775807 > 0", "*"},
		{"SELECT k, QUANTILE_DISC(i, 0.5) FROM t GROUP BY k ORDER BY k", "QUANTILE_DISC"},
		{"SELECT SUM(CAST(i AS DECIMAL(9, 2))) FROM t", "SUM"},
		{"SELECT SUM(x) FROM t, UNNEST(CAST(l AS INT[])) u (x)", "SUM"},
		{"SELECT LIST_TRANSFORM([i], lambda x: x + k) FROM t", "LIST_TRANSFORM"},
		{"SELECT i FROM t ORDER BY LOWER(price), i LIMIT 3", "LOWER"},
		{"SELECT i, MODE(k) OVER (PARTITION BY k ORDER BY i) FROM t ORDER BY i", "MODE"},
		{"SELECT COUNT(*) FROM t a JOIN t b ON a.i = b.i AND a.price > LOWER(CONCAT(a.k, b.k))", "LOWER"},
		{"SELECT MAX(day) FROM t", "Scan"},
		{"SELECT SUM(i), SUM(LEN(l)) FROM typed", "Scan"},
	} {
		for _, v := range []uint32{4, 0} {
			version.Store(v)
			parts := ""
			for force := uint64(1); force < 30 && !strings.Contains(parts, c.part); force++ {
				Core(asks).Force = force
				parts = remoteParts(t, asks, c.query)
			}
			if strings.Contains(parts, c.part) != (v == 0) {
				t.Errorf("with protocol %d, other nodes run of %s:\n%s", v, c.query, parts)
			}
			SameAnswer(t, asks, one, c.query)
		}
	}
	version.Store(4)
	q := "SELECT k, SUM(i * 2), MIN(i) FROM t WHERE price <> '$1' AND i IN (1, 2, 30) GROUP BY k ORDER BY k"
	SameAnswer(t, asks, one, q)
	if !strings.Contains(remoteParts(t, asks, q), "SUM") {
		t.Errorf("other nodes do not aggregate for %s", q)
	}
	seen := watch(nodes, "fold")
	if words, err := distinctStrings.Run(t.Context(), asks.Table("t"), 2); err != nil || len(words) != 7 || seen.requests.Load() > 0 {
		t.Errorf("a fold gives %v, %v, with %d requests", words, err, seen.requests.Load())
	}
}

func TestATableBesideOlderNodesWarnsOfItsTypes(t *testing.T) {
	t.Parallel()
	_, asks, version := openMixed(t)
	file := WriteFile(t, "a.csv", "d\n$1.50\n$2.25\n")
	for i, c := range []struct{ stmt, warning string }{
		{"CREATE TABLE %s (d DECIMAL(9, 2))", "types of d DECIMAL(9, 2), because"},
		{"CREATE TABLE %s AS SELECT [1] l", "types of l INT[], because"},
		{"CREATE OR REPLACE TABLE %s AS SELECT INTERVAL 1 DAY i", "types of i INTERVAL, because"},
		{"LOAD '" + file + "' INTO %s", "types of d AMOUNT, because"},
		{"LOAD '" + file + "' INTO %s WITH (from_all=true)", "read by one node"},
	} {
		for _, v := range []uint32{4, 0} {
			version.Store(v)
			r, err := asks.Exec(t.Context(), fmt.Sprintf(c.stmt, fmt.Sprint("t", i, "_", v)))
			if err != nil || strings.Contains(fmt.Sprint(r.Warnings), c.warning) != (v == 4) {
				t.Errorf("%s with protocol %d: %q, %v", c.stmt, v, r.Warnings, err)
			}
		}
	}
	version.Store(4)
	CreateOn(t, `INSERT INTO t0_0 SELECT i + 0.125 FROM range(12) r (i)`, 1, asks)
	members := Core(asks).Node.Members()
	if chunks := Text(t, asks, "SHOW CHUNKS FROM t0_0", false); strings.Contains(chunks, members[len(members)-1].Name) {
		t.Errorf("the older node has rows of a table that it cannot read:\n%s", chunks)
	}
}

// What is left of the plan after its stages was made for newer nodes.
func TestAnOlderNodeThatJoinsDuringAQueryGetsNothing(t *testing.T) {
	nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 2})
	one, asks, version := OpenEngine(t, Options{}), OpenEngine(t, Options{Threads: 2}), new(atomic.Uint32)
	CreateOn(t, "CREATE TABLE t AS SELECT CONCAT('$', i) price FROM range(60) r (i)", 10, nodes[0], one)
	JoinMesh(t, asks, 2, func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
		net, err := mesh.Join("asks")(ctx, l)
		return rejoining{net, Core(nodes[1]).Node.ID(), version}, err
	})
	f := Handlers(nodes[0])["stage"]
	Core(nodes[0]).Node.Handle("stage", func(ctx context.Context, request []byte, out func([]byte) error) error {
		version.Store(4)
		return f(ctx, request, out)
	})
	seen := watch(nodes[1:], "fragment")
	SameAnswer(t, asks, one, "SELECT MAX(LOWER(price)) FROM t UNION ALL SELECT LOWER(price) FROM t")
	if version.Load() == 0 || seen.requests.Load() > 0 {
		t.Errorf("the node of protocol %d got %d requests", version.Load(), seen.requests.Load())
	}
	SameAnswer(t, asks, one, "SELECT price FROM t")
	if seen.requests.Load() == 0 {
		t.Error("the next query does not use the node")
	}
}

// rejoining is a Network that lacks a member until its version is set.
type rejoining struct {
	cluster.Network
	node    string
	version *atomic.Uint32
}

func (n rejoining) Members() (members []cluster.Member) {
	for _, m := range n.Network.Members() {
		if m.ID == n.node {
			if m.Protocol = byte(n.version.Load()); m.Protocol == 0 {
				continue
			}
		}
		members = append(members, m)
	}
	return members
}
