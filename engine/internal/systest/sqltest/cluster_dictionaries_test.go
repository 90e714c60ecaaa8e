package sqltest

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// namedRows returns engines with a table of 40,000 rows, and 500 names of over 60 bytes.
func namedRows(t *testing.T) (nodes []*Engine, one *Engine) {
	nodes, one = OpenNodes(t, 3, 1, Options{Threads: 2}), OpenEngine(t, Options{})
	CreateOn(t, "CREATE TABLE t AS SELECT i, i * 7919 % 40000 k, IF(i % 7 = 0, NULL, REPEAT('name ', 12) || i % 500) AS name FROM range(40000) r (i)",
		2000, nodes[0], one)
	return nodes, one
}

var bytesSent = regexp.MustCompile(`(\d+) bytes sent`)

func TestStringsTravelAsCodes(t *testing.T) {
	t.Parallel()
	nodes, one := namedRows(t)
	for _, rows := range []string{"SELECT k, UPPER(name) s FROM t", "SELECT k, name s FROM t WHERE i < 20000 UNION ALL SELECT k, name FROM t WHERE i >= 20000"} {
		q := "SELECT MIN(s), MAX(s), COUNT(s), SUM(n * k * LENGTH(s)) FROM (SELECT k, s, COUNT(*) n FROM (" + rows + ") GROUP BY k, s)"
		SameAnswer(t, nodes[0], one, q)
		plan, sent := Text(t, nodes[0], "EXPLAIN ANALYZE "+q, false), 0
		for _, m := range bytesSent.FindAllStringSubmatch(plan, -1) {
			bytes, _ := strconv.Atoi(m[1])
			sent += bytes
		}
		if !strings.Contains(plan, "Exchange by") || sent > 40000*20 { // as text it takes 40 bytes a row
			t.Errorf("%s has sent %d bytes\n%s", q, sent, plan)
		}
	}
}

func TestANewTableKeepsOnlyTheStringsOfItsRows(t *testing.T) {
	t.Parallel()
	nodes, one := namedRows(t)
	CreateOn(t, "CREATE TABLE chosen AS FROM t WHERE i % 500 >= 100 OR i = 39502", 2000, nodes[0], one)
	SameAnswer(t, nodes[1], one, "FROM chosen")
	table, err := Core(nodes[0]).Node.Table(t.Context(), "chosen")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	d, err := table.Dict(t.Context(), 2)
	if err != nil {
		t.Fatal(err)
	}
	if want := RowsOf(t, one, "SELECT COUNT(DISTINCT name) FROM chosen")[0][0].Int; int64(d.Len()) != want {
		t.Errorf("the dictionary has %d strings, and the rows have %d", d.Len(), want)
	}
}

// Sums of wide decimals do not depend on the order of their rows, so nothing forces them to be
// shared.
func TestManyGroupsWithSeveralReadersAreComputedOnce(t *testing.T) {
	plan := Text(t, OpenEngine(t, Options{}), `EXPLAIN SELECT i, i % 7, SUM(i::DECIMAL(30, 2)) FROM range(100000000) r (i) GROUP BY ROLLUP (i, i % 7)`, false)
	if n := strings.Count(plan, "FlatMap series"); n != 1 {
		t.Errorf("the rows are made %d times\n%s", n, plan)
	}
}

func TestAStoredDictionaryIsCopiedOnlyIfItStaysTheSame(t *testing.T) {
	t.Parallel()
	mesh, one := cluster.NewMesh(), OpenEngine(t, Options{})
	var nodes []*Engine
	for i := range 2 {
		nodes = append(nodes, OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2}))
		JoinMesh(t, nodes[i], 2, mesh.Join(strconv.Itoa(i)))
	}
	CreateOn(t, "CREATE TABLE t AS SELECT i, REPEAT('name ', 12) || i % 500 AS name FROM range(12000) r (i)", 2000, nodes[0], one)
	packed := func(name string) []byte {
		table, err := Core(nodes[1]).Node.Table(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		defer table.Release()
		return table.PackedDict(t.Context(), 1)
	}
	for name, rows := range map[string]string{
		"same":  "FROM t WHERE i > 100",
		"fewer": "FROM t WHERE i % 500 > 0",
		"more":  "SELECT i, IF(i < 11999, name, 'new') AS name FROM t",
	} {
		CreateOn(t, "CREATE TABLE "+name+" AS "+rows, 2000, nodes[0], one)
		SameAnswer(t, nodes[1], one, "FROM "+name)
		if frame := packed(name); frame == nil || bytes.Equal(frame, packed("t")) != (name == "same") {
			t.Errorf("%s has a dictionary of %d bytes, and its source one of %d", name, len(frame), len(packed("t")))
		}
	}
}
