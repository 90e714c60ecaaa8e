//go:build unix

package postgres_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// objects makes what the dependents depend on.
const objects = `CREATE SCHEMA s; CREATE SCHEMA other; CREATE SEQUENCE s.q; CREATE TYPE s.e AS ENUM ('y', 'x');
	CREATE TABLE s.t (a int PRIMARY KEY, b int, day int); INSERT INTO s.t VALUES (1, 20, 3), (2, 10, 3);
	CREATE VIEW s.v AS SELECT 1 AS one; CREATE TABLE u (a int, c int); INSERT INTO u VALUES (1, 7), (5, 8)`

// changes has those of each object. Each DROP also runs with CASCADE.
var changes = map[string][]string{
	"table": {
		"DROP TABLE s.t", "ALTER TABLE s.t SET SCHEMA other",
		"ALTER TABLE s.t RENAME TO z; CREATE TABLE s.t (a int PRIMARY KEY, b int); DROP TABLE s.t; DROP TABLE s.z",
	},
	"column": {
		"ALTER TABLE s.t DROP a", "ALTER TABLE s.t DROP b", "ALTER TABLE s.t DROP day",
		"ALTER TABLE s.t DROP CONSTRAINT t_pkey", "ALTER TABLE s.t ADD c int DEFAULT 9",
		"ALTER TABLE s.t RENAME a TO z; ALTER TABLE s.t RENAME b TO a", "ALTER TABLE s.t RENAME b TO c",
		`ALTER TABLE s.t RENAME day TO "Order by"`, "ALTER TABLE s.t RENAME b TO z; ALTER TABLE s.t DROP z",
	},
	"view": {
		"DROP VIEW s.v", "ALTER VIEW s.v SET SCHEMA other", "CREATE OR REPLACE VIEW s.v AS SELECT 2 AS one, 3 AS c",
		"ALTER VIEW s.v RENAME TO z; CREATE VIEW s.v AS SELECT 2 AS one",
	},
	"sequence": {
		"DROP SEQUENCE s.q", "ALTER SEQUENCE s.q SET SCHEMA other",
		"SELECT nextval('s.q'); SELECT nextval('s.q'); ALTER SEQUENCE s.q RENAME TO z; CREATE SEQUENCE s.q START 50",
		"ALTER SEQUENCE s.q OWNED BY s.t.b; DROP TABLE s.t",
		"ALTER SEQUENCE s.q OWNED BY s.t.b; ALTER TABLE s.t RENAME b TO z; ALTER TABLE s.t DROP z",
	},
	"type": {
		"DROP TYPE s.e", "ALTER TYPE s.e SET SCHEMA other",
		"ALTER TYPE s.e RENAME TO z; CREATE TYPE s.e AS ENUM ('w')",
	},
	"schema": {"DROP SCHEMA s", "ALTER SCHEMA s RENAME TO z", "ALTER SCHEMA s RENAME TO other"},
}

// dependent is made by a script, and shows its state in the results of another.
type dependent struct{ on, create, probe string }

func view(on, query string) dependent {
	create := "CREATE VIEW d AS " + query + "; CREATE VIEW dd AS SELECT * FROM d"
	return dependent{on, create, "SELECT * FROM d ORDER BY 1; SELECT * FROM dd ORDER BY 1"}
}

const (
	// … stands for values of the further columns.
	insertIntoT = "INSERT INTO s.t VALUES (7, 10…); INSERT INTO s.t VALUES (8, -1…); INSERT INTO s.t VALUES (-9, 10…)"
	insertIntoD = "INSERT INTO d VALUES (1, 'x'); INSERT INTO d VALUES (9, 'y'); INSERT INTO d VALUES (2, 'w');" +
		"INSERT INTO d VALUES (1, 'x'); SELECT * FROM d ORDER BY 1"
)

