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
		spans[i] = sor.Span{Type: v.Type, Null: v.Null, Bool: v.Bool, Int: v.Int, Float: v.Float}
		if v.Type == column.String {
			spans[i].Str = v.Strings()
		}
	}
	return w.WriteSpans(b.Len(), spans)
}

func (w sorWriter) Close() error { return w.Flush() }
