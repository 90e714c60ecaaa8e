package vector

import (
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/uninit"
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

// UUIDsOf returns all rows of such an array.
func UUIDsOf(a *column.Array) [][kernel.UUIDBytes]byte {
	first := (*[kernel.UUIDBytes]byte)(unsafe.Pointer(unsafe.SliceData(a.Data)))
	return unsafe.Slice(first, len(a.Data)/kernel.UUIDBytes)
}

// NewUUIDs returns such an array with n zeros, for the caller to set. null may be nil.
func NewUUIDs(n int, null []bool) *column.Array {
	return ArrayOfUUIDs(column.MakeHuge[[kernel.UUIDBytes]byte](n), null)
}

// ArrayOfUUIDs returns such an array in the memory of ids. null may be nil.
func ArrayOfUUIDs(ids [][kernel.UUIDBytes]byte, null []bool) *column.Array {
	n := len(ids)
	a := &column.Array{Type: column.String, Layout: column.UUIDs, N: n, Transient: true}
	a.Data = unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(ids))), n*kernel.UUIDBytes)
	a.Stats = column.Stats{Rows: int64(n), Min: column.Null(column.String), Max: column.Null(column.String)}
	setNulls(a, null)
	return a
}

func setNulls(a *column.Array, null []bool) {
	if a.Stats.Nulls = kernel.Sum(BoolBytes(null)); a.Stats.Nulls > 0 {
		a.Valid = (&Vec{Null: null}).Valid()
	}
}

// FormatUUIDs sets dst to the texts of ids. They share new memory.
func FormatUUIDs(dst []string, ids [][kernel.UUIDBytes]byte) {
	kernel.FormatUUIDs(newUUIDTexts(dst), ids)
}

// newUUIDTexts returns the memory of new strings in dst, which the caller must fill.
func newUUIDTexts(dst []string) []byte {
	size := len(dst) * kernel.UUIDText
	text := uninit.Buffer(size)[:size]
	for i := range dst {
		dst[i] = unsafe.String(&text[i*kernel.UUIDText], kernel.UUIDText)
	}
	return text
}

// loadUUIDs is loadStrings for that layout, but the string of a NULL is not empty.
func loadUUIDs(dst []string, a *column.Array, lo int, sel []int32) {
	ids := UUIDsOf(a)[lo:]
	if sel == nil {
		FormatUUIDs(dst, ids[:len(dst)])
		return
	}
	var picked [64][kernel.UUIDBytes]byte
	text := newUUIDTexts(dst)
	for rows := range slices.Chunk(sel, len(picked)) {
		kernel.Gather(picked[:], ids, rows)
		kernel.FormatUUIDs(text, picked[:len(rows)])
		text = text[len(rows)*kernel.UUIDText:]
	}
}

// DetachUUIDs returns a copy of the rows of column i, or nil unless they are the bytes of UUIDs.
func (b *Batch) DetachUUIDs(i int) *column.Array {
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

// copyUUIDs sets ids and null to column i. It returns false if that has another string. null must
// be false, and may be nil if there are no NULLs.
func (b *Batch) copyUUIDs(i int, ids [][kernel.UUIDBytes]byte, null []bool) bool {
	a, lo, sel, ok := b.UUIDs(i)
	switch {
	case !ok:
		v := b.Col(i)
		copy(null, v.Null)
		for row := range ids {
			if v.IsNull(row) {
				clear(ids[row][:])
			} else if !kernel.ParseUUID(&ids[row], v.Text(row)) {
				return false
			}
		}
		return true
	case sel == nil:
		copy(ids, UUIDsOf(a)[lo:])
	default:
		kernel.Gather(ids, UUIDsOf(a)[lo:], sel)
	}
	if a.Valid != nil {
		LoadBits(null, a.Valid, lo, sel, true)
	}
	return true
}
