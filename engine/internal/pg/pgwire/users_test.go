package pgwire_test

import (
	"bytes"
	_ "embed"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/pg/pgwire"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
)

//go:embed testdata/roles.txt
var rolesScript string

func TestRoles(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) { newTeam(t, d, remote.ServeOptions{}).play(rolesScript) })
}

func TestPostgreSQLAgreesOnRoles(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts PostgreSQL")
	}
	peer, err := pgtest.Start("scram-sha-256", "")
	if errors.Is(err, pgtest.ErrNotInstalled) {
		t.Skip(err)
	}
	must(t, err)
	t.Cleanup(peer.Stop)
	n := &node{addr: "127.0.0.1:" + peer.Port}
	root, err := postgresDoor(t, n, "postgres", peer.Password)
	must(t, err)
	if version, _ := root("SHOW server_version"); !strings.HasPrefix(version, "15.") {
		t.Skip("the rules are those of version 15, not", version)
	}
	(&team{n, t, postgresDoor, map[string]session{"root": root}}).play(rolesScript)
}

func TestOpenConnectionsFollowTheirRoles(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		newTeam(t, d, remote.ServeOptions{}).play(`
			root: CREATE USER ann PASSWORD 'ann'
			root: CREATE ROLE admin CREATEROLE ROLE ann
			ann: SET ROLE admin
			ann: CREATE ROLE a
			root: REVOKE admin FROM ann
			ann: CREATE ROLE b => 42501
			ann: RESET ROLE
			ann/2: SELECT 1 => 1
			root: ALTER USER ann NOLOGIN
			ann: SELECT 1 => 28000
			root: DROP USER ann
			root: CREATE USER ann PASSWORD 'ann'
			ann/2: SELECT 1 => 28000
			ann/3: SELECT 1 => 1`)
	})
}

func TestANewPasswordEndsOnlyBearers(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		m, outcome := newTeam(t, d, remote.ServeOptions{}), "1"
		if strings.HasSuffix(t.Name(), "flight") {
			outcome = "28000"
		}
		m.play(`root: CREATE USER ann PASSWORD 'ann'
			ann: ALTER USER ann PASSWORD 'it''s: 100% @new? ä'
			ann/2: SELECT 1 => 28P01
			ann: SELECT 1 => ` + outcome)
		_, err := d(t, m.node, "ann", "it's: 100% @new? a\u0308")
		must(t, err)
	})
}

func TestUsersOfOneConnectionShareNothing(t *testing.T) {
	m := newTeam(t, nil, remote.ServeOptions{})
	c := flightClient(t, m.node)
	m.door = func(t *testing.T, _ *node, user, password string) (session, error) {
		return flightSession(t, c, user, password)
	}
	m.play(`root: CREATE USER ann PASSWORD 'ann'
		root: CREATE USER bob PASSWORD 'bob'
		ann: SET application_name = mine
		bob: SHOW application_name
		root: SHOW application_name
		ann: SHOW application_name => mine`)
}

func TestRolesInTransactions(t *testing.T) {
	newTeam(t, postgresDoor, remote.ServeOptions{}).play(`
		root: BEGIN
		root: CREATE ROLE a
		root: CREATE ROLE b IN ROLE a
		root: SET LOCAL ROLE b
		root: SELECT current_user => b
		root/2: SET ROLE a => 22023
		root: ROLLBACK
		root: SELECT count(*) FROM pg_roles => 1
		root: CREATE USER ann CREATEROLE PASSWORD 'ann'
		ann: BEGIN ISOLATION LEVEL REPEATABLE READ
		ann: SELECT count(*) FROM pg_user => 2
		root: ALTER USER ann NOCREATEROLE
		ann: CREATE ROLE a => 42501`)
}

