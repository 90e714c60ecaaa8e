package pgwire_test

import (
	"bytes"
	"math/big"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// wantTexts compares the texts of the rows of the last statement: a|b c|d.
func wantTexts(t *testing.T, c *pgx.Conn, query, want string) {
	t.Helper()
	results, err := c.PgConn().Exec(t.Context(), query).ReadAll()
	if err != nil {
		t.Errorf("%s: %v", query, err)
		return
	}
	var rows []string
	for _, row := range results[len(results)-1].Rows {
		rows = append(rows, string(bytes.Join(row, []byte("|"))))
	}
	if got := strings.Join(rows, " "); got != want {
		t.Errorf("%s\ngot  %s\nwant %s", query, got, want)
	}
}

// The answers are those of PostgreSQL 15.
func TestEachNumericKeepsItsScale(t *testing.T) {
	for name, last := range map[string]string{"leaf": "7", "digits": "12345678901234567.890"} {
		t.Run(name, func(t *testing.T) {
			c := strictNode(t).connect(t, "", "CREATE TABLE t (id int PRIMARY KEY, x numeric DEFAULT 0.00)",
				"INSERT INTO t VALUES (1, 0.10), (2, '-1.500'), (3, DEFAULT), (4, NULL), (5, "+last+")",
				"CREATE VIEW v AS SELECT * FROM t WHERE id < 5")
			for _, q := range [][2]string{
				{"SELECT * FROM t", "1|0.10 2|-1.500 3|0.00 4| 5|" + last},
				{"SELECT x, x::text, -x, x + 1.0, x * 2.0, x * x FROM v WHERE x <> 0 ORDER BY 1 LIMIT 2", "-1.500|-1.500|1.500|-0.500|-3.0000|2.250000 0.10|0.10|-0.10|1.10|0.200|0.0100"},
				{"SELECT sum(x), min(x), max(x), sum(x) FILTER (WHERE id = 1) FROM v", "-1.400|-1.500|0.10|0.10"},
				{"SELECT (x + 1)::text, count(*) FROM v WHERE x = 0.1 GROUP BY x + 1", "1.10|1"},
				{"SELECT coalesce(x, 1.0), CASE WHEN id = 3 THEN x ELSE 2 END FROM v WHERE id > 2 ORDER BY id", "0.00|0.00 1.0|2"},
				{"SELECT a.x, b.x FROM v a LEFT JOIN v b ON b.id = a.id + 2 AND b.x < a.x WHERE a.id < 3 ORDER BY a.id", "0.10|0.00 -1.500|"},
				{"SELECT x, sum(x) OVER (ORDER BY id) FROM v WHERE id < 3 ORDER BY id", "0.10|0.10 -1.500|-1.400"},
				{"WITH w AS (SELECT x FROM v WHERE id = 1) SELECT x FROM w WHERE x IN (SELECT x FROM w) UNION SELECT x * 10 FROM w ORDER BY 1", "0.10 1.00"},
				{"SELECT x FROM v a WHERE EXISTS (SELECT FROM v WHERE x < a.x) ORDER BY x", "0.00 0.10"},
				{"SELECT count(*) FROM v a, LATERAL (SELECT x FROM v WHERE x < a.x LIMIT 1) b WHERE b.x::text <> ''", "2"},
				{"SELECT x, unnest(ARRAY[1, 2]) FROM v WHERE id = 1", "0.10|1 0.10|2"},
				{"BEGIN; DECLARE c CURSOR FOR SELECT x FROM v ORDER BY id; FETCH c; FETCH c", "-1.500"},
				{"COMMIT; UPDATE t SET id = 0 WHERE id = 1 RETURNING x", "0.10"},
				{"INSERT INTO t VALUES (0, 0.900) ON CONFLICT (id) DO UPDATE SET x = t.x + excluded.x RETURNING x", "1.000"},
				{"CREATE TABLE u AS SELECT x FROM v; INSERT INTO u SELECT x + 5 FROM v WHERE id = 3; SELECT x FROM u ORDER BY x", "-1.500 0.00 1.000 5.00 "},
			} {
				wantTexts(t, c, q[0], q[1])
			}
		})
	}
}

func TestNumericsOfParametersAndCopyKeepTheirScales(t *testing.T) {
	c := strictNode(t).connect(t, "", "CREATE TABLE t (x numeric UNIQUE, f float8, d numeric(5, 1), i int)")
	hundredths := func(n int64) pgtype.Numeric { return pgtype.Numeric{Int: big.NewInt(n), Exp: -2, Valid: true} }
	_, err := c.Exec(t.Context(), "INSERT INTO t VALUES ($1::numeric, $1, $1, $1)", hundredths(100))
	must(t, err)
	_, err = c.Exec(t.Context(), "INSERT INTO t (x) VALUES ($1), ($2)", hundredths(200), "2.50")
	must(t, err)
	_, err = c.CopyFrom(t.Context(), pgx.Identifier{"t"}, []string{"x"}, pgx.CopyFromRows([][]any{{hundredths(300)}}))
	must(t, err)
	_, err = c.PgConn().CopyFrom(t.Context(), strings.NewReader("4.0\n+5.000e1\n-0.0\n"), "COPY t (x) FROM STDIN")
	must(t, err)
	var out strings.Builder
	_, err = c.PgConn().CopyTo(t.Context(), &out, "COPY t (x) TO STDOUT")
	if want := "1.00\n2.00\n2.50\n3.00\n4.0\n50.00\n0.0\n"; err != nil || out.String() != want {
		t.Errorf("COPY gave %q, %v", out.String(), err)
	}
	wantTexts(t, c, "SELECT * FROM t WHERE x = 1", "1.00|1|1.0|1")
	for _, twice := range []string{"(2.5)", "(2)", "(0)", "(8.0), (8.00)"} {
		if _, err := c.Exec(t.Context(), "INSERT INTO t (x) VALUES "+twice); err == nil || !strings.Contains(err.Error(), "23505") {
			t.Errorf("the key took %s: %v", twice, err)
		}
	}
	wantTexts(t, c, "INSERT INTO t (x) VALUES (12345678901234567.10), (12345678901234567.20), (4) ON CONFLICT DO NOTHING RETURNING x", "12345678901234567.10 12345678901234567.20")
	wantTexts(t, c, "INSERT INTO t (x) VALUES (12345678901234567.30) RETURNING x", "12345678901234567.30")
}
