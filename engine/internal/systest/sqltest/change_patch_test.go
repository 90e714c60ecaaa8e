package sqltest

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// patchFrom sets the updated rows from which a chunk gets a patch. t must not run in parallel.
func patchFrom(t *testing.T, rows int) {
	old := load.MinPatchRows
	load.MinPatchRows = rows
	t.Cleanup(func() { load.MinPatchRows = old })
}

// patchColumns has a value of each column for the number #, and an aggregate that reads it.
var patchColumns = []struct{ name, value, summary string }{
	{"n", "NULLIF(# % 7, 0)", "SUM(n)"},
	{"ok", "# % 3 = 0", "COUNT_IF(ok)"},
	{"word", "NULLIF('w' || # % 5, 'w1')", "COUNT_IF(word = 'w3')"},
	{"line", "MD5(#::TEXT)", "MIN(line)"},
	{"price", "(# / 8)::DECIMAL(9, 2)", "SUM(price)"},
	{"fare", "(NULLIF(# % 50, 3) / 8)::DECIMAL(38, 9)", "SUM(fare)"},
	{"wide", "(# || '.123456789012345678')::DECIMAL(38, 18)", "SUM(wide)::TEXT"},
	{"day", "DATE '2024-01-01' + NULLIF(# % 90, 3)", "MAX(day)"},
	{"clock", "MAKE_TIME(# % 24, 0, 0)", "SUM(HOUR(clock))"},
	{"span", "INTERVAL 1 DAY * (# % 40)", "MAX(span)"},
	{"id", "MD5(#::TEXT)::UUID", "COUNT(DISTINCT id)"},
	{"car", "IF(# % 11 = 0, NULL, {kind: 'k' || # % 4, year: #})", "SUM(car.year), MAX(car.kind)"},
	{"stops", "RANGE(# % 3)", "SUM(LEN(stops))"},
}

// In patchStatements, $c is a column, $v its new value, $w a condition, and $s a source.
var patchStatements = []string{
	"UPDATE t SET $c = $v WHERE $w",
	"UPDATE t SET $c = $v, other = other + 1 WHERE $w RETURNING k, word, $c",
	"UPDATE t SET $c = NULL WHERE $w",
	"UPDATE t SET $c = s.$c FROM $s WHERE s.k = t.k",
	`MERGE INTO t USING $s ON s.k = t.k WHEN MATCHED AND s.k % 17 = 0 THEN DELETE
		WHEN MATCHED THEN UPDATE SET $c = s.$c WHEN NOT MATCHED THEN INSERT BY NAME`,
	`MERGE INTO t USING $s ON s.k = t.k WHEN MATCHED THEN UPDATE SET $c = s.$c
		WHEN NOT MATCHED BY SOURCE AND t.k % 2 = 0 THEN UPDATE SET other = 7 RETURNING t.*`,
	"INSERT INTO t FROM $s ON CONFLICT (k) DO UPDATE SET $c = excluded.$c",
	"INSERT INTO t FROM $s ON CONFLICT (k) DO UPDATE SET $c = excluded.$c WHERE t.k % 3 > 0 RETURNING k, day, $c",
	"DELETE FROM t WHERE $w AND k % 5 = 0",
}

// patchRows returns a query for rows with the patchColumns.
func patchRows(keys string, shift int) string {
	items := "k, 0 AS other"
	for _, c := range patchColumns {
		items += ", " + strings.ReplaceAll(c.value, "#", fmt.Sprintf("(k + %d)", shift)) + " AS " + c.name
	}
	return "SELECT " + items + " FROM RANGE(" + keys + ") r(k)"
}

func TestPatchesAgreeWithMovedRows(t *testing.T) {
	defer func(old int) { shapes.MinStoredBytes = old }(shapes.MinStoredBytes)
	shapes.MinStoredBytes = 100
	for seed := range testsize.Of[uint64](1, 3, 12) {
		r, o := NewRand(seed), Options{Threads: 2}
		moving := OpenEngine(t, o)
		var patching []*Engine
		if seed%3 == 0 {
			o.Dir = t.TempDir()
		}
		if seed%3 == 2 {
			patching = OpenNodes(t, 3, 2, o)
		} else {
			patching = append(patching, OpenEngine(t, o))
		}
		both := func(stmt string) {
			t.Helper()
			e := patching[r.IntN(len(patching))]
			Core(e).ChunkRows = 50
			patchFrom(t, math.MaxInt)
			want := Text(t, moving, stmt, true)
			patchFrom(t, 4)
			if got := Text(t, e, stmt, true); got != want || strings.HasPrefix(got, "error") {
				t.Fatalf("seed %d: %s gives\n%s, want\n%s", seed, stmt, got, want)
			}
		}
		both("CREATE TABLE t AS " + patchRows("160", 0))
		both("ALTER TABLE t ADD UNIQUE (k)")
		for step, c := range patchColumns {
			if !InShare(step+int(seed), 3, 3) {
				continue
			}
			for range testsize.Of(1, 1, 3) {
				conditions := []string{"TRUE", "k % 3 = 0", "k % 23 = 1", "k BETWEEN 48 AND 110"}
				source := patchRows(fmt.Sprint(r.IntN(99), ", 200, ", 1+r.IntN(4)*r.IntN(7)), step+1)
				both(strings.NewReplacer("$c", c.name, "$w", conditions[r.IntN(len(conditions))],
					"$v", strings.ReplaceAll(c.value, "#", []string{"(k * 3)", "(5)"}[r.IntN(2)]),
					"$s", "("+source+" ORDER BY line) s").Replace(patchStatements[r.IntN(len(patchStatements))]))
				both("FROM t")
				both("SELECT COUNT(" + c.name + "), " + c.summary + " FROM t")
			}
		}
	}
}

