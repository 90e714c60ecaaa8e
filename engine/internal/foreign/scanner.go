package foreign

import (
	"context"
	"fmt"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Scanner reads a table of a system that answers SQL. Several scans may run at once, and one must
// not wait for the Emit of another. All see the same rows.
type Scanner interface {
	// Schema returns the columns, and an estimate of the rows.
	Schema() (_ sqltype.Schema, rows int64)
	// TimeUnit returns 0, or what a column of dates or timestamps counts. Its arrays must then come
	// from typetext.TimeArray.
	TimeUnit(col int) times.Unit
	// Condition returns SQL that is true at least in all rows for whose scanned values c is, or "".
	// exact says that it is true in no others.
	Condition(c Cond) (sql string, exact bool)
	// Scan reads at least one column. It counts what it cannot convert in the loss.Tally of ctx.
	Scan(ctx context.Context, r Request, emit Emit) error
	// Count returns the number of all rows, but at most limit unless that is negative.
	Count(ctx context.Context, limit int64) (int64, error)
}

// Request is what a scan must read.
type Request struct {
	Cols  []int
	Where string // results of Scanner.Condition with AND, OR and parentheses; "" for all rows
	Limit int64  // negative for all rows
}

// Clauses returns the WHERE and LIMIT of r, each after a blank.
func (r Request) Clauses() (sql string) {
	if r.Where != "" {
		sql = " WHERE " + r.Where
	}
	if r.Limit >= 0 {
		sql += fmt.Sprint(" LIMIT ", r.Limit)
	}
	return sql
}

// Emit takes a chunk of a scan: see plan.Streamer.
type Emit = func(number, rows int, arrays []*column.Array) error

// ChunkIsFull reports whether the chunk with a number should end. The first ones are small, so that
// a LIMIT ends a scan soon.
func ChunkIsFull(number, rows, bytes int) bool { return rows >= 64<<min(number, 8) || bytes >= 1<<20 }

// Lose counts a value of a column that a scan has changed.
func Lose(losses *loss.Tally, column, effect, example, advice string) {
	losses.Add(effect, loss.Loss{Column: column, Effect: effect, Example: example, Advice: advice, Rows: 1})
}

// View returns b as a string that shares its memory, for a column.Builder to copy.
func View(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Scanned returns the table that s reads for the statement of ctx. name comes from Name.In.
func Scanned(ctx context.Context, name string, s Scanner) Table {
	schema, rows := s.Schema()
	return Table{Rows: &scanned{
		Pending: plan.Pending{Title: name, Schema: schema.Columns, Estimate: min(max(rows, 1), 1<<40)},
		scanner: s, kinds: schema.Kinds, request: Request{Limit: -1}, losses: loss.From(ctx),
	}}
}

// scanned is a Scanner as plans see it.
type scanned struct {
	plan.Pending
	scanner Scanner
	kinds   sqltype.Kinds
	request Request     // the request has no columns
	losses  *loss.Tally // the statement's tally; some of its plans run without one
}

var _ plan.Foreign = (*scanned)(nil)

func (t *scanned) Kinds() sqltype.Kinds { return t.kinds }
func (t *scanned) Pushed() string       { return t.request.Clauses() }

// Traits passes on the IsUntyped of a Scanner that infers types from values.
func (t *scanned) Traits() (traits contract.Traits) {
	if s, ok := t.scanner.(interface{ IsUntyped(col int) bool }); ok {
		traits.IsUntyped = s.IsUntyped
	}
	return traits
}

// ChunkStats promises only that times are numbers, so that plans need not format and parse them.
func (t *scanned) ChunkStats(_, col int) column.Stats {
	unit := t.scanner.TimeUnit(col)
	if unit == 0 {
		return column.Stats{}
	}
	first, last := unit.Bounds()
	notes := typetext.TimeNotes(unit, first, last, 1)
	notes.Forms = append(notes.Forms, times.Form{Tail: "-infinity"}, times.Form{Tail: "infinity"})
	return column.Stats{Times: notes}
}

func (t *scanned) Push(s *plan.Scan, filter plan.Expr, limit int64) plan.Foreign {
	narrow, exact := *t, true
	narrow.request = Request{Limit: -1}
	if filter != nil {
		p := pushdown{scanner: t.scanner, scan: s}
		narrow.request.Where, exact = p.condition(filter, false, 0)
	}
	if exact {
		narrow.request.Limit = limit
	}
	return &narrow
}

func (t *scanned) Stream(ctx context.Context, s *plan.Scan, emit Emit) (err error) {
	r, losses := t.request, new(loss.Tally)
	if r.Cols = s.Cols; len(r.Cols) == 0 {
		err = t.count(ctx, emit)
	} else if err = t.scanner.Scan(loss.With(ctx, losses), r, viewed(s, emit)); err != nil {
		losses.SetPartial()
	}
	t.losses.Merge(losses.Take()...) // another scan may have seen the same rows
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%s: %w", names.Show(t.Title), err)
	} else if err != nil {
		return ctx.Err()
	}
	return nil
}

// viewed returns an Emit that passes on the arrays as s reads them.
func viewed(s *plan.Scan, emit Emit) Emit {
	return func(number, rows int, arrays []*column.Array) (err error) {
		for i, a := range arrays {
			a.Transient = true
			if arrays[i], err = s.Viewed(i, a); err != nil {
				return err
			}
		}
		return emit(number, rows, arrays)
	}
}

// count emits the rows of a scan without columns, which can have no condition.
func (t *scanned) count(ctx context.Context, emit Emit) error {
	const chunkRows = 256 * vector.Size
	rows, err := t.scanner.Count(ctx, t.request.Limit)
	for number := 0; err == nil && rows > 0; number++ {
		err = emit(number, int(min(rows, chunkRows)), nil)
		rows -= chunkRows
	}
	return err
}
