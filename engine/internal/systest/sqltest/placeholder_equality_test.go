package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestEqualityFindsTextsAmongDates(t *testing.T) {
	const rows = "k,paid,seen,born\n1,2023-05-01,2023-05-01 08:00:00,1990-01-01\n2,unknown,-,1991-01-01\n" +
		"4,2023-05-03,2023-05-03 08:00:00,1992-01-01\n8,0000-00-00,,1993-01-01\n16,,,1994-01-01\n"
	file := "'" + WriteFile(t, "a.csv", rows) + "'"
	for _, dialect := range []string{"standard", "duckdb", "postgres", "mysql"} {
		e := OpenEngine(t, Options{})
		RunAll(t, e, "LOAD "+file+" INTO t", "SET dialect = "+dialect)
		script := `SELECT k FROM @ WHERE paid = 'unknown' => 2
			SELECT k FROM @ x WHERE '-' = x.seen => 2
			SELECT SUM(k)::INT FROM @ WHERE paid <> 'unknown' => 13
			SELECT SUM(k)::INT FROM @ WHERE paid IS DISTINCT FROM 'unknown' => 29
			SELECT SUM(k)::INT FROM @ WHERE paid IN ('unknown', '0000-00-00', '2023-5-1') => 11
			SELECT SUM(k)::INT FROM @ WHERE paid NOT IN ('unknown', '0000-00-00') => 5
			SELECT SUM(k)::INT FROM @ WHERE NULLIF(paid, 'unknown') = '0000-00-00' => 8
			SELECT SUM(CASE paid WHEN 'unknown' THEN k END)::INT FROM @ => 2
			SELECT k FROM (SELECT k, paid AS p FROM @) s WHERE (p, k) = ('unknown', 2) => 2`
		if dialect == "duckdb" || dialect == "postgres" {
			script += `
			SELECT k FROM @ WHERE born = '1990-13-01' => error: is not a DATE
			SELECT k FROM @ WHERE paid < 'unknown' => error: is not a DATE
			SELECT k FROM @ WHERE CAST(seen AS DATE) = '-' => error: is not a DATE`
		}
		for _, from := range []string{file, "t"} {
			Expect(t, e, strings.ReplaceAll(script, "@", from))
			if got := Text(t, e, "SELECT k FROM "+from+" WHERE paid = $1", false, "unknown"); got != "k INT\n2\n" {
				t.Errorf("%s, with a parameter: %s", dialect, got)
			}
		}
		Expect(t, e, `UPDATE t SET paid = NULL WHERE paid = 'unknown'
			DELETE FROM t WHERE paid = '0000-00-00'
			SELECT SUM(k)::INT, COUNT(CAST(paid AS TEXT)) FROM t => 23 2`)
	}
}

func TestAPlaceholderCanBeSoughtWhenNoneIsLeft(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	file := WriteFile(t, "a.csv", "k,due\n1,2023-05-01\n2,n/a\n3,2023-05-02\n")
	const clean = "UPDATE t SET due = NULL WHERE due = 'n/a'"
	RunAll(t, e, "LOAD '"+file+"' INTO t", "CREATE VIEW v AS FROM t WHERE due <> 'n/a'", clean, "VACUUM t", clean)
	Expect(t, e, `SELECT COUNT(*) FROM v => 2
		SELECT COUNT(*) FROM v WHERE due = 'n/a' => 0`)
}