func TestPatchesKeepConstraintsAndSavepoints(t *testing.T) {
	patchFrom(t, 2)
	c, err := NewSession(t.Context(), OpenEngine(t, Options{Dialect: "postgres"}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	Expect(t, c, `
		SET strict = true
		CREATE TABLE t (id SERIAL PRIMARY KEY, n SMALLINT NOT NULL CHECK (n <> id + 50), up INT REFERENCES t, s TEXT)
		INSERT INTO t (n, s) SELECT i, MD5(i::TEXT) FROM GENERATE_SERIES(1, 4) r(i)
		UPDATE t SET n = NULL WHERE id < 3 => error: NOT NULL
		UPDATE t SET n = 52 WHERE id < 3 => error: t_
		UPDATE t SET n = id * 20000 => error: 40000
		UPDATE t SET id = 4 WHERE id < 3 => error: twice
		UPDATE t SET up = 9 => error: foreign key
		UPDATE t SET n = 0 FROM GENERATE_SERIES(1, 2) => error: changed twice
		BEGIN
		UPDATE t SET n = n + 10 WHERE id < 3
		SAVEPOINT a
		UPDATE t SET n = 0
		ROLLBACK TO a
		ALTER TABLE t ADD COLUMN day DATE DEFAULT '2024-01-01'
		UPDATE t SET day = day + id WHERE id IN (1, 3)
		COMMIT
		SELECT n, day FROM t => 11 2024-01-02; 12 2024-01-01; 3 2024-01-04; 4 2024-01-01`)
}

func TestPatchesWarnOnlyOfNewValues(t *testing.T) {
	patchFrom(t, 2)
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE TABLE t (i INT, price DECIMAL(9, 2), day DATE, s STRING)
		INSERT INTO t SELECT i, i, '2024-01-01', REPEAT('x', 99) || i FROM RANGE(4) r(i)
		UPDATE t SET price = i / 3 WHERE i < 3 => warning: has rounded
		UPDATE t SET day = 'soon' || i WHERE i < 2 => warning: is no DATE
		SELECT price FROM t WHERE i = 2 => 0.67`)
	if got := Text(t, e, "UPDATE t SET day = '2025-01-01' WHERE i >= 2", false); got != "t: 2 rows updated\n" {
		t.Error(got)
	}
}

func TestPatchesBesideOtherWriters(t *testing.T) {
	patchFrom(t, 2)
	e, rounds := OpenEngine(t, Options{}), testsize.Of(10, 20, 500)
	Core(e).ChunkRows = 10
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, 0 AS a, 0 AS b, 0 AS c, i AS d, i AS e FROM RANGE(60) r(i)")
	var all sync.WaitGroup
	for _, script := range []string{
		"UPDATE t SET a = a + 1, b = b - 1 WHERE i < 41",
		"UPDATE t SET c = c + 1 WHERE i % 2 = 0",
		"INSERT INTO t (i) VALUES (99), (101)\nDELETE FROM t WHERE i = 99",
		"SELECT COUNT(DISTINCT a), SUM(a + b) FROM t WHERE i < 41 => 1 0",
		"VACUUM t",
	} {
		all.Go(func() { Expect(t, e, strings.Repeat(script+"\n", rounds)) })
	}
	all.Wait()
	Expect(t, e, fmt.Sprint("SELECT SUM(a), SUM(c), COUNT(*) FROM t => ", 41*rounds, 30*rounds, 60+rounds))
}

func TestUpdateWhoseValuesExceedTheMemory(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2, Memory: 12 << 20})
	Core(e).ChunkRows = 2000
	Expect(t, e, `
		CREATE TABLE t AS SELECT i, i * i AS square, '' AS s, '' AS u FROM RANGE(40000) r(i)
		UPDATE t SET s = REPEAT('x', 150) || i WHERE i % 4 > 0
		SELECT i FROM t LIMIT 2 => 0; 1
		UPDATE t SET u = REPEAT('y', 150) || i FROM RANGE(50000) r(j) WHERE i = j * 7919 % 50000
		SELECT COUNT_IF(SUBSTR(s, 151) = i::TEXT), COUNT_IF(SUBSTR(u, 151) = i::TEXT) FROM t => 30000 40000
		SELECT COUNT(*), COUNT_IF(square = i * i) FROM t => 40000 40000`)
}

func TestVacuumErasesWhatAPatchHasReplaced(t *testing.T) {
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	isStored := func() (found bool) {
		files, _ := filepath.Glob(filepath.Join(dir, "*.pack"))
		for _, f := range files {
			b, _ := os.ReadFile(f)
			found = found || bytes.Contains(b, []byte("secret"))
		}
		return found
	}
	Expect(t, e, `
		CREATE TABLE t AS SELECT MD5(i::TEXT) AS id, 'secret' AS s FROM RANGE(2000) r(i)
		UPDATE t SET s = 'public'`)
	before := isStored()
	Expect(t, e, "VACUUM t\nSELECT DISTINCT s FROM t => public")
	if !before || isStored() {
		t.Errorf("the old value is stored before VACUUM: %v, and after it: %v", before, isStored())
	}
}
