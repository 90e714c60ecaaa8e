package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Options of an Engine. The zero value keeps tables in memory, works on all cores, and takes up to
// 70 % of the memory of the machine or container. Untracked memory, mostly garbage, comes on top:
// debug.SetMemoryLimit bounds it.
type Options struct {
	Dir string // stores tables in this directory, created if needed; "" keeps them in memory

	// ReadOnly opens Dir for reading, even while another process has it open. Each statement sees
	// the tables that are there when it begins. Nothing is written in Dir: a change to a table fails
	// with ErrReadOnly.
	ReadOnly bool

	// Memory is how many bytes all queries together may take. Tables in memory take up to three
	// quarters of it. 0 is 70 % of what the machine, its container or GOMEMLIMIT allows, or less in
	// a machine or container of under 2 GiB.
	Memory  int64
	Threads int // workers that compute at a time, for all statements; 0 is one per core
	// Logger gets events of the engine, and each warning of this program's statements, but not of
	// those of a node's clients. nil logs nothing.
	Logger *slog.Logger

	// TempDir is the directory for temporary files: rows that spill from Memory, and copies of
	// streams. "" is Dir if that can be written, and else the system's directory for temporary files.
	TempDir string
	// TempLimit is how many bytes these files may take for all statements together. 0 is 64 times
	// Memory. If it is negative, temporary files are disabled.
	TempLimit int64

	// Dialect is the dialect of SQL. New programs should use "duckdb", which computes as DuckDB does
	// and includes Strict, Constraints and Typed. "postgres" computes as PostgreSQL does, where 7 / 2
	// is 3, and "mysql" has MySQL's quotes, backslashes and ||. "" is "standard", which is lenient.
	// SET dialect changes it for all later statements.
	Dialect string
	// Typed makes Rows.Arrow return dates, times, intervals, decimals, lists, structs and maps, and
	// not strings and doubles. SET typed = true does the same.
	Typed bool
	// Times is Typed for dates and timestamps alone.
	Times bool
	// Constraints makes new tables enforce their keys and NOT NULL, as SET constraints = true does.
	Constraints bool
	// Strict is SET strict = true: new tables enforce their declared types and all constraints, a CAST
	// that fails is an error, results and files get real types as with Typed, and TEMPORARY tables end
	// with their session. It is also the default for the clients of a node.
	Strict bool
	// History is SET history: an interval such as "7 days", for which new tables keep their earlier
	// versions. "" keeps none. It is also the default for the clients of a node.
	History string

	// OnStatement is called when a SQL statement, local or from a client, has ended and its rows have
	// been read or closed. It is called concurrently. It may be nil.
	//
	// Deprecated: Use the function that Trace returns.
	OnStatement func(StatementInfo)

	// Trace is called when a statement begins: a SQL statement, a DataFrame, a Load, a Drop, or the
	// TableWriter of Create or Append. Only Kind and Text are known then. It returns the context for
	// the statement, which must be derived from ctx, and a function to call at its end, which may be
	// nil. Both are called concurrently. Trace may be nil.
	Trace func(ctx context.Context, s StatementInfo) (_ context.Context, end func(StatementInfo))
}

// StatementInfo describes a statement.
type StatementInfo struct {
	Text    string        // the SQL, or the name of the table for Load, Create, Append and Drop
	Elapsed time.Duration // including the time that the caller took to read its rows
	Err     error         // nil on success
	// Kind is SELECT, INSERT and so on, or "" for SQL that cannot be parsed. Calls in Go are
	// DataFrame, Load, Create, Append and Drop.
	Kind   string
	Rows   int64 // returned or written; 0 for a DataFrame that folds them
	Memory int64 // peak bytes of Options.Memory that its operators used on this node
	// Warnings has those of Rows.Warnings with line breaks between them, or is "".
	Warnings string
}

// watcher returns what calls the hooks, or nil if there are none.
func (o Options) watcher() statement.Watcher {
	if o.OnStatement == nil && o.Trace == nil {
		return nil
	}
	return func(ctx context.Context, info statement.Info) (_ context.Context, _ func(statement.Info)) {
		var end func(StatementInfo)
		if o.Trace != nil {
			ctx, end = o.Trace(ctx, StatementInfo(info))
		}
		return ctx, func(info statement.Info) {
			info.Err = asError(info.Err)
			if end != nil {
				end(StatementInfo(info))
			}
			if isSQL := info.Kind != "" && info.Kind == strings.ToUpper(info.Kind); isSQL && o.OnStatement != nil {
				o.OnStatement(StatementInfo(info))
			}
		}
	}
}

// Engine is a set of tables that runs statements over them.
type Engine struct{ core *statement.Core }

func init() {
	statement.Inside.Core = func(e any) *statement.Core { return e.(*Engine).inside() }
	statement.Inside.Rows = func(r *statement.Result) any { return &Rows{result: r} }
	statement.Inside.Result = func(rows any) *statement.Result { return rows.(*Rows).inside() }
	statement.Inside.Scan = func(rows any, col int, dest any) error {
		rows.(*Rows).source(col).KeepDigits = true
		_, err := rows.(*Rows).scan(col, dest)
		return err
	}
	statement.Inside.Instant = func(rows any, col int) (time.Time, bool) {
		t, form := rows.(*Rows).instant(col)
		return t, form != nil
	}
	statement.Inside.Error = asError
	sqltype.TypeOfColumn = func(rows any, col int) sqltype.Type { return rows.(*Rows).inside().Type(col) }
	sqltype.NamingOf = func(rows any) *sqltype.Naming { return &rows.(*Rows).inside().Naming }
	sqltype.ShownScale = func(rows any, col int) int { return rows.(*Rows).inside().ShownScale(col) }
	statement.Inside.Writer = func(ctx context.Context, name string, columns []Column, open func([]Column) (load.Sink, error)) (any, error) {
		return newTableWriter(ctx, name, columns, open)
	}
	statement.Inside.Arg = innerArgument
	statement.Inside.Frame = frameOfStep
	statement.BeginTx = func(ctx context.Context, db any) (any, error) { return begin(ctx, db.(DB)) }
}

