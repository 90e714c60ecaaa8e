package engine

import (
	"context"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/system/task"
)

// Query runs one statement, of any kind, and returns its rows. A query is still running while its
// rows are read, so Close them. A statement without rows has done its work when Query returns; see
// Rows.Message.
//
// args are bound to each ? in the statement, in order, or of $1, $2 and so on: nil, a Value or
// any Go value that docs/go-values.md lists; a slice or a *Set for IN ?. Arguments
// made with database/sql's Named are bound to :name or $name. A parameter can also be the name of a
// file: LOAD ? INTO t, SELECT * FROM ?.
func (e *Engine) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	as, err := statement.Args(args)
	if err != nil {
		return nil, asError(err)
	}
	ctx, session := e.inside().Session().Detach(ctx)
	st, release, err := session.Parse(ctx, text, as)
	defer release()
	if err != nil {
		return nil, asError(err)
	}
	r, err := session.Run(ctx, st, text, as)
	if err != nil {
		return nil, asError(err)
	}
	return &Rows{result: r}, nil
}

// QueryRow runs a query and returns its first row, for Scan:
//
//	err := eng.QueryRow(ctx, "SELECT COUNT(*) FROM users WHERE age > ?", 30).Scan(&n)
func (e *Engine) QueryRow(ctx context.Context, text string, args ...any) *Row {
	return FirstRow(e.Query(ctx, text, args...))
}

// Exec runs one statement and returns what it did. The rows of a query are read and discarded.
func (e *Engine) Exec(ctx context.Context, text string, args ...any) (Result, error) {
	return Finish(e.Query(ctx, text, args...))
}

// Result says what a statement did.
type Result struct {
	Rows     int64    // changed, loaded, saved, or written to a file
	Message  string   // such as "t: 1,000 rows loaded"
	Warnings []string // what the user should know: dropped rows, values that became NULL

	LastInsertID int64 // the identity column of the last row that was inserted, or 0
}

// Finish reads a result to its end, closes it, and returns what the statement did. It takes what
// Query returns.
func Finish(rows *Rows, err error) (Result, error) {
	if err != nil {
		return Result{}, err
	}
	for rows.nextBatch() {
	}
	if err := rows.Close(); err != nil {
		return Result{}, err
	}
	return Result{rows.Affected(), rows.Message(), rows.Warnings(), rows.inside().LastInsertID}, nil
}

// Querier runs statements. Engine, Conn, Tx and remote.Client are Queriers.
type Querier interface {
	Query(ctx context.Context, text string, args ...any) (*Rows, error)
}

// DB is what an Engine and a client of one in another process (see package remote) have in common.
type DB interface {
	Query(ctx context.Context, text string, args ...any) (*Rows, error)
	QueryRow(ctx context.Context, text string, args ...any) *Row
	Exec(ctx context.Context, text string, args ...any) (Result, error)
	Tables(ctx context.Context) ([]TableInfo, error)
	Functions(ctx context.Context) ([]FunctionInfo, error)
	Load(ctx context.Context, name, path string, o LoadOptions) (*LoadReport, error)
	Create(ctx context.Context, name string, columns []Column) (*TableWriter, error)
	Append(ctx context.Context, name string) (*TableWriter, error)
	Drop(ctx context.Context, name string) error
	Close() error
}

var _ DB = (*Engine)(nil)

// ReadOnly returns a context whose statements can only read tables: they change nothing, and use no
// files. It is for SQL that comes from people or programs that you do not trust.
func ReadOnly(ctx context.Context) context.Context { return statement.ReadOnly(ctx) }

// Harmless is the former name of [ReadOnly].
//
// Deprecated: Use [ReadOnly].
func Harmless(ctx context.Context) context.Context { return ReadOnly(ctx) }

// Once returns a context for statements whose files no later statement needs. A query that filters,
// groups or limits the rows of a text file then streams them, with little memory, and caches no
// table for the next query. No columns of Parquet or Arrow files, or of a directory, are cached
// either.
func Once(ctx context.Context) context.Context { return task.Once(ctx) }

// Split cuts a script at its semicolons into statements, leaving out blank and comment-only pieces.
// rest is the last piece, if no semicolon ends it; a shell reads on, or runs it at the end of the
// input.
func Split(script string) (stmts []string, rest string) { return syntax.Split(script) }

// Splitter cuts a script as Split does, but incrementally, as its lines arrive. The zero value is
// ready to use.
type Splitter struct {
	// Dialect is that of the next statement, as in Options. SET dialect changes it.
	Dialect string
	// Shell means that \G, \g and \gx end a statement too.
	Shell bool
	cut   syntax.Splitter
}

// Next returns the length of the first statement of script, with the semicolon or word at its end.
// It returns 0 if the end of the statement is missing. Then call Next again with the same text and
// more lines: it continues where it stopped. last means that no more lines follow.
func (s *Splitter) Next(script string, last bool) int {
	s.cut.Dialect, _ = syntax.ParseDialect(s.Dialect)
	s.cut.Shell = s.Shell
	n := s.cut.Next(script, last)
	s.Dialect = s.cut.Dialect.String()
	return n
}

// Blank reports whether what Next has read since the last statement has nothing to run: only white
// space and comments.
func (s *Splitter) Blank() bool { return s.cut.Blank() }

// Params returns the parameters of a statement in their order: "" for each ?, and name for :name.
// It returns each name only once.
func Params(statement string) []string {
	names, _ := syntax.Params(statement) // Query says what is wrong
	return names
}

// IsQuery reports whether a statement returns rows and changes nothing, so that it may run again:
// SELECT, SHOW or EXPLAIN, for example, but not DELETE … RETURNING. It must be so in each dialect
// that can parse the statement.
func IsQuery(statement string) bool {
	parsed := false
	for _, dialect := range syntax.Dialects() {
		st, err := sql.ParserOf(dialect).Parse(statement)
		if err != nil {
			continue
		}
		if p := st.Properties(); !p.ReturnsRows || p.Access == syntax.Writes {
			return false
		}
		parsed = true
	}
	return parsed
}

// FunctionInfo documents a function, aggregate or operator.
type FunctionInfo struct {
	Name, Class, Usage, Doc string
	Aliases                 string // its other names, with spaces between them
}

// Functions lists all functions, aggregates and operators, by class and name.
func (e *Engine) Functions(context.Context) ([]FunctionInfo, error) {
	var fs []FunctionInfo
	for _, f := range sql.Functions() {
		fs = append(fs, FunctionInfo(f))
	}
	return fs, nil
}

// Progress says how far a statement has come.
type Progress struct {
	Statement string        // "LOAD", "SELECT", …
	Bytes     int64         // read by a LOAD
	Total     int64         // bytes that a LOAD reads, 0 when not known
	Rows      int64         // read or scanned
	TotalRows int64         // the rows to scan, 0 when not known
	Elapsed   time.Duration // the time since the statement began
	Waiting   string        // "memory" or "lock" while it waits for that of others, and otherwise ""
}

// WithProgress returns a context whose statements report their progress to f, at most 10 times a
// second and never two at a time.
func WithProgress(ctx context.Context, f func(Progress)) context.Context {
	if f == nil {
		return ctx
	}
	return exec.WithProgress(ctx, exec.ProgressPause, func(p exec.Progress) { f(Progress(p)) })
}
