package clients

import (
	"cmp"
	"database/sql"
	"errors"
	"testing"
	"testing/fstest"
	"time"

	"github.com/golang-migrate/migrate/v4"
	"github.com/golang-migrate/migrate/v4/database/redshift"
	"github.com/golang-migrate/migrate/v4/source/iofs"
	"github.com/pressly/goose/v3"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"

	"github.com/eau2db/eau2/engine"
)

// openDir opens an engine on a new directory.
func openDir(t *testing.T, options string) *sql.DB {
	db, err := sql.Open("eau2", "dir="+t.TempDir()+"&times=true&constraints=true"+options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

// expect checks that no step has failed, and the only value of a query.
func expect(t *testing.T, db *sql.DB, query, want string, steps ...error) {
	t.Helper()
	var got string
	if err := cmp.Or(errors.Join(steps...), db.QueryRow(query).Scan(&got)); err != nil || got != want {
		t.Fatalf("%s gives %q, %v; want %q", query, got, err, want)
	}
}

func errOf[T any](_ T, err error) error { return err }

const (
	createUsers = "CREATE TABLE users (id SERIAL PRIMARY KEY, name TEXT NOT NULL);\nINSERT INTO users (name) VALUES ('ann');\n"
	addAge      = "ALTER TABLE users ADD COLUMN age INT DEFAULT 0;\nUPDATE users SET age = 30;\n"
	dropAge     = "ALTER TABLE users DROP COLUMN age;\n"
	dropUsers   = "DROP TABLE users;\n"
	userColumns = "SELECT COUNT(*) FROM information_schema.columns WHERE table_name = 'users'"
)

func TestGooseMigratesUpAndDown(t *testing.T) {
	file := func(up, down string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("-- +goose Up\n" + up + "-- +goose Down\n" + down)}
	}
	db, ctx := openDir(t, ""), t.Context()
	p, err := goose.NewProvider(goose.DialectPostgres, db, fstest.MapFS{
		"1_users.sql": file(createUsers, dropUsers), "2_age.sql": file(addAge, dropAge),
		"3_broken.sql": file("DELETE FROM users;\nDROP TABLE nowhere;\n", ""),
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Up(ctx); !errors.Is(err, engine.ErrNoTable) {
		t.Fatalf("the third migration gives %v", err)
	}
	expect(t, db, "SELECT name || age FROM users", "ann30", errOf(p.Status(ctx)))
	expect(t, db, userColumns, "2", errOf(p.Down(ctx)))
	expect(t, db, userColumns, "0", errOf(p.DownTo(ctx, 0)))
	expect(t, db, "SELECT MAX(version_id) FROM goose_db_version", "2", errOf(p.UpTo(ctx, 2)))
}

func TestMigrateMigratesUpAndDown(t *testing.T) {
	db := openDir(t, "&multi-statements=true")
	files, err := iofs.New(fstest.MapFS{
		"1_users.up.sql": {Data: []byte(createUsers)}, "1_users.down.sql": {Data: []byte(dropUsers)},
		"2_age.up.sql": {Data: []byte("BEGIN;\n" + addAge + "COMMIT;\n")}, "2_age.down.sql": {Data: []byte(dropAge)},
	}, ".")
	if err != nil {
		t.Fatal(err)
	}
	target, err := redshift.WithInstance(db, &redshift.Config{}) // PostgreSQL without advisory locks
	if err != nil {
		t.Fatal(err)
	}
	m, err := migrate.NewWithInstance("iofs", files, "eau2", target)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	expect(t, db, "SELECT name || age || version || dirty FROM users, schema_migrations", "ann302false", m.Up())
	expect(t, db, userColumns, "2", m.Steps(-1))
	expect(t, db, userColumns, "0", m.Down())
	expect(t, db, "SELECT COUNT(*) FROM information_schema.tables", "0", m.Up(), m.Drop())
}

type customer struct {
	gorm.Model
	Email  string `gorm:"uniqueIndex;size:100;not null"`
	Credit float64
	Active bool `gorm:"default:true"`
	Born   *time.Time
	Orders []order
}

type order struct {
	ID         uint
	CustomerID uint
	Item       string
}

func TestGormCreatesSavesAndDeletes(t *testing.T) {
	db := openDir(t, "")
	g, err := gorm.Open(postgres.New(postgres.Config{Conn: db}), &gorm.Config{Logger: logger.Discard})
	if err != nil {
		t.Fatal(err)
	}
	const all = "SELECT GROUP_CONCAT(id || email || credit ORDER BY id) FROM customers WHERE deleted_at IS NULL AND active"
	ann, others := customer{Email: "ann", Orders: []order{{Item: "pen"}, {Item: "ink"}}}, []customer{{Email: "bob"}, {Email: "cy"}}
	expect(t, db, all, "1ann0.0,2bob0.0,3cy0.0", g.AutoMigrate(&customer{}, &order{}), g.Create(&ann).Error, g.Create(&others).Error)
	if ann.ID != 1 || ann.Orders[1].ID != 2 || others[1].ID != 3 {
		t.Errorf("the ids come back as %v and %v", ann, others)
	}
	ann.Credit, others[0].Credit = 1.5, 2.5
	expect(t, db, all, "1ann1.5,2bob2.5,3cy0.0", g.Save(&ann).Error, g.Save(&others).Error)
	expect(t, db, all, "1ann1.5", g.Delete(&others[0]).Error, g.Unscoped().Delete(&others[1]).Error)
	expect(t, db, all, "1ann4.0", g.Transaction(func(tx *gorm.DB) error {
		var c customer
		if err := tx.Transaction(func(tx *gorm.DB) error {
			return cmp.Or(tx.Delete(&ann).Error, tx.Create(&customer{Email: "ann"}).Error)
		}); !errors.Is(err, engine.ErrConstraint) {
			t.Errorf("a second ann gives %v", err)
		}
		err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).Preload("Orders").First(&c, "email = ?", "ann").Error
		return cmp.Or(err, tx.Model(&c).Update("credit", 2*len(c.Orders)).Error)
	}))
}
