package engine

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is like FromTable, but a pipeline over such tables alone is always in the standard dialect.
//
// Deprecated: Use [FromTable], which follows the dialect of the session.
func (e *Engine) Table(name string) *DataFrame {
	return &DataFrame{last: frame.Table(e, name), standard: true}
}

// storedTable is Table for an exact name, whatever the search path.
func (e *Engine) storedTable(name string) *DataFrame { return e.Table(names.Absolute(name)) }

// FromTable returns the rows of a table or view; see Name for one in a schema. Whether it exists is
// checked when the DataFrame runs. That is on q, with its transaction, dialect and other settings.
func FromTable(q Querier, name string) *DataFrame { return &DataFrame{last: frame.Table(q, name)} }

// FromFile returns the rows of a file, directory, pattern or URL, as SELECT * FROM 'path' does.
// columns, if there are any, are new names for its first columns. [DataFrame.Option] says how to
// read it. A client sends the files each time that it runs.
func FromFile(q Querier, path string, columns ...string) *DataFrame {
	return &DataFrame{last: frame.File(q, path, slices.Clone(columns))}
}

// Option reads the files of d with an option of read_csv and its like; see docs/formats.md. It must
// follow FromFile, FromReader, FromFS or another Option. This makes an error of a malformed row,
// which is otherwise dropped with a warning:
//
//	engine.FromReader(eng, r, "events.jsonl").Option("on_error", "fail")
func (d *DataFrame) Option(name, value string) *DataFrame {
	return d.then(d.step().Option(name, value))
}

// FromSQL returns the rows of a SELECT. Its arguments are those of Query, or DataFrames of q, which
// stand for subqueries:
//
//	engine.FromSQL(eng, "SELECT * FROM ? t ASOF JOIN ? p USING (symbol, at)", trades, prices)
func FromSQL(q Querier, text string, args ...any) *DataFrame {
	return &DataFrame{last: frame.SQL(q, SQLExpr(text, args...).x)}
}

// FromStructs returns a row for each struct, or pointer to one. Each exported field is a column,
// with the name in its tag db or json, or else its own. Any other T is one column, called value. A
// nil pointer, slice or map is NULL. The rows are not copied, and must not change while the
// DataFrame runs. A client sends them each time.
func FromStructs[T any](q Querier, rows []T) *DataFrame {
	return &DataFrame{last: frame.GoRows(q, "FromStructs", func() (*sql.GoRows, error) {
		fields, schema, err := rowColumns(reflect.TypeFor[T](), "value")
		some := func(from, to int64) plan.GoRows { return structRows[T]{rows[from:to], fields, schema}.scan }
		count := int64(len(rows))
		return &sql.GoRows{Name: "structs", Schema: schema, Count: count, Scan: some(0, count), Range: some}, err
	})}
}

// structRows are the rows of FromStructs, with a field for each column.
type structRows[T any] struct {
	rows   []T
	fields []govalue.Field
	schema sqltype.Schema
}

// scan is a plan.GoRows.
func (s structRows[T]) scan(ctx context.Context, needed []int, emit func(*vector.Batch) error) error {
	some := structRows[T]{rows: s.rows}
	for _, col := range needed {
		some.fields = append(some.fields, s.fields[col])
		some.schema.Add(s.schema.Columns[col].Name, s.schema.Type(col))
	}
	err := some.convert(ctx, func(b *vector.Batch) error {
		all := make([]*vector.Vec, len(s.fields))
		for i, col := range needed {
			all[col] = b.Native(i)
		}
		return emit(vector.NewBatch(b.Len(), all))
	})
	if err != nil {
		return fmt.Errorf("FromStructs: %w", err)
	}
	return nil
}

// convert passes the rows to emit, a batch at a time.
func (s structRows[T]) convert(ctx context.Context, emit func(*vector.Batch) error) error {
	batcher, err := govalue.NewBatcher[T](s.fields, s.schema, 1, "")
	if err != nil {
		return err
	}
	batcher.Losses = loss.From(ctx)
	for rows := s.rows; len(rows) > 0; {
		n, err := batcher.Add(rows)
		if err != nil {
			return err
		}
		b, err := batcher.Take()
		if err == nil {
			err = emit(b)
		}
		if err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// FromArrow returns the rows of batches that all have a schema, with the types that they would have
// in an Arrow file. The batches are neither copied nor retained: release them only after the last
// run of the DataFrame. A client sends them each time.
func FromArrow(q Querier, schema *arrow.Schema, batches ...arrow.RecordBatch) *DataFrame {
	batches = slices.Clone(batches)
	return &DataFrame{last: frame.GoRows(q, "FromArrow", func() (*sql.GoRows, error) {
		all, err := format.NewArrowBatches(schema, batches)
		if err != nil {
			return nil, err
		}
		return &sql.GoRows{Name: "Arrow", Schema: all.Schema, Count: all.Rows, Scan: all.Scan}, nil
	})}
}
