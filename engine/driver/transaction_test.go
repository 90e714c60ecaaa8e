package driver_test

import (
	"cmp"
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

func TestTransactions(t *testing.T) {
	addr, _ := serve(t, remote.ServeOptions{})
	for _, source := range []string{"", "eau2://" + addr + "?"} {
		db, ctx := open(t, source+"constraints=true&multi-statements=true"), t.Context()
		failed := func(_ sql.Result, err error) error { return err }
		check := func(when string, want int, errs ...error) {
			t.Helper()
			var n int
			if err := cmp.Or(errors.Join(errs...), db.QueryRow("SELECT COUNT(*) FROM t").Scan(&n)); err != nil || n != want {
				t.Fatalf("%s %s: %d rows, %v", source, when, n, err)
			}
		}
		begin := func(o *sql.TxOptions) *sql.Tx {
			tx, err := db.BeginTx(ctx, o)
			if err != nil {
				t.Fatal(err)
			}
			return tx
		}
		check("a script", 1, failed(db.Exec("CREATE TABLE t (s STRING NOT NULL);; BEGIN; INSERT INTO t VALUES (';'); COMMIT; -- end")))
		if _, err := db.Exec("INSERT INTO t VALUES (NULL)"); !errors.Is(err, engine.ErrConstraint) {
			t.Errorf("a NULL: %v", err)
		}
		const insert = "INSERT INTO t VALUES ('x')"
		tx := begin(nil)
		check("before the end", 1, failed(tx.Exec(insert)))
		check("after Rollback", 1, tx.Rollback())
		tx = begin(&sql.TxOptions{Isolation: sql.LevelReadCommitted})
		check("after Commit", 2, failed(tx.Exec(insert)), tx.Commit())
		tx = begin(&sql.TxOptions{ReadOnly: true})
		if _, err := tx.Exec(insert); err == nil || tx.Commit() != nil {
			t.Error("a read-only transaction writes, or does not commit")
		}
		if _, err := db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelLinearizable}); err == nil {
			t.Error("a level above serializable is accepted")
		}

		c, err := db.Conn(ctx)
		check("BEGIN on a Conn", 2, err, failed(c.ExecContext(ctx, "BEGIN")), failed(c.ExecContext(ctx, insert)))
		check("COMMIT on a Conn", 3, failed(c.ExecContext(ctx, "COMMIT")))
		check("an abandoned Conn", 2, failed(c.ExecContext(ctx, "BEGIN; "+insert)), c.Close(), failed(db.Exec("DELETE FROM t WHERE s = ';'")))
		if _, err := db.Exec("ROLLBACK"); err == nil || !strings.Contains(err.Error(), "pool") {
			t.Errorf("ROLLBACK on the pool: %v", err)
		}

		check("an identity column", 2, failed(db.Exec("CREATE TABLE u (id SERIAL, x INT)")))
		for i, text := range []string{"INSERT INTO u (x) VALUES (1), (2)", "INSERT INTO u (x) VALUES (3), (4) RETURNING id"} {
			r, err := db.Exec(text)
			if err != nil {
				t.Fatal(err)
			}
			id, _ := r.LastInsertId()
			if n, _ := r.RowsAffected(); n != 2 || id != int64(2*i+2) {
				t.Errorf("%s: %d rows, last id %d", text, n, id)
			}
		}
	}
}
