package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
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

func TestTimesCastsAndFormulasAreInTheKeyOfAPlan(t *testing.T) {
	t.Parallel()
	id, day := Col("id"), Col("day")
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		e := OpenEngine(t, Options{Dialect: dialect})
		RunAll(t, e, "CREATE MACRO reaches(a, b) AS a >= b",
			"CREATE TABLE t AS SELECT i AS id, CAST('2024-01-0' || i AS DATE) AS day FROM RANGE(1, 9) r(i)")
		for name, atLeast := range map[string]func(n int) Expr{
			"a time":    func(n int) Expr { return day.Ge(time.Date(2024, 1, n, 0, 0, 0, 0, time.UTC)) },
			"a cast":    func(n int) Expr { return day.Ge(Lit(fmt.Sprint("2024-01-0", n)).Cast("DATE")) },
			"a formula": func(n int) Expr { return Call("FDIV", id, Lit(n)).Ge(1) },
			"a macro":   func(n int) Expr { return Call("reaches", id, Lit(n)) },
		} {
			for _, least := range []int{4, 6} {
				for n := 1; n < 9; n++ {
					before := Core(e).FrameBindings.Load()
					ids, err := Collect[int](pointFrame(e, n).Filter(atLeast(least)).Select(id).Collect(t.Context()))
					if err != nil || slices.Contains(ids, n) != (n >= least) {
						t.Errorf("%s, %s: %d >= %d gives %v, %v", dialect, name, n, least, ids, err)
					}
					if n > 2 && Core(e).FrameBindings.Load() > before {
						t.Errorf("%s, %s: bound again in run %d", dialect, name, n)
					}
				}
			}
		}
	}
}

func TestACachedFrameFollowsItsSession(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	c, unseen := NewConn(e), 0
	for _, change := range []string{
		fmt.Sprintf(pointTable, 5), "BEGIN", "UPDATE t SET name = 'new'", "ALTER TABLE t ADD COLUMN n INT", "ROLLBACK",
		"CREATE TEMP TABLE t AS SELECT 3 AS id", "DROP TABLE t",
		"CREATE SCHEMA s", "CREATE TABLE s.t AS SELECT 2 AS id", "SET search_path = s", "RESET search_path",
	} {
		RunAll(t, c, change)
		for _, q := range []Querier{e, c} {
			for n := range 4 {
				unseen++
				query := fmt.Sprintf("SELECT * FROM t AS t%d WHERE id = %d", unseen, n)
				wantFrame(t, pointFrame(q, n), frameText(t, FromSQL(q, query)))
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
