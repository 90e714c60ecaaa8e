package pgwire_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestExplainAsJSONHasTheKeysOfPostgres(t *testing.T) {
	nodes := enginetest.OpenNodes(t, 2, 1, engine.Options{})
	enginetest.ForcePlans(nodes)
	const query = "SELECT t.a, count(*) FROM t JOIN t u USING (a) WHERE a > (SELECT avg(a) FROM t) GROUP BY 1"
	for _, n := range []*node{strictNode(t), serve(t, nodes[0], remote.ServeOptions{})} {
		c := n.connect(t, "", "CREATE TABLE t AS SELECT * FROM generate_series(1, 9) g (a)")
		for _, test := range []struct{ options, has, lacks string }{
			{"", "Node Type:Hash Join|Relation Name:t|Total Cost:0.18|Plan Rows:|Plans:[", "Actual"},
			{", ANALYZE, BUFFERS true, COSTS off", "Actual Rows:4|Actual Total Time:|Execution Time:", "Cost"},
			{", ANALYZE, TIMING 0, SUMMARY false, VERBOSE", "Actual Loops:1|Output:[a count]", "Time"},
		} {
			var plan any // it is decoded only if its type is json
			must(t, c.QueryRow(t.Context(), "EXPLAIN (FORMAT JSON"+test.options+") "+query).Scan(&plan))
			for key := range strings.SplitSeq("Plan:map[|"+test.has, "|") {
				if got := fmt.Sprint(plan); !strings.Contains(got, key) || strings.Contains(got, test.lacks) {
					t.Errorf("%q: want %s and no %s in %s", test.options, key, test.lacks, got)
				}
			}
		}
		wantRows(t, c, "EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF) (SELECT 1)",
			"[[Values 1 rows (actual rows=1 loops=1)]]")
		for options, code := range map[string]string{"FORMAT XML": "0A000", "FAST": "42601", "COSTS 7": "42601"} {
			_, err := c.Exec(t.Context(), "EXPLAIN ("+options+") SELECT 1")
			wantCode(t, err, code)
		}
	}
}

func TestExplainVerboseNamesTheRowID(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t AS SELECT 1 AS a")
	var plan any
	must(t, c.QueryRow(t.Context(), "EXPLAIN (VERBOSE, FORMAT JSON) UPDATE t SET a = a + 1").Scan(&plan))
	if got := fmt.Sprint(plan); strings.ContainsRune(got, '\uFFFD') || !strings.Contains(got, "Output:[a rowid]") {
		t.Errorf("got %s", got)
	}
}

func TestExplainAnalyzeMakesItsChangeOnce(t *testing.T) {
	nodes := enginetest.OpenNodes(t, 2, 1, engine.Options{})
	enginetest.ForcePlans(nodes)
	for _, n := range []*node{strictNode(t), serve(t, nodes[0], remote.ServeOptions{})} {
		c := n.connect(t, "", "CREATE TABLE t (a int, b int, c text)")
		for _, test := range []struct {
			change string
			rows   float64
			after  string
		}{
			{"INSERT INTO t SELECT a, 0, 'x' FROM generate_series(1, 2000) g (a)", 2000, "[[2000 0]]"},
			{"UPDATE t SET b = b + 1 WHERE a > (SELECT avg(a) FROM t) RETURNING a", 1000, "[[2000 1]]"},
			{"MERGE INTO t USING (SELECT 1 AS a) s ON s.a = t.a WHEN MATCHED THEN DELETE", 1, "[[1999 1]]"},
			{"DELETE FROM t", 1999, "[[0 <nil>]]"},
		} {
			var plans []struct{ Plan map[string]any }
			must(t, c.QueryRow(t.Context(), "EXPLAIN (ANALYZE, FORMAT JSON) "+test.change).Scan(&plans))
			if got := plans[0].Plan["Actual Rows"]; got != test.rows {
				t.Errorf("%s: the plan has %v rows, want %v", test.change, got, test.rows)
			}
			wantRows(t, c, "SELECT count(*), max(b) FROM t", test.after)
		}
		_, err := c.Exec(t.Context(), "BEGIN READ ONLY; EXPLAIN ANALYZE INSERT INTO t VALUES (1)")
		wantCode(t, err, "25006")
	}
}

func TestExplainOfALargeUpdateHasOnlyItsColumns(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t AS SELECT a, a AS b FROM generate_series(1, 2000) g (a)")
	var plan any
	must(t, c.QueryRow(t.Context(), "EXPLAIN (VERBOSE, FORMAT JSON) UPDATE t SET a = a + 1").Scan(&plan))
	if got := fmt.Sprint(plan); !strings.Contains(got, "Output:[a rowid]") {
		t.Errorf("got %s", got)
	}
}

func TestExplainWritesTheSchemaOfATable(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE SCHEMA s", "CREATE TABLE s.t AS SELECT 1 AS a")
	wantRows(t, c, "EXPLAIN (COSTS OFF) SELECT a FROM s.t", "[[Scan s.t (a)]]")
}
