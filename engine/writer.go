package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TableWriter makes a table of rows, or appends them to one, in the order in which it gets them:
// one at a time by Row, or many at once by Slices. The rows are invisible until Commit. Several
// goroutines may use a TableWriter; the rows of one call stay together. Call Commit or Abort at
// the end. NaN and infinity become NULL: see Warnings. Strings become times in the time zone
// of the session.
type TableWriter struct {
	name    string
	columns []Column
	kinds   sqltype.Kinds
	ctx     context.Context
	ended   func() bool // cancels the abort at the end of ctx
	silent  bool        // nobody can read Warnings, so NaN and infinity are errors

	mu      sync.Mutex
	w       load.Sink
	row     []column.Value      // the next
	targets []*govalue.Target   // one for each column, from the first rows on
	casts   []*conform.TextCast // by column; nil until a string needs one
	losses  loss.Tally
	lost    []string // a client's warnings of losses, after Commit
	err     error    // the first, which is that of Commit, too
	done    bool
}

// Create starts a new table with these columns. The end of ctx, or of the engine, aborts it. Create
// and Commit return ErrTableExists when the name is taken.
func (e *Engine) Create(ctx context.Context, name string, columns []Column) (*TableWriter, error) {
	return e.CreateAt(ctx, name, "", columns)
}

// CreateAt is Create for a table that has a home: one node that stores a replica of all chunks as
// long as it lives, so that Local reads all of the table there. home is the node's id, as
// app.Node.ID returns it. With "" the rows are spread over the nodes.
func (e *Engine) CreateAt(ctx context.Context, name, home string, columns []Column) (*TableWriter, error) {
	if err := checkColumns(columns); err != nil {
		return nil, asError(fmt.Errorf("create table %s: %w", name, err))
	}
	return e.openWriter(ctx, statement.WriterTable{Name: name, Home: home, New: slices.Clone(columns)})
}

// Append starts an append to a table. Its rows are added at the end, atomically, when Commit
// returns. The table keeps its columns, which the rows must have. The end of ctx, or of the
// engine, aborts it. Append and Commit return ErrNoTable if there is no such table, and Commit also
// if its columns or constraints have changed meanwhile.
func (e *Engine) Append(ctx context.Context, name string) (*TableWriter, error) {
	return e.openWriter(ctx, statement.WriterTable{Name: name})
}

func (e *Engine) openWriter(ctx context.Context, t statement.WriterTable) (*TableWriter, error) {
	sink, err := e.inside().OpenSink(ctx, t)
	if err != nil {
		return nil, asError(err)
	}
	return writerTo(sink.Context, sink, t.Name, sink.Seen()), nil
}

// newTableWriter checks columns, and returns a TableWriter for what open returns.
func newTableWriter(
	ctx context.Context, name string, columns []Column, open func([]Column) (load.Sink, error),
) (*TableWriter, error) {
	if err := checkColumns(columns); err != nil {
		return nil, fmt.Errorf("create table %s: %w", name, err)
	}
	columns = append([]Column(nil), columns...)
	sink, err := open(columns)
	if err != nil {
		return nil, err
	}
	return writerTo(ctx, sink, name, columns), nil
}

// writerTo returns a TableWriter that the end of ctx aborts.
func writerTo(ctx context.Context, sink load.Sink, name string, columns []Column) *TableWriter {
	w := &TableWriter{name: name, ctx: ctx, w: sink, kinds: sink.Kinds(), columns: columns}
	w.row = make([]column.Value, len(columns))
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = context.AfterFunc(ctx, func() { w.abort(refine(ctx, context.Cause(ctx))) })
	return w
}

func checkColumns(columns []Column) error {
	if len(columns) == 0 {
		return errors.New("a table needs a column")
	}
	seen := map[string]bool{}
	for i, c := range columns {
		switch {
		case c.Name == "":
			return fmt.Errorf("column %d has no name", i)
		case seen[c.Name]:
			return sqlstate.Errorf(sqlstate.DuplicateColumn, "two columns are called %s", c.Name)
		case c.Type > String:
			return fmt.Errorf("column %s has no type", c.Name)
		}
		seen[c.Name] = true
	}
	return nil
}

