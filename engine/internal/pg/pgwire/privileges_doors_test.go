package pgwire_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/jackc/pgx/v5"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tables/access"
)

// sessionOf returns an embedded session with the rights of a role.
func sessionOf(t testing.TB, e *engine.Engine, role string) *engine.Conn {
	c, err := engine.NewSession(t.Context(), e)
	must(t, err)
	t.Cleanup(func() { c.Close() })
	enginetest.Expect(t, c, "SET ROLE "+role)
	return c
}

func (n *node) postgresOf(t testing.TB, user string) *pgx.Conn {
	c, err := pgx.Connect(t.Context(), strings.Replace(n.url("password"), "anybody", user, 1))
	must(t, err)
	t.Cleanup(func() { c.Close(context.Background()) })
	return c
}

func (n *node) clientOf(t *testing.T, user string) *remote.Client {
	c, err := remote.Connect(t.Context(), n.other, remote.ConnectOptions{User: user, Password: "password"})
	must(t, err)
	t.Cleanup(func() { c.Close() })
	return c
}

const annAndATable = `
	CREATE USER ann PASSWORD 'password'
	CREATE TABLE t AS SELECT 1 AS n`

func errorOf[T any](_ T, err error) error { return err }

func TestUploadsAndDataFramesNeedPrivileges(t *testing.T) {
	n, ctx := newNode(t), t.Context()
	enginetest.Expect(t, n.Engine, annAndATable)
	client, pg, file := n.clientOf(t, "ann"), n.postgresOf(t, "ann"), enginetest.WriteFile(t, "t.csv", "n\n2\n")
	frame := engine.FromTable(sessionOf(t, n.Engine, "ann"), "t").Limit(1)
	collect := func() error {
		rows, err := frame.Collect(ctx)
		if err != nil {
			return err
		}
		return rows.Close()
	}
	commit := func(w *engine.TableWriter, err error) error {
		if err != nil {
			return err
		}
		return w.Commit(ctx)
	}
	for grant, uses := range map[string][]func() error{
		"SELECT ON t": {
			collect,
			func() error { return errorOf(client.Exec(ctx, "COPY t TO ?", filepath.Join(t.TempDir(), "t.csv"))) },
		},
		"INSERT ON t": {
			func() error {
				a, err := engine.NewAppender[struct{ N int }](ctx, client, "t")
				if err != nil {
					return err
				}
				return errors.Join(a.Append(struct{ N int }{5}), errorOf(a.Commit(ctx)))
			},
			func() error { return commit(client.Append(ctx, "t")) },
			func() error { return errorOf(client.Exec(ctx, "COPY t FROM ?", file)) },
			func() error { return errorOf(client.Exec(ctx, "LOAD ? INTO t WITH (append, once)", file)) },
			func() error { return errorOf(pg.Exec(ctx, "INSERT INTO t VALUES ($1)", 3)) },
			func() error { return errorOf(pg.PgConn().CopyFrom(ctx, strings.NewReader("4\n"), "COPY t FROM STDIN")) },
		},
		"CREATE ON SCHEMA public": {
			func() error {
				return commit(client.Create(ctx, "sent", []engine.Column{{Name: "n", Type: engine.Int}}))
			},
			func() error { return errorOf(client.Exec(ctx, "LOAD ? INTO loaded", file)) },
		},
	} {
		for i, use := range uses {
			enginetest.Expect(t, n.Engine, "GRANT "+grant+" TO ann")
			must(t, use())
			enginetest.Expect(t, n.Engine, "REVOKE "+grant+" FROM ann")
			if err := use(); err == nil || !strings.Contains(err.Error(), "permission denied") {
				t.Errorf("use %d without %s: %v", i, grant, err)
			}
		}
	}
	enginetest.Expect(t, client, `
		DROP TABLE sent, loaded
		SELECT count(*) FROM information_schema.columns => 1
		BACKUP TO '`+filepath.Join(t.TempDir(), "copy")+`' => error: needs a superuser`)
	if tables, err := client.Tables(ctx); err != nil || tables[0].Rows > 0 {
		t.Errorf("ann sees %+v, %v", tables, err)
	}
}

