package group

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/kernel"
)

// summands returns the values of an operand, with 0 in the rows in which one of operands is NULL.
// For a sum that is cheaper than args.
func (w *Worker) summands(operand int, operands []int) *key.Values {
	return w.operands[operand].Zeroed(w.nulls(operands))
}

// sumInt is a sum of INTs that fits in 64 bits, as statistics say.
type sumInt struct {
	slot
	args []int // the sum is of the first, over the rows in which none is NULL
}

func (*sumInt) words() int { return 1 }

func (f *sumInt) update(w *Worker, state []uint64, off []uint32) error {
	p := state[f.at:]
	switch v := w.summands(f.args[0], f.args); v.Form {
	case key.Int8:
		addInts(p, off, v.I8)
	case key.Int16:
		addInts(p, off, v.I16)
	case key.Int32:
		addInts(p, off, v.I32)
	case key.Int64:
		addInts(p, off, v.I64)
	case key.Bool:
		addInts(p, off, v.U8)
	}
	return nil
}

func addInts[T kernel.Integer](p []uint64, off []uint32, v []T) {
	v = v[:len(off)]
	for i, o := range off {
		p[o] += uint64(v[i])
	}
}

func (f *sumInt) updateOne(w *Worker, rec []uint64) {
	switch v := w.summands(f.args[0], f.args); v.Form {
	case key.Int8:
		rec[f.at] += uint64(kernel.Sum(v.I8))
	case key.Int16:
		rec[f.at] += uint64(kernel.Sum(v.I16))
	case key.Int32:
		rec[f.at] += uint64(kernel.Sum(v.I32))
	case key.Int64:
		rec[f.at] += uint64(kernel.Sum(v.I64))
	case key.Bool:
		rec[f.at] += uint64(kernel.Sum(v.U8))
	}
}

func (f *sumInt) merge(_ *Aggregation, dst, src []uint64) { dst[f.at] += src[f.at] }

// sumWide is a sum of INTs in 128 bits. The low word comes first.
type sumWide struct {
	slot
	args []int
}

func (*sumWide) words() int { return 2 }

func (f *sumWide) update(w *Worker, state []uint64, off []uint32) error {
	p := state[f.at:]
	switch v := w.summands(f.args[0], f.args); v.Form {
	case key.Int8:
		addWide(p, off, v.I8)
	case key.Int16:
		addWide(p, off, v.I16)
	case key.Int32:
		addWide(p, off, v.I32)
	case key.Int64:
		addWide(p, off, v.I64)
	case key.Bool:
		addWide(p, off, v.U8)
	}
	return nil
}

func addWide[T kernel.Integer](p []uint64, off []uint32, v []T) {
	v = v[:len(off)]
	for i, o := range off {
		x := int64(v[i])
		lo, carry := bits.Add64(p[o], uint64(x), 0)
		p[o] = lo
		p[o+1] += uint64(x>>63) + carry
	}
}

func (f *sumWide) updateOne(w *Worker, rec []uint64) {
	v := w.summands(f.args[0], f.args)
	var least, most int64
	if v.Form == key.Int64 && v.N > 0 {
		least, most = kernel.MinMax(v.I64)
	}
	if limit := math.MaxInt64 / int64(v.N+1); -limit <= least && most <= limit {
		sum := (&sumInt{slot: slot{0}, args: f.args})
		var s [1]uint64
		sum.updateOne(w, s[:])
		addTo128(rec[f.at:], int64(s[0]))
		return
	}
	// The sums of the upper and of the lower halves cannot overflow, so no addition waits for a carry.
	upper := sumOfUpperHalves(v.I64)
	addTo128(rec[f.at:], kernel.Sum(v.I64)-upper<<32)
	lo, carry := bits.Add64(rec[f.at], uint64(upper<<32), 0)
	rec[f.at], rec[f.at+1] = lo, rec[f.at+1]+uint64(upper>>32)+carry
}

func sumOfUpperHalves(v []int64) (sum int64) {
	for ; len(v) > 8; v = v[8:] {
		sum += v[0]>>32 + v[1]>>32 + v[2]>>32 + v[3]>>32 + v[4]>>32 + v[5]>>32 + v[6]>>32 + v[7]>>32
	}
	for _, x := range v {
		sum += x >> 32
	}
	return sum
}

func addTo128(p []uint64, x int64) {
	lo, carry := bits.Add64(p[0], uint64(x), 0)
	p[0] = lo
	p[1] += uint64(x>>63) + carry
}

func (f *sumWide) merge(_ *Aggregation, dst, src []uint64) {
	d, s := dst[f.at:f.at+2], src[f.at:f.at+2]
	lo, carry := bits.Add64(d[0], s[0], 0)
	d[0], d[1] = lo, d[1]+s[1]+carry
}

