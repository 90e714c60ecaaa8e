package driver_test

import (
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestEachConnectionCanHaveASession(t *testing.T) {
	const options = "sessions=true&multi-statements=true&dialect=mysql"
	e := enginetest.OpenEngine(t, engine.Options{})
	connector, err := driver.OpenConnector(e, options)
	if err != nil {
		t.Fatal(err)
	}
	onEngine := sql.OpenDB(connector)
	defer onEngine.Close()
	addr, _ := serve(t, remote.ServeOptions{})
	for _, db := range []*sql.DB{open(t, ":memory:?"+options), open(t, "eau2://"+addr+"?"+options), onEngine} {
		for _, want := range []string{"first", "second"} {
			c, err := db.Conn(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			_, made := c.ExecContext(t.Context(), `CREATE TEMP TABLE t AS SELECT "`+want+`" x; SET dialect = standard`)
			tx, err := c.BeginTx(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			var got string
			err = errors.Join(made, tx.Rollback(), c.QueryRowContext(t.Context(), `SELECT "x" FROM t`).Scan(&got))
			if err != nil || got != want {
				t.Errorf("the %s connection reads %q, %v", want, got, err)
			}
		}
	}
	if got := enginetest.Text(t, e, "SHOW dialect", false); !strings.Contains(got, "standard") {
		t.Errorf("the engine has %s", got)
	}
}

func TestOptionsThatCannotHoldAreRefused(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	for options, want := range map[string]string{"strict=true": "needs sessions=true", "memory=1GB": "no option"} {
		if _, err := driver.OpenConnector(e, options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", options, err, want)
		}
	}
	if _, err := sql.Open("eau2", ":memory:?dir="+t.TempDir()); err == nil {
		t.Error(":memory: takes a directory")
	}
}

func TestSetLocalBelongsToItsTransaction(t *testing.T) {
	db := open(t, ":memory:")
	all := map[string]*sql.Tx{}
	for _, path := range []string{"north", "south"} {
		tx, err := db.Begin()
		if err != nil {
			t.Fatal(err)
		}
		defer tx.Rollback()
		if _, err := tx.Exec("SET LOCAL search_path = " + path); err != nil {
			t.Fatal(err)
		}
		all[path] = tx
	}
	for want, tx := range all {
		var got string
		if err := tx.QueryRow("SHOW search_path").Scan(&got); err != nil || got != want {
			t.Errorf("search_path is %s, %v, want %s", got, err, want)
		}
	}
}
