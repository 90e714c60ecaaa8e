package engine_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

const pointTable = "CREATE TABLE t AS SELECT i AS id, 'n' || i AS name, i >= 0 AS ok FROM RANGE(%d) r(i)"

func pointFrame(q Querier, id any) *DataFrame { return FromTable(q, "t").Filter(Col("id").Eq(id)) }

func TestAFrameWithNewValuesIsNotBoundAgain(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, fmt.Sprintf(pointTable, 20))
	d, id := FromTable(e, "t"), Col("id")
	for name, build := range map[string]func(n int) *DataFrame{
		"a number":    func(n int) *DataFrame { return pointFrame(e, n) },
		"a string":    func(n int) *DataFrame { return d.Filter(Col("name").Eq(fmt.Sprint("n", n))) },
		"a BOOL":      func(n int) *DataFrame { return pointFrame(e, n).Filter(Col("ok")) },
		"a constant":  func(n int) *DataFrame { return pointFrame(e, n+1).With(id.Sub(1).As("id")) },
		"a maximum":   func(n int) *DataFrame { return d.Filter(id.Le(n)).GroupBy().Agg(Max(id).As("id")) },
		"its own SQL": func(n int) *DataFrame { return FromSQL(e, "SELECT * FROM t WHERE id = ?", n) },
	} {
		for n := range 6 {
			before := Core(e).FrameBindings.Load()
			wantFrame(t, build(n).Select(id), fmt.Sprint("id INT; ", n))
			if got := Core(e).FrameBindings.Load() - before; (got == 0) != (n >= 2) {
				t.Errorf("%s: %d bindings in run %d", name, got, n+1)
			}
		}
	}
}

func TestCachedFramesAnswerAsNewOnes(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	values := []any{1, 2, 3, nil, 4, 2.0, 2.5, 3.0, "1", "2", "x", true, []int{1}, time.Unix(0, 0), 1 << 40}
	unseen := int64(100)
	for _, change := range []string{
		fmt.Sprintf(pointTable, 5), "INSERT INTO t VALUES (1, 'more', NULL)", "ALTER TABLE t ADD COLUMN n INT",
		"ALTER TABLE t RENAME COLUMN name TO title", "SET dialect = 'postgres'", "SET dialect = 'standard'",
		"CREATE OR REPLACE TABLE t AS SELECT 2.5 AS id", "ALTER TABLE t RENAME COLUMN id TO k", "DROP TABLE t",
	} {
		RunAll(t, e, change)
		for _, divisor := range []int{2, 4} {
			for _, v := range values {
				d := pointFrame(e, v).With(Call("/", Col("id"), Lit(divisor)).As("part"))
				unseen++
				source := FromSQL(e, fmt.Sprint("SELECT * FROM t AS t", unseen))
				fresh := source.Filter(Col("id").Eq(v)).With(Call("/", Col("id"), Lit(divisor)).As("part"))
				if change == "DROP TABLE t" {
					wantFrameError(t, d, "unknown table t")
				} else if got, want := frameText(t, d), frameText(t, fresh); got != want {
					t.Errorf("after %s, with %#v:\n got %s\nwant %s", change, v, got, want)
				}
			}
		}
	}
}

func TestACachedFrameNeedsItsPrivileges(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, fmt.Sprintf(pointTable, 5), "CREATE ROLE r", "GRANT SELECT ON t TO r", "SET ROLE r")
	for n := range 4 {
		wantFrame(t, pointFrame(e, n).Select(Col("id")), fmt.Sprint("id INT; ", n))
	}
	RunAll(t, e, "RESET ROLE", "REVOKE SELECT ON t FROM r", "SET ROLE r")
	wantFrameError(t, pointFrame(e, 1).Select(Col("id")), "permission denied")
	wantFrameError(t, pointFrame(e, 1).Select(Col("unknown")), "permission denied") // and no list of columns
}

func BenchmarkPointQuery(b *testing.B) {
	const rows = 200_000
	e := OpenEngine(b, Options{})
	RunAll(b, e, fmt.Sprintf(pointTable, rows))
	run := func(name string, query func(id int) (*Rows, error)) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for id := 0; b.Loop(); id = (id + 997) % rows {
				var found string
				if err := FirstRow(query(id)).Scan(&found); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	run("sql", func(id int) (*Rows, error) { return e.Query(b.Context(), "SELECT name FROM t WHERE id = ?", id) })
	run("frame", func(id int) (*Rows, error) { return pointFrame(e, id).Select(Col("name")).Collect(b.Context()) })
}