var dependents = []dependent{
	view("table column schema", "SELECT a FROM s.t"),
	view("table column schema", "SELECT s.t.b, t.a + 1 AS n FROM s.t"),
	view("table column", "SELECT * FROM s.t"),
	view("table column", "WITH t AS (SELECT b FROM s.t) SELECT b FROM t UNION SELECT a FROM u"),
	view("table column", "SELECT count(*) FROM s.t"),
	view("column", "SELECT x.*, c FROM s.t x JOIN u ON x.a = u.a"),
	view("column", "SELECT b, c FROM s.t JOIN u USING (a)"),
	view("column", "SELECT * FROM s.t NATURAL FULL JOIN u"),
	view("column", "SELECT a FROM u WHERE EXISTS (SELECT 1 FROM s.t WHERE b > c + 12)"),
	view("column", "SELECT t.a, b, sum(c) FROM s.t, u GROUP BY t.a"),
	view("column", "SELECT a AS c FROM s.t ORDER BY b LIMIT 1"),
	view("column", "SELECT b AS a, max(a) OVER (ORDER BY b) FROM s.t ORDER BY a LIMIT 1"),
	view("column", "SELECT p, b FROM s.t AS x (p)"),
	view("column", "SELECT x.a, y.b::text FROM s.t x, LATERAL (SELECT * FROM s.t WHERE a > x.a) y"),
	view("column", "SELECT a, extract(day FROM date '2024-01-05')::int AS day FROM s.t"),
	view("view schema", "SELECT * FROM s.v"),
	view("view", "SELECT c, one FROM s.v, u"),
	view("sequence schema", "SELECT nextval('s.q'::regclass)"),
	view("sequence", "SELECT is_called FROM s.q"),
	view("sequence type", "SELECT 'nextval(''s.q'')' AS q, 's.e' AS e"),
	view("type schema", "SELECT 'x'::s.e < CAST('y' AS s.e) AS less"),
	{"column", "CREATE VIEW z (n) AS SELECT a FROM s.t; CREATE VIEW d AS SELECT a FROM z, s.t WHERE n < a",
		"SELECT * FROM d"},
	{"sequence type", "SET search_path = public, s; CREATE VIEW d AS SELECT nextval('q'), 'x'::e AS x",
		"SELECT * FROM d"},
	{"table column schema", "CREATE TABLE d (n int REFERENCES s.t, m text)", insertIntoD},
	{"column", "ALTER TABLE s.t ADD CHECK (t.b > 0)", insertIntoT},
	{"table", "ALTER TABLE s.t ADD CHECK (t.b > 0); CREATE VIEW d AS SELECT a FROM s.t",
		"INSERT INTO s.z VALUES (7, 10, 0); INSERT INTO s.z VALUES (8, -1, 0)"},
	{"column", "ALTER TABLE s.t ADD CHECK (date '2024-01-01' + b + INTERVAL '7' DAY > date '2024-01-08')", insertIntoT},
	{"column", "CREATE UNIQUE INDEX i ON s.t (abs(b)) WHERE a > 0", insertIntoT},
	{"column", "CREATE INDEX i ON s.t USING gin (to_tsvector('english', b::text))",
		"SELECT count(*) FROM pg_indexes WHERE indexname = 'i'"},
	{"column", "ALTER SEQUENCE s.q OWNED BY s.t.b", "SELECT nextval('s.q')"},
	{"sequence schema", "CREATE TABLE d (n int, m int DEFAULT nextval('s.q') + 1)",
		"INSERT INTO d (n) VALUES (1); SELECT * FROM d"},
	{"type schema", "CREATE TABLE d (n int, m s.e); CREATE VIEW m AS SELECT m FROM d; CREATE VIEW n AS SELECT n FROM d",
		insertIntoD + "; SELECT * FROM m ORDER BY 1; SELECT * FROM n ORDER BY 1"},
	{"type schema", "CREATE TABLE d (n int, m text CHECK (m::s.e > 'y'))", insertIntoD},
	{"type", "CREATE TABLE d (n int, m s.e); CREATE UNIQUE INDEX i ON d (n) WHERE m = 'x'::s.e", insertIntoD},
}

func TestDependentsAgreeWithPostgreSQL(t *testing.T) {
	name := fmt.Sprint("test", databases.Add(1))
	connect(t, "postgres").run("CREATE DATABASE " + name)
	peer := connect(t, name)
	for i, d := range dependents {
		for object := range strings.FieldsSeq(d.on) {
			for k, change := range changes[object] {
				if !enginetest.InShare(i+k, 6, 3) {
					continue
				}
				compareDependent(t, peer, d, change)
				if strings.Contains(change, "DROP") {
					compareDependent(t, peer, d, change+" CASCADE")
				}
			}
		}
	}
}

func compareDependent(t *testing.T, peer source, d dependent, change string) {
	e := enginetest.OpenEngine(t, engine.Options{Strict: true})
	defer e.Close()
	setup := objects + ";" + d.create
	peer.run("BEGIN;" + setup)
	defer peer.run("ROLLBACK")
	for st := range strings.SplitSeq("SET dialect = postgres;"+setup, ";") {
		if _, err := e.Exec(t.Context(), st); err != nil {
			t.Fatalf("%s: %v", st, err)
		}
	}
	for st := range strings.SplitSeq(change+";"+d.probe, ";") {
		if strings.Contains(st, "…") {
			width := peer.run("SELECT FROM information_schema.columns WHERE table_name = 't'")
			st = strings.Replace(st, "…", strings.Repeat(", 0", width-2), 1)
		}
		got, err := outcome(t, e, st)
		if want := peer.outcome(st); got != want {
			t.Errorf("%s\n%s\n%s: got %s (%v), want %s", d.create, change, st, got, err, want)
			return
		}
	}
}

// outcome returns the SQLSTATE of a statement, or its values with the names of their columns.
func outcome(t *testing.T, e *engine.Engine, statement string) (text string, _ error) {
	rows, err := e.Query(t.Context(), statement)
	if err != nil {
		return sqlstate.Of(err), err
	}
	columns, all := enginetest.ReadAll(t, rows, nil)
	asPostgres := strings.NewReplacer("true", "t", "false", "f")
	for _, row := range all {
		for i, v := range row {
			text += " " + columns[i].Name + "="
			if v.Valid {
				text += asPostgres.Replace(v.String())
			}
		}
	}
	return text, nil
}

func (s source) outcome(statement string) (text string) {
	results, err := s.conn.Exec(s.t.Context(), "SAVEPOINT p;"+statement).ReadAll()
	if failed := (*pgconn.PgError)(nil); errors.As(err, &failed) {
		s.run("ROLLBACK TO p")
		return failed.Code
	} else if err != nil {
		s.t.Fatal(err)
	}
	for _, row := range results[1].Rows {
		for i, v := range row {
			text += " " + results[1].FieldDescriptions[i].Name + "=" + string(v)
		}
	}
	return text
}
