package sqltest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// exportScript runs a script of Expect in the dialect duckdb. @ stands for a new directory.
func exportScript(t *testing.T, script string) {
	t.Helper()
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), strings.ReplaceAll(script, "@", t.TempDir()))
}

func TestExportsWriteWhatSelectShows(t *testing.T) {
	exportScript(t, `COPY (FROM (VALUES ('12/31/2023'), ('03/04/2024')) v(d)) TO '@/in.csv'
		CREATE TABLE "order" AS SELECT d, 0.1::FLOAT AS f, 1.5::DECIMAL(9, 2) AS n FROM '@/in.csv'
		COPY order TO '@/t.csv' (HEADER false, NEW_LINE '|')
		SELECT content FROM read_text('@/t.csv') => 2023-12-31,0.1,1.50|2024-03-04,0.1,1.50|
		COPY '@/in.csv' TO '@/t.csv' (NEW_LINE '|')
		SELECT content FROM read_text('@/t.csv') => d|2023-12-31|2024-03-04|
		COPY (SELECT X'00FF41', unhex('006162')) TO '@/t.csv' (HEADER false, NEW_LINE '|')
		SELECT content FROM read_text('@/t.csv') => \x00\xFFA,\x00\x61\x62|
		COPY (SELECT '' AS s, 1 AS n) TO '@/t.tsv'
		SELECT s = '' FROM '@/t.tsv' => true`)
}

func TestPartitionsKeepTheirValues(t *testing.T) {
	for _, format := range []string{"csv", "parquet"} {
		exportScript(t, `COPY (FROM (VALUES ('Jan 5 2024', 1), ('2024/1/5', 2), ('2024/2/6', 3)) v(d, n)) TO '@/in.csv'
			COPY '@/in.csv' TO '@/p' (FORMAT `+format+`, PARTITION_BY d)
			SELECT typeof(d), d + 1, sum(n) FROM '@/p' GROUP BY d ORDER BY d => DATE 2024-01-06 3; DATE 2024-02-07 3
			SELECT n FROM '@/p' WHERE d > '2024-01-05' => 3
			SELECT n FROM '@/p' WHERE d >= '2024-02' => 3
			CREATE TABLE copied AS SELECT d AS day FROM '@/p'
			SELECT day, typeof(day) FROM copied WHERE day >= '2024-02' AND day NOT IN ('', 'x') => 2024-02-06 DATE
			CREATE TABLE united AS SELECT DATE '2024-03-01' AS d UNION ALL SELECT d FROM '@/p'
			SELECT count(*) FROM united WHERE d >= '2024-02' => 2
			SET strict = false
			CREATE TABLE lenient AS FROM copied
			SELECT count(*) FROM lenient WHERE day >= '2024-02' => 1
			SET strict = true
			LOAD '@/p' INTO loaded
			DELETE FROM loaded WHERE d BETWEEN '2024-01' AND '2024-01-99'
			SELECT n FROM loaded WHERE d > '2024' => 3
			SELECT n FROM '@/in.csv' WHERE d >= '2024-02' => error: is not a DATE
			COPY (SELECT '' AS s, 1 AS n) TO '@/e' (FORMAT `+format+`, PARTITION_BY s)
			SELECT s = '' FROM '@/e' => true
			SET dialect = 'standard'
			COPY (SELECT '' AS s, 1 AS n) TO '@/s' (PARTITION_BY s) => warning: empty strings became NULL`)
	}
}

func TestHugeIntegersInTypedFiles(t *testing.T) {
	for _, file := range []string{"'@/h.parquet'", "'@/h.arrow'"} {
		for n, own := range map[string]string{"-1": "BIGINT", "9007199254740993": "BIGINT", "-" + strings.Repeat("9", 38): "HUGEINT"} {
			exportScript(t, strings.NewReplacer("$f", file, "$n", n, "$own", own).Replace(`
				CREATE TABLE t AS SELECT '$n'::HUGEINT AS h, [h, 1, NULL] AS l, {a: h} AS s
				COPY t TO $f
				SELECT *, s.a, typeof(h), typeof(l) FROM $f => $n [$n,1,null] {"a":$n} $n $own HUGEINT[]`))
		}
	}
}

func TestCopyLayouts(t *testing.T) {
	e, path := OpenEngine(t, Options{}), filepath.Join(t.TempDir(), "out.csv")
	Expect(t, e, `CREATE TABLE t AS SELECT * FROM (VALUES (1, 'a"b'), (2, NULL)) v(k, s)`)
	for options, want := range map[string]string{
		`FORCE_QUOTE *`:                          `"k","s"/"1","a""b"/"2",/`,
		`FORCE_QUOTE (K), QUOTE ''''`:            `'k',s/'1',a"b/'2',/`,
		`ESCAPE '!', NEW_LINE ';'`:               `k,s;1,"a!"b";2,;`,
		`QUOTE '', DELIMITER '||'`:               `k||s/1||a"b/2||/`,
		`PREFIX '[', SUFFIX ']'`:                 `[k,s/1,"a""b"/2,]`,
		`PREFIX '[', SUFFIX ']', HEADER false`:   `[1,"a""b"/2,]`,
		`FORMAT json, ARRAY false, USE_TMP_FILE`: `{"k":1,"s":"a\"b"}/{"k":2,"s":null}/`,
	} {
		Expect(t, e, "COPY t TO '"+path+"' ("+options+")")
		if got, err := os.ReadFile(path); strings.ReplaceAll(string(got), "\n", "/") != want {
			t.Errorf("%s: got %q, %v, want %s", options, got, err, want)
		}
	}
}

