package sqltest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// ddlPairs has statements that overlap: each of one list with each of the other. All texts are
// scripts with semicolons, in which FOLDER stands for a directory with backups and rows.csv.
var ddlPairs = []struct {
	name, setUp string
	one, other  []string
}{{
	name: "schema",
	setUp: `CREATE SCHEMA s; CREATE TABLE t (a INT); CREATE VIEW v AS SELECT 1 AS a; CREATE SEQUENCE q;
		CREATE TYPE e AS ENUM ('x'); CREATE TABLE gone (a INT) WITH (history = '1 day'); DROP TABLE gone;
		CREATE TABLE s.was (a INT) WITH (history = '1 day'); BACKUP INTO 'FOLDER/backup'; DROP TABLE s.was`,
	one: []string{
		"CREATE TABLE s.d (a INT)", "CREATE TABLE s.d AS SELECT at_gate(0) AS a",
		"CREATE TABLE s.d WITH (history = '1 day') AS SELECT at_gate(0) AS a",
		"CREATE OR REPLACE TABLE s.d AS SELECT at_gate(0) AS a", "SET search_path = s, public; CREATE TABLE d (a INT)",
		"CREATE VIEW s.d AS SELECT 1 AS a", "CREATE MATERIALIZED VIEW s.d AS SELECT at_gate(0) AS a",
		"CREATE SEQUENCE s.d", "CREATE TYPE s.d AS ENUM ('x')", "LOAD 'FOLDER/rows.csv' INTO s.d",
		"ALTER TABLE t SET SCHEMA s", "ALTER VIEW v SET SCHEMA s", "ALTER SEQUENCE q SET SCHEMA s",
		"ALTER TYPE e SET SCHEMA s", "UNDROP TABLE s.was", "UNDROP TABLE gone AS s.d",
		"RESTORE TABLE s.was FROM 'FOLDER/backup'", "RESTORE TABLE s.was AS s.d FROM 'FOLDER/backup'",
	},
	other: []string{"DROP SCHEMA s", "DROP SCHEMA s CASCADE", "ALTER SCHEMA s RENAME TO n"},
}, {
	name:  "members",
	setUp: "CREATE ROLE r; CREATE SCHEMA s; CREATE TABLE s.t (a INT); CREATE TABLE s.u (a INT)",
	one: []string{
		"CREATE TABLE s.d (a INT)", "CREATE OR REPLACE TABLE s.t AS SELECT at_gate(0) AS b", "CREATE INDEX i ON s.t (a)",
		"ALTER TABLE s.u RENAME TO d", "ALTER TABLE s.u SET SCHEMA public", "DROP TABLE s.u",
		"GRANT USAGE ON SCHEMA s TO r", "ALTER SCHEMA s OWNER TO r",
	},
	other: []string{"DROP SCHEMA s CASCADE", "ALTER SCHEMA s RENAME TO n"},
}, {
	name:  "role",
	setUp: "CREATE ROLE r SUPERUSER; CREATE ROLE g; CREATE SCHEMA s; CREATE TABLE t (a INT); ALTER TABLE t OWNER TO g",
	one: []string{
		"SET ROLE r; CREATE TABLE d (a INT)", "SET ROLE r; CREATE TABLE d AS SELECT at_gate(0) AS a",
		"SET ROLE r; CREATE VIEW d AS SELECT 1 AS a", "SET ROLE r; CREATE SEQUENCE d",
		"SET ROLE r; CREATE TYPE d AS ENUM ('x')", "SET ROLE r; CREATE MACRO d(a) AS a",
		"SET ROLE r; LOAD 'FOLDER/rows.csv' INTO d", "CREATE SCHEMA d AUTHORIZATION r", "ALTER TABLE t OWNER TO r",
		"REASSIGN OWNED BY g TO r", "GRANT SELECT ON t TO r", "GRANT USAGE ON SCHEMA s TO r",
		"GRANT CREATE ON DATABASE eau2 TO r", "ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO r",
		"ALTER DEFAULT PRIVILEGES FOR ROLE r IN SCHEMA s GRANT SELECT ON TABLES TO g", "GRANT g TO r", "GRANT r TO g",
	},
	other: []string{"DROP ROLE r"},
}, {
	name: "undrop",
	setUp: `CREATE ROLE r; CREATE ROLE g; CREATE TABLE t (a INT) WITH (history = '1 day'); ALTER TABLE t OWNER TO r;
		DROP TABLE t`,
	one:   []string{"UNDROP TABLE t"},
	other: []string{"DROP ROLE r"},
}, {
	name:  "index",
	setUp: "CREATE TABLE t (a INT, b INT); CREATE TABLE u (a INT); CREATE INDEX j ON t (b)",
	one:   []string{"CREATE INDEX i ON t (a)"},
	other: []string{
		"CREATE INDEX i ON t (b)", "CREATE UNIQUE INDEX i ON t (b)", "ALTER INDEX j RENAME TO i",
		"CREATE INDEX i ON u (a)", "CREATE TABLE i (a INT)",
	},
}}

