package sqltest

import (
	"os"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// amongFiles returns a session in the dialect duckdb, in a working directory with some files.
func amongFiles(t *testing.T, files map[string]string) *Engine {
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return OpenEngine(t, Options{Dialect: "duckdb"})
}

func TestOptionsForNulls(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"n1.csv":     "id,b,c\n1,\"\",x\n2,,NA\n3,\"NA\",",
		"n2.csv":     "c,b,id\n,,4\n",
		"quoted.csv": "\"NA\",\"degrees\"\n\"hill\",\"-999\"\n\"NA\",\"2\"\n",
		"one.csv":    "n\n1\n-999",
		"large.csv":  "id,s\n" + strings.Repeat("1,\"tbd\"\n2,void\n3,\n", 6000),
	}), `
		SELECT avg(degrees) FROM read_csv('quoted.csv', nullstr = '-999') => 2.0
		SELECT avg(degrees) FROM read_csv('quoted.csv', null = '-999') => 2.0
		SELECT count(NA) FROM read_csv('quoted.csv', nullstr = 'NA') => 1
		SELECT count(*), count(n) FROM read_csv('one.csv', nullstr = '-999') => 2 1
		SELECT count(b), count(c) FROM read_csv('n1.csv', nullstr = 'NA') => 1 1
		FROM read_csv('n1.csv', nullstr = 'NA') => warning: allow_quoted_nulls
		SELECT count(b), count(c) FROM read_csv('n1.csv', nullstr = 'NA', allow_quoted_nulls = false) => 2 1
		SELECT count(b), count(c) FROM read_csv('n1.csv', nullstr = ['', 'NA', 'x']) => 0 0
		SELECT count(b), count(c) FROM read_csv('n1.csv', nullstr = ['', 'NA x']) => 1 2
		SELECT count(b) FROM read_csv('n1.csv', allow_quoted_nulls = true) => 1
		SELECT count(b), count(c) FROM read_csv('n?.csv', force_not_null = ['c']) => 2 4
		SELECT count(y) FROM read_csv('n1.csv', names = ['x', 'y'], force_not_null = ['y']) => 3
		FROM read_csv('n1.csv', force_not_null = ['z']) => error: no column z
		SELECT count(s) FROM read_csv('large.csv', nullstr = ['tbd', 'void']) => 0
		SELECT count(s) FROM read_csv('large.csv', force_not_null = ['s']) => 18000
		CREATE TABLE t (id INT, p TEXT, q TEXT)
		COPY t FROM 'n1.csv' (FORCE_NOT_NULL (p), NULL ('NA', 'x'))
		COPY t FROM 'n1.csv' (FORCE_NOT_NULL *, HEADER)
		SELECT count(p), count(q) FROM t => 6 3
		COPY t TO 'out.csv' (NULL 'NA')
		SELECT count(*) FROM (FROM t EXCEPT ALL FROM read_csv('out.csv', null = 'NA')) => 0`)
}

