package sqltest

import (
	"os"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestAClientSendsTheFilesOfItsQuery(t *testing.T) {
	t.Chdir(t.TempDir())
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	c := ServeTo(t, e, remote.ServeOptions{})
	Expect(t, c, `
		COPY (FROM range(3) r(n)) TO 'a.csv.gz'
		COPY 'a.csv.gz' TO 'a.parquet'
		COPY (SELECT n, n % 2 AS p FROM 'a.parquet') TO 'parts' (FORMAT csv, PARTITION_BY (p))
		SELECT SUM(n), SUM(p) FROM 'parts' => 3 1
		SELECT filename FROM read_csv('parts/*/*.csv', filename = true) WHERE p = 1 => parts/p=1/data_0.csv
		SELECT COUNT(*) FROM read_csv(['a.csv.gz', 'a.csv.gz'], header = false) => 8
		SELECT file_name FROM parquet_metadata('a.parquet') => a.parquet
		SELECT filename FROM read_text('a.csv.gz') => a.csv.gz
		DESCRIBE 'a.parquet'
		SUMMARIZE FROM 'a.csv.gz'
		SELECT nothing FROM 'a.csv.gz' => error: unknown column
		SELECT COUNT(*) FROM read_csv('nope*.csv', allow_empty = true) => 0
		FROM 'nope*.csv' => error: there is no such file
		FROM 'missing.csv' => error: no such file
		FROM read_csv('a.csv.gz', from_node = true) => error: reads none of its files`)
	WaitFor(t, func() bool { return Core(e).Session().TempSpace().Used()+Core(e).Memory.Used() == 0 })
	RunAll(t, e, "CREATE VIEW v AS FROM 'a.parquet'", "CREATE MACRO m() AS TABLE FROM 'a.parquet'")
	Expect(t, c, `
		FROM 'a.parquet', v => error: has not sent this file
		FROM m() => error: has not sent this file
		CREATE VIEW w AS FROM 'a.parquet' => error: has not sent this file`)
	if ErrorOf(c.Query(ReadOnly(t.Context()), "FROM 'a.parquet'")) == nil {
		t.Error("a read-only statement has read a file")
	}

	nodes := OpenNodes(t, 2, 1, Options{})
	ForcePlans(nodes)
	c = ServeTo(t, nodes[0], remote.ServeOptions{})
	RowsOf(t, c, "CREATE TABLE t AS FROM ?", "a.parquet")
	tx, err := c.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	Expect(t, tx, "INSERT INTO t SELECT n FROM 'a.csv.gz'\nCOMMIT")
	Expect(t, c, "SELECT SUM(n) FROM t JOIN 'parts' USING (n) => 6")
}

func TestTildeIsTheHomeOfWhoWritesIt(t *testing.T) {
	t.Chdir(t.TempDir())
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	e := OpenEngine(t, Options{})
	c := ServeTo(t, e, remote.ServeOptions{Files: []string{home}})
	for _, q := range []Querier{e, c} {
		Expect(t, q, `
			COPY (SELECT 4 AS n) TO '~/a.csv'
			LOAD '~/a.csv' INTO t
			COPY t FROM '~/a.csv'
			BACKUP INTO '~/place'
			VERIFY BACKUP '~/place'
			RESTORE TABLE t FROM '~/place' REPLACE
			SELECT COUNT(*) FROM t, '~/a.csv', read_csv(['~/*.csv', '~']) r, read_text('~/a.csv') => 4
			DROP TABLE t`)
	}
	Expect(t, e, "BACKUP TO '~/copy'\nATTACH '~/copy'")
	Expect(t, c, `
		FROM read_csv('a.csv', from_node = true) => 4
		FROM read_csv('~/a.csv', from_node = true) => error: no such file
		LOAD '~/a.csv' INTO t WITH (from_node = true) => error: no such file`)
	if err := os.Mkdir("~", 0o777); err != nil {
		t.Fatal(err)
	}
	Expect(t, e, "COPY (SELECT 5 AS n) TO '~/a.csv'\nFROM '~/a.csv' a, './~/a.csv' b => 5 5")
}