// inside returns the core of e, or nil if Open did not create e, whose methods then fail.
func (e *Engine) inside() *statement.Core {
	if e == nil {
		return nil
	}
	return e.core
}

// Open starts an engine. A directory is opened with its tables; what an interrupted load left there
// is removed.
func Open(ctx context.Context, o Options) (*Engine, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Memory <= 0 {
		o.Memory = statement.DefaultMemory()
	}
	dialect, ok := syntax.ParseDialect(cmp.Or(o.Dialect, "standard"))
	if !ok {
		return nil, fmt.Errorf("there is no dialect %q, only standard, mysql, postgres and duckdb", o.Dialect)
	}
	period, err := timetravel.ParsePeriod(o.History)
	if err != nil {
		return nil, err
	}
	core, err := statement.Open(ctx,
		statement.Options{Space: o.space(), Dir: o.Dir, ReadOnly: o.ReadOnly, Memory: o.Memory,
			Threads: o.Threads, Logger: o.Logger, Settings: statement.Settings{Dialect: dialect,
				Typing: format.TypingOf(o.Times, o.Typed), Constraints: o.Constraints, Strict: o.Strict, History: period}})
	if err != nil {
		return nil, err
	}
	core.Watcher = o.watcher()
	fold := func(ctx context.Context, request []byte, out func([]byte) error) error {
		return foldRequested(ctx, core, request, out)
	}
	core.Runner.Handle(kindFold, core.Runner.AsJob(fold))
	return &Engine{core: core}, nil
}

// Close cancels the running statements, waits for them, and releases the directory. The memory of
// an open Rows is retained until that is closed. A second Close does nothing.
func (e *Engine) Close() error {
	if e.inside() == nil {
		return errNoEngine
	}
	return e.core.Close()
}

// begin starts a statement: its context ends with ctx or with the Engine. end must be called when
// it is over.
func (e *Engine) begin(ctx context.Context) (_ context.Context, end func(), err error) {
	ctx, end, err = e.inside().Begin(ctx)
	return ctx, end, asError(err)
}

// refine returns the error of a statement as an *Error with a message for users.
func refine(ctx context.Context, err error) error { return asError(statement.Refine(ctx, err)) }

var errNoEngine = errors.New("an empty Engine: Open makes one")

// TableInfo describes a table.
type TableInfo struct {
	Name    string
	Columns []Column
	Rows    int64 // -1 in an attached database, whose rows are not counted, and without SELECT
	Chunks  int
	Bytes   int64  // the stored size of the chunks and dictionaries
	View    string // the query, if it is a view, which has no rows of its own; else ""
	Problem string // describes any damage, or is ""; the fields above omit what could not be read
}

// Name returns the name by which the methods of this package know a table of a schema. They never
// split a name at its dots. Tables lists such names; SQL has them as schema.table.
func Name(schema, table string) string { return names.Join(schema, table) }

// SplitName undoes Name. The schema of a name without one is "public".
func SplitName(name string) (schema, table string) { return names.SchemaOf(name), names.Own(name) }

// Tables lists the tables of all schemas by name, and then those of attached databases.
func (e *Engine) Tables(ctx context.Context) ([]TableInfo, error) {
	ctx, end, err := e.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	var infos []TableInfo
	ctx, session := e.core.Session().Detach(ctx)
	err = session.Tx.Do(ctx, func(ctx context.Context) error {
		for _, t := range session.Tables(ctx) {
			infos = append(infos, TableInfo(t))
		}
		return ctx.Err()
	})
	return infos, refine(ctx, err)
}

// MemoryUsed returns the bytes that statements and tables in memory use now, including cached
// files, and their limit.
func (e *Engine) MemoryUsed() (used, limit int64) { return e.core.Memory.Used(), e.core.Memory.Limit() }

// Waits says how the statements of an engine wait for each other. Compaction and repair count as
// statements.
type Waits struct {
	ForMemory, ForThread   int           // the statements that wait now
	MemoryTime, ThreadTime time.Duration // the sums of all waits since Open

	ForLock  int // likewise
	LockTime time.Duration
}

// Waits returns the current figures.
func (e *Engine) Waits() Waits {
	s := e.core.Runner.Scheduler.Stats()
	forLock, lockTime := e.core.Node.Activity().LockWaits()
	return Waits{s.ForMemory, s.ForThread, s.Waited.Memory, s.Waited.Thread, forLock, lockTime}
}

// Expired returns how many rows retention has deleted since Open, how many versions of tables have
// expired, and how often either has failed. In a cluster this is the work of the leader.
func (e *Engine) Expired() (rows, versions, failures int64) {
	stats := &e.core.Expired
	return stats.Rows.Load(), stats.Versions.Load(), stats.Failures.Load()
}

func (o Options) space() *spool.Space {
	if o.TempLimit < 0 {
		return nil
	}
	if o.TempDir == "" && !o.ReadOnly {
		o.TempDir = o.Dir
	}
	return &spool.Space{Space: tempfile.Space{Dir: o.TempDir, Limit: cmp.Or(o.TempLimit, 64*min(o.Memory, 1<<56))}}
}
