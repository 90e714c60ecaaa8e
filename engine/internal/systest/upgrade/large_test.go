package upgrade

import (
	"fmt"
	"path/filepath"
	"strings"
)

// manyRows has several chunks. Its column v is narrow enough for a patch.
const manyRows = "SELECT i, i % 16 AS v, i * i % 2147483647 AS w, k FROM large"

// writeManyRows writes whole tables in all ways, with each of two nodes as the coordinator.
func (u *upgrade) writeManyRows(a, b *node) {
	for _, pair := range [][2]*node{{a, b}, {b, a}} {
		u.tables++
		u.copyAndUpdate(pair[0], pair[1])
		u.insertUnderKey(pair[0], pair[1])
		u.exportAndLoad(pair[0], pair[1])
		u.patch(pair[0])
	}
}

func (u *upgrade) copyAndUpdate(maker, changer *node) {
	maker.run(u.t, u.numbered("BEGIN; CREATE TABLE copied# AS "+manyRows+"; UPDATE copied# SET v = v + 1; COMMIT"))
	changer.run(u.t, u.numbered(`BEGIN; INSERT INTO copied# FROM copied#; ROLLBACK;
		UPDATE copied# SET i = i + 1, v = v + 1, w = w + 1, k = CONCAT(k, 'x')`))
	u.expectRows("copied#", "SELECT i + 1 AS i, v + 2 AS v, w + 1 AS w, CONCAT(k, 'x') AS k FROM many")
}

func (u *upgrade) insertUnderKey(maker, changer *node) {
	maker.run(u.t, u.numbered(`SET constraints = true;
		CREATE TABLE keyed# (i BIGINT PRIMARY KEY, v BIGINT, w BIGINT, k TEXT); INSERT INTO keyed# `+manyRows))
	_, err := changer.try(u.t, changer.Args[0], u.numbered("INSERT INTO keyed# SELECT -i, v, w, k FROM keyed#"))
	if err == nil || !strings.Contains(err.Error(), "twice") {
		u.t.Errorf("node %s inserts the key 0 again: %v", changer.Name, err)
	}
	changer.run(u.t, u.numbered("UPDATE keyed# SET v = v + 1; DELETE FROM keyed# WHERE i % 10 = 0"))
	maker.run(u.t, u.numbered("VACUUM keyed#"))
	u.expectRows("keyed#", "SELECT i, v + 1 AS v, w, k FROM many WHERE i % 10 > 0")
}

// exportAndLoad uses each node with the shell of the other. Its DELETE makes compaction due.
func (u *upgrade) exportAndLoad(maker, changer *node) {
	file := filepath.Join(u.t.TempDir(), "many.sor")
	// The padding makes the file large enough for LOAD to deal it to the nodes.
	script := fmt.Sprintf("COPY (SELECT *, REPEAT('x', 40) FROM (%s)) TO '%s'; LOAD '%[2]s' INTO %s (i, v, w, k, padding)",
		manyRows, file, u.numbered("loaded#"))
	if _, err := maker.try(u.t, changer.Args[0], script); err != nil {
		u.t.Fatal(err)
	}
	changer.run(u.t, u.numbered("DELETE FROM loaded# WHERE i % 3 = 0"))
	u.expectRows("loaded#", "FROM many WHERE i % 3 > 0")
}

// patch makes a table whose patches stay.
func (u *upgrade) patch(n *node) {
	u.tables++
	n.run(u.t, u.numbered("CREATE TABLE patched# AS "+manyRows+"; UPDATE patched# SET v = v + 1"))
	u.expectRows("patched#", "SELECT i, v + 1 AS v, w, k FROM many")
}

// expectRows expects that a table has the rows of a query, in which many stands for manyRows.
func (u *upgrade) expectRows(table, query string) {
	const sums = "SELECT COUNT(*), SUM(i), SUM(i % 101 * v), SUM(i % 103 * w), SUM(i * LENGTH(k)), MAX(k) FROM "
	u.expect(sums+u.numbered(table), u.nodes[0].run(u.t, "WITH many AS ("+manyRows+") "+sums+"("+query+")"))
}
