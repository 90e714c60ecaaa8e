package column

import (
	"math"
	"math/bits"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/kernel"
)

// Finish returns an Array of the rows collected and empties the Builder for the next chunk. The
// Array has its own memory. If it has codes, the caller must set its Dict after the last chunk,
// from DictBuilder.Dict.
func (b *Builder) Finish() *Array {
	if a := b.whole; a != nil {
		b.reset()
		return a
	}
	a := &Array{Type: b.typ, N: b.n}
	a.Valid, a.Stats = b.validity(), Stats{Rows: int64(b.n), Min: Null(b.typ), Max: Null(b.typ)}
	if a.Valid != nil {
		a.Stats.Nulls = int64(b.n - onesCount(a.Valid))
	}
	switch b.typ {
	case Bool:
		b.finishBools(a)
	case Int:
		b.finishInts(a)
	case Float:
		b.finishFloats(a)
	case String:
		b.finishStrings(a)
	}
	b.reset()
	return a
}

// validity returns the validity bitmap of the rows, or nil if no row is NULL.
func (b *Builder) validity() []byte {
	if b.FirstNull() < 0 {
		return nil
	}
	valid := make([]byte, (b.n+7)/8)
	for i := range valid {
		valid[i] = 0xff
		if i/8 < len(b.null) {
			valid[i] = ^byte(b.null[i/8] >> (i % 8 * 8))
		}
	}
	if b.n%8 != 0 {
		valid[len(valid)-1] &= 1<<(b.n%8) - 1
	}
	return valid
}

// FirstNull returns the first row that is NULL, or -1.
func (b *Builder) FirstNull() int {
	for i, w := range b.null {
		if w != 0 {
			return i*64 + bits.TrailingZeros64(w)
		}
	}
	return -1
}

// firstValid returns the first row that is not NULL, or -1.
func (b *Builder) firstValid() int {
	for i, w := range b.null {
		if ^w != 0 {
			if row := i*64 + bits.TrailingZeros64(^w); row < b.n {
				return row
			}
			return -1
		}
	}
	if len(b.null)*64 < b.n {
		return len(b.null) * 64
	}
	return -1
}

// fillNulls sets the slots of the NULL rows to v.
func fillNulls[T any](s []T, null []uint64, v T) {
	for i, w := range null {
		if ^w == 0 {
			for k := range 64 {
				s[i*64+k] = v
			}
			continue
		}
		for ; w != 0; w &= w - 1 {
			s[i*64+bits.TrailingZeros64(w)] = v
		}
	}
}

func (b *Builder) finishBools(a *Array) {
	fillNulls(b.bools, b.null, false)
	a.Layout, a.Bits = Bits, packBools(b.bools)
	valid := b.n - int(a.Stats.Nulls)
	if valid == 0 {
		return
	}
	trues := onesCount(a.Bits)
	a.Stats.Min, a.Stats.Max = BoolValue(trues == valid), BoolValue(trues > 0)
	a.Stats.Distinct = 1
	if trues > 0 && trues < valid {
		a.Stats.Distinct = 2
	}
}

func (b *Builder) finishInts(a *Array) {
	first := b.firstValid()
	if first < 0 {
		a.Layout, a.I8 = Int8, make([]int8, b.n)
		return
	}
	fillNulls(b.ints, b.null, b.ints[first])
	lo, hi := kernel.MinMax(b.ints)
	a.Stats.Min, a.Stats.Max = IntValue(lo), IntValue(hi)
	if !b.brief {
		a.Stats.Distinct = estimateInts(b.ints, a.Stats.Nulls)
	}
	if span := uint64(hi) - uint64(lo); span < uint64(a.Stats.Distinct) {
		a.Stats.Distinct = int64(span) + 1
	}
	fillNulls(b.ints, b.null, 0)
	a.setInts(b.ints, lo, hi, b.lender())
}

func (b *Builder) finishFloats(a *Array) {
	a.Layout = Float64
	if first := b.firstValid(); first >= 0 && !b.brief {
		fillNulls(b.floats, b.null, b.floats[first])
		lo, hi := kernel.MinMax(b.floats)
		a.Stats.Min, a.Stats.Max = FloatValue(lo), FloatValue(hi)
		a.Stats.Distinct = estimateFloats(b.floats, a.Stats.Nulls)
	}
	fillNulls(b.floats, b.null, 0)
	if b.lender() != nil {
		a.F64, a.Transient, a.Reused = b.floats, true, true
		return
	}
	if free := cap(b.floats) - b.n; free <= b.n/16 { // the Array may have this memory
		a.F64, b.floats, b.room = b.floats, nil, cap(b.floats)
		return
	}
	a.F64 = make([]float64, b.n)
	copy(a.F64, b.floats)
}

// sampleRows is the number of rows an estimate of distinct values looks at.
const sampleRows = 4096

// estimate returns an estimate of the number of distinct values in rows rows, from the hashes of a
// sample that is spread evenly. It is the estimator Duj1 of Haas and Stokes, "Estimating the number
// of classes in a finite population" (1998). NULL rows should repeat the value of another row.
func estimate(rows int, nulls int64, hash func(row int) uint64) int64 {
	const again = 1
	if rows == 1 { // most INSERTs have one row
		return 1
	}
	// seen is a hash table with open addressing. An entry identifies a hash, and its lowest bit
	// says whether the hash recurred.
	var seen [2 * sampleRows]uint32
	n, step := rows, 1
	if rows > sampleRows {
		n, step = sampleRows, rows/sampleRows
	}
	distinct, single := 0, 0
	for i := range n {
		h := hash(i*step) * 0x9e3779b97f4a7c15
		mark := uint32(h)>>1<<2 | 2
		at := h >> 32 % uint64(len(seen))
		for seen[at] != 0 && seen[at]&^again != mark {
			at = (at + 1) % uint64(len(seen))
		}
		switch seen[at] {
		case 0:
			seen[at] = mark
			distinct++
			single++
		case mark:
			seen[at] |= again
			single--
		}
	}
	d := float64(n) * float64(distinct) / (float64(n-single) + float64(single)*float64(n)/float64(rows))
	return int64(math.Round(max(1, min(d, float64(rows)-float64(nulls)))))
}

func estimateInts(s []int64, nulls int64) int64 {
	return estimate(len(s), nulls, func(i int) uint64 { return mixBits(uint64(s[i])) })
}

func estimateFloats(s []float64, nulls int64) int64 {
	return estimate(len(s), nulls, func(i int) uint64 { return mixBits(math.Float64bits(s[i] + 0)) })
}

// mixBits spreads the bits of a number that has most of them zero.
func mixBits(x uint64) uint64 { return x ^ x>>32 }

func hashText(s string) uint64 { return xxh3.HashString(s) }