// ddlRun is a new engine or cluster with two sessions.
type ddlRun struct {
	t          *testing.T
	place      string
	nodes      []*Engine
	one, other *Conn
}

func newDDLRun(t *testing.T, count int, setUp string) *ddlRun {
	o := Options{Strict: true, Threads: 2}
	r := &ddlRun{t: t, place: strings.TrimSuffix(WriteFile(t, "rows.csv", "a\n1\n"), "/rows.csv")}
	if count == 1 {
		r.nodes = []*Engine{OpenEngine(t, o)}
	} else {
		r.nodes = OpenNodes(t, count, 2, o)
	}
	r.one, r.other = r.session(0), r.session(count-1)
	r.setGate()()
	if err := r.run(r.session(0), setUp); err != nil {
		t.Fatal(err)
	}
	letRun()
	return r
}

func (r *ddlRun) session(node int) *Conn {
	c, err := NewSession(r.t.Context(), r.nodes[node])
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { c.Close() })
	return c
}

// letRun returns when all that can go on without a timeout has done so. It needs simulated time.
func letRun() { time.Sleep(time.Second) }

// setGate makes AT_GATE(0) wait until open is called.
func (r *ddlRun) setGate() (open func()) {
	gate := make(chan struct{})
	gates.Store(int64(0), gate)
	return func() { close(gate) }
}

// run runs a script up to its first error.
func (r *ddlRun) run(c *Conn, script string) error {
	for text := range strings.SplitSeq(strings.ReplaceAll(script, "FOLDER", r.place), ";") {
		if _, err := c.Exec(r.t.Context(), text); err != nil {
			return err
		}
	}
	return nil
}

// start runs a script until it ends or waits.
func (r *ddlRun) start(c *Conn, script string) chan error {
	done := make(chan error, 1)
	go func() { done <- r.run(c, script) }()
	letRun()
	return done
}

// end commits the transaction of c, unless that has failed with err.
func (r *ddlRun) end(c *Conn, err error) error {
	if err != nil {
		RunAll(r.t, c, "ROLLBACK")
		return err
	}
	return r.run(c, "COMMIT")
}

// ddlOutcome says which of two statements have succeeded, and what exists afterwards.
type ddlOutcome struct {
	first, second bool
	objects       string
}

func (r *ddlRun) outcome(first, second error) ddlOutcome {
	letRun()
	o := ddlOutcome{first: first == nil, second: second == nil}
	for _, text := range []string{"SHOW SCHEMAS", "SHOW CREATE ALL OBJECTS", "SHOW GRANTS"} {
		o.objects += Text(r.t, r.nodes[len(r.nodes)/2], text, true)
	}
	return o
}

// serialOutcomes returns those of both orders, and those of a conflict of either statement.
func serialOutcomes(t *testing.T, setUp, first, second string) (orders, conflicts []ddlOutcome) {
	synctest.Test(t, func(t *testing.T) {
		r := newDDLRun(t, 1, setUp)
		err := r.run(r.one, first)
		if err != nil {
			t.Fatal(err)
		}
		conflicts = append(conflicts, r.outcome(err, ErrConflict))
		orders = append(orders, r.outcome(err, r.run(r.other, second)))

		r = newDDLRun(t, 1, setUp)
		if err = r.run(r.other, second); err != nil {
			t.Fatal(err)
		}
		conflicts = append(conflicts, r.outcome(ErrConflict, err))
		orders = append(orders, r.outcome(r.run(r.one, first), err))
	})
	return orders, conflicts
}

