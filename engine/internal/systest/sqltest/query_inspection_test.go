package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestInspectionsAreSubqueries(t *testing.T) {
	t.Chdir(t.TempDir())
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE t (id INT PRIMARY KEY, d DECIMAL(5,2) DEFAULT 1)
		INSERT INTO t VALUES (1, 1.5), (2, NULL), (3, 2)
		FROM (DESCRIBE t) => id INTEGER NO PRI NULL NULL; d DECIMAL(5,2) YES NULL 1 NULL
		SELECT column_name, min, q50, count FROM (SUMMARIZE t) => id 1 2 3; d 1.50 1.75 3
		SELECT max(null_percentage), sum(id) FROM (SUMMARIZE FROM t), t => 33.33 12
		WITH c AS (SELECT 1 AS a), d AS (DESCRIBE c) SELECT column_name FROM d => a
		SELECT (SHOW dialect), EXISTS (SHOW TABLES LIKE 'x') => duckdb false
		SELECT name, "table" FROM (SHOW ALL TABLES) => t t
		SELECT count(*) FROM (SHOW CREATE TABLE t) => 1
		COPY (DESCRIBE t) TO 'd.csv'
		SELECT count(*) FROM (DESCRIBE 'd.csv') => 6
		SELECT max(count) FROM (SUMMARIZE 'd.csv') => 2
		CREATE TABLE s AS SUMMARIZE t
		CREATE VIEW v AS SELECT * FROM (DESCRIBE t)
		ALTER TABLE t ADD x DATE
		SELECT count(*) FROM v => 3
		CREATE OR REPLACE VIEW v AS FROM (DESCRIBE v) => error: itself
		CREATE OR REPLACE VIEW v AS FROM (SHOW CREATE VIEW v) => error: cannot contain
		FROM (DESCRIBE nothing) => error: unknown table
		CREATE TABLE w (show BOOL, describe INT)
		INSERT INTO w (show, describe) VALUES (true, 1)
		SELECT (show), (show AND show), (describe IS NULL), (describe + 1) FROM w => true true false 2
		COPY (SELECT 1.5 AS a, ['x'] AS l) TO 'p.parquet'
		SELECT name, converted_type, scale FROM parquet_schema('p.parquet') WHERE column_id = 1 => a DECIMAL 1
		SELECT name, duckdb_type FROM parquet_schema('p.parquet') OFFSET 3 => list VARCHAR[]; element VARCHAR
		SELECT count(file_offset), count(bloom_filter_offset) FROM parquet_metadata('p.parquet') => 2 0`)
}

func TestInspectionsAreNeverStale(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 4})
	RunAll(t, e, "CREATE TABLE t (n INT)")
	for i := 1; i <= 4; i++ {
		Expect(t, e, fmt.Sprintf(`
			CREATE TABLE u%d (n INT)
			INSERT INTO t VALUES (%[1]d)
			SET threads = %[1]d
			SELECT count(*) FROM (SHOW TABLES LIKE 'u_') => %[1]d
			SELECT max FROM (SUMMARIZE t) => %[1]d
			SELECT value FROM duckdb_settings() WHERE name = 'threads' => %[1]d`, i))
	}
}

func TestInspectionsObeyPrivileges(t *testing.T) {
	e := OpenEngine(t, Options{})
	if ErrorOf(e.Query(ReadOnly(t.Context()), "FROM (SHOW QUERIES)")) == nil {
		t.Error("a statement that may only read tables has seen the others")
	}
	Expect(t, e, `
		CREATE TABLE t AS SELECT 1 AS n
		CREATE ROLE ann
		SET ROLE ann
		FROM (SUMMARIZE t) => error: permission denied
		FROM (SHOW CREATE TABLE t), t => error: permission denied
		FROM (SHOW REPLICAS) => error: superuser
		FROM parquet_schema('p.parquet') => error: superuser
		SELECT rows FROM (SHOW TABLES LIKE 't') => NULL`)
}

func TestAViewCanSummarizeTheCatalogueThatDescribesIt(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Dialect: "postgres", Strict: true}), `
		CREATE VIEW v AS FROM (SUMMARIZE SELECT atttypid FROM pg_attribute)
		SELECT column_name FROM v => atttypid`)
}

func TestDescribeInFromEstimatesALargeFile(t *testing.T) {
	row := `{"n":1,"s":"` + strings.Repeat("x", 1000) + "\"}\n"
	Expect(t, amongFiles(t, map[string]string{"t.jsonl": strings.Repeat(row, 17_000) + `{"n":1,"late":2}`}), `
		FROM (DESCRIBE 't.jsonl') => warning: estimated from its first
		SELECT column_name FROM (DESCRIBE SELECT * FROM read_json('t.jsonl')) => n; s
		SELECT sum(n) FROM (DESCRIBE 't.jsonl') d, 't.jsonl' WHERE column_name = 'n' => 17001
		SELECT column_type FROM (DESCRIBE SELECT late FROM 't.jsonl') => BIGINT`)
}
