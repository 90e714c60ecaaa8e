package postgres

import (
	"cmp"
	"context"
	"runtime"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// table is a table or view. It is a foreign.Scanner.
type table struct {
	catalog *catalog
	name    foreign.Name
	rows    int64
	columns []attribute

	visible     bool // the search path finds the table
	truncatable bool // true for tables and plain views; a materialized view never looks empty
	lockable    bool // the user may read all of it, as LOCK TABLE demands
}

// shortName returns the name without a schema that it does not need.
func (t *table) shortName() foreign.Name {
	if t.visible {
		return foreign.Name{Table: t.name.Table}
	}
	return t.name
}

func (t *table) quotedName() string {
	return sqltext.DoubleQuote(t.name.Schema) + "." + sqltext.DoubleQuote(t.name.Table)
}

func (t *table) Schema() (s sqltype.Schema, rows int64) {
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
	return "SELECT " + strings.Join(list, ", ") + " FROM " + t.quotedName() + r.Clauses()
}

func (t *table) Count(ctx context.Context, limit int64) (int64, error) {
	var rows [][][]byte
	err := t.catalog.conn.background(ctx, func() error {
		return t.catalog.read(ctx, func(<-chan struct{}) (err error) {
			rows, err = t.catalog.conn.exec("SELECT count(*) FROM (" + t.query(foreign.Request{Limit: limit}) + ") t")
			return err
		})
	})
	if err != nil || len(rows) != 1 || len(rows[0]) != 1 {
		return 0, cmp.Or(err, errMalformed)
	}
	return strconv.ParseInt(string(rows[0][0]), 10, 64)
}

// maxDecoders is more goroutines than one connection keeps busy.
const maxDecoders = 4

func (t *table) Scan(ctx context.Context, r foreign.Request, emit foreign.Emit) error {
	g, ctx := task.WithContext(ctx)
	blocks, free := make(chan block), make(chan []byte, maxDecoders+1)
	for range min(runtime.GOMAXPROCS(0)+1, maxDecoders) {
		g.Go(func() error {
			d := newDecoder(t.columns, r.Cols, loss.From(ctx))
			for {
				var b block
				select {
				case b = <-blocks:
				case <-ctx.Done():
					return ctx.Err()
				}
				if b.rows == 0 { // the channel is closed
					return nil
				}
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
		})
	}
	g.Go(func() error {
		return t.catalog.conn.background(ctx, func() error {
			defer close(blocks)
			return t.copy(ctx, r, &blockWriter{ctx: ctx, to: blocks, free: free})
		})
	})
	return g.Wait()
}

// copy writes the rows of a scan to w.
func (t *table) copy(ctx context.Context, r foreign.Request, w *blockWriter) error {
	defer w.close()
	conn := t.catalog.conn
	err := t.catalog.read(ctx, func(contended <-chan struct{}) error {
		w.contended, w.closed = contended, conn.lifetime.Done()
		_, err := conn.pg.CopyTo(conn.lifetime, w, "COPY ("+t.query(r)+") TO STDOUT (FORMAT binary)")
		return err
	})
	if err != nil {
		return err
	}
	return w.finish()
}
