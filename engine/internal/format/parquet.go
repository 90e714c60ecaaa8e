package format

import (
	"io"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

func openParquet(s Source) (Reader, error) { return parquet.Open(s, s.Size()) }

// parquetWriter writes a Parquet file.
type parquetWriter struct{ *parquet.Writer }

func newParquet(w io.Writer, fields []column.Field, o Options) (Writer, error) {
	o.parquet = true
	columns := make([]parquet.Column, len(fields))
	for i, f := range withUniqueNames(fields) {
		t := collate.NewType(f.Type, o.Kinds.At(i))
		columns[i] = (parquet.Column{Name: f.Name, Type: o.arrowType(t), Logical: o.written(i)})
		if o.Converts(t.Kind) {
			columns[i].Convert = func(v *vector.Vec, lo, hi int) arrow.ArrayData {
				return o.convert(f.Name, t, hi-lo, func(row int) column.Value { return v.Value(lo + row) })
			}
		}
	}
	p := parquet.NewWriter(w, columns)
	p.Compress(o.Compression)
	p.SetGroupRows(o.GroupRows)
	return parquetWriter{p}, nil
}

func (w parquetWriter) Write(b *vector.Batch) error { return w.Writer.Write(columnsOf(b)) }
