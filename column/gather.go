package column

// Gather returns some rows of a in new memory. They share only its dictionary. The bounds in their
// Stats are those of a, and so are loose.
func (a *Array) Gather(rows []int32) *Array {
	return a.pick(selection{n: len(rows), rows: rows}, &Array{})
}

// selection is n rows of an array: single ones, or runs of them.
type selection struct {
	n    int
	rows []int32
	runs []run
}

// run is the rows from lo up to hi.
type run struct{ lo, hi int32 }

// pick returns some rows of a. It overwrites the values of old, if they have room.
func (a *Array) pick(s selection, old *Array) *Array {
	r := &Array{Type: a.Type, Layout: a.Layout, N: s.n, Dict: a.Dict, Transient: true}
	r.Valid, r.Bits = pickBits(a.Valid, s), pickBits(a.Bits, s)
	r.I8, r.I16, r.I32, r.I64 = pick(old.I8, a.I8, s), pick(old.I16, a.I16, s), pick(old.I32, a.I32, s), pick(old.I64, a.I64, s)
	r.C8, r.C16, r.C32 = pick(old.C8, a.C8, s), pick(old.C16, a.C16, s), pick(old.C32, a.C32, s)
	r.F64, r.Forms = pick(old.F64, a.F64, s), pick(old.Forms, a.Forms, s)
	if a.Layout == Plain {
		r.Off, r.Data = pickText(old, a, s)
	}
	if a.Layout == UUIDs {
		r.Data = bytesOfUUIDs(pick(uuidsIn(old.Data), uuidsIn(a.Data), s))
	}
	r.pickParts(a, s)
	if r.Stats = r.sliceStats(a.Stats); r.Stats.Nulls == 0 {
		r.Valid = nil
	}
	return r
}

// resized returns n undefined values, in the memory of old if that has room. Memory that is used
// again grows with some to spare.
func resized[T any](old []T, n int) []T {
	if old == nil || cap(old) < n {
		return make([]T, n, n+min(cap(old), n)/8)
	}
	return old[:n]
}

// pick returns some values, or nil if there are none to choose from.
func pick[T any](old, values []T, s selection) []T {
	if len(values) == 0 {
		return nil
	}
	r, at := resized(old, s.n), 0
	for i, row := range s.rows {
		r[i] = values[row]
	}
	for _, x := range s.runs {
		at += copy(r[at:], values[x.lo:x.hi])
	}
	return r
}

// pickOffsets fills and returns off, which begins with 0, with the offsets that some rows get.
func pickOffsets(off, from []int32, s selection) []int32 {
	for i, row := range s.rows {
		off[i+1] = off[i] + from[row+1] - from[row]
	}
	rest := off
	for _, x := range s.runs {
		shift := rest[0] - from[x.lo]
		for i, end := range from[x.lo+1 : x.hi+1] {
			rest[i+1] = end + shift
		}
		rest = rest[x.hi-x.lo:]
	}
	return off
}

// pickText is pick for plain strings.
func pickText(old, a *Array, s selection) (off []int32, data []byte) {
	off = pickOffsets(resized(old.Off, s.n+1), a.Off, s)
	data = resized(old.Data, int(off[s.n]))
	for i, row := range s.rows {
		copy(data[off[i]:], a.Data[a.Off[row]:a.Off[row+1]])
	}
	at := 0
	for _, x := range s.runs {
		at += copy(data[at:], a.Data[a.Off[x.lo]:a.Off[x.hi]])
	}
	return off, data
}

// pickBits is pick for a bitmap.
func pickBits(b []byte, s selection) []byte {
	if len(b) == 0 {
		return nil
	}
	r, at := make([]byte, (s.n+7)/8+1), int32(0)
	for i, row := range s.rows {
		r[i>>3] |= b[row>>3] >> (row & 7) & 1 << (i & 7)
	}
	for _, x := range s.runs {
		for x.lo < x.hi {
			count := min(x.hi-x.lo, 8-x.lo&7)
			w := uint(b[x.lo>>3]) >> (x.lo & 7) & (1<<count - 1) << (at & 7)
			r[at>>3] |= byte(w)
			r[at>>3+1] = byte(w >> 8)
			at, x.lo = at+count, x.lo+count
		}
	}
	return r[:len(r)-1]
}
