package sqltest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestRestoreNamesOrRestoresRights(t *testing.T) {
	const script = `
		CREATE ROLE ann
		CREATE ROLE bob
		CREATE ROLE eve
		CREATE SCHEMA s
		CREATE TABLE s.t AS SELECT 1 AS n
		ALTER TABLE s.t OWNER TO ann
		GRANT SELECT ON s.t TO bob
		BACKUP %s @
		DROP TABLE s.t
		GRANT USAGE ON SCHEMA s TO eve
		ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO eve
		RESTORE TABLE s.t FROM @ => warning: the owner is "eau2", not "ann"; "eve" has gained SELECT; "bob" lacks SELECT
		RESTORE TABLE s.t FROM @ REPLACE WITH GRANTS
		FROM (SHOW GRANTS ON s.t) WHERE grantee <> owner => table s.t ann bob SELECT
		SHOW GRANTS ON SCHEMA s FOR eve => schema s eau2 eve USAGE
		ALTER ROLE ann RENAME TO other
		RESTORE TABLE s.t AS u FROM @ WITH GRANTS => warning: were created without LOGIN
		FROM (SHOW GRANTS ON u) WHERE grantee <> owner => table u ann bob SELECT
		SHOW GRANTS FOR nobody => error: does not exist`
	newBackupPlace(t).expect(OpenEngine(t, Options{}), fmt.Sprintf(script, "TO"))
	newBackupPlace(t).expect(OpenNodes(t, 3, 2, Options{})[0], fmt.Sprintf(script, "INTO"))
	newBackupPlace(t).expect(ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}), fmt.Sprintf(script, "INTO"))
}

func TestRestoreNamesOrRestoresMemberships(t *testing.T) {
	newBackupPlace(t).expect(OpenEngine(t, Options{}), `
		CREATE ROLE staff
		CREATE ROLE ann IN ROLE staff
		BACKUP INTO @
		REVOKE staff FROM ann
		GRANT ann TO staff
		ALTER ROLE ann SUPERUSER
		ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT INSERT ON TABLES TO ann
		RESTORE ALL FROM @ => warning: "staff" is a member of "ann"; "ann" is no member of "staff"
		RESTORE ALL FROM @ => warning: "ann" has gained INSERT on new tables of "eau2"
		RESTORE ALL FROM @ WITH GRANTS => warning: role "ann" differs from the backup in SUPERUSER
		FROM (SHOW GRANTS) WHERE grantee IN ('ann', 'staff') => role staff NULL ann MEMBER`)
}

func TestARoleComesBackWithItsRights(t *testing.T) {
	for _, q := range emptyEngineAndClient(t) {
		newBackupPlace(t).expect(q, `
			CREATE ROLE staff
			CREATE USER ann IN ROLE staff
			CREATE TABLE t AS SELECT 1 AS n
			CREATE TABLE own (n INT)
			ALTER TABLE own OWNER TO staff
			GRANT SELECT ON t TO staff
			ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO staff
			BACKUP INTO @
			REASSIGN OWNED BY staff TO eau2
			DROP OWNED BY staff
			DROP ROLE staff
			GRANT DELETE ON t TO ann
			RESTORE ROLE staff FROM @ => warning: "staff" lacks SELECT
			SELECT has_table_privilege('staff', 't', 'SELECT') => false
			RESTORE ROLE staff FROM @ WITH GRANTS
			SELECT privilege FROM (SHOW GRANTS ON t FOR ann) ORDER BY 1 => DELETE; SELECT
			SELECT DISTINCT owner FROM (SHOW GRANTS ON own) => staff
			SELECT privilege FROM (SHOW GRANTS FOR staff) WHERE kind = 'new tables' => INSERT
			FROM t => 1
			DROP OWNED BY staff
			DROP ROLE staff
			RESTORE TABLE t FROM @ REPLACE WITH GRANTS => warning: were created without LOGIN
			SELECT privilege FROM (SHOW GRANTS ON t FOR ann) => SELECT`)
	}
}

func changeRightsAtRandom(t *testing.T, e *Engine, r *rand.Rand) {
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	for range 15 {
		object := pick("TABLE s.t", "TABLE v", "SEQUENCE q", "SCHEMA s", "SCHEMA public", "DATABASE eau2")
		role, grantee := pick("a", "b", "g"), pick("a", "b", "g", "PUBLIC")
		RunAll(t, e, pick(
			"GRANT ALL ON "+object+" TO "+grantee,
			"REVOKE ALL ON "+object+" FROM "+grantee,
			"ALTER "+pick(object, "TYPE mood", "MACRO m")+" OWNER TO "+role,
			"ALTER DEFAULT PRIVILEGES FOR ROLE "+role+pick("", " IN SCHEMA s")+" GRANT SELECT ON TABLES TO "+grantee,
			"GRANT "+pick("g", "pg_monitor")+" TO "+pick("a", "b")+pick("", " WITH ADMIN OPTION"),
			"REVOKE g FROM "+pick("a", "b"),
		))
	}
}

func TestRandomRightsComeBackWithGrants(t *testing.T) {
	for seed := range uint64(8) {
		e, r, place := OpenEngine(t, Options{}), NewRand(seed), "'"+t.TempDir()+"'"
		RunAll(t, e, "CREATE ROLE a", "CREATE ROLE b", "CREATE ROLE g", "CREATE SCHEMA s", "CREATE SEQUENCE q",
			"CREATE TYPE mood AS ENUM ('ok')", "CREATE MACRO m(x) AS x", "CREATE TABLE s.t (n INT)",
			"CREATE VIEW v AS SELECT 1 AS n")
		changeRightsAtRandom(t, e, r)
		RunAll(t, e, "BACKUP INTO "+place)
		want := Text(t, e, "SHOW GRANTS", false)
		changeRightsAtRandom(t, e, r)
		RunAll(t, e, "DROP TABLE s.t", "DROP VIEW v", "DROP MACRO m")
		for _, target := range []*Engine{e, OpenEngine(t, Options{})} {
			said := Text(t, target, "RESTORE ALL FROM "+place+" WITH GRANTS", false)
			if got := Text(t, target, "SHOW GRANTS", false); got != want || strings.Contains(said, "differ") {
				t.Errorf("seed %d: %s\ngot %s\nwant %s", seed, said, got, want)
			}
		}
	}
}
