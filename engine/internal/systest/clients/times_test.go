package clients

import (
	"cmp"
	"database/sql"
	"strings"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/uptrace/bun"
	"github.com/uptrace/bun/dialect/sqlitedialect"
	"gorm.io/driver/mysql"
	"gorm.io/gorm"

	_ "github.com/eau2db/eau2/engine/driver"
)

type event struct {
	Name string
	At   time.Time
}

func TestLibrariesReadTheTimesThatTheyWrote(t *testing.T) {
	db, err := sql.Open("eau2", "times=true")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	x, b := sqlx.NewDb(db, "eau2"), bun.NewDB(db, sqlitedialect.New())
	x.MustExec("CREATE TABLE events (name STRING, at TIMESTAMP)")
	g, err := gorm.Open(mysql.New(mysql.Config{Conn: db, SkipInitializeWithVersion: true}), &gorm.Config{SkipDefaultTransaction: true})
	if err != nil {
		t.Fatal(err)
	}
	for name, writeAndRead := range map[string]func(e, got *event) error{
		"sqlx": func(e, got *event) error {
			_, err := x.NamedExec("INSERT INTO events VALUES (:name, :at)", e)
			return cmp.Or(err, x.Get(got, "SELECT * FROM events WHERE at = ?", e.At))
		},
		"gorm": func(e, got *event) error { return cmp.Or(g.Create(e).Error, g.Take(got, "at = ?", e.At).Error) },
		"bun": func(e, got *event) error {
			e.At = e.At.Truncate(time.Microsecond) // bun writes no more
			_, err := b.NewInsert().Model(e).Exec(t.Context())
			return cmp.Or(err, b.NewSelect().Model(got).Where("at = ?", e.At).Scan(t.Context()))
		},
	} {
		e, got := event{name, time.Date(2024, 5, 1, 12, 0, int(name[0]), 123456789, time.FixedZone("", 7200))}, event{}
		if err := writeAndRead(&e, &got); err != nil || got.Name != name || !got.At.Equal(e.At) {
			t.Errorf("%v comes back as %v, %v", e, got, err)
		}
	}
	x.MustExec("INSERT INTO events VALUES ('odd', 'n/a')")
	if err := x.Select(&[]event{}, "FROM events"); err == nil || !strings.Contains(err.Error(), "n/a") {
		t.Errorf("a text that is no time gives %v", err)
	}
}

func TestFlightSQLGetsTimesIfItAsks(t *testing.T) {
	db, at := openSQL(t), time.Date(2024, 5, 1, 10, 0, 0, 0, time.UTC)
	asks, err := db.Conn(t.Context())
	if err == nil {
		defer asks.Close()
		_, err = asks.ExecContext(t.Context(), "SET times = true")
	}
	const query = "SELECT '2024-05-01T12:00:00+02:00'::TIMESTAMP"
	var typed, text any
	if err := cmp.Or(err, asks.QueryRowContext(t.Context(), query).Scan(&typed), db.QueryRow(query).Scan(&text)); err != nil {
		t.Fatal(err)
	}
	if got, _ := typed.(time.Time); !got.Equal(at) || text != "2024-05-01 10:00:00" {
		t.Errorf("the connection that asked gets %v, and another %v", typed, text)
	}
}