func TestOptionsForCSV(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"long.csv":    "a,b\n1,2\n3,4,5\n6,7\n",
		"stray.csv":   "a,b\n1,\"x\n2,y\n",
		"cut.csv":     "a,b,c\n1,2,x\n3,4,y\n5,6",
		"cut2.csv":    "c,b,a\nx,1,2\ny,3,4\nz,5",
		"names.csv":   "id,name\n1,Ann,5\n2,Bob,6\n",
		"comment.csv": "a,b\n1,x#c\n#z\n2,\"y#z\"#k\n  # q\n",
		"types.csv":   "i,f,d,b\n1,1.50,2024-01-05,true\n",
		"groups.csv":  "a;b\n1,000;1,234.5\n2;3\n",
		"late.csv":    "a;b\n" + strings.Repeat("1,000;1\n", 10_000) + "0.5;x\n",
		"app.log":     "<1> a, \"b\n\"c\";d\n\nTotal\n",
	}), `
		FROM read_csv('long.csv', strict_mode = true) => error: 3 fields instead of 2
		FROM read_csv('long.csv', strict_mode = true, ignore_errors = true) => 1 2; 6 7
		FROM read_csv('long.csv', strict_mode = false, ignore_errors = true) => 1 2; 3 4; 6 7
		FROM read_csv('stray.csv', strict_mode = true) => error: does not enclose
		FROM read_csv('stray.csv', strict_mode = true, nullstr = 'z') => error: does not enclose
		FROM read_csv('long.csv', max_line_size = 4) => error: limit of 4 bytes
		SELECT count(*) FROM read_csv('long.csv', parallel = false, new_line = '\n', compression = 'none') => 3
		FROM 'cut.csv' => warning: line 4: the file ends in the middle of a row
		FROM 'cut*.csv' => warning: of cut2.csv: too few fields
		SELECT name FROM read_csv('names.csv', null_padding = true) => Ann; Bob
		FROM read_csv('comment.csv', comment = '#') => 1 x; 2 y#z
		SELECT typeof(COLUMNS(*)) FROM read_csv('types.csv', types = ['DOUBLE', 'TEXT']) => DOUBLE VARCHAR DATE BOOLEAN
		FROM read_csv('long.csv', types = ['INT', 'INT', 'INT']) => error: 3 types for 2 columns
		FROM read_csv('long.csv', types = ['INT, b INT']) => error: unknown type
		CREATE VIEW v AS FROM read_csv('types.csv', auto_type_candidates = ['DOUBLE', 'TIMESTAMP'])
		SELECT typeof(COLUMNS(*)) FROM v => DOUBLE DOUBLE TIMESTAMP VARCHAR
		SELECT typeof(i), f, typeof(d) FROM read_csv('types.csv', auto_type_candidates = ['BIGINT']) => BIGINT 1.50 VARCHAR
		SELECT a, b, typeof(a) FROM read_csv('groups.csv', thousands = ',') LIMIT 1 => 1000 1234.5 BIGINT
		SELECT min(a), count(b) FROM read_csv('late.csv', thousands = ',', totals = 'keep') => 0.5 10001
		SELECT length(c0) FROM read_csv('app.log', delim = '', quote = '', header = false) WHERE c0 > '' => 9; 5; 5
		SELECT count(*) FROM read_csv('none*.csv', allow_empty = true) => 0
		FROM read_csv('long.csv', file_row_number = true) => error: for Parquet
		FROM read_csv('long.csv', records = false) => error: for JSON
		LOAD 'long.csv' INTO t WITH (auto_type_candidates = ['INT']) => error: only a query`)
}

func TestOptionsForJSON(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"a1.json":     `{"a":1,"o":{"p":{"q":1},"r":2}}` + "\n" + `{"a":"1","o":null}` + "\n",
		"a2.json":     "[\n{\"a\":\n\"]\"}]",
		"values.json": "[1, 2,\n null]",
		"lists.json":  "[1, 2]\n[3\n[4]",
		"large.json":  "[" + strings.Repeat(`{"a": 1},`, 40_000) + `{"a": 2}]`,
	}), `
		SELECT a::TEXT, typeof(o) FROM read_json('a?.json', maximum_depth = 1) => 1 JSON; "1" JSON; "]" JSON
		SELECT typeof(o), o.p->>'q' FROM read_json('a1.json', maximum_depth = 2) LIMIT 1 => STRUCT(p JSON, r JSON) 1
		SELECT typeof(json) FROM read_json('a2.json', maximum_depth = 0) => JSON
		SELECT o.p.q FROM read_json('a1.json', maximum_depth = -1, maximum_object_size = 10, records = true) LIMIT 1 => 1
		SELECT typeof(o.p), o.p['q'] FROM read_json('a1.json', map_inference_threshold = 1) LIMIT 1 => MAP(VARCHAR, BIGINT) 1
		SELECT json.o.r FROM read_json('a1.json', records = false) LIMIT 1 => 2
		SELECT sum(x), count(*) FROM read_json('values.json', records = false, columns = {x: 'INT'}) => 3 3
		SELECT json[1] FROM read_json('lists.json', records = 'false') => 1; 4
		FROM read_json('lists.json', records = false) => warning: 1 row dropped
		SELECT sum(json.a) FROM read_json('large.json', records = false) => 40002
		SELECT json->>'a' FROM read_json_objects('a?.json') => 1; 1; ]
		SELECT count(*) FROM read_ndjson_objects('a1.json') => 2
		FROM read_json('a1.json', field_appearance_threshold = 0.5) => warning: no effect
		FROM read_json('a1.json', convert_strings_to_integers = true) => error: not supported
		CREATE TABLE t (a TEXT)
		COPY t FROM 'a2.json' (FORMAT json, ARRAY true)
		FROM t => ]`)
}

