package sqltest

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// checkedColumns have a literal that fits, and maybe one that only the table refuses.
var checkedColumns = []struct{ typ, good, bad string }{
	{"TIMESTAMP", "'2024-01-02 03:04:05'", "'soon'"},
	{"TIMESTAMPTZ", "'2024-01-02 03:04:05+00'", ""},
	{"DATE", "'2024-01-02'", "'soon'"},
	{"INTEGER", "200", "3000000000"},
	{"SMALLINT", "-7", "40000"},
	{"JSON", `'{"a":1}'`, ""},
	{"UUID", "'123e4567-e89b-12d3-a456-426614174000'", "'xyz'"},
	{"VARCHAR(5)", "'north'", "'northern'"},
	{"DECIMAL(10, 2)", "'1.25'", "'100000000'"},
	{"DECIMAL(18, 10)", "'1.25'", "'100000000'"},
	{"TEXT", "'a line'", ""},
}

func TestCheckedAppendsScreenEachType(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir()})
	loader, accepted := Core(e).Loader, false
	screen := loader.Screen
	loader.Screen = func(ctx context.Context, rows *load.NewRows) bool {
		accepted = screen(ctx, rows)
		return accepted
	}
	for _, c := range checkedColumns {
		RunAll(t, e, "SET strict = true", "CREATE OR REPLACE TABLE t (x "+c.typ+" CHECK (x IS NOT NULL))", "SET strict = false")
		accepted = false
		RunAll(t, e, "INSERT INTO t VALUES ("+c.good+")")
		if !accepted {
			t.Errorf("a %s needs a plan", c.typ)
		}
		if c.bad != "" {
			Expect(t, e, "INSERT INTO t VALUES ("+c.bad+") => error: does not fit the type")
		}
		Expect(t, e, "INSERT INTO t VALUES (NULL) => error: does not hold\nSELECT COUNT(*) FROM t => 1")
	}
}

func TestCheckedAppendsFollowMacrosEnumsAndZones(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `
		SET dialect = duckdb
		CREATE TYPE mood AS ENUM ('calm')
		CREATE MACRO most() AS 10
		CREATE TABLE t (n INT CHECK (n < most()), m mood, ts TIMESTAMPTZ CHECK (HOUR(ts) < 12))
		INSERT INTO t (n, m) VALUES (7, 'calm')
		CREATE OR REPLACE MACRO most() AS 5
		INSERT INTO t (n) VALUES (7) => error: t_n_check
		INSERT INTO t (m) VALUES ('glad') => error: glad
		ALTER TYPE mood ADD VALUE 'glad'
		INSERT INTO t (m) VALUES ('glad')
		SET TimeZone = 'UTC'
		INSERT INTO t (ts) VALUES ('2024-01-02 08:00:00+00')
		SET TimeZone = 'Asia/Tokyo'
		INSERT INTO t (ts) VALUES ('2024-01-02 08:00:00+00') => error: t_ts_check
		SELECT COUNT(*) FROM t => 3
		CREATE OR REPLACE TABLE t (other INT, n INT CHECK (n < most()))
		INSERT INTO t VALUES (1, 7) => error: t_n_check`)
}

func TestCheckedAppendsFailNoNeighbours(t *testing.T) {
	o := Options{Strict: true}
	for _, e := range []*Engine{OpenEngine(t, Options{Strict: true, Dir: t.TempDir()}), OpenNodes(t, 3, 2, o)[0]} {
		RunAll(t, e, "CREATE TABLE t (n SMALLINT NOT NULL CHECK (n > 0))")
		var all sync.WaitGroup
		for range 8 {
			for value, code := range map[string]string{"1": "", "2": "", "0": "23514", "NULL": "23502", "40000": "22003"} {
				all.Go(func() {
					_, err := e.Exec(t.Context(), "INSERT INTO t VALUES ("+value+")")
					if (err == nil) != (code == "") || err != nil && sqlstate.Of(err) != code {
						t.Errorf("%s: %v", value, err)
					}
				})
			}
		}
		all.Wait()
		Expect(t, e, `
			INSERT INTO t VALUES (1), (1), (1), (1), (1), (1), (0) => error: does not hold for the row (0)
			INSERT INTO t VALUES (1), (1), (1), (1), (1), (1), (1)
			SELECT COUNT(*), SUM(n) FROM t => 23 31`)
	}
}

// synctest fails if a statement waits for ever.
func TestCheckedAppendsWaitOnlyIfTheyReadTheirTable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{Strict: true})
		const once = "INSERT INTO t (n) SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM t WHERE n = 1)"
		c := NewConn(e)
		RunAll(t, c, "CREATE TABLE t (ts TIMESTAMP, n INTEGER NOT NULL CHECK (n > 0))", "BEGIN", once)
		RunAll(t, e, "INSERT INTO t VALUES (NOW(), 2)")
		var second sync.WaitGroup
		second.Go(func() { Expect(t, e, once) })
		synctest.Wait()
		RunAll(t, c, "COMMIT")
		second.Wait()
		Expect(t, e, "SELECT n FROM t ORDER BY n => 1; 2")
	})
}

