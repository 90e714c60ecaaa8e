package remote_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func TestSettingsBelongToTheirConnection(t *testing.T) {
	e := OpenEngine(t, Options{Times: true})
	one, addr := flightClientAt(t, e, ServeOptions{})
	other, err := flightsql.NewClient(addr, nil, nil, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	plain, header := t.Context(), metadata.AppendToOutgoingContext(t.Context(), "times", "true")
	check := func(when string, ctx context.Context, c *flightsql.Client, want arrow.Type) {
		t.Helper()
		info, err := c.Execute(ctx, "SELECT DATE '2024-02-29'")
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Release()
		if got := r.Schema().Field(0).Type.ID(); got != want {
			t.Errorf("%s: %v, want %v", when, got, want)
		}
	}
	check("with the header", header, one, arrow.DATE32)
	check("without it", plain, one, arrow.STRING)
	if _, err := one.ExecuteUpdate(plain, "SET times = false"); err != nil {
		t.Fatal(err)
	}
	check("SET overrides the header", header, one, arrow.STRING)
	check("on another connection", header, other, arrow.DATE32)

	if _, err := one.ExecuteUpdate(plain, "SET dialect = 'mysql'"); err == nil {
		t.Error("a client of Flight SQL has set the dialect")
	}
	QueryAll(t, e, "SET dialect = 'mysql'")
	info, err := one.Execute(plain, `SELECT "a string"`)
	if err != nil {
		t.Fatalf("an open connection does not follow the engine's dialect: %v", err)
	}
	if _, rows := fetch(t, one, info); len(rows) != 1 || rows[0] != "a string" {
		t.Errorf("rows %q", rows)
	}
}

// The calls share one connection, and each has the rights of its own token.
func TestRightsOfEachStatement(t *testing.T) {
	const read, write = "a-token-that-only-reads", "a-token-that-may-write"
	tokens := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(tokens, []byte("read "+read+"\nwrite "+write+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	e := Sample(t, 10, Options{})
	c := flightClient(t, e, ServeOptions{TokenFile: tokens})
	denied := func(token, text string) bool {
		_, err := c.ExecuteUpdate(metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+token), text)
		return status.Code(err) == codes.PermissionDenied
	}
	for _, group := range []struct {
		writes, untrusted bool
		statements        []string
	}{
		{false, true, []string{"SELECT 1", "EXPLAIN SELECT 1", "EXPLAIN DELETE FROM t", "DESCRIBE t", "SUMMARIZE t", "ANALYZE", "SHOW TABLES",
			"SHOW FUNCTIONS", "SHOW NODES", "SHOW REPLICAS", "SHOW CHUNKS FROM t"}},
		{false, false, []string{"SHOW QUERIES", "SET times = true", "SET dialect = 'mysql'", "BACKUP TO '" + filepath.Join(t.TempDir(), "b") + "'"}},
		{true, false, []string{"CREATE TABLE u (x INT)", "INSERT INTO u VALUES (1)", "CREATE TABLE w AS SELECT 1", "CREATE VIEW v AS SELECT 1",
			"WITH c AS (SELECT 1) INSERT INTO u FROM c RETURNING x", "UPDATE u SET x = 2 RETURNING x", "DELETE FROM u WHERE x = 2", "DELETE FROM u", "TRUNCATE u",
			"ALTER TABLE u RENAME TO x", "DROP TABLE x", "DROP VIEW v", "LOAD 'none.sor' INTO y", "KILL 99", "ALTER CLUSTER FORGET nobody"}},
	} {
		for _, text := range group.statements {
			if denied(write, text) || denied(read, text) != group.writes {
				t.Errorf("%s: writes is %v, and the tokens disagree", text, group.writes)
			}
			_, err := e.Exec(ReadOnly(t.Context()), text)
			if refused := err != nil && strings.Contains(err.Error(), "is not allowed here"); refused == group.untrusted {
				t.Errorf("%s with ReadOnly: %v", text, err)
			}
		}
	}
}

func TestSetLocalEndsWithItsTransaction(t *testing.T) {
	for _, dialect := range []string{"standard", "mysql", "duckdb", "postgres"} {
		for _, db := range []DB{OpenEngine(t, Options{}), ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})} {
			c := NewConn(db)
			Expect(t, c, "SET dialect = "+dialect+`
				CREATE SCHEMA s
				CREATE TABLE s.t AS SELECT 'inner' AS x
				CREATE TABLE t AS SELECT 'outer' AS x
				SET LOCAL search_path = s => warning: no effect outside
				BEGIN
				SET LOCAL search_path = s
				INSERT INTO t VALUES ('new')`)
			Expect(t, db, "FROM t => outer")
			Expect(t, c, `
				SAVEPOINT a
				SET LOCAL search_path = public
				FROM t => outer
				ROLLBACK TO a
				FROM t ORDER BY x => inner; new
				SET LOCAL application_name = 'brief'
				SET application_name = 'lasting'
				SHOW application_name => lasting
				SET LOCAL application_name = 'brief'
				COMMIT
				SHOW application_name => lasting
				FROM t => outer
				BEGIN
				SET LOCAL dialect = postgres
				SELECT 7 / 2 => 3
				SET LOCAL strict = true
				SELECT CAST(x AS INT) FROM t => error: outer
				ROLLBACK
				SHOW dialect => `+dialect)
		}
	}
}
