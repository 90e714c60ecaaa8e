package postgres

import (
	"cmp"
	"context"
	"runtime"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/times"
)

// table is a table or view. It is a foreign.Scanner.
type table struct {
	catalog *catalog
	name    foreign.Name
	rows    int64
	columns []attribute
}

func (t *table) Schema() (s collate.Schema, rows int64) {
	for _, a := range t.columns {
		s.Add(a.name, a.typ)
	}
	return s, t.rows
}

func (t *table) TimeUnit(col int) times.Unit { return t.columns[col].unit }

func (t *table) Condition(c foreign.Cond) (sql string, exact bool) {
	return t.columns[c.Col].condition(c, t.catalog.utf8)
}

func (t *table) query(r foreign.Request) string {
	list := make([]string, len(r.Cols))
	for i, col := range r.Cols {
		list[i] = t.columns[col].sql()
	}
	return "SELECT " + strings.Join(list, ", ") + " FROM " + foreign.QuoteName(t.name.Schema) + "." + foreign.QuoteName(t.name.Table) + r.Clauses()
}

func (t *table) Count(ctx context.Context, limit int64) (rows int64, err error) {
	err = t.catalog.read(ctx, func(conn *pgconn.PgConn) (err error) {
		r := conn.ExecParams(ctx, "SELECT count(*) FROM ("+t.query(foreign.Request{Limit: limit})+") t", nil, nil, nil, nil).Read()
		if r.Err != nil || len(r.Rows) != 1 || len(r.Rows[0]) != 1 {
			return cmp.Or(r.Err, errMalformed)
		}
		rows, err = strconv.ParseInt(string(r.Rows[0][0]), 10, 64)
		return err
	})
	return rows, err
}

// maxDecoders is more goroutines than one connection keeps busy.
const maxDecoders = 4

func (t *table) Scan(ctx context.Context, r foreign.Request, emit foreign.Emit) error {
	g, ctx := task.WithContext(ctx)
	blocks, free := make(chan block), make(chan []byte, maxDecoders+1)
	for range min(runtime.GOMAXPROCS(0)+1, maxDecoders) {
		g.Go(func() error {
			d := newDecoder(t.columns, r.Cols, loss.From(ctx))
			for b := range blocks {
				arrays, err := d.decode(b.data)
				if err == nil {
					err = emit(b.number, arrays[0].N, arrays)
				}
				if err != nil {
					return err
				}
				select {
				case free <- b.data[:0]:
				default:
				}
			}
			return nil
		})
	}
	g.Go(func() error {
		defer close(blocks)
		w := &blockWriter{ctx: ctx, to: blocks, free: free}
		err := t.catalog.read(ctx, func(conn *pgconn.PgConn) error {
			_, err := conn.CopyTo(ctx, w, "COPY ("+t.query(r)+") TO STDOUT (FORMAT binary)")
			return err
		})
		if err != nil || w.rows == 0 {
			return err
		}
		return w.flush()
	})
	return g.Wait()
}