// Row adds a row: a Go value for each column, as Query takes them, and nil for NULL. A FLOAT column
// takes integers, too.
func (w *TableWriter) Row(values ...any) error {
	return w.add(func() error {
		if len(values) != len(w.row) {
			return fmt.Errorf("%d values for %d columns", len(values), len(w.row))
		}
		for i, v := range values {
			var err error
			w.row[i], err = w.targets[i].Convert(inner(v))
			if text, isText := v.(string); isText && err != nil {
				w.row[i], err = w.cast(i, text, err)
			}
			if err != nil {
				return fmt.Errorf("column %s: %w", w.columns[i].Name, err)
			}
		}
		return w.w.Row(w.ctx, w.row)
	})
}

// cast converts a string for a column of another type, if the dialect does so in an INSERT. If not,
// it returns the given error.
func (w *TableWriter) cast(col int, text string, refusal error) (column.Value, error) {
	if w.w.Dialect() == "" || w.silent {
		return column.Value{}, refusal
	}
	if w.casts == nil {
		w.casts = make([]*conform.TextCast, len(w.columns))
	}
	if w.casts[col] == nil {
		to := conform.Column{Name: w.columns[col].Name, Type: w.storedType(col), Zone: w.w.Zone()}
		w.casts[col] = conform.NewTextCast(sql.BindCast, w.w.Dialect(), to, &w.losses)
	}
	if cast := w.casts[col].All([]string{text})[0]; !cast.Misfit {
		return cast.Value, nil
	}
	return column.Value{}, refusal
}

// makeTargets fills w.targets, if that has not been done.
func (w *TableWriter) makeTargets() error {
	for col := len(w.targets); col < len(w.columns); col++ {
		t := govalue.NewTarget(w.storedType(col))
		if !w.silent {
			t.AcceptNonFinite()
		}
		if err := t.SetZone(w.w.Zone().Name, w.w.Zone().Style); err != nil {
			return err
		}
		w.targets = append(w.targets, t)
	}
	return nil
}

// storedType returns the type in which the sink takes a column.
func (w *TableWriter) storedType(col int) sqltype.Type {
	if k := w.kinds.At(col); k.StoresDigits() {
		return k.Type()
	}
	return sqltype.NewType(w.columns[col].Type, w.kinds.At(col))
}

// Slices adds rows: a slice for each column, in the order of the columns, with their names and
// types, and all of one length.
func (w *TableWriter) Slices(slices ...ColumnSlice) error {
	return w.add(func() error {
		slices = append([]ColumnSlice(nil), slices...)
		for i, s := range slices {
			if k := w.kinds.At(i); k.Of.IsNumber() && !k.StoresDigits() && s.column.Type == Int {
				slices[i] = s.asText()
			} else if !w.silent {
				slices[i] = s.finite(&w.losses)
			}
		}
		n, err := checkSlices(w.columns, slices)
		if err != nil {
			return err
		}
		var texts [][]string
		for i, s := range slices {
			if w.kinds.At(i).StoresDigits() {
				slices[i] = s.asText()
			} else if read := w.targets[i].ReadTimes(s.text, s.nulls); read != nil {
				slices[i] = SliceNulls(s.column.Name, read, s.nulls)
			}
			if s.text != nil {
				texts = append(texts, s.text)
			}
		}
		return w.w.Rows(w.ctx, n, texts, func(i int, b *column.Builder, lo, hi int) { slices[i].add(b, lo, hi) })
	})
}

func (w *TableWriter) add(f func() error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.w == nil {
		return errNoWriter
	}
	if w.err != nil {
		return w.err
	}
	err := w.makeTargets()
	if err == nil {
		err = f()
	}
	if err != nil {
		w.fail(refine(w.ctx, err))
	}
	return w.err
}

func (w *TableWriter) fail(err error) { w.err = fmt.Errorf("write table %s: %w", w.name, err) }