func TestOptionsForParquetAndPartitions(t *testing.T) {
	Expect(t, amongFiles(t, nil), `
		CREATE TABLE t AS SELECT i, i % 2 AS y, '2024-01-05' AS d, encode('é') AS b, {'n': i, 'b': b} AS s FROM range(6) r(i)
		COPY t TO 'one.parquet' (ROW_GROUP_SIZE 2)
		COPY t TO 'p' (FORMAT parquet, PARTITION_BY (y, d))
		COPY t TO 'c' (FORMAT csv, PARTITION_BY (y, d))
		SELECT typeof(b) FROM 'one.parquet' LIMIT 1 => BLOB
		SELECT b, typeof(b), s.b FROM read_parquet('one.parquet', binary_as_string = true) LIMIT 1 => é VARCHAR é
		SELECT s.n FROM read_parquet('one.parquet', file_row_number = true) WHERE file_row_number = 4 => 4
		SELECT file_row_number FROM read_parquet('p', file_row_number = true) WHERE s.n > 2 ORDER BY i => 1; 2; 2
		SELECT typeof(y), typeof(d) FROM read_parquet('p', hive_types = {'y': VARCHAR, d: 'DATE'}) LIMIT 1 => VARCHAR DATE
		SELECT sum(i) FROM read_csv('c', hive_types = {y: SMALLINT, d: DATE}) WHERE y = 1 AND month(d) = 1 => 9
		SELECT typeof(y) FROM read_csv('c', hive_types_autocast = false) LIMIT 1 => VARCHAR
		SELECT typeof(y) FROM read_parquet('p', hive_types_autocast = 0, can_have_nan = true) LIMIT 1 => VARCHAR
		FROM read_parquet('p', hive_types = {i: INT}) => error: no directory gives the column i
		FROM read_parquet('p', encryption_config = {footer_key: 'k'}) => error: encryption_config is not supported
		COPY t FROM 'one.parquet' (ENCRYPTION_CONFIG {footer_key: 'k'}) => error: encryption_config is not supported
		LOAD 'one.parquet' INTO u WITH (file_row_number = true)
		SELECT sum(file_row_number) FROM u => 15
		FROM sniff_csv('one.parquet') => error: takes a CSV`)
}

func TestSniffCSV(t *testing.T) {
	files := map[string]string{
		"title.csv": "A report\r\n\r\nid;it's;day\r\n3000000000;\"a\"\"b\";25/01/2024\r\n2;void;01/02/2024\r\n",
		"bare.tsv":  "1\t0.1\ttrue\t2024-01-05 10:00:00\n2\t1e300\tfalse\t2024-01-05 10:00:00.5\n",
		"slash.csv": "id,\"na\nme\"\n1,\"say \\\"hi\\\", ok\"\n2,\"b\"\n",
		"wide.csv":  strings.Repeat("1,", 200) + "2\n" + strings.Repeat("3,", 200) + "4\n",
	}
	e := amongFiles(t, files)
	for name := range files {
		for _, options := range []string{"", ", nullstr = ['void'], sample_size = -1, names = ['k'], types = ['TEXT']"} {
			call := "('" + name + "'" + options + ")"
			rows, err := e.Query(t.Context(), "SELECT Prompt FROM sniff_csv"+call)
			if err != nil {
				t.Fatal(err)
			}
			for row := range rows.All() {
				if _, err := e.Exec(t.Context(), "CREATE OR REPLACE TABLE t AS "+row[0].Str); err != nil {
					t.Fatal(err)
				}
			}
			rows.Close()
			Expect(t, e, "SELECT count(*), (SELECT count(*) FROM t) FROM (FROM t INTERSECT FROM read_csv"+call+") => 2 2")
		}
	}
	Expect(t, e, `
		SELECT Delimiter, Quote, Escape, NewLineDelimiter, Comment FROM sniff_csv('title.csv') => ; " " \r\n (empty)
		SELECT SkipRows, HasHeader, Columns[1].type, DateFormat FROM sniff_csv('title.csv') => 2 true BIGINT %d/%m/%Y
		SELECT UserArguments FROM sniff_csv('bare.tsv', skip = 1, header = false) => header=false, skip=1
		CREATE MACRO sniff_csv(x) AS TABLE SELECT x
		FROM sniff_csv('mine') => mine`)
}
