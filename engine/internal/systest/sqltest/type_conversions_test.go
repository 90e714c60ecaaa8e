package sqltest

import (
	"math"
	"os"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// conversionWays convert the value $V to the type $T. The table s has the value in its column c,
// and the table t has a column c of the type.
var conversionWays = []struct {
	name, statements, result, from string
	assigns                        bool
	forgives                       bool // the result is NULL where a cast fails
}{
	{name: "cast", result: "CAST($V AS $T)"},
	{name: "column", result: "CAST(c AS $T)", from: "s"},
	{name: "try", result: "TRY_CAST($V AS $T)", forgives: true},
	{name: "try-column", result: "TRY_CAST(c AS $T)", from: "s", forgives: true},
	{name: "list", result: "(CAST(ARRAY[c] AS $T[]))[1]", from: "s", forgives: true},
	{name: "struct", result: "(CAST({a: c} AS STRUCT(a $T))).a", from: "s", forgives: true},
	{name: "map", result: "(CAST(MAP {1: c} AS MAP(INT, $T)))[1]", from: "s", forgives: true},
	{"values", "INSERT INTO t VALUES (1, $V)", "c", "t WHERE k = 1", true, false},
	{"select", "INSERT INTO t SELECT 2, c FROM s", "c", "t WHERE k = 2", true, false},
	{"update", "UPDATE t SET c = $V WHERE k = 3", "c", "t WHERE k = 3", true, false},
	{"merge", "MERGE INTO t USING s ON k = 4 WHEN MATCHED THEN UPDATE SET c = s.c",
		"c", "t WHERE k = 4", true, false},
	{"conflict", "INSERT INTO t VALUES (5, $V) ON CONFLICT (k) DO UPDATE SET c = excluded.c",
		"c", "t WHERE k = 5", true, false},
	{"default", "ALTER TABLE t ALTER c SET DEFAULT ($V); INSERT INTO t (k) VALUES (6)",
		"c", "t WHERE k = 6", true, false},
	{"alter", "ALTER TABLE s SET (strict = true), ALTER c TYPE $T", "c", "s", true, false},
}

// TestConversionsDoNotDependOnTheWay compares each way with the answers of DuckDB and PostgreSQL.
func TestConversionsDoNotDependOnTheWay(t *testing.T) {
	exceptions := conversionExceptions(t)
	for _, dialect := range []string{"duckdb", "postgres"} {
		t.Run(dialect, func(t *testing.T) {
			e := enginetest.OpenEngine(t, engine.Options{Dialect: dialect})
			enginetest.RunAll(t, e, "SET strict = true", "SET TIME ZONE 'Asia/Tokyo'",
				"CREATE TYPE mood AS ENUM ('ok', '1')")
			for i, f := range conversionLines(t, dialect) {
				if enginetest.InShare(i, 16, 3) {
					checkConversion(t, e, dialect+" | "+f[0]+" | "+f[1], f, exceptions)
				}
			}
		})
	}
}

// checkConversion runs a line of answers, whose exceptions begin with key.
func checkConversion(t *testing.T, e *engine.Engine, key string, line []string, exceptions map[string]string) {
	fill := strings.NewReplacer("$V", line[0], "$T", line[1]).Replace
	enginetest.RunAll(t, e, fill("CREATE OR REPLACE TABLE s AS SELECT $V AS c"),
		fill("CREATE OR REPLACE TABLE t (k INT PRIMARY KEY, c $T)"), "INSERT INTO t (k) VALUES (3), (4), (5)")
	for _, way := range conversionWays {
		want, isException := exceptions[key+" | "+way.name]
		switch {
		case isException:
		case way.assigns:
			want = line[len(line)-1]
		case way.forgives && line[2] == "error":
			want = "NULL"
		default:
			want = line[2]
		}
		// The subquery keeps a path from taking the quotes off JSON.
		query := "SELECT " + way.result + " AS x"
		if way.from != "" {
			query += " FROM " + way.from
		}
		if got := lastValue(t, e, fill(way.statements+";SELECT x::VARCHAR FROM ("+query+") q")); got != want {
			t.Errorf("%s | %s | %s, want %s", key, way.name, got, want)
		}
	}
}

// lastValue returns the last value that some statements return, or "error".
func lastValue(t *testing.T, e *engine.Engine, statements string) (value string) {
	for text := range strings.SplitSeq(strings.TrimPrefix(statements, ";"), ";") {
		rows, err := e.Query(t.Context(), text)
		if err != nil {
			return "error"
		}
		for row := range rows.All() {
			value = enginetest.Cell(row[0])
		}
		rows.Close()
		if rows.Err() != nil {
			return "error"
		}
	}
	return value
}

// conversionLines returns the fields of each line of a file in testdata/conversions.
func conversionLines(t *testing.T, name string) (lines [][]string) {
	data, err := os.ReadFile("testdata/conversions/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(data), "\n") {
		if line != "" && line[0] != '#' {
			lines = append(lines, strings.Split(line, " | "))
		}
	}
	return lines
}

// conversionExceptions returns eau2's own answers, and checks that the manual has what they cite.
func conversionExceptions(t *testing.T) map[string]string {
	groups := strings.NewReplacer("casts", "cast column", "tries", "try try-column", "parts", "list struct map",
		"writes", "values select update merge conflict default")
	answers := map[string]string{}
	for _, f := range conversionLines(t, "exceptions") {
		if len(f) == 2 {
			page, err := os.ReadFile("../../../../docs/" + f[0])
			if err != nil || !strings.Contains(strings.Join(strings.Fields(string(page)), " "), f[1]) {
				t.Errorf("%s does not say %q (error %v)", f[0], f[1], err)
			}
			continue
		}
		for dialect := range strings.FieldsSeq(f[0]) {
			for way := range strings.FieldsSeq(groups.Replace(f[3])) {
				answers[strings.Join([]string{dialect, f[1], f[2], way}, " | ")] = f[4]
			}
		}
	}
	return answers
}

func TestConversionsOnNodesAndTheirWarnings(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		CREATE TABLE s AS SELECT '1_0.5' AS n, '\x41\xFF' AS b, [2.5::DOUBLE, 300] AS l, '{"a": 1, "z": 2}' AS j
		SELECT n::DOUBLE = 10.5, TRY_CAST(b AS DOUBLE), OCTET_LENGTH(b::BLOB), (l::TINYINT[])[1] FROM s => true NULL 2 2
		SELECT (l::TINYINT[])[2], TRY_CAST(l AS TINYINT[])[2] FROM s => 300 NULL
		SELECT '[1, x]'::TINYINT[] => warning: CAST gave NULL
		SELECT (['{"a": 1}']::JSON[])[1].a::INT => 1
		CREATE TABLE t (m STRUCT(a INT), l INT[], d DECIMAL(3, 1))
		INSERT INTO t (m) SELECT j FROM s => warning: no place for
		INSERT INTO t (m) VALUES ({a: 2.5::DOUBLE, z: 1}) => warning: no place for
		INSERT INTO t (l) VALUES ('[1, x]') => warning: CAST gave NULL
		INSERT INTO t (d) VALUES (1.25) => warning: rounded
		CREATE TABLE widens AS SELECT [1] AS l
		INSERT INTO widens VALUES ([2.5::DOUBLE])
		SELECT MAX(l[1]) FROM widens => 2.5
		SELECT MAX(TRY_CAST(RANDOM() * 200 AS TINYINT)) < 128 FROM RANGE(1000) => true`)
}

func TestBytesOfProgramsHaveNoEscapes(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	enginetest.RunAll(t, e, "CREATE TABLE t (k INT PRIMARY KEY, b BLOB)")
	for _, rows := range []string{
		"VALUES (1, ?)", "SELECT 2, ?", "FROM (VALUES (3, ?), (4, NULL))",
		"VALUES (4, ?) ON CONFLICT DO UPDATE SET b = excluded.b",
	} {
		enginetest.RowsOf(t, e, "INSERT INTO t "+rows, []byte(`\x41`))
	}
	enginetest.Expect(t, e, `
		INSERT INTO t VALUES (1, '\x5Cx41') ON CONFLICT DO UPDATE SET b = excluded.b
		UPDATE t SET b = b || b
		UPDATE t SET b = COALESCE(b[1:4], b)
		SELECT COUNT(*) FROM t WHERE OCTET_LENGTH(b) = 4 => 4`)
}

func TestTryCastIsLenientInOldViewsAndTheDefaultDialect(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Strict: true})
	fields := []column.Field{{Name: "v", Type: column.Bool}}
	for _, dialect := range []string{"duckdb", "postgres"} {
		text := dialect + " SELECT TRY_CAST('$5' AS FLOAT8) = 5 AS v"
		if err := enginetest.Core(e).Node.CreateView(t.Context(), "old", text, fields, true); err != nil {
			t.Fatal(err)
		}
		enginetest.Expect(t, e, "FROM old => true")
	}
	enginetest.Expect(t, e, "SELECT TRY_CAST('5.0' AS INT) => 5")
}

func TestCastsAndAlterKeepParts(t *testing.T) {
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb", Strict: true}), `
		CREATE TABLE s AS SELECT [3000000000, 1] v, ['é', 'a\b'] b, ['a', '1'] j, [1234.5] d, ['x'] u
		CREATE TABLE t (v INT[])
		INSERT INTO t SELECT v::INT[] FROM s => error: does not fit
		ALTER TABLE s ALTER b TYPE BYTEA[]
		ALTER TABLE s ALTER j TYPE JSON[]
		ALTER TABLE s ALTER d TYPE DECIMAL(3, 1)[]
		ALTER TABLE s ALTER u TYPE UUID[]
		SELECT OCTET_LENGTH(b[1]), j[1] IS NULL, d[1], u[1] FROM s => 2 false 1234.5 x`)
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "postgres"}), `
		CREATE TABLE s AS SELECT ARRAY['1.5', '2.0'] AS v
		ALTER TABLE s ALTER v TYPE INT[]
		SELECT v[1], (ARRAY[5 / 2.0]::INT[])[1] FROM s => 2 3
		SELECT (a::INT[])[1] FROM (SELECT ARRAY[i / 2.0] AS a FROM generate_series(5, 5) g(i)) q => 3
		SELECT (array_agg(i / 2.0)::INT[])[1], (ARRAY(SELECT 5 / 2.0)::INT[])[1] FROM generate_series(5, 5) g(i) => 3 3
		SELECT a::INT[], b::INT[] FROM (SELECT ARRAY[5 / 2.0] AS a, ARRAY[2.5::float8] AS b) q => [3] [2]
		SELECT a::INT[] FROM (SELECT ARRAY[5 / 2.0] AS a UNION ALL SELECT ARRAY[1]) q => [3]; [1]
		SELECT (SELECT ARRAY[5 / 2.0])::INT[] => [3]
		SELECT (ARRAY[AVG(x)]::INT[])[1] FROM (VALUES (2), (3)) q(x) => 3`)
}

func TestConversionsComputeTheirOperandOnce(t *testing.T) {
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"}), `
		CREATE SEQUENCE q
		SELECT TRY_CAST(nextval('q')::HUGEINT AS BIGINT) FROM range(2) => 1; 2
		SELECT nextval('q')::TEXT::UBIGINT::TEXT => 3
		SELECT nextval('q') => 4`)
}

func TestColumnsTakeComputedTextsAndLargeNumbers(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	enginetest.RunAll(t, e, "CREATE TABLE t (i INTERVAL, d DECIMAL(20, 0))", "CREATE TABLE texts (s TEXT)")
	enginetest.RowsOf(t, e, "INSERT INTO t (i) SELECT ?", "-1h30m0s")
	type row struct{ S uint64 }
	a, err := engine.NewAppender[row](t.Context(), e, "texts")
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Append(row{math.MaxUint64}); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, e, `
		FROM texts => 18446744073709551615
		SELECT i::TEXT FROM t => -01:30:00
		INSERT INTO t (d) SELECT x FROM (VALUES ('x')) s(x) => warning: is not meant for`)
}

func TestStrictLongDecimalsTakeExponents(t *testing.T) {
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "postgres"}), `SET strict = true
		CREATE TABLE t (x DECIMAL(50, 5), y DECIMAL(50, 20))
		INSERT INTO t (x) VALUES (1e45), (-1e60)
		INSERT INTO t (x) VALUES ('1234567890123456789012345678901234567890123456789.5') => error: does not fit
		INSERT INTO t (y) VALUES (1e45) => error: does not fit`)
}