func TestALoginNeedsConnectAmongItsPrivileges(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		m := newTeam(t, d, remote.ServeOptions{})
		m.play(`
			root: CREATE USER ann PASSWORD 'ann'
			root: REVOKE CONNECT ON DATABASE postgres FROM PUBLIC`)
		if _, err := m.run("ann", "SELECT 1"); err == nil || !strings.Contains(err.Error(), "needs CONNECT") {
			t.Errorf("got %v", err)
		}
		m.play(`
			root: GRANT CONNECT ON DATABASE postgres TO ann
			ann/2: SELECT 1 => 1`)
	})
}

func TestIngestionNeedsPrivileges(t *testing.T) {
	n := newNode(t)
	enginetest.Expect(t, n.Engine, annAndATable)
	c := flightClient(t, n)
	ctx, err := c.Client.AuthenticateBasicToken(t.Context(), "ann", "password")
	must(t, err)
	schema := arrow.NewSchema([]arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Int64}}, nil)
	ingest := func(table string, ifExists flightsql.TableDefinitionOptionsTableExistsOption) error {
		row, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema, strings.NewReader(`[{"n": 2}]`))
		must(t, err)
		rows, err := array.NewRecordReader(schema, []arrow.RecordBatch{row})
		must(t, err)
		o := &flightsql.TableDefinitionOptions{
			IfNotExist: flightsql.TableDefinitionOptionsTableNotExistOptionCreate, IfExists: ifExists,
		}
		return errorOf(c.ExecuteIngest(ctx, rows, &flightsql.ExecuteIngestOpts{Table: table, TableDefinitionOptions: o}))
	}
	for _, c := range []struct {
		table, allowedBy string
		ifExists         flightsql.TableDefinitionOptionsTableExistsOption
	}{
		{"u", "GRANT CREATE ON SCHEMA public TO ann", flightsql.TableDefinitionOptionsTableExistsOptionAppend},
		{"t", "GRANT INSERT ON t TO ann", flightsql.TableDefinitionOptionsTableExistsOptionAppend},
		{"t", "ALTER TABLE t OWNER TO ann", flightsql.TableDefinitionOptionsTableExistsOptionReplace},
	} {
		if err := ingest(c.table, c.ifExists); codeOf(err) != "42501" {
			t.Errorf("before %s: %v", c.allowedBy, err)
		}
		enginetest.Expect(t, n.Engine, c.allowedBy)
		must(t, ingest(c.table, c.ifExists))
	}
}

func TestOnlySuperusersAndTheirViewsReadFilesAndAttachedDatabases(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	fill := strings.NewReplacer("FILE", enginetest.WriteFile(t, "t.csv", "n\n2\n"), "DIR", t.TempDir()).Replace
	enginetest.Expect(t, e, fill(annAndATable+`
		GRANT SELECT ON t TO ann
		BACKUP TO 'DIR'
		ATTACH 'DIR' AS other
		CREATE VIEW v AS FROM 'FILE' UNION ALL FROM other.t
		GRANT SELECT ON v TO ann`))
	ann := sessionOf(t, e, "ann")
	enginetest.Expect(t, ann, fill(`
		SELECT sum(n) FROM v => 3
		FROM v, 'FILE' => error: needs a superuser
		FROM v, other.t => error: needs a superuser
		FROM read_text('FILE') => error: needs a superuser
		DESCRIBE other.t => error: needs a superuser
		COPY t TO 'FILE' => error: needs a superuser`))
	enginetest.Expect(t, e, "ALTER VIEW v OWNER TO ann")
	enginetest.Expect(t, ann, "FROM v => error: needs a superuser")
}

