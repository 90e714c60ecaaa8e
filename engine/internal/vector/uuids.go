package vector

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/uninit"
)

// UUIDs is Array for a column with the layout column.UUIDs. Col makes its strings.
func (b *Batch) UUIDs(i int) (a *column.Array, lo int, sel []int32, ok bool) {
	a, lo, sel, ok = b.AnyArray(i)
	return a, lo, sel, ok && a.Layout == column.UUIDs
}

// UUIDAt returns a row of an array with the layout column.UUIDs.
func UUIDAt(a *column.Array, row int) *[kernel.UUIDBytes]byte {
	return (*[kernel.UUIDBytes]byte)(a.Data[row*kernel.UUIDBytes:])
}

// loadUUIDs is loadStrings for that layout. The strings share new memory.
func loadUUIDs(dst []string, a *column.Array, lo int, sel []int32) {
	size := len(dst) * kernel.UUIDText
	all := uninit.Buffer(size)[:size]
	for i := range dst {
		row := lo + i
		if sel != nil {
			row = lo + int(sel[i])
		}
		if a.IsNull(row) {
			dst[i] = ""
			continue
		}
		text := (*[kernel.UUIDText]byte)(all[i*kernel.UUIDText:])
		kernel.FormatUUID(text, UUIDAt(a, row))
		dst[i] = unsafe.String(&text[0], len(text))
	}
}

// detachUUIDs returns a copy of the rows of column i, or nil unless they are the bytes of UUIDs.
func (b *Batch) detachUUIDs(i int) *column.Array {
	a, lo, sel, ok := b.UUIDs(i)
	switch {
	case !ok || b.n == 0:
		return nil
	case sel != nil:
		return a.Slice(lo, 1+int(slices.Max(sel))).Gather(sel)
	}
	a = a.Slice(lo, b.n)
	a.Data, a.Transient, a.Reused = slices.Clone(a.Data), true, false
	return a
}