// overlaps are the ways in which the second script arrives while the first has not committed.
var overlaps = []struct {
	name string
	// What BEGIN does not precede must not end in a conflict.
	firstRetries, secondRetries bool
	run                         func(r *ddlRun, first, second string) (error, error)
}{
	{"alone", false, true, func(r *ddlRun, first, second string) (error, error) {
		err := r.run(r.one, "BEGIN;"+first)
		done := r.start(r.other, second)
		return r.end(r.one, err), <-done
	}},
	{"commits first", false, false, func(r *ddlRun, first, second string) (error, error) {
		err, done := r.run(r.one, "BEGIN;"+first), make(chan error, 1)
		go func() { done <- r.end(r.other, r.run(r.other, "BEGIN;"+second)) }()
		letRun()
		return r.end(r.one, err), <-done
	}},
	{"commits last", false, false, func(r *ddlRun, first, second string) (error, error) {
		const begin = "SET dialect = postgres; BEGIN; SET LOCAL dialect = standard;" // READ COMMITTED
		err := r.run(r.one, begin+first)
		done := r.start(r.other, begin+second)
		return r.end(r.one, err), r.end(r.other, <-done)
	}},
	{"overtakes", true, true, func(r *ddlRun, first, second string) (error, error) {
		open := r.setGate()
		long, done := r.start(r.one, first), r.start(r.other, second)
		open()
		return <-long, <-done
	}},
}

func TestOverlappingDefinitionsTakeEffectInSomeOrder(t *testing.T) {
	stride, pairs := testsize.Of(20, 7, 1), 0
	for _, group := range ddlPairs {
		for _, one := range group.one {
			for _, other := range group.other {
				if pairs++; pairs%stride != 0 {
					continue
				}
				t.Run(group.name+"/"+one+"/"+other, func(t *testing.T) {
					checkOverlaps(t, group.setUp, one, other)
					checkOverlaps(t, group.setUp, other, one)
				})
			}
		}
	}
}

func checkOverlaps(t *testing.T, setUp, first, second string) {
	orders, conflicts := serialOutcomes(t, setUp, first, second)
	for _, overlap := range overlaps {
		if overlap.firstRetries && !strings.Contains(first, "at_gate") {
			continue
		}
		for _, count := range []int{1, 3} {
			synctest.Test(t, func(t *testing.T) {
				r := newDDLRun(t, count, setUp)
				errFirst, errSecond := overlap.run(r, first, second)
				allowed := slices.Clone(orders)
				if errors.Is(errFirst, ErrConflict) && !overlap.firstRetries {
					allowed = conflicts[1:]
				} else if errors.Is(errSecond, ErrConflict) && !overlap.secondRetries {
					allowed = conflicts[:1]
				} else if errors.Is(errors.Join(errFirst, errSecond), ErrConflict) {
					allowed = nil
				}
				if got := r.outcome(errFirst, errSecond); !slices.Contains(allowed, got) {
					t.Errorf("%q is open on %d nodes, and %q %s: the errors are %v and %v, and the outcome\n%v\nis not in\n%v",
						first, count, second, overlap.name, errFirst, errSecond, got, allowed)
				}
			})
		}
	}
}

func TestATransactionDoesNotConflictWithItsOwnSchemasAndRoles(t *testing.T) {
	for _, script := range []string{
		"CREATE SCHEMA n; CREATE TABLE n.t (a INT)",
		"CREATE TABLE s.d (a INT); DROP SCHEMA s CASCADE; CREATE SCHEMA s; CREATE TABLE s.t (b INT)",
		"DROP TABLE s.t; DROP SCHEMA s",
		"ALTER SCHEMA s RENAME TO n; CREATE TABLE n.d (a INT); ALTER SCHEMA n RENAME TO s",
		"CREATE ROLE n; GRANT SELECT ON s.t TO n; REVOKE SELECT ON s.t FROM n; DROP ROLE n",
		"GRANT SELECT ON s.t TO r; DROP OWNED BY r; DROP ROLE r",
		"REASSIGN OWNED BY r TO eau2; DROP ROLE r",
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newDDLRun(t, 1,
				"CREATE ROLE r; CREATE SCHEMA s; CREATE TABLE s.t (a INT); CREATE TABLE u (a INT); ALTER TABLE u OWNER TO r")
			if err := r.run(r.one, "BEGIN;"+script+";COMMIT"); err != nil {
				t.Errorf("%s: %v", script, err)
			}
		})
	}
}

