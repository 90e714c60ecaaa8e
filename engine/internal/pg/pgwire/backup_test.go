package pgwire_test

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestOnlyTheOwnClientUsesPlaces(t *testing.T) {
	place := "'" + t.TempDir() + "'"
	newTeam(t, driverDoor, remote.ServeOptions{}).play("root: BACKUP INTO " + place)
	for _, d := range []door{postgresDoor, flightDoor} {
		m := newTeam(t, d, remote.ServeOptions{})
		for _, text := range []string{"BACKUP INTO ", "SHOW BACKUPS IN ", "VERIFY BACKUP ", "RESTORE ALL FROM "} {
			if _, err := m.run("root", text+place); err == nil || !strings.Contains(err.Error(), "cannot") {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}

func TestRestoreMatchesRolesByName(t *testing.T) {
	inPlace := strings.NewReplacer("@", "'"+t.TempDir()+"'").Replace
	first := newTeam(t, driverDoor, remote.ServeOptions{})
	first.play(inPlace(`
		root: CREATE USER ann PASSWORD 'ann'
		root: CREATE ROLE readers
		root: CREATE USER bob PASSWORD 'bob' IN ROLE readers
		root: CREATE SCHEMA s AUTHORIZATION ann
		root: GRANT CREATE ON SCHEMA public TO bob
		root: GRANT CREATE ON DATABASE eau2 TO bob
		ann: GRANT USAGE ON SCHEMA s TO PUBLIC
		ann: CREATE TABLE s.t AS SELECT 1 AS n
		ann: CREATE SEQUENCE s.q
		ann: GRANT USAGE ON SEQUENCE s.q TO bob
		ann: ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO readers
		ann: CREATE VIEW s.v AS FROM s.t
		ann: CREATE MATERIALIZED VIEW s.m AS FROM s.t
		bob: CREATE TABLE own AS SELECT 2 AS n
		ann: BACKUP INTO @ => 42501
		root: BACKUP INTO @
		ann: RESTORE TABLE s.t FROM @ REPLACE => 42501`))
	const asInTheBackup = `
		bob/2: FROM s.t => 42501
		bob/2: FROM s.v => 1
		bob/2: FROM s.m => 1
		bob/2: SELECT NEXTVAL('s.q') => 1
		bob/2: CREATE TABLE more AS FROM own
		bob/2: CREATE SCHEMA bobs
		ann/2: FROM own => 42501
		ann/2: REFRESH MATERIALIZED VIEW s.m
		ann/2: CREATE TABLE s.later AS FROM s.t
		bob/2: FROM s.later => 1`
	newTeam(t, driverDoor, remote.ServeOptions{}).play(inPlace("root: RESTORE ALL FROM @" + asInTheBackup))

	// The id that ann has in the backup is now that of eve.
	first.play(inPlace(`
		root: ALTER ROLE ann RENAME TO eve
		root: ALTER ROLE eve PASSWORD 'eve'
		root: RESTORE TABLE s.t AS s.copy FROM @
		eve: FROM s.copy => 42501
		eve: GRANT SELECT ON s.t TO bob
		root: RESTORE TABLE s.t FROM @ REPLACE
		bob: FROM s.t => 1
		eve: ALTER TABLE s.t ADD x INT
		root: REVOKE readers FROM bob
		root: RESTORE ALL FROM @ REPLACE
		eve: FROM s.t => 42501
		eve: FROM s.v => 42501` + asInTheBackup))

	newTeam(t, driverDoor, remote.ServeOptions{}).play(inPlace(`
		root: CREATE USER bob PASSWORD 'bob'
		root: RESTORE TABLE own FROM @
		bob: FROM own => 42501
		bob: CREATE TABLE more (n INT) => 42501
		root: DROP ROLE readers => 42704
		root: DROP TABLE own
		root: RESTORE ALL FROM @
		bob: FROM own => 2
		bob: FROM s.v => 42501`))
}

func TestAnOlderClientMakesNoIncompleteBackup(t *testing.T) {
	const plain = "CREATE TABLE t (n INT)"
	for _, script := range []string{
		plain,
		plain + " WITH (history = '1 day')",
		"CREATE MATERIALIZED VIEW t AS SELECT 1 AS n",
		"CREATE ROLE ann\nCREATE VIEW t AS SELECT 1 AS n\nALTER VIEW t OWNER TO ann",
	} {
		m := newTeam(t, driverDoor, remote.ServeOptions{})
		enginetest.Expect(t, m.Engine, script)
		c, err := wire.Dial(t.Context(), m.other, wire.ClientOptions{Token: rootToken})
		must(t, err)
		defer c.Close()
		for handler, request := range map[string]string{"sql/snapshot": "", "sql/stored": "t"} {
			in, err := c.Stream(t.Context(), handler, []byte(request))
			must(t, err)
			for err == nil {
				_, err = in.Next()
			}
			in.Close()
			if strings.Contains(err.Error(), "upgrade this client") != (script != plain) {
				t.Errorf("%s after %s: %v", handler, script, err)
			}
		}
	}
}
