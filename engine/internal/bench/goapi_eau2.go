package main

import (
	"context"
	"database/sql"
	"errors"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
)

var _ = engine.RegisterFunc("cents_due", func(a struct {
	ID    int64
	Price float64
}) (int64, error) {
	return centsDue(a.ID, a.Price), nil
})

// eau2API is the goAPI of eau2.
type eau2API struct {
	engine *engine.Engine
	db     *sql.DB
}

func openEau2API(ctx context.Context) (goAPI, error) {
	e, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		return nil, err
	}
	connector, err := driver.OpenConnector(e, "times=true")
	if err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return eau2API{e, sql.OpenDB(connector)}, nil
}

func (a eau2API) DB() *sql.DB  { return a.db }
func (a eau2API) Close() error { return errors.Join(a.db.Close(), a.engine.Close()) }

func (a eau2API) indexSales(context.Context) error { return nil }

func (a eau2API) appendSales(ctx context.Context, from saleMaker, rows int64) error {
	if _, err := a.engine.Exec(ctx, createSales); err != nil {
		return err
	}
	to, err := engine.NewAppender[sale](ctx, a.engine, "sales")
	if err != nil {
		return err
	}
	defer to.Abort()
	for id := range rows {
		if err := to.Append(from.sale(id)); err != nil {
			return err
		}
	}
	_, err = to.Commit(ctx)
	return err
}

func (a eau2API) readSales(ctx context.Context) (sum int64, _ error) {
	for s, err := range engine.Stream[sale](a.engine.Query(ctx, allSales)) {
		if err != nil {
			return 0, err
		}
		sum += s.checksum()
	}
	return sum, nil
}
