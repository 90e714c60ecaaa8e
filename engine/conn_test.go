package engine_test

import (
	"errors"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func openSession(t *testing.T, db DB) *Conn {
	t.Helper()
	c, err := NewSession(t.Context(), db)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func TestSessionsShareNoState(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		converse(t, db, "CREATE SEQUENCE s", "CREATE TABLE t AS SELECT 'shared' x", "SET dialect = mysql")
		a, b := openSession(t, db), openSession(t, db)
		converse(t, db, "SET dialect = standard")
		converse(t, a, "SHOW dialect => mysql", "SET dialect = standard", "SET search_path = other, public",
			"SET VARIABLE v = 7", "SELECT nextval('s')", "CREATE TEMP TABLE t AS SELECT 'of a' x",
			"CREATE TEMP VIEW w AS SELECT x FROM t", "PREPARE p AS SELECT 8", "BEGIN", "ROLLBACK")
		for _, other := range []Querier{b, db} {
			converse(t, other, "SELECT getvariable('v') => NULL", "SELECT currval('s') => error", "EXECUTE p => error",
				"SELECT x FROM t => shared", "SELECT * FROM w => error", "SHOW search_path => $user")
		}
		converse(t, b, "SHOW dialect => mysql", "SET dialect = standard", "SELECT nextval('s')",
			"CREATE TEMP TABLE t AS SELECT 'of b' x", "SELECT x FROM t => of b")
		converse(t, a, "SELECT getvariable('v') => /7/", "SELECT currval('s') => /1/", "SELECT x FROM t => of a",
			"SELECT x FROM w => of a", "EXECUTE p => /8/")
	})
}

func TestCloseEndsASession(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, db := range []DB{e, ServeTo(t, e, remote.ServeOptions{})} {
		c := openSession(t, db)
		converse(t, c, "CREATE TEMP TABLE t (n INT)", "BEGIN", "CREATE TABLE u (n INT)")
		if err := errors.Join(c.Close(), c.Close()); err != nil {
			t.Fatal(err)
		}
		WaitFor(t, func() bool { return len(Core(e).Node.Snapshot().Tables()) == 0 })
		if _, err := c.Exec(t.Context(), "SELECT 1"); !errors.Is(err, ErrClosed) {
			t.Errorf("a statement after Close: %v", err)
		}
		converse(t, db, "SELECT 1")
	}
}

func TestSessionsEndWithTheirEngine(t *testing.T) {
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	converse(t, openSession(t, e), "CREATE TEMP TABLE t (n INT)")
	e.Close()
	if left := Core(OpenEngine(t, Options{Dir: dir, ReadOnly: true})).Node.Snapshot().Tables(); len(left) > 0 {
		t.Errorf("the directory still has %q", left)
	}
	for _, db := range []DB{e, nil, new(Engine), (*Engine)(nil), new(remote.Client), (*remote.Client)(nil)} {
		if _, err := NewSession(t.Context(), db); err == nil {
			t.Errorf("a closed or empty %T has a session", db)
		}
	}
}

func TestAClosedDBHasNoNewSession(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		db.Close()
		if _, err := NewSession(t.Context(), db); !errors.Is(err, ErrClosed) {
			t.Errorf("got %v", err)
		}
	})
}
