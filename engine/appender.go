package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Appender adds Go values to a table, and is the fastest way to do so. T is a struct, whose fields
// go to the columns with their names, as Collect matches them. Other columns get their defaults. A
// nil pointer, slice or map is NULL. For a table with one column, T may be its value itself.
// NaN and infinity become NULL, with a warning.
//
// The table gets all rows at Commit, or none. Several goroutines may use an Appender; the rows of
// one call stay together. Call Commit or Abort at the end.
type Appender[T any] struct {
	table  string
	ctx    context.Context
	cancel context.CancelCauseFunc
	stop   func() bool // cancels the abort at the end of ctx
	conn   *Conn
	tx     int64 // the number of the transaction of conn to which the rows belong

	mu      sync.Mutex
	feed    statement.Feed // nil after the end
	batcher *govalue.Batcher[T]
	losses  *loss.Tally
	err     error // all further calls return this error
}

// NewAppender returns an Appender for a table of q: an Engine, Conn, Tx or remote.Client. The end
// of ctx aborts it. A field without a column is an error, unless it has the tag db:"-".
//
// If q has an open transaction, the rows become part of it at the Appender's Commit. Then, and if
// the table enforces constraints or has an identity column, they wait in a temporary file, so that
// other statements need not wait. Otherwise they stream into the table. If the table is dropped or
// altered meanwhile, Commit may fail.
func NewAppender[T any](ctx context.Context, q Querier, table string) (*Appender[T], error) {
	conn, to, err := destinationOf(q)
	if err != nil {
		return nil, asError(err)
	}
	a := &Appender[T]{table: table, conn: conn, tx: conn.tx.Number()}
	target, err := to.AppendTarget(conn.tx.Attach(ctx), table)
	if err != nil {
		return nil, refine(ctx, err)
	}
	fields, columns, err := appendedColumns(reflect.TypeFor[T](), target)
	into, sent := describeAppended(fields, columns, target.Casts)
	if err == nil {
		a.batcher, err = govalue.NewBatcher[T](fields, sent, statement.FeedDepth+1, target.Zone)
	}
	if err != nil {
		return nil, refine(ctx, fmt.Errorf("append to %s: %w", table, err))
	}
	a.losses = new(loss.Tally)
	a.batcher.Losses, into.Losses = a.losses, a.losses
	into.Table, into.Absolute = table, target.Absolute
	tx := &conn.tx
	if a.tx == 0 { // the statement must not join a later transaction
		tx = &statement.Transaction{Session: tx.Session}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ctx, a.cancel = context.WithCancelCause(ctx)
	a.feed = statement.NewFeed(tx.Attach(a.ctx), to, into, a.tx != 0 || target.Locks)
	a.stop = context.AfterFunc(ctx, func() { a.abort(context.Cause(ctx)) })
	return a, nil
}

// destinationOf returns q as a Conn, and what takes its rows.
func destinationOf(q Querier) (*Conn, statement.Destination, error) {
	var conn *Conn
	switch q := q.(type) {
	case *Tx:
		conn = cmp.Or(q, new(Tx)).Conn
	case *Conn:
		conn = q
	case DB:
		conn = NewConn(q)
	}
	if conn != nil {
		if e, ok := conn.db.(*Engine); ok {
			return conn, e.inside().Session(), conn.check()
		}
		if ofClient := statement.Remote.Destination; ofClient != nil && ofClient(conn.db) != nil {
			return conn, ofClient(conn.db), conn.check()
		}
	}
	return nil, nil, fmt.Errorf("an Appender needs an open Engine, Conn, Tx or remote.Client, and this %T is none", q)
}

// hasColumns reports whether the fields of a row of this type are its columns.
func hasColumns(row reflect.Type) bool {
	if row.Kind() == reflect.Pointer {
		row = row.Elem()
	}
	return govalue.IsStruct(row)
}

// appendedColumns returns the fields of a row, and their columns.
func appendedColumns(row reflect.Type, t statement.AppendTarget) (used []govalue.Field, of sqltype.Schema, err error) {
	names := sqltype.FieldNames(t.Columns)
	fields, matches := []govalue.Field{govalue.Whole(row)}, []int{0}
	if hasColumns(row) {
		fields = govalue.Fields(row)
		matches = govalue.Match(fields, names)
	} else if len(names) > 1 {
		return nil, of, fmt.Errorf("%v is one value, for %d columns: use a struct", row, len(names))
	}
	for i, f := range fields {
		switch col := slices.Index(matches, i); {
		case col < 0 && f.Hidden:
		case col < 0:
			return nil, of, sqlstate.Errorf(sqlstate.UndefinedColumn,
				`there is no column %s for field %s; the tag db:"name" chooses another, and db:"-" none`, f.Name, f.GoName)
		case col == t.Generated:
			return nil, of, sqlstate.Errorf(sqlstate.GeneratedAlways,
				`column %s is GENERATED ALWAYS; the tag db:"-" leaves field %s out`, names[col], f.GoName)
		default:
			used = append(used, f)
			of.Add(names[col], t.Type(col))
		}
	}
	if used == nil {
		return nil, of, fmt.Errorf("%v has no exported field", row)
	}
	return used, of, nil
}

// describeAppended returns the columns of some fields, with what their Go types say of the values,
// and the types in which these are sent. casts is that of statement.AppendTarget.
func describeAppended(
	fields []govalue.Field, columns sqltype.Schema, casts bool,
) (into statement.AppendColumns, sent sqltype.Schema) {
	into.Conformed = map[string]sqltype.Type{}
	for i, f := range fields {
		name, t := columns.Columns[i].Name, columns.Type(i)
		switch own, needsCast := f.NeedsCast(t); {
		case needsCast && (casts || t.IsInstant()):
			into.Cast, t = append(into.Cast, i), own
		case f.Conforms(t):
			into.Conformed[name] = t
		}
		sent.Add(name, t)
	}
	into.Columns = sent.Columns
	return into, sent
}

// Append adds rows. The caller may change them afterwards, and all that they point to. Rows are
// converted and checked in batches, so a later call or Commit may return the error of one. An error
// aborts the Appender.
func (a *Appender[T]) Append(rows ...T) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	for a.feed != nil {
		if len(rows) == 0 {
			return nil
		}
		n, err := a.batcher.Add(rows)
		if err == nil && a.batcher.Full() {
			err = a.flush()
		}
		if err != nil {
			a.end(err)
		}
		rows = rows[n:]
	}
	return cmp.Or(a.err, errNoAppender)
}

