package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestCatalogueListsDamagedTables(t *testing.T) {
	dir := t.TempDir()
	damagedTables(t, dir)
	e := OpenEngine(t, Options{Dir: dir})
	RowsOf(t, e, "SET dialect = 'postgres'")
	rows := RowsOf(t, e, "SELECT relname, count(attname) FROM pg_class LEFT JOIN pg_attribute ON attrelid = oid WHERE relname ~ '^(cut|whole)$' GROUP BY 1 ORDER BY 1")
	if got := fmt.Sprint(rows); got != "[[cut 0] [whole 2]]" {
		t.Errorf("tables and their numbers of columns: %s", got)
	}
}

func TestCatalogueFollowsChanges(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "SET dialect = 'postgres'")
	for _, step := range [][2]string{
		{"CREATE TABLE t (a int)", "t.a integer"},
		{"CREATE VIEW v AS SELECT a FROM t", "t.a integer,v.a bigint"},
		{"ALTER TABLE t ADD b date", "t.a integer,t.b date,v.a bigint"},
		{"CREATE OR REPLACE TABLE t AS SELECT TIME '10:00:00' AS a", "t.a time without time zone,v.a time without time zone"},
		{"DROP VIEW v", "t.a time without time zone"},
	} {
		RowsOf(t, e, step[0])
		got := RowsOf(t, e, "SELECT string_agg(table_name || '.' || column_name || ' ' || data_type, ',' ORDER BY table_name, column_name) FROM information_schema.columns")
		if got[0][0].String() != step[1] {
			t.Errorf("after %s: %s, want %s", step[0], got[0][0], step[1])
		}
	}
}

// A virtual table behind a LIMIT is never narrowed.
func TestNarrowedCatalogueHasTheSameRows(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, stmt := range []string{"SET dialect = 'postgres'", "CREATE TABLE t (a int PRIMARY KEY, b int UNIQUE)", "CREATE TABLE u (a int UNIQUE)", "CREATE TABLE w (a int)"} {
		RowsOf(t, e, stmt)
	}
	r := NewRand(1)
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	owner := func() string { return pick("c.oid", "c.reltoastrelid", "a.attrelid", "i.indrelid", "i.indexrelid") }
	cond := func() string {
		return pick(owner()+" = "+owner(), owner()+pick(" = ", " != ")+pick("'t'", "'u'", "'t_pkey'", "0")+"::regclass", owner()+" IS NULL", "true",
			"c.relname IN ('w', "+pick("'t'", "'u_a_key'", "NULL")+")", "c.relname ~ '^(t)$'",
			pick("", "NOT ")+"EXISTS (SELECT 1 FROM <pg_inherits> h WHERE h.inhrelid = "+owner()+")",
			pick("", "NOT ")+"EXISTS (SELECT 1 FROM <pg_constraint> k WHERE k.conindid = "+owner()+")")
	}
	for range testsize.Of(10, 60, 60) {
		join := func() string { return pick(" JOIN ", " LEFT JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN ") }
		q := "SELECT count(*), count(c.oid), count(a.attname), count(i.indrelid) FROM <pg_class> c" + join() + "<pg_attribute> a ON a.attrelid = c.oid" +
			pick("", " AND c.relname = 'u'", " AND a.attrelid = 't'::regclass") + join() + "<pg_index> i ON i.indrelid = " + pick("c.oid", "a.attrelid") +
			" WHERE " + cond() + " AND " + cond()
		got := Text(t, e, strings.NewReplacer("<", "", ">", "").Replace(q), false)
		want := Text(t, e, strings.NewReplacer("<", "(SELECT * FROM ", ">", " LIMIT 999)").Replace(q), false)
		if got != want || strings.Contains(got, "error") {
			t.Fatalf("%s:\n%swant\n%s", q, got, want)
		}
	}
}