func TestLimitsOfAUser(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		key := strings.Repeat("A", 43) + "="
		const large = "SELECT length(string_agg(repeat('x', 1000) || i, '')) FROM range(4000) t(i)"
		newTeam(t, d, remote.ServeOptions{}).play(`
			root: CREATE USER ann CREATEROLE PASSWORD 'ann' CONNECTION LIMIT 1
			ann: SHOW max_user_memory => 0
			ann: ALTER USER ann PASSWORD 'SCRAM-SHA-256$100001:c2FsdA==$` + key + `:` + key + `' => 22023
			ann/2: SELECT 1 => 53300
			root: ALTER USER ann SET max_user_memory = 'much' => 22023
			root: ALTER USER ann SET max_user_memory = '2MB'
			ann: SET max_user_memory = 0 => 42501
			ann: SELECT set_config('max_user_memory', '0', false) => 42501
			ann: ALTER USER ann RESET max_user_memory => 42501
			ann: ALTER USER ann CONNECTION LIMIT -1 => 42501
			ann: ALTER USER ann RESET ALL
			ann: ` + large + ` => 53200
			root: ALTER USER ann RESET ALL
			ann: ` + large + ` => 4014890
			ann: SELECT set_config('statement_timeout', '1h', false) => 1h
			root: ALTER USER ann SET max_statement_time = '10ms'
			ann: ` + endless + ` => 57014`)
	})
}

func TestRunningStatementsBelongToTheirUser(t *testing.T) {
	t.Parallel()
	m := newTeam(t, postgresDoor, remote.ServeOptions{})
	m.play(`root: CREATE USER ann PASSWORD 'ann'
		root: CREATE USER bob PASSWORD 'bob'
		root: ALTER USER ann SET max_user_statements = 1
		ann: SELECT 1 => 1
		ann/2: BEGIN
		root: SELECT pg_advisory_lock(1)`)
	ann, ended := m.sessions["ann"], make(chan error, 1)
	go func() {
		_, err := ann("SELECT pg_advisory_lock(1)")
		ended <- err
	}()
	const active = " FROM pg_stat_activity WHERE usename = 'ann' AND state = 'active'"
	enginetest.WaitFor(t, func() bool { n, _ := m.run("root", "SELECT count(*)"+active); return n == "1" })
	if oldest, err := m.run("bob", "SHOW QUERIES"); oldest == "1" || err != nil {
		t.Errorf("bob sees statement %s: %v", oldest, err)
	}
	m.play(`root: SHOW QUERIES => 1
		bob: SELECT query` + active + ` => <insufficient privilege>
		bob: SELECT pg_cancel_backend(pid)` + active + ` => 42501
		root: GRANT pg_monitor TO bob
		bob: SELECT query` + active + ` => SELECT pg_advisory_lock(1)
		bob: KILL 1 => 42501
		ann/2: SELECT 1 => 53300
		ann/2: ROLLBACK
		ann/2: SELECT 1 => 53300
		root: ALTER USER ann SET max_user_statements = 2
		ann/2: KILL 1`)
	wantCode(t, <-ended, "57014")
	m.play(`root: GRANT pg_signal_backend TO bob
		bob: SELECT pg_cancel_backend(min(pid))::int FROM pg_stat_activity WHERE usename = 'ann' => 1
		bob: SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE usename NOT IN ('ann', 'bob') => 42501`)
}

func TestConnectionsAreReservedForSuperusers(t *testing.T) {
	l := listen(t)
	tokens, err := wire.New(wire.Options{Listener: l})
	must(t, err)
	defer tokens.Close()
	s := server.New(enginetest.Core(enginetest.OpenEngine(t, engine.Options{})).Core, server.Options{})
	defer pgwire.Start(pgwire.Options{Server: s, Listener: l, Tokens: tokens, MaxConns: 5}).Close()
	(&team{&node{addr: l.Addr().String()}, t, postgresDoor, map[string]session{}}).play(`
		root: CREATE USER ann
		root: CREATE USER god SUPERUSER
		ann: SELECT 1 => 1
		ann/2: SELECT 1 => 53300
		god: SELECT 1 => 1
		god/2: SELECT 1 => 1
		root/2: SELECT 1 => 1
		root/3: SELECT 1 => 53300`)
}

