package format

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// Converts reports whether values of a kind get a type of their own. Files never have a BLOB as a
// string, because that need not be valid. Only files get UUIDs and floats of 32 bits.
func (c *Converter) Converts(k collate.Kind) bool {
	switch k.Sub {
	case collate.Blob:
		return c.file || c.Typing == Typed
	case collate.UUID, collate.Float32:
		return c.file && c.Typing == Typed
	}
	return c.Typing.Converts(k)
}

// subtypesInArrow has the types of the subtypes that differ from those of their coarse types.
var subtypesInArrow = map[collate.Subtype]arrow.DataType{
	collate.Float32: arrow.PrimitiveTypes.Float32,
	collate.Blob:    arrow.BinaryTypes.Binary,
	collate.UUID:    &arrow.FixedSizeBinaryType{ByteWidth: collate.UUIDBytes},
}

// uuidRows returns a vector for subtypeArray alone, which refers to the rows of an array as a
// nested one does. It is nil unless the column has the bytes of UUIDs, and c writes these.
func (c *Converter) uuidRows(b *vector.Batch, col int) *vector.Vec {
	a, lo, sel, ok := b.UUIDs(col)
	if k := c.Kinds.At(col); !ok || k.Sub != collate.UUID || !c.Converts(k) {
		return nil
	}
	v := &vector.Vec{}
	v.SetNested(a, lo, b.Len(), sel)
	return v
}

// subtypeArray returns the values of v in one of subtypesInArrow.
func (c *Converter) subtypeArray(name string, typ arrow.DataType, v *vector.Vec) arrow.ArrayData {
	n := v.Len()
	if typ.ID() == arrow.BINARY {
		texts := arrowArray(v).Data()
		return array.NewData(typ, n, texts.Buffers(), nil, texts.NullN(), 0)
	}
	width := typ.(arrow.FixedWidthDataType).Bytes()
	values := arrow.GetBytes(make([]uint32, n*width/4)) // aligned
	valid, nulls := make([]byte, (n+7)/8), n
	for row := range n {
		if v.IsNull(row) {
			continue
		}
		if typ.ID() == arrow.FLOAT32 {
			arrow.GetData[float32](values)[row] = c.float32(name, v, row)
		} else if v.IsNested() { // see uuidRows
			copy(values[row*width:], vector.UUIDAt(v.Nested.Array, int(v.Nested.Rows[row]))[:])
		} else if id, ok := collate.ParseUUID(v.Text(row)); ok {
			copy(values[row*width:], id[:])
		} else {
			c.Lose(name, "texts that are no UUIDs became NULL", v.Text(row))
			continue
		}
		valid[row>>3] |= 1 << (row & 7)
		nulls--
	}
	return array.NewData(typ, n, []*memory.Buffer{memory.NewBufferBytes(valid), memory.NewBufferBytes(values)}, nil, nulls, 0)
}

// float32 returns a row of v in 32 bits, and warns if it has more digits than these.
func (c *Converter) float32(name string, v *vector.Vec, row int) float32 {
	x, fits := collate.ToFloat32(v.Float[row])
	if !fits {
		c.Lose(name, "numbers were rounded to 32 bits", v.Value(row).String())
	}
	return x
}

// withBlobsAsText returns a function like next, whose batches have the text of each BLOB.
func withBlobsAsText(next func() (*vector.Batch, error), kinds collate.Kinds) func() (*vector.Batch, error) {
	if !slices.ContainsFunc(kinds, func(k collate.Kind) bool { return k.Sub == collate.Blob }) {
		return next
	}
	return func() (*vector.Batch, error) {
		b, err := next()
		if b == nil || err != nil {
			return b, err
		}
		columns := make([]*vector.Vec, b.Width())
		for i := range columns {
			if kinds.At(i).Sub == collate.Blob {
				columns[i] = blobTexts(b.Col(i))
			} else {
				columns[i] = b.Native(i)
			}
		}
		return vector.NewBatch(b.Len(), columns), nil
	}
}

func blobTexts(v *vector.Vec) *vector.Vec {
	texts := &vector.Vec{Type: v.Type, Null: v.Null, Str: make([]string, v.Len())}
	for row := range texts.Str {
		if !v.IsNull(row) {
			texts.Str[row] = collate.BlobText(v.Text(row))
		}
	}
	return texts
}
