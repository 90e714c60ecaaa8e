package statement

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Result is the result of a statement: a message, or rows, which may still be computed while they
// are read. Only one goroutine may use it.
type Result struct {
	// Schema has no columns if the statement returns no rows, and domains only in a strict session.
	sqltype.Schema

	Typing   format.Typing // the typing of the session, for Arrow
	Message  string        // the outcome of a statement that is no query, such as "t: 1,000 rows loaded"
	Affected int64         // rows that such a statement loaded, saved, wrote or changed
	Loaded   *sor.Report   // the report of a LOAD
	Warnings []string      // about dropped rows and lost values; complete after the last row

	// IsProbe means that the statement only finds the columns for another, which has the warnings.
	IsProbe  bool
	logged   int      // the number of first Warnings that Open has logged
	taken    []string // see TakeWarnings
	ofLoaded []string // the warnings about Loaded, if Warnings leaves them out

	format.Style
	narrow     []bool // the plan shows that these HUGEINTs do not need Style.WideIntegers; may be nil
	LocalTimes bool   // see format.Converter

	Naming sqltype.Naming

	LastInsertID int64 // the identity column of the last row that the statement inserted, or 0

	Batches  Batches           // the rows; nil if there are no more
	Refine   func(error) error // puts an error of Batches into the user's words; may be nil
	End      func()            // called once, when the statement is over; may be nil
	kind     string            // see Tag
	nanos    []bool            // see format.Converter.Nanos
	err      error
	returned int64          // rows
	memory   *exec.Memory   // the budget of the query; may be nil
	work     *activity.Work // of the statement; may be nil
	losses   *loss.Tally    // become Warnings when the rows end; may be nil
}

// Batches is the source of rows: a running plan, or a connection.
type Batches interface {
	// Next returns the next batch, which the caller may keep, or io.EOF after the last.
	Next() (*vector.Batch, error)
	// Close stops the source.
	Close() error
}

// Next returns the next rows, which the caller may keep. It returns nil after the last, and if the
// statement has failed: see Err.
func (r *Result) Next() *vector.Batch {
	if r.Batches == nil || r.err != nil {
		return nil
	}
	r.work.AwaitFetch(false)
	b, err := r.Batches.Next()
	r.work.AwaitFetch(true)
	if err == nil {
		r.returned += int64(b.Len())
		return b
	}
	if err != io.EOF { // a wrapped one is an error of the user's program
		if r.Refine != nil {
			err = r.Refine(err)
		}
		r.err = err
	}
	r.finish()
	return nil
}

// MapErrors makes f the last step of Refine.
func (r *Result) MapErrors(f func(error) error) {
	refine := r.Refine
	r.Refine = f
	if refine != nil {
		r.Refine = func(err error) error { return f(refine(err)) }
	}
}

// computeNow computes all rows, and keeps them for Next.
func (r *Result) computeNow() error {
	var all batchList
	for b, err := r.Batches.Next(); err != io.EOF; b, err = r.Batches.Next() {
		if err != nil {
			r.finish()
			return err
		}
		all = append(all, b)
	}
	r.Batches.Close()
	r.Batches = &all
	return nil
}

// Err returns the error that ended the rows early, or nil.
func (r *Result) Err() error { return r.err }

// Fail ends the statement with an error of the caller.
func (r *Result) Fail(err error) {
	if r.err == nil {
		r.err = asError(err)
	}
	r.finish()
}

// Close ends the statement if it still runs, and returns Err. There are no rows after Close.
func (r *Result) Close() error {
	r.finish()
	return r.err
}

func (r *Result) finish() {
	if r.Batches != nil {
		r.Batches.Close()
		r.Batches = nil
	}
	r.Warnings = append(r.Warnings, r.losses.Warnings()...)
	if r.End != nil {
		r.End()
		r.End = nil
	}
}

// Hold retains the tables of the statement beyond its last row, for batches that are still read
// then. The caller must call release.
func (r *Result) Hold() (release func()) {
	end := r.End
	r.End = nil
	return func() {
		r.End = end
		if r.Batches == nil && end != nil {
			r.End = nil
			end()
		}
	}
}

