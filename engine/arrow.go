package engine

import (
	"errors"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/system/task"
)

// Arrow returns the remaining rows as an Arrow record reader: BOOL as bool, INT as int64, FLOAT as
// float64, STRING as utf8. In the dialect duckdb, or with Options.Typed or Options.Times, logical
// types get the types that Arrow has for them; a value that does not fit is then NULL, and Warnings
// names it.
//
// The reader takes ownership of the Rows: its last Release closes them.
func (r *Rows) Arrow() (array.RecordReader, error) {
	if err := r.Err(); err != nil {
		return nil, err
	}
	converter := r.inside().Converter(r.inside().Typing)
	return &arrowReader{rows: r, schema: converter.Schema(format.ArrowSchema(r.Columns())), converter: converter, refs: 1, text: format.ArrowText}, nil
}

// arrowReader turns batches into records.
type arrowReader struct {
	rows      *Rows
	schema    *arrow.Schema
	converter format.Converter
	record    arrow.RecordBatch
	refs      int64
	text      int // bytes that a column's strings may have together in a record
}

var errReleased = errors.New("arrow: the reader was released")

func (a *arrowReader) Schema() *arrow.Schema          { return a.schema }
func (a *arrowReader) RecordBatch() arrow.RecordBatch { return a.record }
func (a *arrowReader) Record() arrow.RecordBatch      { return a.record }
func (a *arrowReader) Retain()                        { atomic.AddInt64(&a.refs, 1) }

func (a *arrowReader) Err() error {
	if a.rows == nil {
		return errReleased
	}
	return a.rows.Err()
}

func (a *arrowReader) Release() {
	if atomic.AddInt64(&a.refs, -1) != 0 {
		return
	}
	if a.record != nil {
		a.record.Release()
		a.record = nil
	}
	a.rows.Close()
}

func (a *arrowReader) Next() bool {
	if a.record != nil {
		a.record.Release()
		a.record = nil
	}
	if !a.rows.nextBatch() {
		return false
	}
	r := a.rows
	var n int
	err := task.Read(func() error {
		if err := a.converter.NarrowBatch(r.Columns(), r.batch); err != nil {
			return err
		}
		a.record, n = a.converter.ArrowRecord(a.schema, r.batch, a.text)
		return nil
	})
	if err != nil {
		r.inside().Fail(err)
		return false
	}
	if n < r.batch.Len() {
		r.row = n - 1 // the others come next
	}
	return true
}
