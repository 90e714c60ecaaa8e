package main

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// session is what the shell needs from an engine. One goroutine calls its methods, but completion
// may call Tables and Functions from another one while no statement runs.
type session interface {
	// Query runs one statement with values for its parameters. The statement ends when ctx does.
	Query(ctx context.Context, text string, args ...any) (result, error)
	// Tables returns the tables by name.
	Tables(ctx context.Context) ([]engine.TableInfo, error)
	// Functions returns the functions that a statement can call.
	Functions(ctx context.Context) ([]engine.FunctionInfo, error)
	// WithProgress returns a context whose statements report their progress to f.
	WithProgress(ctx context.Context, f func(engine.Progress)) context.Context
	Close() error
}

// result is the stream of rows a statement gives, as *engine.Rows has it.
type result interface {
	Columns() []engine.Column
	More() bool
	Next() bool
	Buffered() int
	Value(i int) engine.Value
	Kind(i int) engine.Kind
	LogicalType(i int) string
	Time(i int) (time.Time, error)
	Write(w io.Writer, o engine.WriteOptions) (int64, error)
	Err() error
	Close() error
	Message() string
	Warnings() []string
}

// logicalTypes returns the types of the columns as CREATE TABLE writes them.
func logicalTypes(rows result) []string {
	types := make([]string, len(rows.Columns()))
	for i := range types {
		types[i] = rows.LogicalType(i)
	}
	return types
}

// opener starts a session.
type opener func(ctx context.Context, o engine.Options) (session, error)

// dbSession is the session of an engine in this process or on a node.
type dbSession struct {
	*engine.Conn
	db engine.DB
}

func newSession(db engine.DB) session { return dbSession{engine.NewConn(db), db} }

func (s dbSession) Functions(ctx context.Context) ([]engine.FunctionInfo, error) {
	return s.db.Functions(ctx)
}

func (s dbSession) Close() error { return errors.Join(s.Conn.Close(), s.db.Close()) }

// inTransaction reports whether the shell has an open transaction.
func (sh *shell) inTransaction() bool {
	s, ok := sh.session.(dbSession)
	return ok && s.InTransaction()
}

// queryAside runs a query that the user has not asked for. It stays outside the open transaction,
// which its failure would abort.
func (sh *shell) queryAside(ctx context.Context, text string, args ...any) (result, error) {
	if s, ok := sh.session.(dbSession); ok && s.InTransaction() {
		return newSession(s.db).Query(ctx, text, args...)
	}
	return sh.session.Query(ctx, text, args...)
}

var errUncommitted = errors.New("the open transaction was rolled back, because it had no COMMIT")

// openEngine opens the session of an engine in this process. It is an opener.
func openEngine(ctx context.Context, o engine.Options) (session, error) {
	if dir, err := filepath.Abs(o.Dir); err == nil && o.Dir != "" {
		o.Dir = dir // .cd would change the meaning of a relative path
	}
	e, err := engine.Open(ctx, o)
	if err != nil {
		return nil, err
	}
	limitGarbage(e)
	setMemoryLimit(e)
	return newSession(e), nil
}

func (s dbSession) Query(ctx context.Context, text string, args ...any) (result, error) {
	rows, err := s.Conn.Query(ctx, text, args...)
	if err != nil {
		return nil, err
	}
	return shownRows{rows}, nil
}

// shownRows has the text of each BLOB in place of its bytes, and that of each DECIMAL, as CSV has.
// Its types have the names that people read.
type shownRows struct{ *engine.Rows }

func (r shownRows) LogicalType(i int) string { return display.TypeName(r.Rows, i) }

func (r shownRows) Value(i int) engine.Value {
	v := r.Rows.Value(i)
	if v.Type == engine.String && sqltype.TypeOfColumn(r.Rows, i).Sub == sqltype.Blob {
		v.Str = sqltype.BlobText(v.Str)
	}
	if scale := sqltype.ShownScale(r.Rows, i); scale >= 0 && v.Valid {
		v.Str = decimal.WithScale(v.String(), scale)
	}
	return v
}

func (s dbSession) WithProgress(ctx context.Context, f func(engine.Progress)) context.Context {
	return engine.WithProgress(ctx, f)
}
