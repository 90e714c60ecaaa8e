package format

import (
	"io"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/sor"
)

// sorWriter writes SoR, which has no column names.
type sorWriter struct{ *sor.Writer }

func newSoR(w io.Writer, columns []column.Field, _ Options) (Writer, error) {
	return sorWriter{sor.NewWriter(w, columns)}, nil
}

func (w sorWriter) Write(b *vector.Batch) error {
	spans := make([]sor.Span, b.Width())
	for i := range spans {
		v := b.Col(i)
		if v.Digits != nil {
			return w.writeValues(b)
		}
		spans[i] = sor.Span{Type: v.Type, Null: v.Null, Bool: v.Bool, Int: v.Int, Float: v.Float}
		if v.Type == column.String {
			spans[i].Str = v.Strings()
		}
	}
	return w.WriteSpans(b.Len(), spans)
}

// writeValues is Write for a batch with digits that a Span cannot have.
func (w sorWriter) writeValues(b *vector.Batch) error {
	values := make([]column.Value, b.Width())
	for row := range b.Len() {
		for i := range values {
			values[i] = b.Col(i).Value(row)
		}
		if err := w.WriteRow(values); err != nil {
			return err
		}
	}
	return nil
}

func (w sorWriter) Close() error { return w.Flush() }