func TestCopyIntoDirectories(t *testing.T) {
	exportScript(t, `CREATE TABLE t AS SELECT 1 AS k, 2 AS n
		COPY t TO '@/p' (PARTITION_BY k, FILENAME_PATTERN 'x', RETURN_FILES) => 1 ["@/p/k=1/x0.csv"]
		COPY t TO '@/p' (PARTITION_BY k, APPEND)
		COPY (SELECT 1 AS k, (n || 'x')::INT FROM t) TO '@/p' (PARTITION_BY k, OVERWRITE) => error: 2x
		SELECT count(*) FROM '@/p' => 2
		COPY t TO '@/p' (PARTITION_BY n, OVERWRITE, WRITE_PARTITION_COLUMNS, NEW_LINE '|')
		SELECT content FROM read_text('@/p/*/*') => k,n|1,2|
		COPY (FROM t LIMIT 0) TO '@/a' (PER_THREAD_OUTPUT, FILE_EXTENSION 'x', RETURN_FILES) => 0 ["@/a/data_0.x"]
		COPY (FROM t LIMIT 0) TO '@/no.csv' (WRITE_EMPTY_FILE false, RETURN_FILES) => 0 []
		COPY (FROM range(20000)) TO '@/s' (FILE_SIZE_BYTES '10kB')
		SELECT count(*), count(DISTINCT filename) > 1 FROM read_csv('@/s/*', filename = true) => 20000 true
		COPY (FROM range(9)) TO '@/g' (FORMAT parquet, ROW_GROUP_SIZE 2, ROW_GROUPS_PER_FILE 2)
		SELECT count(*), count(DISTINCT filename) FROM read_parquet('@/g/*', filename = true) => 9 3
		COPY t TO '@/t.csv' (APPEND) => error: no rows to a file
		COPY t TO '@/p' (PARTITION_BY k, APPEND, OVERWRITE) => error: exclude each other
		COPY t TO '@/q' (PARTITION_BY k, FILENAME_PATTERN '../x') => error: slash`)
	t.Chdir(t.TempDir())
	exportScript(t, `COPY (SELECT 1) TO '.' (PER_THREAD_OUTPUT, OVERWRITE) => error: working directory`)
}

func TestCopyOptionsOfParquet(t *testing.T) {
	for _, options := range []string{
		"COMPRESSION gzip", "COMPRESSION lz4_raw", "COMPRESSION zstd, COMPRESSION_LEVEL 1", "FIELD_IDS 'auto'",
		"FIELD_IDS {l: {__duckdb_field_id: 1, element: 2}}", "KV_METADATA {a: 'b'}, ROW_GROUP_SIZE_BYTES '1MB'",
	} {
		exportScript(t, `COPY (SELECT 'a' AS s, [1] AS l, NULL::TEXT AS e) TO '@/t.parquet' (`+options+`)
			FROM '@/t.parquet' => a [1] NULL`)
	}
	exportScript(t, `COPY (SELECT 1) TO '@/t.parquet' (FIELD_IDS {x: 1}) => error: no such field
		COPY (SELECT 1) TO '@/t.parquet' (KV_METADATA {a}) => error: expected a key
		COPY (SELECT 1) TO '@/t.parquet' (COMPRESSION_LEVEL 3) => error: zstd
		COPY (SELECT 1) TO '@/t.parquet' (FORCE_QUOTE *) => error: csv and tsv have
		COPY (SELECT 1) TO '@/t.parquet' (ENCRYPTION_CONFIG {footer_key: 'k'}) => error: not supported`)
}

func TestOverwriteRemovesOnlyExports(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("USERPROFILE", os.Getenv("HOME"))
	exportScript(t, `CREATE TABLE t AS SELECT 1 AS k, 2 AS n
		COPY t TO '@/p' (PARTITION_BY k)
		COPY t TO '@/p/_SUCCESS' (FORMAT csv)
		COPY t TO '@/p' (PARTITION_BY k, OVERWRITE)
		COPY t TO '@/p/k=1/notes' (FORMAT csv)
		COPY t TO '@/p' (PARTITION_BY k, OVERWRITE) => error: would remove "k=1/notes"
		COPY t TO '@/p/a.tar.gz' (FORMAT csv)
		COPY t TO '@/p' (FORMAT csv, COMPRESSION gzip, PARTITION_BY k, OVERWRITE) => error: would remove "a.tar.gz"
		COPY t TO '@' (PARTITION_BY k, OVERWRITE) => error: would remove "p"
		COPY t TO '`+os.Getenv("HOME")+`' (PARTITION_BY k, OVERWRITE) => error: home directory`)
}

func TestCopyQuotesNumbersAndBools(t *testing.T) {
	t.Chdir(t.TempDir())
	exportScript(t, `CREATE TABLE t AS FROM (VALUES (0, true), (NULL, false)) v(a, b)
		CREATE MACRO written(f) AS TABLE SELECT replace(content, chr(10), '|') FROM read_text(f)
		COPY t TO 'a.csv' (NULL '0')
		FROM written('a.csv') => a,b|"0",true|0,false|
		COPY t TO 'b.csv' (NULL 'true')
		FROM written('b.csv') => a,b|0,"true"|true,false|
		COPY t TO c.csv WITH CSV HEADER FORCE QUOTE a, b
		FROM written('c.csv') => "a","b"|"0","true"|,"false"|`)
}
