package parquet

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// ReadColumn appends one column of a chunk to b, which must be of its type.
func (f *File) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	d := NewDecoder()
	defer d.Close()
	if f.columns[col].isNested() {
		a, err := f.decodeNested(ctx, d, chunk, col, nil)
		if err != nil {
			return err
		}
		return recovering(func() error {
			b.AppendArray(a, 0, a.N)
			return nil
		})
	}
	return f.read(ctx, d, chunk, col, nil, 0, func() { d.appendTo(b) })
}

// appendTo appends the rows that d has collected to b.
func (d *Decoder) appendTo(b *column.Builder) {
	from := b.Len()
	switch b.Type() {
	case column.String:
		d.appendStrings(b)
		return
	case column.Float:
		copy(b.ExtendFloats(d.n), d.rowFloats())
	case column.Int:
		d.expand()
		rows := b.ExtendInts(d.n)
		copy(rows, d.ints)
		spread(rows, d.defs, 0)
	case column.Bool:
		d.expand()
		copy(view[uint8](b.ExtendBools(d.n), d.n), narrowed[uint8](d, &d.narrow, d.ints))
	}
	for i, def := range d.defs {
		if def == 0 {
			b.SetNull(from + i)
		}
	}
}

// appendStrings is appendTo for strings. To b, a NULL is a string that ends before it starts.
func (d *Decoder) appendStrings(b *column.Builder) {
	v := &d.dict
	if d.coded() {
		b.ExtendRepeated(v.text, append(v.start, 1), append(v.end, 0), spread(resize(d.codes, d.n), d.defs, uint32(d.entries)))
		return
	}
	start, end := resize(d.page.start, d.n), resize(d.page.end, d.n)
	kernel.Convert(start, d.off[:len(d.off)-1])
	kernel.Convert(end, d.off[1:])
	b.ExtendStrings(d.text, spread(start, d.defs, 1), spread(end, d.defs, 0))
}
