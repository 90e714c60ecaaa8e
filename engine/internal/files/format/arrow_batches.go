package format

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ArrowBatches is like an ArrowStream over batches in memory. All of them can widen a type, and
// any number of goroutines may read them, any number of times.
type ArrowBatches struct {
	sqltype.Schema
	Rows int64

	schema  *arrow.Schema
	batches []arrow.RecordBatch
}

// NewArrowBatches checks that all batches have the columns of a schema.
func NewArrowBatches(schema *arrow.Schema, batches []arrow.RecordBatch) (*ArrowBatches, error) {
	if schema == nil || schema.NumFields() == 0 {
		return nil, errors.New("the rows have no columns")
	}
	all := &ArrowBatches{schema: schema, batches: batches}
	for i, b := range batches {
		if b == nil || len(b.Columns()) == 0 {
			return nil, fmt.Errorf("batch %d is nil or released", i+1)
		} else if !b.Schema().Equal(schema) {
			return nil, fmt.Errorf("batch %d has another schema", i+1)
		}
		all.Rows += b.NumRows()
	}
	return all, recovering(func() error {
		for i, f := range schema.Fields() {
			t := sqltype.NewType(typeOfArrow(f.Type), kindOfField(f))
			for _, b := range batches {
				t = widened(t, b.Column(i))
			}
			all.Add(f.Name, sqltype.NewType(t.Storage, writtenType(f, t).Kind))
		}
		all.Columns = withUniqueNames(all.Columns)
		return nil
	})
}

// Scan passes all rows to emit, with all columns. It is a plan.GoRows.
func (a *ArrowBatches) Scan(ctx context.Context, _ []int, emit func(*vector.Batch) error) error {
	records, err := array.NewRecordReader(a.schema, a.batches)
	if err != nil {
		return err
	}
	defer records.Release()
	s := &ArrowStream{Schema: a.Schema, Losses: loss.From(ctx), records: records}
	for err = s.nextRecord(false); err == nil; {
		var b *vector.Batch
		if b, err = s.Next(); err == io.EOF {
			return nil
		} else if err == nil {
			err = emit(b)
		}
	}
	return err
}