// sumFloat is a sum of FLOATs, or of other numbers as FLOATs. It has the sum, and the sum of all
// rounding errors (Knuth's TwoSum at each step), so that the result does not depend on the order.
type sumFloat struct {
	slot
	args []int
	unit float64 // the factor that makes DECIMALs whole numbers; 0 for other values
}

func (*sumFloat) words() int { return 2 }

func (f *sumFloat) update(w *Worker, state []uint64, off []uint32) error {
	addPairs(state[f.at:], off, w.summands(f.args[0], f.args).Floats(&w.floatBuf[0]))
	return nil
}

func addPairs(p []uint64, off []uint32, v []float64) {
	v = v[:len(off)]
	for i, o := range off {
		q := p[o : o+2 : o+2]
		s, e := aggregate.TwoSum(math.Float64frombits(q[0]), v[i])
		q[0] = math.Float64bits(s)
		q[1] = math.Float64bits(math.Float64frombits(q[1]) + e)
	}
}

func (f *sumFloat) updateOne(w *Worker, rec []uint64) {
	s, c := kernel.SumFloat(w.summands(f.args[0], f.args).Floats(&w.floatBuf[0]))
	addPair(rec[f.at:], s, c)
}

func (f *sumFloat) merge(_ *Aggregation, dst, src []uint64) {
	addPair(dst[f.at:], math.Float64frombits(src[f.at]), math.Float64frombits(src[f.at+1]))
}

// addPair adds the sum s and its correction c to the two words of a float sum.
func addPair(p []uint64, s, c float64) {
	t, e := aggregate.TwoSum(math.Float64frombits(p[0]), s)
	p[0] = math.Float64bits(t)
	p[1] = math.Float64bits(math.Float64frombits(p[1]) + (e + c))
}

// sumProductInt is a sum of products of two INTs, or of squares, that fits in 64 bits, as
// statistics say.
type sumProductInt struct {
	slot
	args []int // the factors, and other operands that must not be NULL
	x, y int   // indexes of the factors in args
}

func (*sumProductInt) words() int { return 1 }

func (f *sumProductInt) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	x, y := vs[f.x], vs[f.y]
	if x.Form == key.Int8 && y.Form == key.Int8 {
		a, b := x.I8[:len(off)], y.I8[:len(off)]
		for i, o := range off {
			p[o] += uint64(int64(a[i]) * int64(b[i]))
		}
		return nil
	}
	a, b := x.Ints(&w.intBuf[0])[:len(off)], y.Ints(&w.intBuf[1])[:len(off)]
	for i, o := range off {
		p[o] += uint64(a[i] * b[i])
	}
	return nil
}

func (f *sumProductInt) updateOne(w *Worker, rec []uint64) {
	vs, _ := w.args(f.args, nil)
	a, b := vs[f.x].Ints(&w.intBuf[0]), vs[f.y].Ints(&w.intBuf[1])
	b = b[:len(a)]
	sum := int64(0)
	for i, x := range a {
		sum += x * b[i]
	}
	rec[f.at] += uint64(sum)
}

func (f *sumProductInt) merge(_ *Aggregation, dst, src []uint64) { dst[f.at] += src[f.at] }

// sumProduct is a sum of products of two operands as FLOATs. It also has the rounding errors of the
// products and of the sum.
type sumProduct struct {
	slot
	args []int
	x, y int
}

func (*sumProduct) words() int { return 2 }

func (f *sumProduct) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	a, b := vs[f.x].Floats(&w.floatBuf[0])[:len(off)], vs[f.y].Floats(&w.floatBuf[1])[:len(off)]
	for i, o := range off {
		q := p[o : o+2 : o+2]
		x := float64(a[i] * b[i])
		lost := math.FMA(a[i], b[i], -x)
		s, e := aggregate.TwoSum(math.Float64frombits(q[0]), x)
		q[0] = math.Float64bits(s)
		q[1] = math.Float64bits(math.Float64frombits(q[1]) + (e + lost))
	}
	return nil
}

func (f *sumProduct) updateOne(w *Worker, rec []uint64) {
	vs, _ := w.args(f.args, nil)
	a, b := vs[f.x].Floats(&w.floatBuf[0]), vs[f.y].Floats(&w.floatBuf[1])
	b = b[:len(a)]
	var sum, lost [4]float64
	for i, x := range a {
		p := float64(x * b[i])
		s, e := aggregate.TwoSum(sum[i&3], p)
		sum[i&3] = s
		lost[i&3] += e + math.FMA(x, b[i], -p)
	}
	for i := range sum {
		addPair(rec[f.at:], sum[i], lost[i])
	}
}

func (f *sumProduct) merge(_ *Aggregation, dst, src []uint64) {
	addPair(dst[f.at:], math.Float64frombits(src[f.at]), math.Float64frombits(src[f.at+1]))
}
