package server

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/tables/access"
)

func TestOnlyAFreshBearerOfThisServerCounts(t *testing.T) {
	c := openConn(t, Options{})
	play(t, c, c, `CREATE USER ann => CREATE ROLE`)
	s := c.server
	ann, _ := s.User("ann")
	valid := s.NewBearer(ann)
	if id, err := s.UserOfBearer(valid); id != ann.ID {
		t.Errorf("got %d, %v", id, err)
	}
	for what, token := range map[string]string{
		"expired":           s.bearer(ann, time.Now().Unix()-1),
		"of another server": New(s.Core, Options{}).NewBearer(ann),
		"with another role": strings.Replace(valid, fmt.Sprint(ann.ID), fmt.Sprint(catalog.Superuser), 1),
		"cut":               access.UserBearer,
	} {
		if _, err := s.UserOfBearer(token); !errors.Is(err, access.ErrDenied) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestASuperuserGetsIntoAFullNode(t *testing.T) {
	root := openConn(t, Options{MaxStatements: 1})
	play(t, root, root, `CREATE USER ann => CREATE ROLE`)
	ann := connOf(t, root.server, "ann")
	var admitted []bool
	for _, c := range []*Conn{ann, ann, root, root, root, root} {
		_, end, err := c.Admit(t.Context(), 0)
		admitted = append(admitted, err == nil)
		if err == nil {
			defer end(nil)
		}
	}
	if !slices.Equal(admitted, []bool{true, false, true, true, true, false}) {
		t.Error(admitted)
	}
}

func TestAUserCannotKeepLocksAgainstASuperuser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := openConn(t, Options{})
		play(t, root, root, `CREATE USER ann IN ROLE pg_write_all_data => CREATE ROLE
			CREATE TABLE t (n INT) => CREATE TABLE`)
		ann := connOf(t, root.server, "ann")
		play(t, ann, root, `SET idle_in_transaction_session_timeout = 0 => SET
			BEGIN => BEGIN
			ALTER USER ann PASSWORD 'mine' => ALTER ROLE
			>CREATE ROLE other => CREATE ROLE
			COMMIT => 25P01
			BEGIN => BEGIN
			ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO other => ALTER DEFAULT PRIVILEGES
			>DROP ROLE other => DROP ROLE
			COMMIT => 25P01
			BEGIN => BEGIN
			DELETE FROM t => DELETE 0
			>ALTER USER ann NOLOGIN => ALTER ROLE
			>DELETE FROM t => DELETE 0`)
	})
}

func TestTheGrantOfAReadTokenIsIgnoredWithoutRoles(t *testing.T) {
	root := openConn(t, Options{})
	reader := login(t, root, nil)
	reader.Principal = statement.ReadToken
	const warning = "GRANT has no effect: there are no roles or privileges, only tokens, which may be for reading only"
	play(t, reader, root, `GRANT SELECT ON t TO ann => GRANT `+warning+`
		GRANT staff TO ann => GRANT `+warning+`
		>CREATE USER ann => CREATE ROLE
		GRANT SELECT ON t TO ann => 42501`)
}

func TestCreateLeavesTheTableOfAnotherRoleAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := openConn(t, Options{})
		play(t, root, root, `CREATE USER ann => CREATE ROLE
			GRANT CREATE ON SCHEMA public TO ann => GRANT
			SET statement_timeout = '1s' => SET`)
		ann, replaced := connOf(t, root.server, "ann"), make(chan string, 1)
		go func() { replaced <- answer(t, ann, "CREATE OR REPLACE TABLE t AS SELECT pg_sleep(2) IS NULL AS b") }()
		synctest.Wait()
		play(t, root, root, `CREATE TABLE t AS SELECT 2 AS n => SELECT 1`)
		if got := <-replaced; got != "42P07" {
			t.Errorf("the replacement gives %s", got)
		}
		play(t, ann, root, `CREATE OR REPLACE TABLE own (n INT) => CREATE TABLE
			CREATE OR REPLACE TABLE own (n INT) => CREATE TABLE
			BEGIN => BEGIN
			CREATE TABLE t (n INT) => 42P07
			CREATE VIEW t AS SELECT 1 => 42P07
			CREATE MATERIALIZED VIEW t AS SELECT 1 => 42P07
			ALTER TABLE own RENAME TO t => 42P07
			>DELETE FROM t WHERE n = 1 => DELETE 0
			COMMIT => COMMIT`)
	})
}

func connOf(t *testing.T, s *Server, name string) *Conn {
	user, _ := s.User(name)
	c := s.NewConn(name, nil)
	t.Cleanup(c.Close)
	c.NewTransaction("")
	if err := c.LogIn(t.Context(), user.ID); err != nil {
		t.Fatal(err)
	}
	return c
}