var errNoAppender = errors.New("an empty Appender: NewAppender makes one")

func (a *Appender[T]) flush() error {
	b, err := a.batcher.Take()
	if b == nil {
		return err
	}
	return a.feed.Add(b)
}

// Commit adds the rows to the table, as one INSERT would, and ends the Appender. The Result has
// their number, and warnings of values that a column has changed. After an error nothing is left of
// them, unless it is ErrUnknownOutcome. It is ErrTxDone if their transaction has ended.
func (a *Appender[T]) Commit(ctx context.Context) (Result, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.feed == nil {
		return Result{}, cmp.Or(a.err, errNoAppender)
	}
	defer context.AfterFunc(ctx, func() { a.cancel(context.Cause(ctx)) })()
	var r *statement.Result
	err := cmp.Or(ctx.Err(), a.ctx.Err(), a.checkTransaction(), a.conn.check())
	if err == nil {
		err = a.flush()
	}
	if err == nil {
		r, err = a.feed.Commit()
	}
	a.end(cmp.Or(err, errWritten))
	if err != nil {
		return Result{}, a.err
	}
	r.Warnings = append(r.Warnings, a.losses.Warnings()...)
	return Finish(&Rows{result: r}, nil)
}

func (a *Appender[T]) checkTransaction() error {
	switch a.tx {
	case a.conn.tx.Number():
		return nil
	case 0:
		return errors.New("a transaction has begun after NewAppender")
	}
	return ErrTxDone
}

// Abort discards the rows. It does nothing after Commit, so it can be deferred.
func (a *Appender[T]) Abort() error { return a.abort(errWritten) }

func (a *Appender[T]) abort(why error) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.feed == nil {
		return nil
	}
	return a.end(why)
}

// end removes what has not been committed. why is the error of later calls.
func (a *Appender[T]) end(why error) error {
	a.err = refine(a.ctx, fmt.Errorf("append to %s: %w", a.table, why))
	a.stop()
	a.cancel(nil)
	err := a.feed.Close()
	a.feed, a.batcher = nil, nil
	return err
}
