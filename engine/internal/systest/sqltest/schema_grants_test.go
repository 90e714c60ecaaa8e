package sqltest

import (
	"errors"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAllDialectsListGrants(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE ROLE staff
		CREATE ROLE ann IN ROLE staff
		CREATE TABLE t (n INT)
		CREATE VIEW v AS FROM t
		GRANT SELECT ON t TO staff
		GRANT SELECT ON v TO PUBLIC
		ALTER DEFAULT PRIVILEGES GRANT DELETE ON TABLES TO ann`)
	for _, dialect := range []string{"standard", "mysql", "postgres", "duckdb"} {
		Expect(t, e, "SET dialect = '"+dialect+`'
			SHOW GRANTS ON t FOR ann => table t eau2 staff SELECT
			SHOW GRANTS ON VIEW v FOR PUBLIC => view v eau2 PUBLIC SELECT
			SELECT kind, privilege FROM (SHOW GRANTS FOR ann) WHERE grantee = 'ann' => new tables DELETE; role MEMBER
			SHOW GRANTS ON missing => error: unknown table
			SHOW GRANTS ON => error: expected
			SHOW GRANTS FOR => error: expected
			SELECT table_name FROM information_schema.role_table_grants WHERE grantee = 'staff' => t
			SELECT grantee FROM information_schema.table_privileges JOIN information_schema.tables `+
			`USING (table_schema, table_name) WHERE grantee = 'staff' => staff
			SELECT relacl[2] FROM pg_catalog.pg_class WHERE relname = 't' => staff=r/eau2
			SELECT COUNT(*) FROM pg_default_acl, pg_database, pg_namespace WHERE nspname = 'public' => 1`)
	}
	Expect(t, e, `
		CREATE TABLE pg_class AS SELECT 7 AS n
		FROM pg_class => 7`)
}

func TestGrantWarnsOfDroppedColumns(t *testing.T) {
	e := NewConn(OpenEngine(t, Options{}))
	Expect(t, e, `
		CREATE ROLE ann
		CREATE TABLE t WITH (history = '1 day') AS SELECT 1 AS a, 2 AS b, 3 AS c
		ALTER TABLE t RENAME a TO renamed
		ALTER TABLE t ALTER b TYPE TEXT
		ALTER TABLE t ADD pay INT
		ALTER TABLE t DROP pay
		ALTER TABLE t ADD pay INT
		GRANT SELECT ON t TO ann => warning: dropped columns (pay)
		BEGIN
		ALTER TABLE t DROP c
		GRANT ALL ON ALL TABLES IN SCHEMA public TO ann => warning: dropped columns (c, pay)
		COMMIT`)
	for _, text := range []string{
		"GRANT INSERT ON t TO ann", "REVOKE SELECT ON t FROM ann", "VACUUM (HISTORY) t", "GRANT SELECT ON t TO ann",
	} {
		if said := Text(t, e, text, false); strings.Contains(said, "dropped columns") {
			t.Errorf("%s: %s", text, said)
		}
	}
}

func TestConstraintsShowValuesOnlyToReaders(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		SET dialect = 'duckdb'
		SET strict = true
		CREATE ROLE writer
		CREATE TABLE t (s TEXT, n INT CHECK (n <> 3), CHECK (n <> 4 OR CAST(s AS INT) > 0), k INT, UNIQUE (s, k))
		CREATE UNIQUE INDEX i ON t ((CASE WHEN n = 5 THEN ERROR(s) END))
		INSERT INTO t VALUES ('secret', 1, 1), ('secret', 2, 2)
		CREATE MACRO exceeds(x) AS x > (SELECT MAX(CAST(s AS INT)) FROM t)
		CREATE TABLE parent (s TEXT PRIMARY KEY)
		CREATE TABLE child (s TEXT REFERENCES parent)
		CREATE TABLE readable (n INT CHECK (exceeds(n)))
		INSERT INTO parent VALUES ('secret')
		INSERT INTO child VALUES ('secret')
		GRANT UPDATE, DELETE ON t, parent TO writer
		GRANT ALL ON readable TO writer`)
	errorAs := func(role, text string) *Error {
		RunAll(t, e, "SET ROLE "+role)
		err, ok := errors.AsType[*Error](ErrorOf(e.Query(t.Context(), text)))
		if !ok {
			t.Fatalf("%s has not failed for %s", text, role)
		}
		return err
	}
	for _, text := range []string{
		"UPDATE t SET n = 3", "UPDATE t SET n = 4", "UPDATE t SET n = 5", "UPDATE t SET k = 6",
		"DELETE FROM parent", "INSERT INTO readable VALUES (1)",
	} {
		shown, masked := errorAs("NONE", text), errorAs("writer", text)
		isMasked := strings.Contains(shown.Error(), "secret") && !strings.Contains(masked.Error(), "secret")
		if !isMasked || shown.SQLState() != masked.SQLState() {
			t.Errorf("%s: the owner gets %v, and the writer %v", text, shown, masked)
		}
	}
}
