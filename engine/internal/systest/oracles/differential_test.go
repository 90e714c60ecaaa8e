package oracles

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestRandomQueriesAnswerAsARowAtATimeEvaluatorDoes runs random queries over random tables of one
// and of many chunks, in memory with 1 and 4 threads, in a directory that was closed and opened
// again and over nodes, and compares the answers.
func TestRandomQueriesAnswerAsARowAtATimeEvaluatorDoes(t *testing.T) {
	for _, c := range []struct{ rows, chunk, queries int }{{0, 0, 30}, {1, 0, 30}, {100, 0, 150}, {700, 40, 100}, {4500, 750, 25}} {
		t.Run(fmt.Sprintf("%d rows in chunks of %d", c.rows, c.chunk), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(*seed, uint64(c.rows)))
			table := RandomTable(r, c.rows)
			engines := sameTable(t, table, c.chunk)
			g := &generator{Rand: r, fields: table.Columns}
			for range c.queries / testsize.Of(12, 3, 1) {
				q := g.query("t", table, 2)
				for name, e := range engines {
					if err := checkQuery(t, e, q); err != nil {
						t.Fatalf("%s: %s\n%v", name, q.sql, err)
					}
				}
			}
		})
	}
}

// sameTable opens engines that hold t as table t.
func sameTable(t *testing.T, table Table, chunkRows int) map[string]*Engine {
	t.Helper()
	file := WriteSoR(t, table)
	dir := t.TempDir()
	engines := map[string]*Engine{
		"1 thread":  OpenEngine(t, Options{Threads: 1}),
		"4 threads": OpenEngine(t, Options{Threads: 4}),
	}
	stored, err := Open(t.Context(), Options{Threads: 2, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range []*Engine{engines["1 thread"], engines["4 threads"], stored} {
		Core(e).ChunkRows = chunkRows
		LoadTable(t, e, "t", file, table.Columns)
	}
	if err := stored.Close(); err != nil {
		t.Fatal(err)
	}
	nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
	Core(nodes[1]).ChunkRows = max(chunkRows, 30)
	LoadTable(t, nodes[1], "t", file, table.Columns)
	engines["one of 3 nodes"] = nodes[2]
	Core(nodes[0]).Force = 1
	engines["one that shuffles"] = nodes[0]
	engines["2 threads, reopened"] = OpenEngine(t, Options{Threads: 2, Dir: dir})
	if infos := TablesOf(t, engines["2 threads, reopened"]); chunkRows > 0 && infos[0].Chunks < len(table.Rows)/chunkRows/2 {
		t.Fatalf("%d chunks", infos[0].Chunks)
	}
	return engines
}

func checkQuery(t *testing.T, e Querier, q naiveQuery) error {
	rows, err := e.Query(t.Context(), q.sql)
	if err != nil {
		return err
	}
	defer rows.Close()
	if !slices.Equal(rows.Columns(), q.answer.Columns) {
		return fmt.Errorf("columns %v, want %v", rows.Columns(), q.answer.Columns)
	}
	var got [][]Value
	for row := range rows.All() {
		got = append(got, row)
	}
	if rows.Err() != nil {
		return rows.Err()
	}
	want := q.answer.Rows
	if !q.ordered {
		want = slices.Clone(want)
		slices.SortFunc(got, allColumns)
		slices.SortFunc(want, allColumns)
	}
	return SameRows(got, want)
}

// allColumns orders rows by their exact values first, and by those that may differ in the last
// bits, FLOATs, last.
func allColumns(a, b []Value) int {
	for _, floats := range []bool{false, true} {
		for i := range a {
			if (a[i].Type == Float) == floats {
				if c := a[i].Compare(b[i]); c != 0 {
					return c
				}
			}
		}
	}
	return 0
}
