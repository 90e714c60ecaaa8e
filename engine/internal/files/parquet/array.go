package parquet

import (
	"slices"
	"unsafe"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// smallDict is the number of strings up to which a dictionary is small. The codes of its strings in
// a shared one cost little, and chunks that share codes are faster to group.
const smallDict = 1 << 12

// array returns the rows that d has collected. some says that these are not a whole chunk.
func (d *Decoder) array(some bool) *column.Array {
	t := d.node.typ()
	a := &column.Array{Type: t, N: d.n, Transient: true, Reused: true}
	a.Stats = column.Stats{Rows: int64(d.n), Min: column.Null(t), Max: column.Null(t), Loose: true}
	switch t {
	case column.Bool:
		d.expand()
		a.Layout, a.Bits = column.Bits, ones(&d.narrow, narrowed[uint8](d, &d.table, d.ints))
	case column.Int:
		d.setInts(a)
	case column.Float:
		a.Layout, a.F64 = column.Float64, d.rowFloats()
	default:
		d.setStrings(a, some)
	}
	if a.Stats.Nulls = int64(len(d.defs)) - kernel.Sum(d.defs); a.Stats.Nulls > 0 {
		a.Valid = ones(&d.valid, d.defs)
	}
	return a
}

// ones returns a bitmap of the values that are 1, in the memory of buf.
func ones[T uint8 | uint32](buf *[]uint64, v []T) []byte {
	*buf = resize((*buf)[:0], (len(v)+63)/64)
	for i := range *buf {
		(*buf)[i] = ^uint64(0)
	}
	kernel.Within(*buf, v, 1, 0, true)
	return view[byte](*buf, (len(v)+7)/8)
}

// coded reports whether the rows are codes. It leaves none if some rows are not.
func (d *Decoder) coded() bool {
	if d.plain {
		d.expand()
	}
	return len(d.codes) > 0
}

// setInts sets the values of a, in the narrowest layout that holds them or their dictionary.
func (d *Decoder) setInts(a *column.Array) {
	values, lo, hi := d.dict.ints, int64(0), int64(0)
	if len(d.codes) < len(values)/4 {
		d.expand()
	}
	if !d.coded() {
		values = d.ints
	}
	if len(values) > 0 {
		lo, hi = kernel.MinMax(values)
		a.Stats.Min, a.Stats.Max = column.IntValue(lo), column.IntValue(hi)
	}
	switch most := max(hi, ^lo); {
	case most < 1<<7:
		a.Layout, a.I8 = column.Int8, narrowed[int8](d, &d.narrow, values)
	case most < 1<<15:
		a.Layout, a.I16 = column.Int16, narrowed[int16](d, &d.narrow, values)
	case most < 1<<31:
		a.Layout, a.I32 = column.Int32, narrowed[int32](d, &d.narrow, values)
	default:
		a.Layout, a.I64 = column.Int64, narrowed[int64](d, &d.narrow, values)
	}
}

// narrowed returns the rows of d in the memory of buf. If d has codes, these choose from values.
func narrowed[T, S kernel.Integer](d *Decoder, buf *[]uint64, values []S) []T {
	rows := typed[T](buf, d.n)
	if len(d.codes) > 0 {
		table := typed[T](&d.table, len(values))
		kernel.Convert(table, values)
		kernel.Gather(rows, table, view[int32](d.codes, len(d.codes)))
	} else {
		kernel.Convert(rows, values)
	}
	return spread(rows, d.defs, 0)
}

// typed returns n values in the memory of buf.
func typed[T any](buf *[]uint64, n int) []T {
	*buf = resize((*buf)[:0], (n*int(unsafe.Sizeof(*new(T)))+7)/8)
	return view[T](*buf, n)
}

// spread moves the first values of s to the rows whose level is 1. The others become null.
func spread[T kernel.Integer](s []T, defs []uint32, null T) []T {
	for i, next := len(defs)-1, int(kernel.Sum(defs)); i >= next; i-- {
		next -= int(defs[i])
		keep := -T(defs[i]) // a branch would often be mispredicted
		s[i] = s[next]&keep | null&^keep
	}
	return s
}

// rowFloats returns the rows of a FLOAT column. Those that are NaN or infinite become NULL.
func (d *Decoder) rowFloats() []float64 {
	values := d.dict.floats
	if d.coded() {
		d.floats = resize(d.floats, len(d.codes))
		kernel.Gather(d.floats, values, view[int32](d.codes, len(d.codes)))
	} else {
		values = d.floats
	}
	var lo, hi float64
	if len(values) > 0 {
		lo, hi = kernel.MinMax(values)
	}
	d.floats = resize(d.floats, d.n)
	spread(view[int64](d.floats, d.n), d.defs, 0)
	if lo-lo != 0 || hi-hi != 0 {
		for i, x := range d.floats {
			if x-x != 0 {
				d.lost.Add(x)
				d.padDefs(true)
				d.floats[i], d.defs[i] = 0, 0
			}
		}
	}
	return d.floats
}

// setStrings sets the values of a: to codes of the shared dictionary, to those of the row group's,
// or to plain strings.
func (d *Decoder) setStrings(a *column.Array, some bool) {
	if d.readsUUIDs() {
		d.setUUIDs(a)
		return
	}
	var codes []uint32
	staysPlain := d.limited != nil && d.limited.largeDict
	needsDict := !staysPlain && (!some || len(d.codes) >= d.entries)
	if d.coded() && needsDict {
		d.findDict()
		if d.own != nil {
			a.Dict, codes, d.codes = d.own, d.codes, d.codes[:0]
		} else {
			codes = d.mapping
		}
	}
	if len(codes) == 0 {
		d.expand()
		off := view[uint32](d.off, len(d.off))
		sharesAll := d.Shared != nil && d.ShareAll
		if sharesAll && !some && !staysPlain {
			if d.picks = resize(d.picks, len(off)-1); d.Shared.Codes(d.picks, d.text, off, off[1:], d.n) {
				codes = d.picks
			}
		}
	}
	if len(codes) == 0 {
		a.Layout, a.Off, a.Data = column.Plain, d.rowOffsets(), grow(d.text, 0)
		return
	}
	_, most := kernel.MinMax(codes)
	if a.Dict != nil {
		_ = d.dict.start[most] // see recovering
	}
	switch {
	case most < 1<<8:
		a.Layout, a.C8 = column.Code8, narrowed[uint8](d, &d.narrow, codes)
	case most < 1<<16:
		a.Layout, a.C16 = column.Code16, narrowed[uint16](d, &d.narrow, codes)
	default:
		a.Layout, a.C32 = column.Code32, narrowed[uint32](d, &d.narrow, codes)
	}
}

// setUUIDs sets the values of a to the bytes of UUIDs.
func (d *Decoder) setUUIDs(a *column.Array) {
	d.text = resize(d.text, d.n*kernel.UUIDBytes)
	ids := view[[kernel.UUIDBytes]byte](d.text, d.n)
	for i, next := len(d.defs)-1, int(kernel.Sum(d.defs)); i >= next; i-- {
		if d.defs[i] == 0 {
			clear(ids[i][:])
		} else {
			next--
			ids[i] = ids[next]
		}
	}
	a.Layout, a.Data = column.UUIDs, d.text
}

// rowOffsets returns the offsets of the plain strings of all rows. NULLs are empty.
func (d *Decoder) rowOffsets() []int32 {
	next := len(d.off) - 1
	d.off = resize(d.off, d.n+1)
	for i := len(d.defs); i > next; i-- {
		d.off[i] = d.off[next]
		next -= int(d.defs[i-1])
	}
	return d.off
}

// findDict sets d.mapping or d.own, if one of them is possible, once for a row group.
func (d *Decoder) findDict() {
	if d.ownTried {
		return
	}
	d.ownTried = true
	v := &d.dict
	if d.Shared != nil && (d.ShareAll || d.entries <= smallDict && d.Shared.Len() <= 2*smallDict) {
		if d.mapping = resize(d.mapping, d.entries); d.Shared.Codes(d.mapping, v.text, v.start, v.end, d.n) {
			return
		}
		d.mapping = d.mapping[:0]
	}
	// The format lets a dictionary repeat strings, and different times may have the same string.
	if d.file.quirks.distinct && d.node.kind == byteArrays || d.hasDistinct() {
		d.own = column.NewTextDict(v.appendStrings(make([]int32, 1), nil))
	}
}

// hasDistinct reports whether the strings of the dictionary have distinct hashes.
func (d *Decoder) hasDistinct() bool {
	const most = 64 // slots for a string, so that crafted ones cannot make this slow
	v, size := &d.dict, 1<<bitsOf(2*d.entries)
	seen := typed[uint64](&d.table, size+most)
	clear(seen)
	for i, lo := range v.start {
		h := xxh3.Hash(v.text[lo:v.end[i]]) | 1<<63
		slots := seen[h&uint64(size-1):][:most]
		k := slices.IndexFunc(slots, func(old uint64) bool { return old == 0 || old == h })
		if k < 0 || slots[k] == h {
			return false
		}
		slots[k] = h
	}
	return true
}
