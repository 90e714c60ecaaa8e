package format

import (
	"cmp"
	"io"
	"math"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/arrowipc"
)

// arrowWriter writes an Arrow IPC file, also known as Feather version 2.
type arrowWriter struct {
	*arrowipc.Writer
	columns   []column.Field
	schema    *arrow.Schema
	converter *Converter
	text      int64 // of all columns in a record
}

func newArrow(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	o.file = true
	schema := o.Schema(ArrowSchema(withUniqueNames(columns)))
	fields := schema.Fields()
	for i := range fields {
		fields[i].Metadata = o.metadata(i)
	}
	file, text := arrowipc.NewFileWriter(w, arrow.NewSchema(fields, nil)), cmp.Or(o.Budget/16, math.MaxInt64)
	return arrowWriter{file, columns, schema, &o.Converter, text}, nil
}

func (w arrowWriter) Write(b *vector.Batch) error {
	if err := w.converter.NarrowBatch(w.columns, b); err != nil {
		return err
	}
	return b.InPlainParts(w.text, w.writeRecords)
}

func (w arrowWriter) writeRecords(b *vector.Batch) error {
	for {
		r, n := w.converter.ArrowRecord(w.schema, b, ArrowText)
		err := w.Writer.Write(r.Columns())
		r.Release()
		if err != nil || n == b.Len() {
			return err
		}
		b = b.Part(n, b.Len())
	}
}