func TestRightsOutliveARestartAndABackup(t *testing.T) {
	dir, backup := t.TempDir(), t.TempDir()
	e := enginetest.OpenEngine(t, engine.Options{Dir: dir})
	enginetest.Expect(t, e, annAndATable+`
		CREATE VIEW v AS FROM t
		GRANT SELECT ON v TO ann
		CREATE SCHEMA s AUTHORIZATION ann
		ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO ann
		SET ROLE ann
		CREATE TABLE s.own AS FROM v
		RESET ROLE
		BACKUP TO '`+backup+`'`)
	must(t, e.Close())
	for _, dir := range []string{dir, backup} {
		e := enginetest.OpenEngine(t, engine.Options{Dir: dir})
		must(t, errorOf(e.LoadLines(t.Context(), "later", enginetest.WriteFile(t, "t.txt", "x"))))
		enginetest.Expect(t, sessionOf(t, e, "ann"), `
			FROM v, s.own, later => 1 1 x
			FROM t => error: permission denied
			DROP SCHEMA s CASCADE`)
	}
}

func TestRevokeStopsAPreparedQueryAtAnotherNode(t *testing.T) {
	nodes, mesh := enginetest.OpenMesh(t, 3, 3, engine.Options{})
	enginetest.Expect(t, nodes[0], annAndATable)
	ann := serve(t, nodes[1], remote.ServeOptions{}).postgresOf(t, "ann")
	query := func() error { return errorOf(ann.Exec(t.Context(), "SELECT n FROM t WHERE n = $1", 1)) }
	for i := range 6 {
		enginetest.Expect(t, nodes[i%3], "GRANT SELECT ON t TO ann")
		must(t, errors.Join(query(), query()))
		enginetest.Expect(t, nodes[i%3], "REVOKE SELECT ON t FROM ann")
		wantCode(t, query(), "42501")
	}
	if testing.Short() { // an election may follow
		return
	}
	enginetest.Expect(t, nodes[0], "GRANT SELECT ON t TO ann")
	absent := enginetest.Core(nodes[2]).Node.Self()
	mesh.Kill(absent.ID)
	enginetest.Expect(t, nodes[0], "REVOKE SELECT ON t FROM ann => warning: node "+absent.String()+" is absent")
	wantCode(t, query(), "42501")
	mesh.Kill(enginetest.Core(nodes[1]).Node.ID())
	enginetest.Expect(t, nodes[0], "GRANT SELECT ON t TO ann => error: majority")
}

func TestAStatementThatWaitsForALockIsCheckedAgain(t *testing.T) {
	for _, text := range []string{
		"DROP TABLE t", "DROP TABLE t, t", "DELETE FROM t", "INSERT INTO t VALUES (2)", "ALTER TABLE t ADD m INT",
		"ALTER TABLE t RENAME TO u", "CREATE OR REPLACE TABLE t (m INT)", "GRANT ALL ON t TO PUBLIC",
	} {
		synctest.Test(t, func(t *testing.T) {
			e := enginetest.OpenEngine(t, engine.Options{})
			enginetest.Expect(t, e, "CREATE ROLE ann\nGRANT CREATE ON SCHEMA public TO ann")
			ann, admin := sessionOf(t, e, "ann"), sessionOf(t, e, "NONE")
			enginetest.Expect(t, ann, "CREATE TABLE t (n INT)")
			enginetest.Expect(t, admin, "BEGIN\nDROP TABLE t\nCREATE TABLE t (n INT)")
			ended := make(chan error)
			go func() { ended <- errorOf(ann.Exec(t.Context(), text)) }()
			synctest.Wait()
			enginetest.Expect(t, admin, "COMMIT")
			if err := <-ended; !errors.Is(err, access.ErrDenied) {
				t.Errorf("%s: %v", text, err)
			}
		})
	}
}

func BenchmarkCachedLookup(b *testing.B) {
	n := newNode(b)
	enginetest.Expect(b, n.Engine, annAndATable+"\nGRANT SELECT ON t TO ann")
	for _, user := range []string{"anybody", "ann"} {
		c := n.postgresOf(b, user)
		b.Run(user, func(b *testing.B) {
			for b.Loop() {
				must(b, errorOf(c.Exec(b.Context(), "SELECT n FROM t WHERE n = $1", 1)))
			}
		})
	}
}
