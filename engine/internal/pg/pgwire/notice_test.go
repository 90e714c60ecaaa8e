package pgwire_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestAnotherNameOfTheDatabaseGetsANotice(t *testing.T) {
	n := newNode(t)
	for name, want := range map[string]bool{"eau2": false, "": false, "dev": true} {
		config, err := pgconn.ParseConfig(n.url(""))
		must(t, err)
		notices := ""
		config.Database, config.OnNotice = name, func(_ *pgconn.PgConn, n *pgconn.Notice) { notices += n.Message }
		c, err := pgconn.ConnectConfig(t.Context(), config)
		must(t, err)
		must(t, c.Close(t.Context()))
		if strings.Contains(notices, "the same tables") != want {
			t.Errorf("database %q: the notices are %q", name, notices)
		}
	}
}