func TestCheckedAppendsEndWithStricterTables(t *testing.T) {
	e := OpenEngine(t, Options{Strict: true})
	for change, commits := range map[string]bool{
		"COMMENT ON TABLE t IS 'fine'":         true,
		"ALTER TABLE t ADD CHECK (n < 5)":      false,
		"ALTER TABLE t ALTER n TYPE SMALLINT":  false,
		"CREATE UNIQUE INDEX i ON t ((n + 1))": false,
	} {
		RunAll(t, e, "CREATE OR REPLACE TABLE t (n INTEGER CHECK (n > 0))")
		w, err := e.Append(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		w.Row(40_000)
		RunAll(t, e, change)
		if err := w.Commit(t.Context()); commits != (err == nil) {
			t.Errorf("Commit after %s: %v", change, err)
		}
	}
}

func TestCheckedAppendsEndWithANarrowerReplacement(t *testing.T) {
	e := OpenEngine(t, Options{Strict: true})
	RunAll(t, e, "CREATE TABLE t (gone INTEGER, s VARCHAR(10))", "ALTER TABLE t DROP gone")
	w, err := e.Append(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	w.Row("northern")
	RunAll(t, e, "CREATE OR REPLACE TABLE t (s VARCHAR(3))")
	if err := w.Commit(t.Context()); err == nil {
		t.Error("a VARCHAR(3) has taken 8 characters")
	}
}

// synctest fails if a statement waits for ever.
func TestCheckedAppendsOfQueriesDelayNoOthers(t *testing.T) {
	for _, option := range []string{"", " WITH (history = '1 day')"} {
		synctest.Test(t, func(t *testing.T) {
			e := OpenEngine(t, Options{Strict: true})
			gate, open := newSQLGate()
			RunAll(t, e, "CREATE TABLE t (n SMALLINT)"+option, fmt.Sprintf("CREATE TABLE s AS SELECT %d AS n", gate))
			var slow sync.WaitGroup
			slow.Go(func() { Expect(t, e, "INSERT INTO t SELECT AT_GATE(n) FROM s") })
			synctest.Wait()
			RunAll(t, e, "INSERT INTO t VALUES (2)", "UPDATE s SET n = 3", "INSERT INTO t FROM s")
			open()
			slow.Wait()
			Expect(t, e, "SELECT n FROM t ORDER BY n => 1; 2; 3")
		})
	}
}

func TestCheckedAppendsThatReadTheirTableSeeOneSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{Strict: true})
		c := NewConn(e)
		RunAll(t, c, "CREATE TABLE t (n SMALLINT)", "CREATE TABLE s AS SELECT 1 AS n", "BEGIN", "FROM t FOR UPDATE")
		var waiting sync.WaitGroup
		waiting.Go(func() { Expect(t, e, "INSERT INTO t SELECT n FROM s WHERE n NOT IN (SELECT n FROM t)") })
		synctest.Wait()
		RunAll(t, c, "UPDATE s SET n = 2", "INSERT INTO t VALUES (2)", "COMMIT")
		waiting.Wait()
		Expect(t, e, "FROM t => 2")
	})
}

func TestCheckedAppendsNeedNoMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, mesh := OpenMesh(t, 2, 2, Options{})
		Expect(t, nodes[0], `
			CREATE TABLE s (n INT NOT NULL) WITH (constraints = true)
			INSERT INTO s VALUES (1)
			SET strict = true
			CREATE TABLE t (n SMALLINT CHECK (n > 0))`)
		mesh.Kill(Core(nodes[1]).Node.ID())
		RunAll(t, nodes[0], "INSERT INTO t VALUES (2)", "INSERT INTO t FROM s", "INSERT INTO s FROM s")
		Expect(t, nodes[0], `
			INSERT INTO t SELECT -n FROM s => error: does not hold
			INSERT INTO t FROM t => error: no majority`)
		if rows := RowsOf(t, nodes[0], "FROM t"); len(rows) != 2 {
			t.Errorf("the table has %v", rows)
		}
	})
}

func TestCheckedAppendsShareAVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{Strict: true})
		RunAll(t, e, "CREATE TABLE t (n SMALLINT CHECK (n > 0)) WITH (history = '1 day')")
		release := holdCommits(t, e)
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { Expect(t, e, "INSERT INTO t VALUES (1)") })
			all.Go(func() { Expect(t, e, "INSERT INTO t VALUES (0) => error: does not hold") })
		}
		synctest.Wait()
		release()
		all.Wait()
		Expect(t, e, "SELECT COUNT(*) FROM t => 10")
		if versions := len(RowsOf(t, e, "SHOW HISTORY t")); versions > 3 {
			t.Errorf("%d versions", versions)
		}
	})
}

func BenchmarkInsertOf22TypedColumns(b *testing.B) {
	var columns, literals []string
	var args []any
	for i := range 22 {
		c := checkedColumns[i%len(checkedColumns)]
		columns = append(columns, fmt.Sprint("c", i, " ", c.typ))
		literals = append(literals, c.good)
		if n, err := strconv.Atoi(c.good); err == nil {
			args = append(args, n)
		} else {
			args = append(args, strings.Trim(c.good, "'"))
		}
	}
	run := func(name, tail, values string, args ...any) {
		b.Run(name, func(b *testing.B) {
			e := OpenEngine(b, Options{})
			RunAll(b, e, "SET dialect = duckdb", "CREATE TABLE t ("+strings.Join(columns, ", ")+tail+")")
			b.ReportAllocs()
			for b.Loop() {
				if _, err := e.Exec(b.Context(), "INSERT INTO t VALUES ("+values+")", args...); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	run("literals", "", strings.Join(literals, ", "))
	run("parameters", "", "?"+strings.Repeat(", ?", 21), args...)
	run("check", ", CHECK (c3 BETWEEN 100 AND 599)", strings.Join(literals, ", "))
}
