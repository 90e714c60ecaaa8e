package engine_test

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestLocalPartsAreTheWhole(t *testing.T) {
	for _, rows := range []int{0, 1, 2, 2000} {
		for n := 1; n <= 5; n += testsize.Of(4, 1, 1) {
			nodes := OpenNodes(t, n, 2, Options{Threads: 2})
			Core(nodes[0]).ChunkRows = 25
			table := RandomTable(NewRand(3), rows)
			LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
			seen := make([]int, rows)
			for i, e := range nodes {
				local := e.Table("t").Local()
				_, got := ReadAll(t, must(local.Filter(Col("row").Ge(0)).Collect(t.Context())), nil)
				for _, r := range got {
					seen[r[0].Int]++
				}
				if rows == 2000 && (len(got) < rows/n/2 || len(got) > rows/n*3/2) {
					t.Errorf("%d of %d nodes reads %d rows", i, n, len(got))
				}
				var counted int64
				for _, d := range []*DataFrame{local.GroupBy().Agg(Count()), local.Union(local).GroupBy().Agg(Count())} {
					_, count := ReadAll(t, must(d.Collect(t.Context())), nil)
					counted += count[0][0].Int
				}
				if counted != 3*int64(len(got)) {
					t.Errorf("COUNT gives %d, there are %d", counted, len(got))
				}
				sum, err := testHooked.Run(t.Context(), local.Filter(Col("one").Eq(1)), struct{}{})
				var want int64
				for _, r := range got {
					want += r[0].Int
				}
				if err != nil || sum.n != want {
					t.Errorf("a fold gives %v, %v, want %d", sum, err, want)
				}
			}
			for r, n := range seen {
				if n != 1 {
					t.Fatalf("row %d of %d comes %d times", r, rows, n)
				}
			}
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestLocalOfLostChunksSaysWhichAreLost(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 1, Options{Threads: 2})
	table := RandomTable(NewRand(3), 800)
	Core(nodes[0]).ChunkRows = 25
	LoadTable(t, nodes[0], "t", WriteSoR(t, table), table.Columns)
	mesh.Kill(Core(nodes[1]).Node.ID())
	if _, err := nodes[0].Table("t").Local().Collect(t.Context()); err == nil || !strings.Contains(err.Error(), "table t: no live node has chunk ") {
		t.Errorf("error is %v", err)
	}
}

func TestLocalWarnsUnlessTheNodesHaveEachRowOnce(t *testing.T) {
	path := WriteFile(t, "a.sor", "<2>\n<3>\n")
	for _, n := range []int{1, 2} {
		e := OpenNodes(t, n, 1, Options{})[0]
		RunAll(t, e, "CREATE TABLE t AS FROM range(100) r(i)")
		table, file, i := FromTable(e, "t"), FromFile(e, path, "i"), Col("i")
		for name, d := range map[string]*DataFrame{
			"a file": file, "a slice": FromStructs(e, []int{1}), "a range": FromSQL(e, "FROM range(5)"),
			"Distinct": table.Distinct(), "an aggregate": table.GroupBy().Agg(Count()), "a limit": table.Limit(5),
			"a window": table.Over(Window{}, RowNumber()), "a union": table.Union(file),
			"a join": file.Join(table, "i"), "a right join": table.RightJoin(file, "i"),
		} {
			got := warningsOfFrame(t, d.Local())
			if warns := strings.Contains(got, "Local: ") && strings.Contains(got, "Share"); warns != (n > 1) {
				t.Errorf("%s on %d nodes warns of %q", name, n, got)
			}
		}
		for name, d := range map[string]*DataFrame{
			"a table": table, "a filter": table.Filter(i.Gt(file.GroupBy().Agg(Max(i)))), "a sort": table.OrderBy(Desc(i)),
			"a union": table.Union(table), "a join": table.Join(file.Distinct(), "i"), "Local": table.Local(),
			"a right join": file.RightJoin(table, "i"),
		} {
			if got := warningsOfFrame(t, d.Local().Distinct()); got != "" {
				t.Errorf("%s on %d nodes warns of %q", name, n, got)
			}
		}
	}
}
