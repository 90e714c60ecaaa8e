package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"os"

	"github.com/duckdb/duckdb-go/v2"
)

// duckAPI is the goAPI of duckdb-go.
type duckAPI struct {
	*connection
	indexed bool
}

func openDuckAPI(ctx context.Context) (goAPI, error) {
	bigint, errBigint := duckdb.NewTypeInfo(duckdb.TYPE_BIGINT)
	double, errDouble := duckdb.NewTypeInfo(duckdb.TYPE_DOUBLE)
	if err := errors.Join(errBigint, errDouble); err != nil {
		return nil, err
	}
	d, err := openDuck(ctx, setup{Side: duckMemory, Temp: os.TempDir()})
	if err != nil {
		return nil, err
	}
	f := &duckCentsDue{InputTypeInfos: []duckdb.TypeInfo{bigint, double}, ResultTypeInfo: bigint}
	if err := duckdb.RegisterScalarUDF(d.conn, "cents_due", f); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return &duckAPI{connection: d}, nil
}

// duckCentsDue is centsDue as a duckdb.ScalarFunc.
type duckCentsDue duckdb.ScalarFuncConfig

func (f *duckCentsDue) Config() duckdb.ScalarFuncConfig { return duckdb.ScalarFuncConfig(*f) }

func (f *duckCentsDue) Executor() duckdb.ScalarFuncExecutor {
	ofChunk := func(_ context.Context, chunk *duckdb.ChunkIteratorState) error {
		for row, err := range chunk.Rows() {
			if err == nil {
				err = row.SetResult(centsDue((*row.GetValuePtr(0)).(int64), (*row.GetValuePtr(1)).(float64)))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	return duckdb.ScalarFuncExecutor{ChunkContextExecutor: ofChunk}
}

func (a *duckAPI) DB() *sql.DB { return a.db }

func (a *duckAPI) indexSales(ctx context.Context) error {
	if a.indexed {
		return nil
	}
	a.indexed = true
	return a.Run(ctx, "CREATE INDEX sales_id ON sales (id)")
}

func (a *duckAPI) appendSales(ctx context.Context, from saleMaker, rows int64) error {
	if err := a.Run(ctx, createSales); err != nil {
		return err
	}
	return a.conn.Raw(func(conn any) error {
		to, err := duckdb.NewAppenderFromConn(conn.(driver.Conn), "", "sales")
		if err != nil {
			return err
		}
		for id := int64(0); id < rows && err == nil; id++ {
			s := from.sale(id)
			err = to.AppendRow(s.ID, s.Price, s.Product, s.SoldAt)
		}
		return errors.Join(err, to.Close())
	})
}

func (a *duckAPI) readSales(ctx context.Context) (sum int64, _ error) {
	rows, err := a.db.QueryContext(ctx, allSales)
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	var s sale
	for rows.Next() {
		if err := rows.Scan(&s.ID, &s.Price, &s.Product, &s.SoldAt); err != nil {
			return 0, err
		}
		sum += s.checksum()
	}
	return sum, rows.Err()
}
