package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAColumnOfAQueryWarnsWhenItWidens(t *testing.T) {
	file := WriteFile(t, "f.csv", "n\n300\n")
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		e := OpenEngine(t, Options{Dialect: dialect, Strict: true})
		RunAll(t, e, "CREATE TABLE t (n TINYINT, l TINYINT[])", "INSERT INTO t SELECT 1, '[1]' FROM range(5000)")
		for _, options := range []string{"", "WITH (strict = true)"} {
			for _, write := range []string{
				"INSERT INTO u (n) VALUES (300)", "INSERT INTO u (n) SELECT n + 299 FROM t", "UPDATE u SET n = 300",
				"INSERT INTO u (n) FROM '" + file + "'", "INSERT INTO u (l) VALUES ('[300]')",
			} {
				RunAll(t, e, "CREATE OR REPLACE TABLE u "+options+" AS FROM t")
				expectWarning(t, e, "INSERT INTO u VALUES (127, '[127]')", "")
				expectWarning(t, e, write, "now BIGINT")
				expectWarning(t, e, write, "")
				shown := Text(t, e, "SHOW CREATE TABLE u", false)
				showsWidths := dialect != "standard" || options != ""
				if showsWidths && strings.Count(shown, "TINYINT") != 1 {
					t.Errorf("%s, %s: the table shows %s", dialect, write, shown)
				}
			}
		}
		Expect(t, e, strings.ReplaceAll(`
			CREATE TABLE lenient AS SELECT n FROM t
			COPY lenient FROM '@' => warning: now BIGINT
			CREATE TABLE checked WITH (strict = true) AS SELECT n FROM t
			COPY checked FROM '@' => error: does not fit the type TINYINT
			INSERT INTO checked VALUES (300)
			COPY checked FROM '@'
			ALTER TABLE u ALTER COLUMN n TYPE TINYINT
			INSERT INTO u (n) VALUES (300) => error: does not fit`, "@", file))
	}
}

func TestAColumnOfAQueryReadsTheTextsThatItsOriginalReads(t *testing.T) {
	e := amongFiles(t, map[string]string{"f.csv": "m,s,l\n{a=1},{'a': 1},[a]\n"})
	RunAll(t, e, "CREATE TABLE t (m MAP(TEXT, INT), s STRUCT(a INT), l TEXT[])")
	for _, options := range []string{"", "WITH (strict = true)"} {
		for _, write := range []string{
			"INSERT INTO u VALUES ('{a=1}', '{''a'': 1}', '[a]')", "COPY u FROM 'f.csv'", "INSERT INTO u FROM 'f.csv'",
			"INSERT INTO u SELECT m, s || repeat(' ', (random() > 2)::INT), l FROM 'f.csv'",
		} {
			RunAll(t, e, "CREATE OR REPLACE TABLE u "+options+" AS FROM t")
			expectWarning(t, e, write, "")
			Expect(t, e, "SELECT m['a'], s.a, l[1] FROM u /* "+write+" */ => 1 1 a")
		}
		Expect(t, e, `
			UPDATE u SET m = '{b=2}', s = '{"a": 2, "more": 3}'
			SELECT m['b'], s.more FROM u => 2 3
			INSERT INTO u (s) VALUES ('{a') => warning: cannot read`)
	}
}
