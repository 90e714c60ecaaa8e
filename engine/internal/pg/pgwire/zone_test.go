package pgwire_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestTheZoneOfALoginHoldsForParametersResultsAndCopy(t *testing.T) {
	c, err := pgconn.Connect(t.Context(), strictNode(t).url("")+"&TimeZone=America/Denver")
	must(t, err)
	defer c.Close(t.Context())
	run := func(text, want string, params ...[]byte) {
		t.Helper()
		r := c.ExecParams(t.Context(), text, params, nil, nil, nil).Read()
		must(t, r.Err)
		if want != "" && string(r.Rows[0][0]) != want {
			t.Errorf("%s gives %s, want %s", text, r.Rows, want)
		}
	}
	run("CREATE TABLE t (z timestamptz, s timestamp)", "")
	run("INSERT INTO t VALUES ($1, $2)", "", []byte("2024-01-01 10:00:00"), []byte("2024-01-01 10:00:00+05"))
	_, err = c.CopyFrom(t.Context(), strings.NewReader("2024-07-01 10:00:00\t2024-07-01 10:00:00\n"), "COPY t FROM STDIN")
	must(t, err)
	const all = "SELECT array_agg(z ORDER BY z) FROM t WHERE z = s OR z > '2024-06-01'"
	for range 3 {
		run(all, `{"2024-01-01 10:00:00-07","2024-07-01 10:00:00-06"}`)
	}
	run("SET TIME ZONE 'Asia/Kolkata'", "")
	run(all, `{"2024-07-01 21:30:00+05:30"}`)
	var out strings.Builder
	_, err = c.CopyTo(t.Context(), &out, "COPY (SELECT min(z) FROM t) TO STDOUT")
	must(t, err)
	if got := out.String() + c.ParameterStatus("TimeZone"); got != "2024-01-01 22:30:00+05:30\nAsia/Kolkata" {
		t.Errorf("the row and the reported zone are %q", got)
	}
	run("RESET TimeZone", "")
	run("SHOW TimeZone", "America/Denver")
}

func TestAForeignOffsetInATimestampParameterGivesAWarning(t *testing.T) {
	config, err := pgconn.ParseConfig(strictNode(t).url("") + "&TimeZone=America/Denver")
	must(t, err)
	notices := 0
	config.OnNotice = func(*pgconn.PgConn, *pgconn.Notice) { notices++ }
	c, err := pgconn.ConnectConfig(t.Context(), config)
	must(t, err)
	defer c.Close(t.Context())
	for offset, want := range map[string]int{"": 0, "Z": 0, "-07": 0, "-06": 1} {
		notices = 0
		params := [][]byte{[]byte("2024-01-01 10:00:00" + offset)}
		must(t, c.ExecParams(t.Context(), "SELECT $1::timestamp", params, nil, nil, nil).Read().Err)
		if notices != want {
			t.Errorf("the offset %q gives %d warnings, want %d", offset, notices, want)
		}
	}
}