var errNoWriter = errors.New("an empty TableWriter: Create makes one")

var errWritten = errors.New("it has been committed or aborted")

// Commit makes the rows visible on all nodes, atomically and permanently. After an error nothing
// is left of them.
func (w *TableWriter) Commit(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.w == nil {
		return errNoWriter
	}
	if w.done {
		return w.err
	}
	for i, t := range w.targets {
		t.Report(&w.losses, w.columns[i].Name)
	}
	if local, ok := w.w.(*statement.LocalSink); ok {
		statement.Warn(local.Context, w.losses.Warnings()...)
	} else {
		w.lost = w.losses.Warnings()
	}
	err := w.err
	if err == nil {
		err = refine(ctx, w.w.Commit(ctx))
	}
	return errors.Join(err, w.finish(errWritten, err))
}

// Warnings says after Commit which values the columns of a table have changed or cannot read, such
// as a number that a DECIMAL has rounded.
func (w *TableWriter) Warnings() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.w == nil {
		return nil
	}
	return slices.Concat(w.w.Warnings(), w.lost)
}

// Abort removes all that was written. After Commit it does nothing.
func (w *TableWriter) Abort() error { return w.abort(errWritten) }

func (w *TableWriter) abort(why error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.w == nil || w.done {
		return nil
	}
	return w.finish(why, cmp.Or(w.err, why))
}

// finish removes what has not been committed; why is the error of later writes. failed is nil
// after a commit. w.mu is held.
func (w *TableWriter) finish(why, failed error) error {
	w.done = true
	w.fail(why)
	w.ended()
	return w.w.Abort(failed)
}

// FromSlices makes a table of columns, with Create and TableWriter.Slices. It has no warnings, so
// NaN and infinity are errors.
func (e *Engine) FromSlices(ctx context.Context, name string, columns ...ColumnSlice) (*DataFrame, error) {
	fields := make([]Column, len(columns))
	for i, c := range columns {
		fields[i] = c.column
	}
	w, err := e.Create(ctx, name, fields)
	if err != nil {
		return nil, err
	}
	defer w.Abort()
	w.silent = true
	if err := w.Slices(columns...); err != nil {
		return nil, err
	}
	if err := w.Commit(ctx); err != nil {
		return nil, err
	}
	return e.storedTable(name), nil
}

// FromRows makes a table of rows. It may iterate over them until ctx ends.
//
// Deprecated: Use [FromStructs] and [DataFrame.Save], or [Engine.Create] and [TableWriter.Row].
func (e *Engine) FromRows(ctx context.Context, name string, columns []Column, rows iter.Seq[[]Value]) (*DataFrame, error) {
	if rows == nil {
		return nil, fmt.Errorf("create table %s: there are no rows to ask for", name)
	}
	w, err := e.Create(ctx, name, columns)
	if err != nil {
		return nil, err
	}
	defer w.Abort()
	w.silent = true
	row := make([]any, len(columns))
	for values := range rows {
		row = row[:0]
		for _, v := range values {
			row = append(row, v)
		}
		if err := w.Row(row...); err != nil {
			return nil, err
		}
	}
	if err := w.Commit(ctx); err != nil {
		return nil, err
	}
	return e.storedTable(name), nil
}

// WaitTable returns the table called name as soon as it exists. It waits until then, or until ctx
// ends. The DataFrame is in the standard dialect; that of FromTable follows the session.
func (e *Engine) WaitTable(ctx context.Context, name string) (*DataFrame, error) {
	ctx, end, err := e.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	t, err := e.core.Node.WaitTable(ctx, name)
	if err != nil {
		return nil, refine(ctx, err)
	}
	return e.storedTable(name), t.Release()
}

// Drop removes a table or view, with the foreign keys that refer to it, and the sequences that it
// owns and nothing else uses. Views on it stay, and statements that read it continue. Drop returns
// ErrNoTable when there is none.
func (e *Engine) Drop(ctx context.Context, name string) error {
	return asError(e.inside().Drop(ctx, name))
}
