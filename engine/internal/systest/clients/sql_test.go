package clients

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	_ "github.com/apache/arrow-go/v18/arrow/flight/flightsql/driver"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// openSQL connects by arrow-go's driver for database/sql.
func openSQL(t *testing.T) *sql.DB {
	t.Helper()
	db, err := sql.Open("flightsql", "flightsql://"+serve(t)+"?timeout=60s&token="+token)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func TestSQLReadsManyLongRows(t *testing.T) {
	db := openSQL(t)
	r, err := db.Query("SELECT n, f, s FROM t LIMIT 10000")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	n := 0
	for ; r.Next(); n++ {
		var i int
		var f float64
		var s string
		if err := r.Scan(&i, &f, &s); err != nil || i != n || f != float64(n)+0.5 || len(s) != 3000 {
			t.Fatalf("row %d is %d, %v, %d bytes, %v", n, i, f, len(s), err)
		}
	}
	if n != rows || r.Err() != nil {
		t.Errorf("%d rows, %v", n, r.Err())
	}
}

func TestSQLParameters(t *testing.T) {
	db := openSQL(t)
	for _, v := range []any{int64(7), 2.5, "text", true} {
		var got any
		if err := db.QueryRow("SELECT ? AS x", v).Scan(&got); err != nil || got != v {
			t.Errorf("%v becomes %v, %v", v, got, err)
		}
	}
	stmt, err := db.Prepare("SELECT s FROM t WHERE n = ? AND f > ?")
	if err != nil {
		t.Fatal(err)
	}
	defer stmt.Close()
	for i := range 3 {
		var s string
		if err := stmt.QueryRow(i, i).Scan(&s); err != nil || len(s) != 3000 {
			t.Errorf("row %d: %d bytes, %v", i, len(s), err)
		}
	}
	var n int
	if err := db.QueryRow("SELECT :a - :b", sql.Named("b", 1), sql.Named("a", 3)).Scan(&n); err != nil || n != 2 {
		t.Errorf("named parameters give %d, %v", n, err)
	}
	if err := db.QueryRow("SELECT ? + ?", 1).Scan(&n); status.Code(err) != codes.InvalidArgument {
		t.Errorf("too few parameters: %v", err)
	}
}

func TestSQLStatements(t *testing.T) {
	db := openSQL(t)
	for _, s := range []string{"CREATE TABLE u AS SELECT n FROM t LIMIT 5", "ALTER TABLE u RENAME TO v", "DROP TABLE v"} {
		if _, err := db.Exec(s); err != nil {
			t.Errorf("%s: %v", s, err)
		}
	}
	var name string
	r, err := db.Query("SHOW TABLES")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	columns, err := r.Columns()
	if err != nil || !r.Next() {
		t.Fatalf("columns %q, %v", columns, errors.Join(err, r.Err()))
	}
	values := []any{&name}
	for range columns[1:] {
		values = append(values, new(any))
	}
	if err := r.Scan(values...); err != nil || name != "t" {
		t.Errorf("table %q, %v", name, err)
	}
}

func TestSQLErrorsHaveCodes(t *testing.T) {
	db := openSQL(t)
	for s, want := range map[string]codes.Code{
		"SELEC 1":               codes.InvalidArgument,
		"SELECT nothing FROM t": codes.InvalidArgument,
		"SELECT * FROM nowhere": codes.NotFound,
		"SELECT n * 9223372036854775807 FROM t WHERE n > 1": codes.InvalidArgument,
	} {
		var x any
		if err := db.QueryRow(s).Scan(&x); status.Code(err) != want {
			t.Errorf("%s: %v", s, err)
		}
	}
	for s, want := range map[string]codes.Code{
		"DROP TABLE nowhere":                codes.NotFound,
		"CREATE TABLE t AS SELECT 1 AS one": codes.AlreadyExists,
	} {
		if _, err := db.Exec(s); status.Code(err) != want {
			t.Errorf("%s: %v", s, err)
		}
	}
}

func TestSQLTransactions(t *testing.T) {
	db := openSQL(t)
	for _, want := range []string{"0", "1"} {
		tx, err := db.Begin()
		if err != nil {
			t.Fatal(err)
		}
		end := map[string]func() error{"0": tx.Rollback, "1": tx.Commit}[want]
		expect(t, db, "SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'u'", want, errOf(tx.Exec("CREATE TABLE u (x INT)")), end())
	}
}

func TestSQLQueriesCanBeCancelled(t *testing.T) {
	db := openSQL(t)
	ctx, cancel := context.WithCancel(t.Context())
	r, err := db.QueryContext(ctx, "SELECT s FROM t")
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if !r.Next() {
		t.Fatal(r.Err())
	}
	cancel()
	n := 1
	for r.Next() {
		n++
	}
	if n == rows { // the driver sometimes takes the end of the stream for that of the rows, without an error
		t.Errorf("%d rows, %v", n, r.Err())
	}
	if err := db.Ping(); err != nil {
		t.Error(err)
	}
}
