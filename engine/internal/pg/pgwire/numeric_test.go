package pgwire_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

func numeric(t *testing.T, digits string) (n pgtype.Numeric) {
	must(t, n.Scan(digits))
	return n
}

func TestNumericHasAllDigitsBothWays(t *testing.T) {
	const wide = "12345678901234567890.12"
	c := newNode(t).connect(t, "", "CREATE TABLE t (id int, x numeric(30, 3), key numeric(20, 0), free numeric)")
	_, err := c.Exec(t.Context(), "INSERT INTO t VALUES (1, $1, 18446744073709551614, $2)", numeric(t, wide), numeric(t, wide))
	must(t, err)
	_, err = c.PgConn().CopyFrom(t.Context(), strings.NewReader("2\t12345678901234567890.13\t7\t0.1\n"), "COPY t FROM STDIN")
	must(t, err)
	row := []any{3, numeric(t, "12345678901234567890.14"), numeric(t, "18446744073709551613"), numeric(t, "0.2")}
	_, err = c.CopyFrom(t.Context(), pgx.Identifier{"t"}, []string{"id", "x", "key", "free"}, pgx.CopyFromRows([][]any{row}))
	must(t, err)
	for _, q := range []struct{ query, arg, want string }{
		{"SELECT x FROM t WHERE x = $1", wide, wide + "0"},
		{"SELECT x FROM t WHERE x > $1 ORDER BY x", wide, "12345678901234567890.130"},
		{"SELECT key FROM t WHERE x = $1", wide, "18446744073709551614"},
		{"SELECT key FROM t WHERE x = $1", "12345678901234567890.14", "18446744073709551613"},
		{"SELECT free + $1 FROM t WHERE id = 1", "0.01", "12345678901234567890.13"},
		{"SELECT free + $1 FROM t WHERE id = 2", "0.2", "0.3"},
		{"SELECT 4.35::numeric(5, 2) * $1", "3", "13.05"},
		{"SELECT -$1::numeric", wide, "-" + wide},
	} {
		for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeExec} { // binary and text
			var got pgtype.Numeric
			must(t, c.QueryRow(t.Context(), q.query, mode, numeric(t, q.arg)).Scan(&got))
			if text, _ := got.Value(); text != q.want {
				t.Errorf("%s with %s, as %v: got %v, want %s", q.query, q.arg, mode, text, q.want)
			}
		}
	}
}
