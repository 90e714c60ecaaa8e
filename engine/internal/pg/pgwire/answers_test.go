package pgwire_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
)

// The files in testdata/answers have a statement on each line, and after a tab the answer of
// PostgreSQL 15, as a quoted string. They run in order, on one connection.

func TestAnswersAreTheRecordedOnes(t *testing.T) {
	checkAnswers(t, strictNode(t).connect(t, "").PgConn())
}

func TestRecordedAnswersAreThoseOfPostgres(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts a server")
	}
	server, err := pgtest.Start("scram-sha-256", "-F")
	if errors.Is(err, pgtest.ErrNotInstalled) {
		t.Skip(err)
	}
	must(t, err)
	defer server.Stop()
	c, err := pgconn.Connect(t.Context(), server.URL("postgres")+"&timezone=UTC")
	must(t, err)
	defer c.Close(t.Context())
	if version := c.ParameterStatus("server_version"); !strings.HasPrefix(version, "15.") {
		t.Skip("the server has the version ", version)
	}
	checkAnswers(t, c)
}

func checkAnswers(t *testing.T, c *pgconn.PgConn) {
	files, _ := filepath.Glob("testdata/answers/*.txt")
	if files == nil {
		t.Fatal("there are no answers")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		for line := range strings.Lines(string(text)) {
			statement, want, _ := strings.Cut(strings.TrimSpace(line), "\t")
			if got := strconv.Quote(answerTo(t.Context(), c, statement)); got != want {
				t.Errorf("%s: %s\ngot  %s\nwant %s", file, statement, got, want)
			}
		}
	}
}

// answerTo returns the rows of a statement as one text, or the SQLSTATE of its error.
func answerTo(ctx context.Context, c *pgconn.PgConn, statement string) string {
	result := c.ExecParams(ctx, statement, nil, nil, nil, nil).Read()
	if e, ok := errors.AsType[*pgconn.PgError](result.Err); ok {
		return "error " + e.Code
	} else if result.Err != nil {
		return result.Err.Error()
	}
	var rows []string
	for _, row := range result.Rows {
		values := make([]string, len(row))
		for i, value := range row {
			values[i] = string(value)
			if value == nil {
				values[i] = "NULL"
			}
		}
		rows = append(rows, strings.Join(values, "|"))
	}
	return strings.Join(rows, " / ")
}
