package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"math/big"
	"runtime"
	"time"

	"github.com/duckdb/duckdb-go/v2"
)

// connection is a system behind database/sql: DuckDB, or eau2 if setup.Driver is set.
type connection struct {
	name string
	db   *sql.DB
	conn *sql.Conn // the only connection, because temporary tables belong to it
}

func connect(ctx context.Context, name, driver, source string) (*connection, error) {
	db, err := sql.Open(driver, source)
	if err != nil {
		return nil, err
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &connection{name, db, conn}, nil
}

// openDuck starts DuckDB with an empty database in memory.
func openDuck(ctx context.Context, s setup) (*connection, error) {
	d, err := connect(ctx, s.Side.Name, "duckdb", fmt.Sprintf("?threads=%d", runtime.GOMAXPROCS(0)))
	if err != nil {
		return nil, err
	}
	settings := fmt.Sprintf("SET temp_directory = '%s';", s.Temp)
	if !s.Once { // keep freed memory for the next run
		settings += "SET allocator_flush_threshold = '100GB'; SET allocator_bulk_deallocation_flush_threshold = '100GB';"
	}
	if s.Memory > 0 {
		settings += fmt.Sprintf("SET memory_limit = '%dB'", s.Memory)
	}
	if err := d.Run(ctx, settings); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func (d *connection) Name() string { return d.name }

func (d *connection) Run(ctx context.Context, text string) error {
	if _, err := d.conn.ExecContext(ctx, text); err != nil {
		return fmt.Errorf("%s: %s: %w", d.name, text, err)
	}
	return nil
}

func (d *connection) Rows(ctx context.Context, text string, row func([]any) error) error {
	rows, err := d.conn.QueryContext(ctx, text)
	if err != nil {
		return fmt.Errorf("%s: %s: %w", d.name, text, err)
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return err
	}
	values, dest := make([]any, len(names)), make([]any, len(names))
	for i := range dest {
		dest[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(dest...); err != nil {
			return err
		}
		for i := range values {
			if values[i], err = plain(values[i]); err != nil {
				return fmt.Errorf("%s: column %s: %w", d.name, names[i], err)
			}
		}
		if err := row(values); err != nil {
			return err
		}
	}
	return rows.Err()
}

// plain returns a value that the driver scanned as one of the types that system.Rows promises.
func plain(v any) (any, error) {
	switch v := v.(type) {
	case nil, bool, int64, string:
		return v, nil
	case float64:
		if math.IsNaN(v) { // the correlation with a column that does not vary: NULL in eau2
			return nil, nil
		}
		return v, nil
	case time.Time:
		return instantText(v.UTC().Format("2006-01-02 15:04:05.999999999")), nil
	case duckdb.Decimal:
		return v.Float64(), nil
	case []byte: // a UUID, since no query returns a BLOB
		if len(v) == len(duckdb.UUID{}) {
			return new(duckdb.UUID(v)).String(), nil
		}
	case int16:
		return int64(v), nil
	case int32:
		return int64(v), nil
	case *big.Int: // HUGEINT, the type of a sum of integers
		if v.IsInt64() {
			return v.Int64(), nil
		}
	}
	return nil, fmt.Errorf("unexpected value %v (%T)", v, v)
}

func duckVersion(ctx context.Context) (v string, err error) {
	db, err := sql.Open("duckdb", "")
	if err != nil {
		return "", err
	}
	defer db.Close()
	err = db.QueryRowContext(ctx, "SELECT version()").Scan(&v)
	return v, err
}

func (d *connection) Close() error {
	d.conn.Close()
	return d.db.Close()
}