func TestQueryLog(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		var log bytes.Buffer
		comment := "/*" + strings.Repeat("x", 9000) + "*/"
		m := newTeam(t, d, remote.ServeOptions{QueryLog: &log})
		m.play(`root: CREATE USER ann SUPERUSER PASSWORD 'ann'
			root: CREATE USER bob PASSWORD 'hunter2'
			root: ALTER USER bob PASSWORD hunter2 => 42601
			ann: CREATE TABLE t AS SELECT * FROM range(3)
			ann: DELETE FROM t
			ann: /*; attach password=hunter2 */ DELETE FROM t WHERE 1 = 1
			ann: DELETE FROM t WHERE 'host=a password=hunter2' > '' AND 2 = 2
			ann: ` + comment + `DELETE FROM t WHERE 3 = 3 ` + comment + `AND true
			ann: SELECT * FROM u => 42P01
			ann: SET ROLE bob
			ann: DROP USER ann => 42501
			bob: SELECT 1 => 28P01`)
		m.stop()
		for _, want := range []string{
			`"user":"ann","address":"127.0.0.1:\d+","kind":"login".*"00000"`,
			`"user":"eau2".*"CREATE USER bob PASSWORD '\*\*\*'"`,
			`"ALTER USER bob PASSWORD \*\*\*".*"42601"`,
			`"user":"ann".*"kind":"DELETE","text":"DELETE FROM t","rows":3,"duration":[\d.]+,"sqlstate":"00000"`,
			`DELETE FROM t WHERE 1 = 1"`,
			`password=\*\*\*' > '' AND 2 = 2"`,
			`DELETE FROM t WHERE 3 = 3`,
			`FROM u".*"42P01"`,
			`"user":"ann","role":"bob".*"DROP USER ann".*"42501"`,
			`"user":"bob".*"kind":"login".*"28P01"`,
		} {
			if n := len(regexp.MustCompile(want).FindAll(log.Bytes(), -1)); n != 1 {
				t.Errorf("%d lines match %s in\n%s", n, want, &log)
			}
		}
		if strings.Contains(log.String(), "hunter2") || strings.Contains(log.String(), rootToken) {
			t.Errorf("a secret is in\n%s", &log)
		}
	})
}

func TestQueryLogHasTheTextOfAStatementBeyondALimit(t *testing.T) {
	eachDoor(t, func(t *testing.T, d door) {
		var log bytes.Buffer
		m := newTeam(t, d, remote.ServeOptions{QueryLog: &log})
		m.play(`root: CREATE USER ann PASSWORD 'ann'
			root: ALTER USER ann SET max_user_statements = 1`)
		sleeper, err := postgresDoor(t, m.node, "ann", "ann")
		must(t, err)
		m.play(`ann: SELECT 1 => 1`)
		ended := make(chan error, 1)
		go func() {
			_, err := sleeper("SELECT pg_sleep(600)")
			ended <- err
		}()
		root, err := postgresDoor(t, m.node, "root", rootToken)
		must(t, err)
		const asleep = " FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'SELECT pg_sleep%'"
		enginetest.WaitFor(t, func() bool { n, _ := root("SELECT count(*)" + asleep); return n == "1" })
		m.play(`ann: SELECT 2 => 53300`)
		_, err = root("SELECT pg_cancel_backend(pid)" + asleep)
		must(t, err)
		wantCode(t, <-ended, "57014")
		m.stop()
		if !regexp.MustCompile(`"text":"SELECT 2".*"53300"`).Match(log.Bytes()) {
			t.Errorf("the refusal is not in\n%s", &log)
		}
	})
}

func TestScriptsCreateARoleUnlessItExists(t *testing.T) {
	const unlessAnn = "root: DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = 'ann') THEN "
	var log bytes.Buffer
	m := newTeam(t, postgresDoor, remote.ServeOptions{QueryLog: &log})
	m.play(unlessAnn + `CREATE USER Ann PASSWORD 'ann'; END IF; END $$
		` + unlessAnn + `CREATE ROLE "ann" CONNECTION LIMIT -1 PASSWORD 'hunter2'; END IF; END $$
		` + unlessAnn + `CREATE ROLE bob; END IF; END $$ => 0A000
		root: DO $do$ BEGIN CREATE USER ann PASSWORD 'hunter2'; EXCEPTION WHEN duplicate_object THEN NULL; END $do$
		ann: CREATE ROLE IF NOT EXISTS bob => 42501`)
	m.stop()
	if strings.Contains(log.String(), "hunter2") {
		t.Errorf("a secret is in\n%s", &log)
	}
}

func TestTheFirstRevokeOnPublicReachesAnOpenTransaction(t *testing.T) {
	newTeam(t, postgresDoor, remote.ServeOptions{}).play(`root: CREATE USER ann PASSWORD 'ann'
		root: CREATE TABLE t AS SELECT 1 AS n
		root: GRANT SELECT ON t TO ann
		ann: BEGIN ISOLATION LEVEL REPEATABLE READ
		ann: SELECT n FROM t => 1
		root: REVOKE USAGE ON SCHEMA public FROM PUBLIC
		ann: SELECT n FROM t => 42501`)
}
