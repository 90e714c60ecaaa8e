package engine

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"reflect"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// RegisterTableFunc registers f as a function for FROM, whose arguments are constants or
// parameters. A stands for them as in RegisterFunc; a NULL that it cannot take gives no rows. If T
// is a struct, its fields are the columns. Otherwise the only column has the name of the function.
//
// The rows stream, on the node that got the statement, so they may be endless under a LIMIT. The
// sequence must end when yield returns false or ctx ends. An error or a panic ends the statement.
// One statement may call f several times, also concurrently. ReadOnly refuses table functions.
//
// Call RegisterTableFunc when the program starts. It panics for the same reasons as RegisterFunc.
func RegisterTableFunc[A, T any](name string, f func(context.Context, A) iter.Seq2[T, error]) {
	params, err := paramsOf[A]()
	checkRegistration(name, err)
	t := &tableFunc[A, T]{name: name, call: f, params: params}
	t.fields, t.columns, err = rowColumns(reflect.TypeFor[T](), name)
	checkRegistration(name, cmp.Or(err, sql.FreeTableName(name)))
	checkRegistration(name, function.RegisterTable(&function.Table{
		Name: name, Usage: params.usage(name), Params: params.types, Columns: t.columns, Rows: t.rows,
	}))
}

// tableFunc is a table function in Go.
type tableFunc[A, T any] struct {
	name    string
	call    func(context.Context, A) iter.Seq2[T, error]
	params  *params[A]
	fields  []govalue.Field // one field of T for each column
	columns sqltype.Schema
}

// rowColumns returns the columns of rows of a Go type, and their fields. A type that is no struct
// has one, with the name whole.
func rowColumns(row reflect.Type, whole string) (fields []govalue.Field, columns sqltype.Schema, err error) {
	all := []govalue.Field{govalue.Whole(row)}
	if hasColumns(row) {
		all = govalue.Fields(row)
	}
	for _, f := range all {
		if f.Hidden {
			continue
		}
		name := cmp.Or(f.Name, whole)
		sqlType, err := govalue.TypeOf(f.Type)
		if err != nil {
			return nil, columns, fmt.Errorf("field %s: %w", cmp.Or(f.GoName, name), err)
		}
		fields = append(fields, f)
		columns.Add(name, sqlType)
	}
	return fields, columns, checkColumns(columns.Columns)
}

// rows is function.Table.Rows.
func (t *tableFunc[A, T]) rows(
	ctx context.Context, args []*vector.Vec, kinds sqltype.Kinds, emit func(*vector.Batch) error,
) (err error) {
	defer function.Recover(&err, "function "+t.name, vector.Place{})
	calls, err := t.params.newReader(args, kinds).read(args, 1)
	if len(calls) > 0 {
		err = t.stream(ctx, calls[0], emit)
	}
	if err != nil {
		return fmt.Errorf("function %s: %w", t.name, err)
	}
	return nil
}

func (t *tableFunc[A, T]) stream(ctx context.Context, arg A, emit func(*vector.Batch) error) error {
	batcher, err := govalue.NewBatcher[T](t.fields, t.columns, 1, "")
	if err != nil {
		return err
	}
	batcher.Losses = loss.From(ctx)
	out := &rowEmitter[T]{batcher: batcher, emit: emit}
	ctx, cancel := context.WithCancelCause(ctx)
	var flushing sync.WaitGroup
	defer flushing.Wait()
	defer cancel(nil)
	task.Go(&flushing, func() error { return out.flushPeriodically(ctx) }, cancel)
	for row, failure := range t.call(ctx, arg) {
		if err = cmp.Or(failure, ctx.Err()); err != nil {
			break
		}
		if err = out.add(row); err != nil {
			break
		}
	}
	return cmp.Or(out.flush(), context.Cause(ctx), err)
}

// flushPeriod is the longest time that a row of a slow table function waits for its batch to fill.
const flushPeriod = 20 * time.Millisecond

// rowEmitter passes rows on in batches.
type rowEmitter[T any] struct {
	mu      sync.Mutex
	batcher *govalue.Batcher[T]
	emit    func(*vector.Batch) error
	err     error // the first
}

func (e *rowEmitter[T]) add(row T) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.err == nil {
		_, e.err = e.batcher.Add([]T{row})
	}
	if e.batcher.Full() {
		e.emitBatch()
	}
	return e.err
}

func (e *rowEmitter[T]) flush() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.emitBatch()
	return e.err
}

// emitBatch passes on the rows that wait. e.mu is held.
func (e *rowEmitter[T]) emitBatch() {
	var b *vector.Batch
	if e.err == nil {
		b, e.err = e.batcher.Take()
	}
	if b != nil {
		e.err = e.emit(b)
	}
}

func (e *rowEmitter[T]) flushPeriodically(ctx context.Context) error {
	tick := time.NewTicker(flushPeriod)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			if err := e.flush(); err != nil {
				return err
			}
		}
	}
}
