package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// These tests are about tables whose chunks each have their own range of a key.

func TestReplicasShareTheChunksOfASmallProbeSide(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 2, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE customers AS SELECT i - 50 id, 'c' || i AS name FROM range(302) r (i)", 100, nodes[0], one)
	CreateOn(t, "CREATE TABLE orders AS SELECT i, NULLIF(i * 37 % 400 - 100, 11) customer FROM range(200) r (i)", 20, nodes[0], one)
	for _, from := range []string{
		"customers JOIN orders ON id = customer", "customers FULL JOIN orders ON id = customer",
		"customers WHERE NOT EXISTS (FROM orders WHERE id = customer AND i <> id)",
	} {
		q, shared := "SELECT id, MAX(name), COUNT(*) FROM "+from+" GROUP BY id ORDER BY id", 0
		for force := uint64(1); shared < 2; force++ {
			if force > 500 {
				t.Fatalf("no plan for %s shares chunks", q)
			}
			Core(nodes[0]).Force = force
			if plan := Text(t, nodes[0], "EXPLAIN "+q, false); strings.Contains(plan, "Replicas share chunks") {
				SameAnswer(t, nodes[0], one, q)
				shared++
			}
		}
	}
}

func TestNodesWithoutAReplicaShareTheChunksOfASmallProbeSide(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 5, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE customers AS SELECT i - 50 id, 'c' || i AS name FROM range(400) r (i)", 100, nodes[0], one)
	CreateOn(t, "CREATE TABLE orders AS SELECT i, NULLIF(i * 37 % 400 - 100, 11) customer FROM range(200) r (i)", 20, nodes[0], one)
	const q = "SELECT COUNT(*), COUNT(id), MAX(name), SUM(i * id) FROM customers JOIN orders ON id = customer"
	for force := uint64(1); force < 500; force++ {
		Core(nodes[0]).Force = force
		if !strings.Contains(Text(t, nodes[0], "EXPLAIN "+q, false), "Replicas share chunks") {
			continue
		}
		SameAnswer(t, nodes[0], one, q)
		for line := range strings.Lines(Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false)) {
			if strings.Contains(line, "Gather; ") && strings.Contains(line, "of 5 nodes") {
				return
			}
		}
	}
	t.Error("no plan joins four chunks on five nodes")
}

func TestSharedChunksKeepTheirRowsUnderTheKeyFilterOfALaterJoin(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 5, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE a AS SELECT i id, i * 7 % 50 g FROM range(300) r (i)", 100, nodes[0], one)
	CreateOn(t, "CREATE TABLE b AS SELECT i * 7 % 20 k, i v FROM range(200) r (i)", 20, nodes[0], one)
	CreateOn(t, "CREATE TABLE c AS SELECT i * 10 g FROM range(3) r (i)", 20, nodes[0], one)
	for _, from := range []string{"a LEFT JOIN b ON id = k", "a WHERE NOT EXISTS (FROM b WHERE id = k)"} {
		q := "SELECT COUNT(*), SUM(n) FROM (SELECT g, COUNT(*) n FROM " + from + " GROUP BY g) x JOIN c USING (g)"
		shared := 0
		for force := uint64(1); force < 1500 && shared < 25; force++ {
			Core(nodes[0]).Force = force
			if strings.Contains(Text(t, nodes[0], "EXPLAIN "+q, false), "Replicas share chunks") {
				SameAnswer(t, nodes[0], one, q)
				shared++
			}
		}
		if shared == 0 {
			t.Errorf("no plan for %s shares chunks", q)
		}
	}
}

func TestStraysAreFoundInSortedChunksAndInOthers(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE t AS SELECT i, IF(i % 3000 = 5, i + 1100, i) // 170 id FROM range(12000) r (i)", 1000, nodes[0], one)
	const q = "SELECT id, MEDIAN(i), COUNT(*) FROM t WHERE i % 7 > 0 GROUP BY id ORDER BY id"
	for force := &Core(nodes[0]).Force; !strings.Contains(Text(t, nodes[0], "EXPLAIN "+q, false), "Outside the node's ranges"); *force++ {
		if *force > 200 {
			t.Fatal("no plan looks for strays")
		}
	}
	SameAnswer(t, nodes[0], one, q)
	SameAnswer(t, nodes[0], one, q) // the nodes know by now which chunks are sorted
}

func TestAJoinOfSortedKeysThatSpanAWideRange(t *testing.T) {
	t.Parallel()
	nodes, one := OpenNodes(t, 4, 1, Options{Threads: 1}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE orders AS SELECT i * 30 id, i % 5 priority FROM range(400000) r (i)", 25_000, nodes[0], one)
	CreateOn(t, "CREATE TABLE items AS SELECT i * 2 // 3 * 30 id, i FROM range(600000) r (i)", 25_000, nodes[0], one)
	SameAnswer(t, nodes[0], one, `SELECT COUNT(*), SUM(s % 1000 * priority)
		FROM (SELECT id, priority, SUM(i) s FROM items JOIN orders USING (id) WHERE priority < 3 GROUP BY ALL)`)
}
