package column

// Slice returns n rows of a from lo on. They share the memory of a. The bounds in their Stats are
// those of a, and so are loose.
func (a *Array) Slice(lo, n int) *Array {
	r := *a
	r.N, r.Valid, r.Bits = n, sliceBits(a.Valid, lo, n), sliceBits(a.Bits, lo, n)
	r.I8, r.I16, r.I32, r.I64 = sliceOf(a.I8, lo, n), sliceOf(a.I16, lo, n), sliceOf(a.I32, lo, n), sliceOf(a.I64, lo, n)
	r.C8, r.C16, r.C32 = sliceOf(a.C8, lo, n), sliceOf(a.C16, lo, n), sliceOf(a.C32, lo, n)
	r.F64, r.Forms = sliceOf(a.F64, lo, n), sliceOf(a.Forms, lo, n)
	if a.Layout == Plain {
		r.Off, r.Data = sliceOffsets(a.Off, lo, n), a.Data[a.Off[lo]:a.Off[lo+n]]
	}
	if a.Layout == UUIDs {
		r.Data = bytesOfUUIDs(uuidsIn(a.Data)[lo : lo+n])
	}
	r.sliceParts(a, lo)
	if r.Stats = r.sliceStats(a.Stats); r.Stats.Nulls == 0 {
		r.Valid = nil
	}
	return &r
}

// sliceOffsets returns the offsets of n rows from lo on, which begin with 0 again.
func sliceOffsets(off []int32, lo, n int) []int32 {
	r := make([]int32, n+1)
	for i := range r {
		r[i] = off[lo+i] - off[lo]
	}
	return r
}

// sliceStats returns the statistics of a, which has some rows of an array with the statistics s.
func (a *Array) sliceStats(s Stats) Stats {
	s.Rows, s.Nulls, s.Loose, s.Distinct = int64(a.N), 0, true, min(s.Distinct, int64(a.N))
	if a.Valid != nil {
		s.Nulls = int64(a.N - onesCount(a.Valid))
	}
	return s
}

func sliceOf[T any](s []T, lo, n int) []T {
	if s == nil {
		return nil
	}
	return s[lo : lo+n : lo+n]
}

// sliceBits returns a copy of n bits from lo on, or nil for nil.
func sliceBits(b []byte, lo, n int) []byte {
	if b == nil {
		return nil
	}
	b, shift := b[lo/8:], lo%8
	r := make([]byte, (n+7)/8)
	copy(r, b)
	if shift > 0 {
		for i := range r {
			r[i] >>= shift
			if i+1 < len(b) {
				r[i] |= b[i+1] << (8 - shift)
			}
		}
	}
	if n%8 != 0 {
		r[n/8] &= 1<<(n%8) - 1
	}
	return r
}