func TestARollbackToASavepointTakesBackItsGuards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newDDLRun(t, 1, "CREATE SCHEMA s")
		RunAll(t, r.one, "BEGIN", "CREATE TABLE t (a INT)", "SAVEPOINT p", "CREATE TABLE s.t (a INT)", "ROLLBACK TO p")
		RunAll(t, r.other, "DROP SCHEMA s")
		RunAll(t, r.one, "COMMIT")
	})
}

// A program may write to a schema that nobody has created. That exists while it has an object.
func TestASchemaWithoutAMarkerHasGuards(t *testing.T) {
	for _, change := range []string{"DROP SCHEMA s CASCADE", "ALTER SCHEMA s RENAME TO n"} {
		for _, order := range [][2]string{{change, "CREATE TABLE s.d (a INT)"}, {"CREATE TABLE s.d (a INT)", change}} {
			synctest.Test(t, func(t *testing.T) {
				r := newDDLRun(t, 1, "SELECT 1")
				if err := startWriter(t.Context(), r.nodes[0], Name("s", "t"))(); err != nil {
					t.Fatal(err)
				}
				RunAll(t, r.one, "BEGIN", order[0])
				RunAll(t, r.other, order[1])
				if err := r.run(r.one, "COMMIT"); !errors.Is(err, ErrConflict) {
					t.Errorf("%q: %v", order, err)
				}
			})
		}
	}
}

// startWriter begins a table with the Go API, and returns the function that commits it.
func startWriter(ctx context.Context, e *Engine, name string) (commit func() error) {
	w, err := e.Create(ctx, name, []Column{{Name: "a", Type: Int}})
	if err != nil {
		return func() error { return err }
	}
	return func() error { return w.Commit(ctx) }
}

func TestAWriterOfAProgramFailsIfItsSchemaIsDropped(t *testing.T) {
	for _, count := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			r := newDDLRun(t, count, "CREATE SCHEMA s")
			commit := startWriter(t.Context(), r.nodes[0], Name("s", "t"))
			RunAll(t, r.other, "DROP SCHEMA s")
			if err := commit(); !errors.Is(err, ErrConflict) {
				t.Errorf("on %d nodes: %v", count, err)
			}
			Expect(t, r.one, "SHOW SCHEMAS => main")
		})
	}
}

func TestCreateInASchemaAndForARoleNeedsNoMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, mesh := OpenMesh(t, 3, 3, Options{})
		c := NewConn(nodes[0])
		RunAll(t, c, "CREATE SCHEMA s", "CREATE ROLE r SUPERUSER", "SET ROLE r")
		for _, e := range nodes[1:] {
			mesh.Kill(Core(e).Node.ID())
		}
		RunAll(t, c, "CREATE TABLE s.t AS SELECT 1 AS a", "CREATE VIEW s.v AS FROM s.t", "CREATE SCHEMA n",
			"BEGIN", "CREATE TABLE s.u (a INT)", "COMMIT")
		Expect(t, c, "FROM s.v => 1\nSELECT COUNT(*) FROM s.u => 0")
	})
}

func TestTheIndexesOfATableHaveDifferentNames(t *testing.T) {
	e := OpenEngine(t, Options{Strict: true})
	for _, text := range []string{
		"CREATE UNIQUE INDEX i ON t (b)", "CREATE UNIQUE INDEX IF NOT EXISTS i ON t (b)",
		"ALTER TABLE t ADD CONSTRAINT i UNIQUE (b)",
	} {
		RunAll(t, e, "CREATE OR REPLACE TABLE t (a INT, b INT)", "CREATE INDEX i ON t (a)", "CREATE INDEX i1 ON t (a)")
		if r, err := e.Exec(t.Context(), text); err != nil || len(r.Warnings) != 1 {
			t.Errorf("%s: %+v, %v", text, r, err)
		}
		Expect(t, e, "SELECT string_agg(indexname, '' ORDER BY indexname) FROM pg_indexes => ii1i2")
	}
}
