package format

import (
	"slices"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Converts reports whether values of a kind get a type of their own. Files never have a BLOB as a
// string, because that need not be valid. Only files get UUIDs, HUGEINTs and floats of 32 bits.
func (c *Converter) Converts(k sqltype.Kind) bool {
	switch k.Sub {
	case sqltype.Blob:
		return c.file || c.Typing == Typed
	case sqltype.UUID, sqltype.Float32:
		return c.file && c.Typing == Typed
	}
	if k.IsHuge() {
		return c.file && c.Typing == Typed && c.WideIntegers
	}
	return c.Typing.Converts(k)
}

// subtypesInArrow has the types of the subtypes that differ from those of their coarse types.
var subtypesInArrow = map[sqltype.Subtype]arrow.DataType{
	sqltype.Float32: arrow.PrimitiveTypes.Float32,
	sqltype.Blob:    arrow.BinaryTypes.Binary,
	sqltype.UUID:    &arrow.FixedSizeBinaryType{ByteWidth: sqltype.UUIDBytes},
}

// uuidRows returns a vector for uuids alone, which refers to the rows of an array as a
// nested one does. It is nil unless the column has the bytes of UUIDs, and c writes these.
func (c *Converter) uuidRows(b *vector.Batch, col int) *vector.Vec {
	a, lo, sel, ok := b.UUIDs(col)
	if k := c.Kinds.At(col); !ok || k.Sub != sqltype.UUID || !c.Converts(k) {
		return nil
	}
	v := &vector.Vec{}
	v.SetNested(a, lo, b.Len(), sel)
	return v
}

// uuids returns the bytes of UUIDs.
func (c *Converter) uuids(name string, v *vector.Vec) parquet.Typed {
	type uuid = [sqltype.UUIDBytes]byte
	if v.IsNested() { // see uuidRows
		t := parquet.Typed{N: v.Len(), Vec: &vector.Vec{Null: v.Null}, Words: make([][2]uint64, v.Len())}
		ids := unsafe.Slice((*uuid)(unsafe.Pointer(unsafe.SliceData(t.Words))), t.N)
		kernel.Gather(ids, vector.UUIDsOf(v.Nested.Array), v.Nested.Rows)
		return t
	}
	return wordsOf(v, func(dst *[2]uint64, row int) (ok bool) {
		id, text := (*uuid)(unsafe.Pointer(dst)), v.Text(row)
		if kernel.ParseUUID(id, text) {
			return true
		}
		if *id, ok = sqltype.ParseUUID(text); !ok {
			c.Lose(name, "texts that are no UUIDs became NULL", text)
		}
		return ok
	})
}

// floats32 returns FLOATs that 32 bits hold, and warns if one had more digits.
func (c *Converter) floats32(name string, v *vector.Vec) parquet.Typed {
	rounded, null := convertRows(v, func(dst *float64, row int) bool {
		x, fits := sqltype.ToFloat32(v.Float[row])
		if !fits {
			c.Lose(name, "numbers were rounded to 32 bits", v.Value(row).String())
		}
		*dst = float64(x)
		return true
	})
	return parquet.Plain(&vector.Vec{Type: v.Type, Float: rounded, Null: null})
}

// withBlobsAsText returns a function like next, whose batches have the text of each BLOB.
func withBlobsAsText(
	next func() (*vector.Batch, error), kinds sqltype.Kinds, style Style,
) func() (*vector.Batch, error) {
	if !slices.ContainsFunc(kinds, func(k sqltype.Kind) bool { return k.Sub == sqltype.Blob }) {
		return next
	}
	return func() (*vector.Batch, error) {
		b, err := next()
		if b == nil || err != nil {
			return b, err
		}
		columns := make([]*vector.Vec, b.Width())
		for i := range columns {
			if kinds.At(i).Sub == sqltype.Blob {
				columns[i] = blobTexts(b.Col(i), style)
			} else {
				columns[i] = b.Native(i)
			}
		}
		return vector.NewBatch(b.Len(), columns), nil
	}
}

func blobTexts(v *vector.Vec, style Style) *vector.Vec {
	texts := &vector.Vec{Type: v.Type, Null: v.Null, Str: make([]string, v.Len())}
	for row := range texts.Str {
		if !v.IsNull(row) {
			texts.Str[row] = style.BlobText(v.Text(row))
		}
	}
	return texts
}
