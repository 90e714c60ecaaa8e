package format

import (
	"io"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func openParquet(s Source) (Reader, error) { return parquet.Open(s, s.Size()) }

// parquetWriter writes a Parquet file.
type parquetWriter struct {
	*parquet.Writer
	columns []column.Field
	times   *TypedTimes
}

func newParquet(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	stored := slices.Clone(withUniqueNames(columns))
	for i := range stored {
		if o.Times.kind(i) != column.NoKind {
			stored[i].Type = column.Int
		}
	}
	p := parquet.NewWriter(w, stored)
	for i := range stored {
		p.Mark(i, o.Times.kind(i))
	}
	p.Compress(o.Compression)
	return parquetWriter{p, columns, &o.Times}, nil
}

func (w parquetWriter) Write(b *vector.Batch) error {
	columns := columnsOf(b)
	for i, v := range columns {
		if w.times.kind(i) != column.NoKind && v.Type == column.String {
			columns[i] = w.numbers(i, v)
		}
	}
	return w.Writer.Write(columns)
}

// numbers returns the numbers for the times in a column.
func (w parquetWriter) numbers(col int, v *vector.Vec) *vector.Vec {
	numbers := vector.Make(column.Int, v.Len())
	for row := range numbers.Int {
		ok := !v.IsNull(row)
		if ok {
			numbers.Int[row], ok = w.times.number(col, w.columns[col].Name, v.Text(row))
		}
		if !ok {
			numbers.SetNull(row)
		}
	}
	return numbers
}
