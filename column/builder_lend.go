package column

import (
	"math"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// Lend is Finish, but plain strings stay in the memory of b, and so do the numbers and codes of a
// Brief one. Their Array is Reused, and valid until the next row is added.
func (b *Builder) Lend() *Array {
	b.lends = true
	defer func() { b.lends = false }()
	return b.Finish()
}

// lender returns b if the numbers or codes of the next Array may stay in its memory, and else nil.
func (b *Builder) lender() *Builder {
	if b.lends && b.brief {
		return b
	}
	return nil
}

// slotsFor returns memory for the values of a: that of a lender, or new memory if that is nil.
func slotsFor[T kernel.Integer](a *Array, lender *Builder) []T {
	if lender == nil {
		return make([]T, a.N)
	}
	a.Transient, a.Reused = true, true
	lender.lent = extend(lender.lent[:0], a.N*int(unsafe.Sizeof(T(0)))/8+1)
	return unsafe.Slice((*T)(unsafe.Pointer(&lender.lent[0])), a.N)
}

// setInts gives a the narrowest layout for values from lo to hi. lender may be nil.
func (a *Array) setInts(vals []int64, lo, hi int64, lender *Builder) {
	switch {
	case lo >= math.MinInt8 && hi <= math.MaxInt8:
		a.Layout, a.I8 = Int8, slotsFor[int8](a, lender)
		kernel.Convert(a.I8, vals)
	case lo >= math.MinInt16 && hi <= math.MaxInt16:
		a.Layout, a.I16 = Int16, slotsFor[int16](a, lender)
		kernel.Convert(a.I16, vals)
	case lo >= math.MinInt32 && hi <= math.MaxInt32:
		a.Layout, a.I32 = Int32, slotsFor[int32](a, lender)
		kernel.Convert(a.I32, vals)
	case lender != nil:
		a.Layout, a.I64, a.Transient, a.Reused = Int64, vals, true, true
	default:
		a.Layout, a.I64 = Int64, make([]int64, a.N)
		copy(a.I64, vals)
	}
}

// emptyStrings returns the offsets for an Array whose strings are all NULL.
func (b *Builder) emptyStrings(a *Array) []int32 {
	if b.lender() == nil {
		return make([]int32, a.N+1)
	}
	a.Transient, a.Reused = true, true
	b.off = appendZeros(b.off[:0], a.N+1)
	return b.off
}