// warnOf adds warnings for the losses of the statement: at once if it has ended, and else after
// its last row.
func (r *Result) warnOf(losses *loss.Tally) {
	r.losses = losses
	if r.Batches == nil {
		r.Warnings = append(r.Warnings, losses.Warnings()...)
	}
}

// WideColumns returns the declared types of the columns that may have integers beyond 64 bits, by
// their positions.
func (r *Result) WideColumns() (declared map[int]string) {
	for col := range r.Columns {
		if t := r.Type(col); !r.isNarrow(col) && t.HasScalar(sqltype.Type.IsHuge) {
			if declared == nil {
				declared = map[int]string{}
			}
			declared[col] = t.DeclaredName()
		}
	}
	return declared
}

// DeclareWide gives some columns the types that WideColumns has returned in another process.
func (r *Result) DeclareWide(declared map[int]string) {
	for col, name := range declared {
		if 0 <= col && col < len(r.Columns) {
			r.Kinds.Set(col, r.Type(col).AsDeclared(name).Kind)
		}
	}
}

func (r *Result) isNarrow(col int) bool { return col < len(r.narrow) && r.narrow[col] }

// Converter returns what gives the columns types of their own. Its warnings become those of r.
func (r *Result) Converter(y format.Typing) format.Converter {
	c := format.Converter{Typing: y, Style: r.Style, Kinds: r.Kinds, Nanos: r.nanos, LocalTimes: r.LocalTimes}
	if len(r.WideColumns()) == 0 {
		c.WideIntegers = false
	} else if c.WideIntegers && slices.Contains(r.narrow, true) {
		c.Kinds = slices.Clone(c.Kinds)
		for col := range c.Kinds {
			if r.isNarrow(col) {
				c.Kinds[col] = c.Kinds[col].Base()
			}
		}
	}
	c.Warn = func(text string) {
		if !slices.Contains(r.Warnings, text) {
			r.Warnings = append(r.Warnings, text)
		}
	}
	return c
}

// done returns the Result of a statement without rows.
func done(format string, args ...any) *Result { return &Result{Message: fmt.Sprintf(format, args...)} }

// orError returns r, or only err if that is not nil.
func orError(r *Result, err error) (*Result, error) {
	if err != nil {
		return nil, err
	}
	return r, nil
}

// Values returns a Result with the given rows.
func Values(columns []column.Field, rows [][]column.Value) *Result {
	return &Result{Schema: sqltype.Schema{Columns: columns}, Batches: batchesOf(columns, rows)}
}

// table does what Values does, with rows of Go values.
func table(columns []column.Field, rows ...[]any) *Result {
	values := make([][]column.Value, len(rows))
	for i, r := range rows {
		for c, x := range r {
			v, err := column.ValueOf(x)
			if err != nil || !v.Valid {
				v = column.Null(columns[c].Type)
			}
			values[i] = append(values[i], v)
		}
	}
	return Values(columns, values)
}

// refine does what Refine does, adds the name of this node to an error of the user's program, and
// logs the stack of a panic.
func (c *Core) refine(ctx context.Context, err error) error {
	if p := (*task.Panic)(nil); errors.As(err, &p) {
		c.Logger.Error("a panic ended a statement", "error", err.Error(), "stack", string(p.Stack))
	}
	return Refine(ctx, c.Runner.Named(err))
}

// Refine returns the error that ended a statement as an Error, in the user's words.
func Refine(ctx context.Context, err error) error {
	if err == nil || errors.Is(err, cluster.ErrUnknownOutcome) { // other errors say that nothing has changed
		return asError(err)
	}
	cause := context.Cause(ctx)
	if isKill := cause == ErrKilled || cause == errStalled; isKill || cause != nil && errors.Is(err, context.Canceled) {
		err = cause
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return syntax.NewError("", -1, "the statement took longer than its time limit", "", err)
	}
	return asError(err)
}

// asError returns err as an Error. If err wraps an Error, it returns err unchanged.
func asError(err error) error {
	if err == nil || errors.As(err, new(*syntax.Error)) {
		return err
	}
	return syntax.NewError("", -1, err.Error(), "", err)
}
