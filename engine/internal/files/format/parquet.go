package format

import (
	"context"
	"io"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func openParquet(ctx context.Context, s Source, l buffers.Limits) (Reader, error) {
	f, err := parquet.OpenWithin(ctx, s, s.Size(), l)
	if err != nil {
		return nil, err
	}
	return f, f.Limit(ctx, l)
}

// parquetWriter writes a Parquet file.
type parquetWriter struct {
	*parquet.Writer
	fields    []column.Field
	converter *Converter
}

func newParquet(w io.Writer, fields []column.Field, o Options) (Writer, error) {
	o.file, o.parquet = true, true
	columns := make([]parquet.Column, len(fields))
	for i, f := range withUniqueNames(fields) {
		t, typ := sqltype.NewType(f.Type, o.Kinds.At(i)), o.columnType(i, f.Type)
		columns[i] = parquet.Column{Name: f.Name, Type: typ}
		columns[i].Logical, columns[i].Details = o.written(i)
		columns[i].Declared = o.declaredName(i)
		if o.Typing == Typed {
			columns[i].JSON = jsonLeaves(t)
		}
		if o.Converts(t.Kind) {
			columns[i].NewConverter = func() func(*vector.Batch) parquet.Typed {
				c := o.Fork()
				c.Kinds = c.Kinds[i:]
				return func(b *vector.Batch) parquet.Typed { return c.convert(f.Name, t, typ, c.input(b, 0)) }
			}
		}
	}
	p := parquet.NewWriter(w, columns)
	p.Limit(o.Threads, o.Budget)
	p.Compress(o.Compression)
	if err := p.Configure(o.Parquet); err != nil {
		p.Abort()
		return nil, err
	}
	return parquetWriter{p, fields, &o.Converter}, nil
}

// jsonLeaves says for each leaf that a typed file has for t whether it holds JSON.
func jsonLeaves(t sqltype.Type) (leaves []bool) {
	switch {
	case t.IsList():
		return jsonLeaves(t.Elem())
	case t.IsMap():
		return append(jsonLeaves(t.KeyType()), jsonLeaves(t.Elem())...)
	case len(t.Members()) == 0:
		return []bool{t.IsAnyJSON()}
	}
	for _, m := range t.Members() {
		leaves = append(leaves, jsonLeaves(m.Type)...)
	}
	return leaves
}

func (w parquetWriter) Write(b *vector.Batch) error {
	if err := w.converter.NarrowBatch(w.fields, b); err != nil {
		return err
	}
	return w.Writer.Write(b)
}

func (w parquetWriter) Close() error {
	defer w.converter.Join()
	return w.Writer.Close()
}
