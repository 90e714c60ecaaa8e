package server

import (
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/engine/internal/statement"
)

// login returns another connection to the server of c, as PostgreSQL's protocol makes it.
func login(t *testing.T, c *Conn, params map[string]string) *Conn {
	c = c.server.NewConn("client", nil)
	c.Principal = statement.WriteToken
	c.NewTransaction("")
	if _, err := c.Login(params); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// answer returns the first column of the rows of a statement, or else its tag, and then its
// warnings; or its SQLSTATE.
func answer(t *testing.T, c *Conn, text string) string {
	ctx, end, err := c.Admit(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer end(nil)
	st, release, err := c.Parse(ctx, text, nil)
	defer release()
	if err != nil {
		return SQLState(err)
	}
	r, err := c.Run(ctx, st, text, nil)
	if err != nil {
		return SQLState(err)
	}
	var words []string
	for b := r.Next(); b != nil; b = r.Next() {
		for i := range b.Len() {
			words = append(words, b.Col(0).Value(i).String())
		}
	}
	if err := r.Close(); err != nil {
		return SQLState(err)
	} else if words == nil {
		words = []string{r.Tag()}
	}
	return strings.Join(append(words, r.Warnings...), " ")
}

// play runs lines of the form "statement => answer". Those that begin with > run on b.
func play(t *testing.T, a, b *Conn, script string) {
	t.Helper()
	for line := range strings.Lines(strings.TrimSpace(script)) {
		text, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		c := a
		if rest, other := strings.CutPrefix(text, ">"); other {
			c, text = b, rest
		}
		if got := answer(t, c, text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestSettingsOfALogin(t *testing.T) {
	first := openConn(t, Options{})
	a := login(t, first, map[string]string{"user": "ann", "client_encoding": "'utf-8'", "options": `-c application_name=my\ app --my.tenant=7 -cjit=on`})
	a.Principal = statement.ReadToken
	play(t, a, login(t, first, nil), `
		SHOW application_name => my app
		SELECT current_setting('My.Tenant') || current_setting('JIT') => 7on
		SHOW SESSION AUTHORIZATION => ann
		SET SESSION application_name TO 'x' => SET
		>SELECT current_setting('application_name') = '' => true
		SET TIME ZONE 'Europe/Paris' => SET
		SHOW TIME ZONE => Europe/Paris
		SET TIME ZONE 'Paris' => 22023
		SET DateStyle = ISO, MDY => SET
		SET search_path = "$user",public => SET
		SET extra_float_digits = -2 => SET
		SHOW extra_float_digits => -2
		SET NAMES 'latin1' => 0A000
		SET server_version = '1' => 55P02
		SET nothing = 1 => 42704
		SET statement_timeout = 'soon' => 22023
		SELECT current_setting('my.other') => 42704
		SELECT current_setting('my.other', true) => NULL
		SELECT set_config('my.other', 'b', false) => b
		SHOW my.other => b
		SHOW constraints => on
		SET dialect = standard => SET
		SHOW constraints => off
		SET typed = true => SET
		SET times = true => SET
		SHOW typed => off
		RESET ALL => RESET
		SHOW dialect => postgres
		SHOW application_name => my app
		SHOW TRANSACTION ISOLATION LEVEL => read committed
		UNLISTEN * => UNLISTEN
		>SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY => SET
		>CREATE TABLE t (x INT) => 25006
		>BEGIN => BEGIN
		>SHOW transaction_isolation => serializable
		>SHOW transaction_read_only => on
		SET statement_timeout = 1 => SET
		SELECT count(*) FROM range(100000000000) r(i) WHERE i % 7 = 3 => 57014`)
	if got := maps.Collect(a.Reported); got["application_name"] != "my app" || got["client_encoding"] != "UTF8" || !strings.HasPrefix(got["server_version"], "15.0 (eau2") {
		t.Errorf("reported are %v", got)
	}
	if _, err := first.server.NewConn("", nil).Login(map[string]string{"options": "-c nothing=1"}); err == nil {
		t.Error("an unknown setting was accepted")
	}
}

func TestAnErrorAbortsATransactionOfPostgres(t *testing.T) {
	a := login(t, openConn(t, Options{}), nil)
	play(t, a, nil, `
		CREATE TABLE t (x INT PRIMARY KEY) => CREATE TABLE
		BEGIN => BEGIN
		SET jit = on => SET
		SET LOCAL my.a = 1 => SET
		INSERT INTO t VALUES (1) => INSERT 0 1
		SAVEPOINT s => SAVEPOINT
		SET my.a = 2 => SET
		INSERT INTO t VALUES (1) => 23505
		SELECT 1 => 25P02
		RELEASE s => 25P02
		ROLLBACK TO s => ROLLBACK
		SHOW my.a => 1
		COMMIT => COMMIT
		SELECT current_setting('jit') || coalesce(current_setting('my.a', true), '!') => on!
		BEGIN => BEGIN
		SET jit = off => SET
		DELETE FROM t => DELETE 1
		SELECT 9223372036854775807 + i FROM range(3) r(i) => 22003
		COMMIT => ROLLBACK
		SHOW jit => on
		FROM t => 1
		SET LOCAL jit = off => SET SET LOCAL has no effect outside a transaction`)
}

func TestReadCommittedHoldsOnlyWhatItWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := openConn(t, Options{})
		a, b := login(t, first, nil), login(t, first, nil)
		play(t, a, b, `
			CREATE TABLE t AS SELECT 1 AS x => SELECT 1
			CREATE TABLE u AS SELECT 1 AS x => SELECT 1
			BEGIN => BEGIN
			FROM t => 1
			>UPDATE t SET x = 2 => UPDATE 1`)
		time.Sleep(100 * statement.IdleTime)
		play(t, a, b, `
			FROM t => 2
			>UPDATE t SET x = 3 => UPDATE 1
			UPDATE t SET x = x + (FROM u) => UPDATE 1
			>UPDATE u SET x = 5 => UPDATE 1
			FROM u => 5
			>FROM t => 3
			>DROP TABLE u => DROP TABLE
			COMMIT => COMMIT
			>FROM t => 4
			BEGIN ISOLATION LEVEL REPEATABLE READ => BEGIN
			FROM t => 4
			>UPDATE t SET x = 6 => UPDATE 1
			FROM t => 4
			DELETE FROM t => 40001
			COMMIT => ROLLBACK
			BEGIN => BEGIN
			DELETE FROM t => DELETE 1`)
		time.Sleep(2 * statement.IdleTime)
		if got := answer(t, a, "COMMIT"); got == "COMMIT" || got == "ROLLBACK" {
			t.Errorf("COMMIT after the idle time answers %s, and no error", got)
		}
		play(t, a, b, `
			SET idle_in_transaction_session_timeout = 0 => SET
			BEGIN => BEGIN
			DELETE FROM t => DELETE 1`)
		time.Sleep(2 * statement.IdleTime)
		play(t, a, b, "COMMIT => COMMIT")
	})
}
